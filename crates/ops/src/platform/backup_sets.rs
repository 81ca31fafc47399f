//! Takes and lists the platform's backup sets: an etcd snapshot with matching database and file backups.
//!
//! The platform keeps running, so the parts are taken at different times. Their order follows the references: etcd
//! refers to schemas, accounts and volumes, and rows refer to files. Each part is older than those that it refers to.

use runner::actions::backup::HostPurpose;
use wire::Note;
use wire::backup::{BackupReply, BackupRequest, BackupSet, ListedSnapshot, SchemaUsers, SetDatabase, SetReason};

use super::backup_scope::{self, BackupScope};
use crate::backup::{BackupClient, files, unexpected_reply};
use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::preview::Level;
use crate::session::{Session, boxed};

/// Takes a set now. The run lock keeps a release from starting meanwhile.
pub async fn take(session: &Session, file: &ClusterFile) -> Result<BackupSet, Failure> {
    super::require_managed(&file.cluster)?;
    BackupScope::of(&file.cluster).map_err(incomplete_set_error)?;
    let fleet = session.connect(file).await?;
    session.exclusively(&file.cluster, fleet, "platform-backup", take_for(session, file, SetReason::Manual)).await
}

/// Oldest first.
pub async fn list(session: &Session, file: &ClusterFile) -> Result<Vec<BackupSet>, Failure> {
    list_sets(&mut BackupClient::for_snapshots(session, file).await?).await
}

pub(super) async fn list_sets(client: &mut BackupClient<'_>) -> Result<Vec<BackupSet>, Failure> {
    match client.request(HostPurpose::Reading, BackupRequest::ListSets).await? {
        (_, BackupReply::Sets(sets)) => Ok(sets),
        (host, _) => Err(unexpected_reply(&host)),
    }
}

pub(super) async fn live_schemas(client: &mut BackupClient<'_>) -> Result<SchemaUsers, Failure> {
    match client.request(HostPurpose::Copying, BackupRequest::ListSchemas).await? {
        (_, BackupReply::Schemas(schemas)) => Ok(schemas),
        (host, _) => Err(unexpected_reply(&host)),
    }
}

fn incomplete_set_error(why: Note) -> Failure {
    Failure::input(Note::new("platform-set-lacks").with_note("why", &why))
}

/// Takes a set. The caller holds the run lock. The hosts back up according to the applied file, which may not be `file`
/// yet.
pub(crate) async fn take_for(session: &Session, file: &ClusterFile, reason: SetReason) -> Result<BackupSet, Failure> {
    let profile = super::require_managed(&file.cluster)?.0.profile();
    let (applied, mut fleet) = boxed(|| session.connect_applied_quietly(file, RequiredHosts::AllHosts)).await?;
    let parts = BackupScope::of(&applied.cluster).map_err(incomplete_set_error)?;
    let installed = super::release_state(&file.cluster, &fleet).await?;
    super::require_idle(&installed)?;
    let version = installed.version.ok_or_else(|| Failure::input(Note::new("platform-set-not-installed")))?;
    let credentials = backup_scope::credentials_digest(
        &applied.cluster,
        &runner::observe::health::stored_secrets(&mut fleet).await?.passwords,
    );
    let client = &mut BackupClient { session, file: &applied, fleet };

    session.report(Level::Progress, Note::new("platform-set-taking").with_note("parts", &parts.note()));
    let snapshot = take_snapshot(client).await?;
    let database = if parts.database { Some(take_database(client).await?) } else { None };
    let files = if parts.files { Some(take_files(client).await?) } else { None };
    let set = BackupSet {
        name: backup::format_timestamp(snapshot.taken_s),
        taken_s: snapshot.taken_s,
        platform: profile.id.to_owned(),
        version,
        complete: installed.complete,
        reason,
        snapshot: snapshot.name,
        database,
        files,
        credentials,
        of_another: false,
    };
    client.request(HostPurpose::Snapshots, BackupRequest::StoreSet(set.clone())).await?;
    let note = Note::new("platform-set-taken").with("set", &set.name).with("title", profile.title);
    session.report(Level::Info, note.with("version", &set.version));
    Ok(set)
}

async fn own_snapshots(client: &mut BackupClient<'_>) -> Result<Vec<ListedSnapshot>, Failure> {
    let listing = client.list().await?;
    let all = if client.file.cluster.shares_etcd() { listing.snapshots } else { listing.kubernetes_snapshots };
    Ok(all.into_iter().filter(|snapshot| !snapshot.of_another).collect())
}

async fn take_snapshot(client: &mut BackupClient<'_>) -> Result<ListedSnapshot, Failure> {
    let before = own_snapshots(client).await?;
    client.session.check_cancelled()?;
    let (host, _) = client.request(HostPurpose::Snapshots, BackupRequest::TakeSnapshots).await?;
    // Accept only this host's snapshot, because a scheduled snapshot of another host may lack the CAs.
    let is_new = |it: &ListedSnapshot| !before.contains(it) && it.name.ends_with(&format!("Z-{host}"));
    own_snapshots(client).await?.into_iter().rfind(is_new).ok_or_else(|| unexpected_reply(&host))
}

async fn take_database(client: &mut BackupClient<'_>) -> Result<SetDatabase, Failure> {
    let (identity, schemas) = (Some(client.key().await?), live_schemas(client).await?);
    client.session.check_cancelled()?;
    let (host, reply) = client.request(HostPurpose::Copying, BackupRequest::Take { identity, etcd: false }).await?;
    let BackupReply::Taken { backup, .. } = reply else { return Err(unexpected_reply(&host)) };
    if backup.record.without_primary || backup.record.diverged {
        return Err(Note::new("platform-set-database-stale").with("host", host).into());
    }
    Ok(backup_scope::platform_part_of_backup(&client.file.cluster, backup.record.name, schemas))
}

async fn take_files(client: &mut BackupClient<'_>) -> Result<String, Failure> {
    let identity = client.key().await?;
    client.session.check_cancelled()?;
    let Some(backup) = files::request_listing(client, BackupRequest::TakeFiles { identity }).await?.pop() else {
        return Err(unexpected_reply(&client.host_for(HostPurpose::Files).await?.host));
    };
    warn_of_missed_files(client.session, &backup.name, backup.verified.map_or(0, |verified| verified.missed));
    Ok(backup.name)
}

pub(super) fn warn_of_missed_files(session: &Session, backup: &str, missed: u64) {
    if missed > 0 {
        session.report(Level::Warning, Note::new("platform-set-missed").with("backup", backup).with("count", missed));
    }
}
