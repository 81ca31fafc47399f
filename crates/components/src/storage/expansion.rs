//! Adds replica sets to a volume. A client that knows fewer sets would create and rename directories only in those, and
//! miss the files in the others. Every mount therefore stops before the first one starts with the new sets.

use std::path::PathBuf;

use model::{Cluster, Glusterfs, Host, HostName};
use wire::query::{self, Query};
use wire::storage::{CLIENT_VOLFILE, MOUNT_DIR, MOUNT_HOLD_FILE, MOUNT_UNIT, STOPPED, VolumeExpansion};
use wire::{Facts, Note, Resource};

use super::volume::join_names;
use crate::component::{ClusterFacts, HostFacts, MembershipPlan, Start};
use crate::shared::placement;

/// Occurs once per replica set in a volume file.
const REPLICA_SET_MARKER: &str = "type cluster/replicate";

pub(super) fn queries() -> [Query<Option<String>>; 2] {
    [format!("{MOUNT_DIR}/{CLIENT_VOLFILE}"), MOUNT_HOLD_FILE.to_owned()].map(query::file)
}

/// The state of a host's mount during the expansion.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MountState {
    /// The mount may be running with this outdated number of replica sets.
    Outdated(usize),
    /// Stopped, and prevented from starting.
    Held,
    /// Never started.
    New,
    Current,
}

fn has_mount_unit(facts: &Facts) -> bool {
    facts.owned.contains(&format!("unit:{MOUNT_UNIT}"))
}

fn mount_state(at: HostFacts<'_>, volume: &Glusterfs) -> MountState {
    let [file, held] = queries().map(|query| at.fact(&query)?.as_deref());
    let sets = file.map_or(0, |file| file.matches(REPLICA_SET_MARKER).count());
    match held {
        Some(STOPPED) => MountState::Held,
        _ if (1..volume.sets.len()).contains(&sets) => MountState::Outdated(sets),
        // An interrupted stop.
        Some(_) => MountState::Outdated(volume.sets.len()),
        // The number of sets that the mount started with is unknown.
        None if sets == 0 && volume.sets.len() > 1 && has_mount_unit(at.facts) => {
            MountState::Outdated(volume.sets.len())
        }
        None if at.facts.came_up.iter().any(|unit| unit == MOUNT_UNIT) => MountState::Current,
        None => MountState::New,
    }
}

/// The volume, limited to the sets that this host's mount may use.
pub(super) fn usable_volume(at: HostFacts<'_>, volume: &Glusterfs) -> Glusterfs {
    let mut usable = volume.clone();
    if let MountState::Outdated(sets) = mount_state(at, volume) {
        usable.sets.truncate(sets);
    }
    usable
}

/// The reachable hosts with a mount, and its state.
fn mounts<'c>(view: ClusterFacts<'c>, volume: &Glusterfs) -> Vec<(&'c Host, MountState)> {
    let cluster = view.cluster;
    let seen =
        |host| Some((host, mount_state(HostFacts { cluster, host, facts: view.facts.get(&host.name)? }, volume)));
    placement::mount_hosts(cluster).into_iter().filter_map(seen).collect()
}

/// The unreachable hosts with a mount or a brick that the expansion waits for.
fn awaited_hosts<'c>(view: ClusterFacts<'c>, volume: &Glusterfs) -> Vec<&'c HostName> {
    // A mount that runs with all sets proves that every host was ready.
    let has_current_mount = mounts(view, volume).iter().any(|(_, mount)| *mount == MountState::Current);
    let with_mount = placement::mount_hosts(view.cluster);
    let has_mount_or_brick =
        |host: &&Host| with_mount.contains(host) || volume.bricks().any(|brick| *brick == host.name);
    let names = view.cluster.hosts.iter().filter(has_mount_or_brick).map(|host| &host.name);
    names.filter(|name| !has_current_mount && !view.facts.contains_key(name)).collect()
}

/// The steps that give a brick the label `place`; its old label is for `sets` replica sets. A brick of the only set
/// first scans its directories to add the attributes that several sets need. Directories created later would lack them,
/// so a fast second scan follows once all mounts have stopped.
pub(super) fn relabel_steps(view: ClusterFacts<'_>, volume: &Glusterfs, sets: usize, place: String) -> Vec<Resource> {
    let (mounts, directory) = (mounts(view, volume), PathBuf::from(&volume.directory));
    let in_use = mounts.iter().any(|(_, mount)| *mount == MountState::Current);
    let mark = (sets == 1 && !in_use).then(|| VolumeExpansion::Mark { directory: directory.clone() });
    let are_mounts_stopped = awaited_hosts(view, volume).is_empty()
        && !mounts.iter().any(|(_, mount)| matches!(mount, MountState::Outdated(_)));
    mark.into_iter()
        .chain(are_mounts_stopped.then_some(VolumeExpansion::Place { directory, place }))
        .map(Resource::Growth)
        .collect()
}

/// Adds the expansion's steps to the plan. `before`: the last applied cluster file. `has_grown`: a brick's label
/// predates the added replica sets.
pub(super) fn decide(
    view: ClusterFacts<'_>,
    before: Option<&Cluster>,
    has_grown: bool,
    membership: &mut MembershipPlan,
) {
    let cluster = view.cluster;
    let Some(volume) = cluster.glusterfs() else { return };
    let (hosts, mounts) = (placement::mount_hosts(cluster), mounts(view, volume));
    let absent: Vec<_> = cluster.hosts.iter().map(|h| &h.name).filter(|name| !view.facts.contains_key(name)).collect();
    let adds_sets = before.and_then(Cluster::glusterfs).is_some_and(|previous| previous.sets.len() < volume.sets.len());
    let needs_all = Note::new("growth-needs-all").with("absent", join_names(absent.iter().copied()));
    if let Some((first, _)) = mounts.first().filter(|_| adds_sets && !absent.is_empty()) {
        membership.starts.insert(first.name.clone(), Start::Refused(needs_all));
        return;
    }
    let is_outdated = |mount: &MountState| matches!(mount, MountState::Outdated(_));
    let outdated: Vec<_> = mounts.iter().filter(|(_, mount)| is_outdated(mount)).map(|(host, _)| &host.name).collect();
    let any = |wanted| mounts.iter().any(|(_, mount)| *mount == wanted);
    if outdated.is_empty() && !any(MountState::Held) && !has_grown {
        return;
    }
    // A mount that the cluster file no longer defines is removed at the end of the run, and the new mounts would wait
    // for it.
    let has_dropped_mount = |host: &&Host| {
        hosts.iter().all(|other| other.name != host.name) && view.facts.get(&host.name).is_some_and(has_mount_unit)
    };
    if let Some(((first, _), host)) = mounts.first().zip(cluster.hosts.iter().find(has_dropped_mount)) {
        let note = Note::new("growth-keeps-mounts").with("other", &host.name);
        membership.starts.insert(first.name.clone(), Start::Refused(note));
        return;
    }
    // Do not stop the mounts if they could not start again.
    if !absent.is_empty() && !any(MountState::Held) && !any(MountState::Current) {
        let new = mounts.iter().filter(|(_, mount)| *mount == MountState::New);
        membership.starts.extend(new.map(|(host, _)| (host.name.clone(), Start::Deferred(needs_all.clone()))));
        membership.remarks.push(needs_all);
        return;
    }
    let awaited = awaited_hosts(view, volume);
    let wait_reason = if !outdated.is_empty() {
        Some(Note::new("growth-waits").with("hosts", join_names(outdated.iter().copied())))
    } else {
        (!awaited.is_empty()).then(|| Note::new("growth-unproved").with("absent", join_names(awaited.into_iter())))
    };
    for (host, mount) in &mounts {
        let start = match (mount, &wait_reason) {
            (MountState::Outdated(_), _) => Start::Prepare(vec![Resource::Growth(VolumeExpansion::Hold)]),
            (MountState::Held | MountState::New, Some(note)) => Start::Deferred(note.clone()),
            (MountState::Held | MountState::New, None) => {
                Start::WithFlags { flags: vec![Resource::Growth(VolumeExpansion::Release)], after: vec![] }
            }
            (MountState::Current, _) => continue,
        };
        membership.starts.entry(host.name.clone()).or_insert(start);
    }
    if !outdated.is_empty() {
        let note = Note::new("plan-growth").with("sets", volume.sets.len());
        membership.remarks.push(note.with("hosts", join_names(outdated.into_iter())));
    }
}
