//! Checks the `region_info` table of Rainbond's console, to which the installer writes the first control host's address
//! (R51-18).

use std::collections::BTreeMap;

use model::{Cluster, HostName, PlatformKind};
use secret::Secret;
use wire::Note;
use wire::database::external::{ExternalServer, Rows, Statement};

use super::check::{Check, cluster_host, endpoint_addresses, is_platform, sanitize, with_host};
use crate::shared::database::mode;
use crate::site::Site;

const COLUMNS: [&str; 3] = ["url", "wsurl", "tcpdomain"];

/// A region record with addresses that point to a single host of this cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SingleHostRegion {
    region: String,
    host: HostName,
    /// Each column with its current and its desired value.
    changes: Vec<(&'static str, String, String)>,
}

/// The statement that lists the records; `None` if the platform has none, or keeps them in its own database.
pub fn list_statement(cluster: &Cluster, passwords: &BTreeMap<String, Secret>) -> Option<Statement> {
    let facts = BTreeMap::new();
    let site = Site { cluster, passwords, facts: &facts };
    let login = site.login_for_schema("console").ok().filter(|_| is_platform(cluster, PlatformKind::Rainbond))?;
    let (tls, verify) = mode::external(cluster).map_or((None, None), |server| (server.tls, server.verify));
    let user = login.user.to_owned();
    let mut server = ExternalServer { host: login.host, port: login.port, user, tls, verify, password: None };
    mode::add_server_secrets(&mut server, passwords);
    Some(Statement {
        server,
        text: format!("SELECT region_name, {} FROM console.region_info ORDER BY region_name", COLUMNS.join(", ")),
        values: vec![],
    })
}

/// The records that point to a single host. Regions of other clusters point to other hosts, and are skipped.
pub fn single_host_regions(cluster: &Cluster, listed: &Rows) -> Vec<SingleHostRegion> {
    let (managers, gateways) = endpoint_addresses(cluster);
    let parse_row = |row: &Vec<String>| {
        let (region, values) = row.split_first()?;
        let (mut host, mut changes) = (None, Vec::new());
        for ((column, value), replacement) in COLUMNS.into_iter().zip(values).zip([&managers, &managers, &gateways]) {
            let (Some(target), Some(replacement)) = (cluster_host(cluster, value), replacement) else { continue };
            // The cluster file may define an endpoint as a single host.
            if cluster_host(cluster, replacement).is_none() {
                host.get_or_insert(target);
                changes.push((column, value.clone(), with_host(value, replacement)));
            }
        }
        Some(SingleHostRegion { region: region.clone(), host: host?.name.clone(), changes })
    };
    listed.rows.iter().filter_map(parse_row).collect()
}

impl SingleHostRegion {
    /// The statement that updates only this record, and only if it is unchanged since it was read.
    pub fn update(&self, server: ExternalServer) -> Statement {
        let (text, values) = self.sql_and_values();
        Statement { server, text, values }
    }

    fn sql_and_values(&self) -> (String, Vec<String>) {
        let assignments: Vec<_> = self.changes.iter().map(|(column, ..)| format!("{column} = ?")).collect();
        let text = format!(
            "UPDATE console.region_info SET {} WHERE region_name = ? AND {}",
            assignments.join(", "),
            assignments.join(" AND ")
        );
        let (old, new) = (self.changes.iter().map(|(_, old, _)| old), self.changes.iter().map(|(.., new)| new));
        (text, new.chain([&self.region]).chain(old).cloned().collect())
    }

    /// A note with the region and the SQL statement to run manually.
    pub fn note(&self, code: &str) -> Note {
        let (text, values) = self.sql_and_values();
        let quoted = values.iter().map(|value| wire::sql::quoted_string(&sanitize(value)));
        let statement: String =
            text.split('?').zip(quoted.chain([";".to_owned()])).map(|(text, value)| text.to_owned() + &value).collect();
        Note::new(code).with("region", sanitize(&self.region)).with("to", &self.host).with("lines", statement)
    }
}

/// Checks the region records. `queried` is the host that ran the query.
pub fn check(cluster: &Cluster, queried: &HostName, listed: Result<&Rows, &Note>) -> Option<Check> {
    let listed = match listed {
        Ok(listed) => listed,
        Err(why) => {
            return Check::from_items(
                "regions",
                [Some((queried.clone(), Note::new("platform-regions-unread").with_note("why", why)))],
            );
        }
    };
    let notes = single_host_regions(cluster, listed)
        .into_iter()
        .map(|region| Some((queried.clone(), region.note("platform-region-tied"))));
    Check::from_items("regions", notes.chain(std::iter::repeat(None)).take(listed.rows.len()))
}
