//! Reads a replica's own binary log to decide whether it needs a clone: after an errant transaction, and after its SQL
//! thread may have skipped transactions at an error or a manual restart.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use failover::Position;
use host_system::Error;
use host_system::history::record_repair;
use mysql::prelude::Queryable;
use wire::Note;

use super::relay::{Event, gtid_of};
use super::{COMPONENT, binary_log, divergence, instance, source_login};
use crate::mariadb::{Session, SessionError, literal};

const QUERY_TIMEOUT: Duration = Duration::from_secs(60);
/// The error for an event larger than `max_allowed_packet`, or a damaged one. A retry would fail too.
const UNREADABLE_EVENT: u16 = 1220;

const LIST_OBJECTS: &str = "SELECT 0, BINARY SCHEMA_NAME, BINARY '' FROM information_schema.SCHEMATA \
    UNION ALL SELECT 1, BINARY TABLE_SCHEMA, BINARY TABLE_NAME FROM information_schema.TABLES \
    UNION ALL SELECT 2, BINARY User, BINARY Host FROM mysql.global_priv";

pub(super) fn run(data: &Path) -> Result<(), Error> {
    let mut session = Session::open_for_large_rows(QUERY_TIMEOUT)?;
    // First, because discarding an errant transaction resets the log.
    check_for_gaps(&mut session, data)?;
    let Some(gtid) = divergence::unaudited_errant(data) else { return Ok(()) };
    let harmless = discard_harmless(&mut session, &gtid.parse().unwrap_or_default())?;
    if harmless {
        record_repair(Some(COMPONENT), Note::new("history-errant-discarded").with("gtid", gtid));
    }
    divergence::resolve_errant(data, harmless)
}

fn check_for_gaps(session: &mut Session, data: &Path) -> Result<(), Error> {
    let (_, applied) = binary_log::positions(session)?;
    let passed = divergence::suspect_range(data).map(|range| *range.start()..=applied.sequence().min(*range.end()));
    let Some(passed) = passed.filter(|range| !range.is_empty()) else { return Ok(()) };
    // The applier does not log the transactions that it skips.
    let (mut logged, mut previous) = (0, None);
    let precedes = |gtid: &Position| gtid.sequence() < *passed.start();
    scan(session, precedes, |gtid, _, _| {
        let is_new = previous.replace(gtid.sequence()) != Some(gtid.sequence());
        logged += u64::from(is_new && passed.contains(&gtid.sequence()));
    })?;
    divergence::resolve_suspect(data, *passed.end(), logged > passed.end() - passed.start())
}

/// Removes the errant transactions from the log if none of them changed data. Leaves replication stopped.
fn discard_harmless(session: &mut Session, errant: &Position) -> Result<bool, Error> {
    let Some((_, errant)) = errant.domains().next() else { return Ok(false) };
    instance::renew()?;
    session.execute("STOP ALL SLAVES")?;
    let (logged, applied) = binary_log::positions(session)?;
    let replicated = |gtid: &Position| applied.covers(gtid) && gtid.domains().all(|(_, it)| it.server != errant.server);
    let mut effects = BTreeSet::new();
    let complete = scan(session, replicated, |gtid, kind, text| {
        effects.extend(effect(kind, text).filter(|_| !replicated(gtid)));
    })?;
    let harmless = match Vec::from_iter(effects)[..] {
        _ if !complete => false,
        [] => true,
        // A drop and a create together could replace an object with an empty one.
        [Effect::MayCreate | Effect::MayDrop] => has_same_objects_as_primary(session)?,
        _ => false,
    };
    if !harmless {
        return Ok(false);
    }
    if binary_log::positions(session)?.0 != logged {
        return Err(Error::Sql("a client is still writing to this replica".to_owned()));
    }
    binary_log::restart_at(session, &applied)?;
    Ok(true)
}

/// Visits each event with its transaction, type and description, newest file first. Stops after a file whose earlier
/// transactions are all `irrelevant`, and returns false if there is none.
fn scan(
    session: &mut Session,
    irrelevant: impl Fn(&Position) -> bool,
    mut visit: impl FnMut(&Position, &str, &str),
) -> Result<bool, SessionError> {
    let files = session.named_rows("SHOW BINARY LOGS")?;
    for file in files.iter().rev().filter_map(|file| file.get("log_name")) {
        let (mut is_last, mut transaction) = (false, None);
        for row in session.connection().query_iter(format!("SHOW BINLOG EVENTS IN {}", literal(file)))? {
            if matches!(&row, Err(mysql::Error::MySqlError(error)) if error.code == UNREADABLE_EVENT) {
                return Ok(false);
            }
            let (_, _, kind, _, _, description): Event = mysql::from_row_opt(row?).map_err(mysql::Error::from)?;
            let description = description.unwrap_or_default();
            let text = String::from_utf8_lossy(&description);
            match kind.as_str() {
                "Gtid_list" => {
                    let mut earlier = text.trim_matches(['[', ']']).split(',').map(str::parse);
                    is_last = earlier.all(|gtid| gtid.is_ok_and(|gtid| irrelevant(&gtid)));
                }
                "Gtid" => transaction = gtid_of(&description),
                _ => transaction.iter().for_each(|gtid| visit(gtid, &kind, &text)),
            }
        }
        if is_last {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether the same schemas, tables and accounts exist on the primary.
fn has_same_objects_as_primary(replica: &mut Session) -> Result<bool, SessionError> {
    let Some(source) = replica.named_rows("SHOW SLAVE STATUS")?.first().and_then(source_login) else {
        return Ok(false);
    };
    let objects = |session: &mut Session| session.rows::<(u8, Vec<u8>, Vec<u8>)>(LIST_OBJECTS).map(BTreeSet::from_iter);
    // An error counts as a mismatch. Otherwise an unreachable primary would keep this replica from following the next
    // one.
    let expected = Session::open_reserved(&source, QUERY_TIMEOUT).and_then(|mut primary| objects(&mut primary));
    Ok(expected.ok() == Some(objects(replica)?))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Effect {
    /// `CREATE … IF NOT EXISTS`
    MayCreate,
    /// `DROP … IF EXISTS`
    MayDrop,
    Unknown,
}

/// `None` for an event that changes no data.
fn effect(kind: &str, description: &str) -> Option<Effect> {
    if !matches!(kind, "Query" | "Query_compressed") {
        return (!matches!(kind, "Binlog_checkpoint" | "Rotate" | "Stop" | "Xid")).then_some(Effect::Unknown);
    }
    let mut statement = match description.strip_prefix("use `").and_then(|rest| rest.split_once("`; ")) {
        Some((schema, statement)) if !schema.contains('`') => statement,
        _ => description,
    };
    // `/*!` and `/*M!` are executed.
    while let Some((_, rest)) = statement.trim_start().strip_prefix("/* ").and_then(|comment| comment.split_once("*/"))
    {
        statement = rest;
    }
    let tokens: Vec<_> = statement.split_whitespace().take(5).map(str::to_ascii_uppercase).collect();
    let tokens: Vec<_> = tokens.iter().map(String::as_str).collect();
    match tokens[..] {
        ["FLUSH", _, ..] | ["ANALYZE" | "OPTIMIZE", "TABLE" | "TABLES", ..] | ["COMMIT"] => None,
        ["CREATE", "DATABASE" | "SCHEMA" | "TABLE" | "USER", "IF", "NOT", "EXISTS"] => Some(Effect::MayCreate),
        ["DROP", "DATABASE" | "SCHEMA" | "TABLE" | "USER", "IF", "EXISTS", _] => Some(Effect::MayDrop),
        _ => Some(Effect::Unknown),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_maintenance_statements_count_as_changing_no_data() {
        for statement in
            ["flush privileges", "use `a`; ANALYZE TABLE t", "/* cron */ optimize\ntable t", "FLUSH /*!40101 */ TABLES"]
        {
            assert_eq!(effect("Query", statement), None, "{statement}");
        }
        for statement in [
            "ANALYZE DELETE FROM t",
            "REPAIR TABLE t",
            "CREATE USER flush",
            "CREATE OR REPLACE TABLE t (n INT)",
            "/*!DROP TABLE */ flush , t",
            "use `a``; flush b`; DROP TABLE t",
            "",
        ] {
            assert_eq!(effect("Query", statement), Some(Effect::Unknown), "{statement}");
        }
        assert_eq!([effect("Write_rows_v1", "flush tables"), effect("Rotate", "")], [Some(Effect::Unknown), None]);
        assert_eq!(effect("Query", "create database if not exists a"), Some(Effect::MayCreate));
        assert_eq!(effect("Query", "DROP TABLE IF EXISTS `a`.`t` /* generated by server */"), Some(Effect::MayDrop));
    }
}
