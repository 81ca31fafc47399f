//! A table's columns, and SQL expressions for their values that give the same result on MySQL and MariaDB.

use super::{Session, SessionError, quote};

/// The `row_end` value of a current row version, before and since MariaDB 11.5.
const CURRENT_ROW_END: [&str; 2] = ["2038-01-19 03:14:07.999999", "2106-02-07 06:28:15.999999"];

/// Where a column's values come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    Written,
    Stored,
    Virtual,
    /// The period of a row version in a system-versioned table.
    RowStart,
    RowEnd,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Column {
    /// The quoted name.
    pub name: String,
    pub data_type: String,
    pub charset: Option<String>,
    pub collation: Option<String>,
    pub is_nullable: bool,
    pub origin: Origin,
}

type ColumnRow = (String, String, Option<String>, Option<String>, String, String, Option<Vec<u8>>);

impl Column {
    /// The columns of the table that `filter` selects in `information_schema`, including invisible ones.
    pub(super) fn list(session: &mut Session, filter: &str) -> Result<Vec<Self>, SessionError> {
        let rows: Vec<ColumnRow> = session.rows(&format!(
            "SELECT COLUMN_NAME, DATA_TYPE, CHARACTER_SET_NAME, COLLATION_NAME, IS_NULLABLE, EXTRA, \
             GENERATION_EXPRESSION FROM information_schema.COLUMNS WHERE {filter} ORDER BY ORDINAL_POSITION"
        ))?;
        let column = |(name, data_type, charset, collation, nullable, extra, expression): ColumnRow| Self {
            name: quote(&name),
            data_type,
            // Older servers use the short name.
            charset: charset.map(|charset| if charset == "utf8" { "utf8mb3".to_owned() } else { charset }),
            collation,
            is_nullable: nullable == "YES",
            origin: origin(&extra, &expression.unwrap_or_default()),
        };
        Ok(rows.into_iter().map(column).collect())
    }

    /// The columns that `information_schema` omits if a system-versioned table does not declare them.
    pub fn implicit_period() -> [Self; 2] {
        [("row_start", Origin::RowStart), ("row_end", Origin::RowEnd)].map(|(name, origin)| Self {
            name: quote(name),
            data_type: "timestamp".to_owned(),
            charset: None,
            collation: None,
            is_nullable: false,
            origin,
        })
    }

    pub fn is_integer(&self) -> bool {
        matches!(self.data_type.as_str(), "tinyint" | "smallint" | "mediumint" | "int" | "bigint" | "year")
    }

    /// An expression whose text in a result set determines the stored value. The end of a current row version is NULL.
    pub fn exact_value(&self) -> String {
        let name = &self.name;
        match self.data_type.as_str() {
            _ if self.origin == Origin::RowEnd => {
                format!(
                    "NULLIF(NULLIF(CAST({name} AS DATETIME(6)), '{}'), '{}')",
                    CURRENT_ROW_END[0], CURRENT_ROW_END[1]
                )
            }
            // A plain FLOAT is printed with six digits.
            "float" | "double" => format!("{name} + 0e0"),
            // As text, an ENUM's error value is indistinguishable from an empty string.
            "bit" | "enum" | "set" => format!("CAST({name} AS UNSIGNED)"),
            _ => name.clone(),
        }
    }

    /// A short text without commas that changes with the value.
    pub(super) fn digest(&self) -> String {
        let (name, value) = (&self.name, self.exact_value());
        let digest = match self.data_type.as_str() {
            "float" | "double" => float_digest(name),
            "enum" | "set" => format!("CONCAT({value}, '/', CRC32({name}))"),
            "bit" => value,
            // The addition removes ZEROFILL's padding.
            data_type if self.is_integer() || data_type == "decimal" => format!("{name} + 0"),
            _ => format!("CRC32({value})"),
        };
        if self.is_nullable || self.origin == Origin::RowEnd { format!("IFNULL({digest}, 'N')") } else { digest }
    }

    /// An expression that formats the value as a literal. Text is hex-encoded, so row contents never become SQL. `None` for
    /// types whose literals sort differently from the index.
    pub(super) fn literal_expression(&self) -> Option<String> {
        let name = &self.name;
        Some(match self.data_type.as_str() {
            data_type if self.is_integer() || data_type == "decimal" => format!("{name} + 0"),
            "binary" | "varbinary" => format!("CONCAT('x''', HEX({name}), '''')"),
            // A conversion to Unicode and back may yield another character.
            "char" | "varchar" => format!("CONCAT('_', CHARSET({name}), ' x''', HEX({name}), '''')"),
            "date" | "datetime" | "timestamp" | "time" | "uuid" | "inet4" | "inet6" => {
                format!("CONCAT('_utf8mb4 x''', HEX(CAST({name} AS CHAR CHARACTER SET utf8mb4)), '''')")
            }
            _ => return None,
        })
    }

    /// Makes a literal sort as this column does.
    pub(super) fn sortable(&self, literal: &str) -> String {
        match (self.data_type.as_str(), &self.collation) {
            (data_type @ ("uuid" | "inet4" | "inet6" | "time"), _) => format!("CAST({literal} AS {data_type})"),
            (_, Some(collation)) => format!("{literal} COLLATE {}", quote(collation)),
            _ => literal.to_owned(),
        }
    }
}

fn origin(extra: &str, expression: &[u8]) -> Origin {
    match expression {
        b"ROW START" => Origin::RowStart,
        b"ROW END" => Origin::RowEnd,
        _ if extra.contains("STORED GENERATED") => Origin::Stored,
        _ if extra.contains("VIRTUAL GENERATED") => Origin::Virtual,
        _ => Origin::Written,
    }
}

/// An expression for a float's mantissa and exponent as integers, because MySQL 8 drops digits when it converts a
/// DOUBLE to a string. The offset keeps the logarithm's rounding, which depends on the C library, from mattering near
/// powers of two.
fn float_digest(column: &str) -> String {
    let exponent = format!("CAST(LEAST(FLOOR(LOG2(ABS({column})) + 0.37e0), 1023) AS SIGNED)");
    let mantissa = format!("CAST({column} / POW(2, {exponent}) * POW(2, 53) AS SIGNED)");
    format!("IF({column} + 0e0 = 0, '0', CONCAT({mantissa}, 'p', {exponent}))")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_default_expression_does_not_make_a_column_generated() {
        for (extra, expression, expected) in [
            ("DEFAULT_GENERATED on update CURRENT_TIMESTAMP", "", Origin::Written),
            ("auto_increment INVISIBLE", "", Origin::Written),
            ("VIRTUAL GENERATED", "`a` + 1", Origin::Virtual),
            ("STORED GENERATED, INVISIBLE", "`a` + 1", Origin::Stored),
            ("STORED GENERATED, INVISIBLE", "ROW START", Origin::RowStart),
            ("STORED GENERATED", "ROW END", Origin::RowEnd),
        ] {
            assert_eq!(origin(extra, expression.as_bytes()), expected, "{extra}");
        }
    }
}
