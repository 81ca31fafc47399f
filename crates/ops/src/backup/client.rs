//! Requests to the hosts that create, list and restore backups.

use std::path::Path;

use model::HostName;
use runner::Fleet;
use runner::actions::backup::{HostPurpose, host_for};
use runner::connection::link::Link;
use runner::credentials::keyring;
use secret::Secret;
use serde::Serialize;
use wire::Note;
use wire::backup::{BackupReply, BackupRequest, BinlogSpan, ListedBackup, ListedFiles, ListedSnapshot};

use crate::cluster_file::ClusterFile;
use crate::failure::{Failure, Kind};
use crate::files;
use crate::frontend::{Event, Phase};
use crate::session::Session;

/// The content of the backup target, oldest first.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Listing {
    pub backups: Vec<ListedBackup>,
    /// The binary log ranges that follow the backups.
    pub binlogs: Vec<BinlogSpan>,
    pub snapshots: Vec<ListedSnapshot>,
    pub kubernetes_snapshots: Vec<ListedSnapshot>,
    /// Backups of the shared storage. Other hosts may list them, so only [`crate::watch::Hosts::backups`] adds them.
    #[serde(skip)]
    pub files: Vec<ListedFiles>,
}

pub(crate) struct BackupClient<'a> {
    pub session: &'a Session,
    pub file: &'a ClusterFile,
    pub fleet: Fleet,
}

impl<'a> BackupClient<'a> {
    /// Fails before connecting unless the file configures database backups.
    pub async fn for_database(session: &'a Session, file: &'a ClusterFile) -> Result<Self, Failure> {
        runner::actions::backup::backup_hosts(&file.cluster).map_err(not_configured)?;
        Self::for_snapshots(session, file).await
    }

    /// Fails before connecting unless the file configures any backups, even only etcd snapshots.
    pub async fn for_snapshots(session: &'a Session, file: &'a ClusterFile) -> Result<Self, Failure> {
        runner::actions::backup::hosts_with_backup_access(&file.cluster).map_err(not_configured)?;
        Ok(Self { session, file, fleet: session.connect(file).await? })
    }

    /// Fails before connecting unless the file configures backups of the shared storage.
    pub async fn for_files(session: &'a Session, file: &'a ClusterFile) -> Result<Self, Failure> {
        runner::actions::backup::file_backup_hosts(&file.cluster).map_err(not_configured)?;
        Ok(Self { session, file, fleet: session.connect(file).await? })
    }

    /// The cluster's backup key, from the control hosts.
    pub async fn key(&mut self) -> Result<Secret, Failure> {
        let secrets = runner::observe::health::stored_secrets(&mut self.fleet).await?;
        secrets.backup.map(|backup| backup.identity).ok_or_else(|| Note::new("backup-no-key").into())
    }

    /// Every key that may decrypt a backup, one per line: those in `key_file`, the cluster's, and those that this
    /// machine kept from earlier clusters of the same name. The host selects the matching one.
    pub async fn keys(&mut self, key_file: Option<&Path>) -> Result<Secret, Failure> {
        let mut keys = Vec::from_iter(key_file.map(read_key).transpose()?);
        let kept = keyring::backup_keys(&self.file.directory);
        match self.key().await {
            Ok(key) => keys.push(key),
            Err(failure) if keys.is_empty() && kept.is_empty() => return Err(failure),
            Err(_) => {}
        }
        keys.extend(kept);
        Ok(Secret::new(keys.iter().map(Secret::expose).collect::<Vec<_>>().join("\n")))
    }

    pub async fn host_for(&mut self, purpose: HostPurpose) -> Result<Link, runner::Error> {
        host_for(&self.file.cluster, &mut self.fleet, purpose).await
    }

    /// Sends a request to a suitable host, and reports its progress.
    pub async fn request(
        &mut self,
        purpose: HostPurpose,
        request: BackupRequest,
    ) -> Result<(HostName, BackupReply), Failure> {
        let link = self.host_for(purpose).await?;
        self.request_on(link, request).await
    }

    /// Like [`Self::request`], on a given host.
    pub async fn request_on(&self, link: Link, request: BackupRequest) -> Result<(HostName, BackupReply), Failure> {
        let session = self.session;
        let phase = match request {
            BackupRequest::List
            | BackupRequest::ListFiles
            | BackupRequest::ListSchemas
            | BackupRequest::ListSets
            | BackupRequest::Search { .. } => Phase::ListBackups,
            _ => Phase::Backup { host: link.host.clone() },
        };
        let progress =
            |stage: &str, bytes, total| session.emit(Event::BackupProgress { host: &link.host, stage, bytes, total });
        let reply =
            session.phase(phase, runner::actions::backup::request_with_progress(&link, request, progress)).await?;
        Ok((link.host, reply))
    }

    pub async fn list(&mut self) -> Result<Listing, Failure> {
        let (host, reply) = self.request(HostPurpose::Reading, BackupRequest::List).await?;
        let BackupReply::Listed { backups, binlogs, snapshots, of_kubernetes, own_disk } = reply else {
            return Err(unexpected_reply(&host));
        };
        self.warn_of_shared_disk(own_disk, &host);
        Ok(Listing { backups, binlogs, snapshots, kubernetes_snapshots: of_kubernetes, files: vec![] })
    }

    /// Warns if the backups are on the same disk as the data, because they would be lost with it.
    pub fn warn_of_shared_disk(&self, shared: bool, host: &HostName) {
        if shared {
            self.session.warn_once(Note::new("backup-own-disk").with("host", host));
        }
    }
}

fn read_key(path: &Path) -> Result<Secret, Failure> {
    let keys = Secret::new(files::read_key(path)?);
    backup::encryption::recipient(&keys).map_err(|_| Failure::input(Note::new("backup-identity")))?;
    Ok(keys)
}

pub(crate) fn unexpected_reply(host: &HostName) -> Failure {
    Note::new("host-answer").with("host", host).into()
}

pub(super) fn not_configured(error: runner::Error) -> Failure {
    Failure { kind: Kind::Input, ..error.into() }
}
