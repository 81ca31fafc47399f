//! Partial faults: the lab injects them as described, and drills predict their effects.

use std::time::Duration;

use lab::{Cut, Impairment, LabGuard, Options};

use crate::drills::{assert_as_predicted, prediction_and_observation};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(60);

#[test]
fn the_lab_injects_and_clears_partial_faults() {
    let filesystems = vec!["/var/lib/etcd=64M".parse().unwrap()];
    let mut lab = LabGuard::up(Options { filesystems, ..Options::new("e2e-partial", 2) }).unwrap();
    let address = lab.host("node1").unwrap().address.to_string();
    for (impairment, size, expected) in [
        (Impairment::Mtu { bytes: 1400 }, "1300", 100..=100),
        (Impairment::Mtu { bytes: 1400 }, "1450", 0..=0),
        (Impairment::Loss { percent: 30 }, "56", 45..=90),
        (Impairment::Flap, "56", 40..=70),
    ] {
        lab.cut(Cut::Impaired { host: "node1".into(), impairment }).unwrap();
        let interval = if impairment == Impairment::Flap { "0.1" } else { "0.01" };
        let output = lab.exec("node2", &["ping", "-c100", "-W1", "-i", interval, "-s", size, &address]).unwrap();
        assert!(expected.contains(&output.stdout.matches("bytes from").count()), "{impairment:?}: {}", output.stdout);
        lab.heal().unwrap();
    }
    let succeeds = |script: &str| lab.exec("node1", &["sh", "-c", script]).unwrap().code == 0;
    assert!(lab.exhaust_inodes("node1", "/usr", LIMIT).is_err());
    lab.exhaust_inodes("node1", "/var/lib/etcd", Duration::from_secs(5)).unwrap();
    assert!(!succeeds("touch /var/lib/etcd/new"));
    eventually("the inodes are freed", LIMIT, || succeeds("touch /var/lib/etcd/new"));

    assert!(lab.stall("node1", "idle.service", LIMIT).is_err());
    assert!(succeeds("systemd-run --unit idle sleep infinity"));
    let is_stopped = || succeeds("grep -q '^State:.T' /proc/$(systemctl show -p MainPID --value idle)/status");
    lab.stall("node1", "idle.service", 3 * LIMIT).unwrap();
    for expected in [true, false, true] {
        eventually("the process stalls", LIMIT, || is_stopped() == expected);
    }
    lab.clear_faults("node1").unwrap();
    assert!(!is_stopped());
}

/// Each fault hits a host that is not the writer at that time.
fn standby_faults_are_survived(demo: &Demo, faults: &[&str]) {
    for fault in faults {
        let writer = demo.database_writer();
        let fault = fault.replace("HOST", HOSTS.into_iter().rfind(|host| *host != writer).unwrap());
        let report = assert_as_predicted(
            &demo.run(&["drill", "--yes", "--json", "--expect-loss", "--interval=100", "--fault", &fault]),
            1,
        );
        assert_eq!(prediction_and_observation(&report, &fault, "database"), (true, "served"));
    }
}

#[test]
fn galera_survives_partial_faults_on_a_standby() {
    let faults = ["misconfigure galera HOST", "lock galera HOST", "impair host HOST mtu 1400", "stall galera HOST"];
    standby_faults_are_survived(&Demo::deployed("e2e-partial-galera"), &faults);
}

#[test]
fn replication_survives_partial_faults_on_a_standby() {
    let demo =
        Demo::with_small_disks("e2e-partial-replicas", include_str!("../../../../../examples/replication.yaml"), 3);
    demo.apply();
    let faults = [
        "inodes replication HOST",
        "impair host HOST loss 30",
        "impair host HOST flap",
        "misconfigure replication HOST",
    ];
    standby_faults_are_survived(&demo, &faults);
}
