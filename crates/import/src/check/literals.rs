//! Recovers the literals that `SHOW CREATE TABLE` cannot print. Servers replace emoji and binary bytes in default values and
//! in `ENUM` and `SET` members with `?`, and a table with such members could not hold its rows.

use wire::sql::quoted_string;

use super::columns::suspect_literals;
use super::statement::Statement;
use crate::lexer::{Kind, quote};

/// Returns `create` with the original literals. `table` is the table's quoted name. `query` runs a query on the source
/// and returns its single value, if any. Literals that occur in no row cannot be recovered; the check reports them.
pub fn restore_literals<E>(
    create: String,
    table: &str,
    mut query: impl FnMut(&str) -> Result<Option<String>, E>,
) -> Result<String, E> {
    if !create.contains(['?', char::REPLACEMENT_CHARACTER]) {
        return Ok(create);
    }
    let statement = Statement::new(&create, "");
    let Some(open) = statement.find(statement.all(), "(") else { return Ok(create.clone()) };
    let (mut result, mut copied) = (String::new(), 0);
    for element in statement.split(statement.inside(open)) {
        if !statement.is_kind(element.start, Kind::Identifier) {
            continue;
        }
        let column = quote(&statement.name(element.start));
        for index in suspect_literals(&statement, element.clone()) {
            let restored = if statement.is(index - 1, "DEFAULT") {
                // The outer join supplies a row even if the table is empty.
                let sql =
                    format!("SELECT HEX(DEFAULT({column})) FROM (SELECT 1) AS `?` LEFT JOIN {table} ON TRUE LIMIT 1");
                query(&sql)?.map(|hex| format!("x'{hex}'"))
            } else {
                let position = (index - element.start - 3) / 2;
                let is_set = statement.is(element.start + 1, "set");
                query(&member_query(table, &column, position, is_set))?.as_deref().map(quoted_string)
            };
            if let (Some(token), Some(restored)) = (statement.token(index), restored) {
                result.extend([&create[copied..token.start], &restored]);
                copied = token.end();
            }
        }
    }
    Ok(result + &create[copied..])
}

fn member_query(table: &str, column: &str, position: usize, is_set: bool) -> String {
    let text = format!("CONVERT({column} USING utf8mb4)");
    if !is_set {
        return format!("SELECT {text} FROM {table} WHERE {column} = {} LIMIT 1", position + 1);
    }
    let count = format!("BIT_COUNT({column} << (63 - {position}))");
    let member = format!("SUBSTRING_INDEX(SUBSTRING_INDEX({text}, ',', {count}), ',', -1)");
    format!("SELECT {member} FROM {table} WHERE {column} & (1 << {position}) LIMIT 1")
}
