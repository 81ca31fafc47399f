//! Decides from successive statuses whether to keep waiting for an import. It does no I/O.

use std::collections::VecDeque;
use std::time::Duration;

use wire::Note;
use wire::database::import::{Phase, Position, Stage, Status};

use super::describe::is_worker_alive;

/// An error that lasts this long without any progress needs the operator.
const ERROR_TIMEOUT: Duration = Duration::from_secs(300);
/// An error that recurs within this time counts as the same error.
const ERROR_RECURRENCE_WINDOW: Duration = Duration::from_secs(60);
/// The longest wait without a writer, or without a worker's heartbeat.
pub(super) const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(90);
const RATE_WINDOW: Duration = Duration::from_secs(10);
/// The time for the worker to clear an outdated error, or to unblock writes on the source after a failure.
const GRACE_PERIOD: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Goal {
    /// The import waits for its cutover, or is done.
    Imported,
    /// The command of `db cutover` has been executed.
    CutOver,
    Aborted,
    /// The import is done or aborted.
    Finished,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Waiting,
    Reached,
    Aborted,
    /// The import completed before the abort took effect.
    Completed,
    /// The worker has given up, or has discarded the command.
    Failed,
    ErrorPersists,
    NoWorker,
}

/// Tracks the heartbeat, errors and progress of an import. All times are relative to the start of the wait.
pub(super) struct Monitor {
    goal: Goal,
    last_heartbeat: Duration,
    error: Option<OngoingError>,
    /// The bytes and the position of the last status.
    last_progress: (u64, Option<Position>),
    /// The recent byte counts of the current pass over the rows.
    samples: VecDeque<(Duration, u64)>,
}

struct OngoingError {
    code: String,
    since: Duration,
    last_seen: Duration,
}

impl Monitor {
    pub fn new(goal: Goal) -> Self {
        Self { goal, last_heartbeat: Duration::ZERO, error: None, last_progress: (0, None), samples: VecDeque::new() }
    }

    pub fn observe(&mut self, status: &Status, now: Duration) -> Verdict {
        if is_worker_alive(status) {
            self.last_heartbeat = now;
        }
        self.sample(status, now);
        let error_lasted = self.track_error(status, now);
        // An import without expected downtime has no cutover, and only passes through `Following`.
        let awaits_cutover = !status.has_order && status.downtime_seconds.is_some() && is_worker_alive(status);
        // The reason for a failed cutover stays in the status.
        let is_settled = status.error.is_none() || status.is_cutover_cancelled || now >= GRACE_PERIOD;
        match (self.goal, status.phase) {
            (Goal::Aborted | Goal::Finished, Phase::Aborted) => Verdict::Reached,
            (_, Phase::Aborted) => Verdict::Aborted,
            (Goal::Aborted, Phase::Done) => Verdict::Completed,
            (_, Phase::Done) => Verdict::Reached,
            _ if self.has_given_up(status) => {
                let is_resuming_source =
                    status.is_source_stopped && status.error.is_some() && error_lasted < GRACE_PERIOD;
                if is_resuming_source { Verdict::Waiting } else { Verdict::Failed }
            }
            (Goal::Imported, Phase::Following) if awaits_cutover && is_settled => Verdict::Reached,
            _ if self.heartbeat_age(now) >= HEARTBEAT_TIMEOUT => Verdict::NoWorker,
            _ if error_lasted >= ERROR_TIMEOUT => Verdict::ErrorPersists,
            _ => Verdict::Waiting,
        }
    }

    /// Whether the worker will not reach the goal without another command.
    pub fn has_given_up(&self, status: &Status) -> bool {
        let is_cancelled = !status.has_order && matches!(status.phase, Phase::Copying | Phase::Following);
        status.has_failed || (self.goal == Goal::CutOver && is_cancelled)
    }

    /// The time since a worker was last seen alive.
    pub fn heartbeat_age(&self, now: Duration) -> Duration {
        now.saturating_sub(self.last_heartbeat)
    }

    /// The transfer rate in bytes per second.
    pub fn rate(&self) -> Option<u64> {
        let ((from, first), (to, last)) = (self.samples.front()?, self.samples.back()?);
        let ms = u64::try_from(to.saturating_sub(*from).as_millis()).ok().filter(|ms| *ms >= 2000)?;
        Some((last - first).saturating_mul(1000) / ms)
    }

    fn sample(&mut self, status: &Status, now: Duration) {
        let bytes = status.progress.bytes;
        self.samples.retain(|(at, earlier)| *earlier <= bytes && now.saturating_sub(*at) <= RATE_WINDOW);
        if status.progress.stage == Stage::Rows {
            self.samples.push_back((now, bytes));
        } else {
            self.samples.clear();
        }
    }

    /// How long the present error has lasted without progress.
    fn track_error(&mut self, status: &Status, now: Duration) -> Duration {
        let progress = (status.progress.bytes, status.position.clone());
        if progress != self.last_progress {
            (self.last_progress, self.error) = (progress, None);
        }
        let Some(Note { code, .. }) = &status.error else { return Duration::ZERO };
        let continues = |ongoing: &OngoingError| {
            ongoing.code == *code && now.saturating_sub(ongoing.last_seen) < ERROR_RECURRENCE_WINDOW
        };
        let since = self.error.take().filter(continues).map_or(now, |ongoing| ongoing.since);
        self.error = Some(OngoingError { code: code.clone(), since, last_seen: now });
        now.saturating_sub(since)
    }
}

#[cfg(test)]
mod tests {
    use wire::database::import::Progress;

    use super::*;

    fn in_phase(phase: Phase) -> Status {
        Status { phase, worker: Some(("node1".into(), 1)), downtime_seconds: Some(1), ..Status::default() }
    }

    fn copied(bytes: u64, error: Option<&str>) -> Status {
        let progress = Progress { stage: Stage::Rows, bytes, ..Progress::default() };
        Status { progress, error: error.map(Note::new), ..in_phase(Phase::Copying) }
    }

    /// The first verdict other than `Waiting` within an hour, with its second.
    fn first_verdict(status_at: impl Fn(u64) -> Status) -> Option<(u64, Verdict)> {
        let mut monitor = Monitor::new(Goal::Imported);
        let mut verdicts = (0..3600).map(|at| (at, monitor.observe(&status_at(at), Duration::from_secs(at))));
        verdicts.find(|(_, verdict)| *verdict != Verdict::Waiting)
    }

    #[test]
    fn the_import_wait_ends_according_to_its_goal_and_the_phase() {
        let following = || in_phase(Phase::Following);
        let with_command = || Status { has_order: true, ..following() };
        let with_error = || Status { error: Some(Note::new("error")), ..following() };
        for (goal, status, expected) in [
            (Goal::Imported, in_phase(Phase::Copying), Verdict::Waiting),
            (Goal::Imported, following(), Verdict::Reached),
            (Goal::Imported, Status { worker: None, ..following() }, Verdict::Waiting),
            (Goal::Imported, Status { downtime_seconds: None, ..following() }, Verdict::Waiting),
            (Goal::Imported, with_error(), Verdict::Waiting),
            (Goal::Imported, with_command(), Verdict::Waiting),
            (Goal::Imported, in_phase(Phase::Done), Verdict::Reached),
            (Goal::Imported, in_phase(Phase::Aborted), Verdict::Aborted),
            (Goal::Imported, Status { has_failed: true, ..following() }, Verdict::Failed),
            (Goal::CutOver, with_command(), Verdict::Waiting),
            (Goal::CutOver, with_error(), Verdict::Failed),
            (Goal::CutOver, following(), Verdict::Failed),
            (Goal::CutOver, in_phase(Phase::Publishing), Verdict::Waiting),
            (Goal::CutOver, in_phase(Phase::Done), Verdict::Reached),
            (Goal::Aborted, following(), Verdict::Waiting),
            (Goal::Aborted, in_phase(Phase::Aborted), Verdict::Reached),
            (Goal::Aborted, in_phase(Phase::Done), Verdict::Completed),
            (Goal::Finished, in_phase(Phase::Aborting), Verdict::Waiting),
            (Goal::Finished, in_phase(Phase::Aborted), Verdict::Reached),
        ] {
            assert_eq!(Monitor::new(goal).observe(&status, Duration::ZERO), expected, "{goal:?} {status:?}");
        }
    }

    #[test]
    fn only_an_error_without_progress_ends_the_wait() {
        let persists = Some((300, Verdict::ErrorPersists));
        assert_eq!(first_verdict(|_| copied(0, Some("a"))), persists);
        assert_eq!(first_verdict(|at| copied(0, (at % 10 == 0).then_some("a"))), persists, "cleared for each retry");
        assert_eq!(first_verdict(|at| copied(at, Some("a"))), None, "the retry advances");
        assert_eq!(first_verdict(|at| copied(0, (at % 100 == 0).then_some("a"))), None, "separate incidents");
        assert_eq!(first_verdict(|at| copied(0, Some(if at % 400 < 200 { "a" } else { "b" }))), None, "other errors");
    }

    #[test]
    fn a_failed_cutover_is_reported_once_the_source_had_time_to_resume() {
        let failed = Status { error: Some(Note::new("a")), ..in_phase(Phase::Following) };
        assert_eq!(first_verdict(|_| failed.clone()), Some((10, Verdict::Reached)), "for `db import`");
        let (stopped, mut monitor) = (Status { is_source_stopped: true, ..failed }, Monitor::new(Goal::CutOver));
        let verdicts = [0, 9, 10].map(|at| monitor.observe(&stopped, Duration::from_secs(at)));
        assert_eq!(verdicts, [Verdict::Waiting, Verdict::Waiting, Verdict::Failed]);
    }

    #[test]
    fn a_missing_worker_ends_the_wait() {
        assert_eq!(first_verdict(|_| Status::default()), Some((90, Verdict::NoWorker)));
        let with_heartbeat_age = |seconds| Status { worker: Some(("node1".into(), seconds)), ..Status::default() };
        assert_eq!(first_verdict(with_heartbeat_age), Some((109, Verdict::NoWorker)));
        assert_eq!(first_verdict(|at| with_heartbeat_age(at % 60)), None);
    }

    #[test]
    fn the_transfer_rate_resets_when_the_byte_count_restarts() {
        let mut monitor = Monitor::new(Goal::Imported);
        let rates = [(0, 100), (1, 200), (2, 300), (3, 0), (5, 40)].map(|(at, bytes)| {
            monitor.observe(&copied(bytes, None), Duration::from_secs(at));
            monitor.rate()
        });
        assert_eq!(rates, [None, None, Some(100), None, Some(20)]);
    }
}
