//! A database client that writes sequential values through the virtual IP, and records the acknowledged values and the
//! longest gap.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use mysql::prelude::Queryable;
use mysql::{Conn, OptsBuilder};

use crate::support::{Demo, StopSignal, eventually};

/// How long a server may take to apply the writes that it has received, on a busy machine.
const APPLY_TIMEOUT: Duration = Duration::from_secs(30);

/// A writer that runs until it is stopped.
pub struct Writer {
    stop: StopSignal,
    progress: Arc<AtomicUsize>,
    thread: JoinHandle<WriteReport>,
}

#[derive(Debug, Default)]
pub struct WriteReport {
    /// Values whose write was acknowledged.
    pub acknowledged: Vec<u64>,
    pub failed: usize,
    /// The longest time without an acknowledgement, including an outage that lasts until the writer stops.
    pub longest_gap: Duration,
    /// When that gap ended, in seconds since 1970.
    pub gap_ended_s: i64,
}

/// Connects with the application's account.
pub fn connect(address: &str, password: &str) -> Result<Conn, mysql::Error> {
    connect_with_timeout(address, password, Duration::from_secs(5))
}

pub fn connect_with_timeout(address: &str, password: &str, read_timeout: Duration) -> Result<Conn, mysql::Error> {
    Conn::new(
        OptsBuilder::new()
            .ip_or_hostname(Some(address))
            .user(Some("platform"))
            .pass(Some(password))
            .db_name(Some("platform"))
            .tcp_connect_timeout(Some(Duration::from_millis(500)))
            .read_timeout(Some(read_timeout))
            .write_timeout(Some(Duration::from_secs(5))),
    )
}

impl Writer {
    /// Starts writing through the database's virtual IP.
    pub fn start(demo: &Demo) -> Self {
        let (address, password) = (demo.database_vip(), demo.password("platform"));
        let mut connection = connect(&address, &password).unwrap();
        connection.query_drop("CREATE TABLE IF NOT EXISTS written (v BIGINT UNSIGNED PRIMARY KEY)").unwrap();
        let stop = StopSignal::default();
        let flag = stop.flag();
        let progress = Arc::new(AtomicUsize::new(0));
        let count = Arc::clone(&progress);
        let thread = std::thread::spawn(move || {
            let mut written = WriteReport::default();
            let mut session = Some(connection);
            let mut last = Instant::now();
            let mut value = 0;
            while !flag.load(Ordering::Relaxed) {
                let outcome = match &mut session {
                    Some(connection) => {
                        value += 1;
                        connection.exec_drop("INSERT INTO written VALUES (?)", (value,)).map(|()| {
                            written.record_gap(last.elapsed());
                            last = Instant::now();
                            written.acknowledged.push(value);
                            count.fetch_add(1, Ordering::Relaxed);
                        })
                    }
                    None => connect(&address, &password).map(|c| session = Some(c)),
                };
                if outcome.is_err() {
                    written.failed += 1;
                    session = None;
                }
                std::thread::sleep(Duration::from_millis(10));
            }
            written.record_gap(last.elapsed());
            written
        });
        Self { stop, progress, thread }
    }

    /// Waits until `more` additional writes are acknowledged.
    #[track_caller]
    pub fn await_writes(&self, more: usize, limit: Duration) {
        let goal = self.progress.load(Ordering::Relaxed) + more;
        eventually("writes are acknowledged", limit, || self.progress.load(Ordering::Relaxed) >= goal);
    }

    /// Stops writing and returns the results.
    pub fn stop(self) -> WriteReport {
        drop(self.stop);
        self.thread.join().unwrap()
    }
}

/// Runs `action` while a client connects anew for each slow transaction, and returns that client's errors. Needs the
/// table of a [`Writer`].
pub fn short_session_errors(demo: &Demo, action: impl FnOnce()) -> Vec<String> {
    // The value is beyond those of the `Writer`. The rollback leaves the table unchanged.
    const TRANSACTION: [&str; 4] = ["BEGIN", "INSERT INTO written VALUES (1 << 60)", "DO SLEEP(0.3)", "ROLLBACK"];
    let (address, password) = (demo.database_vip(), demo.password("platform"));
    let stop = StopSignal::default();
    let flag = stop.flag();
    let client = std::thread::spawn(move || {
        let mut errors = vec![];
        while !flag.load(Ordering::Relaxed) {
            let outcome = connect_with_timeout(&address, &password, Duration::from_secs(10))
                .and_then(|mut session| TRANSACTION.iter().try_for_each(|statement| session.query_drop(statement)));
            errors.extend(outcome.err().map(|error| error.to_string()));
            std::thread::sleep(Duration::from_millis(10));
        }
        errors
    });
    action();
    drop(stop);
    client.join().unwrap()
}

impl WriteReport {
    fn record_gap(&mut self, gap: Duration) {
        if gap > self.longest_gap {
            (self.longest_gap, self.gap_ended_s) = (gap, time::OffsetDateTime::now_utc().unix_timestamp());
        }
    }

    /// Asserts that a host's server has every acknowledged value. Waits, because Galera members and replicas apply a
    /// write after it is acknowledged.
    #[track_caller]
    pub fn assert_on(&self, demo: &Demo, host: &str) {
        let begun = Instant::now();
        loop {
            let lost = self.lost(demo, host);
            if lost.is_empty() {
                return;
            }
            assert!(begun.elapsed() < APPLY_TIMEOUT, "{host} lacks {lost:?} of {}", self.acknowledged.len());
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    fn lost(&self, demo: &Demo, host: &str) -> Vec<u64> {
        let rows = demo.sh(host, "mariadb -NB platform -e 'SELECT v FROM written'");
        let present: std::collections::BTreeSet<u64> = rows.lines().filter_map(|l| l.trim().parse().ok()).collect();
        self.acknowledged.iter().copied().filter(|v| !present.contains(v)).collect()
    }
}
