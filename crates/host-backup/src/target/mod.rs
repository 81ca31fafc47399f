//! The backup target: a store of named objects that are written atomically.

mod directory;
mod mount_check;
mod s3;

use std::fmt;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};

use backup::snapshot::Snapshot;
use backup::{BackupName, Binlog};
use host_system::Error;
use wire::Note;
use wire::backup::{BackupConfig, BackupTarget, Credentials};
use wire::etcd::snapshot::EtcdInstance;

pub(crate) use mount_check::unavailable_reason;

/// An object that is being written. Dropped before [`Object::finish`], it leaves nothing behind.
pub(super) trait Object: Write {
    /// Publishes the object under its name.
    fn finish(self: Box<Self>) -> std::io::Result<()>;
}

pub(super) enum Target {
    Directory(directory::Directory),
    S3(Box<s3::Store>),
}

impl Target {
    /// Opens the configured target. If that is `last_directory`, which this host has used before, it must still exist.
    pub fn open(
        config: &BackupConfig,
        credentials: &Credentials,
        last_directory: Option<&Path>,
    ) -> Result<Self, Error> {
        Ok(match &config.target {
            BackupTarget::Directory { path } => {
                let root = path.join(&config.cluster);
                let was_used_before = last_directory == Some(&root);
                Self::Directory(directory::Directory::new(root, was_used_before))
            }
            BackupTarget::S3 { endpoint, bucket, prefix, region, proxy } => {
                let prefix = if prefix.is_empty() { String::new() } else { format!("{prefix}/") };
                let prefix = format!("{prefix}{}/", config.cluster);
                Self::S3(Box::new(s3::Store::new(endpoint, bucket, prefix, region, proxy.as_deref(), credentials)?))
            }
        })
    }

    pub fn list(&self, prefix: &str) -> Result<Vec<String>, Error> {
        match self {
            Self::Directory(d) => d.list(prefix),
            Self::S3(s) => s.list(prefix),
        }
        .map_err(|e| self.wrap_error(&e))
    }

    pub fn read(&self, name: &str) -> Result<Box<dyn Read + '_>, Error> {
        match self {
            Self::Directory(d) => d.read(name),
            Self::S3(s) => s.read(name),
        }
        .map_err(|e| self.wrap_error(&e))
    }

    pub fn write(&self, name: &str) -> Result<Box<dyn Object + '_>, Error> {
        match self {
            Self::Directory(d) => d.write(name),
            Self::S3(s) => s.write(name),
        }
        .map_err(|e| self.wrap_error(&e))
    }

    /// A small object's content.
    pub fn get(&self, name: &str, max_bytes: u64) -> Result<Vec<u8>, Error> {
        let mut bytes = Vec::new();
        self.read(name)?.take(max_bytes).read_to_end(&mut bytes).map_err(|e| self.wrap_error(&e))?;
        Ok(bytes)
    }

    /// Writes a small object.
    pub fn put(&self, name: &str, bytes: &[u8]) -> Result<(), Error> {
        let mut object = self.write(name)?;
        object.write_all(bytes).and_then(|()| object.finish()).map_err(|e| self.wrap_error(&e))
    }

    /// Succeeds if the object does not exist.
    pub fn remove(&self, name: &str) -> Result<(), Error> {
        match self {
            Self::Directory(d) => d.remove(name),
            Self::S3(s) => s.remove(name),
        }
        .map_err(|e| self.wrap_error(&e))
    }

    /// Removes the partial data of an object that will never be finished. For S3, see [`Self::abort_stale_uploads`].
    pub fn remove_partial(&self, name: &str) {
        if let Self::Directory(d) = self {
            d.remove_partial(name);
        }
    }

    /// Aborts this host's old unfinished uploads.
    pub fn abort_stale_uploads(&self, host: &str, now_s: i64) {
        let outcome = match self {
            Self::Directory(_) => Ok(()),
            Self::S3(s) => s.abort_stale_uploads(&|name| is_written_by(host, name), now_s),
        };
        // Only warn: stale uploads cost money but lose no data, and not every access key may list them.
        if let Err(error) = outcome {
            tracing::warn!(%error, "cannot check for interrupted uploads");
        }
    }

    /// Whether the target is on this host's root or database disk, and would be lost with it.
    pub fn is_on_local_disk(&self) -> bool {
        match self {
            Self::Directory(d) => host_system::disk::is_on_root_or_database_disk(d.root()),
            Self::S3(_) => false,
        }
    }

    /// Why a directory target is currently unusable.
    pub fn unavailable_reason(&self) -> Option<Note> {
        match self {
            Self::Directory(d) => d.unavailable_reason(),
            Self::S3(_) => None,
        }
    }

    /// The directory of a directory target, if it exists and is usable.
    pub fn existing_directory(&self) -> Option<PathBuf> {
        match self {
            Self::Directory(d) => {
                Some(d.root().to_owned()).filter(|root| root.is_dir() && d.unavailable_reason().is_none())
            }
            Self::S3(_) => None,
        }
    }

    /// Converts an I/O error of the target into a note for the operator.
    pub fn wrap_error(&self, error: &std::io::Error) -> Error {
        let note = Note::new("backup-target-failed").with("target", self.to_string());
        Error::Noted(match self.unavailable_reason() {
            Some(absent) => note.with_note("error", &absent),
            None if error.kind() == std::io::ErrorKind::StorageFull => {
                Note::new("backup-place-full").with("directory", self.to_string())
            }
            None => note.with("error", error),
        })
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Directory(d) => d.fmt(f),
            Self::S3(s) => s.fmt(f),
        }
    }
}

fn is_written_by(host: &str, object: &str) -> bool {
    let is_snapshot = |instance| Snapshot::from_object_name(instance, object).is_some_and(|it| it.host == host);
    BackupName::from_object_name(object).is_some_and(|(backup, _)| backup.host == host)
        || Binlog::from_object_name(object).is_some_and(|log| log.host == host)
        || backup::files::parse_object_name(object).is_some_and(|(files, _)| files.host == host)
        || EtcdInstance::ALL.into_iter().any(is_snapshot)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_upload_belongs_only_to_the_host_that_started_it() {
        let snapshot = Snapshot { taken_s: 1_795_183_500, host: "node-1".to_owned(), cluster: "0a1b2c3d".to_owned() };
        for instance in EtcdInstance::ALL {
            assert!(is_written_by("node-1", &snapshot.object_name(instance)));
            assert!(!is_written_by("node", &snapshot.object_name(instance)));
        }
    }
}
