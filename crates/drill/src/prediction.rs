//! Predicts the effects of a fault. Once the prediction is saved, the drill uses only that, and does not evaluate the
//! rules again.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use components::{AffectedAddress, Capability, Losses, Rule};
use model::{Cluster, DatabaseMode, Host, HostName, Role, Service};
use serde::{Deserialize, Serialize};
use survival::{Loss, LossSet};

use crate::trial::{ALWAYS_EXERCISED, Trial};

/// The prediction for one trial.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Prediction {
    pub trial: Trial,
    pub capabilities: Vec<CapabilityPrediction>,
    pub holders: Holders,
    #[serde(default)]
    pub reads: Reads,
    /// Capabilities with an undetermined outcome that must serve if no degraded member has an active role.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub serve_if_standby: Vec<Capability>,
}

/// The expected state of a capability during the fault, after failovers have finished.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CapabilityPrediction {
    pub capability: Capability,
    pub expected: Expected,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Expected {
    Serves,
    Lost,
    /// Lost only if one of the addresses is on one of the listed hosts when the fault is injected.
    LostIfHeld(Vec<AffectedAddress>),
    /// Either outcome is valid. It depends on the hosts' roles at that time, which the rules do not determine.
    Open,
}

pub type AddressHolders = BTreeMap<IpAddr, BTreeSet<HostName>>;

impl Expected {
    /// Whether the capability should serve, given the address holders at the time of the fault. `None` if either
    /// outcome is valid.
    pub fn serves(&self, holding: &AddressHolders) -> Option<bool> {
        match self {
            Self::Serves => Some(true),
            Self::Lost => Some(false),
            Self::LostIfHeld(held) => Some(!held.iter().any(|h| {
                holding.get(&h.address).is_some_and(|holders| h.by.iter().any(|host| holders.contains(host)))
            })),
            Self::Open => None,
        }
    }
}

/// How many hosts may hold a virtual IP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Holders {
    /// One at a time, and none while the address moves.
    One,
    /// Two while one receives no VRRP advertisements from the other, and for `within_ms` afterwards.
    TwoUntilHeard { within_ms: u64 },
}

/// Whether every read sees all previously acknowledged writes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Reads {
    #[default]
    Current,
    /// Stale reads are allowed: they are reported, but do not fail the trial.
    MayBeLate,
}

/// How long a returning host may take to detect its peer. Advertisements are sent five times a second
/// (keepalived.conf); the rest is headroom for a host that is busy recovering.
const PEER_DETECTION_MS: u64 = 3000;

impl Prediction {
    /// Evaluates the cluster's `rules` for a trial. They are a parameter so that tests can check that wrong rules are
    /// caught.
    pub fn new(cluster: &Cluster, rules: &[(Capability, Rule)], trial: Trial) -> Self {
        let probed_service = crate::workload::service(cluster).map(|(service, _)| service);
        let mounted = crate::workload::storage(cluster);
        let has_storage_client = |c: &Capability| *c == Capability::Storage && !mounted.is_empty();
        let has_bootstrap_client =
            |c: &Capability| *c == Capability::Artifacts && crate::workload::bootstrap(cluster).is_some();
        let workers = crate::workload::workers(cluster);
        let has_pod_client = |c: &Capability| *c == Capability::Workloads && !workers.is_empty();
        let capabilities = rules
            .iter()
            .filter(|(c, _)| {
                ALWAYS_EXERCISED.contains(c)
                    || has_storage_client(c)
                    || has_bootstrap_client(c)
                    || has_pod_client(c)
                    || *c == Capability::Platform
                    || (*c == Capability::Control && crate::workload::kubernetes_api_address(cluster).is_some())
                    || probed_service.is_some_and(|service| service.capability == *c)
            })
            .map(|(capability, rule)| CapabilityPrediction {
                capability: *capability,
                expected: adjust_for_services(
                    cluster,
                    *capability,
                    probed_service,
                    &trial,
                    match expected_by_rule(cluster, *capability, rule, &trial) {
                        by_rules if has_storage_client(capability) => {
                            adjust_for_storage(cluster, &mounted, &trial, by_rules)
                        }
                        by_rules if has_pod_client(capability) => {
                            adjust_for_pods(cluster, &workers, rule, &trial, by_rules)
                        }
                        by_rules if *capability == Capability::Platform => {
                            adjust_for_platform(cluster, &trial, by_rules)
                        }
                        by_rules => by_rules,
                    },
                ),
            })
            .collect();
        let holders = if trial.may_duplicate_vip() {
            Holders::TwoUntilHeard { within_ms: PEER_DETECTION_MS }
        } else {
            Holders::One
        };
        let may_be_stale = trial
            .resuming_with_stale_state()
            .any(|(host, unit)| components::may_serve_stale_reads(cluster, host, unit));
        let reads = if may_be_stale { Reads::MayBeLate } else { Reads::Current };
        let prediction = Self { trial, capabilities, holders, reads, serve_if_standby: vec![] };
        if prediction.trial.is_partial() { prediction.adjust_for_partial_fault(cluster, rules) } else { prediction }
    }

    /// The rules count a partial loss as a complete one. But a degraded member may still serve, and keeps an active
    /// role while it makes progress.
    fn adjust_for_partial_fault(mut self, cluster: &Cluster, rules: &[(Capability, Rule)]) -> Self {
        let lost = LossSet::new(cluster, &self.trial.losses);
        for CapabilityPrediction { capability, expected } in &mut self.capabilities {
            let mut leaves = rules
                .iter()
                .filter(|(rule_capability, _)| rule_capability == capability)
                .flat_map(|(_, rule)| rule.leaves());
            if *expected != Expected::Serves {
                *expected = Expected::Open;
            } else if self.trial.degrades_member() && leaves.any(|(component, host)| !lost.is_up(component, host)) {
                *expected = Expected::Open;
                self.serve_if_standby.push(*capability);
            }
        }
        self
    }

    /// Narrows the prediction by the hosts' active roles just before the fault.
    pub fn narrow(&mut self, cluster: &Cluster, has_role: impl Fn(&HostName, &str) -> bool) {
        let is_standby = |loss: &Loss| {
            let Loss::Component { component, host } = loss else { return false };
            let rules = components::by_leaf(component).map_or(vec![], |it| it.failure_model().rules(cluster));
            let is_database = rules.iter().any(|(capability, _)| *capability == Capability::Database);
            !has_role(host, if is_database { "writer" } else { component })
        };
        // A second fault could move a role to the degraded member.
        if matches!((&self.trial.faults[..], &self.trial.losses[..]), ([_], [loss]) if is_standby(loss)) {
            for prediction in self.capabilities.iter_mut().filter(|it| self.serve_if_standby.contains(&it.capability)) {
                prediction.expected = Expected::Serves;
            }
        }
    }

    /// The services that the trial takes down, including those for which the drill has no client.
    pub fn lost_services(&self, cluster: &Cluster) -> Vec<String> {
        let lost = LossSet::new(cluster, &self.trial.losses);
        let scopes = components::scopes(cluster).into_iter();
        let down = scopes.filter(|scope| !scope.rule.holds(Losses::AtOnce, &|c, h| lost.is_up(c, h)));
        down.filter_map(|scope| scope.subject.service).collect()
    }

    /// Whether a capability may be lost. Such a trial needs the operator's consent.
    pub fn expects_loss(&self) -> bool {
        self.capabilities.iter().any(|p| p.expected != Expected::Serves)
    }
}

/// A capability that services provide is measured through the health page of one of them. The page is lost with that
/// service's servers. Whether it also depends on the database or another service is unknown.
fn adjust_for_services(
    cluster: &Cluster,
    capability: Capability,
    probed_service: Option<&Service>,
    trial: &Trial,
    by_rules: Expected,
) -> Expected {
    if !cluster.services.iter().any(|service| service.capability == capability && service.health.is_some()) {
        return by_rules;
    }
    let lost = LossSet::new(cluster, &trial.losses);
    let is_down = |service: &Service| {
        let leaf = components::service_leaf(&service.name);
        service.capability == capability && !service.hosts().iter().any(|host| lost.is_up(&leaf, host))
    };
    match by_rules {
        _ if probed_service.is_some_and(is_down) => Expected::Lost,
        // A host that receives nothing may keep an address on the route to the service.
        Expected::Serves if trial.inbound_blocked().next().is_none() && trial.partition.is_none() => Expected::Serves,
        _ => Expected::Open,
    }
}

/// The storage's clients are the hosts, on both sides of a partition, and their agents report for them.
fn adjust_for_storage(cluster: &Cluster, mounted: &[&Host], trial: &Trial, by_rules: Expected) -> Expected {
    let lost = LossSet::new(cluster, &trial.losses);
    let can_report =
        |host: &&Host| ["agent", components::MOUNT].iter().all(|component| lost.is_up(component, &host.name));
    match by_rules {
        Expected::Lost if trial.partition.is_some() => Expected::Open,
        Expected::Serves if !mounted.iter().any(can_report) => Expected::Open,
        by_rules => by_rules,
    }
}

/// The rule requires a kubelet, but pods keep running without one until Kubernetes notices. Only a host failure is
/// certain to stop them. In a large cluster, only some workers have a pod.
fn adjust_for_pods(cluster: &Cluster, workers: &[&Host], rule: &Rule, trial: &Trial, by_rules: Expected) -> Expected {
    let hosts: Vec<_> = trial.losses.iter().filter(|loss| !matches!(loss, Loss::Component { .. })).cloned().collect();
    let (lost, lost_hosts) = (LossSet::new(cluster, &trial.losses), LossSet::new(cluster, &hosts));
    let has_pod = |host: &HostName| workers.iter().any(|worker| worker.name == *host);
    match by_rules {
        Expected::Lost if rule.holds(Losses::AtOnce, &|c, h| lost_hosts.is_up(c, h)) => Expected::Open,
        Expected::Serves if !rule.holds(Losses::AtOnce, &|c, h| has_pod(h) && lost.is_up(c, h)) => Expected::Open,
        by_rules => by_rules,
    }
}

/// Running pods may serve logins without their dependencies, so the platform is certain to be lost only if all worker
/// hosts fail. A single-replica service that logins need may run on any worker.
fn adjust_for_platform(cluster: &Cluster, trial: &Trial, by_rules: Expected) -> Expected {
    let hosts: Vec<_> = trial.losses.iter().filter(|loss| !matches!(loss, Loss::Component { .. })).cloned().collect();
    let (lost, lost_hosts) = (LossSet::new(cluster, &trial.losses), LossSet::new(cluster, &hosts));
    let workers = cluster.workers();
    let survives = |lost: &LossSet<'_>, host: &Host| lost.is_up(components::KUBELET, &host.name);
    let has_single_parts = components::release::definition_of(cluster)
        .is_some_and(|(it, version)| it.single_parts(cluster).iter().any(|part| it.login_needs(part, Some(version))));
    let may_lose_part = has_single_parts && !workers.iter().all(|host| survives(&lost, host));
    // A host that receives nothing may keep the endpoint's address.
    let may_keep_vip = trial.inbound_blocked().next().is_some();
    match by_rules {
        Expected::Lost if !workers.iter().any(|host| survives(&lost_hosts, host)) => Expected::Lost,
        Expected::Serves if !may_lose_part && !may_keep_vip => Expected::Serves,
        _ => Expected::Open,
    }
}

fn expected_by_rule(cluster: &Cluster, capability: Capability, rule: &Rule, trial: &Trial) -> Expected {
    let lost = LossSet::new(cluster, &trial.losses);
    // The faults are simultaneous.
    let holds_with = |losses, lost: &LossSet<'_>| rule.holds(losses, &|c, h| lost.is_up(c, h));
    let holds = |lost: &LossSet<'_>| holds_with(Losses::AtOnce, lost);
    if !holds(&lost) {
        let in_failsafe = capability == Capability::Database && may_serve_without_etcd(cluster, rule, &lost);
        return if in_failsafe || holds_with(Losses::AtOnceAtBest, &lost) { Expected::Open } else { Expected::Lost };
    }
    if may_not_rejoin(rule, trial, &lost) {
        return Expected::Open;
    }
    // A host in neither group reaches both. If either group could form a quorum with it, the previous leader's group
    // continues. If that is the near group, the clients lose the capability.
    if let Some(partition) = &trial.partition {
        let near = hosts_except(cluster, &partition.far);
        let could_lead = rule.leader_candidates().iter().any(|host| partition.near.contains(host));
        if near.len() > partition.near.len() && could_lead && holds(&LossSet::from_partition_side(cluster, &near)) {
            return Expected::Open;
        }
    }
    let captured: Vec<AffectedAddress> = trial
        .inbound_blocked()
        .flat_map(|host| components::held_with_inbound_blocked(cluster, host))
        .filter(|(c, _)| *c == capability)
        .map(|(_, held)| held)
        .collect();
    if captured.is_empty() {
        return Expected::Serves;
    }
    // With a second simultaneous fault, the holder before the faults does not predict the holder after them.
    let has_second_fault = trial.faults.len() > 1 || trial.partition.is_some();
    if has_second_fault { Expected::Open } else { Expected::LostIfHeld(captured) }
}

/// A database server that has crashed counts again only once the rest of its group has admitted it. If the group has
/// lost another member at the same time, it may be unable to.
fn may_not_rejoin(rule: &Rule, trial: &Trial, lost: &LossSet<'_>) -> bool {
    let group = rule.leader_group();
    let has_crashed = |c: &str, h: &HostName| group.contains(&(c, h)) && trial.crashes(c, h);
    group.iter().any(|(c, h)| !lost.is_up(c, h))
        && !rule.holds(Losses::AtOnce, &|c, h| lost.is_up(c, h) && !has_crashed(c, h))
}

/// The rules do not count on failsafe mode, in which a primary keeps serving while all database agents confirm it.
fn may_serve_without_etcd(cluster: &Cluster, rule: &Rule, lost: &LossSet<'_>) -> bool {
    cluster.database.as_ref().is_some_and(|database| matches!(database.mode, DatabaseMode::Replication(_)))
        && cluster.with_role(Role::Database).iter().all(|host| lost.is_up(components::AGENT, &host.name))
        && rule.holds(Losses::AtOnceAtBest, &|c, h| c == components::ETCD || lost.is_up(c, h))
}

fn hosts_except(cluster: &Cluster, hosts: &[HostName]) -> BTreeSet<HostName> {
    cluster.hosts.iter().map(|h| &h.name).filter(|h| !hosts.contains(h)).cloned().collect()
}
