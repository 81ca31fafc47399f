//! Checks Rainbond's external image registry. Every node must reach it over HTTPS and trust its certificate (R517-11).

use model::{Capability, Cluster, PlatformKind, Service, ServicePlacement};
use wire::query::{self, Page, Query};
use wire::{FactQuery, Note};

use crate::component::HostFacts;

/// The service that represents the registry, and its address.
pub(super) fn registry_service(cluster: &Cluster) -> Option<(&Service, &String)> {
    cluster.services.iter().find_map(|service| match &service.place {
        ServicePlacement::External { address } if service.capability == Capability::Artifacts => {
            Some((service, address))
        }
        _ => None,
    })
}

/// The registry's `/v2/` URL and its query. `None` with an image proxy, because the host may have no direct route.
fn page(cluster: &Cluster) -> Option<(String, Query<Page>)> {
    cluster.platform.filter(|platform| platform.kind == PlatformKind::Rainbond && !platform.is_installed_by_grctl())?;
    let (_, address) =
        registry_service(cluster).filter(|_| cluster.kubernetes.as_ref().is_none_or(|it| it.proxy.is_none()))?;
    // containerd has its own TLS settings for this registry, so the host's CAs do not matter.
    if let Some(registry) = cluster.image_registry(address).filter(|registry| registry.has_custom_transport()) {
        let url = format!("{}/v2/", registry.url());
        return Some((url.clone(), query::page(url)));
    }
    let brackets = address.parse::<std::net::Ipv6Addr>().is_ok();
    let url = if brackets { format!("https://[{address}]/v2/") } else { format!("https://{address}/v2/") };
    Some((url.clone(), query::trusted_page(url)))
}

pub fn query(cluster: &Cluster) -> Option<FactQuery> {
    page(cluster).map(|(_, query)| query.into())
}

pub(super) fn problem(host_facts: HostFacts<'_>) -> Option<Note> {
    let (url, query) = page(host_facts.cluster)?;
    let note = match host_facts.fact(&query)? {
        // 401 only asks for credentials, which Rainbond has.
        Ok((status, _)) if ![200, 401].contains(status) => Note::new("platform-registry-other").with("status", status),
        Err(error) => Note::new("platform-registry-silent").with("error", error),
        Ok(_) => return None,
    };
    Some(note.with("url", url))
}
