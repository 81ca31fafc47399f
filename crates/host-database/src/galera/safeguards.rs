//! The settings and states on which Galera's guarantees depend. Settings are restored. States that only an operator can
//! repair are published for `status` and the agent. Changes need root.

use std::path::Path;

use host_system::{Error, json_file, store};
use wire::Note;

use super::{binlog_failure, preserve};
use crate::mariadb::guarded_variables::{self, GuardedVariable};
use crate::mariadb::{Session, SessionError};

const HAZARD_FILE: &str = "/run/quorate/galera-hazard.json";
const SPLIT_BRAIN_FILE: &str = "/run/quorate/galera-split";
const VARIABLES: &[GuardedVariable<'_>] = &[
    // With other values, members apply a write differently or not at all.
    GuardedVariable { name: "binlog_format", value: "ROW" },
    GuardedVariable { name: "default_storage_engine", value: "InnoDB" },
    GuardedVariable { name: "wsrep_certify_nonpk", value: "1" },
    GuardedVariable { name: "wsrep_forced_binlog_format", value: "NONE" },
    GuardedVariable { name: "wsrep_osu_method", value: "TOI" },
    GuardedVariable { name: "wsrep_slave_fk_checks", value: "1" },
    // A member without quorum would serve stale rows.
    GuardedVariable { name: "wsrep_dirty_reads", value: "0" },
];
/// Guarded only if the binary log is on, because commits are then durable only once that log is synced.
const BINLOG_VARIABLES: &[GuardedVariable<'_>] = &[GuardedVariable { name: "sync_binlog", value: "1" }];
/// With other values, a minority could accept writes.
const PROVIDER_OPTIONS: [(&str, &str); 3] =
    [("pc.ignore_quorum", "false"), ("pc.ignore_sb", "false"), ("pc.weight", "1")];

/// Reverts the settings that were changed at runtime, and records each one.
pub fn restore_settings(session: &mut Session) -> Result<(), SessionError> {
    let options = session.first::<Option<String>>("SELECT @@GLOBAL.wsrep_provider_options")?.flatten();
    // The distribution's server runs without a provider until the first deployment restarts it.
    let Some(options) = options.filter(|options| !options.is_empty()) else { return Ok(()) };
    let binlog = if binlog_failure::has_binlog(session)? { BINLOG_VARIABLES } else { &[] };
    guarded_variables::restore(session, "galera", &[guarded_variables::COMMON, VARIABLES, binlog].concat())?;
    for (name, found, value) in changed_options(&options) {
        session.execute(&format!("SET GLOBAL wsrep_provider_options = '{name}={value}'"))?;
        guarded_variables::record("galera", name, found, value);
    }
    Ok(())
}

/// The name, the current value and the required value of each changed option.
fn changed_options(options: &str) -> impl Iterator<Item = (&str, &str, &str)> {
    options.split(';').filter_map(|option| {
        let (name, found) = option.trim().split_once(" = ")?;
        let (_, value) = PROVIDER_OPTIONS.into_iter().find(|(guarded, value)| *guarded == name && *value != found)?;
        Some((name, found, value))
    })
}

/// Checks for writes that do not reach the other members or the backups. It reads every table definition, which is too
/// slow for a probe. Returns whether the binary log has failed, in which case it reads no definitions.
pub fn publish_hazard(session: &mut Session) -> Result<bool, Error> {
    let (unreplicated, has_log_failed) = (components::GALERA_NON_INNODB_TABLES, binlog_failure::has_failed(session)?);
    let note = if has_log_failed {
        Some(binlog_failure::note())
    } else if let Some(filter) = find_filter(session)? {
        Some(Note::new("galera-filtered").with("filter", net::sanitize_line(&filter)))
    } else {
        let names: Vec<String> = session.column(&unreplicated.statement())?;
        unreplicated.report(names.iter().map(|name| net::sanitize_line(name)).collect())
    };
    json_file::publish(HAZARD_FILE, &note).map(|()| has_log_failed)
}

/// Galera obeys the filters of ordinary replication, both when it sends a write and when it applies one.
fn find_filter(session: &mut Session) -> Result<Option<String>, SessionError> {
    let mut values: Vec<(String, String)> = session.rows("SHOW GLOBAL VARIABLES LIKE 'replicate%'")?;
    values.extend(session.named_rows("SHOW MASTER STATUS")?.into_iter().flatten());
    let is_filter = |name: &str| name.contains("_do_") || name.contains("_ignore_");
    let filter = values.into_iter().find(|(name, value)| is_filter(name) && !value.is_empty());
    Ok(filter.map(|(name, value)| format!("{name}={value}")))
}

/// Publishes whether this member is in one of two primary components.
pub fn publish_split_brain(is_split: bool) -> Result<(), Error> {
    if is_split {
        json_file::publish(SPLIT_BRAIN_FILE, &true)
    } else {
        store::remove_if_present(Path::new(SPLIT_BRAIN_FILE))
    }
}

/// The last results of [`publish_split_brain`] and [`publish_hazard`], or replaced data that an operator must examine.
pub fn hazard() -> Option<Note> {
    Path::new(SPLIT_BRAIN_FILE)
        .exists()
        .then(|| Note::new("galera-split"))
        .or_else(|| json_file::read(HAZARD_FILE))
        .or_else(preserve::preserved_copy_note)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_changed_quorum_options_are_restored() {
        let options =
            "gcs.fc_limit = 99; pc.ignore_quorum = false; pc.ignore_sb = yes; pc.weight = 3; socket.ssl_cipher = ; ";
        assert_eq!(
            Vec::from_iter(changed_options(options)),
            [("pc.ignore_sb", "yes", "false"), ("pc.weight", "3", "1")]
        );
    }
}
