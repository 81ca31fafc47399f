//! Derives the clients' targets from the cluster file and the cluster's secrets.

use std::net::{IpAddr, SocketAddr};

use components::release;
use model::{Capability, Cluster, DATABASE_PORT, EndpointKind, Health, Host, Protocol, Route, Service};
use pki::kubernetes::Subject;
use secret::Secret;
use time::{Duration, OffsetDateTime};
use wire::ProbeKind;
use wire::kubernetes::{ADMINS, CA, CLIENT_CA};
use wire::platform::Account;
use wire::state::ClusterSecrets;

use super::{Error, Platform};

/// Slightly longer than any drill.
const CERTIFICATE_LIFE: Duration = Duration::hours(24);

/// With a longer DNS TTL, clients recover later than a trial waits for them.
const MAX_DNS_TTL_S: u32 = 10;

/// The largest number of hosts whose shared storage is probed.
const MAX_MOUNTS: usize = 8;

/// The largest number of workers that run the drill's pods.
const MAX_WORKERS: usize = 8;

/// The services that the clients use.
#[derive(Clone, Debug, Default)]
pub struct Targets {
    pub database: Option<Database>,
    pub coordination: Option<Coordination>,
    pub ingress: Option<HttpTarget>,
    /// A service's page behind the gateways, and the capability that it measures.
    pub service: Option<(Capability, HttpTarget)>,
    /// The agents' reports on their last write to the shared storage. One success is enough.
    pub storage: Vec<HttpTarget>,
    pub bootstrap: Option<Bootstrap>,
    pub kubernetes: Option<Kubernetes>,
    pub platform: Option<Platform>,
}

/// Kubernetes' API, with a certificate that is valid for a day and exists only in memory.
#[derive(Clone, Debug)]
pub struct Kubernetes {
    /// The stable endpoint.
    pub address: SocketAddr,
    /// PEM.
    pub ca: String,
    /// The certificate and its key, PEM.
    pub identity: Secret,
    /// The nodes that run the drill's pods, by name.
    pub workers: Vec<(String, IpAddr)>,
}

/// The bootstrap pair, over HTTPS.
#[derive(Clone, Debug)]
pub struct Bootstrap {
    pub service: wire::registry::Service,
    pub discovery: Discovery,
    /// PEM.
    pub ca: String,
}

/// How a client finds a server's address.
#[derive(Clone, Debug)]
pub enum Discovery {
    At(IpAddr),
    /// By querying these DNS servers.
    ByName(Vec<SocketAddr>),
}

/// MariaDB, with an account that may create and drop tables in a schema.
#[derive(Clone, Debug)]
pub struct Database {
    /// The stable endpoint.
    pub address: SocketAddr,
    pub schema: String,
    pub user: String,
    pub password: Secret,
    /// Each server with its host name, for reading its local copy at the end.
    pub members: Vec<(String, SocketAddr)>,
}

/// etcd, with mutual TLS.
#[derive(Clone, Debug)]
pub struct Coordination {
    /// Each member's client port by its host's name.
    pub members: Vec<(String, SocketAddr)>,
    /// The CA of the members' certificates, PEM.
    pub ca: String,
    /// The client's certificate chain, PEM.
    pub certificate: String,
    /// PKCS#8, PEM.
    pub key: Secret,
}

/// A page that is served over HTTP.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HttpTarget {
    /// The stable endpoint.
    pub address: SocketAddr,
    /// The value of the `Host` header.
    pub host: String,
    pub path: String,
    /// Text that the page must contain. The word after it, if any, names the host that responded. If empty, any status
    /// below 400 is a success.
    pub expected: String,
}

impl Targets {
    pub(crate) fn omit_pods(&mut self) {
        if let Some(kubernetes) = &mut self.kubernetes {
            kubernetes.workers.clear();
        }
    }

    /// The targets of a cluster. Issues a client certificate for etcd that is valid for a day and exists only in
    /// memory. `resolve` looks up the names of external load balancers.
    ///
    /// # Errors
    /// If the database account has no password, or a certificate cannot be issued.
    pub fn from_cluster(
        cluster: &Cluster,
        secrets: &ClusterSecrets,
        now: OffsetDateTime,
        resolve: impl Fn(&str) -> Option<IpAddr>,
    ) -> Result<Self, Error> {
        let address = |endpoint: &str| match &cluster.endpoint(endpoint)?.kind {
            EndpointKind::External { address } => resolve(address),
            _ => address_of(cluster, endpoint),
        };
        let service = service(cluster).map(|(service, page)| (service.capability, page));
        Ok(Self {
            database: database(cluster, secrets, address(model::DATABASE))?,
            coordination: coordination(cluster, secrets, now)?,
            ingress: ingress(cluster, address(model::PLATFORM))
                .filter(|_| service.as_ref().is_none_or(|(capability, _)| *capability != Capability::Ingress)),
            service,
            platform: platform(cluster, secrets, &resolve),
            kubernetes: kubernetes_api_address(cluster)
                .map(|address| kubernetes(cluster, address, secrets, now))
                .transpose()?
                .flatten(),
            storage: storage(cluster)
                .into_iter()
                .map(|host| health_check_target(host, components::STORAGE_HEALTH_CHECK))
                .collect(),
            bootstrap: bootstrap(cluster).map(|(service, found)| Bootstrap {
                service,
                discovery: found,
                ca: runner::credentials::external_ca::roots(secrets),
            }),
        })
    }
}

fn platform(cluster: &Cluster, secrets: &ClusterSecrets, resolve: impl Fn(&str) -> Option<IpAddr>) -> Option<Platform> {
    let (definition, _) = release::definition_of(cluster)?;
    let url = definition.url(cluster).ok()?;
    let name = release::url_host(&url);
    let is_known = name.parse::<IpAddr>().is_ok() || resolve(name).is_some();
    let endpoint = release::login_endpoint(cluster).filter(|_| !is_known);
    let address = endpoint.and_then(|endpoint| address_of(cluster, &endpoint.name));
    let password = secrets.passwords.get(release::MONITOR_SECRET)?.clone();
    let account = Account { user: release::MONITOR_USER.to_owned(), password };
    Some(Platform { id: definition.profile().id, url, address, account })
}

fn database(cluster: &Cluster, secrets: &ClusterSecrets, endpoint: Option<IpAddr>) -> Result<Option<Database>, Error> {
    let members: Vec<_> = cluster
        .database_members()
        .iter()
        .map(|h| (h.name.to_string(), SocketAddr::new(h.address, DATABASE_PORT)))
        .collect();
    let schema = cluster.database.as_ref().and_then(|d| d.schemas.first());
    let port = cluster.endpoint(model::DATABASE).and_then(|e| e.ports.first()).copied().unwrap_or(DATABASE_PORT);
    let endpoint = endpoint.map(|a| SocketAddr::new(a, port));
    let (Some(schema), Some(address)) = (schema, endpoint.or(members.first().map(|(_, a)| *a))) else {
        return Ok(None);
    };
    let password = secrets.passwords.get(&schema.user).cloned();
    Ok(Some(Database {
        address,
        schema: schema.name.clone(),
        user: schema.user.clone(),
        password: password.ok_or_else(|| Error::NoPassword(schema.user.clone()))?,
        members,
    }))
}

fn coordination(
    cluster: &Cluster,
    secrets: &ClusterSecrets,
    now: OffsetDateTime,
) -> Result<Option<Coordination>, Error> {
    let address = |host| {
        components::by_id("etcd")?.monitoring().probes(cluster, host).into_iter().find_map(|p| match p.kind {
            ProbeKind::Etcd { address, .. } => Some((host.name.to_string(), address)),
            _ => None,
        })
    };
    let members: Vec<_> = cluster.etcd_members().into_iter().filter_map(address).collect();
    if members.is_empty() {
        return Ok(None);
    }
    let intermediate = pki::Intermediate {
        certificate: secrets.intermediate_certificate.clone(),
        key: secrets.intermediate_key.clone(),
    };
    let issued = pki::issue_client(&intermediate, &format!("drill.{}", cluster.name), CERTIFICATE_LIFE, now)?;
    let ca = secrets.root_certificate.clone();
    Ok(Some(Coordination { members, ca, certificate: issued.chain, key: issued.key }))
}

fn ingress(cluster: &Cluster, endpoint: Option<IpAddr>) -> Option<HttpTarget> {
    let gateway = components::by_id("gateway")?;
    let host = gateway.hosts(cluster).into_iter().find(|host| host.roles.contains(&model::Role::Gateway))?;
    let published = |port| cluster.endpoint(model::PLATFORM).is_none_or(|e| e.ports.contains(&port));
    let (address, path) = gateway.monitoring().probes(cluster, host).into_iter().find_map(|p| match p.kind {
        ProbeKind::Http { address, path, .. } if published(address.port()) => Some((address, path)),
        _ => None,
    })?;
    Some(HttpTarget {
        address: endpoint.map_or(address, |a| SocketAddr::new(a, address.port())),
        host: cluster.endpoint(model::PLATFORM).and_then(|e| e.names.first()).unwrap_or(&cluster.name).clone(),
        path,
        // Every gateway's page starts with this, followed by the host name.
        expected: cluster.name.clone(),
    })
}

/// The hosts that report whether they can write a shared file. Empty if a service's page measures that capability.
pub(crate) fn storage(cluster: &Cluster) -> Vec<&Host> {
    let by_page = service(cluster).is_some_and(|(service, _)| service.capability == Capability::Storage);
    components::hosts_of(cluster, components::MOUNT).into_iter().filter(|_| !by_page).take(MAX_MOUNTS).collect()
}

/// The bootstrap pair's address, if it fails over automatically and no service's page measures that capability.
pub(crate) fn bootstrap(cluster: &Cluster) -> Option<(wire::registry::Service, Discovery)> {
    let by_page = service(cluster).is_some_and(|(service, _)| service.capability == Capability::Artifacts);
    let named = components::registry::name_servers(cluster).filter(|(_, ttl_s)| *ttl_s <= MAX_DNS_TTL_S);
    let named = named.map(|(servers, _)| servers.into_iter().map(|at| SocketAddr::new(at, net::dns::PORT)).collect());
    let found = address_of(cluster, model::BOOTSTRAP).map(Discovery::At).or(named.map(Discovery::ByName));
    components::registry::service(cluster).zip(found).filter(|_| !by_page)
}

/// The Kubernetes API, if its endpoint has an IP address and no service's page measures that capability.
pub(crate) fn kubernetes_api_address(cluster: &Cluster) -> Option<SocketAddr> {
    let by_page = service(cluster).is_some_and(|(service, _)| service.capability == Capability::Control);
    cluster.kubernetes.as_ref().filter(|_| !by_page).and(components::kubernetes::endpoint(cluster).parse().ok())
}

/// The nodes that run the drill's pods, unless a service's page already measures that capability.
pub(crate) fn workers(cluster: &Cluster) -> Vec<&Host> {
    let by_page = service(cluster).is_some_and(|(service, _)| service.capability == Capability::Workloads);
    cluster
        .workers()
        .into_iter()
        .filter(|_| !by_page && kubernetes_api_address(cluster).is_some())
        .take(MAX_WORKERS)
        .collect()
}

fn kubernetes(
    cluster: &Cluster,
    address: SocketAddr,
    secrets: &ClusterSecrets,
    now: OffsetDateTime,
) -> Result<Option<Kubernetes>, Error> {
    let [ca, clients] = [CA, CLIENT_CA].map(|stem| components::kubernetes::authorities::authority(secrets, stem));
    let Some((ca, clients)) = ca.zip(clients) else { return Ok(None) };
    let subject = Subject { days: 1, ..Subject::client("quorate:drill", Some(ADMINS)) };
    let issued = pki::kubernetes::issue(&clients, subject, None, now)?;
    let workers = workers(cluster).into_iter().map(|host| (host.name.to_string(), host.address)).collect();
    Ok(Some(Kubernetes {
        address,
        workers,
        ca: ca.certificate,
        identity: Secret::new(issued.chain + issued.key.expose()),
    }))
}

fn health_check_target(host: &Host, name: &str) -> HttpTarget {
    let (address, path) = (SocketAddr::new(host.address, wire::AGENT_PORT), format!("/verdict/{name}"));
    HttpTarget { address, host: host.name.to_string(), path, expected: String::new() }
}

/// The first service whose health page clients get over plain HTTP.
pub(crate) fn service<'c>(cluster: &'c Cluster) -> Option<(&'c Service, HttpTarget)> {
    let has_no_dedicated_client =
        |service: &Service| ![Capability::Database, Capability::Coordination].contains(&service.capability);
    let page = |service: &Service, route: &Route| {
        let Some(Health::Http { port, path }) = &service.health else { return None };
        let tls = cluster.endpoint(&route.endpoint)?.tls.as_ref();
        let at = route.at.iter().find(|at| tls.is_none_or(|tls| !tls.redirect && !tls.ports.contains(at)))?;
        let is_under_route =
            path.strip_prefix(&route.path).is_some_and(|rest| rest.is_empty() || rest.starts_with(['/', '?']));
        let host = route.hosts.first().map_or_else(|| cluster.name.clone(), |host| host.replace('*', "drill"));
        let address = SocketAddr::new(address_of(cluster, &route.endpoint)?, *at);
        let is_usable = has_no_dedicated_client(service)
            && is_under_route
            && route.port == *port
            && matches!(route.protocol, Protocol::Http | Protocol::Websocket);
        is_usable.then(|| HttpTarget { address, host, path: path.clone(), expected: String::new() })
    };
    let at_vip = |(service, vip): (&'c Service, IpAddr)| {
        let Some(Health::Http { port, path }) = service.health.as_ref().filter(|_| has_no_dedicated_client(service))
        else {
            return None;
        };
        // There is no gateway in between that could connect to the service with TLS.
        let address = service.tls_at(*port).is_none().then(|| SocketAddr::new(vip, *port))?;
        Some((service, HttpTarget { address, host: cluster.name.clone(), path: path.clone(), expected: String::new() }))
    };
    let routed = cluster.routes().find_map(|(service, route)| Some((service, page(service, route)?)));
    routed.or_else(|| cluster.service_vips().find_map(at_vip))
}

/// The endpoint's IP address, if the cluster file has one.
fn address_of(cluster: &Cluster, endpoint: &str) -> Option<IpAddr> {
    match &cluster.endpoint(endpoint)?.kind {
        EndpointKind::Vip(vip) => Some(vip.address),
        EndpointKind::External { address } => address.parse().ok(),
        EndpointKind::Host { host } => cluster.host(host).map(|h| h.address),
        EndpointKind::Dns { .. } => None,
    }
}
