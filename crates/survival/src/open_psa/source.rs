//! XML parsing and source positions.
//!
//! roxmltree provides the position of every element and attribute and a node limit. It uses no recursion, and rejects
//! custom entities, which prevents entity expansion attacks. Positions are stored as offsets, and lines are counted
//! only to report an error.

use roxmltree::{Attribute, Document, Node, ParsingOptions};

use super::error::{OpenPsaError, Problem};

/// A file's name, for messages, and its text.
#[derive(Clone, Copy, Debug)]
pub struct Source<'a> {
    pub name: &'a str,
    pub text: &'a str,
}

/// The maximum total size of all files.
pub const MAX_BYTES: usize = 64 << 20;
/// The maximum number of nodes in one file. Each takes about 100 bytes.
const MAX_NODES: u32 = 4_000_000;
/// Limited because a tag's attributes are compared pairwise.
const MAX_TAG_LENGTH: usize = 16 << 10;
/// The maximum nesting depth of elements, which also bounds recursion.
pub const MAX_DEPTH: usize = 200;

/// A position in one of the files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    file: usize,
    offset: usize,
}

/// An element and the file that it is in.
#[derive(Clone, Copy)]
pub struct Element<'a> {
    file: usize,
    node: Node<'a, 'a>,
}

/// The files of one model.
pub struct Sources<'a> {
    pub files: &'a [Source<'a>],
}

impl<'a> Sources<'a> {
    pub fn parse(&self, file: usize) -> Result<Document<'a>, OpenPsaError> {
        let text = self.files[file].text;
        let bytes: usize = self.files.iter().map(|file| file.text.len()).sum();
        if bytes > MAX_BYTES {
            return Err(
                self.error(Position { file, offset: 0 }, Problem::TooLarge { bytes: text.len(), limit: MAX_BYTES })
            );
        }
        self.check_limits(file)?;
        let options = ParsingOptions { nodes_limit: MAX_NODES, ..ParsingOptions::default() };
        Document::parse_with_options(text, options).map_err(|error| {
            let pos = error.pos();
            let problem = Problem::Xml(error.to_string());
            OpenPsaError { file: self.files[file].name.to_owned(), line: pos.row, column: pos.col, problem }
        })
    }

    /// Refuses tags that are too long or nested too deeply before the parser sees them.
    fn check_limits(&self, file: usize) -> Result<(), OpenPsaError> {
        let text = self.files[file].text.as_bytes();
        let mut depth = 0usize;
        let mut at = 0;
        while let Some(start) = find(text, at, b"<") {
            // Comments and character data may contain anything. The parser reports malformed ones.
            let skipped: &[(&[u8], &[u8])] = &[(b"<!--", b"-->"), (b"<![CDATA[", b"]]>"), (b"<?", b"?>")];
            if let Some((open, close)) = skipped.iter().find(|(open, _)| text[start..].starts_with(open)) {
                let Some(end) = find(text, start + open.len(), close) else { return Ok(()) };
                at = end + close.len();
                continue;
            }
            let mut quote = None;
            let body = text[start..].iter().position(|byte| {
                match (quote, *byte) {
                    (None, b'"' | b'\'') => quote = Some(*byte),
                    (Some(open), byte) if open == byte => quote = None,
                    _ => {}
                }
                quote.is_none() && *byte == b'>'
            });
            let length = body.unwrap_or(text.len() - start);
            let position = Position { file, offset: start };
            if length > MAX_TAG_LENGTH {
                return Err(self.error(position, Problem::TagTooLong { limit: MAX_TAG_LENGTH }));
            }
            let tag = &text[start..start + length];
            match tag.get(1) {
                Some(b'/') => depth = depth.saturating_sub(1),
                _ if tag.last() != Some(&b'/') => depth += 1,
                _ => {}
            }
            if depth > MAX_DEPTH {
                return Err(self.error(position, Problem::TooDeep { limit: MAX_DEPTH }));
            }
            at = start + length + 1;
        }
        Ok(())
    }

    /// Creates an error with the line and column of `at`.
    pub fn error(&self, at: Position, problem: Problem) -> OpenPsaError {
        let source = &self.files[at.file];
        let before = &source.text[..at.offset.min(source.text.len())];
        let line = before.bytes().filter(|byte| *byte == b'\n').count() as u32 + 1;
        let column = before.rsplit('\n').next().unwrap_or_default().chars().count() as u32 + 1;
        OpenPsaError { file: source.name.to_owned(), line, column, problem }
    }

    /// Formats a position as `file:line:column`.
    pub fn format_position(&self, at: Position) -> String {
        let found = self.error(at, Problem::NoGates);
        format!("{}:{}:{}", found.file, found.line, found.column)
    }
}

fn find(text: &[u8], from: usize, needle: &[u8]) -> Option<usize> {
    let rest = text.get(from..)?;
    rest.windows(needle.len()).position(|window| window == needle).map(|at| from + at)
}

impl<'a> Element<'a> {
    pub fn root(file: usize, document: &'a Document<'a>) -> Self {
        Self { file, node: document.root_element() }
    }

    pub fn tag(self) -> &'a str {
        self.node.tag_name().name()
    }

    pub fn position(self) -> Position {
        Position { file: self.file, offset: self.node.range().start }
    }

    pub fn children(self) -> impl Iterator<Item = Self> {
        self.node.children().filter(Node::is_element).map(move |node| Self { node, ..self })
    }

    /// The child elements, except `label` and `attributes`.
    pub fn content(self) -> impl Iterator<Item = Self> {
        self.children().filter(|child| !matches!(child.tag(), "label" | "attributes"))
    }

    pub fn descendants(self) -> impl Iterator<Item = Self> {
        self.node.descendants().skip(1).filter(Node::is_element).map(move |node| Self { node, ..self })
    }

    /// The value of an attribute, and its position.
    pub fn attribute(self, name: &str) -> Option<(&'a str, Position)> {
        let found: Attribute<'a, 'a> = self.node.attribute_node(name)?;
        Some((found.value().trim(), Position { file: self.file, offset: found.range().start }))
    }
}
