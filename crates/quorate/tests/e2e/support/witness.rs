//! Clients that detect a split brain. One writes through the virtual IP and one writes directly to each database host,
//! so a second host that acknowledges writes is caught even if no application reaches it. The drill's checker verifies
//! the responses.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use components::Capability;
use drill::checker::{Findings, check};
use drill::history::{Client, ClientKind, DataCopy, FinalState, History, Operation, OperationKind, Outcome, Value};
use mysql::prelude::Queryable;
use mysql::{Conn, OptsBuilder};

use crate::support::{Demo, eventually};

const INTERVAL: Duration = Duration::from_millis(20);
const TIMEOUT: Duration = Duration::from_millis(1000);
/// Errors that a server returns before it starts a statement: it is read-only or shutting down.
const REFUSALS: [u16; 3] = [1290, 1053, 1836];
const TABLE: &str = "witnessed";

pub struct Witness {
    begun: Instant,
    stop: Arc<AtomicBool>,
    clients: Vec<Client>,
    threads: Vec<JoinHandle<Vec<Operation>>>,
}

/// The clients' operations, and the checker's findings about them.
pub struct WitnessReport {
    pub history: History,
    pub findings: Findings,
}

impl Witness {
    /// Starts one writer for the endpoint and one for each of these hosts.
    pub fn start(demo: &Demo, hosts: &[(&str, String)]) -> Self {
        let password = demo.password("platform");
        let endpoint = demo.database_vip();
        let create = format!(
            "CREATE OR REPLACE TABLE {TABLE} (n SERIAL, writer SMALLINT UNSIGNED NOT NULL, sequence BIGINT UNSIGNED NOT \
             NULL, KEY (writer, sequence))"
        );
        // Writes may block until a replica has become synchronous.
        eventually("a table is made", Duration::from_secs(20), || {
            let created = connect(&endpoint, &password).and_then(|mut session| session.query_drop(&create));
            created.inspect_err(|error| println!("{error}")).is_ok()
        });
        let mut witness =
            Self { begun: Instant::now(), stop: Arc::default(), clients: Vec::new(), threads: Vec::new() };
        let members = hosts.iter().map(|(host, address)| (Some((*host).to_owned()), address.clone()));
        for (member, address) in std::iter::once((None, endpoint)).chain(members) {
            let number = u16::try_from(witness.clients.len()).unwrap();
            witness.clients.push(Client {
                name: member.clone().unwrap_or_else(|| "endpoint".to_owned()),
                capability: Capability::Database,
                kind: ClientKind::WriteAnew,
                member,
                interval: INTERVAL.as_micros().try_into().unwrap(),
                timeout: TIMEOUT.as_micros().try_into().unwrap(),
            });
            let (stop, begun, password) = (Arc::clone(&witness.stop), witness.begun, password.clone());
            witness.threads.push(std::thread::spawn(move || write(number, &address, &password, begun, &stop)));
        }
        witness
    }

    /// Microseconds since the start.
    pub fn now(&self) -> u64 {
        micros(self.begun)
    }

    /// Stops the clients' writes.
    pub fn stop_writes(&self) {
        self.stop.store(true, Ordering::Relaxed);
    }

    /// Stops the clients and compares their results with the data on each of these hosts.
    pub fn stop(mut self, demo: &Demo, hosts: &[&str]) -> WitnessReport {
        self.stop_writes();
        let mut history = History { clients: self.clients.clone(), ..History::default() };
        for thread in self.threads.drain(..) {
            history.operations.extend(thread.join().unwrap());
        }
        history.operations.sort_by_key(|o| o.ended);
        history.ended = micros(self.begun);
        let checksum = |host: &str| demo.try_sh(host, &format!("mariadb -NBe 'CHECKSUM TABLE platform.{TABLE}'")).1;
        eventually("all copies are equal", Duration::from_secs(20), || {
            let first = checksum(hosts[0]);
            !first.is_empty() && hosts.iter().all(|h| checksum(h) == first)
        });
        // All copies are equal, so any host stands in for the endpoint.
        let sources = std::iter::once((None, hosts[0])).chain(hosts.iter().map(|h| (Some((*h).to_owned()), *h)));
        let copies = sources.map(|(host, source)| DataCopy {
            capability: Capability::Database,
            host,
            values: Ok(rows(demo, source)),
        });
        let findings = check(&history, Some(&FinalState { copies: copies.collect() }));
        WitnessReport { history, findings }
    }
}

impl Drop for Witness {
    fn drop(&mut self) {
        self.stop_writes();
    }
}

impl WitnessReport {
    /// The number of acknowledged writes per host.
    pub fn acknowledged(&self) -> BTreeMap<&str, usize> {
        let mut counts = BTreeMap::new();
        for host in self.history.operations.iter().filter_map(Operation::acknowledged_by) {
            *counts.entry(host).or_insert(0) += 1;
        }
        counts
    }

    /// The longest gap between acknowledgements of the endpoint's client, from `from` to `until`.
    pub fn longest_gap(&self, from: u64, until: u64) -> Duration {
        let good = self.history.operations.iter().filter(|o| o.client == 0 && o.succeeded());
        let mut last = from;
        let mut longest = 0;
        for ended in good.map(|o| o.ended).filter(|at| (from..until).contains(at)).chain([until]) {
            longest = longest.max(ended - last);
            last = ended;
        }
        Duration::from_micros(longest)
    }

    /// Asserts that the checker found no violation and read every copy, and that over 100 writes were acknowledged.
    #[track_caller]
    pub fn assert_consistent(&self) {
        assert!(self.findings.anomaly_kinds().is_empty(), "{:#?}", self.findings);
        assert!(self.findings.unread.is_empty(), "{:#?}", self.findings.unread);
        assert!(self.acknowledged().values().sum::<usize>() > 100, "hardly anything was written");
    }
}

fn micros(since: Instant) -> u64 {
    since.elapsed().as_micros().try_into().unwrap()
}

fn connect(address: &str, password: &str) -> Result<Conn, mysql::Error> {
    Conn::new(
        OptsBuilder::new()
            .ip_or_hostname(Some(address))
            .prefer_socket(false)
            .user(Some("platform"))
            .pass(Some(password))
            .db_name(Some("platform"))
            .tcp_connect_timeout(Some(TIMEOUT))
            .read_timeout(Some(TIMEOUT))
            .write_timeout(Some(TIMEOUT)),
    )
}

/// Writes sequential values, and reconnects after an error with an unknown outcome.
fn write(number: u16, address: &str, password: &str, begun: Instant, stop: &AtomicBool) -> Vec<Operation> {
    let mut operations = Vec::new();
    let mut session = None;
    let mut sequence = 0;
    while !stop.load(Ordering::Relaxed) {
        if session.is_none() {
            session = connect(address, password).ok();
        }
        if let Some(connection) = &mut session {
            sequence += 1;
            let sent = micros(begun);
            let outcome = insert(connection, number, sequence);
            if matches!(outcome, Outcome::Unknown(_)) {
                session = None;
            }
            let act = OperationKind::Write(Value { writer: number, sequence });
            operations.push(Operation { client: number, sent, ended: micros(begun), late: 0, act, outcome });
        }
        std::thread::sleep(INTERVAL);
    }
    operations
}

/// The returned row has the server's host name. It precedes the acknowledgement, but `query` reads the whole response.
fn insert(connection: &mut Conn, writer: u16, sequence: u64) -> Outcome {
    let insert = format!("INSERT INTO {TABLE} (writer, sequence) VALUES ({writer}, {sequence}) RETURNING @@hostname");
    match connection.query::<Option<String>, _>(insert) {
        Ok(mut rows) => Outcome::Acknowledged { by: rows.pop().flatten() },
        Err(mysql::Error::MySqlError(e)) if REFUSALS.contains(&e.code) => Outcome::Refused(e.message),
        Err(e) => Outcome::Unknown(e.to_string()),
    }
}

fn rows(demo: &Demo, host: &str) -> Vec<(Value, u64)> {
    let query = format!("SELECT writer, sequence, COUNT(*) FROM platform.{TABLE} GROUP BY writer, sequence");
    let text = demo.sh(host, &format!("mariadb -NBe '{query}'"));
    let row = |line: &str| {
        let mut fields = line.split('\t').map(|f| f.parse::<u64>().unwrap());
        let (writer, sequence, count) = (fields.next()?, fields.next()?, fields.next()?);
        Some((Value { writer: writer.try_into().unwrap(), sequence }, count))
    };
    text.lines().filter_map(row).collect()
}
