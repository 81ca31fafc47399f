//! Clients of the database, through its stable endpoint.
//!
//! They use only text queries, and each write returns the name of the server that acknowledged it. That row is sent
//! before the commit, and only the packet after it is the acknowledgement, so every response must be read to its end.
//! The `mysql` crate's `query` does that, but `query_first` does not.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use components::Capability;
use mysql::prelude::{FromRow, Queryable};
use mysql::{Conn, OptsBuilder};

use super::pace::{Ticker, max_in_flight};
use super::recorder::{Recorder, WriterSequence, micros};
use super::{ClientTask, Database, Pace};
use crate::history::{Client, ClientKind, Operation, OperationKind, Outcome, Value};

/// Errors that a server returns before it starts a statement: too many connections, access denied, unknown schema or
/// table, no Galera quorum, read-only, and shutting down. After any other error, including a deadlock, the write may
/// have been replicated if the server was partitioned at that moment.
const REFUSAL_CODES: [u16; 12] = [1040, 1044, 1045, 1046, 1047, 1049, 1142, 1146, 1203, 1290, 1698, 1836];

pub(super) fn connect(target: &Database, address: SocketAddr, timeout: Duration) -> Result<Conn, mysql::Error> {
    Conn::new(
        OptsBuilder::new()
            .ip_or_hostname(Some(address.ip().to_string()))
            .tcp_port(address.port())
            .prefer_socket(false)
            .user(Some(&target.user))
            .pass(Some(target.password.expose()))
            .db_name(Some(&target.schema))
            .tcp_connect_timeout(Some(timeout))
            .read_timeout(Some(timeout))
            .write_timeout(Some(timeout))
            // Setting this saves the round trip that would query it.
            .max_allowed_packet(Some(1 << 24)),
    )
}

/// The shared state of the database clients.
struct Shared {
    recorder: Arc<Recorder>,
    target: Database,
    table: String,
    timeout: Duration,
    writers: Vec<WriterSequence>,
}

/// Creates the task of each client.
pub(super) fn clients(recorder: &Arc<Recorder>, target: &Database, table: &str, pace: &Pace) -> Vec<ClientTask> {
    let client = |name: String, kind, interval| {
        recorder.add_client(Client {
            name,
            capability: Capability::Database,
            kind,
            member: None,
            interval: micros(interval),
            timeout: micros(pace.timeout),
        })
    };
    let mut values: Vec<WriterSequence> = (1..=pace.sessions)
        .map(|n| WriterSequence::new(client(format!("database-session-{n}"), ClientKind::Write, pace.session_write)))
        .collect();
    values.push(WriterSequence::new(client(
        "database-visitor".to_owned(),
        ClientKind::WriteAnew,
        pace.new_connection_write,
    )));
    let reader = client("database-reader".to_owned(), ClientKind::Read, pace.database_read);
    let last_writer = values.len() - 1;
    let shared = Arc::new(Shared {
        recorder: Arc::clone(recorder),
        target: target.clone(),
        table: table.to_owned(),
        timeout: pace.timeout,
        writers: values,
    });

    let mut work: Vec<ClientTask> = Vec::new();
    for index in 0..last_writer {
        let (shared, interval) = (Arc::clone(&shared), pace.session_write);
        work.push(Box::new(move || shared.write_on_one_connection(&shared.writers[index], interval)));
    }
    let (own, interval) = (Arc::clone(&shared), pace.new_connection_write);
    work.push(Box::new(move || own.write_on_new_connections(&own.writers[last_writer], interval)));
    let interval = pace.database_read;
    work.push(Box::new(move || shared.read(reader, interval)));
    work
}

impl Shared {
    fn connect(&self) -> Result<Conn, mysql::Error> {
        connect(&self.target, self.target.address, self.timeout)
    }

    /// Writes sequentially over one connection, and reconnects only after an error.
    fn write_on_one_connection(&self, values: &WriterSequence, interval: Duration) {
        let mut ticker = Ticker::new(interval);
        let mut connection = None;
        while let Some(late) = ticker.next_tick(&self.recorder) {
            self.write(values, late, &mut connection);
        }
    }

    /// Writes each value over a new connection, without waiting for earlier writes.
    fn write_on_new_connections(&self, values: &WriterSequence, interval: Duration) {
        // Each write waits four times: for the connection, the greeting, the login and the result.
        let limit = max_in_flight(interval, self.timeout, 4);
        let in_flight = AtomicUsize::new(0);
        let mut ticker = Ticker::new(interval);
        std::thread::scope(|scope| {
            while let Some(late) = ticker.next_fixed_tick(&self.recorder) {
                let in_flight = &in_flight;
                let write_once = move || {
                    self.write(values, late, &mut None);
                    in_flight.fetch_sub(1, Ordering::Relaxed);
                };
                let has_capacity = in_flight.fetch_add(1, Ordering::Relaxed) < limit;
                if !has_capacity || std::thread::Builder::new().spawn_scoped(scope, write_once).is_err() {
                    in_flight.fetch_sub(1, Ordering::Relaxed);
                    let now = self.recorder.now();
                    let act = OperationKind::Write(values.next());
                    let (client, outcome) = (values.writer, Outcome::Unsent);
                    self.recorder.record(Operation { client, sent: now, ended: now, late, act, outcome });
                }
            }
        });
    }

    fn write(&self, values: &WriterSequence, late: u64, open: &mut Option<Conn>) {
        let value = values.next();
        let outcome = self.recorder.run(values.writer, late, || {
            let outcome = with_connection(open, || self.connect(), |connection| insert(connection, &self.table, value));
            let outcome = outcome.map(|by| Outcome::Acknowledged { by });
            (OperationKind::Write(value), outcome.unwrap_or_else(|refusal| refusal))
        });
        values.record_outcome(value, &outcome);
    }

    /// Alternately reads the highest value of all writers, and counts the latest acknowledged value of one writer.
    fn read(&self, reader: u16, interval: Duration) {
        let mut ticker = Ticker::new(interval);
        let mut connection = None;
        let mut turn = 0;
        while let Some(late) = ticker.next_tick(&self.recorder) {
            turn += 1;
            let latest = self.writers.get(turn / 2 % self.writers.len()).and_then(WriterSequence::acknowledged);
            self.recorder.run(reader, late, || match latest.filter(|_| turn % 2 == 0) {
                Some(value) => {
                    let answer =
                        with_connection(&mut connection, || self.connect(), |c| count_value(c, &self.table, value));
                    let (saw, outcome) = split(answer);
                    (OperationKind::Times { value, saw }, outcome)
                }
                None => {
                    let answer = with_connection(&mut connection, || self.connect(), |c| highest(c, &self.table));
                    let (saw, outcome) = split(answer);
                    let about = self.writers.iter().map(|v| v.writer).collect();
                    (OperationKind::Highest { about, saw }, outcome)
                }
            });
        }
    }
}

/// Runs `work` on the connection, which is opened on demand and dropped after any error.
fn with_connection<T>(
    open: &mut Option<Conn>,
    connect: impl FnOnce() -> Result<Conn, mysql::Error>,
    work: impl FnOnce(&mut Conn) -> Result<T, mysql::Error>,
) -> Result<T, Outcome> {
    // The connection is stored again only after a success.
    let mut connection = match open.take() {
        Some(connection) => connection,
        None => connect().map_err(|e| Outcome::Refused(format!("no connection: {}", describe(&e))))?,
    };
    let done = work(&mut connection).map_err(|e| outcome(&e))?;
    *open = Some(connection);
    Ok(done)
}

/// Classifies the error of a statement.
fn outcome(error: &mysql::Error) -> Outcome {
    match error {
        mysql::Error::MySqlError(e) if REFUSAL_CODES.contains(&e.code) => Outcome::Refused(describe(error)),
        _ => Outcome::Unknown(describe(error)),
    }
}

pub(super) fn describe(error: &mysql::Error) -> String {
    match error {
        mysql::Error::MySqlError(e) => format!("{} {}", e.code, e.message),
        mysql::Error::IoError(e)
            if matches!(e.kind(), std::io::ErrorKind::WouldBlock | std::io::ErrorKind::TimedOut) =>
        {
            "no answer in time".to_owned()
        }
        mysql::Error::IoError(e) => e.to_string(),
        mysql::Error::DriverError(e) => e.to_string(),
        mysql::Error::CodecError(e) => e.to_string(),
        other => other.to_string(),
    }
}

/// The result of a read, and the host that returned it.
type Answer<T> = (T, Option<String>);

fn split<T: Default>(answer: Result<Answer<T>, Outcome>) -> (T, Outcome) {
    match answer {
        Ok((saw, by)) => (saw, Outcome::Acknowledged { by }),
        Err(outcome) => (T::default(), outcome),
    }
}

/// Reads all rows of a response, to its end. A row of an unexpected type is an error.
pub(super) fn rows<R: FromRow>(connection: &mut Conn, query: &str) -> Result<Vec<R>, mysql::Error> {
    Ok(connection.query_opt(query)?.into_iter().collect::<Result<_, _>>()?)
}

/// Writes a value, and returns the server that acknowledged it.
fn insert(connection: &mut Conn, table: &str, value: Value) -> Result<Option<String>, mysql::Error> {
    let Value { writer, sequence } = value;
    // Some rows must fill a packet, or an MTU black hole would have no effect.
    let padding = if sequence % 32 == 0 { 2000 } else { 0 };
    let insert = format!(
        "INSERT INTO `{table}` (writer, sequence, host, padding) \
         VALUES ({writer}, {sequence}, @@hostname, REPEAT('x', {padding})) RETURNING @@hostname"
    );
    Ok(rows::<Option<String>>(connection, &insert)?.pop().flatten())
}

fn highest(connection: &mut Conn, table: &str) -> Result<Answer<Vec<Value>>, mysql::Error> {
    let query = format!("SELECT @@hostname, writer, MAX(sequence) FROM `{table}` GROUP BY writer");
    let rows: Vec<(Option<String>, u16, u64)> = rows(connection, &query)?;
    let by = rows.first().and_then(|(host, ..)| host.clone());
    Ok((rows.into_iter().map(|(_, writer, sequence)| Value { writer, sequence }).collect(), by))
}

fn count_value(connection: &mut Conn, table: &str, value: Value) -> Result<Answer<u64>, mysql::Error> {
    let Value { writer, sequence } = value;
    let query = format!("SELECT @@hostname, COUNT(*) FROM `{table}` WHERE writer = {writer} AND sequence = {sequence}");
    let rows: Vec<(Option<String>, u64)> = rows(connection, &query)?;
    Ok(rows.into_iter().next().map_or((0, None), |(by, count)| (count, by)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_errors_before_execution_count_as_refusals() {
        let error =
            |code| mysql::Error::MySqlError(mysql::MySqlError { state: "HY000".into(), message: "no".into(), code });
        assert_eq!(outcome(&error(1047)), Outcome::Refused("1047 no".into()));
        assert_eq!(outcome(&error(1213)), Outcome::Unknown("1213 no".into()));
        let timeout = mysql::Error::IoError(std::io::ErrorKind::WouldBlock.into());
        assert_eq!(outcome(&timeout), Outcome::Unknown("no answer in time".into()));
    }

    #[test]
    fn a_connection_that_failed_is_not_used_again() {
        let refused = || Err(mysql::Error::IoError(std::io::ErrorKind::ConnectionRefused.into()));
        let mut open = None;
        let ended = with_connection(&mut open, refused, |_| Ok(()));
        assert_eq!(ended, Err(Outcome::Refused("no connection: connection refused".into())));
        assert!(open.is_none());
    }
}
