//! Executes the failover protocol's actions on a host: the firewall on the server's ports, the virtual IP, the server
//! process, replication and clones. Root only.

mod accounts;
mod address;
mod applier;
mod audit;
mod binary_log;
mod copy;
mod data_identity;
pub mod divergence;
mod events;
mod facts;
mod filter;
mod gate;
mod handover;
mod heartbeat;
mod inspect;
mod instance;
pub mod managed_unit;
mod probe;
mod relay;
mod relay_flush;
mod route;
mod server;
mod settings;
mod stale;
mod tasks;
mod upgrade;
mod verify;

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

pub use accounts::ensure_accounts;
pub use accounts::source_login;
pub use address::{finish_vip_change, release_address};
pub use copy::{Donor, serve_clone};
pub use copy::{LogSelection, fetch_logs};
pub use events::{EventSyncState, hand_over_events, stop_scheduler, sync_events_on_primary};
pub use events::{restore as restore_events, store_own_states as store_own_event_states};
pub use facts::facts;
pub use facts::has_had_primary;
pub use gate::Gate;
pub use handover::before_shutdown;
pub use heartbeat::{HeartbeatOutcome, write_heartbeat};
pub use inspect::{Inspection, Inspector};
pub use probe::probe_member;
pub use relay_flush::{RelayFlusher, has_failed as has_relay_flush_failed};
pub use route::forwarded_source;
pub use server::allow_start;
pub use settings::Settings;
pub use stale::{close_dead_connections, close_stale_connections};
pub use tasks::TaskRunner;
pub use verify::verify;

/// The component name under which this module records history events.
pub const COMPONENT: &str = "replication";

/// The directory for state that must not survive a reboot.
const RUN_DIR: &str = "/run/quorate";

/// This host's replication settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicationHost {
    /// This host's name.
    pub me: String,
    /// The address at which the other hosts reach each database host.
    pub addresses: BTreeMap<String, IpAddr>,
    /// The port for clients.
    pub port: u16,
    /// The port for replicas.
    pub replication_port: u16,
    /// The server's systemd unit.
    pub unit: String,
    pub data_dir: PathBuf,
}

impl ReplicationHost {
    /// The host with this address.
    pub fn host_at(&self, address: IpAddr) -> Option<&str> {
        self.addresses.iter().find(|(_, a)| **a == address).map(|(host, _)| host.as_str())
    }

    pub fn peer_addresses(&self) -> impl Iterator<Item = IpAddr> {
        self.addresses.iter().filter(|(host, _)| **host != self.me).map(|(_, address)| *address)
    }
}
