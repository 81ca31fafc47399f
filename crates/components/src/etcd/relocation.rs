//! Changes the names and addresses of etcd's members, preserving every member's log.
//!
//! Peer URLs are stored in the replicated log, so changing them takes a quorum, and members that have all moved cannot
//! find each other. They therefore start once with a local proxy that redirects the former addresses to the new ones.
//! `--force-new-cluster` would need no quorum, but it discards the entries beyond one member's saved commit index, which
//! can include acknowledged writes. A name needs no update: a member publishes it at every start.

use std::net::SocketAddr;

use model::Host;
use wire::host_move::HostMove;
use wire::{EtcdChange, Note, Resource};

use super::instance::Etcd;
use crate::component::{ClusterFacts, HostFacts, HostWork, Relocation};

/// The reachable members with intact data.
fn voters(etcd: Etcd, view: ClusterFacts<'_>) -> Vec<&Host> {
    let has_data = |host: &&Host| {
        view.fact(&host.name, &etcd.data_query(view.cluster)) == Some(&true)
            && etcd.damage_note(view, &host.name).is_none()
    };
    etcd.members(view.cluster).into_iter().filter(has_data).collect()
}

/// Plans the members' name and address changes. `desired` returns a member's desired state.
pub(super) fn plan(
    etcd: Etcd,
    view: ClusterFacts<'_>,
    moves: &[HostMove],
    desired: impl Fn(HostFacts<'_>) -> Vec<Resource>,
) -> Result<Relocation, Note> {
    let (members, voters) = (etcd.members(view.cluster), voters(etcd, view));
    let member_moves: Vec<_> =
        moves.iter().filter(|change| members.iter().any(|host| host.name.as_str() == change.name)).collect();
    if member_moves.is_empty() {
        return Ok(Relocation::default());
    }
    if voters.len() * 2 <= members.len() {
        let missing: Vec<_> = members.iter().filter(|host| !voters.contains(host)).map(|h| h.name.as_str()).collect();
        return Err(Note::new("relocation-no-quorum").with("component", etcd.id()).with("hosts", missing.join(", ")));
    }
    let peer = |address| SocketAddr::new(address, etcd.ports(view.cluster)[1]);
    let readdressed = member_moves.iter().filter(|change| change.is_readdressed());
    let moved: Vec<_> = readdressed.map(|change| (peer(change.former_address), peer(change.address))).collect();
    let change = |host: &Host, change| {
        etcd.membership_change(host.name.to_string(), vec![etcd.client_address(view.cluster, host)], change)
    };

    let mut relocation = Relocation::default();
    for (at, own) in view.moved(&voters, moves) {
        // Peers verify the address that they dial, which is the former one until the update.
        let certificate = desired(at).into_iter().find_map(|resource| match resource {
            Resource::Certificate(mut certificate) if own.is_readdressed() => {
                certificate.subjects.push(own.former_address.to_string());
                Some(Resource::Certificate(certificate))
            }
            _ => None,
        });
        let peers = members.iter().map(|host| peer(host.address)).collect();
        let start = EtcdChange::StartRedirected { moved: moved.clone(), peers, flag: etcd.bootstrap_env_file().into() };
        let resources = [etcd.unit_resource(false)].into_iter().chain(certificate).chain([change(at.host, start)]);
        relocation.reconnect.push((at.host.name.clone(), resources.collect()));
        relocation.finish.push((at.host.name.clone(), vec![etcd.unit_resource(false)]));
    }
    // The first voter updates the URLs. The others wait until they have applied that, before any of them stops.
    for host in voters.into_iter().filter(|_| !moved.is_empty()) {
        let update = EtcdChange::UpdatePeers { moved: moved.clone() };
        relocation.update.push((host.name.clone(), vec![change(host, update)]));
    }
    Ok(relocation)
}

/// Renames hosts in another component's keys; see [`EtcdChange::RenameHost`].
pub(crate) fn rename_in_keys(
    view: ClusterFacts<'_>,
    moves: &[HostMove],
    prefixes: &[String],
    fields: &[(String, String)],
) -> Vec<HostWork> {
    let Some(through) = voters(Etcd::Own, view).first().copied() else { return vec![] };
    let rename = |host: &HostMove| {
        let (former, prefixes, fields) = (host.former_name.clone(), prefixes.to_vec(), fields.to_vec());
        let client = Etcd::Own.client_address(view.cluster, through);
        Etcd::Own.membership_change(
            host.name.clone(),
            vec![client],
            EtcdChange::RenameHost { former, prefixes, fields },
        )
    };
    let resources: Vec<_> = moves.iter().filter(|host| host.is_renamed()).map(rename).collect();
    if resources.is_empty() || prefixes.is_empty() { vec![] } else { vec![(through.name.clone(), resources)] }
}
