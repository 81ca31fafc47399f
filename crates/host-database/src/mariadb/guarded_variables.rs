//! Global variables that the guarantee against lost writes depends on. MariaDB cannot lock them, so the agents restore them.

use host_system::history::record_repair;
use wire::Note;

use super::{Session, SessionError};

/// A variable and its required value, as `SELECT` returns it: booleans are `0` and `1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GuardedVariable<'v> {
    pub name: &'static str,
    pub value: &'v str,
}

/// The variables that are guarded in every database mode.
pub const COMMON: &[GuardedVariable<'_>] = &[
    // A committed transaction survives a power loss.
    GuardedVariable { name: "innodb_flush_log_at_trx_commit", value: "1" },
    // Only new sessions inherit a change, so the agent's heartbeat would not notice it. A replica would keep it after
    // its promotion.
    GuardedVariable { name: "tx_read_only", value: "0" },
];

/// The variables that differ, with their current values.
pub fn changed<'v>(
    session: &mut Session,
    variables: &[GuardedVariable<'v>],
) -> Result<Vec<(GuardedVariable<'v>, String)>, SessionError> {
    let columns: Vec<_> =
        variables.iter().map(|GuardedVariable { name, .. }| format!("@@GLOBAL.{name} AS {name}")).collect();
    let mut values = session.named_rows(&format!("SELECT {}", columns.join(", ")))?.pop().unwrap_or_default();
    let current =
        variables.iter().filter_map(|variable| Some((*variable, values.remove(&variable.name.to_lowercase())?)));
    Ok(current.filter(|(variable, found)| !found.eq_ignore_ascii_case(variable.value)).collect())
}

/// Restores the variables that differ, records each in the history, and returns their number.
pub fn restore(
    session: &mut Session,
    component: &'static str,
    variables: &[GuardedVariable<'_>],
) -> Result<usize, SessionError> {
    let changed = changed(session, variables)?;
    for (GuardedVariable { name, value }, found) in &changed {
        let quote = if value.parse::<u64>().is_ok() { "" } else { "'" };
        session.execute(&format!("SET GLOBAL {name} = {quote}{value}{quote}"))?;
        record(component, name, found, value);
    }
    Ok(changed.len())
}

pub(crate) fn record(component: &'static str, variable: &str, found: &str, value: &str) {
    tracing::warn!(variable, found, value, "restored a server variable");
    let note =
        Note::new("history-setting-restored").with("variable", variable).with("found", net::sanitize_line(found));
    record_repair(Some(component), note.with("value", value));
}
