//! A validated cluster file, with the local state that belongs to its cluster.

use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use model::{Cluster, HostName};
pub use runner::connection::fleet::comma_separated;
use wire::{Note, code};

use crate::failure::{Failure, InvalidFile, Reason};
use crate::files;
use crate::session::Session;
use crate::settings::Settings;

/// A version of a cluster file: the saved one, an edited one, or the one that was applied last.
#[derive(Clone)]
pub struct ClusterFile {
    pub path: PathBuf,
    pub text: String,
    pub cluster: Cluster,
    /// The cluster's state directory on this machine.
    pub directory: PathBuf,
    /// The hosts' credentials, resolved once so that a passphrase is not requested for each connection.
    pub(crate) targets: Arc<OnceLock<Vec<ssh::Target>>>,
}

impl ClusterFile {
    pub fn load(path: &Path, settings: &Settings) -> Result<Self, Failure> {
        let text = files::read_cluster_file(path)?;
        let mut cluster = parse(path, &text, false)?;
        cluster.warnings.extend(model::empty_key_warnings(&text));
        let directory = settings.state_directory.join(&cluster.name);
        Ok(Self { path: path.to_owned(), text, cluster, directory, targets: Arc::default() })
    }

    /// Validates a text that is not saved yet. `path` is shown in errors.
    pub fn validate(path: &Path, text: &str) -> Result<Cluster, Failure> {
        parse(path, text, false)
    }

    /// Another version of the same file, which may have other hosts.
    pub(crate) fn with_version(&self, cluster: Cluster, text: String) -> Self {
        Self { path: self.path.clone(), text, cluster, directory: self.directory.clone(), targets: Arc::default() }
    }

    /// Validates the result of a `model::edit` function, which is `None` if the YAML layout cannot be edited
    /// automatically. Saves nothing.
    pub(crate) fn edited(&self, text: Option<String>) -> Result<Self, Failure> {
        let text = text.ok_or_else(|| Failure::input(Note::new("node-by-hand").with("path", self.path.display())))?;
        Ok(self.with_version(parse(&self.path, &text, true)?, text))
    }

    /// Saves `next` over this version. If the file was modified concurrently, the error says what was already `done`:
    /// `left` (the hosts were removed) or `nothing`.
    pub(crate) fn replace_with(&self, session: &Session, next: &Self, done: &str) -> Result<(), Failure> {
        if !files::replace(&self.path, &self.text, &next.text)? {
            return Err(self.concurrent_edit_error(done));
        }
        session.changes.record();
        Ok(())
    }

    pub(crate) fn concurrent_edit_error(&self, done: &str) -> Failure {
        Failure::failed(Note::new("node-file-changed").with("path", self.path.display()).with("done", done))
    }

    /// Fails if a name is not a host in this version.
    pub fn require_hosts(&self, names: &[HostName]) -> Result<(), Failure> {
        let Some(unknown) = names.iter().find(|name| self.cluster.host(name).is_none()) else { return Ok(()) };
        let hosts = comma_separated(self.cluster.hosts.iter().map(|host| &host.name));
        Err(Failure::input(Note::new("node-unknown").with("host", unknown).with("hosts", hosts)))
    }

    /// Converts the error of a run. If this version is stale, its text is included so that a front end can show a diff.
    pub(crate) fn failure(&self, error: runner::Error) -> Failure {
        match error {
            runner::Error::Noted(note) if note.code == code::FILE_STALE => {
                Failure::input(Reason::StaleFile { note, local: self.text.clone() })
            }
            other => other.into(),
        }
    }
}

fn parse(path: &Path, text: &str, edited: bool) -> Result<Cluster, Failure> {
    model::parse(text).map_err(|problems| {
        let file = InvalidFile { path: path.to_owned(), text: text.to_owned(), problems, edited };
        Failure::input(Reason::InvalidFile(Box::new(file)))
    })
}

/// Host names for a suggested command.
pub(crate) fn as_argument<'a>(hosts: impl IntoIterator<Item = &'a HostName>) -> String {
    hosts.into_iter().map(HostName::as_str).collect::<Vec<_>>().join(",")
}
