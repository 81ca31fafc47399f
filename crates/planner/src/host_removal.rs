//! Host removal from a running cluster: which successors join first, and the actions that remove each host.

use components::{Component, Losses};
use model::{Cluster, Host, HostName, Role};
use wire::{Note, Resource};

use crate::health::ClusterReports;

/// The refusal of a file that omits hosts which are still in the cluster.
pub const NOT_IN_FILE: &str = "preflight-host-left";

/// The note of an unfinished replacement; also the refusal of a file that omits the successor.
pub const REPLACEMENT_UNFINISHED: &str = "replacement-not-ended";

/// The refusal to remove a host whose successor has not joined yet.
pub const NOT_JOINED: &str = "node-not-joined";

/// One action of a host's removal.
#[derive(Clone, Debug, PartialEq)]
pub enum RemovalAction {
    /// Another member removes the host from this component's group.
    RemoveMember { component: &'static str, resources: Vec<Resource> },
    /// Moves the host's role as primary or synchronous replica of a replicated database to another host.
    HandOver,
    /// Stops and removes everything that Quorate created on the host.
    Uninstall,
}

/// The actions that remove a host, in order. Each is idempotent.
pub fn removal_actions(cluster: &Cluster, host: &HostName) -> Vec<RemovalAction> {
    let removals = components::all().iter().map(|c| (c.id(), c.membership().remove_member(cluster, host)));
    let removals = removals.filter(|(_, r)| !r.is_empty());
    // A drain may be refused, so it runs while the host is still a voting member of its groups.
    let (drains, votes): (Vec<_>, Vec<_>) =
        removals.partition(|(_, resources)| resources.iter().any(Resource::is_long_running));
    let to_action = |(component, resources)| RemovalAction::RemoveMember { component, resources };
    let (drains, votes) = (drains.into_iter().map(to_action), votes.into_iter().map(to_action));
    drains.chain([RemovalAction::HandOver]).chain(votes).chain([RemovalAction::Uninstall]).collect()
}

/// The hosts of `before` that `after` has neither by name nor by address.
pub fn dropped_hosts<'c>(before: &'c Cluster, after: &Cluster) -> Vec<&'c Host> {
    let is_kept = |host: &&Host| after.hosts.iter().any(|h| h.name == host.name || h.address == host.address);
    before.hosts.iter().filter(|host| !is_kept(host)).collect()
}

/// The hosts of `after` that `before` has neither by name nor by address.
pub fn added_hosts<'c>(before: &Cluster, after: &'c Cluster) -> Vec<&'c Host> {
    dropped_hosts(after, before)
}

/// The hosts of a file that must join the cluster, including those that reuse the name or the address of a leaving
/// host.
pub fn joining_hosts<'c>(before: &Cluster, after: &'c Cluster) -> Vec<&'c Host> {
    after
        .hosts
        .iter()
        .filter(|host| before.host(&host.name).is_none_or(|previous| previous.address != host.address))
        .collect()
}

/// The components that keep data on a host.
pub fn stateful_components<'c>(
    cluster: &'c Cluster,
    host: &'c Host,
) -> impl Iterator<Item = &'static dyn Component> + 'c {
    components::components_on_host(cluster, host).filter(|component| component.data_unit().is_some())
}

/// The stateful groups of `former` that its successor is not a member of in the intermediate cluster `combined`.
pub fn missing_groups(combined: &Cluster, former: &HostName) -> Vec<&'static dyn Component> {
    let joins = |c: &&dyn Component| {
        combined.successor(former).is_some_and(|new| c.hosts(combined).iter().any(|h| h.name == new.name))
    };
    combined
        .host(former)
        .into_iter()
        .flat_map(|host| stateful_components(combined, host))
        .filter(|c| !joins(c))
        .collect()
}

/// Whether every capability of `after` can work with only the members of the intermediate cluster `combined`. It cannot
/// if `after` assigns a successor to a role that no other host has.
pub fn covers_capabilities(combined: &Cluster, after: &Cluster) -> bool {
    let rules = components::capabilities(combined);
    components::capabilities(after).into_iter().all(|(capability, rule)| {
        let leaves: Vec<_> =
            rules.iter().filter(|(c, _)| *c == capability).flat_map(|(_, rule)| rule.leaves()).collect();
        rule.holds(Losses::AtOnce, &|leaf, host| leaves.contains(&(leaf, host)))
    })
}

/// Refuses the removal while a successor is unreachable, or does not yet work in one of its stateful groups.
pub fn check_successors_joined(seen: ClusterReports<'_>, leaving: &[HostName]) -> Result<(), Note> {
    for (former, new) in leaving.iter().filter_map(|former| Some((former, seen.cluster.successor(former)?))) {
        if !seen.reports.contains_key(&new.name)
            || stateful_components(seen.cluster, new).any(|c| !seen.is_up(c.id(), &new.name))
        {
            return Err(Note::new(NOT_JOINED).with("host", former).with("successor", &new.name));
        }
    }
    Ok(())
}

/// The intermediate file between `applied` and `next`. It lists each successor alongside the host that it replaces, so
/// that no group shrinks. `None` if no host has a successor, or if a group cannot take another member.
pub fn with_successors(applied: &str, next: &str) -> Option<(String, Cluster)> {
    let (before, after) = (model::parse(applied).ok()?, model::parse(next).ok()?);
    let mut new = added_hosts(&before, &after);
    let mut combined = None;
    for former in dropped_hosts(&before, &after) {
        let Some(at) = new.iter().position(|host| host.roles == former.roles) else { continue };
        let pair = (former.name.as_str(), new.remove(at).name.as_str());
        let text = combined.as_ref().map_or(applied, |(text, _): &(String, _)| text);
        // A replicated database has at most three hosts, so the successor may have to join it afterwards.
        let intermediate = |without| {
            let text = model::edit::with_pending_successor(text, next, pair, without)?;
            let cluster = model::parse(&text).ok().filter(|cluster| can_grow_to(&before, cluster, &former.name))?;
            Some((text, cluster))
        };
        combined = Some(intermediate(None).or_else(|| intermediate(Some(Role::Database)))?);
    }
    combined
}

/// Whether `before` can grow into `combined`: every copy of data stays on its host, and the groups of `former` get a
/// successor.
fn can_grow_to(before: &Cluster, combined: &Cluster, former: &HostName) -> bool {
    let keeps =
        |host: &Host| stateful_components(before, host).all(|c| c.hosts(combined).iter().any(|h| h.name == host.name));
    before.hosts.iter().all(keeps)
        && components::all().iter().all(|component| component.preflight().change_refusal(before, combined).is_none())
        && missing_groups(combined, former).iter().all(|component| component.descriptor().replacement_joins_later)
}

/// A note for each unfinished replacement.
pub fn unfinished_replacements(cluster: &Cluster) -> impl Iterator<Item = Note> {
    let note = |host: &Host| {
        Some(Note::new(REPLACEMENT_UNFINISHED).with("host", host.replaces.as_ref()?).with("successor", &host.name))
    };
    cluster.hosts.iter().filter_map(note)
}

#[cfg(test)]
mod tests {
    use super::*;

    const GALERA: &str = include_str!("../../../examples/three-node.yaml");
    const REPLICATION: &str = include_str!("../../../examples/replication.yaml");

    /// The groups that the successor joins only after the removal; `None` if it cannot join first at all.
    fn late_joined_groups(text: &str, former: &str) -> Option<Vec<&'static str>> {
        let next = model::edit::with_successor(text, former, "new", "10.88.0.77".parse().unwrap()).unwrap();
        let (_, combined) = with_successors(text, &next)?;
        Some(missing_groups(&combined, &former.into()).iter().map(|component| component.id()).collect())
    }

    #[test]
    fn a_replacement_host_joins_before_the_removal_if_its_groups_can_grow() {
        assert_eq!(late_joined_groups(GALERA, "node1"), Some(vec![]));
        assert_eq!(late_joined_groups(REPLICATION, "node2"), Some(vec!["replication"]));
        let pair = REPLICATION.replacen(", database]", "]", 1);
        assert_eq!(late_joined_groups(&pair, "node2"), Some(vec![]));
        let bricks = GALERA.replace("roles: [control", "roles: [storage, control") + "  storage: { glusterfs: {} }\n";
        assert_eq!(late_joined_groups(&bricks, "node3"), None);
        assert_eq!(with_successors(GALERA, GALERA), None);
        let kubernetes = model::preset(model::Preset::Kubernetes);
        assert_eq!(
            late_joined_groups(kubernetes, model::parse(kubernetes).unwrap().control_plane_nodes()[0].name.as_str()),
            None
        );
    }

    #[test]
    fn a_replacement_host_cannot_serve_a_vip_pinned_to_the_old_host() {
        let covered = |text: &str| {
            let next = model::edit::with_successor(text, "node3", "new", "10.88.0.77".parse().unwrap()).unwrap();
            covers_capabilities(&with_successors(text, &next).unwrap().1, &model::parse(&next).unwrap())
        };
        assert!(covered(GALERA) && covered(REPLICATION));
        assert!(!covered(&GALERA.replace("vip: 10.88.0.100", "vip: 10.88.0.100, candidates: [node3]")));
    }

    #[test]
    fn several_hosts_can_be_replaced_at_once() {
        let next =
            GALERA.replace("node1", "node4").replace("0.11", "0.14").replace("node2", "node5").replace("0.12", "0.15");
        let (_, combined) = with_successors(GALERA, &next).unwrap();
        let notes: Vec<_> = unfinished_replacements(&combined).map(|note| note.to_string()).collect();
        let each = |old: u8, new: u8| format!("replacement-not-ended host=node{old} successor=node{new}");
        assert_eq!(notes, [each(1, 4), each(2, 5)]);
    }

    #[test]
    fn database_handover_precedes_etcd_member_removal() {
        let actions = removal_actions(&model::parse(REPLICATION).unwrap(), &"node1".into());
        assert!(
            matches!(
                actions[..],
                [
                    RemovalAction::HandOver,
                    RemovalAction::RemoveMember { component: "etcd", .. },
                    RemovalAction::Uninstall
                ]
            ),
            "{actions:?}"
        );
    }
}
