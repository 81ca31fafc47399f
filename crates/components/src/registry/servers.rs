//! The services on each host of the bootstrap pair: the registry, nginx for the registry and the files, and the sync
//! daemon.

use std::net::SocketAddr;

use minijinja::context;
use model::EndpointKind;
use wire::registry::{
    ANONYMOUS, DIRECTORY, GENERATION_FILENAME, Member, NameRouting, RUNTIME, SERVING_FLAG, SETTINGS, STATUS_FILENAME,
    Service, Settings, UPLOAD_PASSWORD_FILE, UPLOAD_SOCKET, UPLOADS_FILE, WitnessSettings,
};
use wire::resource::Certificate;
use wire::service::{Escape, SecretPiece};
use wire::{FactQuery, Resource, UnitEffect};

use super::dns;
use super::pair::{self, accepts_uploads, disable_if_inactive};
use crate::component::{HostFacts, Package};
use crate::gateway::{page, placement};
use crate::shared::units::BOOTSTRAP as WEB_UNIT;
use crate::shared::{
    addresses, agent_config, credentials, directory, kernel_settings, plain_file, render, secret_resource, trigger,
    unit_with_file,
};

pub(crate) const REGISTRY_UNIT: &str = "quorate-bootstrap-registry.service";
pub(super) const SYNC_DAEMON_UNIT: &str = "quorate-bootstrap-keeper.service";
/// The package's own unit, which would accept pushes on port 5000.
pub(super) const PACKAGED_REGISTRY_UNIT: &str = "docker-registry.service";
const CONFIG_DIR: &str = "/etc/quorate/bootstrap";
/// The registry listens only on loopback.
pub(super) const REGISTRY_PORT: u16 = 9349;
/// The number of other hosts that are queried for the latest generation and uploads.
const MAX_WITNESSES: usize = 5;

pub(super) const REGISTRY: Package = Package {
    units: &[REGISTRY_UNIT],
    accounts: "u docker-registry - \"Docker Registry\" /var/lib/docker-registry\n",
    ..Package::plain("docker-registry")
};

pub(super) fn queries() -> impl Iterator<Item = FactQuery> {
    [page::UNIT, PACKAGED_REGISTRY_UNIT].into_iter().map(|unit| FactQuery::Unit(unit.to_owned()))
}

pub(super) fn desired(at: HostFacts<'_>, service: &Service) -> Vec<Resource> {
    let vips = at.cluster.vips().filter(|(endpoint, _)| endpoint.pair).map(|(_, vip)| vip.address);
    let addresses = std::iter::once(at.host.address).chain(vips);
    let values = context! {
        listens => addresses.map(|address| SocketAddr::new(address, service.port).to_string()).collect::<Vec<_>>(),
        configuration => CONFIG_DIR, directory => DIRECTORY, runtime => RUNTIME, registry_port => REGISTRY_PORT,
        serves => SERVING_FLAG, status => STATUS_FILENAME, generation => GENERATION_FILENAME, program => wire::PROGRAM,
        takes_uploads => accepts_uploads(at.cluster), uploads => UPLOADS_FILE, socket => UPLOAD_SOCKET, anonymous => ANONYMOUS,
    };
    let text = |template| render(template, values.clone());
    let reload = || trigger(WEB_UNIT, UnitEffect::Reload);
    let certificates = format!("{CONFIG_DIR}/tls");
    let name = format!("bootstrap.{}.{}", at.host.name, at.cluster.name);
    let certificate = credentials::certificate(at, (&certificates, "server"), "root", name, reload());
    let mut resources = vec![
        Resource::package(page::PACKAGE.name),
        Resource::package(REGISTRY.name),
        directory(DIRECTORY, "root", "root", 0o755),
        directory(CONFIG_DIR, "root", "root", 0o755),
        directory(&certificates, "root", "root", 0o755),
        Resource::Certificate(Certificate { subjects: subjects(at, service), serves_only: true, ..certificate }),
        plain_file(&format!("{CONFIG_DIR}/nginx.conf"), text(include_str!("nginx.conf.j2")), reload()),
        plain_file(
            &format!("{CONFIG_DIR}/registry.yml"),
            text(include_str!("registry.yml.j2")),
            trigger(REGISTRY_UNIT, UnitEffect::Restart),
        ),
        // The daemon rereads it, so no restart is needed.
        plain_file(SETTINGS, agent_config::to_json(&settings(at, service)), vec![]),
    ];
    resources.extend(accepts_uploads(at.cluster).then(|| {
        secret_resource(
            UPLOAD_PASSWORD_FILE,
            "root",
            0o600,
            model::Bootstrap::UPLOAD_PASSWORD_SECRET,
            vec![SecretPiece::Secret(model::Bootstrap::UPLOAD_PASSWORD_SECRET.to_owned(), Escape::None)],
            vec![],
        )
    }));
    if at.cluster.vips().any(|(endpoint, vip)| endpoint.pair && vip.address.is_ipv6()) {
        resources.extend(kernel_settings("/etc/sysctl.d/92-quorate-bootstrap.conf", include_str!("ipv6.conf")));
    }
    resources.extend(disable_if_inactive(at, page::UNIT).filter(|_| !placement::has_page(at.cluster, at.host)));
    resources.extend(disable_if_inactive(at, PACKAGED_REGISTRY_UNIT));
    resources.extend(unit_with_file(SYNC_DAEMON_UNIT, text(include_str!("keeper.service.j2")), UnitEffect::Restart));
    resources.extend(unit_with_file(REGISTRY_UNIT, text(include_str!("registry.service.j2")), UnitEffect::Restart));
    resources.extend(unit_with_file(WEB_UNIT, text(include_str!("web.service.j2")), UnitEffect::Restart));
    resources
}

/// The certificate's subjects: the pair's name, and the addresses of both hosts (DCE-5, DCE-6).
fn subjects(at: HostFacts<'_>, service: &Service) -> Vec<String> {
    let mut subjects: Vec<_> = at.cluster.bootstrap_hosts().iter().map(|host| host.address.to_string()).collect();
    subjects.push(service.name.clone());
    if let Some(endpoint) = at.cluster.bootstrap_pair_endpoint() {
        subjects
            .extend([addresses::address(at.cluster, endpoint), addresses::endpoint_name(at.cluster, &endpoint.name)]);
        subjects.extend(endpoint.names.iter().cloned());
    }
    subjects.sort_unstable();
    subjects.dedup();
    subjects
}

fn settings(HostFacts { cluster, host, .. }: HostFacts<'_>, service: &Service) -> Settings {
    let pair = cluster.bootstrap_hosts();
    let member = |host: &model::Host| Member { host: host.name.to_string(), address: host.address };
    let front = match (cluster.bootstrap_pair_endpoint().map(|endpoint| &endpoint.kind), dns::settings(cluster)) {
        (Some(EndpointKind::Vip(vip)), _) => NameRouting::Vip(vip.address),
        (_, Some(dns)) => NameRouting::Dns {
            server: dns.server.as_ref().map_or(host.address, |server| server.address),
            ttl_s: dns.ttl_s,
            key: dns::key_file(dns).to_owned(),
        },
        _ => NameRouting::Outside,
    };
    Settings {
        service: service.clone(),
        me: member(host),
        peer: pair.iter().find(|other| other.name != host.name).map(|other| member(other)),
        primary: pair.first().map_or(&host.name, |first| &first.name).to_string(),
        front,
        witnesses: witnesses(cluster).map(|other| other.address).collect(),
    }
}

fn witnesses(cluster: &model::Cluster) -> impl Iterator<Item = &model::Host> {
    let pair = cluster.bootstrap_hosts();
    cluster.hosts.iter().filter(move |other| !pair.iter().any(|member| member.name == other.name)).take(MAX_WITNESSES)
}

/// The settings with which a host records the pair's uploads; `None` unless it is a witness of two bootstrap hosts that
/// accept uploads.
pub(crate) fn witness_settings(HostFacts { cluster, host, .. }: HostFacts<'_>) -> Option<WitnessSettings> {
    let pair: Vec<_> = cluster.bootstrap_hosts().iter().map(|member| member.address).collect();
    let polls = accepts_uploads(cluster) && pair.len() > 1 && witnesses(cluster).any(|other| other.name == host.name);
    pair::service(cluster).filter(|_| polls).map(|service| WitnessSettings { service, pair })
}
