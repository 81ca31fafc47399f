//! Test fixtures: the example clusters, and the facts of freshly installed hosts.

use model::{Cluster, Host, Preset};
use wire::{Facts, Interface};

/// The cluster of an example file.
pub fn cluster(preset: Preset) -> Cluster {
    model::parse(model::preset(preset)).unwrap()
}

/// A host whose address is on `ens3`: no component may assume the name of an interface.
pub fn facts(host: &Host) -> Facts {
    let interface = |name: &str, address: std::net::IpAddr, prefix| Interface {
        name: name.to_owned(),
        addresses: vec![(address, prefix)],
    };
    let services =
        host.service_addresses.iter().zip(1..).map(|(it, vlan)| interface(&format!("bond0.{vlan}"), *it, 24));
    Facts {
        hostname: host.name.to_string(),
        interfaces: [
            interface("lo", "127.0.0.1".parse().unwrap(), 8),
            interface("ens3", host.address, 24),
            interface("docker0", "172.17.0.1".parse().unwrap(), 16),
        ]
        .into_iter()
        .chain(services)
        .collect(),
        ..Facts::default()
    }
}
