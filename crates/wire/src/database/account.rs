//! How a database account logs in, and its privileges.

use secret::Secret;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SqlAuth {
    /// The operating system's account of the same name, over the local socket.
    Socket,
    /// A certificate from the cluster CA, over TCP.
    Certificate,
    /// Like `Certificate`, with exactly this subject.
    Subject(String),
    /// The password with this name in the cluster secrets. `value` is set only when sent to a host, never in a plan.
    Password {
        name: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<Secret>,
    },
}

/// Privileges on one schema's tables, or on the server (`on` = `*.*`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grant {
    /// SQL privilege list, such as `SELECT, INSERT`.
    pub privileges: String,
    /// `schema.*` or `schema.table` or `*.*`.
    pub on: String,
}

impl Grant {
    /// Privileges for an account that creates schemas and accounts itself. With these, the schema in `on` is a pattern.
    pub const ALL_WITH_GRANT_OPTION: &str = "ALL PRIVILEGES, GRANT OPTION";
}
