//! An SQL statement that is edited token by token. Lookups always see the original tokens.

use std::ops::Range;

use crate::lexer::{Kind, Token, tokens};

pub(super) struct Statement<'s> {
    code: Vec<Token<'s>>,
    /// For each token, the space and comments before it, and its new text. `None` if it was removed.
    output: Vec<Option<(String, String)>>,
    /// Whether a backslash in a string starts an escape sequence.
    pub has_escapes: bool,
}

impl<'s> Statement<'s> {
    /// Version comments (`/*!50700 … */`) become plain code, because MariaDB skips those of MySQL 5.7 and later.
    pub fn new(sql: &'s str, sql_mode: &str) -> Self {
        let (mut code, mut output, mut gap) = (Vec::new(), Vec::new(), String::new());
        for token in tokens(sql).in_mode(sql_mode) {
            match token.kind {
                Kind::Comment => gap.push_str(token.text),
                Kind::Space if gap == " " && token.text == " " => {}
                Kind::Space => gap.push_str(token.text),
                Kind::VersionStart | Kind::VersionEnd if gap.is_empty() => gap.push(' '),
                Kind::VersionStart | Kind::VersionEnd => {}
                Kind::Word | Kind::Identifier | Kind::Text | Kind::Symbol => {
                    code.push(token);
                    output.push(Some((std::mem::take(&mut gap), token.text.to_owned())));
                }
            }
        }
        Self { code, output, has_escapes: !sql_mode.contains("NO_BACKSLASH_ESCAPES") }
    }

    pub fn all(&self) -> Range<usize> {
        0..self.code.len()
    }

    pub fn token(&self, index: usize) -> Option<Token<'s>> {
        self.code.get(index).copied()
    }

    /// Empty if `index` is out of range.
    pub fn text(&self, index: usize) -> &'s str {
        self.token(index).map_or("", |token| token.text)
    }

    pub fn is_kind(&self, index: usize, kind: Kind) -> bool {
        self.token(index).is_some_and(|token| token.kind == kind)
    }

    /// A word or a quoted name without its quotes; otherwise empty.
    pub fn name(&self, index: usize) -> String {
        self.token(index).and_then(|token| token.name()).unwrap_or_default()
    }

    /// Whether these keywords and symbols, separated by spaces, start at `index`.
    pub fn is(&self, index: usize, phrase: &str) -> bool {
        phrase.split(' ').zip(index..).all(|(word, at)| self.token(at).is_some_and(|token| token.is(word)))
    }

    pub fn is_any(&self, index: usize, phrases: &[&str]) -> bool {
        phrases.iter().any(|phrase| self.is(index, phrase))
    }

    /// The index of an option's value: `index`, or the next one if `index` is `=`.
    pub fn value_index(&self, index: usize) -> usize {
        index + usize::from(self.is(index, "="))
    }

    /// The tokens between the parenthesis at `open` and its counterpart.
    pub fn inside(&self, open: usize) -> Range<usize> {
        let mut depth = 0;
        let close = (open..self.code.len()).find(|&index| {
            depth += i32::from(self.code[index].is("(")) - i32::from(self.code[index].is(")"));
            depth <= 0
        });
        open + 1..close.unwrap_or(self.code.len()).max(open + 1)
    }

    /// The tokens outside parentheses. A group is represented by its opening parenthesis.
    pub fn top_level(&self, range: Range<usize>) -> impl Iterator<Item = usize> {
        let next = move |&index: &usize| Some(if self.is(index, "(") { self.inside(index).end + 1 } else { index + 1 });
        std::iter::successors(Some(range.start), next).take_while(move |index| *index < range.end)
    }

    /// The first occurrence of a phrase outside parentheses.
    pub fn find(&self, range: Range<usize>, phrase: &str) -> Option<usize> {
        self.top_level(range).find(|&index| self.is(index, phrase))
    }

    /// The elements of a comma-separated list.
    pub fn split(&self, range: Range<usize>) -> Vec<Range<usize>> {
        let mut start = range.start;
        let ends = self.top_level(range.clone()).filter(|&index| self.is(index, ",")).chain([range.end]);
        ends.map(|end| std::mem::replace(&mut start, end + 1)..end).filter(|element| !element.is_empty()).collect()
    }

    pub fn is_removed(&self, index: usize) -> bool {
        self.output.get(index).is_none_or(Option::is_none)
    }

    pub fn remove(&mut self, range: Range<usize>) {
        self.output.iter_mut().take(range.end).skip(range.start).for_each(|piece| *piece = None);
    }

    pub fn replace(&mut self, index: usize, text: &str) {
        if let Some(Some((_, old))) = self.output.get_mut(index) {
            text.clone_into(old);
        }
    }

    /// Inserts text directly after the token that precedes `index`, so that no comment comes between them.
    pub fn insert(&mut self, index: usize, text: &str) {
        if let Some(Some((gap, _))) = self.output.get_mut(index) {
            gap.insert_str(0, text);
        }
    }

    pub fn render(&self) -> String {
        let pieces = self.output.iter().flatten().flat_map(|(gap, text)| [gap.as_str(), text.as_str()]);
        pieces.collect::<String>().trim().to_owned()
    }
}
