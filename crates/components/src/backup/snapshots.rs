//! Snapshots of etcd, taken by control plane nodes that do not back up a database and stored in the backup target.

use model::{Cluster, Host};
use wire::{FactQuery, Probe, ProbeKind, Resource};

use super::jobs::{self, Job, cluster_backup_dir, target_config, timer_interval, timer_probe, without_timers};
use super::placement::{local_backup_dir, snapshot_hosts};
use crate::component::*;
use crate::shared::ids::{self, KUBE_SNAPSHOTS as ID};

pub struct Snapshots;
declare_component!(Snapshots, DESCRIPTOR, [Monitoring]);

/// How often a node checks whether it should take the next snapshot.
const CHECK_INTERVAL_MINUTES: u32 = 5;
const JOB: Job =
    Job { unit: "quorate-snapshots", subcommand: "snapshots", description: "a snapshot of etcd", timeout: "1h" };

const DESCRIPTOR: Descriptor = Descriptor {
    order: Order {
        after: &[ids::NAMES, ids::IDENTITY, ids::AGENT],
        // The first snapshot should contain the complete cluster, including its add-ons.
        after_everywhere: &[ids::KUBE_ADDONS],
        needs_bundle: true,
        ..Order::ANY
    },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Snapshots {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        snapshot_hosts(cluster)
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        jobs::queries(cluster, host)
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let used_dirs: Vec<_> = local_backup_dir(at.cluster, at.host).into_iter().collect();
        // Take the first snapshot immediately.
        let schedule = format!("OnActiveSec=0\n{}", timer_interval(CHECK_INTERVAL_MINUTES));
        target_config(at).into_iter().chain(JOB.unit_files(&schedule, &used_dirs)).chain([JOB.timer()]).collect()
    }
}

impl Monitoring for Snapshots {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let kind = ProbeKind::Snapshots { directory: cluster_backup_dir(cluster) };
        vec![Probe { component: ID.to_owned(), name: "fresh".to_owned(), kind }, timer_probe(ID, JOB.unit)]
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        without_timers(self.probes(cluster, host))
    }
}
