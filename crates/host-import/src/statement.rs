//! Decides which staged tables a binlog statement makes stale (out of date). Statements are never run on the target.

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

const HARMLESS_KEYWORDS: [&str; 7] = ["BEGIN", "SAVEPOINT", "RELEASE", "GRANT", "REVOKE", "FLUSH", "ANALYZE"];
const DDL_KEYWORDS: [&str; 7] = ["CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE", "OPTIMIZE", "REPAIR"];
/// A longer statement is not treated as a managed server's heartbeat.
const MAX_TOKENS: usize = 500;
/// The words that may precede a parenthesis in a heartbeat. Any other one could be a stored function.
const BUILT_IN: [&str; 10] =
    ["VALUES", "VALUE", "WHERE", "AND", "OR", "IN", "NOW", "CURRENT_TIMESTAMP", "UTC_TIMESTAMP", "UNIX_TIMESTAMP"];

pub(crate) fn effect(statement: &[u8], default_schema: &str, plan: &Plan) -> Effect {
    // Names cannot be matched in a statement that is not UTF-8.
    let Ok(statement) = str::from_utf8(statement) else { return Effect::AllTables };
    let mut code = lexer::tokens(statement).filter(Token::is_code);
    let Some(first) = code.next() else { return Effect::None };
    let second_is = |words: &[&str]| code.clone().next().is_some_and(|second| is_any(&second, words));
    if first.is("COMMIT") {
        Effect::Commit
    } else if first.is("SET") && second_is(&["STATEMENT"]) {
        let rest = code.find(|token| token.is("FOR")).map(|token| &statement[token.end()..]);
        rest.map_or(Effect::AllTables, |rest| effect(rest.as_bytes(), default_schema, plan))
    } else if is_any(&first, &HARMLESS_KEYWORDS)
        || (first.is("SET") && second_is(&["PASSWORD", "DEFAULT"]))
        || changes_only_system_table(&first, code.clone(), default_schema)
    {
        Effect::None
    } else if is_any(&first, &DDL_KEYWORDS) {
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

/// Whether a statement changes only a table in `mysql`, where no trigger can exist. Managed servers log their
/// heartbeats this way.
fn changes_only_system_table<'s>(
    verb: &Token<'_>,
    code: impl Iterator<Item = Token<'s>>,
    default_schema: &str,
) -> bool {
    if !is_any(verb, &["INSERT", "REPLACE", "UPDATE", "DELETE"]) {
        return false;
    }
    let code: Vec<_> = code.skip_while(|token| is_any(token, &["IGNORE", "INTO", "FROM"])).take(MAX_TOKENS).collect();
    let rest = match code.as_slice() {
        _ if code.len() == MAX_TOKENS => return false,
        [schema, dot, _, rest @ ..] if dot.is(".") && schema.name().is_some_and(|name| name == "mysql") => rest,
        [_, rest @ ..] if default_schema == "mysql" => rest,
        _ => return false,
    };
    let has_one_table = rest.first().is_none_or(|next| is_any(next, &["(", "VALUES", "VALUE", "SET", "WHERE"]));
    let is_call = |(index, token): (usize, &Token<'_>)| {
        let is_built_in = is_any(token, &BUILT_IN) && !rest[..index].last().is_some_and(|before| before.is("."));
        token.name().is_some() && !is_built_in && rest.get(index + 1).is_some_and(|next| next.is("("))
    };
    // A subquery can call a function through a view.
    has_one_table
        && !rest.iter().any(|token| is_any(token, &["SELECT", "TABLE"]))
        && !rest.iter().enumerate().any(is_call)
}

fn is_any(token: &Token<'_>, words: &[&str]) -> bool {
    words.iter().any(|word| token.is(word))
}

#[cfg(test)]
mod tests {
    use import::{PlannedSchema, PlannedTable};

    use super::*;

    const HEARTBEAT: &str = "INSERT INTO mysql.rds_heartbeat2(id, value) values (1,1624790516970) ON DUPLICATE KEY UPDATE value = 1624790516970";

    #[test]
    fn statement_marks_every_table_it_may_change_as_stale() {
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
            ("SET STATEMENT max_statement_time=60 FOR TRUNCATE orders", "shop", tables(&["orders"])),
            (HEARTBEAT, "shop", Effect::None),
            (&format!("SET STATEMENT max_statement_time=60 FOR {HEARTBEAT}"), "", Effect::None),
            ("DELETE FROM rds_sysinfo where name = 'innodb_txn_key'", "mysql", Effect::None),
            ("/* mark */ UPDATE `mysql`.`ha_health_check` SET id = UNIX_TIMESTAMP()", "", Effect::None),
            ("UPDATE shop.orders SET n = 1", "mysql", Effect::AllTables),
            ("UPDATE mysql.beat, orders SET n = 1", "shop", Effect::AllTables),
            ("DELETE FROM mysql.beat USING mysql.beat JOIN orders", "shop", Effect::AllTables),
            ("INSERT INTO mysql.beat VALUES (sell(1))", "shop", Effect::AllTables),
            ("INSERT INTO mysql.beat VALUES (shop.now())", "", Effect::AllTables),
            ("INSERT INTO mysql.beat (id) SELECT id FROM shop.sold", "", Effect::AllTables),
            ("ROLLBACK TO `s1`", "shop", Effect::AllTables),
            ("XA COMMIT X'61',X'',1", "", Effect::AllTables),
        ] {
            assert_eq!(effect(statement.as_bytes(), schema, &plan), expected, "{statement}");
        }
        assert_eq!(effect(b"TRUNCATE \xd3\xc3\xbb\xa7", "shop", &plan), Effect::AllTables);
    }
}
