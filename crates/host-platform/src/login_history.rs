//! Evaluates the node daemon's login attempts, and schedules the next one. No I/O; times are Unix milliseconds.

use net::probes::ProbeResult;
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::platform::login;

/// A login hashes a password and writes an audit record, so a working platform is probed rarely.
const INTERVAL_MS: u64 = 30_000;
const TOLERATED_FAILURE_INTERVAL_MS: u64 = 2000;
const FAILED_INTERVAL_MS: u64 = 10_000;
/// Maximum age of a result that a CLI command accepts. It also limits the logins that polling causes.
const FRESH_MS: u64 = 5000;
/// A result expires at this age: [`INTERVAL_MS`] plus an attempt in which all requests are slow.
const STALE_MS: u64 = 75_000;
/// Failures are an outage only beyond this time and [`TOLERATED_ATTEMPTS`], because the pods of a lost node receive
/// requests until Kubernetes detects the loss.
const TOLERATED_MS: u64 = 20_000;
const TOLERATED_ATTEMPTS: u32 = 3;

pub(crate) enum Attempt {
    Succeeded,
    /// The login succeeded, but this pod on the node is not ready.
    LacksReplica(String),
    NotInstalled,
    Failed {
        why: Note,
        has_api: bool,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct LoginHistory {
    pub url: String,
    ended_ms: u64,
    state: State,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
enum State {
    Works,
    LacksReplica { pod: String, since_ms: u64 },
    NotInstalled,
    Failing(Failures),
}

impl State {
    fn works(&self) -> bool {
        matches!(self, Self::Works | Self::LacksReplica { .. })
    }
}

/// Consecutive failed attempts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Failures {
    why: Note,
    count: u32,
    since_ms: u64,
    /// When the Kubernetes API last became available. The platform's start timeout counts from here.
    api_since_ms: u64,
    follows_success: bool,
}

impl LoginHistory {
    pub fn with_attempt(previous: Option<&Self>, url: &str, attempt: Attempt, now_ms: u64) -> Self {
        let previous = previous.filter(|it| it.is_current(now_ms)).map(|it| &it.state);
        let state = match (attempt, previous) {
            (Attempt::Succeeded, _) => State::Works,
            (Attempt::LacksReplica(pod), Some(State::LacksReplica { since_ms, .. })) => {
                State::LacksReplica { pod, since_ms: *since_ms }
            }
            (Attempt::LacksReplica(pod), _) => State::LacksReplica { pod, since_ms: now_ms },
            (Attempt::NotInstalled, _) => State::NotInstalled,
            (Attempt::Failed { why, has_api }, Some(State::Failing(earlier))) => {
                let api_since_ms = if has_api { earlier.api_since_ms } else { now_ms };
                State::Failing(Failures { why, count: earlier.count.saturating_add(1), api_since_ms, ..*earlier })
            }
            (Attempt::Failed { why, .. }, previous) => {
                let follows_success = previous.is_some_and(State::works);
                State::Failing(Failures { why, count: 1, since_ms: now_ms, api_since_ms: now_ms, follows_success })
            }
        };
        Self { url: url.to_owned(), ended_ms: now_ms, state }
    }

    /// After the clock was set back, a result counts as old.
    fn age_ms(&self, now_ms: u64) -> u64 {
        now_ms.checked_sub(self.ended_ms).unwrap_or(u64::MAX)
    }

    fn is_current(&self, now_ms: u64) -> bool {
        self.age_ms(now_ms) <= STALE_MS
    }

    fn tolerates(&self, failures: &Failures) -> bool {
        let lasted_ms = self.ended_ms.saturating_sub(failures.since_ms);
        failures.follows_success && (failures.count <= TOLERATED_ATTEMPTS || lasted_ms < TOLERATED_MS)
    }

    pub fn works(&self) -> bool {
        self.state.works()
    }

    pub fn is_due(&self, now_ms: u64, is_requested: bool) -> bool {
        let interval_ms = match &self.state {
            State::Failing(failures) if self.tolerates(failures) => TOLERATED_FAILURE_INTERVAL_MS,
            // Without a release, an attempt only reads a Secret, which is cheap.
            State::NotInstalled if is_requested => 0,
            _ if is_requested => FRESH_MS,
            State::Works | State::LacksReplica { .. } => INTERVAL_MS,
            State::Failing(_) | State::NotInstalled => FAILED_INTERVAL_MS,
        };
        self.age_ms(now_ms) >= interval_ms
    }

    /// Whether a command waits for the next attempt. After a failure it does not, because that attempt may hang too.
    pub fn needs_confirmation(&self, now_ms: u64) -> bool {
        self.is_current(now_ms) && !matches!(self.state, State::Failing(_)) && self.is_due(now_ms, true)
    }

    pub fn result(&self, now_ms: u64, namespace: &str) -> ProbeResult {
        let failures = match &self.state {
            _ if !self.is_current(now_ms) => return ProbeResult::failed(Note::new(login::UNCHECKED)),
            State::Works => return ProbeResult::passed(),
            State::LacksReplica { pod, since_ms } => {
                let is_starting = now_ms.saturating_sub(*since_ms) < login::START_TIMEOUT_S * 1000;
                let note = Note::new(if is_starting { login::STARTING } else { login::UNREADY });
                return ProbeResult {
                    note: Some(note.with("pod", pod).with("namespace", namespace)),
                    ..ProbeResult::passed()
                };
            }
            State::NotInstalled => return ProbeResult::failed(Note::new(login::NOT_INSTALLED)),
            State::Failing(failures) => failures,
        };
        let note = |code| Note::new(code).with_note("why", &failures.why);
        if self.tolerates(failures) {
            ProbeResult { note: Some(note(login::UNSTEADY)), ..ProbeResult::passed() }
        } else if now_ms.saturating_sub(failures.api_since_ms) < login::START_TIMEOUT_S * 1000 {
            ProbeResult::failed(note(login::FAILED).with("namespace", namespace))
        } else {
            let minutes = now_ms.saturating_sub(failures.since_ms) / 60_000;
            ProbeResult::failed(note(login::DOWN).with("namespace", namespace).with("minutes", minutes))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Replays one attempt every `step_s`: `.` succeeds, `r` succeeds but lacks a replica, `n` finds no release, `x`
    /// fails, `a` fails without an API. Also returns the time of the last attempt.
    fn after(attempts: &str, step_s: u64) -> (LoginHistory, u64) {
        let mut history = None;
        for (number, letter) in (0_u64..).zip(attempts.chars()) {
            let attempt = match letter {
                '.' => Attempt::Succeeded,
                'r' => Attempt::LacksReplica("web".to_owned()),
                'n' => Attempt::NotInstalled,
                _ => Attempt::Failed { why: Note::new("refused"), has_api: letter == 'x' },
            };
            history = Some(LoginHistory::with_attempt(history.as_ref(), "https://a", attempt, number * step_s * 1000));
        }
        let history = history.unwrap();
        let ended_ms = history.ended_ms;
        (history, ended_ms)
    }

    #[test]
    fn login_probe_passes_only_after_a_recent_success() {
        for (case, attempts, step_s, age_s, ok, code) in [
            ("a success", "x.", 2, 30, true, None),
            ("the daemon has stopped", ".", 2, 76, false, Some(login::UNCHECKED)),
            ("a replica starts", "xrr", 30, 0, true, Some(login::STARTING)),
            ("it does not start", "rrrrrr", 60, 0, true, Some(login::UNREADY)),
            ("a lost node while it starts", "rx", 2, 0, true, Some(login::UNSTEADY)),
            ("no release", "n", 2, 0, false, Some(login::NOT_INSTALLED)),
            ("never worked", "nx", 2, 0, false, Some(login::FAILED)),
            ("a lost node", ".xxxxxx.xxxxxxxx", 2, 0, true, Some(login::UNSTEADY)),
            ("few slow failures", ".xxx", 12, 0, true, Some(login::UNSTEADY)),
            ("an outage", ".xxxxxxxxxxx", 2, 0, false, Some(login::FAILED)),
            ("the success is too old", ".x", 80, 0, false, Some(login::FAILED)),
            ("a long outage", ".xxxxxx", 60, 0, false, Some(login::DOWN)),
            ("Kubernetes has just returned", ".xxxxxax", 60, 0, false, Some(login::FAILED)),
        ] {
            let (history, ended_ms) = after(attempts, step_s);
            let result = history.result(ended_ms + age_s * 1000, "system");
            assert_eq!((result.ok, result.note.as_ref().map(|note| note.code.as_str())), (ok, code), "{case}");
        }
        let (history, ended_ms) = after("..", 30);
        assert!(!history.result(ended_ms - 1000, "system").ok, "the clock was set back");
    }

    #[test]
    fn polling_does_not_exceed_the_login_rate_limit() {
        // The seconds until the next attempt without and with a request, and whether a command then waits for it.
        for (attempts, expected) in
            [(".", (30, 5, true)), (".x", (2, 2, false)), ("x", (10, 5, false)), ("n", (10, 0, true))]
        {
            let (history, ended_ms) = after(attempts, 2);
            let due = |is_requested| (0..60_u64).find(|s| history.is_due(ended_ms + s * 1000, is_requested)).unwrap();
            let waits = history.needs_confirmation(ended_ms + due(true) * 1000);
            assert_eq!((due(false), due(true), waits), expected, "{attempts}");
        }
    }
}
