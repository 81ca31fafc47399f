//! Validation of the Kubernetes keys and of the requirements for deploying Kubernetes.
//!
//! A file that only names the platform is valid for `quorate survive` (the failure analysis) even if it does not meet
//! the requirements. A file that sets any Kubernetes key is meant for `quorate apply`, and must meet them.

use std::collections::BTreeSet;

use ipnet::{IpNet, Ipv4Net};

use super::hosts::CheckedHost;
use super::networks::CheckedNetwork;
use super::urls::{is_host, is_https_url_or_path, is_proxy, is_repository, redact_credentials};
use super::{Findings, backup, kubelet, names, paths};
use crate::kubernetes::{Kubernetes, NetworkPlugin};
use crate::manifest::Manifest;
use crate::platform::{Platform, PlatformKind};
use crate::reserved::{KUBE_BALANCER_PORT, KUBE_ETCD_PORTS, KUBELET_HEALTH_PORT};
use crate::storage::Storage;
use crate::types::{CONTROL, Endpoint, Role};
use crate::yaml::At;
use crate::{codes, raw};

const DEFAULT_POD_NETWORK: &str = "10.244.0.0/16";
const DEFAULT_SERVICE_NETWORK: &str = "10.96.0.0/16";
const DEFAULT_DRAIN_S: u64 = 300;

/// The other sections of the file that these checks need.
#[derive(Clone, Copy)]
pub(super) struct Context<'h, 'a> {
    pub networks: &'h [CheckedNetwork<'a>],
    pub hosts: &'h [CheckedHost<'a>],
    pub endpoints: &'h [Endpoint],
    pub database: Option<&'h raw::Database>,
    pub storage: Option<&'h Storage>,
}

/// Returns the Kubernetes settings, or the message keyword of an unmet requirement. `None` if Quorate deploys no
/// Kubernetes for the platform.
pub(super) fn check(
    at: &At<raw::Platform>,
    platform: Platform,
    context: Context<'_, '_>,
    found: &mut Findings,
) -> Option<Result<Kubernetes, &'static str>> {
    let raw = &at.value;
    let texts = [
        ("kubernetes", &raw.kubernetes),
        ("proxy", &raw.proxy),
        ("etcd", &raw.etcd),
        ("programs", &raw.programs),
        ("imageRepository", &raw.image_repository),
        ("networkPlugin", &raw.network_plugin),
        ("podNetwork", &raw.pod_network),
        ("serviceNetwork", &raw.service_network),
        ("storageClass", &raw.storage_class),
        ("etcdProxy", &raw.etcd_proxy),
    ];
    let texts = texts.into_iter().filter_map(|(key, at)| Some((key, at.as_ref()?.span)));
    let others = [
        ("drainSeconds", raw.drain_seconds.as_ref().map(|at| at.span)),
        ("kubelet", raw.kubelet.as_ref().map(|at| at.span)),
        ("install", raw.install.as_ref().map(|at| at.span)),
        ("manifests", raw.manifests.as_ref().map(|at| at.span)),
        ("failoverSeconds", raw.failover_seconds.as_ref().map(|at| at.span)),
        ("noProxy", raw.no_proxy.as_ref().map(|at| at.span)),
        ("upstream", raw.upstream.as_ref().map(|at| at.span)),
        ("registries", raw.registries.as_ref().map(|at| at.span)),
        ("registryMirrors", raw.registry_mirrors.as_ref().map(|at| at.span)),
        ("backup", raw.backup.as_ref().map(|at| at.span)),
        ("apiServer", raw.api_server.as_ref().map(|at| at.span)),
        ("controllerManager", raw.controller_manager.as_ref().map(|at| at.span)),
        ("scheduler", raw.scheduler.as_ref().map(|at| at.span)),
        ("audit", raw.audit.as_ref().map(|at| at.span)),
        ("oidc", raw.oidc.as_ref().map(|at| at.span)),
    ];
    let present_keys: Vec<_> = texts.chain(others.into_iter().filter_map(|(key, span)| Some((key, span?)))).collect();
    let accepts_kubernetes = platform.has_chart();
    let version = match (platform.kind, &raw.kubernetes) {
        (PlatformKind::Kubernetes, None) => &raw.version,
        (_, Some(_)) if accepts_kubernetes => &raw.kubernetes,
        // The invalid version is reported separately.
        (_, Some(_)) if raw.version.is_some() && platform.version.is_none() => return None,
        (_, None) if platform.is_rancher_2() || (platform.is_rainbond_6() && !present_keys.is_empty()) => {
            // With Kubernetes, the `control` endpoint has a default port.
            found.problems.retain(|problem| {
                problem.code != codes::PORTS_MISSING.id
                    || problem.args.get("endpoint").map(String::as_str) != Some(CONTROL)
            });
            found.add(codes::PLATFORM_NO_KUBERNETES.at(raw.kind.span));
            return None;
        }
        (kind, Some(at)) => {
            found.add(codes::KUBERNETES_BENEATH.at(at.span).arg("kind", kind.as_str()));
            return None;
        }
        (kind, None) => {
            for (key, span) in present_keys {
                let finding = codes::KUBERNETES_KEY.at(span).arg("key", key).arg("kind", kind.as_str());
                found.add(finding.arg("takes", if accepts_kubernetes { "yes" } else { "no" }));
            }
            return None;
        }
    };
    let release = version.as_ref().and_then(|at| parse_release(&at.value));
    if let Some(at) = raw.backup.as_ref().filter(|_| context.database.is_some_and(|it| it.backup.is_some())) {
        found.add(codes::SNAPSHOTS_TWICE.at(at.span));
    }
    let backup = raw.backup.as_ref().and_then(|at| backup::snapshots(&at.value, context.hosts, found));
    let install = raw.install.as_ref().map(|at| super::install::check(at, platform, found));
    let kubernetes = Kubernetes { backup, install, ..parse_settings(raw, release.unwrap_or_default(), found)? };
    let unmet = unmet_requirement(&kubernetes, platform, context);
    if let Some(why) = unmet.filter(|_| !present_keys.is_empty() && found.problems.is_empty()) {
        let cause_span = match why {
            "version" => version.as_ref(),
            "overlap" | "crowded" => raw.pod_network.as_ref().or(raw.service_network.as_ref()),
            "members" | "rights" => raw.etcd.as_ref(),
            "mount" => raw.storage_class.as_ref(),
            _ => None,
        };
        let cause_span =
            cause_span.map(|at| at.span).or(raw.etcd_proxy.as_ref().filter(|_| why == "secret").map(|at| at.span));
        found.add(codes::KUBERNETES_LACKS.at(cause_span.unwrap_or(raw.kind.span)).arg("why", why));
    }
    Some(unmet.map_or(Ok(kubernetes), Err))
}

/// The minor and patch number of a 1.x version.
fn parse_release(version: &str) -> Option<(u32, u32)> {
    let (minor, patch) = version.trim_start_matches('v').strip_prefix("1.")?.split_once('.')?;
    minor.parse().ok().zip(patch.parse().ok())
}

fn parse_settings(raw: &raw::Platform, (minor, patch): (u32, u32), found: &mut Findings) -> Option<Kubernetes> {
    let drain_s = raw.drain_seconds.as_ref().and_then(|at| found.number("drainSeconds", at, 1, 900));
    let failover_s = raw.failover_seconds.as_ref().and_then(|at| found.number("failoverSeconds", at, 60, 900));
    let mut read = |key: &str, at: Option<&At<String>>, is_valid: &dyn Fn(&str) -> bool| {
        let at = at?;
        let value = at.value.trim().trim_end_matches('/');
        if !is_valid(value) {
            found.add(codes::KUBERNETES_VALUE.at(at.span).arg("key", key).arg("value", redact_credentials(&at.value)));
        }
        is_valid(value).then(|| value.to_owned())
    };
    let range = |sizes: std::ops::RangeInclusive<u8>| {
        move |text: &str| {
            text.parse::<Ipv4Net>()
                .is_ok_and(|net| net == net.trunc() && is_usable_network(net) && sizes.contains(&net.prefix_len()))
        }
    };
    let plugin = read("networkPlugin", raw.network_plugin.as_ref(), &|text| {
        ["bridge", "none"].contains(&text) || is_https_url_or_path(text)
    });
    let programs = read("programs", raw.programs.as_ref(), &is_https_url_or_path);
    let image_repository = read("imageRepository", raw.image_repository.as_ref(), &is_repository);
    let pods = read("podNetwork", raw.pod_network.as_ref(), &range(8..=22));
    let services = read("serviceNetwork", raw.service_network.as_ref(), &range(12..=24));
    let etcd = read("etcd", raw.etcd.as_ref(), &|text| ["own", "shared"].contains(&text));
    let proxy = read("proxy", raw.proxy.as_ref(), &is_proxy);
    let storage_class = read("storageClass", raw.storage_class.as_ref(), &|text| {
        names::is_dns_name(text) && !["true", "false"].contains(&text)
    });
    let flag = |text: &str| crate::yaml::read::<bool>(text).ok();
    let etcd_proxy = read("etcdProxy", raw.etcd_proxy.as_ref(), &|text| text == "grpc" || flag(text).is_some());
    let mirror = |(registry, at): (&String, &At<String>)| {
        let registry = registry.to_ascii_lowercase();
        let is_valid = |text: &str| is_repository(&registry) && !registry.contains('/') && is_mirror(text);
        let address = read("registryMirrors", Some(at), &is_valid)?;
        Some((registry, address))
    };
    let mirrors = raw.registry_mirrors.iter().flat_map(|at| &at.value).filter_map(mirror).collect();
    let exempt =
        raw.no_proxy.iter().flat_map(|at| &at.value).filter_map(|at| read("noProxy", Some(at), &is_no_proxy_entry));
    let no_proxy = exempt.map(|text| text.trim_start_matches(['*', '.']).to_ascii_lowercase()).collect();
    Some(Kubernetes {
        minor,
        patch,
        proxy,
        no_proxy,
        mirrors,
        shares_etcd: etcd.as_deref() == Some("shared"),
        control_plane: super::control_plane::check(raw, found),
        backup: None,
        install: None,
        storage_class,
        kubelet: raw.kubelet.as_ref().map(|at| kubelet::check(&at.value, minor, found)).unwrap_or_default(),
        manifests: raw.manifests.iter().flat_map(|at| &at.value).map(|at| manifest(at, found)).collect(),
        etcd_proxy: etcd_proxy.as_deref().is_some_and(|text| flag(text) != Some(false)),
        grpc_proxy: etcd_proxy.as_deref() == Some("grpc"),
        programs,
        upstream: super::node_sources::upstream(raw.upstream.as_ref(), etcd.as_deref() == Some("shared"), found),
        registries: super::node_sources::registries(raw.registries.as_ref().map_or(&[], |at| &at.value), found),
        image_repository: image_repository.unwrap_or_else(|| Kubernetes::DEFAULT_IMAGE_REPOSITORY.to_owned()),
        plugin: match plugin.as_deref() {
            None | Some("bridge") => NetworkPlugin::Bridge,
            Some("none") => NetworkPlugin::None,
            Some(location) => NetworkPlugin::Manifest(location.to_owned()),
        },
        pods: pods.as_deref().unwrap_or(DEFAULT_POD_NETWORK).parse().ok()?,
        services: services.as_deref().unwrap_or(DEFAULT_SERVICE_NETWORK).parse().ok()?,
        drain_s: drain_s.unwrap_or(DEFAULT_DRAIN_S),
        failover_s,
    })
}

fn manifest(at: &At<String>, found: &mut Findings) -> Manifest {
    if at.value.trim().is_empty() {
        found.add(codes::KUBERNETES_VALUE.at(at.span).arg("key", "manifests").arg("value", ""));
    }
    Manifest { path: paths::local_path(at, found), contents: None }
}

fn is_usable_network(net: Ipv4Net) -> bool {
    !matches!(net.network().octets(), [0 | 127 | 224.., ..] | [169, 254, ..])
}

/// Like a proxy URL, a mirror URL must not contain a password.
fn is_mirror(text: &str) -> bool {
    text.strip_prefix("https://").or(text.strip_prefix("http://")).is_some_and(is_repository)
}

fn is_no_proxy_entry(text: &str) -> bool {
    text.parse::<Ipv4Net>().is_ok() || is_host(text.trim_start_matches(['*', '.']))
}

/// Whether etcd or another Kubernetes component uses the port.
fn is_reserved_port(port: u16) -> bool {
    crate::ETCD_PORTS.into_iter().chain(KUBE_ETCD_PORTS).chain([KUBE_BALANCER_PORT]).any(|taken| taken == port)
        || (KUBELET_HEALTH_PORT..=Kubernetes::SCHEDULER_PORT).contains(&port)
}

/// Whether all nodes mount the storage at the same path, as volumes require. The path must be outside home directories,
/// which the daemon that creates volumes cannot see.
fn has_uniform_mount(context: Context<'_, '_>, roles: &[Role]) -> bool {
    let nodes = context.hosts.iter().filter(|host| host.has_any_role(roles));
    let paths: BTreeSet<_> = nodes.map(|host| context.storage?.mount_on(&host.name().into())).collect();
    let is_visible = |path: &str| !["/home", "/root"].iter().any(|home| std::path::Path::new(path).starts_with(home));
    paths.len() == 1 && paths.into_iter().all(|path| path.is_some_and(is_visible))
}

fn unmet_requirement(kubernetes: &Kubernetes, platform: Platform, context: Context<'_, '_>) -> Option<&'static str> {
    let roles = Kubernetes::node_roles(Some(platform));
    let is_direct_api =
        |e: &Endpoint| e.name == CONTROL && !e.proxied && matches!(e.ports[..], [port] if !is_reserved_port(port));
    let nodes = context.hosts.iter().filter(|host| host.has_any_role(&roles));
    let nodes: Vec<_> = nodes.filter_map(|host| host.address).collect();
    let networks = || context.networks.iter().filter_map(|network| network.cidr);
    let (pods, services) = (IpNet::V4(kubernetes.pods), IpNet::V4(kubernetes.services));
    let overlap = |a: IpNet, b: IpNet| a.contains(&b) || b.contains(&a);
    let bridge = kubernetes.plugin == NetworkPlugin::Bridge;
    let subnets: BTreeSet<_> = nodes.iter().map(|node| kubernetes.pod_subnet(*node)).collect();
    let has_role_without =
        |role, other: &[Role]| context.hosts.iter().any(|host| host.has_any_role(&[role]) && !host.has_any_role(other));
    let reasons = [
        ("version", !Kubernetes::MINORS.contains(&kubernetes.minor)),
        ("endpoint", !context.endpoints.iter().any(is_direct_api)),
        ("even", context.hosts.iter().filter(|host| host.has_any_role(&[Role::Control])).count().is_multiple_of(2)),
        (
            "members",
            kubernetes.shares_etcd
                && has_role_without(Role::Etcd, &[])
                && has_role_without(Role::Control, &[Role::Etcd]),
        ),
        ("rights", kubernetes.shares_etcd && platform.is_etcd_client()),
        ("mount", kubernetes.storage_class.is_some() && !has_uniform_mount(context, &roles)),
        ("secret", kubernetes.etcd_proxy && !platform.is_etcd_client()),
        ("ipv6", nodes.iter().any(std::net::IpAddr::is_ipv6)),
        ("overlap", overlap(pods, services) || networks().any(|net| overlap(net, pods) || overlap(net, services))),
        ("apart", bridge && !networks().any(|net| nodes.iter().all(|node| net.contains(node)))),
        ("crowded", if bridge { subnets.len() } else { 1 << (24 - kubernetes.pods.prefix_len()) } < nodes.len()),
    ];
    reasons.into_iter().find_map(|(why, applies)| applies.then_some(why))
}

/// Refuses labels and taints on hosts that are not Kubernetes nodes. `platform` is `None` without Kubernetes.
pub(super) fn require_nodes(hosts: &[CheckedHost<'_>], platform: Option<Platform>, found: &mut Findings) {
    let is_node = |host: &&CheckedHost<'_>| platform.is_some() && host.has_any_role(&Kubernetes::node_roles(platform));
    for host in hosts.iter().filter(|host| !host.has_invalid_roles && !is_node(host)) {
        if let Some(at) = host.raw.labels.values().chain(&host.raw.taints).next() {
            found.add(codes::NOT_A_NODE.at(at.span).arg("host", host.name()));
        }
    }
}
