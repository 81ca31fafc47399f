//! Splits a SQL statement into tokens, so that comments and string literals are never mistaken for keywords.

/// The parts of `sql_mode` that change how quotes are read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Quoting {
    pub ansi_quotes: bool,
    pub no_backslash_escapes: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Token {
    /// A keyword, a number or an unquoted name.
    Word(String),
    QuotedName(String),
    /// A string. Its content is discarded, because it may be a secret.
    Literal,
    Symbol(char),
}

pub(super) struct Tokens<'s> {
    rest: &'s str,
    quoting: Quoting,
    /// Inside `/*! … */`, whose content the server executes.
    in_executable_comment: bool,
}

impl<'s> Tokens<'s> {
    pub fn new(sql: &'s str, quoting: Quoting) -> Self {
        Self { rest: sql, quoting, in_executable_comment: false }
    }

    fn skip_blanks_and_comments(&mut self) {
        let after = |text: &'s str, end: &str| text.split_once(end).map_or("", |(_, rest)| rest);
        loop {
            let rest = self.rest.trim_start_matches(|c: char| c.is_ascii_whitespace() || c.is_ascii_control());
            let dashes = rest.strip_prefix("--").is_some_and(|text| text.starts_with(|c| c <= ' '));
            // The server turns a versioned comment that it has skipped into a plain one before it logs the statement.
            self.rest = if let Some(code) = rest.strip_prefix("/*!").or_else(|| rest.strip_prefix("/*M!")) {
                self.in_executable_comment = true;
                code.trim_start_matches(|c: char| c.is_ascii_digit())
            } else if let Some(code) = rest.strip_prefix("*/").filter(|_| self.in_executable_comment) {
                self.in_executable_comment = false;
                code
            } else if let Some(comment) = rest.strip_prefix("/*") {
                after(comment, "*/")
            } else if dashes || rest.starts_with('#') {
                after(rest, "\n")
            } else {
                self.rest = rest;
                return;
            };
        }
    }

    /// The text up to the closing quote. `None` if the statement is truncated before it.
    fn quoted(&mut self, quote: char, backslash_escapes: bool) -> Option<String> {
        let (mut text, mut chars) = (String::new(), self.rest.chars());
        self.rest = "";
        chars.next();
        loop {
            match chars.next()? {
                '\\' if backslash_escapes => text.push(chars.next()?),
                c if c != quote => text.push(c),
                _ if chars.as_str().starts_with(quote) => text.extend(chars.next()),
                _ => break,
            }
        }
        self.rest = chars.as_str();
        Some(text)
    }
}

impl Iterator for Tokens<'_> {
    type Item = Token;

    fn next(&mut self) -> Option<Token> {
        self.skip_blanks_and_comments();
        let in_word = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '$' || !c.is_ascii();
        match self.rest.chars().next()? {
            '`' => self.quoted('`', false).map(Token::QuotedName),
            '"' if self.quoting.ansi_quotes => self.quoted('"', false).map(Token::QuotedName),
            quote @ ('\'' | '"') => self.quoted(quote, !self.quoting.no_backslash_escapes).map(|_| Token::Literal),
            first if in_word(first) => {
                let (word, rest) = self.rest.split_at(self.rest.find(|c| !in_word(c)).unwrap_or(self.rest.len()));
                self.rest = rest;
                Some(Token::Word(word.to_owned()))
            }
            symbol => {
                self.rest = self.rest.strip_prefix(symbol)?;
                Some(Token::Symbol(symbol))
            }
        }
    }
}
