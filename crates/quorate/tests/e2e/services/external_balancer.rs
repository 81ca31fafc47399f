//! An external load balancer in front of the gateways.

use std::collections::BTreeSet;
use std::process::Command;
use std::time::Duration;

use crate::messages::{Expected, Says, msg};
use crate::support::web::{HOST, http_request, server, server_report};
use crate::support::{CommandOutput, Demo, eventually};

const LIMIT: Duration = Duration::from_secs(30);
const BLOCK_PORT: &str =
    "nft 'table inet shut { chain input { type filter hook input priority 0; iif != lo tcp dport 7070 reject; }; }'";
/// The lab's third host is the balancer.
const FILE: &str = r#"apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway] }
    - { name: node2, address: 10.88.0.12, roles: [gateway] }
  endpoints:
    - { name: platform, external: { address: 10.88.0.13 }, ports: [80, 7070] }
  services:
    - name: web
      role: control
      publish: [{ port: 8080 }]
      run:
        command: [/usr/bin/python3, /opt/web/server.py, 8080]
        env: { HOST: "{{ host.name }}", VERSION: one }
        files:
"#;

#[test]
fn an_external_balancer_works_with_the_exported_config_and_is_monitored() {
    let demo = Demo::with("e2e-outside", &(FILE.to_owned() + &server()), 3);
    let mut export = Command::new(env!("CARGO_BIN_EXE_quorate"));
    export.args(["export", "balancer", "--for", "haproxy"]).arg(demo.file());
    let exported = CommandOutput::from(export.output().unwrap()).expect(0).stdout;
    let install_config = ["sh", "-c", "cat >> /etc/haproxy/haproxy.cfg && systemctl restart haproxy"];
    assert_eq!(demo.lab.exec_with_stdin("node3", &install_config, exported.as_bytes()).unwrap().code, 0, "{exported}");
    demo.apply().expect(0);
    let address = format!("{}13:7070", demo.prefix());
    assert_eq!(server_report(&address)["HOST"], "node1");
    let mut gateways = BTreeSet::new();
    eventually("both gateways are used", LIMIT, || {
        gateways.insert(http_request(&address, "GET /.quorate/healthz", HOST).1);
        gateways.len() == 2
    });

    each_gateway_is_probed(&demo);
    the_balancer_is_addressed_by_name(&demo);

    demo.sh("node3", BLOCK_PORT);
    let seen = demo.run(&["status"]);
    assert!(seen.code != 0 && seen.stdout.contains(&address), "{seen:?}");
    demo.sh("node3", "nft delete table inet shut");
    demo.sh("node2", "systemctl stop quorate-gateway");
    eventually("one gateway is left", LIMIT, || demo.status().code == 3);
    assert_eq!(server_report(&address)["HOST"], "node1");

    // The balancer is also monitored for ports that the platform serves, once they have been seen open (R517-2).
    let text = std::fs::read_to_string(demo.file()).unwrap();
    let platform_owned =
        text.split("  services:").next().unwrap().replace("ports: [80,", "portsBy: platform, ports: [80,");
    let platform =
        "  platform: { kind: rancher }\n  services: [{ name: mysql, hosts: [node1], capability: database }]\n";
    std::fs::write(demo.file(), platform_owned + platform).unwrap();
    demo.sh("node3", "systemctl stop haproxy");
    demo.apply().expect(0);
    let listen = "for port in 80 7070; do systemd-run --quiet socat TCP-LISTEN:$port,fork,reuseaddr SYSTEM:cat; done";
    ["node1", "node2"].into_iter().for_each(|host| drop(demo.sh(host, listen)));
    eventually("the balancer is named", LIMIT, || demo.run(&["status"]).stdout.contains(&address));
    demo.sh("node3", "sed -i /httpchk/d /etc/haproxy/haproxy.cfg; systemctl start haproxy");
    eventually("all is well", LIMIT, || demo.status().code == 0);
    set_gateway_state(&demo, "disable", &["node1", "node2"]);
    eventually("a balancer without servers is named", LIMIT, || demo.run(&["status"]).stdout.contains(&address));
}

/// Enables or disables these gateways in the balancer, for port 7070.
fn set_gateway_state(demo: &Demo, state: &str, gateways: &[&str]) {
    for gateway in gateways {
        let command = format!("{state} server demo_platform_7070/{gateway}");
        assert_eq!(demo.sh("node3", &format!("echo {command} | socat - /run/haproxy/admin.sock")).trim(), "");
    }
}

/// R517-2: the balancer stops using one gateway for one port, and then a firewall blocks that port.
fn each_gateway_is_probed(demo: &Demo) {
    let await_status =
        |text: Expected| eventually(&format!("{text:?}"), LIMIT, || demo.run(&["status"]).stdout.says(&text));
    set_gateway_state(demo, "disable", &["node2"]);
    await_status(msg!("note-endpoint-external-unused", port = 7070, endpoint = "platform", hosts = "node2"));
    demo.sh("node2", BLOCK_PORT);
    await_status(msg!("note-endpoint-external-shut", port = 7070, hosts = "node2"));
    demo.sh("node2", "nft delete table inet shut");
    set_gateway_state(demo, "enable", &["node2"]);
    eventually("both are used again", LIMIT, || {
        let seen = demo.run(&["status"]);
        seen.code == 0
            && !seen.stdout.says(
                msg!("note-endpoint-external-shut")
                    .or(msg!("note-endpoint-external-unused"))
                    .or(msg!("note-endpoint-external-silent"))
                    .or(msg!("note-endpoint-external-unresolved")),
            )
    });
}

/// The balancer has a DNS name that the hosts resolve. On this machine it is the loopback, so no DNS server is queried.
fn the_balancer_is_addressed_by_name(demo: &Demo) {
    const NAME: &str = "localhost";
    let address = format!("{}13", demo.prefix());
    let on_hosts = |script: &str| ["node1", "node2"].into_iter().for_each(|host| drop(demo.sh(host, script)));
    on_hosts(&format!("sed -i -e 's/\\b{NAME}\\b/loopback/' -e '1i {address} {NAME}' /etc/hosts"));
    demo.edit(&address, NAME);
    demo.apply().expect(0);
    let exports = |ok: u8| {
        let line =
            format!("quorate_probe_ok{{component=\"endpoint\",name=\"reach-platform-7070\",cluster=\"demo\"}} {ok}");
        let agent = format!("{}11:{}", demo.prefix(), wire::AGENT_PORT);
        eventually(&line, LIMIT, || http_request(&agent, "GET /metrics", HOST).1.contains(&line));
    };
    exports(1);
    set_gateway_state(demo, "disable", &["node1", "node2"]);
    exports(0);
    assert!(demo.run(&["status"]).expect(4).stdout.contains(&format!("{NAME}:7070")));
    set_gateway_state(demo, "enable", &["node1", "node2"]);
    demo.edit(NAME, &address);
    on_hosts(&format!("sed -i -e 1d -e 's/\\bloopback\\b/{NAME}/' /etc/hosts"));
    demo.apply().expect(0);
}
