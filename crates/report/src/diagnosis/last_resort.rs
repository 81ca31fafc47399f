//! The remedies for hosts that never return.

use std::cmp::Reverse;

use messages::Texts;
use model::{Cluster, HostName};
use planner::health::{ComponentHealth, Health};
use wire::Note;

use super::{Cause, Kind, OUTDATED_CODE, with_hosts};
use crate::status::{is_unknown, possibly_lost};

/// The components that `apply --recover-with` can restart from one member.
const RECOVERABLE: [&str; 2] = ["etcd", "galera"];

pub(super) fn advice(cluster: &Cluster, health: &Health, causes: &[Cause], texts: &Texts) -> Vec<Note> {
    // An outdated web console may name the wrong hosts. If no host is reached, the fault may be this machine's.
    if health.remarks.iter().any(|note| note.code == OUTDATED_CODE) || is_unknown(health) {
        return vec![];
    }
    let replacement = possibly_lost(health).map(|host| {
        let command = format!("quorate node replace --lost {host} NAME=ADDRESS");
        Note::new("advice-replace").with("host", host).with("lines", command)
    });
    let of_kind = |kind| causes.iter().find(|cause| cause.kind == kind);
    let down = of_kind(Kind::Unreachable).filter(|_| of_kind(Kind::Inaccessible).is_none());
    let recovery = down.and_then(|down| Some(with_hosts(recovery(cluster, health)?, &down.hosts, texts)));
    replacement.into_iter().chain(recovery).collect()
}

pub(super) fn has_lost_quorum(group: &ComponentHealth) -> bool {
    RECOVERABLE.contains(&group.component.as_str()) && group.healthy == 0
}

/// If the unreachable hosts have all copies of the database, restore a
/// backup. Otherwise, if a group has lost its quorum because at least half of its members are unreachable, recover from
/// a survivor.
fn recovery(cluster: &Cluster, health: &Health) -> Option<Note> {
    let is_reached = |name: &&HostName| health.hosts.iter().any(|host| host.reached && host.host == **name);
    let databases = cluster.database_members();
    let with_data: Vec<_> = databases.iter().map(|host| &host.name).filter(is_reached).collect();
    if with_data.is_empty() && !databases.is_empty() {
        return Some(Note::new("advice-restore-backup"));
    }
    let lacks_quorum = |group: &&ComponentHealth| has_lost_quorum(group) && 2 * group.unreachable >= group.total;
    let groups = || health.components.iter().filter(lacks_quorum);
    let includes_galera = groups().any(|group| group.component == "galera");
    let members = groups().flat_map(|group| components::hosts_of(cluster, &group.component));
    let survivors: Vec<_> = members.map(|host| &host.name).filter(is_reached).collect();
    let candidates = survivors.iter().copied().filter(|name| !includes_galera || with_data.contains(name));
    // Prefer a survivor that is in both groups, because it recovers both.
    let survivor = candidates.min_by_key(|name| {
        Reverse((survivors.iter().filter(|other| *other == name).count(), with_data.contains(name)))
    })?;
    let (galera, first) = if includes_galera { ("yes", "quorate db status\n") } else { ("no", "") };
    let commands = format!("{first}quorate apply --recover-with {survivor}\nquorate secret rotate --authorities");
    Some(Note::new("advice-last-resort").with("survivor", survivor).with("galera", galera).with("lines", commands))
}
