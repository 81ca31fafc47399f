//! How a command fails: what to say, what to advise, and the exit code.

use anstyle::{AnsiColor, Style};
use messages::Texts;
use model::HostName;
use planner::preflight::Finding;
use wire::{Note, code};

use crate::exit;
use crate::render::file::Refused;

/// A failed command. Libraries return typed errors; this is where they become words.
#[derive(Debug)]
pub struct Failure {
    pub code: u8,
    pub message: Message,
}

#[derive(Debug)]
pub enum Message {
    /// The problems of a cluster file.
    File(Box<Refused>),
    Plain(String),
    Note(Note),
    /// What a host said.
    At(HostName, Note),
    /// What several did: each once, with the names of those that say it.
    Hosts(Vec<(String, Note)>),
    Findings(Vec<Finding>),
}

impl Failure {
    pub fn file(refused: Refused) -> Self {
        Self { code: exit::USAGE, message: Message::File(Box::new(refused)) }
    }

    pub fn plain(code: u8, text: impl Into<String>) -> Self {
        Self { code, message: Message::Plain(text.into()) }
    }

    pub fn note(code: u8, note: Note) -> Self {
        Self { code, message: Message::Note(note) }
    }

    /// Where a host went away before it could say how something ended: what that means for this very work. Anything else
    /// stays as it is.
    pub fn cut_off(self, code: &str, what: &str) -> Self {
        match &self.message {
            Message::Note(note) if note.is_disconnect() => {
                let host = note.args.get("host").cloned().unwrap_or_default();
                Self::note(self.code, Note::new(code).with("host", host).with("what", what))
            }
            _ => self,
        }
    }

    pub fn print(&self, texts: &Texts) {
        let style = Style::new().fg_color(Some(AnsiColor::Red.into())).bold();
        let label = texts.plain("label-error");
        match &self.message {
            Message::File(refused) => refused.show(texts),
            Message::Findings(findings) => {
                for finding in findings {
                    let host = finding.host.as_ref().map(|h| format!("{h}: ")).unwrap_or_default();
                    eprintln!("{style}{label}{style:#} {host}{}", texts.note(&finding.note));
                    for line in finding.note.args.get("lines").iter().flat_map(|lines| lines.lines()) {
                        eprintln!("    {line}");
                    }
                }
                eprintln!("{}", texts.plain("hosts-not-ready"));
            }
            Message::Plain(text) => eprintln!("{style}{label}{style:#} {text}"),
            Message::Note(note) => eprintln!("{style}{label}{style:#} {}", texts.note(note)),
            Message::At(host, note) => eprintln!("{style}{label}{style:#} {host}: {}", texts.note(note)),
            Message::Hosts(said) => {
                for (hosts, note) in said {
                    eprintln!("{style}{label}{style:#} {hosts}: {}", texts.note(note));
                }
            }
        }
    }
}

impl Failure {
    /// What `--json` gives instead of a result.
    pub fn json(&self, texts: &Texts) -> String {
        let of = |host: Option<&HostName>, note: &Note| serde_json::json!({ "host": host, "code": note.code, "args": note.args, "message": texts.note(note) });
        let errors = match &self.message {
            Message::File(refused) => refused.json(texts),
            Message::Plain(text) => vec![serde_json::json!({ "message": text })],
            Message::Note(note) => vec![of(None, note)],
            Message::At(host, note) => vec![of(Some(host), note)],
            Message::Hosts(said) => {
                let each = |(hosts, note): &(String, Note)| {
                    let hosts = hosts.split(", ").map(HostName::from);
                    hosts.map(|host| of(Some(&host), note)).collect::<Vec<_>>()
                };
                said.iter().flat_map(each).collect()
            }
            Message::Findings(findings) => findings.iter().map(|f| of(f.host.as_ref(), &f.note)).collect(),
        };
        serde_json::to_string_pretty(&serde_json::json!({ "errors": errors })).unwrap_or_default()
    }
}

impl From<runner::Error> for Failure {
    fn from(error: runner::Error) -> Self {
        match error {
            runner::Error::Noted(mut note) => {
                if let Some(since) = note.args.get("since_ms").and_then(|s| s.parse::<i64>().ok()) {
                    note = note.with("since", crate::render::clock(since));
                }
                // A file that the cluster has moved past is wrong input.
                let usage = [code::FILE_STALE, code::PLAN_OUTDATED, code::HOST_OF_OTHER_CLUSTER, code::SECRET_UNKNOWN]
                    .contains(&note.code.as_str());
                if usage { Self::note(exit::USAGE, note) } else { note.into() }
            }
            runner::Error::AtHost { host, note } => Self { code: exit::FAILED, message: Message::At(host, note) },
            runner::Error::NotReady(findings) => Self { code: exit::FAILED, message: Message::Findings(findings) },
            runner::Error::Ssh(error) => {
                let code = if is_input(&error) { exit::USAGE } else { exit::FAILED };
                let message = match error.host() {
                    Some(host) => Message::At(HostName(host.to_owned()), error.note()),
                    None => Message::Note(error.note()),
                };
                Self { code, message }
            }
            runner::Error::Hosts(errors) => {
                let code = if errors.iter().any(is_input) { exit::USAGE } else { exit::FAILED };
                Self { code, message: Message::Hosts(together(&errors)) }
            }
            other => Self::plain(exit::FAILED, other.to_string()),
        }
    }
}

/// What hosts say alike, once for all of them.
fn together(errors: &[ssh::Error]) -> Vec<(String, Note)> {
    let mut said: Vec<(String, Note)> = Vec::new();
    for error in errors {
        let (host, note) = (error.host().unwrap_or_default(), error.note());
        match said.iter_mut().find(|(_, n)| *n == note) {
            Some((hosts, _)) => *hosts = format!("{hosts}, {host}"),
            None => said.push((host.to_owned(), note)),
        }
    }
    said
}

/// Whether what the operator gave to log in with is wrong, rather than a host or the way to it.
fn is_input(error: &ssh::Error) -> bool {
    use ssh::Error;
    match error {
        Error::KeyFile { .. }
        | Error::AuthRefused { .. }
        | Error::NotRoot { .. }
        | Error::Sudo { .. }
        | Error::Input(_) => true,
        Error::Bastion { source, .. } => is_input(source),
        _ => false,
    }
}

impl Failure {
    /// Shows what the cluster's latest file has that the operator's lacks, where that is what is wrong.
    pub fn of_run(error: runner::Error, text: &str, texts: &Texts) -> Self {
        if let runner::Error::Noted(note) = &error
            && note.code == code::FILE_STALE
            && let Some(latest) = note.args.get("diff")
        {
            crate::render::file_difference(text, latest, texts);
        }
        error.into()
    }
}

impl From<Note> for Failure {
    fn from(note: Note) -> Self {
        // A secret that is not where the file says, an address that is none: the file or its surroundings are wrong.
        let usage = matches!(
            note.code.as_str(),
            code::BASTION_ADDRESS
                | code::SECRET_ENV_MISSING
                | code::SECRET_ENV_EMPTY
                | code::SECRET_FILE_UNREADABLE
                | code::SECRET_FILE_EMPTY
                | code::SECRET_FILE_ENCODING
        );
        Self::note(if usage { exit::USAGE } else { exit::FAILED }, note)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_with_the_same_fault_are_named_together() {
        let not_root = |host: &str, user: &str| ssh::Error::NotRoot { host: host.into(), user: user.into() };
        let errors = vec![not_root("a", "x"), not_root("b", "y"), not_root("c", "x")];
        let Failure { code, message: Message::Hosts(said) } = Failure::from(runner::Error::Hosts(errors)) else {
            panic!("another message")
        };
        let hosts: Vec<_> = said.iter().map(|(hosts, _)| hosts.as_str()).collect();
        assert_eq!((code, hosts), (exit::USAGE, vec!["a, c", "b"]));
    }
}
