//! Rancher 2, installed by its Helm chart on Quorate's Kubernetes.
//!
//! It needs neither an ingress controller nor cert-manager: kube-proxy forwards port 443 of the `control` endpoint to
//! Rancher's pods, which terminate TLS with a certificate that they issue from the CA in the Secret `tls-rancher`.

use std::collections::BTreeSet;

use minijinja::context;
use model::{Cluster, EndpointKind, Kubernetes, Platform};
use secret::Secret;
use wire::Note;

use super::installer::{chart_version, installer_host};
use super::registry;
use super::site::{Handover, Site, yaml_string};
use crate::shared::{addresses, render};

pub(super) const NAMESPACE: &str = "cattle-system";
/// The name of the Helm release, and therefore of its Deployment and Service.
pub(super) const RELEASE: &str = "rancher";
const VALUES_FILE: &str = "rancher-values.yaml";
const SERVICE_FILE: &str = "rancher-service.yaml";
/// The `latest` chart repository, because `stable` lacks the first releases of each minor version.
pub(super) const CHART_REPO_URL: &str = "https://releases.rancher.com/server-charts/latest";
pub(super) const PASSWORD_SECRET: &str = "rancher/bootstrap-password";
const MAX_REPLICAS: usize = 3;
/// The first version whose webhook chart has a replica count setting.
pub(super) const REPLICATED_WEBHOOK_SINCE: (u32, u32) = (2, 15);
/// The first minor version of Kubernetes that enables `matchLabelKeys` in pod affinity by default.
const MATCH_LABEL_KEYS_SINCE: u32 = 31;

/// The name of the generated bootstrap password among the cluster's secrets.
pub(super) fn bootstrap_secret_name(cluster: &Cluster) -> Option<&'static str> {
    cluster.platform.filter(|platform| platform.is_rancher_2()).map(|_| PASSWORD_SECRET)
}

/// Whether clients reach Rancher at the control plane nodes' own addresses, because the endpoint has no virtual IP.
pub(super) fn uses_host_addresses(cluster: &Cluster) -> bool {
    cluster.endpoint(model::CONTROL).is_some_and(|endpoint| !matches!(endpoint.kind, EndpointKind::Vip(_)))
}

/// Rancher's hostname. An endpoint's default name is only in the hosts' /etc/hosts, so without a configured name,
/// browsers and downstream clusters use its address.
pub(super) fn hostname(cluster: &Cluster) -> Result<String, Note> {
    let missing = || Note::new("handover-needs-endpoint").with("endpoint", model::CONTROL);
    let endpoint = cluster.endpoint(model::CONTROL).ok_or_else(missing)?;
    let name = if endpoint.names.is_empty() { addresses::address } else { addresses::preferred_name };
    Ok(name(cluster, endpoint))
}

fn is_air_gapped(cluster: &Cluster) -> bool {
    registry::registry_service(cluster).is_some() || cluster.bootstrap.is_some()
}

fn no_proxy(cluster: &Cluster, kubernetes: &Kubernetes, hostname: &str) -> String {
    let networks = cluster.networks.iter().map(|network| network.cidr.to_string());
    let cluster_networks = [kubernetes.pods, kubernetes.services].map(|network| network.to_string());
    let names = ["localhost", "127.0.0.0/8", ".svc", ".cluster.local", hostname].map(str::to_owned);
    let all: BTreeSet<_> = networks.chain(cluster_networks).chain(names).chain(kubernetes.no_proxy.clone()).collect();
    Vec::from_iter(all).join(",")
}

/// The chart's values and the console's Service, for both `handover` and `apply`.
pub(super) fn files(site: Site<'_>) -> Result<[Secret; 2], Note> {
    let cluster = site.cluster;
    let platform = cluster.platform.ok_or_else(|| Note::new("handover-no-platform"))?;
    let kubernetes = cluster.kubernetes.as_ref().ok_or_else(|| Note::new("handover-needs-kubernetes"))?;
    let endpoint = site.endpoint(model::CONTROL)?;
    let password =
        site.passwords.get(PASSWORD_SECRET).ok_or_else(|| Note::new("handover-no-password").with("user", "admin"))?;
    let (hostname, replicas) = (hostname(cluster)?, cluster.workers().len().min(MAX_REPLICAS));
    let registry = registry::registry_service(cluster).map(|(_, address)| address);
    // Before 2.12.3, the chart does not apply `systemDefaultRegistry` to Rancher's own image.
    let needs_image = (platform.version, platform.patch.unwrap_or(u32::MAX)) < (Some((2, 12)), 3);
    let addresses: Vec<_> = if uses_host_addresses(cluster) {
        cluster.control_plane_nodes().iter().map(|host| yaml_string(host.address)).collect()
    } else {
        vec![yaml_string(site.address(endpoint))]
    };
    let values = context! {
        cluster => cluster.name.as_str(), hostname => yaml_string(&hostname), password => yaml_string(password.expose()),
        replicas, air_gapped => is_air_gapped(cluster), registry => registry.map(yaml_string),
        webhook => platform.version >= Some(REPLICATED_WEBHOOK_SINCE), fleet => platform.version >= Some((2, 13)),
        per_revision => kubernetes.minor >= MATCH_LABEL_KEYS_SINCE,
        image => registry.filter(|_| needs_image).map(|address| yaml_string(format!("{address}/rancher/rancher"))),
        proxy => kubernetes.proxy.as_ref().map(yaml_string), no_proxy => yaml_string(no_proxy(cluster, kubernetes, &hostname)),
        namespace => NAMESPACE, release => RELEASE, addresses => addresses.join(", "),
    };
    let templates = [include_str!("rancher-values.yaml.j2"), include_str!("rancher-service.yaml.j2")];
    Ok(templates.map(|template| Secret::new(render(template, values.clone()))))
}

pub(super) fn prepare(site: Site<'_>, platform: Platform) -> Result<Handover, Note> {
    let cluster = site.cluster;
    let files = [VALUES_FILE, SERVICE_FILE].into_iter().zip(files(site)?).collect();
    let endpoint = site.endpoint(model::CONTROL)?;
    let install = format!(
        "kubectl apply -f {SERVICE_FILE}\nhelm repo add rancher-latest {CHART_REPO_URL}\n\
         helm install {RELEASE} rancher-latest/rancher --version {} -n {NAMESPACE} -f {VALUES_FILE}",
        chart_version(platform)
    );
    let forward = matches!(endpoint.kind, EndpointKind::External { .. })
        .then(|| Note::new("handover-rancher2-forward").with("address", site.address(endpoint)));
    let mut steps = vec![
        Note::new("handover-rancher2-ca").with("host", &installer_host(cluster)?.name).with("lines", ca_commands()),
    ];
    steps.extend(is_air_gapped(cluster).then(|| Note::new("handover-rancher2-air-gapped")));
    steps.push(Note::new("handover-rancher2-install").with("lines", install));
    steps.extend((cluster.workers().len() < 2).then(|| Note::new("handover-console-one-node")));
    steps.extend(forward);
    steps.push(Note::new("handover-rancher2-after").with("hostname", hostname(cluster)?));
    Ok(Handover { files, steps })
}

/// Commands that create the CA. Rancher signs its certificate with `tls-rancher`, and sends `tls-ca` to its agents.
fn ca_commands() -> String {
    let kubectl = format!("kubectl -n {NAMESPACE} create secret");
    [
        "(umask 077; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 \\",
        "  -subj /CN=rancher-ca -keyout rancher-ca.key -out rancher-ca.crt)",
        &format!("kubectl create namespace {NAMESPACE}"),
        &format!("{kubectl} tls tls-rancher --cert rancher-ca.crt --key rancher-ca.key"),
        &format!("{kubectl} generic tls-ca --from-file cacerts.pem=rancher-ca.crt"),
    ]
    .join("\n")
}
