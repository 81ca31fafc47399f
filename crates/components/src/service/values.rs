//! The values of template variables (`{{ name }}`) on one host.

use model::{Cluster, DatabaseMode, Host, Part, Run, Service, Template, Variable};
use wire::service::{Escape, SecretPiece};

use crate::shared::addresses;

/// The database's address for services. It is a name, so that it survives a change of the IP address (RA16-13).
pub(super) fn database(cluster: &Cluster) -> Option<(String, u16)> {
    if let DatabaseMode::External { host, port, .. } = &cluster.database.as_ref()?.mode {
        return Some((host.clone(), *port));
    }
    let endpoint = cluster.endpoint(model::DATABASE)?;
    Some((endpoint_host_name(cluster, endpoint), *endpoint.ports.first()?))
}

/// The login that must succeed before a service starts for the first time. An external database is checked by preflight, and
/// an external load balancer may be configured only after `apply`.
pub(super) fn login_check(cluster: &Cluster) -> Option<wire::Resource> {
    let endpoint = cluster.endpoint(model::DATABASE)?;
    if cluster.database_members().is_empty() || matches!(endpoint.kind, model::EndpointKind::External { .. }) {
        return None;
    }
    let (host, port) = database(cluster)?;
    let user = cluster.database.as_ref()?.schemas.first()?.user.clone();
    Some(wire::Resource::SqlLogin { host, port, user, password: None })
}

/// `HOST:PORT`, with brackets around an IPv6 address.
pub(super) fn host_port((host, port): &(String, u16)) -> String {
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}

fn endpoint_host_name(cluster: &Cluster, endpoint: &model::Endpoint) -> String {
    let address = addresses::address(cluster, endpoint);
    let internal_name =
        || endpoint.names.first().cloned().unwrap_or_else(|| addresses::endpoint_name(cluster, &endpoint.name));
    if address.parse::<std::net::IpAddr>().is_ok() { internal_name() } else { address }
}

/// One server of a service on one host.
#[derive(Clone, Copy)]
pub(crate) struct ServiceInstance<'a> {
    pub cluster: &'a Cluster,
    pub host: &'a Host,
    pub service: &'a Service,
    /// The spare port, if this is the server that runs alongside the old version.
    spare: Option<u16>,
}

impl<'a> ServiceInstance<'a> {
    pub fn new(cluster: &'a Cluster, host: &'a Host, service: &'a Service) -> Self {
        Self { cluster, host, service, spare: None }
    }

    /// The instance of this service on its spare port, if it has one.
    pub fn on_spare_port(self) -> Option<Self> {
        Some(Self { spare: Some(self.service.spare_port()?), ..self })
    }

    pub fn is_spare(self) -> bool {
        self.spare.is_some()
    }

    /// The base name of this server's files, units and container.
    pub fn name(self) -> String {
        if self.is_spare() { wire::service::spare_name(&self.service.name) } else { self.service.name.clone() }
    }

    /// The port on which this server listens in place of the service's `port`.
    pub fn port(self, port: u16) -> u16 {
        self.spare.unwrap_or(port)
    }

    /// The `/etc/hosts` lines for the endpoint names that the service's templates use.
    pub fn hosts_lines(self, run: &Run) -> Vec<String> {
        let endpoints = run.templates().flat_map(Template::variables).filter_map(|variable| match variable {
            Variable::Endpoint(name) => self.cluster.endpoint(name),
            Variable::DatabaseHost | Variable::DatabaseUrl(_) => self.cluster.endpoint(model::DATABASE),
            _ => None,
        });
        let endpoint_names: Vec<_> = endpoints.map(|endpoint| endpoint_host_name(self.cluster, endpoint)).collect();
        let line = |(address, names): (_, Vec<String>)| {
            Some(format!("{address} {}", names.iter().find(|name| endpoint_names.contains(name))?))
        };
        addresses::endpoint_host_entries(self.cluster).filter_map(line).collect()
    }

    /// Expands a template, with references in place of its secrets.
    pub fn pieces(self, template: &Template, escape: Escape) -> Vec<SecretPiece> {
        let pieces = template.0.iter().flat_map(|part| match part {
            Part::Text(text) => vec![SecretPiece::Text(text.clone())],
            Part::Variable(variable) => self.expand_variable(variable),
        });
        let escaped = |piece| match piece {
            SecretPiece::Text(text) => SecretPiece::Text(escape.apply(&text)),
            SecretPiece::Secret(name, Escape::None) => SecretPiece::Secret(name, escape),
            in_url @ SecretPiece::Secret(..) => in_url,
        };
        pieces.map(escaped).collect()
    }

    /// Expands a template that has no secrets.
    pub fn text(self, template: &Template) -> String {
        let text = |piece| if let SecretPiece::Text(text) = piece { text } else { String::new() };
        self.pieces(template, Escape::None).into_iter().map(text).collect()
    }

    /// The account that owns a schema; an external database has one for all.
    fn user(self, schema: &str) -> String {
        let user = self.cluster.database.as_ref().and_then(|database| match &database.mode {
            DatabaseMode::External { user, .. } => Some(user),
            _ => database.schemas.iter().find(|s| s.name == schema).map(|s| &s.user),
        });
        user.cloned().unwrap_or_default()
    }

    fn expand_variable(self, variable: &Variable) -> Vec<SecretPiece> {
        let Self { cluster, host, service, .. } = self;
        let database = database(cluster).unwrap_or_default();
        let text = match variable {
            Variable::Cluster => cluster.name.clone(),
            Variable::HostName => host.name.to_string(),
            Variable::HostAddress => host.address.to_string(),
            Variable::Peers => {
                let peers = service.hosts().iter().filter_map(|host| cluster.host(host));
                peers.map(|host| host.address.to_string()).collect::<Vec<_>>().join(",")
            }
            Variable::Port => service.ports.first().map(|port| self.port(*port).to_string()).unwrap_or_default(),
            Variable::Vip => service.vip.map(|vip| vip.addr().to_string()).unwrap_or_default(),
            Variable::HeapMib => (service.run.as_ref().and_then(|run| run.memory_mib).unwrap_or(0) * 3 / 4).to_string(),
            Variable::Endpoint(name) => {
                cluster.endpoint(name).map(|e| endpoint_host_name(cluster, e)).unwrap_or_default()
            }
            Variable::DatabaseHost => database.0,
            Variable::DatabasePort => database.1.to_string(),
            Variable::DatabaseUser(schema) => self.user(schema),
            Variable::DatabasePassword(schema) => return vec![SecretPiece::Secret(self.user(schema), Escape::None)],
            Variable::Secret(name) => return vec![SecretPiece::Secret(service.secret_name(name), Escape::None)],
            Variable::DatabaseUrl(schema) => {
                return vec![
                    SecretPiece::Text(format!("{}:", Escape::Url.apply(&self.user(schema)))),
                    SecretPiece::Secret(self.user(schema), Escape::Url),
                    SecretPiece::Text(format!("@{}/{}", host_port(&database), Escape::Url.apply(schema))),
                ];
            }
        };
        vec![SecretPiece::Text(text)]
    }
}
