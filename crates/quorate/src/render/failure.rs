//! A failed command, as text or JSON.

use messages::Texts;
use model::HostName;
use ops::{Failure, Reason};
use wire::Note;

use super::BAD;
use super::file::FileErrors;
use crate::output;

/// Prints the causes first.
pub fn show(failure: &Failure, texts: &Texts) {
    failure.cause.iter().for_each(|cause| show(cause, texts));
    let error = |subject: Option<&str>, text: &str| {
        let subject = subject.map(|subject| format!("{subject}: ")).unwrap_or_default();
        eprintln!("{BAD}{}{BAD:#} {subject}{text}", texts.plain("label-error"));
    };
    match &failure.reason {
        Reason::Text(text) => error(None, text),
        Reason::Note(note) => error(None, &texts.note(note)),
        Reason::Notes(notes) => notes.iter().for_each(|note| error(None, &texts.note(note))),
        Reason::Host(host, note) => error(Some(host.as_str()), &texts.note(note)),
        Reason::Hosts(errors) => errors.iter().for_each(|(hosts, note)| error(Some(hosts), &texts.note(note))),
        Reason::Findings(findings) => {
            for finding in findings {
                error(finding.host.as_ref().map(HostName::as_str), &texts.note(&finding.note));
                super::commands(&finding.note).for_each(|line| eprintln!("{line}"));
            }
            eprintln!("{}", texts.plain("hosts-not-ready"));
        }
        Reason::InvalidFile(file) => FileErrors::of(file, texts).show(texts),
        Reason::StaleFile { note, local } => {
            note.args.get("diff").iter().for_each(|latest| super::file_difference(local, latest, texts));
            error(None, &texts.note(note));
        }
    }
}

/// Prints the failure for the operator and, with `--json`, also in place of a result.
pub fn report(failure: &Failure, texts: &Texts) {
    show(failure, texts);
    json(failure, texts);
}

/// With `--json`, prints the failure and then its causes.
pub fn json(failure: &Failure, texts: &Texts) {
    let failures = std::iter::successors(Some(failure), |failure| failure.cause.as_deref());
    let document = serde_json::json!({ "errors": Vec::from_iter(failures.flat_map(|it| entries(it, texts))) });
    match (output::is_json(), output::has_document()) {
        (false, _) => {}
        (true, false) => super::json(&document),
        // Only a stream has printed something before it fails, and its readers expect one object per line.
        (true, true) => output::document(document),
    }
}

/// With `--json`, reports an interruption that has no failure of its own.
pub fn interrupted_json(texts: &Texts) {
    json(&Failure::cancelled(Note::new("command-interrupted")), texts);
}

fn entries(failure: &Failure, texts: &Texts) -> Vec<serde_json::Value> {
    let entry = |host: Option<&str>, note: &Note| serde_json::json!({ "host": host, "code": note.code, "args": note.args, "message": texts.note(note) });
    match &failure.reason {
        Reason::Text(text) => vec![serde_json::json!({ "message": text })],
        Reason::Note(note) | Reason::StaleFile { note, .. } => vec![entry(None, note)],
        Reason::Notes(notes) => notes.iter().map(|note| entry(None, note)).collect(),
        Reason::Host(host, note) => vec![entry(Some(host.as_str()), note)],
        Reason::Hosts(errors) => {
            errors.iter().flat_map(|(hosts, note)| hosts.split(", ").map(|host| entry(Some(host), note))).collect()
        }
        Reason::Findings(findings) => {
            findings.iter().map(|it| entry(it.host.as_ref().map(HostName::as_str), &it.note)).collect()
        }
        Reason::InvalidFile(file) => FileErrors::of(file, texts).json(texts),
    }
}
