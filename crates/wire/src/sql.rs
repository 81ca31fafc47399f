//! Quotes names and text for MariaDB and MySQL. Every statement that contains user text is built with these functions.

/// Quotes an identifier.
pub fn quote(name: &str) -> String {
    format!("`{}`", name.replace('`', "``"))
}

/// Quotes an identifier with its schema.
pub fn qualified(schema: &str, name: &str) -> String {
    format!("{}.{}", quote(schema), quote(name))
}

/// Quotes text as an expression that has the same value in every `sql_mode`.
pub fn literal(text: &str) -> String {
    if text.contains('\\') {
        format!("_utf8mb4 x'{}'", text.bytes().map(|byte| format!("{byte:02x}")).collect::<String>())
    } else {
        quoted_string(text)
    }
}

/// Quotes text where the grammar allows no expression, such as an account name or a comment. Under
/// `NO_BACKSLASH_ESCAPES` its backslashes are doubled, but the text still cannot end the string.
pub fn quoted_string(text: &str) -> String {
    format!("'{}'", text.replace('\\', r"\\").replace('\'', "''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoting_escapes_backticks_quotes_and_backslashes() {
        assert_eq!(qualified("a`b", "c.d"), "`a``b`.`c.d`");
        assert_eq!(literal("o'x"), "'o''x'");
        assert_eq!(literal(r"o'x\"), "_utf8mb4 x'6f27785c'");
        assert_eq!(quoted_string(r"a'b\"), r"'a''b\\'");
    }
}
