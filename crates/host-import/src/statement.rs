//! Decides which staged tables a statement in the source's binary log makes stale. Statements are never run on the target.

use std::collections::BTreeSet;

use import::Plan;
use import::lexer::{self, Token};
use wire::database::import::TableId;

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    None,
    Commit,
    Tables(Vec<TableId>),
    /// Through triggers, views and functions, a statement that changes rows may reach any table.
    AllTables,
}

const HARMLESS: [&str; 7] = ["BEGIN", "SAVEPOINT", "RELEASE", "GRANT", "REVOKE", "FLUSH", "ANALYZE"];
const DEFINITIONS: [&str; 7] = ["CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE", "OPTIMIZE", "REPAIR"];

pub(crate) fn effect(statement: &[u8], default_schema: &str, plan: &Plan) -> Effect {
    // In another character set, names cannot be matched.
    let Ok(statement) = str::from_utf8(statement) else { return Effect::AllTables };
    let mut code = lexer::tokens(statement).filter(Token::is_code);
    let Some(first) = code.next() else { return Effect::None };
    let second_is = |words: &[&str]| code.clone().next().is_some_and(|second| is_any(&second, words));
    if first.is("COMMIT") {
        Effect::Commit
    } else if is_any(&first, &HARMLESS) || (first.is("SET") && second_is(&["PASSWORD", "DEFAULT"])) {
        Effect::None
    } else if is_any(&first, &DEFINITIONS) {
        let drops_schema = code.clone().take(3).any(|token| is_any(&token, &["DATABASE", "SCHEMA"]));
        let names: BTreeSet<_> = code.filter_map(|token| token.name()).map(|name| name.to_lowercase()).collect();
        let is_named = |name: &str| names.contains(&name.to_lowercase());
        let is_affected = |id: &TableId| {
            (is_named(&id.schema) || id.schema.eq_ignore_ascii_case(default_schema))
                && (drops_schema || is_named(&id.table))
        };
        Effect::Tables(plan.tables().map(|(id, _)| id).filter(is_affected).collect())
    } else {
        Effect::AllTables
    }
}

fn is_any(token: &Token<'_>, words: &[&str]) -> bool {
    words.iter().any(|word| token.is(word))
}

#[cfg(test)]
mod tests {
    use import::{PlannedSchema, PlannedTable};

    use super::*;

    #[test]
    fn a_statement_makes_every_table_stale_that_it_may_have_changed() {
        let table = |name: &str| PlannedTable { name: name.to_owned(), ..PlannedTable::default() };
        let tables = vec![table("orders"), table("用户")];
        let schema = PlannedSchema { name: "shop".to_owned(), tables, ..PlannedSchema::default() };
        let plan = Plan { schemas: vec![schema], ..Plan::default() };
        let tables = |names: &[&str]| {
            Effect::Tables(names.iter().map(|&name| TableId { schema: "shop".into(), table: name.into() }).collect())
        };
        for (statement, schema, expected) in [
            ("BEGIN", "shop", Effect::None),
            ("SAVEPOINT `orders`", "shop", Effect::None),
            ("# Dummy event", "", Effect::None),
            ("COMMIT", "shop", Effect::Commit),
            ("/* app */ truncate Orders", "shop", tables(&["orders"])),
            ("TRUNCATE orders", "other", tables(&[])),
            ("RENAME TABLE `shop`.`用户` TO old", "other", tables(&["用户"])),
            ("/*!40000 ALTER TABLE orders DISABLE KEYS */", "shop", tables(&["orders"])),
            ("DROP DATABASE shop", "", tables(&["orders", "用户"])),
            ("UPDATE other.counters SET n = 1", "other", Effect::AllTables),
            ("SET STATEMENT sql_mode = '' FOR DELETE FROM a", "", Effect::AllTables),
            ("ROLLBACK TO `s1`", "shop", Effect::AllTables),
            ("XA COMMIT X'61',X'',1", "", Effect::AllTables),
        ] {
            assert_eq!(effect(statement.as_bytes(), schema, &plan), expected, "{statement}");
        }
        assert_eq!(effect(b"TRUNCATE \xd3\xc3\xbb\xa7", "shop", &plan), Effect::AllTables);
    }
}
