//! Preflight checks for moves: changes of a host's name or address.

use std::collections::BTreeMap;
use std::net::IpAddr;

use model::{Cluster, Host, HostName};
use wire::host_move::{HostMove, names};
use wire::query::{self, Query};
use wire::{ClusterState, FactQuery, Facts, Note};

use super::{Check, Finding, Severity, ports, vips};
use crate::readdress::{component_refusal, moves};

/// The agent's configuration records the name under which a machine was deployed.
fn agent_config_query() -> Query<Option<String>> {
    query::file(components::AGENT_CONFIGURATION)
}

fn deployed_name(facts: &Facts) -> Option<String> {
    let configuration: serde_json::Value = serde_json::from_str(facts.get(&agent_config_query())?.as_ref()?).ok()?;
    configuration["host"].as_str().map(str::to_owned)
}

/// The facts that [`relocation_refusals`] needs in addition to those of a run.
pub fn relocation_queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let mut queries = vips::queries(cluster, host);
    queries.retain(|query| matches!(query, FactQuery::Answers(_)));
    queries.extend(components::external_query(cluster, host));
    queries.extend([ports::query(cluster, host).into(), agent_config_query().into()]);
    queries
}

/// Preflight errors for these moves. `skipped` lists the hosts that the operator agreed to skip.
pub fn relocation_refusals(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    moves: &[HostMove],
    skipped: &[HostName],
) -> Vec<Finding> {
    let mut check = Check { cluster, facts, findings: Vec::new() };
    ports::check(&mut check);
    check.findings.retain(|finding| finding.note.code.starts_with("preflight-firewall"));
    vips::check_addresses(&mut check);
    for host in &cluster.hosts {
        let change = moves.iter().find(|change| change.name == host.name.as_str());
        let may_skip = change.is_none_or(|change| skipped.contains(&host.name) && !change.is_renamed());
        let note = match facts.get(&host.name) {
            None if change.is_some_and(HostMove::is_renamed) => Some(Note::new("relocation-renamed-unreachable")),
            None => (!may_skip).then(|| Note::new("relocation-unreachable")),
            Some(facts) if facts.cluster.is_none() => (!may_skip).then(|| Note::new("relocation-blank")),
            Some(facts) => move_refusal(cluster, host, facts, change),
        };
        if let Some(note) = note {
            check.add_for_host(Severity::Error, host, note.with("host", &host.name).with("address", host.address));
        }
    }
    check.findings.retain(|finding| finding.severity == Severity::Error);
    check.findings
}

fn move_refusal(cluster: &Cluster, host: &Host, facts: &Facts, change: Option<&HostMove>) -> Option<Note> {
    let is_expected = |name: &String| name == host.name.as_str() || change.is_some_and(|it| it.former_name == *name);
    if let Some(found) = deployed_name(facts).filter(|name| !is_expected(name)) {
        return Some(Note::new("relocation-other-machine").with("found", found));
    }
    let addresses = || facts.interfaces.iter().flat_map(|interface| &interface.addresses);
    if addresses().all(|(address, _)| *address != host.address) {
        return Some(Note::new("relocation-no-address"));
    }
    // The kernel could use the former address for connections to peers, which accept only the new one.
    let former = change.filter(|change| change.is_readdressed())?.former_address;
    let (_, prefix) = addresses().find(|(address, _)| *address == former)?;
    let has_peers = cluster.hosts.iter().any(|peer| same_subnet(former, peer.address, *prefix));
    has_peers.then(|| Note::new("relocation-former-address").with("former", former))
}

fn same_subnet(one: IpAddr, other: IpAddr, prefix: u8) -> bool {
    let common = match (one, other) {
        (IpAddr::V4(one), IpAddr::V4(other)) => (one.to_bits() ^ other.to_bits()).leading_zeros(),
        (IpAddr::V6(one), IpAddr::V6(other)) => (one.to_bits() ^ other.to_bits()).leading_zeros(),
        _ => return false,
    };
    common >= u32::from(prefix)
}

/// Refuses an ordinary run that would change the name or address of a deployed machine, or start one whose move is
/// incomplete. A blank machine in a host's place is a replacement.
pub(super) fn needs_relocation(check: &Check<'_>, state: &ClusterState, applied: Option<&Cluster>) -> Option<Note> {
    let is_deployed = |host: &HostMove| {
        let facts = check.facts.get(&HostName::from(host.name.as_str()));
        facts.is_some_and(|facts| !facts.came_up.is_empty()) && !state.left.contains(&host.former_name)
    };
    let pending: Vec<_> = state.moves.iter().filter(|host| is_deployed(host)).collect();
    if !pending.is_empty() {
        return Some(Note::new("relocation-incomplete").with("hosts", names(pending)));
    }
    let mut moved = moves(applied?, check.cluster);
    moved.retain(is_deployed);
    // A file that also drops a host cannot be a move, and the refusal of that removal matters more.
    let is_dropped = |old_host: &Host| {
        let name = old_host.name.to_string();
        let has_moved = moved.iter().any(|host| host.former_name == name);
        check.cluster.host(&old_host.name).is_none() && !has_moved && !state.left.contains(&name)
    };
    if moved.is_empty() || applied?.hosts.iter().any(is_dropped) {
        return None;
    }
    Some(component_refusal(applied?, check.cluster, &moved).unwrap_or_else(|| command_hint(&moved)))
}

/// Suggests the command for these moves. Either command performs all moves in an edited file.
fn command_hint(moved: &[HostMove]) -> Note {
    if let Some(first) = moved.first().filter(|_| moved.iter().all(HostMove::is_renamed)) {
        return Note::new("relocation-rename-needed").with("former", &first.former_name).with("host", &first.name);
    }
    let former: Vec<_> = moved.iter().map(|host| host.former_name.as_str()).collect();
    Note::new("relocation-needed").with("hosts", former.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_only_renames_hosts_is_referred_to_node_rename() {
        let host = |name: &str, number: u8| HostMove {
            name: name.to_owned(),
            address: [10, 0, 0, number].into(),
            former_name: "node1".to_owned(),
            former_address: [10, 0, 0, 1].into(),
        };
        for (moved, expected) in [
            (vec![host("db1", 1)], "relocation-rename-needed"),
            (vec![host("node1", 2)], "relocation-needed"),
            (vec![host("db1", 1), host("node1", 2)], "relocation-needed"),
        ] {
            assert_eq!(command_hint(&moved).code, expected, "{moved:?}");
        }
    }
}
