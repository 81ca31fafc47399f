//! Records the operations of all clients, with timestamps from one clock.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use components::Capability;

use crate::history::{Client, ClientKind, History, Mark, Operation, OperationKind, Outcome, Value};

/// The interval between the requests of a client that was slowed down.
const SLOW_INTERVAL: Duration = Duration::from_secs(2);

pub(super) struct Recorder {
    origin: Instant,
    stop: AtomicBool,
    is_slow: AtomicBool,
    state: Mutex<State>,
}

struct State {
    history: History,
    last_success: BTreeMap<Capability, u64>,
}

impl Recorder {
    pub fn new(drill: &str) -> Self {
        let history = History { drill: drill.to_owned(), ..History::default() };
        Self {
            origin: Instant::now(),
            stop: AtomicBool::new(false),
            is_slow: AtomicBool::new(false),
            state: Mutex::new(State { history, last_success: BTreeMap::new() }),
        }
    }

    pub fn now(&self) -> u64 {
        micros(self.origin.elapsed())
    }

    /// Adds a client, and returns its index in the history.
    pub fn add_client(&self, client: Client) -> u16 {
        let clients = &mut self.state().history.clients;
        clients.push(client);
        u16::try_from(clients.len() - 1).unwrap_or(u16::MAX)
    }

    /// Runs and records an operation.
    pub fn run(&self, client: u16, late: u64, work: impl FnOnce() -> (OperationKind, Outcome)) -> Outcome {
        let sent = self.now();
        let (act, outcome) = work();
        self.record(Operation { client, sent, ended: self.now(), late, act, outcome: outcome.clone() });
        outcome
    }

    pub fn record(&self, operation: Operation) {
        let mut state = self.state();
        let State { history, last_success: last_good } = &mut *state;
        if operation.succeeded()
            && let Some(client) = history.client(&operation)
            && client.member.is_none()
            && client.kind == ClientKind::for_capability(client.capability)
        {
            let last = last_good.entry(client.capability).or_default();
            *last = (*last).max(operation.sent);
        }
        history.operations.push(operation);
    }

    pub fn mark(&self, what: &str) -> u64 {
        let at = self.now();
        self.state().history.marks.push(Mark { at, what: what.to_owned() });
        at
    }

    pub fn snapshot(&self) -> History {
        let mut history = self.state().history.clone();
        history.ended = self.now();
        history.operations.sort_by_key(|o| o.ended);
        history
    }

    pub fn last_success(&self, capability: Capability) -> Option<u64> {
        self.state().last_success.get(&capability).copied()
    }

    pub fn slow_down(&self) -> bool {
        let was_slow = self.is_slow.swap(true, Ordering::Relaxed);
        if !was_slow {
            self.mark("slow");
        }
        !was_slow
    }

    /// Reverts `slow_down`. Returns how long clients may take to notice.
    pub fn resume_pace(&self) -> Duration {
        if self.is_slow.swap(false, Ordering::Relaxed) { SLOW_INTERVAL } else { Duration::ZERO }
    }

    /// The time until the next request of a client with this usual interval.
    pub fn interval(&self, usual: Duration) -> Duration {
        if self.is_slow.load(Ordering::Relaxed) { usual.max(SLOW_INTERVAL) } else { usual }
    }

    pub fn stop(&self) {
        self.stop.store(true, Ordering::Relaxed);
    }

    pub fn stopped(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        // Each change is a single push, so the state is consistent even if a client panicked.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A writer's sequence numbers: the last one used, and the highest one acknowledged, which readers query.
pub(super) struct WriterSequence {
    pub writer: u16,
    last: AtomicU64,
    acknowledged: AtomicU64,
}

impl WriterSequence {
    pub fn new(writer: u16) -> Self {
        Self { writer, last: AtomicU64::new(0), acknowledged: AtomicU64::new(0) }
    }

    /// A value that was never used.
    pub fn next(&self) -> Value {
        Value { writer: self.writer, sequence: self.last.fetch_add(1, Ordering::Relaxed) + 1 }
    }

    pub fn record_outcome(&self, value: Value, outcome: &Outcome) {
        if matches!(outcome, Outcome::Acknowledged { .. }) {
            self.acknowledged.fetch_max(value.sequence, Ordering::Relaxed);
        }
    }

    pub fn acknowledged(&self) -> Option<Value> {
        let sequence = self.acknowledged.load(Ordering::Relaxed);
        (sequence > 0).then_some(Value { writer: self.writer, sequence })
    }
}

pub(super) fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}
