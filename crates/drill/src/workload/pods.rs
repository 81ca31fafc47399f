//! The drill's workload on Kubernetes: a pod on each worker, behind a NodePort Service.
//!
//! The pods serve CoreDNS's health page, because every node has that image and no other such image contains an HTTP
//! server.

use std::net::SocketAddr;
use std::time::Duration;

use net::kubernetes::Api;
use retry::Retry;
use serde_json::{Value, json};
use wire::Note;

use super::{Error, HttpTarget, Kubernetes};

/// All drills use this name, so that a drill removes the leftovers of an interrupted one.
const NAME: &str = "quorate-drill-workload";
const DAEMON_SETS: &str = "/apis/apps/v1/namespaces/kube-system/daemonsets";
const SERVICES: &str = "/api/v1/namespaces/kube-system/services";
const COLLECTION_PATHS: [&str; 3] = [net::kubernetes::SYSTEM_CONFIG_MAPS_PATH, SERVICES, DAEMON_SETS];
const COREDNS: &str = "/apis/apps/v1/namespaces/kube-system/deployments/coredns";
const PORT: u16 = 8080;
const HEALTH_PATH: &str = "/health";
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
const START_TIMEOUT: Duration = Duration::from_secs(90);

fn failed(what: &'static str) -> impl Fn(Note) -> Error {
    move |reason| Error::Pods { what, reason: reason.to_string() }
}

fn connect(target: &Kubernetes) -> Result<Api, Note> {
    Api::new(target.address, target.ca.as_bytes(), target.identity.expose().as_bytes(), REQUEST_TIMEOUT)
}

/// The workload's manifests, in the order of [`COLLECTION_PATHS`]. `coredns` is CoreDNS's container spec.
fn objects(coredns: &Value, workers: &[&str]) -> [Value; 3] {
    let (metadata, labels) = (json!({ "name": NAME }), json!({ "app.kubernetes.io/name": NAME }));
    let corefile = format!(".:5353 {{\n    health :{PORT}\n    whoami\n}}\n");
    let container = json!({
        "name": "server", "image": coredns["image"], "imagePullPolicy": "IfNotPresent",
        "args": ["-conf", "/etc/coredns/Corefile"], "securityContext": coredns["securityContext"],
        "volumeMounts": [{ "name": "config", "mountPath": "/etc/coredns", "readOnly": true }],
        "readinessProbe": { "httpGet": { "path": HEALTH_PATH, "port": PORT }, "periodSeconds": 1, "timeoutSeconds": 5 },
    });
    let on_workers =
        json!({ "matchExpressions": [{ "key": "kubernetes.io/hostname", "operator": "In", "values": workers }] });
    let pod = json!({
        "containers": [container], "volumes": [{ "name": "config", "configMap": { "name": NAME } }],
        "affinity": { "nodeAffinity": { "requiredDuringSchedulingIgnoredDuringExecution": { "nodeSelectorTerms": [on_workers] } } },
        "tolerations": [{ "operator": "Exists" }], "automountServiceAccountToken": false, "terminationGracePeriodSeconds": 0,
    });
    // Each node forwards to its own pod only, as it does behind a load balancer with health checks.
    let service = json!({
        "type": "NodePort", "externalTrafficPolicy": "Local", "selector": labels, "ports": [{ "port": PORT, "protocol": "TCP" }],
    });
    let daemon_set =
        json!({ "selector": { "matchLabels": labels }, "template": { "metadata": { "labels": labels }, "spec": pod } });
    [
        json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": { "Corefile": corefile } }),
        json!({ "apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": service }),
        json!({ "apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": metadata, "spec": daemon_set }),
    ]
}

/// Creates the workload, waits until every worker serves its health page, and returns those pages.
pub(super) fn deploy(target: &Kubernetes) -> Result<Vec<HttpTarget>, Error> {
    let create = || -> Result<Value, Note> {
        let api = connect(target)?;
        let coredns = api.request("GET", COREDNS, None, &[])?.unwrap_or_default();
        let workers: Vec<_> = target.workers.iter().map(|(name, _)| name.as_str()).collect();
        let objects = objects(&coredns["spec"]["template"]["spec"]["containers"][0], &workers);
        for (collection, object) in COLLECTION_PATHS.iter().zip(&objects) {
            api.apply(&format!("{collection}/{NAME}"), object)?;
        }
        Ok(api.request("GET", &format!("{SERVICES}/{NAME}"), None, &[])?.unwrap_or_default())
    };
    let service = create().map_err(failed("create"))?;
    let port = service["spec"]["ports"][0]["nodePort"].as_u64().and_then(|port| u16::try_from(port).ok());
    let port = port.ok_or_else(|| Error::Pods { what: "create", reason: "the Service has no node port".to_owned() })?;
    let pages: Vec<_> = (target.workers.iter())
        .map(|(name, address)| HttpTarget {
            address: SocketAddr::new(*address, port),
            host: name.clone(),
            path: HEALTH_PATH.to_owned(),
            expected: String::new(),
        })
        .collect();
    // One page would satisfy the client, but the predictions assume a pod on every worker.
    let retry = Retry::new(START_TIMEOUT, Duration::from_millis(250));
    if let Some(page) = pages.iter().find(|page| !retry.until_true(|| is_served(page))) {
        return Err(Error::NodePort { host: page.host.clone(), address: page.address });
    }
    Ok(pages)
}

fn is_served(HttpTarget { address, host, path, .. }: &HttpTarget) -> bool {
    let request =
        net::http::GetRequest { address: *address, host, path, timeout: Duration::from_secs(1), max_body: 1024 };
    request.send().is_ok_and(|response| response.status == 200)
}

pub(super) fn remove(target: &Kubernetes) -> Result<(), Error> {
    let api = connect(target).map_err(failed("delete"))?;
    let delete = |collection: &&str| api.request("DELETE", &format!("{collection}/{NAME}"), None, &[404]).map(drop);
    COLLECTION_PATHS.iter().rev().try_for_each(delete).map_err(failed("delete"))
}

/// The objects of the workload that still exist.
pub(super) fn leftovers(target: &Kubernetes) -> Result<Vec<String>, Error> {
    let api = connect(target).map_err(failed("list"))?;
    let mut leftovers = Vec::new();
    for collection in COLLECTION_PATHS {
        let object = api.get(&format!("{collection}/{NAME}")).map_err(failed("list"))?;
        leftovers
            .extend(object.map(|object| format!("{} kube-system/{NAME}", object["kind"].as_str().unwrap_or_default())));
    }
    Ok(leftovers)
}
