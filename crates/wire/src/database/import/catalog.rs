//! The definitions in a source server or a dump, without the rows.

use std::collections::BTreeMap;
use std::fmt;

use secret::Secret;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Catalog {
    pub server: SourceServer,
    /// Only the selected schemas.
    pub schemas: Vec<Schema>,
    pub accounts: Vec<Account>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Flavor {
    #[default]
    MySql,
    MariaDb,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SourceServer {
    pub flavor: Flavor,
    /// Empty if a dump does not state it.
    pub version: String,
    /// False for a dump.
    pub is_live: bool,
    /// The global variables that the check needs; empty for a dump.
    pub variables: BTreeMap<String, String>,
    /// Whether the import's connection uses TLS.
    pub is_encrypted: bool,
    /// The import's account as `USER@HOST`, and its grants without password hashes.
    pub account: String,
    pub grants: Vec<String>,
    pub upstreams: Vec<Upstream>,
    /// `binlog-do-db` and `binlog-ignore-db`.
    pub logged_schemas: Vec<String>,
    pub unlogged_schemas: Vec<String>,
}

/// A server from which the source is configured to replicate.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Upstream {
    pub host: String,
    pub server_id: String,
    pub is_receiving: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Schema {
    pub name: String,
    pub charset: Option<String>,
    pub collation: Option<String>,
    /// Base tables and sequences.
    pub tables: Vec<Table>,
    /// The triggers of a table are in firing order.
    pub objects: Vec<Object>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Table {
    pub name: String,
    /// As `SHOW CREATE TABLE` prints it, with the schema as the default one.
    pub create: String,
    /// The zone of the TIMESTAMP literals in `create`; `None` for that of the target.
    pub time_zone: Option<String>,
    /// Both sizes are estimates.
    pub data_bytes: u64,
    pub index_bytes: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ObjectKind {
    Function,
    Procedure,
    View,
    Trigger,
    Event,
}

/// A view or a stored program, with the session settings that it was created with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Object {
    pub kind: ObjectKind,
    pub name: String,
    /// One statement without a delimiter, to be run with the schema as the default one.
    pub create: String,
    pub sql_mode: Option<String>,
    pub time_zone: Option<String>,
    pub collation_connection: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Account {
    pub user: String,
    pub host: String,
    pub is_role: bool,
    pub plugin: String,
    /// The hash, if it is a `mysql_native_password` one.
    pub authentication: Option<Secret>,
    /// MySQL's `RETAIN CURRENT PASSWORD`.
    pub has_secondary_password: bool,
    pub is_locked: bool,
    /// As `SHOW GRANTS` prints them, without password hashes.
    pub grants: Vec<String>,
    /// The user and host of each role that is active after a login.
    pub default_roles: Vec<(String, String)>,
    /// The TLS requirements, resource limits and password expiry, as MariaDB's `CREATE USER` takes them.
    pub clauses: String,
}

/// Identifies a table by its name after publication.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct TableId {
    pub schema: String,
    pub table: String,
}

impl fmt::Display for TableId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}.{}", self.schema, self.table)
    }
}
