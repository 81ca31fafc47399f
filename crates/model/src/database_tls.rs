//! The TLS modes for an external database, named as in MySQL's `--ssl-mode`.

use serde::{Deserialize, Serialize};

/// Whether Quorate's sessions with an external database are encrypted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum DatabaseTls {
    /// TLS if the server offers it, otherwise plain text with a warning. A failed handshake is an error.
    #[default]
    Preferred,
    /// A server without TLS is refused.
    Required,
    /// Plain text, for servers that offer only obsolete TLS versions or ciphers.
    Disabled,
}

impl DatabaseTls {
    pub const ALL: [Self; 3] = [Self::Preferred, Self::Required, Self::Disabled];

    /// The mode as it is written in the file.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Preferred => "preferred",
            Self::Required => "required",
            Self::Disabled => "disabled",
        }
    }

    /// Whether a session must (`true`) or must not (`false`) use TLS. `None` leaves it to the server.
    pub const fn is_required(self) -> Option<bool> {
        match self {
            Self::Preferred => None,
            Self::Required => Some(true),
            Self::Disabled => Some(false),
        }
    }

    pub(crate) fn is_preferred(&self) -> bool {
        *self == Self::Preferred
    }
}
