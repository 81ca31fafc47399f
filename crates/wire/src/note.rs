//! Messages for the operator, before translation.
//!
//! Hosts and library crates report a code with arguments, and the CLI renders it in the operator's language. Each
//! message is therefore worded once, and nothing on a host depends on a locale.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::code;

/// Note argument: the cluster file key that the note concerns.
pub const FILE_KEY: &str = "file_key";
/// Note argument: the command that the note recommends instead of a plain `quorate apply`.
pub const INSTEAD_OF_APPLY: &str = "instead_of_apply";

/// A code and its arguments. The texts are in the message catalogue under `note-<code>`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Note {
    pub code: String,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub args: BTreeMap<String, String>,
}

impl Note {
    /// The error for an operation that needs the database primary, which is now on the host `leader`.
    pub fn not_primary(leader: &str) -> Self {
        Self::new("replication-not-primary-here").with("leader", leader)
    }

    /// Whether the host was not the primary. The run then replans, and retries on the new primary.
    pub fn is_not_primary(&self) -> bool {
        self.code == code::REPLICATION_NOT_PRIMARY_HERE
    }

    /// Whether a new version was rolled back. A retry would only cause another disruption.
    pub fn is_rollback(&self) -> bool {
        self.code.starts_with(code::ROLLBACK_PREFIX)
    }

    /// Whether a run must not repeat the step that failed with this note.
    pub fn forbids_retry(&self) -> bool {
        self.is_rollback() || self.code.starts_with(crate::platform::FAILURE_PREFIX)
    }

    /// Whether the connection to a host ended or timed out before its reply.
    pub fn is_disconnect(&self) -> bool {
        self.code == code::HOST_LOST || self.code == code::HOST_UNRESPONSIVE
    }

    /// Whether an engine's validator has rejected a file.
    pub fn is_rejected_config(&self) -> bool {
        self.code == code::CONFIG_REJECTED
    }

    /// The error for a file in which the end marker of Quorate's block is missing.
    pub fn block_without_end(path: &std::path::Path, line: &str) -> Self {
        Self::new("block-without-end").with("path", path.display()).with("line", line)
    }

    /// Wraps a note about etcd, to show that it concerns Kubernetes' etcd and not the cluster's own.
    pub fn for_kube_etcd(inner: &Self) -> Self {
        Self::new("kube-etcd").with_note("said", inner)
    }

    pub fn new(code: &str) -> Self {
        Self { code: code.to_owned(), args: BTreeMap::new() }
    }

    #[must_use]
    pub fn with(mut self, name: &str, value: impl ToString) -> Self {
        self.args.insert(name.to_owned(), value.to_string());
        self
    }

    /// Adds a nested note, such as a cause, as an argument. It is rendered in that position.
    ///
    /// The inner note's code and arguments become the arguments `name.code` and `name.…`. For readers that do not
    /// support nesting, `name` holds the inner note as one line of text.
    #[must_use]
    pub fn with_note(mut self, name: &str, inner: &Self) -> Self {
        for (key, value) in &inner.args {
            self.args.insert(format!("{name}.{key}"), value.clone());
        }
        self.args.insert(format!("{name}.code"), inner.code.clone());
        self.with(name, inner)
    }

    /// Adds a root cause: an error that occurred on `host`.
    #[must_use]
    pub fn caused_by(self, host: &str, cause: &Self) -> Self {
        let name = format!("cause{}", self.causes().count());
        self.with_note(&name, &cause.clone().with("host", host))
    }

    /// The notes added with [`Note::caused_by`], each with a `host` argument.
    pub fn causes(&self) -> impl Iterator<Item = Self> {
        (0..self.args.len()).map_while(|index| self.inner(&format!("cause{index}")))
    }

    /// The note that was given with [`Note::with_note`] under this name.
    pub fn inner(&self, name: &str) -> Option<Self> {
        let code = self.args.get(&format!("{name}.code"))?.clone();
        let inner_key = |key: &str| Some(key.strip_prefix(name)?.strip_prefix('.')?.to_owned()).filter(|k| k != "code");
        let args = self.args.iter().filter_map(|(key, value)| Some((inner_key(key)?, value.clone()))).collect();
        Some(Self { code, args })
    }
}

impl std::fmt::Display for Note {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.code)?;
        // An inner note's arguments are already part of its one-line text.
        for (name, value) in self.args.iter().filter(|(name, _)| !name.contains('.')) {
            write!(f, " {name}={value}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Note;

    #[test]
    fn nested_notes_round_trip() {
        let cause = Note::new("refused").with("port", 22);
        let middle = Note::new("bastion").with("host", "b").with_note("error", &cause);
        let outer = Note::new("unreachable").with_note("error", &middle).with("host", "a");
        assert_eq!(outer.inner("error"), Some(middle.clone()));
        assert_eq!(middle.inner("error"), Some(cause));
        assert_eq!((outer.inner("host"), outer.inner("err")), (None, None));
        assert_eq!(outer.to_string(), "unreachable error=bastion error=refused port=22 host=b host=a");
    }
}
