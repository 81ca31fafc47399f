//! Placement decisions that several components need.

use std::collections::BTreeSet;

use model::{Cluster, Endpoint, EndpointKind, Glusterfs, Host, HostName, Network, ReplicaSet, Role, Storage, Vip};

pub fn lvs_endpoints(cluster: &Cluster) -> impl Iterator<Item = (&Endpoint, &Vip, &model::Lvs)> {
    cluster.vips().filter_map(|(endpoint, vip)| Some((endpoint, vip, endpoint.lvs.as_ref()?)))
}

/// Whether a host's probe of an endpoint is meaningless and is left to other hosts. A gateway behind LVS directors
/// answers its own probe, and a director forwards its own connections regardless of which host holds the address.
pub fn cannot_probe(cluster: &Cluster, endpoint: &Endpoint, host: &Host) -> bool {
    if needs_no_route(cluster, endpoint, host) {
        return true;
    }
    let (EndpointKind::Vip(vip), Some(_)) = (&endpoint.kind, &endpoint.lvs) else { return false };
    let hops = |host: &Host| {
        if host.roles.contains(&Role::Gateway) { 0 } else { 2 - u8::from(vip.candidates.contains(&host.name)) }
    };
    hops(host) < 2
        && cluster.hosts.iter().any(|other| hops(other) > hops(host) && !needs_no_route(cluster, endpoint, other))
}

/// Whether an endpoint is on a service network that the host is not attached to, and the host is not one of its clients.
fn needs_no_route(cluster: &Cluster, endpoint: &Endpoint, host: &Host) -> bool {
    let EndpointKind::Vip(vip) = &endpoint.kind else { return false };
    let is_detached = |network: &Network| host.address_on(network).is_none() && cluster.is_service_network(network);
    let uses_database = || {
        host.roles.contains(&Role::Compute)
            || cluster.services.iter().any(|service| service.uses_database() && service.hosts().contains(&host.name))
    };
    cluster.network_of(vip.address).is_some_and(is_detached)
        && !(endpoint.pair || (endpoint.name == model::DATABASE && uses_database()))
}

/// The workers that run etcd's grpc-proxy.
pub fn grpc_proxy_hosts(cluster: &Cluster) -> Vec<&Host> {
    if cluster.kubernetes.as_ref().is_some_and(|it| it.grpc_proxy) { cluster.workers() } else { vec![] }
}

/// The named hosts, in the order of the cluster file.
pub fn named_hosts<'c>(cluster: &'c Cluster, names: impl Iterator<Item = &'c HostName>) -> Vec<&'c Host> {
    let names: BTreeSet<_> = names.collect();
    cluster.hosts.iter().filter(|host| names.contains(&host.name)).collect()
}

pub fn brick_hosts(cluster: &Cluster) -> Vec<&Host> {
    cluster.glusterfs().map(|volume| named_hosts(cluster, volume.bricks())).unwrap_or_default()
}

pub fn mount_host_names(cluster: &Cluster) -> impl Iterator<Item = &HostName> {
    cluster.storage.iter().flat_map(Storage::mounts).flat_map(|mount| &mount.hosts)
}

pub fn mount_hosts(cluster: &Cluster) -> Vec<&Host> {
    named_hosts(cluster, mount_host_names(cluster))
}

/// How many bricks of a set must accept a write.
pub fn brick_quorum(set: &ReplicaSet) -> usize {
    wire::storage::quorum(set.bricks().count())
}

/// The volume's replica sets, in the format of the hosts' configuration files.
pub fn replica_sets(volume: &Glusterfs) -> Vec<wire::singleton::ReplicaSet> {
    let to_wire = |set: &ReplicaSet| wire::singleton::ReplicaSet {
        bricks: set.bricks().map(HostName::to_string).collect(),
        quorum: brick_quorum(set),
    };
    volume.sets.iter().map(to_wire).collect()
}

/// Whether the cluster file prepares hosts for the platform's installer, rather than only naming the platform.
pub fn prepares_for_installer(cluster: &Cluster) -> bool {
    cluster.platform_served_endpoints().next().is_some() || cluster.kubernetes.is_some()
}
