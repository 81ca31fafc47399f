//! One pass over a dump.

use std::io::Read;

use wire::Note;
use wire::database::import::{Batch, Catalog, Finding, InsertHead, Severity};

use super::contents::{Contents, DumpedSchema, Structure};
use super::cursor::{Cursor, Name};
use super::findings::{self, Doubts};
use super::framing::Framing;
use super::input::{Input, too_large};
use super::settings::Settings;
use super::split::{self, CharsetOrigin, Item};
use super::statement::State;
use super::table::{Column, Role};
use super::utf16::{self, Utf16Reader};
use super::values::{self, Layout};
use super::{DumpError, Selection, Summary, container, sequence, unsupported};
use crate::lexer;

const WINDOW: usize = 1 << 20;
/// A batch is one transaction. The server needs far more memory to parse it than it has bytes.
const BATCH_BYTES: usize = 2 << 20;
const BATCH_ROWS: u64 = 20_000;
const STATEMENT_LIMIT: usize = 16 << 20;
/// Leaves room for the rest of a batch in the largest packet that a server accepts.
const ROW_LIMIT: usize = 1000 << 20;

/// Reads the uncompressed text to its end, and passes all rows to `sink`. Memory use depends only on the definitions and
/// on the largest row.
pub fn read(text: &mut dyn Read, selection: &Selection, sink: &mut dyn FnMut(Batch)) -> Result<Summary, DumpError> {
    read_with_window(text, selection, sink, WINDOW)
}

/// [`read`] with another initial buffer size, which must not affect the result.
pub fn read_with_window(
    text: &mut dyn Read,
    selection: &Selection,
    sink: &mut dyn FnMut(Batch),
    window: usize,
) -> Result<Summary, DumpError> {
    let (head, mut text) = container::peek(text)?;
    let Some(encoding) = utf16::detect(&head) else {
        return read_input(Input::new(&mut text, window), Settings::default(), selection, sink);
    };
    let (mut text, mut settings) = (Utf16Reader::new(text, encoding), Settings::default());
    settings.syntax.charset_origin = CharsetOrigin::Utf16;
    let mut summary = read_input(Input::new(&mut text, window), settings, selection, sink)?;
    // ASCII is the same in every code page, but only a person can tell whether other text has survived.
    let note = text.sample.map(|sample| Note::new("import-dump-utf16-text").with("sample", sample));
    summary.findings.extend(note.map(|note| Finding { severity: Severity::Warning, note }));
    Ok(summary)
}

fn read_input<'r>(
    input: Input<'r>,
    settings: Settings,
    selection: &'r Selection,
    sink: &'r mut dyn FnMut(Batch),
) -> Result<Summary, DumpError> {
    let state = State { settings, framing: Framing::default(), contents: Contents::new(selection) };
    let mut reader = Reader { input, state, sink, line: 1, doubts: Doubts::default() };
    let is_complete = reader.read_all().map_err(|problem| DumpError { line: Some(reader.line), problem })?;
    Ok(reader.finish(is_complete)?)
}

/// Consecutive `INSERT` statements with the same head, whose rows are merged into batches.
struct Insertion {
    text: Vec<u8>,
    /// `None` if the table is not imported.
    head: Option<InsertHead>,
    layout: Layout,
    batch: Batch,
}

struct Reader<'r> {
    input: Input<'r>,
    state: State<'r>,
    sink: &'r mut dyn FnMut(Batch),
    /// The line at which the current statement or row starts.
    line: u64,
    doubts: Doubts,
}

impl Reader<'_> {
    /// Returns whether the dump is known to be complete.
    fn read_all(&mut self) -> Result<bool, Note> {
        let mut insertion: Option<Insertion> = None;
        while !self.input.is_at_end()? {
            let line = self.input.line;
            let previous = std::mem::replace(&mut self.line, line);
            let (syntax, head) = (&self.state.settings.syntax, insertion.as_ref().map(|last| last.text.as_slice()));
            match self.input.parse(STATEMENT_LIMIT, |bytes| split::next_item(bytes, syntax, head))? {
                Item::Blank => self.line = previous,
                Item::Comment(text) => self.state.framing.comment(&text)?,
                Item::Delimiter(delimiter) => self.state.settings.syntax.delimiter = delimiter,
                Item::RepeatedHead => insertion.iter_mut().try_for_each(|insertion| self.read_rows(insertion))?,
                Item::InsertHead(text) => {
                    self.close(insertion.take());
                    self.read_rows_of(text, &mut insertion)?;
                }
                Item::Statement(text) => {
                    self.close(insertion.take());
                    self.state.apply(&text)?;
                }
            }
        }
        self.close(insertion);
        self.state.framing.is_complete(self.state.settings.is_restored)
    }

    fn read_rows_of(&mut self, text: Vec<u8>, insertion: &mut Option<Insertion>) -> Result<(), Note> {
        let (head, layout) = self.resolve_head(&text)?.unzip();
        let opened = Insertion { text, head, layout: layout.unwrap_or_default(), batch: Batch::default() };
        self.read_rows(insertion.insert(opened))
    }

    /// `None` if the table is not imported.
    fn resolve_head(&mut self, text: &[u8]) -> Result<Option<(InsertHead, Layout)>, Note> {
        let settings = &self.state.settings;
        let (sql, is_exact) = settings.syntax.charset.decode(text);
        if !is_exact {
            return Err(settings.syntax.encoding_error());
        }
        let (name, names) = parse_head(&sql).ok_or_else(|| unsupported(&sql))?;
        let Some((id, table)) = self.state.contents.table(name)? else { return Ok(None) };
        let Structure::Table(definition) = &table.structure else { return Err(unsupported(&sql)) };
        let find = |name: &String| {
            let folded = name.to_lowercase();
            let column = definition.columns().find(|column| column.name.to_lowercase() == folded);
            column.ok_or_else(|| Note::new("import-dump-no-column").with("table", &id).with("column", name))
        };
        let columns: Vec<&Column> = match names {
            Some(names) => names.iter().map(find).collect::<Result<_, _>>()?,
            None => definition.columns().filter(|column| !column.is_invisible).collect(),
        };
        self.doubts.note_rows(&id, definition, settings);
        if !table.insert_triggers.is_empty() {
            self.doubts.triggered.insert(id.clone());
        }
        let counter = definition.columns().find(|column| column.is_auto_increment);
        let omitted = counter.filter(|_| !columns.iter().any(|column| column.is_auto_increment));
        let enums = columns.iter().filter(|column| column.role == Role::Enum);
        let head = InsertHead {
            table: id,
            columns: columns.iter().copied().chain(omitted).map(|column| column.name.clone()).collect(),
            enum_columns: enums.map(|column| column.name.clone()).collect(),
            time_zone: settings.zone(),
        };
        let (columns, next_id) = (columns.into_iter().cloned().collect(), table.next_id.max(definition.first_id()));
        Ok(Some((head, Layout { columns, omits_id: omitted.is_some(), next_id })))
    }

    /// Reads the rows of one statement.
    fn read_rows(&mut self, insertion: &mut Insertion) -> Result<(), Note> {
        loop {
            // An error must name the row's own line.
            let syntax = &self.state.settings.syntax;
            self.input.parse(STATEMENT_LIMIT, |bytes| Ok((values::skip_gap(bytes, 0, syntax)?, ())))?;
            self.line = self.input.line;
            let Insertion { head, layout, batch, .. } = &mut *insertion;
            if batch.rows == 0 {
                batch.line = self.line;
            } else {
                batch.values.push(b',');
            }
            let start = batch.values.len();
            let row = self.input.parse(ROW_LIMIT, |bytes| {
                batch.values.truncate(start);
                values::row(bytes, syntax, layout, &mut batch.values)
            })?;
            if batch.values.len() - start > ROW_LIMIT {
                return Err(too_large(ROW_LIMIT));
            }
            if let Some(head) = head.as_ref().filter(|_| row.values != layout.columns.len()) {
                let note = Note::new("import-dump-value-count").with("table", &head.table);
                return Err(note.with("values", row.values).with("columns", layout.columns.len()));
            }
            layout.next_id = row.next_id;
            batch.rows += 1;
            batch.empty_enums += row.empty_enums;
            if batch.values.len() >= BATCH_BYTES || batch.rows >= BATCH_ROWS {
                self.flush(insertion);
            }
            if row.is_last {
                return Ok(());
            }
        }
    }

    fn close(&mut self, insertion: Option<Insertion>) {
        if let Some(mut insertion) = insertion {
            self.flush(&mut insertion);
        }
    }

    fn flush(&mut self, insertion: &mut Insertion) {
        let batch = std::mem::take(&mut insertion.batch);
        if let Some(head) = insertion.head.as_ref().filter(|_| batch.rows > 0) {
            self.state.contents.count(&head.table, batch.rows, batch.values.len(), insertion.layout.next_id);
            (self.sink)(Batch { head: head.clone(), ..batch });
        }
    }

    fn finish(self, is_complete: bool) -> Result<Summary, Note> {
        let State { contents, framing, .. } = &self.state;
        if let Some(name) = contents.selection.schemas.iter().find(|name| !contents.schemas.contains_key(*name)) {
            let others: Vec<_> = contents.schemas.keys().chain(&contents.skipped).map(String::as_str).collect();
            return Err(Note::new("import-dump-schema-missing")
                .with("schema", name)
                .with("schemas", others.join(", ")));
        }
        if contents.schemas.values().all(DumpedSchema::is_empty) {
            return Err(Note::new("import-dump-empty"));
        }
        let findings = findings::list(&self.state, is_complete, &self.doubts);
        let mut rows = Vec::new();
        for (id, table) in contents.tables() {
            let Structure::Sequence(sequence) = &table.structure else {
                rows.push((id, table.rows));
                continue;
            };
            let columns = sequence::COLUMNS.map(str::to_owned).to_vec();
            let head = InsertHead { table: id.clone(), columns, ..InsertHead::default() };
            (self.sink)(Batch { head, line: self.line, rows: 1, empty_enums: 0, values: sequence.row().into_bytes() });
            rows.push((id, 1));
        }
        let schemas = contents.catalog_schemas(framing.database.as_deref());
        let catalog = Catalog { server: framing.server(), schemas, accounts: Vec::new() };
        Ok(Summary { catalog, findings, rows, checksum: self.input.checksum() })
    }
}

/// The table and the column list. `IGNORE` and `REPLACE` are dropped, so that a duplicate key fails instead of losing a row.
fn parse_head(sql: &str) -> Option<(Name, Option<Vec<String>>)> {
    let code = lexer::code(sql);
    let mut rest = Cursor(&code);
    while rest.eat_any(&["INSERT", "REPLACE", "LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "IGNORE", "INTO"]) {}
    let name = rest.qualified_name()?;
    let column = |mut part: Cursor<'_, '_>| part.name().filter(|_| part.0.is_empty());
    let columns = match rest.group() {
        Some(list) => Some(list.list().into_iter().map(column).collect::<Option<_>>()?),
        None => None,
    };
    (rest.eat_any(&["VALUES", "VALUE"]) && rest.0.is_empty()).then_some((name, columns))
}
