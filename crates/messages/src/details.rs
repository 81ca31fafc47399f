//! The parts of a failure's message that follow its cause: a quoted log, and the command to run.

use std::fmt;

use wire::Note;

use crate::Texts;

/// The note argument with the last lines of a log, separated by newlines.
pub(crate) const LOG_LINES: &str = "log_lines";

/// Displays as indented lines that continue [`Texts::summary`], or as nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Details {
    log_title: String,
    pub log: Vec<String>,
    /// The note's `.hint` attribute in the catalogue.
    pub hint: Option<String>,
}

impl fmt::Display for Details {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.log.is_empty() {
            write!(f, "\n  {}", self.log_title)?;
        }
        self.log.iter().try_for_each(|line| write!(f, "\n    {line}"))?;
        self.hint.iter().try_for_each(|hint| write!(f, "\n  {hint}"))
    }
}

impl Texts {
    /// The first log and the first hint in a note and the notes that it wraps.
    pub fn details(&self, note: &Note) -> Details {
        let chain = || std::iter::successors(Some(note.clone()), |note| note.inner("why"));
        let log = chain().find_map(|mut note| note.args.remove(LOG_LINES)).unwrap_or_default();
        Details {
            log_title: if log.is_empty() { String::new() } else { self.plain("log-title") },
            log: log.lines().map(|line| wire::text::printable(line).into_owned()).collect(),
            hint: chain().find_map(|note| self.find(&format!("note-{}.hint", note.code), &[])),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_rollout_shows_the_cause_then_the_log_once_then_one_command() {
        let check = Note::new("service-grpc-no-status").with("address", "127.0.0.1:3379").with("name", "wrong");
        let reason = Note::new("service-late").with("seconds", 5).with_note("why", &check);
        let unit = Note::new("unit-failed").with("unit", "kv").with("verb", "start");
        let unit = unit.with("log", "first; 1; second").with(LOG_LINES, "first; 1\nsecond");
        let checked = unit.clone().with_note("reason", &reason);
        for texts in ["en", "zh"].map(|language| Texts::choose(Some(language))) {
            for (why, cause) in [(&checked, texts.note(&reason)), (&unit, texts.plain("log-follows"))] {
                let [done, beside, nothing, failed] = ["done", "beside", "nothing", "failed"]
                    .map(|end| Note::new(&format!("rollback-{end}")).with_note("why", why).with("error", "-"));
                let stands_in = Note::new("rollback-stands-in").with("unit", "spare").with_note("why", &failed);
                for note in [done, beside, nothing, failed, stands_in] {
                    let text = texts.note(&note);
                    let [summary, title, log @ .., hint] = &text.lines().collect::<Vec<_>>()[..] else {
                        panic!("{text}")
                    };
                    assert!(summary.contains(&cause) && !summary.contains("second"), "{text}");
                    assert_eq!(title.trim(), texts.plain("log-title"));
                    assert_eq!(log, ["    first; 1", "    second"]);
                    assert!(hint.contains("`quorate ") && text.matches("`quorate ").count() == 1, "{text}");
                }
            }
        }
    }
}
