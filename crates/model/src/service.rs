//! Services that Quorate runs, checks and publishes, or only includes in its failure calculations.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

use ipnet::IpNet;
use serde::{Deserialize, Serialize};

use crate::capability::Capability;
use crate::file_source::FileSource;
use crate::template::{Template, Variable};
use crate::types::{Cluster, HostName, SecretSource};

/// The default of [`Run::start_s`].
pub(crate) const DEFAULT_START_S: u32 = 60;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Service {
    /// Unique in the file; a DNS label.
    pub name: String,
    pub place: ServicePlacement,
    /// The capability that depends on the service.
    pub capability: Capability,
    /// `None` if the service is managed externally.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<Run>,
    /// `None` if the service is only used in failure calculations. Always set if it is run or published.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub health: Option<Health>,
    /// Its listening ports, including those of its routes and its health check; sorted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<u16>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub routes: Vec<Route>,
    /// The virtual IP of a singleton service, with the prefix length of its network.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vip: Option<IpNet>,
    /// The login of an external service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<ServiceAccount>,
}

/// The name of the [`ServiceAccount`] password among the service's secrets.
pub const ACCOUNT_SECRET: &str = "password";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceAccount {
    pub user: String,
    pub password: SecretSource,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ServicePlacement {
    /// On these hosts, of which at least `needs` must work; 1 ≤ `needs` ≤ their number.
    Hosts { hosts: Vec<HostName>, needs: usize },
    /// Outside the cluster's hosts.
    External { address: String },
}

/// How Quorate runs a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    pub program: Program,
    /// Distribution packages to install first.
    pub packages: Vec<String>,
    pub env: BTreeMap<String, Template>,
    /// File contents by absolute path, as the service sees it.
    pub files: BTreeMap<String, Template>,
    /// The files and directories that are copied from the operator's machine, by absolute path.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub sources: BTreeMap<String, FileSource>,
    /// The service's secrets by name. Those without a source are generated.
    pub secrets: BTreeMap<String, Option<SecretSource>>,
    pub memory_mib: Option<u32>,
    pub user: Option<String>,
    /// The uid and gid of the service's generated account, if the file sets them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uid: Option<u32>,
    /// Replaces the entrypoint of a container's image.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entrypoint: Option<String>,
    pub time_zone: Option<String>,
    /// Startup timeout for the health check to pass.
    pub start_s: u32,
    /// Time to wait for open connections before a stop.
    pub drain_s: u32,
    /// The port on which a new version runs alongside the old one. If set, the service has one port and is published.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub spare_port: Option<u16>,
    /// Whether it needs the shared storage, which all its hosts then mount.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub storage: bool,
    /// Whether it is a singleton: one host runs it and the others stand by. Implies `storage`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub once: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Program {
    /// A container. `reference` ends in a digest; `archive` is a path on the hosts; volumes are `host:container[:ro]`.
    Image { reference: String, archive: Option<PathBuf>, args: Vec<Template>, volumes: Vec<String>, runtime: Runtime },
    /// A systemd unit that a package installs.
    Unit(String),
    /// The absolute path of an executable, and its arguments.
    Command(Vec<Template>),
    /// The NFS server in front of the shared storage, for clients in these networks.
    Export { clients: Vec<IpNet> },
}

/// A container runtime.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Runtime {
    /// Podman, which Quorate installs if necessary.
    #[default]
    Podman,
    /// Docker, which must already be installed.
    Docker,
}

impl Runtime {
    pub const ALL: [Self; 2] = [Self::Podman, Self::Docker];

    /// The name in the cluster file, which is also the name of the binary.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Podman => "podman",
            Self::Docker => "docker",
        }
    }
}

/// The health check of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Health {
    Http {
        port: u16,
        path: String,
    },
    Tcp {
        port: u16,
    },
    /// The standard gRPC health service reports `service` as serving. The empty name stands for the whole server.
    Grpc {
        port: u16,
        service: String,
    },
    Command(Vec<String>),
    /// An NFS server responds to an RPC call.
    Nfs {
        port: u16,
    },
    /// The systemd unit is active, which is all that can be checked for a service without ports.
    Runs,
}

/// A gateway route from an endpoint to a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Route {
    pub endpoint: String,
    pub protocol: Protocol,
    /// The service's port.
    pub port: u16,
    /// The endpoint's ports; never empty, and exactly one for TCP.
    pub at: Vec<u16>,
    /// Host names to match, such as `a.example.com` or `*.example.com`. An empty list matches any.
    pub hosts: Vec<String>,
    /// The path prefix without a trailing slash, so empty for all paths.
    pub path: String,
    /// Idle timeout of a backend.
    pub timeout_s: u32,
    pub max_body_mib: Option<u32>,
    /// Session affinity by client address.
    pub sticky: bool,
    /// `None`: the gateways connect to the service without TLS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backend_tls: Option<BackendTls>,
}

/// TLS from the gateways to a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackendTls {
    /// Sent as SNI, and required in the certificate. `None` only with [`BackendTrust::Any`].
    pub server_name: Option<String>,
    pub trust: BackendTrust,
}

/// Which certificates of a service are accepted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum BackendTrust {
    /// Trust the CAs in the host's trust store.
    System,
    /// Trust these CAs, in PEM.
    Ca(String),
    /// Verification is disabled.
    Any,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Protocol {
    /// HTTP with round-robin balancing. WebSocket upgrades are allowed.
    #[default]
    Http,
    /// HTTP and WebSocket with least-connections balancing.
    Websocket,
    /// gRPC over HTTP/2 with least-connections balancing.
    Grpc,
    /// TCP passthrough.
    Tcp,
}

impl Protocol {
    pub const ALL: [Self; 4] = [Self::Http, Self::Websocket, Self::Grpc, Self::Tcp];

    /// The name in the cluster file.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Http => "http",
            Self::Websocket => "websocket",
            Self::Grpc => "grpc",
            Self::Tcp => "tcp",
        }
    }
}

impl Service {
    /// The hosts that run it; empty for an external service.
    pub fn hosts(&self) -> &[HostName] {
        match &self.place {
            ServicePlacement::Hosts { hosts, .. } => hosts,
            ServicePlacement::External { .. } => &[],
        }
    }

    /// The name of one of its secrets among the cluster's secrets. It cannot collide with an account name.
    pub fn secret_name(&self, name: &str) -> String {
        format!("service/{}/{name}", self.name)
    }

    /// The port on which a new version runs alongside the old one.
    pub fn spare_port(&self) -> Option<u16> {
        self.run.as_ref()?.spare_port
    }

    pub fn all_ports(&self) -> impl Iterator<Item = u16> {
        self.ports.iter().copied().chain(self.spare_port())
    }

    /// The TLS settings for one of its ports, if a route enables backend TLS there.
    pub fn tls_at(&self, port: u16) -> Option<&BackendTls> {
        self.routes.iter().filter(|route| route.port == port).find_map(|route| route.backend_tls.as_ref())
    }

    pub fn uses_storage(&self) -> bool {
        self.run.as_ref().is_some_and(|run| run.storage)
    }

    /// Whether it is a singleton: one host runs it and the others stand by.
    pub fn is_singleton(&self) -> bool {
        self.run.as_ref().is_some_and(|run| run.once)
    }

    /// Whether it is the service that implements `storage.export`.
    pub fn is_export(&self) -> bool {
        self.run.as_ref().is_some_and(|run| matches!(run.program, Program::Export { .. }))
    }

    /// Whether any of its templates uses a database variable.
    pub fn uses_database(&self) -> bool {
        self.run.iter().flat_map(Run::templates).flat_map(Template::variables).any(Variable::refers_to_database)
    }
}

impl Run {
    /// `None` if the service is not a container.
    pub fn runtime(&self) -> Option<Runtime> {
        if let Program::Image { runtime, .. } = self.program { Some(runtime) } else { None }
    }

    /// The paths of all entries of `files`, as the service sees them.
    pub fn file_paths(&self) -> impl Iterator<Item = &String> {
        self.files.keys().chain(self.sources.keys())
    }

    pub fn templates(&self) -> impl Iterator<Item = &Template> {
        let args = match &self.program {
            Program::Image { args, .. } | Program::Command(args) => args.as_slice(),
            Program::Unit(_) | Program::Export { .. } => &[],
        };
        args.iter().chain(self.env.values()).chain(self.files.values())
    }
}

impl Cluster {
    /// The names of all service secrets, with the source of each one that is not generated.
    pub fn service_secrets(&self) -> impl Iterator<Item = (String, Option<&SecretSource>)> {
        self.services.iter().flat_map(|service| {
            let secrets = service.run.iter().flat_map(|run| &run.secrets);
            let account =
                service.account.iter().map(|account| (service.secret_name(ACCOUNT_SECRET), Some(&account.password)));
            secrets.map(|(name, source)| (service.secret_name(name), source.as_ref())).chain(account)
        })
    }

    /// The virtual IPs of singleton services.
    pub fn service_vips(&self) -> impl Iterator<Item = (&Service, IpAddr)> {
        self.services.iter().filter_map(|service| Some((service, service.vip?.addr())))
    }

    /// Whether an address is the virtual IP of an endpoint or a service.
    pub fn is_vip(&self, address: IpAddr) -> bool {
        self.vips().any(|(_, vip)| vip.address == address) || self.service_vips().any(|(_, vip)| vip == address)
    }

    pub fn routes(&self) -> impl Iterator<Item = (&Service, &Route)> {
        self.services.iter().flat_map(|service| service.routes.iter().map(move |route| (service, route)))
    }
}
