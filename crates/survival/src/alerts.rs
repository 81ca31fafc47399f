//! Alert rules, derived from the same availability rules and probes as `status` and the quorum guard.
//!
//! Every probed component has up to three levels: *reduced* (a member is missing), *no margin* (the next failure takes
//! a capability down) and *lost*. The thresholds follow from the rules for this cluster file. Members are counted by
//! `quorate_probe_ok`, which every agent exports. The members of a missing agent count as failed, so missing data never
//! looks healthy.

use std::collections::BTreeSet;

use components::{AlertRule, Component, Losses, Rule, Scope};
use model::{Capability, Cluster, HostName};
use serde::Serialize;
use wire::{Note, ProbeKind};

use crate::margin::margin;

/// Fires for each host whose agent does not respond, with the label `host`.
pub const HOST_UNREACHABLE_ALERT: &str = "QuorateHostUnreachable";
/// Reading alerts that fire whenever their member or its group is down.
const OUTAGE_SYMPTOMS: [&str; 8] =
    ["not-primary", "not-ready", "not-synced", "canary", "paused", "no-primary", "not-following", "warning"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Level {
    Reduced,
    NoMargin,
    Lost,
}

impl Level {
    /// The name in alerts and messages.
    pub fn id(self) -> &'static str {
        match self {
            Self::Reduced => "Reduced",
            Self::NoMargin => "NoMargin",
            Self::Lost => "Lost",
        }
    }
}

/// One alert: it fires while fewer than `below` of `total` members work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Alert {
    pub component: String,
    pub level: Level,
    pub below: usize,
    pub total: usize,
    /// How many seconds the condition must last, so that a failover pages no one.
    pub hold_s: u64,
    /// Whether clients lose a capability when it fires. They do not if only backups or time synchronization stop.
    #[serde(skip)]
    pub outage: bool,
    #[serde(skip)]
    pub hosts: Vec<HostName>,
    /// A PromQL expression that proves that the group serves with fewer members, as it does while it grows or shrinks.
    #[serde(skip)]
    serving: Option<String>,
    /// PromQL conditions under which a dependency has no redundancy. Any missing member then fires the alert.
    #[serde(skip)]
    dependencies: Vec<String>,
    /// The hosts whose loss alone fires the alert, unless it is a `Lost` alert.
    #[serde(skip)]
    pub(crate) fired_by_loss_of: Vec<HostName>,
    /// The other components that every use of this one also needs.
    #[serde(skip)]
    pub needs: BTreeSet<String>,
}

/// An alert on a reading (a value that a probe reports), with the component that defines it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadingAlert {
    pub component: &'static str,
    pub rule: AlertRule,
    /// The hosts whose absence makes the alert fire on the other hosts.
    pub(crate) members: Vec<HostName>,
}

impl ReadingAlert {
    /// The ID of its message, without the `watch-` prefix.
    pub fn id(&self) -> String {
        format!("{}-{}", self.component, self.rule.name)
    }

    /// The name in Prometheus.
    pub fn name(&self) -> String {
        prometheus_name(&self.id())
    }

    /// Whether it fires on the other hosts whenever a member is missing.
    pub fn is_symptom_of_missing_member(&self) -> bool {
        !self.members.is_empty()
    }

    /// Whether it fires whenever its member or its group is down.
    pub fn is_symptom_of_outage(&self) -> bool {
        OUTAGE_SYMPTOMS.contains(&self.rule.name)
    }

    /// The expression of the Prometheus rule.
    pub fn expression(&self) -> String {
        unless_in_maintenance(&self.rule.expression, &self.members)
    }
}

/// The cluster's alerts on probe readings, as opposed to those that count members.
pub fn reading_alerts(cluster: &Cluster) -> Vec<ReadingAlert> {
    let all = components::all().iter();
    let rules = all.map(|c| (c.id(), c.monitoring().alert_rules(cluster)));
    let alert = move |component: &'static str, watch: AlertRule| ReadingAlert {
        component,
        members: members_with_symptom(cluster, component, watch.name),
        rule: watch,
    };
    let of_components =
        rules.flat_map(|(component, rules)| rules.into_iter().map(move |watch| alert(component, watch)));
    // It inhibits alerts that fire after 30 s, so it must not take longer.
    let unreachable = format!("{} unless on (host) quorate_maintenance", absent_agents(&cluster.hosts));
    of_components.chain([alert("host", AlertRule::warning("unreachable", 30, unreachable))]).collect()
}

/// One series for each of these hosts that exports no metrics. The operands form a balanced tree, because evaluators
/// recurse into it.
fn absent_agents(hosts: &[model::Host]) -> String {
    match hosts {
        [] => "quorate_agent_info == 0".to_owned(),
        [host] => format!("absent(quorate_agent_info{{host=\"{}\"}})", host.name),
        _ => {
            let (first, second) = hosts.split_at(hosts.len() / 2);
            format!("({} or {})", absent_agents(first), absent_agents(second))
        }
    }
}

/// The name in Prometheus of the alert that counts the members of a component, or of a part such as a service.
pub fn member_alert_name(component: &str, level: Level) -> String {
    let (component, part) = component.split_once('/').map_or((component, None), |(c, p)| (c, Some(p)));
    let mut name = prometheus_name(component);
    name.extend(part.map(|part| format!("_{}_", part.replace(['/', '-'], "_"))));
    name + level.id()
}

fn unless_in_maintenance(condition: &str, hosts: &[HostName]) -> String {
    if hosts.is_empty() {
        return condition.to_owned();
    }
    format!("({condition}) unless on () {}", in_maintenance(hosts))
}

/// Selects those of `hosts` that are in maintenance. Host names need no escaping.
fn in_maintenance(hosts: &[HostName]) -> String {
    let names: Vec<_> = hosts.iter().map(HostName::as_str).collect();
    format!("quorate_maintenance{{host=~\"{}\"}}", names.join("|"))
}

fn members_with_symptom(cluster: &Cluster, component: &str, alert: &str) -> Vec<HostName> {
    let hosts = match alert {
        "unwatched" | "healing" | "not-synchronous" => components::hosts_of(cluster, component),
        "size" => components::hosts_of(cluster, component).into_iter().chain(cluster.arbitrator()).collect(),
        "brick-unreached" => components::hosts_of(cluster, components::GLUSTERFS),
        _ => vec![],
    };
    hosts.into_iter().map(|host| host.name.clone()).collect()
}

fn prometheus_name(id: &str) -> String {
    let mut name = String::from("Quorate");
    for word in id.split('-') {
        name.extend(word.chars().take(1).flat_map(char::to_uppercase).chain(word.chars().skip(1)));
    }
    name
}

/// One series for each responding member of a component: 1 if it works, and otherwise 0.
fn member_states(component: &str) -> String {
    format!("min by (instance) (quorate_probe_ok{{component=\"{component}\"}})")
}

/// The PromQL condition that fewer than `below` members of a component work.
fn fewer_than(component: &str, below: usize) -> String {
    format!("(sum({}) or vector(0)) < {below}", member_states(component))
}

impl Alert {
    /// Whether it fires with this many members working, while its dependencies are healthy.
    pub fn fires(&self, working: usize) -> bool {
        working < self.below
    }

    /// The alert's description.
    pub fn note(&self) -> Note {
        let note = match self.level {
            Level::Reduced => Note::new("alert-reduced"),
            Level::NoMargin => Note::new("alert-no-margin"),
            Level::Lost if self.outage => Note::new("alert-lost"),
            Level::Lost => Note::new("alert-stopped"),
        };
        note.with("component", &self.component).with("below", self.below).with("total", self.total)
    }

    /// The name in Prometheus.
    pub fn name(&self) -> String {
        member_alert_name(&self.component, self.level)
    }

    /// Whether the component stores data.
    pub fn is_stateful(&self) -> bool {
        components::by_leaf(&self.component).is_some_and(|component| component.data_unit().is_some())
    }

    /// The condition in PromQL, regardless of maintenance. Without any series, the sum is zero rather than empty.
    pub fn condition(&self) -> String {
        let mut fewer = fewer_than(&self.component, self.below);
        if !self.dependencies.is_empty() {
            let reduced = fewer_than(&self.component, self.total);
            fewer = format!("({fewer} or ({reduced} and ({})))", self.dependencies.join(" or "));
        }
        match &self.serving {
            Some(serving) => format!("{fewer} unless on () {serving}"),
            None => fewer,
        }
    }

    /// The expression of the Prometheus rule.
    pub fn expression(&self) -> String {
        let fewer = self.condition();
        match self.level {
            // Maintenance may stop the only member if clients do not need it, such as the backup host.
            Level::Lost if !self.outage && self.total == 1 => unless_in_maintenance(&fewer, &self.hosts),
            Level::Lost => fewer,
            Level::Reduced | Level::NoMargin => format!("({fewer}) unless on () {}", self.only_maintenance()),
        }
    }

    /// The PromQL condition that every member works or is in maintenance. Probes have no `host` label of their own.
    fn only_maintenance(&self) -> String {
        let working = format!("quorate_agent_info and on (instance) {} == 1", member_states(&self.component));
        format!("count(count by (host) ({} or ({working}))) >= {}", in_maintenance(&self.hosts), self.total)
    }
}

/// Restricts an expression to one cluster, by adding the `cluster` label to every selector of a `quorate_` metric.
/// Cluster names need no escaping.
pub fn restrict_to_cluster(expression: &str, cluster: &str) -> String {
    let mut scoped = String::with_capacity(expression.len() * 2);
    let (mut rest, mut quoted) = (expression, false);
    while let Some(first) = rest.chars().next() {
        let word_length = rest.find(|c: char| !(c.is_ascii_alphanumeric() || c == '_')).unwrap_or(rest.len());
        let (token, remainder) = rest.split_at(word_length.max(first.len_utf8()));
        scoped.push_str(token);
        quoted ^= token == "\"";
        rest = remainder;
        if !quoted && token.starts_with("quorate_") {
            let matcher = format!("{{cluster=\"{cluster}\"");
            match rest.strip_prefix('{') {
                Some(matchers) => {
                    scoped += &matcher;
                    scoped.push(',');
                    rest = matchers;
                }
                None => {
                    scoped += &matcher;
                    scoped.push('}');
                }
            }
        }
    }
    scoped
}

/// Every alert of a cluster, in the order of its components, mildest first.
pub fn alerts(cluster: &Cluster) -> Vec<Alert> {
    let mut alerts: Vec<Alert> = components::all()
        .iter()
        .flat_map(|c| c.parts(cluster).into_iter().flat_map(|part| part_alerts(cluster, *c, part)))
        .collect();
    let scopes = components::scopes(cluster);
    for scope in scopes.iter().filter(|scope| scope.subject.service.is_some()) {
        add_dependencies(&mut alerts, scope);
    }
    let used_together: Vec<BTreeSet<&str>> =
        scopes.iter().map(|scope| scope.rule.leaves().into_iter().map(|(component, _)| component).collect()).collect();
    for alert in &mut alerts {
        let uses = used_together.iter().filter(|used| used.contains(alert.component.as_str()));
        let always = uses.cloned().reduce(|all, used| &all & &used).unwrap_or_default();
        alert.needs = always.into_iter().filter(|other| *other != alert.component).map(str::to_owned).collect();
    }
    alerts
}

/// As in `status`, a service tolerates no more failures than the components that it depends on.
fn add_dependencies(alerts: &mut [Alert], scope: &Scope) {
    let service = scope.subject.id();
    let (mut dependencies, mut fragile) = (Vec::new(), BTreeSet::new());
    for other in alerts.iter().filter(|alert| alert.level == Level::NoMargin && alert.component != service) {
        let Some(needed) = required_members([&scope.rule], &other.component, &other.hosts) else { continue };
        dependencies.push(fewer_than(&other.component, needed + 1));
        if needed + 1 >= other.total {
            fragile.extend(other.hosts.iter().cloned());
        }
    }
    let own = alerts.iter_mut().find(|a| a.component == service && a.level == Level::NoMargin && a.below < a.total);
    if let Some(alert) = own {
        alert.dependencies = dependencies;
        alert.fired_by_loss_of = alert.hosts.iter().filter(|host| fragile.contains(*host)).cloned().collect();
    }
}

fn part_alerts(cluster: &Cluster, component: &dyn Component, (leaf, hosts): (String, Vec<&model::Host>)) -> Vec<Alert> {
    let monitoring = component.monitoring();
    let hosts: Vec<HostName> = hosts
        .into_iter()
        .filter(|h| monitoring.has_member_alerts(cluster, h))
        .filter(|h| monitoring.probes(cluster, h).iter().any(|p| leaf == component.id() || p.component == leaf))
        .map(|h| h.name.clone())
        .collect();
    let total = hosts.len();
    if total == 0 {
        return vec![];
    }
    let needed_by_clients =
        required_members(components::capabilities(cluster).iter().map(|(_, rule)| rule), &leaf, &hosts);
    let needed = needed_by_clients.unwrap_or(1);
    let alert = |level, below: usize, hold_s| {
        let outage = level == Level::Lost && needed_by_clients.is_some();
        let serving = (outage && below > 1).then(|| serving_condition(cluster, component)).flatten();
        Alert {
            component: leaf.clone(),
            level,
            below,
            total,
            hold_s,
            outage,
            hosts: hosts.clone(),
            serving,
            dependencies: vec![],
            fired_by_loss_of: if level != Level::Lost && below == total { hosts.clone() } else { vec![] },
            needs: BTreeSet::new(),
        }
    };
    let mut alerts = Vec::new();
    // The loss of an arbitrator alone causes no outage.
    if needed > 0 {
        alerts.push(alert(Level::Lost, needed, if needed_by_clients.is_some() { 5 } else { 60 }));
    }
    if needed < total {
        // With one spare member the group tolerates a failure; with none it does not.
        alerts.push(alert(Level::NoMargin, needed + 1, 60));
        if needed + 1 < total {
            alerts.push(alert(Level::Reduced, total, 300));
        }
    }
    alerts.reverse();
    alerts
}

/// The PromQL condition under which the engine itself reports a quorum. Thresholds assume the membership of the cluster
/// file, and the actual group may be smaller.
fn serving_condition(cluster: &Cluster, component: &dyn Component) -> Option<String> {
    let probes = component.monitoring().probes(cluster, component.hosts(cluster).first()?);
    if let Some(probe) = probes.iter().find(|probe| matches!(probe.kind, ProbeKind::Etcd { .. })) {
        return Some(format!("quorate_probe_ok{{component=\"{}\",name=\"{}\"}} == 1", probe.component, probe.name));
    }
    let serves_database = components::requirements(cluster).iter().any(|r| {
        // A primary that needs a synchronous replica passes its health check without one, but its writes block.
        let blocks = matches!(r.rule, Rule::Succession { alone: false, .. });
        r.stateful
            && !blocks
            && r.subject.capability == Capability::Database
            && r.rule.leaves().iter().any(|(leaf, _)| *leaf == component.id())
    });
    serves_database.then(|| format!("quorate_verdict{{name=\"{}\"}} == 1", model::DATABASE))
}

/// How many members of a component must work in the worst case to satisfy all rules. `None` if no rule depends on it.
fn required_members<'r>(rules: impl IntoIterator<Item = &'r Rule>, id: &str, hosts: &[HostName]) -> Option<usize> {
    rules
        .into_iter()
        .filter(|rule| rule.leaves().iter().any(|(c, _)| *c == id))
        .map(|rule| {
            let projected = project_onto(rule, id);
            // Shortcut for groups in which any member suffices, such as 100 workers. The search would try every smaller
            // set first.
            let suffices =
                |one: &HostName| projected.holds(Losses::AtOnce, &|_, host| host == one || !hosts.contains(host));
            if hosts.iter().all(suffices) {
                return usize::from(!projected.holds(Losses::AtOnce, &|_, host| !hosts.contains(host)));
            }
            hosts.len()
                - margin(&projected, hosts, Losses::AtOnce, &|_, _| true, hosts.len()).survives.unwrap_or(hosts.len())
        })
        .max()
}

/// Projects a rule onto one component, by assuming that all others work.
fn project_onto(rule: &Rule, id: &str) -> Rule {
    let all = |rules: &[Rule]| rules.iter().map(|r| project_onto(r, id)).collect();
    match rule {
        Rule::Up { component, .. } if component == id => rule.clone(),
        Rule::Up { .. } | Rule::Outside(_) => Rule::All(vec![]),
        Rule::All(rules) => Rule::All(all(rules)),
        Rule::Any(rules) => Rule::Any(all(rules)),
        Rule::AtLeast { k, of } => Rule::AtLeast { k: *k, of: all(of) },
        Rule::Quorum { recounts, of } => Rule::Quorum { recounts: *recounts, of: all(of) },
        Rule::Succession { alone, of } => Rule::Succession { alone: *alone, of: all(of) },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kubelet_lost_fires_only_when_all_100_workers_are_down() {
        let worker = |n| format!("    - {{ name: w{n}, address: 10.88.0.{n}, roles: [compute] }}\n");
        let more: String = (101..199).map(worker).collect();
        let text =
            include_str!("../../../examples/kubernetes.yaml").replace("  hosts:\n", &format!("  hosts:\n{more}"));
        let alerts = alerts(&model::parse(&text).unwrap());
        let below =
            |name: &str| alerts.iter().find(|alert| alert.name() == name).map(|alert| (alert.below, alert.total));
        assert_eq!([below("QuorateKubeletLost"), below("QuorateKubeEtcdLost")], [Some((1, 100)), Some((2, 3))]);
    }

    #[test]
    fn maintenance_silences_a_missing_agent_but_not_diverged_data() {
        for file in [model::preset(model::Preset::ThreeNode), include_str!("../../../examples/replication.yaml")] {
            let alerts = reading_alerts(&model::parse(file).unwrap());
            let is_silenced = |name: &str| {
                let alert = alerts.iter().find(|alert| alert.rule.name == name).unwrap();
                alert.expression().contains("quorate_maintenance")
            };
            assert_eq!(["unwatched", "diverged"].map(is_silenced), [true, false]);
        }
    }

    #[test]
    fn missing_member_symptoms_are_silenced_only_by_maintenance_of_a_member() {
        let worker = |n: u8| {
            format!(
                "    - {{ name: node{n}, address: 10.88.0.1{n}, roles: [compute], failureDomain: {{ rack: r{n} }} }}\n"
            )
        };
        let hosts = format!("  hosts:\n{}{}", worker(4), worker(5));
        let storage = model::preset(model::Preset::ThreeNode)
            .replace("database]", "database, storage]")
            .replace("  hosts:\n", &hosts)
            + "  storage: { glusterfs: { replicas: 3 }, mounts: [{ path: /shared }] }\n";
        let arbitrated = include_str!("../../../examples/galera-arbitrator.yaml");
        for (file, name, members) in [
            (include_str!("../../../examples/replication-balanced.yaml"), "not-synchronous", 3),
            (storage.as_str(), "healing", 3),
            (storage.as_str(), "brick-unreached", 3),
            (arbitrated, "size", 3),
            (arbitrated, "unwatched", 2),
        ] {
            let alerts = reading_alerts(&model::parse(file).unwrap());
            let expression = alerts.iter().find(|alert| alert.rule.name == name).unwrap().expression();
            let hosts: Vec<_> = (1..=members).map(|n| format!("node{n}")).collect();
            let silence = format!("unless on () quorate_maintenance{{host=~\"{}\"}}", hosts.join("|"));
            assert!(expression.ends_with(&silence), "{expression}");
        }
    }

    #[test]
    fn a_restart_or_maintenance_of_the_backup_host_pages_no_one() {
        let backup = "backup: { to: { directory: { path: /srv/backup } } }\n    schemas:";
        let cluster = model::parse(&model::preset(model::Preset::Single).replace("schemas:", backup)).unwrap();
        let rule = |name: &str| {
            let alert = alerts(&cluster).into_iter().find(|alert| alert.name() == name).unwrap();
            (alert.hold_s, alert.expression().contains("quorate_maintenance"))
        };
        assert_eq!(["QuorateBackupLost", "QuorateMariadbLost"].map(rule), [(60, true), (5, false)]);
    }

    fn component_alerts(preset: model::Preset, component: &str) -> Vec<Alert> {
        let cluster = model::parse(model::preset(preset)).unwrap();
        alerts(&cluster).into_iter().filter(|a| a.component == component).collect()
    }

    /// The most severe level that fires, for each number of working members from none to all.
    fn levels(alerts: &[Alert]) -> Vec<Option<Level>> {
        (0..=alerts[0].total).map(|n| alerts.iter().filter(|a| a.fires(n)).map(|a| a.level).max()).collect()
    }

    #[test]
    fn a_quorum_of_three_alerts_no_margin_with_one_down_and_lost_with_two() {
        use Level::{Lost, NoMargin};
        for component in ["etcd", "galera"] {
            let levels = levels(&component_alerts(model::Preset::ThreeNode, component));
            assert_eq!(levels, [Some(Lost), Some(Lost), Some(NoMargin), None], "{component}");
        }
    }

    #[test]
    fn gateways_alert_lost_only_when_all_three_are_down() {
        use Level::{Lost, NoMargin, Reduced};
        for component in ["gateway", "vip", "balancer"] {
            let levels = levels(&component_alerts(model::Preset::ThreeNode, component));
            assert_eq!(levels, [Some(Lost), Some(NoMargin), Some(Reduced), None], "{component}");
        }
    }

    #[test]
    fn a_single_database_has_only_the_lost_level() {
        assert_eq!(levels(&component_alerts(model::Preset::Single, "mariadb")), [Some(Level::Lost), None]);
    }

    #[test]
    fn galera_with_an_arbitrator_alerts_no_margin_after_any_single_failure() {
        use Level::{Lost, NoMargin};
        let cluster = model::parse(include_str!("../../../examples/galera-arbitrator.yaml")).unwrap();
        let alerts_of = |id: &str| alerts(&cluster).into_iter().filter(|a| a.component == id).collect::<Vec<_>>();
        assert_eq!(levels(&alerts_of("galera")), [Some(Lost), Some(NoMargin), None]);
        assert_eq!(levels(&alerts_of("arbitrator")), [Some(NoMargin), None]);
    }

    #[test]
    fn only_components_that_clients_need_report_an_outage() {
        let file = format!("{}  time: {{}}\n", model::preset(model::Preset::ThreeNode));
        let all = alerts(&model::parse(&file).unwrap());
        let code = |name: &str| all.iter().find(|alert| alert.name() == name).unwrap().note().code;
        assert_eq!(["QuorateEtcdLost", "QuorateTimeLost"].map(code), ["alert-lost", "alert-stopped"]);
    }

    #[test]
    fn each_selector_gets_the_cluster_label() {
        let scoped = [
            ("quorate_a == 0 and quorate_b > 1", "quorate_a{cluster=\"x\"} == 0 and quorate_b{cluster=\"x\"} > 1"),
            ("rate(quorate_a[5m]) / 1e9", "rate(quorate_a{cluster=\"x\"}[5m]) / 1e9"),
            ("sum(quorate_a{b=\"quorate_c\"}) < 2", "sum(quorate_a{cluster=\"x\",b=\"quorate_c\"}) < 2"),
            ("up", "up"),
        ];
        for (expression, expected) in scoped {
            assert_eq!(restrict_to_cluster(expression, "x"), expected);
        }
    }

    #[test]
    fn missing_metric_series_count_as_failed_members() {
        let alert = component_alerts(model::Preset::ThreeNode, "etcd").pop().unwrap();
        assert_eq!(alert.name(), "QuorateEtcdLost");
        assert_eq!(
            alert.expression(),
            "(sum(min by (instance) (quorate_probe_ok{component=\"etcd\"})) or vector(0)) < 2 \
             unless on () quorate_probe_ok{component=\"etcd\",name=\"member\"} == 1"
        );
    }
}
