//! Stale or damaged copies of etcd and the database do not serve and do not overwrite good data.

pub mod stale_bricks;

use std::time::Duration;

use mysql::prelude::Queryable;
use serde_json::{Value, json};

use crate::messages::{Says, msg};
use crate::support::writer::{self, Writer};
use crate::support::{Demo, ETCDCTL, HOSTS, eventually};

const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(150);
const ETCD_DATA: &str = "/var/lib/etcd/quorate/member";

#[track_caller]
fn sql(demo: &Demo, host: &str, statement: &str) -> String {
    demo.sh(host, &format!("mariadb --default-character-set=utf8mb4 -NBe \"{statement}\" platform"))
}

#[track_caller]
fn wait_for_note(demo: &Demo, code: &str) -> String {
    let mut status = String::new();
    eventually(code, LIMIT, || {
        status = demo.status().stdout;
        status.contains(&format!("\"{code}\""))
    });
    status
}

#[track_caller]
fn wait_for_gauge(demo: &Demo, host: &str, name: &str) {
    let scrape = "import urllib.request as r; print(r.urlopen('http://127.0.0.1:9346/metrics').read().decode())";
    eventually(name, LIMIT, || demo.try_sh(host, &format!("python3 -c \"{scrape}\" | grep '^{name}.* 1$'")).0 == 0);
}

#[track_caller]
fn wait_for_rows(demo: &Demo, hosts: &[&str], query: &str, rows: &str) {
    for host in hosts {
        eventually(query, LIMIT, || demo.try_sh(host, &format!("mariadb -NBe \"{query}\" platform")).1 == rows);
    }
}

#[test]
fn damaged_etcd_members_are_stopped_and_replaced() {
    let demo = Demo::with("e2e-etcd-damage", REPLICATION.split("    - { name: database").next().unwrap(), HOSTS.len());
    demo.edit(", database]", "]");
    demo.apply().expect(0);
    let assert_replaced = |host: &str, reason: &str, value: &str| {
        wait_for_note(&demo, "etcd-damaged");
        demo.sh(host, &format!("grep '{reason}' {ETCD_DATA}/quorate-damaged"));
        eventually("the member is stopped", LIMIT, || demo.try_sh(host, "pidof etcd").0 != 0);
        demo.sh(host, "systemctl start etcd; ! pidof etcd");
        eventually("the others keep their quorum", LIMIT, || demo.status().code == 3);
        demo.apply().expect(0);
        assert_eq!(demo.etcdctl(host, "get key --print-value-only").trim(), value);
    };
    // Corrupts the file in place, like a failing disk, because a running member has it mapped.
    let corrupt = format!(
        "grep -obUa intact-value {ETCD_DATA}/snap/db | cut -d: -f1 | while read at; do \
         printf broken | dd of={ETCD_DATA}/snap/db bs=1 seek=$at conv=notrunc; done"
    );
    demo.etcdctl("node1", "put key intact-value");
    eventually("the value is on disk", LIMIT, || {
        demo.try_sh("node2", &format!("grep intact-value {ETCD_DATA}/snap/db")).0 == 0
    });

    // Restarting the monitor only avoids waiting for its next check.
    demo.sh("node2", &format!("{corrupt}; systemctl try-restart quorate-etcd-integrity"));
    assert_replaced("node2", "HashKV", "intact-value");

    // An upgrade points the link to another binary and leaves etcd running.
    let link = wire::PROGRAM;
    let installed = demo.sh("node1", &format!("readlink {link}")).trim().to_owned();
    let upgraded = format!("{installed}-next");
    demo.sh("node1", &format!("cp {installed} {upgraded}"));
    let install = |binary: &str| demo.sh("node1", &format!("ln -s {binary} {link}.new && mv -T {link}.new {link}"));
    install(&upgraded);
    let runs_upgraded =
        format!("test /proc/$(systemctl show -p MainPID --value quorate-etcd-integrity)/exe -ef {upgraded}");
    eventually("the monitor runs the linked binary", LIMIT, || demo.try_sh("node1", &runs_upgraded).0 == 0);
    install(&installed);
    demo.sh("node1", &format!("rm {upgraded}"));

    // etcd's initial check knows its peers only from a Raft snapshot.
    demo.sh("node3", "systemctl set-environment ETCD_SNAPSHOT_COUNT=5 && systemctl restart etcd");
    eventually("there is a Raft snapshot", LIMIT, || {
        demo.try_sh("node3", &format!("ls {ETCD_DATA}/snap/*.snap")).0 == 0
    });
    demo.sh("node3", "systemctl unset-environment ETCD_SNAPSHOT_COUNT");
    demo.sh("node3", &format!("systemctl stop etcd; {corrupt}; systemctl start --no-block etcd"));
    assert_replaced("node3", "inconsistency", "intact-value");

    demo.sh("node1", &format!("systemctl stop etcd && cp -a {ETCD_DATA} /var/snapshot && systemctl start etcd"));
    demo.etcdctl("node1", "put key newer");
    demo.sh("node1", &format!("systemctl stop etcd && rm -r {ETCD_DATA} && mv /var/snapshot {ETCD_DATA}"));
    demo.sh("node1", "systemctl start --no-block etcd");
    assert_replaced("node1", "raft log", "newer");

    // In a large database the followers compare first, and the leader only decides between them.
    let fill = format!("for i in $(seq 70); do yes | head -c 1000000 | {ETCDCTL} put filler$i || exit 1; done");
    demo.sh("node1", &fill);
    demo.etcdctl("node1", "put other intact-value");
    let is_follower = |host: &&str| demo.etcdctl(host, "endpoint status").split(", ").nth(4) == Some("false");
    let follower = HOSTS.into_iter().find(is_follower).unwrap();
    // The history already contains that value, so a unique one shows when the file is current.
    demo.etcdctl("node1", "put last last-value");
    eventually("the value is on disk", LIMIT, || {
        demo.try_sh(follower, &format!("grep last-value {ETCD_DATA}/snap/db")).0 == 0
    });
    demo.sh(follower, &format!("{corrupt}; systemctl try-restart quorate-etcd-integrity"));
    assert_replaced(follower, "HashKV", "newer");

    raise_alarm(&demo, "CORRUPT");
    for host in HOSTS {
        demo.sh(host, &format!("systemctl stop etcd && echo test > {ETCD_DATA}/quorate-damaged"));
    }
    demo.run(&["apply", "--yes", "--recover-with", "node1"]).expect(0);
    assert_eq!(demo.etcdctl("node3", "get key --print-value-only").trim(), "newer");
}

#[test]
fn diverged_replicas_are_excluded_until_they_are_repaired() {
    let demo = Demo::deployed_as("e2e-diverged", REPLICATION, HOSTS.len());
    let (primary, replica, third) = demo.roles();
    sql(
        &demo,
        &primary,
        "CREATE TABLE t (name VARCHAR(20), id INT, v INT, p POINT, u UUID, PRIMARY KEY (name, id)); \
         INSERT INTO t SELECT CONCAT('店'',', seq % 2), seq, 0, POINT(1, seq), UUID() FROM seq_1_to_5000; \
         CREATE TABLE uuids (u UUID, b BINARY(2), d DATE, PRIMARY KEY (u, b, d)) SELECT u, 0xff27 b, CURDATE() d FROM t; \
         CREATE TABLE keyless (v INT) SELECT 1 v; CREATE TABLE dropped (v INT)",
    );
    let verify = || demo.run(&["db", "verify", "--json"]);
    let writer = Writer::start(&demo);
    for _ in 0..3 {
        let busy = verify();
        assert_ne!(busy.code, 3, "concurrent writes are no divergence: {}", busy.stdout);
    }
    writer.stop();
    assert_eq!(verify().expect(0).json()["replicas"][&replica]["identical"], 5);

    let changes = "UPDATE t SET v = NULL WHERE id = 4999; INSERT INTO keyless VALUES (1), (1); DROP TABLE dropped";
    sql(&demo, &replica, &format!("SET sql_log_bin = 0; {changes}"));
    let found = verify().expect(3).json();
    assert_eq!(found["replicas"][&replica]["different"], json!(["platform.dropped", "platform.keyless", "platform.t"]));
    assert_eq!(found["replicas"][&third]["different"], json!([]));
    wait_for_note(&demo, "replication-rows-differ");
    wait_for_gauge(&demo, &replica, "quorate_replication_diverged");
    eventually("the intact replica is synchronous", LIMIT, || demo.db_status()["record"]["sync"] == json!([third]));
    let refused = demo.run(&["db", "switchover", "--to", &replica]).expect(1);
    assert!(refused.stderr.contains("platform.keyless"), "{}", refused.stderr);
    let accepts_clients =
        |host| writer::connect(&demo.lab.host(host).unwrap().address.to_string(), &demo.password("platform")).is_ok();
    assert!(accepts_clients(&third) && !accepts_clients(&replica));
    demo.run(&["db", "reinit", &replica, "--yes"]).expect(0);

    // In a domain of its own, an errant transaction never conflicts with the primary's.
    sql(&demo, &third, "SET gtid_domain_id = 9; INSERT INTO keyless VALUES (2)");
    wait_for_rows(&demo, &HOSTS, "SELECT v FROM keyless", "1\n");
    demo.wait_for_recovery("both replicas are rebuilt");
    verify().expect(0);
}

#[test]
fn etcd_alarms_and_a_rolled_back_primary_are_reported() {
    let demo = Demo::deployed_as("e2e-rolled-back", REPLICATION, HOSTS.len());
    for (alarm, code) in [("NOSPACE", "etcd-full"), ("CORRUPT", "etcd-corrupt")] {
        let primary = demo.primary();
        raise_alarm(&demo, alarm);
        wait_for_note(&demo, code);
        let plan = demo.run(&["plan", "--json"]).json();
        assert!(plan["remarks"].to_string().contains(code), "{plan:#}");
        let metric = format!("\nquorate_{}{{", code.replace('-', "_"));
        eventually("the agent exports the alarm", LIMIT, || crate::external::metrics(&demo).contains(&metric));
        let mut status = Value::Null;
        eventually("the database is degraded", LIMIT, || {
            status = demo.db_status();
            status["state"] == "degraded" && status["margin"] == 0
        });
        assert_eq!(status["hosts"][primary]["ifLost"]["code"], "db-fate-no-failover");
        demo.assert_both_vips_respond();
        demo.run(&["node", "ok-to-stop", primary]).expect(1);
        if alarm == "NOSPACE" {
            let before = demo.sh("node3", "echo ETCD_MAX_WALS=6 >> /etc/quorate/etcd/etcd.env; pidof etcd");
            let applied = demo.run(&["apply", "--yes", "--json", "--only", "etcd"]).stdout;
            assert!(!applied.contains("step-timeout"), "{applied}");
            assert_ne!(demo.sh("node3", "pidof etcd"), before, "{applied}");
        }
        demo.etcdctl("node1", "alarm disarm");
        demo.wait_for_recovery("etcd accepts writes");
    }

    // Stops the agents first, so that no failover happens, as in a power failure.
    let restart_all = |host: &str, script: &str| {
        let primary_last = || HOSTS.into_iter().filter(|other| *other != host).chain([host]);
        primary_last().for_each(|h| drop(demo.sh(h, "systemctl stop quorate-agent")));
        primary_last().for_each(|h| drop(demo.sh(h, "systemctl kill -s KILL mariadb; systemctl stop mariadb")));
        demo.sh(host, script);
        primary_last().for_each(|h| drop(demo.sh(h, "systemctl start quorate-agent")));
    };
    let primary = demo.primary();
    restart_all(primary, "cp -a /var/lib/mysql /var/snapshot");
    demo.wait_for_recovery("an intact primary resumes");
    sql(&demo, primary, "CREATE TABLE t (v INT) SELECT 7 v");
    wait_for_rows(&demo, &HOSTS, "SELECT v FROM t", "7\n");
    restart_all(primary, "find /var/lib/mysql -mindepth 1 -delete && cp -a /var/snapshot/. /var/lib/mysql");
    wait_for_note(&demo, "replication-rolled-back");
    assert!(demo.holders(&HOSTS, &demo.database_vip()).is_empty());
    demo.run(&["db", "failover", "--force", "--yes"]).expect(0);
    wait_for_rows(&demo, &HOSTS, "SELECT v FROM t", "7\n");
    demo.wait_for_recovery("the former primary replicates");
}

pub fn raise_alarm(demo: &Demo, alarm: &str) {
    let script = format!(
        r#"import json, ssl, urllib.request as web
tls = ssl.create_default_context(cafile="/etc/quorate/etcd/ca.crt")
tls.load_cert_chain("/etc/quorate/etcd/member.crt", "/etc/quorate/etcd/member.key")
body = json.dumps(dict(action="ACTIVATE", memberID="1", alarm="{alarm}")).encode()
web.urlopen("https://127.0.0.1:2379/v3/maintenance/alarm", body, context=tls)"#
    );
    demo.sh("node1", &format!("python3 -c '{script}'"));
}

/// A service that exits unless its first database connection succeeds.
const SERVICE: &str = r#"  services:
    - name: client
      hosts: [node1]
      run:
        command: [/bin/sh, -c, "mariadb --defaults-file=/etc/client.cnf -e 'DO 1' && exec sleep infinity"]
        files:
          /etc/client.cnf: |
            [client]
            host = {{ database.host }}
            user = {{ database.platform.user }}
            password = {{ database.platform.password }}
"#;

#[test]
fn galera_deploys_on_empty_disks_and_is_destroyed_while_a_member_joins() {
    let demo = Demo::fresh("e2e-empty-disks");
    demo.append(SERVICE);
    for host in ["node2", "node3"] {
        demo.sh(host, "mkdir -p /var/lib/mysql && find /var/lib/mysql -mindepth 1 -delete");
    }
    demo.apply().expect(0);
    demo.assert_single_etcd_and_galera();
    assert_eq!(demo.sh("node1", "systemctl show -p NRestarts --value quorate-service-client"), "0\n");

    // With its transfer port blocked, the member stays in the middle of an incremental state transfer.
    let block = "add table inet trial; add chain inet trial in { type filter hook input priority 0; }; \
                 add rule inet trial in tcp dport 4568 drop";
    demo.sh("node3", &format!("systemctl stop mariadb && nft '{block}'"));
    sql(&demo, "node1", "CREATE TABLE missed (id SERIAL)");
    demo.sh("node3", "systemctl start --no-block mariadb");
    eventually("the member is joining", LIMIT, || demo.try_sh("node3", "ss -Hltn sport = :4568 | grep .").0 == 0);
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    for host in HOSTS {
        demo.sh(host, "! pidof mariadbd && ! journalctl -u mariadb | grep \"stop-sigterm' timed out\"");
    }
}

#[test]
fn galera_survives_inconsistent_lagging_and_rolled_back_members() {
    let demo = Demo::deployed("e2e-galera-stale");
    let writer = &demo.galera_writer();
    let victim = HOSTS.into_iter().rfind(|host| host != writer).unwrap();
    let others: Vec<_> = HOSTS.into_iter().filter(|host| *host != victim).collect();
    sql(&demo, victim, "CREATE TABLE t (id INT PRIMARY KEY); CREATE TABLE queue (id SERIAL)");
    flow_control_keeps_the_writer(&demo, writer, victim);

    sql(&demo, victim, "SET wsrep_on = OFF; INSERT INTO t VALUES (1), (9)");
    sql(&demo, writer, "INSERT INTO t VALUES (1)");
    let status = wait_for_note(&demo, "galera-inconsistent");
    assert!(!status.contains("\"galera-not-primary\""), "{status}");
    wait_for_gauge(&demo, victim, "quorate_galera_inconsistent");
    wait_for_rows(&demo, &HOSTS, "SELECT id FROM t", "1\n");
    demo.wait_for_recovery("the member has a new copy");

    // A snapshot of the last running member has `safe_to_bootstrap: 1` and a saved view with only that member.
    let systemctl = |hosts: &[&str], verb: &str| {
        hosts.iter().for_each(|host| drop(demo.sh(host, &format!("systemctl {verb} mariadb"))))
    };
    systemctl(&others, "stop");
    eventually("it is the last member", LIMIT, || {
        demo.try_sh(victim, "grep 'bootstrap: 1' /var/lib/mysql/grastate.dat").0 == 0
    });
    demo.sh(victim, "p=$(pidof mariadbd); kill -STOP $p; cp -a /var/lib/mysql /var/snapshot; kill -CONT $p");
    systemctl(&others, "start");
    wait_for_rows(&demo, &HOSTS, "SELECT id FROM t", "1\n");
    sql(&demo, writer, "INSERT INTO t VALUES (2)");
    systemctl(&[victim], "stop");
    systemctl(&others, "stop");
    demo.sh(victim, "find /var/lib/mysql -mindepth 1 -delete && cp -a /var/snapshot/. /var/lib/mysql");
    systemctl(&[victim], "start --no-block");
    wait_for_note(&demo, "galera-recovery-latest-stopped");
    demo.apply().expect(0);
    wait_for_rows(&demo, &HOSTS, "SELECT id FROM t", "1\n2\n");
}

/// RA16-24: a transaction violates a foreign key on two of three members, which outvote the writer and keep quorum.
#[test]
fn a_foreign_key_conflict_on_two_galera_members_evicts_only_the_writer() {
    let filesystems = vec!["/var/lib/mysql=2048M".parse().unwrap()];
    let hosts = lab::Options { filesystems, ..crate::support::options("e2e-galera-foreign-key", HOSTS.len()) };
    let demo = Demo::with_options(include_str!("../../../../../examples/three-node.yaml"), hosts);
    demo.apply().expect(0);
    let writer = &demo.galera_writer();
    let others: Vec<_> = HOSTS.into_iter().filter(|host| host != writer).collect();
    sql(
        &demo,
        writer,
        "CREATE TABLE parent (id INT PRIMARY KEY); INSERT INTO parent VALUES (1), (2); \
         CREATE TABLE child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES parent (id))",
    );
    wait_for_rows(&demo, &HOSTS, "SELECT id FROM parent", "1\n2\n");
    others.iter().for_each(|host| drop(sql(&demo, host, "SET wsrep_on = OFF; DELETE FROM parent WHERE id = 1")));

    demo.sh(writer, "cd /var/lib/mysql && fallocate -l $(($(df -m --output=avail . | tail -n 1) - 250))M .filler");
    sql(&demo, writer, "INSERT INTO child VALUES (1)");
    wait_for_note(&demo, "galera-inconsistent");

    // Without space for its replaced data, neither Quorate nor an operator restarts the former writer.
    wait_for_note(&demo, "galera-only-copy");
    assert_ne!(demo.try_sh(writer, "systemctl restart mariadb").0, 0);
    demo.sh(writer, "journalctl --sync; journalctl -u mariadb | grep 'cannot preserve' && rm /var/lib/mysql/.filler");

    sql(&demo, others[0], "INSERT INTO child VALUES (2)");
    wait_for_rows(&demo, &HOSTS, "SELECT id FROM parent UNION ALL SELECT id FROM child", "2\n2\n");
    demo.wait_for_recovery("the former writer has a new copy");

    // The acknowledged row survives in the replaced data, which is read as the manual describes.
    let copy = "cp -a /var/lib/mysql/.quorate-old.sst/[0-9]* /var/tmp/old";
    eventually("the replaced data is kept", LIMIT, || demo.try_sh(writer, copy).0 == 0);
    let server =
        "mariadbd --no-defaults --user=mysql --datadir=/var/tmp/old --socket=/var/tmp/old/socket --skip-networking";
    demo.sh(writer, &format!("systemd-run --quiet {server}"));
    eventually("it has the row", LIMIT, || {
        demo.try_sh(writer, "mariadb -S /var/tmp/old/socket -NBe 'SELECT id FROM platform.child'").1 == "1\n"
    });
}

#[test]
fn galera_members_with_different_rows_are_outvoted() {
    let demo = Demo::fresh("e2e-galera-diverged");
    demo.add_backups("    schemas:", "    backup: { to: { directory: { host: node1, path: /mnt } } }\n    schemas:");
    demo.apply().expect(0);
    let move_writer_from = |hosts: &str| {
        demo.run(&["node", "drain", hosts]).expect(0);
        demo.run(&["node", "undrain", hosts]).expect(0);
        demo.wait_for_recovery("no host is drained");
    };
    // Makes the backup host the writer.
    move_writer_from("node2,node3");
    let writer = &demo.galera_writer();
    // Unless it is outvoted, `diverged` is the first to claim the writer role.
    let others: Vec<_> = HOSTS.into_iter().filter(|host| host != writer).collect();
    let (diverged, intact) = (others[0], others[1]);
    sql(
        &demo,
        writer,
        "CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO t SELECT seq, 0 FROM seq_1_to_5000; \
         CREATE TABLE hot (id INT PRIMARY KEY, v INT); INSERT INTO hot VALUES (1, 0); \
         CREATE TABLE dropped (id INT PRIMARY KEY); \
         CREATE TABLE unreplicated (v INT) ENGINE=MyISAM; INSERT INTO unreplicated VALUES (1)",
    );
    let verify = || demo.run(&["db", "verify", "--json"]);
    let unreplicated = |host: &str, statements: &str| {
        sql(&demo, host, &format!("SET wsrep_sync_wait = 1; SELECT 1; SET wsrep_on = OFF; {statements}"))
    };

    // Writes that bypass the writer abort the lock, and a value that alternates defeats repeated reads.
    let client = Writer::start(&demo);
    let toggle = "while echo 'UPDATE hot SET v = 1 - v;'; do sleep 0.01; done | mariadb --force platform";
    demo.sh(intact, &format!("systemd-run --quiet --unit toggle sh -c \"{toggle}\""));
    for _ in 0..3 {
        let busy = verify();
        assert_ne!(busy.code, 3, "concurrent writes are no divergence: {}", busy.stdout);
    }
    demo.sh(intact, "systemctl stop toggle");
    client.stop();
    assert_eq!(verify().expect(0).json()["members"][diverged]["identical"], 4);
    wait_for_note(&demo, "preflight-tables-not-copied");
    wait_for_gauge(&demo, diverged, "quorate_galera_unsafe");
    sql(&demo, writer, "DROP TABLE unreplicated");

    let login = |certificate: &str| {
        let address = demo.lab.host(diverged).unwrap().address;
        let tls =
            format!("--ssl-ca /etc/quorate/mariadb/ca.crt --ssl-cert {certificate}.crt --ssl-key {certificate}.key");
        demo.try_sh(diverged, &format!("mariadb -h {address} -u quorate_checksum {tls} -e 'DO 1'")).0 == 0
    };
    assert!(login("/etc/quorate/mariadb/server") && !login("/etc/quorate/agent/agent"));

    // With three versions of a row, there is no majority.
    unreplicated(diverged, "UPDATE t SET v = 1 WHERE id = 4999");
    unreplicated(writer, "UPDATE t SET v = 2 WHERE id = 4999");
    let found = verify().expect(3).json();
    for host in HOSTS {
        assert_eq!(found["members"][host]["disputed"], json!(["platform.t"]), "{found}");
    }
    wait_for_note(&demo, "galera-rows-disputed");
    eventually("the database is degraded, not down", LIMIT, || demo.status().code == 3);

    // Two appliers do not outvote the writer. Rewriting the column there repairs them.
    unreplicated(diverged, "UPDATE t SET v = 0 WHERE id = 4999");
    let found = verify().expect(3).json();
    for host in HOSTS {
        assert_eq!(found["members"][host]["disputed"], json!(["platform.t"]), "{found}");
    }
    assert_eq!(found["members"][writer]["columns"], json!({ "platform.t": ["v"] }), "{found}");
    assert!(demo.run(&["db", "backup"]).expect(0).stdout.says(msg!("backup-diverged")));
    // A disputed chunk does not hide a later one.
    unreplicated(writer, "UPDATE t SET v = 2 WHERE id = 2");
    unreplicated(diverged, "UPDATE t SET v = 3 WHERE id = 3000");
    assert_eq!(verify().expect(3).json()["members"][diverged]["different"], json!(["platform.t"]));
    sql(&demo, writer, "BEGIN; UPDATE t SET v = v + 1; UPDATE t SET v = v - 1; COMMIT");
    verify().expect(0);
    demo.wait_for_recovery("the appliers have the writer's rows");
    assert_eq!(&demo.galera_writer(), writer);

    // An outvoted member is the writer only while no intact member can write.
    move_writer_from(writer);
    unreplicated(writer, "DELETE FROM t WHERE id = 1");
    let found = verify().expect(3).json();
    assert_eq!(found["members"][writer]["different"], json!(["platform.t"]), "{found}");
    assert_eq!(found["members"][diverged]["identical"], 4, "{found}");
    let set_read_only =
        |value: &str| others.iter().for_each(|host| drop(sql(&demo, host, &format!("SET GLOBAL read_only = {value}"))));
    let first_id = || {
        let mut session = writer::connect(&demo.database_vip(), &demo.password("platform")).ok()?;
        session.query_first::<u32, _>("SELECT MIN(id) FROM t").ok()?
    };
    set_read_only("ON");
    eventually("clients read the outvoted member's rows", LIMIT, || first_id() == Some(2));
    let backup = demo.run(&["db", "backup"]).expect(0).stdout;
    assert!(backup.says(msg!("backup-diverged")), "{backup}");
    set_read_only("OFF");
    eventually("clients read the majority's rows", LIMIT, || first_id() == Some(1));
    unreplicated(writer, "INSERT INTO t VALUES (1, 0)");
    verify().expect(0);
    demo.wait_for_recovery("corrected rows need no copy");
    move_writer_from("node2,node3");

    unreplicated(diverged, "DELETE FROM t WHERE id = 1; DROP TABLE dropped; CREATE TABLE extra (id INT PRIMARY KEY)");
    let found = verify().expect(3).json();
    assert_eq!(found["members"][diverged]["different"], json!(["platform.dropped", "platform.extra", "platform.t"]));
    assert_eq!(found["members"][intact]["different"], json!([]));
    wait_for_note(&demo, "galera-rows-differ");
    wait_for_gauge(&demo, diverged, "quorate_galera_diverged");

    // With both intact members drained, one of them must stay the writer.
    let writer = demo.galera_writer();
    let spare = HOSTS.into_iter().find(|host| ![diverged, writer.as_str()].contains(host)).unwrap();
    demo.run(&["node", "drain", spare]).expect(0);
    let error = demo.run(&["node", "drain", &writer]).expect(1).stderr;
    assert!(error.says(msg!("note-maintenance-still-leads")), "{error}");
    assert_ne!(demo.galera_writer(), diverged);
    demo.run(&["node", "undrain", &format!("{spare},{writer}")]).expect(0);
    eventually("no host is drained", LIMIT, || !demo.status().stdout.contains("maintenance-yields"));

    let writer = &demo.galera_writer();
    demo.sh(writer, "systemctl stop mariadb");
    let elected = || sql(&demo, diverged, "SELECT host FROM quorate.writer").trim().to_owned();
    eventually("another member is the writer", LIMIT, || ![writer.as_str(), ""].contains(&elected().as_str()));
    assert_ne!(elected(), diverged);
    // The intact member now disputes the tables too, and must still be the donor.
    verify();
    wait_for_gauge(&demo, intact, "quorate_galera_diverged");
    demo.sh(writer, "rm /var/lib/mysql/grastate.dat && systemctl start mariadb");
    wait_for_rows(&demo, &[writer], "SELECT @@wsrep_sst_donor, MIN(id) FROM t", &format!("{intact},\t1\n"));
    wait_for_rows(
        &demo,
        &[writer],
        "SHOW STATUS LIKE 'wsrep_local_state_comment'",
        "wsrep_local_state_comment\tSynced\n",
    );

    demo.sh(diverged, "systemctl stop mariadb && rm /var/lib/mysql/grastate.dat && systemctl start mariadb");
    wait_for_rows(&demo, &[diverged], "SELECT MIN(id) FROM t", "1\n");
    eventually("all members agree", LIMIT, || verify().code == 0);
    demo.wait_for_recovery("the member has a new copy");

    assert_eq!(demo.galera_writer(), intact);
}

/// The lagging member does not renew the writer's lease, like a member that is catching up after a disk stall.
fn flow_control_keeps_the_writer(demo: &Demo, writer: &str, lagging: &str) {
    let password = demo.password("platform");
    let start =
        |host, script: &str| demo.sh(host, &format!("systemd-run --quiet sh -c \"{script} | mariadb platform\""));
    wait_for_rows(demo, &[writer], "SELECT COUNT(*) FROM queue", "0\n");
    demo.sh(lagging, "systemctl stop quorate-galera-recover quorate-agent");
    start(lagging, "echo 'LOCK TABLES queue READ; DO SLEEP(600)'");
    let session = || sql(demo, lagging, "SELECT ID FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'");
    eventually("the table is locked", LIMIT, || !session().is_empty());
    start(writer, "yes 'INSERT INTO queue VALUES ();' | head -n 100");
    let paused = || sql(demo, writer, "SHOW STATUS LIKE 'wsrep_flow_control_active'").contains("true");
    eventually("flow control pauses the cluster", LIMIT, paused);
    // Longer than the writer's lease and HAProxy's checks together.
    std::thread::sleep(Duration::from_secs(6));
    eventually("clients can connect", LIMIT, || writer::connect(&demo.database_vip(), &password).is_ok());
    assert!(paused());
    sql(demo, lagging, &format!("KILL {}", session()));
    demo.sh(lagging, "systemctl start quorate-galera-recover quorate-agent");
}
