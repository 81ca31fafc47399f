//! Compares this member's tables with the other members'. Nothing is written to any server, and each member evaluates only
//! itself. Root only.
//!
//! Each chunk is first compared without locks, until a majority and the writer have this member's checksum. A mismatch may
//! come from concurrent writes, so it is confirmed while the chunk is share-locked on one member, the anchor:
//!
//! * Every read waits for all earlier writes (`wsrep_sync_wait`), so no member is behind the locked state.
//! * Writes on the anchor wait for the lock. Writes from other members and DDL do not: they abort the locking transaction.
//!   If that transaction is still open after the anchor has caught up once more, no member was ahead either.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use components::agent_config::{ReservedAccess, Writer};
use components::server::{CERTIFICATE_DIR, CERTIFICATE_NAME, CHECKSUM_ACCOUNT, PORT};
use host_system::Error;
use wire::Note;
use wire::database::replication::TableComparison;

use super::divergence::{Divergence, Outcome, is_majority, vote};
use super::{Membership, Status, writer};
use crate::agent;
use crate::mariadb::checksum::{self, ATTEMPTS, CHUNK_ROWS, Checksum, Chunk, MAX_LOCKED_ROWS, TIMEOUT, Table};
use crate::mariadb::{Session, SessionError, damage};

/// A chunk is not locked if comparing it without locks took longer, because clients would wait about as long.
const MAX_LOCK_TIME: Duration = Duration::from_millis(500);
const RETRY_INTERVAL: Duration = Duration::from_millis(300);

/// Compares all InnoDB application tables and records those that differ.
pub fn verify(is_cancelled: &dyn Fn() -> bool) -> TableComparison {
    let mut result = TableComparison::default();
    let finished = Comparison::connect(is_cancelled).and_then(|mut comparison| comparison.run(&mut result));
    result.error = finished.err().map(|error| error.note());
    result
}

struct Member {
    name: String,
    address: IpAddr,
    session: Session,
}

impl Member {
    fn connect(host: &Writer) -> Result<Self, Error> {
        let session = open(host.address).map_err(|error| {
            Error::Noted(Note::new("galera-verify-no-login").with("host", &host.name).with("error", error))
        })?;
        Ok(Self { name: host.name.clone(), address: host.address, session })
    }

    /// Fails unless the member is synced and keeps up. Otherwise it may lag, or be in a rolling schema upgrade.
    fn synced_status(&mut self) -> Result<Status, Error> {
        let replicates = self.session.first::<bool>("SELECT @@GLOBAL.wsrep_on AND @@SESSION.wsrep_on");
        match replicates.and_then(|replicates| Ok((replicates, Status::read(&mut self.session)?))) {
            Ok((Some(true), status)) if status.primary && status.membership == Membership::Synced => Ok(status),
            _ => Err(Error::Noted(Note::new("galera-verify-not-synced").with("host", &self.name))),
        }
    }
}

fn open(address: IpAddr) -> Result<Session, SessionError> {
    let directory = Path::new(CERTIFICATE_DIR);
    let mut session = Session::open_reserved(
        &ReservedAccess {
            address: SocketAddr::new(address, PORT),
            account: CHECKSUM_ACCOUNT.to_owned(),
            ca: directory.join("ca.crt"),
            certificate: directory.join(format!("{CERTIFICATE_NAME}.crt")),
            key: directory.join(format!("{CERTIFICATE_NAME}.key")),
        },
        TIMEOUT,
    )?;
    checksum::prepare(&mut session)?;
    // This fails without the SELECT privilege, whereas listing the tables would silently return none.
    writer::wait_until_applied(&mut session)?;
    Ok(session)
}

/// Whether `wsrep_incoming_addresses` lists this address.
fn is_in_view(incoming: &str, address: IpAddr) -> bool {
    let mut hosts = incoming.split(',').filter_map(|entry| Some(entry.rsplit_once(':')?.0));
    hosts.any(|host| host.trim_matches(['[', ']']).parse() == Ok(address))
}

/// A table's schema and name.
type TableName = (String, String);

struct Comparison<'c> {
    /// The synced members, starting with this one. Each host rotates the order, which spreads the reads evenly.
    members: Vec<Member>,
    /// The number of members in the cluster file.
    member_count: usize,
    /// The writer's index in `members` at the start of the current chunk.
    writer: Option<usize>,
    /// The columns that differ in the last confirmed mismatch.
    columns: Vec<String>,
    is_cancelled: &'c dyn Fn() -> bool,
}

impl<'c> Comparison<'c> {
    fn connect(is_cancelled: &'c dyn Fn() -> bool) -> Result<Self, Error> {
        let hosts = agent::galera_members();
        let (me, peers) = hosts.split_first().ok_or_else(|| Error::Noted(Note::new("galera-verify-no-member")))?;
        let mut me = Member::connect(me)?;
        let own_status = me.synced_status()?;
        let mut members = vec![me];
        for peer in peers.iter().filter(|peer| is_in_view(&own_status.incoming_addresses, peer.address)) {
            match Member::connect(peer).and_then(|mut member| member.synced_status().map(|_| member)) {
                Ok(member) => members.push(member),
                Err(error) => tracing::warn!(%error, "comparing the tables without a member"),
            }
        }
        if !is_majority(members.len(), hosts.len()) {
            let note = Note::new("galera-verify-too-few").with("size", members.len()).with("members", hosts.len());
            return Err(Error::Noted(note));
        }
        Ok(Self { members, member_count: hosts.len(), writer: None, columns: vec![], is_cancelled })
    }

    fn run(&mut self, result: &mut TableComparison) -> Result<(), Error> {
        let tables = self.tables()?;
        let qualified = |(schema, table): &TableName| format!("{schema}.{table}");
        for (table, holders) in &tables {
            let name = qualified(table);
            let outcome = match self
                .compare_table(table, holders)
                .and_then(|outcome| self.inspect(table, result).map(|()| outcome))
            {
                Ok(outcome) => outcome,
                Err(error @ (SessionError::Refused(_) | SessionError::NoSuchTable(_))) => {
                    tracing::warn!(table = name, %error, "cannot compare the table");
                    Outcome::Skipped
                }
                Err(error) => return Err(error.into()),
            };
            if outcome != Outcome::Identical {
                // A mismatch proves nothing if a member has stopped replicating, and the next table would fail too.
                self.members.iter_mut().rev().try_for_each(|member| member.synced_status().map(drop))?;
            }
            let is_writer = self.writer == Some(0);
            let outcome = Divergence::update(|divergence| divergence.record(&name, outcome, is_writer))?;
            let columns = std::mem::take(&mut self.columns);
            result.columns.extend((!columns.is_empty()).then(|| (name.clone(), columns)));
            match outcome {
                Outcome::Identical => result.identical += 1,
                Outcome::Skipped => result.skipped.push(name),
                Outcome::Disputed => result.disputed.push(name),
                Outcome::Outvoted => result.different.push(name),
            }
        }
        Divergence::update(|divergence| divergence.retain(|name| tables.keys().any(|table| qualified(table) == name)))
    }

    fn inspect(&mut self, (schema, table): &TableName, result: &mut TableComparison) -> Result<(), SessionError> {
        damage::compare_defaults(self.members.iter_mut().map(|member| &mut member.session), schema, table, result)?;
        damage::check_sequences(&mut self.members[0].session, schema, table, result)?;
        damage::check_generated(&mut self.members[0].session, schema, table, result)
    }

    /// The tables of all members, each with the members that have it and their estimated row counts. Galera replicates
    /// only InnoDB.
    fn tables(&mut self) -> Result<BTreeMap<TableName, BTreeMap<usize, u64>>, SessionError> {
        let query = checksum::list_tables("IFNULL(TABLE_ROWS, 0)", "'InnoDB'");
        let mut tables = BTreeMap::<_, BTreeMap<_, _>>::new();
        for (index, member) in self.members.iter_mut().enumerate() {
            for (schema, table, rows) in member.session.rows::<(String, String, u64)>(&query)? {
                tables.entry((schema, table)).or_default().insert(index, rows);
            }
        }
        Ok(tables)
    }

    fn compare_table(&mut self, name: &TableName, holders: &BTreeMap<usize, u64>) -> Result<Outcome, SessionError> {
        let mut copies = Vec::new();
        for (&index, &rows) in holders {
            copies.push((Table::describe(&mut self.members[index].session, &name.0, &name.1)?, rows, index));
        }
        // The copy with the most columns and rows defines the chunks. A smaller copy would overlook a lost column, or
        // put all lost rows into one chunk.
        let largest = copies.into_iter().max_by_key(|(table, rows, _)| (table.column_count(), *rows));
        let Some((table, _, reference)) = largest else { return Ok(Outcome::Skipped) };
        let (mut after, mut outcome) = (None, Outcome::Identical);
        loop {
            if (self.is_cancelled)() {
                return Err(SessionError::Unresponsive("the comparison was cancelled".to_owned()));
            }
            let started = Instant::now();
            let through = table.chunk_end(&mut self.members[reference].session, after.as_ref(), CHUNK_ROWS)?;
            outcome = outcome.max(self.compare_chunk(&table, (after.as_ref(), through.as_ref()))?);
            // After a disputed chunk, a later one can still outvote this member.
            let worst = if is_majority(self.members.len() - 1, self.member_count) {
                Outcome::Outvoted
            } else {
                Outcome::Disputed
            };
            if through.is_none() || outcome == worst {
                return Ok(outcome);
            }
            after = through;
            // Leaves the servers at least half of the time for clients.
            sleep(started.elapsed());
        }
    }

    fn compare_chunk(&mut self, table: &Table, chunk: Chunk<'_>) -> Result<Outcome, SessionError> {
        let query = &table.checksum_query(chunk.0, chunk.1);
        let writer = writer::read(&mut self.members[0].session)?.unwrap_or_default().host;
        self.writer = self.members.iter().position(|member| member.name == writer);
        for attempt in 0..ATTEMPTS {
            let started = Instant::now();
            let checksums = self.checksums(query)?;
            if vote(&checksums, self.member_count, self.writer) == Outcome::Identical {
                return Ok(Outcome::Identical);
            }
            if attempt == 0 || started.elapsed() > MAX_LOCK_TIME {
                continue;
            }
            let Some(anchor) = self.anchor(&checksums) else { continue };
            // A separate session, because reads inside a transaction ignore `wsrep_sync_wait`.
            let mut lock = open(self.members[anchor].address)?;
            let outcome = self.compare_locked(&mut lock, anchor, table, query);
            if matches!(outcome, Ok(Outcome::Disputed | Outcome::Outvoted)) {
                self.columns =
                    table.different_columns(chunk, self.members.iter_mut().map(|member| &mut member.session));
            }
            // Fails if the transaction was aborted or has timed out. Its locks are released either way.
            let _ = lock.execute("ROLLBACK");
            match outcome {
                // A client holds a lock, or another member wrote to the chunk.
                Ok(Outcome::Skipped) | Err(SessionError::Refused(_)) => sleep(RETRY_INTERVAL),
                result => return result,
            }
        }
        Ok(Outcome::Skipped)
    }

    /// Reads the members in order, until a majority and the writer agree with this one.
    fn checksums(&mut self, query: &str) -> Result<Vec<Checksum>, SessionError> {
        let mut checksums = Vec::new();
        for member in &mut self.members {
            checksums.push(checksum::read(&mut member.session, query)?);
            if vote(&checksums, self.member_count, self.writer) == Outcome::Identical {
                break;
            }
        }
        Ok(checksums)
    }

    /// Any member that has the chunk can be the anchor, but only a lock on the writer survives application writes.
    fn anchor(&self, checksums: &[Checksum]) -> Option<usize> {
        let is_lockable = |index: &usize| checksums[*index].as_ref().is_some_and(|(rows, _)| *rows <= MAX_LOCKED_ROWS);
        (0..checksums.len()).filter(is_lockable).min_by_key(|index| Some(*index) != self.writer)
    }

    fn compare_locked(
        &mut self,
        lock: &mut Session,
        anchor: usize,
        table: &Table,
        query: &str,
    ) -> Result<Outcome, SessionError> {
        let query = checksum::with_time_limit(query);
        lock.execute("BEGIN")?;
        let locked: Checksum = lock.first(&format!("{query} LOCK IN SHARE MODE"))?;
        let outcome = vote(&self.checksums(&query)?, self.member_count, self.writer);
        if outcome == Outcome::Identical {
            return Ok(outcome);
        }
        // This read makes the anchor apply every write that another member's checksum may include.
        let is_unchanged = checksum::read(&mut self.members[anchor].session, &query)? == locked;
        // After an engine change since the listing, there are no row locks and no replication.
        let is_held = format!("SELECT @@in_transaction AND {}", table.is_innodb_condition());
        Ok(if is_unchanged && lock.first::<bool>(&is_held) == Ok(Some(true)) { outcome } else { Outcome::Skipped })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_members_in_the_view_are_contacted() {
        for (incoming, address, expected) in [
            (",10.0.0.1:3306,10.0.0.2:3306", "10.0.0.2", true),
            ("10.0.0.11:3306,AUTO", "10.0.0.1", false),
            ("[fd00::3]:3306", "fd00::3", true),
            ("fd00::3:3306", "fd00::3", true),
            ("", "10.0.0.1", false),
        ] {
            assert_eq!(is_in_view(incoming, address.parse().unwrap()), expected, "{incoming}");
        }
    }
}
