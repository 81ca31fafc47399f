//! Keeps a `ReadWriteOnce` volume on one node at a time.
//!
//! The path of such a volume leads through a symlink ([`volume_link`]), which points to the storage only while the node
//! holds the volume's [`lock`]. Locks do not expire, because a partitioned or paused node may not stop in time. The
//! holder releases its lock ([`attach`]), or the operator confirms that the holder is powered off ([`node`]).

pub(crate) mod attach;
pub(crate) mod lock;
pub(crate) mod node;
pub(crate) mod restore;
pub(crate) mod volume_link;
pub(crate) mod waiting;

use serde_json::Value;

use crate::api::{items, namespaced_name};

/// The claims that a pod mounts, as `NAMESPACE/NAME`.
fn claims(pod: &Value) -> Vec<String> {
    let [namespace, pod_name] = namespaced_name(pod);
    let claim = |volume: &Value| match volume["persistentVolumeClaim"]["claimName"].as_str() {
        Some(claim) => Some(format!("{namespace}/{claim}")),
        None if volume["ephemeral"].is_object() => Some(format!("{namespace}/{pod_name}-{}", volume["name"].as_str()?)),
        None => None,
    };
    items(&pod["spec"]["volumes"]).filter_map(claim).collect()
}

fn is_terminating(pod: &Value) -> bool {
    !pod["metadata"]["deletionTimestamp"].is_null()
}

fn node_pods_path(node: &str) -> String {
    format!("/api/v1/pods?fieldSelector=spec.nodeName%3D{node}")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn named_and_ephemeral_claims_are_found() {
        let volumes = json!([
            { "name": "a", "persistentVolumeClaim": { "claimName": "data" } },
            { "name": "scratch", "ephemeral": {} },
            { "name": "c", "emptyDir": {} },
        ]);
        let pod = json!({ "metadata": { "namespace": "shop", "name": "db" }, "spec": { "volumes": volumes } });
        assert_eq!(claims(&pod), ["shop/data", "shop/db-scratch"]);
    }
}
