//! Rainbond's records of its regions: the installer writes the first manager's address there (R51-18).

use std::collections::BTreeMap;

use model::{Cluster, HostName, PlatformKind};
use secret::Secret;
use wire::Note;
use wire::database::external::{ExternalServer, Rows, Statement};

use super::check::{Check, endpoints, is, led_to, plain, with_host};
use crate::shared::database::mode;
use crate::site::Site;

const COLUMNS: [&str; 3] = ["url", "wsurl", "tcpdomain"];

/// A record with addresses that lead to one of this cluster's hosts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tied {
    region: String,
    host: HostName,
    /// Each column with what it has and what it is to have.
    changes: Vec<(&'static str, String, String)>,
}

/// What lists the records; `None` where the platform has none, or keeps them in a database of its own.
pub fn listing(cluster: &Cluster, passwords: &BTreeMap<String, Secret>) -> Option<Statement> {
    let facts = BTreeMap::new();
    let site = Site { cluster, passwords, facts: &facts };
    let login = site.login_to("console").ok().filter(|_| is(cluster, PlatformKind::Rainbond))?;
    let (tls, verify) = mode::external(cluster).map_or((None, None), |server| (server.tls, server.verify));
    let user = login.user.to_owned();
    let mut server = ExternalServer { host: login.host, port: login.port, user, tls, verify, password: None };
    mode::fill_server(&mut server, passwords);
    Some(Statement {
        server,
        text: format!("SELECT region_name, {} FROM console.region_info ORDER BY region_name", COLUMNS.join(", ")),
        values: vec![],
    })
}

/// Regions of other clusters name none of these hosts, and are left alone.
pub fn tied(cluster: &Cluster, listed: &Rows) -> Vec<Tied> {
    let (managers, gateways) = endpoints(cluster);
    let of = |row: &Vec<String>| {
        let (region, values) = row.split_first()?;
        let (mut host, mut changes) = (None, Vec::new());
        for ((column, value), instead) in COLUMNS.into_iter().zip(values).zip([&managers, &managers, &gateways]) {
            let (Some(to), Some(instead)) = (led_to(cluster, value), instead) else { continue };
            // An endpoint may be one host by the file's own word.
            if led_to(cluster, instead).is_none() {
                host.get_or_insert(to);
                changes.push((column, value.clone(), with_host(value, instead)));
            }
        }
        Some(Tied { region: region.clone(), host: host?.name.clone(), changes })
    };
    listed.rows.iter().filter_map(of).collect()
}

impl Tied {
    /// What changes this record and no other, and only if it still is as it was read.
    pub fn update(&self, server: ExternalServer) -> Statement {
        let (text, values) = self.parts();
        Statement { server, text, values }
    }

    fn parts(&self) -> (String, Vec<String>) {
        let each: Vec<_> = self.changes.iter().map(|(column, ..)| format!("{column} = ?")).collect();
        let text = format!(
            "UPDATE console.region_info SET {} WHERE region_name = ? AND {}",
            each.join(", "),
            each.join(" AND ")
        );
        let (old, new) = (self.changes.iter().map(|(_, old, _)| old), self.changes.iter().map(|(.., new)| new));
        (text, new.chain([&self.region]).chain(old).cloned().collect())
    }

    /// The region, with the statement as somebody would type it.
    pub fn note(&self, code: &str) -> Note {
        let (text, values) = self.parts();
        let quoted = values.iter().map(|value| wire::sql::quoted_string(&plain(value)));
        let typed: String =
            text.split('?').zip(quoted.chain([";".to_owned()])).map(|(text, value)| text.to_owned() + &value).collect();
        Note::new(code).with("region", plain(&self.region)).with("to", &self.host).with("lines", typed)
    }
}

/// `asked`: the host that has read them, or could not.
pub fn check(cluster: &Cluster, asked: &HostName, listed: Result<&Rows, &Note>) -> Option<Check> {
    let listed = match listed {
        Ok(listed) => listed,
        Err(why) => {
            return Check::of(
                "regions",
                [Some((asked.clone(), Note::new("platform-regions-unread").with_note("why", why)))],
            );
        }
    };
    let notes = tied(cluster, listed).into_iter().map(|tied| Some((asked.clone(), tied.note("platform-region-tied"))));
    Check::of("regions", notes.chain(std::iter::repeat(None)).take(listed.rows.len()))
}
