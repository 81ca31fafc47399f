//! Decides a member's next recovery action from all members' reports, without I/O. The recovery daemon calls it in a
//! loop.

use std::collections::BTreeMap;

use wire::{Note, code};

use super::{Report, State, bootstrap_candidates};

/// A member's next recovery action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RecoveryAction {
    Nothing,
    /// The member reports why it takes no action.
    Report(Note),
    /// Stops its server, which is not serving clients, and deletes its saved view. It can then only join or bootstrap.
    Hold,
    /// Takes the bootstrap lock in etcd if no report has changed, and bootstraps the cluster.
    Lead,
    /// Starts its server, which joins the running cluster.
    Join,
    /// Restarts its server, which has dropped out of the cluster and does not return by itself.
    Rejoin,
}

/// The next action of `me`, whose own report is in `reports`. `members` is in the order of the cluster file. `locked`:
/// a member has recently taken the lock, and may be bootstrapping.
pub fn decide(me: &str, members: &[String], reports: &BTreeMap<String, Report>, locked: bool) -> RecoveryAction {
    let Some(own) = reports.get(me) else { return RecoveryAction::Nothing };
    if reports.values().any(|r| r.state == State::Primary) {
        return decide_join(me, own, members, reports);
    }
    // A member that was stopped manually or is in a transient state takes no action.
    let needs_recovery = match own.state {
        State::Held => true,
        State::Waiting | State::Outside | State::Failed => own.lasting,
        State::Primary | State::Busy | State::Stopped => false,
    };
    if !needs_recovery {
        return RecoveryAction::Nothing;
    }
    let absent: Vec<_> = members.iter().filter(|m| !reports.contains_key(*m)).map(String::as_str).collect();
    if !absent.is_empty() {
        return RecoveryAction::Report(Note::new("galera-recovery-needs-all").with("absent", absent.join(", ")));
    }
    // The CLI performs the initial bootstrap.
    if reports.values().all(|r| !r.position.formed) {
        return RecoveryAction::Nothing;
    }
    let is_stopped = |r: &Report| matches!(r.state, State::Held | State::Stopped);
    if reports.values().any(|r| !is_stopped(r) && (!r.lasting || r.state == State::Busy)) {
        return RecoveryAction::Nothing;
    }
    let positions: Vec<_> = members.iter().filter_map(|m| Some((m.as_str(), &reports.get(m)?.position))).collect();
    let all_stopped = reports.values().all(is_stopped);
    let eligible = match bootstrap_candidates(&positions) {
        Ok(eligible) => eligible,
        // An unknown position may become known once the member has stopped. Other errors are permanent.
        Err(note) if all_stopped || note.code != code::GALERA_POSITION_UNKNOWN => return RecoveryAction::Report(note),
        Err(_) => vec![],
    };
    if own.state != State::Held {
        return RecoveryAction::Hold;
    }
    if !all_stopped {
        return RecoveryAction::Nothing;
    }
    let stopped = |m: &str| reports.get(m).is_none_or(|r| r.state == State::Stopped);
    match eligible.iter().find(|m| !stopped(m)) {
        None => RecoveryAction::Report(Note::new("galera-recovery-latest-stopped").with("hosts", eligible.join(", "))),
        Some(leader) if *leader == me && !locked => RecoveryAction::Lead,
        Some(leader) => RecoveryAction::Report(Note::new("galera-recovery-under-way").with("leader", leader)),
    }
}

/// Whether [`RecoveryAction::Rejoin`] can help. A failed member's report stays until its lease expires, and every etcd
/// election restarts that lease, so a primary member must also be reachable.
pub fn can_rejoin(reports: &BTreeMap<String, Report>, is_reachable: impl Fn(&str) -> bool) -> bool {
    reports.iter().any(|(host, report)| report.state == State::Primary && is_reachable(host))
}

/// A primary component exists, and the other members join it one at a time. A view change during catch-up can leave a
/// member running outside the cluster ("IST didn't contain all write sets").
fn decide_join(me: &str, own: &Report, members: &[String], reports: &BTreeMap<String, Report>) -> RecoveryAction {
    let state = |m: &String| reports.get(m).map(|r| r.state);
    match own.state {
        State::Outside if own.lasting => RecoveryAction::Rejoin,
        State::Failed if own.lasting => RecoveryAction::Join,
        State::Held => {
            let first = members.iter().find(|m| state(m) == Some(State::Held));
            // A slow joiner is receiving a full state transfer, and the others do not wait for that.
            let joining = reports
                .values()
                .any(|r| matches!(r.state, State::Waiting | State::Busy | State::Outside) && !r.lasting);
            if first.is_some_and(|m| m == me) && !joining {
                RecoveryAction::Join
            } else {
                RecoveryAction::Report(Note::new("galera-recovery-queued"))
            }
        }
        _ => RecoveryAction::Nothing,
    }
}
