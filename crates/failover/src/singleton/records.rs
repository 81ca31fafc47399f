//! What etcd holds of one service, and what follows from it for the bricks.

use std::collections::BTreeMap;
use std::net::IpAddr;

use wire::singleton::{PREFIX, ReplicaSet};

/// A key of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key<'a> {
    /// Names the host that may run it, and ends with its lease.
    Lease,
    /// There while that host's server works.
    Serves,
    /// This host may have a server. It holds the server's unit and the host's addresses, and stays until the host itself
    /// has seen the server end.
    Runs(&'a str),
    /// The revision as of which this brick refuses the hosts that it must.
    Fenced(&'a str),
}

impl Key<'_> {
    pub fn of(self, service: &str) -> String {
        match self {
            Self::Lease => format!("{PREFIX}{service}/lease"),
            Self::Serves => format!("{PREFIX}{service}/serves"),
            Self::Runs(host) => format!("{PREFIX}{service}/runs/{host}"),
            Self::Fenced(brick) => format!("{PREFIX}{service}/fenced/{brick}"),
        }
    }
}

/// Who has the lease, and since which revision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holder {
    pub host: String,
    pub revision: u64,
}

/// What stands under [`Key::Runs`], and since which revision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Runs {
    pub unit: String,
    pub addresses: Vec<IpAddr>,
    pub revision: u64,
}

/// The keys of one service as of one revision.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Records {
    pub holder: Option<Holder>,
    pub serves: bool,
    pub runs: BTreeMap<String, Runs>,
    pub fenced: BTreeMap<String, u64>,
}

impl Records {
    /// Of keys with their values and the revisions of their last changes.
    pub fn read<'e>(service: &str, entries: impl Iterator<Item = (&'e str, &'e [u8], u64)>) -> Self {
        let (mut records, prefix) = (Self::default(), format!("{PREFIX}{service}/"));
        for (key, value, revision) in entries {
            let Some(key) = key.strip_prefix(&prefix) else { continue };
            let value = String::from_utf8_lossy(value);
            match key.split_once('/').unwrap_or((key, "")) {
                ("lease", _) => records.holder = Some(Holder { host: value.into_owned(), revision }),
                ("serves", _) => records.serves = true,
                ("runs", host) => {
                    let (unit, addresses) = value.split_once(' ').unwrap_or_default();
                    let addresses = addresses.split(' ').filter_map(|address| address.parse().ok()).collect();
                    records.runs.insert(host.to_owned(), Runs { unit: unit.to_owned(), addresses, revision });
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

    /// The hosts that may have a server and have no lease: bricks refuse them.
    pub fn to_fence(&self) -> impl Iterator<Item = (&String, &Runs)> {
        self.runs.iter().filter(|(host, _)| !self.is_held_by(host))
    }

    /// Whether the holder lacks this brick's word that it does.
    pub fn lacks(&self, brick: &str) -> bool {
        let since = self.holder.as_ref().filter(|_| self.to_fence().next().is_some()).map(|holder| holder.revision);
        since.is_some_and(|since| self.fenced.get(brick).is_none_or(|told| *told < since))
    }

    /// The bricks whose word is missing, of the sets in which they could take a write by themselves. Without any, the
    /// holder may start.
    pub fn awaited(&self, sets: &[ReplicaSet]) -> Vec<String> {
        let open = |set: &ReplicaSet| {
            let lacking: Vec<_> = set.bricks.iter().filter(|brick| self.lacks(brick)).cloned().collect();
            if lacking.len() < set.quorum { vec![] } else { lacking }
        };
        sets.iter().flat_map(open).collect()
    }
}
