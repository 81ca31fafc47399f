//! Backups of the shared files. A cluster has one backup destination, and a host that reaches it must mount the
//! storage.

use super::hosts::CheckedHost;
use super::{Findings, backup};
use crate::backup::{Backup, BackupDestination, FilesBackup, Snapshots};
use crate::problem::Span;
use crate::storage::Storage;
use crate::types::{HostName, Role};
use crate::yaml::At;
use crate::{codes, raw};

pub(super) struct OtherBackups<'a> {
    pub database: Option<&'a mut Backup>,
    pub kubernetes: Option<&'a Snapshots>,
}

/// Returns the settings of separate file backups. If the files share the database's backup settings, this stores the
/// backup hosts there instead and returns `None`.
pub(super) fn check(
    at: &At<raw::FilesBackup>,
    (storage, hosts): (&Storage, &[CheckedHost<'_>]),
    others: OtherBackups<'_>,
    found: &mut Findings,
) -> Option<FilesBackup> {
    // An earlier problem may be the reason why no host qualifies.
    if !found.problems.is_empty() {
        return None;
    }
    let backup_hosts =
        |to: &BackupDestination, role, found: &mut Findings| backup_hosts((to, role), (storage, hosts), at.span, found);
    let refuse = |why: &str, found: &mut Findings| {
        found.add(codes::FILES_BACKUP_PLACE.at(Span { len: 0, ..at.span }).arg("other", why));
        None
    };
    let separate = match (&at.value, others.database, others.kubernetes) {
        (raw::FilesBackup::Beside(false), ..) => None,
        (raw::FilesBackup::Beside(true), Some(database), _) => {
            database.files = backup_hosts(&database.to, Role::Database, found);
            None
        }
        (raw::FilesBackup::Beside(true), None, Some(snapshots)) => Some(backup::files_with_snapshots(snapshots)),
        (raw::FilesBackup::Beside(true), None, None) => refuse("none", found),
        (raw::FilesBackup::Alone(_), Some(_), _) => refuse("database", found),
        (raw::FilesBackup::Alone(_), None, Some(_)) => refuse("platform", found),
        (raw::FilesBackup::Alone(raw), None, None) => backup::files(raw, hosts, found),
    }?;
    // Inside the shared storage, each backup would contain all earlier ones, or be lost with a replica of the data.
    if let BackupDestination::Directory { host, path } = &separate.to
        && storage.mount_on(host).into_iter().chain(storage.directory()).any(|files| path.starts_with(files))
    {
        found.add(codes::BACKUP_PATH.at(Span { len: 0, ..at.span }).arg("path", path.display()));
    }
    Some(FilesBackup { hosts: backup_hosts(&separate.to, Role::Control, found), ..separate })
}

/// The hosts that reach the destination and mount the storage.
fn backup_hosts(
    (to, role): (&BackupDestination, Role),
    (storage, hosts): (&Storage, &[CheckedHost<'_>]),
    span: Span,
    found: &mut Findings,
) -> Vec<HostName> {
    let has_access = |host: &&CheckedHost<'_>| match to {
        BackupDestination::Directory { host: only, .. } => only.as_str() == host.name(),
        BackupDestination::S3 { .. } => host.roles.contains(&role),
    };
    let mut with_access: Vec<_> = hosts.iter().filter(has_access).collect();
    // Prefer control hosts: only they have the key that is needed to verify a backup.
    with_access.sort_by_key(|host| !host.roles.contains(&Role::Control));
    let with_access: Vec<_> = with_access.into_iter().map(CheckedHost::name).collect();
    let backup_hosts: Vec<_> =
        with_access.iter().map(|name| HostName::from(*name)).filter(|host| storage.mount_on(host).is_some()).collect();
    if backup_hosts.is_empty() {
        found.add(codes::BACKUP_UNMOUNTED.at(span).arg("hosts", with_access.join(", ")));
    }
    backup_hosts
}
