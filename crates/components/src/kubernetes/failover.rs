//! How soon Kubernetes replaces the pods of a lost node. docs/design/kubernetes.md explains the time budget.

use model::Kubernetes;
use wire::Note;
use wire::kubernetes::{EVICTION_WITHHELD, FailoverTiming, UNFENCED_CLAIMS};
use wire::registry::abbreviated_list;

use super::nodes::reachable_nodes;
use crate::component::{ClusterFacts, ReportByHost};

/// The duration of a node's lease. Kubelets renew it four times per duration. The controller manager ignores the
/// duration itself, so this does not change the timing of clusters that keep Kubernetes' defaults.
pub(super) const NODE_LEASE_S: u64 = 20;
/// The minimum node monitor grace period. It exceeds the longest gap between heartbeats of a healthy node: one renewal
/// interval, plus the 12.5 s in which its balancer detects a hung API server.
const MIN_GRACE_S: u64 = 22;
/// The maximum grace period: Kubernetes' default since 1.32.
const MAX_GRACE_S: u64 = 50;
/// The time for a leader election, the start of the controllers, two node checks, and the start of the replacement pod.
const OVERHEAD_S: u64 = 33;

/// The timing that the control plane must have. Each control plane node records whether the cluster was created with fast
/// failover, so nodes that join later inherit it.
pub(super) fn timing(view: ClusterFacts<'_>, kubernetes: &Kubernetes) -> FailoverTiming {
    let fast_by_default = deployed_timings(view).all(|timing| timing.fast_by_default);
    let seconds = kubernetes.failover_s.or(fast_by_default.then_some(Kubernetes::DEFAULT_FAILOVER_S));
    FailoverTiming { seconds, fast_by_default }
}

fn deployed_timings(view: ClusterFacts<'_>) -> impl Iterator<Item = FailoverTiming> {
    reachable_nodes(view, view.cluster.control_plane_nodes())
        .filter_map(|(_, facts)| Some(facts.master.as_ref()?.failover))
}

/// Announces a timing change, which affects existing pods only in part.
pub(super) fn remark(view: ClusterFacts<'_>, wanted: FailoverTiming) -> Option<Note> {
    let seconds = wanted.seconds.map_or_else(|| "default".to_owned(), |seconds| seconds.to_string());
    let changes = deployed_timings(view).any(|timing| timing.seconds != wanted.seconds);
    changes.then(|| Note::new("plan-kubernetes-failover").with("seconds", seconds))
}

/// Lists the volumes to which a faster failover could add a second writer.
pub(super) fn unfenced_volumes_plan_note(view: ClusterFacts<'_>, wanted: FailoverTiming) -> Option<Note> {
    let api =
        reachable_nodes(view, view.cluster.control_plane_nodes()).find_map(|(_, facts)| facts.cluster.as_ref())?;
    (wanted.seconds.is_some() && !api.unfenced_claims.is_empty())
        .then(|| unfenced_claims_note(&abbreviated_list(&api.unfenced_claims)))
}

pub(super) fn unfenced_volumes_status_note(reports: &ReportByHost) -> Option<Note> {
    reports
        .values()
        .find_map(|report| report.readings.get(UNFENCED_CLAIMS))
        .map(String::as_str)
        .map(unfenced_claims_note)
}

pub(super) fn eviction_withheld_note(reports: &ReportByHost) -> Option<Note> {
    let nodes = reports.values().find_map(|report| report.readings.get(EVICTION_WITHHELD))?;
    Some(Note::new("kubernetes-eviction-withheld").with("nodes", nodes))
}

fn unfenced_claims_note(claims: &str) -> Note {
    Note::new("kubernetes-volumes-unfenced").with("claims", claims)
}

fn grace_s(seconds: u64) -> u64 {
    (MIN_GRACE_S + seconds.saturating_sub(Kubernetes::DEFAULT_FAILOVER_S) / 4).min(MAX_GRACE_S)
}

pub(super) fn api_server_flags(timing: FailoverTiming) -> Vec<(&'static str, String)> {
    let Some(seconds) = timing.seconds else { return vec![] };
    vec![
        ("default-unreachable-toleration-seconds", seconds.saturating_sub(OVERHEAD_S + grace_s(seconds)).to_string()),
        // A NotReady node is not lost: a restart of the kubelet or of containerd can cause that state for some seconds.
        ("default-not-ready-toleration-seconds", seconds.to_string()),
    ]
}

pub(super) fn controller_manager_flags(timing: FailoverTiming) -> Vec<(&'static str, String)> {
    let Some(seconds) = timing.seconds else { return vec![] };
    vec![
        ("node-monitor-grace-period", format!("{}s", grace_s(seconds))),
        ("node-monitor-period", "2s".to_owned()),
        // By default, each additional node of a failed rack would wait another 10 s. Never use 1: the limiter with which
        // Kubernetes suspends eviction reports that rate, and `SwapLimiter` keeps a limiter whose rate is unchanged. Eviction
        // would not resume after all nodes have been NotReady.
        ("node-eviction-rate", "2".to_owned()),
        // The renew deadline stays at 10 s, so a leader survives the same API outages as with the defaults.
        ("leader-elect-lease-duration", "12s".to_owned()),
        ("leader-elect-retry-period", "1s".to_owned()),
    ]
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use wire::kubernetes::{NodeFacts, NodeOperation};
    use wire::{Fact, FactQuery, Facts, Resource};

    use super::*;

    const LEGACY: FailoverTiming = FailoverTiming { seconds: None, fast_by_default: false };
    const FAST: FailoverTiming = FailoverTiming { seconds: Some(60), fast_by_default: true };

    /// The timing that is planned for the control plane nodes, and whether a change is announced.
    fn planned(failover_s: Option<u64>, deployed: [Option<FailoverTiming>; 3]) -> (Vec<FailoverTiming>, bool) {
        let mut cluster = model::parse(model::preset(model::Preset::Kubernetes)).unwrap();
        cluster.kubernetes.as_mut().unwrap().failover_s = failover_s;
        let plan = |nodes: [NodeFacts; 3]| {
            let facts = nodes.map(|node| Facts {
                answers: [(FactQuery::Kubernetes.key(), Fact::Kubernetes(Box::new(node)))].into(),
                ..Facts::default()
            });
            let facts: BTreeMap<_, _> = cluster.hosts.iter().map(|host| host.name.clone()).zip(facts).collect();
            let view = ClusterFacts { cluster: &cluster, facts: &facts, recover_with: None };
            let plan = crate::by_id("kubernetes").unwrap().membership().plan(view);
            let configs = plan.after_start.into_values().flatten().filter_map(|resource| match resource {
                Resource::Kubernetes(
                    NodeOperation::Master { master: config, .. } | NodeOperation::Join { master: config },
                ) => Some(config),
                _ => None,
            });
            (configs.collect::<Vec<_>>(), plan.remarks.iter().any(|note| note.code == "plan-kubernetes-failover"))
        };
        let template = plan(Default::default()).0.remove(0);
        let (configs, announced) = plan(deployed.map(|timing| NodeFacts {
            master: timing.map(|failover| wire::kubernetes::ControlPlaneNode { failover, ..template.clone() }),
            ..NodeFacts::default()
        }));
        for config in &configs {
            assert_eq!(config.kubeadm.contains("node-monitor-grace-period"), config.failover.seconds.is_some());
        }
        (configs.iter().map(|config| config.failover).collect(), announced)
    }

    #[test]
    fn existing_clusters_keep_their_failover_timing_unless_it_is_configured() {
        let tuned = FailoverTiming { seconds: Some(90), ..LEGACY };
        for (case, key, deployed, expected, announced) in [
            ("new", None, [None; 3], FAST, false),
            ("interrupted", None, [Some(FAST), None, None], FAST, false),
            ("existing", None, [Some(LEGACY); 3], LEGACY, false),
            ("replaced node", None, [None, Some(LEGACY), Some(LEGACY)], LEGACY, false),
            ("key set", Some(90), [Some(LEGACY); 3], tuned, true),
            ("key removed", None, [Some(tuned); 3], LEGACY, true),
            ("key removed, new cluster", None, [Some(FailoverTiming { seconds: Some(90), ..FAST }); 3], FAST, true),
        ] {
            assert_eq!(planned(key, deployed), (vec![expected; 3], announced), "{case}");
        }
    }

    #[test]
    fn every_allowed_failover_time_covers_heartbeats_and_eviction() {
        for seconds in Kubernetes::DEFAULT_FAILOVER_S..=900 {
            let flags = api_server_flags(FailoverTiming { seconds: Some(seconds), ..FAST });
            let toleration: u64 = flags[0].1.parse().unwrap();
            assert_eq!(OVERHEAD_S + grace_s(seconds) + toleration, seconds);
            assert!(toleration >= 5 && grace_s(seconds) > NODE_LEASE_S / 4 + 13, "{seconds}");
        }
    }
}
