//! The etcd keys of one singleton service, and the fencing that they require from the GlusterFS bricks.

use std::collections::BTreeMap;
use std::net::IpAddr;

use wire::singleton::{ETCD_KEY_PREFIX, ReplicaSet};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key<'a> {
    /// Names the host that may run the service, and expires with its lease.
    Lease,
    /// Present while the holder's server is healthy.
    Serving,
    /// This host may be running a server. The value lists the server's unit and the host's addresses. The key stays
    /// until that host has seen the server exit.
    Running(&'a str),
    /// The revision for which this brick has applied its fencing rules.
    Fenced(&'a str),
}

impl Key<'_> {
    pub fn path(self, service: &str) -> String {
        match self {
            Self::Lease => format!("{ETCD_KEY_PREFIX}{service}/lease"),
            Self::Serving => format!("{ETCD_KEY_PREFIX}{service}/serves"),
            Self::Running(host) => format!("{ETCD_KEY_PREFIX}{service}/runs/{host}"),
            Self::Fenced(brick) => format!("{ETCD_KEY_PREFIX}{service}/fenced/{brick}"),
        }
    }
}

/// The lease holder, and the revision at which it acquired the lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holder {
    pub host: String,
    pub revision: u64,
}

/// The value of [`Key::Running`], and its revision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunningServer {
    pub unit: String,
    pub addresses: Vec<IpAddr>,
    pub revision: u64,
}

/// The keys of one service as of one revision.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Records {
    pub holder: Option<Holder>,
    pub is_serving: bool,
    pub running: BTreeMap<String, RunningServer>,
    pub fenced: BTreeMap<String, u64>,
}

impl Records {
    /// Parses entries of key, value and modification revision.
    pub fn parse<'e>(service: &str, entries: impl Iterator<Item = (&'e str, &'e [u8], u64)>) -> Self {
        let (mut records, prefix) = (Self::default(), format!("{ETCD_KEY_PREFIX}{service}/"));
        for (key, value, revision) in entries {
            let Some(key) = key.strip_prefix(&prefix) else { continue };
            let value = String::from_utf8_lossy(value);
            match key.split_once('/').unwrap_or((key, "")) {
                ("lease", _) => records.holder = Some(Holder { host: value.into_owned(), revision }),
                ("serves", _) => records.is_serving = true,
                ("runs", host) => {
                    let (unit, addresses) = value.split_once(' ').unwrap_or_default();
                    let addresses = addresses.split(' ').filter_map(|address| address.parse().ok()).collect();
                    records
                        .running
                        .insert(host.to_owned(), RunningServer { unit: unit.to_owned(), addresses, revision });
                }
                ("fenced", brick) => drop(records.fenced.insert(brick.to_owned(), value.parse().unwrap_or(0))),
                _ => {}
            }
        }
        records
    }

    pub fn is_held_by(&self, host: &str) -> bool {
        self.holder.as_ref().is_some_and(|holder| holder.host == host)
    }

    /// The hosts that may be running a server without the lease. Bricks reject them.
    pub fn hosts_to_fence(&self) -> impl Iterator<Item = (&String, &RunningServer)> {
        self.running.iter().filter(|(host, _)| !self.is_held_by(host))
    }

    /// Whether the holder still needs this brick to confirm the fencing.
    pub fn awaits_confirmation(&self, brick: &str) -> bool {
        let since =
            self.holder.as_ref().filter(|_| self.hosts_to_fence().next().is_some()).map(|holder| holder.revision);
        since.is_some_and(|since| self.fenced.get(brick).is_none_or(|applied| *applied < since))
    }

    /// The unconfirmed bricks of the replica sets in which they could form a write quorum. If there are none, the
    /// holder may start.
    pub fn awaited_bricks(&self, sets: &[ReplicaSet]) -> Vec<String> {
        let awaited_in = |set: &ReplicaSet| {
            let unconfirmed: Vec<_> =
                set.bricks.iter().filter(|brick| self.awaits_confirmation(brick)).cloned().collect();
            if unconfirmed.len() < set.quorum { vec![] } else { unconfirmed }
        };
        sets.iter().flat_map(awaited_in).collect()
    }
}
