//! The first deployment from a cluster file, and its idempotence.

mod drift;
pub mod firewall;
mod host_binaries;
mod operator;
mod packages;
pub mod secrets;
mod time;
mod wrong_input;

use std::time::Duration;

use mysql::prelude::Queryable;

use crate::backup::timestamp_between_writes;
use crate::support::writer::{self, Writer};
use crate::support::{Demo, HOSTS, eventually};

/// The state that a second run must not change: file metadata, unit start times and addresses.
const FINGERPRINT: &str = "
    find /etc /var/lib/quorate/manifest.json /var/lib/quorate/state.json /usr/local/lib/quorate -xdev -type f \
        -printf '%p %i %T@ %C@\\n' | sort
    for unit in etcd mariadb quorate-agent haproxy nginx keepalived; do
        echo $unit $(systemctl show -p InvocationID,ActiveEnterTimestampMonotonic,ExecMainPID --value $unit)
    done
    ip -4 -o address | cut -d' ' -f1-7";

/// The schema and account that Rancher 1.6 and its MaxScale need (RA16-5, RA16-6).
const SCHEMA_AND_ACCOUNT: &str = "    accounts:
      - user: scale_monusr
        grants:
          - { privileges: [REPLICATION SLAVE, REPLICATION CLIENT, SHOW DATABASES], on: '*.*' }
          - { privileges: [SELECT], on: mysql.user }
          - { privileges: [SELECT, INSERT], on: cattle.* }
          - { privileges: [UPDATE], on: cattle.not_yet }
    schemas:
      - { name: cattle, charset: utf8, collation: utf8_general_ci }
";

/// On every member, the schema has its character set and the account has exactly its privileges.
fn assert_schema_and_account(demo: &Demo) {
    for host in HOSTS {
        let sql = |query: &str| demo.sh(host, &format!("mariadb -NBe \"{query}\""));
        let charset = sql(
            "SELECT default_character_set_name, default_collation_name FROM information_schema.schemata WHERE schema_name = 'cattle'",
        );
        assert_eq!(charset.trim(), "utf8mb3\tutf8mb3_general_ci", "{host}");
        let grants = sql("SHOW GRANTS FOR scale_monusr").replace('`', "");
        let grant_on = |object: &str| {
            let line =
                grants.lines().find(|l| l.contains(&format!(" ON {object} TO "))).unwrap_or_else(|| panic!("{grants}"));
            line.split(" ON ").next().unwrap().to_owned()
        };
        assert_eq!(grant_on("*.*"), "GRANT SHOW DATABASES, REPLICATION SLAVE, BINLOG MONITOR", "{host}");
        assert_eq!(
            (grant_on("mysql.user"), grant_on("cattle.*")),
            ("GRANT SELECT".to_owned(), "GRANT SELECT, INSERT".to_owned())
        );
        assert_eq!(grant_on("cattle.not_yet"), "GRANT UPDATE", "{host}");
        assert_eq!(grants.lines().count(), 4, "{grants}");
    }
    assert_eq!(demo.password("scale_monusr").len(), 32);
}

#[test]
fn one_file_deploys_a_working_cluster_idempotently() {
    let demo = Demo::untouched("e2e-deploy");
    demo.edit("    schemas:\n", SCHEMA_AND_ACCOUNT);
    demo.apply().expect(0);
    demo.assert_single_etcd_and_galera();
    assert_schema_and_account(&demo);
    for vip in [demo.platform_vip(), demo.database_vip()] {
        assert_eq!(demo.holders(&HOSTS, &vip).len(), 1, "{vip} has exactly one holder");
    }
    for host in HOSTS {
        for unit in ["etcd", "mariadb", "quorate-agent", "haproxy", "nginx", "keepalived"] {
            assert_eq!(demo.sh(host, &format!("systemctl is-enabled {unit}")).trim(), "enabled", "{host} {unit}");
        }
    }
    let writer = Writer::start(&demo);
    writer.await_writes(20, Duration::from_secs(10));
    let written = writer.stop();
    for host in HOSTS {
        written.assert_on(&demo, host);
    }

    let before: Vec<_> = HOSTS.iter().map(|h| demo.sh(h, FINGERPRINT)).collect();
    let again = demo.run(&["apply", "--yes", "--json"]).expect(0).json();
    assert_eq!(again["outcomes"].as_object().unwrap().len(), 0, "{again}");
    let trips: Vec<_> = again["roundTrips"].as_object().unwrap().values().map(|v| v.as_u64().unwrap()).collect();
    assert!(trips.iter().all(|t| *t <= 3), "at most three round trips per host: {trips:?}");
    let after: Vec<_> = HOSTS.iter().map(|h| demo.sh(h, FINGERPRINT)).collect();
    assert_eq!(before, after);
}

#[test]
fn single_and_five_node_presets_deploy_and_report_their_fault_tolerance() {
    let margins = |demo: &Demo| -> Vec<(String, u64)> {
        let status = demo.status().expect(0).json();
        let capabilities = status["capabilities"].as_array().unwrap().clone();
        capabilities
            .iter()
            .map(|c| (c["capability"].as_str().unwrap().to_owned(), c["margin"].as_u64().unwrap()))
            .collect()
    };
    for (name, preset, hosts, expected) in [
        ("e2e-single", model::Preset::Single, 1, [("coordination", 0), ("database", 0), ("ingress", 0)]),
        ("e2e-five", model::Preset::FiveNode, 5, [("coordination", 1), ("database", 1), ("ingress", 2)]),
    ] {
        let demo = Demo::from_preset(name, preset, hosts);
        demo.apply().expect(0);
        assert_eq!(margins(&demo), expected.map(|(c, m)| (c.to_owned(), m)), "{name}");
        let again = demo.run(&["apply", "--yes", "--json"]).expect(0).json();
        assert_eq!(again["outcomes"].as_object().unwrap().len(), 0, "{again}");
        let writer = Writer::start(&demo);
        writer.await_writes(20, Duration::from_secs(10));
        writer.stop();
    }
}

/// Newer engines throughout: etcd 3.5, MariaDB 11.8, HAProxy 3.0, keepalived 2.3.
#[test]
fn apply_and_restore_work_on_debian_13() {
    const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");
    for (name, example) in [("e2e-trixie", model::preset(model::Preset::ThreeNode)), ("e2e-trixie-repl", REPLICATION)] {
        let demo = Demo::on_release(lab::Release::Trixie, name, example, HOSTS.len());
        demo.add_backups("    schemas:", "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:");
        demo.sh("node3", "mkdir /mnt/backup");
        let found = demo.run(&["check", "--hosts", "--json"]).json();
        let codes: Vec<_> = found.as_array().unwrap().iter().map(|f| f["code"].as_str().unwrap()).collect();
        assert!(
            !codes.iter().any(|c| c.contains("engine") || c.contains("os-") || c.contains("packages")),
            "{found:#}"
        );
        demo.apply().expect(0);
        demo.status().expect(0);
        demo.assert_both_vips_respond();
        // As after a certificate renewal.
        HOSTS.iter().for_each(|host| drop(demo.sh(host, "systemctl reload mariadb")));
        assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"].as_array().unwrap().len(), 0);
        let writer = Writer::start(&demo);
        writer.await_writes(20, Duration::from_secs(10));
        writer.stop();
        a_table_is_restored(&demo);
    }
}

/// Restores a table with rows from both the backup and the later binary logs.
fn a_table_is_restored(demo: &Demo) {
    let sql = |statement: &str| {
        let mut database = writer::connect(&demo.database_vip(), &demo.password("platform")).unwrap();
        database.query_first::<u64, _>(statement).unwrap()
    };
    sql("CREATE TABLE orders (id INT PRIMARY KEY)");
    sql("INSERT INTO orders VALUES (1)");
    let created = demo.run(&["db", "backup", "--json"]).expect(0).json();
    assert!(created["backup"]["record"]["gtid"].as_str().is_some_and(|gtid| !gtid.is_empty()), "{created}");
    sql("INSERT INTO orders VALUES (2)");
    let before = timestamp_between_writes(demo);
    sql("DROP TABLE orders");
    demo.run(&["db", "restore", "latest", "--table", "platform.orders", "--until", &before, "--yes"]).expect(0);
    // The occupied destination is refused before the confirmation, whose absence would exit with 2.
    demo.run(&["db", "restore", "latest", "--table", "platform.orders"]).expect(1);
    eventually("clients find both rows", Duration::from_secs(30), || {
        let database = writer::connect(&demo.database_vip(), &demo.password("platform")).ok();
        database.and_then(|mut d| d.query_first("SELECT COUNT(*) FROM orders_restored").ok()?) == Some(2)
    });
}
