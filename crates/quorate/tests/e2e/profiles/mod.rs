//! Hosts that imitate other distributions, with their firewalls, network managers and resolvers running.

mod rhel;

use std::time::Duration;

use lab::Profile;

use crate::bootstrap::assert_output;
use crate::drills::assert_as_predicted;
use crate::image::image;
use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

const THREE_NODE: &str = include_str!("../../../../../examples/three-node.yaml");
const NAME: &str = "bootstrap.example.com";
const LIMIT: Duration = Duration::from_secs(120);

/// Asserts that preflight reports the firewall, then lets Quorate manage it.
fn manage_firewall(demo: &Demo, firewall: &str, options: &[&str]) {
    let check = [&["check", "--hosts"], options].concat();
    assert_output(demo.run(&check), 1, msg!("note-preflight-firewall", by = firewall));
    demo.edit("  networks:\n", "  firewall: managed\n  networks:\n");
}

/// Runs a command of the network manager that may remove addresses, on each host that holds a virtual IP.
fn assert_vips_survive(demo: &Demo, command: &str) {
    for vip in [demo.platform_vip(), demo.database_vip()] {
        demo.sh(demo.holders(&HOSTS, &vip)[0], command);
        demo.wait_for_recovery(command);
        eventually("one host holds the virtual IP", LIMIT, || demo.holders(&HOSTS, &vip).len() == 1);
    }
}

#[test]
fn three_rocky_like_hosts_pass_a_drill() {
    let image = image().display().to_string();
    let demo = Demo::with_profile(Profile::Rocky, "e2e-profile-rocky", THREE_NODE, HOSTS.len());
    manage_firewall(&demo, "firewalld", &["--engines", &image]);
    demo.run(&["apply", "--yes", "--engines", &image]).expect(0);
    demo.wait_for_recovery("the new cluster is healthy");
    demo.assert_both_vips_respond();

    // The managed firewall does not open etcd to this machine, so a drill omits that client and reports it.
    let omits_etcd = |report: &serde_json::Value| {
        report["notTested"].as_array().unwrap().iter().any(|it| it["what"] == "coordination")
    };
    let report = demo.drill_for("20", &["--fault", "kill host node3"]).expect(1).json();
    assert_eq!(report["trials"][0]["outcome"], "passed", "{report:#}");
    assert!(omits_etcd(&report), "{:#}", report["notTested"]);

    // With the documented firewall rule, the drill tests etcd too.
    let rule = format!("rule family=ipv4 source address={} port port=2379 protocol=tcp accept", demo.lab.operator());
    for host in HOSTS {
        demo.sh(
            host,
            &format!("firewall-cmd --add-rich-rule='{rule}' && firewall-cmd --permanent --add-rich-rule='{rule}'"),
        );
    }
    let report = assert_as_predicted(&demo.drill_for("20", &["--hosts-only"]), HOSTS.len());
    assert!(!omits_etcd(&report), "{:#}", report["notTested"]);
    // The drill has restarted every host.
    for host in HOSTS {
        let state = "firewall-cmd --state; nmcli -g GENERAL.CONNECTION,GENERAL.STATE device show host0; \
                     systemctl is-active chronyd; ps -o uid:1= -p $(systemctl show -p MainPID --value mariadb)";
        assert_eq!(demo.sh(host, state), "running\nhost0\n100 (connected)\nactive\n27\n", "{host}");
    }
    assert_vips_survive(&demo, "nmcli connection up host0");
    demo.assert_plan_is_empty();
}

/// The three-node example with a bootstrap pair that serves its own name on port 53.
fn with_name_servers() -> String {
    let signer = "A".repeat(128);
    let pair = format!(
        "    - {{ name: bootstrap, dns: {{ name: {NAME} }} }}\n\n  bootstrap:\n    signer: {signer}\n    dns: {{}}\n\n  database:\n"
    );
    THREE_NODE.replacen("gateway, database]", "gateway, database, bootstrap]", 2).replace("\n  database:\n", &pair)
}

/// Follows Quorate's advice for systemd-resolved.
fn set_name_servers(demo: &Demo, host: &str, servers: &[&str]) {
    let servers = servers.iter().map(|server| demo.address(server)).collect::<Vec<_>>().join(" ");
    let file = format!("[Resolve]\nDNS={servers}\nDomains=~{NAME}");
    demo.sh(host, &format!("echo '{file}' > /etc/systemd/resolved.conf; systemctl restart systemd-resolved"));
}

#[test]
fn bootstrap_dns_fails_over_on_ubuntu_like_hosts_with_systemd_resolved() {
    let mut demo = Demo::with_profile(Profile::Ubuntu, "e2e-profile-ubuntu", &with_name_servers(), HOSTS.len());
    demo.create_bundle_sources();
    let bundle = demo.bundle("first", "", &[]);
    manage_firewall(&demo, "ufw", &[]);
    assert_output(demo.run(&["check", "--hosts"]), 0, msg!("note-bootstrap-to-be-asked"));
    for host in HOSTS {
        set_name_servers(&demo, host, &["node1", "node2"]);
    }
    let checked = demo.run(&["check", "--hosts"]).expect(0).stdout;
    assert!(!checked.says(msg!("note-bootstrap-to-be-asked")), "{checked}");
    demo.run(&["apply", "--yes", "--from", &bundle]).expect(0);
    demo.wait_for_recovery("the new cluster is healthy");
    demo.run(&["bootstrap", "failback"]).expect(0);
    demo.assert_converged();

    set_name_servers(&demo, "node3", &["node1"]);
    let missing = msg!("note-bootstrap-one-resolver", missing = demo.address("node2"));
    eventually("the missing server is reported", LIMIT, || demo.run(&["bootstrap", "status"]).stdout.says(&missing));
    set_name_servers(&demo, "node3", &["node1", "node2"]);

    demo.lab.kill("node1").unwrap();
    eventually("the standby serves under the name", LIMIT, || demo.fetch_text_file(NAME) == "200 this is first");
    demo.lab.start("node1").unwrap();
    demo.run(&["bootstrap", "failback"]).expect(0);
    demo.wait_for_recovery("the restarted host has rejoined");
    let state =
        "ufw status | head -n 1; grep ^nameserver /etc/resolv.conf; networkctl list host0 | grep -ow configured";
    assert_eq!(demo.sh("node1", state), "Status: active\nnameserver 127.0.0.53\nconfigured\n");
    // `netplan apply` does this.
    assert_vips_survive(&demo, "networkctl reconfigure host0");
    demo.assert_converged();
}
