//! Tracks the state of the whole cluster on a recorder, an agent that polls all hosts. A subject is a capability or a
//! service.

use std::collections::{BTreeMap, BTreeSet};

use model::{Capability, HostName};
use wire::history::{HostState, View, ViewReason, day_of};

use super::assessment::Assessment;
use super::debounce::Debounced;
use super::saved_state::SavedObserverState;
use crate::AGENT_DETECTION_MS;

/// A shorter change is not recorded.
const DEBOUNCE_MS: i64 = 1000;
/// Longer than `DEBOUNCE_MS`, because writes in flight make a replica lag briefly.
const HEALING_DEBOUNCE_MS: i64 = 5000;
/// An outage detected this soon after a host stopped responding is backdated to then: leases and timeouts delay it.
const DETECTION_MS: i64 = 4000;
/// A longer interval between two polling rounds means that the recorder was suspended, or that cluster time was
/// corrected.
const MAX_ROUND_INTERVAL_MS: u64 = 5000;

/// A recorder's contact with another host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Contact {
    /// `Reachable`, `Unreachable` or `Unresponsive`.
    pub state: HostState,
    /// The time of the first missed poll. A restarting agent does not respond, but still counts as reachable.
    pub unresponsive_since_ms: Option<i64>,
}

pub struct Round<'a> {
    pub now_ms: i64,
    pub contacts: &'a BTreeMap<String, Contact>,
    pub assessment: &'a Assessment,
    /// The hosts in maintenance.
    pub maintenance: BTreeSet<String>,
    /// Whether a change is being applied.
    pub is_applying: bool,
    /// When the recorder received its configuration.
    pub configured_ms: i64,
}

enum Change {
    Host(String, HostState),
    Removed(String, i64),
    /// `None` if the capability or service is no longer in the cluster file.
    Subject(String, Option<bool>),
    Healing((String, String), bool),
    Maintenance(BTreeSet<String>),
}

pub struct Observer {
    pub memory: SavedObserverState,
    /// The time of the latest polling round, possibly from before a restart of the agent.
    pub until_ms: Option<i64>,
    /// The latest view with its time; `None` while not observing.
    recorded: Option<(i64, View)>,
    /// The views that may still be amended, by time.
    recent: BTreeMap<i64, View>,
    hosts: BTreeMap<String, Debounced<HostState>>,
    subjects: BTreeMap<String, Debounced<bool>>,
    healing: BTreeMap<(String, String), Debounced<bool>>,
    /// When the latest host that is confirmed as unreachable stopped responding.
    loss_ms: Option<i64>,
    /// The end of each subject's latest interruption that was too short to be confirmed.
    interruption_ends_ms: BTreeMap<String, i64>,
    writers: BTreeSet<HostName>,
}

impl Observer {
    pub fn new(memory: SavedObserverState, until_ms: Option<i64>) -> Self {
        let (recent, hosts, subjects, healing, blips, writers) = Default::default();
        Self {
            memory,
            until_ms,
            recorded: None,
            recent,
            hosts,
            subjects,
            healing,
            loss_ms: None,
            interruption_ends_ms: blips,
            writers,
        }
    }

    /// Gives a new recorder the hosts of the previous revision. Otherwise it would not report their removal, and
    /// omitting a lost host from its view would count as a vote that the host is reachable.
    pub fn inherit_hosts(&mut self, hosts: impl Iterator<Item = String>) {
        if self.memory.hosts.is_empty() {
            self.memory.hosts.extend(hosts);
        }
    }

    /// Returns the views to record, with their times.
    pub fn observe(&mut self, round: &Round<'_>) -> Vec<(i64, View)> {
        let now_ms = round.now_ms;
        if self.until_ms.is_some_and(|until_ms| until_ms.abs_diff(now_ms) > MAX_ROUND_INTERVAL_MS) {
            *self = Self::new(std::mem::take(&mut self.memory), self.until_ms);
        }
        let previous_until_ms = self.until_ms.replace(now_ms);
        let mut changes = self.host_changes(round);
        changes.extend(self.short_outages(round));
        changes.extend(self.subject_changes(round));
        changes.extend(self.healing_changes(round));
        if self.recorded.as_ref().is_none_or(|(_, view)| view.maintenance != round.maintenance) {
            changes.push((now_ms, Change::Maintenance(round.maintenance.clone())));
        }
        changes.sort_by_key(|(at_ms, _)| *at_ms);

        let Some((mut last_ms, mut view)) = self.recorded.take() else {
            let mut view = View { origin: ViewReason::Resumed { previous_until_ms }, ..View::default() };
            changes.into_iter().for_each(|(_, change)| apply(&mut view, change));
            self.recorded = Some((now_ms, without_removals(view.clone())));
            self.recent.insert(now_ms, view.clone());
            return vec![(now_ms, view)];
        };
        let mut views = Vec::new();
        for (at_ms, change) in changes.iter().filter(|(at_ms, _)| *at_ms < last_ms) {
            if let Change::Host(host, HostState::Unresponsive) = change
                && let Some(amended) = self.amend(host, *at_ms)
            {
                views.extend(amended);
                view.hosts.insert(host.clone(), HostState::Unresponsive);
            }
        }
        if day_of(now_ms) > day_of(last_ms) {
            last_ms = now_ms;
            views.push((now_ms, View { origin: ViewReason::Daily, ..view.clone() }));
        }
        view.origin = ViewReason::Change;
        let mut changes = changes.into_iter().peekable();
        while let Some((at_ms, change)) = changes.next() {
            apply(&mut view, change);
            if changes.peek().is_none_or(|(next_ms, _)| *next_ms != at_ms) {
                last_ms = at_ms.max(last_ms + 1);
                views.push((last_ms, view.clone()));
                view = without_removals(view);
            }
        }
        self.recorded = Some((last_ms, view));
        self.recent.extend(views.iter().cloned());
        while self.recent.keys().nth(1).is_some_and(|next_ms| now_ms - next_ms > AGENT_DETECTION_MS) {
            self.recent.pop_first();
        }
        views
    }

    /// Marks `host` as unresponsive in the views since its first missed poll, and returns them. Later changes can be
    /// recorded before a stopped agent is confirmed. `None` if these views already list the host.
    fn amend(&mut self, host: &str, since_ms: i64) -> Option<BTreeMap<i64, View>> {
        let (_, before) = self.recent.range(..=since_ms).next_back()?;
        let mut views = BTreeMap::from([(since_ms, View { origin: ViewReason::Change, ..before.clone() })]);
        views.extend(self.recent.range(since_ms..).map(|(at_ms, view)| (*at_ms, view.clone())));
        for view in views.values_mut() {
            if view.hosts.insert(host.to_owned(), HostState::Unresponsive).is_some() {
                return None;
            }
        }
        self.recent.extend(views.clone());
        Some(views)
    }

    fn host_changes(&mut self, round: &Round<'_>) -> Vec<(i64, Change)> {
        let known = self.memory.hosts.iter().chain(self.hosts.keys());
        let removed: BTreeSet<String> = known.filter(|host| !round.contacts.contains_key(*host)).cloned().collect();
        let mut changes = Vec::new();
        for host in removed {
            self.memory.hosts.remove(&host);
            self.hosts.remove(&host);
            changes.push((round.now_ms, Change::Removed(host, round.configured_ms.min(round.now_ms))));
        }
        for (host, contact) in round.contacts {
            if contact.unresponsive_since_ms.is_none() && !self.memory.hosts.contains(host) {
                self.memory.hosts.insert(host.clone());
            }
            let joining = round.is_applying && !self.memory.hosts.contains(host);
            let state = if joining { HostState::Joining } else { contact.state };
            let began_ms =
                contact.unresponsive_since_ms.filter(|_| state != HostState::Reachable).unwrap_or(round.now_ms);
            let at_ms = track(&mut self.hosts, host, state, began_ms, round.now_ms);
            self.loss_ms = self.loss_ms.max(at_ms.filter(|_| state == HostState::Unreachable));
            changes.extend(at_ms.map(|at_ms| (at_ms, Change::Host(host.clone(), state))));
        }
        changes
    }

    fn subject_changes(&mut self, round: &Round<'_>) -> Vec<(i64, Change)> {
        let (now_ms, current) = (round.now_ms, &round.assessment.subjects);
        let removed = self.subjects.keys().filter(|subject| !current.contains_key(*subject));
        let mut changes: Vec<_> = removed.map(|subject| (now_ms, Change::Subject(subject.clone(), None))).collect();
        self.subjects.retain(|subject, _| current.contains_key(subject));
        self.memory.subjects.retain(|subject| current.contains_key(subject));
        let missed_polls = round.contacts.values().filter_map(|contact| contact.unresponsive_since_ms);
        let cause_ms = missed_polls.filter(|since_ms| now_ms - since_ms <= DETECTION_MS).max();
        for (subject, &works) in current {
            if !self.memory.subjects.contains(subject) {
                if !works {
                    continue;
                }
                self.memory.subjects.insert(subject.clone());
            }
            let began_ms = cause_ms.filter(|_| !works).unwrap_or(now_ms);
            let at_ms = track(&mut self.subjects, subject, works, began_ms, now_ms);
            // This outage accounts for the host loss, so `short_outages` must not add another.
            self.loss_ms.take_if(|_| at_ms.is_some() && !works);
            changes.extend(at_ms.map(|at_ms| (at_ms, Change::Subject(subject.clone(), Some(works)))));
        }
        changes
    }

    /// Finds interruptions that were too short to be confirmed, but followed a host loss and so were real. A failover
    /// can be over before the loss of its host is confirmed.
    fn short_outages(&mut self, round: &Round<'_>) -> Vec<(i64, Change)> {
        let Assessment { subjects, writers, .. } = round.assessment;
        let has_new_writer = !writers.is_subset(&std::mem::replace(&mut self.writers, writers.clone()));
        let mut changes = Vec::new();
        for (subject, state) in &self.subjects {
            if !state.confirmed || subjects.get(subject) != Some(&true) {
                self.interruption_ends_ms.remove(subject);
                continue;
            }
            // The lost writer's last snapshot hides the interruption until its poll times out.
            if state.is_pending() || (has_new_writer && subject == Capability::Database.id()) {
                self.interruption_ends_ms.insert(subject.clone(), round.now_ms);
            }
            if let Some((loss_ms, &end_ms)) = self.loss_ms.zip(self.interruption_ends_ms.get(subject))
                && (1..=DETECTION_MS).contains(&(end_ms - loss_ms))
            {
                self.interruption_ends_ms.remove(subject);
                let change = |works| Change::Subject(subject.clone(), Some(works));
                changes.extend([(loss_ms, change(false)), (end_ms, change(true))]);
            }
        }
        if !changes.is_empty() {
            self.loss_ms = None;
        }
        changes
    }

    fn healing_changes(&mut self, round: &Round<'_>) -> Vec<(i64, Change)> {
        let (now_ms, current) = (round.now_ms, &round.assessment.healing);
        for member in current {
            self.healing.entry(member.clone()).or_insert_with(|| Debounced::new(self.recorded.is_none()));
        }
        let mut changes = Vec::new();
        for (member, state) in &mut self.healing {
            let at_ms = state.update(current.contains(member), now_ms, now_ms, HEALING_DEBOUNCE_MS);
            let at_ms = at_ms.or(self.recorded.is_none().then_some(now_ms));
            changes.extend(at_ms.map(|at_ms| (at_ms, Change::Healing(member.clone(), state.confirmed))));
        }
        changes
    }
}

/// Returns the time of a confirmed change. The first value of a key is confirmed at once.
fn track<T: PartialEq>(
    states: &mut BTreeMap<String, Debounced<T>>,
    key: &str,
    value: T,
    began_ms: i64,
    now_ms: i64,
) -> Option<i64> {
    match states.get_mut(key) {
        Some(state) => state.update(value, began_ms, now_ms, DEBOUNCE_MS),
        None => {
            states.insert(key.to_owned(), Debounced::new(value));
            Some(now_ms)
        }
    }
}

/// A removal is listed in one view only.
fn without_removals(mut view: View) -> View {
    view.hosts.retain(|_, state| *state != HostState::Removed);
    View { removed_ms: None, ..view }
}

fn apply(view: &mut View, change: Change) {
    match change {
        Change::Host(host, HostState::Reachable) => drop(view.hosts.remove(&host)),
        Change::Host(host, state) => drop(view.hosts.insert(host, state)),
        Change::Removed(host, at_ms) => {
            view.hosts.insert(host, HostState::Removed);
            view.removed_ms = Some(at_ms);
        }
        Change::Subject(subject, works) => {
            view.up.remove(&subject);
            view.down.remove(&subject);
            if let Some(works) = works {
                if works { &mut view.up } else { &mut view.down }.insert(subject);
            }
        }
        Change::Healing(member, true) => drop(view.healing.insert(member)),
        Change::Healing(member, false) => drop(view.healing.remove(&member)),
        Change::Maintenance(hosts) => view.maintenance = hosts,
    }
}
