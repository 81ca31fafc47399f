//! Test hosts with real systemd on one machine, and fault injection from outside them.
//!
//! A lab is a bridge with N systemd-nspawn containers on it: real systemd, sshd, Debian packages, VRRP, multicast. Some
//! hosts may be virtual machines instead, which are slow but lose unflushed data when killed. A host is isolated before
//! it is killed or frozen, so that, as in a real failure, the kernel does not close its connections. This machine acts
//! as the operator's machine, and has the bridge's own address.
//!
//! A lab consists of one directory, one cgroup, one bridge and one nftables table, whose names all derive from the
//! lab's name. Any process can therefore remove it after a crash, without a record of what was created and without
//! relying on PIDs, which may have been reused.
//!
//! | file | purpose |
//! |---|---|
//! | [`options`] | a lab's specification |
//! | [`site`] | the state and cache directories |
//! | [`rootfs`] | the Debian tree that all hosts share: recipe, cache |
//! | `system`, `derived_cache` | the root filesystems of profiles and of ARM hosts, derived from that tree |
//! | [`names`] | resource names, derived from the lab's name |
//! | [`network`] | bridges and interfaces |
//! | `subnets` | free subnets |
//! | `links` | additional networks |
//! | [`faults`] | cuts and pauses as one nftables ruleset |
//! | `host_faults` | stalling processes and exhausted inodes |
//! | `containment` | keeps traffic on this machine, also after a lab is removed |
//! | [`cgroup`] | one cgroup per host: kill and freeze |
//! | [`disk`] | the per-host files of a disk |
//! | [`container`] | starting a host, running a command in it |
//! | [`vm`], [`kernel`] | the same for a virtual machine, and the kernel that it boots |
//! | [`undo`] | processes that undo a fault if the injecting process has died |
//! | [`state`] | the state file |
//! | [`saved`] | disk snapshots from which other labs start |
//! | [`up`], [`down`] | creation and removal |
#![allow(clippy::disallowed_methods)] // Containers, bridges and rulesets are created by running system tools.

mod capacity;
pub mod cgroup;
pub mod command;
pub mod container;
mod containment;
mod derived_cache;
pub mod disk;
pub mod down;
mod emulator;
mod error;
pub mod faults;
mod guard;
mod host_faults;
pub mod kernel;
mod lab;
mod links;
pub mod names;
pub mod nested;
mod network;
pub mod options;
mod profile;
mod readdress;
pub mod ready;
mod release;
pub mod rootfs;
pub mod saved;
pub mod site;
pub mod state;
mod subnets;
mod system;
pub mod undo;
pub mod up;
pub mod vm;

pub use command::Output;
pub use containment::{blocked_subnets, unblock};
pub use down::{down, down_all};
pub use error::Error;
pub use faults::OPERATOR;
pub use guard::LabGuard;
pub use ipnet::{IpNet, Ipv4Net};
pub use lab::{Health, HostStatus, Lab};
pub use links::{FIRST_NETWORK, NetworkSpec};
pub use options::{Filesystem, HostSpec, Hosts, Options};
pub use profile::Profile;
pub use release::Release;
pub use site::Site;
pub use state::{Cut, HostKind, HostState, Network, VmSize};
pub use undo::{Supervisor, Undo, UndoHandle, supervise};
pub use wire::Architecture;
pub use wire::fault::Impairment;

pub type Result<T> = std::result::Result<T, Error>;
