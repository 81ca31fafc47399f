//! Stores a history as JSON lines: the client list, one line for each operation and mark, and an end marker. A
//! truncated file is rejected, because a partial history cannot support a verdict.

use std::io::{self, BufRead, Write};

use serde::{Deserialize, Serialize};

use super::{Client, History, Mark, Operation};

/// Why a history could not be read.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    #[error("the history cannot be read: {0}")]
    Read(#[from] io::Error),
    #[error("line {line} of the history is damaged: {reason}; run the drill again, or restore the file")]
    Line { line: usize, reason: String },
    #[error("the history is not complete: its end marker is missing; run the drill again, or restore the file")]
    Truncated,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Line {
    Operation(Operation),
    Mark(Mark),
    Head(Head),
    End(End),
}

#[derive(Serialize, Deserialize)]
struct Head {
    drill: String,
    clients: Vec<Client>,
}

#[derive(Serialize, Deserialize)]
struct End {
    ended: u64,
}

impl History {
    /// Writes the history, one JSON value on each line.
    ///
    /// # Errors
    /// If writing fails.
    pub fn save(&self, mut output: impl Write) -> io::Result<()> {
        write_line(&mut output, &Head { drill: self.drill.clone(), clients: self.clients.clone() })?;
        for operation in &self.operations {
            write_line(&mut output, operation)?;
        }
        for mark in &self.marks {
            write_line(&mut output, mark)?;
        }
        write_line(&mut output, &End { ended: self.ended })?;
        output.flush()
    }

    /// Reads the output of [`History::save`].
    ///
    /// # Errors
    /// If reading fails, a line is invalid, or the end marker is missing.
    pub fn load(input: impl BufRead) -> Result<Self, LoadError> {
        let mut history = Self::default();
        let mut complete = false;
        for (index, text) in input.lines().enumerate() {
            let damaged = |reason: String| LoadError::Line { line: index + 1, reason };
            let line = serde_json::from_str(&text?).map_err(|e| damaged(e.to_string()))?;
            if complete {
                return Err(damaged("unexpected data after the end marker".to_owned()));
            }
            if matches!(line, Line::Head(_)) != (index == 0) {
                return Err(damaged("the client list must be on the first line only".to_owned()));
            }
            match line {
                Line::Head(head) => (history.drill, history.clients) = (head.drill, head.clients),
                Line::Operation(operation) if history.client(&operation).is_none() => {
                    return Err(damaged(format!("there is no client {}", operation.client)));
                }
                Line::Operation(operation) => history.operations.push(operation),
                Line::Mark(mark) => history.marks.push(mark),
                Line::End(end) => (history.ended, complete) = (end.ended, true),
            }
        }
        if complete { Ok(history) } else { Err(LoadError::Truncated) }
    }
}

fn write_line(output: &mut impl Write, line: &impl Serialize) -> io::Result<()> {
    serde_json::to_writer(&mut *output, line)?;
    output.write_all(b"\n")
}
