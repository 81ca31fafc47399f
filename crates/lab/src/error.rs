//! Lab errors.

use std::io;
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::time::Duration;

use ipnet::Ipv4Net;

/// A failed lab operation.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("lab hosts need root to create containers, bridges and mounts; run this as root")]
    NotRoot,

    #[error("the program `{tool}` is not installed; run `apt-get install {package}`")]
    MissingTool { tool: &'static str, package: &'static str },

    #[error("`{program}` failed ({status}) while {doing}: {stderr}")]
    Command { doing: String, program: String, status: String, stderr: String },

    #[error("{doing}: {path}: {source}")]
    Io { doing: &'static str, path: PathBuf, source: io::Error },

    #[error(
        "no cgroup2 hierarchy is mounted on this machine, so hosts could be neither killed nor paused as a whole; run `mkdir -p /sys/fs/cgroup/unified && mount -t cgroup2 cgroup2 /sys/fs/cgroup/unified`"
    )]
    NoCgroup,

    #[error(
        "no package source for Debian {suite} (component main) in /etc/apt/sources.list or \
         /etc/apt/sources.list.d; the lab's root filesystem is built from this machine's Debian sources"
    )]
    NoSources { suite: &'static str },

    #[error("the lab has no Debian `{requested}`; its hosts can run {known}")]
    UnknownRelease { requested: String, known: String },

    #[error("the lab has no profile `{requested}`; choose one of {known}")]
    UnknownProfile { requested: String, known: String },

    #[error("emulated hosts need an x86-64 machine; omit `--vm` to use containers")]
    CannotEmulate,

    #[error("`{0}` applies to emulated hosts, but the lab has none; add `--vm HOST`")]
    NeedsVm(&'static str),

    #[error(
        "the profile {profile} is built from Debian 12 for this machine's architecture only; omit `--profile` or `{option}`"
    )]
    ProfileConflict { profile: &'static str, option: &'static str },

    #[error("`{name}` is not a valid {what} name: use 1 to {max} lower-case letters, digits and inner hyphens")]
    BadName { what: &'static str, name: String, max: usize },

    #[error("the name `{0}` is used by two hosts")]
    DuplicateName(String),

    #[error("the address {0} is used twice")]
    DuplicateAddress(Ipv4Addr),

    #[error("host {host}: address {address} is not a usable address of {subnet}")]
    OutsideSubnet { host: String, address: Ipv4Addr, subnet: Ipv4Net },

    #[error("cannot create a lab of {wanted} hosts: {subnet} has room for 1 to {room}")]
    HostCount { wanted: usize, room: usize, subnet: Ipv4Net },

    #[error(
        "a lab of {hosts} hosts needs {needed} MiB of memory, but {available} MiB are available; use fewer hosts or take another lab down"
    )]
    NoMemory { hosts: usize, needed: u64, available: u64 },

    #[error(
        "a lab of {hosts} hosts needs a higher {key} than {now}, and raising it failed ({source}); use fewer hosts, or run `sysctl -w {key}={needed}` outside this container"
    )]
    KernelLimit { hosts: usize, key: String, now: u64, needed: u64, source: io::Error },

    #[error("this cluster cannot be a lab: {0}; a lab has only IPv4 networks, and no routers")]
    UnsupportedCluster(String),

    #[error(
        "cannot add the lab network `{0}`: specify NAME or NAME=SUBNET, with at most nine distinct names other than `cluster`"
    )]
    BadNetwork(String),

    #[error("lab {lab} has no network `{network}`; its networks are {known}")]
    NoSuchNetwork { lab: String, network: String, known: String },

    #[error("{subnet} overlaps {by}; give the lab another subnet or take that one down")]
    SubnetTaken { subnet: Ipv4Net, by: String },

    #[error(
        "`{0}` is not a valid lab filesystem: specify a directory and a size from 32M to 16G, such as /var/lib/mysql=400M"
    )]
    BadFilesystem(String),

    #[error(
        "host {0} is a virtual machine, but size-limited filesystems are only supported for containers; omit one of the two options"
    )]
    VmFilesystem(String),

    #[error(
        "the disks of lab {0} cannot be saved: it has virtual machines or size-limited filesystems, or was itself started from saved disks"
    )]
    CannotSave(String),

    #[error("no free subnet is left for a lab; see `quorate lab status` and take one down")]
    NoSubnetLeft,

    #[error("a lab named `{0}` exists already; take it down with `quorate lab down --name {0}` or choose another name")]
    Exists(String),

    #[error("there is no lab named `{name}`; known: {known}")]
    NoSuchLab { name: String, known: String },

    #[error("lab {lab} has no host `{host}`; its hosts are {known}")]
    NoSuchHost { lab: String, host: String, known: String },

    #[error("host {host} of lab {lab} is {state}: {hint}")]
    WrongState { lab: String, host: String, state: &'static str, hint: &'static str },

    #[error(
        "host {host} ({address}) did not answer on SSH within {waited:?}: {why}; its console ({console}) ends with:\n{output}"
    )]
    NotReady { host: String, address: Ipv4Addr, waited: Duration, why: String, output: String, console: PathBuf },

    #[error("the fault supervisor of lab {lab} did not start, so no fault was injected; its output: {output}")]
    SupervisorNotStarted { lab: String, output: String },

    #[error("processes of {what} are still alive {waited:?} after they were killed; they may be blocked on disk I/O")]
    StillAlive { what: String, waited: Duration },

    #[error(
        "the state of lab {name} in {path} cannot be read ({why}); `quorate lab down --name {name}` can still remove it"
    )]
    BadState { name: String, path: PathBuf, why: String },
}

/// Adds the operation and the path to an I/O error.
pub(crate) trait IoContext<T> {
    fn doing(self, doing: &'static str, path: impl Into<PathBuf>) -> crate::Result<T>;
}

impl<T> IoContext<T> for io::Result<T> {
    fn doing(self, doing: &'static str, path: impl Into<PathBuf>) -> crate::Result<T> {
        self.map_err(|source| Error::Io { doing, path: path.into(), source })
    }
}

impl<T> IoContext<T> for nix::Result<T> {
    fn doing(self, doing: &'static str, path: impl Into<PathBuf>) -> crate::Result<T> {
        self.map_err(io::Error::from).doing(doing, path)
    }
}
