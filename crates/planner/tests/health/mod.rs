//! Health, failure tolerance and the guard's decisions, derived from probe results.

mod backups;
mod capabilities;
mod endpoints;
mod failsafe;
mod impaired;
mod instances;
mod links;
mod login;
mod outages;
mod parts;
mod pause;
mod placement;
mod reboots;
mod restarts;
mod storage;

use std::collections::BTreeMap;

use crate::common::{cluster, healthy_reports};
use model::{Cluster, HostName, Preset};
use planner::guard::{check_maintenance_reliance, guard, hosts_to_probe, inconclusive_probes};
use planner::health::{ClusterReports, Health, State, health};
use wire::{Note, ProbeReport};

type Reports = BTreeMap<HostName, Vec<ProbeReport>>;

/// A cluster and its probe results.
struct Probed {
    cluster: Cluster,
    reports: Reports,
    absent: BTreeMap<HostName, Note>,
}

impl Probed {
    fn healthy(preset: Preset) -> Self {
        let cluster = cluster(preset);
        let reports = healthy_reports(&cluster);
        Self { cluster, reports, absent: BTreeMap::new() }
    }

    fn without(mut self, host: &str) -> Self {
        self.reports.remove(&HostName::from(host));
        self.absent.insert(host.into(), Note::new("ssh-timeout"));
        self
    }

    /// Fails a component's probes on a host.
    fn failing(mut self, component: &str, host: &str) -> Self {
        let reports = self.reports.get_mut(&HostName::from(host)).unwrap();
        for report in reports.iter_mut().filter(|r| r.component == component) {
            report.ok = false;
            report.note = Some(Note::new("broken"));
        }
        self
    }

    /// Sets the holders of an endpoint's address.
    fn with_holders(mut self, endpoint: &str, holders: &[&str]) -> Self {
        for (host, reports) in &mut self.reports {
            for report in reports.iter_mut().filter(|r| r.name == format!("holds-{endpoint}")) {
                let holds = if holders.contains(&host.as_str()) { "yes" } else { "no" };
                report.readings.insert("holds".to_owned(), holds.to_owned());
            }
        }
        self
    }

    /// Fails the probes of an endpoint's address on all hosts except those in `except`.
    fn unresponsive(mut self, endpoint: &str, except: &[&str]) -> Self {
        for (host, reports) in &mut self.reports {
            for report in reports.iter_mut().filter(|r| r.name.starts_with(&format!("reach-{endpoint}-"))) {
                report.ok = except.contains(&host.as_str());
            }
        }
        self
    }

    fn with_note(mut self, component: &str, host: &str, code: &str) -> Self {
        let reports = self.reports.get_mut(&HostName::from(host)).unwrap();
        reports.iter_mut().find(|r| r.component == component).unwrap().note = Some(Note::new(code));
        self
    }

    fn cluster_reports(&self) -> ClusterReports<'_> {
        ClusterReports { cluster: &self.cluster, reports: &self.reports, absent: &self.absent, overlap: None }
    }

    fn health(&self) -> Health {
        health(self.cluster_reports())
    }

    /// One line: the cluster's state, then each capability with its state, current/full tolerance and notes.
    fn summary(&self) -> String {
        let health = self.health();
        let capability = |c: &planner::health::CapabilityHealth| {
            let margin = c.margin.map_or("-".to_owned(), |m| m.to_string());
            let full = c.full_margin.map_or("-".to_owned(), |m| m.to_string());
            let notes: String = c.notes.iter().map(|n| format!(" {n}")).collect();
            format!("{} {:?} {margin}/{full}{notes}", c.capability.id(), c.state)
        };
        let all: Vec<_> = health.capabilities.iter().map(capability).collect();
        format!("{:?}: {}", health.state, all.join("; "))
    }

    fn guard(&self, component: &str, host: &str) -> String {
        guard(self.cluster_reports(), component, &host.into())
            .map_or_else(|note| note.to_string(), |()| "go on".to_owned())
    }
}

fn state_of(health: &Health, capability: &str) -> (State, String) {
    let found = health.capabilities.iter().find(|c| c.capability.id() == capability).unwrap();
    (found.state, found.notes.iter().map(|n| n.code.as_str()).collect::<Vec<_>>().join(" "))
}
