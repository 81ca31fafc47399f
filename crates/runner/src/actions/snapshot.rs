//! Downloads snapshots of a stateful group from a host, and restores the whole group from one.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use components::{ClusterFacts, Component, Snapshots};
use model::{Cluster, HostName};
use retry::Retry;
use secret::Secret;
use wire::{Facts, Note, Resource, SnapshotRequest};

use crate::Error;
use crate::connection::call::{self, Call};
use crate::connection::fleet::{Fleet, comma_separated};
use crate::connection::link::Link;
use crate::observe::facts;
use crate::observe::facts::FACTS_TIMEOUT;
use crate::state::lock::RunLockGuard;

/// For a member to take a snapshot, or for a host to decrypt one from the backup store.
const TAKE_TIMEOUT: Duration = Duration::from_secs(1800);
const CHUNK_TIMEOUT: Duration = Duration::from_secs(120);
/// For a member to stop and to load a snapshot.
const RESTORE_TIMEOUT: Duration = Duration::from_secs(600);
/// For other components to detect that the group was restored.
const STALE_STATE_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(300);
const CHUNK_SIZE: u64 = 4 << 20;

async fn call_snapshot<R>(link: &Link, call: Call<R>, limit: Duration) -> Result<R, Error> {
    link.call(call, limit).await.map_err(|note| link.attribute(note))
}

/// The ID of the component whose snapshots are used. `None` selects the first that supports snapshots.
pub type ComponentChoice = Option<&'static str>;

fn group(which: ComponentChoice) -> Result<(&'static dyn Component, Snapshots), Note> {
    let mut meant = components::all().iter().filter(|component| which.is_none_or(|id| component.id() == id));
    let found = meant.find_map(|component| Some((*component, component.membership().snapshots()?)));
    found.ok_or_else(|| Note::new("snapshot-no-member").with("hosts", "-"))
}

/// The first member that was reached.
pub fn member(which: ComponentChoice, cluster: &Cluster, fleet: &Fleet) -> Result<Link, Error> {
    let members = group(which)?.0.hosts(cluster);
    let reached = members.iter().find_map(|host| fleet.links.get(&host.name)).cloned();
    let names = || comma_separated(members.iter().map(|host| &host.name));
    reached.ok_or_else(|| fleet.explain(Note::new("snapshot-no-member").with("hosts", names())).into())
}

/// A snapshot that was copied to this machine.
pub struct Download {
    pub bytes: u64,
    pub warning: Option<Note>,
}

/// Has a host take or open a snapshot, and writes it to `to`.
pub async fn save(link: &Link, request: SnapshotRequest, to: &mut File, path: &Path) -> Result<Download, Error> {
    let saved = download(link, request, to, path).await;
    // If the connection was lost, a later snapshot deletes the temporary file.
    let _ = call_snapshot(link, call::snapshot_drop(), CHUNK_TIMEOUT).await;
    saved
}

async fn download(link: &Link, request: SnapshotRequest, to: &mut File, path: &Path) -> Result<Download, Error> {
    let (bytes, warning) = call_snapshot(link, call::snapshot_load(request), TAKE_TIMEOUT).await?;
    let mut at = 0;
    while at < bytes {
        let data = call_snapshot(link, call::snapshot_read(at), CHUNK_TIMEOUT).await?;
        let piece = STANDARD.decode(data).ok().filter(|piece| !piece.is_empty());
        let piece = piece.ok_or_else(|| Note::new("host-answer").with("host", &link.host))?;
        to.write_all(&piece).map_err(|source| Error::File { what: "cannot write", path: path.into(), source })?;
        at += piece.len() as u64;
    }
    Ok(Download { bytes, warning })
}

/// Has a host decrypt the CAs that are stored with a Kubernetes snapshot.
pub async fn decrypt_authorities(link: &Link, name: String, identity: Secret) -> Result<Option<Secret>, Error> {
    call_snapshot(link, call::snapshot_authorities(name, identity), CHUNK_TIMEOUT).await
}

/// The state of the group before a restore.
pub struct Members {
    pub facts: BTreeMap<HostName, Facts>,
    pub works: bool,
    /// Members that have data.
    pub with_data: Vec<HostName>,
    /// Unreachable members, which may have data.
    pub absent: Vec<HostName>,
    /// Whether those could form a quorum of their own.
    pub majority_absent: bool,
    /// Unreachable hosts of a component that needs all of its hosts to recover after the restore.
    pub required_but_unreachable: Vec<HostName>,
}

pub async fn members(which: ComponentChoice, cluster: &Cluster, fleet: &mut Fleet) -> Result<Members, Error> {
    let (component, snapshots) = group(which)?;
    let facts = facts::collect(cluster, fleet, FACTS_TIMEOUT, |_| vec![]).await.facts;
    let (with_data, works) = (snapshots.members)(ClusterFacts { cluster, facts: &facts, recover_with: None });
    let members = component.hosts(cluster).into_iter().map(|host| host.name.clone());
    let absent: Vec<_> = members.filter(|host| !facts.contains_key(host)).collect();
    let majority_absent = 2 * absent.len() > component.hosts(cluster).len();
    let view = ClusterFacts { cluster, facts: &facts, recover_with: None };
    let remembering =
        components::all().iter().filter(|c| which.is_none() && c.membership().has_stale_state(view).is_some());
    let hosts = remembering.flat_map(|c| c.hosts(cluster)).map(|host| host.name.clone());
    let unheard = hosts.filter(|host| !facts.contains_key(host)).collect();
    Ok(Members { facts, works, with_data, absent, majority_absent, required_but_unreachable: unheard })
}

/// The resources to apply on each host, in order.
pub type Steps = Vec<(HostName, Vec<Resource>)>;

/// Uploads a snapshot to one member, and makes it the only member with data. A run must follow so that the others
/// rejoin. Safe to repeat after an interruption. `then` is executed under the same lock.
///
/// If another component stored state in the group, returns the host with which that run must recover. The state is
/// rebuilt from all of that component's hosts, so this requires all of them to be reachable.
pub async fn restore(
    which: ComponentChoice,
    cluster: &Cluster,
    fleet: &mut Fleet,
    facts: &BTreeMap<HostName, Facts>,
    (from, then): (&Path, Steps),
    holder: String,
) -> Result<Option<HostName>, Error> {
    let link = member(which, cluster, fleet)?;
    let run = crate::unique::name("snapshot");
    let held = RunLockGuard::take(cluster, fleet, facts, holder, run.clone()).await?;
    let outcome = restore_locked(which, cluster, fleet, &link, (from, then), (held.token, &run)).await;
    let _ = call_snapshot(&link, call::snapshot_drop(), CHUNK_TIMEOUT).await;
    held.release().await;
    let view = ClusterFacts { cluster, facts, recover_with: None };
    let all_there = |c: &dyn Component| c.hosts(cluster).iter().all(|host| fleet.links.contains_key(&host.name));
    let restarts = which.is_none()
        && components::all().iter().any(|c| c.membership().has_stale_state(view).is_some() && all_there(*c));
    if outcome.is_ok() && restarts {
        wait_while_state_is_stale(cluster, fleet).await;
    }
    outcome.map(|()| restarts.then_some(link.host))
}

async fn restore_locked(
    which: ComponentChoice,
    cluster: &Cluster,
    fleet: &Fleet,
    link: &Link,
    (from, then): (&Path, Steps),
    (token, run): (u64, &str),
) -> Result<(), Error> {
    let snapshot = upload(link, from).await?;
    let (component, snapshots) = group(which)?;
    for (step, (host, resources)) in
        (snapshots.restore)(cluster, &link.host, &snapshot).into_iter().chain(then).enumerate()
    {
        let Some(link) = fleet.links.get(&host) else { continue };
        let step_id = format!("{}/{host}/restore", component.id());
        let done = link.execute_step(cluster, (token, run), step_id, resources, RESTORE_TIMEOUT).await;
        // The first step only prepares the member, so its failure leaves no partial restore.
        done.map_err(
            |error| if step == 0 { error } else { Note::new("snapshot-cut-off").with("error", error).into() },
        )?;
    }
    Ok(())
}

/// Waits until no component relies on state from before the restore, or until the timeout.
async fn wait_while_state_is_stale(cluster: &Cluster, fleet: &mut Fleet) {
    let retry = Retry::new(STALE_STATE_TIMEOUT, POLL_INTERVAL);
    loop {
        let facts = facts::collect(cluster, fleet, FACTS_TIMEOUT, |_| vec![]).await.facts;
        let view = ClusterFacts { cluster, facts: &facts, recover_with: None };
        if components::all().iter().all(|c| c.membership().has_stale_state(view) != Some(true))
            || !retry.pause_async().await
        {
            return;
        }
    }
}

async fn upload(link: &Link, from: &Path) -> Result<PathBuf, Error> {
    let unreadable = |source| Error::File { what: "cannot read", path: from.into(), source };
    let mut file = File::open(from).map_err(unreadable)?;
    let mut at = 0;
    loop {
        let mut piece = Vec::new();
        (&mut file).take(CHUNK_SIZE).read_to_end(&mut piece).map_err(unreadable)?;
        let last = (piece.len() as u64) < CHUNK_SIZE;
        let (path, bytes) =
            call_snapshot(link, call::snapshot_write(at, STANDARD.encode(&piece)), CHUNK_TIMEOUT).await?;
        at = bytes;
        if last {
            return Ok(path);
        }
    }
}
