//! Changes of the last applied file that are still pending, according to the hosts' progress records: a host was
//! unreachable, or the run was interrupted.

use std::collections::BTreeMap;

use model::HostName;
use wire::host_move::HostMove;
use wire::note::INSTEAD_OF_APPLY;
use wire::{Note, Progress, StartedRun};

use crate::health::{CapabilityHealth, Health, State};

/// The number of pending steps that a note lists; the rest are only counted.
const LISTED_STEPS_LIMIT: usize = 4;
pub const RUN_IN_PROGRESS: &str = "run-under-way";

/// The notes about pending changes. `applied` is the generation on the hosts that store the state and the run lock.
pub fn pending_changes(applied: u64, state_hosts: &[HostName], hosts: &BTreeMap<HostName, Progress>) -> Vec<Note> {
    let run = hosts.values().filter_map(|p| p.begun.as_ref()).max_by_key(|b| b.at_ms);
    let mut notes: Vec<Note> = run.into_iter().filter_map(|run| unfinished_run(run, state_hosts, hosts)).collect();
    // A run in progress sends the new generation to hosts without steps only at its end.
    if run.is_some_and(|run| run.generation >= applied) && notes.iter().any(|note| note.code == RUN_IN_PROGRESS) {
        return notes;
    }
    // Earlier versions recorded no progress, so without any record no host is known to be behind.
    let has_records = hosts.values().any(|p| p.generation.is_some() || p.begun.is_some());
    // A host on which the latest run has started is reported through that run's pending steps.
    let older = |p: &Progress| {
        p.generation.is_none_or(|g| g < applied) && p.begun.as_ref().is_none_or(|begun| begun.generation < applied)
    };
    let mut behind: BTreeMap<Option<u64>, Vec<&str>> = BTreeMap::new();
    for (host, progress) in hosts.iter().filter(|(_, p)| has_records && older(p)) {
        behind.entry(progress.generation).or_default().push(host.as_str());
    }
    notes.extend(behind.into_iter().map(|(generation, hosts)| {
        Note::new("host-older")
            .with("hosts", hosts.join(", "))
            .with("generation", generation.map_or_else(|| "none".to_owned(), |g| g.to_string()))
            .with("applied", applied)
    }));
    notes
}

/// The command that finishes these address or name changes, if `apply` is refused until then. An unreachable or
/// undeployed host does not block `apply`.
pub fn blocking_move_command(moves: &[HostMove], hosts: &BTreeMap<HostName, Progress>) -> Option<&'static str> {
    let mut reached = moves.iter().filter_map(|moved| hosts.get(&HostName::from(moved.name.as_str())));
    reached.any(|p| p.generation.is_some() || p.begun.is_some()).then_some("quorate node readdress")
}

/// The note for the latest run, if it is in progress or has left steps unfinished.
fn unfinished_run(run: &StartedRun, state_hosts: &[HostName], hosts: &BTreeMap<HostName, Progress>) -> Option<Note> {
    // A host that lost its helper keeps the lock of a dead run for a while.
    let has_lock = |host: &&HostName| {
        let started = hosts.get(*host).and_then(|p| p.begun.as_ref());
        started.is_some_and(|b| b.run == run.run && b.under_way)
    };
    if state_hosts.iter().filter(has_lock).count() * 2 > state_hosts.len() {
        return Some(Note::new(RUN_IN_PROGRESS).with("holder", &run.holder).with("at_ms", run.at_ms));
    }
    let pending_steps = |p: &Progress| p.begun.as_ref().filter(|b| b.run == run.run).map(|b| b.steps.clone());
    let steps: Vec<String> = hosts.values().filter_map(pending_steps).flatten().collect();
    let more = steps.len().saturating_sub(LISTED_STEPS_LIMIT);
    (!steps.is_empty()).then(|| {
        Note::new("run-not-ended")
            .with("holder", &run.holder)
            .with("at_ms", run.at_ms)
            .with("steps", steps.len())
            .with("named", steps.iter().take(LISTED_STEPS_LIMIT).cloned().collect::<Vec<_>>().join(", "))
            .with("more", more)
    })
}

impl Health {
    /// Adds the pending changes. A cluster that differs from its file is degraded even if everything works.
    #[must_use]
    pub fn with_pending_changes(mut self, pending: Vec<Note>) -> Self {
        // A run in progress will apply the changes, so it does not degrade the cluster.
        let is_outdated = pending.iter().any(|n| n.code != RUN_IN_PROGRESS);
        if is_outdated {
            self.state = self.state.max(State::Degraded);
        }
        self.owed = pending;
        self
    }

    /// Makes the findings advise `command` where they would advise `apply`.
    pub fn suggest_command(&mut self, command: &str) {
        let capability_notes = self.capabilities.iter_mut().flat_map(|CapabilityHealth { notes, parts, .. }| {
            parts.iter_mut().flat_map(|part| &mut part.notes).chain(notes)
        });
        let component_notes = self.components.iter_mut().flat_map(|c| &mut c.notes).map(|(_, note)| note);
        let host_notes = self.hosts.iter_mut().flat_map(|host| &mut host.notes);
        for note in capability_notes.chain(component_notes).chain(host_notes).chain(&mut self.remarks) {
            note.args.insert(INSTEAD_OF_APPLY.to_owned(), command.to_owned());
        }
    }

    /// During an unfinished change, a lost capability may still serve with the previous file's configuration. `before`
    /// is the health according to that file.
    #[must_use]
    pub fn with_previous_file_fallback(mut self, before: &Self) -> Self {
        apply_fallback(&mut self.capabilities, &before.capabilities);
        self.state = self.capabilities.iter().map(|c| c.state).fold(State::Degraded, State::max);
        self
    }
}

fn apply_fallback(current: &mut [CapabilityHealth], before: &[CapabilityHealth]) {
    for lost in current.iter_mut().filter(|c| c.state == State::Lost) {
        let Some(previous) = before.iter().find(|c| c.capability == lost.capability && c.service == lost.service)
        else {
            continue;
        };
        apply_fallback(
            &mut lost.parts,
            if previous.parts.is_empty() { std::slice::from_ref(previous) } else { &previous.parts },
        );
        if previous.state != State::Lost {
            (lost.state, lost.margin, lost.notes) = (State::Degraded, Some(0), vec![Note::new("serves-as-before")]);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_capability_that_works_with_the_previous_config_is_degraded_not_lost() {
        let database = |state| CapabilityHealth {
            capability: model::Capability::Database,
            service: None,
            state,
            margin: None,
            full_margin: Some(1),
            notes: vec![],
            external: false,
            parts: vec![],
        };
        let mut now = [database(State::Lost)];
        apply_fallback(&mut now, &[database(State::Lost)]);
        assert_eq!(now[0].state, State::Lost);
        apply_fallback(&mut now, &[database(State::Healthy)]);
        assert_eq!((now[0].state, now[0].notes[0].code.as_str()), (State::Degraded, "serves-as-before"));
    }

    fn started_run(run: &str, generation: u64, steps: &[&str]) -> Option<StartedRun> {
        let steps = steps.iter().map(|s| (*s).to_owned()).collect();
        Some(StartedRun { run: run.into(), holder: "root@desk".into(), generation, at_ms: 7, steps, under_way: false })
    }

    fn pending_lines(hosts: &[(&str, Option<u64>, Option<StartedRun>)]) -> Vec<String> {
        let progress = |generation: &Option<u64>, begun: &Option<StartedRun>| Progress {
            generation: *generation,
            begun: begun.clone(),
        };
        let hosts = hosts.iter().map(|(host, generation, begun)| (HostName::from(*host), progress(generation, begun)));
        let shown = |n: Note| {
            let argument = |name: &str| n.args.get(name).cloned().unwrap_or_default();
            format!("{} {}{}", n.code, argument("hosts"), argument("named"))
        };
        let state_hosts = ["a", "b", "c"].map(HostName::from);
        pending_changes(3, &state_hosts, &hosts.collect()).into_iter().map(shown).collect()
    }

    #[test]
    fn a_host_that_missed_a_run_is_reported_as_outdated() {
        assert_eq!(
            pending_lines(&[("a", Some(2), None), ("b", Some(3), None), ("c", Some(3), None)]),
            ["host-older a"]
        );
        assert_eq!(
            pending_lines(&[("a", None, None), ("b", Some(3), None)]),
            ["host-older a"],
            "no run has completed on it"
        );
        assert_eq!(pending_lines(&[("a", Some(3), None), ("b", Some(3), None)]), Vec::<String>::new());
        assert_eq!(
            pending_lines(&[("a", None, None), ("b", None, None)]),
            Vec::<String>::new(),
            "made by an earlier version"
        );
    }

    #[test]
    fn an_interrupted_run_reports_its_pending_steps() {
        let interrupted = [
            ("a", Some(2), started_run("r", 3, &["vip/a/run"])),
            ("b", Some(2), started_run("r", 3, &[])),
            ("c", Some(2), None),
        ];
        assert_eq!(pending_lines(&interrupted), ["run-not-ended vip/a/run", "host-older c"]);
        let locked = |steps: &[&str]| started_run("r", 3, steps).map(|b| StartedRun { under_way: true, ..b });
        let in_progress = [("a", Some(2), locked(&["x"])), ("b", Some(2), locked(&[])), ("untouched", Some(2), None)];
        assert_eq!(pending_lines(&in_progress), ["run-under-way "]);
        let dead = [("a", Some(2), locked(&["x"])), ("b", Some(2), started_run("r", 3, &["y"]))];
        assert_eq!(pending_lines(&dead), ["run-not-ended x, y"], "one host has not noticed yet");
        // All steps finished, but the run could not record its completion.
        assert_eq!(pending_lines(&[("a", Some(2), started_run("r", 3, &[]))]), Vec::<String>::new());
    }

    #[test]
    fn only_the_latest_run_reports_pending_steps() {
        let mut newer = started_run("s", 3, &["vip/b/run"]);
        newer.as_mut().unwrap().at_ms = 8;
        assert_eq!(
            pending_lines(&[("a", Some(1), started_run("r", 2, &["vip/a/run"])), ("b", Some(2), newer)]),
            ["run-not-ended vip/b/run", "host-older a"]
        );
    }
}
