//! Images that are built with additional packages for specific cluster files.

use std::time::Duration;

use lab::{Options, Release};

use super::{image, image_for};
use crate::bootstrap::assert_output;
use crate::messages::msg;
use crate::support::cases::{cases, is_full_suite};
use crate::support::web::http_request;
use crate::support::{Demo, HOSTS, eventually, options};

const SERVICES: &str = include_str!("../../../../../examples/services.yaml");
const OFFLINE: &str = include_str!("../../../../../examples/offline.yaml");
const LIMIT: Duration = Duration::from_secs(60);

fn bare_demo(name: &str, file: &str, release: Release) -> Demo {
    Demo::with_options(file, Options { bare: true, release, ..options(name, HOSTS.len()) })
}

fn image_count(demo: &Demo) -> usize {
    demo.sh("node1", "ls -d /opt/quorate/engines/????????????????").lines().count()
}

#[test]
fn a_service_requires_an_image_with_its_packages() {
    let [plain, extended] = [image(), image_for("services", &[SERVICES])].map(|path| path.display().to_string());
    for release in cases(std::iter::once(Release::Trixie).chain(is_full_suite().then_some(Release::Bullseye)), 1) {
        let demo = bare_demo("e2e-bare-service", SERVICES, release);
        assert_output(demo.run(&["check", "--engines", &plain]), 0, msg!("engines-left-out", packages = "python3*"));
        assert_output(demo.run(&["check", "--hosts", "--engines", &plain]), 1, "--for");
        demo.run(&["check", "--hosts", "--engines", &extended]).expect(0);
        assert_output(demo.run(&["apply", "--yes", "--engines", &plain]), 1, "--for");
        demo.run(&["apply", "--yes", "--engines", &extended]).expect(0);
        demo.assert_plan_is_empty();
        let (status, page) = http_request(&format!("{}:80", demo.platform_vip()), "GET /", "Host: shop.example.com");
        assert!(status == 200 && page.contains("shop on node"), "{status} {page}");
        let nsenter = "nsenter -m -t $(systemctl show -p MainPID --value quorate-service-shop)";
        assert_eq!(demo.sh("node1", &format!("TZ=Asia/Shanghai {nsenter} date +%z")), "+0800\n");
        assert_output(
            demo.run(&["apply", "--yes", "--engines", &plain]),
            1,
            msg!("note-engines-lack", package = "python3"),
        );
        demo.edit("[python3]", "[python3, jq]");
        assert_output(demo.run(&["apply", "--yes"]), 1, msg!("note-engines-lack", package = "jq"));
        assert_eq!(image_count(&demo), 1);

        let text = std::fs::read_to_string(demo.file()).unwrap();
        std::fs::write(demo.file(), text.split("  services:").next().unwrap()).unwrap();
        demo.run(&["apply", "--yes", "--engines", &plain]).expect(0);
        assert_eq!(image_count(&demo), 2, "the one before stays");
        demo.sh(
            "node1",
            &format!("test -s {0} && ! grep python3 {0}", format_args!("{}/engines.json", wire::STATE_DIR)),
        );
    }
}

#[test]
fn the_bootstrap_endpoint_fails_over_by_dns() {
    let file = OFFLINE
        .replace("vip: 10.88.0.102, names: [bootstrap.example.com]", "dns: { name: bootstrap.example.com }")
        .replace("    mirrors:", "    dns: {}\n    mirrors:");
    let mut demo = bare_demo("e2e-bare-dns", &file, Release::Trixie);
    demo.create_bundle_sources();
    let bundle = demo.bundle("first", &format!("engines: {}", image_for("dns", &[&file]).display()), &[]);
    let [primary, standby, _] = HOSTS.map(|host| demo.address(host));
    for host in HOSTS {
        demo.sh(
            host,
            &format!("echo 'nameserver {primary}\nnameserver {standby}\noptions timeout:1' > /etc/resolv.conf"),
        );
    }
    assert_output(demo.run(&["plan", "--engines", image().to_str().unwrap()]), 1, "BIND");
    demo.run(&["apply", "--yes", "--from", &bundle]).expect(0);
    demo.assert_plan_is_empty();
    let resolve =
        |demo: &Demo| demo.try_sh("node3", &format!("/opt/quorate/bin/dig +short @{standby} bootstrap.example.com")).1;
    assert_eq!(resolve(&demo).trim(), primary);
    demo.lab.kill("node1").unwrap();
    eventually("the standby has the name", LIMIT, || resolve(&demo).trim() == standby);
}

/// The hosts can install packages, which the client needs, but lack nfs-ganesha.
#[test]
fn the_nfs_export_is_served_from_the_image() {
    let file = format!("{}    export: {{ vip: 10.88.0.106 }}\n", crate::storage::singleton::FILE);
    let demo = crate::storage::singleton::with_bricks("e2e-image-export", &file);
    demo.run(&["apply", "--yes", "--engines", image_for("export", &[&file]).to_str().unwrap()]).expect(0);
    demo.assert_plan_is_empty();
    demo.install("node3", &["libnfs-utils"]);
    demo.sh("node3", &format!("echo kept > /tmp/word; nfs-cp /tmp/word 'nfs://{}106//word?version=4'", demo.prefix()));
    assert_eq!(demo.sh("node1", "test ! -e /usr/bin/ganesha.nfsd && cat /shared/nfs/word"), "kept\n");
}
