//! An external database: how to connect to it, and what one host observed.

use std::collections::BTreeMap;

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::Note;
use crate::database::account::Grant;

/// The address, account and TLS settings for connecting to an external server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExternalServer {
    /// Name or address.
    pub host: String,
    pub port: u16,
    pub user: String,
    /// Whether the session uses TLS; `None`: if the server offers it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<bool>,
    /// If set, the session uses TLS regardless of `tls`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verify: Option<TlsVerification>,
    /// Set only when sent to a host, never in a plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<Secret>,
}

impl ExternalServer {
    /// `HOST:PORT`, for display.
    pub fn host_port(&self) -> String {
        format!("{}:{}", self.host, self.port)
    }
}

/// The conditions that the server's certificate must meet before the login is sent.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TlsVerification {
    /// The only trusted certificates, as PEM. Set with the password; while it is empty, every server is rejected.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub ca: String,
    /// Whether the certificate must also list [`ExternalServer::host`].
    pub checks_name: bool,
}

/// The facts that a session collected from the server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ExternalFacts {
    /// As the server reports it, such as `8.0.36` or `10.11.6-MariaDB`.
    pub version: String,
    /// The server's `version_comment`, which identifies the vendor.
    pub comment: String,
    pub read_only: bool,
    /// Whether the session was encrypted.
    pub encrypted: bool,
    /// The fastest of several no-op statements, in microseconds.
    pub round_trip_us: u64,
    /// The requested schemas that are visible to the account.
    pub schemas: BTreeMap<String, SchemaFacts>,
    /// The account's grants, without authentication details.
    pub grants: Vec<Grant>,
    /// Exceptions to its global grants (MySQL's partial revokes).
    #[serde(default)]
    pub revokes: Vec<Grant>,
    /// Whether the account also has roles, which may grant additional privileges.
    pub roles: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchemaFacts {
    pub charset: String,
    pub collation: String,
}

/// Why no session could be opened. The texts come from the operating system or the server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ExternalError {
    /// The server did not answer, or not in time.
    Unreachable(String),
    /// The account or its password is wrong.
    Denied(String),
    /// The server has no account that may connect from this host.
    NotFromHere(String),
    /// The server offers TLS, but the handshake failed.
    TlsHandshake(String),
    /// The certificate failed the [`TlsVerification`]. The cause is `untrusted`, `name`, `validity` or `format`.
    Certificate { cause: String, error: String },
    /// TLS is required, and the server does not offer it.
    TlsNotOffered,
    /// The account uses this authentication plugin, which the client does not implement.
    AuthPlugin(String),
    /// Any other error.
    Refused(String),
}

impl ExternalError {
    /// The cause and its remedy.
    pub fn note(&self, database: &str, user: &str) -> Note {
        let note = match self {
            Self::Unreachable(error) => Note::new("external-silent").with("error", error),
            Self::Denied(error) | Self::NotFromHere(error) => Note::new("external-denied").with("error", error),
            Self::TlsHandshake(error) => Note::new("external-tls-handshake").with("error", error),
            Self::Certificate { cause, error } => Note::new("database-certificate")
                .with("cause", cause)
                .with("error", error)
                .with("ca-file", "caFile")
                .with("verify-ca", "tls: verifyCa"),
            Self::TlsNotOffered => Note::new("external-tls-not-offered"),
            Self::AuthPlugin(plugin) => Note::new("external-auth-plugin").with("plugin", plugin),
            Self::Refused(error) => Note::new("external-refuses").with("error", error),
        };
        note.with("database", database).with("user", user)
    }
}

/// One statement for a database, over TCP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statement {
    pub server: ExternalServer,
    /// With a question mark for each value.
    pub text: String,
    pub values: Vec<String>,
}

/// The result of a [`Statement`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rows {
    /// All values are text; NULL is an empty string.
    pub rows: Vec<Vec<String>>,
    pub changed: u64,
}
