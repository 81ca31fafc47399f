//! What gateways show to clients: the operator's certificate, or one of the cluster's authority.

use model::{Cluster, Endpoint};
use wire::resource::Certificate;
use wire::service::{Escape, Piece};
use wire::{Note, ProbeKind, ProbeReport, Resource, Touch};

use super::placement;
use crate::component::{AlertRule, At, Metric};
use crate::shared::{addresses, credentials, directory, secret_resource};

pub(super) const LEFT: Metric = Metric {
    name: "quorate_gateway_certificate_seconds",
    help: "Seconds until the user-provided certificate on this gateway expires.",
    reading: "secondsLeft",
};

/// Time enough to order another one.
const SOON_S: u64 = 14 * 86_400;
pub(super) const DIRECTORY: &str = "/etc/quorate/gateway";

fn is_given(endpoint: &Endpoint) -> bool {
    endpoint.tls.as_ref().is_some_and(|tls| tls.files.is_some())
}

/// The file that HAProxy is told of. Of an issued one it finds the key beside it.
pub fn file(endpoint: &Endpoint) -> String {
    if is_given(endpoint) {
        format!("{DIRECTORY}/{}.pem", endpoint.name)
    } else {
        format!("{DIRECTORY}/issued/gateway.crt")
    }
}

/// Without the key, for the agent.
fn public(endpoint: &Endpoint) -> String {
    format!("{DIRECTORY}/{}-public.pem", endpoint.name)
}

pub(super) fn probe(endpoint: &Endpoint) -> Option<ProbeKind> {
    is_given(endpoint).then(|| ProbeKind::Expiry { certificate: public(endpoint).into() })
}

pub(super) fn watch(cluster: &Cluster) -> Option<AlertRule> {
    let expression = format!("{} < {SOON_S}", LEFT.name);
    cluster.endpoints.iter().any(is_given).then_some(AlertRule {
        name: "certificate",
        expression,
        hold_s: 60,
        critical: false,
    })
}

/// A word on one that ends soon, and no more: no run could repair it.
pub(super) fn ending(report: &ProbeReport) -> Option<Note> {
    let left_s: u64 = report.readings.get(LEFT.reading)?.parse().ok()?;
    (left_s < SOON_S).then_some(Note::new("tls-ends").with("until", report.readings.get("until")?))
}

pub(super) fn desired(at: At<'_>, reload: &Touch) -> Vec<Resource> {
    let secured = placement::endpoints(at.cluster, at.host).filter(|e| e.tls.is_some() && !e.former);
    let (given, issued): (Vec<_>, Vec<_>) = secured.partition(|endpoint| is_given(endpoint));
    let mut resources = Vec::new();
    for endpoint in given {
        let secrets = endpoint.tls_secrets();
        let file = |path: String, mode, of: &[String], touches| {
            secret_resource(
                path,
                "root",
                mode,
                &of.join(", "),
                of.iter().map(|name| Piece::Secret(name.clone(), Escape::None)).collect(),
                touches,
            )
        };
        resources.push(file(self::file(endpoint), 0o600, &secrets, vec![reload.clone()]));
        resources.push(file(public(endpoint), 0o644, &secrets[..1], vec![]));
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

/// All that clients may have asked for, but patterns.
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
