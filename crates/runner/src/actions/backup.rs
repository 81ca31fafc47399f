//! Backup operations that an operator requests: selects the host, sends the request and follows its progress.

use std::collections::BTreeMap;
use std::time::Duration;

use ::backup::{BackupCandidate, select_host};
use model::{Cluster, HostName};
use wire::backup::{BackupReply, BackupRequest};
use wire::{Note, code};

use crate::Error;
use crate::connection::call;
use crate::connection::fleet::{Fleet, comma_separated};
use crate::connection::link::Link;

/// The timeout for requests that only read state.
const QUERY_TIMEOUT: Duration = Duration::from_secs(60);
/// The timeout for work on a whole database.
const WORK_TIMEOUT: Duration = Duration::from_secs(24 * 3600);
const PROGRESS_INTERVAL: Duration = Duration::from_millis(500);

/// The hosts that can create, list and restore this cluster's backups, in order of preference.
pub fn backup_hosts(cluster: &Cluster) -> Result<Vec<HostName>, Error> {
    let hosts = components::by_id("backup").map(|c| c.hosts(cluster)).unwrap_or_default();
    if hosts.is_empty() {
        return Err(Note::new("backup-not-asked-for").into());
    }
    Ok(hosts.into_iter().map(|h| h.name.clone()).collect())
}

/// The hosts that can read the backup target, which may hold only etcd snapshots.
pub fn hosts_with_backup_access(cluster: &Cluster) -> Result<Vec<HostName>, Error> {
    let hosts: Vec<_> = components::backup_access_hosts(cluster).into_iter().map(|host| host.name.clone()).collect();
    if hosts.is_empty() { Err(components::backups_unavailable_error(cluster).into()) } else { Ok(hosts) }
}

/// The hosts that can back up the shared files.
pub fn file_backup_hosts(cluster: &Cluster) -> Result<&[HostName], Error> {
    Some(cluster.files_backup_hosts())
        .filter(|hosts| !hosts.is_empty())
        .ok_or_else(|| Note::new("files-not-asked-for").into())
}

/// The kind of work for which [`host_for`] selects a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostPurpose {
    /// Any reachable backup host.
    Reading,
    /// A host that has the data, preferably not the one that clients write to.
    Copying,
    /// The host that clients write to. If it cannot reach the backups, another host that replicates writes to it.
    Writing,
    /// A host that has the shared files.
    Files,
    /// A Kubernetes control plane node, if those nodes take etcd snapshots.
    Snapshots,
}

/// Selects a connected host for this purpose.
pub async fn host_for(cluster: &Cluster, fleet: &mut Fleet, purpose: HostPurpose) -> Result<Link, Error> {
    if purpose == HostPurpose::Files {
        let candidates = file_backup_hosts(cluster)?;
        let hosts = comma_separated(candidates.iter());
        let reached = candidates.iter().find_map(|host| fleet.links.get(host));
        return reached
            .cloned()
            .ok_or_else(|| fleet.add_connection_errors(Note::new("files-hosts-down").with("hosts", hosts)).into());
    }
    let control_plane_nodes = components::backup_control_plane_nodes(cluster);
    let candidates = match purpose {
        HostPurpose::Reading => hosts_with_backup_access(cluster)?,
        HostPurpose::Snapshots if !control_plane_nodes.is_empty() => {
            control_plane_nodes.iter().map(|host| host.name.clone()).collect()
        }
        _ => backup_hosts(cluster)?,
    };
    let no_host_error = |fleet: &Fleet| Error::from(no_backup_host_error(cluster, &candidates, fleet));
    if matches!(purpose, HostPurpose::Reading | HostPurpose::Snapshots) {
        return candidates.iter().find_map(|m| fleet.links.get(m)).cloned().ok_or_else(|| no_host_error(fleet));
    }
    let answers = fleet.call_all(QUERY_TIMEOUT, |h| candidates.contains(h).then(call::backup_candidate)).await;
    let mut states = BTreeMap::new();
    for (host, answer) in answers {
        match answer {
            Ok(candidate) => {
                states.insert(host.to_string(), candidate);
            }
            // For example, backups are not deployed there yet, or a file is damaged. Unlike a disconnect, this is
            // reported.
            Err(note) if !note.is_disconnect() => return Err(note.into()),
            _ => {}
        }
    }
    let names: Vec<String> = candidates.iter().map(ToString::to_string).collect();
    let selected = select_host(&names, &states);
    let is_multi_primary = cluster.database.as_ref().is_some_and(|d| d.mode.is_multi_primary());
    let chosen = match purpose {
        HostPurpose::Writing => {
            writable_host(&names, &states).or_else(|| selected.clone().filter(|_| is_multi_primary))
        }
        _ => selected.clone(),
    };
    match (chosen.and_then(|c| fleet.links.get(&HostName(c))), selected) {
        (Some(link), _) => Ok(link.clone()),
        // A replica accepts no writes, and the primary cannot read the backups.
        (None, Some(host)) if purpose == HostPurpose::Writing => {
            Err(Note::new(code::BACKUP_LOAD_ELSEWHERE).with("host", host).into())
        }
        _ => Err(no_host_error(fleet)),
    }
}

/// The error when no backup host is usable: either all are down, or the reachable ones do not serve.
fn no_backup_host_error(cluster: &Cluster, candidates: &[HostName], fleet: &Fleet) -> Note {
    let down: Vec<_> = candidates.iter().filter_map(|m| Some((m, fleet.absent.get(m)?))).collect();
    let Some((_, error)) = down.first().filter(|_| down.len() == candidates.len()) else {
        let not_serving = comma_separated(candidates.iter().filter(|m| !fleet.absent.contains_key(*m)));
        return Note::new("backup-none-serves").with("hosts", not_serving);
    };
    let hosts = comma_separated(down.iter().map(|(h, _)| *h));
    components::backup_hosts_unreachable_error(cluster, &hosts).with_note("error", error)
}

/// The host that clients write to, if it reaches the backups.
fn writable_host(names: &[String], states: &BTreeMap<String, BackupCandidate>) -> Option<String> {
    names.iter().find(|n| states.get(*n).is_some_and(|s| s.is_serving && s.is_writer)).cloned()
}

/// Sends a long-running request to one host. Meanwhile, `on_progress` receives the stage, the bytes so far and the
/// estimated total.
pub async fn request_with_progress(
    link: &Link,
    request: BackupRequest,
    on_progress: impl Fn(&str, u64, Option<u64>),
) -> Result<BackupReply, Error> {
    let work = link.call(call::backup(request), WORK_TIMEOUT);
    tokio::pin!(work);
    // Poll quickly at first, so that short operations also report their stage.
    let mut pause = PROGRESS_INTERVAL / 8;
    loop {
        tokio::select! {
            answer = &mut work => return answer.map_err(|note| link.error_with_host(note)),
            () = tokio::time::sleep(pause) => {
                pause = PROGRESS_INTERVAL.min(pause * 2);
                let progress = link.call(call::backup(BackupRequest::Progress), QUERY_TIMEOUT).await;
                if let Ok(BackupReply::Progress { stage, bytes, total }) = progress {
                    on_progress(&stage, bytes, total);
                }
            }
        }
    }
}
