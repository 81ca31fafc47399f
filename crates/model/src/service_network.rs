//! Service networks carry virtual IPs, separately from the traffic between the hosts.

use std::net::IpAddr;

use crate::types::{Cluster, Host, Network};

/// A host's connection to a service network.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ServiceLink<'c> {
    pub network: &'c Network,
    /// The host's own address on that network.
    pub address: IpAddr,
}

impl Host {
    /// The host's address on a network; `None` if it is not attached.
    pub fn address_on(&self, network: &Network) -> Option<IpAddr> {
        self.own_addresses().find(|address| network.cidr.contains(address))
    }

    /// The host's cluster address, followed by its service addresses.
    pub fn own_addresses(&self) -> impl Iterator<Item = IpAddr> {
        std::iter::once(self.address).chain(self.service_addresses.iter().copied())
    }
}

impl Cluster {
    pub fn network_of(&self, address: IpAddr) -> Option<&Network> {
        self.networks.iter().find(|network| network.cidr.contains(&address))
    }

    /// Whether any host has a service address on the network.
    pub fn is_service_network(&self, network: &Network) -> bool {
        self.hosts.iter().flat_map(|host| &host.service_addresses).any(|address| network.cidr.contains(address))
    }

    /// The networks from which hosts connect to each other. If no host has service addresses, these are all networks.
    pub fn cluster_networks(&self) -> impl Iterator<Item = &Network> {
        let is_separated = self.hosts.iter().any(|host| !host.service_addresses.is_empty());
        let has_host = |network: &Network| self.hosts.iter().any(|host| network.cidr.contains(&host.address));
        self.networks.iter().filter(move |network| !is_separated || has_host(network))
    }

    /// The service links of a host, in the order of its addresses.
    pub fn service_links(&self, host: &Host) -> Vec<ServiceLink<'_>> {
        let link = |address: &IpAddr| Some(ServiceLink { network: self.network_of(*address)?, address: *address });
        host.service_addresses.iter().filter_map(link).collect()
    }

    /// The service link on which a host holds or reaches a virtual IP; `None` if the host has no link to that network.
    pub fn service_link(&self, host: &Host, vip: IpAddr) -> Option<ServiceLink<'_>> {
        self.service_links(host).into_iter().find(|link| link.network.cidr.contains(&vip))
    }

    /// The host's own address on the interface that a virtual IP belongs on.
    pub fn address_on_vip_interface(&self, host: &Host, vip: IpAddr) -> IpAddr {
        self.service_link(host, vip).map_or(host.address, |link| link.address)
    }
}
