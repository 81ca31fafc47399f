//! `db status` and `db search` during an incident: which Galera member to recover from, how far a member has caught up,
//! and when a table was dropped.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(90);

#[test]
fn db_status_shows_a_catch_up_and_recommends_the_member_to_recover_from() {
    let mut demo = Demo::deployed("e2e-db-status");
    let healthy = demo.run(&["db", "status", "--json"]).expect(0).json();
    assert!(healthy["recovery"].is_null() && HOSTS.contains(&healthy["writer"].as_str().unwrap()), "{healthy}");
    for host in HOSTS {
        let member = &healthy["hosts"][host];
        assert!(member["state"] == "synced" && member["uuid"] == demo.galera_uuid_and_size(host).0, "{healthy}");
    }

    // Each member executes this statement itself, and only node3 takes long.
    demo.lab.kill("node3").unwrap();
    eventually("the others continue", LIMIT, || demo.galera_uuid_and_size("node1").1 == "2");
    let slow =
        "CREATE EVENT slow ON SCHEDULE AT NOW() + INTERVAL 1 + SLEEP(IF(@@hostname = 'node3', 20, 0)) DAY DO DO 0";
    demo.sh("node1", &format!("mariadb platform -e \"{slow}; CREATE TABLE ahead (v INT PRIMARY KEY)\""));
    demo.lab.start("node3").unwrap();
    eventually("status counts the missed writes", LIMIT, || {
        let status = demo.status().json();
        let mut remarks = status["remarks"].as_array().into_iter().flatten();
        remarks.any(|note| note["code"] == "progress-ist" && note["args"]["amount.left"].as_str() > Some("0"))
    });
    eventually("node3 has caught up", LIMIT, || demo.status().code == 0);

    // node1 stops first. node2 crashes with one more row, and node3 is lost. etcd is down too.
    for host in HOSTS {
        demo.sh(host, "systemctl stop quorate-galera-recover etcd");
    }
    demo.sh("node1", "systemctl stop mariadb");
    demo.sh("node2", "mariadb platform -e 'INSERT INTO ahead VALUES (1)'");
    demo.lab.kill("node3").unwrap();
    let crash = "systemctl kill -s STOP mariadb; systemctl stop --no-block mariadb; systemctl kill -s KILL mariadb";
    demo.try_sh("node2", &format!("{crash}; systemctl stop mariadb"));
    let down = demo.run(&["db", "status", "--json"]).expect(4).json();
    let seqno = |host: &str| down["hosts"][host]["seqno"].as_i64().unwrap_or_else(|| panic!("{down}"));
    assert!(down["hosts"]["node1"]["state"] == "stopped" && down["hosts"]["node3"]["state"] == "unreachable", "{down}");
    assert!(seqno("node2") > seqno("node1") && down["recovery"]["recoverWith"] == "node2", "{down}");

    // After a power failure, a member waits for its peers with its data files open, but its position is still reported.
    demo.sh("node2", "systemctl start --no-block mariadb");
    eventually("node2 waits for its peers", LIMIT, || demo.try_sh("node2", "ss -Hltn | grep -q ':4567 '").0 == 0);
    let waiting = demo.run(&["db", "status"]).expect(4).stdout;
    assert!(waiting.says(msg!("note-galera-advice-recover-with", host = "node2")), "{waiting}");
    assert!(waiting.says(msg!("note-galera-risk-unreachable", hosts = "node3")), "{waiting}");

    for host in ["node1", "node2"] {
        demo.sh(host, "systemctl start --no-block etcd");
    }
    let has_quorum = format!("{} get any", crate::support::ETCDCTL);
    eventually("etcd has its quorum", LIMIT, || demo.try_sh("node1", &has_quorum).0 == 0);
    let recovered = demo.run(&["apply", "--yes", "--recover-with", "node2"]);
    assert!(recovered.stdout.says(msg!("note-plan-galera-recovers", host = "node2")), "{recovered:?}");
    assert_eq!(demo.sh("node1", "mariadb platform -NBe 'SELECT v FROM ahead'"), "1\n");
}

#[test]
fn db_search_finds_the_restore_point_just_before_a_drop() {
    let demo = Demo::from_preset("e2e-db-search", model::Preset::Single, 1);
    demo.add_backups("single: {}", "single: {}\n    backup: { to: { directory: { path: /mnt/backup } } }\n#");
    demo.sh("node1", "mkdir /mnt/backup");
    demo.apply().expect(0);
    let single = demo.run(&["db", "status", "--json"]).expect(0).json();
    assert!(single["mode"] == "single" && single["hosts"]["node1"]["state"] == "running", "{single}");

    let sql = |statements: &str| demo.sh("node1", &format!("mariadb --comments platform -NBe \"{statements}\""));
    sql("CREATE TABLE orders (note TEXT); CREATE TABLE carts (id INT)");
    demo.run(&["db", "backup", "--no-verify"]).expect(0);
    // All in about one second, so a restore to a time could not separate the last row from the DROP.
    sql("CREATE USER clerk IDENTIFIED BY 'DROP TABLE planted'; \
         /* DROP TABLE decoy */ INSERT INTO orders VALUES ('DROP TABLE decoy'), ('last'); DROP TABLE orders");
    demo.run(&["db", "backup", "--no-verify"]).expect(0);
    // These are only in the server's current log, and the second is long enough to be compressed.
    sql("TRUNCATE /* token=planted */ carts; SET GLOBAL log_bin_compress = ON, GLOBAL log_bin_compress_min_len = 10; \
         ALTER TABLE carts ADD a INT COMMENT 'planted', DROP id");

    let search =
        |args: &[&str], code| demo.run(&[&["db", "search", "--schema", "platform"], args].concat()).expect(code);
    let all = search(&["--json"], 0).json();
    let statements: Vec<_> = all["statements"].as_array().unwrap().iter().map(|it| &it["statement"]).collect();
    let expected = [
        "DROP TABLE `platform`.`orders`",
        "TRUNCATE TABLE `platform`.`carts`",
        "ALTER TABLE `platform`.`carts` DROP COLUMN `id`",
    ];
    assert_eq!(statements, expected, "{all}");
    let [backup, until] = ["backup", "until"].map(|field| all["statements"][0][field].as_str().unwrap());
    let output = search(&["--table", "orders", "--since", "1h"], 0).stdout;
    assert!(output.contains(&format!("quorate backup verify db {backup} --until {until}")), "{output}");
    assert!(!output.contains("carts") && !format!("{all}{output}").contains("planted"), "{output}");
    assert!(search(&["--until", "1h"], 0).stdout.says(msg!("search-none")));

    // `latest` skips the backup from after the DROP.
    let restore = ["db", "restore", "latest", "--until", until, "--table", "platform.orders", "--yes", "--json"];
    assert_eq!(demo.run(&restore).expect(0).json()["backup"], backup);
    assert_eq!(sql("SELECT note FROM orders_restored"), "DROP TABLE decoy\nlast\n");

    // The archive is searched without the server, and the result warns about logs that were not archived.
    demo.sh("node1", "systemctl stop mariadb");
    let offline = search(&["--table", "orders"], 1);
    assert!(offline.stdout.contains(until) && offline.stderr.says(msg!("note-search-not-archived")), "{offline:?}");
    assert_eq!(demo.run(&["db", "status", "--json"]).expect(4).json()["hosts"]["node1"]["state"], "stopped");
}
