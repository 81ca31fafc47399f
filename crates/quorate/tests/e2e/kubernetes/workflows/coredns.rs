//! Pods follow a switch of the bootstrap hosts by DNS only if CoreDNS has no address for the name (DCE-4).

use lab::Release;

use super::packaged_without;
use crate::kubernetes::site::LIMIT;
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

const NAME: &str = "bootstrap.example.com";

#[test]
fn an_address_pinned_in_coredns_is_reported() {
    let file = packaged_without(&["node2", "node3", "node4", "node5"]);
    let demo = Demo::with_kubernetes("e2e-kube-pinned", (&file, "node1"), 1, &["1.29.4"], Release::Bookworm);
    let address = demo.address("node1");
    demo.sh("node1", &format!("echo nameserver {address} > /etc/resolv.conf"));
    demo.edit(&format!("host: node1, names: [{NAME}]"), &format!("dns: {{ name: {NAME} }}"));
    demo.edit("bootstrap: { signer", "bootstrap: { dns: {}, signer");
    demo.run_until_healthy(&["apply", "--yes"]);
    let edit = |script: &str| {
        demo.kubectl(
            "node1",
            &format!("-n kube-system get configmap coredns -o yaml | sed '{script}' | kubectl replace -f -"),
        )
    };
    edit(&format!("s/^\\( *\\)errors/&\\n\\1hosts {{\\n\\1  {address} {NAME}\\n\\1  fallthrough\\n\\1}}/"));
    eventually("it is named", LIMIT, || demo.run(&["status"]).stdout.says(msg!("note-platform-name-in-coredns")));
    edit(&format!("/{NAME}/d"));
    demo.wait_until_healthy();
}
