//! The faults that a drill injects on a host, and the data needed to describe, undo and later detect them.
//!
//! The host's own helper injects a fault. It first sets a systemd timer that undoes the fault, so that nothing stays
//! broken if the operator's machine fails or becomes unreachable.

use std::net::IpAddr;
use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::Note;

/// A fault on one host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Fault {
    /// SIGKILL to the unit's processes. Its service manager may start it again by itself.
    Kill { unit: String },
    /// SIGSTOP to the unit's processes, which stay alive but unresponsive.
    Freeze { unit: String },
    /// The unit is stopped gracefully.
    Stop { unit: String },
    /// The filesystem of this directory is filled.
    Fill { directory: PathBuf },
    /// A network partition: this host drops packets.
    Cut(Cut),
    /// All packets on the interface that has this address are dropped; the carrier stays. See
    /// [`Cut::except_ssh_of`].
    CutLink { address: IpAddr, cluster_address: IpAddr, except_ssh_of: Option<IpAddr> },
    /// The traffic from `peers` is degraded, or the whole link flaps. See [`Cut::except_ssh_of`].
    Impair { impairment: Impairment, peers: Vec<IpAddr>, except_ssh_of: Option<IpAddr> },
    /// The unit's processes are repeatedly stopped and continued; see [`STALL_CYCLE`].
    Stall { unit: String },
    /// No more files can be created on the filesystem of this directory.
    ExhaustInodes { directory: PathBuf },
    /// A session holds the database server's global read lock, as a dump does.
    ReadLock,
    /// A global variable of the database server is changed. Quorate must restore it by itself.
    Setting { variable: String, value: u64 },
    /// The host is reset immediately, as in a power failure: nothing is flushed, and no peer is notified.
    Reset,
}

impl Fault {
    /// The fault's description in the history.
    pub fn note(&self) -> Note {
        match self {
            Self::Kill { unit } => Note::new("history-drill-kill").with("unit", unit),
            Self::Freeze { unit } => Note::new("history-drill-freeze").with("unit", unit),
            Self::Stop { unit } => Note::new("history-drill-stop").with("unit", unit),
            Self::Fill { directory } => Note::new("history-drill-fill").with("path", directory.display()),
            Self::Cut(_) => Note::new("history-drill-cut"),
            Self::CutLink { address, .. } => Note::new("history-drill-cut-link").with("address", address),
            Self::Impair { impairment, .. } => match impairment {
                Impairment::Loss { percent } => Note::new("history-drill-loss").with("percent", percent),
                Impairment::Mtu { bytes } => Note::new("history-drill-mtu").with("bytes", bytes),
                Impairment::Flap => Note::new("history-drill-flap"),
            },
            Self::Stall { unit } => Note::new("history-drill-stall").with("unit", unit),
            Self::ExhaustInodes { directory } => Note::new("history-drill-inodes").with("path", directory.display()),
            Self::ReadLock => Note::new("history-drill-lock"),
            Self::Setting { variable, value } => {
                Note::new("history-drill-setting").with("variable", variable).with("value", value)
            }
            Self::Reset => Note::new("history-drill-reset"),
        }
    }
}

/// How long a stalling process is stopped, and how long it then runs.
pub const STALL_CYCLE: (Duration, Duration) = (Duration::from_millis(1200), Duration::from_millis(200));
/// How long a flapping link is down, and how long it is then up.
pub const FLAP_CYCLE: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(3));

/// A partial network failure of one host. Drills and the test lab use the same nftables rules for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Impairment {
    /// This share of inbound packets is dropped.
    Loss { percent: u8 },
    /// Larger inbound packets are dropped without an ICMP error.
    Mtu { bytes: u16 },
    /// The host is repeatedly isolated, also from clients; see [`FLAP_CYCLE`].
    Flap,
}

impl Impairment {
    /// The nftables expression that matches the packets to drop. `None` if that depends on the time.
    pub fn selector(self) -> Option<String> {
        match self {
            Self::Loss { percent } => Some(format!("numgen random mod 100 < {percent}")),
            Self::Mtu { bytes } => Some(format!("meta length > {bytes}")),
            Self::Flap => None,
        }
    }
}

/// A network partition: selects the packets to drop.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Cut {
    /// The addresses that become unreachable. If empty, all except the host's own.
    pub from: Vec<IpAddr>,
    pub direction: Direction,
    /// The operator's address, whose SSH connection is exempt so that the drill can observe and undo the fault. Without
    /// it, the reply to a complete cut arrives only after the host has undone the fault itself.
    pub except_ssh_of: Option<IpAddr>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Direction {
    Both,
    /// Inbound packets are dropped; outbound packets arrive.
    In,
    Out,
}

/// A fault, with the data needed to undo it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Injection {
    /// Unique among the faults of a drill; letters, digits and hyphens. It names the timer and the record on the host.
    pub id: String,
    pub cluster: String,
    /// The run lock's fencing token.
    pub token: u64,
    pub fault: Fault,
    /// Milliseconds after which the host undoes the fault by itself.
    pub undo_after_ms: u64,
}
