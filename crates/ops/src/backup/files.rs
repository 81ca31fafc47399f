//! Backups of the shared storage.

use std::path::{Component, Path, PathBuf};

use model::{HostName, Storage};
use runner::actions::backup::HostPurpose;
use serde::Serialize;
use wire::Note;
use wire::backup::{BackupReply, BackupRequest, ListedFiles};

use super::client::{BackupClient, not_configured, unexpected_reply};
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::frontend::Event;
use crate::preview::{Level, Preview, Question};
use crate::session::Session;

#[derive(Clone, Debug)]
pub struct RestoreOptions {
    /// A backup's name, or `latest`.
    pub backup: String,
    /// Files or directories; empty for everything.
    pub paths: Vec<String>,
    /// The new directory in the root of the storage; defaults to `restored-BACKUP`.
    pub directory: Option<String>,
    /// A file with the backup key, if neither the cluster nor this machine has it.
    pub key_file: Option<PathBuf>,
}

#[derive(Debug, Serialize)]
pub struct Restored {
    pub backup: String,
    pub host: HostName,
    pub path: PathBuf,
    /// The number of files that the backup lacks; [`wire::backup::MISSED_PATHS_FILE`] in `path` lists them.
    pub missed: u64,
}

#[derive(Debug, Serialize)]
pub struct Verified {
    pub backup: String,
    /// Files, directories and links.
    pub entries: u64,
    /// Before compression.
    pub bytes: u64,
}

/// Creates and verifies a backup.
pub async fn take(session: &Session, file: &ClusterFile) -> Result<Vec<ListedFiles>, Failure> {
    let mut client = BackupClient::for_files(session, file).await?;
    let identity = client.key().await?;
    let backups = request_listing(&mut client, BackupRequest::TakeFiles { identity }).await?;
    session.emit(Event::FilesBackedUp(&backups));
    Ok(backups)
}

pub async fn list(session: &Session, file: &ClusterFile) -> Result<Vec<ListedFiles>, Failure> {
    request_listing(&mut BackupClient::for_files(session, file).await?, BackupRequest::ListFiles).await
}

/// Decrypts and reads the whole backup `name`, or `latest`. Nothing is written.
pub async fn verify(
    session: &Session,
    file: &ClusterFile,
    name: &str,
    key_file: Option<&Path>,
) -> Result<Verified, Failure> {
    let mut client = BackupClient::for_files(session, file).await?;
    let (identity, backup) = (client.keys(key_file).await?, resolve_name(&mut client, name).await?);
    match client.request(HostPurpose::Files, BackupRequest::VerifyFiles { backup: backup.clone(), identity }).await? {
        (_, BackupReply::FilesVerified { entries, bytes }) => Ok(Verified { backup, entries, bytes }),
        (host, _) => Err(unexpected_reply(&host)),
    }
}

/// Restores a backup into a new directory. No existing file is changed.
pub async fn restore(session: &Session, file: &ClusterFile, options: &RestoreOptions) -> Result<Restored, Failure> {
    runner::actions::backup::file_backup_hosts(&file.cluster).map_err(not_configured)?;
    let mounts: Vec<_> =
        file.cluster.storage.iter().flat_map(Storage::mounts).map(|mount| mount.path.as_str()).collect();
    let relative = |typed: &String| {
        relative_to_storage(typed, &mounts).ok_or_else(|| Note::new("files-bad-path").with("path", typed))
    };
    let paths = options.paths.iter().map(relative).collect::<Result<_, _>>().map_err(Failure::input)?;
    if let Some(name) =
        options.directory.as_ref().filter(|name| name.contains('/') || relative_to_storage(name, &[]).is_none())
    {
        return Err(Failure::input(Note::new("files-bad-name").with("name", name)));
    }
    let mut client = BackupClient::for_files(session, file).await?;
    let identity = client.keys(options.key_file.as_deref()).await?;
    let backup = resolve_name(&mut client, &options.backup).await?;
    let directory = options.directory.clone().unwrap_or_else(|| format!("restored-{backup}"));
    let note = Note::new("files-restore-preview").with("backup", &backup).with("directory", &directory);
    session.confirm(&Preview::of(Level::Info, note), Question::Proceed, Note::new("files-restore-declined")).await?;
    let request = BackupRequest::RestoreFiles { backup: backup.clone(), identity, paths, under: directory };
    match client.request(HostPurpose::Files, request).await? {
        (host, BackupReply::FilesRestored { path, missed }) => Ok(Restored { backup, host, path, missed }),
        (host, _) => Err(unexpected_reply(&host)),
    }
}

/// Resolves `latest`. The host reports an unknown name.
async fn resolve_name(client: &mut BackupClient<'_>, name: &str) -> Result<String, Failure> {
    if name != "latest" {
        return Ok(name.to_owned());
    }
    let all = request_listing(client, BackupRequest::ListFiles).await?;
    let latest = all.iter().max_by_key(|it| (!it.of_another, it.failed.is_none(), it.begun_s));
    // After a total loss, the latest backup belongs to the new, empty cluster.
    if let Some(other) = all.iter().rfind(|it| it.of_another).filter(|_| latest.is_some_and(|it| !it.of_another)) {
        client.session.report(Level::Warning, Note::new("files-of-another").with("name", &other.name));
    }
    Ok(latest.map_or(name, |latest| &latest.name).to_owned())
}

pub(crate) async fn request_listing(
    client: &mut BackupClient<'_>,
    request: BackupRequest,
) -> Result<Vec<ListedFiles>, Failure> {
    let result = client.request(HostPurpose::Files, request).await;
    let (host, reply) = result.map_err(|failure| failure.on_disconnect(Note::new("backup-cut-off")))?;
    let BackupReply::Files { backups, own_disk } = reply else { return Err(unexpected_reply(&host)) };
    client.warn_of_shared_disk(own_disk, &host);
    Ok(backups)
}

/// Converts a path to one that is relative to the storage root. It may start with the path of a mount.
fn relative_to_storage(typed: &str, mounts: &[&str]) -> Option<String> {
    let path = mounts.iter().find_map(|mount| Path::new(typed).strip_prefix(mount).ok()).unwrap_or(Path::new(typed));
    let names = path.components().filter(|part| *part != Component::CurDir).map(|part| match part {
        Component::Normal(name) => name.to_str(),
        _ => None,
    });
    Some(names.collect::<Option<Vec<_>>>()?.join("/")).filter(|path| !path.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn restore_paths_outside_the_storage_are_refused() {
        for typed in ["app/上传", "./app//上传/", "/grdata/app/上传"] {
            assert_eq!(relative_to_storage(typed, &["/grdata"]).as_deref(), Some("app/上传"));
        }
        for typed in ["", ".", "/grdata", "/etc/passwd", "a/../../b", "/grdata2/a"] {
            assert_eq!(relative_to_storage(typed, &["/grdata"]), None, "{typed}");
        }
    }
}
