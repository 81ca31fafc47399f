//! The fencing daemon at each GlusterFS brick. It blocks hosts that may still run a singleton service without its
//! lease.

use failover::singleton::Key;
use minijinja::context;
use model::{Cluster, Host, HostName};
use wire::host_move::HostMove;
use wire::query::{self, Query};
use wire::singleton::{FENCE_CONFIG, FENCE_UNIT, FENCED};
use wire::storage::BRICK_UNIT;
use wire::{FactQuery, Note, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use super::config;
use crate::component::*;
use crate::etcd::relocation::rename_in_keys;
use crate::shared::ids::{self, FENCE as ID};
use crate::shared::{packages, placement, plain_file, render};

pub struct Fence;
declare_component!(Fence, DESCRIPTOR, [Membership, Monitoring]);

fn nft_query() -> Query<bool> {
    query::exists("/usr/sbin/nft")
}

fn probe(name: &str, kind: ProbeKind) -> Vec<Probe> {
    vec![Probe { component: ID.to_owned(), name: name.to_owned(), kind }]
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[packages::NFTABLES],
    order: Order { after: &[ids::AGENT], after_everywhere: &[ids::ETCD], needs_bundle: true, ..Order::ANY },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Fence {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        if config::has_singletons(cluster) { placement::brick_hosts(cluster) } else { vec![] }
    }

    fn queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![nft_query().into()]
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let unit = render(include_str!("fence.service.j2"), context! { program => wire::PROGRAM, brick => BRICK_UNIT });
        // A reload restarts the daemon, and the kernel keeps its rules meanwhile.
        let reload = vec![UnitTrigger { unit: FENCE_UNIT.to_owned(), effect: UnitEffect::Reload }];
        let package = (at.fact(&nft_query()) != Some(&true)).then(|| Resource::package(packages::NFTABLES.name));
        let own = [
            plain_file(FENCE_CONFIG, config::configuration(at), vec![]),
            plain_file(&format!("/etc/systemd/system/{FENCE_UNIT}"), unit, reload),
            Resource::Unit { name: FENCE_UNIT.to_owned(), enabled: true, active: true },
        ];
        package.into_iter().chain(own).collect()
    }
}

impl Membership for Fence {
    fn plan(&self, _view: ClusterFacts<'_>) -> MembershipPlan {
        MembershipPlan::default()
    }

    /// Renames hosts in the etcd keys. Only a host itself removes its `Key::Running`. If that key kept a former name,
    /// the bricks would block the host's address permanently.
    fn relocation(&self, view: ClusterFacts<'_>, moves: &[HostMove]) -> Result<Relocation, Note> {
        let singletons = view.cluster.services.iter().filter(|service| service.is_singleton());
        let prefixes: Vec<_> = singletons
            .flat_map(|service| [Key::Running(""), Key::Fenced("")].map(|key| key.path(&service.name)))
            .collect();
        Ok(Relocation { update: rename_in_keys(view, moves, &prefixes, &[]), ..Relocation::default() })
    }
}

impl Monitoring for Fence {
    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        probe("follows", ProbeKind::Fence)
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // The unit starts only if the kernel accepts its rules. An etcd outage must not fail this step.
        probe("runs", ProbeKind::Unit { unit: FENCE_UNIT.to_owned() })
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let expression = format!("quorate_probe_ok{{component=\"{ID}\"}} == 0");
        let down = AlertRule::warning("down", 60, expression);
        self.hosts(cluster).first().map(|_| down).into_iter().collect()
    }

    fn cross_host_faults(&self, _cluster: &Cluster, reports: &Reports) -> Vec<(HostName, Note)> {
        let readings = reports.values().flatten().filter_map(|report| report.readings.get(FENCED));
        let mut fenced: Vec<_> =
            readings.flat_map(|all| all.split(' ')).filter_map(|entry| entry.split_once('/')).collect();
        fenced.sort_unstable();
        fenced.dedup();
        let note =
            |(service, host): (&str, &str)| (HostName::from(host), Note::new("fence-refuses").with("service", service));
        // Fencing an unreachable host is expected.
        fenced.into_iter().map(note).filter(|(host, _)| reports.contains_key(host)).collect()
    }
}
