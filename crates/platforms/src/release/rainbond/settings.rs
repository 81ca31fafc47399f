//! The Helm values that `quorate handover` generates, plus patches and objects for settings that the charts lack.

use model::{Cluster, Platform, Version};
use serde_json::{Value, json};
use wire::Note;
use wire::platform::Patch;

use super::rollout::ID_CONFIG_MAP;
use super::{CLUSTER_KIND, COMPONENT_KIND, CONSOLE, Configuration, NAMESPACE, PROFILE_6, REGISTRY};
use crate::rainbond::{self, has_built_in_registry, storage_class};
use crate::rainbond6;
use crate::replicas::anti_affinity;
use crate::shared::addresses;
use crate::site::Site;

/// JSON pointer to the ReadWriteMany storage class in the Helm values of 5.17.
pub(super) const V5_STORAGE_CLASS_POINTER: &str = "/Cluster/RWX/config/storageClassName";
/// Older charts of 5.17 are not published for each release.
const V5_MIN_VERSION: Version = Version(5, 17, rainbond::LATEST_PATCH);
const V6_MIN_VERSION: Version = Version(rainbond6::SHARED_TOKEN_KEY_SINCE.0, rainbond6::SHARED_TOKEN_KEY_SINCE.1, 0);
const OPERATOR: &str = "rainbond-operator";

fn require_version(version: Version, oldest: Version) -> Result<(), Note> {
    let too_old = || Note::new("rainbond-install-version").with("version", version).with("oldest", oldest);
    if version < oldest { Err(too_old()) } else { Ok(()) }
}

fn parse(yaml: &str) -> Result<Value, Note> {
    model::parse_kubernetes_yaml(yaml).map_err(|line| Note::new("chart-output").with("line", line))
}

fn patch(kind: &str, name: &str, spec: &Value) -> Patch {
    Patch { kind: kind.to_owned(), name: Some(name.to_owned()), merge: json!({ "spec": spec }), required: false }
}

fn is_air_gapped(cluster: &Cluster) -> bool {
    addresses::pair_service(cluster).is_some()
}

/// The suffix of applications' host names, unless the default works: `ADDRESS.nip.io` needs an IP and public DNS.
fn application_domain(cluster: &Cluster) -> Option<String> {
    let endpoint = cluster.endpoint(model::PLATFORM)?;
    let address = addresses::address(cluster, endpoint);
    let name = endpoint.names.iter().find(|name| *name != Platform::RAINBOND_REGISTRY).cloned();
    if address.parse::<std::net::IpAddr>().is_err() {
        return name.or(Some(address));
    }
    is_air_gapped(cluster).then(|| name.unwrap_or_else(|| addresses::endpoint_name(cluster, &endpoint.name)))
}

/// The settings of both versions. `shared` lists the components that need a ReadWriteMany claim for a second replica,
/// each with the name and the size of the ReadWriteOnce claim that the operator would create.
fn common_settings(
    cluster: &Cluster,
    values: Value,
    class: Option<&str>,
    shared: &[(&str, (&str, u32))],
) -> Result<Configuration, Note> {
    let nodes = cluster.workers().len();
    let replicas = nodes.min(2);
    // The operator uses leader election, so it can be replicated.
    let pod = json!({ "spec": { "affinity": anti_affinity("control-plane", OPERATOR, nodes) } });
    let mut patches = vec![patch("Deployment", OPERATOR, &json!({ "replicas": replicas, "template": pod }))];
    let domain = application_domain(cluster).map(|domain| json!({ "suffixHTTPHost": domain }));
    patches.extend(domain.map(|spec| patch(CLUSTER_KIND, "rainbondcluster", &spec)));
    let mut claims = serde_json::Map::new();
    for (component, claim) in shared {
        // Start with one replica: an adopted release may still use a ReadWriteOnce PVC. `converge` scales up later.
        patches.push(patch(COMPONENT_KIND, component, &json!({ "replicas": 1 })));
        if let Some(class) = class {
            claims.insert((*component).to_owned(), parse(&rainbond6::shared_claim(cluster, *claim, class))?);
        }
    }
    Ok(Configuration { values, objects: vec![], patches, settings: json!({ "replicas": replicas, "claims": claims }) })
}

pub(super) fn configure_6(site: Site<'_>, version: Version) -> Result<Configuration, Note> {
    require_version(version, V6_MIN_VERSION)?;
    let (cluster, class) = (site.cluster, storage_class(site.cluster));
    let mut values = parse(&rainbond6::values(site, class)?)?;
    let variable = |name: &str, value: &str| json!({ "name": name, "value": value });
    let id = json!({ "configMapKeyRef": { "name": ID_CONFIG_MAP, "key": "id", "optional": true } });
    // An operator that has the ID sends its components' errors to the vendor, unless that is disabled.
    let mut environment = vec![json!({ "name": "ENTERPRISE_ID", "valueFrom": id }), variable("DISABLE_LOG", "true")];
    let mut shared = vec![(CONSOLE, ("rbd-app-ui-data", rainbond6::CONSOLE_GIB))];
    if has_built_in_registry(cluster) {
        shared.push((REGISTRY, rainbond6::REGISTRY_CLAIM));
        // Replace the well-known default password. The operator reads it once, and passes it to components and pods.
        let missing = || Note::new("handover-no-password").with("user", PROFILE_6.administrator);
        let seed = site.passwords.get(PROFILE_6.admin_secret_name).ok_or_else(missing)?;
        let password = helm::archive::sha256(format!("{REGISTRY} {}", seed.expose()).as_bytes());
        // The prefix keeps YAML from reading it as a number.
        environment.push(variable("RBD_HUB_PASSWORD", &format!("hub{}", &password[..32])));
    }
    if is_air_gapped(cluster) {
        // The console's telemetry and its requests to the public market would wait for timeouts.
        let switches = ["DISABLE_DEFAULT_APP_MARKET", "RAINBOND_TELEMETRY_DISABLED"];
        values["Component"]["rbd_app_ui"]["env"] = json!(switches.map(|name| variable(name, "true")));
    }
    if let Some(list) = values["operator"]["env"].as_array_mut() {
        list.extend(environment);
    }
    let mut configuration = common_settings(cluster, values, class, &shared)?;
    let nodes = cluster.workers().len();
    let affinities = ["rbd-api", "rbd-worker", CONSOLE].map(|name| (name, anti_affinity("name", name, nodes)));
    let affinities = affinities.into_iter().chain([(REGISTRY, rainbond6::registry_affinity(nodes))]);
    configuration
        .patches
        .extend(affinities.map(|(name, rule)| patch(COMPONENT_KIND, name, &json!({ "affinity": rule }))));
    Ok(configuration)
}

/// The settings of 5.17. Its RbdComponents have no affinity, so only the scheduler's default spreading separates their
/// replicas.
pub(super) fn configure_5(site: Site<'_>, version: Version) -> Result<Configuration, Note> {
    require_version(version, V5_MIN_VERSION)?;
    let cluster = site.cluster;
    let from_file = json!(cluster.install().map(|install| &install.values));
    let class = from_file.pointer(V5_STORAGE_CLASS_POINTER).and_then(Value::as_str).or(storage_class(cluster));
    let class = class.ok_or_else(|| Note::new("rainbond-install-storage"))?;
    let mut values = parse(&rainbond::values(site, version.2, Some(class))?)?;
    // Skip the chart's environment check: Quorate's preflight covers its ports, and its image is not pinned.
    values["Cluster"]["enableEnvCheck"] = json!(false);
    values["Cluster"]["replicas"] = json!(cluster.workers().len().min(2));
    if let Some(address) = rainbond::registry_address(cluster) {
        values["Component"]["rbd_node"]["args"] = json!([format!("--gateway-vip={address}")]);
    }
    if is_air_gapped(cluster) {
        values["Component"]["rbd_app_ui"]["env"] = json!({ "DISABLE_DEFAULT_APP_MARKET": "true" });
    }
    let objects = Vec::from_iter(has_built_in_registry(cluster).then(plain_registry_route));
    Ok(Configuration { objects, ..common_settings(cluster, values, Some(class), &[])? })
}

/// An HTTP Ingress for the built-in registry. The operator of 5.17 routes to its registry only over HTTPS, with a
/// certificate that it installs only for Docker.
fn plain_registry_route() -> Value {
    let backend = json!({ "service": { "name": REGISTRY, "port": { "number": 5000 } } });
    let paths = json!([{ "path": "/v2/", "pathType": "Prefix", "backend": backend }]);
    json!({
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        // The gateway ignores objects without this label.
        "metadata": { "name": "rbd-hub-http", "namespace": NAMESPACE, "labels": { "creator": "Rainbond" } },
        "spec": { "rules": [{ "host": Platform::RAINBOND_REGISTRY, "http": { "paths": paths } }] },
    })
}
