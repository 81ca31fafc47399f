//! A replicated database: deployment, automatic failover without losing acknowledged writes, and automatic recovery.

mod block;
mod durability;
mod failover;
mod forwarder;
mod guarantee;
mod manual_changes;
mod primary_return;
mod proxy;
mod recovery;
mod takeover;

use std::time::Duration;

use crate::members::MAX_WRITE_GAP;
use crate::messages::{Says, msg};
use crate::support::writer::{WriteReport, Writer};
use crate::support::{Demo, ETCDCTL, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
/// Covers a failover, a server's recovery and a host's boot, on a busy machine.
const LIMIT: Duration = Duration::from_secs(60);
/// How long the protocol may take to converge (I8).
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(90);

impl Demo {
    /// The only holder of the database's virtual IP.
    #[track_caller]
    pub fn primary(&self) -> &'static str {
        let holders = self.holders(&HOSTS, &self.database_vip());
        assert_eq!(holders.len(), 1, "{holders:?}");
        holders[0]
    }

    /// Waits until `status` reports full failure tolerance.
    #[track_caller]
    pub fn wait_for_recovery(&self, when: &str) {
        eventually(when, RECOVERY_TIMEOUT, || self.status().code == 0);
    }

    /// The primary's agent always moves the etcd leadership away, because losing both at once slows down the failover.
    #[track_caller]
    fn etcd_leadership_moves_off_the_primary(&self) {
        let primary = self.primary();
        self.move_etcd_leader_to(primary);
        eventually("etcd's leader has left the primary's host", 2 * LIMIT, || !self.leads_etcd(primary));
    }

    pub fn leads_etcd(&self, host: &str) -> bool {
        self.etcdctl(host, "endpoint status").contains(", true, ")
    }

    #[track_caller]
    pub fn move_etcd_leader_to(&self, host: &str) {
        let member = self.etcdctl(host, "endpoint status").split(", ").nth(1).unwrap().to_owned();
        // An election may be in progress, or the leadership may move again before etcdctl sees the transfer.
        eventually("etcd's leader is where it was sent", LIMIT, || {
            let moves = |leader| self.try_sh(leader, &format!("{ETCDCTL} move-leader {member}")).0 == 0;
            HOSTS.into_iter().find(|h| self.leads_etcd(h)).is_some_and(|leader| leader == host || moves(leader))
        });
    }

    /// After a switchover, a client with a stale ARP entry is refused at once, although the old primary no longer holds
    /// the virtual IP.
    #[track_caller]
    fn a_stale_arp_client_is_refused(&self) {
        let (old, vip) = (self.primary(), self.database_vip());
        let status = self.run(&["db", "status", "--json"]).json();
        let next = status["record"]["sync"][0].as_str().unwrap();
        let client = HOSTS.iter().find(|h| **h != old && **h != next).unwrap();
        let mac = self.sh(old, "cat /sys/class/net/host0/address");
        let mac = mac.trim();
        self.sh(client, &format!("ip neigh replace {vip} lladdr {mac} dev host0 nud permanent"));
        let mut switchover = self.spawn(&["db", "switchover"]);
        eventually("the old host gives the address up", LIMIT, || !self.holders(&HOSTS, &vip).contains(&old));
        let (_, output) = self.try_sh(client, &format!("timeout 5 bash -c '</dev/tcp/{vip}/3306' 2>&1"));
        assert!(output.contains("refused"), "{output}");
        assert!(switchover.wait().unwrap().success());
        self.sh(client, &format!("ip neigh del {vip} dev host0"));
        self.wait_for_recovery("the lead was handed over");
    }

    /// A reader on the synchronous replica locks a table that the primary then alters. The replica has received
    /// everything, but cannot apply it.
    fn a_reader_blocks_the_applier(&self) {
        let (primary, replica) = self.primary_and_sync();
        self.sh(&primary, "mariadb platform -e 'CREATE OR REPLACE TABLE held (v INT); INSERT INTO held VALUES (1)'");
        eventually("the table is there", LIMIT, || {
            self.try_sh(&replica, "mariadb platform -e 'SELECT * FROM held'").1.contains('1')
        });
        let read = "START TRANSACTION; SELECT * FROM held; SELECT SLEEP(600)";
        self.sh(&replica, &format!("setsid mariadb platform -e '{read}' >/dev/null 2>&1 </dev/null &"));
        eventually("it is kept", LIMIT, || self.sh(&replica, "mariadb -e 'SHOW PROCESSLIST'").contains("SLEEP(600)"));
        self.sh(&primary, "mariadb platform -e 'ALTER TABLE held ADD COLUMN w INT'");
        eventually("nothing is applied any more", LIMIT, || {
            self.sh(&replica, "mariadb -e 'SHOW PROCESSLIST'").contains("Waiting for table metadata lock")
        });
        assert_eq!(self.primary_and_sync(), (primary, replica));
    }

    /// Flushes the nftables ruleset on every host, as a firewall reload does.
    fn the_ruleset_is_flushed(&self, writer: &Writer) {
        // Only the test needs the `nft` command.
        if crate::support::on_bare_hosts() {
            HOSTS.iter().for_each(|host| self.copy_program(host, "nft"));
        }
        let primary = self.primary();
        HOSTS.iter().for_each(|host| drop(self.sh(host, "nft flush ruleset")));
        for host in HOSTS {
            let gate = format!("nft list table inet {}", wire::database::replication::NFTABLES_TABLE);
            eventually("the gate is built again", Duration::from_secs(5), || self.try_sh(host, &gate).0 == 0);
        }
        // Longer than the virtual IP's lifetime without renewal.
        std::thread::sleep(Duration::from_secs(5));
        writer.await_writes(50, LIMIT);
        assert_eq!(self.primary(), primary);
        self.wait_for_recovery("replicas are admitted again");
    }

    /// Asserts that every host has all acknowledged writes. Replicas may lag briefly.
    #[track_caller]
    fn assert_no_write_is_lost(&self, written: &WriteReport) {
        assert!(!written.acknowledged.is_empty());
        for host in HOSTS {
            written.assert_on(self, host);
        }
    }

    /// No commit waits for the asynchronous replica, but its stale thread on the primary would block its reconnection.
    fn the_connection_to_a_dead_replica_is_closed(&mut self) {
        let (primary, sync) = self.primary_and_sync();
        let replica = HOSTS.into_iter().find(|host| *host != primary && *host != sync).unwrap();
        let connections = |demo: &Self| demo.sh(&primary, "ss -Htn state established sport = :3307 | wc -l");
        eventually("both replicas are connected", LIMIT, || connections(self) == "2\n");
        let cut = lab::Cut::Host(replica.to_owned());
        self.lab.cut(cut.clone()).unwrap();
        eventually("one is left", Duration::from_secs(20), || connections(self) == "1\n");
        self.lab.heal_cut(&cut).unwrap();
        self.wait_for_recovery("the replica follows again");
    }

    pub fn hands_over_for_maintenance(&self, primary: &str) {
        self.run(&["maintenance", "enter", primary]).expect(0);
        let status = self.db_status();
        let sync = status["record"]["sync"][0].as_str();
        assert!(status["primary"] != primary && sync.is_some_and(|sync| sync != primary), "{status:#}");
        assert!(
            self.run(&["db", "switchover", "--to", primary]).expect(1).stderr.says(msg!("note-db-successor-rests"))
        );
        assert!(self.run(&["node", "undrain", primary]).expect(0).stdout.says(msg!("maintenance-ended-too")));
    }
}

#[test]
fn a_replicated_database_fails_over_without_losing_writes() {
    let mut demo = Demo::with("e2e-replication", EXAMPLE, HOSTS.len());
    demo.apply().expect(0);
    demo.status().expect(0);
    for host in HOSTS {
        assert_eq!(demo.try_sh(host, "systemctl is-enabled mariadb").1.trim(), "disabled", "only the agent starts it");
        // Each server was fully configured before its first start. A restart now would make it miss the first writes.
        let starts = "journalctl -u mariadb -o cat | grep -c 'ready for connections'";
        assert_eq!(demo.try_sh(host, starts).1.trim(), "1", "{host}");
    }
    let again = demo.run(&["apply", "--yes", "--json"]).expect(0).json();
    assert_eq!(again["outcomes"].as_object().unwrap().len(), 0, "{again}");

    demo.etcd_leadership_moves_off_the_primary();

    // The server is killed.
    let writer = Writer::start(&demo);
    writer.await_writes(50, LIMIT);
    demo.sh(demo.primary(), "kill -9 $(pidof mariadbd)");
    writer.await_writes(50, LIMIT);
    demo.wait_for_recovery("the killed server is part of it again");
    writer.await_writes(20, LIMIT);
    demo.the_ruleset_is_flushed(&writer);
    let written = writer.stop();
    demo.assert_no_write_is_lost(&written);
    println!("server killed: {} writes, the longest silence {:?}", written.acknowledged.len(), written.longest_gap);

    // The host is killed, and comes back.
    demo.sh(demo.primary(), "mariadb platform -e 'DROP TABLE written'");
    let writer = Writer::start(&demo);
    writer.await_writes(50, LIMIT);
    demo.a_reader_blocks_the_applier();
    let lost = demo.primary();
    demo.lab.kill(lost).unwrap();
    writer.await_writes(50, LIMIT / 2);
    demo.lab.start(lost).unwrap();
    demo.wait_for_recovery("the killed host is part of it again");
    assert_ne!(demo.primary(), lost, "the former primary must not fail back");
    writer.await_writes(20, LIMIT);
    let written = writer.stop();
    demo.assert_no_write_is_lost(&written);
    println!("host killed: {} writes, the longest silence {:?}", written.acknowledged.len(), written.longest_gap);

    demo.the_connection_to_a_dead_replica_is_closed();
    demo.a_stale_arp_client_is_refused();

    // A changed setting causes a rolling restart, which the writer hardly notices.
    demo.sh(demo.primary(), "mariadb platform -e 'DROP TABLE written'");
    let writer = Writer::start(&demo);
    let primary = demo.primary();
    let handovers = || demo.sh(primary, "journalctl -u quorate-agent -o cat").matches("HandingOver {").count();
    let handovers_before = handovers();
    demo.edit("timing: safe ", "timing: safe\n      maxConnections: 123 ");
    demo.apply().expect(0);
    writer.await_writes(20, LIMIT);
    let written = writer.stop();
    for host in HOSTS {
        assert_eq!(demo.sh(host, "mariadb -NBe 'SELECT @@max_connections'").trim(), "123", "{host}");
    }
    demo.assert_no_write_is_lost(&written);
    println!("restarts: {} writes, the longest silence {:?}", written.acknowledged.len(), written.longest_gap);
    assert!(handovers() > handovers_before, "{primary} restarted without a planned handover");
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);

    crate::services::vip::only_the_vip_is_firewalled(&demo);

    let (_, replica) = demo.primary_and_sync();
    demo.move_etcd_leader_to(&replica);
    demo.run(&["node", "drain", &replica]).expect(0);
    let sync = demo.db_status()["record"]["sync"].to_string();
    assert!(!sync.contains(&replica), "a drained host is synchronous: {sync}");
    demo.etcd_leadership_moves_off_the_primary();
    assert!(!demo.leads_etcd(&replica), "a drained host became the etcd leader");
    demo.run(&["node", "undrain", &replica]).expect(0);
    demo.wait_for_recovery("no host is drained");

    crate::services::vip::the_vip_changes_under_a_reconnecting_client(&demo);

    // On a slow host, the agent starts the server before the unit's earlier state is recorded.
    let record = r#"sed -i '/"unit:mariadb.service"/,/}/s/"active": false/"active": true/w /dev/stdout'"#;
    assert!(demo.sh("node2", &format!("{record} /var/lib/quorate/manifest.json")).contains("true"));

    // `destroy` removes everything, including the virtual IP and the firewall table, but keeps the data.
    demo.sh("node1", "mount --bind /var/lib/quorate /var/lib/quorate");
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(demo.sh("node1", "ls -A /var/lib/quorate"), "", "a mount point is kept and emptied");
    assert_eq!(demo.holders(&HOSTS, &format!("{}111", demo.prefix())), [""; 0]);
    for host in HOSTS {
        assert_eq!(demo.sh(host, "nft list tables"), "", "{host}: firewall tables remain");
        assert_eq!(demo.try_sh(host, "systemctl is-active mariadb").1.trim(), "inactive", "{host}");
        demo.sh(host, "test -d /var/lib/mysql/platform");
    }
}
