//! The data that a drill's clients create in the cluster. It is prepared before they start, read back after the
//! recovery, deleted at the end, and then checked for leftovers.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use components::Capability;
use mysql::prelude::Queryable;
use mysql::{Conn, Error as Sql};
use retry::Retry;

use super::coordination::gateway::{CallError, Gateway};
use super::{Coordination, Database, Error, Targets, database, pods};
use crate::history::{DataCopy, FinalState, Value};

/// The timeout of operations outside a fault. Dropping a table waits for all members.
const OPERATION_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
/// The maximum number of leftover keys that are reported.
const MAX_REPORTED_KEYS: usize = 100;
const TABLE_PREFIX: &str = "quorate_drill_";
const KEY_PREFIX: &str = "quorate/drill/";

/// The table and the keys of one drill.
#[derive(Clone, Debug)]
pub struct WorkloadData {
    targets: Targets,
    table: String,
    prefix: String,
}

impl WorkloadData {
    /// Derives the table name and the key prefix, and creates nothing.
    ///
    /// # Errors
    /// If the drill's name is invalid in table and key names, or there is no target.
    pub fn new(drill: &str, targets: &Targets) -> Result<Self, Error> {
        let is_allowed = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
        if drill.is_empty() || drill.len() > 40 || !drill.bytes().all(is_allowed) {
            return Err(Error::Name(drill.to_owned()));
        }
        if targets.database.is_none()
            && targets.coordination.is_none()
            && targets.ingress.is_none()
            && targets.storage.is_empty()
            && targets.bootstrap.is_none()
            && targets.service.is_none()
            && targets.kubernetes.is_none()
            && targets.platform.is_none()
        {
            return Err(Error::NoTargets);
        }
        let (table, prefix) = (format!("{TABLE_PREFIX}{drill}"), format!("{KEY_PREFIX}{drill}/"));
        Ok(Self { targets: targets.clone(), table, prefix })
    }

    pub(super) fn table(&self) -> &str {
        &self.table
    }

    pub(super) fn prefix(&self) -> &str {
        &self.prefix
    }

    /// Creates the table, which must not exist, and checks that there are no keys.
    pub(super) fn prepare(&self) -> Result<(), Error> {
        if let Some(target) = &self.targets.database {
            // There is no unique key on the value, because duplicates must be detected, not prevented.
            let statement = format!(
                "CREATE TABLE `{}` (n BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY, writer SMALLINT UNSIGNED NOT NULL, \
                 sequence BIGINT UNSIGNED NOT NULL, host VARCHAR(255), padding BLOB, KEY (writer, sequence)) ENGINE=InnoDB",
                self.table
            );
            on_server(target, target.address, "create a table", |c| c.query_drop(statement))?;
        }
        if let Some(target) = &self.targets.coordination {
            let existing = on_any_member(target, "read keys", |g| g.first_keys(&self.prefix, 1))?;
            if let Some(key) = existing.first() {
                let (what, reason) = ("check for leftover keys".to_owned(), format!("{key:?} already exists"));
                return Err(Error::Coordination { what, reason });
            }
        }
        Ok(())
    }

    /// Reads the final state: the data at the stable endpoints, and each database server's local copy. An unreadable
    /// copy contains its error.
    pub fn read_back(&self) -> FinalState {
        let mut copies = Vec::new();
        if let Some(target) = &self.targets.database {
            let read = |address| {
                on_server(target, address, "read the table", |c| rows(c, &self.table)).map_err(|e| e.to_string())
            };
            let all = read(target.address);
            let written = all.clone().unwrap_or_default();
            copies.push(DataCopy { capability: Capability::Database, host: None, values: all });
            for (host, address) in &target.members {
                let values = read_until_caught_up(&written, || read(*address));
                copies.push(DataCopy { capability: Capability::Database, host: Some(host.clone()), values });
            }
        }
        if let Some(target) = &self.targets.coordination {
            let values = on_any_member(target, "read keys", |g| g.all_values(&self.prefix)).map_err(|e| e.to_string());
            copies.push(DataCopy { capability: Capability::Coordination, host: None, values });
        }
        FinalState { copies }
    }

    /// Cleans up, and returns the leftovers. Retries for up to `timeout`, because a write in flight may arrive after
    /// the cleanup.
    pub fn clean_up_and_verify(&self, timeout: Duration) -> Vec<String> {
        let attempt =
            || self.clean_up().and_then(|()| self.leftovers()).unwrap_or_else(|error| vec![error.to_string()]);
        Retry::new(timeout, RETRY_INTERVAL).until(attempt, Vec::is_empty)
    }

    /// Deletes the table, and the keys of all drills. Idempotent, and safe if nothing was created.
    ///
    /// # Errors
    /// If a target fails. The others are still cleaned up.
    pub fn clean_up(&self) -> Result<(), Error> {
        let rows = self.targets.database.as_ref().map_or(Ok(()), |target| {
            let statement = format!("DROP TABLE IF EXISTS `{}`", self.table);
            on_server(target, target.address, "drop its table", |c| c.query_drop(statement))
        });
        let keys = self
            .targets
            .coordination
            .as_ref()
            // Includes the keys of earlier drills (the run lock allows only one drill at a time). A write to a
            // partitioned host arrives when the host returns, possibly after its drill has cleaned up.
            .map_or(Ok(()), |target| on_any_member(target, "delete its keys", |g| g.delete(KEY_PREFIX)));
        rows.and(keys).and(self.targets.kubernetes.as_ref().map_or(Ok(()), pods::remove))
    }

    /// The names of the tables and the first keys that this or any other drill left behind.
    ///
    /// # Errors
    /// If a target cannot be queried.
    pub fn leftovers(&self) -> Result<Vec<String>, Error> {
        let mut leftovers = Vec::new();
        if let Some(target) = &self.targets.database {
            let query = "SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() \
                         AND table_name LIKE 'quorate\\_drill\\_%'";
            let tables: Vec<String> = on_server(target, target.address, "list tables", |c| database::rows(c, query))?;
            leftovers.extend(tables.into_iter().map(|t| format!("table {}.{t}", target.schema)));
        }
        if let Some(target) = &self.targets.coordination {
            let keys = on_any_member(target, "read keys", |g| g.first_keys(KEY_PREFIX, MAX_REPORTED_KEYS))?;
            leftovers.extend(keys.into_iter().map(|k| format!("etcd key {k}")));
        }
        if let Some(target) = &self.targets.kubernetes {
            leftovers.extend(pods::leftovers(target)?);
        }
        Ok(leftovers)
    }
}

/// Runs `work` on one database server.
fn on_server<T>(
    target: &Database,
    address: SocketAddr,
    what: &str,
    work: impl FnOnce(&mut Conn) -> Result<T, Sql>,
) -> Result<T, Error> {
    database::connect(target, address, OPERATION_TIMEOUT)
        .and_then(|mut c| work(&mut c))
        .map_err(|error| Error::Database { address, what: what.to_owned(), reason: database::describe(&error) })
}

/// Rereads a copy until it contains all of `written` or stops making progress, because a replica may lag.
fn read_until_caught_up<E>(
    written: &[(Value, u64)],
    read: impl Fn() -> Result<Vec<(Value, u64)>, E>,
) -> Result<Vec<(Value, u64)>, E> {
    let (mut deadline, mut max_count) = (Instant::now() + OPERATION_TIMEOUT, 0);
    loop {
        let values = read();
        let present: HashSet<_> = values.iter().flatten().map(|(value, _)| *value).collect();
        // Extend the deadline while the copy is catching up.
        if present.len() > max_count {
            (deadline, max_count) = (Instant::now() + OPERATION_TIMEOUT, present.len());
        }
        if written.iter().all(|(value, _)| present.contains(value)) || Instant::now() >= deadline {
            return values;
        }
        std::thread::sleep(RETRY_INTERVAL);
    }
}

fn rows(connection: &mut Conn, table: &str) -> Result<Vec<(Value, u64)>, Sql> {
    // A Galera member first applies the writes that were acknowledged elsewhere. Other servers lack the variable.
    let _ = connection.query_drop("SET SESSION wsrep_sync_wait = 1");
    let query = format!("SELECT writer, sequence, COUNT(*) FROM `{table}` GROUP BY writer, sequence");
    let rows: Vec<(u16, u64, u64)> = database::rows(connection, &query)?;
    Ok(rows.into_iter().map(|(writer, sequence, times)| (Value { writer, sequence }, times)).collect())
}

/// Tries the etcd members in turn until one succeeds. `work` must be idempotent.
fn on_any_member<T>(
    target: &Coordination,
    what: &str,
    work: impl Fn(&mut Gateway) -> Result<T, CallError>,
) -> Result<T, Error> {
    let mut gateway = Gateway::new(target, &target.members, OPERATION_TIMEOUT)?;
    let mut reasons = Vec::new();
    for _ in 0..gateway.member_count() {
        let member = gateway.current_member().unwrap_or_default();
        match work(&mut gateway) {
            Ok(done) => return Ok(done),
            Err(error) => reasons.push(format!("{member}: {}", error.message())),
        }
    }
    Err(Error::Coordination { what: what.to_owned(), reason: reasons.join("; ") })
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn a_lagging_replica_is_reread_until_it_catches_up() {
        let value = |sequence| (Value { writer: 0, sequence }, 1);
        let written = [value(1), value(2), value(3)];
        let reads = Cell::new(0);
        let behind = || {
            reads.set(reads.get() + 1);
            Ok::<_, ()>((1..=reads.get() + 1).map(value).collect())
        };
        assert_eq!(read_until_caught_up(&written, behind).unwrap().len(), 3);
        assert_eq!(reads.get(), 2);
        // Extra values are left to the checker. With nothing to wait for, a failed read is not retried.
        assert_eq!(read_until_caught_up(&[], || Ok::<_, ()>(vec![value(9)])).unwrap().len(), 1);
        assert_eq!(read_until_caught_up(&[], || Err::<Vec<_>, _>("no")), Err("no"));
    }
}
