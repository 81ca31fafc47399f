//! Finds lost nodes whose pods are not evicted, because the controller manager has not tainted them.

use net::kubernetes::Api;
use serde_json::Value;
use time::format_description::well_known::Rfc3339;
use time::{Duration, OffsetDateTime};
use wire::Note;

use crate::api::{check_node_ready, items, namespaced_name, readiness};

const LEADER_LEASE: &str = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
/// How long a not-ready node may lack its taint. A higher `failoverSeconds` does not affect this interval.
const TAINT_TIMEOUT: Duration = Duration::seconds(80);
/// The time that Kubernetes takes per node at its default eviction rate.
const EXTRA_TIME_PER_NODE: Duration = Duration::seconds(10);
/// Kubernetes' default `unhealthy-zone-threshold`.
const UNHEALTHY_ZONE_PERCENT: usize = 55;

/// The names of the nodes whose taint is overdue.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Untainted {
    /// Kubernetes should have tainted these.
    pub stalled: Vec<String>,
    /// Kubernetes suspends or slows eviction on purpose, because too many nodes are not ready.
    pub throttled: Vec<String>,
}

pub(crate) fn untainted(api: &Api, nodes: &[Value]) -> Result<Untainted, Note> {
    if !nodes.iter().any(lacks_taint) {
        return Ok(Untainted::default());
    }
    Ok(api.get(LEADER_LEASE)?.and_then(|lease| overdue(nodes, &lease)).unwrap_or_default())
}

fn is_lost(node: &Value) -> bool {
    check_node_ready("", Some(node)).is_err()
}

fn lacks_taint(node: &Value) -> bool {
    let evicts = |taint: &Value| {
        taint["effect"] == "NoExecute"
            && taint["key"].as_str().is_some_and(|key| key.starts_with("node.kubernetes.io/"))
    };
    is_lost(node) && !items(&node["spec"]["taints"]).any(evicts)
}

fn timestamp(value: &Value) -> Option<OffsetDateTime> {
    OffsetDateTime::parse(value.as_str()?, &Rfc3339).ok()
}

fn last_transition(node: &Value) -> Option<OffsetDateTime> {
    timestamp(&readiness(node)?["lastTransitionTime"])
}

/// Finds overdue taints. Counts only the time in which the leading controller manager could have acted. A new leader
/// removes and reapplies all these taints, and eviction may have been suspended until the last node recovered.
fn overdue(nodes: &[Value], lease: &Value) -> Option<Untainted> {
    let (acquired, renewed) = (timestamp(&lease["spec"]["acquireTime"])?, timestamp(&lease["spec"]["renewTime"])?);
    let start = nodes.iter().filter(|node| !is_lost(node)).filter_map(last_transition).fold(acquired, Ord::max);
    let timeout = nodes.iter().filter(|node| is_lost(node)).fold(TAINT_TIMEOUT, |sum, _| sum + EXTRA_TIME_PER_NODE);
    let is_overdue = |node: &Value| last_transition(node).is_some_and(|lost| renewed - lost.max(start) > timeout);
    let mut untainted = Untainted::default();
    for node in nodes.iter().filter(|node| lacks_taint(node) && is_overdue(node)) {
        let names = if is_withheld(node, nodes) { &mut untainted.throttled } else { &mut untainted.stalled };
        names.push(namespaced_name(node)[1].to_owned());
    }
    Some(untainted)
}

fn zone(node: &Value) -> [Option<&str>; 2] {
    let label = |key: String| node["metadata"]["labels"][key].as_str();
    ["region", "zone"].map(|part| {
        label(format!("failure-domain.beta.kubernetes.io/{part}"))
            .or_else(|| label(format!("topology.kubernetes.io/{part}")))
    })
}

/// Whether Kubernetes suspends or slows eviction from this node. Like its node lifecycle controller, this exempts an
/// entirely lost zone unless all zones are lost.
fn is_withheld(node: &Value, nodes: &[Value]) -> bool {
    let counted =
        || nodes.iter().filter(|it| it["metadata"]["labels"]["node.kubernetes.io/exclude-disruption"].is_null());
    let in_zone = || counted().filter(|other| zone(other) == zone(node));
    let (lost, size) = (in_zone().filter(|other| is_lost(other)).count(), in_zone().count());
    counted().all(is_lost) || (lost > 2 && lost < size && lost * 100 >= size * UNHEALTHY_ZONE_PERCENT)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn ago(seconds: i64) -> String {
        (OffsetDateTime::UNIX_EPOCH + Duration::days(1) - Duration::seconds(seconds)).format(&Rfc3339).unwrap()
    }

    /// `R` is ready, `r` has just recovered, `L` is lost, `T` is lost and tainted, and `Z` is lost in another zone.
    fn node(index: usize, state: char, lost_s: i64) -> Value {
        let (status, age_s) = match state {
            'R' => ("True", 9000),
            'r' => ("True", 5),
            _ => ("Unknown", lost_s),
        };
        let effect = if state == 'T' { "NoExecute" } else { "NoSchedule" };
        let zone = if state == 'Z' { "b" } else { "a" };
        json!({
            "metadata": { "name": index.to_string(), "labels": { "topology.kubernetes.io/zone": zone } },
            "spec": { "taints": [{ "key": "node.kubernetes.io/unreachable", "effect": effect }] },
            "status": { "conditions": [{ "type": "Ready", "status": status, "lastTransitionTime": ago(age_s) }] },
        })
    }

    #[test]
    fn overdue_taints_are_classified_as_stalled_or_throttled_eviction() {
        for (case, states, lost_s, leader_s, stalled, withheld) in [
            ("healthy", "RRR", 0, 9000, "", ""),
            ("tainted", "RRT", 900, 9000, "", ""),
            ("just lost", "RRL", 60, 9000, "", ""),
            ("stalled", "RRL", 110, 9000, "2", ""),
            ("new leader", "RRL", 900, 5, "", ""),
            ("suspension has just ended", "RRrLL", 900, 9000, "", ""),
            ("two of three", "RLL", 900, 9000, "12", ""),
            ("three of five", "RRTLL", 900, 9000, "", "34"),
            ("three of six", "RRRTTL", 900, 9000, "5", ""),
            ("all nodes", "LL", 900, 9000, "", "01"),
            ("a whole zone", "RRZZZ", 900, 9000, "234", ""),
        ] {
            let nodes: Vec<_> = states.chars().enumerate().map(|(index, state)| node(index, state, lost_s)).collect();
            let lease = json!({ "spec": { "acquireTime": ago(leader_s), "renewTime": ago(0) } });
            let found = overdue(&nodes, &lease).unwrap();
            assert_eq!([found.stalled.concat(), found.throttled.concat()], [stalled, withheld], "{case}");
        }
    }
}
