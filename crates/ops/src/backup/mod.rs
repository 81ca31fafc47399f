//! Creates, lists, searches and restores backups of the database and of the shared storage.

mod client;
pub mod files;
mod galera_restore;
mod promotion;
mod restore;
mod search;
mod selection;

use runner::actions::backup::HostPurpose;
use serde::Serialize;
use wire::Note;
use wire::backup::{BackupReply, BackupRequest, ListedBackup};

pub use self::client::Listing;
pub(crate) use self::client::{BackupClient, unexpected_reply};
pub(crate) use self::restore::RestoreSource;
pub use self::restore::{
    RestoreOptions, describe_recovery_target, parse_recovery_target, restore, restore_stopping, services_stay_stopped,
};
pub use self::search::{SearchOptions, search};
pub use self::selection::LoadSelection;
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::frontend::Event;
use crate::preview::Level;
use crate::session::Session;

#[derive(Clone, Copy, Debug, Default)]
pub struct BackupOptions {
    /// Skip the test restore. An unverified backup does not count as a recent backup.
    pub no_verify: bool,
    /// Take an etcd snapshot too, even if none is due.
    pub etcd: bool,
}

#[derive(Debug, Serialize)]
pub struct BackupResult {
    pub backup: ListedBackup,
    /// Backups that retention has deleted.
    pub removed: Vec<String>,
}

pub async fn take(session: &Session, file: &ClusterFile, options: BackupOptions) -> Result<BackupResult, Failure> {
    let mut client = BackupClient::for_database(session, file).await?;
    let identity = if options.no_verify { None } else { Some(client.key().await?) };
    session.check_cancelled()?;
    let taken = client.request(HostPurpose::Copying, BackupRequest::Take { identity, etcd: options.etcd }).await;
    let (host, reply) = taken.map_err(|failure| failure.on_disconnect(Note::new("backup-cut-off")))?;
    let BackupReply::Taken { backup, removed, own_disk } = reply else { return Err(unexpected_reply(&host)) };
    client.warn_of_shared_disk(own_disk, &host);
    session.emit(Event::DatabaseBackedUp { backup: &backup, removed: &removed });
    if backup.record.without_primary {
        session.report(Level::Warning, Note::new("backup-without-primary").with("host", host));
    }
    if backup.verified.is_none() {
        session.report(Level::Progress, Note::new("backup-unverified").with("backup", &backup.record.name));
    }
    Ok(BackupResult { backup, removed })
}

pub async fn list(session: &Session, file: &ClusterFile) -> Result<Listing, Failure> {
    BackupClient::for_database(session, file).await?.list().await
}

/// Stores etcd snapshots at the backup target, even if none is due.
pub async fn take_snapshots(session: &Session, file: &ClusterFile) -> Result<(), Failure> {
    request_snapshots(session, file).await?;
    session.report(Level::Info, Note::new("snapshot-taken"));
    Ok(())
}

pub(crate) async fn request_snapshots(session: &Session, file: &ClusterFile) -> Result<(), Failure> {
    BackupClient::for_snapshots(session, file)
        .await?
        .request(HostPurpose::Snapshots, BackupRequest::TakeSnapshots)
        .await
        .map(drop)
}

/// Backs up the database and every etcd for which the file configures backups.
pub(crate) async fn back_up_database_and_etcd(session: &Session, file: &ClusterFile) -> Result<(), Failure> {
    let by_control_plane = !components::backup_control_plane_nodes(&file.cluster).is_empty();
    if by_control_plane {
        take_snapshots(session, file).await?;
    }
    if file.cluster.database.as_ref().is_some_and(|database| database.backup.is_some()) {
        session.check_cancelled()?;
        take(session, file, BackupOptions { no_verify: false, etcd: !by_control_plane }).await?;
    }
    Ok(())
}

/// Fails unless the file configures database backups.
pub fn require_configured(cluster: &model::Cluster) -> Result<(), Failure> {
    runner::actions::backup::backup_hosts(cluster)
        .map(drop)
        .map_err(|error| Failure::input(Failure::from(error).reason))
}
