//! Exit codes that scripts may rely on.

use std::process::ExitCode;

use ops::Kind;
use ops::run::Report;
use planner::health::State;

/// Done, or healthy.
pub const DONE: u8 = 0;
/// The requested operation failed.
pub const FAILED: u8 = 1;
/// Invalid input or usage.
pub const USAGE: u8 = 2;
/// Everything works, with less failure tolerance than the cluster file specifies.
pub const DEGRADED: u8 = 3;
/// A capability is down.
pub const LOST: u8 = 4;
/// Interrupted by Ctrl-C, following the shell convention.
pub const INTERRUPTED: u8 = 130;

pub fn of_failure(kind: Kind) -> ExitCode {
    ExitCode::from(match kind {
        Kind::Failed => FAILED,
        Kind::Input => USAGE,
        Kind::Degraded => DEGRADED,
        Kind::Lost => LOST,
        Kind::Cancelled => INTERRUPTED,
    })
}

pub fn of_state(state: State) -> ExitCode {
    ExitCode::from(match state {
        State::Healthy => DONE,
        State::Degraded => DEGRADED,
        State::Lost => LOST,
    })
}

pub fn of_run(report: &Report) -> ExitCode {
    if report.is_complete() { of_state(report.health.state) } else { ExitCode::from(FAILED) }
}

pub fn of_removal(removed: &ops::node::Removed) -> ExitCode {
    removed.report.as_ref().filter(|_| !removed.ca_rotated).map_or(ExitCode::SUCCESS, of_run)
}

pub fn of_registry(survey: &ops::registry::PairStatus) -> ExitCode {
    ExitCode::from(match (survey.is_unavailable(), survey.faults.is_empty()) {
        (true, _) => LOST,
        (false, false) => DEGRADED,
        (false, true) => DONE,
    })
}
