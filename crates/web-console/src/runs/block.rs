//! Converts report lines, which the CLI also prints, into the blocks that the browser shows for a run.

use report::{Line, Tone};

use crate::api::{self, Block, Message};

impl From<Line> for Message {
    fn from(Line { code, text, details, subject, commands, .. }: Line) -> Self {
        Self { code, text, host: subject, commands, log: vec![] }.with_details(details)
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

#[cfg(test)]
mod tests {
    use messages::Texts;
    use wire::Note;

    use super::*;

    #[test]
    fn the_log_of_a_failed_rollout_is_a_list_of_lines_outside_the_text() {
        let why = Note::new("unit-failed").with("log", "first; second").with("log_lines", "first\nsecond");
        let (note, texts) = (Note::new("rollback-done").with_note("why", &why), Texts::choose(Some("en")));
        let message = Message::from(Line::from_note(Tone::Bad, &note, &texts));
        assert_eq!(message.log, ["first", "second"]);
        assert!(message.text.ends_with("`quorate apply`") && !message.text.contains("second"), "{message:?}");
        assert_eq!(message, Message::from_note(&note, &texts));
    }
}
