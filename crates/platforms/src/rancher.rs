//! Rancher 1.6 (RA16-12 to RA16-15): one container on each control host, with a shared database.

use std::net::IpAddr;

use model::{Cluster, Platform, PlatformKind, Program, Role, Service};
use secret::Secret;
use wire::{Note, shell};

use super::installer::RANCHER_PORTS;
use super::site::{Handover, Site, quoting_warning};

const IMAGE: &str = "rancher/server";
const FILE: &str = "rancher.env";
const SCHEMA: &str = "cattle";
/// The last release of 1.6.
const LATEST_PATCH: u32 = 30;
/// The first release with `--db-strict-enforcing`, which Galera needs.
const STRICT_ENFORCING_SINCE: u32 = 11;
/// The database's host name in the containers. Rancher's guide requires a name (RA16-13).
const DATABASE_HOST: &str = "cattledb";

fn has_galera(cluster: &Cluster) -> bool {
    cluster.database.as_ref().is_some_and(|database| database.mode.is_multi_primary())
}

/// Reports a Rancher service that is too old for the cluster's database, by its image tag or else the platform's
/// version.
pub fn check_image_version(cluster: &Cluster, service: &Service) -> Option<Note> {
    let Program::Image { reference, .. } = &service.run.as_ref()?.program else { return None };
    let (_, tag) = reference
        .split('@')
        .next()?
        .rsplit_once(IMAGE)
        .filter(|(registry, _)| registry.is_empty() || registry.ends_with('/'))?;
    let version: Vec<u32> = match tag.strip_prefix(':') {
        Some(tag) => tag.trim_start_matches('v').split(['.', '-']).map_while(|number| number.parse().ok()).collect(),
        None if tag.is_empty() => vec![1, 6, cluster.platform.filter(|it| it.kind == PlatformKind::Rancher)?.patch?],
        None => return None,
    };
    let old = has_galera(cluster) && version.len() == 3 && version < vec![1, 6, STRICT_ENFORCING_SINCE];
    old.then(|| {
        Note::new("platform-rancher-image")
            .with("service", &service.name)
            .with("oldest", format!("1.6.{STRICT_ENFORCING_SINCE}"))
    })
}

/// The manual form of Rancher's migration `core-100`, because MariaDB parses its `ADD system` as the start of `ADD
/// SYSTEM VERSIONING` (rancher/rancher#12087).
fn migration_step() -> Note {
    let change = |(table, number)| {
        format!(
            "ALTER TABLE {SCHEMA}.{table} ADD COLUMN `system` BIT NOT NULL DEFAULT 0;\n\
             INSERT INTO {SCHEMA}.DATABASECHANGELOG (ID, AUTHOR, FILENAME, DATEEXECUTED, ORDEREXECUTED, EXECTYPE)\n  \
             SELECT 'dump{number}', 'Rancher (generated)', 'db/core-100.xml', NOW(), MAX(ORDEREXECUTED) + 1, 'EXECUTED'\n  \
             FROM {SCHEMA}.DATABASECHANGELOG;"
        )
    };
    let changes = [("environment", 1), ("instance", 2), ("service", 3)].map(change);
    // Docker keeps restarting the failing container, so it is often stopped while it holds the migration lock.
    let unlock = format!("UPDATE {SCHEMA}.DATABASECHANGELOGLOCK SET LOCKED = 0, LOCKGRANTED = NULL, LOCKEDBY = NULL;");
    Note::new("handover-rancher-migration").with("lines", format!("{}\n{unlock}", changes.join("\n")))
}

pub(super) fn prepare(site: Site<'_>, platform: Platform) -> Result<Handover, Note> {
    let cluster = site.cluster;
    let patch = platform.patch.unwrap_or(LATEST_PATCH);
    let galera = has_galera(cluster);
    if galera && patch < STRICT_ENFORCING_SINCE {
        return Err(Note::new("handover-rancher-version").with("oldest", format!("1.6.{STRICT_ENFORCING_SINCE}")));
    }
    let database = site.login_for_schema(SCHEMA)?;
    // A container does not read its host's /etc/hosts.
    let (name, add_host) = match database.host.parse::<IpAddr>() {
        Ok(address) => (DATABASE_HOST.to_owned(), format!(" --add-host {DATABASE_HOST}:{address}")),
        Err(_) => (shell::quote(&database.host), String::new()),
    };
    let [web, peers, metrics] = RANCHER_PORTS;
    let step = |(index, host): (usize, &model::Host)| {
        let exporter = if index == 0 {
            format!(" -p {metrics}:{metrics} -e CATTLE_PROMETHEUS_EXPORTER=true")
        } else {
            String::new()
        };
        let lines = [
            format!(
                "docker run -d --restart=unless-stopped --name rancher-server-1.6.{patch} --env-file {FILE}{add_host}"
            ),
            format!("  -v /etc/localtime:/etc/localtime:ro -p {web}:{web} -p {peers}:{peers}{exporter}"),
            format!("  {IMAGE}:v1.6.{patch} --advertise-address {}", host.address),
            format!(
                "  --db-host {name} --db-port {} --db-user {} --db-name {SCHEMA}{}",
                database.port,
                shell::quote(database.user),
                if galera { " --db-strict-enforcing" } else { "" }
            ),
        ];
        Note::new("handover-rancher").with("host", &host.name).with("lines", lines.join(" \\\n"))
    };
    // A server exits if any statement of its cluster check-in fails, even on a stale pooled connection.
    let environment = format!(
        "JAVA_OPTS=-Xms4096m -Xmx4096m\nCATTLE_GLOBAL_POOL_TESTONBORROW=true\nCATTLE_DB_CATTLE_PASSWORD={}\n",
        database.password.expose()
    );
    let mut steps = cluster.with_role(Role::Control).into_iter().enumerate().map(step);
    let first = steps.next().into_iter().chain((!cluster.database_members().is_empty()).then(migration_step));
    let steps = quoting_warning(&database)
        .into_iter()
        .chain(first)
        .chain(steps)
        .chain([Note::new("handover-rancher-after").with("port", web)])
        .collect();
    Ok(Handover { files: vec![(FILE, Secret::new(environment))], steps })
}
