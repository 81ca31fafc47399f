//! Messages between operator, helper, agent and server. No I/O.
//!
//! The CLI sends [`Request`]s to the helper (the same binary, started on a host over SSH) and gets one [`Reply`] for
//! each, as length-delimited JSON frames ([`frame`]). Everything that crosses a process boundary is defined here, so
//! that the planner and the hosts share the same types.

mod architecture;
pub mod backup;
pub mod balancer;
pub mod code;
pub mod database;
pub mod dictionary;
pub mod disk;
pub mod encryption;
pub mod engines;
pub mod etcd;
pub mod facts;
pub mod fault;
pub mod firewall;
pub mod frame;
pub mod history;
pub mod host_move;
pub mod kubernetes;
pub mod link;
pub mod lock;
pub mod logs;
pub mod maintenance;
pub mod message;
pub mod network;
pub mod note;
pub mod placement;
pub mod platform;
pub mod probe;
pub mod query;
pub mod reachability;
pub mod reading;
pub mod registry;
pub mod resource;
mod secrets;
pub mod service;
pub mod shell;
pub mod singleton;
pub mod sql;
pub mod state;
pub mod storage;
pub mod text;
pub mod transfer;
mod trigger;
pub mod upload;
pub mod upstream;
pub mod version;
pub mod watchdog;

pub use architecture::{Architecture, ParseArchitectureError};
pub use backup::{BackupReply, BackupRequest};
pub use database::account::{Grant, SqlAuth};
pub use database::external::{ExternalError, ExternalFacts, ExternalServer, SchemaFacts, TlsVerification};
pub use disk::Disk;
pub use etcd::snapshot::{SnapshotReply, SnapshotRequest};
pub use facts::{DirectoryFacts, Fact, FactQuery, Facts, Interface, UnitFacts};
pub use fault::{Fault, Injection};
pub use firewall::{BlockedTraffic, FirewallRule, Traffic};
pub use kubernetes::{AccessGrant, AccessRequest};
pub use lock::{LockGrant, LockHolder, LockRequest};
pub use message::{Envelope, Reply, Request, StepRequest, StepResult};
pub use note::Note;
pub use probe::{
    AWAITED, BEHIND, BLOCKS_CLUSTER, COPYING, EMPTY_BACKENDS, FAILSAFE, FOREIGN_MEMBER, FOREIGN_MEMBER_AT_ADDRESS,
    HEALING, HOLDS_COPY, HOSTS_ONLY_PREFIX, LEADS, NO_FAILOVER, NOT_INSTALLED, NOT_JOINED, Probe, ProbeKind,
    ProbeReport, READ_ONLY, RELIEVABLE, TAKEOVER_REQUIRES,
};
pub use query::Query;
pub use resource::{Change, Comparison, Difference, EtcdChange, GaleraSeed, Resource};
pub use state::{ClusterState, HostRecord, JournalEntry, Outcome, Progress, StartedRun};
pub use trigger::{UnitEffect, UnitTrigger};

/// Quorate's state directory on a host. Root only.
pub const STATE_DIR: &str = "/var/lib/quorate";
/// The directory of the helper binaries on a host. Owned by root, and writable only by root.
pub const HELPER_DIR: &str = "/var/lib/quorate/bin";
/// The binary that units on a host run: a copy of the helper that last configured the host.
pub const PROGRAM: &str = "/usr/local/lib/quorate/quorate";
/// Configuration and certificates that Quorate's own units read.
pub const CONFIG_DIR: &str = "/etc/quorate";
/// systemd units and drop-ins that those in `/etc` override.
pub const LOCAL_UNITS: &str = "/usr/local/lib/systemd/system";
/// In [`STATE_DIR`], read by the agent: the generation of the cluster file that is fully applied on this host.
pub const GENERATION_FILE: &str = "generation";
/// Like [`GENERATION_FILE`], for the assignment of virtual IPs, which may be applied before the rest of the file.
pub const ADDRESSES_FILE: &str = "generation-of-addresses";
/// One-shot flags that must not outlive a reboot.
pub const RUNTIME_DIR: &str = "/run/quorate";
/// Where the agent records which externally installed servers have worked at least once.
pub const SEEN_DIR: &str = "/var/lib/quorate/seen";
/// The port on which every host's agent answers health checks.
pub const AGENT_PORT: u16 = 9346;
