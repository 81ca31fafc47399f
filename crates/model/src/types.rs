//! The validated cluster, which all other crates use.
//!
//! Values of these types come from [`crate::parse`] only, so every invariant that validation promises
//! (unique names, addresses inside their networks, odd quorums, candidates that have the role) holds here.
//! Defaults that are derived from roles are already filled in.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::PathBuf;

use ipnet::IpNet;
use serde::{Deserialize, Serialize};

use crate::availability::{Availabilities, Availability};
use crate::backup::Backup;
use crate::charset::Charset;
use crate::database_tls::DatabaseTls;
pub use crate::endpoint::{Endpoint, EndpointKind, Owner, Through, Vip};
use crate::notify::Notify;
use crate::platform::{Offline, Platform};
use crate::registry::Bootstrap;
use crate::service::Service;
use crate::storage::{Glusterfs, Storage};
use crate::time::Time;

/// A host's name as the operator wrote it; unique in the cluster and a valid DNS label.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct HostName(pub String);

impl HostName {
    /// The name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl std::fmt::Display for HostName {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(&self.0)
    }
}

impl From<&str> for HostName {
    fn from(s: &str) -> Self {
        Self(s.to_owned())
    }
}

/// A host role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Role {
    /// Control plane; a member of etcd where no host has the role etcd.
    Control,
    /// Member of etcd.
    Etcd,
    /// Receives incoming traffic for applications and the console.
    Gateway,
    /// Balances connections to the database.
    Balancer,
    /// Runs workloads.
    Compute,
    /// Stores shared files.
    Storage,
    /// Builds images.
    Build,
    /// Runs the database server.
    Database,
    /// Serves images, charts, files and packages to the other hosts.
    Bootstrap,
}

impl Role {
    /// Every role, in the order of the documentation.
    pub const ALL: [Self; 9] = [
        Self::Control,
        Self::Etcd,
        Self::Gateway,
        Self::Balancer,
        Self::Compute,
        Self::Storage,
        Self::Build,
        Self::Database,
        Self::Bootstrap,
    ];

    /// The role as it is written in the file.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Control => "control",
            Self::Etcd => "etcd",
            Self::Gateway => "gateway",
            Self::Balancer => "balancer",
            Self::Compute => "compute",
            Self::Storage => "storage",
            Self::Build => "build",
            Self::Database => "database",
            Self::Bootstrap => "bootstrap",
        }
    }

    /// Inverse of [`Self::word`].
    pub fn from_word(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|r| r.word() == word)
    }
}

/// A whole cluster, as one file describes it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Cluster {
    /// The cluster's name: the operator types it to confirm a `destroy`.
    pub name: String,
    pub networks: Vec<Network>,
    /// In the order of the file; the order breaks ties (bootstrap owner, VRRP priority), nothing else.
    pub hosts: Vec<Host>,
    pub endpoints: Vec<Endpoint>,
    pub etcd: Etcd,
    pub database: Option<Database>,
    pub storage: Option<Storage>,
    pub platform: Option<Platform>,
    /// In file order.
    pub services: Vec<Service>,
    pub availability: Availabilities,
    /// Failure domains that are written in several ways, for a warning.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub respelled: Vec<Respelled>,
    #[serde(default)]
    pub firewall: Firewall,
    /// `None`: hosts keep their current source, and new clusters use packages.
    #[serde(default)]
    pub engines: Option<Engines>,
    #[serde(default)]
    pub notify: Option<Notify>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<Time>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bootstrap: Option<Bootstrap>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub console: Option<crate::Console>,
    /// The installation media of the platform's installer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offline: Option<Offline>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kubernetes: Option<crate::Kubernetes>,
    /// A keyword for the reason, if the file describes a Kubernetes cluster that cannot be deployed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kubernetes_lacks: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub files_backup: Option<crate::FilesBackup>,
    #[serde(skip)]
    pub doubts: Vec<Doubt>,
}

/// A warning about input that is valid but probably unintended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// The `tls` key of this endpoint has no value, so TLS is disabled.
    EmptyTls(String),
    /// Digits and dots that are not a valid IP address, and are therefore treated as a name.
    NoAddress(String),
    /// A key without a value, and its line.
    NoValue(String, u32),
    /// Valid input that probably does something else than intended. Its text is `misread-<kind>`.
    Misread { kind: &'static str, args: Vec<(&'static str, String)> },
}

/// A host's failure domain that resembles one with a different spelling, and is treated as that one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Respelled {
    pub host: HostName,
    /// As `kind: name`.
    pub written: String,
    pub taken_for: String,
}

/// The source from which hosts install the engines.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Engines {
    /// The distribution's packages.
    Packages,
    /// Image files on the operator's machine, one for each architecture. `signer`: the key that must have signed them.
    Image { paths: Vec<PathBuf>, signer: Option<String> },
}

/// Management of the host firewalls.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Firewall {
    /// You open the ports. `check --hosts` and `status` print the required rules.
    #[default]
    Operator,
    /// Quorate adds its rules alongside yours.
    Managed,
}

impl Firewall {
    /// Every choice.
    pub const ALL: [Self; 2] = [Self::Operator, Self::Managed];

    /// The choice as it is written in the file.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Operator => "operator",
            Self::Managed => "managed",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Network {
    pub name: String,
    pub cidr: IpNet,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Host {
    pub name: HostName,
    /// The address that the other hosts use; inside one of the networks.
    pub address: IpAddr,
    /// The address that the operator and clients outside use, where it differs.
    pub external_address: Option<IpAddr>,
    /// Its addresses on service networks: at most one on each, and none in a network that has any host's `address`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub service_addresses: Vec<IpAddr>,
    pub roles: BTreeSet<Role>,
    /// Kind of domain → name, such as rack → a. Hosts that share one may fail together.
    pub failure_domain: BTreeMap<String, String>,
    /// Labels of its Kubernetes node.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// Taints of its Kubernetes node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub taints: Vec<crate::Taint>,
    /// The cluster's SSH settings with the host's overrides applied.
    pub ssh: Ssh,
    /// This host's own failure rate and repair time, if the file sets them.
    pub availability: Option<Availability>,
    /// The host to remove after this one has joined. Set only while the file lists both.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<HostName>,
}

impl Host {
    /// The address that the operator's machine connects to.
    pub fn ssh_address(&self) -> IpAddr {
        self.external_address.unwrap_or(self.address)
    }

    /// MariaDB's `server_id` for replication. It is the last 32 bits of the address, so it does not change when hosts
    /// are added or reordered.
    pub fn server_id(&self) -> u32 {
        server_id(self.address)
    }
}

/// See [`Host::server_id`].
pub(crate) fn server_id(address: IpAddr) -> u32 {
    match address {
        IpAddr::V4(v4) => u32::from(v4),
        IpAddr::V6(v6) => {
            let [.., a, b] = v6.segments();
            u32::from(a) << 16 | u32::from(b)
        }
    }
}

/// The default SSH key.
pub const DEFAULT_SSH_KEY: &str = "~/.ssh/id_ed25519";

/// SSH login settings, with all defaults applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ssh {
    pub user: String,
    pub port: u16,
    pub auth: SshAuth,
    /// The source of the key's passphrase. With `None`, the operator is prompted if necessary.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub passphrase: Option<SecretSource>,
    /// Whether commands go through `sudo`; `None` when the user is root.
    pub sudo: Option<Sudo>,
    pub bastion: Option<Bastion>,
    #[serde(skip)]
    pub omitted: OmittedLogin,
}

/// The login settings that the file leaves to the operator's `~/.ssh/config`.
///
/// All values are equal: whether a default is spelled out must not make two clusters differ.
#[derive(Clone, Debug, Default)]
pub struct OmittedLogin {
    pub user: bool,
    pub port: bool,
    /// For an account other than root that the SSH configuration supplies.
    pub sudo_password: Option<SecretSource>,
}

impl PartialEq for OmittedLogin {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for OmittedLogin {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SshAuth {
    /// The default keys, as `ssh` would offer them: [`DEFAULT_SSH_KEY`] and the keys in ssh-agent.
    UsualKeys,
    /// This key and no other; `~/` means the operator's home directory.
    KeyFile(PathBuf),
    Password(SecretSource),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Sudo {
    /// `None`: sudo asks for no password (NOPASSWD).
    pub password: Option<SecretSource>,
}

/// An SSH jump host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Bastion {
    pub address: String,
    pub user: String,
    pub port: u16,
    pub auth: SshAuth,
    /// See [`Ssh::passphrase`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub passphrase: Option<SecretSource>,
}

/// Where a secret comes from; never the secret itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum SecretSource {
    /// An environment variable of the operator's shell.
    Env(String),
    /// A file on the operator's machine, its first line.
    File(PathBuf),
    /// Ask at the terminal, with this text.
    Prompt(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Etcd {
    #[serde(default, skip_serializing_if = "Owner::is_quorate")]
    pub by: Owner,
    /// Major and minor version, such as "3.4".
    pub version: String,
    pub client_port: u16,
    pub peer_port: u16,
}

/// etcd's default client and peer ports.
pub const ETCD_PORTS: [u16; 2] = [2379, 2380];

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
    /// An IANA name. `None`: the servers keep the zone that they have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum DatabaseMode {
    /// One MariaDB server on the only host with the role `database`.
    Single,
    /// A Galera cluster on every host with the role `database`, and perhaps an arbitrator elsewhere.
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
    /// Write-set cache on disk, in MiB: how much a member may miss and still rejoin without a full copy.
    pub gcache_mib: u32,
    /// `max_connections` of each server.
    pub max_connections: u32,
    /// The host that has a vote and no data.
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
    /// Every choice.
    pub const ALL: [Self; 2] = [Self::Safe, Self::Fast];

    /// The choice as it is written in the file.
    pub const fn word(self) -> &'static str {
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
    /// Every choice.
    pub const ALL: [Self; 2] = [Self::ReplicaDisk, Self::ReplicaMemory];

    /// The choice as it is written in the file.
    pub const fn word(self) -> &'static str {
        match self {
            Self::ReplicaDisk => "replicaDisk",
            Self::ReplicaMemory => "replicaMemory",
        }
    }

    /// Whether serialized settings omit it.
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
    /// Every choice.
    pub const ALL: [Self; 2] = [Self::Degrade, Self::Block];

    /// The choice as it is written in the file.
    pub const fn word(self) -> &'static str {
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
    /// `None`: the server's own choice for the character set.
    pub collation: Option<String>,
    /// Whether the file sets a character set or collation. If so, both are enforced; otherwise the application may
    /// change them.
    #[serde(default)]
    pub held: bool,
    /// The account that owns it; may do everything inside the schema and nothing outside.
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

impl Cluster {
    /// The key that engine images must be signed with, if the file names one.
    pub fn signer(&self) -> Option<&str> {
        match &self.engines {
            Some(Engines::Image { signer, .. }) => signer.as_deref(),
            Some(Engines::Packages) | None => None,
        }
    }

    /// Groups of failure domain kinds that never occur together on a host, each with an example host; empty unless
    /// there are several groups. `rack` on some hosts and `cabinet` on others may mean the same, so one rack would
    /// count as two.
    pub fn disjoint_domain_kinds(&self) -> Vec<(Vec<&str>, &HostName)> {
        let mut groups: Vec<(Vec<&str>, &HostName)> = Vec::new();
        for host in self.hosts.iter().filter(|host| !host.failure_domain.is_empty()) {
            let mut kinds: Vec<&str> = host.failure_domain.keys().map(String::as_str).collect();
            if groups.iter().any(|(group, _)| kinds.iter().all(|kind| group.contains(kind))) {
                continue;
            }
            let mut named = &host.name;
            groups.retain(|(group, host)| {
                let apart = !group.iter().any(|kind| kinds.contains(kind));
                if !apart {
                    kinds.extend(group);
                    named = host;
                }
                apart
            });
            kinds.sort_unstable();
            kinds.dedup();
            groups.push((kinds, named));
        }
        if groups.len() > 1 { groups } else { Vec::new() }
    }

    /// The host of that name.
    pub fn host(&self, name: &HostName) -> Option<&Host> {
        self.hosts.iter().find(|h| &h.name == name)
    }

    /// Hosts with the role, in file order.
    pub fn with_role(&self, role: Role) -> Vec<&Host> {
        self.hosts.iter().filter(|h| h.roles.contains(&role)).collect()
    }

    /// Members of etcd: the hosts with the role `etcd`, or the control hosts where none has it.
    pub fn etcd_members(&self) -> Vec<&Host> {
        let named = self.with_role(Role::Etcd);
        if named.is_empty() && self.etcd.by == Owner::Quorate { self.with_role(Role::Control) } else { named }
    }

    /// Hosts that run a database server.
    pub fn database_members(&self) -> Vec<&Host> {
        match self.database.as_ref().map(|d| &d.mode) {
            Some(DatabaseMode::Single | DatabaseMode::Galera(_) | DatabaseMode::Replication(_)) => {
                self.with_role(Role::Database)
            }
            Some(DatabaseMode::External { .. }) | None => Vec::new(),
        }
    }

    /// The host that is replacing this one.
    pub fn successor(&self, host: &HostName) -> Option<&Host> {
        self.hosts.iter().find(|other| other.replaces.as_ref() == Some(host))
    }

    /// Whether external clients get certificates of the cluster's CA. Programs may then verify them with its root.
    /// Browsers must not trust that root, because it has no name constraints.
    pub fn has_external_ca_clients(&self) -> bool {
        self.bootstrap.is_some()
            || self.console.as_ref().is_some_and(|console| console.tls.is_none())
            || self.endpoints.iter().any(|e| e.tls.as_ref().is_some_and(|tls| tls.files.is_none()))
    }

    /// The host that has a vote in Galera's group and no data.
    pub fn arbitrator(&self) -> Option<&Host> {
        match self.database.as_ref().map(|d| &d.mode) {
            Some(DatabaseMode::Galera(galera)) => self.host(galera.arbitrator.as_ref()?),
            _ => None,
        }
    }

    /// The shared storage, where it is GlusterFS.
    pub fn glusterfs(&self) -> Option<&Glusterfs> {
        match &self.storage {
            Some(Storage::Glusterfs(volume)) => Some(volume),
            _ => None,
        }
    }

    /// The cluster's own NFS server.
    pub fn nfs_server(&self) -> Option<&crate::NfsServer> {
        let Some(Storage::Nfs(server)) = &self.storage else { return None };
        Some(server)
    }

    /// The external NFS server's address, and the export that the hosts mount.
    pub fn export(&self) -> Option<(&str, &crate::Export)> {
        let Some(Storage::External { address, export }) = &self.storage else { return None };
        Some((address, export.as_ref()?))
    }

    /// The endpoint of that name.
    pub fn endpoint(&self, name: &str) -> Option<&Endpoint> {
        self.endpoints.iter().find(|e| e.name == name)
    }

    /// The VIP endpoints with their names, in file order.
    pub fn vips(&self) -> impl Iterator<Item = (&Endpoint, &Vip)> {
        self.endpoints.iter().filter_map(|e| match &e.kind {
            EndpointKind::Vip(v) => Some((e, v)),
            EndpointKind::External { .. } | EndpointKind::Dns { .. } | EndpointKind::Host { .. } => None,
        })
    }

    /// The endpoints whose virtual IPs HAProxy serves for the database. For a replicated database, `database` is
    /// included only with `through: haproxy`; otherwise the primary holds that address.
    pub fn balanced(&self) -> impl Iterator<Item = (&Endpoint, &Vip)> {
        let replicated = matches!(self.database, Some(Database { mode: DatabaseMode::Replication(_), .. }));
        self.vips().filter(move |(e, _)| match (e.name.as_str(), e.through) {
            (DATABASE, through) => through == Some(Through::Haproxy) || (through.is_none() && !replicated),
            (name, _) => name == DATABASE_READ,
        })
    }

    /// Hosts that balance connections to the database by HAProxy: the candidates of [`Self::balanced`].
    pub fn balancers(&self) -> Vec<&Host> {
        let hosts: BTreeMap<&HostName, &Host> = self.hosts.iter().map(|h| (&h.name, h)).collect();
        let mut seen = BTreeSet::new();
        let candidates = self.balanced().flat_map(|(_, vip)| &vip.candidates);
        candidates.filter(|c| seen.insert(*c)).filter_map(|c| hosts.get(c).copied()).collect()
    }

    /// The names and sources of the notification channels' secrets.
    pub fn notify_secrets(&self) -> Vec<(String, &SecretSource)> {
        self.notify.iter().flat_map(|notify| &notify.channels).flat_map(|channel| channel.secrets()).collect()
    }

    /// The endpoints whose ports the platform serves itself.
    pub fn left_to_platform(&self) -> impl Iterator<Item = &Endpoint> {
        self.endpoints.iter().filter(|e| e.ports_by == Owner::Platform)
    }

    /// Hosts that run the platform's gateway.
    pub fn gateways(&self) -> Vec<&Host> {
        self.with_role(Role::Gateway)
    }
}

/// The endpoint in front of the gateways, and through them of the platform's control plane.
pub const PLATFORM: &str = "platform";
/// The endpoint in front of the control plane, where it has one of its own.
pub const CONTROL: &str = "control";
/// The endpoint in front of DCE's bootstrap hosts.
pub const BOOTSTRAP: &str = "bootstrap";
/// Default ports of the `bootstrap` endpoint: images, charts, files.
pub const BOOTSTRAP_PORTS: [u16; 3] = [443, 8081, 9000];
/// The endpoint in front of the database.
pub const DATABASE: &str = "database";
/// The read-only endpoint in front of a replicated database's replicas.
pub const DATABASE_READ: &str = "database-read";

/// The client port of a database server that Quorate manages.
pub const DATABASE_PORT: u16 = 3306;
/// A separate port for the agent and the replicas, whose connection slots clients cannot exhaust.
pub const REPLICATION_PORT: u16 = 3307;

/// Schemas that every database server has.
pub const SYSTEM_SCHEMAS: [&str; 4] = ["information_schema", "performance_schema", "mysql", "sys"];
/// Quorate's own schema inside the database.
pub const OWN_SCHEMA: &str = "quorate";
