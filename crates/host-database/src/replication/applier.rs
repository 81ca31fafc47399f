//! Detects a manual restart of the applier (the replication SQL thread).
//!
//! Such a restart discards the relay log, and `sql_slave_skip_counter` or a changed position can make it skip
//! acknowledged writes. All of that can happen between two inspections, or while the agent is stopped during a pause.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use host_system::{Error, json_file, store};
use serde::{Deserialize, Serialize};

use super::{RUN_DIR, divergence, instance};

const FILE: &str = "mariadb-applier.json";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Applier {
    /// Identifies the server process.
    pub process: PathBuf,
    /// The ID from [`instance`]. The agent changes it before it restarts the applier itself.
    pub instance: String,
    /// The thread ID. `None` while the applier is stopped.
    pub thread: Option<u64>,
    /// The applier has stopped with an error, possibly after a restart and a skip.
    pub has_failed: bool,
    /// The last sequence number that was applied.
    pub applied: u64,
}

/// The applier when it was last seen running.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Checkpoint {
    applier: Applier,
    stopped_manually: bool,
}

/// Records which transactions a manual restart may have skipped. `current` is `None` on a primary, and while the binary
/// log cannot show what was applied.
pub(super) fn track(data: &Path, current: Option<&Applier>) -> Result<(), Error> {
    let path = Path::new(RUN_DIR).join(FILE);
    let before: Option<Checkpoint> = json_file::read(&path);
    let (after, suspect) = current.map_or((None, None), |current| compare(before.as_ref(), current));
    if let Some((suspect, current)) = suspect.zip(current) {
        if !current.has_failed && before.as_ref().is_some_and(|it| it.applier.instance == current.instance) {
            instance::renew()?;
        }
        divergence::record_suspect(data, suspect)?;
    }
    match after {
        _ if after == before => Ok(()),
        Some(checkpoint) => json_file::publish(path, &checkpoint),
        None => store::remove_if_present(&path),
    }
}

/// The next checkpoint, and after a manual restart the range of sequence numbers in which a skip could have begun.
fn compare(before: Option<&Checkpoint>, current: &Applier) -> (Option<Checkpoint>, Option<RangeInclusive<u64>>) {
    let before = before.filter(|it| it.applier.process == current.process);
    let is_manual = before.is_some_and(|it| it.stopped_manually || it.applier.instance == current.instance);
    let suspect = |it: &Checkpoint| it.applier.applied.min(current.applied) + 1..=current.applied + 1;
    if current.has_failed {
        return (None, before.filter(|_| is_manual).map(suspect));
    }
    if current.thread.is_none() {
        return (before.map(|it| Checkpoint { stopped_manually: is_manual, ..it.clone() }), None);
    }
    let replaced = before.filter(|it| is_manual && it.applier.thread != current.thread);
    (Some(Checkpoint { applier: current.clone(), stopped_manually: false }), replaced.map(suspect))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_manual_applier_restart_marks_transactions_as_possibly_skipped() {
        // Each step is the process, the instance, the thread (0 while stopped, -1 after an error) and the applied sequence number.
        for (case, steps, expected) in [
            ("running", &[("p", "a", 5_i64, 12)][..], None),
            ("restarted between two inspections", &[("p", "a", 6, 14)], Some(11..=15)),
            (
                "stopped, then started by the agent or a client",
                &[("p", "a", 0, 12), ("p", "b", 0, 12), ("p", "b", 6, 13)],
                Some(11..=14),
            ),
            ("restarted by the agent", &[("p", "b", 0, 12), ("p", "b", 6, 14)], None),
            ("the server restarted", &[("p", "a", 0, 12), ("q", "c", 6, 14)], None),
            ("the process list was unavailable", &[("p", "a", 0, 12), ("p", "a", 5, 14), ("p", "b", 6, 14)], None),
            ("an error may follow a skip", &[("p", "a", -1, 14)], Some(11..=15)),
            ("the position was moved back", &[("p", "a", 6, 7)], Some(8..=8)),
        ] {
            let (mut checkpoint, mut suspect) = (None, None);
            for &(process, instance, thread, applied) in [("p", "a", 5, 10)].iter().chain(steps) {
                let (has_failed, thread) = (thread < 0, u64::try_from(thread).ok().filter(|id| *id > 0));
                let current =
                    Applier { process: process.into(), instance: instance.into(), thread, has_failed, applied };
                let (next, found) = compare(checkpoint.as_ref(), &current);
                (checkpoint, suspect) = (next, suspect.or(found));
            }
            assert_eq!(suspect, expected, "{case}");
        }
    }
}
