//! Requests to an agent from web consoles and from recorders (the agents that observe all hosts), over mutual TLS. None
//! of them changes the history.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use model::{Cluster, Host};
use serde::{Deserialize, Serialize};
use wire::ProbeReport;
use wire::history::Digest;
use wire::maintenance::Maintenance;

use crate::record::Snapshot;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Request {
    /// Answered with a [`Status`]. `time_ms` is the recorder's cluster time, and `known` is the fingerprint of the
    /// snapshot that it already has.
    Status {
        time_ms: Option<i64>,
        known: Option<u64>,
        /// Both sides keep the newer maintenance list, so a host receives the changes that it missed.
        #[serde(default)]
        maintenance: Maintenance,
    },
    /// Answered with [`Digests`].
    Days,
    Hours {
        day: i64,
    },
    /// Answered with the hour's history lines, except those with these IDs.
    Lines {
        hour: i64,
        except: HashSet<u64>,
    },
    /// Answered with an [`Overview`].
    Overview,
    /// Answered with the agent's Prometheus metrics.
    Metrics,
}

pub type Digests = BTreeMap<i64, Digest>;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    /// The host's own clock, and its cluster time.
    pub clock_ms: i64,
    pub time_ms: i64,
    pub log: Digest,
    /// `None` while the agent is starting.
    pub fingerprint: Option<u64>,
    /// `None` if the recorder already has it.
    pub snapshot: Option<Snapshot>,
    /// Whether its database is the writer. A starting agent knows this before it has a snapshot.
    #[serde(default)]
    pub writer: bool,
    #[serde(default)]
    pub maintenance: Maintenance,
}

/// One agent's state, as a console requests it.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Overview {
    /// Cluster time.
    pub time_ms: i64,
    pub log: Digest,
    /// `None` while the agent is starting.
    pub snapshot: Option<Snapshot>,
    pub maintenance: Maintenance,
    /// Recorders only: the results of the endpoint probes, and the time until which the latest view is valid.
    pub as_client: Vec<ProbeReport>,
    pub observed_until_ms: Option<i64>,
    /// Recorders only.
    #[serde(default)]
    pub applied: Option<Revision>,
}

/// The latest revision of the cluster file that a recorder has received.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Revision {
    pub generation: u64,
    /// Its [`hosts_digest`].
    pub hosts: u64,
}

/// A digest of the hosts' names, addresses and roles, independent of their order. It must be the same in every release.
pub fn hosts_digest(cluster: &Cluster) -> u64 {
    let line = |host: &Host| {
        let roles: BTreeSet<_> = host.roles.iter().map(|role| role.as_str()).collect();
        format!("{} {} {}\n", host.name, host.address, Vec::from_iter(roles).join(","))
    };
    let lines: BTreeSet<_> = cluster.hosts.iter().map(line).collect();
    // FNV-1a.
    let bytes = lines.iter().flat_map(|line| line.bytes());
    bytes.fold(0xcbf2_9ce4_8422_2325, |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3))
}
