//! Splits SQL into tokens, so that conversions never touch the contents of a string or a comment.

pub use wire::sql::quote;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A keyword, an unquoted identifier or a number.
    Word,
    /// A name in backticks.
    Identifier,
    /// A string in single or double quotes.
    Text,
    /// `/*!50100` or `/*M!100100`. The contents of such a comment are tokens.
    VersionStart,
    VersionEnd,
    Comment,
    Space,
    Symbol,
}

/// Concatenating the texts of all tokens reproduces the input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Token<'s> {
    pub kind: Kind,
    pub text: &'s str,
    /// The byte offset in the input.
    pub start: usize,
}

impl Token<'_> {
    /// Whether the token is this keyword or symbol, ignoring case.
    pub fn is(&self, word: &str) -> bool {
        matches!(self.kind, Kind::Word | Kind::Symbol) && self.text.eq_ignore_ascii_case(word)
    }

    /// False for white space, comments and the markers of version comments.
    pub fn is_code(&self) -> bool {
        matches!(self.kind, Kind::Word | Kind::Identifier | Kind::Text | Kind::Symbol)
    }

    pub fn end(&self) -> usize {
        self.start + self.text.len()
    }

    /// A word, or a quoted name without its quotes.
    pub fn name(&self) -> Option<String> {
        match self.kind {
            Kind::Word => Some(self.text.to_owned()),
            Kind::Identifier | Kind::Text => {
                let quote = &self.text[..1];
                Some(self.text[1..].strip_suffix(quote)?.replace(&quote.repeat(2), quote))
            }
            _ => None,
        }
    }
}

#[derive(Clone, Debug)]
pub struct Tokens<'s> {
    sql: &'s str,
    start: usize,
    has_escapes: bool,
    is_in_version: bool,
}

pub fn tokens(sql: &str) -> Tokens<'_> {
    Tokens { sql, start: 0, has_escapes: true, is_in_version: false }
}

/// The tokens without white space and comments.
pub fn code(sql: &str) -> Vec<Token<'_>> {
    tokens(sql).filter(Token::is_code).collect()
}

/// Replaces the qualifier of each `schema.name` for which `rename` returns a name.
pub fn rename_schemas(sql: &str, rename: impl Fn(&str) -> Option<String>) -> String {
    let code = code(sql);
    let (mut result, mut copied) = (String::new(), 0);
    for (index, token) in code.iter().enumerate() {
        let is_qualifier = code.get(index + 1).is_some_and(|next| next.is("."))
            && !index.checked_sub(1).is_some_and(|before| code[before].is(".") || code[before].is("@"));
        if let Some(name) = token.name().filter(|_| is_qualifier).and_then(|name| rename(&name)) {
            result.extend([&sql[copied..token.start], &quote(&name)]);
            copied = token.end();
        }
    }
    result + &sql[copied..]
}

impl Tokens<'_> {
    /// Applies a stored program's `sql_mode`, which determines whether a backslash is an escape character.
    #[must_use]
    pub fn in_mode(self, sql_mode: &str) -> Self {
        Self { has_escapes: !sql_mode.contains("NO_BACKSLASH_ESCAPES"), ..self }
    }

    fn classify(&mut self, rest: &str) -> (Kind, usize) {
        let bytes = rest.as_bytes();
        let run =
            |from: usize, test: fn(&u8) -> bool| from + bytes[from..].iter().take_while(|byte| test(byte)).count();
        let line = || rest.find('\n').unwrap_or(rest.len());
        match bytes {
            [b'`', ..] => (Kind::Identifier, quoted_length(bytes, false)),
            [b'\'' | b'"', ..] => (Kind::Text, quoted_length(bytes, self.has_escapes)),
            [b'/', b'*', b'!', ..] | [b'/', b'*', b'M', b'!', ..] => {
                self.is_in_version = true;
                (Kind::VersionStart, run(if bytes[2] == b'M' { 4 } else { 3 }, u8::is_ascii_digit))
            }
            [b'*', b'/', ..] if self.is_in_version => {
                self.is_in_version = false;
                (Kind::VersionEnd, 2)
            }
            [b'/', b'*', ..] => (Kind::Comment, rest[2..].find("*/").map_or(rest.len(), |end| end + 4)),
            [b'#', ..] | [b'-', b'-'] | [b'-', b'-', ..=b' ', ..] => (Kind::Comment, line()),
            [first, ..] if first.is_ascii_whitespace() => (Kind::Space, run(0, u8::is_ascii_whitespace)),
            [first, ..] if is_word(*first) => (Kind::Word, run(0, |byte| is_word(*byte))),
            _ => (Kind::Symbol, 1),
        }
    }
}

impl<'s> Iterator for Tokens<'s> {
    type Item = Token<'s>;

    fn next(&mut self) -> Option<Token<'s>> {
        let (sql, start) = (self.sql, self.start);
        let rest = Some(&sql[start..]).filter(|rest| !rest.is_empty())?;
        let (kind, length) = self.classify(rest);
        self.start += length;
        Some(Token { kind, text: &rest[..length], start })
    }
}

fn is_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'$' | 0x80..)
}

/// The length of a quoted token. An unterminated token takes the rest of the input.
fn quoted_length(bytes: &[u8], has_escapes: bool) -> usize {
    let mut index = 1;
    while index < bytes.len() {
        let is_quote = bytes[index] == bytes[0];
        if is_quote && bytes.get(index + 1) != Some(&bytes[0]) {
            return index + 1;
        }
        index += if is_quote || (has_escapes && bytes[index] == b'\\') { 2 } else { 1 };
    }
    bytes.len()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn schema_qualifiers_are_renamed_except_in_strings_and_comments() {
        let rename = |name: &str| (name == "shop").then(|| "new`".to_owned());
        for (sql, expected) in [
            ("`shop`.`shop`.`a`, shop . b", "`new```.`shop`.`a`, `new``` . b"),
            (
                "'it\\'s shop.a' /* shop.a */ -- shop.a\n@shop.a shop",
                "'it\\'s shop.a' /* shop.a */ -- shop.a\n@shop.a shop",
            ),
            ("/*!50001 shop.a*/ 1--shop.a", "/*!50001 `new```.a*/ 1--`new```.a"),
        ] {
            assert_eq!(rename_schemas(sql, rename), expected);
        }
    }

    proptest! {
        #[test]
        fn concatenated_tokens_equal_the_input(sql in "[a中 '\"`\\\\/*!M#\n.1-]{0,24}") {
            prop_assert_eq!(tokens(&sql).inspect(|token| drop(token.name())).map(|token| token.text).collect::<String>(), sql);
        }
    }
}
