//! Downloads snapshots of a stateful group, such as etcd, from a host, and restores the whole group from one.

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

/// Time for a member to take a snapshot, or for a host to decrypt one from the backup store.
const TAKE_TIMEOUT: Duration = Duration::from_secs(1800);
const CHUNK_TIMEOUT: Duration = Duration::from_secs(120);
/// Time for a member to stop and to load a snapshot.
const RESTORE_TIMEOUT: Duration = Duration::from_secs(600);
/// Time for other components to detect that the group was restored.
const STALE_STATE_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(300);
const CHUNK_SIZE: u64 = 4 << 20;

async fn call_snapshot<R>(link: &Link, call: Call<R>, limit: Duration) -> Result<R, Error> {
    link.call(call, limit).await.map_err(|note| link.error_with_host(note))
}

/// The ID of the component whose snapshots are used. `None` selects the first that supports snapshots.
pub type ComponentChoice = Option<&'static str>;

fn snapshot_component(choice: ComponentChoice) -> Result<(&'static dyn Component, Snapshots), Note> {
    let mut candidates = components::all().iter().filter(|component| choice.is_none_or(|id| component.id() == id));
    let found = candidates.find_map(|component| Some((*component, component.membership().snapshots()?)));
    found.ok_or_else(|| Note::new("snapshot-no-member").with("hosts", "-"))
}

/// The link to the first connected member of the group.
pub fn first_member_link(choice: ComponentChoice, cluster: &Cluster, fleet: &Fleet) -> Result<Link, Error> {
    let members = snapshot_component(choice)?.0.hosts(cluster);
    let reached = members.iter().find_map(|host| fleet.links.get(&host.name)).cloned();
    let names = || comma_separated(members.iter().map(|host| &host.name));
    reached.ok_or_else(|| fleet.add_connection_errors(Note::new("snapshot-no-member").with("hosts", names())).into())
}

/// A snapshot that was copied to this machine.
pub struct Download {
    pub bytes: u64,
    pub warning: Option<Note>,
}

/// Takes a snapshot on a host, or opens a stored one, and downloads it to `to`.
pub async fn save(link: &Link, request: SnapshotRequest, to: &mut File, path: &Path) -> Result<Download, Error> {
    let saved = download(link, request, to, path).await;
    // If the connection was lost, a later snapshot deletes the temporary file.
    let _ = call_snapshot(link, call::snapshot_drop(), CHUNK_TIMEOUT).await;
    saved
}

async fn download(link: &Link, request: SnapshotRequest, to: &mut File, path: &Path) -> Result<Download, Error> {
    let (bytes, warning) = call_snapshot(link, call::snapshot_load(request), TAKE_TIMEOUT).await?;
    let mut offset = 0;
    while offset < bytes {
        let data = call_snapshot(link, call::snapshot_read(offset), CHUNK_TIMEOUT).await?;
        let chunk = STANDARD.decode(data).ok().filter(|chunk| !chunk.is_empty());
        let chunk = chunk.ok_or_else(|| Note::new("host-answer").with("host", &link.host))?;
        to.write_all(&chunk).map_err(|source| Error::File { what: "cannot write", path: path.into(), source })?;
        offset += chunk.len() as u64;
    }
    Ok(Download { bytes, warning })
}

/// Decrypts, on a host, the CAs that are stored with a Kubernetes snapshot.
pub async fn decrypt_cas(link: &Link, name: String, identity: Secret) -> Result<Option<Secret>, Error> {
    call_snapshot(link, call::snapshot_authorities(name, identity), CHUNK_TIMEOUT).await
}

/// The state of the group before a restore.
pub struct GroupStatus {
    pub facts: BTreeMap<HostName, Facts>,
    pub is_serving: bool,
    /// Members that have data.
    pub with_data: Vec<HostName>,
    /// Unreachable members, which may have data.
    pub absent: Vec<HostName>,
    /// Whether the unreachable members could form a quorum of their own.
    pub majority_absent: bool,
    /// Unreachable hosts of a component that needs all of its hosts to recover after the restore.
    pub required_but_unreachable: Vec<HostName>,
}

pub async fn group_status(choice: ComponentChoice, cluster: &Cluster, fleet: &mut Fleet) -> Result<GroupStatus, Error> {
    let (component, snapshots) = snapshot_component(choice)?;
    let facts = facts::collect(cluster, fleet, FACTS_TIMEOUT, |_| vec![]).await.facts;
    let (with_data, works) = (snapshots.members)(ClusterFacts { cluster, facts: &facts, recover_with: None });
    let members = component.hosts(cluster).into_iter().map(|host| host.name.clone());
    let absent: Vec<_> = members.filter(|host| !facts.contains_key(host)).collect();
    let majority_absent = 2 * absent.len() > component.hosts(cluster).len();
    let view = ClusterFacts { cluster, facts: &facts, recover_with: None };
    let with_derived_state =
        components::all().iter().filter(|c| choice.is_none() && c.membership().has_stale_state(view).is_some());
    let hosts = with_derived_state.flat_map(|c| c.hosts(cluster)).map(|host| host.name.clone());
    let unreachable = hosts.filter(|host| !facts.contains_key(host)).collect();
    Ok(GroupStatus {
        facts,
        is_serving: works,
        with_data,
        absent,
        majority_absent,
        required_but_unreachable: unreachable,
    })
}

/// The resources to apply on each host, in order.
pub type Steps = Vec<(HostName, Vec<Resource>)>;

/// Uploads a snapshot to one member, and makes it the only member with data. A run must follow so that the others
/// rejoin. Safe to repeat after an interruption. `extra_steps` are executed under the same lock.
///
/// If another component stored state in the group, returns the host with which that run must recover. The state is
/// rebuilt from all of that component's hosts, so this requires all of them to be reachable.
pub async fn restore(
    choice: ComponentChoice,
    cluster: &Cluster,
    fleet: &mut Fleet,
    facts: &BTreeMap<HostName, Facts>,
    (from, extra_steps): (&Path, Steps),
    holder: String,
) -> Result<Option<HostName>, Error> {
    let link = first_member_link(choice, cluster, fleet)?;
    let run = crate::unique::name("snapshot");
    let lock_guard = RunLockGuard::take(cluster, fleet, facts, holder, run.clone()).await?;
    let outcome = restore_locked(choice, cluster, fleet, &link, (from, extra_steps), (lock_guard.token, &run)).await;
    let _ = call_snapshot(&link, call::snapshot_drop(), CHUNK_TIMEOUT).await;
    lock_guard.release().await;
    let view = ClusterFacts { cluster, facts, recover_with: None };
    let is_fully_reachable =
        |c: &dyn Component| c.hosts(cluster).iter().all(|host| fleet.links.contains_key(&host.name));
    let restarts = choice.is_none()
        && components::all().iter().any(|c| c.membership().has_stale_state(view).is_some() && is_fully_reachable(*c));
    if outcome.is_ok() && restarts {
        wait_while_state_is_stale(cluster, fleet).await;
    }
    outcome.map(|()| restarts.then_some(link.host))
}

async fn restore_locked(
    choice: ComponentChoice,
    cluster: &Cluster,
    fleet: &Fleet,
    link: &Link,
    (from, extra_steps): (&Path, Steps),
    (token, run): (u64, &str),
) -> Result<(), Error> {
    let snapshot = upload(link, from).await?;
    let (component, snapshots) = snapshot_component(choice)?;
    for (step, (host, resources)) in
        (snapshots.restore)(cluster, &link.host, &snapshot).into_iter().chain(extra_steps).enumerate()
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
    let mut offset = 0;
    loop {
        let mut chunk = Vec::new();
        (&mut file).take(CHUNK_SIZE).read_to_end(&mut chunk).map_err(unreadable)?;
        let last = (chunk.len() as u64) < CHUNK_SIZE;
        let (path, bytes) =
            call_snapshot(link, call::snapshot_write(offset, STANDARD.encode(&chunk)), CHUNK_TIMEOUT).await?;
        offset = bytes;
        if last {
            return Ok(path);
        }
    }
}
