//! Removing a gateway from a cluster whose root CA browsers trust.

use std::io::{BufRead, BufReader};
use std::process::Command;
use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway] }
    - { name: node2, address: 10.88.0.12, roles: [gateway] }
    - { name: node3, address: 10.88.0.13, roles: [gateway] }
  endpoints:
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com], tls: {} }
  services:
    - { name: web, hosts: [node1], publish: [{ port: 8080 }], run: { command: [/usr/bin/python3, -m, http.server, 8080] } }
";
const HOST_CA_BUNDLE: &str = "/etc/quorate/pki/ca.crt";

#[test]
fn hosts_reject_a_removed_gateways_certificate_and_browsers_keep_their_root_ca() {
    let demo =
        Demo::with_options(FILE, lab::Options { bare: false, ..crate::support::options("e2e-gateway-leaves", 3) });
    demo.apply().expect(0);
    demo.sh("node1", &format!("cp {HOST_CA_BUNDLE} /root/browser.crt"));
    let impersonate = "cd /root; cp /etc/quorate/gateway/issued/gateway.* .; \
        systemd-run -q -d openssl s_server -www -accept 8443 -key gateway.key -cert gateway.crt -cert_chain gateway.crt";
    demo.sh("node3", impersonate);
    let accepts = |roots: &str, server: &str| {
        let s_client = "openssl s_client -verify_return_error -verify_hostname platform.example.com";
        demo.try_sh("node1", &format!("{s_client} -CAfile {roots} -connect {server} </dev/null")).0 == 0
    };
    let (copy, gateways) = (format!("{}:8443", demo.address("node3")), format!("{}:443", demo.platform_vip()));
    eventually("the copy is accepted", Duration::from_secs(10), || accepts(HOST_CA_BUNDLE, &copy));

    assert!(
        demo.run(&["node", "remove", "node3", "--yes"])
            .expect(0)
            .stdout
            .says(msg!("note-node-had-outside-key", hosts = "node3"))
    );
    assert!(
        !accepts(HOST_CA_BUNDLE, &copy)
            && accepts(HOST_CA_BUNDLE, &gateways)
            && accepts("/root/browser.crt", &gateways)
    );
    assert!(accepts("/root/browser.crt", &copy), "as the command has said");

    // Resuming a CA rotation must not start another one, which would change the root that browsers trust.
    if interrupt_last_rotation_step(&demo) {
        assert!(
            !demo
                .run(&["secret", "rotate", "--authorities", "--yes"])
                .expect(0)
                .stdout
                .says(msg!("note-authority-announce"))
        );
    }
    assert!(accepts("/root/browser.crt", &gateways));

    demo.run(&["secret", "rotate", "--authorities", "--yes"]).expect(0);
    let root = std::fs::read_to_string(demo.state().join("quorate/demo/root-ca.crt")).unwrap();
    demo.sh("node1", &format!("echo '{root}' > /root/browser.crt"));
    assert!(!accepts("/root/browser.crt", &copy) && accepts("/root/browser.crt", &gateways));
    demo.assert_plan_is_empty();
}

/// Interrupts a CA rotation in its last step. Returns false if it finished before the signal arrived.
fn interrupt_last_rotation_step(demo: &Demo) -> bool {
    let (reader, writer) = std::io::pipe().unwrap();
    let args = ["secret", "rotate", "--authorities", "--keep-outside", "--yes"];
    let mut rotate = demo.command(&args).stdout(writer.try_clone().unwrap()).stderr(writer).spawn().unwrap();
    let mut lines = BufReader::new(reader).lines().map(Result::unwrap);
    lines
        .find(|line| line.says(msg!("note-authority-forget")))
        .and_then(|_| lines.find(|line| line.contains('✔')))
        .unwrap();
    assert!(Command::new("kill").args(["-INT", &rotate.id().to_string()]).status().unwrap().success());
    let rest: String = lines.collect();
    let code = rotate.wait().unwrap().code();
    println!("interrupted in the last step: {code:?}");
    assert!(code == Some(0) || (code == Some(130) && rest.contains("secret rotate --authorities")), "{rest}");
    code != Some(0)
}
