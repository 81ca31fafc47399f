//! One host's protocol settings, derived from the cluster file.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::LeaseParameters;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Settings {
    /// This host.
    pub me: String,
    /// All database hosts, including this one, in cluster file order. Earlier ones are preferred as synchronous
    /// replicas.
    pub hosts: Vec<String>,
    pub timing: Timing,
    pub on_replica_loss: OnReplicaLoss,
}

/// The policy for writes when no synchronous replica is left.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum OnReplicaLoss {
    /// Writes wait for a synchronous replica, so no acknowledged write exists on only one host.
    Block,
    /// Writes continue after a pause. Until a replica is synchronous again, only this host may be the primary.
    #[default]
    Degrade,
}

/// The protocol's intervals and timeouts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Timing {
    /// The TTL of the leader's lease in etcd.
    pub ttl: Duration,
    /// The interval between renewals.
    pub renew: Duration,
    /// The leader closes its client port and kills its server this long after it *sent* the last successful renewal.
    /// The margin to `ttl` covers different clock rates and the time that fencing takes.
    pub fence: Duration,
    /// How long commits may wait without progress, or the synchronous replica may be disconnected, before that replica
    /// counts as lost.
    pub patience: Duration,
    /// The base timeout for an unresponsive server. A primary that can be replaced is killed after twice this.
    pub silence: Duration,
    /// How long the last primary waits before it reacquires the lease if a replica is eligible too, because the replica
    /// is ready sooner.
    pub courtesy: Duration,
    /// After this age a host's report counts as missing.
    pub report: Duration,
}

impl Timing {
    /// The default. A healthy primary is not fenced by an etcd leader election, during which renewals fail.
    pub const SAFE: Self = Self {
        ttl: Duration::from_secs(5),
        renew: Duration::from_secs(1),
        fence: Duration::from_millis(3500),
        patience: Duration::from_millis(1500),
        silence: Duration::from_secs(2),
        courtesy: Duration::from_secs(4),
        report: Duration::from_secs(5),
    };

    /// For fast networks and disks. Two seconds is the shortest lease that etcd grants with its default election
    /// timeout (1.5 election timeouts, rounded up to seconds). An etcd leader election may fence the primary.
    pub const FAST: Self = Self {
        ttl: Duration::from_secs(2),
        renew: Duration::from_millis(400),
        fence: Duration::from_millis(1500),
        patience: Duration::from_secs(1),
        silence: Duration::from_secs(1),
        courtesy: Duration::from_secs(2),
        report: Duration::from_secs(5),
    };

    /// The parameters that the lease holder of this epoch publishes in its heartbeats.
    pub fn lease_parameters(&self, epoch: u64) -> LeaseParameters {
        LeaseParameters { epoch, ttl: self.ttl, suspicion: 2 * self.renew }
    }

    /// Whether a lease that ends on this host at `until` has missed a renewal.
    pub fn is_overdue(&self, until: Duration, now: Duration) -> bool {
        until.saturating_sub(now) + 2 * self.renew < self.fence
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_is_overdue_only_after_a_missed_renewal() {
        for timing in [Timing::SAFE, Timing::FAST] {
            let after = |sent: Duration| timing.is_overdue(timing.fence, sent);
            assert!(!after(Duration::ZERO) && !after(timing.renew * 3 / 2));
            assert!(after(timing.fence - timing.renew) && after(timing.fence * 2));
        }
    }
}
