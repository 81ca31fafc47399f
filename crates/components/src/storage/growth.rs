//! Further replica sets. A client that knows of fewer sets than another one would make and rename directories in those alone,
//! and miss the files in the others. So every mount ends before the first one starts with more.

use model::{Cluster, Glusterfs, Host};
use wire::storage::{CLIENT, Growth, HELD, MOUNT_DIR, MOUNT_UNIT, STOPPED};
use wire::{Fact, FactQuery, Note, Resource};

use super::membership::listed;
use crate::component::{At, ClusterFacts, Membership, Start};

/// Once in a volume file for each replica set.
const SET: &str = "type cluster/replicate";

pub(super) fn queries() -> [FactQuery; 2] {
    [format!("{MOUNT_DIR}/{CLIENT}"), HELD.to_owned()].map(|path| FactQuery::File(path.into()))
}

/// How far a host's mount has come.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Mount {
    /// It may run, with so many sets.
    Former(usize),
    /// It has ended, and does not start.
    Held,
    /// It has never run.
    New,
    Current,
}

fn of(at: At<'_>, volume: &Glusterfs) -> Mount {
    let [file, held] = queries().map(|query| match at.fact(&query) {
        Some(Fact::File(text)) => text.as_deref(),
        _ => None,
    });
    let sets = file.map_or(0, |file| file.matches(SET).count());
    match held {
        Some(STOPPED) => Mount::Held,
        _ if (1..volume.sets.len()).contains(&sets) => Mount::Former(sets),
        // A stop that was cut off.
        Some(_) => Mount::Former(volume.sets.len()),
        None if at.facts.came_up.iter().any(|unit| unit == MOUNT_UNIT) => Mount::Current,
        None => Mount::New,
    }
}

/// The volume as this host's mount may know it.
pub(super) fn known(at: At<'_>, volume: &Glusterfs) -> Glusterfs {
    let mut known = volume.clone();
    if let Mount::Former(sets) = of(at, volume) {
        known.sets.truncate(sets);
    }
    known
}

/// `before`: the file that was applied last.
pub(super) fn decide(view: ClusterFacts<'_>, hosts: &[&Host], before: Option<&Cluster>, membership: &mut Membership) {
    let cluster = view.cluster;
    let Some(volume) = cluster.glusterfs() else { return };
    let seen = |host| Some((host, of(At { cluster, host, facts: view.facts.get(&host.name)? }, volume)));
    let mounts: Vec<_> = hosts.iter().copied().filter_map(seen).collect();
    let absent: Vec<_> = cluster.hosts.iter().map(|h| &h.name).filter(|name| !view.facts.contains_key(name)).collect();
    let begins = before.and_then(Cluster::glusterfs).is_some_and(|was| was.sets.len() < volume.sets.len());
    let needs_all = Note::new("growth-needs-all").with("absent", listed(absent.iter().copied()));
    if let Some((first, _)) = mounts.first().filter(|_| begins && !absent.is_empty()) {
        membership.starts.insert(first.name.clone(), Start::Refused(needs_all));
        return;
    }
    let is_former = |mount: &Mount| matches!(mount, Mount::Former(_));
    let former: Vec<_> = mounts.iter().filter(|(_, mount)| is_former(mount)).map(|(host, _)| &host.name).collect();
    let any = |wanted| mounts.iter().any(|(_, mount)| *mount == wanted);
    if former.is_empty() && !any(Mount::Held) {
        return;
    }
    // The mounts would end for a start that cannot come.
    if !absent.is_empty() && !any(Mount::Held) && !any(Mount::Current) {
        let new = mounts.iter().filter(|(_, mount)| *mount == Mount::New);
        membership.starts.extend(new.map(|(host, _)| (host.name.clone(), Start::Waits(needs_all.clone()))));
        membership.remarks.push(needs_all);
        return;
    }
    // One that is no longer to mount it, and has yet to be told.
    let lingers = |host: &&Host| {
        let has = |facts: &wire::Facts| facts.owned.contains(&format!("unit:{MOUNT_UNIT}"));
        hosts.iter().all(|other| other.name != host.name) && view.facts.get(&host.name).is_some_and(has)
    };
    let mut running = former.clone();
    running.extend(cluster.hosts.iter().filter(lingers).map(|host| &host.name));
    let unproved: Vec<_> = view.absent(hosts).into_iter().map(|host| &host.name).collect();
    let waits = if !running.is_empty() {
        Some(Note::new("growth-waits").with("hosts", listed(running.into_iter())))
    } else {
        // One that runs with all sets has started when every former mount had ended.
        (!unproved.is_empty() && !any(Mount::Current))
            .then(|| Note::new("growth-unproved").with("absent", listed(unproved.into_iter())))
    };
    for (host, mount) in &mounts {
        let start = match (mount, &waits) {
            (Mount::Former(_), _) => Start::Clear(vec![Resource::Growth(Growth::Hold)]),
            (Mount::Held | Mount::New, Some(note)) => Start::Waits(note.clone()),
            (Mount::Held, None) => Start::With { flags: vec![Resource::Growth(Growth::Release)], after: vec![] },
            (Mount::New | Mount::Current, _) => continue,
        };
        membership.starts.entry(host.name.clone()).or_insert(start);
    }
    if !former.is_empty() {
        let note = Note::new("plan-growth").with("sets", volume.sets.len());
        membership.remarks.push(note.with("hosts", listed(former.into_iter())));
    }
}
