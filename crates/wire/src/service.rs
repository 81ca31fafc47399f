//! What a host knows of a service: it comes and goes with each version, so that servers are judged by their own check.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

/// Holds `NAME.json`, and `NAME/` with what root alone may read.
pub const DIRECTORY: &str = "/etc/quorate/services";
/// The reading of a server that starts or stops: gateways leave it its connections, and give it no new ones.
pub const DRAINS: &str = "drains";
/// The reading of a server that takes too long for its check: it still serves where no other one does.
pub const SLOW: &str = "slow";

/// The reading of a server that has a new version beside it: `ready`, or `drain` while that starts or stops.
pub const BESIDE: &str = "beside";
/// Holds `NAME.json` of the version that was started last, and `NAME.out`.
pub const RUNTIME: &str = "/run/quorate-services";
const UNIT: (&str, &str) = ("quorate-service-", ".service");

/// The name of the server that runs at a service's spare port. No service has a dot in its name.
pub fn beside(name: &str) -> String {
    format!("{name}.{BESIDE}")
}

/// Of a server that no package brings.
pub fn unit(name: &str) -> String {
    format!("{}{name}{}", UNIT.0, UNIT.1)
}

/// The server's name in such a unit's.
pub fn of_unit(unit: &str) -> Option<&str> {
    unit.strip_prefix(UNIT.0)?.strip_suffix(UNIT.1)
}

/// Of a unit that runs at a spare port, the unit of the server itself.
pub fn stood_in_for(name: &str) -> Option<String> {
    Some(unit(of_unit(name)?.strip_suffix(BESIDE)?.strip_suffix('.')?))
}

pub fn spec_file(name: &str) -> PathBuf {
    Path::new(DIRECTORY).join(format!("{name}.json"))
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Spec {
    /// `None`: somebody else starts it.
    pub unit: Option<String>,
    pub check: Check,
    /// Where the gateways come: a server that does not listen there has not started.
    pub published: Vec<SocketAddr>,
    /// From its start until the check must pass.
    pub start_s: u32,
    /// `host:port` of the database that it needs.
    pub database: Option<String>,
    /// The files that this version reads.
    pub files: Vec<PathBuf>,
    /// The name of its container, where that is Docker's: it does not end with the unit's processes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub docker: Option<String>,
    /// It runs only while its [keeper](crate::singleton::keeper) has the lease.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub once: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Check {
    /// A status below 400. `host`: the name that clients ask for.
    Http {
        address: SocketAddr,
        path: String,
        host: Option<String>,
    },
    Tcp(SocketAddr),
    /// A call that does nothing is answered.
    Nfs(SocketAddr),
    /// An argument list, never a shell.
    Command(Vec<String>),
    /// The unit is active.
    Runs,
    /// An exchange over TLS or HTTP/2, as the gateways have it with the server.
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

/// Which certificates are accepted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Trust {
    /// Those of the CAs in the host's bundle.
    System,
    /// Those of these CAs, in PEM.
    Ca(String),
    Any,
}

/// Of a file that holds several secrets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Piece {
    Text(String),
    /// By its name among the cluster's.
    Secret(String, Escape),
}

/// How a text is written so that it stays text.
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
    pub fn of(self, text: &str) -> String {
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
    pub fn both(number: u32) -> Self {
        Self { uid: number, gid: number }
    }
}

impl std::fmt::Display for AccountId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}", self.uid, self.gid)
    }
}
