//! Converts report lines, which the CLI also prints, into the blocks that the browser shows for a run.

use report::{Line, Tone};

use crate::api::{self, Block, Message, PlanRemark};

impl From<Line> for Message {
    fn from(Line { code, text, details, subject, commands, .. }: Line) -> Self {
        Self { code, text, host: subject, commands, log: vec![] }.with_details(details)
    }
}

impl From<Line> for PlanRemark {
    fn from(line: Line) -> Self {
        Self { tone: tone(line.tone), message: line.into() }
    }
}

pub fn block(line: Line) -> Block {
    Block::Message { tone: tone(line.tone), message: line.into() }
}

fn tone(tone: Tone) -> api::Tone {
    match tone {
        Tone::Good => api::Tone::Good,
        Tone::Warning => api::Tone::Warning,
        Tone::Bad => api::Tone::Bad,
        Tone::Plain => api::Tone::Info,
    }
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
