//! `replication.durability` changes without a restart, and a crashed replica keeps the writes that it acknowledged.

use std::process::Command;
use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::writer::Writer;
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(240);
const MEMBERS: [&str; 2] = ["node1", "node2"];
/// Enough writes to fill more than one page of the agent's relay log search.
const APPLIED: usize = 1100;
const UNAPPLIED: usize = 20;

/// How the synchronous replica's relay log is flushed before an acknowledgement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flushes {
    ByForwarder,
    EachEvent,
    Never,
}

impl Demo {
    pub fn relay_log_flushes(&self) -> Flushes {
        let replica = self.primary_and_sync().1;
        let port = format!("Master_Port: {}", components::RELAY_FORWARDER_ADDRESS.port());
        match self.select(&replica, "@@sync_relay_log").as_str() {
            "1" => Flushes::EachEvent,
            _ if self.sh(&replica, "mariadb -Ee 'SHOW SLAVE STATUS'").contains(&port) => Flushes::ByForwarder,
            _ => Flushes::Never,
        }
    }

    pub(super) fn select(&self, host: &str, expression: &str) -> String {
        self.try_sh(host, &format!("mariadb platform -NBe 'SELECT {expression}'")).1.trim().to_owned()
    }

    fn insert_each(&self, primary: &str, count: usize) {
        self.sh(primary, &format!("yes 'INSERT INTO relayed VALUES (1);' | head -n {count} | mariadb platform"));
    }

    /// Leaves acknowledged writes in the replica's relay log, with its agent stopped so that it cannot take over.
    pub fn hold_writes_in_relay_log(&self, primary: &str, replica: &str, applied: usize) {
        self.sh(primary, "mariadb platform -e 'CREATE TABLE relayed (v INT)'");
        self.insert_each(primary, applied);
        let has_applied = || self.select(replica, "COUNT(*) FROM relayed") == applied.to_string();
        eventually("the replica has caught up", LIMIT, has_applied);
        self.sh(replica, "systemctl stop quorate-agent");
        self.sh(replica, "systemd-run mariadb platform -e 'LOCK TABLE relayed READ; DO SLEEP(600)'");
        eventually("the table is locked", LIMIT, || {
            self.sh(replica, "mariadb -e 'SHOW PROCESSLIST'").contains("SLEEP(600)")
        });
        self.insert_each(primary, UNAPPLIED);
        assert_eq!(self.select(primary, "@@rpl_semi_sync_master_enabled"), "1");
        assert!(has_applied(), "the lock must block the applier");
    }

    /// Forces a failover to the restarted replica, which must have the writes of [`Self::hold_writes_in_relay_log`].
    pub fn force_failover_without_loss(&self, replica: &str, applied: usize) {
        eventually("the replica waits for an operator", LIMIT, || {
            self.db_status()["hosts"][replica]["status"]["why"] == "not-eligible"
        });
        self.run(&["db", "failover", "--force", "--yes", "--to", replica]).expect(0);
        let journal = self.sh(replica, "journalctl -u quorate-agent -o cat | grep relay || true");
        assert_eq!(self.select(replica, "COUNT(*) FROM relayed"), (applied + UNAPPLIED).to_string(), "{journal}");
    }
}

#[test]
fn durability_changes_online_and_a_crashed_replica_applies_its_relay_log() {
    let two_members =
        EXAMPLE.replace("10.88.0.13, roles: [control, gateway, database]", "10.88.0.13, roles: [control, gateway]");
    let mut demo = Demo::with("e2e-durability", &two_members, HOSTS.len());
    demo.apply().expect(0);
    assert_eq!(demo.relay_log_flushes(), Flushes::ByForwarder);

    let writer = Writer::start(&demo);
    // A replica keeps its route until it follows a primary again.
    for (from, to, at_once, after_switchover) in [
        ("timing: safe ", "durability: replicaMemory ", Flushes::ByForwarder, Flushes::Never),
        ("replicaMemory", "replicaDisk", Flushes::EachEvent, Flushes::ByForwarder),
    ] {
        demo.edit(from, to);
        // The plan is checked, not the processes: an overloaded primary fences itself if its agent restarts too slowly.
        let plan = demo.run(&["plan", "--json"]).expect(0).json();
        let changes = plan["steps"].as_array().unwrap().iter().flat_map(|step| step["changes"].as_array().unwrap());
        let keys: Vec<_> = changes.filter_map(|change| change["key"].as_str()).collect();
        assert!(keys.contains(&"unit:quorate-agent.service") && !keys.contains(&"unit:mariadb.service"), "{keys:?}");
        demo.apply().expect(0);
        eventually(to, LIMIT, || demo.relay_log_flushes() == at_once);
        let reports_slow_route = || demo.status().stdout.says(msg!("note-replication-direct"));
        eventually("status reports only a slow route", LIMIT, || {
            reports_slow_route() == (at_once == Flushes::EachEvent)
        });
        demo.run(&["db", "switchover"]).expect(0);
        demo.wait_for_recovery("the former primary follows");
        assert_eq!(demo.relay_log_flushes(), after_switchover);
        assert!(!reports_slow_route());
        let in_memory = after_switchover == Flushes::Never;
        let mut survive = Command::new(demo.command(&[]).get_program());
        let survey = CommandOutput::from(survive.args(["survive", "--lang", "en"]).arg(demo.file()).output().unwrap());
        assert_eq!(survey.expect(0).stdout.says(msg!("note-replication-memory-risk")), in_memory);
        assert_eq!(demo.run(&["db", "status"]).stdout.says(msg!("db-durability-memory")), in_memory);
        writer.await_writes(20, LIMIT);
    }
    let written = writer.stop();
    MEMBERS.iter().for_each(|host| written.assert_on(&demo, host));

    let (primary, replica) = demo.primary_and_sync();
    demo.hold_writes_in_relay_log(&primary, &replica, APPLIED);
    demo.lab.kill(&primary).unwrap();
    // As after a power loss: the last event is incomplete, and the files that MariaDB does not flush are empty.
    demo.sh(
        &replica,
        "kill -9 $(pidof mariadbd); while pidof mariadbd; do sleep 0.1; done; cd /var/lib/mysql
         head -c 30 mariadb-bin.000001 | tail -c 26 >> $(tail -n 1 mariadb-relay.index)
         truncate -s 0 master.info relay-log.info
         systemctl start quorate-agent",
    );
    demo.force_failover_without_loss(&replica, APPLIED);

    demo.lab.start(&primary).unwrap();
    demo.wait_for_recovery("the former primary follows");
    demo.run(&["db", "switchover"]).expect(0);
    demo.wait_for_recovery("the host that replayed its relay log follows");
    assert_eq!(demo.select(&replica, "@@slave_parallel_mode"), "conservative");
    demo.run(&["db", "verify"]).expect(0);
}

#[test]
fn a_relay_log_that_cannot_be_applied_is_kept_after_a_forced_failover() {
    let two_members =
        EXAMPLE.replace("10.88.0.13, roles: [control, gateway, database]", "10.88.0.13, roles: [control, gateway]");
    let mut demo = Demo::with("e2e-relay-kept", &two_members, HOSTS.len());
    demo.apply().expect(0);
    let (primary, replica) = demo.primary_and_sync();
    demo.hold_writes_in_relay_log(&primary, &replica, 1);
    demo.lab.kill(&primary).unwrap();
    // Without its table, the first held write fails in every attempt.
    demo.sh(
        &replica,
        "kill -9 $(pidof mariadbd); while pidof mariadbd; do sleep 0.1; done
         mv /var/lib/mysql/platform/relayed.frm /root && systemctl start quorate-agent",
    );
    eventually("the replica waits for an operator", LIMIT, || {
        demo.db_status()["hosts"][&replica]["status"]["why"] == "not-eligible"
    });
    demo.run(&["db", "failover", "--force", "--yes", "--to", &replica]).expect(0);
    let count_inserts =
        "mariadb-binlog -v /var/lib/mysql/.quorate-old/relay-*/* | grep -c '### INSERT INTO `platform`.`relayed`'";
    assert!(demo.sh(&replica, count_inserts).trim().parse::<usize>().unwrap() >= UNAPPLIED);
    eventually("the history names the log", LIMIT, || {
        demo.run(&["history", "--json"]).stdout.contains("history-relay-log-kept")
    });
}
