//! Parallel appliers.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

/// Covers the pause between two scans of the table definitions on a busy machine.
const LIMIT: Duration = Duration::from_secs(180);
const TABLES: &str = "CREATE TABLE parent (id INT PRIMARY KEY); \
    CREATE TABLE child (id SERIAL PRIMARY KEY, parent INT REFERENCES parent (id) ON DELETE CASCADE)";
const WRITES: &str = "REPLACE INTO parent VALUES (FLOOR(RAND() * 20)); \
    INSERT INTO child (parent) SELECT id FROM parent ORDER BY RAND() LIMIT 2; DO SLEEP(0.05);";

#[test]
fn the_number_of_appliers_changes_under_writes_without_a_restart() {
    let demo = Demo::deployed("e2e-galera-appliers");
    let sql = |host: &str, text: &str| demo.sh(host, &format!("mariadb -NB platform -e \"{text}\""));
    let servers = || HOSTS.map(|host| demo.invocation(host, "mariadb"));
    let (before, writer) = (servers(), demo.galera_writer());
    // A surplus applier exits after its next write set, and the writer receives none.
    let await_appliers = |count: u32| {
        let has_count =
            |host| sql(host, "SHOW STATUS LIKE 'wsrep_applier_thread_count'").ends_with(&format!("\t{count}\n"));
        eventually(&format!("{count} appliers run"), LIMIT, || {
            HOSTS.into_iter().filter(|host| *host != writer).all(has_count)
        });
    };
    await_appliers(8);

    sql(&writer, TABLES);
    // `--force` continues after a deadlock.
    let client = format!("yes '{WRITES}' | mariadb --force platform 2> /dev/null");
    demo.sh(&writer, &format!("systemd-run -q -u writes sh -c \"for n in 1 2 3 4; do {client} & done; wait\""));
    demo.edit("galera: {}", "galera: { applierThreads: 3 }");
    demo.apply().expect(0);
    await_appliers(3);

    sql(&writer, "CREATE TABLE tree (id UUID PRIMARY KEY, parent UUID REFERENCES tree (id))");
    demo.edit("galera: { applierThreads: 3 }", "galera: {}");
    demo.apply().expect(0);
    await_appliers(1);
    let reason = || msg!("note-history-appliers-changed", value = 1, cause = "foreign-key");
    eventually("the history has the reason", LIMIT, || demo.run(&["history"]).stdout.says(reason()));

    demo.sh(&writer, "systemctl stop writes");
    eventually("the members have the same rows", LIMIT, || {
        let checksums = HOSTS.map(|host| sql(host, "CHECKSUM TABLE parent, child"));
        checksums.iter().all(|checksum| *checksum == checksums[0])
    });
    assert_eq!(sql(&writer, "SELECT MAX(id) > 20 FROM child"), "1\n");
    assert_eq!(servers(), before);
}
