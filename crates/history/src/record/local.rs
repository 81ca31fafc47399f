//! Tracks the roles and members (component instances) on the agent's own host. Only this host records their changes, so
//! each is recorded once.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use serde::{Deserialize, Serialize};
use wire::history::{Event, day_of};
use wire::{AWAITED, Note, ProbeReport};

use super::debounce::Debounced;
use crate::{NETWORK, WRITER};

/// How long a member's change must persist. Longer than two probe rounds, so that one late probe is not recorded.
const MEMBER_DEBOUNCE_MS: i64 = 3000;
const ROLE_DEBOUNCE_MS: i64 = 1000;
/// A member that fails again within this time is flapping. After `TOLERATED_FLAPS`, the time that it must work before
/// its recovery is recorded doubles with each flap, up to this limit. Otherwise it would flood the history.
const FLAPPING_MS: i64 = 600_000;
const TOLERATED_FLAPS: u32 = 8;
/// A restarted agent discards an unconfirmed recovery that is at least this old: the member may have failed again
/// unobserved.
const RECOVERY_EXPIRY_MS: i64 = 15_000;

/// The readings whose values the capability rules use. For other readings, only their presence matters.
const DECISIVE_READINGS: [&str; 5] =
    ["holds", wire::LEADS, wire::BEHIND, wire::EMPTY_BACKENDS, wire::singleton::STANDBY];

/// The latest results of an agent's probes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Snapshot {
    pub reports: Vec<ProbeReport>,
    /// Whether this host's database is the writer.
    pub writer: bool,
}

impl Snapshot {
    /// A hash that changes with the state, but not with measurements such as free space or log positions.
    pub fn fingerprint(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        self.writer.hash(&mut hasher);
        for report in &self.reports {
            (&report.component, &report.name, report.ok, report.note.as_ref().map(|note| &note.code)).hash(&mut hasher);
            for (name, value) in &report.readings {
                (name, DECISIVE_READINGS.contains(&name.as_str()).then_some(value)).hash(&mut hasher);
            }
        }
        hasher.finish()
    }

    pub(super) fn has_reading(&self, name: &str) -> bool {
        self.reports.iter().any(|report| report.readings.contains_key(name))
    }

    fn roles(&self) -> BTreeSet<String> {
        let mut roles = planner::health::held_roles(&self.reports);
        roles.extend(self.writer.then(|| WRITER.to_owned()));
        roles
    }

    fn failed_probes_by_member(&self) -> BTreeMap<&str, Vec<&ProbeReport>> {
        let mut members = BTreeMap::<_, Vec<_>>::new();
        // Probes of endpoints and of reachability say nothing about a member on this host.
        let is_local = |report: &&ProbeReport| {
            report.component != "endpoint"
                && !report.name.starts_with("reached-")
                && !report.readings.contains_key(AWAITED)
        };
        for report in self.reports.iter().filter(is_local) {
            // An impaired link only warns, because its host's members may still work.
            let (member, failed) = match (report.component.as_str(), report.name.as_str()) {
                ("agent", wire::network::PROBE) => (NETWORK, report.note.is_some()),
                (component, _) => (component, !report.ok),
            };
            members.entry(member).or_default().extend(failed.then_some(report));
        }
        members
    }
}

/// The recorded state, saved so that a restart of the agent neither repeats nor misses a change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedLocalState {
    #[serde(rename = "boot")]
    boot_id: String,
    /// The members that have ever worked, and the start time of each current failure.
    members: BTreeMap<String, Option<i64>>,
    /// When each unconfirmed recovery began. A rolling change often restarts the agent right after it restarts a
    /// member.
    recovering: BTreeMap<String, i64>,
    roles: BTreeSet<String>,
    day: i64,
}

struct Member {
    works: Debounced<bool>,
    /// The note of the first failed probe. Later notes describe the restart.
    reason: Option<Note>,
    recovered_ms: Option<i64>,
    flaps: u32,
}

impl Member {
    fn recovery_debounce_ms(&self) -> i64 {
        (MEMBER_DEBOUNCE_MS << self.flaps.saturating_sub(TOLERATED_FLAPS).min(16)).min(FLAPPING_MS)
    }
}

pub struct LocalTracker {
    pub memory: SavedLocalState,
    members: BTreeMap<String, Member>,
    roles: BTreeMap<String, Debounced<bool>>,
    previous_ms: Option<i64>,
}

impl LocalTracker {
    pub fn new(memory: SavedLocalState) -> Self {
        Self { memory, members: BTreeMap::new(), roles: BTreeMap::new(), previous_ms: None }
    }

    pub fn is_new_boot(&self, boot: &str) -> bool {
        !self.memory.boot_id.is_empty() && self.memory.boot_id != boot
    }

    /// Returns whether the host has booted since the previous call.
    pub fn record_boot(&mut self, boot: &str) -> bool {
        let is_new = self.is_new_boot(boot);
        if std::mem::replace(&mut self.memory.boot_id, boot.to_owned()) != boot {
            self.memory.roles.clear();
            self.memory.recovering.clear();
        }
        is_new
    }

    /// Returns the confirmed changes with their times.
    pub fn observe(&mut self, snapshot: &Snapshot, now_ms: i64) -> Vec<(i64, Event)> {
        let mut events = self.observe_members(snapshot, now_ms);
        if std::mem::replace(&mut self.memory.day, day_of(now_ms)) != self.memory.day {
            events.extend(self.memory.roles.iter().map(|role| (now_ms, Event::RoleHeld(role.clone()))));
        }
        let held = snapshot.roles();
        let previous_ms = self.previous_ms.replace(now_ms).unwrap_or(now_ms).clamp(now_ms - ROLE_DEBOUNCE_MS, now_ms);
        for role in held.iter().chain(&self.memory.roles) {
            self.roles.entry(role.clone()).or_insert_with(|| Debounced::new(self.memory.roles.contains(role)));
        }
        for (role, state) in &mut self.roles {
            // Other hosts can connect to a virtual IP before this host's next snapshot shows it.
            let began_ms = if role.starts_with("vip-") && held.contains(role) { previous_ms } else { now_ms };
            let Some(at_ms) = state.update(held.contains(role), began_ms, now_ms, ROLE_DEBOUNCE_MS) else { continue };
            if state.confirmed {
                self.memory.roles.insert(role.clone());
                events.push((at_ms, Event::RoleAcquired(role.clone())));
            } else {
                self.memory.roles.remove(role);
                events.push((at_ms, Event::RoleReleased(role.clone())));
            }
        }
        events
    }

    fn observe_members(&mut self, snapshot: &Snapshot, now_ms: i64) -> Vec<(i64, Event)> {
        let (current, mut events) = (snapshot.failed_probes_by_member(), Vec::new());
        self.memory.members.retain(|component, _| current.contains_key(component.as_str()));
        self.members.retain(|component, _| current.contains_key(component.as_str()));
        let mut recovering = std::mem::take(&mut self.memory.recovering);
        recovering.retain(|_, began_ms| (0..RECOVERY_EXPIRY_MS).contains(&(now_ms - *began_ms)));
        for (name, failed) in current {
            let works = failed.is_empty();
            // A member that has never worked is still being deployed.
            if !works && !self.memory.members.contains_key(name) {
                continue;
            }
            let failed_ms = self.memory.members.entry(name.to_owned()).or_default();
            let member = self.members.entry(name.to_owned()).or_insert_with(|| Member {
                works: Debounced::new(failed_ms.is_none()),
                reason: None,
                recovered_ms: None,
                flaps: 0,
            });
            let earlier = member.reason.take().filter(|_| member.works.is_pending());
            member.reason = earlier.or_else(|| failed.into_iter().find_map(reason));
            let hold_ms = if works { member.recovery_debounce_ms() } else { MEMBER_DEBOUNCE_MS };
            let began_ms = recovering.remove(name).unwrap_or(now_ms);
            let Some(at_ms) = member.works.update(works, began_ms, now_ms, hold_ms) else {
                if works && member.works.is_pending() {
                    self.memory.recovering.insert(name.to_owned(), began_ms);
                }
                continue;
            };
            let component = name.to_owned();
            events.push(match failed_ms.take() {
                Some(since_ms) => {
                    member.recovered_ms = Some(now_ms);
                    (at_ms, Event::MemberRecovered { component, down_ms: (at_ms - since_ms).max(0) })
                }
                None => {
                    let flapping = member.recovered_ms.is_some_and(|recovered_ms| at_ms - recovered_ms < FLAPPING_MS);
                    member.flaps = if flapping { member.flaps + 1 } else { 0 };
                    *failed_ms = Some(at_ms);
                    (at_ms, Event::MemberFailed { component, reason: member.reason.take() })
                }
            });
        }
        events
    }
}

fn reason(report: &ProbeReport) -> Option<Note> {
    // A service's health check can print anything, including its secrets.
    let note = report.note.clone().filter(|_| !components::is_part(&report.component, components::SERVICE))?;
    match note.code.as_str() {
        // Every replica reports this, whether or not it works.
        "agent-other-writes" => None,
        // The server's error quotes the row.
        "replication-apply-fails" => Some(note.with("error", "…")),
        _ => Some(note),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn snapshot(component: &str, ok: bool, writer: bool) -> Snapshot {
        let note = (!ok).then(|| Note::new("host-error").with("error", "hunter2"));
        let (component, name) = (component.to_owned(), "member".to_owned());
        Snapshot { reports: vec![ProbeReport { component, name, ok, note, readings: [].into(), took_ms: 0 }], writer }
    }

    fn run(tracker: &mut LocalTracker, seconds: std::ops::Range<i64>, snapshot: &Snapshot) -> Vec<(i64, Event)> {
        seconds.flat_map(|second| tracker.observe(snapshot, second * 1000)).collect()
    }

    #[test]
    fn a_failure_is_recorded_once_across_agent_restarts_and_backdated() {
        let (up, down) = (snapshot("etcd", true, false), snapshot("etcd", false, false));
        let mut tracker = LocalTracker::new(SavedLocalState::default());
        assert_eq!(run(&mut tracker, 0..10, &down), [], "it is being deployed");
        assert_eq!([run(&mut tracker, 10..20, &up), run(&mut tracker, 20..22, &down)].concat(), []);
        assert_eq!(run(&mut tracker, 22..30, &up), [], "a short failure is no event");
        let failed = Event::MemberFailed { component: "etcd".into(), reason: down.reports[0].note.clone() };
        assert_eq!(run(&mut tracker, 30..40, &down), [(30_000, failed)]);
        let mut tracker = LocalTracker::new(tracker.memory);
        assert_eq!(run(&mut tracker, 40..50, &down), []);
        let recovered = Event::MemberRecovered { component: "etcd".into(), down_ms: 20_000 };
        assert_eq!(run(&mut tracker, 50..60, &up), [(50_000, recovered)]);
    }

    #[test]
    fn the_output_of_a_service_is_not_recorded_and_flapping_is_bounded() {
        let mut tracker = LocalTracker::new(SavedLocalState::default());
        let flap = |second: i64| snapshot("service/web", second / 10 % 2 == 0, false);
        let events: Vec<_> = (0..3600).flat_map(|second| tracker.observe(&flap(second), second * 1000)).collect();
        assert!((2..30).contains(&events.len()), "{events:?}");
        assert!(!format!("{events:?}").contains("hunter2"));
    }

    #[test]
    fn an_impaired_link_is_recorded_although_its_probe_passes() {
        let (mut tracker, mut host) = (LocalTracker::new(SavedLocalState::default()), snapshot("agent", true, false));
        host.reports[0].name = wire::network::PROBE.to_owned();
        assert_eq!(run(&mut tracker, 0..10, &host), []);
        host.reports[0].note = Some(Note::new("network-mtu"));
        let failed = Event::MemberFailed { component: NETWORK.into(), reason: host.reports[0].note.clone() };
        assert_eq!(run(&mut tracker, 10..20, &host), [(10_000, failed)]);
    }

    #[test]
    fn the_fingerprint_ignores_measurements() {
        let with = |name: &str, value: &str| {
            let mut snapshot = snapshot("replication", true, true);
            snapshot.reports[0].readings.insert(name.to_owned(), value.to_owned());
            snapshot.fingerprint()
        };
        assert_eq!(with("position", "0-1-5"), with("position", "0-1-6"));
        assert_ne!(with("holds", "yes"), with("holds", "no"));
    }

    #[test]
    fn held_roles_are_recorded_daily_and_reset_at_boot() {
        let (writer, role) = (snapshot("etcd", true, true), || WRITER.to_owned());
        let mut tracker = LocalTracker::new(SavedLocalState::default());
        assert!(!tracker.record_boot("one"));
        assert_eq!(run(&mut tracker, 0..5, &writer), [(0, Event::RoleAcquired(role()))]);
        assert_eq!(run(&mut tracker, 86_399..86_405, &writer), [(86_400_000, Event::RoleHeld(role()))]);
        let mut tracker = LocalTracker::new(tracker.memory);
        assert!(!tracker.record_boot("one") && tracker.record_boot("two"));
        assert_eq!(run(&mut tracker, 86_500..86_505, &writer), [(86_500_000, Event::RoleAcquired(role()))]);
    }

    #[test]
    fn a_restart_of_the_agent_does_not_postpone_a_recovery() {
        let (up, down) = (snapshot("galera", true, false), snapshot("galera", false, false));
        for (case, boot, resumed, first, at_ms) in [
            ("restart", "one", 26, &up, 20_000),
            ("failed again", "one", 26, &down, 27_000),
            ("reboot", "two", 26, &up, 26_000),
            ("long absence", "one", 60, &up, 60_000),
        ] {
            let mut tracker = LocalTracker::new(SavedLocalState::default());
            tracker.record_boot("one");
            run(&mut tracker, 0..10, &up);
            run(&mut tracker, 10..20, &down);
            assert_eq!(run(&mut tracker, 20..23, &up), [], "{case}");
            let mut tracker = LocalTracker::new(tracker.memory);
            tracker.record_boot(boot);
            assert_eq!(tracker.observe(first, resumed * 1000), [], "{case}");
            let recovered = Event::MemberRecovered { component: "galera".into(), down_ms: at_ms - 10_000 };
            assert_eq!(run(&mut tracker, resumed + 1..70, &up), [(at_ms, recovered)], "{case}");
        }
    }
}
