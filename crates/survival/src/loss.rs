//! The possible failures in a cluster, which are the basic events of its fault trees, and the effect of a set of them.

use std::collections::BTreeSet;

use components::{Capability, Losses, Rule};
use model::{Cluster, HostName};
use serde::{Deserialize, Serialize};

/// A basic event. [`LossSet`] evaluates its effect.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Loss {
    /// The whole host.
    Host(HostName),
    /// One component on one host.
    Component { component: String, host: HostName },
    /// All hosts of a failure domain at once: a common cause, such as the power of a rack.
    Domain { kind: String, name: String },
    /// A failure domain is partitioned from all other hosts and from the clients, but its hosts keep running.
    Cut { kind: String, name: String },
    /// An external dependency fails.
    Outside(String),
}

impl std::fmt::Display for Loss {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Host(host) => write!(f, "host {host}"),
            Self::Component { component, host } => write!(f, "{component} {host}"),
            Self::Domain { kind, name } => write!(f, "{kind} {name}"),
            Self::Cut { kind, name } => write!(f, "cut {kind} {name}"),
            Self::Outside(what) => write!(f, "outside {what}"),
        }
    }
}

/// A set of losses, indexed for lookups.
#[derive(Clone, Debug, Default)]
pub struct LossSet<'a> {
    hosts: BTreeSet<&'a str>,
    components: BTreeSet<(&'a str, &'a str)>,
    outside: BTreeSet<&'a str>,
}

impl<'a> LossSet<'a> {
    /// The effect of these losses for clients outside all partitioned domains.
    pub fn new(cluster: &'a Cluster, losses: &'a [Loss]) -> Self {
        let mut lost = Self::default();
        for loss in losses {
            match loss {
                Loss::Host(host) => _ = lost.hosts.insert(host.as_str()),
                Loss::Component { component, host } => _ = lost.components.insert((component, host.as_str())),
                Loss::Domain { kind, name } | Loss::Cut { kind, name } => {
                    let members = cluster.hosts.iter().filter(|h| h.failure_domain.get(kind) == Some(name));
                    lost.hosts.extend(members.map(|h| h.name.as_str()));
                }
                Loss::Outside(dependency) => _ = lost.outside.insert(dependency),
            }
        }
        lost
    }

    /// The view from one side of a partition: all other hosts are lost.
    pub fn from_partition_side(cluster: &'a Cluster, side: &BTreeSet<HostName>) -> Self {
        let hosts = cluster.hosts.iter().filter(|h| !side.contains(&h.name)).map(|h| h.name.as_str()).collect();
        Self { hosts, ..Self::default() }
    }

    /// Whether a component on a host is still up.
    pub fn is_up(&self, component: &str, host: &HostName) -> bool {
        !self.hosts.contains(host.as_str()) && !self.components.contains(&(component, host.as_str()))
    }

    /// Each capability, in order, with whether it is still available.
    pub fn capabilities(&self, cluster: &Cluster, losses: Losses) -> Vec<(Capability, bool)> {
        self.evaluate(&components::capabilities(cluster), losses)
    }

    /// Like [`Self::capabilities`], for the given rules.
    pub fn evaluate(&self, rules: &[(Capability, Rule)], losses: Losses) -> Vec<(Capability, bool)> {
        let up = |c: &str, h: &HostName| self.is_up(c, h);
        let holds = |rule: &Rule| rule.holds_with(losses, &up, &|dependency| !self.outside.contains(dependency));
        rules.iter().map(|(capability, rule)| (*capability, holds(rule))).collect()
    }
}
