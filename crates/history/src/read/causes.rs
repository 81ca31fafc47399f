//! Finds the causes of failovers and database outages, and attributes expected failures to operator commands.

use std::collections::{HashMap, HashSet};
use std::ops::RangeInclusive;

use wire::{Note, code};

use super::entry::{Entry, Kind};

/// Hosts detect one event at different times, so an effect can be dated this much before or after its cause.
pub(super) const DETECTION_SKEW_MS: i64 = 3000;
/// Polling can delay the recorded time of a host loss by this much.
pub(super) const POLLING_MS: i64 = 1500;
/// How long a command without a recorded end counts as running.
const COMMAND_TIMEOUT_MS: i64 = 600_000;
/// A failover can complete this long after its cause has ended, as when a partition heals.
const FAILOVER_LAG_MS: i64 = 10_000;
/// How long a command without a result is reported as running and can explain failures.
const UNFINISHED_AFTER_MS: i64 = 30_000;
/// The maximum delay from a failover to the end of its outage.
const RECOVERY_MS: i64 = 60_000;
/// Writes can stop this long before the agent records the repair that stopped them.
const REPAIR_LAG_MS: i64 = 1000;
pub(super) const SERVER_KILLED: &str = "history-server-killed";
/// Healthy members report these during a failover.
const FAILOVER_SYMPTOMS: [&str; 3] =
    [code::AGENT_NO_WRITER, code::REPLICATION_NO_PRIMARY, code::REPLICATION_NOT_SYNCHRONOUS];

/// For each entry, the index of the start of the command that was running.
pub(super) fn running_commands(entries: &[Entry]) -> Vec<Option<usize>> {
    let results = entries.iter().filter(|entry| entry.kind == Kind::ActionEnded);
    let ends: HashMap<_, _> = results.map(|entry| (entry.argument("action"), entry.at_ms)).collect();
    let mut running: Vec<(usize, i64)> = Vec::new();
    let command = |(index, entry): (usize, &Entry)| {
        // `db verify` reveals failures, but causes none.
        let verifies = entry.argument("command").is_some_and(|command| command.starts_with("db verify"));
        if entry.kind == Kind::ActionStarted && !verifies {
            let end_ms = ends.get(&entry.argument("action")).copied();
            // A command that was killed has certainly ended when the next one starts.
            running.retain(|(earlier, _)| ends.contains_key(&entries[*earlier].argument("action")));
            running.push((index, end_ms.unwrap_or(entry.at_ms + COMMAND_TIMEOUT_MS)));
        }
        // A member that a command stopped may recover just after the command ends. A later failure is unrelated.
        let lag_ms = if entry.kind <= Kind::OutageStarted { 0 } else { DETECTION_SKEW_MS };
        running.retain(|(_, end_ms)| entry.at_ms <= end_ms + DETECTION_SKEW_MS);
        running.iter().rfind(|(_, end_ms)| entry.at_ms <= end_ms + lag_ms).map(|(index, _)| *index)
    };
    entries.iter().enumerate().map(command).collect()
}

/// Marks a command without a result as unfinished, if it may have been killed long before `at_ms`.
pub(super) fn mark_unfinished(start: &mut Entry, at_ms: i64, entries: &[Entry]) {
    let is_result =
        |entry: &Entry| entry.kind == Kind::ActionEnded && entry.argument("action") == start.argument("action");
    let later = &entries[entries.partition_point(|entry| entry.at_ms < start.at_ms)..];
    if start.kind == Kind::ActionStarted && at_ms - start.at_ms > UNFINISHED_AFTER_MS && !later.iter().any(is_result) {
        start.note = with_entry_args(start, Note::new("history-action-unfinished"));
    }
}

/// Adds the cause to the notes of failovers and of members that a command stopped. `commands` is the result of
/// [`running_commands`].
pub(super) fn attach_causes(entries: &mut [Entry], commands: &[Option<usize>]) {
    // The index and end time of the latest failure of each host and of its database components.
    let mut failures: HashMap<(String, Option<String>), (usize, Option<i64>)> = HashMap::new();
    let mut fault_ms = i64::MIN;
    let results = entries.iter().filter(|entry| entry.kind == Kind::ActionEnded);
    let ended: HashSet<_> = results.filter_map(|entry| entry.argument("action").map(str::to_owned)).collect();
    for (index, command) in commands.iter().enumerate() {
        let entry = &entries[index];
        let key = || (entry.host.clone().unwrap_or_default(), entry.component.clone());
        // A failure during a drill or after the loss of a host is not attributed to the command.
        let planned = command.filter(|start| entries[*start].at_ms > fault_ms);
        // A command without a result may have been killed long before, so the failure keeps its own reason.
        let planned = planned.filter(|start| {
            let start = &entries[*start];
            entry.at_ms - start.at_ms <= UNFINISHED_AFTER_MS
                || start.argument("action").is_some_and(|id| ended.contains(id))
        });
        let command = planned.and_then(|start| entries[start].argument("command")).map(str::to_owned);
        match (entry.kind, command) {
            (Kind::Fault, _) => fault_ms = entry.at_ms,
            (Kind::HostUnreachable, _) => {
                fault_ms = entry.at_ms;
                failures.insert(key(), (index, None));
            }
            (Kind::MemberFailed, Some(command)) => {
                entries[index].note =
                    with_entry_args(entry, Note::new("history-member-stopped")).with("command", command);
            }
            (Kind::MemberFailed, None) if affects_primary(entry) => drop(failures.insert(key(), (index, None))),
            (Kind::HostReachable | Kind::HostRemoved | Kind::MemberRecovered, _) if !failures.is_empty() => {
                failures.entry(key()).and_modify(|(_, end_ms)| *end_ms = Some(entry.at_ms));
            }
            (Kind::Failover, _) => {
                let is_recent = |end_ms: &Option<i64>| end_ms.is_none_or(|ms| entry.at_ms - ms <= FAILOVER_LAG_MS);
                let candidates = failures.iter().filter(|((host, _), (_, end_ms))| {
                    Some(host.as_str()) == entry.argument("from") && is_recent(end_ms)
                });
                let cause = candidates.map(|(_, (first, _))| *first).min_by_key(|first| (entries[*first].kind, *first));
                let command = commands[index].and_then(|start| entries[start].argument("command"));
                let downtime_ms = downtime_ms(entries, index);
                let mut cause = cause.map(|first| &entries[first]);
                if command.is_none() {
                    cause = cause.or_else(|| late_failure(entry, &entries[index..]));
                    cause = write_outage_cause(entries, entry.at_ms - downtime_ms.unwrap_or(0)..=entry.at_ms, cause);
                    // A client's lock can begin the outage, but never causes a kill.
                    cause = cause.map(|cause| match cause.kind {
                        Kind::WritesBlocked => later_kill(cause, &entries[..index]).unwrap_or(cause),
                        _ => cause,
                    });
                }
                let note = match (cause, command) {
                    (Some(cause), _) => {
                        with_entry_args(entry, Note::new("history-failover")).with_note("cause", &cause.note)
                    }
                    (None, Some(command)) => {
                        with_entry_args(entry, Note::new("history-switchover")).with("command", command)
                    }
                    (None, None) => entry.note.clone(),
                };
                (entries[index].duration_ms, entries[index].note) = (downtime_ms, note);
            }
            _ => {}
        }
    }
}

/// The former primary's failure, if its agent recorded that only after the failover.
fn late_failure<'a>(failover: &Entry, later: &'a [Entry]) -> Option<&'a Entry> {
    let mut following = later.iter().take_while(|it| it.at_ms - failover.at_ms <= REPAIR_LAG_MS);
    following.find(|it| {
        it.kind == Kind::MemberFailed && affects_primary(it) && it.host.as_deref() == failover.argument("from")
    })
}

fn later_kill<'a>(blocked: &Entry, earlier: &'a [Entry]) -> Option<&'a Entry> {
    let mut since = earlier.iter().rev().take_while(|it| it.at_ms >= blocked.at_ms);
    since.find(|it| it.note.code == SERVER_KILLED && it.host == blocked.host)
}

/// The most specific cause of a period without writes. `first` is the first failure, which may be only a symptom.
pub(super) fn write_outage_cause<'a>(
    entries: &'a [Entry],
    period: RangeInclusive<i64>,
    first: Option<&'a Entry>,
) -> Option<&'a Entry> {
    let recent = &entries[entries.partition_point(|entry| entry.at_ms < period.start() - DETECTION_SKEW_MS)..];
    let of_kind = |kind| recent.iter().take_while(|it| it.at_ms <= *period.end()).filter(move |it| it.kind == kind);
    let stopped = of_kind(Kind::WritesStopped).next();
    let is_real_failure = |entry: &&Entry| match entry.kind {
        Kind::MemberFailed => {
            entry.note.inner("reason").is_none_or(|reason| !FAILOVER_SYMPTOMS.contains(&reason.code.as_str()))
        }
        kind => kind == Kind::AgentUnresponsive,
    };
    let failure = first
        .filter(is_real_failure)
        .or_else(|| of_kind(Kind::MemberFailed).filter(is_real_failure).find(|it| affects_primary(it)));
    // A repair after a failure is a reaction to it.
    let is_cause = |repair: &&Entry| {
        affects_primary(repair) && failure.is_none_or(|failure| repair.at_ms <= failure.at_ms + REPAIR_LAG_MS)
    };
    // Commits also wait for a replica that has failed, and on a primary that is cut off.
    let awaits_replica =
        |entry: &&Entry| entry.note.inner("reason").is_some_and(|it| it.code == code::REPLICATION_AWAITING_REPLICA);
    first
        .filter(|entry| matches!(entry.kind, Kind::Fault | Kind::HostUnreachable))
        .or(stopped.filter(|entry| !is_unexplained_stall(entry)))
        .or_else(|| of_kind(Kind::WritesBlocked).find(|entry| !awaits_replica(entry)))
        .or_else(|| of_kind(Kind::Repair).find(is_cause))
        .or(failure)
        .or(stopped)
        .or_else(|| of_kind(Kind::WritesBlocked).next())
        .or(first)
}

/// Whether an entry reports that the writer stopped committing, but no reason.
pub(super) fn is_unexplained_stall(entry: &Entry) -> bool {
    entry.note.code == "history-writer-stalled"
}

pub(super) fn with_entry_args(entry: &Entry, note: Note) -> Note {
    Note { args: entry.note.args.clone(), ..note }
}

/// Whether the entry's component can cause a failover. A failed backup or service cannot.
pub(super) fn affects_primary(entry: &Entry) -> bool {
    entry
        .component
        .as_deref()
        .is_some_and(|id| ["galera", "replication", "mariadb", "etcd", crate::NETWORK].contains(&id))
}

/// The duration of the database's outage around a failover.
fn downtime_ms(entries: &[Entry], index: usize) -> Option<i64> {
    let Entry { at_ms, component, .. } = &entries[index];
    let earlier = entries[..index].iter().rev().take_while(|entry| at_ms - entry.at_ms <= DETECTION_SKEW_MS);
    let later = entries[index..].iter().take_while(|entry| entry.at_ms - at_ms <= RECOVERY_MS);
    let covers = |entry: &&Entry| {
        (entry.kind, &entry.component) == (Kind::OutageEnded, component)
            && entry.duration_ms.is_some_and(|duration_ms| entry.at_ms - duration_ms <= *at_ms)
    };
    later.chain(earlier).find(covers)?.duration_ms
}
