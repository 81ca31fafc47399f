//! Why a workflow did not complete.

use std::path::PathBuf;

use model::{HostName, Problems};
use planner::preflight::Finding;
use serde::Serialize;
use wire::{Note, code};

/// The class of a failure. The CLI maps it to an exit code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Kind {
    Failed,
    /// The options or the cluster file are wrong, or the operator declined.
    Input,
    /// Everything works, but with less failure tolerance or fewer backups than intended.
    Degraded,
    /// A capability is down.
    Lost,
    Cancelled,
}

#[derive(Debug, Serialize)]
pub struct Failure {
    pub kind: Kind,
    pub reason: Reason,
    /// An earlier failure that led to this one.
    pub cause: Option<Box<Failure>>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Reason {
    Note(Note),
    /// Independent errors.
    Notes(Vec<Note>),
    /// An error that has no translation.
    Text(String),
    Host(HostName, Note),
    /// Each distinct error once, with the comma-separated hosts that report it.
    Hosts(Vec<(String, Note)>),
    Findings(Vec<Finding>),
    InvalidFile(Box<InvalidFile>),
    /// The cluster stores a newer file than `local`. The note's `diff` argument contains the stored text.
    StaleFile {
        note: Note,
        local: String,
    },
}

/// A cluster file that failed validation.
#[derive(Debug, Serialize)]
pub struct InvalidFile {
    pub path: PathBuf,
    /// Not serialized, because it may contain secrets; see [`model::mask_secrets`].
    #[serde(skip)]
    pub text: String,
    #[serde(skip)]
    pub problems: Problems,
    /// The text is the result of an edit by the workflow, and was not saved.
    pub edited: bool,
}

impl From<Note> for Reason {
    fn from(note: Note) -> Self {
        Self::Note(note)
    }
}

impl From<String> for Reason {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl Failure {
    pub fn new(kind: Kind, reason: impl Into<Reason>) -> Self {
        Self { kind, reason: reason.into(), cause: None }
    }

    pub fn failed(reason: impl Into<Reason>) -> Self {
        Self::new(Kind::Failed, reason)
    }

    pub fn input(reason: impl Into<Reason>) -> Self {
        Self::new(Kind::Input, reason)
    }

    pub fn cancelled(reason: impl Into<Reason>) -> Self {
        Self::new(Kind::Cancelled, reason)
    }

    /// A phase that ended early, by cancellation or by a failed step.
    pub(crate) fn incomplete(cancelled: bool, note: Note) -> Self {
        Self::new(if cancelled { Kind::Cancelled } else { Kind::Failed }, note)
    }

    pub(crate) fn caused_by(self, cause: Self) -> Self {
        Self { cause: Some(Box::new(cause)), ..self }
    }

    /// The reason, if it is a single note.
    pub fn note(&self) -> Option<&Note> {
        if let Reason::Note(note) = &self.reason { Some(note) } else { None }
    }

    /// The reason as a single note, to explain an omission in a partial result.
    pub(crate) fn to_note(&self) -> Note {
        let text = |text: &dyn std::fmt::Display| Note::new(code::HOST_ERROR).with("error", text);
        let first = match &self.reason {
            Reason::Note(note) | Reason::Host(_, note) | Reason::StaleFile { note, .. } => Some(note.clone()),
            Reason::Notes(notes) => notes.first().cloned(),
            Reason::Hosts(errors) => errors.first().map(|(_, note)| note.clone()),
            Reason::Findings(findings) => findings.first().map(|finding| finding.note.clone()),
            Reason::Text(error) => Some(text(error)),
            Reason::InvalidFile(file) => Some(text(&file.problems)),
        };
        first.unwrap_or_else(|| text(&""))
    }

    /// If a host disconnected before its reply, replaces the reason by one that explains the consequence.
    pub(crate) fn on_disconnect(self, consequence: Note) -> Self {
        match self.note().filter(|note| note.is_disconnect()) {
            Some(note) => {
                Self::new(self.kind, consequence.with("host", note.args.get("host").map_or("", String::as_str)))
            }
            None => self,
        }
    }
}

impl From<runner::Error> for Failure {
    fn from(error: runner::Error) -> Self {
        let kind = |input| if input { Kind::Input } else { Kind::Failed };
        match error {
            runner::Error::Noted(note) => {
                // An outdated file is an input error.
                let input = [code::FILE_STALE, code::PLAN_OUTDATED, code::HOST_OF_OTHER_CLUSTER, code::SECRET_UNKNOWN];
                if input.contains(&note.code.as_str()) { Self::input(note) } else { note.into() }
            }
            runner::Error::AtHost { host, note } => Self::failed(Reason::Host(host, note)),
            runner::Error::NotReady(findings) => Self::failed(Reason::Findings(findings)),
            runner::Error::Ssh(error) => match error.host() {
                Some(host) => Self::new(kind(is_input_error(&error)), Reason::Host(host.into(), error.note())),
                None => Self::new(kind(is_input_error(&error)), error.note()),
            },
            runner::Error::Hosts(errors) => {
                Self::new(kind(errors.iter().any(is_input_error)), Reason::Hosts(group_by_error(&errors)))
            }
            other => Self::failed(other.to_string()),
        }
    }
}

/// Groups the hosts that report the same error.
fn group_by_error(errors: &[ssh::Error]) -> Vec<(String, Note)> {
    let mut groups: Vec<(String, Note)> = Vec::new();
    for error in errors {
        let (host, note) = (error.host().unwrap_or_default(), error.note());
        match groups.iter_mut().find(|(_, n)| *n == note) {
            Some((hosts, _)) => *hosts = format!("{hosts}, {host}"),
            None => groups.push((host.to_owned(), note)),
        }
    }
    groups
}

/// Whether the operator's credentials are at fault, rather than a host or the network.
fn is_input_error(error: &ssh::Error) -> bool {
    use ssh::Error;
    match error {
        Error::KeyFile { .. }
        | Error::AuthRefused { .. }
        | Error::NotRoot { .. }
        | Error::Sudo { .. }
        | Error::Input(_) => true,
        Error::Bastion { source, .. } | Error::WithSshConfig { source, .. } => is_input_error(source),
        _ => false,
    }
}

impl From<ssh::Error> for Failure {
    fn from(error: ssh::Error) -> Self {
        runner::Error::from(error).into()
    }
}

impl From<Note> for Failure {
    fn from(note: Note) -> Self {
        // A missing secret or an invalid address is an error in the cluster file or its environment.
        let usage = matches!(
            note.code.as_str(),
            code::BASTION_ADDRESS
                | code::SECRET_ENV_MISSING
                | code::SECRET_ENV_EMPTY
                | code::SECRET_FILE_UNREADABLE
                | code::SECRET_FILE_EMPTY
                | code::SECRET_FILE_ENCODING
        );
        Self::new(if usage { Kind::Input } else { Kind::Failed }, note)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_with_the_same_error_are_grouped() {
        let not_root = |host: &str, user: &str| ssh::Error::NotRoot { host: host.into(), user: user.into() };
        let errors = vec![not_root("a", "x"), not_root("b", "y"), not_root("c", "x")];
        let Failure { kind, reason: Reason::Hosts(groups), .. } = Failure::from(runner::Error::Hosts(errors)) else {
            panic!("unexpected reason")
        };
        let hosts: Vec<_> = groups.iter().map(|(hosts, _)| hosts.as_str()).collect();
        assert_eq!((kind, hosts), (Kind::Input, vec!["a, c", "b"]));
    }
}
