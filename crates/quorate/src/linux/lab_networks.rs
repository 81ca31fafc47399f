//! The additional networks of `quorate lab`.

use std::net::{IpAddr, Ipv4Addr};

use lab::{Cut, Error, HostSpec, IpNet, Lab, NetworkSpec};
use model::{Cluster, Host};

fn v4(address: IpAddr) -> Option<Ipv4Addr> {
    if let IpAddr::V4(address) = address { Some(address) } else { None }
}

fn additional_addresses(host: &Host) -> impl Iterator<Item = IpAddr> {
    let external = host.external_address.filter(|external| host.own_addresses().all(|own| own != *external));
    host.service_addresses.iter().copied().chain(external)
}

/// The networks of a cluster file that have service addresses or external addresses.
pub fn from_cluster(cluster: &Cluster) -> Result<Vec<NetworkSpec>, Error> {
    let mut specs: Vec<NetworkSpec> = Vec::new();
    for (host, address) in cluster.hosts.iter().flat_map(|host| additional_addresses(host).map(move |it| (host, it))) {
        let network = cluster.network_of(address).filter(|network| !network.cidr.contains(&host.address));
        let (Some(model::Network { name, cidr: IpNet::V4(subnet) }), Some(address)) = (network, v4(address)) else {
            let why = format!("the address {address} of {} is in no separate IPv4 network of the file", host.name);
            return Err(Error::UnsupportedCluster(why));
        };
        let attached = HostSpec { name: host.name.to_string(), address };
        if let Some(spec) = specs.iter_mut().find(|spec| spec.name == *name) {
            spec.hosts.get_or_insert_default().push(attached);
        } else {
            let vips = cluster.vips().map(|(_, vip)| vip.address).chain(cluster.service_vips().map(|(_, vip)| vip));
            let reserved = vips.filter_map(v4).collect();
            specs.push(NetworkSpec {
                name: name.clone(),
                subnet: Some(*subnet),
                hosts: Some(vec![attached]),
                reserved,
            });
        }
    }
    Ok(specs)
}

/// The link failures between these hosts and a network, once for each value of `unplugged`.
pub fn cuts(lab: &Lab, hosts: &str, network: &str, unplugged: &[bool]) -> Result<Vec<Cut>, Error> {
    let network = lab.network_number(network)?;
    let cut = |host: &str, unplugged: bool| Cut::Link { host: host.to_owned(), network, unplugged };
    Ok(hosts.split(',').flat_map(|host| unplugged.iter().map(move |it| cut(host, *it))).collect())
}

/// Prints one line for each additional network, with the hosts' addresses.
pub fn print(lab: &Lab) {
    for (network, number) in lab.networks().iter().zip(1_usize..) {
        let attached = |host: &lab::HostState| Some(format!("{} {}", host.name, host.links.get(&number)?));
        let hosts: Vec<_> = lab.hosts().iter().filter_map(attached).collect();
        println!("network {} ({}, interface host{number}): {}", network.name, network.subnet, hosts.join(", "));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lab_networks_are_derived_from_the_cluster_file() {
        let example = model::preset(model::Preset::Networks);
        let networks = |text: &str| from_cluster(&model::parse(text).unwrap());
        let summary = |spec: &NetworkSpec| format!("{} {}", spec.name, spec.hosts.as_ref().unwrap()[2].address);
        let found: Vec<_> = networks(example).unwrap().iter().map(summary).collect();
        assert_eq!(found, ["service 10.88.1.13", "management 10.88.2.13"]);
        assert_eq!(networks(model::preset(model::Preset::ThreeNode)).unwrap(), []);
        assert!(networks(&example.replace("10.88.2.13", "203.0.113.13")).is_err());
    }
}
