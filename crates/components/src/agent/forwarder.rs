//! The relay forwarder, which holds back a replica's acknowledgements until its relay log is on disk. It is separate from
//! the agent, because replication must continue while the agent is stopped.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use minijinja::context;
use model::{Cluster, Host};
use wire::{Resource, UnitEffect, UnitTrigger};

use crate::database::mode;
use crate::shared::{render, unit_with_file};

pub const UNIT: &str = "quorate-relay-forwarder.service";
/// Every server certificate names this address. SELinux policies let MariaDB connect to this port.
pub const ADDRESS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 63132);
/// The reading of a replica that is connected to its source without the forwarder.
pub const DIRECT_READING: &str = "direct";

/// It also runs with `durability: replicaMemory`, because a replica keeps using it after the setting has changed.
pub fn runs_on(cluster: &Cluster, host: &Host) -> bool {
    mode::replication_members(cluster).iter().any(|h| h.name == host.name)
}

pub fn restart_trigger() -> UnitTrigger {
    UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart }
}

pub fn desired() -> [Resource; 2] {
    let unit = render(include_str!("quorate-relay-forwarder.service.j2"), context! { program => wire::PROGRAM });
    unit_with_file(UNIT, unit, UnitEffect::Restart)
}
