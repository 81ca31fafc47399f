//! A buffer for the dump's text that grows until one statement or row fits.

use std::io::{ErrorKind, Read};

use wire::Note;
use xxhash_rust::xxh64::Xxh64;

use super::compression::read_error;

/// Why a parser has no result.
pub(super) enum ParseError {
    /// The parser must be run again with more bytes.
    Incomplete,
    Invalid(Note),
}

impl From<Note> for ParseError {
    fn from(problem: Note) -> Self {
        Self::Invalid(problem)
    }
}

#[inline]
pub(super) fn byte_at(bytes: &[u8], index: usize) -> Result<u8, ParseError> {
    bytes.get(index).copied().ok_or(ParseError::Incomplete)
}

#[inline]
pub(super) fn has_prefix(bytes: &[u8], prefix: &[u8]) -> Result<bool, ParseError> {
    if bytes.len() < prefix.len() && prefix.starts_with(bytes) {
        return Err(ParseError::Incomplete);
    }
    Ok(bytes.starts_with(prefix))
}

/// The index of the first byte from `start` on that fails the test.
#[inline]
pub(super) fn skip(bytes: &[u8], start: usize, test: impl Fn(u8) -> bool) -> Result<usize, ParseError> {
    let rest = bytes.get(start..).ok_or(ParseError::Incomplete)?;
    Ok(start + rest.iter().position(|byte| !test(*byte)).ok_or(ParseError::Incomplete)?)
}

/// The buffered dump. A line feed is appended, so that parsers can look ahead without a special case at the end.
pub(super) struct Input<'r> {
    source: &'r mut dyn Read,
    buffer: Vec<u8>,
    start: usize,
    end: usize,
    /// Set once the source has ended. An error is reported only after the bytes before it, so that its line is right.
    outcome: Option<Result<(), Note>>,
    hasher: Xxh64,
    /// The line of the next byte.
    pub line: u64,
}

impl<'r> Input<'r> {
    pub fn new(source: &'r mut dyn Read, window: usize) -> Self {
        let buffer = vec![0; window.max(1)];
        Self { source, buffer, start: 0, end: 0, outcome: None, hasher: Xxh64::new(0), line: 1 }
    }

    pub fn is_at_end(&mut self) -> Result<bool, Note> {
        Ok(self.start == self.end && !self.fill()?)
    }

    pub fn checksum(&self) -> u64 {
        self.hasher.digest()
    }

    /// Up to `limit` bytes from the position where the last parser failed, regardless of the buffer size.
    pub fn pending(&mut self, limit: usize) -> &[u8] {
        while self.end - self.start < limit && self.fill() == Ok(true) {}
        &self.buffer[self.start..self.end.min(self.start + limit)]
    }

    /// Pushes `text` back into the input. It replaces consumed bytes with the same number of lines.
    pub fn unread(&mut self, text: &[u8]) {
        let replaced = self.start.min(text.len());
        self.start -= replaced;
        self.buffer.splice(self.start..self.start + replaced, text.iter().copied());
        self.end += text.len() - replaced;
        self.line -= memchr::memchr_iter(b'\n', text).count() as u64;
    }

    /// Consumes as many bytes as the parser returns. Fails if the parser needs more than `limit` bytes.
    pub fn parse<T>(
        &mut self,
        limit: usize,
        mut parser: impl FnMut(&[u8]) -> Result<(usize, T), ParseError>,
    ) -> Result<T, Note> {
        loop {
            let bytes = &self.buffer[self.start..self.end];
            match parser(bytes) {
                Ok((length, parsed)) => {
                    self.line += memchr::memchr_iter(b'\n', &bytes[..length]).count() as u64;
                    self.start += length;
                    return Ok(parsed);
                }
                Err(ParseError::Invalid(problem)) => return Err(problem),
                Err(ParseError::Incomplete) if bytes.len() >= limit => return Err(too_large(limit)),
                Err(ParseError::Incomplete) => {}
            }
            if !self.fill()? {
                return Err(Note::new("import-dump-cut-statement"));
            }
        }
    }

    /// Fills the whole buffer, so that the repeated parsing of a long row takes linear time. False at the end.
    fn fill(&mut self) -> Result<bool, Note> {
        if let Some(outcome) = &self.outcome {
            return outcome.clone().map(|()| false);
        }
        self.buffer.copy_within(self.start..self.end, 0);
        (self.start, self.end) = (0, self.end - self.start);
        if self.end == self.buffer.len() {
            self.buffer.resize(2 * self.end, 0);
        }
        let before = self.end;
        while self.end < self.buffer.len() && self.outcome.is_none() {
            match self.source.read(&mut self.buffer[self.end..]) {
                Ok(0) => {
                    self.buffer[self.end] = b'\n';
                    self.end += 1;
                    self.outcome = Some(Ok(()));
                }
                Ok(length) => self.end += length,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => self.outcome = Some(Err(read_error(&error))),
            }
        }
        self.hasher.update(&self.buffer[before..self.end]);
        if self.end == before { self.fill() } else { Ok(true) }
    }
}

pub(super) fn too_large(limit: usize) -> Note {
    Note::new("import-dump-too-large").with("limit", limit >> 20)
}
