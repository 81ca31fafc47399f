//! Probes, health checks, metrics and alert rules.

use std::collections::BTreeMap;

use model::{Cluster, Host, HostName};
use wire::reachability::ElectionGroup;
use wire::{Note, Probe, ProbeReport};

use super::{NetworkCheck, ReportByHost, markers};

/// How a running component is observed.
pub trait Monitoring: markers::Monitoring {
    /// Functional checks of the component on a host, for `status`, verification and the guard.
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe>;

    /// Probes that must pass before a step that starts or changes the component is complete. Override this if
    /// [`Self::probes`] also depend on other components.
    fn readiness_probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        self.probes(cluster, host)
    }

    /// Probes that the host's agent repeats for metrics and alerts, each with the health check that it feeds. They run
    /// unprivileged; on Kubernetes nodes, [`wire::ProbeKind::Delegated`] runs one as root every 30 s.
    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        let probes = if self.has_member_alerts(cluster, host) { self.probes(cluster, host) } else { vec![] };
        probes.into_iter().map(|probe| (None, probe)).collect()
    }

    /// Slow probes that only `status` runs, on any one host, each with the name of its line in the output. A failed
    /// report is inconclusive; a note on a successful report describes a fault.
    fn status_probes(&self, cluster: &Cluster) -> Vec<(&'static str, Probe)> {
        vec![]
    }

    /// A check of the traffic between the component's hosts that only `status` runs, on all of them in parallel.
    fn survey(&self, cluster: &Cluster) -> Option<NetworkCheck> {
        None
    }

    /// Information that is not a fault, from the reports of one of [`Self::status_probes`] or of [`Self::survey`].
    fn status_remark(&self, reports: &ReportByHost) -> Option<Note> {
        None
    }

    /// Whether the alerts on the number of healthy members include this member. False if its probes need root, for
    /// example.
    fn has_member_alerts(&self, cluster: &Cluster, host: &Host) -> bool {
        true
    }

    /// Alerts on metrics, in addition to those on the number of healthy members.
    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        vec![]
    }

    /// Faults that only a comparison of hosts shows, such as split-brain. Each is attributed to one host, and has the
    /// argument `part` if the component has several.
    fn cross_host_faults(&self, cluster: &Cluster, reports: &Reports) -> Vec<(HostName, Note)> {
        vec![]
    }

    /// Information for `status` that is not a fault.
    fn remarks(&self, cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        vec![]
    }

    /// Probes that `plan` runs, for faults that no step repairs.
    fn plan_probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        vec![]
    }

    /// The warning of `plan`, from the reports of all components' [`Self::plan_probes`].
    fn plan_warning(&self, reports: &Reports) -> Option<Note> {
        None
    }

    /// Groups in which one host is active, such as the holder of a virtual IP, with the addresses for probing each
    /// candidate. A reachable candidate is preferred to an unreachable one.
    fn elections(&self, cluster: &Cluster) -> Vec<ElectionGroup> {
        vec![]
    }
}

impl Monitoring for markers::Defaults {
    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![]
    }
}

/// The probe results of all reachable hosts.
pub type Reports = BTreeMap<HostName, Vec<ProbeReport>>;

/// The name of a health check that the agent answers for HAProxy and keepalived. The agent calls it a verdict.
pub type HealthCheck = &'static str;

/// A probe reading that the agent exports as a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Metric {
    /// Such as `quorate_backup_age_seconds`; the component's identifier is a label.
    pub name: &'static str,
    pub help: &'static str,
    /// Its name in [`ProbeReport::readings`].
    pub reading: &'static str,
}

/// A gauge or counter that the agent computes itself for a component, such as the number of elections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gauge {
    pub name: &'static str,
    pub help: &'static str,
    /// The Prometheus metric type.
    pub kind: &'static str,
}

impl Gauge {
    pub const fn new(name: &'static str, help: &'static str) -> Self {
        Self { name, help, kind: "gauge" }
    }

    /// A metric that only increases.
    pub const fn counter(name: &'static str, help: &'static str) -> Self {
        Self { name, help, kind: "counter" }
    }
}

/// An alert on a condition that the number of healthy members does not show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlertRule {
    /// Unique in its component, such as `receive-queue`. Its message is `watch-<component>-<name>`.
    pub name: &'static str,
    /// The condition, in PromQL over the agents' metrics.
    pub expression: String,
    /// How long the condition must hold.
    pub hold_s: u64,
    pub impact: AlertImpact,
}

/// What the condition of an alert means for the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AlertImpact {
    /// `status` prints a remark, and still reports a healthy cluster.
    Advisory,
    Warning,
    /// A member or its data is already lost, although others may still serve.
    Critical,
    /// Clients are not served.
    Outage,
}

impl AlertRule {
    pub fn advisory(name: &'static str, hold_s: u64, expression: impl Into<String>) -> Self {
        Self { impact: AlertImpact::Advisory, ..Self::warning(name, hold_s, expression) }
    }

    pub fn warning(name: &'static str, hold_s: u64, expression: impl Into<String>) -> Self {
        Self { name, expression: expression.into(), hold_s, impact: AlertImpact::Warning }
    }

    pub fn critical(name: &'static str, hold_s: u64, expression: impl Into<String>) -> Self {
        Self { impact: AlertImpact::Critical, ..Self::warning(name, hold_s, expression) }
    }

    pub fn outage(name: &'static str, hold_s: u64, expression: impl Into<String>) -> Self {
        Self { impact: AlertImpact::Outage, ..Self::warning(name, hold_s, expression) }
    }

    /// Whether Prometheus and the console rate it critical.
    pub fn is_critical(&self) -> bool {
        self.impact >= AlertImpact::Critical
    }
}
