//! Hosts are renamed and readdressed, and keep their data.

use std::time::Duration;

use crate::changes::kill_walk::{PausePoint, kill_command_at, retry_when_unlocked};
use crate::messages::{Says, msg};
use crate::support::cases::cases;
use crate::support::writer::{self, Writer};
use crate::support::{Demo, HOSTS, eventually};
use mysql::prelude::Queryable;

const LIMIT: Duration = Duration::from_secs(180);
const READDRESS: [&str; 3] = ["node", "readdress", "--yes"];
const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");
/// Interruption points, the riskiest first. The selected ones run in the order of their numbers.
const STEPS: [(usize, &str, PausePoint); 9] = [
    (4, "etcd/node2/reconnect", PausePoint::BeforeResult),
    (6, "etcd/node1/update", PausePoint::BeforeResult),
    (2, "galera/node2/stop", PausePoint::BeforeAction),
    (1, "agent/node2/stop", PausePoint::Operator),
    (3, "etcd/node2/configure", PausePoint::BeforeResult),
    (5, "etcd/node1/update", PausePoint::Operator),
    (7, "etcd/node3/finish", PausePoint::BeforeAction),
    (8, "etcd/node2/run", PausePoint::BeforeAction),
    (9, "vip/node2/run", PausePoint::BeforeResult),
];

/// Three hosts with a database, shared files and backups, and data in the database, the files and etcd.
fn deploy(name: &str, example: &str) -> Demo {
    let storage = "  storage:\n    glusterfs: { replicas: 3 }\n    mounts: [{ path: /grdata }]\n\n  database:\n";
    let backup = "    backup: { to: { directory: { host: node3, path: /mnt/backup } } }\n    schemas:";
    let file = example.replace("database],", "database, storage],").replace("  database:\n", storage);
    let demo = crate::storage::fresh(name, &file, HOSTS.len());
    demo.add_backups("    schemas:", backup);
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    let mut database = writer::connect(&demo.database_vip(), &demo.password("platform")).unwrap();
    database.query_drop("CREATE TABLE kept (id INT PRIMARY KEY, v TEXT)").unwrap();
    database.query_drop("INSERT INTO kept SELECT seq, MD5(seq) FROM seq_1_to_5000").unwrap();
    demo.sh("node1", "mkdir /grdata/kept && for n in $(seq 20); do head -c 100k /dev/urandom >/grdata/kept/$n; done; sync /grdata/kept/*");
    demo.etcdctl("node1", "put kept value");
    demo
}

/// The checksums of the table and the files, and etcd's value and members, as one host sees them.
fn checksums(demo: &Demo, host: &str) -> String {
    let sums = demo.sh(host, "mariadb -NBe 'CHECKSUM TABLE platform.kept' && cd /grdata/kept && sha256sum *");
    sums + &demo.etcdctl(host, "get kept") + &demo.etcdctl(host, "member list | cut -d, -f1")
}

/// Asserts that `status` is healthy, the plan is empty, and every host has the data.
#[track_caller]
fn assert_complete(demo: &Demo, before: &str) {
    eventually("the cluster is healthy", LIMIT, || demo.status().code == 0);
    let steps = demo.run(&["plan", "--json"]).expect(0).json()["steps"].clone();
    assert_eq!(steps.as_array().map(Vec::len), Some(0), "{steps}");
    demo.assert_both_vips_respond();
    for host in HOSTS {
        assert_eq!(checksums(demo, host), before, "{host}");
    }
}

/// Moves the machines to another subnet and edits the file. Returns the first three octets of the old addresses.
pub fn move_machines(demo: &mut Demo) -> String {
    let previous = demo.prefix();
    demo.lab.move_subnet(None).unwrap();
    demo.edit(&previous, &demo.prefix());
    previous
}

#[track_caller]
fn assert_no_file_has(demo: &Demo, previous: &str) {
    let search = format!("grep -rlF {previous} /etc/quorate /etc/hosts /etc/mysql /etc/keepalived /etc/systemd/system");
    for host in HOSTS {
        assert_eq!(demo.try_sh(host, &search).1, "", "{host}");
    }
}

#[test]
fn an_interrupted_move_to_another_subnet_is_finished_from_another_machine() {
    let mut demo = deploy("e2e-readdress-galera", model::preset(model::Preset::ThreeNode));
    let (before, cluster) = (checksums(&demo, "node1"), demo.galera_uuid_and_size("node1"));
    let previous = move_machines(&mut demo);
    let refused = demo.apply().expect(1);
    assert!(format!("{refused:?}").says(msg!("note-relocation-needed")), "{refused:?}");

    let mut steps = cases(STEPS, 3);
    steps.sort_by_key(|(order, ..)| *order);
    for (index, (_, step, point)) in steps.into_iter().enumerate() {
        kill_command_at(&demo, &READDRESS, step, point);
        if index == 0 {
            let refused = demo.apply().expect(1);
            assert!(format!("{refused:?}").says(msg!("note-relocation-incomplete")), "{refused:?}");
            let status = demo.status().stdout;
            assert!(status.contains(wire::note::INSTEAD_OF_APPLY), "{status}");
        }
    }
    std::fs::remove_dir_all(demo.state()).unwrap();
    retry_when_unlocked(|| demo.run(&READDRESS));

    assert_complete(&demo, &before);
    assert_no_file_has(&demo, &previous);
    demo.assert_single_etcd_and_galera();
    assert_eq!(demo.galera_uuid_and_size("node1"), cluster);
    demo.run(&["db", "backup"]).expect(0);
}

#[test]
fn a_host_that_is_offline_during_a_subnet_move_is_readdressed_later() {
    let mut demo = deploy("e2e-readdress-replicated", REPLICATION);
    let (before, (primary, _)) = (checksums(&demo, "node1"), demo.primary_and_sync());
    let late = HOSTS.into_iter().find(|host| *host != primary && *host != "node3").unwrap();
    demo.lab.kill_all(&HOSTS).unwrap();
    let previous = move_machines(&mut demo);
    demo.lab.start_all(&HOSTS.into_iter().filter(|host| *host != late).collect::<Vec<_>>()).unwrap();

    let refused = demo.run(&READDRESS).expect(1);
    assert!(format!("{refused:?}").says(msg!("note-relocation-unreachable")), "{refused:?}");
    let without = [&READDRESS[..], &["--without", late]].concat();
    kill_command_at(&demo, &without, "etcd/node3/update", PausePoint::BeforeAction);
    eventually("the killed run has lost its lock", LIMIT, || {
        let result = demo.run(&without);
        assert!(result.code == 3 || result.stderr.says(msg!("note-lock-held")), "{result:?}");
        result.code == 3
    });
    demo.assert_both_vips_respond();
    assert!(demo.status().stdout.contains("relocation-incomplete"));

    demo.lab.start(late).unwrap();
    demo.run(&READDRESS).expect(0);
    assert_complete(&demo, &before);
    assert_no_file_has(&demo, &previous);
    demo.run(&["db", "backup"]).expect(0);
}

/// Readdresses one host and renames another while clients write. `active` returns the current writer.
fn readdress_and_rename_online(name: &str, example: &str, active: fn(&Demo) -> String) {
    let mut demo = deploy(name, example);
    let before = checksums(&demo, "node1");
    let writer = Writer::start(&demo);

    let moved = HOSTS.into_iter().rfind(|host| *host != active(&demo)).unwrap();
    let (previous, address) = (demo.lab.host(moved).unwrap().address, format!("{}23", demo.prefix()));
    demo.run(&["node", "drain", moved]).expect(0);
    demo.lab.readdress(moved, address.parse().unwrap()).unwrap();
    demo.edit(&format!("{previous},"), &format!("{address},"));
    demo.run(&READDRESS).expect(0);
    writer.await_writes(20, LIMIT);

    let renamed = active(&demo);
    let rename = ["node", "rename", &renamed, "db1", "--yes"];
    kill_command_at(&demo, &rename, "etcd/db1/reconnect", PausePoint::Operator);
    retry_when_unlocked(|| demo.run(&rename));
    writer.await_writes(20, LIMIT);

    let written = writer.stop();
    // Each command takes longer than this limit, so it proves that the cluster stayed online.
    assert!(written.longest_gap < Duration::from_secs(20), "{:?}", written.longest_gap);
    assert!(demo.cluster().host(&"db1".into()).is_some());
    assert!(demo.etcdctl("node1", "member list").contains(", db1, "));
    assert_complete(&demo, &before);
    HOSTS.iter().for_each(|host| written.assert_on(&demo, host));
}

#[test]
fn a_galera_host_is_readdressed_and_another_renamed_while_clients_write() {
    let writer = |demo: &Demo| demo.sh("node1", "mariadb -NBe 'SELECT host FROM quorate.writer'").trim().to_owned();
    readdress_and_rename_online("e2e-rename-galera", model::preset(model::Preset::ThreeNode), writer);
}

#[test]
fn a_replica_is_readdressed_and_the_primary_renamed_while_clients_write() {
    readdress_and_rename_online("e2e-rename-replicated", REPLICATION, |demo| demo.primary_and_sync().0);
}
