//! Stages that back up, restore, import or copy data.

use super::site::Site;
use crate::everyday::scene::{LIMIT, others};
use crate::support::sql_server::{Engine, SqlServer};
use crate::support::{HOSTS, eventually};

/// Has a TIMESTAMP and a DATETIME, because the servers' time zone is not UTC.
const COLUMNS: &str = "id INT PRIMARY KEY, instant TIMESTAMP DEFAULT NOW(), local DATETIME DEFAULT NOW()";

#[track_caller]
fn assert_on_all_members(site: &Site, query: &str, expected: &str) {
    for host in HOSTS {
        eventually("the member has the table", LIMIT, || site.try_sql(host, query));
        assert_eq!(site.sql(host, query), expected, "{host}");
    }
}

pub fn restore_table(site: &mut Site) {
    let table = format!("platform.orders{}", site.next_serial());
    site.sql(site.writer, &format!("CREATE TABLE {table} ({COLUMNS}); INSERT INTO {table} (id) VALUES (1)"));
    let backups = || site.run("backup list db --json").json()["backups"].as_array().unwrap().len();
    let before = backups();
    site.run("backup create db");
    assert_eq!(backups(), before + 1);
    let rows = site
        .sql(site.writer, &format!("INSERT INTO {table} (id) VALUES (2); SELECT * FROM {table}; DROP TABLE {table}"));
    let found = site.run(&format!("db search --table {table} --since 1m")).stdout;
    let advice = found.split('`').find_map(|it| it.strip_prefix("quorate ")).unwrap_or_else(|| panic!("{found}"));
    site.run(advice);
    site.run(&format!("{} --table {table} --yes", advice.replace("backup verify", "backup restore")));
    assert_on_all_members(site, &format!("SELECT * FROM {table}_restored"), &rows);
}

pub fn restore_files(site: &mut Site) {
    let name = format!("upload{}", site.next_serial());
    site.demo.sh("node2", &format!("echo {name} > /shared/{name}"));
    site.run("backup create files");
    site.run("backup list files");
    site.run("backup verify files latest");
    site.demo.sh("node2", &format!("rm /shared/{name}"));
    site.run(&format!("backup restore files latest --path {name} --as restored-{name} --yes"));
    assert_eq!(site.demo.sh("node3", &format!("cat /shared/restored-{name}/{name}")).trim(), name);
}

pub fn restore_etcd(site: &mut Site) {
    site.demo.etcdctl("node1", "put marker stored");
    site.run("backup create etcd");
    site.run("backup list etcd");
    site.demo.etcdctl("node1", "put marker overwritten");
    site.run("backup verify etcd latest");
    site.run("backup restore etcd latest --replace --yes");
    assert_eq!(site.demo.etcdctl("node3", "get marker --print-value-only"), "stored\n");
}

pub fn restore_etcd_from_a_file(site: &mut Site) {
    let file = site.path("etcd.snapshot");
    site.demo.etcdctl("node1", "put marker saved");
    site.run(&format!("snapshot save {file}"));
    site.demo.etcdctl("node1", "put marker overwritten");
    site.run(&format!("snapshot restore {file} --replace --yes"));
    assert_eq!(site.demo.etcdctl("node3", "get marker --print-value-only"), "saved\n");
    std::fs::remove_file(file).unwrap();
}

pub fn import(site: &mut Site) {
    let schema = format!("legacy{}", site.next_serial());
    let mut source = SqlServer::initialize(Engine::MariaDb, site.demo.lab.operator());
    source.restart(&["--server-id=1", "--log-bin=log", "--binlog-format=ROW", "--default-time-zone=+08:00"]);
    // This session is in UTC.
    let insert = |id: u8| format!("INSERT INTO {schema}.t VALUES ({id}, '2020-01-01 12:00', '2020-01-01 12:00')");
    source.execute([
        &format!("GRANT ALL ON *.* TO root IDENTIFIED BY '{}' WITH GRANT OPTION", site.password),
        &format!("CREATE DATABASE {schema}"),
        &format!("CREATE TABLE {schema}.t ({COLUMNS})"),
        insert(1).as_str(),
    ]);
    let (address, password) = (source.address, site.path("private/password"));
    site.run(&format!("db import --from root@{address} --password-file {password} --schema {schema} --yes"));
    source.execute([insert(2).as_str()]);
    site.run("db cutover --yes");
    assert_on_all_members(site, &format!("SELECT HOUR(instant), HOUR(local) FROM {schema}.t"), "20\t12\n20\t12");
}

pub fn switch_over_and_rebuild(site: &mut Site) {
    site.run(&format!("db switchover --to {}", site.member));
    assert_eq!(site.demo.primary(), site.member);
    // The former primary is now the synchronous replica. Its role must move before its server stops.
    let lapses =
        |site: &Site| site.demo.try_sh(site.member, "journalctl -u quorate-agent | grep -c 'SemiPrimary(false)'");
    let before = lapses(site);
    site.run(&format!("db reinit {} --yes", site.writer));
    assert_eq!(lapses(site), before, "the primary was without a synchronous replica");
    site.demo.sh(site.writer, "test -d /var/lib/mysql/.quorate-old/platform");
}

/// The primary fails during a pause. Its synchronous replica has every write.
pub fn force_a_failover(site: &mut Site) {
    let lost = site.writer;
    site.run("db pause");
    site.demo.lab.kill(lost).unwrap();
    eventually("the outage is reported", LIMIT, || site.demo.status().code == 4);
    site.run(&format!("db failover --force --to {} --yes", site.member));
    assert_eq!(site.find_writer(&others(lost)), site.member);
    site.demo.lab.start(lost).unwrap();
    // Otherwise the pause would return whenever this host's agent is stopped.
    let marker = "test -e /var/lib/quorate/pause.json";
    eventually("the host learns that the pause has ended", LIMIT, || site.demo.try_sh(lost, marker).0 == 1);
    site.await_health();
}
