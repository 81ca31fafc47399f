//! The DaemonSet of idle pods between which the pod network is probed.
//!
//! User pods are unsuitable: their network policies may forbid the traffic, and a node may have none.

use std::time::Duration;

use host_system::Error;
use net::kubernetes::Api;
use serde_json::{Value, json};
use wire::Note;

use super::{api, retry_until};

/// The name of all the probe's objects in `kube-system`.
pub(super) const NAME: &str = "quorate-network-probe";
pub(super) const DNS_SERVICE: &str = "kube-dns";
/// A closed port. The pod's kernel replies with a TCP reset, which proves that both directions work.
pub(super) const PORT: u16 = 9;

const RBAC: &str = "rbac.authorization.k8s.io";
const API_TIMEOUT: Duration = Duration::from_secs(60);

fn path(version: &str, resource: &str) -> String {
    let root = if version == "v1" { "api" } else { "apis" };
    format!("/{root}/{version}/namespaces/kube-system/{resource}/{NAME}")
}

/// The path and content of each object. The DaemonSet comes last, so that its existence implies the others.
fn objects(image: &str) -> Vec<(String, Value)> {
    let labels = json!({ "app.kubernetes.io/name": NAME });
    let selector = json!({ "matchLabels": labels });
    let (peers, port) = (json!([{ "podSelector": selector }]), json!([{ "protocol": "TCP", "port": PORT }]));
    let container = json!({
        "name": "pause", "image": image, "imagePullPolicy": "IfNotPresent",
        "resources": { "requests": { "cpu": "1m", "memory": "4Mi" }, "limits": { "memory": "64Mi" } },
        "securityContext": {
            "runAsNonRoot": true, "runAsUser": 65535, "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true,
            "capabilities": { "drop": ["ALL"] }, "seccompProfile": { "type": "RuntimeDefault" },
        },
    });
    let daemon_set = json!({ "spec": {
        "selector": selector,
        "updateStrategy": { "type": "RollingUpdate", "rollingUpdate": { "maxUnavailable": "100%" } },
        "template": { "metadata": { "labels": labels }, "spec": {
            "containers": [container], "tolerations": [{ "operator": "Exists" }],
            "automountServiceAccountToken": false, "enableServiceLinks": false, "terminationGracePeriodSeconds": 1,
        } },
    } });
    // Policies are additive, so this one exempts the probe from any default-deny policy in the namespace.
    let policy = json!({ "spec": {
        "podSelector": selector, "policyTypes": ["Ingress", "Egress"],
        "ingress": [{ "from": peers, "ports": port }],
        "egress": [{ "to": peers, "ports": port }, { "ports": [{ "protocol": "UDP", "port": net::dns::PORT }] }],
    } });
    // A kubelet may not list other nodes' pods. Endpoints list the ready ones, in the same format in every version.
    let service = json!({ "spec": { "clusterIP": "None", "selector": labels, "ports": port } });
    let role = json!({
        "rules": [{ "apiGroups": [""], "resources": ["endpoints"], "resourceNames": [NAME, DNS_SERVICE], "verbs": ["get"] }],
    });
    let binding = json!({
        "roleRef": { "apiGroup": RBAC, "kind": "Role", "name": NAME },
        "subjects": [{ "apiGroup": RBAC, "kind": "Group", "name": "system:nodes" }],
    });
    let rbac = format!("{RBAC}/v1");
    let all = [
        (rbac.as_str(), "Role", "roles", role),
        (rbac.as_str(), "RoleBinding", "rolebindings", binding),
        ("networking.k8s.io/v1", "NetworkPolicy", "networkpolicies", policy),
        ("v1", "Service", "services", service),
        ("apps/v1", "DaemonSet", "daemonsets", daemon_set),
    ];
    let complete = |(version, kind, resource, mut object): (&str, &str, &str, Value)| {
        object["apiVersion"] = json!(version);
        object["kind"] = json!(kind);
        object["metadata"] = json!({ "name": NAME, "labels": labels });
        (path(version, resource), object)
    };
    all.into_iter().map(complete).collect()
}

/// Applies the objects without waiting for the pods, which may need a network plugin that is not installed yet.
pub(super) fn install(image: &str) -> Result<(), Error> {
    let api = api::admin_client().map_err(Error::Noted)?;
    objects(image).iter().try_for_each(|(path, object)| retry_until(API_TIMEOUT, || api.apply(path, object)))
}

pub(super) fn is_installed(api: &Api) -> Result<bool, Note> {
    Ok(api.get(&path("apps/v1", "daemonsets"))?.is_some())
}
