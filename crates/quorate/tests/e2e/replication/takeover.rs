//! A synchronous replica deposes a lost primary before its lease expires, but never a primary that can still reach
//! etcd.

use std::time::Duration;

use crate::integrity::raise_alarm;
use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(60);
const LEADER_KEY: &str = "quorate/database/leader";

fn leader_key(demo: &Demo, field: &str) -> u64 {
    let read = demo.etcdctl("node1", &format!("get -w json {LEADER_KEY}"));
    serde_json::from_str::<serde_json::Value>(&read).unwrap()["kvs"][0][field].as_u64().unwrap_or(0)
}

fn epoch(demo: &Demo) -> u64 {
    leader_key(demo, "create_revision")
}

fn has_lease_ttl(demo: &Demo, seconds: u64) -> bool {
    let lease = leader_key(demo, "lease");
    demo.etcdctl("node1", &format!("lease timetolive {lease:016x}")).contains(&format!("TTL({seconds}s)"))
}

/// Powers the primary's host off, waits for writes on its successor, and starts the host again.
fn lose_primary(demo: &mut Demo, writer: &Writer, primary: &str) {
    demo.lab.kill(primary).unwrap();
    writer.await_writes(50, LIMIT);
    demo.lab.start(primary).unwrap();
    demo.wait_for_recovery("the lost host is a replica");
    assert_ne!(demo.primary(), primary);
}

#[test]
fn a_replica_takes_over_from_a_lost_primary_but_not_during_an_etcd_alarm() {
    let mut demo = Demo::deployed_as("e2e-takeover", EXAMPLE, HOSTS.len());
    let (primary, replica) = demo.primary_and_sync();
    let writer = Writer::start(&demo);

    // An alarm stops the heartbeats. The sleep outlasts the lease and the challenge window.
    let before = epoch(&demo);
    for alarm in ["NOSPACE", "CORRUPT"] {
        raise_alarm(&demo, alarm);
        std::thread::sleep(Duration::from_secs(10));
        writer.await_writes(20, LIMIT);
        demo.etcdctl("node1", "alarm disarm");
        demo.wait_for_recovery("etcd accepts writes");
        assert_eq!(epoch(&demo), before, "the primary lost its lease during a {alarm} alarm");
    }

    // etcd never expires a key without a lease, so only a takeover can end this epoch.
    eventually("the etcd leader is on another host", LIMIT, || !demo.leads_etcd(&primary));
    demo.etcdctl(&primary, &format!(r#"put {LEADER_KEY} '{{"host":"{primary}"}}'"#));
    assert_eq!(epoch(&demo), before);
    lose_primary(&mut demo, &writer, &primary);
    let journal = demo.sh(&replica, "journalctl -u quorate-agent -o cat");
    assert!(journal.contains("deposed the primary"), "{journal}");

    // The same with an etcd election. bench/replication.py bounds its duration.
    let primary = demo.primary();
    demo.move_etcd_leader_to(primary);
    lose_primary(&mut demo, &writer, primary);

    // An agent that restarts with `safe` inherits a lease that would expire before it fences itself.
    demo.edit("timing: safe ", "timing: fast ");
    demo.apply().expect(0);
    demo.run(&["db", "switchover"]).expect(0);
    eventually("the lease lasts 2 s", LIMIT, || has_lease_ttl(&demo, 2));
    demo.wait_for_recovery("the switchover has ended");
    demo.edit("timing: fast ", "timing: safe ");
    let before = epoch(&demo);
    demo.apply().expect(0);
    eventually("the lease lasts 5 s", LIMIT, || has_lease_ttl(&demo, 5));
    println!("epoch {before} with `fast`, {} with `safe`", epoch(&demo));
    writer.await_writes(20, LIMIT);

    let written = writer.stop();
    HOSTS.iter().for_each(|host| written.assert_on(&demo, host));
}
