//! The `database` section of the cluster file.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::{Backup, DiscardedSecret, Scalar, SecretSource, forms};
use crate::charset::Charset;
use crate::database_tls::DatabaseTlsMode;
use crate::types::{Durability, OnReplicaLoss, Timing};
use crate::yaml::At;

/// The platform's database: exactly one of single, galera, replication and external.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("oneOf" = [{"required": ["single"]}, {"required": ["galera"]}, {"required": ["replication"]}, {"required": ["external"]}]))]
pub(crate) struct Database {
    /// One MariaDB server on the only database host; tolerates no failure.
    ///
    /// Example: `{}`
    pub single: Option<At<Single>>,
    /// A Galera cluster on all database hosts.
    ///
    /// Example: `{}`
    pub galera: Option<At<Galera>>,
    /// An externally managed database.
    pub external: Option<At<ExternalDatabase>>,
    /// A primary with a synchronous replica, on two or three database hosts.
    ///
    /// Example: `{}`
    pub replication: Option<At<Replication>>,
    /// Application databases, each with an owner account. In an external database, missing schemas are created, but
    /// accounts are not.
    ///
    /// Default: none
    /// Example: `[{ name: platform }]`
    #[serde(default)]
    pub schemas: Vec<Schema>,
    /// Additional accounts; not with `external`.
    ///
    /// Default: none
    #[serde(default)]
    pub accounts: Vec<At<Account>>,
    /// Scheduled backups; not with `external`.
    ///
    /// Default: none
    pub backup: Option<At<Backup>>,
    /// Additional MariaDB settings; not with `external`.
    ///
    /// Default: none
    /// Example: `{ slow_query_log: ON }`
    #[serde(default)]
    #[schemars(with = "BTreeMap<String, Scalar>")]
    pub settings: BTreeMap<String, At<String>>,
    /// The servers' time zone; not with `external`.
    ///
    /// Default: the hosts' zone at the first deployment
    /// Example: `Asia/Shanghai`
    /// See: docs/deploy/database.md#set-the-time-zone
    pub time_zone: Option<At<String>>,
}

/// One MariaDB server.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Single {}

/// A primary with one synchronous replica.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Replication {
    /// InnoDB's buffer pool in MiB, 32 to 1048576; about half the memory of a dedicated host.
    ///
    /// Default: `256`
    /// Example: `4096`
    #[schemars(range(min = 32, max = 1_048_576))]
    #[serde(default, deserialize_with = "forms::mib")]
    pub buffer_pool_mib: Option<At<i64>>,
    /// Maximum client connections per server, 10 to 100000.
    ///
    /// Default: `500`
    /// Example: `1000`
    #[schemars(range(min = 10, max = 100_000))]
    pub max_connections: Option<At<i64>>,
    /// Timeout for an unresponsive primary. `safe`: five seconds. `fast`: two seconds, for fast networks and disks.
    /// With `fast`, an etcd election can briefly stop a healthy primary.
    ///
    /// Default: `safe`
    /// Example: `fast`
    /// See: docs/deploy/database.md#set-up-primary-replica-replication
    #[schemars(with = "Option<Timing>")]
    pub timing: Option<At<String>>,
    /// Behaviour without a synchronous replica. `degrade`: writes continue after a short pause. `block`: writes wait
    /// for a replica. Failover is disabled until a replica is available.
    ///
    /// Default: `degrade`
    /// Example: `block`
    #[schemars(with = "Option<OnReplicaLoss>")]
    pub on_replica_loss: Option<At<String>>,
    /// Where the synchronous replica stores a write before it is acknowledged. `replicaMemory` is faster, but loses
    /// recent writes if that replica loses power and the primary is also lost permanently.
    ///
    /// Default: `replicaDisk`
    /// Example: `replicaMemory`
    /// See: docs/deploy/database.md#trade-durability-for-throughput
    #[schemars(with = "Option<Durability>")]
    pub durability: Option<At<String>>,
    /// Maximum replication lag of a replica that serves `database-read`, 1 to 86400. A replica with unknown lag serves
    /// no reads.
    ///
    /// Default: `10`
    /// Example: `30`
    #[schemars(range(min = 1, max = 86_400))]
    #[serde(default, deserialize_with = "forms::seconds")]
    pub max_lag_seconds: Option<At<i64>>,
}

/// A Galera cluster.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Galera {
    /// InnoDB's buffer pool in MiB, 32 to 1048576; about half the memory of a dedicated host.
    ///
    /// Default: `256`
    /// Example: `4096`
    #[schemars(range(min = 32, max = 1_048_576))]
    #[serde(default, deserialize_with = "forms::mib")]
    pub buffer_pool_mib: Option<At<i64>>,
    /// Size of the on-disk write-set cache in MiB, 16 to 1048576. A member that misses more than this needs a full
    /// state transfer (SST).
    ///
    /// Default: `128`
    /// Example: `512`
    #[schemars(range(min = 16, max = 1_048_576))]
    #[serde(default, deserialize_with = "forms::mib")]
    pub gcache_mib: Option<At<i64>>,
    /// Maximum client connections per server, 10 to 100000.
    ///
    /// Default: `500`
    /// Example: `1000`
    #[schemars(range(min = 10, max = 100_000))]
    pub max_connections: Option<At<i64>>,
    /// Threads that apply other members' writes in parallel, 1 to 64. A change needs no restart. An explicit value also
    /// applies where MariaDB has known bugs with parallel appliers.
    ///
    /// Default: 8, or 1 where those bugs apply
    /// Example: `16`
    /// See: docs/deploy/database.md#parallel-appliers
    #[schemars(range(min = 1, max = 64))]
    pub applier_threads: Option<At<i64>>,
    /// A host without the role `database` that votes and stores no data, for an even number of database hosts. Place it
    /// in a separate failure domain.
    ///
    /// Default: none
    /// Example: `node3`
    /// See: docs/deploy/database.md#add-an-arbitrator-to-a-two-node-cluster
    pub arbitrator: Option<At<String>>,
}

/// An externally managed database.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "ExternalDatabase")]
pub(crate) struct ExternalDatabase {
    /// Name or address of the server.
    ///
    /// Example: `mysql.example.com`
    pub host: At<String>,
    /// TCP port.
    ///
    /// Default: `3306`
    /// Example: `3307`
    #[schemars(range(min = 1, max = 65535))]
    pub port: Option<At<i64>>,
    /// TLS mode of connections to the server.
    ///
    /// Default: `preferred`; with `caFile`, `verifyCa`
    /// Example: `required`
    /// See: docs/deploy/database.md#configure-tls-and-authentication
    #[schemars(with = "Option<DatabaseTlsMode>")]
    pub tls: Option<At<String>>,
    /// Local PEM file with the CA that must have issued the server's certificate.
    ///
    /// Default: none
    /// Example: `~/tls/mysql-ca.pem`
    /// See: docs/deploy/database.md#verify-the-servers-certificate
    pub ca_file: Option<At<String>>,
    /// Account to connect as.
    ///
    /// Example: `rainbond`
    pub user: At<String>,
    /// Source of the password.
    ///
    /// Default: none
    /// Example: `{ env: DB_PASSWORD }`
    pub password_from: Option<At<SecretSource>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub password: Option<At<DiscardedSecret>>,
}

/// A database that an application uses, with its own account.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Schema {
    /// The database's name, up to 64 characters (51 if they are Chinese).
    ///
    /// Example: `web-shop`
    pub name: At<String>,
    /// Character set. If set, `apply` enforces it.
    ///
    /// Default: created with `utf8mb4`; the application may change it
    /// Example: `utf8`
    #[schemars(with = "Option<Charset>")]
    pub charset: Option<At<String>>,
    /// A collation of that character set.
    ///
    /// Default: the server's choice
    /// Example: `utf8mb4_unicode_ci`
    pub collation: Option<At<String>>,
    /// The account that owns it; no effect with `external`.
    ///
    /// Default: the database name
    /// Example: `console`
    pub user: Option<At<String>>,
    /// Source of the account's password.
    ///
    /// Default: generated once
    /// Example: `{ env: CONSOLE_DB }`
    pub password_from: Option<At<SecretSource>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub password: Option<At<DiscardedSecret>>,
}

/// An additional database account.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Account {
    /// The account's name.
    ///
    /// Example: `monitor`
    pub user: At<String>,
    /// Source of the password.
    ///
    /// Default: generated once
    pub password_from: Option<At<SecretSource>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub password: Option<At<DiscardedSecret>>,
    /// Allowed client hosts: addresses, names, patterns with `%`, IPv4 networks.
    ///
    /// Default: anywhere
    /// Example: `["10.88.0.%"]`
    #[schemars(with = "Option<Vec<String>>", length(min = 1))]
    pub hosts: Option<At<Vec<At<String>>>>,
    /// The account's complete list of privileges.
    ///
    /// Default: login only
    #[serde(default)]
    pub grants: Vec<Grant>,
}

/// Privileges on a schema, a table, or the server.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Grant {
    /// SQL privileges.
    ///
    /// Example: `[SELECT]`
    #[schemars(with = "Vec<String>", length(min = 1))]
    pub privileges: At<Vec<At<String>>>,
    /// `schema.*`, `schema.table` (which need not exist yet), or `"*.*"` for the server.
    ///
    /// Example: `cattle.*`
    pub on: At<String>,
}
