//! The `status` check for pods that wait for another node to release a volume or stop a StatefulSet pod.

use std::collections::BTreeSet;

use components::kubernetes::BALANCER;
use net::kubernetes::Api;
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use serde_json::Value;
use time::format_description::well_known::Rfc3339;
use time::{Duration, OffsetDateTime};
use wire::Note;
use wire::kubernetes::{EVICTION_WITHHELD, UNFENCED_CLAIMS};
use wire::registry::abbreviated_list;

use super::lock::{self, Lock};
use super::{claims, is_terminating, node_pods_path};
use crate::api::{self, check_node_ready, controller, namespaced_name};
use crate::eviction::{self, Untainted};

/// Longer than a normal move of a volume between healthy nodes.
const MAX_NORMAL_WAIT: Duration = Duration::seconds(60);

/// Fails if no API server responds. Warns if pods are waiting, or are not being evicted from a lost node.
pub(crate) fn probe() -> ProbeResult {
    let found = api::admin(BALANCER, PROBE_TIMEOUT).and_then(|api| {
        let nodes = api.list("/api/v1/nodes?resourceVersion=0")?;
        let Untainted { stalled, throttled: withheld } = eviction::untainted(&api, &nodes)?;
        let not_evicted = (!stalled.is_empty())
            .then(|| Note::new("kubernetes-eviction-stalled").with("nodes", abbreviated_list(&stalled)));
        let result = ProbeResult { note: inspect(&api, &nodes)?.or(not_evicted), ..ProbeResult::passed() };
        let result = if withheld.is_empty() {
            result
        } else {
            result.with_reading(EVICTION_WITHHELD, abbreviated_list(&withheld))
        };
        // A failure must not hide the waiting pods.
        let unfenced = crate::volumes::unfenced_claims(&api).unwrap_or_default();
        Ok(if unfenced.is_empty() { result } else { result.with_reading(UNFENCED_CLAIMS, abbreviated_list(&unfenced)) })
    });
    found.unwrap_or_else(ProbeResult::failed)
}

pub(super) fn pending_pods(api: &Api) -> Result<Vec<Value>, Note> {
    api.list("/api/v1/pods?fieldSelector=status.phase%3DPending")
}

/// The volume lock that a pending pod needs and another node holds.
pub(super) fn blocking_lock<'l>(pod: &Value, locks: &'l [Lock]) -> Option<&'l Lock> {
    let (node, claims) = (pod["spec"]["nodeName"].as_str().filter(|_| !is_terminating(pod))?, claims(pod));
    locks.iter().find(|lock| lock.node != node && claims.contains(&lock.claim))
}

fn inspect(api: &Api, nodes: &[Value]) -> Result<Option<Note>, Note> {
    let locks = lock::all(api)?;
    let (ready, lost): (Vec<_>, Vec<_>) = nodes.iter().partition(|node| check_node_ready("", Some(node)).is_ok());
    let mut pods = if locks.is_empty() { vec![] } else { pending_pods(api)? };
    for node in lost {
        pods.extend(
            api.list(&format!("{}&resourceVersion=0", node_pods_path(namespaced_name(node)[1])))?
                .into_iter()
                .filter(is_terminating),
        );
    }
    Ok(explain(
        &pods,
        &locks,
        &ready.into_iter().map(|node| namespaced_name(node)[1]).collect(),
        OffsetDateTime::now_utc(),
    ))
}

/// Reports the pods that wait for one node, and prefers a node that is not ready.
fn explain(pods: &[Value], locks: &[Lock], ready: &BTreeSet<&str>, now: OffsetDateTime) -> Option<Note> {
    let mut waiting = Vec::new();
    for pod in pods {
        let pod_name = namespaced_name(pod).join("/");
        let created =
            pod["metadata"]["creationTimestamp"].as_str().and_then(|at| OffsetDateTime::parse(at, &Rfc3339).ok());
        let is_stateful = controller(pod).is_some_and(|owner| owner["kind"] == "StatefulSet");
        if let Some(lock) = blocking_lock(pod, locks) {
            if !ready.contains(lock.node.as_str()) || created.is_some_and(|at| at + MAX_NORMAL_WAIT < now) {
                waiting.push((lock.node.as_str(), format!("{pod_name} (PVC {})", lock.claim)));
            }
        } else if is_stateful && is_terminating(pod) {
            let node = pod["spec"]["nodeName"].as_str().filter(|node| !ready.contains(node));
            waiting.extend(node.map(|node| (node, format!("{pod_name} (StatefulSet)"))));
        }
    }
    let node = waiting.iter().map(|(node, _)| *node).min_by_key(|node| ready.contains(node))?;
    let pods: Vec<_> = waiting.into_iter().filter(|(other, _)| *other == node).map(|(_, pod)| pod).collect();
    let note =
        if ready.contains(node) { Note::new("kubernetes-volume-busy") } else { Note::new("kubernetes-unfenced") };
    Some(note.with("node", node).with("pods", abbreviated_list(&pods)))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_waiting_pod_is_reported_with_its_cause() {
        let metadata = json!({ "name": "id", "resourceVersion": "1", "labels": { "quorate.dev/node": "a" } });
        let locks = [Lock::parse(&json!({ "metadata": metadata, "data": { "claim": "shop/data" } })).unwrap()];
        let pod = |node: &str, kind: &str, deleted: Option<&str>| {
            json!({
                "metadata": {
                    "namespace": "shop", "name": "db", "creationTimestamp": "1970-01-01T00:00:00Z",
                    "deletionTimestamp": deleted, "ownerReferences": [{ "kind": kind, "controller": true }],
                },
                "spec": { "nodeName": node, "volumes": [{ "persistentVolumeClaim": { "claimName": "data" } }] },
            })
        };
        for (pod, ready, age_s, expected) in [
            (pod("b", "ReplicaSet", None), &["b"][..], 1, Some(("kubernetes-unfenced", "shop/db (PVC shop/data)"))),
            (pod("b", "ReplicaSet", None), &["a", "b"], 1, None),
            (
                pod("b", "ReplicaSet", None),
                &["a", "b"],
                61,
                Some(("kubernetes-volume-busy", "shop/db (PVC shop/data)")),
            ),
            (pod("a", "ReplicaSet", None), &["a", "b"], 61, None),
            (pod("a", "StatefulSet", Some("now")), &["b"], 1, Some(("kubernetes-unfenced", "shop/db (StatefulSet)"))),
            (pod("a", "StatefulSet", Some("now")), &["a", "b"], 61, None),
            (pod("a", "ReplicaSet", Some("now")), &["b"], 61, None),
        ] {
            let now = OffsetDateTime::UNIX_EPOCH + Duration::seconds(age_s);
            let note = explain(std::slice::from_ref(&pod), &locks, &ready.iter().copied().collect(), now);
            assert_eq!(note.as_ref().map(|note| (note.code.as_str(), note.args["pods"].as_str())), expected, "{pod}");
        }
    }
}
