//! Rancher 1.6 (RA16-12 to RA16-15): one container on each control host, over one database.

use std::net::IpAddr;

use model::{Platform, Role};
use secret::Secret;
use wire::Note;

use super::handover::{Handover, Site, unquoted, word};
use super::needs::RANCHER;

const FILE: &str = "rancher.env";
const SCHEMA: &str = "cattle";
/// The last release of 1.6.
const LATEST: u32 = 30;
/// The first one with `--db-strict-enforcing`, which Galera needs.
const STRICT: u32 = 11;
/// What its servers call the database: the guide asks for a name (RA16-13).
const NAME: &str = "cattledb";

pub(super) fn prepare(site: Site<'_>, platform: Platform) -> Result<Handover, Note> {
    let cluster = site.cluster;
    let patch = platform.patch.unwrap_or(LATEST);
    let galera = cluster.database.as_ref().is_some_and(|database| database.mode.written_anywhere());
    if galera && patch < STRICT {
        return Err(Note::new("handover-rancher-version").with("oldest", format!("1.6.{STRICT}")));
    }
    let database = site.login_to(SCHEMA)?;
    // A container does not read its host's /etc/hosts.
    let (name, known) = match database.host.parse::<IpAddr>() {
        Ok(address) => (NAME.to_owned(), format!(" --add-host {NAME}:{address}")),
        Err(_) => (word(&database.host), String::new()),
    };
    let [web, peers, metrics] = RANCHER;
    let step = |(place, host): (usize, &model::Host)| {
        let exporter = if place == 0 {
            format!(" -p {metrics}:{metrics} -e CATTLE_PROMETHEUS_EXPORTER=true")
        } else {
            String::new()
        };
        let lines = [
            format!(
                "docker run -d --restart=unless-stopped --name rancher-server-1.6.{patch} --env-file {FILE}{known}"
            ),
            format!("  -v /etc/localtime:/etc/localtime:ro -p {web}:{web} -p {peers}:{peers}{exporter}"),
            format!("  rancher/server:v1.6.{patch} --advertise-address {}", host.address),
            format!(
                "  --db-host {name} --db-port {} --db-user {} --db-name {SCHEMA}{}",
                database.port,
                word(database.user),
                if galera { " --db-strict-enforcing" } else { "" }
            ),
        ];
        Note::new("handover-rancher").with("host", &host.name).with("lines", lines.join(" \\\n"))
    };
    let environment =
        format!("JAVA_OPTS=-Xms4096m -Xmx4096m\nCATTLE_DB_CATTLE_PASSWORD={}\n", database.password.expose());
    let steps = cluster.with_role(Role::Control).into_iter().enumerate().map(step);
    let steps = unquoted(&database)
        .into_iter()
        .chain(steps)
        .chain([Note::new("handover-rancher-after").with("port", web)])
        .collect();
    Ok(Handover { files: vec![(FILE, Secret::new(environment))], steps })
}
