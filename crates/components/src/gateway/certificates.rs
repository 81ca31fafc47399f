//! The gateways' TLS certificates: provided by the operator, or issued by the cluster CA.

use model::{Cluster, Endpoint};
use wire::resource::Certificate;
use wire::{Note, ProbeKind, ProbeReport, Resource, UnitTrigger};

use super::placement;
use crate::component::{AlertRule, HostFacts, Metric};
use crate::shared::{addresses, credentials, directory, site_certificate};

pub(super) const EXPIRY_METRIC: Metric = Metric {
    name: "quorate_gateway_certificate_seconds",
    help: "Seconds until the user-provided certificate on this gateway expires.",
    reading: site_certificate::SECONDS_LEFT,
};

pub(super) const DIRECTORY: &str = "/etc/quorate/gateway";

fn has_site_certificate(endpoint: &Endpoint) -> bool {
    endpoint.site_certificate().is_some()
}

/// The certificate path in HAProxy's configuration. For an issued certificate, HAProxy finds the key next to it.
pub fn certificate_path(endpoint: &Endpoint) -> String {
    if has_site_certificate(endpoint) {
        format!("{DIRECTORY}/{}.pem", endpoint.name)
    } else {
        format!("{DIRECTORY}/issued/gateway.crt")
    }
}

/// The path of the chain without the key, which the agent reads.
fn public_path(endpoint: &Endpoint) -> String {
    format!("{DIRECTORY}/{}-public.pem", endpoint.name)
}

pub(super) fn probe(endpoint: &Endpoint) -> Option<ProbeKind> {
    has_site_certificate(endpoint).then(|| ProbeKind::Expiry { certificate: public_path(endpoint).into() })
}

pub(super) fn alert_rule(cluster: &Cluster) -> Option<AlertRule> {
    cluster.endpoints.iter().any(has_site_certificate).then(|| site_certificate::alert(&EXPIRY_METRIC))
}

pub(super) fn expiry_warning(report: &ProbeReport) -> Option<Note> {
    site_certificate::expiry_note(report, Note::new("tls-ends"))
}

pub(super) fn desired(at: HostFacts<'_>, reload: &UnitTrigger) -> Vec<Resource> {
    let tls_endpoints = placement::endpoints(at.cluster, at.host).filter(|e| e.tls.is_some() && !e.former);
    let (mut resources, mut issued) = (Vec::new(), Vec::new());
    for endpoint in tls_endpoints {
        if let Some(site) = endpoint.site_certificate() {
            let (private, public) = (certificate_path(endpoint), public_path(endpoint));
            resources.extend(site_certificate::files(site, (&private, &public), None, vec![reload.clone()]));
        } else {
            issued.push(endpoint);
        }
    }
    if !issued.is_empty() {
        let dir = format!("{DIRECTORY}/issued");
        resources.push(directory(&dir, "root", "root", 0o755));
        let name = format!("gateway.{}.{}", at.host.name, at.cluster.name);
        let certificate = credentials::certificate(at, (&dir, "gateway"), "root", name, vec![reload.clone()]);
        let subjects = subjects(at.cluster, &issued);
        resources.push(Resource::Certificate(Certificate { subjects, serves_only: true, ..certificate }));
    }
    resources
}

/// Every name and address that clients may use, except wildcards.
fn subjects(cluster: &Cluster, endpoints: &[&Endpoint]) -> Vec<String> {
    let mut subjects = Vec::new();
    for endpoint in endpoints {
        subjects.extend([addresses::address(cluster, endpoint), addresses::endpoint_name(cluster, &endpoint.name)]);
        subjects.extend(endpoint.names.iter().cloned());
        let routes = cluster.routes().filter(|(_, route)| route.endpoint == endpoint.name);
        subjects.extend(routes.flat_map(|(_, route)| &route.hosts).filter(|name| !name.starts_with('*')).cloned());
    }
    subjects.sort_unstable();
    subjects.dedup();
    subjects
}
