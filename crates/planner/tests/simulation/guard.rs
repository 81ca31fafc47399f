//! Runs the real guard on the simulated hosts' probe results, and counts the outages that restarts cause.

use std::collections::BTreeMap;

use model::{Cluster, HostName};
use planner::Step;
use planner::desired::DesiredPart;
use planner::guard::{guard, hosts_to_probe};
use planner::health::{ClusterReports, probes};
use wire::{Probe, ProbeReport, Resource};

use crate::simulation::database::State;
use crate::simulation::etcd::UNIT;
use crate::simulation::site::Site;

#[derive(Clone, Default)]
pub struct Guard {
    /// Allows every step, to verify that the tests would notice.
    pub off: bool,
    /// A host was lost after the guard's probe round, which the guard cannot foresee.
    pub outdated: bool,
    /// How often a restart broke etcd's quorum or stopped the last database server.
    pub outages: usize,
    /// The units that must exist for each component to work on each host.
    units: BTreeMap<(&'static str, HostName), Vec<String>>,
}

impl Guard {
    pub fn record_units(&mut self, parts: &[DesiredPart]) {
        let is_unit = |resource: &&Resource| matches!(resource, Resource::Unit { .. });
        let units = |part: &DesiredPart| part.resources.iter().filter(is_unit).map(Resource::key).collect();
        let entry = |part: &DesiredPart| ((part.component.id(), part.host.clone()), units(part));
        self.units = parts.iter().filter(|part| !part.is_cluster_wide).map(entry).collect();
    }
}

impl Site {
    pub fn guard_allows(&mut self, cluster: &Cluster, step: &Step) -> bool {
        self.guard.outdated = false;
        let disturbed = step.disrupted_components(cluster);
        let mut reports = BTreeMap::new();
        for host in hosts_to_probe(cluster, &disturbed, &step.host).into_iter().filter(|h| !self.world.machines[h].off)
        {
            let seen = probes(cluster, cluster.host(&host).unwrap()).into_iter().map(|probe| self.probe(&host, probe));
            reports.insert(host.clone(), seen.collect());
        }
        let seen = ClusterReports { cluster, reports: &reports, absent: &BTreeMap::new(), overlap: None };
        let refused = disturbed.iter().find_map(|component| guard(seen, component, &step.host).err());
        self.log.extend(refused.iter().map(|why| format!("  {} waits: {why}", step.id)));
        refused.is_none() || self.guard.off
    }

    fn probe(&self, host: &HostName, Probe { component, name, .. }: Probe) -> ProbeReport {
        let exists = |key: &String| self.world.machines[host].resources.contains_key(key);
        // Some probes belong to no component, and count in no rule.
        let ok = components::by_leaf(&component).is_none_or(|definition| match definition.data_unit() {
            Some(UNIT) => self.world.serving_cluster(host).is_some(),
            Some(_) => self.database.serves(host),
            None => self.guard.units[&(definition.id(), host.clone())].iter().all(exists),
        });
        ProbeReport { component, name, ok, note: None, readings: BTreeMap::new(), took_ms: 1 }
    }

    pub fn count_outage_of(&mut self, stop: impl FnOnce(&mut Self)) {
        let works = |site: &Self| [site.has_etcd_quorum(), !site.database.hosts_in(State::Member).is_empty()];
        let before = works(self);
        stop(self);
        let lost = before.into_iter().zip(works(self)).any(|(before, now)| before && !now);
        self.guard.outages += usize::from(lost && !self.guard.outdated);
    }
}
