//! Adding, removing and replacing hosts while clients write.

mod interruptions;
mod library;
pub mod readdress;

use std::time::{Duration, Instant};

use crate::changes::kill_walk::{PausePoint, pause_apply, retry_when_unlocked};
use crate::drills::assert_as_predicted;
use crate::messages::{Says, msg};
use crate::support::cases::{cases, is_full_suite};
use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/three-node.yaml");
const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");
const SINGLE: &str = include_str!("../../../../../examples/single.yaml");
/// A longer gap between writes is an outage, which nothing else would detect. It allows for one failover (at most the 5
/// s lease) and one 5 s read timeout of the writer.
pub const MAX_WRITE_GAP: Duration = Duration::from_secs(10);

/// Turns a host into a new machine with the same name: kills its services and wipes its data.
const NEW_MACHINE: &str = "systemctl kill -s KILL quorate-agent mariadb etcd keepalived haproxy nginx; \
    systemctl stop quorate-agent mariadb etcd keepalived haproxy nginx; \
    rm -rf /var/lib/etcd/* /var/lib/mysql/* /var/lib/quorate /etc/quorate /usr/local/lib/quorate; \
    mariadb-install-db --user=mysql >/dev/null";

impl Demo {
    pub fn etcd_members(&self, host: &str) -> Vec<String> {
        let list = self.etcdctl(host, "member list");
        let mut names: Vec<_> = list.lines().filter_map(|l| Some(l.split(", ").nth(2)?.to_owned())).collect();
        names.sort_unstable();
        names
    }
}

/// New hosts join, and the hosts that bootstrapped the cluster leave.
#[test]
fn a_cluster_outlives_its_original_hosts() {
    let all = [
        replace_by_editing_the_file as fn(),
        scale_out_and_in,
        replace_replicas_one_by_one,
        replace_after_a_failed_successor,
    ];
    cases(all, 1).into_iter().for_each(|case| case());
}

/// A replicated database has at most three hosts, so they are replaced one at a time.
fn replace_replicas_one_by_one() {
    let demo = Demo::deployed_as("e2e-replicas", REPLICATION, 5);
    let writer = Writer::start(&demo);
    for (old, new) in [("node1", 4), ("node2", 5)] {
        let new = format!("node{new}={}1{new}", demo.prefix());
        let output = demo.run(&["node", "replace", old, &new, "--yes", "--keep-authorities"]).expect(0).stdout;
        assert!(
            output.says(msg!("note-node-successor-first")) && output.says(msg!("note-node-successor-copies")),
            "{output}"
        );
        writer.await_writes(20, Duration::from_secs(20));
        assert_tolerates_loss(&demo, "node3");
    }
    assert_eq!(demo.etcd_members("node5"), ["node3", "node4", "node5"]);
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    let written = writer.stop();
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);
    for host in ["node3", "node4", "node5"] {
        written.assert_on(&demo, host);
    }
}

/// The cluster file swaps the first host for another one, and the run is killed while that host joins. etcd never has
/// fewer than three members, and a copy of the old host's credentials is rejected afterwards.
fn replace_by_editing_the_file() {
    let mut demo = Demo::deployed_as("e2e-in-the-file", EXAMPLE, 6);
    let writer = Writer::start(&demo);
    demo.sh("node1", "cp -r /etc/quorate/etcd /root/copy");
    let copy = "cd /root/copy && ETCDCTL_API=3 etcdctl --insecure-skip-tls-verify --cert member.crt --key member.key";
    let is_accepted = |demo: &Demo| {
        demo.try_sh("node1", &format!("{copy} --endpoints https://{}12:2379 get any", demo.prefix())).0 == 0
    };
    assert!(is_accepted(&demo));
    let list = demo.etcdctl("node2", "member list");
    let old_member_id = list.lines().find(|line| line.contains("node1")).unwrap().split(',').next().unwrap();
    swap_host(&demo, 1, 4);
    let planned = demo.run(&["plan"]).expect(1);
    assert!(planned.stderr.contains("--remove-hosts"), "{}", planned.stderr);
    assert!(planned.stdout.says(msg!("note-node-successor-first", former = "node1")), "{}", planned.stderr);
    assert!(!planned.stdout.says(msg!("note-plan-tolerance-replaced")), "{}", planned.stdout);

    let args = ["apply", "--yes", "--remove-hosts"];
    let mut operator = demo.spawn(&args);
    eventually("it is in etcd", Duration::from_secs(90), || demo.etcd_members("node2").len() == 4);
    operator.kill().unwrap();
    operator.wait().unwrap();
    assert!(demo.run(&["status"]).stdout.says(msg!("note-replacement-not-ended", successor = "node4", host = "node1")));
    demo.lab.kill("node4").unwrap();
    eventually("the old host stays while its successor is away", Duration::from_secs(120), || {
        let refused = demo.run(&args).expect(1).stderr;
        refused.says(msg!("note-node-not-joined", host = "node1"))
    });
    demo.lab.start("node4").unwrap();
    eventually("it has booted", Duration::from_secs(60), || {
        demo.try_sh("node4", "systemctl is-system-running").1 != "starting\n"
    });
    retry_when_unlocked(|| demo.run(&args));
    let pattern = format!("promote member|removed member {old_member_id}");
    let changes = demo.sh("node2", &format!("journalctl -u etcd -o cat | grep -oE '{pattern}'"));
    assert!(changes.starts_with("promote") && changes.contains("removed"), "{changes}");
    assert_eq!(demo.etcd_members("node4"), ["node2", "node3", "node4"]);
    assert_eq!(demo.galera_uuid_and_size("node4").1, "3");
    assert!(!is_accepted(&demo), "its certificate is accepted");
    demo.wait_for_recovery("all is healthy");
    if is_full_suite() {
        // Replace a majority of the members at once.
        swap_host(&demo, 2, 5);
        swap_host(&demo, 3, 6);
        demo.run(&["apply", "--yes", "--remove-hosts", "--keep-authorities"]).expect(0);
        assert_eq!(demo.etcd_members("node4"), ["node4", "node5", "node6"]);
    }
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);
    written.assert_on(&demo, "node4");
}

/// The backup host is replaced. The first successor dies while it joins, and is removed as the errors advise. The
/// second successor has a backup when the command ends.
fn replace_after_a_failed_successor() {
    let mut demo = Demo::deployed_as("e2e-second-successor", EXAMPLE, 5);
    for host in ["node3", "node5"] {
        demo.sh(host, "mkdir /srv/backup");
    }
    demo.add_backups("    galera: {}", "    backup: { to: { directory: { path: /srv/backup } } }\n    galera: {}");
    demo.apply().expect(0);
    let writer = Writer::start(&demo);
    let [first, second] = [4, 5].map(|n| format!("node{n}={}1{n}", demo.prefix()));
    let mut operator = demo.spawn(&["node", "replace", "node3", &first, "--yes"]);
    eventually("it is a member of Galera", Duration::from_secs(120), || demo.galera_uuid_and_size("node1").1 == "4");
    operator.kill().unwrap();
    operator.wait().unwrap();
    demo.lab.kill("node4").unwrap();
    eventually("its donor serves again", Duration::from_secs(180), || {
        let state = "mariadb -NBe \"SHOW STATUS LIKE 'wsrep_local_state_comment'\"";
        demo.galera_uuid_and_size("node1").1 == "3"
            && HOSTS.iter().all(|host| demo.try_sh(host, state).1.contains("Synced"))
    });
    writer.await_writes(20, Duration::from_secs(60));
    let replace = ["node", "replace", "node3", &second, "--yes", "--keep-authorities"];
    for args in [&["apply", "--yes"][..], &replace, &["node", "replace", "--lost", "node4", &second]] {
        let refused = demo.run(args);
        assert!(refused.code != 0 && refused.stderr.contains("quorate node remove node4"), "{refused:?}");
    }
    retry_when_unlocked(|| demo.run(&["node", "remove", "node4", "--lost", "--yes", "--keep-authorities"]));
    assert_eq!(demo.etcd_members("node1"), HOSTS);

    assert!(demo.run(&replace).expect(0).stdout.says(msg!("note-plan-backups-elsewhere", to = "node5", stays = "no")));
    assert_eq!(demo.etcd_members("node1"), ["node1", "node2", "node5"]);
    let listed = demo.run(&["db", "backup", "--list", "--json"]).expect(0).json();
    assert!(!listed["backups"].as_array().unwrap().is_empty(), "{listed:#}");
    writer.await_writes(20, Duration::from_secs(20));
    writer.stop().assert_on(&demo, "node5");
}

fn swap_host(demo: &Demo, old: u8, new: u8) {
    demo.edit(&format!("name: node{old}"), &format!("name: node{new}"));
    demo.edit(&format!("{}1{old}", demo.prefix()), &format!("{}1{new}", demo.prefix()));
}

fn scale_out_and_in() {
    let demo = Demo::deployed_as("e2e-members", EXAMPLE, 5);
    assert_tolerates_loss(&demo, "node1");
    let writer = Writer::start(&demo);
    let member = |host: &str| (demo.invocation(host, "etcd"), demo.invocation(host, "mariadb"));
    let before = HOSTS.map(member);

    let new = format!("node4={0}14,node5={0}15", demo.prefix());
    demo.run(&["node", "add", &new, "--roles", "control,gateway,database"]).expect(0);
    demo.apply().expect(0);
    assert_eq!(demo.etcd_members("node5"), ["node1", "node2", "node3", "node4", "node5"]);
    assert_eq!(demo.galera_uuid_and_size("node5").1, "5");
    assert_eq!(HOSTS.map(member), before, "nobody restarts for those who come");
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    writer.await_writes(20, Duration::from_secs(20));
    assert_tolerates_loss(&demo, "node1,node4");

    // Two members lose their etcd data at once. Neither can rejoin while the other's vote is missing.
    for host in ["node2", "node5"] {
        demo.sh(host, "systemctl stop etcd; rm -rf /var/lib/etcd/*");
    }
    demo.apply().expect(0);
    assert_eq!(demo.etcd_members("node2"), ["node1", "node2", "node3", "node4", "node5"]);

    // A removal that would lose quorum is refused without any change.
    let refused = demo.run(&["node", "remove", "node1,node2,node3", "--yes"]);
    assert_ne!(refused.code, 0, "{}", refused.stdout);
    demo.run(&["node", "remove", "node1,node2", "--yes", "--keep-authorities"]).expect(0);
    for host in ["node1", "node2"] {
        demo.sh(host, "! pgrep -x 'etcd|mariadbd|keepalived|haproxy|quorate' && test ! -e /etc/quorate");
    }
    assert_eq!(demo.etcd_members("node5"), ["node3", "node4", "node5"]);
    assert_eq!(demo.galera_uuid_and_size("node3").1, "3");
    assert_eq!(demo.status().code, 0);
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    writer.await_writes(20, Duration::from_secs(20));
    assert_tolerates_loss(&demo, "node5");
    let written = writer.stop();
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);
    for host in ["node3", "node4", "node5"] {
        written.assert_on(&demo, host);
    }
}

/// Verifies with a drill that the cluster tolerates losing these hosts, as `survive` predicts. It is slow, so only full
/// suites run it.
pub fn assert_tolerates_loss(demo: &Demo, hosts: &str) {
    if is_full_suite() {
        let faults: Vec<_> = hosts.split(',').map(|host| format!("kill host {host}")).collect();
        assert_as_predicted(&demo.drill_for("20", &["--expect-loss", "--fault", &faults.join(" + ")]), 1);
        eventually("all is healthy", Duration::from_secs(90), || demo.status().code == 0);
    }
}

/// A host returns with empty disks under its old name. It regains its etcd vote and the data, and no acknowledged write
/// is lost.
#[test]
fn a_host_with_wiped_disks_rejoins() {
    let demo = Demo::deployed_as("e2e-replaced", REPLICATION, HOSTS.len());
    let writer = Writer::start(&demo);
    writer.await_writes(20, Duration::from_secs(20));
    let status = demo.run(&["db", "status", "--json"]).expect(0).stdout;
    let primary = HOSTS.into_iter().find(|h| demo.try_sh(h, "mariadb -NBe 'SELECT @@read_only'").1 == "0\n");
    let lost = primary.unwrap_or_else(|| panic!("{status}"));
    // The agent stops after keepalived. The delay lets it notice that its server has stopped.
    let slow = "/run/systemd/system/keepalived.service.d";
    demo.sh(lost, &format!("mkdir -p {slow}; printf '[Service]\\nExecStopPost=/bin/sleep 3\\n' > {slow}/slow.conf"));
    demo.sh(lost, "systemctl daemon-reload; systemctl stop quorate-agent mariadb etcd keepalived haproxy nginx");
    assert_eq!(demo.try_sh(lost, "pgrep -x mariadbd").1, "", "the agent has started the server again");
    demo.sh(lost, &format!("rm {slow}/slow.conf; systemctl daemon-reload"));
    demo.sh(lost, NEW_MACHINE);
    writer.await_writes(20, Duration::from_secs(30));
    demo.apply().expect(0);
    assert_eq!(demo.etcd_members(lost), HOSTS);
    eventually("all is healthy", Duration::from_secs(60), || demo.status().code == 0);

    // Only the data disk is new. The host is also rebuilt, unless fstab lists a disk that is not mounted there yet.
    demo.sh(lost, "systemctl stop quorate-agent mariadb; find /var/lib/mysql -mindepth 1 -delete");
    demo.sh(lost, "echo '/dev/sdz /var/lib/mysql ext4 defaults 0 2' >> /etc/fstab");
    let planned = || demo.run(&["plan", "--json"]).expect(0).json().to_string().contains(r#""aspect":"data""#);
    assert!(!planned());
    demo.sh(lost, "sed -i '/sdz/d' /etc/fstab");
    assert!(planned());
    demo.apply().expect(0);
    eventually("all is healthy again", Duration::from_secs(60), || demo.status().code == 0);
    let written = writer.stop();
    for host in HOSTS {
        written.assert_on(&demo, host);
    }
}

/// Adds two hosts and changes the database mode, as the smallest example documents. Clients notice only a restart.
#[test]
fn a_single_host_scales_out_to_three_galera_members() {
    let demo = Demo::deployed_as("e2e-grows", &SINGLE.replace("name: solo", "name: demo"), HOSTS.len());
    let writer = Writer::start(&demo);
    writer.await_writes(20, Duration::from_secs(20));
    let host = |n: u8| {
        format!("    - {{ name: node{n}, address: {}1{n}, roles: [control, gateway, database] }}\n", demo.prefix())
    };
    demo.edit("  endpoints:\n", &format!("{}{}  endpoints:\n", host(2), host(3)));
    demo.edit("single: {}", "galera: {}");
    // The run is interrupted while the server is the only member. It still serves, and `status` reports that.
    let mut operator = pause_apply(&demo, "galera/node2/run", PausePoint::Operator);
    // keepalived is reloaded, so a new host may get the virtual IP at any time.
    eventually("a new host has the address", Duration::from_secs(120), || {
        let holds_vip = |host: &&str| demo.sh(host, "ip -o address").contains(&format!("{}101/", demo.prefix()));
        let ready = demo.try_sh("node3", "/usr/local/lib/quorate/quorate verdict vip-database").0 == 0;
        let moved = HOSTS[1..].iter().any(holds_vip);
        if ready && !moved {
            demo.sh("node1", "systemctl stop keepalived; sleep 2; systemctl start keepalived");
        }
        moved
    });
    eventually("the database is not called down", Duration::from_secs(60), || {
        let health = demo.status().json();
        let mut capabilities = health["capabilities"].as_array().unwrap().iter();
        capabilities.any(|c| c["capability"] == "database" && c["state"] == "degraded" && c["margin"] == 0)
    });
    operator.kill().unwrap();
    operator.wait().unwrap();
    writer.await_writes(20, Duration::from_secs(20));
    retry_when_unlocked(|| demo.apply());
    demo.assert_single_etcd_and_galera();
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();
    // The conversion also restarts the only server.
    assert!(written.longest_gap < 2 * MAX_WRITE_GAP, "{:?}", written.longest_gap);
    for host in HOSTS {
        written.assert_on(&demo, host);
    }
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
}

/// The only member with data loses quorum when the joiner dies, because it is one of two. The third host has never been
/// a member.
#[test]
fn the_database_recovers_when_a_joiner_dies_during_state_transfer() {
    let demo = Demo::deployed_as("e2e-joiner-dies", &SINGLE.replace("name: solo", "name: demo"), HOSTS.len());
    let writer = Writer::start(&demo);
    let host = |n: u8| {
        format!("    - {{ name: node{n}, address: {}1{n}, roles: [control, gateway, database] }}\n", demo.prefix())
    };
    demo.edit("  endpoints:\n", &format!("{}{}  endpoints:\n", host(2), host(3)));
    demo.edit("single: {}", "galera: {}");
    let mut operator = pause_apply(&demo, "galera/node2/run", PausePoint::Operator);
    let is_running = |host: &&str| {
        demo.try_sh(host, "systemctl is-active --quiet etcd && systemctl is-active quorate-galera-recover").0 == 0
    };
    eventually("all else is done", Duration::from_secs(120), || {
        HOSTS.iter().all(is_running) && demo.pending_steps(operator.id()) == 1
    });
    operator.kill().unwrap();
    operator.wait().unwrap();
    demo.sh("node2", "systemctl start --no-block mariadb");
    eventually("it is in the group", Duration::from_secs(60), || demo.galera_uuid_and_size("node1").1 == "2");
    demo.sh("node2", "systemctl kill --signal=KILL mariadb; rm -f /var/lib/mysql/gvwstate.dat");
    let primary =
        || demo.try_sh("node1", "mariadb -NBe \"show status like 'wsrep_cluster_status'\" | cut -f2").1 == "Primary\n";
    eventually("the quorum is lost", Duration::from_secs(30), || !primary());
    eventually("it comes back by itself", Duration::from_secs(180), primary);
    retry_when_unlocked(|| demo.apply());
    demo.assert_single_etcd_and_galera();
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();
    HOSTS.into_iter().for_each(|host| written.assert_on(&demo, host));
}

/// A single server with undeclared data becomes a primary with two replicas.
#[test]
fn converting_to_replication_copies_all_existing_data() {
    let demo = Demo::deployed_as("e2e-replicates", SINGLE, HOSTS.len());
    // Backups enable binary logs, but those do not cover the oldest data.
    demo.sh("node1", "mkdir -p /mnt/backup");
    demo.add_backups("    single: {}", "    backup: { to: { directory: { path: /mnt/backup } } }\n    single: {}");
    demo.apply().expect(0);
    let data = "CREATE DATABASE legacy; CREATE USER old IDENTIFIED BY 'old'; GRANT ALL ON legacy.* TO old;
        CREATE TABLE legacy.t (id INT PRIMARY KEY, v TEXT);
        INSERT INTO legacy.t SELECT seq, REPEAT(MD5(seq), 20) FROM legacy.seq_1_to_50000;\n";
    let data = data.replace("legacy.seq_1_to_50000", "seq_1_to_50000");
    let loaded = demo.lab.exec_with_stdin("node1", &["mariadb", "mysql"], data.as_bytes()).unwrap();
    assert_eq!(loaded.code, 0, "{}", loaded.stderr);
    demo.run(&["db", "backup"]).expect(0);
    demo.sh("node1", "mariadb -e 'CREATE DATABASE later; CREATE TABLE later.t (id INT)'");
    let writer = Writer::start(&demo);
    writer.await_writes(20, Duration::from_secs(20));
    let host = |n: u8| {
        format!("    - {{ name: node{n}, address: {}1{n}, roles: [control, gateway, database] }}\n", demo.prefix())
    };
    demo.edit("  endpoints:\n", &format!("{}{}  endpoints:\n", host(2), host(3)));
    demo.edit("single: {}", "replication: {}");
    HOSTS.into_iter().for_each(|host| drop(demo.sh(host, "mkdir -p /mnt/backup")));
    demo.apply();
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();
    // The conversion also restarts the only server.
    assert!(written.longest_gap < 2 * MAX_WRITE_GAP, "{:?}", written.longest_gap);
    let checksum =
        |host: &str| demo.try_sh(host, "mariadb -NBe 'CHECKSUM TABLE legacy.t, later.t; SHOW GRANTS FOR old'").1;
    assert!(checksum("node1").contains("GRANT"), "{}", checksum("node1"));
    for host in HOSTS {
        eventually("the host has everything", Duration::from_secs(60), || checksum(host) == checksum("node1"));
        written.assert_on(&demo, host);
    }
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
}

/// The members stop one after another, and the last one is offline when the operator recovers with the first. It
/// returns with writes whose sequence numbers have been reused.
fn a_member_with_diverged_writes_is_resynced(demo: &mut Demo) {
    let insert = |demo: &Demo, host: &str, v: u8| {
        demo.sh(host, &format!("mariadb platform -e 'INSERT INTO ahead VALUES ({v})'"))
    };
    demo.sh("node1", "mariadb platform -e 'CREATE TABLE ahead (v INT PRIMARY KEY)'; systemctl stop mariadb");
    insert(demo, "node2", 1);
    demo.sh("node2", "systemctl stop mariadb");
    insert(demo, "node3", 2);
    demo.sh("node3", "systemctl stop mariadb");
    demo.lab.kill("node3").unwrap();
    let recovered = demo.run(&["apply", "--yes", "--recover-with", "node1"]);
    assert!(recovered.stdout.says(msg!("note-plan-galera-ahead", host = "node2")), "{recovered:?}");
    (3..30).for_each(|v| drop(insert(demo, "node1", v)));
    demo.lab.start("node3").unwrap();
    demo.wait_for_recovery("it is a member again");
    for host in HOSTS {
        assert_eq!(
            demo.sh(host, "mariadb platform -NBe 'SELECT COUNT(*), SUM(v < 3) FROM ahead'"),
            "28\t1\n",
            "{host}"
        );
    }
}

/// Two of three hosts are lost permanently. New machines have their names, and the operator selects the data to keep.
#[test]
fn a_galera_cluster_recovers_from_one_survivor() {
    let mut demo = Demo::deployed_as("e2e-survivor", EXAMPLE, HOSTS.len());
    a_member_with_diverged_writes_is_resynced(&mut demo);
    let writer = Writer::start(&demo);
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();
    for host in ["node2", "node3"] {
        demo.sh(host, NEW_MACHINE);
    }
    let refused = demo.run(&["apply", "--yes"]);
    assert!(
        refused.code != 0 && format!("{}{}", refused.stdout, refused.stderr).contains("--recover-with"),
        "{refused:?}"
    );
    demo.run(&["apply", "--yes", "--recover-with", "node1"]).expect(0);
    demo.assert_converged();
    for host in HOSTS {
        written.assert_on(&demo, host);
    }
}

/// Two of three hosts are lost permanently, together with etcd's record of which hosts have every write, so the
/// databases are queried instead.
#[test]
fn a_replicated_database_recovers_from_one_survivor() {
    let demo = Demo::deployed_as("e2e-last-replica", REPLICATION, HOSTS.len());
    let writer = Writer::start(&demo);
    writer.await_writes(20, Duration::from_secs(20));
    let (_, survivor) = demo.primary_and_sync();
    let written = writer.stop();
    HOSTS.into_iter().filter(|host| *host != survivor).for_each(|host| drop(demo.sh(host, NEW_MACHINE)));
    // One new machine has an empty data directory, without the initial data that the package creates.
    demo.sh(HOSTS.into_iter().find(|host| *host != survivor).unwrap(), "find /var/lib/mysql -mindepth 1 -delete");
    let result = demo.run(&["apply", "--yes", "--recover-with", &survivor]).expect(0);
    assert!(!format!("{result:?}").says(msg!("note-step-stuck")), "{result:?}");
    eventually("all is healthy", Duration::from_secs(60), || demo.status().code == 0);
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    for host in HOSTS {
        written.assert_on(&demo, host);
    }
}

/// A dead host is replaced by one with a different name and address. Also covers deleted etcd data.
#[test]
fn a_dead_host_is_replaced_by_another_one() {
    let mut demo = Demo::deployed_as("e2e-successor", EXAMPLE, 4);
    let writer = Writer::start(&demo);
    demo.sh("node2", "rm -rf /var/lib/etcd; systemctl restart etcd; sleep 1");
    demo.apply().expect(0);
    assert_eq!(demo.etcd_members("node2"), HOSTS);

    demo.lab.kill("node3").unwrap();
    let successor = format!("node4={}14", demo.prefix());
    // The successor has an unmanaged database, so no member is removed.
    demo.sh("node4", "systemctl start mariadb; mariadb -e 'CREATE DATABASE shop; CREATE TABLE shop.t (v INT)'");
    let refused = demo.run(&["node", "replace", "node3", &successor, "--yes", "--lost"]).expect(1).stderr;
    assert!(refused.contains("shop") && !refused.contains("etcd"), "{refused}");
    assert_eq!(demo.etcd_members("node1"), HOSTS);
    demo.sh("node4", "mariadb -e 'DROP DATABASE shop'; systemctl stop mariadb");
    let without_lost_flag = demo.run(&["node", "replace", "node3", &successor, "--yes"]);
    assert!(without_lost_flag.code != 0 && without_lost_flag.stderr.contains("--lost"), "{}", without_lost_flag.stderr);
    demo.run(&["node", "replace", "node3", &successor, "--yes", "--lost"]).expect(0);
    assert_eq!(demo.etcd_members("node4"), ["node1", "node2", "node4"]);
    assert_eq!(demo.galera_uuid_and_size("node4").1, "3");
    assert_eq!(demo.status().code, 0);
    writer.await_writes(20, Duration::from_secs(20));

    // The dead host boots again with its old disks.
    demo.lab.start("node3").unwrap();
    eventually("its agent is back", Duration::from_secs(60), || {
        demo.try_sh("node3", "systemctl is-active quorate-agent").1 == "active\n"
    });
    std::thread::sleep(Duration::from_secs(15));
    let all = ["node1", "node2", "node3", "node4"];
    for vip in [demo.platform_vip(), demo.database_vip()] {
        let holders = demo.holders(&all, &vip);
        assert!(holders.len() == 1 && holders != ["node3"], "{vip} is held by {holders:?}");
    }
    assert_eq!(demo.galera_uuid_and_size("node1").1, "3", "it is no member");
    let etcdctl = "cd /etc/quorate/etcd && ETCDCTL_API=3 etcdctl --cacert ca.crt --cert member.crt --key member.key";
    let query = format!("{etcdctl} --endpoints https://{}11:2379 get --prefix / 2>&1", demo.prefix());
    let (code, output) = demo.try_sh("node3", &query);
    assert!(code != 0, "its certificate is accepted: {output}");
    // `node clean` uninstalls the removed host, but refuses a member.
    let refused = demo.run(&["node", "clean", &successor, "--yes"]);
    assert!(refused.code != 0 && refused.stderr.contains("node remove node4"), "{}", refused.stderr);
    let started = Instant::now();
    demo.run(&["node", "clean", &format!("node3={}13", demo.prefix()), "--yes"]).expect(0);
    // Below MariaDB's TimeoutStopSec of 120 s, after which the command would succeed too.
    assert!(
        started.elapsed() < Duration::from_secs(100),
        "its database, which waits for the others, was asked to stop"
    );
    demo.sh(
        "node3",
        "! systemctl is-active etcd mariadb haproxy keepalived nginx quorate-agent && ! test -e /etc/quorate",
    );
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);
    written.assert_on(&demo, "node4");
}

/// An unrelated machine with a different host key responds at a lost host's address.
#[test]
fn an_unrelated_machine_at_a_lost_hosts_address_is_not_changed() {
    let demo = Demo::deployed_as("e2e-stranger", EXAMPLE, 4);
    let units = "etcd mariadb haproxy keepalived nginx quorate-agent quorate-galera-recover";
    demo.sh("node3", &format!("systemctl disable --quiet --now {units}; rm /etc/ssh/ssh_host_ed25519_key*"));
    demo.sh("node3", "ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key; systemctl restart ssh");
    let before = demo.sh("node3", "find /etc /opt /usr/local /var/lib -newer /etc/ssh/ssh_host_ed25519_key | sort");
    let successor = format!("node4={}14", demo.prefix());
    demo.run(&["node", "replace", "node3", &successor, "--yes", "--lost", "--keep-authorities"]).expect(0);
    assert_eq!(demo.etcd_members("node4"), ["node1", "node2", "node4"]);
    assert_eq!(demo.status().code, 0);
    let after = demo.sh("node3", "find /etc /opt /usr/local /var/lib -newer /etc/ssh/ssh_host_ed25519_key | sort");
    assert_eq!(after, before, "nothing was written there");
}

/// The host with the most active roles enters maintenance. The roles have moved when the command ends, and clients
/// hardly notice.
#[test]
fn a_host_in_maintenance_has_no_active_role() {
    let demo = Demo::deployed_as("e2e-maintenance", EXAMPLE, HOSTS.len());
    let active_role_count = |host: &str| {
        let hosts = demo.run(&["node", "list", "--json"]).expect(0).json();
        let entry = hosts.as_array().unwrap().iter().find(|h| h["host"] == host).cloned().unwrap();
        entry["leads"].as_array().map_or(0, Vec::len)
    };
    let writer = Writer::start(&demo);
    writer.await_writes(20, Duration::from_secs(20));
    let leader = HOSTS.into_iter().max_by_key(|host| active_role_count(host)).unwrap();
    assert!(active_role_count(leader) > 0);
    demo.run(&["maintenance", "enter", leader]).expect(0);
    assert_eq!(active_role_count(leader), 0);
    let listed = demo.run(&["node", "list"]).expect(0).stdout;
    let row = listed.lines().find(|line| line.starts_with(&format!("{leader}  "))).unwrap();
    assert!(row.says(msg!("state-maintenance")) && !listed.says(msg!("state-degraded")), "{listed}");
    let other = HOSTS.into_iter().find(|host| *host != leader).unwrap();
    let refused = demo.run(&["maintenance", "enter", other]);
    assert!(refused.code != 0 && refused.stderr.says(msg!("note-stop-loses")), "{}", refused.stderr);
    assert_ne!(demo.run(&["node", "ok-to-stop", other]).code, 0);
    demo.edit("galera: {}", "galera: { maxConnections: 300 }");
    let refused = demo.run(&["apply", "--yes"]).expect(1).stderr;
    assert!(refused.contains(&format!("quorate maintenance exit {leader}")), "{refused}");
    demo.edit("galera: { maxConnections: 300 }", "galera: {}");

    writer.await_writes(20, Duration::from_secs(20));
    demo.sh(leader, "systemctl stop quorate-agent mariadb etcd keepalived haproxy nginx");
    writer.await_writes(20, Duration::from_secs(20));
    demo.sh(leader, "systemctl start etcd mariadb quorate-agent haproxy nginx keepalived");
    demo.run(&["maintenance", "exit", leader]).expect(0);
    let expected_note = demo.status().stdout;
    assert!(!expected_note.says(crate::deploy::firewall::firewall_finding()), "{expected_note}");
    eventually("all is healthy", Duration::from_secs(60), || demo.status().code == 0);
    assert_eq!(active_role_count(leader), 0, "nothing moves back");
    let written = writer.stop();
    // Below the writer's 5 s read timeout, which proves that no connection was left hanging.
    assert!(written.longest_gap < Duration::from_secs(4), "{:?}", written.longest_gap);
    for host in HOSTS {
        written.assert_on(&demo, host);
    }

    let ssh = |verb: &str, hosts: &[&str]| {
        hosts.iter().for_each(|host| drop(demo.sh(host, &format!("systemctl {verb} ssh"))))
    };
    for (unreachable, code, expected_note) in
        [(&HOSTS[..], 1, msg!("note-maintenance-nobody")), (&[leader], 3, msg!("note-maintenance-unseen"))]
    {
        ssh("stop", unreachable);
        let refused = demo.run(&["node", "drain", leader]).expect(code).stderr;
        assert!(refused.says(expected_note), "{refused}");
        ssh("start", unreachable);
    }
}

/// The address of the virtual IP's holder moves to a bridge, as in a Cloudpods installation (CP-3). Then a host gets
/// another role.
#[test]
fn an_interface_or_role_change_affects_only_its_host() {
    for example in cases([EXAMPLE, REPLICATION], 1) {
        let demo = Demo::deployed_as("e2e-interface", example, HOSTS.len());
        let writer = Writer::start(&demo);
        let host = demo.holders(&HOSTS, &demo.database_vip())[0];
        let (address, router) = (demo.lab.host(host).unwrap().address, demo.lab.operator());
        // With a new MAC address, the bridge would be unreachable until the neighbours' ARP entries expire. The sleep
        // lets the virtual IP return to the old interface first.
        demo.sh(
            host,
            &format!(
                "ip link add br0 address $(cat /sys/class/net/host0/address) up type bridge && \
                 ip address flush dev host0 && sleep 0.3 && ip link set host0 master br0 && \
                 ip address add {address}/24 dev br0 && ip route replace default via {router}"
            ),
        );
        eventually("keepalived follows to the bridge", Duration::from_secs(30), || {
            demo.sh(host, "cat /etc/keepalived/keepalived.conf").contains("interface br0")
        });
        demo.wait_for_recovery("all is healthy before an apply");
        let assert_only_changes = |host: &str| {
            let result = demo.run(&["apply", "--yes", "--json"]).expect(0).json();
            let steps = result["outcomes"].as_object().unwrap();
            assert!(steps.keys().all(|step| step.contains(&format!("/{host}/"))), "{result}");
        };
        assert_only_changes(host);
        assert!(demo.sh(host, "cat /etc/keepalived/keepalived.conf").contains("interface br0"));
        demo.wait_for_recovery("all is healthy");
        writer.await_writes(20, Duration::from_secs(20));
        writer.stop().assert_on(&demo, host);

        let roles = |extra: &str| format!("{}13, roles: [{extra}", demo.prefix());
        demo.edit(&roles(""), &roles("build, "));
        assert_only_changes("node3");
    }
}

/// A host without steps needs as many round trips as in a run without changes, and still receives the new file.
#[test]
fn apply_needs_three_round_trips_to_an_unchanged_host() {
    let demo = Demo::deployed_as("e2e-untouched", EXAMPLE, 6);
    // The first five hosts monitor the candidates for the virtual IPs.
    let new = format!("node4={0}14,node5={0}15,node6={0}16", demo.prefix());
    demo.run(&["node", "add", &new, "--roles", "compute"]).expect(0);
    demo.apply().expect(0);
    let roles = format!("{}14, roles: [", demo.prefix());
    demo.edit(&roles, &format!("{roles}gateway, "));
    let result = demo.run(&["apply", "--yes", "--json"]).expect(0).json();
    let steps = result["outcomes"].as_object().unwrap();
    assert!(!steps.is_empty() && !steps.keys().any(|step| step.contains("/node6/")), "{result}");
    assert_eq!(demo.run(&["status", "--json"]).json()["owed"], serde_json::Value::Null);
    let count = |key: &str| result[key]["node6"].as_u64().unwrap();
    assert_eq!(count("roundTrips") - count("settlingRetries"), 3, "{result}");
}
