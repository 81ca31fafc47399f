//! Membership changes that are interrupted while a client writes: the CLI is killed, or a host loses power. Repeating
//! the command must leave one etcd cluster, one database and every acknowledged write. `planner/tests/simulation` covers
//! every interruption point.

mod gateway;
mod replica_set;

use std::time::Duration;

use lab::Cut;

use crate::changes::kill_walk::{PausePoint, kill_at, pause_apply, retry_when_unlocked};
use crate::members::{MAX_WRITE_GAP, assert_tolerates_loss};
use crate::messages::{Says, msg};
use crate::support::cases::{cases, is_full_suite};
use crate::support::writer::{WriteReport, Writer, connect, short_session_errors};
use crate::support::{Demo, HOSTS, eventually};

const GALERA: &str = include_str!("../../../../../examples/three-node.yaml");
const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");
const SINGLE: &str = include_str!("../../../../../examples/single.yaml");
const FIVE_HOSTS: [&str; 5] = ["node1", "node2", "node3", "node4", "node5"];
const LIMIT: Duration = Duration::from_secs(90);

fn add_two(demo: &Demo, roles: &str) {
    demo.run(&["node", "add", &format!("node4={0}14,node5={0}15", demo.prefix()), "--roles", roles]).expect(0);
}

/// Kills `node remove` once the first host has left etcd, and then repeats the command.
fn remove_with_interruption(demo: &Demo, hosts: &str, observer: &str) {
    let args = ["node", "remove", hosts, "--yes", "--keep-authorities"];
    let mut removing = demo.spawn(&args);
    eventually("the first host has left etcd", LIMIT, || {
        demo.try_sh(observer, "journalctl -b -u etcd -o cat | grep -q 'removed member'").0 == 0
    });
    removing.kill().unwrap();
    removing.wait().unwrap();
    // The killed run's helper finishes cleaning the host, and would delete the next run's binary.
    let first = hosts.split(',').next().unwrap();
    eventually("the helper has ended", LIMIT, || {
        demo.try_sh(first, "pgrep -f '^/var/lib/quorate/bin/.* helper'").0 != 0
    });
    retry_when_unlocked(|| demo.run(&args));
}

/// Asserts that the cluster is healthy, etcd has exactly these members and the plan is empty.
#[track_caller]
fn assert_members(demo: &Demo, hosts: &[&str]) {
    demo.wait_for_recovery("all is healthy");
    for host in hosts {
        assert_eq!(demo.etcd_members(host), hosts, "{host}");
    }
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
}

#[track_caller]
fn assert_equal_copies(demo: &Demo, writer: Writer, hosts: &[&str]) -> WriteReport {
    writer.await_writes(20, LIMIT);
    let written = writer.stop();
    let checksum = |host: &str| demo.sh(host, "mariadb -NBe 'CHECKSUM TABLE platform.written'");
    for host in hosts {
        written.assert_on(demo, host);
        eventually("the copies are equal", LIMIT, || checksum(host) == checksum(hosts[0]));
    }
    println!("{} writes, the longest silence {:?}", written.acknowledged.len(), written.longest_gap);
    written
}

#[test]
fn galera_scales_out_and_in_despite_losing_a_host() {
    let losses = [("etcd/node4/run", "node4"), ("galera/node5/run", "node5"), ("etcd/node4/run", "node1")];
    for (step, lost) in cases(losses, 1) {
        let mut demo = Demo::deployed_as("e2e-moves-galera", GALERA, FIVE_HOSTS.len());
        let (writer, group) = (Writer::start(&demo), demo.galera_uuid_and_size("node3").0);
        add_two(&demo, "control,gateway,database");
        let mut operator = pause_apply(&demo, step, PausePoint::BeforeResult);
        demo.lab.kill(lost).unwrap();
        operator.kill().unwrap();
        operator.wait().unwrap();
        writer.await_writes(20, LIMIT);
        demo.lab.start(lost).unwrap();
        eventually("it has booted", LIMIT, || demo.try_sh(lost, "systemctl is-system-running").1 != "starting\n");
        retry_when_unlocked(|| demo.apply());
        assert_members(&demo, &FIVE_HOSTS);

        remove_with_interruption(&demo, "node1,node2", "node3");
        assert_members(&demo, &FIVE_HOSTS[2..]);
        assert_eq!(demo.galera_uuid_and_size("node5"), (group, "3".to_owned()));
        assert_equal_copies(&demo, writer, &FIVE_HOSTS[2..]);
    }
}

/// A single server with undeclared data (1 GiB in a full suite) grows to two database members on three hosts, then to
/// three on five. It then shrinks to two members without the original host.
#[test]
fn replication_scales_from_one_host_to_five_and_back_to_three() {
    let demo =
        Demo::deployed_as("e2e-moves-replication", &SINGLE.replace("name: solo", "name: demo"), FIVE_HOSTS.len());
    let sql = |host: &str, text: &str| demo.sh(host, &format!("mariadb -NBe \"{text}\" mysql"));
    sql("node1", "CREATE DATABASE legacy; CREATE USER old IDENTIFIED BY 'old'; GRANT ALL ON legacy.* TO old");
    let rows = if is_full_suite() { 16_384 } else { 160 };
    let fill = format!("SELECT seq id, REPEAT(RANDOM_BYTES(1024), 64) v FROM seq_1_to_{rows}");
    sql("node1", &format!("CREATE TABLE legacy.t (id INT PRIMARY KEY, v LONGBLOB) {fill}"));
    let legacy = |host: &str| sql(host, "CHECKSUM TABLE legacy.t; SHOW GRANTS FOR old");
    let before = legacy("node1");
    let writer = Writer::start(&demo);

    let host =
        |n: u8, roles: &str| format!("    - {{ name: node{n}, address: {}1{n}, roles: [{roles}] }}\n", demo.prefix());
    let add = |one: String, other: String| demo.edit("  endpoints:\n", &format!("{one}{other}  endpoints:\n"));
    add(host(2, "control, gateway, database"), host(3, "control, gateway"));
    demo.edit("single: {}", "replication: {}");
    // The single server keeps serving while etcd is only partly grown.
    kill_at(&demo, "etcd/node2/run", PausePoint::BeforeResult);
    eventually("etcd is called incomplete", LIMIT, || {
        demo.run(&["status"]).stdout.says(msg!("note-etcd-members-differ", state = "incomplete", joined = 2, of = 3))
    });
    writer.await_writes(20, LIMIT);
    retry_when_unlocked(|| demo.apply());
    assert_members(&demo, &HOSTS);
    assert_eq!(legacy("node2"), before);
    assert_tolerates_loss(&demo, "node3");

    add(host(4, "control, gateway, database"), host(5, "control, gateway"));
    kill_at(&demo, "etcd/node4/run", PausePoint::BeforeResult);
    retry_when_unlocked(|| demo.apply());
    assert_members(&demo, &FIVE_HOSTS);
    assert_tolerates_loss(&demo, "node3,node4");

    remove_with_interruption(&demo, "node1,node3", "node2");
    assert_members(&demo, &["node2", "node4", "node5"]);
    assert_eq!(legacy("node4"), before);
    assert_tolerates_loss(&demo, "node5");
    let written = assert_equal_copies(&demo, writer, &["node2", "node4"]);
    // The longest gap is the restart of the single server.
    assert!(written.longest_gap < 2 * MAX_WRITE_GAP, "{:?}", written.longest_gap);
}

/// The primary is partitioned and keeps running. It is replaced, and then the partition heals.
#[test]
fn a_replaced_primary_is_rejected_when_it_returns() {
    let mut demo = Demo::deployed_as("e2e-moves-cut", REPLICATION, 4);
    let writer = Writer::start(&demo);
    let lost = demo.primary();
    let others: Vec<_> = FIVE_HOSTS[..4].iter().copied().filter(|host| *host != lost).collect();
    let cut = Cut::Host(lost.to_owned());
    demo.lab.cut(cut.clone()).unwrap();
    writer.await_writes(20, LIMIT);
    demo.run(&["node", "replace", lost, &format!("node4={}14", demo.prefix()), "--yes", "--lost"]).expect(0);

    demo.lab.heal_cut(&cut).unwrap();
    for vip in [demo.platform_vip(), demo.database_vip()] {
        eventually("it holds no address", LIMIT, || demo.holders(&[lost], &vip).is_empty());
    }
    assert_members(&demo, &others);
    assert_ne!(demo.try_sh(lost, "mariadb -NBe 'SELECT @@read_only'").1, "0\n", "it takes writes");
    let client_command =
        "cd /etc/quorate/etcd && ETCDCTL_API=3 etcdctl --insecure-skip-tls-verify --cert member.crt --key member.key";
    let is_accepted = |host| {
        demo.try_sh(host, &format!("{client_command} --endpoints https://{}14:2379 get any", demo.prefix())).0 == 0
    };
    assert!(is_accepted(others[0]) && !is_accepted(lost), "only its certificate is refused");
    assert_equal_copies(&demo, writer, &others);
}

/// A gateway is added while the first host is partitioned. That host and another one are then removed as lost, and
/// their partitions heal.
#[test]
fn removed_lost_hosts_are_rejected_when_they_return() {
    let host =
        |n: u8| format!("    - {{ name: node{n}, address: 10.88.0.1{n}, roles: [control, gateway, database] }}\n");
    let five = GALERA.replace("  endpoints:\n", &format!("{}{}  endpoints:\n", host(4), host(5)));
    let mut demo = Demo::with("e2e-moves-lost", &five, 6);
    demo.apply().expect(0);
    let writer = Writer::start(&demo);
    let (lost, remaining) = FIVE_HOSTS.split_at(2);
    let cuts: Vec<_> = lost.iter().map(|host| Cut::Host((*host).to_owned())).collect();
    demo.lab.cut(cuts[0].clone()).unwrap();
    eventually("the others go on", LIMIT, || demo.galera_uuid_and_size("node3").1 == "4");
    demo.run(&["node", "add", &format!("node6={}16", demo.prefix()), "--roles", "gateway"]).expect(3);
    demo.apply().expect(3);
    demo.sh("node6", "systemctl is-active quorate-agent && systemctl is-active nginx");

    demo.lab.cut(cuts[1].clone()).unwrap();
    eventually("three go on", LIMIT, || demo.galera_uuid_and_size("node3").1 == "3");
    writer.await_writes(20, LIMIT);
    demo.run(&["node", "drain", "node1"]).expect(3);
    demo.run(&["node", "remove", &lost.join(","), "--lost", "--yes"]).expect(0);
    assert!(!demo.run(&["node", "list"]).expect(0).stdout.contains("node1"), "it is drained no longer");
    cuts.iter().for_each(|cut| demo.lab.heal_cut(cut).unwrap());
    for vip in [demo.platform_vip(), demo.database_vip()] {
        eventually("they hold no address", LIMIT, || demo.holders(lost, &vip).is_empty());
    }
    let client_command = "cd /etc/quorate/mariadb && timeout 5 openssl s_client -tls1_2 -cert server.crt -cert_chain server.crt -key server.key </dev/null";
    let completes_handshake = |host: &str, port: u16| {
        demo.try_sh(host, &format!("{client_command} -connect {}13:{port}", demo.prefix())).0 == 0
    };
    for port in [2379, 2380, 4567] {
        assert!(
            completes_handshake("node4", port) && !completes_handshake("node1", port),
            "only their certificates are refused at {port}"
        );
    }
    assert_members(&demo, remaining);
    assert_eq!(demo.galera_uuid_and_size("node3").1, "3");
    assert_ne!(demo.try_sh("node1", "mariadb -e 'INSERT INTO platform.written VALUES (987654321)'").0, 0);
    assert_equal_copies(&demo, writer, remaining);

    if is_full_suite() {
        // The removed hosts also had the passwords.
        let old_password = demo.password("platform");
        demo.run(&["secret", "rotate", "--all", "--yes"]).expect(0);
        assert!(connect(&demo.database_vip(), &old_password).is_err());
        assert_members(&demo, remaining);
    }
}

/// The CLI is killed before the CA rotation, and then the lost host is powered on.
#[test]
fn a_replaced_lost_host_that_rejoins_is_reported_until_ca_rotation() {
    let mut demo = Demo::deployed_as("e2e-moves-trusted", GALERA, 4);
    let (writer, successor) = (Writer::start(&demo), format!("node4={}14", demo.prefix()));
    let file = |demo: &Demo| std::fs::read_to_string(demo.file()).unwrap();
    let original = file(&demo);
    demo.run(&["node", "add", &successor, "--roles", "gateway"]).expect(0);
    demo.run(&["node", "remove", "node4"]).expect(0);
    assert_eq!(file(&demo), original);
    assert!(demo.run(&["node", "remove", "node1,node2", "--yes"]).expect(2).stderr.says(msg!("note-remove-to-single")));

    demo.lab.kill("node3").unwrap();
    writer.await_writes(20, LIMIT);
    let mut replacing = demo.spawn(&["node", "replace", "node3", &successor, "--yes", "--lost"]);
    eventually("it has left", LIMIT, || file(&demo) != original);
    replacing.kill().unwrap();
    replacing.wait().unwrap();
    retry_when_unlocked(|| demo.apply());
    assert!(demo.run(&["status"]).expect(3).stdout.contains("secret rotate --authorities"));

    demo.lab.start("node3").unwrap();
    eventually("it is a member again", LIMIT, || demo.run(&["status"]).stdout.says(msg!("note-galera-cluster-large")));
    assert!(demo.run(&["status"]).stdout.says(msg!("note-galera-stranger", address = demo.prefix() + "13")));
    let rotate = ["secret", "rotate", "--authorities", "--yes"];
    assert!(demo.run(&rotate).expect(1).stderr.contains(&format!("{}13", demo.prefix())));
    demo.run(&["node", "clean", &format!("node3={}13", demo.prefix()), "--yes"]).expect(0);
    eventually("it has gone", LIMIT, || demo.galera_uuid_and_size("node1").1 == "3");
    // The rotation restarts the writer, which must neither abort a transaction nor refuse a connection.
    assert_eq!(short_session_errors(&demo, || drop(demo.run(&rotate).expect(0))), [""; 0]);
    let remaining = ["node1", "node2", "node4"];
    assert_members(&demo, &remaining);
    assert!(assert_equal_copies(&demo, writer, &remaining).longest_gap < MAX_WRITE_GAP);
}
