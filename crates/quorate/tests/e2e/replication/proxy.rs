//! HAProxy in front of a replicated database. It routes writers to the primary and readers to a replica within the lag
//! limit, and closes the sessions of a server that loses its role.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use mysql::prelude::Queryable;
use mysql::{Conn, OptsBuilder};

use crate::support::{Demo, HOSTS, eventually};

/// Three hosts with all roles, so HAProxy needs other ports than the servers.
const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const WRITE: u16 = 3309;
const READ: u16 = 3308;
const LIMIT: Duration = Duration::from_secs(30);

/// Clients of the write and read endpoints.
struct Clients {
    demo: Demo,
    password: String,
}

impl Clients {
    fn open(&self, last_octet: u8, port: u16) -> Result<Conn, mysql::Error> {
        let options = OptsBuilder::new()
            .ip_or_hostname(Some(format!("{}{last_octet}", self.demo.prefix())))
            .tcp_port(port)
            .user(Some("platform"))
            .pass(Some(&self.password))
            .db_name(Some("platform"))
            .tcp_connect_timeout(Some(Duration::from_secs(2)))
            .read_timeout(Some(Duration::from_secs(5)))
            .write_timeout(Some(Duration::from_secs(5)));
        Conn::new(options)
    }

    fn writer(&self) -> Result<Conn, mysql::Error> {
        self.open(101, WRITE)
    }

    fn reader(&self) -> Result<Conn, mysql::Error> {
        self.open(102, READ)
    }

    /// The session's host, and whether it is read-only.
    fn session_host(&self, session: &mut Conn) -> Result<(String, bool), mysql::Error> {
        let row: Option<(String, bool)> = session.query_first("SELECT @@hostname, @@read_only")?;
        row.ok_or_else(|| std::io::Error::other("no row").into())
    }

    /// The hosts that serve eight new read sessions.
    fn read_hosts(&self) -> BTreeSet<String> {
        let who = |_| self.reader().and_then(|mut session| self.session_host(&mut session)).ok();
        (0..8).filter_map(who).map(|(host, _)| host).collect()
    }

    /// The recent logs of the agents, HAProxy and MariaDB.
    fn recent_logs(&self) -> String {
        let journal = |host: &&str| {
            self.demo.sh(host, "journalctl -o short-precise --since -12s -u quorate-agent -u haproxy -u mariadb")
        };
        HOSTS.iter().map(|host| format!("{host}:\n{}", journal(host))).collect()
    }

    /// Writes a value, which may already exist.
    #[track_caller]
    fn write(&self, value: u64) {
        eventually("a write is acknowledged", LIMIT, || {
            let written = |mut session: Conn| session.exec_drop("REPLACE INTO seen VALUES (?)", (value,));
            self.writer().and_then(written).is_ok()
        });
    }

    /// The host behind the write endpoint, unless it is read-only.
    fn primary(&self) -> Option<String> {
        let (host, read_only) = self.writer().and_then(|mut session| self.session_host(&mut session)).ok()?;
        (!read_only).then_some(host)
    }
}

#[test]
fn haproxy_routes_writes_to_the_primary_and_reads_to_replicas() {
    let file = EXAMPLE.replace(
        "    - { name: database, vip: 10.88.0.101 }\n",
        "    - { name: database, vip: 10.88.0.101, through: haproxy, ports: [3309] }\n    \
         - { name: database-read, vip: 10.88.0.102, ports: [3308] }\n",
    );
    let file = file.replace("timing: safe ", "maxLagSeconds: 2\n      timing: safe ");
    let demo = Demo::with("e2e-proxy", &file, HOSTS.len());
    demo.apply().expect(0);
    demo.status().expect(0);
    let again = demo.run(&["apply", "--yes", "--json"]).expect(0).json();
    assert_eq!(again["outcomes"].as_object().unwrap().len(), 0, "{again}");
    let password = demo.password("platform");
    let clients = Clients { demo, password };
    let demo = &clients.demo;

    // A write through the write endpoint is read from a replica through the read endpoint.
    let old = clients.primary().expect("a primary behind the address for writers");
    let replicas: BTreeSet<String> = HOSTS.iter().map(|h| (*h).to_owned()).filter(|h| *h != old).collect();
    let mut writer = clients.writer().unwrap();
    writer.query_drop("CREATE TABLE seen (v BIGINT PRIMARY KEY)").unwrap();
    writer.query_drop("INSERT INTO seen VALUES (1)").unwrap();
    let mut reader = clients.reader().unwrap();
    let (host, read_only) = clients.session_host(&mut reader).unwrap();
    assert!(replicas.contains(&host) && read_only, "{host} {read_only}");
    eventually("the write is read from the replica", LIMIT, || {
        // The table may not exist yet.
        matches!(reader.query_first("SELECT v FROM seen"), Ok(Some(1_u64)))
    });
    assert!(reader.query_drop("INSERT INTO seen VALUES (2)").is_err(), "a reader cannot write");
    // A new replica must replicate for a while before it gets readers.
    eventually("both replicas are read from", LIMIT, || clients.read_hosts() == replicas);

    // A replica whose applier fails has an unknown lag. Its sessions are closed, and it gets no new ones.
    let unlogged = |statement: &str| format!("mariadb platform -e 'SET sql_log_bin = 0; {statement}'");
    demo.sh(&host, &unlogged("RENAME TABLE seen TO hidden"));
    clients.write(2);
    let since = Instant::now();
    eventually("its sessions are shut", LIMIT, || reader.query_drop("DO 1").is_err());
    println!("a session with a replica that does not apply ended {:?} after the write", since.elapsed());
    let other: BTreeSet<String> = replicas.iter().filter(|h| **h != host).cloned().collect();
    let last = other.first().unwrap();
    // If the failed replica was synchronous, the other one takes that role and reconnects for it.
    eventually("the other replica confirms", LIMIT, || {
        let sync = &demo.db_status()["record"]["sync"];
        sync.as_array().is_some_and(|sync| sync.len() == 1) && sync[0] == last.as_str()
    });
    eventually("only the other replica is read from", LIMIT, || clients.read_hosts() == other);
    // The agent keeps restarting the applier, which keeps failing.
    let since = Instant::now();
    while since.elapsed() < Duration::from_secs(4) {
        assert_eq!(clients.read_hosts(), other, "{}", clients.recent_logs());
    }

    // The other replica exceeds the lag limit too, so the primary serves the reads.
    demo.sh(last, "setsid mariadb platform -e 'LOCK TABLES seen READ; SELECT SLEEP(600)' >/dev/null 2>&1 </dev/null &");
    eventually("the table is locked", LIMIT, || {
        demo.sh(last, "mariadb -NBe 'SELECT info FROM information_schema.processlist'").contains("SELECT SLEEP(600)")
    });
    clients.write(3);
    let since = Instant::now();
    eventually("readers are led to the primary", LIMIT, || clients.read_hosts() == [old.clone()].into());
    println!("readers were led to the primary {:?} after the write, with a bound of 2 s", since.elapsed());
    let mut reader = clients.reader().unwrap();
    assert_eq!(clients.session_host(&mut reader).unwrap().0, old);
    let status = demo.status().expect(3).json();
    assert!(status.to_string().contains("haproxy-no-replica"), "{status:#}");

    // Once the replicas have caught up, readers move back to them.
    demo.sh(last, "for id in $(mariadb -NBe \"SELECT id FROM information_schema.processlist WHERE info LIKE 'SELECT SLEEP%'\"); do mariadb -e \"KILL $id\"; done");
    demo.sh(&host, &unlogged("RENAME TABLE hidden TO seen"));
    eventually("the primary's readers go back", LIMIT, || reader.query_drop("DO 1").is_err());
    eventually("both replicas are read from again", LIMIT, || clients.read_hosts() == replicas);
    eventually("all is well", LIMIT, || demo.status().code == 0);

    // After a switchover, the old primary's sessions are closed on both sides, and it gets no more writers.
    let mut writer = clients.writer().unwrap();
    let mut idle = clients.writer().unwrap();
    let since = Instant::now();
    demo.run(&["db", "switchover"]).expect(0);
    assert!(writer.query_drop("INSERT INTO seen VALUES (3)").is_err(), "its session has ended");
    assert!(idle.query_drop("DO 1").is_err(), "idle sessions are closed too");
    let write_hosts = || (0..6).map(|_| clients.primary()).collect::<Option<BTreeSet<String>>>();
    eventually("writers are led to the new primary", LIMIT, || {
        write_hosts().is_some_and(|to| to.len() == 1 && !to.contains(&old))
    });
    let new = clients.primary().unwrap();
    println!("writers were led to the new primary {:?} after the order", since.elapsed());
    for value in 10..30_u64 {
        let mut writer = clients.writer().unwrap();
        assert_eq!(clients.session_host(&mut writer).unwrap(), (new.clone(), false));
        writer.exec_drop("INSERT INTO seen VALUES (?)", (value,)).unwrap();
    }
    let readers: BTreeSet<String> = HOSTS.iter().map(|h| (*h).to_owned()).filter(|h| *h != new).collect();
    eventually("the old primary is read from", LIMIT, || clients.read_hosts() == readers);
    let mut reader = clients.reader().unwrap();
    eventually("reads go on, and see what was written", LIMIT, || {
        reader.query_first("SELECT COUNT(*) FROM seen").unwrap() == Some(23_u64)
    });
    eventually("all is well", LIMIT, || demo.status().code == 0);
}
