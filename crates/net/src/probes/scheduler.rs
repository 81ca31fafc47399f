//! Runs a set of probes in parallel and repeatedly.

use std::sync::mpsc::{Receiver, Sender, TryRecvError, channel};
use std::time::{Duration, Instant};

use wire::{Probe, ProbeKind, ProbeReport};

use super::ProbeResult;

/// The time after which a probe counts as hung. It catches blocking calls that have no timeout of their own.
const HANG_TIMEOUT: Duration = Duration::from_millis(1500);

/// The functions that run probes on one kind of machine.
#[derive(Clone, Copy)]
pub struct Prober {
    pub perform: fn(&ProbeKind) -> ProbeResult,
    /// The result of a probe that missed the deadline.
    pub timed_out: fn(&ProbeKind) -> ProbeResult,
}

/// A set of probes, each with its own worker thread. A hung probe delays one round; later rounds report it without
/// waiting or starting another thread.
pub struct ProbeScheduler {
    slots: Vec<ProbeSlot>,
}

impl ProbeScheduler {
    /// The threads start with the first round.
    pub fn new(prober: Prober, probes: &[Probe]) -> Self {
        let lane = |probe: &Probe| ProbeSlot {
            prober,
            probe: probe.clone(),
            worker: None,
            is_pending: false,
            is_started: false,
        };
        Self { slots: probes.iter().map(lane).collect() }
    }

    /// Runs each probe once. Returns the reports in the probes' order within 1.5 s.
    pub fn run(&mut self) -> Vec<ProbeReport> {
        let since = Instant::now();
        for lane in &mut self.slots {
            lane.start(since);
        }
        self.slots.iter_mut().map(|lane| lane.report(since)).collect()
    }
}

struct ProbeSlot {
    prober: Prober,
    probe: Probe,
    worker: Option<Worker>,
    /// Whether a result is outstanding.
    is_pending: bool,
    /// Whether the probe was started in this round.
    is_started: bool,
}

struct Worker {
    requests: Sender<Instant>,
    results: Receiver<(ProbeResult, Duration)>,
}

impl ProbeSlot {
    fn start(&mut self, since: Instant) {
        // Discards a late result from an earlier round, which is stale.
        let is_still_running = |worker: &Worker| matches!(worker.results.try_recv(), Err(TryRecvError::Empty));
        self.is_started = !(self.is_pending && self.worker.as_ref().is_some_and(is_still_running));
        if self.is_started {
            let existing = self.worker.take().filter(|worker| worker.requests.send(since).is_ok());
            self.worker = existing.or_else(|| self.spawn_worker().filter(|worker| worker.requests.send(since).is_ok()));
            self.is_pending = true;
        }
    }

    /// If the thread cannot be spawned, the probe is reported as timed out.
    fn spawn_worker(&self) -> Option<Worker> {
        let (requests, request_queue) = channel::<Instant>();
        let (result_sender, results) = channel();
        let (perform, kind) = (self.prober.perform, self.probe.kind.clone());
        let work = move || {
            while let Ok(since) = request_queue.recv() {
                let result = perform(&kind);
                if result_sender.send((result, since.elapsed())).is_err() {
                    return;
                }
            }
        };
        std::thread::Builder::new().name("probe".to_owned()).spawn(work).ok()?;
        Some(Worker { requests, results })
    }

    fn report(&mut self, since: Instant) -> ProbeReport {
        let remaining = HANG_TIMEOUT.saturating_sub(since.elapsed());
        let answer = self
            .worker
            .as_ref()
            .filter(|_| self.is_started)
            .and_then(|worker| worker.results.recv_timeout(remaining).ok());
        self.is_pending &= answer.is_none();
        let (result, took) = answer.unwrap_or_else(|| ((self.prober.timed_out)(&self.probe.kind), since.elapsed()));
        result.into_report(&self.probe, took)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hung_probe_is_not_restarted_until_it_returns() {
        let (requests, request_queue) = channel();
        let (result_sender, results) = channel();
        let prober =
            Prober { perform: |_| ProbeResult::passed().with_reading("thread", "new"), ..super::super::NETWORK_PROBER };
        let probe = Probe { component: "vip".into(), name: "a".into(), kind: ProbeKind::Fence };
        let lane = ProbeSlot {
            prober,
            probe,
            worker: Some(Worker { requests, results }),
            is_pending: false,
            is_started: false,
        };
        let mut rounds = ProbeScheduler { slots: vec![lane] };
        let code = |reports: &[ProbeReport]| reports[0].note.as_ref().map(|n| n.code.clone());
        let since = Instant::now();
        assert_eq!(code(&rounds.run()).as_deref(), Some("probe-hangs"));
        let waited = since.elapsed();
        assert_eq!(code(&rounds.run()).as_deref(), Some("probe-hangs"));
        assert!(waited >= HANG_TIMEOUT && since.elapsed() < waited + HANG_TIMEOUT / 2, "only the first round waits");
        assert_eq!(request_queue.try_iter().count(), 1);
        // The late result must not count for the next round.
        result_sender.send((ProbeResult::passed(), Duration::ZERO)).unwrap();
        let other = std::thread::spawn(move || {
            request_queue.recv().unwrap();
            result_sender.send((ProbeResult::passed().with_reading("round", 3), Duration::ZERO)).unwrap();
        });
        assert_eq!(rounds.run()[0].readings["round"], "3");
        other.join().unwrap();
        // A thread that ended is replaced.
        assert_eq!(rounds.run()[0].readings["thread"], "new");
    }
}
