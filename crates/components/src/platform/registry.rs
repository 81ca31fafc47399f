//! The registry outside that Rainbond is given: every node pulls from it, over HTTPS with a certificate that it trusts (R517-11).

use model::{Capability, Cluster, PlatformKind, Service, ServicePlace};
use wire::{FactQuery, Note, query};

use crate::component::At;

/// The service that stands for it, and its address.
pub(super) fn of(cluster: &Cluster) -> Option<(&Service, &String)> {
    cluster.services.iter().find_map(|service| match &service.place {
        ServicePlace::External { address } if service.capability == Capability::Artifacts => Some((service, address)),
        _ => None,
    })
}

/// Where every registry answers. Not with a proxy for images: the host itself may have no way there.
fn url(cluster: &Cluster) -> Option<String> {
    cluster.platform.filter(|platform| platform.kind == PlatformKind::Rainbond && !platform.by_grctl())?;
    let (_, address) = of(cluster).filter(|_| cluster.kubernetes.as_ref().is_none_or(|it| it.proxy.is_none()))?;
    let brackets = address.parse::<std::net::Ipv6Addr>().is_ok();
    Some(if brackets { format!("https://[{address}]/v2/") } else { format!("https://{address}/v2/") })
}

pub(crate) fn query(cluster: &Cluster) -> Option<FactQuery> {
    url(cluster).map(FactQuery::TrustedPage)
}

pub(super) fn objection(at: At<'_>) -> Option<Note> {
    let url = url(at.cluster)?;
    let note = match at.fact(&query::trusted_page(url.clone()))? {
        // 401: it wants a login, which Rainbond has.
        Ok((status, _)) if ![200, 401].contains(status) => Note::new("platform-registry-other").with("status", status),
        Err(error) => Note::new("platform-registry-silent").with("error", error),
        Ok(_) => return None,
    };
    Some(note.with("url", url))
}
