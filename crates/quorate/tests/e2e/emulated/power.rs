//! A primary loses power under load. The host is emulated, so unflushed data is really lost.

use std::time::Duration;

use crate::support::witness::Witness;
use crate::support::{Demo, eventually};

/// The emulated host has only the database role, because it is many times slower than the containers.
const EMULATED: &str = "node4";
const OTHER: &str = "node3";
const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
/// Allows for slow operations of the emulated host, such as booting.
const LIMIT: Duration = Duration::from_secs(240);

#[test]
fn power_loss_on_the_primary_loses_no_acknowledged_write() {
    let hosts = EXAMPLE
        .replace(
            "address: 10.88.0.11, roles: [control, gateway, database]",
            "address: 10.88.0.11, roles: [control, gateway]",
        )
        .replace(
            "address: 10.88.0.12, roles: [control, gateway, database]",
            "address: 10.88.0.12, roles: [control, gateway]",
        );
    let emulated = "failureDomain: { rack: c } }\n    - { name: node4, address: 10.88.0.14, roles: [database] }\n";
    let mut demo =
        Demo::with_vm("e2e-power", &hosts.replacen("failureDomain: { rack: c } }\n", emulated, 1), 4, EMULATED);
    // A watchdog device, which containers cannot have.
    demo.sh(EMULATED, "modprobe softdog && test -c /dev/watchdog0");
    demo.apply().expect(0);
    // A stopped agent disarms the watchdog. A killed one does not, because it is restarted at once.
    let kill_and_await_restart = "systemctl kill --signal=KILL quorate-agent; sleep 1; until systemctl is-active quorate-agent; do sleep 0.5; done";
    demo.sh(EMULATED, kill_and_await_restart);
    assert_watchdog(&demo, "active", "20s");
    demo.sh(EMULATED, "systemctl stop quorate-agent");
    assert_watchdog(&demo, "inactive", "0");
    demo.sh(EMULATED, "systemctl start quorate-agent");
    assert_watchdog(&demo, "active", "20s");
    if demo.primary_and_sync().0 != EMULATED {
        demo.run(&["db", "switchover", "--to", EMULATED]).expect(0);
    }
    eventually("the emulated host is primary", LIMIT, || demo.has_roles(EMULATED, OTHER));

    let addresses = [OTHER, EMULATED].map(|h| (h, demo.lab.host(h).unwrap().address.to_string()));
    let witness = Witness::start(&demo, &addresses);
    std::thread::sleep(Duration::from_secs(10));
    let killed_at = witness.now();
    demo.lab.kill(EMULATED).unwrap();
    eventually("the other host is primary", LIMIT, || demo.db_status()["primary"] == OTHER);
    std::thread::sleep(Duration::from_secs(5));
    let recovered_at = witness.now();
    // An emulated replica would not keep up with the writers.
    witness.stop_writes();
    demo.lab.start(EMULATED).unwrap();
    eventually("the old primary follows", LIMIT, || demo.has_roles(OTHER, EMULATED));
    let record = witness.stop(&demo, &[OTHER, EMULATED]);
    println!("{:?}; writers waited {:?}", record.acknowledged(), record.longest_gap(killed_at, recovered_at));
    assert!(record.acknowledged().get(EMULATED).is_some_and(|n| *n > 20), "it was under load");
    record.assert_consistent();
    reset(&demo);
    the_relay_log_survives_power_loss_on_both_hosts(&mut demo);
}

/// The replica's relay log is the only remaining copy of the last acknowledged writes.
fn the_relay_log_survives_power_loss_on_both_hosts(demo: &mut Demo) {
    demo.hold_writes_in_relay_log(OTHER, EMULATED, 10);
    demo.lab.kill(OTHER).unwrap();
    demo.lab.kill(EMULATED).unwrap();
    demo.lab.start(EMULATED).unwrap();
    demo.force_failover_without_loss(EMULATED, 10);
}

/// A host whose systemd hangs is reset by its watchdog, and returns as a replica. It also loses its unflushed
/// replication position.
fn reset(demo: &Demo) {
    let boot = || demo.try_sh(EMULATED, "cat /proc/sys/kernel/random/boot_id").1;
    let before = boot();
    demo.sh(EMULATED, "modprobe softdog && systemctl restart quorate-agent");
    assert_watchdog(demo, "active", "20s");
    demo.sh(EMULATED, "echo 1 > /sys/fs/cgroup/init.scope/cgroup.freeze");
    // A login would wait for systemd.
    std::thread::sleep(Duration::from_secs(20));
    eventually("the host was reset", LIMIT, || {
        let now = boot();
        !now.trim().is_empty() && now != before
    });
    eventually("it follows again", LIMIT, || demo.has_roles(OTHER, EMULATED));
}

/// Asserts the watchdog's state in the kernel, and systemd's timeout for it.
#[track_caller]
fn assert_watchdog(demo: &Demo, state: &str, timeout: &str) {
    assert_eq!(demo.sh(EMULATED, "cat /sys/class/watchdog/watchdog0/state").trim(), state);
    assert_eq!(demo.sh(EMULATED, "systemctl show -p RuntimeWatchdogUSec --value").trim(), timeout);
}

impl Demo {
    /// Whether these hosts are the primary and the synchronous replica.
    fn has_roles(&self, primary: &str, synchronous: &str) -> bool {
        let status = self.db_status();
        status["primary"] == primary && status["record"]["sync"][0] == synchronous
    }
}
