//! Additional networks of a lab. Each is a bridge of its own; network number N is the interface `hostN` in a host.

use std::collections::BTreeMap;
use std::fs;
use std::net::Ipv4Addr;
use std::path::Path;
use std::process::Command;
use std::str::FromStr;

use ipnet::Ipv4Net;

use crate::error::IoContext;
use crate::names::{self, Names};
use crate::options::{HostSpec, check_hosts, numbered_hosts, operator_address};
use crate::site::create_dir;
use crate::state::{HostState, Network, State};
use crate::{Error, Lab, Result, network, subnets};

/// The name of network number 0, which every lab has.
pub const FIRST_NETWORK: &str = "cluster";
/// Interface names have one digit for the network number.
const MAX_ADDITIONAL_NETWORKS: usize = 9;

/// systemd-nspawn creates the additional veth interfaces at each boot, but attaches them to no bridge. This script
/// attaches each `INTERFACE=BRIDGE` of its first argument in the background, and executes the remaining arguments.
const ATTACH_SCRIPT: &str = r#"
for pair in $1; do
  ( (
    tries=0
    until ip link set dev "${pair%=*}" master "${pair#*=}" up 2>/dev/null || [ "$tries" -ge 600 ]; do
      tries=$((tries + 1))
      sleep 0.1
    done
  ) & )
done
shift
exec "$@"
"#;

/// The specification of an additional network.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NetworkSpec {
    pub name: String,
    /// `None` selects a free subnet.
    pub subnet: Option<Ipv4Net>,
    /// The attached hosts. `None` attaches all hosts, at .11, .12, …
    pub hosts: Option<Vec<HostSpec>>,
    /// Addresses that the operator's machine must not take, such as virtual IPs.
    pub reserved: Vec<Ipv4Addr>,
}

impl FromStr for NetworkSpec {
    type Err = Error;

    /// `NAME` or `NAME=SUBNET`.
    fn from_str(text: &str) -> Result<Self> {
        let (name, subnet) = match text.split_once('=') {
            Some((name, subnet)) => (name, Some(subnet.parse().map_err(|_| Error::BadNetwork(text.to_owned()))?)),
            None => (text, None),
        };
        Ok(Self { name: name.to_owned(), subnet, hosts: None, reserved: vec![] })
    }
}

/// Chooses subnets that do not overlap the `used` ones, and assigns the hosts' addresses.
pub(crate) fn allocate(
    specs: &[NetworkSpec],
    hosts: &mut [HostState],
    mut used: Vec<(Ipv4Net, String)>,
) -> Result<Vec<Network>> {
    let mut networks: Vec<Network> = Vec::new();
    for (spec, number) in specs.iter().zip(1..) {
        names::check("network", &spec.name, 63)?;
        if number > MAX_ADDITIONAL_NETWORKS
            || spec.name == FIRST_NETWORK
            || networks.iter().any(|other| other.name == spec.name)
        {
            return Err(Error::BadNetwork(spec.name.clone()));
        }
        let subnet = subnets::choose(spec.subnet, &used)?;
        used.push((subnet, format!("{subnet} of the lab's network {}", spec.name)));
        let attached = match &spec.hosts {
            Some(listed) => listed.clone(),
            None => {
                let all = numbered_hosts(hosts.len(), subnet)?.into_iter().zip(&*hosts);
                all.map(|(free, host)| HostSpec { name: host.name.clone(), ..free }).collect()
            }
        };
        check_hosts(subnet, &attached)?;
        for host in &mut *hosts {
            host.links.extend(attached.iter().find(|it| it.name == host.name).map(|it| (number, it.address)));
        }
        let operator = operator_address(subnet, &attached, &spec.reserved)?;
        networks.push(Network { name: spec.name.clone(), subnet, operator });
    }
    Ok(networks)
}

/// The networks of a saved lab. They must be reused, because the hosts' disks contain their addresses.
pub(crate) fn saved_network_specs(state: &State) -> Vec<NetworkSpec> {
    let spec = |(network, number): (&Network, usize)| {
        let host = |host: &HostState| Some(HostSpec { name: host.name.clone(), address: *host.links.get(&number)? });
        let hosts = Some(state.hosts.iter().filter_map(host).collect());
        let reserved = network.subnet.hosts().take_while(|address| *address != network.operator).collect();
        NetworkSpec { name: network.name.clone(), subnet: Some(network.subnet), hosts, reserved }
    };
    state.networks.iter().zip(1..).map(spec).collect()
}

/// Writes the commands that configure a host's additional interfaces at boot, below its `/etc`.
pub(crate) fn configure(etc: &Path, state: &State, host: &HostState) -> Result<()> {
    if host.links.is_empty() {
        return Ok(());
    }
    let mut unit = "[Service]\n".to_owned();
    for ((number, address), nic) in host.links.iter().zip(1..) {
        let Some(network) = state.networks.get(number - 1) else { continue };
        let (name, prefix) = (format!("host{number}"), network.subnet.prefix_len());
        // In an emulated host, the interface is called `ethN` and must be renamed.
        unit += &format!(
            "ExecStartPost=/bin/sh -c '[ -e /sys/class/net/{name} ] || ip link set eth{nic} name {name}'\n\
             ExecStartPost=/bin/ip link set {name} up\n\
             ExecStartPost=/bin/ip address replace {address}/{prefix} dev {name}\n"
        );
    }
    let directory = etc.join("systemd/system/lab-network.service.d");
    create_dir(&directory, 0o755)?;
    let path = directory.join("links.conf");
    fs::write(&path, unit).doing("cannot write", &path)
}

/// Appends `systemd-nspawn` to a command line, with the host's additional veth interfaces.
pub(crate) fn append_nspawn(command: &mut Command, names: &Names, host: &HostState) -> Result<()> {
    let veth = |number: &usize| names.host_interface(host.index, *number);
    if !host.links.is_empty() {
        host.links.keys().try_for_each(|number| network::remove_link(&veth(number)))?;
        let pairs: Vec<_> = host.links.keys().map(|n| format!("{}={}", veth(n), names.bridge_of(*n))).collect();
        command.args(["sh", "-c", ATTACH_SCRIPT, "attach", &pairs.join(" ")]);
    }
    command.arg("systemd-nspawn");
    command.args(host.links.keys().map(|number| format!("--network-veth-extra={}:host{number}", veth(number))));
    Ok(())
}

impl HostState {
    /// The numbers of the networks that the host is attached to.
    pub(crate) fn networks(&self) -> impl Iterator<Item = usize> {
        std::iter::once(0).chain(self.links.keys().copied())
    }
}

impl State {
    /// The names of all networks, in the order of their numbers.
    pub(crate) fn network_names(&self) -> impl Iterator<Item = &str> {
        std::iter::once(FIRST_NETWORK).chain(self.networks.iter().map(|network| network.name.as_str()))
    }

    /// A host's addresses on the additional networks, by network name.
    pub(crate) fn addresses_of(&self, host: &HostState) -> BTreeMap<String, Ipv4Addr> {
        let named = |(name, number): (&str, usize)| Some((name.to_owned(), *host.links.get(&number)?));
        self.network_names().zip(0..).filter_map(named).collect()
    }
}

impl Lab {
    /// The additional networks, numbered from 1.
    pub fn networks(&self) -> &[Network] {
        &self.state.networks
    }

    /// The number of the network with this name, for [`crate::Cut::Link`].
    pub fn network_number(&self, name: &str) -> Result<usize> {
        let names: Vec<_> = self.state.network_names().collect();
        names.iter().position(|known| *known == name).ok_or_else(|| Error::NoSuchNetwork {
            lab: self.state.name.clone(),
            network: name.to_owned(),
            known: names.join(", "),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::{HostKind, Power, VmSize};

    fn allocated(specs: &[&str]) -> Result<String> {
        let host = |index: usize| HostState {
            name: format!("h{index}"),
            address: Ipv4Addr::UNSPECIFIED,
            links: BTreeMap::new(),
            index,
            kind: HostKind::Container,
            size: VmSize::default(),
            power: Power::On,
        };
        let (mut hosts, used) = ([host(1), host(2)], vec![(crate::options::FIRST_SUBNET, String::new())]);
        let specs: Vec<NetworkSpec> = specs.iter().map(|text| text.parse()).collect::<Result<_>>()?;
        allocate(&specs, &mut hosts, used)?;
        Ok(format!("{:?}", hosts[1].links))
    }

    #[test]
    fn networks_need_distinct_names_and_non_overlapping_subnets() {
        assert_eq!(allocated(&["a", "b=10.7.0.0/24", "c"]).unwrap(), "{1: 10.89.0.12, 2: 10.7.0.12, 3: 10.89.1.12}");
        let refused: [&[&str]; 6] =
            [&["cluster"], &["a", "a"], &["A"], &["a=x"], &["a=10.88.0.0/24"], &["a", "b=10.89.0.0/16"]];
        for specs in refused {
            assert!(allocated(specs).is_err(), "{specs:?}");
        }
    }
}
