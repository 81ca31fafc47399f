//! Reads a dump in a single pass.

use std::io::Read;

use wire::Note;
use wire::database::import::{Batch, Catalog, Finding, InsertHead, OnDuplicate, Severity};

use super::contents::{Contents, DumpedSchema, Structure};
use super::cursor::{Cursor, Name};
use super::findings::{self, SuspectTables};
use super::header_trailer::Framing;
use super::input::{Input, too_large};
use super::lookalikes::Lookalikes;
use super::settings::Settings;
use super::split::{self, Item};
use super::statement::State;
use super::syntax::CharsetOrigin;
use super::table::{Column, Role};
use super::utf16::{self, Utf16Reader};
use super::values::{self, Layout};
use super::{DumpError, Selection, Summary, compression, sequence, unsupported};
use crate::lexer;

const INITIAL_BUFFER_BYTES: usize = 1 << 20;
/// The size limit of a batch, which is one transaction. The server needs far more memory than this to parse it.
const BATCH_BYTES: usize = 2 << 20;
const BATCH_ROWS: u64 = 20_000;
const STATEMENT_LIMIT: usize = 16 << 20;
/// Leaves room for the rest of a batch in the largest packet that a server accepts.
const ROW_LIMIT: usize = 1000 << 20;
/// How much of a refused statement or row is searched for a mistyped character.
const SEARCH_LIMIT: usize = 64 << 10;
/// The problems that a mistyped character or a missing `DELIMITER` can cause.
const SYMPTOM_CODES: [&str; 3] = ["import-dump-unsupported", "import-dump-not-literal", "import-dump-cut-statement"];

/// Reads the uncompressed text to its end, and passes all rows to `sink`. Memory use depends only on the definitions
/// and on the largest row.
pub fn read(text: &mut dyn Read, selection: &Selection, sink: &mut dyn FnMut(Batch)) -> Result<Summary, DumpError> {
    read_with_window(text, selection, sink, INITIAL_BUFFER_BYTES)
}

/// [`read`] with another initial buffer size, which must not affect the result.
pub fn read_with_window(
    text: &mut dyn Read,
    selection: &Selection,
    sink: &mut dyn FnMut(Batch),
    window: usize,
) -> Result<Summary, DumpError> {
    let (head, mut text) = compression::peek(text)?;
    let Some(encoding) = utf16::detect(&head) else {
        return read_input(Input::new(&mut text, window), Settings::default(), selection, sink);
    };
    let (mut text, mut settings) = (Utf16Reader::new(text, encoding), Settings::default());
    settings.syntax.charset_origin = CharsetOrigin::Utf16;
    let mut summary = read_input(Input::new(&mut text, window), settings, selection, sink)?;
    // ASCII is the same in every code page, but only a person can tell whether other text is intact.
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
    let state =
        State { settings, framing: Framing::default(), contents: Contents::new(selection), lacks_delimiter: false };
    let (suspect_tables, lookalikes) = (SuspectTables::default(), Lookalikes::default());
    let mut reader = Reader { input, state, sink, line: 1, suspect_tables, lookalikes, open_block_line: None };
    let is_complete = reader.read_all().map_err(|problem| reader.diagnose_missing_delimiter(problem))?;
    Ok(reader.finish(is_complete)?)
}

/// Consecutive `INSERT` statements with the same head (the text up to `VALUES`), whose rows are merged into batches.
#[derive(Default)]
struct Insertion {
    text: Vec<u8>,
    /// `None` if the table is not imported.
    head: Option<InsertHead>,
    layout: Layout,
    batch: Batch,
    /// The table's `AUTO_INCREMENT` column.
    id_column: Option<String>,
    /// Whether MySQL, like this reader, would consume one ID for each row of the batch, even for a skipped duplicate.
    /// True for single-row statements without an ID.
    always_uses_ids: bool,
}

struct Reader<'r> {
    input: Input<'r>,
    state: State<'r>,
    sink: &'r mut dyn FnMut(Batch),
    /// The line at which the current statement or row starts.
    line: u64,
    suspect_tables: SuspectTables,
    lookalikes: Lookalikes,
    /// The line of the first stored program that seems to lack a `DELIMITER`.
    open_block_line: Option<u64>,
}

impl Reader<'_> {
    /// Returns whether the dump is known to be complete.
    fn read_all(&mut self) -> Result<bool, Note> {
        let mut insertion: Option<Insertion> = None;
        while !self.input.is_at_end()? {
            let line = self.input.line;
            let previous = std::mem::replace(&mut self.line, line);
            let (syntax, head) = (&self.state.settings.syntax, insertion.as_ref().map(|last| last.text.as_slice()));
            let item = self.input.parse(STATEMENT_LIMIT, |bytes| split::next_item(bytes, syntax, head));
            let item = item.map_err(|problem| self.diagnose_lookalike(problem))?;
            if let Item::InsertHead(text) | Item::Statement(text) = &item
                && let Some((lines, problem)) = self.lookalikes.find(text, &self.state.settings)
            {
                self.line += lines;
                return Err(problem);
            }
            match item {
                Item::Rewritten(text) => self.input.unread(&text),
                Item::Blank => self.line = previous,
                Item::Comment(text) => self.state.framing.read_comment(&text)?,
                Item::Delimiter(delimiter) => self.state.settings.syntax.delimiter = delimiter,
                Item::RepeatedHead => insertion.iter_mut().try_for_each(|insertion| self.read_rows(insertion))?,
                Item::InsertHead(text) => {
                    self.close(insertion.take());
                    self.start_insertion(text, &mut insertion)?;
                }
                Item::Statement(text) => {
                    self.close(insertion.take());
                    self.state.apply(&text)?;
                    self.open_block_line = self.open_block_line.or(self.state.lacks_delimiter.then_some(line));
                }
            }
        }
        self.close(insertion);
        self.state.framing.is_complete(self.state.settings.is_restored)
    }

    /// Replaces a parser's problem with the mistyped character that has caused it, if there is one.
    fn diagnose_lookalike(&mut self, problem: Note) -> Note {
        let found = self.lookalikes.find(self.input.pending(SEARCH_LIMIT), &self.state.settings);
        let (lines, cause) = found.filter(|_| SYMPTOM_CODES.contains(&problem.code.as_str())).unwrap_or((0, problem));
        self.line += lines;
        cause
    }

    /// Without `DELIMITER`, the rest of a stored program is parsed as top-level statements, which fail.
    fn diagnose_missing_delimiter(&self, problem: Note) -> DumpError {
        let is_symptom = SYMPTOM_CODES.contains(&problem.code.as_str()) || problem.code == "import-dump-no-table";
        match self.open_block_line.filter(|_| is_symptom) {
            Some(line) => DumpError { line: Some(line), problem: Note::new("import-dump-no-delimiter") },
            None => DumpError { line: Some(self.line), problem },
        }
    }

    fn start_insertion(&mut self, text: Vec<u8>, insertion: &mut Option<Insertion>) -> Result<(), Note> {
        let opened = Insertion { always_uses_ids: true, ..self.resolve_head(&text)?.unwrap_or_default() };
        self.read_rows(insertion.insert(Insertion { text, ..opened }))
    }

    /// Resolves the table and columns of an `INSERT`. `None` if the table is not imported.
    fn resolve_head(&mut self, text: &[u8]) -> Result<Option<Insertion>, Note> {
        let settings = &self.state.settings;
        let (sql, is_exact) = settings.syntax.charset.decode(text);
        if !is_exact {
            return Err(settings.syntax.encoding_error());
        }
        let (name, names, on_duplicate) = parse_head(&sql).ok_or_else(|| unsupported(&sql))?;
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
        self.suspect_tables.record_rows(&id, definition, settings);
        if !table.insert_triggers.is_empty() {
            self.suspect_tables.triggered.insert(id.clone());
        }
        let counter = definition.columns().find(|column| column.is_auto_increment);
        let omitted = counter.filter(|_| !columns.iter().any(|column| column.is_auto_increment));
        let enums = columns.iter().filter(|column| column.role == Role::Enum);
        let head = InsertHead {
            table: id,
            columns: columns.iter().copied().chain(omitted).map(|column| column.name.clone()).collect(),
            enum_columns: enums.map(|column| column.name.clone()).collect(),
            time_zone: settings.effective_time_zone(),
            // A key that the file adds later does not apply to these rows.
            on_duplicate: on_duplicate.map(|rule| OnDuplicate { keys: definition.unique_keys(), ..rule }),
        };
        let (columns, next_id) = (columns.into_iter().cloned().collect(), table.next_id.max(definition.first_id()));
        let layout = Layout { columns, omits_id: omitted.is_some(), next_id };
        let counter = counter.map(|column| column.name.clone());
        Ok(Some(Insertion { head: Some(head), layout, id_column: counter, ..Insertion::default() }))
    }

    /// Reads the rows of one statement.
    fn read_rows(&mut self, insertion: &mut Insertion) -> Result<(), Note> {
        let mut is_first = true;
        loop {
            // Skip white space first, so that an error reports the row's own line.
            let syntax = &self.state.settings.syntax;
            self.input.parse(STATEMENT_LIMIT, |bytes| Ok((values::skip_gap(bytes, 0, syntax)?, ())))?;
            self.line = self.input.line;
            let Insertion { head, layout, batch, always_uses_ids, .. } = &mut *insertion;
            if batch.rows == 0 {
                batch.line = self.line;
            } else {
                batch.values.push(b',');
            }
            let start = batch.values.len();
            let row = self.input.parse(ROW_LIMIT, |bytes| {
                batch.values.truncate(start);
                values::parse_row(bytes, syntax, layout, &mut batch.values)
            });
            let row = row.map_err(|problem| self.diagnose_lookalike(problem))?;
            if batch.values.len() - start > ROW_LIMIT {
                return Err(too_large(ROW_LIMIT));
            }
            if let Some(head) = head.as_ref().filter(|_| row.value_count != layout.columns.len()) {
                let note = Note::new("import-dump-value-count").with("table", &head.table);
                return Err(note.with("values", row.value_count).with("columns", layout.columns.len()));
            }
            layout.next_id = row.next_id;
            batch.rows += 1;
            batch.empty_enums += row.empty_enums;
            *always_uses_ids &= std::mem::take(&mut is_first) && row.is_last && layout.omits_id;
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
        let always_uses_ids = std::mem::replace(&mut insertion.always_uses_ids, true);
        if let Some(mut head) = insertion.head.clone().filter(|_| batch.rows > 0) {
            // Skipping a duplicate of a key without the ID column could give later rows different IDs than on MySQL.
            if let Some(OnDuplicate { replaces: false, keys }) = &mut head.on_duplicate
                && let Some(counter) = insertion.id_column.as_ref().filter(|_| !always_uses_ids)
            {
                keys.retain(|key| key.contains(counter));
            }
            self.state.contents.record_rows(&head.table, batch.rows, batch.values.len(), insertion.layout.next_id);
            (self.sink)(Batch { head, ..batch });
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
        let findings = findings::list(&self.state, is_complete, &self.suspect_tables);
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

/// Parses the table, the column list, and the `REPLACE` or `IGNORE` rule, whose `keys` are left empty.
fn parse_head(sql: &str) -> Option<(Name, Option<Vec<String>>, Option<OnDuplicate>)> {
    let code = lexer::code(sql);
    let mut rest = Cursor(&code);
    while rest.eat_any(&["INSERT", "REPLACE", "LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "IGNORE", "INTO"]) {}
    let (replaces, modifiers) = (Cursor(&code).is_at("REPLACE"), Cursor(&code[..code.len() - rest.0.len()]));
    let on_duplicate =
        (replaces || modifiers.has_top_level("IGNORE")).then(|| OnDuplicate { replaces, keys: Vec::new() });
    let name = rest.qualified_name()?;
    let column = |mut part: Cursor<'_, '_>| part.name().filter(|_| part.0.is_empty());
    let columns = match rest.group() {
        Some(list) => Some(list.list().into_iter().map(column).collect::<Option<_>>()?),
        None => None,
    };
    (rest.eat_any(&["VALUES", "VALUE"]) && rest.0.is_empty()).then_some((name, columns, on_duplicate))
}
