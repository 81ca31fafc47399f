//! A replicated database with `onReplicaLoss: block` and `timing: fast`.

use std::time::Duration;

use crate::support::witness::Witness;
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(60);

/// A server with unmanaged data is refused and left unchanged.
fn unmanaged_data_is_refused(demo: &Demo) {
    demo.sh("node2", "systemctl start mariadb && mariadb -e 'CREATE DATABASE somebodys'");
    let refused = demo.apply();
    assert_ne!(refused.code, 0, "{}", refused.stdout);
    let output = format!("{}{}", refused.stdout, refused.stderr);
    assert!(output.contains("somebodys") && output.contains("node2"), "{output}");
    assert_eq!(demo.sh("node2", "mariadb -NBe \"SHOW DATABASES LIKE 'somebodys'\""), "somebodys\n");
    for host in HOSTS {
        assert_eq!(demo.try_sh(host, "test -e /var/lib/mysql/platform").0, 1, "{host}: a database was created");
    }
    demo.sh("node2", "mariadb -e 'DROP DATABASE somebodys' && systemctl stop mariadb");
}

/// Simulates a hang in which the server serves existing sessions but sends new ones no handshake, by replacing its
/// socket. While commits wait for a replica, that is the only symptom of a hang.
fn hang_new_connections(demo: &Demo, host: &str) {
    let listen = "import socket, time; s = socket.socket(socket.AF_UNIX); s.bind('/run/mysqld/mysqld.sock'); \
                  s.listen(64); time.sleep(600)";
    demo.sh(host, "mv /run/mysqld/mysqld.sock /run/mysqld/known.sock");
    demo.sh(
        host,
        &format!("systemd-run --quiet --unit=mute --uid=mysql -p BindsTo=mariadb.service python3 -c \"{listen}\""),
    );
}

/// Drops only the replication traffic, for `time`.
fn cut_replication(demo: &Demo, primary: &str, time: Duration) {
    let chain = |name: &str, hook: &str, port: &str| {
        format!(
            "add chain inet cut {name} {{ type filter hook {hook} priority -20; }}; add rule inet cut {name} tcp {port} 3307 drop"
        )
    };
    let rules =
        format!("add table inet cut; {}; {}", chain("coming", "input", "dport"), chain("going", "output", "sport"));
    demo.sh(primary, &format!("nft '{rules}'"));
    std::thread::sleep(time);
    demo.sh(primary, "nft delete table inet cut");
}

/// With `onReplicaLoss: block`, no write is acknowledged while only one host has it. Failover also works with `timing:
/// fast`, and a rolling reboot loses nothing.
#[test]
fn writes_wait_for_a_replica_in_block_mode() {
    let mut demo = Demo::with("e2e-block", EXAMPLE, HOSTS.len());
    demo.edit("timing: safe ", "timing: fast ");
    demo.edit("onReplicaLoss: degrade", "onReplicaLoss: block");
    unmanaged_data_is_refused(&demo);
    demo.apply().expect(0);
    demo.wait_for_recovery("the database is whole");
    let witness = Witness::start(&demo, &demo.addresses());
    std::thread::sleep(Duration::from_secs(2));

    let (primary, sync, third) = demo.roles();
    // Stop the servers, not the hosts, so that etcd keeps its quorum. A server still acknowledges without its agent.
    let run_on = |hosts: &[&String], command: &str| hosts.iter().for_each(|host| drop(demo.sh(host, command)));
    let stop = "systemctl stop quorate-agent && systemctl kill --signal=KILL mariadb";
    let start = "systemctl start quorate-agent";

    // The third host has received the waiting commits, but was not synchronous at that time.
    let sync_lost_at = witness.now();
    run_on(&[&sync], stop);
    std::thread::sleep(Duration::from_secs(8));
    let confirmed = witness.now();
    run_on(&[&third], stop);
    std::thread::sleep(Duration::from_secs(3));
    let begun = witness.now();
    std::thread::sleep(Duration::from_secs(4));
    let ended = witness.now();
    let status = demo.run(&["db", "status"]);
    assert_ne!(status.code, 0, "{}", status.stdout);
    run_on(&[&sync, &third], start);
    demo.wait_for_recovery("the replicas are back");
    // With such a short lease, the primary may have changed.
    let second = demo.primary_and_sync().0;
    // Also cut the replicas off silently, for long enough that TCP retransmissions back off.
    cut_replication(&demo, &second, Duration::from_secs(8));
    demo.wait_for_recovery("replication goes on");
    // One replica loses its disk. Commits that wait for it must not block its clone.
    let (last, sync, third) = demo.roles();
    run_on(&[&sync, &third], stop);
    demo.sh(&third, "find /var/lib/mysql -mindepth 1 -delete; systemctl start quorate-agent");
    std::thread::sleep(Duration::from_secs(3));
    demo.run(&["db", "reinit", &third, "--yes"]).expect(0);
    eventually("the one with the copy confirms", LIMIT, || demo.db_status()["record"]["sync"][0] == third.as_str());
    run_on(&[&sync], start);
    demo.wait_for_recovery("the other one is back");
    // Count only fencing caused by the server, because such a short lease may also expire in etcd.
    let server_fencings =
        |host: &str| demo.sh(host, "journalctl -u quorate-agent | grep 'Fencing { why: \"server-' || true");
    for primary in [primary, second, last] {
        assert_eq!(server_fencings(&primary), "", "the server was fenced while it waited for a replica");
    }

    let (primary, sync, third) = demo.roles();
    let invocation = || demo.sh(&primary, "systemctl show -p InvocationID mariadb");
    let first_invocation = invocation();
    run_on(&[&sync, &third], stop);
    std::thread::sleep(Duration::from_secs(3));
    hang_new_connections(&demo, &primary);
    // Without a successor, the agent waits for 30 s.
    eventually("a server that hangs is restarted", Duration::from_secs(45), || invocation() != first_invocation);
    assert_ne!(server_fencings(&primary), "", "the hung server was not fenced");
    run_on(&[&sync, &third], start);
    demo.wait_for_recovery("the replicas are back again");

    demo.lab.kill(&primary).unwrap();
    let lost = witness.now();
    eventually("another host is primary", LIMIT, || demo.db_status()["primary"].as_str().is_some_and(|p| p != primary));
    demo.lab.start(&primary).unwrap();
    demo.wait_for_recovery("the killed primary is part of it again");
    let recovered_at = witness.now();

    for host in HOSTS {
        demo.sh(host, "systemctl --no-block reboot");
        std::thread::sleep(Duration::from_secs(5));
        demo.wait_for_recovery(&format!("{host} was restarted"));
    }
    let report = witness.stop(&demo, &HOSTS);
    println!(
        "{:?}; writers waited {:?} for a new primary",
        report.acknowledged(),
        report.longest_gap(lost, recovered_at)
    );
    report.assert_consistent();
    let gap = report.longest_gap(sync_lost_at, confirmed);
    println!("writers waited {gap:?} for the third host");
    // The window lasts 8 s. A shorter gap is the only evidence that the third host released the waiting commits.
    assert!(gap <= Duration::from_secs(5), "{gap:?} without the synchronous host");
    let unreplicated =
        report.history.operations.iter().filter(|o| o.succeeded() && o.sent >= begun && o.ended <= ended);
    assert_eq!(unreplicated.count(), 0, "acknowledged with no replica");
}
