//! The operator's own settings of the database servers, in a file that is read after ours.

use std::fmt::Write;
use std::path::Path;

use model::{Cluster, Database, Host};
use wire::{FactQuery, Resource, Touch, UnitEffect};

use super::server::{OPTIONS, UNIT};
use crate::component::At;
use crate::shared::directory;

const FILE: &str = "95-quorate-settings.cnf";
/// Where the distribution rotates the logs that such settings switch on; Debian 13 no longer makes it.
const LOGS: &str = "/var/log/mysql";

/// The file, and a place for logs, where there are settings, or were: without them it must say so, or the server would keep
/// the last ones.
pub(crate) fn files(at: At<'_>) -> Vec<Resource> {
    let Some(database) = &at.cluster.database else { return vec![] };
    let resource = |content| Resource::ServerSettings {
        path: Path::new(OPTIONS).join(FILE),
        content,
        touches: vec![Touch { unit: UNIT.to_owned(), effect: UnitEffect::Restart }],
    };
    let file = resource(content(database));
    let wanted = !database.settings.is_empty() || at.facts.owned.contains(&file.key());
    // The file first: settings that the server does not understand leave nothing behind.
    if wanted { vec![file, directory(LOGS, "mysql", "adm", 0o2750)] } else { vec![] }
}

fn content(database: &Database) -> String {
    let mut content =
        "# Written by Quorate from `settings` in the cluster file; changes made here are put back.\n[mariadbd]\n"
            .to_owned();
    for (name, value) in &database.settings {
        let _ = writeln!(content, "{name} = {value}");
    }
    content
}

/// Whether the server on a host would take them: asked before anything is planned, for it would not start again with one that
/// it does not know.
pub(crate) fn query(cluster: &Cluster, host: &Host) -> Option<FactQuery> {
    let database = cluster.database.as_ref().filter(|d| !d.settings.is_empty())?;
    cluster.database_members().iter().find(|h| h.name == host.name)?;
    Some(FactQuery::ServerSettings { path: Path::new(OPTIONS).join(FILE), content: content(database) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_may_be_empty() {
        let text = model::preset(model::Preset::ThreeNode).replacen(
            "  database:\n",
            "  database:\n    settings: { sql_mode: '' }\n",
            1,
        );
        assert!(content(&model::parse(&text).unwrap().database.unwrap()).ends_with("\nsql_mode = \n"));
    }
}
