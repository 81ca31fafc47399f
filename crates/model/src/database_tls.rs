//! TLS to an external database or to the source of an import. The modes are those of MySQL's `--ssl-mode`.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::types::{Cluster, DatabaseMode};

/// Whether Quorate's sessions with an external database are encrypted, and how the server is verified.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "DatabaseTls")]
pub enum DatabaseTlsMode {
    /// TLS if the server offers it, otherwise plain text with a warning. A failed handshake is an error.
    #[default]
    Preferred,
    /// A server without TLS is refused.
    Required,
    /// The CA in `caFile` must have issued the server's certificate.
    VerifyCa,
    /// Like `verifyCa`, and the certificate must list `host` as a subject alternative name.
    VerifyIdentity,
    /// Plain text, for servers that offer only obsolete TLS versions or ciphers.
    Disabled,
}

impl DatabaseTlsMode {
    pub const ALL: [Self; 5] = [Self::Preferred, Self::Required, Self::VerifyCa, Self::VerifyIdentity, Self::Disabled];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Preferred => "preferred",
            Self::Required => "required",
            Self::VerifyCa => "verifyCa",
            Self::VerifyIdentity => "verifyIdentity",
            Self::Disabled => "disabled",
        }
    }
}

/// A mode, with the CA file on the operator's machine if the mode verifies the server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DatabaseTls {
    #[default]
    Preferred,
    Required,
    VerifyCa(PathBuf),
    VerifyIdentity(PathBuf),
    Disabled,
}

impl DatabaseTls {
    /// The name of the secret that stores the external database's CA, so that operators without the file can run
    /// `apply`.
    pub const CA_SECRET: &str = "external-database/ca";

    /// `None` if the mode needs a CA file and has none, or would ignore it. As in MySQL, a CA file alone means
    /// `verifyCa`.
    pub fn new(mode: Option<DatabaseTlsMode>, ca_file: Option<PathBuf>) -> Option<Self> {
        match (mode, ca_file) {
            (None | Some(DatabaseTlsMode::Preferred), None) => Some(Self::Preferred),
            (Some(DatabaseTlsMode::Required), None) => Some(Self::Required),
            (Some(DatabaseTlsMode::Disabled), None) => Some(Self::Disabled),
            (None | Some(DatabaseTlsMode::VerifyCa), Some(path)) => Some(Self::VerifyCa(path)),
            (Some(DatabaseTlsMode::VerifyIdentity), Some(path)) => Some(Self::VerifyIdentity(path)),
            _ => None,
        }
    }

    /// Whether a session must (`true`) or must not (`false`) use TLS. `None` leaves it to the server.
    pub const fn is_required(&self) -> Option<bool> {
        match self {
            Self::Preferred => None,
            Self::Required | Self::VerifyCa(_) | Self::VerifyIdentity(_) => Some(true),
            Self::Disabled => Some(false),
        }
    }

    pub fn ca_file(&self) -> Option<&Path> {
        match self {
            Self::VerifyCa(path) | Self::VerifyIdentity(path) => Some(path),
            Self::Preferred | Self::Required | Self::Disabled => None,
        }
    }

    pub const fn verifies_name(&self) -> bool {
        matches!(self, Self::VerifyIdentity(_))
    }

    pub(crate) fn is_preferred(&self) -> bool {
        *self == Self::Preferred
    }
}

impl Cluster {
    pub fn external_database_ca_file(&self) -> Option<&Path> {
        match &self.database.as_ref()?.mode {
            DatabaseMode::External { tls, .. } => tls.ca_file(),
            _ => None,
        }
    }
}
