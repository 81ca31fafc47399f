//! Validation of the backup destination, schedule and retention.

use std::path::{Component, Path, PathBuf};

use super::hosts::CheckedHost;
use super::{Findings, names, paths, ssh};
use crate::backup::{Backup, BackupDestination, FilesBackup, Schedule, Snapshots};
use crate::suggest::nearest;
use crate::types::{HostName, Role};
use crate::yaml::At;
use crate::{codes, raw, reserved};

const DEFAULT_SCHEDULE: Schedule = Schedule::Daily { hour: 2, minute: 30 };
const DEFAULT_DAILY: u32 = 7;
const DEFAULT_WEEKLY: u32 = 4;
const DEFAULT_BINLOG_MINUTES: u32 = 5;
const DEFAULT_REGION: &str = "us-east-1";
/// Directories that would be lost with the data, that Quorate deletes, or that belong to the system.
const FORBIDDEN_DIRECTORIES: [&str; 10] =
    [reserved::DATABASE_DATA_DIR, "/var/lib/quorate", "/etc", "/usr", "/proc", "/sys", "/dev", "/run", "/boot", "/tmp"];

/// Additional forbidden directories on a control plane node.
fn kubernetes_directories() -> impl Iterator<Item = &'static str> {
    reserved::etcd_directories().chain([reserved::KUBELET_DATA_DIR, reserved::CONTAINERD_DATA_DIR])
}

pub(super) fn check(raw: &raw::Backup, hosts: &[CheckedHost<'_>], found: &mut Findings) -> Option<Backup> {
    let to = destination(&raw.to, (hosts, Role::Database), found);
    let schedule = schedule(raw.schedule.as_ref(), found);
    let (daily, weekly) = retention(raw.keep.as_ref(), found);
    let binlog_every = raw.binlog_every.as_ref().and_then(|at| found.number("binlogEvery", at, 1, 1440));
    let binlog_every = binlog_every.unwrap_or(DEFAULT_BINLOG_MINUTES);
    Some(Backup { files: vec![], to: to?, schedule: schedule?, daily, weekly, binlog_every })
}

pub(super) fn snapshots(raw: &raw::Snapshots, hosts: &[CheckedHost<'_>], found: &mut Findings) -> Option<Snapshots> {
    let (daily, weekly) = retention(raw.keep.as_ref(), found);
    Some(Snapshots { to: destination(&raw.to, (hosts, Role::Control), found)?, daily, weekly })
}

/// Backups of the shared files with their own destination. The caller selects the backup hosts.
pub(super) fn files(raw: &raw::FilesAlone, hosts: &[CheckedHost<'_>], found: &mut Findings) -> Option<FilesBackup> {
    let (to, schedule) = (destination(&raw.to, (hosts, Role::Control), found), schedule(raw.schedule.as_ref(), found));
    let (daily, weekly) = retention(raw.keep.as_ref(), found);
    Some(FilesBackup { to: to?, schedule: schedule?, daily, weekly, hosts: vec![] })
}

/// Backups of the shared files to the destination of the Kubernetes snapshots. The caller selects the backup hosts.
pub(super) fn files_with_snapshots(Snapshots { to, daily, weekly }: &Snapshots) -> FilesBackup {
    FilesBackup { to: to.clone(), schedule: DEFAULT_SCHEDULE, daily: *daily, weekly: *weekly, hosts: vec![] }
}

fn schedule(raw: Option<&At<String>>, found: &mut Findings) -> Option<Schedule> {
    let Some(at) = raw else { return Some(DEFAULT_SCHEDULE) };
    let schedule = Schedule::parse(&at.value);
    if schedule.is_none() {
        found.add(codes::BACKUP_SCHEDULE.at(at.span).arg("schedule", &at.value));
    }
    schedule
}

/// The number of daily and weekly backups to keep.
fn retention(raw: Option<&raw::Keep>, found: &mut Findings) -> (u32, u32) {
    let mut number = |key, at: Option<&At<i64>>, max| found.number(key, at?, 0, max);
    let daily = number("daily", raw.and_then(|keep| keep.daily.as_ref()), 366);
    (
        daily.unwrap_or(DEFAULT_DAILY),
        number("weekly", raw.and_then(|keep| keep.weekly.as_ref()), 520).unwrap_or(DEFAULT_WEEKLY),
    )
}

/// All hosts, and the role that a backup host must have.
type BackupHosts<'h, 'a> = (&'h [CheckedHost<'a>], Role);

fn destination(
    at: &At<raw::BackupTo>,
    backup_hosts: BackupHosts<'_, '_>,
    found: &mut Findings,
) -> Option<BackupDestination> {
    match (&at.value.directory, &at.value.s3) {
        (Some(directory), None) => self::directory(directory, backup_hosts, found),
        (None, Some(s3)) => self::s3(s3, found),
        (directory, _) => {
            let count = if directory.is_some() { "2" } else { "0" };
            found.add(codes::BACKUP_TARGET.at(at.span).arg("count", count));
            None
        }
    }
}

fn directory(
    raw: &raw::BackupDirectory,
    (hosts, role): BackupHosts<'_, '_>,
    found: &mut Findings,
) -> Option<BackupDestination> {
    let path = Path::new(&raw.path.value);
    let is_normalized =
        path.components().skip(1).all(|c| matches!(c, Component::Normal(_))) && path.components().count() > 1;
    let is_valid = path.is_absolute()
        && is_normalized
        && !raw.path.value.chars().any(char::is_control)
        && !FORBIDDEN_DIRECTORIES
            .into_iter()
            .chain(kubernetes_directories().filter(|_| role == Role::Control))
            .any(|d| path.starts_with(d));
    let syntax_problem = paths::syntax_problem(&raw.path.value, &raw.path);
    let is_valid = is_valid && syntax_problem.is_none();
    if let Some(syntax_problem) = syntax_problem {
        found.add(syntax_problem);
    } else if !is_valid {
        found.add(codes::BACKUP_PATH.at(raw.path.span).arg("path", &raw.path.value));
    }
    if hosts.iter().any(|h| h.has_invalid_roles) {
        return None;
    }
    let members: Vec<&str> = hosts.iter().filter(|h| h.roles.contains(&role)).map(|h| h.name()).collect();
    let host = match &raw.host {
        Some(at) if !members.contains(&at.value.as_str()) => {
            let code = if role == Role::Database { codes::BACKUP_HOST } else { codes::SNAPSHOTS_HOST };
            let finding = code.at(at.span).arg("name", &at.value);
            let nearest = nearest(&at.value, members.iter().copied()).unwrap_or("none");
            found.add(finding.arg("nearest", nearest).arg("expected", members.join(", ")));
            return None;
        }
        Some(at) => at.value.clone(),
        // If no host has the role, another check reports it.
        None => (*members.last()?).to_owned(),
    };
    is_valid.then(|| BackupDestination::Directory { host: HostName(host), path: PathBuf::from(&raw.path.value) })
}

fn s3(raw: &raw::BackupS3, found: &mut Findings) -> Option<BackupDestination> {
    let endpoint = raw.endpoint.value.trim_end_matches('/');
    let server = endpoint.strip_prefix("https://").or_else(|| endpoint.strip_prefix("http://"));
    if !server.is_some_and(is_host_with_optional_port) {
        found.add(codes::BACKUP_ENDPOINT.at(raw.endpoint.span).arg("endpoint", &raw.endpoint.value));
    }
    // The S3 bucket naming rules, without the exceptions for legacy buckets.
    let bucket = &raw.bucket.value;
    if !(3..=63).contains(&bucket.len()) || !names::is_dns_name(bucket) {
        found.add(codes::BACKUP_BUCKET.at(raw.bucket.span).arg("bucket", bucket));
    }
    let prefix = raw.prefix.as_ref().map(|p| p.value.trim_matches('/').to_owned()).unwrap_or_default();
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_./".contains(c);
    if let Some(at) = raw.prefix.as_ref().filter(|_| !prefix.chars().all(is_allowed)) {
        found.add(codes::BACKUP_PREFIX.at(at.span).arg("prefix", &at.value));
    }
    Some(BackupDestination::S3 {
        endpoint: endpoint.to_owned(),
        bucket: bucket.clone(),
        prefix,
        region: raw.region.as_ref().map_or_else(|| DEFAULT_REGION.to_owned(), |r| r.value.clone()),
        proxy: super::http_proxy::check("backup.to.s3.proxy", raw.proxy.as_ref(), found),
        access_key_from: ssh::password_source(&raw.access_key_from, found)?,
        secret_key_from: ssh::password_source(&raw.secret_key_from, found)?,
    })
}

/// Whether the text is a DNS name or an address, with an optional port.
fn is_host_with_optional_port(text: &str) -> bool {
    let (name, port) = match text.rsplit_once(':') {
        Some((name, port)) if !port.contains(']') => (name, Some(port)),
        _ => (text, None),
    };
    let address = name.trim_start_matches('[').trim_end_matches(']').parse::<std::net::IpAddr>().is_ok();
    (address || names::is_dns_name(name)) && port.is_none_or(|p| p.parse::<u16>().is_ok_and(|p| p > 0))
}
