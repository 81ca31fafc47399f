//! The configuration file of the fencing daemons and lease controllers.

use std::collections::BTreeMap;
use std::net::IpAddr;

use model::Cluster;
use serde::{Deserialize, Serialize};

use crate::component::HostFacts;
use crate::shared::{agent_config, credentials, links, placement};

/// The daemons reread this configuration, so a change restarts nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SingletonConfig {
    pub host: String,
    pub etcd: agent_config::EtcdAccess,
    /// The singleton services.
    pub services: Vec<String>,
    pub sets: Vec<wire::singleton::ReplicaSet>,
    pub addresses: BTreeMap<String, IpAddr>,
    /// For each virtual IP on a service network, this host's address there.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub service_addresses: BTreeMap<IpAddr, IpAddr>,
}

pub(crate) fn has_singletons(cluster: &Cluster) -> bool {
    cluster.services.iter().any(model::Service::is_singleton)
}

pub(crate) fn configuration(HostFacts { cluster, host, .. }: HostFacts<'_>) -> String {
    agent_config::to_json(&SingletonConfig {
        host: host.name.to_string(),
        etcd: credentials::etcd_access(cluster),
        services: cluster.services.iter().filter(|s| s.is_singleton()).map(|s| s.name.clone()).collect(),
        sets: cluster.glusterfs().map(placement::replica_sets).unwrap_or_default(),
        addresses: cluster.hosts.iter().map(|host| (host.name.to_string(), host.address)).collect(),
        service_addresses: links::service_addresses(cluster, host, cluster.service_vips().map(|(_, vip)| vip)),
    })
}
