//! The database: its mode, schemas and accounts.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::host::HostName;
use super::ssh::SecretSource;
use crate::backup::Backup;
use crate::charset::Charset;
use crate::database_tls::DatabaseTls;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Database {
    pub mode: DatabaseMode,
    /// Databases that applications use, each with its own account.
    pub schemas: Vec<Schema>,
    /// Additional accounts with their privileges; empty for an external database.
    pub accounts: Vec<Account>,
    pub backup: Option<Backup>,
    /// Server settings in addition to those that Quorate generates.
    #[serde(default)]
    pub settings: BTreeMap<String, String>,
    /// An IANA name. `None`: the servers keep their current time zone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum DatabaseMode {
    /// One MariaDB server on the only host with the role `database`.
    Single,
    /// A Galera cluster on every host with the role `database`, with an optional arbitrator on another host.
    Galera(Galera),
    /// A primary and one synchronous replica (a third member follows asynchronously), on the two or three hosts with
    /// the role `database`.
    Replication(Replication),
    /// An externally managed database.
    External {
        host: String,
        port: u16,
        user: String,
        password_from: Option<SecretSource>,
        #[serde(default, skip_serializing_if = "DatabaseTls::is_preferred")]
        tls: DatabaseTls,
    },
}

impl DatabaseMode {
    /// Whether a write to any member is replicated to all of them.
    pub fn is_multi_primary(&self) -> bool {
        matches!(self, Self::Galera(_))
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Galera {
    /// Memory for InnoDB's buffer pool, in MiB.
    pub buffer_pool_mib: u32,
    /// Write-set cache on disk, in MiB. A member that misses more than this needs a full state transfer (SST).
    pub gcache_mib: u32,
    /// `max_connections` of each server.
    pub max_connections: u32,
    /// `wsrep_slave_threads` of each server. `None`: each member chooses a safe number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub applier_threads: Option<u32>,
    /// The host that votes but stores no data.
    #[serde(default)]
    pub arbitrator: Option<HostName>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Replication {
    /// Memory for InnoDB's buffer pool, in MiB.
    pub buffer_pool_mib: u32,
    /// `max_connections` of each server, for clients.
    pub max_connections: u32,
    pub timing: Timing,
    pub on_replica_loss: OnReplicaLoss,
    #[serde(default, skip_serializing_if = "Durability::is_default")]
    pub durability: Durability,
    /// Maximum replication lag of a replica that serves reads, in seconds.
    pub max_lag_s: u32,
}

/// The timeout for an unresponsive primary.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Timing {
    /// A lease of five seconds: an election inside etcd does not stop a healthy primary.
    #[default]
    Safe,
    /// A lease of two seconds, for fast networks and disks.
    Fast,
}

impl Timing {
    pub const ALL: [Self; 2] = [Self::Safe, Self::Fast];

    /// The name in the cluster file.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Safe => "safe",
            Self::Fast => "fast",
        }
    }
}

/// Where the synchronous replica stores a write before it acknowledges it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Durability {
    /// On its disk.
    #[default]
    ReplicaDisk,
    /// In its operating system's memory.
    ReplicaMemory,
}

impl Durability {
    pub const ALL: [Self; 2] = [Self::ReplicaDisk, Self::ReplicaMemory];

    /// The name in the cluster file.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::ReplicaDisk => "replicaDisk",
            Self::ReplicaMemory => "replicaMemory",
        }
    }

    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// Write behaviour without a synchronous replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum OnReplicaLoss {
    /// Writes continue after a short pause. Failover is disabled until a replica is available.
    #[default]
    Degrade,
    /// Writes wait for a replica, so every acknowledged write is on two hosts.
    Block,
}

impl OnReplicaLoss {
    pub const ALL: [Self; 2] = [Self::Degrade, Self::Block];

    /// The name in the cluster file.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Degrade => "degrade",
            Self::Block => "block",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Schema {
    pub name: String,
    pub charset: Charset,
    /// `None`: the server's default for the character set.
    pub collation: Option<String>,
    /// Whether the file sets a character set or collation. If so, both are enforced; otherwise the application may
    /// change them.
    #[serde(default)]
    pub held: bool,
    /// The owner account, which has all privileges on this schema and no others.
    pub user: String,
    /// `None`: generated once for the cluster.
    pub password_from: Option<SecretSource>,
}

/// A database account in addition to the schema owners.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Account {
    pub user: String,
    /// `None`: generated once for the cluster.
    pub password_from: Option<SecretSource>,
    /// Allowed client hosts in the server's syntax; never empty. `%` matches any host.
    pub hosts: Vec<String>,
    pub grants: Vec<AccountGrant>,
}

/// Privileges of an account on a schema, a table, or the server.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AccountGrant {
    /// In upper case; never empty.
    pub privileges: Vec<String>,
    /// `schema.*`, `schema.table` or `*.*`.
    pub on: String,
}

impl Database {
    /// The accounts whose passwords are cluster secrets, each with its password source: schema owners and additional
    /// accounts, or the single login of an external database.
    pub fn logins(&self) -> Vec<(&str, Option<&SecretSource>)> {
        if let DatabaseMode::External { user, password_from, .. } = &self.mode {
            return vec![(user, password_from.as_ref())];
        }
        let owners = self.schemas.iter().map(|s| (s.user.as_str(), s.password_from.as_ref()));
        owners.chain(self.accounts.iter().map(|a| (a.user.as_str(), a.password_from.as_ref()))).collect()
    }
}

/// The client port of a database server that Quorate manages.
pub const DATABASE_PORT: u16 = 3306;
/// A separate port for the agent and the replicas, whose connection slots clients cannot exhaust.
pub const REPLICATION_PORT: u16 = 3307;

/// Schemas that every database server has.
pub const SYSTEM_SCHEMAS: [&str; 4] = ["information_schema", "performance_schema", "mysql", "sys"];
/// Quorate's own schema inside the database.
pub const OWN_SCHEMA: &str = "quorate";
