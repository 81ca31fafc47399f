//! The node daemon's loop that acquires and releases volumes for this node's pods. While the API is unreachable it
//! changes nothing, so running pods continue and can restart.
//!
//! A node uses a volume only while it holds the volume's lock and its link (a symlink to the shared storage) is open.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use host_system::{Error, shared_mount};
use net::kubernetes::Api;
use serde_json::Value;
use wire::Note;
use wire::kubernetes::{KUBELET, Node};

use super::lock::{self, Lock};
use super::{claims, is_terminating, node_pods_path, volume_link};
use crate::api::has_terminated;
use crate::{api, stale_mounts};

/// Lets a mount call that had already resolved the volume's link appear in the mount table.
const MOUNT_SETTLE_TIME: Duration = Duration::from_secs(1);

#[derive(Clone)]
struct Volume {
    id: String,
    storage: String,
    claim: String,
}

/// How this node's pods use a volume.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Demand {
    Unused,
    Terminating,
    Active,
}

#[derive(Debug, PartialEq, Eq)]
enum Action {
    Wait,
    Acquire,
    Release,
}

fn decide(demand: Demand, is_open: bool, is_locked: bool) -> Action {
    match (demand, is_open, is_locked) {
        // The lock was lost, for example in a snapshot restore.
        (_, true, false) | (Demand::Active, false, _) => Action::Acquire,
        (Demand::Unused, _, true) | (Demand::Terminating, false, true) => Action::Release,
        _ => Action::Wait,
    }
}

#[derive(Default)]
pub(crate) struct Attacher {
    /// Cache by pod UID and claim: a claim keeps its volume while a pod uses it. `None`: the volume is not fenced.
    volumes: BTreeMap<(String, String), Option<Volume>>,
    /// The last round found nothing to do, so this node holds no lock.
    idle: bool,
}

impl Attacher {
    pub fn reconcile(&mut self, node: &Node) -> Result<(), Error> {
        // Volumes may remain after `storageClass` is removed from the cluster file.
        if node.storage.is_none() && shared_mount::mount_point().is_none() {
            return Ok(());
        }
        let api = api::node_client(None).map_err(Error::Noted)?;
        // From the API server's cache. An outdated list causes a delay, but safety does not depend on it.
        let pods = api.list(&format!("{}&resourceVersion=0", node_pods_path(&node.name))).map_err(Error::Noted)?;
        let (wanted, mut outcome) = self.demands(&api, &pods);
        let open = volume_link::list_open()?;
        if self.idle && wanted.is_empty() && open.is_empty() {
            return outcome;
        }
        self.idle = false;
        let locks = lock::held_by(&api, &node.name).map_err(Error::Noted)?;
        let ids: BTreeSet<_> = wanted.keys().chain(&open).chain(locks.iter().map(|lock| &lock.id)).collect();
        self.idle = ids.is_empty();
        let mut unused = Vec::new();
        for id in ids {
            let (wanted, lock) = (wanted.get(id), locks.iter().find(|lock| lock.id == *id));
            match decide(wanted.map_or(Demand::Unused, |(demand, _)| *demand), open.contains(id), lock.is_some()) {
                Action::Wait => {}
                Action::Acquire => {
                    let volume = wanted.map(|(_, volume)| volume);
                    outcome = outcome.and(acquire(&api, &node.name, id, volume, open.contains(id)));
                }
                Action::Release => unused.extend(lock),
            }
        }
        outcome.and(release(&api, &unused))
    }

    /// The fenced volumes of these pods by ID. A claim that cannot be read does not block the others.
    fn demands(&mut self, api: &Api, pods: &[Value]) -> (BTreeMap<String, (Demand, Volume)>, Result<(), Error>) {
        let mut known = std::mem::take(&mut self.volumes);
        let (mut wanted, mut outcome) = (BTreeMap::<String, (Demand, Volume)>::new(), Ok(()));
        for pod in pods.iter().filter(|pod| !has_terminated(pod)) {
            let demand = if is_terminating(pod) { Demand::Terminating } else { Demand::Active };
            for claim in claims(pod) {
                let key = (pod["metadata"]["uid"].as_str().unwrap_or_default().to_owned(), claim);
                match known.remove(&key).map_or_else(|| look_up_volume(api, &key.1), |volume| Ok(Some(volume))) {
                    Ok(Some(volume)) => {
                        if let Some(volume) = &volume {
                            let entry = wanted.entry(volume.id.clone()).or_insert_with(|| (demand, volume.clone()));
                            entry.0 = entry.0.max(demand);
                        }
                        self.volumes.insert(key, volume);
                    }
                    Ok(None) => {}
                    Err(why) => outcome = Err(Error::Noted(why)),
                }
            }
        }
        (wanted, outcome)
    }
}

/// The claim's volume: `None` if the claim is unbound, `Some(None)` if the volume is not fenced.
fn look_up_volume(api: &Api, claim: &str) -> Result<Option<Option<Volume>>, Note> {
    let path = format!("/api/v1/namespaces/{}", claim.replacen('/', "/persistentvolumeclaims/", 1));
    let object = api.get(&path)?.unwrap_or_default();
    let Some(name) = object["spec"]["volumeName"].as_str() else { return Ok(None) };
    Ok(api.get(&format!("/api/v1/persistentvolumes/{name}"))?.map(|volume| {
        let (id, storage) = volume_link::of_volume(&volume)?;
        Some(Volume { id: id.to_owned(), storage: storage.to_owned(), claim: claim.to_owned() })
    }))
}

fn acquire(api: &Api, node: &str, id: &str, volume: Option<&Volume>, is_open: bool) -> Result<(), Error> {
    let claim = volume.map_or("", |volume| volume.claim.as_str());
    if lock::acquire(api, id, node, claim).map_err(Error::Noted)? {
        // A snapshot restore stops the kubelet and closes the links, and then replaces the lock that was just acquired.
        if host_system::systemd::unit(KUBELET).active != "active" {
            return Ok(());
        }
        tracing::info!("acquired volume {id} ({claim})");
        return volume.map_or(Ok(()), |volume| volume_link::open(id, &volume.storage));
    }
    if is_open {
        let kill = || {
            stale_mounts::kill_containers("another node holds its volume", |mount| volume_link::is_mount_of(id, mount))
        };
        // Kill before closing, because only an open link triggers a retry. The second kill catches restarted
        // containers.
        kill()?;
        volume_link::close(id)?;
        kill()?;
    }
    Ok(())
}

/// Releases the locks of unmounted volumes. Their links close first, so that no mount can appear after the check.
fn release(api: &Api, locks: &[&Lock]) -> Result<(), Error> {
    if locks.is_empty() {
        return Ok(());
    }
    locks.iter().try_for_each(|lock| volume_link::close(&lock.id))?;
    std::thread::sleep(MOUNT_SETTLE_TIME);
    let mounts = volume_link::all_mounts()?;
    for lock in locks.iter().filter(|lock| !mounts.iter().any(|mount| volume_link::is_mount_of(&lock.id, mount))) {
        lock.release(api).map_err(Error::Noted)?;
        tracing::info!("released volume {} ({})", lock.id, lock.claim);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_volume_is_acquired_for_active_pods_and_kept_until_they_are_gone() {
        use Action::{Acquire, Release, Wait};
        // Open link and lock: neither, the lock alone (after a reboot), both, the link alone.
        let states = [(false, false), (false, true), (true, true), (true, false)];
        for (demand, expected) in [
            (Demand::Active, [Acquire, Acquire, Wait, Acquire]),
            (Demand::Terminating, [Wait, Release, Wait, Acquire]),
            (Demand::Unused, [Wait, Release, Release, Acquire]),
        ] {
            assert_eq!(states.map(|(is_open, is_locked)| decide(demand, is_open, is_locked)), expected, "{demand:?}");
        }
    }
}
