//! Recognizes the statements that destroy data, and rebuilds them from their keywords and names.
//!
//! The original text is never kept: its comments and values may contain secrets. Only logged statements are parsed, so
//! they are known to be valid.

use std::collections::BTreeSet;
use std::iter::Peekable;

use wire::sql::quote;

use super::tokens::{Quoting, Token, Tokens};

/// The maximum number of objects or clauses that are shown per statement.
const MAX_SHOWN_ITEMS: usize = 10;

/// A schema, or a table or another object in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Object {
    pub schema: String,
    pub name: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Statement {
    verb: String,
    pub objects: Vec<Object>,
    /// The destructive clauses of an `ALTER TABLE`.
    clauses: Vec<String>,
}

/// The data to restore after a statement; see [`wire::backup::FoundStatement`].
pub(super) struct Scope {
    pub schemas: Vec<String>,
    pub tables: Vec<String>,
}

impl Statement {
    /// Returns `None` for a statement that destroys no data. `schema` is the session's default schema.
    pub fn parse(sql: &str, schema: &str, quoting: Quoting) -> Option<Self> {
        let mut parser = Parser { tokens: Tokens::new(sql, quoting).peekable(), schema };
        if parser.accept_keyword("SET") {
            parser.accept_keyword("STATEMENT").then_some(())?;
            parser.skip_past(|token| is_keyword(token, "FOR")).then_some(())?;
        }
        match parser.accept_one_of(&["DROP", "TRUNCATE", "CREATE", "ALTER"])? {
            "TRUNCATE" => {
                parser.accept_keyword("TABLE");
                Some(Self { verb: "TRUNCATE TABLE".to_owned(), objects: vec![parser.object()?], clauses: vec![] })
            }
            "ALTER" => parser.alter(),
            // Replacing a view or a routine is how they are normally changed.
            "CREATE" if parser.accept_keyword("OR") && parser.accept_keyword("REPLACE") => {
                parser.objects("CREATE OR REPLACE", &["TABLE", "DATABASE", "SCHEMA"])
            }
            "DROP" => parser.objects(
                "DROP",
                &["TABLE", "DATABASE", "SCHEMA", "VIEW", "SEQUENCE", "TRIGGER", "PROCEDURE", "FUNCTION", "EVENT"],
            ),
            _ => None,
        }
    }

    pub fn text(&self) -> String {
        let qualified = |object: &Object| match &object.name {
            Some(name) => format!("{}.{}", quote(&object.schema), quote(name)),
            None => quote(&object.schema),
        };
        let objects = shorten(self.objects.iter().map(qualified));
        format!("{} {objects} {}", self.verb, shorten(self.clauses.iter().cloned())).trim_end().to_owned()
    }

    pub fn scope(&self) -> Scope {
        let word = |name: &str| if name.contains(['.', '`']) { quote(name) } else { name.to_owned() };
        let table = |object: &Object| Some(format!("{}.{}", word(&object.schema), word(object.name.as_ref()?)));
        // With a partial list, a restore would silently omit tables.
        let lists_tables = self.verb.ends_with("TABLE") && self.objects.len() <= MAX_SHOWN_ITEMS;
        let schemas = BTreeSet::from_iter(self.objects.iter().map(|object| &object.schema));
        Scope {
            schemas: schemas.into_iter().take(MAX_SHOWN_ITEMS).cloned().collect(),
            tables: self.objects.iter().filter(|_| lists_tables).filter_map(table).collect(),
        }
    }
}

fn shorten(items: impl ExactSizeIterator<Item = String>) -> String {
    let more = (items.len() > MAX_SHOWN_ITEMS).then(|| "…".to_owned());
    items.take(MAX_SHOWN_ITEMS).chain(more).collect::<Vec<_>>().join(", ")
}

fn is_keyword(token: &Token, keyword: &str) -> bool {
    matches!(token, Token::Word(word) if word.eq_ignore_ascii_case(keyword))
}

struct Parser<'s> {
    tokens: Peekable<Tokens<'s>>,
    schema: &'s str,
}

impl Parser<'_> {
    fn accept_keyword(&mut self, keyword: &str) -> bool {
        self.tokens.next_if(|token| is_keyword(token, keyword)).is_some()
    }

    fn accept_one_of(&mut self, keywords: &[&'static str]) -> Option<&'static str> {
        keywords.iter().copied().find(|keyword| self.accept_keyword(keyword))
    }

    fn accept_symbol(&mut self, symbol: char) -> bool {
        self.tokens.next_if_eq(&Token::Symbol(symbol)).is_some()
    }

    fn skip_if_exists(&mut self) {
        if self.accept_keyword("IF") {
            self.accept_keyword("EXISTS");
        }
    }

    /// Skips up to and including the first matching token outside parentheses. `false` at the end of the statement.
    fn skip_past(&mut self, wanted: impl Fn(&Token) -> bool) -> bool {
        let mut depth = 0_usize;
        self.tokens.any(|token| {
            match token {
                Token::Symbol('(') => depth += 1,
                Token::Symbol(')') => depth = depth.saturating_sub(1),
                _ => {}
            }
            depth == 0 && wanted(&token)
        })
    }

    fn name(&mut self) -> Option<String> {
        match self.tokens.next()? {
            Token::Word(name) | Token::QuotedName(name) => Some(name),
            Token::Literal | Token::Symbol(_) => None,
        }
    }

    fn object(&mut self) -> Option<Object> {
        let first = self.name()?;
        Some(if self.accept_symbol('.') {
            Object { schema: first, name: Some(self.name()?) }
        } else {
            Object { schema: self.schema.to_owned(), name: Some(first) }
        })
    }

    /// Parses one of `kinds` and a list of names. `TEMPORARY` is never among them, so temporary tables are ignored.
    fn objects(&mut self, verb: &str, kinds: &[&'static str]) -> Option<Statement> {
        let kind = if self.accept_keyword("TABLES") { "TABLE" } else { self.accept_one_of(kinds)? };
        self.skip_if_exists();
        let mut objects = vec![match kind {
            "DATABASE" | "SCHEMA" => Object { schema: self.name()?, name: None },
            _ => self.object()?,
        }];
        while self.accept_symbol(',') {
            objects.extend(self.object());
        }
        Some(Statement { verb: format!("{verb} {kind}"), objects, clauses: vec![] })
    }

    fn alter(&mut self) -> Option<Statement> {
        while self.accept_one_of(&["ONLINE", "IGNORE"]).is_some() {}
        self.accept_keyword("TABLE").then_some(())?;
        self.skip_if_exists();
        let objects = vec![self.object()?];
        if self.accept_one_of(&["WAIT", "NOWAIT"]) == Some("WAIT") {
            self.tokens.next();
        }
        let mut clauses = Vec::from_iter(self.clause());
        while self.skip_past(|token| *token == Token::Symbol(',')) {
            clauses.extend(self.clause());
        }
        (!clauses.is_empty()).then(|| Statement { verb: "ALTER TABLE".to_owned(), objects, clauses })
    }

    /// Parses the beginning of a clause of `ALTER TABLE`, if it destroys data. Indexes and constraints hold no data.
    fn clause(&mut self) -> Option<String> {
        let verb = self.accept_one_of(&["DROP", "TRUNCATE"])?;
        if self.accept_keyword("PARTITION") {
            self.skip_if_exists();
            if self.accept_keyword("ALL") {
                return Some(format!("{verb} PARTITION ALL"));
            }
            let mut names = vec![quote(&self.name()?)];
            while self.accept_symbol(',') {
                names.extend(self.name().as_deref().map(quote));
            }
            return Some(format!("{verb} PARTITION {}", shorten(names.into_iter())));
        }
        if self.accept_one_of(&["INDEX", "KEY", "PRIMARY", "FOREIGN", "CONSTRAINT", "CHECK"]).is_some() {
            return None;
        }
        self.accept_keyword("COLUMN");
        self.skip_if_exists();
        // `PERIOD` and `SYSTEM` are not reserved, so only the next word distinguishes them from a column.
        let name = self.name()?;
        match self.accept_one_of(&["FOR", "VERSIONING"]) {
            Some("FOR") => None,
            Some(_) => Some("DROP SYSTEM VERSIONING".to_owned()),
            None => Some(format!("DROP COLUMN {}", quote(&name))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(sql: &str, quoting: Quoting) -> Option<String> {
        Statement::parse(sql, "app", quoting).map(|statement| statement.text())
    }

    #[test]
    fn destructive_statements_are_rebuilt_without_comments_or_values() {
        for (sql, expected) in [
            ("DROP TABLE `t` /* generated by server */", "DROP TABLE `app`.`t`"),
            ("drop tables if exists a,`b``c` . `订单`", "DROP TABLE `app`.`a`, `b``c`.`订单`"),
            ("/* token=s3cret */ -- x\n# y\n\ttruncate shop.orders", "TRUNCATE TABLE `shop`.`orders`"),
            ("TRUNCATE/**/TABLE `table` NOWAIT", "TRUNCATE TABLE `app`.`table`"),
            ("/*!40000 DROP DATABASE IF EXISTS `shop`*/", "DROP DATABASE `shop`"),
            ("/*M!100100 DROP */ SCHEMA shop", "DROP SCHEMA `shop`"),
            ("SET STATEMENT a='FOR', b=(1) FOR TRUNCATE t", "TRUNCATE TABLE `app`.`t`"),
            ("CREATE OR REPLACE TABLE t (a INT, b INT) CONNECTION='s3cret'", "CREATE OR REPLACE TABLE `app`.`t`"),
            ("DROP PROCEDURE IF EXISTS p", "DROP PROCEDURE `app`.`p`"),
            (
                "ALTER ONLINE TABLE t WAIT 5 DROP a, ADD b ENUM('x', 's3cret'), DROP KEY k, DROP COLUMN IF EXISTS period",
                "ALTER TABLE `app`.`t` DROP COLUMN `a`, DROP COLUMN `period`",
            ),
            ("ALTER TABLE t DROP PARTITION p1, p2", "ALTER TABLE `app`.`t` DROP PARTITION `p1`, `p2`"),
            ("ALTER TABLE t TRUNCATE PARTITION ALL", "ALTER TABLE `app`.`t` TRUNCATE PARTITION ALL"),
            ("ALTER TABLE t DROP SYSTEM VERSIONING", "ALTER TABLE `app`.`t` DROP SYSTEM VERSIONING"),
        ] {
            assert_eq!(text(sql, Quoting::default()).as_deref(), Some(expected), "{sql}");
        }
    }

    #[test]
    fn the_scope_lists_either_every_affected_table_or_none() {
        for (sql, schemas, tables) in [
            ("DROP TABLE t, `a.b`.`c``d`, u", "a.b app", "app.t `a.b`.`c``d` app.u"),
            ("ALTER TABLE t DROP a", "app", "app.t"),
            ("DROP DATABASE shop", "shop", ""),
            ("DROP VIEW v", "app", ""),
            ("DROP TABLE a, b, c, d, e, f, g, h, i, j, shop.k", "app shop", ""),
        ] {
            let scope = Statement::parse(sql, "app", Quoting::default()).unwrap().scope();
            assert_eq!([scope.schemas.join(" "), scope.tables.join(" ")], [schemas, tables], "{sql}");
        }
    }

    #[test]
    fn non_destructive_statements_are_ignored() {
        for sql in [
            "",
            "BEGIN",
            "INSERT INTO t VALUES ('; DROP TABLE t')",
            "/* DROP TABLE t */ CREATE TABLE u (a INT)",
            "-- DROP TABLE t\nCREATE TABLE `DROP TABLE t` (a INT)",
            "/* 99999 DROP TABLE t */",
            "CREATE PROCEDURE p() BEGIN DROP TABLE t; END",
            "CREATE OR REPLACE USER u IDENTIFIED BY 's3cret'",
            "ALTER USER u IDENTIFIED BY 'a, DROP b'",
            "SET PASSWORD FOR u = 'DROP TABLE t'",
            "DROP USER u",
            "DROP INDEX i ON t",
            "DROP /*!40005 TEMPORARY */ TABLE IF EXISTS `t`",
            "ALTER TABLE t ALTER a DROP DEFAULT, DROP PRIMARY KEY, DROP PERIOD FOR p",
            r"ALTER TABLE t COMMENT 'it\'s, DROP s3cret', ADD a INT DEFAULT (COALESCE(1, TRUNCATE(b, 0)))",
            r#"ALTER TABLE t COMMENT ", DROP s3cret""#,
            "ALTER TABLE t COMMENT 'cut off, DROP s3cret",
        ] {
            assert_eq!(text(sql, Quoting::default()), None, "{sql}");
        }
    }

    #[test]
    fn quotes_follow_the_sql_mode() {
        let ansi = Quoting { ansi_quotes: true, ..Quoting::default() };
        assert_eq!(text(r#"TRUNCATE "a""b""#, ansi).unwrap(), "TRUNCATE TABLE `app`.`a\"b`");
        let plain = Quoting { no_backslash_escapes: true, ..Quoting::default() };
        let sql = r"ALTER TABLE t COMMENT 'c:\', DROP a, COMMENT ', DROP s3cret'";
        assert_eq!(text(sql, plain).unwrap(), "ALTER TABLE `app`.`t` DROP COLUMN `a`");
    }
}
