//! The pod network: `status` detects blocked traffic, and `firewall: managed` allows it.

use serde_json::Value;

use crate::kubernetes::site::{LIMIT, web_responds};
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

const NODE: &str = "node5";
/// Replaces only its own table: `flush ruleset` would also delete the rules of kube-proxy.
const RULES: &str = "table inet hardened
delete table inet hardened
table inet hardened {
  chain forward {
    type filter hook forward priority filter; policy drop;
  }
}
";
/// `status` cannot find this rule, because it evaluates only the input and forward hooks. The sender gets the same
/// error as from a closed port.
const REJECTS_EARLY: &str = "nft 'add table ip early; add chain ip early in { type filter hook prerouting priority -150; }; \
    add rule ip early in iifname != quorate0 ip saddr 10.244.0.0/16 tcp flags syn reject'";

/// Waits until the check has this many healthy nodes of five, and returns its notes as `host code`.
#[track_caller]
fn await_healthy_nodes(demo: &Demo, healthy: u64) -> Vec<String> {
    let mut check = Value::Null;
    eventually(&format!("{healthy} nodes pass the network check"), LIMIT, || {
        let status = demo.run(&["status", "--json"]).json();
        let mut checks = status["platform"].as_array().into_iter().flatten();
        check = checks.find(|check| check["check"] == "network").cloned().unwrap_or_default();
        println!("    {check}");
        check["total"] == 5 && check["healthy"] == healthy
    });
    let fault = |it: &Value| format!("{} {}", it[0].as_str().unwrap(), it[1]["code"].as_str().unwrap());
    check["notes"].as_array().unwrap().iter().map(fault).collect()
}

pub(super) fn a_firewall_between_pods_is_reported_and_opened(demo: &mut Demo) {
    await_healthy_nodes(demo, 5);
    demo.sh(NODE, REJECTS_EARLY);
    assert_eq!(await_healthy_nodes(demo, 4), ["node5 kubernetes-pods-isolated"]);
    // node4 is the only other worker.
    for command in [&["maintenance", "enter", "node4"][..], &["node", "reboot", "node4", "--yes"]] {
        let refused = demo.run(command).expect(1).stderr;
        assert!(refused.says(msg!("note-stop-loses")), "{refused}");
    }
    demo.sh(NODE, "nft delete table ip early");

    let reload = "nft -f /etc/nftables.conf";
    demo.sh(NODE, &format!("cp /etc/nftables.conf /root/ && cat > /etc/nftables.conf <<'END'\n{RULES}END\n{reload}"));
    assert_eq!(await_healthy_nodes(demo, 4), ["node5 kubernetes-pods-firewalled"]);
    let status = demo.run(&["status"]).expect(3).stdout;
    assert!(status.says(msg!("note-kubernetes-pods-firewalled", by = "nftables").on(NODE)), "{status}");
    let preflight = demo.run(&["check", "--hosts"]).expect(1).stdout;
    assert!(preflight.says(msg!("note-preflight-firewall", by = "nftables", what = "*(FORWARD)")), "{preflight}");
    eventually("the failure is published for the alert", LIMIT, || {
        demo.try_sh(NODE, "cat /run/quorate-kube-addons-network.json").1.contains("kubernetes-pods-isolated")
    });

    let printed: Vec<_> = status.lines().map(str::trim).filter(|line| line.starts_with("nft '")).collect();
    demo.sh(NODE, &format!("set -e\n{}", printed.join("\n")));
    await_healthy_nodes(demo, 5);
    demo.sh(NODE, reload);
    await_healthy_nodes(demo, 4);

    demo.edit("  networks:\n", "  firewall: managed\n  networks:\n");
    demo.run_until_healthy(&["apply", "--yes"]);
    demo.sh(NODE, reload);
    await_healthy_nodes(demo, 5);
    assert!(demo.sh(NODE, "nft list chain inet hardened forward").contains("policy drop"));
    for node in ["node1", NODE] {
        eventually(&format!("the NodePort answers at {node}"), LIMIT, || {
            (0..8).all(|_| web_responds(demo.web_address(node)))
        });
    }
    demo.assert_plan_is_empty();

    demo.edit("  firewall: managed\n", "");
    demo.sh(NODE, "nft delete table inet hardened && mv /root/nftables.conf /etc/");
    demo.kubectl("node1", "-n kube-system delete daemonset quorate-network-probe");
    demo.run_until_healthy(&["apply", "--yes"]);
    await_healthy_nodes(demo, 5);
}

pub(super) fn forwarding_survives_sysctl_conf(demo: &mut Demo) {
    demo.sh(NODE, "echo net.ipv4.ip_forward=0 >> /etc/sysctl.conf && echo 0 > /proc/sys/net/ipv4/ip_forward");
    eventually("the node daemon enables forwarding", LIMIT, || {
        demo.sh(NODE, "cat /proc/sys/net/ipv4/ip_forward") == "1\n"
    });
    let preflight = demo.run(&["check", "--hosts"]).stdout;
    assert!(preflight.says(msg!("note-kubernetes-forwarding-overridden")), "{preflight}");
    demo.sh(NODE, preflight.lines().map(str::trim).find(|line| line.starts_with("sed -i")).unwrap());
    assert_eq!(demo.try_sh(NODE, "grep ^net.ipv4.ip_forward /etc/sysctl.conf").1, "");
    demo.wait_until_healthy();
}
