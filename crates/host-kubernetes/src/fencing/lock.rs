//! A volume's lock: a ConfigMap that records the holder. Kubelet credentials can write no other shared object.

use net::kubernetes::Api;
use serde_json::{Value, json};
use wire::Note;

use crate::api::{items, namespaced_name};

const NAMESPACE: &str = "quorate-volumes";
const LOCKS_PATH: &str = "/api/v1/namespaces/quorate-volumes/configmaps";
const HOLDER_LABEL: &str = "quorate.dev/node";

#[derive(Clone, Debug, Default)]
pub(super) struct Lock {
    pub id: String,
    pub node: String,
    /// The PVC, as `NAMESPACE/NAME`.
    pub claim: String,
    version: String,
}

impl Lock {
    pub fn parse(map: &Value) -> Option<Self> {
        Some(Self {
            id: namespaced_name(map)[1].to_owned(),
            node: map["metadata"]["labels"][HOLDER_LABEL].as_str()?.to_owned(),
            claim: map["data"]["claim"].as_str()?.to_owned(),
            version: map["metadata"]["resourceVersion"].as_str()?.to_owned(),
        })
    }

    /// Deletes the lock, unless it was written after it was read.
    pub fn release(&self, api: &Api) -> Result<(), Note> {
        let options = json!({ "apiVersion": "v1", "kind": "DeleteOptions", "preconditions": { "resourceVersion": self.version } });
        api.request("DELETE", &format!("{LOCKS_PATH}/{}", self.id), Some(("json", &options)), &[404, 409]).map(drop)
    }
}

/// Creates the locks' namespace, and grants all nodes access. Root on a node can access all volumes anyway.
pub(crate) fn prepare(api: &Api) -> Result<(), Note> {
    let (group, metadata) = ("rbac.authorization.k8s.io", json!({ "name": NAMESPACE }));
    let version = format!("{group}/v1");
    let rule = json!({ "apiGroups": [""], "resources": ["configmaps"], "verbs": ["get", "list", "create", "update", "delete"] });
    let role = json!({ "apiVersion": version, "kind": "Role", "metadata": metadata, "rules": [rule] });
    let binding = json!({
        "apiVersion": version, "kind": "RoleBinding", "metadata": metadata,
        "roleRef": { "apiGroup": group, "kind": "Role", "name": NAMESPACE },
        "subjects": [{ "apiGroup": group, "kind": "Group", "name": "system:nodes" }],
    });
    let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": metadata });
    api.apply(&format!("/api/v1/namespaces/{NAMESPACE}"), &namespace)?;
    api.apply(&format!("/apis/{version}/namespaces/{NAMESPACE}/roles/{NAMESPACE}"), &role)?;
    api.apply(&format!("/apis/{version}/namespaces/{NAMESPACE}/rolebindings/{NAMESPACE}"), &binding)
}

pub(super) fn all(api: &Api) -> Result<Vec<Lock>, Note> {
    Ok(api.list(LOCKS_PATH)?.iter().filter_map(Lock::parse).collect())
}

pub(super) fn held_by(api: &Api, node: &str) -> Result<Vec<Lock>, Note> {
    // Nodes have no access until the namespace exists.
    let list = api
        .request("GET", &format!("{LOCKS_PATH}?labelSelector={HOLDER_LABEL}%3D{node}"), None, &[403])?
        .unwrap_or_default();
    Ok(items(&list["items"]).filter_map(Lock::parse).collect())
}

/// Returns whether this node now holds the lock. `false` means that another node does.
pub(super) fn acquire(api: &Api, id: &str, node: &str, claim: &str) -> Result<bool, Note> {
    let path = format!("{LOCKS_PATH}/{id}");
    let data = json!({ "claim": claim, "since": host_system::clock::now_ms().to_string() });
    let mut map = json!({ "metadata": { "name": id, "labels": { HOLDER_LABEL: node } }, "data": data });
    match api.get(&path)? {
        None => api.request("POST", LOCKS_PATH, Some(("json", &map)), &[])?,
        Some(present) if present["metadata"]["labels"][HOLDER_LABEL] != node => return Ok(false),
        // Write a new version, so that a delayed release request from an earlier attempt fails its precondition.
        Some(present) => {
            map["metadata"]["resourceVersion"] = present["metadata"]["resourceVersion"].clone();
            api.request("PUT", &path, Some(("json", &map)), &[])?
        }
    };
    Ok(true)
}
