//! Sets the number of threads that apply other members' writes. A server starts with one, because the safe number
//! depends on its version and its tables.

use components::server::SYSTEM_SCHEMAS;
use host_system::history::record_repair;
use wire::Note;

use super::{Membership, Status};
use crate::mariadb::{Session, SessionError};

/// Up to this many commits share a flush. More threads would mostly wait for the commit order.
pub(crate) const DEFAULT_THREADS: u32 = 8;
/// The first release of each series in which DDL cannot run in parallel with a write to a table that is related by a
/// foreign key (MDEV-34784, and MDEV-25039 and MDEV-36117 before it). That conflict stops every member that applies it.
const FIXED_IN: [[u32; 3]; 4] = [[10, 11, 19], [11, 4, 13], [11, 8, 9], [12, 3, 3]];
const FIXED_IN_ALL_FROM: [u32; 3] = [13, 0, 2];

/// Sets the configured number of appliers, or else a safe one. May read every table definition. Root only.
pub fn adjust(session: &mut Session, configured: Option<u32>) -> Result<(), SessionError> {
    let Some((version, current)) = session.first::<(String, u32)>("SELECT VERSION(), @@GLOBAL.wsrep_slave_threads")?
    else {
        return Ok(());
    };
    let (threads, reason) = match configured {
        Some(threads) => (threads, "key"),
        None if !has_fixes(&version) => (1, "version"),
        None if has_uncertified_foreign_key(session)? => (1, "foreign-key"),
        None => (DEFAULT_THREADS, "default"),
    };
    // Outside a primary component, the statement fails or hangs (MDEV-30418).
    let is_synced = |status: Status| status.ready && status.primary && status.membership == Membership::Synced;
    if threads != current && is_synced(Status::read(session)?) {
        session.execute(&format!("SET GLOBAL wsrep_slave_threads = {threads}"))?;
        tracing::info!(threads, reason, "changed the number of applier threads");
        // Every start would be recorded otherwise.
        if current != 1 {
            let note = Note::new("history-appliers-changed").with("found", current).with("value", threads);
            record_repair(Some("galera"), note.with("cause", reason));
        }
    }
    Ok(())
}

fn has_fixes(version: &str) -> bool {
    let numbers: Vec<u32> = version.split(['.', '-']).take(3).map_while(|number| number.parse().ok()).collect();
    let Ok(version) = <[u32; 3]>::try_from(numbers) else { return false };
    version >= FIXED_IN_ALL_FROM || FIXED_IN.iter().any(|fixed| version[..2] == fixed[..2] && version >= *fixed)
}

/// Whether a foreign key has a type for which certification misses the dependency between a parent row and its child.
/// Parallel appliers then hang or crash (MDEV-41012).
fn has_uncertified_foreign_key(session: &mut Session) -> Result<bool, SessionError> {
    let schemas = SYSTEM_SCHEMAS.join("', '");
    let mut columns = |view: &str, condition: &str| {
        session.rows::<(String, String, String)>(&format!(
            "SELECT TABLE_SCHEMA, TABLE_NAME, LOWER(COLUMN_NAME) FROM information_schema.{view} \
             WHERE TABLE_SCHEMA NOT IN ('{schemas}') AND {condition}"
        ))
    };
    let typed = columns("COLUMNS", "DATA_TYPE IN ('uuid', 'inet4', 'inet6')")?;
    // The second query opens every table, so it runs only if necessary.
    Ok(!typed.is_empty()
        && columns("KEY_COLUMN_USAGE", "REFERENCED_TABLE_NAME IS NOT NULL")?.iter().any(|key| typed.contains(key)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_fixed_releases_apply_in_parallel_by_default() {
        for (version, expected) in [
            ("10.6.28-MariaDB", false),
            ("10.11.18-MariaDB-0+deb12u1", false),
            ("10.11.19-MariaDB-0+deb12u1-log", true),
            ("11.7.2-MariaDB", false),
            ("11.8.8-MariaDB", false),
            ("11.8.10-MariaDB", true),
            ("13.1.1-MariaDB", true),
            ("14", false),
        ] {
            assert_eq!(has_fixes(version), expected, "{version}");
        }
    }
}
