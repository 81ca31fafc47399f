//! A lab's state file. It is written before each change takes effect, replaced atomically, and read by every command.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};

use ipnet::Ipv4Net;
use serde::{Deserialize, Serialize};
use wire::fault::Impairment;

use crate::error::IoContext;
use crate::options::Filesystem;
use crate::site::{STATE_FILE, lock_dir};
use crate::{Architecture, Error, Result, Site};

/// The last requested power state. Whether a host is alive is determined from its processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Power {
    On,
    Paused,
    Off,
}

/// The virtualization type of a host.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum HostKind {
    /// A systemd-nspawn container: quick, but with this machine's kernel, clock and page cache.
    #[default]
    Container,
    /// A software-emulated virtual machine: slow, but with its own kernel, clock and page cache.
    Vm,
}

/// The CPUs and memory of a virtual machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VmSize {
    pub processors: u32,
    pub mib: u32,
}

impl Default for VmSize {
    fn default() -> Self {
        Self { processors: 2, mib: 1024 }
    }
}

/// The settings that all virtual machines of a lab share.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Emulation {
    pub architecture: Architecture,
    /// Whether the guest kernels enable SELinux.
    pub selinux: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HostState {
    pub name: String,
    pub address: Ipv4Addr,
    /// The host's addresses on the additional networks, by network number.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub links: BTreeMap<usize, Ipv4Addr>,
    /// Counted from 1, in the order in which the hosts were given.
    pub index: usize,
    #[serde(default)]
    pub kind: HostKind,
    #[serde(default)]
    pub size: VmSize,
    pub power: Power,
}

/// An additional network of a lab.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Network {
    pub name: String,
    pub subnet: Ipv4Net,
    /// The address of the operator's machine.
    pub operator: Ipv4Addr,
}

/// A network fault between hosts, both directions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Cut {
    /// The host is isolated, also from the operator's machine.
    Host(String),
    /// No host of one side reaches a host of the other. [`OPERATOR`](crate::OPERATOR) may be on a side.
    Between(Vec<String>, Vec<String>),
    /// One link of a host, or of the [`OPERATOR`](crate::OPERATOR), drops all packets. `network` is the network's
    /// number. An `unplugged` container also loses the carrier until it is restarted.
    Link { host: String, network: usize, unplugged: bool },
    /// The host's network is degraded. Of the impairments, only flapping also affects traffic with the operator's
    /// machine.
    Impaired { host: String, impairment: Impairment },
}

impl Cut {
    /// The affected hosts, which may include the operator.
    pub fn names(&self) -> impl Iterator<Item = &String> {
        let (a, b): (&[String], &[String]) = match self {
            Self::Host(h) | Self::Link { host: h, .. } | Self::Impaired { host: h, .. } => {
                (std::slice::from_ref(h), &[])
            }
            Self::Between(a, b) => (a, b),
        };
        a.iter().chain(b)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct State {
    pub name: String,
    pub subnet: Ipv4Net,
    /// The bridge's own address: the operator's machine.
    pub operator: Ipv4Addr,
    /// The additional networks, numbered from 1.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<Network>,
    /// The shared root filesystem, which is the lowest layer of the hosts' disks.
    pub root: PathBuf,
    #[serde(default)]
    pub emulation: Emulation,
    /// See [`crate::Options::layer`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layer: Option<PathBuf>,
    pub hosts: Vec<HostState>,
    /// The active network faults.
    #[serde(default)]
    pub cuts: Vec<Cut>,
    /// Directories of each host with a filesystem of limited size.
    #[serde(default)]
    pub filesystems: Vec<Filesystem>,
    /// The directory of the saved disks that are the lower layers of the hosts' disks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub saved: Option<PathBuf>,
    /// See [`crate::Options::volatile`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub volatile: bool,
    /// If hosts run containers ([`crate::Options::nested`]): the lab's cgroups in the cgroup v1 controllers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nested: Option<Vec<PathBuf>>,
}

impl State {
    /// The state of a lab, as last written.
    pub fn load(site: &Site, name: &str) -> Result<Self> {
        let dir = site.lab_dir(name);
        if dir.exists() { Self::read(&dir, name) } else { Err(no_such_lab(site, name)) }
    }

    /// The state in the directory of a lab, or of a lab snapshot.
    pub fn read(dir: &Path, name: &str) -> Result<Self> {
        let path = dir.join(STATE_FILE);
        let bad = |path, why: String| Error::BadState { name: name.to_owned(), path, why };
        let bytes = fs::read(&path).map_err(|e| bad(path.clone(), e.to_string()))?;
        serde_json::from_slice(&bytes).map_err(|e| bad(path, e.to_string()))
    }

    /// Replaces the state file atomically.
    pub fn save(&self, site: &Site) -> Result<()> {
        self.write(&site.lab_dir(&self.name))
    }

    pub(crate) fn write(&self, dir: &Path) -> Result<()> {
        let path = dir.join(STATE_FILE);
        let mut bytes = serde_json::to_vec_pretty(self).map_err(|e| Error::BadState {
            name: self.name.clone(),
            path: path.clone(),
            why: e.to_string(),
        })?;
        bytes.push(b'\n');
        atomic_file::write_unsynced(&path, &bytes, atomic_file::DEFAULT_MODE).doing("cannot write", &path)
    }

    pub fn host(&self, name: &str) -> Result<&HostState> {
        self.hosts.iter().find(|h| h.name == name).ok_or_else(|| self.no_such_host(name))
    }

    pub fn host_mut(&mut self, name: &str) -> Result<&mut HostState> {
        let error = self.no_such_host(name);
        self.hosts.iter_mut().find(|h| h.name == name).ok_or(error)
    }

    fn no_such_host(&self, name: &str) -> Error {
        let known = self.hosts.iter().map(|h| h.name.as_str()).collect::<Vec<_>>().join(", ");
        Error::NoSuchHost { lab: self.name.clone(), host: name.to_owned(), known }
    }
}

/// Takes the lock that every change to a lab requires.
pub(crate) fn lock_lab(site: &Site, name: &str) -> Result<File> {
    let dir = site.lab_dir(name);
    // Locking fails if the lab is removed during the wait.
    lock_dir(&dir).map_err(|e| if dir.exists() { e } else { no_such_lab(site, name) })
}

fn no_such_lab(site: &Site, name: &str) -> Error {
    let known = site.lab_names();
    let known = if known.is_empty() { "none".to_owned() } else { known.join(", ") };
    Error::NoSuchLab { name: name.to_owned(), known }
}

/// The subnets of this site's labs, each with a description for error messages.
pub(crate) fn lab_subnets(site: &Site) -> Vec<(Ipv4Net, String)> {
    let labs = site.lab_names().into_iter().filter_map(|n| State::load(site, &n).ok());
    let subnets_of = |state: State| {
        let subnets = std::iter::once(state.subnet).chain(state.networks.into_iter().map(|network| network.subnet));
        subnets.map(move |subnet| (subnet, format!("{subnet} of lab {}", state.name)))
    };
    labs.flat_map(subnets_of).collect()
}

/// The root filesystems that this site's labs use.
pub(crate) fn roots_in_use(site: &Site) -> Vec<PathBuf> {
    let labs = site.lab_names().into_iter().filter_map(|n| State::load(site, &n).ok());
    labs.map(|s| s.root).collect()
}

/// A lab's private SSH key, for the users `root` and `ops` on every host.
pub fn key_file(lab_dir: &Path) -> PathBuf {
    lab_dir.join("id_ed25519")
}

/// The password of the user `ops`, for SSH and for sudo.
pub fn password_file(lab_dir: &Path) -> PathBuf {
    lab_dir.join("ops-password")
}
