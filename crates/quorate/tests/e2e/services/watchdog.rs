//! A virtual IP keeps one holder when other programs copy it or keepalived hangs, and hung proxies are restarted.

use std::time::{Duration, Instant};

use crate::drills::assert_as_predicted;
use crate::monitoring::status::scrape;
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(90);
/// Frozen processes appear to sleep, like deadlocked ones.
const BLOCK: &str = "echo 1 > $(find /sys/fs/cgroup -path \"*/system.slice/$unit.service/cgroup.freeze\")";
const STOP_WORKERS: &str = "kill -STOP $(pgrep -P $main)";
const SERVICE: &str = "  services:
    - name: web
      role: control
      publish: [{ port: 8080 }]
      run: { command: [/usr/bin/python3, -m, http.server, --protocol=HTTP/1.1, 8080] }
";
const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");

/// Host and `ip address` line of each copy of an address, except on `lo`.
fn copies(demo: &Demo, vip: &str) -> Vec<(&'static str, String)> {
    let copies_on = |host| {
        let listed = demo.sh(host, &format!("ip -o address show to {vip}"));
        listed.lines().filter(|line| !line.contains(": lo ")).map(|line| (host, line.to_owned())).collect::<Vec<_>>()
    };
    HOSTS.into_iter().flat_map(copies_on).collect()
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
fn copies_of_a_vip_are_removed_and_the_vip_moves_to_a_new_bridge() {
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
    demo.assert_both_vips_respond();
    let plan = demo.run(&["plan", "--json"]).expect(0).json();
    assert!(plan["steps"].as_array().unwrap().iter().all(|step| step["component"] != "vip"), "{plan:#}");
}

/// Runs `hang`, a script that may use `$unit` and `$main`, on the holder of the platform's address.
fn assert_restarted(demo: &Demo, unit: &str, hang: &str) {
    let host = sole_holder(demo, &demo.platform_vip(), "host0");
    let before = demo.invocation(host, unit);
    demo.sh(host, &format!("unit={unit}; main=$(systemctl show -p MainPID --value $unit); {hang}"));
    eventually(&format!("{unit} is restarted after `{hang}`"), LIMIT, || {
        demo.invocation(host, unit) != before && demo.try_sh(host, &format!("systemctl is-active {unit}")).0 == 0
    });
    demo.wait_for_recovery("the cluster is healthy");
}

fn assert_restart_count(demo: &Demo, expected: usize) {
    let log = HOSTS.map(|host| demo.sh(host, "journalctl -b -u quorate-watchdog -o cat")).concat();
    println!("{log}");
    assert_eq!(log.matches(" unit=").count(), expected, "no other unit was restarted");
}

#[test]
fn hung_daemons_are_restarted_unless_a_drill_froze_them() {
    let demo = Demo::deployed("e2e-hung");
    let vip = demo.platform_vip();
    let hangs =
        [("keepalived", STOP_WORKERS), ("keepalived", "kill -STOP $main"), ("nginx", STOP_WORKERS), ("haproxy", BLOCK)];
    for (unit, hang) in hangs {
        assert_restarted(&demo, unit, hang);
    }
    let fault = format!("freeze vip {}", sole_holder(&demo, &vip, "host0"));
    assert_as_predicted(&demo.drill(&["--fault", &fault]), 1);
    assert_restart_count(&demo, hangs.len());
}

#[test]
fn a_stalling_daemon_loses_its_virtual_ips() {
    let demo = Demo::deployed("e2e-stalling");
    let vip = demo.database_vip();
    for unit in ["haproxy.service", "keepalived.service"] {
        let (stalled, platform) = (sole_holder(&demo, &vip, "host0"), demo.holders(&HOSTS, &demo.platform_vip()));
        demo.lab.stall(stalled, unit, LIMIT).unwrap();
        eventually("status names the unit", LIMIT, || {
            let status = demo.status();
            status.code == 3 && status.stdout.contains("stalling-yields") && status.stdout.contains(unit)
        });
        eventually("a healthy host holds the address", LIMIT, || sole_holder(&demo, &vip, "host0") != stalled);
        for _ in 0..10 {
            std::thread::sleep(Duration::from_millis(500));
            assert!(!demo.holders(&HOSTS, &vip).contains(&stalled), "{unit}");
        }
        if unit == "haproxy.service" {
            assert_eq!(demo.holders(&HOSTS, &demo.platform_vip()), platform, "nginx is not affected");
        }
        demo.lab.clear_faults(stalled).unwrap();
    }
    assert_eq!(
        demo.run(&["history", "--json"]).json()["events"].to_string().matches("history-stalling-unit").count(),
        2
    );
    demo.wait_for_recovery("both hosts are candidates again");
}

#[test]
fn a_hung_gateway_is_restarted_but_an_idle_keepalived_checker_is_not() {
    let file = format!("{}{SERVICE}", model::preset(model::Preset::ThreeNode));
    let demo = Demo::deployed_as("e2e-hung-gateway", &file, HOSTS.len());
    // A checker process without checks, as on a former LVS director. Containers cannot be directors.
    demo.sh("node3", "echo DAEMON_ARGS=--all > /etc/default/keepalived; systemctl restart keepalived");
    let started = Instant::now();
    eventually("a checker runs, and the VRRP process can be identified", LIMIT, || {
        let script = "run=/proc/$(systemctl show -p MainPID --value keepalived)/root/run
                      kill -0 $(cat $run/checkers.pid) && kill -0 $(cat $run/vrrp.pid)";
        demo.try_sh("node3", script).0 == 0
    });
    demo.wait_for_recovery("the cluster is healthy");

    let hangs = [STOP_WORKERS, BLOCK];
    for hang in hangs {
        assert_restarted(&demo, "quorate-gateway", hang);
    }
    // Well past the six seconds after which a process counts as blocked.
    std::thread::sleep(Duration::from_secs(20).saturating_sub(started.elapsed()));
    assert_restart_count(&demo, hangs.len());
}

#[test]
fn a_stopped_watchdog_and_a_duplicate_vip_are_reported() {
    let demo = Demo::deployed("e2e-no-watchdog");
    let vip = demo.platform_vip();
    let holder = sole_holder(&demo, &vip, "host0");
    let other = HOSTS.into_iter().find(|host| *host != holder).unwrap();
    let exporting = |sample: &str| scrape(&demo).iter().filter(|text| text.contains(sample)).count();

    demo.sh(other, "systemctl stop quorate-watchdog");
    let status = demo.status().expect(3).json();
    assert!(status["capabilities"].as_array().unwrap().iter().all(|c| c["state"] == "healthy"), "{status:#}");
    let stopped = "quorate_probe_ok{component=\"watchdog\",name=\"runs\",cluster=\"demo\"} 0";
    eventually("one agent reports its watchdog", LIMIT, || exporting(stopped) == 1);

    // As on a host that an older release deployed.
    demo.sh(other, "mv /etc/quorate/watchdog.json /run");
    assert!(demo.status().expect(0).stdout.contains("\"watchdog-not-installed\""));
    demo.sh(other, "mv /run/watchdog.json /etc/quorate");

    demo.sh(other, &format!("ip address add {vip}/32 dev host0"));
    let held = format!("quorate_vip_held{{address=\"{vip}\",cluster=\"demo\"}} 1");
    eventually("two agents report the address", LIMIT, || exporting(&held) == 2);
    demo.sh(other, "systemctl start quorate-watchdog");
    eventually("one agent reports the address", LIMIT, || exporting(&held) == 1);
    demo.wait_for_recovery("the cluster is healthy");
}
