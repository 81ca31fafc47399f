//! The Helm values of Cloudpods, and the patch for its OnecloudCluster resource.

use model::{Cluster, EndpointKind, Version};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use wire::Note;
use wire::platform::{Patch, Release};

use super::{Configuration, KIND, NAMESPACE, read_replicas, services};
use crate::shared::database::accounts::INSTALLER;
use crate::site::{Site, quoting_warning, yaml_string};

const MIN_VERSION: Version = Version(3, 11, 0);
/// The node directory that the image service writes to. The service's PVC holds no data, and only pins it to the node.
const IMAGE_DIRECTORY: &str = "/opt/cloud/workspace/data/glance";
const MAX_REPLICAS: usize = 3;
/// The name of the console's Service. It matches the one that `quorate handover` prints.
const CONSOLE_SERVICE: &str = "console";

/// The input of the steps that run on a host.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Settings {
    /// The replica count of each replicated service.
    pub replicas: usize,
    pub etcd_nodes: Vec<String>,
}

impl Settings {
    pub fn from_release(release: &Release) -> Self {
        Self::deserialize(&release.settings).unwrap_or_default()
    }
}

/// The shared storage class, if every worker mounts the image directory. Otherwise, the chart provisions local volumes.
fn storage_class(cluster: &Cluster) -> Option<&str> {
    let storage = cluster.storage.as_ref()?;
    let is_shared = cluster.workers().iter().all(|host| storage.mount_on(&host.name) == Some(IMAGE_DIRECTORY));
    cluster.kubernetes.as_ref()?.storage_class.as_deref().filter(|_| is_shared)
}

fn cluster_patch() -> Patch {
    // With the default of 5 s, lookups that reach a lost node's CoreDNS can block all gateway workers for 40 s.
    let dns = json!({ "options": [{ "name": "timeout", "value": "1" }, { "name": "attempts", "value": "5" }] });
    // With a replica on every node, a required anti-affinity rule would block each rolling update.
    let affinity = |app: &str| crate::replicas::anti_affinity("app", app, 0);
    let spread = |service: &services::Service| {
        let spec =
            json!({ "affinity": affinity(service.name), "tolerations": services::tolerations(), "dnsConfig": dns });
        (service.key.to_owned(), spec)
    };
    let region = (
        read_replicas::REPLICA_COUNT_KEYS.0.to_owned(),
        json!({ "affinity": affinity(read_replicas::APP), "dnsConfig": dns }),
    );
    let spec: Map<_, _> = services::replicated().map(spread).chain([region]).collect();
    // The operator sets the checksum again when it has reconciled all services, which marks the end of a release.
    let merge = json!({ "spec": spec, "status": { "specChecksum": "" } });
    Patch { kind: KIND.to_owned(), name: None, merge, required: false }
}

/// The console's Service. kube-proxy on the node that holds the address forwards port 443 to it, so no ingress
/// controller is necessary.
fn console_service(address: &str) -> Value {
    json!({
        "apiVersion": "v1", "kind": "Service",
        "metadata": { "name": CONSOLE_SERVICE, "namespace": NAMESPACE, "labels": { "app": CONSOLE_SERVICE } },
        "spec": { "selector": { "app": "web" }, "externalIPs": [address], "ports": [{ "port": 443, "protocol": "TCP" }] },
    })
}

pub(super) fn configure(site: Site<'_>, version: Version) -> Result<Configuration, Note> {
    if version < MIN_VERSION {
        return Err(Note::new("platform-cloudpods-old").with("version", version));
    }
    let cluster = site.cluster;
    let (endpoint, database) = (site.endpoint(model::CONTROL)?, site.login(INSTALLER)?);
    let (address, tag) = (site.address(endpoint), format!("v{version}"));
    let is_direct = matches!(endpoint.kind, EndpointKind::Vip(_) | EndpointKind::Host { .. });
    // The chart inserts the password into YAML without quotes.
    let password = database.password.expose();
    let password = if quoting_warning(&database).is_some() { yaml_string(password) } else { password.to_owned() };
    let values = json!({
        // With `syncUser`, the operator drops and recreates every service's database account about twice a minute.
        "operator": { "image": { "tag": tag, "pullPolicy": "IfNotPresent" }, "syncUser": false },
        "cluster": {
            "version": tag,
            "productVersion": "CMP",
            "publicEndpoint": address,
            "storageClass": storage_class(cluster).unwrap_or_default(),
            "mysql": {
                "host": database.host, "port": database.port, "user": database.user, "password": password,
                "statefulset": { "enabled": false },
            },
        },
        "ingress": { "enabled": !is_direct },
    });
    let workers: Vec<_> = cluster.workers().iter().map(|host| host.name.to_string()).collect();
    let settings = Settings {
        replicas: workers.len().min(MAX_REPLICAS),
        etcd_nodes: workers.get(..3).unwrap_or_default().to_vec(),
    };
    let objects = is_direct.then(|| console_service(&address)).into_iter().collect();
    Ok(Configuration { values, objects, patches: vec![cluster_patch()], settings: json!(settings) })
}
