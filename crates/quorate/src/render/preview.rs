//! The preview of a workflow, and its messages.

use messages::Texts;
use ops::{Level, Message, Preview, Section, Tolerance};

use super::{BOLD, WARN, drill, import, plan, registry, survive};

/// Prints the preview. Returns `false` if the details of a plan were left out.
pub fn show(preview: &Preview, details: bool, texts: &Texts) -> bool {
    let mut complete = true;
    for section in &preview.sections {
        match section {
            Section::Message(it) => message(it, false, texts),
            Section::ImportCheck(it) => import::check(it, texts).iter().for_each(|line| println!("{line}")),
            Section::Title(note) => println!("{BOLD}{}{BOLD:#}", texts.note(note)),
            // A terminal has `quorate config diff` for this.
            Section::FileChange(_) => {}
            Section::Separator => println!(),
            Section::Plan { plan, hosts } => complete &= plan::show(*hosts, plan, details, texts),
            Section::Tolerance(it) => tolerance(it, texts),
            Section::Content(difference) => registry::difference(difference, 10, texts),
            Section::Trials { predictions, not_tested } => drill::planned(predictions, not_tested, texts),
        }
    }
    complete
}

/// With `json`, standard output is reserved for the result.
pub fn message(Message { level, note }: &Message, json: bool, texts: &Texts) {
    let line = match level {
        Level::Info => std::iter::once(texts.note(note)).chain(super::commands(note)).collect::<Vec<_>>().join("\n"),
        Level::Progress => texts.note(note),
        Level::Paragraph => format!("\n{}", texts.note(note)),
        Level::Caution | Level::Notice => format!("{WARN}!{WARN:#} {}", texts.note(note)),
        Level::Warning => return super::warning(note, texts),
    };
    if json || matches!(level, Level::Progress | Level::Notice) { eprintln!("{line}") } else { println!("{line}") }
}

/// Prints a summary of the failure tolerance, and how it changes.
pub fn tolerance(Tolerance { before, after }: &Tolerance, texts: &Texts) {
    println!("\n{}", texts.plain("plan-survives"));
    survive::capabilities(after, texts);
    before.iter().for_each(|before| survive::margin_changes(before, after, texts));
}
