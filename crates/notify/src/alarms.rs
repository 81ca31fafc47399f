//! Decides which alerts fire, and suppresses those that are symptoms of another alert. No I/O.
//!
//! An alarm is a firing alert. A reading alert tests a value that a probe reports.

use std::collections::{BTreeMap, BTreeSet};

use components::{AlertImpact, Losses, PublishedPort};
use model::{Cluster, HostName, Owner};
use survival::alerts::{Alert, HOST_UNREACHABLE_ALERT, Level, ReadingAlert, alerts};
use survival::inhibition::{Firing, Inhibition, Scope, inhibitions, inhibitor};
use wire::{Note, code};

use crate::Error;
use crate::lines::{Line, Section};
use crate::promql::{INSTANCE, Metrics, Vector};
use crate::rules::{Rule, RuleSet};

/// Seconds before an outage is reported: longer than a failover, during which no member counts as working.
const OUTAGE_HOLD_S: u64 = 15;
/// Seconds before a less severe alarm is reported: longer than a reboot.
const REBOOT_HOLD_S: u64 = 60;
pub const MAINTENANCE_ALERT: &str = "QuorateHostInMaintenance";
const PROBE_OK_METRIC: &str = "quorate_probe_ok";

/// Reading alerts on daemons that `apply` restarts, adds and removes without affecting clients.
const AUXILIARY_DAEMON_ALERTS: [&str; 2] = ["notify-down", "watchdog-down"];
/// The names of reading alerts on a fault of a whole host, and their lines. They explain its failed data members.
const HOST_FAULTS: [(&str, &str); 2] = [("disk-full", "event-disk-full"), (NETWORK_IMPAIRED, "event-network")];
const NETWORK_IMPAIRED: &str = "network-impaired";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    Advisory,
    Degraded,
    Outage,
}

/// A firing alert.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alarm {
    pub severity: Severity,
    /// Seconds that the alarm must fire to cause a notification. `None` if the alarm is expected or another one reports
    /// its cause; it then only delays the recovery notification.
    pub hold_s: Option<u64>,
    /// The alarm's lines in a notification, except those that another alarm covers.
    pub lines: Vec<Line>,
}

impl Alarm {
    /// Whether the alarm has a line in a notification. That line becomes stale when the alarm clears.
    pub fn has_line(&self) -> bool {
        !self.lines.is_empty()
    }
}

/// Keyed by alarm name.
pub type Alarms = BTreeMap<String, Alarm>;

/// Evaluates all alerts of a cluster.
pub struct Evaluator<'c> {
    cluster: &'c Cluster,
    rules: RuleSet,
    /// The inhibitions between the alerts of one host. `Round` knows more about the others than they express.
    inhibitions: Vec<Inhibition>,
    /// The rules by which `status` decides whether each capability and service works.
    scopes: Vec<components::Scope>,
    /// The outage conditions that have been false at least once. While a change is applied, any other condition belongs
    /// to a component or port that is being deployed and has no clients yet.
    pub established: BTreeSet<String>,
    /// The names of the alarms for members and ports that the next configuration removes.
    silenced: BTreeSet<String>,
}

impl<'c> Evaluator<'c> {
    pub fn new(cluster: &'c Cluster, established: BTreeSet<String>) -> Result<Self, Error> {
        // Use the conditions without maintenance silences, because `Round` handles maintenance for each host.
        let (rules, errors) = RuleSet::parse(cluster, Rule::condition);
        let inhibitions = inhibitions(cluster).into_iter().filter(|rule| rule.scope == Scope::SameHost).collect();
        let scopes = components::scopes(cluster);
        let evaluator = Self { cluster, rules, inhibitions, scopes, established, silenced: BTreeSet::new() };
        errors.into_iter().next().map_or(Ok(evaluator), Err)
    }

    /// Silences the members and ports that `next` removes. They can stop long before `apply` restarts this notifier.
    pub fn silence_removed(&mut self, next: &Cluster) {
        let names = |cluster: &Cluster| -> BTreeSet<String> {
            let ports = components::published(cluster);
            alerts(cluster).iter().map(Alert::name).chain(ports.iter().map(port_alarm_name)).collect()
        };
        self.silenced = &names(self.cluster) - &names(next);
    }

    /// Returns the firing alarms. `changing` means that an `apply` is unfinished.
    pub fn alarms(&mut self, metrics: &Metrics, changing: bool) -> Alarms {
        let previous = std::mem::take(&mut self.established);
        let (mut members, mut readings) = (Vec::new(), Vec::new());
        for (rule, firing) in self.rules.evaluate(metrics) {
            match rule {
                Rule::Members(alert) => members.push((alert, !firing.is_empty())),
                // `check_members` reports each unreachable host.
                Rule::Reading(alert) if alert.name() == HOST_UNREACHABLE_ALERT => {}
                Rule::Reading(alert) => readings.push((alert, firing)),
            }
        }
        let hosts = |firing: &Vector| firing.keys().filter_map(|it| it.get(INSTANCE).cloned()).collect::<BTreeSet<_>>();
        let host_faults = readings.iter().filter(|(alert, _)| host_fault_code(alert).is_some());
        let impaired = readings.iter().filter(|(alert, _)| alert.rule.name == NETWORK_IMPAIRED);
        let mut round = Round {
            cluster: self.cluster,
            metrics,
            changing,
            previously_established: previous,
            established: BTreeSet::new(),
            inhibitions: &self.inhibitions,
            firing: readings.iter().map(|(alert, firing)| (alert.name(), hosts(firing))).collect(),
            faulty_hosts: host_faults.flat_map(|(_, firing)| hosts(firing)).collect(),
            scopes: &self.scopes,
            member_alerts: members.iter().map(|(alert, _)| *alert).collect(),
            impaired_hosts: impaired.flat_map(|(_, firing)| hosts(firing)).collect(),
            down: BTreeSet::new(),
            lacking_data: BTreeSet::new(),
            alarms: Alarms::new(),
        };
        round.check_members(&members);
        round.check_ports();
        for (alert, firing) in &readings {
            round.check_reading(alert, firing);
        }
        round.alarms.retain(|name, _| !self.silenced.contains(name));
        self.established = round.established;
        round.alarms
    }
}

fn port_alarm_name(port: &PublishedPort<'_>) -> String {
    format!("QuorateUnreached:{}", port.address)
}

fn is_service(alert: &Alert) -> bool {
    components::is_part(&alert.component, components::SERVICE)
}

fn host_fault_code(alert: &ReadingAlert) -> Option<&'static str> {
    HOST_FAULTS.into_iter().find(|(name, _)| *name == alert.rule.name).map(|(_, code)| code)
}

/// One evaluation of all alerts.
struct Round<'a> {
    cluster: &'a Cluster,
    metrics: &'a Metrics,
    changing: bool,
    previously_established: BTreeSet<String>,
    established: BTreeSet<String>,
    inhibitions: &'a [Inhibition],
    /// The hosts of each reading alert.
    firing: Firing,
    /// The hosts with one of the [`HOST_FAULTS`].
    faulty_hosts: BTreeSet<String>,
    /// Their members may pass their probes, but a quorum that needs them is unstable.
    impaired_hosts: BTreeSet<String>,
    /// The components whose `Lost` alert fires.
    down: BTreeSet<String>,
    /// The components that need a data store that is down.
    lacking_data: BTreeSet<String>,
    scopes: &'a [components::Scope],
    /// All of them, firing or not.
    member_alerts: Vec<&'a Alert>,
    alarms: Alarms,
}

impl Round<'_> {
    fn in_maintenance(&self, host: &str) -> bool {
        !self.metrics.values("quorate_maintenance", &[("host", host)]).is_empty()
    }

    fn is_healthy(&self, component: &str, host: &HostName) -> bool {
        let probes = self.metrics.values(PROBE_OK_METRIC, &[("component", component), (INSTANCE, host.as_str())]);
        !probes.is_empty() && probes.iter().all(|ok| *ok > 0.0)
    }

    /// Records the state of an outage condition. Returns whether its subject is still being deployed.
    fn track(&mut self, condition: String, fires: bool) -> bool {
        let established = !fires || self.previously_established.contains(&condition);
        self.established.extend(established.then_some(condition));
        self.changing && !established
    }

    fn raise(&mut self, name: String, alarm: Alarm, deploying: bool) {
        if deploying {
            // Use another name, so that the outage is still reported if it outlasts the change.
            let lines = vec![Line::new(Section::Cause, Note::new("event-deploying"))];
            let alarm = Alarm { severity: Severity::Degraded, hold_s: Some(5 * REBOOT_HOLD_S), lines };
            self.alarms.insert("QuorateDeploying".to_owned(), alarm);
        } else {
            self.alarms.insert(name, alarm);
        }
    }

    /// Records that maintenance of this host degrades the cluster, which causes no message by itself.
    fn raise_maintenance(&mut self, host: &str) {
        let lines = vec![Line::on_host(Section::Remark, Note::new("event-maintenance"), host)];
        let alarm = Alarm { severity: Severity::Degraded, hold_s: None, lines };
        self.alarms.insert(format!("{MAINTENANCE_ALERT}:{host}"), alarm);
    }

    fn check_members(&mut self, members: &[(&Alert, bool)]) {
        // The alerts are in ascending order of severity, so the most severe one overwrites the others.
        let mut most_severe = BTreeMap::new();
        for &(alert, fires) in members {
            let deploying = alert.outage && self.track(format!("{}<{}", alert.name(), alert.below), fires);
            most_severe.extend(fires.then_some((&alert.component, (alert, deploying))));
        }
        let lost: Vec<_> = most_severe.values().map(|(alert, _)| *alert).filter(|it| it.level == Level::Lost).collect();
        self.down.extend(lost.iter().map(|alert| alert.component.clone()));
        for &(alert, deploying) in most_severe.values() {
            let failed = alert.hosts.iter().filter(|host| !self.is_healthy(&alert.component, host));
            let (planned, unplanned): (Vec<&HostName>, Vec<&HostName>) =
                failed.partition(|host| self.in_maintenance(host.as_str()));
            for host in planned {
                self.raise_maintenance(host.as_str());
            }
            if alert.level != Level::Reduced || !unplanned.is_empty() {
                // No capability states the needs of an auxiliary component, such as fencing. Any outage may stop it.
                let is_auxiliary = alert.needs.is_empty() && !alert.is_stateful() && !is_service(alert);
                let is_needed =
                    |other: &Alert| alert.needs.contains(&other.component) || (is_auxiliary && other.outage);
                let lacks_data = lost.iter().any(|other| other.is_stateful() && is_needed(other));
                self.lacking_data.extend(lacks_data.then(|| alert.component.clone()));
                self.raise(alert.name(), self.member_alarm(alert, lacks_data), deploying);
            }
        }
        let (cluster, metrics) = (self.cluster, self.metrics);
        for host in cluster.hosts.iter().map(|host| &host.name).filter(|host| !metrics.responds(host)) {
            if self.in_maintenance(host.as_str()) {
                self.raise_maintenance(host.as_str());
                continue;
            }
            let holds =
                most_severe.values().filter(|(alert, _)| alert.hosts.contains(host)).map(|(alert, _)| alert.hold_s);
            let hold_s = Some(holds.min().unwrap_or_default().max(REBOOT_HOLD_S));
            let lines = vec![Line::on_host(Section::UnreachableHosts, Note::new(code::EVENT_SILENT), host.as_str())];
            let alarm = Alarm { severity: Severity::Degraded, hold_s, lines };
            self.raise(format!("{HOST_UNREACHABLE_ALERT}:{host}"), alarm, false);
        }
    }

    /// `lacks_data` means that a data store that the component needs is down, which explains its failed members.
    fn member_alarm(&self, alert: &Alert, lacks_data: bool) -> Alarm {
        let failed = alert.hosts.iter().filter(|host| !self.is_healthy(&alert.component, host));
        let (mut unplanned, unreachable): (Vec<&HostName>, Vec<&HostName>) =
            failed.partition(|host| self.metrics.responds(host));
        unplanned.retain(|host| !self.in_maintenance(host.as_str()));
        let (severity, hold_s) = match alert.outage {
            true => (Severity::Outage, Some(alert.hold_s.max(OUTAGE_HOLD_S))),
            false => (Severity::Degraded, (!unplanned.is_empty()).then_some(alert.hold_s.max(REBOOT_HOLD_S))),
        };
        // The members of a group without a quorum all fail, although nothing is wrong with them.
        let lacks_quorum = alert.is_stateful() && alert.outage && alert.total - unreachable.len() < alert.below;
        // A faulty host loses its copies of the data, and yields its virtual IPs.
        let follows_host = alert.is_stateful() || alert.component == components::VIP;
        let is_explained =
            |host: &HostName| lacks_data || lacks_quorum || (follows_host && self.faulty_hosts.contains(host.as_str()));
        let cause = |host: &&HostName| {
            let labels = [("component", alert.component.as_str()), (INSTANCE, host.as_str())];
            let code = match self.metrics.values("quorate_service_stopped", &labels).is_empty() {
                false => "event-stopped",
                true if is_explained(host) => return None,
                true => "event-failed",
            };
            Some(Line::on_host(Section::Cause, Note::new(code).with("component", &alert.component), host.as_str()))
        };
        let mut lines: Vec<_> = unplanned.iter().filter_map(cause).collect();
        lines.extend(match alert.level {
            _ if alert.outage => Some(Line::of_component(Section::Outage, "event-lost", &alert.component)),
            Level::Lost => Some(Line::new(Section::Redundancy, alert.note())),
            Level::NoMargin => {
                let code = if self.has_margin(&alert.component) { "event-reduced" } else { "event-no-margin" };
                Some(Line::of_component(Section::Redundancy, code, &alert.component))
            }
            Level::Reduced => {
                hold_s.map(|_| Line::of_component(Section::Redundancy, "event-reduced", &alert.component))
            }
        });
        let stopped = self.scopes.iter().filter(|scope| alert.outage && self.is_stopped_by(scope, &alert.component));
        lines.extend(stopped.map(|scope| Line::of_component(Section::Outage, "event-lost", &scope.subject.id())));
        Alarm { severity, hold_s, lines }
    }

    /// Whether the failed members of a component take a service down, even if its own health check still passes.
    fn is_stopped_by(&self, service: &components::Scope, component: &str) -> bool {
        service.subject.service.is_some()
            && !service.rule.holds(Losses::AtOnce, &|other, host| other != component || self.is_healthy(other, host))
    }

    /// Whether everything that uses a component would survive one more failure. Its alert can fire nevertheless, because
    /// that also counts simultaneous failures, which a primary and its replica do not survive.
    fn has_margin(&self, component: &str) -> bool {
        let hosts: Vec<_> = self.cluster.hosts.iter().map(|host| host.name.clone()).collect();
        let probed: BTreeSet<_> = self.member_alerts.iter().map(|alert| alert.component.as_str()).collect();
        let up = |other: &str, host: &HostName| {
            !self.impaired_hosts.contains(host.as_str()) && (!probed.contains(other) || self.is_healthy(other, host))
        };
        let rules = self.scopes.iter().map(|scope| &scope.rule);
        let mut rules = rules.filter(|rule| rule.leaves().iter().any(|(other, _)| *other == component)).peekable();
        rules.peek().is_some()
            && rules
                .all(|rule| survival::margin(&rule.as_settled(&up), &hosts, Losses::AtOnce, &up, 1).survives.is_none())
    }

    fn check_ports(&mut self) {
        let metrics = self.metrics;
        // The platform counts as installed once most of its ports work: an unrelated process may listen on one of them.
        let expected = |PublishedPort { endpoint, address, .. }: &PublishedPort<'_>| {
            let worked = |port: &&u16| {
                let name = components::listener_probe_name(endpoint, **port);
                let count = |metric| metrics.values(metric, &[("name", name.as_str())]).len();
                count(PROBE_OK_METRIC) > count("quorate_probe_awaited")
            };
            let installed = || 2 * endpoint.ports.iter().filter(worked).count() > endpoint.ports.len();
            endpoint.ports_by == Owner::Quorate || (worked(&&address.port) && installed())
        };
        for published in components::published(self.cluster).into_iter().filter(expected) {
            let results = metrics.values(PROBE_OK_METRIC, &[("name", published.probe.name.as_str())]);
            let (name, reached) = (port_alarm_name(&published), results.iter().any(|ok| *ok > 0.0));
            let deploying = self.track(name.clone(), !reached);
            if !reached && !results.is_empty() {
                let note = Note::new("event-unreached")
                    .with("endpoint", &published.endpoint.name)
                    .with("address", &published.address);
                let lines = vec![Line::new(Section::Outage, note)];
                let alarm = Alarm { severity: Severity::Outage, hold_s: Some(OUTAGE_HOLD_S), lines };
                self.raise(name, alarm, deploying);
            }
        }
    }

    fn check_reading(&mut self, alert: &ReadingAlert, firing: &Vector) {
        let (id, watch) = (alert.id(), &alert.rule);
        let severity = match watch.impact {
            AlertImpact::Advisory => Severity::Advisory,
            AlertImpact::Warning | AlertImpact::Critical => Severity::Degraded,
            AlertImpact::Outage => Severity::Outage,
        };
        let deploying = severity == Severity::Outage && self.track(alert.name(), !firing.is_empty());
        let hold_s = watch.hold_s.max(if watch.is_critical() { OUTAGE_HOLD_S } else { REBOOT_HOLD_S });
        // A daemon that `apply` removes from a host can stop long before the agent there stops probing it.
        let hold_s = (!(self.changing && AUXILIARY_DAEMON_ALERTS.contains(&id.as_str()))).then_some(hold_s);
        let without_line = Alarm { severity, hold_s: None, lines: vec![] };
        for labels in firing.keys() {
            self.raise(alert.name(), without_line.clone(), deploying);
            let (host, component) =
                (labels.get(INSTANCE), labels.get("component").map_or(alert.component, String::as_str));
            let expected = watch.impact == AlertImpact::Warning && host.is_some_and(|host| self.in_maintenance(host));
            if expected && let Some(host) = host {
                self.raise_maintenance(host);
            }
            // `check_ports` reports each unreachable port.
            if expected || id == "vip-unreached" || self.is_symptom(alert, component, host.map(String::as_str)) {
                continue;
            }
            // One alarm for each series, so that a second full disk is reported too.
            let part = (component != alert.component).then(|| component.to_owned());
            let name: Vec<_> = [Some(alert.name()), part, host.cloned()].into_iter().flatten().collect();
            let reading = |code| Note::new(code).with("component", component).with("watch", &id);
            let line = match (host, host_fault_code(alert)) {
                (Some(host), Some(code)) => Line::on_host(Section::HostFault, Note::new(code), host),
                (Some(host), None) => {
                    let note = match labels.get("code").filter(|_| id == "agent-warning") {
                        Some(code) => Note::new("event-probe-warning").with("component", component).with("id", code),
                        None => reading("event-reading-on"),
                    };
                    Line::on_host(Section::Cause, note, host)
                }
                (None, _) => Line::new(Section::Cause, reading("event-reading")),
            };
            let mut lines = vec![line];
            lines.extend(
                host.filter(|_| watch.name == NETWORK_IMPAIRED).into_iter().flat_map(|it| self.margins_lost_with(it)),
            );
            self.raise(name.join(":"), Alarm { severity, hold_s, lines }, deploying);
        }
    }

    /// The data stores that have no margin while this host is impaired.
    fn margins_lost_with(&self, host: &str) -> Vec<Line> {
        let is_affected = |alert: &&&Alert| {
            alert.level == Level::NoMargin
                && alert.is_stateful()
                && alert.hosts.iter().any(|member| member.as_str() == host)
                && !self.has_margin(&alert.component)
        };
        let affected = self.member_alerts.iter().filter(is_affected);
        affected.map(|alert| Line::of_component(Section::Redundancy, "event-no-margin", &alert.component)).collect()
    }

    fn is_symptom(&self, alert: &ReadingAlert, component: &str, host: Option<&str>) -> bool {
        let failed_here = host.is_some_and(|host| !self.is_healthy(component, &host.into()));
        let member_missing =
            || components::hosts_of(self.cluster, component).iter().any(|host| !self.is_healthy(component, &host.name));
        let host_missing = || {
            components::hosts_with_data(self.cluster)
                .chain(self.cluster.arbitrator())
                .any(|host| !self.metrics.responds(&host.name))
        };
        (alert.is_symptom_of_missing_member() && (member_missing() || host_missing()))
            || (alert.rule.name == "down" && self.lacking_data.contains(component))
            || (alert.is_symptom_of_outage() && (failed_here || self.down.contains(component)))
            || inhibitor(self.inhibitions, &alert.name(), host.as_slice(), &self.firing).is_some()
    }
}

#[cfg(test)]
#[path = "alarms_tests.rs"]
mod tests;
