//! The cluster file as it is written: all valid keys, before validation.
//!
//! The JSON Schema for editors comes from these types, so their comments are the operator's documentation.
//! `make docs-generate` builds the reference from them, including their `Default:`, `Example:` and `See:` lines.
//! Values remain strings or plain numbers here, so that an invalid one becomes a problem with its own position instead
//! of aborting the parse. Positions are lost inside tagged, untagged and flattened types, so alternatives are optional
//! keys of which validation requires exactly one.

mod backup;
mod bootstrap;
mod console;
mod control_plane;
mod database;
mod engines;
mod forms;
mod install;
mod load_balancing;
mod node_sources;
mod notify;
mod platform;
mod service;
mod storage;
mod time;

use std::collections::BTreeMap;

pub(crate) use backup::*;
pub(crate) use bootstrap::{Bootstrap, BootstrapDns};
pub(crate) use console::Console;
pub(crate) use control_plane::{Audit, KubeComponent, Oidc};
pub(crate) use database::*;
pub(crate) use engines::Engines;
pub use engines::one_or_more;
pub(crate) use forms::{CommandLine, Entries, FileEntry, FileValue, OrText};
pub(crate) use install::Install;
pub(crate) use load_balancing::{Lvs, Tls};
pub(crate) use node_sources::{ImageRegistry, Upstream};
pub(crate) use notify::{Email, Notify};
pub(crate) use platform::*;
use schemars::JsonSchema;
use serde::de::value::MapAccessDeserializer;
use serde::de::{IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
pub(crate) use service::{BackendTls, FileSource, Health, Port, Route, Run, Service, Volume};
pub(crate) use storage::{ExternalStorage, Glusterfs, Mount, OwnExport, Storage};
pub(crate) use time::Time;

use crate::types::{BalancerKind, Firewall, Owner, Role};
use crate::yaml::{At, OptionalKey};

/// A Quorate cluster file.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "Cluster")]
pub(crate) struct File {
    /// Format version.
    ///
    /// Example: `quorate.dev/v1alpha1`
    #[schemars(extend("const" = "quorate.dev/v1alpha1"))]
    pub api_version: At<String>,
    /// Document type.
    ///
    /// Example: `Cluster`
    #[schemars(extend("const" = "Cluster"))]
    pub kind: At<String>,
    /// Cluster identity.
    pub metadata: Metadata,
    /// Cluster specification.
    pub spec: Spec,
}

/// Cluster identity.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Metadata {
    /// Cluster name: up to 63 lower-case letters, digits and hyphens. `destroy` asks for it as confirmation. Keep it
    /// unique, because clusters with the same name share a backup key.
    ///
    /// Example: `demo`
    /// See: docs/recover/backups.md#store-and-rotate-the-encryption-key
    pub name: At<String>,
}

/// The cluster specification.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Spec {
    /// SSH login settings.
    ///
    /// Default: root, with the default keys
    /// Example: `{ user: admin }`
    pub ssh: Option<Ssh>,
    /// The networks of the hosts and virtual IPs.
    pub networks: At<Vec<Network>>,
    /// The hosts. Their order only breaks ties, such as the first member and VRRP priority.
    pub hosts: At<Vec<Host>>,
    /// Stable addresses that clients use instead of hosts.
    ///
    /// Default: none
    #[serde(default)]
    pub endpoints: Vec<Endpoint>,
    /// etcd settings. etcd runs on the hosts with the `etcd` role, otherwise on the control hosts.
    pub etcd: Option<Etcd>,
    /// The database of the platform.
    ///
    /// Default: none
    /// Example: `{ galera: {} }`
    pub database: Option<At<Database>>,
    /// Shared file storage.
    ///
    /// Default: none
    pub storage: Option<At<Storage>>,
    /// The platform on the control hosts.
    ///
    /// Default: none
    /// Example: `{ kind: rancher }`
    pub platform: Option<At<Platform>>,
    /// Application services, run by Quorate or externally.
    ///
    /// Default: none
    #[serde(default, deserialize_with = "forms::services")]
    pub services: Vec<Service>,
    /// Failure rates and repair times.
    ///
    /// Default: published figures and assumptions
    pub availability: Option<Availabilities>,
    /// `operator`: you open the firewall ports. `managed`: Quorate adds its rules alongside yours.
    ///
    /// Default: `operator`
    /// Example: `managed`
    /// See: docs/get-started/install.md#open-firewall-ports
    #[schemars(with = "Option<Firewall>")]
    pub firewall: Option<At<String>>,
    /// Source of the engines: `packages`, or the path of an engine image, relative to this file. Hosts of several
    /// architectures need a list with one image for each. `{ image: PATH, signer: KEY }` accepts only images signed with that key.
    ///
    /// Default: the hosts' current source; packages for a new cluster
    /// Example: `quorate-engines.img`
    /// See: docs/get-started/install.md#deploy-without-a-package-repository
    /// docs/get-started/install.md#pin-the-signing-key-and-package-versions
    pub engines: Option<At<Engines>>,
    /// Notification channels.
    ///
    /// Default: none
    pub notify: Option<At<Notify>>,
    /// Enables time synchronisation.
    ///
    /// Default: unmanaged
    /// Example: `{}`
    #[serde(default, deserialize_with = "Time::deserialize_present")]
    #[schemars(with = "Option<Time>")]
    pub time: Option<Time>,
    /// Enables the bootstrap pair.
    ///
    /// Default: none
    /// Example: `{ signer: … }`
    pub bootstrap: Option<At<Bootstrap>>,
    /// Enables the read-only web console on the control hosts.
    ///
    /// Default: none
    /// Example: `{}`
    #[serde(default, deserialize_with = "Console::deserialize_present")]
    #[schemars(with = "Option<Console>")]
    pub console: Option<Console>,
}

/// SSH login settings.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Ssh {
    /// Account to log in as. If it is omitted and root fails, `~/.ssh/config` can supply it.
    ///
    /// Default: `root`
    /// Example: `admin`
    pub user: Option<At<String>>,
    /// TCP port of sshd. If it is omitted and port 22 fails, `~/.ssh/config` can supply it.
    ///
    /// Default: `22`
    /// Example: `2222`
    #[schemars(range(min = 1, max = 65535))]
    pub port: Option<At<i64>>,
    /// Local private key, or the public key of an ssh-agent identity. `~/` is your home directory.
    ///
    /// Default: `~/.ssh/id_ed25519` and the keys in ssh-agent
    /// Example: `~/.ssh/prod`
    pub key_file: Option<At<String>>,
    /// Source of the key's passphrase.
    ///
    /// Default: ssh-agent, or a prompt
    /// Example: `{ env: KEY_PASSPHRASE }`
    pub passphrase_from: Option<At<SecretSource>>,
    /// Source of the login password, used instead of a key.
    ///
    /// Example: `{ prompt: "Password" }`
    pub password_from: Option<At<SecretSource>>,
    /// sudo settings for a non-root user.
    ///
    /// Default: sudo without a password (NOPASSWD)
    /// Example: `{ passwordFrom: { env: SUDO } }`
    pub sudo: Option<Sudo>,
    /// Jump host for SSH connections.
    ///
    /// Default: none
    /// Example: `{ address: jump.example.com }`
    pub bastion: Option<Bastion>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub password: Option<At<DiscardedSecret>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub passphrase: Option<At<DiscardedSecret>>,
}

/// Privilege escalation with sudo.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Sudo {
    /// Source of the sudo password.
    ///
    /// Default: no password (NOPASSWD)
    pub password_from: Option<At<SecretSource>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub password: Option<At<DiscardedSecret>>,
}

/// An SSH jump host.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Bastion {
    /// Name or address of the jump host, as reached from your machine.
    pub address: At<String>,
    /// Account on the jump host.
    ///
    /// Default: the hosts' user
    pub user: Option<At<String>>,
    /// SSH port of the jump host.
    ///
    /// Default: `22`
    #[schemars(range(min = 1, max = 65535))]
    pub port: Option<At<i64>>,
    /// SSH key for the jump host.
    ///
    /// Default: the hosts' key
    pub key_file: Option<At<String>>,
    /// Source of the key's passphrase.
    pub passphrase_from: Option<At<SecretSource>>,
    /// Source of the login password, used instead of a key.
    pub password_from: Option<At<SecretSource>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub password: Option<At<DiscardedSecret>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub passphrase: Option<At<DiscardedSecret>>,
}

/// A network.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Network {
    /// Name by which endpoints refer to the network.
    ///
    /// Example: `lan`
    pub name: At<String>,
    /// Address range; networks must not overlap.
    ///
    /// Example: `10.88.0.0/24`
    pub cidr: At<String>,
}

/// A machine.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Host {
    /// A DNS label, unique in the cluster.
    ///
    /// Example: `node1`
    pub name: At<String>,
    /// The address that the other hosts use, inside one of the networks. IPv4 for members of etcd and Galera.
    ///
    /// Example: `10.88.0.11`
    pub address: At<String>,
    /// The address that your machine uses, if it differs.
    ///
    /// Default: `address`
    /// Example: `203.0.113.11`
    pub external_address: Option<At<String>>,
    /// The host's addresses on other networks that carry virtual IPs, one per network.
    ///
    /// Default: none; virtual IPs share the network of `address`
    /// Example: `[10.88.1.11]`
    /// See: docs/deploy/networks.md
    #[serde(default)]
    pub service_addresses: Vec<At<String>>,
    /// One or more roles.
    ///
    /// Example: `[control, database]`
    #[schemars(with = "Vec<Role>", length(min = 1))]
    pub roles: At<Vec<At<String>>>,
    /// Failure domains of the host, as a map from kind to name. Names that look alike count as the same domain.
    ///
    /// Default: none
    /// Example: `{ rack: a }`
    #[serde(default)]
    pub failure_domain: BTreeMap<String, At<String>>,
    /// Labels of the host's Kubernetes node.
    ///
    /// Default: none
    /// Example: `{ disk: ssd }`
    /// See: docs/deploy/kubernetes-configuration.md#label-and-taint-nodes
    #[serde(default)]
    pub labels: BTreeMap<String, At<String>>,
    /// Taints of the host's Kubernetes node, each as `KEY=VALUE:EFFECT` or `KEY:EFFECT`.
    ///
    /// Default: none
    /// Example: `['dedicated=build:NoSchedule']`
    /// See: docs/deploy/kubernetes-configuration.md#label-and-taint-nodes
    #[serde(default)]
    pub taints: Vec<At<String>>,
    /// Overrides of `spec.ssh`.
    ///
    /// Example: `{ port: 2222 }`
    pub ssh: Option<Ssh>,
    /// `mtbfHours` and `mttrHours` of this host.
    ///
    /// Default: `spec.availability.host`
    pub availability: Option<Availability>,
    /// Host to remove after this one has joined. Until then, etcd and Galera may have an even number of members. `node
    /// replace` sets this key temporarily.
    ///
    /// Default: none
    /// Example: `node2`
    pub replaces: Option<At<String>>,
}

/// A stable endpoint: exactly one of vip, external, dns and host.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("oneOf" = [{"required": ["vip"]}, {"required": ["external"]}, {"required": ["dns"]}, {"required": ["host"]}]))]
pub(crate) struct Endpoint {
    /// Unique name, which selects the backend: `platform` (gateways), `database`, `database-read` (replicas), `control`
    /// (control plane) or `bootstrap`. Other names are for your own services.
    ///
    /// Example: `platform`
    pub name: At<String>,
    /// Virtual IP (VIP) that moves between the candidates: an unused address in one of the networks.
    ///
    /// Example: `10.88.0.100`
    pub vip: Option<At<String>>,
    /// An externally managed load balancer or address.
    ///
    /// Example: `{ address: 203.0.113.5 }`
    pub external: Option<At<External>>,
    /// An externally managed DNS name.
    ///
    /// Example: `{ name: lb.example.com }`
    pub dns: Option<At<DnsName>>,
    /// A single fixed host. Clients get a stable name, but there is no failover.
    ///
    /// Example: `db1`
    pub host: Option<At<String>>,
    /// Proxy type: `haproxy` (`database`, `database-read`), `maxscale` (`database`, with Galera), `lvs` (other virtual
    /// IPs).
    ///
    /// Default: HAProxy; none for `database` with `replication`
    /// Example: `haproxy`
    /// See: docs/deploy/database.md#use-maxscale-instead-of-haproxy docs/deploy/services.md#scale-out-the-gateways-with-lvs
    #[schemars(with = "Option<BalancerKind>")]
    pub through: Option<At<String>>,
    /// VRRP's virtual router ID, 1 to 255, unique on the segment.
    ///
    /// Default: from the virtual IP's last octet
    /// Example: `51`
    #[schemars(range(min = 1, max = 255))]
    pub vrid: Option<At<i64>>,
    /// Name of the virtual IP's network.
    ///
    /// Default: the one that contains it
    /// Example: `lan`
    pub network: Option<At<String>>,
    /// Hosts that may hold the virtual IP, most preferred first.
    ///
    /// Default: depends on `name`; gateway hosts for `platform`
    /// Example: `[node1, node2]`
    pub candidates: Option<At<Vec<At<String>>>>,
    /// Client ports. The gateway serves plain HTTP on each, including 443, unless `tls` or a `tcp` route uses the port.
    /// A database server that holds the address itself supports only 3306. HAProxy on a replication host needs a
    /// different port.
    ///
    /// Default: depends on `name`; 80 for `platform` (with `tls` also 443), 3306 for the database
    /// Example: `[80, 443]`
    #[schemars(inner(range(min = 1, max = 65535)))]
    pub ports: Option<At<Vec<At<i64>>>>,
    /// `platform`: the platform manages the virtual IP and serves the ports.
    ///
    /// Default: `quorate`
    /// Example: `platform`
    /// See: docs/platforms/overview.md#assign-virtual-ips-and-ports-to-the-platform
    #[schemars(with = "Option<Owner>")]
    pub by: Option<At<String>>,
    /// `platform`: the platform serves the ports, and Quorate manages the virtual IP.
    ///
    /// Default: same as `by`; `platform` for a `control` virtual IP without routes
    /// Example: `platform`
    #[schemars(with = "Option<Owner>")]
    pub ports_by: Option<At<String>>,
    /// TLS at the gateways.
    ///
    /// Default: none
    /// Example: `{}`
    #[serde(default, deserialize_with = "crate::yaml::optional_key")]
    #[schemars(with = "Option<Tls>")]
    pub tls: OptionalKey<At<Tls>>,
    /// With `through: lvs`: settings of the directors.
    ///
    /// Example: `{ scheduler: rr }`
    pub lvs: Option<At<Lvs>>,
    /// DNS names for this endpoint, added to `/etc/hosts` on every host. `NAME.CLUSTER` is always added.
    ///
    /// Default: none
    /// Example: `[db.example.com]`
    #[serde(default)]
    pub names: Vec<At<String>>,
}

/// An externally managed load balancer or address.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct External {
    /// IP address or DNS name.
    pub address: At<String>,
}

/// An externally managed DNS name.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct DnsName {
    /// DNS name that clients use.
    pub name: At<String>,
}

/// Settings of etcd.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Etcd {
    /// `platform`: the platform's installer provides etcd, and Quorate deploys none. Not allowed with a Quorate-managed
    /// database, Kubernetes or singleton service, or after Quorate has deployed etcd.
    ///
    /// Default: `quorate`
    /// Example: `platform`
    #[schemars(with = "Option<Owner>")]
    pub by: Option<At<String>>,
    /// Major and minor version; only `"3.4"` is accepted. The packages or the engine image determine the installed
    /// version.
    ///
    /// Default: `"3.4"`
    /// Example: `"3.4"`
    /// See: docs/reference/support.md#engines
    pub version: Option<At<String>>,
    /// Client port; cannot be changed later. If it is not 2379, data is stored in `/var/lib/quorate-etcd` instead of
    /// `/var/lib/etcd`.
    ///
    /// Default: 2379; 12379 if an endpoint is assigned to Cloudpods or Rainbond
    /// Example: `22379`
    #[schemars(range(min = 1, max = 65535))]
    pub client_port: Option<At<i64>>,
    /// Peer port; cannot be changed later.
    ///
    /// Default: 2380; 12380 if an endpoint is assigned to Cloudpods or Rainbond
    /// Example: `22380`
    #[schemars(range(min = 1, max = 65535))]
    pub peer_port: Option<At<i64>>,
}

/// A string, number or boolean.
#[derive(JsonSchema)]
#[serde(untagged)]
#[expect(dead_code, reason = "for the schema alone: the file's text is what counts")]
enum Scalar {
    Text(String),
    Number(f64),
    Flag(bool),
}

/// A value that must not be stored, such as a password. Only its presence and position are kept.
#[derive(Debug)]
pub(crate) struct DiscardedSecret;

impl DiscardedSecret {
    /// Records the key even if YAML sees no value, as with a password that begins with `!`, `&` or `#`.
    fn deserialize_present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<At<Self>>, D::Error> {
        At::deserialize(deserializer).map(Some)
    }
}

impl<'de> Deserialize<'de> for DiscardedSecret {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        IgnoredAny::deserialize(deserializer).map(|_| Self)
    }
}

/// The source of a secret (exactly one of env, file and prompt), or a plain-text secret, which is an error.
#[derive(Debug)]
pub(crate) enum SecretSource {
    /// Not a mapping: most likely the secret. Its value is not kept.
    Plain,
    From(SecretFrom),
}

/// The source of a secret: exactly one of `env`, `file` and `prompt`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "SecretSource")]
#[schemars(extend("minProperties" = 1, "maxProperties" = 1))]
pub(crate) struct SecretFrom {
    /// Name of an environment variable.
    ///
    /// Example: `{ env: NAME }`
    pub env: Option<At<String>>,
    /// Local file whose first line is the secret.
    ///
    /// Example: `{ file: PATH }`
    pub file: Option<At<String>>,
    /// Text of an interactive prompt.
    ///
    /// Example: `{ prompt: TEXT }`
    pub prompt: Option<At<String>>,
}

impl<'de> Deserialize<'de> for SecretSource {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(SecretVisitor)
    }
}

struct SecretVisitor;

impl<'de> Visitor<'de> for SecretVisitor {
    type Value = SecretSource;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a mapping with one of env, file and prompt")
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<SecretSource, A::Error> {
        SecretFrom::deserialize(MapAccessDeserializer::new(map)).map(SecretSource::From)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<SecretSource, A::Error> {
        while seq.next_element::<IgnoredAny>()?.is_some() {}
        Ok(SecretSource::Plain)
    }

    fn visit_str<E>(self, _: &str) -> Result<SecretSource, E> {
        Ok(SecretSource::Plain)
    }

    fn visit_bool<E>(self, _: bool) -> Result<SecretSource, E> {
        Ok(SecretSource::Plain)
    }

    fn visit_i64<E>(self, _: i64) -> Result<SecretSource, E> {
        Ok(SecretSource::Plain)
    }

    fn visit_u64<E>(self, _: u64) -> Result<SecretSource, E> {
        Ok(SecretSource::Plain)
    }

    fn visit_i128<E>(self, _: i128) -> Result<SecretSource, E> {
        Ok(SecretSource::Plain)
    }

    fn visit_u128<E>(self, _: u128) -> Result<SecretSource, E> {
        Ok(SecretSource::Plain)
    }

    fn visit_f64<E>(self, _: f64) -> Result<SecretSource, E> {
        Ok(SecretSource::Plain)
    }

    fn visit_unit<E>(self) -> Result<SecretSource, E> {
        Ok(SecretSource::Plain)
    }
}

impl JsonSchema for SecretSource {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        SecretFrom::schema_name()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        SecretFrom::json_schema(generator)
    }
}

/// The file's header. It is parsed alone if the rest is invalid, because it identifies a file of another format better
/// than the first unknown key does.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Header {
    pub api_version: At<String>,
    pub kind: At<String>,
}
