//! Definitions that all MariaDB modes share: single, Galera and replication. The host drivers use them too.

use std::net::{Ipv4Addr, SocketAddr};

use minijinja::context;
use model::{AccountGrant, Cluster, DatabaseMode, Engines, Host};
use wire::reachability::{Candidate, ElectionGroup};
use wire::resource::Certificate;
use wire::{FactQuery, Grant, Probe, ProbeKind, Resource, SqlAuth, UnitEffect};

use super::{accounts, mode};
use crate::backup::placement;
use crate::component::{Caller, Engine, Finding, HealthCheck, HostFacts, Package, Port, Severity, UpgradePath};
use crate::shared::{addresses, credentials, packages, plain_file, probe, render, trigger};

pub use crate::shared::credentials::AGENT_ACCOUNT;
pub use model::{OWN_SCHEMA, SYSTEM_SCHEMAS};

pub const UNIT: &str = crate::shared::units::MARIADB;
/// Debian's socket activation unit. It is disabled, because a member must bind the port itself.
pub const SOCKET_UNIT: &str = "mariadb.socket";
pub const DATA_DIR: &str = model::reserved::DATABASE_DATA_DIR;
pub const SOCKET: &str = "/run/mysqld/mysqld.sock";
/// The default option files, in the order in which the server reads them.
pub const OPTION_FILES: [&str; 2] = ["/etc/my.cnf", "/etc/mysql/my.cnf"];
pub const OPTIONS_DIR: &str = "/etc/mysql/mariadb.conf.d";
pub(crate) const DROP_IN_DIR: &str = "/etc/systemd/system/mariadb.service.d";
/// Settings that define the storage format. If they change, the server does not start or finds no tables.
pub const STORAGE_FORMAT_SETTINGS: [&str; 3] = ["innodb_data_file_path", "innodb_page_size", "lower_case_table_names"];
/// Client options for the tools that Debian's unit runs, such as the upgrade of the system tables.
const MAINTENANCE_OPTIONS: &str = "# For programs that look after the server on this host, through its socket.\n\
                           [client]\nuser = root\nskip-ssl\n";
/// The command that creates the system tables.
pub const INSTALL_DB: &[&str] = &[
    "mariadb-install-db",
    "--user=mysql",
    "--skip-test-db",
    "--auth-root-authentication-method=socket",
    "--force",
    // The caller syncs once, at the end.
    "--loose-debug-no-sync",
    // Zeroing buffers of the default size takes a quarter of the run time.
    "--innodb-buffer-pool-size=32M",
    "--innodb-log-buffer-size=2M",
    "--aria-pagecache-buffer-size=4M",
    "--key-buffer-size=1M",
];
/// The server, the state transfer tools, and nftables, with which a replicated server's client port is blocked.
pub(crate) const PACKAGES: &[Package] = &[
    Package {
        units: &[UNIT],
        programs: &["mariadb-binlog", "mariadbd", "my_print_defaults"],
        accounts: "u mysql - \"MariaDB\" /var/lib/mysql\n",
        directories: "d /var/lib/mysql 0755 mysql mysql -\nd /var/log/mysql 2750 mysql adm -\n\
                      d /run/mysqld 0755 mysql root -\nL /etc/mysql/my.cnf - - - - /etc/mysql/mariadb.cnf\n",
        configuration: &["mysql"],
        generated_files: &[("mysql/debian.cnf", MAINTENANCE_OPTIONS)],
        data_init: Some(("/var/lib/mysql/mysql", INSTALL_DB)),
        ..Package::plain("mariadb-server")
    },
    Package { programs: &["mariadb", "mariadb-admin", "mariadb-dump"], ..Package::plain("mariadb-client") },
    Package { programs: &["mariabackup", "mbstream"], ..Package::plain("mariadb-backup") },
    Package::plain("galera-4"),
    Package::plain("socat"),
    packages::NFTABLES,
];
pub const PORT: u16 = model::DATABASE_PORT;
/// HAProxy's check of a Galera member. With this query, the agent responds with 404 while the writer is drained. Agents
/// of earlier releases ignore the query.
pub const DRAIN_CHECK_PATH: &str = "/verdict/database?drain=true";
/// Versions before `oldest` refuse to start with `binlog_expire_logs_seconds`.
pub const ENGINE: Engine = Engine {
    package: "mariadb-server",
    oldest: (10, 6),
    tested: &[(10, 11), (11, 8)],
    upgrade_path: UpgradePath::Any,
    version_files: &["/var/lib/mysql/mysql_upgrade_info", "/var/lib/mysql/mariadb_upgrade_info"],
};
/// The account with which Galera members compare their tables.
pub const CHECKSUM_ACCOUNT: &str = "quorate_checksum";
pub const CERTIFICATE_DIR: &str = "/etc/quorate/mariadb";
pub const CERTIFICATE_NAME: &str = "server";
pub(crate) const DEFAULT_MAX_CONNECTIONS: u32 = 151;

/// Queries whether another database server on the host would conflict with this one.
pub(crate) fn other_server_query(cluster: &Cluster) -> FactQuery {
    FactQuery::OtherServer { from_image: matches!(cluster.engines, Some(Engines::Image { .. })) }
}

pub(crate) fn inherited_options_warning(at: HostFacts<'_>) -> Option<Finding> {
    let note = at.fact(&wire::query::inherited_options())?.clone()?;
    Some(Finding { severity: Severity::Warning, note, is_cluster_wide: false })
}

/// The release among `fixes` that is in the series of `version`, if `version` is older.
pub(crate) fn missing_fix(version: (u32, u32, u32), fixes: &[(u32, u32, u32)]) -> Option<String> {
    let (major, minor, patch) = fixes.iter().find(|fix| (fix.0, fix.1) == (version.0, version.1) && version < **fix)?;
    Some(format!("{major}.{minor}.{patch}"))
}

/// The writer election, if there are several candidates.
pub(crate) fn writer_election(candidates: Vec<Candidate>) -> Option<ElectionGroup> {
    let (name, verdict) = ("writer".to_owned(), model::DATABASE.to_owned());
    (candidates.len() > 1).then_some(ElectionGroup { name, verdict, address: None, by_ports: false, candidates })
}

/// The client port, limited to peers if there is a balancer, and the extra port that the agent uses when clients have
/// exhausted the connections.
pub(crate) fn server_ports(cluster: &Cluster) -> Vec<Port> {
    let balanced = !cluster.balancers().is_empty() || mode::uses_maxscale(cluster);
    let callers = if balanced { Caller::Peers } else { Caller::Clients };
    vec![Port::Tcp(PORT, callers), Port::Tcp(model::REPLICATION_PORT, Caller::Host)]
}

/// A proxy's listen addresses on its host's own address. On a database member they omit [`PORT`], which the server binds.
pub(super) fn proxy_host_addresses(cluster: &Cluster, host: &Host, ports: &[u16]) -> Vec<SocketAddr> {
    let is_member = cluster.database_members().iter().any(|member| member.name == host.name);
    let free = ports.iter().filter(|port| !(is_member && **port == PORT));
    free.map(|port| SocketAddr::new(host.address, *port)).collect()
}

pub(crate) fn units() -> Vec<Resource> {
    vec![
        Resource::Unit { name: SOCKET_UNIT.to_owned(), enabled: false, active: false },
        Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
    ]
}

/// The server's certificate. With `is_galera`, Galera's group traffic uses it too, and trusts the old CAs until the
/// server restarts.
pub(crate) fn certificate(at: HostFacts<'_>, is_galera: bool) -> Resource {
    let mut subjects = credentials::subject_alt_names(at);
    subjects.push(addresses::endpoint_name(at.cluster, model::DATABASE));
    let read = at.cluster.endpoint(model::DATABASE_READ);
    subjects.extend(read.map(|e| addresses::endpoint_name(at.cluster, &e.name)));
    let (name, reload) = (common_name(at.cluster, at.host), trigger(UNIT, UnitEffect::Reload));
    let certificate = credentials::certificate(at, (CERTIFICATE_DIR, CERTIFICATE_NAME), "mysql", name, reload);
    let distrust = if is_galera { trigger(UNIT, UnitEffect::Restart) } else { vec![] };
    Resource::Certificate(Certificate { subjects, with_root: true, distrust, ..certificate })
}

fn common_name(cluster: &Cluster, host: &Host) -> String {
    format!("{}.{}", host.name, cluster.name)
}

/// The read-only account with which a member computes checksums on all members. It requires the server's certificate,
/// because the agent's is readable by a process that has no access to application data.
pub(crate) fn checksum_account(cluster: &Cluster, member: &Host) -> Resource {
    Resource::SqlAccount {
        user: CHECKSUM_ACCOUNT.to_owned(),
        host: member.address.to_string(),
        auth: SqlAuth::Subject(pki::distinguished_name(&common_name(cluster, member))),
        grants: vec![Grant { privileges: "SELECT".to_owned(), on: "*.*".to_owned() }],
        within: None,
    }
}

/// The drop-in that reloads certificates. `is_galera` includes those of Galera's group traffic.
pub(crate) fn reload_drop_in(is_galera: bool) -> Resource {
    let content = render(include_str!("reload.conf.j2"), context! { group => is_galera });
    plain_file(&format!("{DROP_IN_DIR}/quorate-reload.conf"), content, vec![])
}

/// The agents' accounts. One uses socket authentication. The others authenticate by host address and certificate, for
/// the extra port ([`reserved_login`]).
pub(crate) fn agent_accounts(hosts: &[&Host], grants: &[Grant]) -> Vec<Resource> {
    let account = |host: String, auth| Resource::SqlAccount {
        user: AGENT_ACCOUNT.to_owned(),
        host,
        auth,
        grants: grants.to_vec(),
        within: None,
    };
    let extra_port_accounts = hosts.iter().map(|h| account(h.address.to_string(), SqlAuth::Certificate));
    std::iter::once(account("localhost".to_owned(), SqlAuth::Socket)).chain(extra_port_accounts).collect()
}

/// The number of connections on the extra port, which clients cannot use up.
pub(crate) const RESERVED_CONNECTIONS: u32 = 16;

/// The address and account that the agent uses when clients have exhausted the connections.
pub(crate) fn reserved_login(cluster: &Cluster, host: &Host) -> Option<(SocketAddr, &'static str)> {
    cluster.database_members().iter().find(|h| h.name == host.name)?;
    // A replicated server listens on all addresses. Its agent needs all privileges, so it connects over loopback only.
    Some(if mode::is_replicated(cluster) {
        (SocketAddr::from((Ipv4Addr::LOCALHOST, model::REPLICATION_PORT)), wire::database::replication::AGENT_ACCOUNT)
    } else {
        (SocketAddr::new(host.address, model::REPLICATION_PORT), AGENT_ACCOUNT)
    })
}

/// A server's probes for the agent. The first decides the health check; the others report remaining capacity.
pub(crate) fn agent_probes(probes: Vec<Probe>) -> Vec<(Option<HealthCheck>, Probe)> {
    let verdict = |index| (index == 0).then_some(model::DATABASE);
    probes.into_iter().enumerate().map(|(index, probe)| (verdict(index), probe)).collect()
}

/// Additional probes: the declared schemas, leftovers of interrupted restores, the time zone, a failover pause and
/// imports.
pub(crate) fn content_probes(component: &str, cluster: &Cluster) -> Vec<Probe> {
    let names: Vec<_> = cluster.database.iter().flat_map(|d| &d.schemas).map(|s| s.name.clone()).collect();
    let schemas = (!names.is_empty()).then(|| probe(component, "schemas", ProbeKind::Schemas { names }));
    let loads = placement::settings(cluster).map(|_| probe(component, "loads", ProbeKind::CutOffLoads));
    let zone = (cluster.database_members().len() > 1).then(|| probe(component, "time-zone", ProbeKind::TimeZone));
    let pause = (cluster.database_members().len() > 1).then(|| probe(component, "pause", ProbeKind::FailoverPause));
    schemas
        .into_iter()
        .chain(loads)
        .chain(zone)
        .chain(pause)
        .chain([probe(component, "import", ProbeKind::Import)])
        .collect()
}

/// The server's limit on client connections. `None` for an external database.
pub(crate) fn max_connections(cluster: &Cluster) -> Option<u32> {
    match &cluster.database.as_ref()?.mode {
        DatabaseMode::Galera(settings) => Some(settings.max_connections),
        DatabaseMode::Replication(settings) => Some(settings.max_connections),
        DatabaseMode::Single => Some(DEFAULT_MAX_CONNECTIONS),
        DatabaseMode::External { .. } => None,
    }
}

/// The applications' schemas and accounts. A schema's owner can access only that schema; additional accounts get the
/// grants in the cluster file.
pub(crate) fn application_accounts(cluster: &Cluster) -> Vec<Resource> {
    let Some(database) = &cluster.database else { return vec![] };
    let within = Some(database.schemas.iter().map(|s| s.name.clone()).collect::<Vec<_>>());
    let mut resources = Vec::new();
    for schema in &database.schemas {
        resources.push(Resource::SqlSchema {
            name: schema.name.clone(),
            charset: schema.charset.as_str().to_owned(),
            collation: schema.collation.clone(),
            held: schema.held,
        });
        resources.push(Resource::SqlAccount {
            user: schema.user.clone(),
            host: "%".to_owned(),
            auth: SqlAuth::Password { name: schema.user.clone(), value: None },
            grants: vec![Grant { privileges: "ALL PRIVILEGES".to_owned(), on: format!("{}.*", schema.name) }],
            within: within.clone(),
        });
    }
    for account in &database.accounts {
        let grant = |g: &AccountGrant| Grant { privileges: g.privileges.join(", "), on: g.on.clone() };
        resources.extend(account.hosts.iter().map(|host| Resource::SqlAccount {
            user: account.user.clone(),
            host: host.clone(),
            auth: SqlAuth::Password { name: account.user.clone(), value: None },
            grants: account.grants.iter().map(grant).collect(),
            within: within.clone(),
        }));
    }
    resources.extend(accounts::installer(cluster));
    resources
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bug_fix_is_reported_missing_only_for_older_patches_of_its_series() {
        for (version, expected) in
            [((10, 11, 18), Some("10.11.19")), ((10, 11, 19), None), ((11, 4, 1), None), ((11, 8, 3), Some("11.8.9"))]
        {
            assert_eq!(missing_fix(version, &[(10, 11, 19), (11, 8, 9)]).as_deref(), expected, "{version:?}");
        }
    }
}
