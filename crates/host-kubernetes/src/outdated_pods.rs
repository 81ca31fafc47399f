//! Tracks the pods that loaded a CA or token before its rotation, and selects the next ones to evict.

use std::collections::{BTreeMap, BTreeSet};

use net::kubernetes::Api;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use wire::Note;

use super::api::{controller, has_terminated, namespaced_name, readiness};

/// One in this many pods of a large controller is evicted at a time.
const EVICT_ONE_IN: usize = 10;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct OutdatedPods {
    pods: BTreeSet<String>,
    /// Their controllers, with how many ready pods each had.
    controllers: BTreeMap<String, Controller>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Controller {
    kind: String,
    namespace: String,
    name: String,
    ready: usize,
}

fn uid(object: &Value) -> &str {
    object["uid"].as_str().unwrap_or_default()
}

fn is_live(pod: &&Value) -> bool {
    !has_terminated(pod) && pod["metadata"]["deletionTimestamp"].is_null()
}

fn is_ready(object: &&Value) -> bool {
    readiness(object).is_some_and(|it| it["status"] == "True")
}

/// Whether an eviction only restarts the pod. A Job's pod, for example, would count as failed.
pub(super) fn is_recreated(pod: &Value) -> bool {
    controller(pod).is_some() && !runs_to_completion(pod)
}

pub(super) fn runs_to_completion(pod: &Value) -> bool {
    ["Never", "OnFailure"].iter().any(|policy| pod["spec"]["restartPolicy"] == *policy)
}

/// All pods that have not terminated, reduced to the fields used here.
pub(super) fn pods(api: &Api) -> Result<Vec<Value>, Note> {
    api.list_reduced("/api/v1/pods?fieldSelector=status.phase!%3DSucceeded,status.phase!%3DFailed", |pod| {
        let pick = |part: &str, keys: &[&str]| Value::from_iter(keys.iter().map(|key| (*key, pod[part][key].clone())));
        json!({
            "metadata": pick("metadata", &["uid", "namespace", "name", "ownerReferences", "deletionTimestamp"]),
            "spec": pick("spec", &["nodeName", "restartPolicy", "serviceAccountName", "volumes"]),
            "status": { "conditions": [readiness(&pod)] },
        })
    })
}

/// Groups pods by controller UID. Pods that must not be evicted have the empty key.
fn by_controller(pods: &[Value]) -> BTreeMap<&str, Vec<&Value>> {
    let mut all: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for pod in pods {
        all.entry(controller(pod).filter(|_| is_recreated(pod)).map_or("", uid)).or_default().push(pod);
    }
    all
}

impl Controller {
    /// The desired number of pods now: the controller may have been scaled down or deleted. `None` for an unknown kind.
    pub fn desired_replicas(&self, api: &Api) -> Result<Option<usize>, Note> {
        let count = match self.kind.as_str() {
            "DaemonSet" => "/status/desiredNumberScheduled",
            "ReplicaSet" | "StatefulSet" => "/spec/replicas",
            _ => return Ok(None),
        };
        let path = format!("/apis/apps/v1/namespaces/{}/{}s/{}", self.namespace, self.kind.to_lowercase(), self.name);
        let wanted = api.get(&path)?.and_then(|it| usize::try_from(it.pointer(count)?.as_u64()?).ok()).unwrap_or(0);
        // A DaemonSet also counts nodes that are lost, or that exist only in a restored snapshot.
        let nodes = if self.kind == "DaemonSet" { api.list("/api/v1/nodes")? } else { vec![] };
        Ok(Some(wanted.saturating_sub(nodes.iter().filter(|node| !is_ready(node)).count())))
    }
}

/// The actions of one eviction round.
#[derive(Default)]
pub(super) struct Round<'p> {
    pub evict: Vec<&'p Value>,
    /// Controllers with fewer ready pods than before.
    pub awaited: Vec<String>,
    /// Pods that only the operator may delete.
    pub unevictable: Vec<&'p Value>,
}

impl OutdatedPods {
    /// Collects the scheduled pods for which `is_affected` is true.
    pub fn collect(pods: &[Value], is_affected: impl Fn(&Value) -> bool) -> Option<Self> {
        let (mut outdated, siblings) = (Self::default(), by_controller(pods));
        for pod in pods.iter().filter(is_live).filter(|pod| pod["spec"]["nodeName"].is_string() && is_affected(pod)) {
            outdated.pods.insert(uid(&pod["metadata"]).to_owned());
            let Some(owner) = controller(pod).filter(|_| is_recreated(pod)) else { continue };
            outdated.controllers.entry(uid(owner).to_owned()).or_insert_with(|| {
                let [kind, owner_name] = ["kind", "name"].map(|key| owner[key].as_str().unwrap_or_default().to_owned());
                let ready =
                    siblings.get(uid(owner)).into_iter().flatten().copied().filter(is_live).filter(is_ready).count();
                Controller { kind, namespace: namespaced_name(pod)[0].to_owned(), name: owner_name, ready }
            });
        }
        (!outdated.pods.is_empty()).then_some(outdated)
    }

    pub fn merge(mut self, other: Self) -> Self {
        self.pods.extend(other.pods);
        self.controllers.extend(other.controllers);
        self
    }

    pub fn round<'p>(
        &self,
        pods: &'p [Value],
        desired_replicas: impl Fn(&Controller) -> Result<Option<usize>, Note>,
    ) -> Result<Round<'p>, Note> {
        let mut all = by_controller(pods);
        let is_outdated = |pod: &&Value| self.pods.contains(uid(&pod["metadata"]));
        let unevictable = all.remove("").into_iter().flatten().filter(is_live).filter(is_outdated).collect();
        let mut round = Round { unevictable, ..Round::default() };
        for (id, controller) in &self.controllers {
            let owned = all.remove(id.as_str()).unwrap_or_default();
            let (ready, unready): (Vec<_>, Vec<_>) = owned.iter().copied().filter(is_live).partition(is_ready);
            // Unready pods serve no traffic, and may need the restart to become ready.
            round.evict.extend(unready.into_iter().filter(is_outdated));
            if ready.len() < controller.ready && ready.len() < desired_replicas(controller)?.unwrap_or(owned.len()) {
                round.awaited.push(format!("{} {}/{}", controller.kind, controller.namespace, controller.name));
            } else {
                round
                    .evict
                    .extend(ready.into_iter().filter(is_outdated).take((controller.ready / EVICT_ONE_IN).max(1)));
            }
        }
        Ok(round)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each pod is `OWNER-N`, followed by `!` if it is not ready.
    fn pods(listed: &str) -> Vec<Value> {
        let pod = |entry: &str| {
            let (name, owner) = (entry.trim_end_matches('!'), entry.split('-').next().unwrap());
            let owners = [json!({ "controller": owner != "bare", "uid": owner, "kind": "ReplicaSet", "name": owner })];
            json!({
                "metadata": { "uid": name, "name": name, "namespace": "n", "ownerReferences": owners },
                "spec": { "nodeName": "a", "restartPolicy": if owner == "job" { "Never" } else { "Always" } },
                "status": { "conditions": [{ "type": "Ready", "status": if entry == name { "True" } else { "False" } }] },
            })
        };
        listed.split(' ').map(pod).collect()
    }

    #[test]
    fn the_next_pod_is_evicted_once_the_ready_count_has_recovered() {
        let outdated = OutdatedPods::collect(&pods("a-1 a-2 b-1 b-2! bare-1 job-1 other-1"), |pod| {
            namespaced_name(pod)[1] != "other-1"
        })
        .unwrap();
        for (now, wanted, evicted, awaited, unevictable) in [
            ("a-1 a-2 b-1 b-2! bare-1 job-1 other-1", Some(2), "a-1 b-2 b-1", 0, 2),
            ("a-2 b-3 b-4!", Some(2), "", 1, 0),
            ("a-2 a-3! b-3", None, "", 1, 0),
            ("a-2 a-3 b-3", Some(2), "a-2", 0, 0),
            // Scaled down meanwhile.
            ("a-2 b-3", Some(1), "a-2", 0, 0),
            ("a-2 b-3", None, "a-2", 0, 0),
            ("bare-2 other-1", Some(0), "", 0, 0),
        ] {
            let now = pods(now);
            let round = outdated.round(&now, |_| Ok(wanted)).unwrap();
            let names: Vec<_> = round.evict.iter().map(|pod| namespaced_name(pod)[1]).collect();
            assert_eq!(
                (names.join(" ").as_str(), round.awaited.len(), round.unevictable.len()),
                (evicted, awaited, unevictable)
            );
        }
    }
}
