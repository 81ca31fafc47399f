//! A lab's specification and its validation.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr};
use std::path::{Component, Path, PathBuf};
use std::str::FromStr;
use std::time::Duration;

use ipnet::{IpNet, Ipv4Net};
use serde::{Deserialize, Serialize};

use crate::{Architecture, Error, NetworkSpec, Profile, Release, Result, Site, VmSize, names};

/// A host with a given name and address, for example from a cluster file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostSpec {
    pub name: String,
    pub address: Ipv4Addr,
}

/// Which hosts a lab has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Hosts {
    /// node1 to nodeN at addresses .11, .12, … of the given subnet, or of a free one.
    Count(usize, Option<Ipv4Net>),
    /// The given hosts on the given subnet.
    Listed {
        subnet: Ipv4Net,
        hosts: Vec<HostSpec>,
        /// Addresses that the operator's machine must not take, such as virtual IPs.
        reserved: Vec<Ipv4Addr>,
    },
    /// The hosts of the lab saved in this directory, with their disks and their subnet.
    Saved(PathBuf),
}

/// A directory of every host that is a separate, size-limited filesystem. It can fill up without affecting the host's
/// root or this machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Filesystem {
    /// Absolute, such as /var/lib/mysql. The directory's original content is copied into it.
    pub path: PathBuf,
    pub mib: u64,
}

/// The allowed sizes: enough for a database or etcd, but not too large for a test machine.
const FILESYSTEM_MIB: std::ops::RangeInclusive<u64> = 32..=16 * 1024;

impl FromStr for Filesystem {
    type Err = Error;

    /// `PATH=SIZE`. The size is in MiB, or has the suffix M or G.
    fn from_str(text: &str) -> Result<Self> {
        let parse = || {
            let (path, size) = text.rsplit_once('=')?;
            let (number, unit) = match size.strip_suffix(['G', 'g']) {
                Some(number) => (number, 1024),
                None => (size.strip_suffix(['M', 'm']).unwrap_or(size), 1),
            };
            Some(Self { path: path.into(), mib: number.parse::<u64>().ok()?.checked_mul(unit)? })
        };
        let filesystem = parse().ok_or_else(|| Error::BadFilesystem(text.to_owned()))?;
        filesystem.check()?;
        Ok(filesystem)
    }
}

impl Filesystem {
    fn check(&self) -> Result<()> {
        let is_normalized = self.path.components().skip(1).all(|c| matches!(c, Component::Normal(_)));
        let is_valid = self.path.is_absolute()
            && is_normalized
            && self.path != Path::new("/")
            && FILESYSTEM_MIB.contains(&self.mib);
        if is_valid { Ok(()) } else { Err(Error::BadFilesystem(format!("{}={}", self.path.display(), self.mib))) }
    }
}

/// The specification of a lab.
#[derive(Clone, Debug)]
pub struct Options {
    pub site: Site,
    /// Lower-case letters, digits, hyphens; at most 32.
    pub name: String,
    pub hosts: Hosts,
    /// Networks in addition to that of [`Self::hosts`].
    pub networks: Vec<NetworkSpec>,
    /// Additional authorized SSH keys, one line each.
    pub authorized_keys: Vec<String>,
    /// Directories of each host that get a filesystem of limited size.
    pub filesystems: Vec<Filesystem>,
    /// The hosts that are virtual machines. Killing one is a power loss, which discards its page cache.
    pub vms: Vec<String>,
    /// The size of each virtual machine.
    pub vm_size: VmSize,
    /// The architecture of the virtual machines. ARM hosts are always bare.
    pub vm_architecture: Architecture,
    /// The distribution that the hosts imitate.
    pub profile: Profile,
    pub release: Release,
    /// Hosts with systemd and sshd, but without the engines (MariaDB, etcd and so on) or a package manager.
    pub bare: bool,
    /// Makes fsync in containers a no-op, so that no host waits for other hosts' writes to the shared disk. A killed
    /// container still loses nothing, but a crash of the machine corrupts the lab. Kubernetes hosts also get coarser
    /// timers, which saves CPU time. Not for measurements.
    pub volatile: bool,
    /// A directory that is layered over the root filesystem of every container. It is not copied, so it must not change
    /// while the lab or its saved disks exist.
    pub layer: Option<PathBuf>,
    /// Whether the hosts can run containers, as Kubernetes requires.
    pub nested: bool,
    /// The timeout for each host to answer on SSH.
    pub boot_timeout: Duration,
}

impl Hosts {
    /// The hosts of a cluster file. Fails unless all are in one IPv4 network, because they share a bridge.
    pub fn listed(networks: &[IpNet], hosts: &[(String, IpAddr)], reserved: &[IpAddr]) -> Result<Self> {
        let v4 = |a: &IpAddr| match a {
            IpAddr::V4(a) => Some(*a),
            IpAddr::V6(_) => None,
        };
        let listed = hosts.iter().map(|(name, address)| match v4(address) {
            Some(address) => Ok(HostSpec { name: name.clone(), address }),
            None => Err(Error::UnsupportedCluster(format!("host {name} has the IPv6 address {address}"))),
        });
        let hosts: Vec<_> = listed.collect::<Result<_>>()?;
        let contains_all_hosts = |net: &IpNet| match net {
            IpNet::V4(net) if hosts.iter().all(|h| net.contains(&h.address)) => Some(*net),
            _ => None,
        };
        let subnet = networks
            .iter()
            .find_map(contains_all_hosts)
            .ok_or_else(|| Error::UnsupportedCluster("its hosts are not all in one of its IPv4 networks".to_owned()))?;
        Ok(Self::Listed { subnet, hosts, reserved: reserved.iter().filter_map(v4).collect() })
    }
}

impl Options {
    /// A lab of `count` hosts on a free subnet.
    pub fn new(name: impl Into<String>, count: usize) -> Self {
        Self {
            site: Site::from_env(),
            name: name.into(),
            hosts: Hosts::Count(count, None),
            networks: Vec::new(),
            authorized_keys: Vec::new(),
            filesystems: Vec::new(),
            vms: Vec::new(),
            vm_size: VmSize::default(),
            vm_architecture: Architecture::default(),
            profile: Profile::default(),
            release: Release::default(),
            bare: false,
            volatile: false,
            layer: None,
            nested: false,
            // 30 hosts boot in 7 s on two busy cores, but a slow disk right after a root build takes much longer.
            boot_timeout: Duration::from_secs(120),
        }
    }

    pub(crate) fn check(&self) -> Result<()> {
        names::check("lab", &self.name, 32)?;
        self.check_systems()?;
        match (self.vms.first(), self.filesystems.first()) {
            (Some(host), Some(_)) => Err(Error::VmFilesystem(host.clone())),
            _ => self.filesystems.iter().try_for_each(Filesystem::check),
        }
    }
}

/// The subnet of the first lab on a machine; examples use its addresses.
pub const FIRST_SUBNET: Ipv4Net = Ipv4Net::new_assert(Ipv4Addr::new(10, 88, 0, 0), 24);

/// The subnets to try, in order, if none was requested.
pub fn candidate_subnets() -> impl Iterator<Item = Ipv4Net> {
    let additional = (0..=255).map(|third| Ipv4Net::new_assert(Ipv4Addr::new(10, 89, third, 0), 24));
    std::iter::once(FIRST_SUBNET).chain(additional)
}

/// node1 to nodeN on a subnet, at addresses .11, .12, …
pub fn numbered_hosts(count: usize, subnet: Ipv4Net) -> Result<Vec<HostSpec>> {
    // The first ten addresses stay free for the operator's machine and for VIPs, the last for broadcast.
    let room = subnet.hosts().count().saturating_sub(10);
    if count == 0 || count > room {
        return Err(Error::HostCount { wanted: count, room, subnet });
    }
    let hosts = subnet.hosts().skip(10).take(count).zip(1..);
    Ok(hosts.map(|(address, k)| HostSpec { name: format!("node{k}"), address }).collect())
}

/// Checks the number of hosts, and that their names and addresses are valid and unique.
pub fn check_hosts(subnet: Ipv4Net, hosts: &[HostSpec]) -> Result<()> {
    // The index in a host's systemd-nspawn or QEMU name has three digits.
    if hosts.is_empty() || hosts.len() > 250 {
        return Err(Error::HostCount { wanted: hosts.len(), room: 250, subnet });
    }
    let mut seen = (BTreeSet::new(), BTreeSet::new());
    for host in hosts {
        names::check("host", &host.name, 63)?;
        if !subnet.contains(&host.address) || host.address == subnet.network() || host.address == subnet.broadcast() {
            return Err(Error::OutsideSubnet { host: host.name.clone(), address: host.address, subnet });
        }
        if !seen.0.insert(&host.name) {
            return Err(Error::DuplicateName(host.name.clone()));
        }
        if !seen.1.insert(host.address) {
            return Err(Error::DuplicateAddress(host.address));
        }
    }
    Ok(())
}

/// This machine's address on the lab's bridge: the first free one of the subnet.
pub fn operator_address(subnet: Ipv4Net, hosts: &[HostSpec], reserved: &[Ipv4Addr]) -> Result<Ipv4Addr> {
    let taken = |a: &Ipv4Addr| hosts.iter().any(|h| h.address == *a) || reserved.contains(a);
    let room = subnet.hosts().count().saturating_sub(1);
    subnet.hosts().find(|a| !taken(a)).ok_or(Error::HostCount { wanted: hosts.len(), room, subnet })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn host(name: &str, address: &str) -> HostSpec {
        HostSpec { name: name.into(), address: address.parse().unwrap() }
    }

    #[test]
    fn host_addresses_start_at_dot_11() {
        let hosts = numbered_hosts(3, FIRST_SUBNET).unwrap();
        assert_eq!(hosts[0], host("node1", "10.88.0.11"));
        assert_eq!(hosts[2], host("node3", "10.88.0.13"));
        assert!(numbered_hosts(0, FIRST_SUBNET).is_err());
        assert!(numbered_hosts(245, FIRST_SUBNET).is_err());
        assert_eq!(numbered_hosts(244, FIRST_SUBNET).unwrap()[243].address.to_string(), "10.88.0.254");
    }

    #[test]
    fn the_operator_address_is_the_first_free_one_in_the_subnet() {
        let subnet = "10.1.2.0/24".parse().unwrap();
        let hosts = [host("a", "10.1.2.1"), host("b", "10.1.2.2")];
        let vip = "10.1.2.3".parse().unwrap();
        assert_eq!(operator_address(subnet, &hosts, &[vip]).unwrap().to_string(), "10.1.2.4");
        assert_eq!(operator_address(subnet, &[], &[]).unwrap().to_string(), "10.1.2.1");
        let full = "10.1.2.0/30".parse().unwrap();
        assert!(operator_address(full, &hosts, &[]).is_err());
    }

    #[test]
    fn a_cluster_files_hosts_must_share_one_network() {
        let nets: Vec<IpNet> = ["fd00::/64", "10.1.0.0/24", "10.2.0.0/24"].map(|n| n.parse().unwrap()).into();
        let at = |address: &str| ("a".to_owned(), address.parse::<IpAddr>().unwrap());
        let vip = ["10.2.0.100".parse().unwrap()];
        let hosts = Hosts::listed(&nets, &[at("10.2.0.5"), at("10.2.0.6")], &vip).unwrap();
        let Hosts::Listed { subnet, hosts, reserved } = hosts else { panic!("not listed") };
        assert_eq!((subnet.to_string().as_str(), hosts.len(), reserved.len()), ("10.2.0.0/24", 2, 1));
        assert!(Hosts::listed(&nets, &[at("10.1.0.5"), at("10.2.0.6")], &[]).is_err());
        assert!(Hosts::listed(&nets, &[at("fd00::5")], &[]).is_err());
    }

    #[test]
    fn invalid_or_duplicate_hosts_are_refused() {
        let subnet = "10.1.2.0/24".parse().unwrap();
        let cases: [&[HostSpec]; 6] = [
            &[],
            &[host("a", "10.1.3.1")],
            &[host("a", "10.1.2.0")],
            &[host("a", "10.1.2.255")],
            &[host("a", "10.1.2.5"), host("a", "10.1.2.6")],
            &[host("a", "10.1.2.5"), host("b", "10.1.2.5")],
        ];
        for hosts in cases {
            assert!(check_hosts(subnet, hosts).is_err(), "{hosts:?}");
        }
        assert!(check_hosts(subnet, &[host("a", "10.1.2.5"), host("b", "10.1.2.6")]).is_ok());
    }

    #[test]
    fn filesystem_sizes_accept_unit_suffixes() {
        let cases = [("/var/lib/mysql=400", 400), ("/var/lib/mysql=400M", 400), ("/var/lib/mysql=2G", 2048)];
        for (text, mib) in cases {
            assert_eq!(text.parse::<Filesystem>().unwrap(), Filesystem { path: "/var/lib/mysql".into(), mib });
        }
        for bad in ["/var/lib/mysql", "var/lib=400", "/=400", "/a/../b=400", "/a=1", "/a=99G", "/a=x", "/a=-5M"] {
            assert!(bad.parse::<Filesystem>().is_err(), "{bad}");
        }
    }

    #[test]
    fn candidate_subnets_start_with_the_default_and_do_not_overlap() {
        let all: Vec<_> = candidate_subnets().collect();
        assert_eq!(all[0], FIRST_SUBNET);
        assert_eq!(all.len(), 257);
        assert_eq!(Ipv4Net::aggregate(&all).len(), 2);
    }
}
