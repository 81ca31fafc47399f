//! Converts the TIMESTAMP literals of a table's definition to the server's time zone.
//!
//! A session time zone would not work: the other Galera members would parse the statement in their own zone.

use std::ops::Range;

use host_database::mariadb::{Session, SessionError, literal};
use import::lexer::{Kind, Token, code};

/// A timestamp in the hour that repeats in the server's zone when daylight saving time ends.
#[derive(Debug)]
pub(super) struct Ambiguous(pub String);

pub(super) fn in_server_zone(
    session: &mut Session,
    create: &str,
    zone: &str,
) -> Result<Result<String, Ambiguous>, SessionError> {
    let (mut result, mut copied) = (String::new(), 0);
    for range in literals(create) {
        let text = &create[range.clone()];
        let query = format!("SET STATEMENT time_zone = {} FOR SELECT CONCAT(UNIX_TIMESTAMP({text}))", literal(zone));
        let seconds: Option<String> = session.first(&query)?.flatten();
        // Skip the zero date, which has no zone, and invalid dates, which the server rejects later.
        let Some(seconds) = seconds.filter(|seconds| seconds.parse::<f64>().is_ok_and(|seconds| seconds > 0.0)) else {
            continue;
        };
        // A fraction would make a partition's bound a decimal number.
        let seconds =
            if seconds.contains('.') { seconds.trim_end_matches('0').trim_end_matches('.') } else { &seconds };
        let query = format!(
            "SELECT CONCAT(FROM_UNIXTIME({seconds})), UNIX_TIMESTAMP(CONCAT(FROM_UNIXTIME({seconds}))) = {seconds}"
        );
        let Some((local, true)) = session.first::<(String, bool)>(&query)? else {
            return Ok(Err(Ambiguous(text.to_owned())));
        };
        result.extend([&create[copied..range.start], &literal(&local)]);
        copied = range.end;
    }
    Ok(Ok(result + &create[copied..]))
}

/// The literals that the server converts once, when it creates the table: defaults and partition bounds. Those in
/// generated columns and constraints are evaluated in each session.
fn literals(create: &str) -> Vec<Range<usize>> {
    let code = code(create);
    let (mut found, mut depth, mut is_timestamp, mut is_past_columns) = (Vec::new(), 0_usize, false, false);
    for (index, token) in code.iter().enumerate() {
        let is = |offset: usize, word: &str| code.get(index + offset).is_some_and(|token| token.is(word));
        depth = (depth + usize::from(token.is("("))).saturating_sub(usize::from(token.is(")")));
        is_past_columns |= depth == 0 && token.is(")");
        if depth == 1 && (token.is("(") || token.is(",")) {
            is_timestamp = is(2, "TIMESTAMP");
        }
        let precedes_literal = if is_past_columns {
            token.is("STARTS") || (token.is("UNIX_TIMESTAMP") && is(1, "("))
        } else {
            depth == 1 && is_timestamp && token.is("DEFAULT")
        };
        if precedes_literal {
            let is_wrapper = |token: &&Token<'_>| token.is("(") || token.is("TIMESTAMP");
            let value = code[index + 1..].iter().find(|token| !is_wrapper(token)).filter(|token| is_constant(token));
            found.extend(value.map(|token| token.start..token.end()));
        }
    }
    found
}

fn is_constant(token: &Token<'_>) -> bool {
    (token.kind == Kind::Text && token.text.starts_with('\''))
        || (token.kind == Kind::Word && token.text.bytes().all(|byte| byte.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_literals_that_the_server_converts_at_creation_are_found() {
        for (definition, expected) in [
            ("(`a` timestamp(3) NOT NULL DEFAULT 'x', `b` datetime DEFAULT 'y', c TIMESTAMP DEFAULT 20)", "'x' 20"),
            ("(`timestamp` text DEFAULT 'x', `b` timestamp DEFAULT current_timestamp(3) COMMENT 'y')", ""),
            ("(`a` timestamp NULL DEFAULT NULL, `b` int AS (unix_timestamp('x')), CHECK (`a` > 'y'))", ""),
            ("(`a` timestamp DEFAULT ('x')) DEFAULT CHARSET 'y'", "'x'"),
            ("(`a` int) PARTITION BY SYSTEM_TIME INTERVAL 1 DAY STARTS TIMESTAMP'x'", "'x'"),
            (
                "(a int) PARTITION BY RANGE (unix_timestamp(`a`)) (PARTITION p VALUES LESS THAN (UNIX_TIMESTAMP('x')))",
                "'x'",
            ),
        ] {
            let create = format!("CREATE TABLE `t` {definition}");
            let found: Vec<_> = literals(&create).into_iter().map(|range| &create[range]).collect();
            assert_eq!(found.join(" "), expected, "{definition}");
        }
    }
}
