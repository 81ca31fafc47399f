//! Probes the platform's HTTP health pages at the addresses that its users use (CP-16, DCE-11, DCE-14).

use model::{Capability, Cluster, Endpoint, EndpointKind, Host, HostName, PlatformKind, Role};
use wire::{FactQuery, Note, query};

use super::check::{Check, bracket_ipv6, checking_host, endpoint_addresses, host_of, is_platform};
use super::grctl;
use crate::component::ClusterFacts;
use crate::dce;
use crate::installer::{RAINBOND_CONSOLE_PORT, RANCHER_PORTS, platform};
use crate::shared::addresses;

/// A health page. `host` is set if one specific host serves it, and `body_prefix` is the expected start of the body.
struct Page {
    url: String,
    host: Option<HostName>,
    body_prefix: &'static str,
}

fn platform_pages(cluster: &Cluster) -> Vec<Page> {
    // The login probe reports the same faults.
    if crate::release::definition_of(cluster).is_some() {
        return vec![];
    }
    let (managers, gateways) = endpoint_addresses(cluster);
    let root_page = |address: Option<String>, scheme: &str, port: &str| {
        let page =
            |address| Page { url: format!("{scheme}://{}{port}/", bracket_ipv6(address)), host: None, body_prefix: "" };
        address.map(page).into_iter().collect()
    };
    let ping = |host: &Host| Page {
        url: format!("http://{}:{}/ping", bracket_ipv6(host.address), RANCHER_PORTS[0]),
        host: Some(host.name.clone()),
        body_prefix: "pong",
    };
    match platform(cluster).map(|platform| platform.kind) {
        // nginx serves `/` from files. The API gateway answers this path only if keystone can read its database.
        Some(PlatformKind::Cloudpods) => {
            let url = |address| format!("https://{}/api/v1/auth/regions", bracket_ipv6(address));
            managers.map(|address| Page { url: url(address), host: None, body_prefix: "{" }).into_iter().collect()
        }
        // DCE's node ports are not known in advance.
        Some(PlatformKind::Dce) => {
            root_page(gateways.filter(|_| cluster.endpoint(dce::INSIGHT_ENDPOINT).is_some()), "https", "")
        }
        // In 5.1, the console runs on the first manager, and the grctl check covers it.
        Some(PlatformKind::Rainbond) if !grctl::is_used(cluster) => rainbond_pages(cluster, gateways),
        Some(PlatformKind::Rancher) if cluster.kubernetes.is_some() => {
            let page = |address| Page {
                url: format!("https://{}/ping", bracket_ipv6(address)),
                host: None,
                body_prefix: "pong",
            };
            managers.map(page).into_iter().collect()
        }
        Some(PlatformKind::Rancher) => cluster.with_role(Role::Control).into_iter().map(ping).collect(),
        Some(PlatformKind::Rainbond | PlatformKind::Kubernetes) | None => vec![],
    }
}

/// The console's page, which reads its database, and the region API's health page.
fn rainbond_pages(cluster: &Cluster, gateways: Option<String>) -> Vec<Page> {
    const REGION_HEALTH_PORT: u16 = 8889;
    let Some(address) = gateways.map(bracket_ipv6) else { return vec![] };
    let page =
        |port, path, body_prefix| Page { url: format!("http://{address}:{port}{path}"), host: None, body_prefix };
    // An external load balancer forwards only the endpoint's ports.
    let forwards_port =
        |it: &Endpoint| !matches!(it.kind, EndpointKind::External { .. }) || it.ports.contains(&REGION_HEALTH_PORT);
    let region = cluster
        .endpoint(model::PLATFORM)
        .is_some_and(forwards_port)
        .then(|| page(REGION_HEALTH_PORT, "/healthz", "ok"));
    [page(RAINBOND_CONSOLE_PORT, "/console/config/info", "{")].into_iter().chain(region).collect()
}

/// The image, chart and file servers, on each bootstrap host and under the endpoint's name.
fn bootstrap_pages(cluster: &Cluster) -> Vec<Page> {
    let Some(endpoint) = cluster.endpoint(model::BOOTSTRAP).filter(|_| is_platform(cluster, PlatformKind::Dce)) else {
        return vec![];
    };
    let Some([images, charts, files, _]) = model::bootstrap_ports(&endpoint.ports) else { return vec![] };
    let pages = |(address, host): (String, Option<HostName>)| {
        [
            format!("https://{address}:{images}/v2/"),
            format!("http://{address}:{charts}/health"),
            format!("http://{address}:{files}/minio/health/live"),
        ]
        .map(|url| Page { url, host: host.clone(), body_prefix: "" })
    };
    let hosts = cluster
        .with_role(Role::Bootstrap)
        .into_iter()
        .map(|host| (bracket_ipv6(host.address), Some(host.name.clone())));
    hosts.chain([(addresses::preferred_name(cluster, endpoint), None)]).flat_map(pages).collect()
}

pub(super) fn queries(view: ClusterFacts<'_>, host: &Host) -> Vec<FactQuery> {
    if checking_host(view).is_none_or(|checker| checker.name != host.name) {
        return vec![];
    }
    platform_pages(view.cluster)
        .into_iter()
        .chain(bootstrap_pages(view.cluster))
        .map(|page| FactQuery::Page(page.url))
        .collect()
}

fn check_pages(view: ClusterFacts<'_>, id: &'static str, pages: Vec<Page>) -> Option<Check> {
    let checker = &checking_host(view)?.name;
    let problem = |Page { url, host, body_prefix }| {
        let answer = view.fact(checker, &query::page(url.clone()))?;
        let note = match answer {
            // A 401 shows that the server is reachable.
            Ok((..=399 | 401, body)) if body.starts_with(body_prefix) => return Some(None),
            Ok((..=399 | 401, _)) => Note::new("platform-page-stranger"),
            Ok((status, _)) => Note::new("platform-page-status").with("status", status),
            Err(error) => Note::new("platform-page-silent").with("error", error),
        };
        Some(Some((host.unwrap_or_else(|| checker.clone()), note.with("url", url))))
    };
    Check::from_items(id, pages.into_iter().filter_map(problem))
}

pub(super) fn check(view: ClusterFacts<'_>, installed: bool) -> Option<Check> {
    // Rancher leaves no file on the host, but its response identifies it.
    let is_rancher_up = |check: &Check| check.healthy > 0 && is_platform(view.cluster, PlatformKind::Rancher);
    check_pages(view, "pages", platform_pages(view.cluster)).filter(|check| installed || is_rancher_up(check))
}

pub(super) fn check_bootstrap(view: ClusterFacts<'_>) -> Option<Check> {
    let check = check_pages(view, "sources", bootstrap_pages(view.cluster))?;
    let name = addresses::preferred_name(view.cluster, view.cluster.endpoint(model::BOOTSTRAP)?);
    let by_name = |(_, note): &(HostName, Note)| note.args.get("url").is_some_and(|url| host_of(url) == name);
    let outage = (Capability::Artifacts, Note::new("platform-sources-down").with("name", &name));
    // A 4xx response still shows that the server is up.
    let serves = |note: &Note| note.args.get("status").is_some_and(|status| status.starts_with('4'));
    let outage = check.notes.iter().filter(|(_, note)| !serves(note)).any(by_name).then_some(outage);
    (check.healthy > 0 || super::kubernetes::is_installed(view)).then_some(Check { outage, ..check })
}
