//! Distinguishes a hung daemon from a slow one by the scheduler's view of its threads, not by response times.
//!
//! On an overloaded host a thread is runnable or is scheduled now and then. A hung thread is neither. Time is counted
//! in the watchdog's rounds, so the time during which the host is paused or starved does not count.

use std::fs;

use host_system::procfs::Status;

/// Rounds for which a process may be stopped by a signal or a debugger.
const STOPPED_ROUNDS: u32 = 3;
/// Rounds without progress after which workers are woken up, in case they are idle.
const IDLE_ROUNDS: u32 = 4;
/// Rounds without progress after which workers count as hung.
const BLOCKED_ROUNDS: u32 = 12;
/// Replaces `BLOCKED_ROUNDS` in uninterruptible sleep, which a slow disk can cause.
const DISK_SLEEP_ROUNDS: u32 = 60;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Thread {
    process: u32,
    parent: u32,
    state: char,
    context_switches: u64,
}

impl Thread {
    pub fn all_of(process: u32) -> Vec<Self> {
        let tasks = fs::read_dir(format!("/proc/{process}/task")).into_iter().flatten().flatten();
        let thread = |status: Status| Self {
            process,
            parent: status.parent,
            state: status.state,
            context_switches: status.voluntary_switches + status.involuntary_switches,
        };
        tasks.filter_map(|task| Status::read(task.path())).map(thread).collect()
    }
}

#[derive(Default)]
pub(super) struct HangDetector {
    previous: Vec<Thread>,
    stopped_rounds: u32,
    stalled_rounds: u32,
}

impl HangDetector {
    /// Evaluates one round's sample of a unit's threads. `wake` gives the workers work, and returns whether it
    /// succeeded.
    ///
    /// Progress of any worker counts, unless the unit has an `essential` process: then only its progress counts.
    pub fn is_hung(&mut self, threads: Vec<Thread>, essential: Option<u32>, wake: impl FnOnce() -> bool) -> bool {
        let stalled = |thread: &Thread| thread.state != 'R' && self.previous.contains(thread);
        let stopped = threads.iter().any(|thread| matches!(thread.state, 'T' | 't') && stalled(thread));
        let is_worker = |thread: &&Thread| match essential {
            Some(process) => thread.process == process,
            // A master process sleeps for as long as its workers live.
            None => threads.iter().any(|other| other.process == thread.parent),
        };
        let workers: Vec<_> = threads.iter().filter(is_worker).collect();
        let blocked = !workers.is_empty()
            && workers.iter().all(|thread| stalled(thread))
            && (self.stalled_rounds != IDLE_ROUNDS || wake());
        let limit = if workers.iter().any(|thread| thread.state == 'D') { DISK_SLEEP_ROUNDS } else { BLOCKED_ROUNDS };
        self.stopped_rounds = if stopped { self.stopped_rounds.saturating_add(1) } else { 0 };
        self.stalled_rounds = if blocked { self.stalled_rounds.saturating_add(1) } else { 0 };
        self.previous = threads;
        self.stopped_rounds >= STOPPED_ROUNDS || self.stalled_rounds >= limit
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The round in which a master with one worker is found hung. The worker runs once in `period` rounds.
    fn detection_round(master: char, worker: char, period: u32, wakes: bool) -> Option<u32> {
        let mut detector = HangDetector::default();
        (0..200).find(|round| {
            let threads = vec![
                Thread { process: 10, parent: 1, state: master, context_switches: 0 },
                Thread { process: 11, parent: 10, state: worker, context_switches: u64::from(round / period) },
            ];
            detector.is_hung(threads, None, || wakes)
        })
    }

    #[test]
    fn stopped_and_blocked_processes_are_hung() {
        assert_eq!(detection_round('T', 'S', 1, true), Some(STOPPED_ROUNDS));
        assert_eq!(detection_round('S', 'T', u32::MAX, false), Some(STOPPED_ROUNDS));
        assert_eq!(detection_round('S', 'S', u32::MAX, true), Some(BLOCKED_ROUNDS));
        assert_eq!(detection_round('S', 'D', u32::MAX, true), Some(DISK_SLEEP_ROUNDS));
    }

    #[test]
    fn starved_slow_traced_and_idle_processes_are_not_hung() {
        assert_eq!(detection_round('S', 'R', u32::MAX, true), None);
        assert_eq!(detection_round('S', 'D', 40, true), None);
        assert_eq!(detection_round('S', 't', 1, true), None);
        assert_eq!(detection_round('S', 'S', u32::MAX, false), None);
    }

    #[test]
    fn keepalived_hang_detection_uses_its_vrrp_process() {
        const MASTER: u32 = 10;
        const CHECKER: u32 = 11;
        const VRRP: u32 = 12;
        const SCRIPT: u32 = 13;
        let cases = [
            ("VRRP is deadlocked on a director", Some(VRRP), &[CHECKER][..], Some(BLOCKED_ROUNDS)),
            ("a script outlives the deadlock", Some(VRRP), &[CHECKER, SCRIPT], Some(BLOCKED_ROUNDS)),
            ("a former director's checker is idle", Some(VRRP), &[VRRP, SCRIPT], None),
            ("a script is slow", Some(VRRP), &[VRRP, CHECKER], None),
            ("no PID file, and an idle checker", None, &[VRRP], None),
            ("no PID file, and nothing runs", None, &[], Some(BLOCKED_ROUNDS)),
        ];
        for (case, essential, running, expected) in cases {
            let mut detector = HangDetector::default();
            let detected = (0..200_u32).find(|round| {
                let threads =
                    [(MASTER, 1), (CHECKER, MASTER), (VRRP, MASTER), (SCRIPT, VRRP)].map(|(process, parent)| {
                        let context_switches = if running.contains(&process) { u64::from(*round) } else { 0 };
                        Thread { process, parent, state: 'S', context_switches }
                    });
                detector.is_hung(threads.into(), essential, || true)
            });
            assert_eq!(detected, expected, "{case}");
        }
    }

    #[test]
    fn the_threads_of_this_process_are_read() {
        assert!(Thread::all_of(std::process::id()).iter().any(|thread| thread.state == 'R'));
    }
}
