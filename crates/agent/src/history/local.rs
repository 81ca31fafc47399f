//! Collects this host's snapshot and boot ID for the history.

use std::fs;

use history::record::Snapshot;
use wire::reading;

use crate::board::{Board, DATABASE};
use crate::metrics::STALE_MS;

/// The time that a restarted agent needs to detect its roles.
const WARM_UP_MS: i64 = 3000;
/// Long enough for one probe round.
const SHORT_WARM_UP_MS: i64 = 500;

/// Whether the agent is too new to publish a snapshot. Meanwhile, the history uses the previous process's last one.
/// If commits have resumed, that snapshot would prolong an outage that has ended, so the warm-up is shorter.
pub fn is_warming_up(running_ms: i64, has_resumed_commits: bool) -> bool {
    running_ms < if has_resumed_commits { SHORT_WARM_UP_MS } else { WARM_UP_MS }
}

/// This host's probe results; `None` until the probes have run. `stalled` means that the writer's heartbeat is overdue.
pub fn snapshot(board: &Board, stalled: bool) -> Option<Snapshot> {
    let all = board.all_results();
    if all.iter().all(|(name, ..)| *name != "others") {
        return None;
    }
    let mut snapshot = Snapshot::default();
    for (name, verdict, round) in all {
        let is_writer = name == DATABASE && verdict.ok;
        snapshot.writer |= is_writer;
        for mut report in round.reports {
            report.ok &= verdict.age_ms <= STALE_MS;
            if is_writer && stalled {
                report.readings.insert(history::COMMITS_BLOCKED.to_owned(), "yes".to_owned());
            }
            if name == DATABASE && host_system::pause::current().is_some() {
                report.readings.insert(history::FAILOVER_PAUSED.to_owned(), "yes".to_owned());
            }
            // Check the virtual IP again: the probe interval is too long to timestamp a failover precisely.
            let address = report.readings.get(reading::ADDRESS).filter(|_| report.name.starts_with("holds-"));
            if let Some(address) = address.and_then(|address| address.parse().ok()) {
                report.readings = host_system::probes::address::probe_address(address).readings;
            }
            snapshot.reports.push(report);
        }
    }
    Some(snapshot)
}

pub struct Boot {
    pub id: String,
    /// The uptime at which the init process started, which is not zero in a container.
    pub at_ms: i64,
}

impl Boot {
    pub fn read() -> Self {
        let kernel_boot_id = fs::read_to_string("/proc/sys/kernel/random/boot_id").unwrap_or_default();
        // The start time is in hundredths of a second.
        let at_ms = host_system::procfs::Process::read(1).map_or(0, |init| init.start_time.cast_signed() * 10);
        Self { id: format!("{}+{at_ms}", kernel_boot_id.trim()), at_ms }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resumed_commits_shorten_the_warm_up() {
        for (running_ms, has_resumed_commits, expected) in
            [(0, true, true), (1000, true, false), (1000, false, true), (3000, false, false)]
        {
            assert_eq!(is_warming_up(running_ms, has_resumed_commits), expected, "{running_ms} {has_resumed_commits}");
        }
    }
}
