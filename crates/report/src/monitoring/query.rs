//! PromQL fragments that several panels share, and the cluster's metrics according to its component definitions.

use std::collections::BTreeMap;

use model::{Cluster, HostName};
use survival::alerts::{Alert, ReadingAlert, alerts, reading_alerts};
use wire::ProbeKind;

use super::scrape::job;

/// The value of a series that should exist and does not. The agents export no negative values.
pub(super) const MISSING: i64 = -1;

/// The component under which every agent reports that it responds.
const AGENT: &str = "agent";

/// For each component, the hosts that run a given kind of probe.
pub(super) type ProbedHosts = BTreeMap<String, Vec<HostName>>;

pub(super) struct Queries<'c> {
    pub cluster: &'c Cluster,
    /// The alerts on the number of working members.
    pub member_alerts: Vec<Alert>,
    metric_alerts: Vec<ReadingAlert>,
    agent_probes: Vec<(&'c HostName, wire::Probe)>,
}

impl<'c> Queries<'c> {
    pub fn new(cluster: &'c Cluster) -> Self {
        let mut agent_probes = Vec::new();
        for component in components::all() {
            for host in component.hosts(cluster) {
                let probes = component.monitoring().agent_probes(cluster, host);
                agent_probes.extend(probes.into_iter().map(|(_, probe)| (&host.name, probe)));
            }
        }
        Self { cluster, member_alerts: alerts(cluster), metric_alerts: reading_alerts(cluster), agent_probes }
    }

    pub fn probed_hosts(&self, wanted: impl Fn(&ProbeKind) -> bool) -> ProbedHosts {
        let mut placement = ProbedHosts::new();
        for (host, probe) in self.agent_probes.iter().filter(|(_, probe)| wanted(&probe.kind)) {
            let hosts = placement.entry(probe.component.clone()).or_default();
            if !hosts.contains(*host) {
                hosts.push((*host).clone());
            }
        }
        placement
    }

    /// The threshold of the first alert on this metric: the last token of its expression.
    pub fn alert_threshold(&self, metric: &str) -> Option<f64> {
        let mut expressions = self.metric_alerts.iter().map(|alert| &alert.rule.expression);
        expressions.find(|expression| expression.contains(metric))?.rsplit(' ').next()?.parse().ok()
    }

    /// The hosts on which the alerts count this component.
    pub fn members(&self, component: &str) -> &[HostName] {
        let alert = self.member_alerts.iter().find(|alert| alert.component == component);
        alert.map(|alert| alert.hosts.as_slice()).unwrap_or_default()
    }

    /// For every scraped host: 1 if its agent responds, otherwise 0.
    pub fn up(&self) -> String {
        format!("max by (host) (up{{job=\"{}\"}})", job(self.cluster))
    }

    /// Adds [`MISSING`] for each of the hosts that has no series in the expression.
    pub fn or_missing(&self, expression: &str, hosts: &[HostName]) -> String {
        let up = format!("up{{job=\"{}\",{}}}", job(self.cluster), host_matcher(hosts));
        format!("({expression}) or on (host) (0 * max by (host) ({up}) + {MISSING})")
    }

    /// Restricts the expression to the times at which Prometheus scraped the cluster. Nothing is known about other
    /// times.
    pub fn while_scraped(&self, expression: &str) -> String {
        format!("({expression}) and on () up{{job=\"{}\"}}", job(self.cluster))
    }

    /// One series for each of the hosts on which a component works. Like `status`, this assumes that a component
    /// without probes works while its host responds.
    pub fn working(&self, component: &str, hosts: &[HostName]) -> String {
        // Network links are probed, but no alert counts them.
        let links =
            self.probed_hosts(|kind| matches!(kind, ProbeKind::Link { .. })).remove(component).unwrap_or_default();
        let members = [self.members(component), &links].concat();
        let (probed, unprobed): (Vec<_>, Vec<_>) = hosts.iter().cloned().partition(|host| members.contains(host));
        let passes = |component: &str, hosts: &[HostName]| {
            format!("min by (host) (quorate_probe_ok{{component=\"{component}\",{}}}) == 1", host_matcher(hosts))
        };
        let mut terms = Vec::new();
        if !probed.is_empty() {
            terms.push(passes(component, &probed) + &self.unless_not_installed(component));
        }
        if !unprobed.is_empty() {
            terms.push(passes(AGENT, &unprobed));
        }
        format!("({})", terms.join(" or "))
    }

    /// Excludes the hosts where an externally installed server is missing, once any host has it. This is needed because
    /// a host's probe passes until the server is installed there.
    fn unless_not_installed(&self, component: &str) -> String {
        let may_await_install =
            |kind: &ProbeKind| matches!(kind, ProbeKind::Expected { .. } | ProbeKind::Service { .. });
        if !self.agent_probes.iter().any(|(_, probe)| probe.component == component && may_await_install(&probe.kind)) {
            return String::new();
        }
        let [not_installed, all] =
            ["awaited", "ok"].map(|name| format!("quorate_probe_{name}{{component=\"{component}\"}}"));
        format!(" unless on (host) ({not_installed} and on (name) ({all} unless {not_installed}))")
    }
}

/// Host names are DNS labels, so they contain no regex metacharacters.
fn host_matcher(hosts: &[HostName]) -> String {
    format!("host=~\"{}\"", hosts.iter().map(HostName::as_str).collect::<Vec<_>>().join("|"))
}

/// The number of series: zero, not an empty result, if there are none.
pub(super) fn count(expression: &str) -> String {
    format!("(count({expression}) or vector(0))")
}
