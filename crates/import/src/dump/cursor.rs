//! Helpers for reading the tokens of one statement.

use crate::lexer::{self, Kind, Token};

/// A name, with the schema that qualifies it.
pub(super) struct Name {
    pub schema: Option<String>,
    pub name: String,
}

/// The unread tokens of a statement, without white space and comments.
#[derive(Clone, Copy)]
pub(super) struct Cursor<'t, 's>(pub &'t [Token<'s>]);

impl<'t, 's> Cursor<'t, 's> {
    /// Whether these space-separated words or symbols follow.
    pub fn is_at(&self, phrase: &str) -> bool {
        phrase.split(' ').enumerate().all(|(index, word)| self.0.get(index).is_some_and(|token| token.is(word)))
    }

    pub fn is_at_any(&self, phrases: &[&str]) -> bool {
        phrases.iter().any(|phrase| self.is_at(phrase))
    }

    /// Skips the phrase if it follows.
    pub fn eat(&mut self, phrase: &str) -> bool {
        let is_next = self.is_at(phrase);
        if is_next {
            self.0 = &self.0[phrase.split(' ').count()..];
        }
        is_next
    }

    pub fn eat_any(&mut self, phrases: &[&str]) -> bool {
        phrases.iter().any(|phrase| self.eat(phrase))
    }

    pub fn token(&mut self) -> Option<&'t Token<'s>> {
        let (first, rest) = self.0.split_first()?;
        self.0 = rest;
        Some(first)
    }

    pub fn name(&mut self) -> Option<String> {
        self.token()?.name()
    }

    pub fn qualified_name(&mut self) -> Option<Name> {
        let first = self.name()?;
        Some(if self.eat(".") {
            Name { schema: Some(first), name: self.name()? }
        } else {
            Name { schema: None, name: first }
        })
    }

    /// Reads a parenthesized group, and returns its contents.
    pub fn group(&mut self) -> Option<Self> {
        if !self.is_at("(") {
            return None;
        }
        let (end, _) = self.with_depths().find(|(_, (token, depth))| *depth == 0 && token.is(")"))?;
        let contents = Self(&self.0[1..end]);
        self.0 = &self.0[end + 1..];
        Some(contents)
    }

    /// The parts between the commas that are outside parentheses.
    pub fn list(self) -> Vec<Self> {
        let commas = self.with_depths().filter(|(_, (token, depth))| *depth == 0 && token.is(","));
        let ends = commas.map(|(index, _)| index).chain((!self.0.is_empty()).then_some(self.0.len()));
        let mut start = 0;
        ends.map(|end| Self(&self.0[std::mem::replace(&mut start, end + 1)..end])).collect()
    }

    /// Whether the word occurs outside parentheses.
    pub fn has_top_level(self, word: &str) -> bool {
        self.with_depths().any(|(_, (token, depth))| depth == 0 && token.is(word))
    }

    /// The tokens with their index and nesting depth. A parenthesis has the outer depth.
    fn with_depths(self) -> impl Iterator<Item = (usize, (&'t Token<'s>, usize))> {
        let tokens = self.0.iter().scan(0_usize, |depth, token| {
            *depth = depth.saturating_sub(usize::from(token.is(")")));
            let own = *depth;
            *depth += usize::from(token.is("("));
            Some((token, own))
        });
        tokens.enumerate()
    }
}

/// Appends a token, with a name in double quotes rewritten for the default SQL mode.
pub(super) fn push_token(text: &mut String, token: &Token<'_>, has_ansi_quotes: bool) {
    let is_name = has_ansi_quotes && token.kind == Kind::Text && token.text.starts_with('"');
    match is_name.then(|| token.name()).flatten() {
        Some(name) => text.push_str(&lexer::quote(&name)),
        None => text.push_str(token.text),
    }
}

/// Appends a space in place of a removed token, so that its neighbours do not merge.
pub(super) fn push_gap(text: &mut String) {
    if !text.is_empty() && !text.ends_with(char::is_whitespace) {
        text.push(' ');
    }
}
