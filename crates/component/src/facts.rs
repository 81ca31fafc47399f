//! The observed facts that a component decides on.

use std::collections::BTreeMap;
use std::net::IpAddr;

use model::{Cluster, Host, HostName};
use wire::Facts;
use wire::query::Query;

/// One host of a cluster, with its facts.
#[derive(Clone, Copy)]
pub struct HostFacts<'a> {
    pub cluster: &'a Cluster,
    pub host: &'a Host,
    pub facts: &'a Facts,
}

impl<'a> HostFacts<'a> {
    /// The host's answer to a query, or `None` if it was not queried.
    pub fn fact<A>(&self, query: &Query<A>) -> Option<&'a A> {
        self.facts.get(query)
    }

    /// The interface that has the host's cluster address.
    pub fn interface(&self) -> Option<&str> {
        self.interface_with(self.host.address)
    }

    /// The interface that a virtual IP is assigned to.
    pub fn interface_for(&self, vip: IpAddr) -> Option<&str> {
        self.interface_with(self.cluster.address_on_vip_interface(self.host, vip))
    }

    /// The interface that has this address.
    pub fn interface_with(&self, address: IpAddr) -> Option<&'a str> {
        self.facts.interfaces.iter().find(|i| i.addresses.iter().any(|(a, _)| *a == address)).map(|i| i.name.as_str())
    }
}

/// The facts of all hosts. A host that is missing from `facts` was unreachable.
#[derive(Clone, Copy)]
pub struct ClusterFacts<'a> {
    pub cluster: &'a Cluster,
    pub facts: &'a BTreeMap<HostName, Facts>,
    /// The member whose data the operator has chosen for recovery from a full outage.
    pub recover_with: Option<&'a HostName>,
}

impl<'a> ClusterFacts<'a> {
    /// A host's answer to a query, or `None` if it was not reached or not queried.
    pub fn fact<A>(&self, host: &HostName, query: &Query<A>) -> Option<&'a A> {
        self.facts.get(host)?.get(query)
    }

    /// Whether the unit has ever started successfully on the host, regardless of its current state.
    pub fn has_ever_started(&self, host: &HostName, unit: &str) -> bool {
        self.facts.get(host).is_some_and(|f| f.came_up.iter().any(|u| u == unit))
    }

    pub fn unreachable_hosts<'h>(&self, hosts: &[&'h Host]) -> Vec<&'h Host> {
        hosts.iter().copied().filter(|h| !self.facts.contains_key(&h.name)).collect()
    }
}
