//! Images and bundles for two architectures, tested on x86-64 hosts.

use std::fs;

use lab::Options;

use super::{arm_image, image};
use crate::bootstrap::{EXAMPLE, assert_output};
use crate::messages::msg;
use crate::support::{Demo, HOSTS, options};

const PACKAGES: &str = "packages: { names: [hello] }\n";
const CURRENT: &str = "/opt/quorate/engines/current";

#[test]
fn hosts_use_the_image_and_packages_of_their_architecture() {
    let demo = Demo::with_options(EXAMPLE, Options { bare: false, ..options("e2e-architectures", 4) });
    let [x86, arm] = [image(), arm_image()].map(|path| path.display().to_string());
    let no_image = || msg!("note-engines-no-architecture", architecture = "x86_64");
    demo.create_bundle_sources();
    // The recipe's container image is not built for ARM, and a bundle needs one of its platforms.
    let foreign = demo.bundle("foreign", &format!("{PACKAGES}platforms: [arm64, s390x]"), &[]);
    assert_output(
        demo.run(&["apply", "--yes", "--from", &foreign]),
        2,
        msg!("note-bundle-lacks-architecture", needs = "x86_64"),
    );
    assert_output(demo.run(&["check", "--hosts", "--engines", &arm]), 1, no_image());
    assert_output(demo.run(&["apply", "--yes", "--engines", &arm]), 1, no_image());
    assert_output(
        demo.run(&["check", "--engines", &arm, "--engines", &arm]),
        2,
        msg!("note-engines-same-architecture"),
    );
    demo.sh("node1", "test ! -e /etc/quorate && test ! -e /opt/quorate");

    let recipe = format!("{PACKAGES}engines: [{arm}, {x86}]");
    let both = demo.bundle("both", &recipe, &["--arch", "x86_64", "--arch", "aarch64"]);
    demo.run(&["apply", "--yes", "--from", &both]).expect(0);
    demo.sh("node3", &format!("test -d {CURRENT}/usr/lib/x86_64-linux-gnu"));
    demo.sh("node3", "apt-get -q update -o APT::Update::Error-Mode=any && apt-get -qy install hello && hello");
    let as_arm = "apt-get -o APT::Architecture=arm64 -o Dir::State::status=/dev/null -o Dir::Cache::pkgcache=";
    let chosen = demo.sh("node3", &format!("{as_arm} --simulate install hello"));
    assert!(chosen.contains("Inst libc6") && chosen.contains("[arm64]") && !chosen.contains("[amd64]"), "{chosen}");
    assert_output(
        demo.run(&["bootstrap", "push", &foreign]),
        2,
        msg!("note-bundle-lacks-architecture", needs = "x86_64"),
    );

    let listed = format!("spec:\n  engines: [{x86}, {arm}]\n");
    demo.edit("spec:\n", &listed);
    demo.assert_plan_is_empty();
    demo.edit(&listed, "spec:\n");
    copies_are_verified(&demo);
}

/// In a mixed cluster, the only host with an image may be one that is not trusted with the cluster state.
fn copies_are_verified(demo: &Demo) {
    let text = fs::read_to_string(demo.file()).unwrap();
    let gateway = format!("    - {{ name: node4, address: {}, roles: [gateway] }}\n", demo.address("node4"));
    let endpoint = format!("    - {{ name: platform, vip: {} }}\n", demo.platform_vip());
    let grown = text.replace("\n  endpoints:\n", &format!("{gateway}\n  endpoints:\n{endpoint}"));
    fs::write(demo.file(), grown).unwrap();

    let added = format!("{CURRENT}/usr/bin/added");
    demo.sh("node1", &format!("echo text > {added}"));
    assert_output(demo.run(&["apply", "--yes"]), 1, msg!("note-engines-copy-modified", host = "node1"));
    demo.sh("node4", "test ! -e /opt/quorate");
    demo.sh("node1", &format!("rm {added}"));
    demo.apply().expect(0);

    for host in HOSTS {
        demo.sh(host, &format!("rm {CURRENT}/usr/share/quorate/image.json"));
    }
    assert_output(demo.run(&["apply", "--yes"]), 0, msg!("note-plan-engines-copied", source = "node4"));
    demo.assert_plan_is_empty();
}
