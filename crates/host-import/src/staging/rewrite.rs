//! Rewrites planned definitions for the schema in which they are created. No I/O.

use std::ops::Range;

use import::lexer::{Kind, Token, code, quote, tokens};
use import::{PlannedSchema, PlannedTable};
use wire::database::import::{Object, ObjectKind};

/// A range of bytes and the text that replaces it.
type Edit = (Range<usize>, String);

/// A column default that uses a sequence.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct SequenceDefault {
    pub column: String,
    pub expression: String,
}

pub(crate) fn keyword(kind: ObjectKind) -> &'static str {
    match kind {
        ObjectKind::Function => "FUNCTION",
        ObjectKind::Procedure => "PROCEDURE",
        ObjectKind::View => "VIEW",
        ObjectKind::Trigger => "TRIGGER",
        ObjectKind::Event => "EVENT",
    }
}

/// Separates the defaults that use a sequence: the server stores its schema name, which `RENAME` does not update.
pub(crate) fn split_sequence_defaults(create: &str) -> (String, Vec<SequenceDefault>) {
    let code = code(create);
    let (mut edits, mut defaults) = (Vec::new(), Vec::new());
    let (mut depth, mut column) = (0_usize, None);
    for (index, token) in code.iter().enumerate() {
        depth = (depth + usize::from(token.is("("))).saturating_sub(usize::from(token.is(")")));
        if depth == 1 && (token.is("(") || token.is(",")) {
            column = code.get(index + 1).and_then(Token::name);
        } else if depth == 1
            && token.is("DEFAULT")
            && let Some(open) = (index + 1..index + 3).find(|at| code.get(*at).is_some_and(|token| token.is("(")))
            && let Some(close) = closing_parenthesis(&code, open)
            && code[index..close].iter().any(|token| ["nextval", "lastval", "setval"].iter().any(|name| token.is(name)))
            && let Some(column) = column.clone()
        {
            let expression = create[code[index + 1].start..code[close].end()].to_owned();
            defaults.push(SequenceDefault { column, expression });
            edits.push((token.start..code[close].end(), String::new()));
        }
    }
    (apply(create, edits), defaults)
}

/// Inserts `AUTO_INCREMENT` right after the columns, because no table option may follow `PARTITION BY`.
pub(crate) fn with_auto_increment(create: &str, value: Option<u64>) -> String {
    let code = code(create);
    let close = code.iter().position(|token| token.is("(")).and_then(|open| closing_parenthesis(&code, open));
    let edit = value.zip(close).map(|(value, close)| {
        let end = code[close].end();
        (end..end, format!(" AUTO_INCREMENT={value}"))
    });
    apply(create, edit.into_iter().collect())
}

/// The table that a trigger belongs to. A case-insensitive source keeps the name in the case that was typed.
pub(crate) fn trigger_table<'p>(schema: &'p PlannedSchema, object: &Object) -> Option<&'p PlannedTable> {
    let header = Header::parse(object).filter(|_| object.kind == ObjectKind::Trigger)?;
    let name = header.code[header.table()?.1].name()?;
    let exact = schema.tables.iter().find(|table| table.name == name);
    exact.or_else(|| schema.tables.iter().find(|table| table.name.to_lowercase() == name.to_lowercase()))
}

/// The statement that creates the object in the session's default schema; a trigger is created on `table`.
pub(crate) fn in_default_schema(object: &Object, table: Option<&str>) -> Option<String> {
    Some(apply(&object.create, Header::parse(object)?.relocation_edits(table)?))
}

/// Like [`in_default_schema`], but disables an event and gives a view `SQL SECURITY INVOKER`. `staged` maps a schema
/// and a name in a view to the staging schema.
pub(crate) fn for_rehearsal(
    object: &Object,
    table: Option<&str>,
    staged: impl Fn(&str, &str) -> Option<String>,
) -> Option<String> {
    let header = Header::parse(object)?;
    let mut edits = header.relocation_edits(table)?;
    match object.kind {
        ObjectKind::Event => edits.push(header.disable_event_edit()?),
        ObjectKind::View => {
            edits.push(header.invoker_security());
            edits.extend(header.qualifier_edits(staged));
        }
        ObjectKind::Function | ObjectKind::Procedure | ObjectKind::Trigger => {}
    }
    Some(apply(&object.create, edits))
}

/// The tokens of a `CREATE` statement, with the indexes of its object keyword and name.
struct Header<'s> {
    code: Vec<Token<'s>>,
    keyword: usize,
    /// The first and the last token of the name, which may be qualified.
    name: (usize, usize),
}

impl<'s> Header<'s> {
    fn parse(object: &'s Object) -> Option<Self> {
        let mode = object.sql_mode.as_deref().unwrap_or_default();
        let code: Vec<_> = tokens(&object.create).in_mode(mode).filter(Token::is_code).collect();
        // A definer may be called `event`.
        let is_keyword =
            |at: &usize| code[*at].is(keyword(object.kind)) && !code[at - 1].is("=") && !code[at - 1].is("@");
        let keyword = (1..code.len()).find(is_keyword)?;
        let name = name_at(&code, keyword + if code.get(keyword + 1)?.is("IF") { 4 } else { 1 })?;
        Some(Self { code, keyword, name })
    }

    fn find(&self, after: usize, words: &[&str]) -> Option<usize> {
        (after + 1..self.code.len()).find(|at| words.iter().any(|word| self.code[*at].is(word)))
    }

    fn table(&self) -> Option<(usize, usize)> {
        name_at(&self.code, self.find(self.name.1, &["ON"])? + 1)
    }

    fn relocation_edits(&self, table: Option<&str>) -> Option<Vec<Edit>> {
        let mut edits = vec![(self.code[self.name.0].start..self.code[self.name.1].start, String::new())];
        if self.code[self.keyword].is("TRIGGER") {
            let (first, last) = self.table()?;
            edits.push((self.code[first].start..self.code[last].end(), quote(table?)));
        }
        Some(edits)
    }

    fn disable_event_edit(&self) -> Option<Edit> {
        let end = self.find(self.name.1, &["COMMENT", "DO"])?;
        let status = self.find(self.name.1, &["ENABLE", "DISABLE"]).filter(|status| *status < end).unwrap_or(end);
        Some((self.code[status].start..self.code[end].start, "DISABLE ".to_owned()))
    }

    fn invoker_security(&self) -> Edit {
        let start = self.code[self.keyword].start;
        match self.code[..self.keyword] {
            [.., security, mode] if security.is("SECURITY") => (mode.start..mode.end(), "INVOKER".to_owned()),
            _ => (start..start, "SQL SECURITY INVOKER ".to_owned()),
        }
    }

    /// Replaces schema qualifiers with their staging schemas. A table or an alias may be named like a schema, so `a.b`
    /// changes only if the schema `a` contains `b`.
    fn qualifier_edits(&self, staged: impl Fn(&str, &str) -> Option<String>) -> Vec<Edit> {
        let edit = |window: &[Token<'_>]| match window {
            [before, schema, dot, name] if !before.is(".") && dot.is(".") => {
                Some((schema.start..schema.end(), quote(&staged(&schema.name()?, &name.name()?)?)))
            }
            _ => None,
        };
        self.code[self.name.1..].windows(4).filter_map(edit).collect()
    }
}

fn name_at(code: &[Token<'_>], first: usize) -> Option<(usize, usize)> {
    let last = if code.get(first + 1)?.is(".") { first + 2 } else { first };
    (code.get(last)?.kind != Kind::Symbol).then_some((first, last))
}

fn closing_parenthesis(code: &[Token<'_>], open: usize) -> Option<usize> {
    let mut depth = 0_usize;
    (open..code.len()).find(|at| {
        depth = depth + usize::from(code[*at].is("(")) - usize::from(code[*at].is(")"));
        depth == 0
    })
}

fn apply(sql: &str, mut edits: Vec<Edit>) -> String {
    edits.sort_by_key(|(range, _)| range.start);
    let (mut result, mut copied) = (String::new(), 0);
    for (range, text) in edits {
        result.push_str(&sql[copied..range.start]);
        result.push_str(&text);
        copied = range.end;
    }
    result + &sql[copied..]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn object(kind: ObjectKind, create: &str) -> Object {
        let (name, create) = ("x".to_owned(), create.to_owned());
        Object { kind, name, create, sql_mode: None, time_zone: None, collation_connection: None }
    }

    #[test]
    fn rehearsal_rewrites_schemas_and_disables_events() {
        use ObjectKind::{Event, Procedure, Trigger, View};
        let staged = |schema: &str, name: &str| (schema == "shop" && name == "shop").then(|| "s".to_owned());
        for (kind, create, expected) in [
            (
                Procedure,
                "CREATE PROCEDURE IF NOT EXISTS shop.x() DO shop.f()",
                "CREATE PROCEDURE IF NOT EXISTS x() DO shop.f()",
            ),
            (
                Trigger,
                "/*!50003 CREATE*/ /*!50003 TRIGGER `shop`.`x` BEFORE INSERT ON shop.t FOR EACH ROW DO 1 */",
                "/*!50003 CREATE*/ /*!50003 TRIGGER `x` BEFORE INSERT ON `copy` FOR EACH ROW DO 1 */",
            ),
            (
                Event,
                "CREATE DEFINER=event@event EVENT x ON SCHEDULE EVERY 1 DAY ENABLE COMMENT 'DO' DO DO 1",
                "CREATE DEFINER=event@event EVENT x ON SCHEDULE EVERY 1 DAY DISABLE COMMENT 'DO' DO DO 1",
            ),
            (
                Event,
                "CREATE EVENT enable ON SCHEDULE EVERY 1 DAY DO ALTER EVENT y ENABLE",
                "CREATE EVENT enable ON SCHEDULE EVERY 1 DAY DISABLE DO ALTER EVENT y ENABLE",
            ),
            (
                Event,
                "CREATE EVENT x ON SCHEDULE EVERY 1 DAY DISABLE ON SLAVE DO DO 1",
                "CREATE EVENT x ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1",
            ),
            (
                View,
                "CREATE SQL SECURITY DEFINER VIEW shop.x AS select shop.shop.a, shop.id, 'shop.shop' from shop.shop",
                "CREATE SQL SECURITY INVOKER VIEW x AS select `s`.shop.a, shop.id, 'shop.shop' from `s`.shop",
            ),
            (View, "CREATE VIEW x AS select 1", "CREATE SQL SECURITY INVOKER VIEW x AS select 1"),
        ] {
            assert_eq!(for_rehearsal(&object(kind, create), Some("copy"), staged).as_deref(), Some(expected));
        }
        assert_eq!(for_rehearsal(&object(Event, "CREATE EVENT x ON SCHEDULE"), None, staged), None);
        assert_eq!(in_default_schema(&object(View, "DROP DATABASE shop"), None), None);
    }

    #[test]
    fn trigger_table_lookup_falls_back_to_ignoring_case() {
        let table = |name: &str| PlannedTable { name: name.to_owned(), ..PlannedTable::default() };
        let schema =
            PlannedSchema { tables: vec![table("t"), table("T"), table("orders")], ..PlannedSchema::default() };
        for (written, expected) in [("`T`", Some("T")), ("shop.Orders", Some("orders")), ("gone", None)] {
            let create = format!("CREATE TRIGGER x AFTER DELETE ON {written} FOR EACH ROW DO 1");
            let found = trigger_table(&schema, &object(ObjectKind::Trigger, &create));
            assert_eq!(found.map(|table| table.name.as_str()), expected);
        }
    }

    #[test]
    fn sequence_defaults_are_split_from_create_table() {
        let (create, defaults) = split_sequence_defaults(
            "CREATE TABLE t (`a` decimal(9,0) DEFAULT nextval(`s`.`q`), b int DEFAULT (nextval(q) + 1) NOT NULL, \
             c text DEFAULT 'nextval(q)', d datetime DEFAULT now())",
        );
        let rest = "CREATE TABLE t (`a` decimal(9,0) , b int  NOT NULL, c text DEFAULT 'nextval(q)', d datetime DEFAULT now())";
        assert_eq!(create, rest);
        let defaults: Vec<_> = defaults.iter().map(|it| (it.column.as_str(), it.expression.as_str())).collect();
        assert_eq!(defaults, [("a", "nextval(`s`.`q`)"), ("b", "(nextval(q) + 1)")]);
    }

    #[test]
    fn auto_increment_is_inserted_before_partition_by() {
        let create = "CREATE TABLE `(` (a int(11) COMMENT ')') PARTITION BY HASH (a)";
        let expected = "CREATE TABLE `(` (a int(11) COMMENT ')') AUTO_INCREMENT=7 PARTITION BY HASH (a)";
        assert_eq!(with_auto_increment(create, Some(7)), expected);
        assert_eq!(with_auto_increment(create, None), create);
    }
}
