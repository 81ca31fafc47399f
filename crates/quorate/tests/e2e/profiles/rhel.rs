//! Specifics of the RHEL family: firewalld, the nftables and chrony services, and the MariaDB option files.

mod emulated;

use std::time::Duration;

use lab::Profile;

use crate::bootstrap::assert_output;
use crate::image::image;
use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const LEFTOVER: &str = "/etc/my.cnf.d/mariadb-server.cnf";
const NFTABLES: &str = "/etc/sysconfig/nftables.conf";
const SSH_ONLY: &str = "table inet filter {
  chain input {
    type filter hook input priority filter; policy drop;
    ct state established,related accept
    iif lo accept
    tcp dport 22 accept
  }
}
";

#[test]
fn a_cluster_deploys_on_rocky_like_hosts_and_destroy_restores_them() {
    let image = image().display().to_string();
    let mut demo = Demo::with_profile(Profile::Rocky, "e2e-rhel", EXAMPLE, HOSTS.len());
    demo.edit("  networks:\n", "  time: {}\n  networks:\n");
    let time_service = "systemctl is-enabled chronyd; systemctl is-active chronyd; stat -c %U:%G /var/lib/chrony; true";
    let before = demo.sh("node2", time_service);
    assert_eq!(before, "enabled\nactive\nchrony:chrony\n");

    demo.sh("node2", &format!("printf '[mysqld]\\nlog-error=/var/log/mariadb/mariadb.log\\n' > {LEFTOVER}"));
    let found = demo.run(&["check", "--hosts", "--engines", &image]).expect(1).stdout;
    let inherited = msg!("note-preflight-options-inherited-log", options = format!("{LEFTOVER}: log_error"));
    assert!(found.says(inherited), "{found}");
    demo.sh("node2", &format!("rm {LEFTOVER}"));
    follow_firewall_advice(&demo);

    assert_output(demo.run(&["apply", "--yes"]), 1, msg!("note-preflight-installs-nothing"));
    demo.sh("node1", "test ! -e /etc/quorate && test ! -e /var/lib/quorate/state.json");
    demo.run(&["apply", "--yes", "--engines", &image]).expect(0);
    demo.wait_for_recovery("the new cluster is healthy");
    demo.assert_plan_is_empty();

    opening_a_port_moves_no_virtual_ip(&demo);
    nftables_is_managed_in_the_file_of_its_unit(&demo, "node3");
    a_stopped_agent_is_restarted_as_on_systemd_239(&demo, "node3");

    demo.lab.kill("node2").unwrap();
    demo.lab.start("node2").unwrap();
    demo.wait_for_recovery("the firewall rules outlast a reboot");
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(demo.sh("node2", time_service), before);
    assert_eq!(demo.sh("node3", &format!("cat {NFTABLES}")), SSH_ONLY);
}

/// Runs the commands of `check --hosts` verbatim, on all hosts at once.
fn follow_firewall_advice(demo: &Demo) {
    let advice = || {
        let report = demo.run(&["check", "--hosts", "--json"]).json();
        let findings = report.as_array().unwrap().iter();
        let firewall_findings = findings.filter(|finding| finding["code"] == "preflight-firewall");
        let text = |value: &serde_json::Value| value.as_str().unwrap().to_owned();
        firewall_findings.map(|found| (text(&found["host"]), text(&found["args"]["lines"]))).collect::<Vec<_>>()
    };
    let commands = advice();
    assert_eq!(commands.len(), HOSTS.len(), "{commands:?}");
    std::thread::scope(|scope| {
        for (host, lines) in &commands {
            scope.spawn(move || demo.sh(host, &format!("set -e\n{lines}")));
        }
    });
    assert!(advice().is_empty());
}

fn opening_a_port_moves_no_virtual_ip(demo: &Demo) {
    let observe = || {
        let transitions = "journalctl -u keepalived -o cat | grep -E 'Entering [A-Z]+ STATE'";
        let holders = [demo.platform_vip(), demo.database_vip()].map(|vip| demo.holders(&HOSTS, &vip));
        (holders, HOSTS.map(|host| demo.sh(host, transitions)))
    };
    let before = observe();
    demo.edit("{ name: platform, vip", "{ name: platform, tls: { redirect: false }, vip");
    follow_firewall_advice(demo);
    demo.edit("tls: { redirect: false }, ", "");
    assert_eq!(observe(), before);
}

fn nftables_is_managed_in_the_file_of_its_unit(demo: &Demo, host: &str) {
    let unit = "/etc/systemd/system/nftables.service";
    let by_script =
        format!("[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c \"nft -f - < {NFTABLES}\"");
    demo.sh(
        host,
        &format!(
            "set -e; printf %s '{SSH_ONLY}' > {NFTABLES}; echo '{by_script}' > {unit}; systemctl daemon-reload; \
             systemctl disable --now firewalld; systemctl start nftables"
        ),
    );
    demo.edit("  networks:\n", "  firewall: managed\n  networks:\n");
    let state = || demo.sh("node1", "sha256sum /var/lib/quorate/state.json");
    let before = state();
    assert_output(demo.run(&["check", "--hosts"]), 1, msg!("note-preflight-firewall-unmanaged", by = "nftables"));
    assert_output(demo.run(&["apply", "--yes"]), 1, msg!("note-firewall-unmanaged", by = "nftables"));
    assert_eq!(state(), before);

    demo.sh(host, &format!("rm {unit} && systemctl daemon-reload"));
    // The host may take longer to rejoin than `apply` waits.
    let applied = demo.run(&["apply", "--yes"]);
    assert!([0, 3].contains(&applied.code), "{applied:?}");
    demo.sh(host, "systemctl reload nftables && nft list ruleset | grep 2379 && test ! -e /etc/nftables.conf");
    demo.wait_for_recovery("the host is reachable again");
    demo.assert_plan_is_empty();
}

/// systemd 239 ignores `WatchdogSignal=`, and sends SIGABRT.
fn a_stopped_agent_is_restarted_as_on_systemd_239(demo: &Demo, host: &str) {
    let (directory, agent) =
        ("/run/systemd/system/quorate-agent.service.d", "$(systemctl show -p MainPID --value quorate-agent)");
    let before = demo.invocation(host, "quorate-agent");
    demo.sh(
        host,
        &format!(
            "set -e; mkdir {directory}; printf '[Service]\\nWatchdogSignal=SIGABRT\\n' > {directory}/239.conf; \
             systemctl daemon-reload; kill -STOP {agent}"
        ),
    );
    eventually("the agent is restarted", Duration::from_secs(30), || demo.invocation(host, "quorate-agent") != before);
    demo.sh(host, "journalctl -u quorate-agent -o cat | grep 'code=killed, status=6/ABRT'");
    demo.wait_for_recovery("the agent is back");
}
