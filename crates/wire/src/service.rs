//! A service's specification on a host. It is replaced with each version, so that a server is evaluated with the check of
//! its own version.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

/// Contains `NAME.json`, and `NAME/` with the files that only root may read.
pub const DIRECTORY: &str = "/etc/quorate/services";
/// Reading key: the server is starting or stopping. Gateways keep its connections, but send it no new ones.
pub const DRAINING: &str = "drains";
/// Reading key: the server's check is too slow. It still serves if no other server does.
pub const SLOW: &str = "slow";

/// Reading key: the state of the new version that runs at a spare port during an update: `ready`, or `drain` while it
/// starts or stops. Also the suffix of that spare server's name.
pub const SPARE_MARKER: &str = "beside";
/// Holds `NAME.json` of the version that was started last, and `NAME.out`.
pub const RUNTIME: &str = "/run/quorate-services";
const UNIT_AFFIXES: (&str, &str) = ("quorate-service-", ".service");

/// The name of the server that runs at a service's spare port. No service has a dot in its name.
pub fn spare_name(name: &str) -> String {
    format!("{name}.{SPARE_MARKER}")
}

/// The unit name of a server that does not come from a package.
pub fn unit(name: &str) -> String {
    format!("{}{name}{}", UNIT_AFFIXES.0, UNIT_AFFIXES.1)
}

/// The inverse of [`unit()`].
pub fn name_from_unit(unit: &str) -> Option<&str> {
    unit.strip_prefix(UNIT_AFFIXES.0)?.strip_suffix(UNIT_AFFIXES.1)
}

/// Maps the unit of a server at a spare port to the unit of the main server.
pub fn main_unit_of_spare(name: &str) -> Option<String> {
    Some(unit(name_from_unit(name)?.strip_suffix(SPARE_MARKER)?.strip_suffix('.')?))
}

pub fn spec_file(name: &str) -> PathBuf {
    Path::new(DIRECTORY).join(format!("{name}.json"))
}

/// Exists on a host from `quorate service stop` until `quorate service start`.
pub fn stop_marker(name: &str) -> PathBuf {
    Path::new(crate::STATE_DIR).join(format!("stopped-{name}"))
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Spec {
    /// `None` if the server is started externally.
    pub unit: Option<String>,
    pub check: Check,
    /// The addresses that the gateways connect to. A server has not started until it listens on them.
    pub published: Vec<SocketAddr>,
    /// The startup timeout: seconds until the check must pass.
    pub start_s: u32,
    /// `host:port` of the database that it needs.
    pub database: Option<String>,
    /// The files that this version reads.
    pub files: Vec<PathBuf>,
    /// The name of its Docker container, if any. Such a container does not stop with the unit's processes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub docker: Option<String>,
    /// The service is a [singleton](crate::singleton), and runs only while its lease controller holds the lease.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub once: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Check {
    /// An HTTP request returns a status below 400. `host` is the `Host` header.
    Http {
        address: SocketAddr,
        path: String,
        host: Option<String>,
    },
    Tcp(SocketAddr),
    /// An NFS NULL call is answered.
    Nfs(SocketAddr),
    /// A command succeeds. It is an argument list, and never runs in a shell.
    Command(Vec<String>),
    /// The unit is active.
    Runs,
    /// An exchange over TLS or HTTP/2, like that between the gateways and the server.
    Session {
        address: SocketAddr,
        tls: Option<Tls>,
        exchange: Exchange,
    },
    /// Each of these passes.
    All(Vec<Check>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Exchange {
    /// Nothing after the TLS handshake.
    Handshake,
    /// As [`Check::Http`].
    Http { path: String, host: Option<String> },
    /// The server acknowledges an HTTP/2 ping.
    Ping,
    /// `grpc.health.v1.Health/Check` reports `service` as serving.
    Grpc { service: String, host: Option<String> },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Tls {
    /// For SNI and for verification.
    pub server_name: Option<String>,
    pub trust: Trust,
}

/// The trusted CAs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Trust {
    /// The host's CA bundle.
    System,
    /// These CAs, in PEM.
    Ca(String),
    Any,
}

/// A part of a file that holds several secrets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SecretPiece {
    Text(String),
    /// The name of a cluster secret.
    Secret(String, Escape),
}

/// How a value is escaped for the place where it is inserted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Escape {
    None,
    /// As a part of a URL.
    Url,
    /// Between double quotes in one of systemd's environment files.
    Quoted,
    /// Between the quotes of a JSON string.
    Json,
}

impl Escape {
    pub fn apply(self, text: &str) -> String {
        let percent = |b: u8| match b {
            b if b.is_ascii_alphanumeric() || b"-._~".contains(&b) => char::from(b).to_string(),
            b => format!("%{b:02X}"),
        };
        match self {
            Self::None => text.to_owned(),
            Self::Url => text.bytes().map(percent).collect(),
            Self::Json => {
                let quoted = serde_json::Value::from(text).to_string();
                quoted[1..quoted.len() - 1].to_owned()
            }
            Self::Quoted => ['\\', '"', '$', '`'].iter().fold(text.to_owned(), |t, c| t.replace(*c, &format!("\\{c}"))),
        }
    }
}

/// Probe reading: the [`AccountId`] of the service's own account.
pub const ACCOUNT: &str = "account";

/// The name of a service's own account and group.
pub fn account(service: &str) -> String {
    format!("svc-{service}")
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountId {
    pub uid: u32,
    pub gid: u32,
}

impl AccountId {
    pub fn from_number(number: u32) -> Self {
        Self { uid: number, gid: number }
    }
}

impl std::fmt::Display for AccountId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}", self.uid, self.gid)
    }
}
