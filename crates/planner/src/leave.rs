//! How hosts leave a cluster that runs: who joins before they go, and the moves by which each one goes.

use components::{Component, Losses};
use model::{Cluster, Host, HostName, Role};
use wire::{Note, Resource};

use crate::health::ClusterReports;

/// The refusal of a file that does without hosts which are still there.
pub const NOT_IN_FILE: &str = "preflight-host-left";

/// A successor stands beside its host; also the refusal of a file that does without it.
pub const NOT_ENDED: &str = "replacement-not-ended";

/// A host stays, for its successor is not there yet.
pub const NOT_JOINED: &str = "node-not-joined";

/// One thing that is done so that a host can go.
#[derive(Clone, Debug, PartialEq)]
pub enum Move {
    /// Another member of this component's group lets it go.
    RemoveMember { component: &'static str, resources: Vec<Resource> },
    /// If it is the primary of a replicated database, another host becomes that; and others confirm writes in its place.
    HandOver,
    /// Everything that was made on it is stopped and removed.
    Withdraw,
}

/// In their order. Each can be done again.
pub fn moves(cluster: &Cluster, host: &HostName) -> Vec<Move> {
    let removals = components::all().iter().map(|c| (c.id(), c.membership().remove_member(cluster, host)));
    let removals = removals.filter(|(_, r)| !r.is_empty());
    // A drain may be refused, so it comes while the host still has all its votes.
    let (drains, votes): (Vec<_>, Vec<_>) =
        removals.partition(|(_, resources)| resources.iter().any(Resource::takes_long));
    let of = |(component, resources)| Move::RemoveMember { component, resources };
    let (drains, votes) = (drains.into_iter().map(of), votes.into_iter().map(of));
    drains.chain([Move::HandOver]).chain(votes).chain([Move::Withdraw]).collect()
}

/// The hosts of a cluster that a file has neither by name nor by address.
pub fn dropped<'c>(before: &'c Cluster, after: &Cluster) -> Vec<&'c Host> {
    let stays = |host: &&Host| after.hosts.iter().any(|h| h.name == host.name || h.address == host.address);
    before.hosts.iter().filter(|host| !stays(host)).collect()
}

/// The hosts of a file that the cluster has neither by name nor by address.
pub fn added<'c>(before: &Cluster, after: &'c Cluster) -> Vec<&'c Host> {
    dropped(after, before)
}

/// The hosts of a file that must join the cluster, including those that reuse the name or the address of a leaving host.
pub fn joining<'c>(before: &Cluster, after: &'c Cluster) -> Vec<&'c Host> {
    after.hosts.iter().filter(|host| before.host(&host.name).is_none_or(|was| was.address != host.address)).collect()
}

/// The components that keep data on a host.
pub fn groups<'c>(cluster: &'c Cluster, host: &'c Host) -> impl Iterator<Item = &'static dyn Component> + 'c {
    components::on(cluster, host).filter(|component| component.data_unit().is_some())
}

/// The groups of a host in which its successor does not stand beside it.
pub fn lacking(both: &Cluster, former: &HostName) -> Vec<&'static dyn Component> {
    let joins =
        |c: &&dyn Component| both.successor(former).is_some_and(|new| c.hosts(both).iter().any(|h| h.name == new.name));
    both.host(former).into_iter().flat_map(|host| groups(both, host)).filter(|c| !joins(c)).collect()
}

/// Whether everything of the last file can work with what its hosts do while they stand beside those that leave. It cannot where
/// the file names such a host for something that nobody else does.
pub fn covers(both: &Cluster, after: &Cluster) -> bool {
    let rules = components::capabilities(both);
    components::capabilities(after).into_iter().all(|(capability, rule)| {
        let leaves: Vec<_> =
            rules.iter().filter(|(c, _)| *c == capability).flat_map(|(_, rule)| rule.leaves()).collect();
        rule.holds(Losses::AtOnce, &|leaf, host| leaves.contains(&(leaf, host)))
    })
}

/// Refuses while a successor does not work in a group of the host that it is to replace.
pub fn joined(seen: ClusterReports<'_>, leaving: &[HostName]) -> Result<(), Note> {
    for (former, new) in leaving.iter().filter_map(|former| Some((former, seen.cluster.successor(former)?))) {
        if !seen.reports.contains_key(&new.name) || groups(seen.cluster, new).any(|c| !seen.up(c.id(), &new.name)) {
            return Err(Note::new(NOT_JOINED).with("host", former).with("successor", &new.name));
        }
    }
    Ok(())
}

/// The file between the `applied` one and the `next`: new hosts stand beside those whose place they take, so that no group
/// has fewer members at any time. `None` where nobody has a successor, or a group has no room for one more.
pub fn with_successors(applied: &str, next: &str) -> Option<(String, Cluster)> {
    let (before, after) = (model::parse(applied).ok()?, model::parse(next).ok()?);
    let mut new = added(&before, &after);
    let mut both = None;
    for former in dropped(&before, &after) {
        let Some(at) = new.iter().position(|host| host.roles == former.roles) else { continue };
        let pair = (former.name.as_str(), new.remove(at).name.as_str());
        let text = both.as_ref().map_or(applied, |(text, _): &(String, _)| text);
        // A replicated database has three hosts at most: there the successor gets its copy afterwards.
        let beside = |without| {
            let text = model::edit::with_both(text, next, pair, without)?;
            let cluster = model::parse(&text).ok().filter(|cluster| grows(&before, cluster, &former.name))?;
            Some((text, cluster))
        };
        both = Some(beside(None).or_else(|| beside(Some(Role::Database)))?);
    }
    both
}

/// Whether a run can bring this about, with every copy of data where it is and a successor for those of `former`.
fn grows(before: &Cluster, both: &Cluster, former: &HostName) -> bool {
    let keeps = |host: &Host| groups(before, host).all(|c| c.hosts(both).iter().any(|h| h.name == host.name));
    before.hosts.iter().all(keeps)
        && components::all().iter().all(|component| component.preflight().change_refusal(before, both).is_none())
        && lacking(both, former).iter().all(|component| component.descriptor().replacement_joins_later)
}

/// Replacements that were begun.
pub fn not_ended(cluster: &Cluster) -> impl Iterator<Item = Note> {
    let note =
        |host: &Host| Some(Note::new(NOT_ENDED).with("host", host.replaces.as_ref()?).with("successor", &host.name));
    cluster.hosts.iter().filter_map(note)
}

#[cfg(test)]
mod tests {
    use super::*;

    const GALERA: &str = include_str!("../../../examples/three-node.yaml");
    const REPLICATION: &str = include_str!("../../../examples/replication.yaml");

    /// The groups that the successor joins only afterwards; `None`: it does not come first at all.
    fn later(text: &str, former: &str) -> Option<Vec<&'static str>> {
        let next = model::edit::with_successor(text, former, "new", "10.88.0.77".parse().unwrap()).unwrap();
        let (_, both) = with_successors(text, &next)?;
        Some(lacking(&both, &former.into()).iter().map(|component| component.id()).collect())
    }

    #[test]
    fn a_successor_comes_first_where_the_groups_have_room() {
        assert_eq!(later(GALERA, "node1"), Some(vec![]));
        assert_eq!(later(REPLICATION, "node2"), Some(vec!["replication"]));
        let pair = REPLICATION.replacen(", database]", "]", 1);
        assert_eq!(later(&pair, "node2"), Some(vec![]));
        let bricks = GALERA.replace("roles: [control", "roles: [storage, control") + "  storage: { glusterfs: {} }\n";
        assert_eq!(later(&bricks, "node3"), None);
        assert_eq!(with_successors(GALERA, GALERA), None);
        let kubernetes = model::preset(model::Preset::Kubernetes);
        assert_eq!(later(kubernetes, model::parse(kubernetes).unwrap().masters()[0].name.as_str()), None);
    }

    #[test]
    fn a_successor_does_not_yet_do_what_the_file_names_the_former_host_for() {
        let covered = |text: &str| {
            let next = model::edit::with_successor(text, "node3", "new", "10.88.0.77".parse().unwrap()).unwrap();
            covers(&with_successors(text, &next).unwrap().1, &model::parse(&next).unwrap())
        };
        assert!(covered(GALERA) && covered(REPLICATION));
        assert!(!covered(&GALERA.replace("vip: 10.88.0.100", "vip: 10.88.0.100, candidates: [node3]")));
    }

    #[test]
    fn several_are_replaced_at_once() {
        let next =
            GALERA.replace("node1", "node4").replace("0.11", "0.14").replace("node2", "node5").replace("0.12", "0.15");
        let (_, both) = with_successors(GALERA, &next).unwrap();
        let said: Vec<_> = not_ended(&both).map(|note| note.to_string()).collect();
        let each = |old: u8, new: u8| format!("replacement-not-ended host=node{old} successor=node{new}");
        assert_eq!(said, [each(1, 4), each(2, 5)]);
    }

    #[test]
    fn the_database_is_handed_over_while_the_host_still_has_its_vote() {
        let moves = moves(&model::parse(REPLICATION).unwrap(), &"node1".into());
        assert!(
            matches!(moves[..], [Move::HandOver, Move::RemoveMember { component: "etcd", .. }, Move::Withdraw]),
            "{moves:?}"
        );
    }
}
