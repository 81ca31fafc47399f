//! The relay forwarder's own failures cost no write and no failover.

use std::time::Duration;

use components::{RELAY_FORWARDER_ADDRESS as ADDRESS, RELAY_FORWARDER_UNIT as UNIT};
use mysql::prelude::Queryable;

use super::durability::Flushes;
use crate::messages::{Says, msg};
use crate::support::writer::{Writer, connect};
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(60);

#[test]
fn a_killed_restarted_frozen_or_stopped_forwarder_fails_no_write() {
    // With `block`, any commit that bypasses the replica is a fault.
    let blocking = EXAMPLE.replace("onReplicaLoss: degrade", "onReplicaLoss: block");
    assert_ne!(blocking, EXAMPLE);
    let demo = Demo::with("e2e-forwarder", &blocking, HOSTS.len());
    demo.apply().expect(0);
    assert_eq!(demo.relay_log_flushes(), Flushes::ByForwarder);
    let (primary, replica) = demo.primary_and_sync();
    let server = demo.invocation(&primary, "mariadb.service");
    let unacknowledged = || demo.sh(&primary, "mariadb -NBe \"SHOW STATUS LIKE 'Rpl_semi_sync_master_no_tx'\"");
    let before = unacknowledged();

    let writer = Writer::start(&demo);
    commit_in_bursts(&demo);
    for action in ["kill --signal=KILL", "restart"].repeat(3) {
        let process = demo.invocation(&replica, UNIT);
        demo.sh(&replica, &format!("systemctl {action} {UNIT}"));
        eventually("the forwarder runs again", LIMIT, || demo.invocation(&replica, UNIT) != process);
        writer.await_writes(100, LIMIT);
    }
    let written = writer.stop();
    println!("{:?} without an acknowledged write", written.longest_gap);
    assert_eq!((written.failed, unacknowledged()), (0, before));
    assert_eq!(demo.primary_and_sync(), (primary.clone(), replica.clone()));
    HOSTS.iter().for_each(|host| written.assert_on(&demo, host));

    // A longer failure is handled like a lost replica: the other one takes its role.
    demo.sh(&primary, "mariadb platform -e 'TRUNCATE written'");
    let writer = Writer::start(&demo);
    let process = demo.invocation(&replica, UNIT);
    demo.sh(&replica, &format!("systemctl kill --signal=STOP {UNIT}"));
    eventually("systemd replaces the frozen forwarder", LIMIT, || demo.invocation(&replica, UNIT) != process);
    demo.wait_for_recovery("the replica receives again");

    let history = || demo.run(&["history"]).stdout;
    demo.sh(&demo.primary_and_sync().1, &format!("systemctl stop {UNIT}"));
    eventually("the start is recorded", LIMIT, || history().says(msg!("note-history-forwarder-started")));
    demo.wait_for_recovery("the agent has started the forwarder");

    let replica = demo.primary_and_sync().1;
    let mask = format!("systemctl stop {UNIT}; ln -sf /dev/null /etc/systemd/system/{UNIT}; systemctl daemon-reload");
    let occupy = format!("socat TCP-LISTEN:{},bind=127.0.0.1,reuseaddr,fork /dev/null", ADDRESS.port());
    demo.sh(&replica, &format!("{mask}; systemd-run -q -u other {occupy}"));
    let is_reported = || demo.status().stdout.says(msg!("note-replication-forwarder-stopped"));
    eventually("status names the stopped forwarder", LIMIT, is_reported);
    writer.await_writes(20, LIMIT);
    let refused = demo.sh(&replica, &format!("! {} relay-forwarder 2>&1", wire::PROGRAM));
    assert!(refused.contains(&ADDRESS.to_string()), "{refused}");
    demo.sh(&replica, "systemctl stop other");
    demo.run(&["apply", "--yes"]);
    demo.wait_for_recovery("`apply` has replaced the mask");

    let replica = demo.primary_and_sync().1;
    let process = demo.invocation(&replica, "mariadb.service");
    demo.sh(&replica, "setpriv --reuid=mysql touch /run/quorate/relay/flush-failed");
    eventually("a failed flush restarts the replica", LIMIT, || {
        demo.invocation(&replica, "mariadb.service") != process
    });
    demo.wait_for_recovery("the replica has a new relay log");
    let cause = || msg!("note-history-server-killed", trigger = "relay-flush");
    eventually("the cause is recorded", LIMIT, || history().says(cause()));
    let written = writer.stop();
    HOSTS.iter().for_each(|host| written.assert_on(&demo, host));
    assert_eq!(demo.invocation(&primary, "mariadb.service"), server);
    assert_eq!(demo.primary(), primary);
}

/// Concurrent commits make acknowledgements share flushes.
fn commit_in_bursts(demo: &Demo) {
    let (address, password) = (demo.database_vip(), demo.password("platform"));
    connect(&address, &password).unwrap().query_drop("CREATE TABLE bursts (v SERIAL)").unwrap();
    std::thread::scope(|scope| {
        for _ in 0..16 {
            scope.spawn(|| {
                let mut session = connect(&address, &password).unwrap();
                (0..50).for_each(|_| session.query_drop("INSERT INTO bursts VALUES ()").unwrap());
            });
        }
    });
    assert_eq!(demo.select(demo.primary(), "COUNT(*) FROM bursts"), "800");
}
