//! Which alerts are symptoms of others. Alertmanager, the web console and the notifier all use these rules.
//!
//! No rule inhibits a `Lost` alert, or a `NoMargin` alert that a second failure would cause.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, HostName};

use crate::alerts::{Alert, HOST_UNREACHABLE_ALERT, Level, ReadingAlert, alerts, reading_alerts};

/// The reading alerts that a more specific one on the same host makes redundant, by the name of the specific one.
const SUPERSEDED: [(&str, &[&str]); 3] = [
    ("disk-full", &["disk-filling", "warning", "lag", "not-following"]),
    ("connections-used-up", &["connections-nearly"]),
    ("network-impaired", &["warning", "lag", "not-following"]),
];

/// While any of `sources` fires, `targets` are its symptoms.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inhibition {
    pub sources: BTreeSet<String>,
    pub scope: Scope,
    pub targets: BTreeSet<String>,
}

/// The hosts for which a source must fire.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scope {
    Anywhere,
    /// Any of these. The source has a `host` label.
    Hosts(Vec<HostName>),
    /// The target's own host.
    SameHost,
}

/// The firing alerts by name, each with its hosts.
pub type Firing = BTreeMap<String, BTreeSet<String>>;

/// The firing alert of which `target` is a symptom on all of `hosts`.
pub fn inhibitor<'f>(rules: &[Inhibition], target: &str, hosts: &[&str], firing: &'f Firing) -> Option<&'f str> {
    rules.iter().filter(|rule| rule.targets.contains(target)).find_map(|rule| {
        let applies = |(_, on): &(&String, &BTreeSet<String>)| match &rule.scope {
            Scope::Anywhere => true,
            Scope::Hosts(members) => members.iter().any(|host| on.contains(host.as_str())),
            Scope::SameHost => !hosts.is_empty() && hosts.iter().all(|host| on.contains(*host)),
        };
        let source = rule.sources.iter().filter_map(|name| firing.get_key_value(name)).find(applies)?;
        Some(source.0.as_str())
    })
}

pub fn inhibitions(cluster: &Cluster) -> Vec<Inhibition> {
    let (members, readings) = (alerts(cluster), reading_alerts(cluster));
    let member_names = |is_wanted: &dyn Fn(&Alert) -> bool| -> BTreeSet<String> {
        members.iter().filter(|alert| is_wanted(alert)).map(Alert::name).collect()
    };
    let reading_names = |is_wanted: &dyn Fn(&ReadingAlert) -> bool| -> BTreeSet<String> {
        readings.iter().filter(|alert| is_wanted(alert)).map(ReadingAlert::name).collect()
    };
    let mut rules = unreachable_host_rules(&members, &readings);
    for alert in members.iter().filter(|alert| alert.level > Level::Reduced) {
        let mut targets = member_names(&|it| it.component == alert.component && it.level < alert.level);
        targets.extend(reading_names(&|it| {
            it.component == alert.component
                && (it.is_symptom_of_missing_member() || (alert.level == Level::Lost && it.is_symptom_of_outage()))
        }));
        rules.push(Inhibition { sources: [alert.name()].into(), scope: Scope::Anywhere, targets });
    }
    // During an outage of the data, redundancy is secondary. Its alerts return when the outage ends.
    let mut targets = member_names(&|alert| alert.level != Level::Lost);
    targets.extend(reading_names(&|alert| alert.id() == "vip-unreached"));
    let sources = member_names(&|alert| alert.outage && alert.is_stateful());
    rules.push(Inhibition { sources, scope: Scope::Anywhere, targets });
    for (source, targets) in SUPERSEDED {
        let sources = reading_names(&|alert| alert.rule.name == source);
        let targets = reading_names(&|alert| targets.contains(&alert.rule.name));
        rules.push(Inhibition { sources, scope: Scope::SameHost, targets });
    }
    rules.retain(|rule| !rule.sources.is_empty() && !rule.targets.is_empty());
    rules
}

/// An unreachable host explains the alerts that the loss of one member causes.
fn unreachable_host_rules(members: &[Alert], readings: &[ReadingAlert]) -> Vec<Inhibition> {
    let of_members = members.iter().map(|alert| (&alert.fired_by_loss_of, alert.name()));
    let of_readings = readings.iter().map(|alert| (&alert.members, alert.name()));
    let mut by_hosts: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    for (hosts, name) in of_members.chain(of_readings).filter(|(hosts, _)| !hosts.is_empty()) {
        by_hosts.entry(hosts).or_default().insert(name);
    }
    let rule = |(hosts, targets): (&Vec<HostName>, _)| Inhibition {
        sources: [HOST_UNREACHABLE_ALERT.to_owned()].into(),
        scope: Scope::Hosts(hosts.clone()),
        targets,
    };
    by_hosts.into_iter().map(rule).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SERVICES: &str = "  services:
    - { name: shop, role: control, run: { unit: a, env: { DB: '{{ database.platform.url }}' } }, health: { command: [/a] } }
    - { name: plain, role: control, run: { unit: b }, health: { command: [/b] } }
";

    /// The alerts that no other inhibits. Each is `NAME` or `NAME:HOST`, without the `Quorate` prefix.
    fn remaining(alerts: &str) -> String {
        let file = format!("{}{SERVICES}", include_str!("../../../examples/replication.yaml"));
        let rules = inhibitions(&model::parse(&file).unwrap());
        let parse = |alert: &'_ str| {
            let (name, host) = alert.split_once(':').unwrap_or((alert, ""));
            (format!("Quorate{name}"), host.to_owned())
        };
        let mut firing = Firing::new();
        for (name, host) in alerts.split_whitespace().map(parse) {
            firing.entry(name).or_default().insert(host);
        }
        let is_cause = |alert: &&str| {
            let (name, host) = parse(alert);
            inhibitor(&rules, &name, &[&host], &firing).is_none()
        };
        alerts.split_whitespace().filter(is_cause).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_cause_inhibits_its_symptoms_but_not_a_second_failure() {
        let one_host = "HostUnreachable:node1 EtcdNoMargin ReplicationNoMargin ReplicationUnwatched GatewayReduced";
        for (alerts, expected) in [
            (one_host.to_owned(), "HostUnreachable:node1"),
            (
                format!("{one_host} Service_shop_NoMargin Service_plain_NoMargin"),
                "HostUnreachable:node1 Service_plain_NoMargin",
            ),
            (format!("{one_host} GatewayNoMargin"), "HostUnreachable:node1 GatewayNoMargin"),
            (
                format!("{one_host} EtcdLost ReplicationLost ReplicationNoPrimary GatewayNoMargin VipUnreached"),
                "HostUnreachable:node1 EtcdLost ReplicationLost",
            ),
            ("HostUnreachable:worker EtcdNoMargin".to_owned(), "HostUnreachable:worker EtcdNoMargin"),
            (
                "EtcdDiskFull:node1 EtcdDiskFilling:node1 EtcdDiskFilling:node2".to_owned(),
                "EtcdDiskFull:node1 EtcdDiskFilling:node2",
            ),
        ] {
            assert_eq!(remaining(&alerts), expected);
        }
    }
}
