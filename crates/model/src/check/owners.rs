//! Resources that the file assigns to the platform's installer: endpoint ports and addresses, and etcd's default ports.

use std::net::Ipv4Addr;

use super::hosts::CheckedHost;
use super::{Findings, fields};
use crate::platform::PlatformKind;
use crate::types::{BOOTSTRAP, CONTROL, DATABASE, DATABASE_READ, Owner, Role};
use crate::{Service, codes, raw};

/// The owners of an endpoint's address and of its ports.
pub(super) fn check(raw: &raw::Endpoint, spec: &raw::Spec, proxied: bool, found: &mut Findings) -> (Owner, Owner) {
    let address = fields::parse_keyword("by", raw.by.as_ref(), &Owner::ALL, Owner::as_str, found);
    let ports = fields::parse_keyword("portsBy", raw.ports_by.as_ref(), &Owner::ALL, Owner::as_str, found);
    let ports = if address == Owner::Platform { address } else { ports };
    let Some(at) = [&raw.by, &raw.ports_by].into_iter().flatten().find(|at| at.value == Owner::Platform.as_str())
    else {
        // Unless a gateway proxies the endpoint, no Quorate component can serve the control plane's ports.
        let is_direct_control_vip =
            raw.name.value == CONTROL && raw.vip.is_some() && raw.ports_by.is_none() && !proxied;
        let is_platform_served = (is_direct_control_vip && !has_kubernetes(spec)) || is_dce_bootstrap(raw, spec);
        return (address, if is_platform_served { Owner::Platform } else { ports });
    };
    let why = if spec.platform.is_none() || platform_kind(spec) == Some(PlatformKind::Kubernetes) {
        Some("installer")
    } else if raw.name.value == CONTROL && has_kubernetes(spec) {
        Some("api")
    } else if [DATABASE, DATABASE_READ].contains(&raw.name.value.as_str()) || raw.through.is_some() {
        Some("balanced")
    } else {
        raw.ports_by.as_ref().filter(|ports| ports.value == Owner::Quorate.as_str()).map(|_| "ports")
    };
    if let Some(why) = why {
        found.add(codes::OWNER_NOT_HERE.at(at.span).arg("endpoint", &raw.name.value).arg("why", why));
    }
    (address, ports)
}

/// The owner of etcd. Quorate can omit its own etcd only if none of its components stores a lease or other state there.
pub(super) fn etcd_owner(
    spec: &raw::Spec,
    hosts: &[CheckedHost<'_>],
    services: &[Service],
    found: &mut Findings,
) -> Owner {
    let Some((etcd, at)) = spec.etcd.as_ref().and_then(|etcd| Some((etcd, etcd.by.as_ref()?))) else {
        return Owner::Quorate;
    };
    let owner = fields::parse_keyword("by", Some(at), &Owner::ALL, Owner::as_str, found);
    let has_ports = etcd.client_port.is_some() || etcd.peer_port.is_some();
    let reasons = [
        ("installer", has_kubernetes(spec) || !platform_kind(spec).is_some_and(PlatformKind::uses_etcd)),
        ("database", spec.database.as_ref().is_some_and(|database| database.value.external.is_none())),
        ("once", services.iter().any(Service::is_singleton)),
        ("own", has_ports || hosts.iter().any(|host| host.roles.contains(&Role::Etcd))),
    ];
    if let Some((why, _)) = reasons.into_iter().find(|(_, applies)| *applies && owner == Owner::Platform) {
        found.add(codes::ETCD_NEEDED.at(at.span).arg("why", why));
    }
    owner
}

/// Whether DCE's bootstrap hosts serve the endpoint.
pub(super) fn is_dce_bootstrap(raw: &raw::Endpoint, spec: &raw::Spec) -> bool {
    // A misspelt kind is reported separately.
    raw.name.value == BOOTSTRAP
        && spec.platform.is_some()
        && platform_kind(spec).is_none_or(|kind| kind == PlatformKind::Dce)
}

/// Whether Quorate's bootstrap pair serves the endpoint.
pub(super) fn is_bootstrap_pair(raw: &raw::Endpoint, spec: &raw::Spec) -> bool {
    raw.name.value == BOOTSTRAP && spec.bootstrap.is_some()
}

pub(super) fn platform_kind(spec: &raw::Spec) -> Option<PlatformKind> {
    PlatformKind::from_name(&spec.platform.as_ref()?.value.kind.value)
}

/// Whether the file asks Quorate to deploy Kubernetes.
pub(super) fn has_kubernetes(spec: &raw::Spec) -> bool {
    platform_kind(spec) == Some(PlatformKind::Kubernetes)
        || spec.platform.as_ref().is_some_and(|at| at.value.kubernetes.is_some())
}

/// The VRID that Cloudpods' installer gives its own keepalived: the digits of the address as one number, modulo 255.
pub(super) fn cloudpods_vrid(raw: &raw::Endpoint, spec: &raw::Spec) -> Option<u8> {
    raw.by
        .as_ref()
        .filter(|by| by.value == Owner::Platform.as_str() && platform_kind(spec) == Some(PlatformKind::Cloudpods))?;
    let address: Ipv4Addr = raw.vip.as_ref()?.value.parse().ok()?;
    u8::try_from(address.to_string().replace('.', "").parse::<u64>().ok()? % 255).ok()
}
