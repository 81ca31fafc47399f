//! MariaDB's sequences. The server stores one as a table with a single row, which an `INSERT` replaces.

use super::cursor::Cursor;
use crate::lexer;

pub(super) const COLUMNS: [&str; 8] = [
    "next_not_cached_value",
    "minimum_value",
    "maximum_value",
    "start_value",
    "increment",
    "cache_size",
    "cycle_option",
    "cycle_count",
];

#[derive(Clone, Debug)]
pub(super) struct Sequence {
    engine: String,
    /// In the order of [`COLUMNS`].
    values: [i128; 8],
}

impl Sequence {
    /// Reads the options as `SHOW CREATE SEQUENCE` prints them.
    pub fn parse(mut rest: Cursor<'_, '_>) -> Option<Self> {
        // The limits imply the type, and older servers know only `BIGINT`.
        if rest.eat("AS") {
            parse_word(&mut rest)?;
            rest.eat("UNSIGNED");
        }
        let mut option = |name: &str| rest.eat(name).then(|| parse_integer(&mut rest)).flatten();
        let (start, minimum, maximum) = (option("START WITH")?, option("MINVALUE")?, option("MAXVALUE")?);
        let increment = option("INCREMENT BY")?;
        let cache = option("CACHE").or_else(|| rest.eat("NOCACHE").then_some(0))?;
        let cycles = rest.eat("CYCLE");
        rest.eat("NOCYCLE");
        let engine = if rest.eat("ENGINE =") { parse_word(&mut rest)? } else { "InnoDB".to_owned() };
        let values = [start, minimum, maximum, start, increment, cache, i128::from(cycles), 0];
        (rest.0.is_empty() || rest.is_at("COMMENT")).then_some(Self { engine, values })
    }

    /// Applies the arguments of `SETVAL` that follow the name.
    pub fn set(&mut self, mut arguments: Cursor<'_, '_>) -> Option<()> {
        let next = arguments.eat(",").then(|| parse_integer(&mut arguments))??;
        (arguments.eat(", 0") && arguments.0.is_empty()).then(|| self.values[0] = next)
    }

    pub fn create_statement(&self, name: &str) -> String {
        let [_, minimum, maximum, start, increment, cache, cycles, _] = self.values;
        let data_type = if maximum > i128::from(i64::MAX) { " as bigint unsigned" } else { "" };
        let cycle = if cycles == 0 { "nocycle" } else { "cycle" };
        format!(
            "CREATE SEQUENCE {}{data_type} start with {start} minvalue {minimum} maxvalue {maximum} \
             increment by {increment} cache {cache} {cycle} ENGINE={}",
            lexer::quote(name),
            self.engine
        )
    }

    pub fn row(&self) -> String {
        format!("({})", self.values.map(|value| value.to_string()).join(","))
    }
}

fn parse_word(rest: &mut Cursor<'_, '_>) -> Option<String> {
    rest.name().filter(|name| name.bytes().all(|byte| byte.is_ascii_alphabetic()))
}

fn parse_integer(rest: &mut Cursor<'_, '_>) -> Option<i128> {
    let sign = if rest.eat("-") { -1 } else { 1 };
    Some(sign * i128::from(rest.name()?.parse::<u64>().ok()?))
}
