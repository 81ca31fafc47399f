//! Validation of the shared storage's NFS export, a singleton service, and of its clients (requirement RA16-22).

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use ipnet::IpNet;

use super::Findings;
use super::fields::refuse_keys_requiring;
use super::hosts::CheckedHost;
use super::services::check_host_list;
use super::singleton::SingletonChecker;
use crate::capability::Capability;
use crate::platform::{Platform, PlatformKind};
use crate::problem::Span;
use crate::reserved::NFS_PORT;
use crate::service::DEFAULT_START_S;
use crate::service::{Health, Program, Run, Service, ServicePlacement};
use crate::storage::Storage;
use crate::types::{HostName, Role};
use crate::yaml::At;
use crate::{codes, raw};

const SERVICE_NAME: &str = "nfs-export";
/// Default number of servers if fewer than two storage hosts mount the storage.
const DEFAULT_SERVER_COUNT: usize = 3;

pub(super) fn check(
    at: &At<raw::OwnExport>,
    singletons: &mut SingletonChecker<'_>,
    platform: Option<Platform>,
    found: &mut Findings,
) -> Option<Service> {
    let (raw, span, hosts) = (&at.value, Span { len: 0, ..at.span }, singletons.context.hosts);
    let Some(storage @ Storage::Glusterfs(_)) = singletons.storage else {
        refuse_keys_requiring("glusterfs", [("export", Some(span))], found);
        return None;
    };
    if let Some(other) = singletons.context.spec.services.iter().find(|service| service.name.value == SERVICE_NAME) {
        found.add(codes::NOT_ONCE.at(other.name.span).arg("service", SERVICE_NAME).arg("why", "name"));
    }
    let run = Run {
        program: Program::Export { clients: clients(at, hosts, platform, found) },
        packages: vec![],
        env: BTreeMap::new(),
        files: BTreeMap::new(),
        sources: BTreeMap::new(),
        secrets: BTreeMap::new(),
        memory_mib: None,
        user: None,
        uid: None,
        entrypoint: None,
        time_zone: None,
        start_s: DEFAULT_START_S,
        drain_s: 0,
        spare_port: None,
        storage: true,
        once: true,
    };
    let mut service = Service {
        name: SERVICE_NAME.to_owned(),
        place: ServicePlacement::Hosts { hosts: servers(raw.hosts.as_ref(), storage, hosts, found), needs: 1 },
        capability: Capability::Export,
        run: Some(run),
        health: Some(Health::Nfs { port: NFS_PORT }),
        ports: vec![NFS_PORT],
        routes: vec![],
        vip: None,
        account: None,
    };
    singletons.check(&mut service, span, Some(&raw.vip), found);
    Some(service)
}

fn servers(
    configured: Option<&At<Vec<At<String>>>>,
    storage: &Storage,
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) -> Vec<HostName> {
    let mounted: BTreeSet<&str> =
        storage.mounts().iter().flat_map(|mount| &mount.hosts).map(HostName::as_str).collect();
    let Some(list) = configured else {
        let mounting_hosts = || hosts.iter().filter(|host| mounted.contains(host.name()));
        let storage_hosts: Vec<_> = mounting_hosts().filter(|host| host.roles.contains(&Role::Storage)).collect();
        let chosen =
            if storage_hosts.len() > 1 { storage_hosts } else { mounting_hosts().take(DEFAULT_SERVER_COUNT).collect() };
        return chosen.into_iter().map(|host| host.name().into()).collect();
    };
    if list.value.is_empty() {
        found.add(codes::SERVICE_PLACE_NONE.at(list.span).arg("service", SERVICE_NAME));
    }
    let known: BTreeSet<&str> = hosts.iter().map(CheckedHost::name).collect();
    for at in list.value.iter().filter(|at| known.contains(at.value.as_str()) && !mounted.contains(at.value.as_str())) {
        found.add(codes::SERVICE_UNMOUNTED.at(at.span).arg("service", SERVICE_NAME).arg("host", &at.value));
    }
    check_host_list(SERVICE_NAME, &list.value, hosts, &known, found)
}

fn clients(
    at: &At<raw::OwnExport>,
    hosts: &[CheckedHost<'_>],
    platform: Option<Platform>,
    found: &mut Findings,
) -> Vec<IpNet> {
    let (mut roles, mut clients, mut all_valid) = (Vec::new(), BTreeSet::new(), true);
    for at in at.value.clients.iter().flat_map(|at| &at.value) {
        let network = at.value.parse::<IpNet>().ok().or_else(|| at.value.parse::<IpAddr>().ok().map(IpNet::from));
        match (Role::from_name(&at.value), network.filter(|net| *net == net.trunc() && net.addr().is_ipv4())) {
            (Some(role), _) => roles.push(role),
            (None, Some(network)) if network.prefix_len() > 0 => clients.extend([network]),
            (None, _) => {
                let nearest = found.nearest(&at.value, Role::ALL.map(Role::as_str));
                let truncated =
                    network.map(|net| net.trunc()).filter(|net| net.addr().is_ipv4() && net.prefix_len() > 0);
                let nearest = truncated.map_or_else(|| nearest.to_string(), |net| net.to_string());
                found.add(codes::EXPORT_CLIENT.at(at.span).arg("value", &at.value).arg("nearest", nearest));
                all_valid = false;
            }
        }
    }
    if at.value.clients.is_none() {
        roles.extend([Role::Control, Role::Compute, Role::Build]);
        // Rainbond's gateways are also workers.
        roles.extend(platform.filter(|platform| platform.kind == PlatformKind::Rainbond).map(|_| Role::Gateway));
    }
    for host in hosts.iter().filter(|host| host.has_any_role(&roles)) {
        // A host connects to a virtual IP on a service network from its address there.
        let service_ips = host.service_addresses.iter().map(|(address, _)| *address).filter(IpAddr::is_ipv4);
        clients.extend(host.address.into_iter().chain(service_ips).map(IpNet::from));
    }
    if clients.is_empty() && all_valid && !hosts.iter().any(|host| host.has_invalid_roles) {
        found.add(
            codes::EXPORT_NO_CLIENTS.at(Span { len: 0, ..at.value.clients.as_ref().map_or(at.span, |at| at.span) }),
        );
    }
    clients.into_iter().collect()
}
