//! The operator's server settings, in an option file that is read after Quorate's.

use std::fmt::Write;
use std::path::Path;

use model::{Cluster, Database, Host};
use wire::{FactQuery, Resource, UnitEffect, UnitTrigger};

use super::server::{OPTIONS_DIR, UNIT};
use crate::component::HostFacts;
use crate::shared::directory;

const FILE: &str = "95-quorate-settings.cnf";
/// The distribution rotates logs in this directory, but Debian 13 no longer creates it.
const LOG_DIR: &str = "/var/log/mysql";

/// The option file and the log directory. If all settings were removed, the file is emptied so that the server drops
/// them.
pub(crate) fn files(at: HostFacts<'_>) -> Vec<Resource> {
    let Some(database) = &at.cluster.database else { return vec![] };
    let resource = |content| Resource::ServerSettings {
        path: Path::new(OPTIONS_DIR).join(FILE),
        content,
        touches: vec![UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart }],
    };
    let file = resource(content(database));
    let wanted = !database.settings.is_empty() || at.facts.owned.contains(&file.key());
    // The file comes first, so that rejected settings leave nothing behind.
    if wanted { vec![file, directory(LOG_DIR, "mysql", "adm", 0o2750)] } else { vec![] }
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

/// The query that validates the settings before planning, because the server would not restart with an unknown one.
pub(crate) fn query(cluster: &Cluster, host: &Host) -> Option<FactQuery> {
    let database = cluster.database.as_ref().filter(|d| !d.settings.is_empty())?;
    cluster.database_members().iter().find(|h| h.name == host.name)?;
    Some(FactQuery::ServerSettings { path: Path::new(OPTIONS_DIR).join(FILE), content: content(database) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_empty_setting_value_is_written_to_the_option_file() {
        let text = model::preset(model::Preset::ThreeNode).replacen(
            "  database:\n",
            "  database:\n    settings: { sql_mode: '' }\n",
            1,
        );
        assert!(content(&model::parse(&text).unwrap().database.unwrap()).ends_with("\nsql_mode = \n"));
    }
}
