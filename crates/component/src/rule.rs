//! Availability rules of capabilities: Boolean formulas over components on hosts.

use model::HostName;
use serde::{Deserialize, Serialize};

pub use model::Capability;

/// A formula; its leaves are components on hosts. A component on a host that is down is down.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Rule {
    Up {
        component: String,
        host: HostName,
    },
    All(Vec<Rule>),
    Any(Vec<Rule>),
    AtLeast {
        k: usize,
        of: Vec<Rule>,
    },
    /// A majority of the members. With `recounts` (dynamic quorum), the group shrinks after each failure that has time
    /// to settle, and then needs a majority of the remaining members. Otherwise its size is fixed.
    Quorum {
        recounts: bool,
        of: Vec<Rule>,
    },
    /// A primary and a synchronous replica that can take over. A third member replaces a lost one. `alone`: the last
    /// member continues to serve by itself.
    Succession {
        alone: bool,
        of: Vec<Rule>,
    },
    /// An external dependency. Quorate does not run it, and at most monitors its availability.
    Outside(String),
}

/// The timing of failures, which matters for groups that shrink.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Losses {
    /// Simultaneous failures.
    AtOnce,
    /// Simultaneous failures that hit the least important members of a [`Rule::Succession`].
    AtOnceAtBest,
    /// Sequential failures, with time to settle after each.
    Settled,
}

/// How many of `members` votes a quorum needs.
///
/// etcd counts its configured members (Raft). Galera's primary component needs a majority of the previous one, so
/// sequential failures can shrink it to two members but no further: one of two is not a majority.
pub fn quorum(members: usize, recounts: bool, losses: Losses) -> usize {
    match (losses, recounts) {
        (Losses::Settled, true) => members.min(2),
        _ => members / 2 + 1,
    }
}

/// How many `members` of a [`Rule::Succession`] must survive. The roles are not known in advance, so any two
/// simultaneous failures may hit both the primary and its synchronous replica. [`Losses::AtOnceAtBest`] assumes that
/// they do not.
pub fn min_replication_members(members: usize, alone: bool, losses: Losses) -> usize {
    match (losses, alone) {
        (Losses::Settled | Losses::AtOnceAtBest, true) => 1,
        (Losses::Settled | Losses::AtOnceAtBest, false) => members.min(2),
        (Losses::AtOnce, true) => members.saturating_sub(1).max(1),
        (Losses::AtOnce, false) => members.saturating_sub(1).max(2),
    }
}

impl Rule {
    pub fn up(component: &str, host: &HostName) -> Self {
        Self::Up { component: component.to_owned(), host: host.clone() }
    }

    /// A quorum of a group of fixed size.
    pub fn majority(of: Vec<Rule>) -> Self {
        Self::Quorum { recounts: false, of }
    }

    /// The number of inputs that must hold, and the inputs; `None` for a leaf.
    pub fn threshold(&self, losses: Losses) -> Option<(usize, &[Rule])> {
        match self {
            Self::Up { .. } | Self::Outside(_) => None,
            Self::All(of) => Some((of.len(), of)),
            Self::Any(of) => Some((1, of)),
            Self::AtLeast { k, of } => Some((*k, of)),
            Self::Quorum { recounts, of } => Some((quorum(of.len(), *recounts, losses), of)),
            Self::Succession { alone, of } => Some((min_replication_members(of.len(), *alone, losses), of)),
        }
    }

    /// Whether the rule holds, given the state of each leaf. External dependencies are assumed to work.
    pub fn holds(&self, losses: Losses, up: &dyn Fn(&str, &HostName) -> bool) -> bool {
        self.holds_with(losses, up, &|_| true)
    }

    /// Whether the rule holds, given the state of each leaf and of each external dependency.
    pub fn holds_with(
        &self,
        losses: Losses,
        up: &dyn Fn(&str, &HostName) -> bool,
        external_is_up: &dyn Fn(&str) -> bool,
    ) -> bool {
        match (self, self.threshold(losses)) {
            (Self::Up { component, host }, _) => up(component, host),
            (Self::Outside(name), _) => external_is_up(name),
            (_, Some((needs, of))) => of.iter().filter(|r| r.holds_with(losses, up, external_is_up)).count() >= needs,
            (_, None) => true,
        }
    }

    /// The rule after the state `up` has settled: a dynamic quorum that still holds shrinks to its working members.
    pub fn as_settled(&self, up: &dyn Fn(&str, &HostName) -> bool) -> Self {
        let settle_all = |of: &[Self]| of.iter().map(|r| r.as_settled(up)).collect();
        match self {
            Self::Up { .. } | Self::Outside(_) => self.clone(),
            Self::All(of) => Self::All(settle_all(of)),
            Self::Any(of) => Self::Any(settle_all(of)),
            Self::AtLeast { k, of } => Self::AtLeast { k: *k, of: settle_all(of) },
            Self::Quorum { recounts, of } => {
                let mut members: Vec<Self> = settle_all(of);
                if *recounts && self.holds(Losses::Settled, up) {
                    members.retain(|r| r.holds(Losses::Settled, up));
                }
                Self::Quorum { recounts: *recounts, of: members }
            }
            Self::Succession { alone, of } => {
                let mut members: Vec<Self> = settle_all(of);
                if self.holds(Losses::Settled, up) {
                    members.retain(|r| r.holds(Losses::Settled, up));
                }
                Self::Succession { alone: *alone, of: members }
            }
        }
    }

    /// Every leaf on a host, in the order of the formula, including duplicates.
    pub fn leaves(&self) -> Vec<(&str, &HostName)> {
        match self {
            Self::Up { component, host } => vec![(component.as_str(), host)],
            Self::Outside(_) => vec![],
            Self::All(of)
            | Self::Any(of)
            | Self::AtLeast { of, .. }
            | Self::Quorum { of, .. }
            | Self::Succession { of, .. } => of.iter().flat_map(Self::leaves).collect(),
        }
    }

    /// The candidates for a single active role, whose holder all clients must reach. Members that forward requests, as
    /// etcd's do, are not included.
    pub fn leader_candidates(&self) -> Vec<&HostName> {
        self.leader_group().into_iter().map(|(_, host)| host).collect()
    }

    /// The leaves of the [`Self::leader_candidates`].
    pub fn leader_group(&self) -> Vec<(&str, &HostName)> {
        match self {
            Self::Up { .. } | Self::Outside(_) => vec![],
            Self::Quorum { recounts: true, .. } | Self::Succession { .. } => self.leaves(),
            Self::All(of) | Self::Any(of) | Self::AtLeast { of, .. } | Self::Quorum { recounts: false, of } => {
                of.iter().flat_map(Self::leader_group).collect()
            }
        }
    }

    /// The rule's external dependencies, in order and without duplicates.
    pub fn external_dependencies(&self) -> Vec<&str> {
        let mut found: Vec<&str> = match self {
            Self::Outside(name) => vec![name.as_str()],
            Self::Up { .. } => vec![],
            Self::All(of)
            | Self::Any(of)
            | Self::AtLeast { of, .. }
            | Self::Quorum { of, .. }
            | Self::Succession { of, .. } => of.iter().flat_map(Self::external_dependencies).collect(),
        };
        let mut seen = std::collections::BTreeSet::new();
        found.retain(|name| seen.insert(*name));
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_majority_quorum_of_three_members_needs_two() {
        let hosts: Vec<HostName> = ["a", "b", "c"].map(HostName::from).to_vec();
        let rule = Rule::majority(hosts.iter().map(|h| Rule::up("etcd", h)).collect());
        assert!(rule.holds(Losses::AtOnce, &|_, h| h.as_str() != "a"));
        assert!(!rule.holds(Losses::AtOnce, &|_, h| h.as_str() == "a"));
    }

    #[test]
    fn a_dynamic_quorum_shrinks_to_no_fewer_than_two() {
        let needs = |n, recounts, losses| quorum(n, recounts, losses);
        assert_eq!([1, 2, 3, 5, 7].map(|n| needs(n, true, Losses::Settled)), [1, 2, 2, 2, 2]);
        assert_eq!([1, 2, 3, 5, 7].map(|n| needs(n, true, Losses::AtOnce)), [1, 2, 2, 3, 4]);
        assert_eq!([1, 2, 3, 5, 7].map(|n| needs(n, false, Losses::Settled)), [1, 2, 2, 3, 4]);
    }

    #[test]
    fn replication_survives_sequential_but_not_simultaneous_failures() {
        let needs = |alone, losses| [2, 3].map(|n| min_replication_members(n, alone, losses));
        assert_eq!(needs(true, Losses::AtOnce), [1, 2]);
        assert_eq!(needs(true, Losses::Settled), [1, 1]);
        assert_eq!(needs(false, Losses::AtOnce), [2, 2]);
        assert_eq!(needs(false, Losses::Settled), [2, 2]);
        assert_eq!((needs(true, Losses::AtOnceAtBest), needs(false, Losses::AtOnceAtBest)), ([1, 1], [2, 2]));
        let hosts: Vec<HostName> = ["a", "b", "c"].map(HostName::from).to_vec();
        let rule = Rule::Succession { alone: true, of: hosts.iter().map(|h| Rule::up("replication", h)).collect() };
        let without = |lost: &'static [&str]| move |_: &str, h: &HostName| !lost.contains(&h.as_str());
        let settled = rule.as_settled(&without(&["a"]));
        assert!(settled.holds(Losses::AtOnce, &without(&["a", "b"])), "the third has taken the lost one's place");
        assert!(rule.as_settled(&without(&["a", "b"])).holds(Losses::AtOnce, &without(&["a", "b"])));
    }
}
