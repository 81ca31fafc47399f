//! Problems in a cluster file: codes, arguments and positions, but no message text.
//!
//! The messages are defined once per language in `crates/messages/locales/*/problems.ftl`, so that English and Chinese
//! cannot drift apart from the checks. A problem carries only the arguments that those messages need.

use std::collections::BTreeMap;
use std::fmt;

/// A position in the file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Span {
    /// Bytes from the start of the file.
    pub offset: usize,
    /// Bytes covered; 0 where only a point is known.
    pub len: usize,
    /// Starts at 1.
    pub line: u32,
    /// Starts at 1, and counts characters.
    pub column: u32,
}

impl Span {
    /// The start of the file, used if the position is unknown.
    pub const START: Self = Self { offset: 0, len: 0, line: 1, column: 1 };

    /// An empty span at the same position.
    pub(crate) fn start(self) -> Self {
        Self { len: 0, ..self }
    }
}

/// Values from the file are truncated to this many characters in messages.
const MAX_ARG_CHARS: usize = 160;

/// A kind of problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Code {
    /// The message ID without the prefix `problem-`.
    pub id: &'static str,
    /// The arguments that its problems carry and its messages may use.
    pub args: &'static [&'static str],
}

impl Code {
    /// A problem of this kind, still without arguments.
    pub(crate) fn at(&self, span: Span) -> Problem {
        Problem { code: self.id, args: BTreeMap::new(), span, related: Vec::new() }
    }
}

/// An error in the cluster file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// Selects the message `problem-<code>` with its attributes `.reason` and `.hint`.
    pub code: &'static str,
    /// The message arguments. They never contain a secret.
    pub args: BTreeMap<&'static str, String>,
    /// The primary position.
    pub span: Span,
    /// Related positions, such as the first use of a name, each with a label.
    pub related: Vec<(Span, String)>,
}

impl Problem {
    pub(crate) fn arg(mut self, key: &'static str, value: impl fmt::Display) -> Self {
        self.args.insert(key, printable(&value.to_string()));
        self
    }

    pub(crate) fn related(mut self, span: Span, label: impl fmt::Display) -> Self {
        self.related.push((span, printable(&label.to_string())));
        self
    }
}

/// Truncates a value from the file and replaces its control characters, which a terminal would interpret.
pub(crate) fn printable(text: &str) -> String {
    let mut shown: String =
        text.chars().take(MAX_ARG_CHARS).map(|c| if c.is_control() { '\u{fffd}' } else { c }).collect();
    if text.chars().nth(MAX_ARG_CHARS).is_some() {
        shown.push('…');
    }
    shown
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{} {}", self.span.line, self.span.column, self.code)?;
        for (key, value) in &self.args {
            write!(f, " {key}={value}")?;
        }
        Ok(())
    }
}

/// All problems found in one parse, in file order; never empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problems(pub Vec<Problem>);

impl fmt::Display for Problems {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (i, problem) in self.0.iter().enumerate() {
            if i > 0 {
                writeln!(f)?;
            }
            write!(f, "{problem}")?;
        }
        Ok(())
    }
}

impl std::error::Error for Problems {}

impl IntoIterator for Problems {
    type Item = Problem;
    type IntoIter = std::vec::IntoIter<Problem>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}
