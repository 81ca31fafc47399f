//! Decides which directories may be served as bricks, and how an empty brick joins its replica set.
//!
//! GlusterFS treats a brick as current unless a peer has marked it as stale. An empty brick therefore starts only after
//! the bricks with the files have marked it, and a brick with files of unknown age never starts.

use model::{Cluster, Glusterfs, HostName, ReplicaSet};
use wire::query::{self, Query};
use wire::storage::{BRICK_DIR, BRICK_UNIT, BrickFacts, DATA, NewBrick, subvolume};
use wire::{Note, Resource};

use super::expansion;
use super::volume::{self, join_names};
use crate::component::{ClusterFacts, HostFacts, MembershipPlan, Start};

pub(super) fn query(volume: &Glusterfs) -> Query<BrickFacts> {
    query::brick(&volume.directory)
}

/// A reachable host of a replica set.
struct Member<'a> {
    at: HostFacts<'a>,
    brick: &'a BrickFacts,
    position: usize,
    arbiter: bool,
    /// The host has been configured as a brick of this cluster.
    configured: bool,
    has_served: bool,
}

impl Member<'_> {
    fn name(&self) -> &HostName {
        &self.at.host.name
    }

    fn is_source(&self) -> bool {
        self.brick.prepared && self.brick.filled && !self.arbiter
    }
}

/// The reachable members of the replica set with this index.
fn members<'a>(view: ClusterFacts<'a>, volume: &Glusterfs, number: usize) -> Vec<Member<'a>> {
    let Some(set) = volume.sets.get(number) else { return vec![] };
    let member = |(place, host): (usize, &HostName)| {
        let at = HostFacts { cluster: view.cluster, host: view.cluster.host(host)?, facts: view.facts.get(host)? };
        let brick = at.fact(&query(volume))?;
        let configured = at.facts.owned.contains(&format!("directory:{BRICK_DIR}"));
        let arbiter = set.arbiter.as_ref() == Some(host);
        Some(Member {
            at,
            brick,
            position: place,
            arbiter,
            configured,
            has_served: view.has_ever_started(host, BRICK_UNIT),
        })
    };
    (number * set.bricks().count()..).zip(set.bricks()).filter_map(member).collect()
}

pub(super) fn decide(view: ClusterFacts<'_>) -> MembershipPlan {
    let Some(volume) = view.cluster.glusterfs() else { return MembershipPlan::default() };
    let mut membership = MembershipPlan::default();
    for (number, set) in volume.sets.iter().enumerate() {
        let members = members(view, volume, number);
        for member in &members {
            let start = match brick_refusal(volume, member, &members) {
                // Repairing the rest of a cluster must not wait for a disk.
                Some(note) if member.has_served && !member.brick.prepared => Start::Deferred(note),
                Some(note) => Start::Refused(note),
                None if member.brick.prepared && member.brick.filled => Start::Plain,
                None => start_empty_brick(view, volume, set, member, &members),
            };
            if matches!(&start, Start::WithFlags { after, .. } if !after.is_empty()) {
                membership.remarks.push(Note::new("plan-brick-copies").with("host", member.name()));
            }
            if let Some(sets) = former_set_count(volume, member).filter(|_| start == Start::Plain) {
                membership
                    .after_start
                    .insert(member.name().clone(), expansion::relabel_steps(view, volume, sets, label(volume, member)));
            }
            membership.starts.insert(member.name().clone(), start);
        }
        if let Some(arbiter) = members.iter().find(|m| m.arbiter && !m.has_served) {
            let note = Note::new("plan-arbiter").with("host", arbiter.name());
            membership.remarks.push(note.with("copies", join_names(set.copies.iter())));
        }
    }
    membership
}

/// The label stored in a brick's directory.
fn label(volume: &Glusterfs, member: &Member<'_>) -> String {
    label_for_brick_count(volume.bricks().count(), volume, member)
}

fn label_for_brick_count(bricks: usize, volume: &Glusterfs, member: &Member<'_>) -> String {
    format!("cluster {}, brick {} of {bricks}, {} copies", member.at.cluster.name, member.position + 1, volume.replicas)
}

/// The former number of replica sets, if the brick was labelled for this position before the volume grew.
fn former_set_count(volume: &Glusterfs, member: &Member<'_>) -> Option<usize> {
    let bricks_per_set = volume.sets.first()?.bricks().count();
    (1..volume.sets.len())
        .find(|sets| member.brick.place == Some(label_for_brick_count(sets * bricks_per_set, volume, member)))
}

fn is_prepared_for_position(volume: &Glusterfs, member: &Member<'_>) -> bool {
    let has_current_label = member.brick.place == Some(label(volume, member));
    member.brick.prepared && (has_current_label || former_set_count(volume, member).is_some())
}

/// Whether a brick's label predates the added replica sets.
pub(super) fn has_outdated_labels(view: ClusterFacts<'_>, volume: &Glusterfs) -> bool {
    let mut all = (0..volume.sets.len()).flat_map(|number| members(view, volume, number));
    all.any(|member| former_set_count(volume, &member).is_some())
}

/// The highest generation that any member has recorded for this member's position.
fn latest_generation(member: &Member<'_>, members: &[Member<'_>]) -> u64 {
    members
        .iter()
        .filter_map(|other| other.brick.generations.get(&subvolume(member.position)))
        .copied()
        .max()
        .unwrap_or(0)
}

fn lacks_arbiters(volume: &Glusterfs) -> bool {
    volume.replicas == 2 && !volume.may_split && volume.sets.iter().any(|set| set.arbiter.is_none())
}

/// Why a host cannot serve its directory, regardless of its peers.
fn brick_refusal(volume: &Glusterfs, member: &Member<'_>, members: &[Member<'_>]) -> Option<Note> {
    let (brick, directory) = (member.brick, &volume.directory);
    let data_note = |code: &str| Note::new(code).with("path", format!("{directory}/{DATA}"));
    let label = label(volume, member);
    let is_joining = !member.configured && members.iter().any(|other| other.configured && other.has_served);
    if lacks_arbiters(volume) {
        Some(Note::new("glusterfs-no-arbiter"))
    } else if let Some(mount) = &brick.unmounted {
        Some(Note::new("brick-unmounted").with("mount", mount.display()))
    } else if brick.filled && !is_prepared_for_position(volume, member) {
        Some(
            data_note("brick-of-another").with("found", brick.place.as_deref().unwrap_or("none")).with("wanted", label),
        )
    } else if brick.filled && (brick.generation < latest_generation(member, members) || is_joining) {
        Some(data_note("brick-outdated"))
    } else if brick.system_disk && !brick.prepared && !member.arbiter && !volume.system_disk {
        Some(match member.has_served {
            true => Note::new("brick-unmounted").with("mount", directory),
            false => Note::new("brick-on-system-disk").with("directory", directory),
        })
    } else {
        volume::missing_prerequisite(member.at)
    }
}

fn start_empty_brick(
    view: ClusterFacts<'_>,
    volume: &Glusterfs,
    set: &ReplicaSet,
    member: &Member<'_>,
    members: &[Member<'_>],
) -> Start {
    // If the brick was prepared for this position, the peers with files have already marked it as stale.
    if is_prepared_for_position(volume, member) && member.brick.generation >= latest_generation(member, members) {
        return Start::Plain;
    }
    let absent: Vec<_> = set.bricks().filter(|host| members.iter().all(|m| m.name() != *host)).collect();
    if !absent.is_empty() {
        return Start::Deferred(Note::new("brick-needs-all").with("absent", join_names(absent.into_iter())));
    }
    let start = |sources: Vec<&Member<'_>>| {
        let brick = NewBrick {
            directory: volume.directory.clone().into(),
            place: label(volume, member),
            subvolume: subvolume(member.position),
            generation: if sources.is_empty() { 0 } else { latest_generation(member, members) + 1 },
            sources: sources.iter().map(|source| subvolume(source.position)).collect(),
        };
        Start::WithFlags {
            flags: vec![Resource::NewBrick(brick)],
            after: sources.iter().map(|s| s.name().clone()).collect(),
        }
    };
    if members.iter().any(Member::is_source) {
        return start(members.iter().filter(|m| m.brick.prepared && m.brick.filled).collect());
    }
    let lost = members.iter().any(|m| m.brick.filled || (m.has_served && !m.brick.prepared));
    let is_loss_accepted =
        view.recover_with.is_some_and(|host| set.copies.contains(host)) && members.iter().all(|m| !m.brick.filled);
    if lost && !is_loss_accepted {
        let note =
            Note::new("bricks-lost").with("hosts", join_names(set.copies.iter())).with("directory", &volume.directory);
        return Start::Deferred(note.with("host", set.copies.first().map_or("", HostName::as_str)));
    }
    start(vec![])
}

pub(super) fn change_refusal(before: &Cluster, after: &Cluster) -> Option<Note> {
    let (previous, current) = (before.glusterfs()?, after.glusterfs()?);
    let keys = |volume: &Glusterfs| {
        [
            ("replicas", volume.replicas.to_string()),
            ("directory", volume.directory.clone()),
            ("tls", volume.tls.to_string()),
        ]
    };
    if let Some(((key, value), _)) =
        keys(previous).into_iter().zip(keys(current)).find(|(previous, current)| previous != current)
    {
        return Some(Note::new("glusterfs-key-fixed").with("key", key).with("value", value));
    }
    // A position can pass only from a removed host to a host that had no brick.
    let moved = |(old, new): (&HostName, &HostName)| {
        old != new && (after.host(old).is_some() || previous.bricks().any(|b| b == new))
    };
    if current.sets.len() > previous.sets.len() && lacks_arbiters(current) {
        return Some(Note::new("glusterfs-no-arbiter"));
    }
    let size = |volume: &Glusterfs| volume.sets.first().map(|set| set.bricks().count());
    let has_layout_change = size(previous) != size(current)
        || current.sets.len() < previous.sets.len()
        || previous.bricks().zip(current.bricks()).any(moved);
    let arbiters = join_names(previous.sets.iter().filter_map(|set| set.arbiter.as_ref()));
    let copies = join_names(previous.sets.iter().flat_map(|set| &set.copies));
    let arbiters = if arbiters.is_empty() { "none".to_owned() } else { arbiters };
    has_layout_change.then(|| Note::new("glusterfs-places-fixed").with("copies", copies).with("arbiters", arbiters))
}
