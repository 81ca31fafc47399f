//! Manual operations on a replicated database while clients write: switchover, reinitialization, backup and restore. No
//! acknowledged write is lost, and no secret appears in a command line or an environment.

use std::time::{Duration, Instant};

use crate::deploy::secrets::ProcessWatcher;
use crate::messages::{Says, msg};
use crate::support::witness::Witness;
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(60);

impl Demo {
    /// The primary, the synchronous replica and the asynchronous replica.
    pub fn roles(&self) -> (String, String, String) {
        let (primary, sync) = self.primary_and_sync();
        let third = HOSTS.into_iter().find(|h| *h != primary && *h != sync).unwrap();
        (primary, sync, third.to_owned())
    }

    /// The database hosts with their addresses.
    pub fn addresses(&self) -> [(&'static str, String); 3] {
        HOSTS.map(|h| (h, self.lab.host(h).unwrap().address.to_string()))
    }

    /// The secrets used by the hosts' servers, agents and backups.
    fn secrets_in_use(&self) -> Vec<String> {
        let mut all = vec![self.password("platform")];
        let state: serde_json::Value =
            serde_json::from_str(&self.sh("node1", "cat /var/lib/quorate/state.json")).unwrap();
        all.push(state["state"]["secrets"]["backup"]["identity"].as_str().unwrap().to_owned());
        for host in HOSTS {
            for key in self.sh(host, "find /etc/quorate -name '*.key'").lines() {
                // A line from the middle is unique to this key.
                let pem = self.sh(host, &format!("grep -v -e ----- {key}"));
                let lines: Vec<_> = pem.lines().collect();
                all.push(lines[lines.len() / 2].to_owned());
            }
        }
        assert!(all.iter().all(|s| s.len() >= 16), "long enough to be searched for");
        all
    }
}

#[test]
fn switchover_backup_and_restore_lose_no_write_and_leak_no_secret() {
    let mut demo = Demo::with("e2e-operator", EXAMPLE, HOSTS.len());
    let backup =
        "    backup: { to: { directory: { path: /mnt/backup } }, keep: { daily: 1, weekly: 0 } }\n    schemas:";
    demo.add_backups("    schemas:", backup);
    demo.sh("node3", "mkdir /mnt/backup");
    let watch = ProcessWatcher::start();
    demo.apply().expect(0);
    demo.wait_for_recovery("the database is whole");
    let witness = Witness::start(&demo, &demo.addresses());

    switchovers(&demo);
    a_broken_replica_is_never_promoted(&mut demo);
    back_up_and_restore(&demo);

    demo.wait_for_recovery("the database is whole in the end");
    let observations = witness.stop(&demo, &HOSTS);
    println!("{:?}", observations.acknowledged());
    observations.assert_consistent();
    let watched = watch.stop();
    for seen in ["mariabackup", "mbstream", "--relay-log=relay", "--init-rpl-role", "helper"] {
        assert!(watched.saw(seen), "{seen} was not seen, so the watch proves nothing");
    }
    for secret in demo.secrets_in_use() {
        assert!(!watched.saw(&secret), "a secret was on a command line or in an environment");
    }
}

/// Switches over to the synchronous replica, then to the other one. Invalid requests are refused.
fn switchovers(demo: &Demo) {
    let (_, sync, _) = demo.roles();
    demo.run(&["db", "switchover"]).expect(0);
    assert!(demo.db_status()["record"]["sync"][0].is_string(), "the command ends with a synchronous replica");
    assert_eq!(demo.primary_and_sync().0, sync);
    let (primary, _, third) = demo.roles();
    demo.run(&["db", "switchover", "--to", &third]).expect(0);
    assert_eq!(demo.primary_and_sync().0, third);
    assert_ne!(primary, third);
    for (args, expected) in [
        (&["switchover", "--to", &third][..], msg!("note-db-already-primary")),
        (&["switchover", "--to", "node9"], msg!("note-db-no-such-host")),
        (&["reinit", &third, "--yes"], msg!("note-db-reinit-primary")),
        (&["failover", "--force", "--yes"], msg!("note-db-has-primary")),
    ] {
        let ended = demo.run(&[&["db"], args].concat()).expect(1);
        assert!(ended.stderr.says(expected), "{args:?}: {}", ended.stderr);
    }
    let ended = demo.run(&["db", "failover"]).expect(2);
    assert!(ended.stderr.contains("--force"), "{}", ended.stderr);
}

/// A replica that has stopped applying is not synchronous, holds no virtual IP and is never promoted. `db reinit`
/// repairs it.
fn a_broken_replica_is_never_promoted(demo: &mut Demo) {
    let (primary, broken, _) = demo.roles();
    // A local row makes the same row from the primary fail to apply.
    demo.sh(&primary, "mariadb platform -e 'CREATE TABLE odd (id INT PRIMARY KEY)'");
    eventually("the table is copied", LIMIT, || demo.try_sh(&broken, "mariadb platform -e 'SELECT * FROM odd'").0 == 0);
    demo.sh(&broken, "mariadb platform -e 'SET sql_log_bin = 0; INSERT INTO odd VALUES (1)'");
    let begun = Instant::now();
    demo.sh(&primary, "mariadb platform -e 'INSERT INTO odd VALUES (1)'");
    println!("a write with a replica that stops applying took {:?}", begun.elapsed());
    eventually("another host is synchronous", LIMIT, || demo.primary_and_sync().1 != broken);

    demo.lab.kill(&primary).unwrap();
    let survivors: Vec<_> = HOSTS.into_iter().filter(|h| *h != primary).collect();
    let new_primary = survivors.iter().find(|h| **h != broken).copied().unwrap();
    let vip = demo.database_vip();
    eventually("the one that applies is promoted", LIMIT, || {
        let holders = demo.holders(&survivors, &vip);
        assert!(!holders.contains(&broken.as_str()), "{broken} holds the address");
        holders == [new_primary] && demo.db_status()["primary"] == new_primary
    });
    demo.lab.start(&primary).unwrap();
    eventually("the old primary follows", LIMIT, || {
        demo.db_status()["record"]["sync"].as_array().is_some_and(|s| s.iter().any(|h| *h == primary.as_str()))
    });
    // The agent reinitializes a replica automatically only if the logs differ.
    let begun = Instant::now();
    demo.run(&["db", "reinit", &broken, "--yes"]).expect(0);
    println!("copied again in {:?}", begun.elapsed());
    demo.wait_for_recovery("the copy is part of it");
}

/// Backs up on a replica, then restores under a new name and in place.
fn back_up_and_restore(demo: &Demo) {
    let primary = demo.primary_and_sync().0;
    let sql = |statement: &str| demo.sh(&primary, &format!("mariadb -NBe \"{statement}\""));
    sql("CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY); INSERT INTO shop.orders VALUES (1), (2)");
    let created = demo.run(&["db", "backup", "--json"]).expect(0).json();
    assert!(created["backup"]["verified"].is_object(), "{created}");
    sql("INSERT INTO shop.orders VALUES (3)");
    std::thread::sleep(Duration::from_millis(1100));
    let recovery_time = demo.sh("node1", "date -u '+%F %T'").trim().to_owned();
    std::thread::sleep(Duration::from_millis(1100));
    sql("DELETE FROM shop.orders");
    let load = ["db", "restore", "latest", "--until", &recovery_time, "--schema", "shop", "--yes"];
    let load_as_copy = [&load[..], &["--as", "rescued"]].concat();
    // Only node3 can read the backups, so it becomes the primary for the load.
    demo.run(&load_as_copy).expect(0);
    assert_eq!(demo.primary_and_sync().0, primary, "the primary moved back");
    let epoch = || demo.db_status()["record"]["epoch"].as_u64().unwrap();
    let before = epoch();
    let occupied = demo.run(&load).expect(1);
    assert!(occupied.stderr.contains("--replace"), "{}", occupied.stderr);
    let missing = ["db", "restore", "latest", "--table", "shop.order", "--yes"];
    demo.run(&missing).expect(1);
    assert_eq!(
        (demo.primary_and_sync().0, epoch()),
        (primary.clone(), before),
        "a refused restore causes no switchover"
    );
    demo.run(&[&load[..], &["--replace"]].concat()).expect(0);
    for host in HOSTS {
        let rows = |schema: &str| {
            let query = format!("SELECT GROUP_CONCAT(id ORDER BY id) FROM {schema}.orders");
            demo.try_sh(host, &format!("mariadb -NBe '{query}'")).1
        };
        eventually(&format!("{host} has what was loaded"), LIMIT, || {
            (rows("rescued"), rows("shop")) == ("1,2,3\n".to_owned(), "1,2,3\n".to_owned())
        });
    }
    let listed = demo.run(&["db", "backup", "--list", "--json"]).expect(0).json();
    assert!(listed["backups"].as_array().unwrap().len() >= 2, "one was made before the schema was replaced: {listed}");
}
