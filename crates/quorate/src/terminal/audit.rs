//! Records this process's command line as an action in the cluster's history.

use std::borrow::Cow;
use std::ffi::OsString;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{LazyLock, OnceLock};

use ops::Action;
use ops::ChangeTracker;
use ops::Session;
use ops::run::Report;
use wire::history::Outcome;

use crate::exit;

static COMMAND: OnceLock<String> = OnceLock::new();
/// Created with the first session, which the daemons and the helper never open.
static ACTION: OnceLock<Action> = OnceLock::new();
/// Tracks whether a change was attempted. It is global, because a command may open several sessions.
static CHANGES: LazyLock<ChangeTracker> = LazyLock::new(ChangeTracker::default);
/// Whether the operator stopped the latest run or drill, which then has the same exit code as a failed one.
static RUN_STOPPED: AtomicBool = AtomicBool::new(false);

/// Stores the command line. No option takes a secret as its value, so the arguments need no redaction.
pub fn begin(args: &[OsString]) {
    let quoted = |arg: Cow<'_, str>| if arg.contains(' ') { format!("'{arg}'") } else { arg.into_owned() };
    let args: Vec<_> = args.iter().skip(1).map(|arg| arg.to_string_lossy()).map(quoted).collect();
    let _ = COMMAND.set(format!("quorate {}", args.join(" ")));
}

pub(super) fn attach(session: Session) -> Session {
    let session = session.with_changes(CHANGES.clone());
    let Some(command) = COMMAND.get() else { return session };
    let action = ACTION.get_or_init(|| Action::new(&session.settings, command)).clone();
    session.with_action(action)
}

pub fn attempted_change() -> bool {
    CHANGES.attempted()
}

pub(super) fn record_run(report: &Report) {
    record_stopped(!report.is_complete() && report::run::only_stopped(&report.outcomes));
}

pub fn record_stopped(is_stopped: bool) {
    RUN_STOPPED.store(is_stopped, Ordering::Relaxed);
}

pub fn finish(code: ExitCode) {
    let Some(action) = ACTION.get().filter(|action| action.has_changed_cluster()) else { return };
    let outcomes = [
        (exit::DONE, Outcome::Succeeded),
        (exit::DEGRADED, Outcome::Degraded),
        (exit::LOST, Outcome::Down),
        (exit::INTERRUPTED, Outcome::Interrupted),
    ];
    let outcome = outcomes.into_iter().find(|(number, _)| ExitCode::from(*number) == code);
    let incomplete = if RUN_STOPPED.load(Ordering::Relaxed) { Outcome::Interrupted } else { Outcome::Failed };
    let _ = super::block_on(async {
        action.finish(outcome.map_or(incomplete, |(_, outcome)| outcome)).await;
        Ok(())
    });
}
