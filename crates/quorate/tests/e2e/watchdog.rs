//! A virtual IP keeps one holder when other programs copy it or keepalived hangs, and hung proxies are restarted.

use std::time::Duration;

use crate::drill::assert_as_predicted;
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(90);
const REPLICATION: &str = include_str!("../../../../examples/replication.yaml");

/// Host and `ip address` line of each copy of an address, except on `lo`.
fn copies(demo: &Demo, vip: &str) -> Vec<(&'static str, String)> {
    let of = |host| {
        let listed = demo.sh(host, &format!("ip -o address show to {vip}"));
        listed.lines().filter(|line| !line.contains(": lo ")).map(|line| (host, line.to_owned())).collect::<Vec<_>>()
    };
    HOSTS.into_iter().flat_map(of).collect()
}

/// Waits until there is exactly one copy, whose line has this text.
#[track_caller]
fn sole_holder(demo: &Demo, vip: &str, text: &str) -> &'static str {
    let mut found = vec![];
    eventually(&format!("{vip} is on one host ({text})"), LIMIT, || {
        found = copies(demo, vip);
        matches!(&found[..], [(_, line)] if line.contains(text))
    });
    found[0].0
}

#[test]
fn copies_of_virtual_ips_are_removed_and_bridges_are_followed() {
    let demo = Demo::deployed_as("e2e-copies", REPLICATION, HOSTS.len());
    let (platform, database) = (demo.platform_vip(), demo.database_vip());
    // As on an LVS real server.
    demo.sh("node3", &format!("ip address add {platform}/32 dev lo"));
    for host in HOSTS {
        demo.sh(host, &format!("ip address replace {platform}/32 dev host0; ip address add {database}/32 dev host0"));
    }
    sole_holder(&demo, &platform, "host0");
    sole_holder(&demo, &database, "dynamic");
    demo.sh("node3", &format!("ip address del {platform}/32 dev lo"));

    // As Cloudpods does it: all addresses are copied to the bridge, without their lifetimes.
    let bridge = format!(
        "set -e; all=$(ip -4 -o address show dev host0 | awk '{{ print $4 }}' | tac)
         ip link add br0 address $(cat /sys/class/net/host0/address) up type bridge
         ip address flush dev host0; ip link set host0 master br0
         for address in $all; do ip address replace $address dev br0; done
         ip route replace default via {}",
        demo.lab.operator()
    );
    for host in HOSTS {
        demo.sh(host, &bridge);
    }
    demo.wait_for_recovery("the cluster is healthy without an apply");
    sole_holder(&demo, &platform, "br0");
    let primary = sole_holder(&demo, &database, "dynamic");
    demo.run(&["db", "switchover"]).expect(0);
    assert_ne!(sole_holder(&demo, &database, "br0"), primary);
    demo.assert_both_vips_answer();
    let plan = demo.run(&["plan", "--json"]).expect(0).json();
    assert!(plan["steps"].as_array().unwrap().iter().all(|step| step["component"] != "vip"), "{plan:#}");
}

#[test]
fn hung_daemons_are_restarted_unless_a_drill_froze_them() {
    let demo = Demo::deployed("e2e-hung");
    let vip = demo.platform_vip();
    let (parent, children) = ("kill -STOP $main", "kill -STOP $(pgrep -P $main)");
    // Frozen processes appear to sleep, like deadlocked ones.
    let blocked = "echo 1 > $(find /sys/fs/cgroup -path \"*/system.slice/$unit.service/cgroup.freeze\")";
    let hangs = [("keepalived", children), ("keepalived", parent), ("nginx", children), ("haproxy", blocked)];
    for (unit, hang) in hangs {
        let host = sole_holder(&demo, &vip, "host0");
        let before = demo.invocation(host, unit);
        demo.sh(host, &format!("unit={unit}; main=$(systemctl show -p MainPID --value $unit); {hang}"));
        eventually(&format!("{unit} is restarted after `{hang}`"), LIMIT, || {
            demo.invocation(host, unit) != before && demo.try_sh(host, &format!("systemctl is-active {unit}")).0 == 0
        });
        demo.wait_for_recovery("the cluster is healthy");
    }
    let fault = format!("freeze vip {}", sole_holder(&demo, &vip, "host0"));
    assert_as_predicted(&demo.drill(&["--fault", &fault]), 1);
    let log = HOSTS.map(|host| demo.sh(host, "journalctl -b -u quorate-watchdog -o cat")).concat();
    println!("{log}");
    assert_eq!(log.matches(" unit=").count(), hangs.len(), "no other unit was restarted");
}
