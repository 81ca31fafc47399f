//! Warns if the flush time of the database's disk limits the commit rate with the chosen settings.

use std::time::Duration;

use model::{Cluster, DatabaseMode, Durability};
use wire::query::{self, Output, Query};
use wire::{FactQuery, Note};

use super::mode;
use super::server::DATA_DIR;
use crate::backup::placement;
use crate::component::{Finding, HostFacts, Severity};

/// The lowest commits per second of one client without a warning. An SSD that takes 1.5 ms per flush reaches it with
/// any settings.
const MIN_CLIENT_RATE: u128 = 200;
/// The same for a whole cluster. It is higher, because more clients do not help.
const MIN_CLUSTER_RATE: u128 = 400;

pub(super) fn queries(cluster: &Cluster) -> Vec<FactQuery> {
    let appliers = mode::galera(cluster).map(|_| running_appliers().into());
    std::iter::once(query::flush_time(DATA_DIR).into()).chain(appliers).collect()
}

/// Without `applierThreads`, the member chooses the number. The query fails if no server is running yet.
fn running_appliers() -> Query<Output> {
    let statement = "SELECT @@wsrep_slave_threads FROM DUAL WHERE @@wsrep_on";
    query::printed(["mariadb", "--no-defaults", "-NBe", statement].map(str::to_owned).to_vec(), None)
}

pub(super) fn warning(at: HostFacts<'_>) -> Option<Finding> {
    let flush = (*at.fact(&query::flush_time(DATA_DIR))?)?;
    let appliers = at.fact(&running_appliers()).and_then(|output| output.as_ref().ok()?.trim().parse().ok());
    let note = assess(&at.cluster.database.as_ref()?.mode, placement::wants_binlogs(at.cluster), appliers, flush)?;
    Some(Finding { severity: Severity::Warning, note, is_cluster_wide: false })
}

/// Assumes that the other members' disks are like this one. Each of them gets its own warning.
fn assess(mode: &DatabaseMode, has_backups: bool, running_appliers: Option<u32>, flush: Duration) -> Option<Note> {
    let rate = |flushes: u32| (1_000_000 / (flush * flushes).as_micros().max(1)).max(1);
    // A commit flushes the redo log, and then the binary log if there is one.
    let local = if has_backups { 2 } else { 1 };
    let (note, flushes, minimum) = match mode {
        DatabaseMode::Galera(galera) if galera.applier_threads.or(running_appliers) == Some(1) => {
            let cause = if galera.applier_threads.is_some() { "key" } else { "default" };
            (Note::new("preflight-flush-one-applier").with("cause", cause), local, MIN_CLUSTER_RATE)
        }
        DatabaseMode::Galera(_) | DatabaseMode::Single => (Note::new("preflight-flush-slow"), local, MIN_CLIENT_RATE),
        DatabaseMode::Replication(replication) => match replication.durability {
            // The replica then flushes its relay log.
            Durability::ReplicaDisk => {
                (Note::new("preflight-flush-replica-disk").with("faster", rate(2)), 3, MIN_CLIENT_RATE)
            }
            Durability::ReplicaMemory => (Note::new("preflight-flush-slow"), 2, MIN_CLIENT_RATE),
        },
        DatabaseMode::External { .. } => return None,
    };
    let milliseconds = format!("{:.1}", flush.as_secs_f64() * 1000.0);
    let note = note.with("directory", DATA_DIR).with("milliseconds", milliseconds).with("rate", rate(flushes));
    (rate(flushes) < minimum).then_some(note)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_low_commit_rate_is_warned_of() {
        let galera = |applier_threads| {
            DatabaseMode::Galera(model::Galera {
                buffer_pool_mib: 256,
                gcache_mib: 128,
                max_connections: 500,
                applier_threads,
                arbitrator: None,
            })
        };
        let replication = |durability| {
            DatabaseMode::Replication(model::Replication {
                buffer_pool_mib: 256,
                max_connections: 500,
                timing: model::Timing::Safe,
                on_replica_loss: model::OnReplicaLoss::Degrade,
                durability,
                max_lag_s: 10,
            })
        };
        for (mode, has_backups, running_appliers, microseconds, expected) in [
            (DatabaseMode::Single, true, None, 0, ""),
            (DatabaseMode::Single, false, None, 5000, ""),
            (DatabaseMode::Single, false, None, 8000, "slow 125"),
            (DatabaseMode::Single, true, None, 5000, "slow 100"),
            (DatabaseMode::Single, true, None, 1_000_000, "slow 1"),
            (replication(Durability::ReplicaDisk), false, None, 1500, ""),
            (replication(Durability::ReplicaDisk), false, None, 2000, "replica-disk 166 250"),
            (replication(Durability::ReplicaMemory), false, None, 2000, ""),
            (replication(Durability::ReplicaMemory), false, None, 4000, "slow 125"),
            (galera(None), true, None, 2000, ""),
            (galera(None), true, Some(8), 4000, "slow 125"),
            (galera(None), true, Some(1), 2000, "one-applier 250 default"),
            (galera(Some(8)), true, Some(1), 2000, ""),
            (galera(Some(1)), true, Some(8), 2000, "one-applier 250 key"),
            (galera(Some(1)), true, None, 1000, ""),
            (galera(Some(1)), false, None, 2000, ""),
        ] {
            let note = assess(&mode, has_backups, running_appliers, Duration::from_micros(microseconds));
            let summary = note.map(|note| {
                let values = ["rate", "faster", "cause"].iter().filter_map(|name| note.args.get(*name));
                values.fold(note.code.replace("preflight-flush-", ""), |text, value| format!("{text} {value}"))
            });
            assert_eq!(summary.unwrap_or_default(), expected, "{mode:?}, {microseconds} µs");
        }
    }
}
