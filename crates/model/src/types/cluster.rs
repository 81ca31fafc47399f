//! The cluster as a whole, and the queries on it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use ipnet::IpNet;
use serde::{Deserialize, Serialize};

use super::database::{Database, DatabaseMode};
use super::host::{Host, HostName, Role};
use super::ssh::SecretSource;
use crate::availability::Availabilities;
use crate::bootstrap::Bootstrap;
use crate::endpoint::{BalancerKind, Endpoint, EndpointKind, Owner, Vip};
use crate::notify::Notify;
use crate::platform::{InstallationMedia, Platform};
use crate::service::Service;
use crate::storage::{Glusterfs, Storage};
use crate::time::Time;

/// A validated cluster file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Cluster {
    /// The cluster's name: the operator types it to confirm a `destroy`.
    pub name: String,
    pub networks: Vec<Network>,
    /// In the order of the file; the order breaks ties (the first member, VRRP priority), nothing else.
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
    pub respelled: Vec<LookalikeDomain>,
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
    /// The media for an air-gapped installation of the platform.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offline: Option<InstallationMedia>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kubernetes: Option<crate::Kubernetes>,
    /// The message keyword of the unmet requirement, if the file's Kubernetes cluster cannot be deployed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kubernetes_lacks: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub files_backup: Option<crate::FilesBackup>,
    #[serde(skip)]
    pub warnings: Vec<FileWarning>,
}

/// A warning about input that is valid but probably unintended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileWarning {
    /// The `tls` key of this endpoint has no value, so TLS is disabled.
    EmptyTls(String),
    /// Digits and dots that are not a valid IP address, and are therefore treated as a name.
    InvalidIpAddress(String),
    /// A key without a value, and its line.
    NoValue(String, u32),
    /// Valid input that probably does not have the intended effect. Its message is `misread-<kind>`.
    Misread { kind: &'static str, args: Vec<(&'static str, String)> },
}

/// A failure domain name that resembles another one, and is treated as the same domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LookalikeDomain {
    pub host: HostName,
    /// The spelling in the file, as `kind: name`.
    pub written: String,
    /// The canonical spelling, in the same form.
    pub taken_for: String,
}

/// The source from which hosts install the engines (MariaDB, etcd and so on).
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
    pub const ALL: [Self; 2] = [Self::Operator, Self::Managed];

    /// The name in the cluster file.
    pub const fn as_str(self) -> &'static str {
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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Etcd {
    /// The tool that deploys etcd.
    #[serde(default, skip_serializing_if = "Owner::is_quorate")]
    pub by: Owner,
    /// Major and minor version, such as "3.4".
    pub version: String,
    pub client_port: u16,
    pub peer_port: u16,
}

/// etcd's default client and peer ports.
pub const ETCD_PORTS: [u16; 2] = [2379, 2380];

impl Cluster {
    /// The key that engine images must be signed with, if the file sets one.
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
            let mut example_host = &host.name;
            groups.retain(|(group, host)| {
                let is_disjoint = !group.iter().any(|kind| kinds.contains(kind));
                if !is_disjoint {
                    kinds.extend(group);
                    example_host = host;
                }
                is_disjoint
            });
            kinds.sort_unstable();
            kinds.dedup();
            groups.push((kinds, example_host));
        }
        if groups.len() > 1 { groups } else { Vec::new() }
    }

    pub fn host(&self, name: &HostName) -> Option<&Host> {
        self.hosts.iter().find(|h| &h.name == name)
    }

    /// Hosts with the role, in file order.
    pub fn with_role(&self, role: Role) -> Vec<&Host> {
        self.hosts.iter().filter(|h| h.roles.contains(&role)).collect()
    }

    /// Members of etcd: the hosts with the role `etcd`, or the control hosts if none has it.
    pub fn etcd_members(&self) -> Vec<&Host> {
        let dedicated = self.with_role(Role::Etcd);
        if dedicated.is_empty() && self.etcd.by == Owner::Quorate { self.with_role(Role::Control) } else { dedicated }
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

    /// Whether external clients are served certificates from the cluster CA. Non-browser clients may then trust its
    /// root certificate. Browsers must not, because it has no name constraints.
    pub fn has_external_ca_clients(&self) -> bool {
        self.bootstrap.is_some()
            || self.console.as_ref().is_some_and(|console| console.tls.is_none())
            || self.endpoints.iter().any(|e| e.tls.as_ref().is_some_and(|tls| tls.files.is_none()))
    }

    /// The Galera arbitrator, which votes but stores no data.
    pub fn arbitrator(&self) -> Option<&Host> {
        match self.database.as_ref().map(|d| &d.mode) {
            Some(DatabaseMode::Galera(galera)) => self.host(galera.arbitrator.as_ref()?),
            _ => None,
        }
    }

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
    pub fn external_export(&self) -> Option<(&str, &crate::Export)> {
        let Some(Storage::External { address, export }) = &self.storage else { return None };
        Some((address, export.as_ref()?))
    }

    pub fn endpoint(&self, name: &str) -> Option<&Endpoint> {
        self.endpoints.iter().find(|e| e.name == name)
    }

    /// The endpoints that have a virtual IP, in file order.
    pub fn vips(&self) -> impl Iterator<Item = (&Endpoint, &Vip)> {
        self.endpoints.iter().filter_map(|e| match &e.kind {
            EndpointKind::Vip(v) => Some((e, v)),
            EndpointKind::External { .. } | EndpointKind::Dns { .. } | EndpointKind::Host { .. } => None,
        })
    }

    /// The endpoints whose virtual IPs HAProxy serves for the database. For a replicated database, `database` is
    /// included only with `through: haproxy`; otherwise the primary holds that address.
    pub fn balanced_endpoints(&self) -> impl Iterator<Item = (&Endpoint, &Vip)> {
        let replicated = matches!(self.database, Some(Database { mode: DatabaseMode::Replication(_), .. }));
        self.vips().filter(move |(e, _)| match (e.name.as_str(), e.through) {
            (DATABASE, through) => through == Some(BalancerKind::Haproxy) || (through.is_none() && !replicated),
            (name, _) => name == DATABASE_READ,
        })
    }

    /// The hosts that run HAProxy for the database: the candidates of [`Self::balanced_endpoints`].
    pub fn balancers(&self) -> Vec<&Host> {
        let hosts: BTreeMap<&HostName, &Host> = self.hosts.iter().map(|h| (&h.name, h)).collect();
        let mut seen = BTreeSet::new();
        let candidates = self.balanced_endpoints().flat_map(|(_, vip)| &vip.candidates);
        candidates.filter(|c| seen.insert(*c)).filter_map(|c| hosts.get(c).copied()).collect()
    }

    /// The names and sources of the notification channels' secrets.
    pub fn notify_secrets(&self) -> Vec<(String, &SecretSource)> {
        self.notify.iter().flat_map(|notify| &notify.channels).flat_map(|channel| channel.secrets()).collect()
    }

    /// The endpoints whose ports the platform serves itself.
    pub fn platform_served_endpoints(&self) -> impl Iterator<Item = &Endpoint> {
        self.endpoints.iter().filter(|e| e.ports_by == Owner::Platform)
    }

    /// Hosts that run the platform's gateway.
    pub fn gateways(&self) -> Vec<&Host> {
        self.with_role(Role::Gateway)
    }
}

/// The endpoint in front of the gateways, and through them of the platform's control plane.
pub const PLATFORM: &str = "platform";
/// The dedicated endpoint of the control plane, if there is one.
pub const CONTROL: &str = "control";
/// The endpoint in front of the bootstrap hosts.
pub const BOOTSTRAP: &str = "bootstrap";
/// Default ports of the `bootstrap` endpoint: images, charts, files.
pub const BOOTSTRAP_PORTS: [u16; 3] = [443, 8081, 9000];
/// The endpoint in front of the database.
pub const DATABASE: &str = "database";
/// The read-only endpoint in front of a replicated database's replicas.
pub const DATABASE_READ: &str = "database-read";
