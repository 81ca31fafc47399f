//! Resource exhaustion: the connection limit, full disks, and members that cannot apply writes.

use std::time::{Duration, Instant};

use mysql::prelude::Queryable;

use crate::messages::{Says, msg};
use crate::support::writer;
use crate::support::{Demo, HOSTS, eventually, timed};

/// Altering a large table blocks all members. None could replace the writer, so writes wait and no client is
/// disconnected.
pub fn a_large_table_is_changed(demo: &Demo) {
    let mut open_session = writer::connect(&demo.database_vip(), &demo.password("platform")).unwrap();
    let session = |c: &mut mysql::Conn| c.query_first::<u64, _>("SELECT CONNECTION_ID()").unwrap().unwrap();
    let before = session(&mut open_session);
    // The change must outlast the timeout for an unresponsive writer. The row count for that depends on the machine.
    let mut rows = 300;
    while alter_under_load(demo, rows) < Duration::from_secs(6) {
        rows *= 2;
    }
    assert_eq!(session(&mut open_session), before, "the session was closed");
}

/// Alters a table with this many rows, asserts that new clients are served meanwhile, and returns the duration.
fn alter_under_load(demo: &Demo, rows: usize) -> Duration {
    let (address, password) = (demo.database_vip(), demo.password("platform"));
    let sql = |statement: &str| demo.sh("node1", &format!("mariadb platform -e '{statement}'"));
    sql("DROP TABLE IF EXISTS large");
    sql(&format!("CREATE TABLE large (id INT PRIMARY KEY) SELECT seq AS id FROM seq_101_to_{}", 100 + rows));
    let change = "ALTER TABLE large ADD COLUMN n INT DEFAULT (LENGTH(SHA2(REPEAT(id, 1000000), 512))), ALGORITHM=COPY";
    std::thread::scope(|scope| {
        let begun = Instant::now();
        let changing = scope.spawn(|| timed(&format!("{rows} rows are changed"), || sql(change)));
        while !changing.is_finished() {
            let mut new_client = writer::connect(&address, &password).unwrap();
            assert_eq!(new_client.query_first("SELECT 1").unwrap(), Some(1));
            std::thread::sleep(Duration::from_millis(200));
        }
        begun.elapsed()
    })
}

/// Clients use up the writer's connections. It remains the writer, even when its agent restarts, and sessions through
/// the virtual IP survive.
pub fn connections_run_out(demo: &Demo) {
    let writer_seen_by = |host: &str| demo.sh(host, "mariadb -NBe 'SELECT host FROM quorate.writer'").trim().to_owned();
    let writer = writer_seen_by("node1");
    let password = demo.password("platform");
    let mut open_session = writer::connect(&demo.database_vip(), &password).unwrap();
    let session = |c: &mut mysql::Conn| c.query_first::<u64, _>("SELECT CONNECTION_ID()").unwrap().unwrap();
    let before = session(&mut open_session);
    let address = demo.lab.host(&writer).unwrap().address.to_string();
    let mut taken = Vec::new();
    let refused = loop {
        match writer::connect(&address, &password) {
            Ok(connection) => taken.push(connection),
            Err(error) => break error.to_string(),
        }
    };
    assert!(refused.contains("1040"), "{refused}");
    let socket = || demo.sh(&writer, &format!("ss -Hlnte src {address}:9346 | grep -o 'ino:[0-9]*'"));
    let listening = socket();
    demo.sh(&writer, "systemctl restart quorate-agent");
    assert_eq!(socket(), listening, "the agent's port was never closed");
    std::thread::sleep(Duration::from_secs(6));
    assert_eq!(session(&mut open_session), before, "the session was closed");
    // Query another host: the writer has no connection left, and the one reserved for root may be in use.
    assert_eq!(writer_seen_by(HOSTS.iter().find(|h| **h != writer).unwrap()), writer);
    // The agent's short sessions may have held the last slots.
    for _ in 0..3 {
        taken.extend(std::iter::from_fn(|| writer::connect(&address, &password).ok()));
        std::thread::sleep(Duration::from_millis(200));
    }
    // New clients are refused, but one may get in when another disconnects.
    let status = demo.run(&["status"]);
    assert!([3, 4].contains(&status.code), "{status:?}");
    let status_output = status.stdout;
    assert!(status_output.says(msg!("note-database-connections-used-up").on(&writer)), "{status_output}");
    let metrics = demo.sh(&writer, "curl -s http://127.0.0.1:9346/metrics || true");
    println!("{} connections taken; {}", taken.len(), metrics.lines().filter(|l| l.contains("_connections")).count());
    drop(taken);
    eventually("there are connections again", Duration::from_secs(10), || demo.status().code == 0);
}

/// Fills the disks of all database hosts. Writes fail, and `status` reports the outage and its cause.
pub fn disks_run_full(demo: &Demo, hosts: &[&str]) {
    let fill = |host: &str, free_mib: &str| {
        let free = "df --output=avail -B1M /var/lib/mysql | tail -1";
        demo.sh(host, &format!("fallocate -l $(( $({free}) - {free_mib} ))M /var/lib/mysql/ballast"));
    };
    hosts.iter().for_each(|h| fill(h, "30"));
    let filling = demo.run(&["status"]).expect(3).stdout;
    assert!(filling.says(msg!("note-disk-filling", mount = "/var/lib/mysql").on("node1")), "{filling}");
    let found = demo.run(&["check", "--hosts"]).stdout;
    assert!(found.says(msg!("note-preflight-disk-filling", mount = "/var/lib/mysql")), "{found}");
    for host in hosts {
        demo.sh(host, "dd if=/dev/zero of=/var/lib/mysql/ballast2 bs=64k 2>/dev/null || true");
    }
    let status = || demo.run(&["status"]);
    eventually("the database is lost", Duration::from_secs(30), || status().code == 4);
    let full = status().stdout;
    assert!(
        full.says(
            msg!("note-disk-full", mount = "/var/lib/mysql").or(msg!("note-galera-disk-full", path = "/var/lib/mysql"))
        ),
        "{full}"
    );
    hosts.iter().for_each(|h| drop(demo.sh(h, "rm /var/lib/mysql/ballast*")));
    eventually("there is room again", Duration::from_secs(120), || demo.status().code == 0);
}
