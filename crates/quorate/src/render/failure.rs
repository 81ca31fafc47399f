//! A failed command, as text or JSON.

use messages::Texts;
use model::HostName;
use ops::{Failure, Reason};
use wire::Note;

use super::BAD;
use super::file::FileErrors;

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

/// Prints the failure as JSON, in place of a result.
pub fn json(failure: &Failure, texts: &Texts) {
    let entry = |host: Option<&str>, note: &Note| serde_json::json!({ "host": host, "code": note.code, "args": note.args, "message": texts.note(note) });
    let errors = match &failure.reason {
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
    };
    super::json(&serde_json::json!({ "errors": errors }));
}
