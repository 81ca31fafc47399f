//! Converts report lines, which the CLI also prints, into the blocks that the browser shows for a run.

use report::{Line, Tone};

use crate::api::{self, Block, Message};

impl From<Line> for Message {
    fn from(Line { code, text, subject, commands, .. }: Line) -> Self {
        Self { code, text, host: subject, commands }
    }
}

pub fn block(line: Line) -> Block {
    let tone = match line.tone {
        Tone::Good => api::Tone::Good,
        Tone::Warning => api::Tone::Warning,
        Tone::Bad => api::Tone::Bad,
        Tone::Plain => api::Tone::Info,
    };
    Block::Message { tone, message: line.into() }
}
