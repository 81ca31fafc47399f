//! Kubernetes with the container runtime from the engine image.

use lab::{Options, Release};

use super::packaged_without;
use crate::drills::assert_as_predicted;
use crate::image::image_for;
use crate::kubernetes::NODES;
use crate::kubernetes::site::{CONTROL_NODES, LIMIT, PACKAGED};
use crate::support::{Demo, eventually, options};

const VERSION: &str = "1.29.4";

fn image() -> String {
    image_for("kubernetes", &[PACKAGED]).display().to_string()
}

fn deploy(lab: &str, example: &str, nodes: &[&str], release: Release) -> Demo {
    let file = example.replace("spec:\n", &format!("spec:\n  engines: {}\n", image()));
    let hosts = Options { bare: true, release, ..options(lab, nodes.len()) };
    let demo = Demo::with_kubernetes_on(hosts, (&file, nodes.last().unwrap()), &[VERSION]);
    demo.assert_plan_is_empty();
    demo.start_pods();
    demo.await_pods_reachable("node1", nodes);
    demo
}

/// Debian 11's C library is too old for the image's binaries.
#[test]
fn kubernetes_from_the_engine_image_survives_a_control_plane_node_loss() {
    let demo = deploy("e2e-kube-bare", PACKAGED, &NODES, Release::Bullseye);
    assert_as_predicted(&demo.drill_for("15", &["--fault", &format!("kill host {}", demo.api_vip_holder())]), 1);
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(demo.try_sh("node4", "pgrep -x 'containerd|httpd'; ls -d /opt/quorate/engines").1, "");
}

#[test]
fn the_cloudpods_and_rainbond_examples_are_deployed() {
    let cloudpods = include_str!("../../../../../../examples/cloudpods-kubernetes.yaml").replace("1.24.17", VERSION);
    let rainbond = include_str!("../../../../../../examples/rainbond-5.17-kubernetes.yaml")
        .replace("1.27.16", VERSION)
        .replace("glusterfs: {}", "glusterfs: { systemDisk: true }");
    for file in [cloudpods, rainbond] {
        deploy("e2e-kube-platforms", &file, &CONTROL_NODES, Release::Trixie);
    }
}

#[test]
fn pods_keep_running_while_the_runtime_changes_to_the_image_and_back() {
    let file = packaged_without(&NODES[1..]);
    let demo = Demo::with_kubernetes("e2e-kube-image", (&file, "node1"), 1, &[VERSION], Release::Bookworm);
    demo.start_pods();
    // Excludes the children that handle a single request.
    let processes = || demo.sh("node1", "pgrep -x httpd -P $(pgrep -d, '^sh$|containerd-shim')");
    for (source, directory) in [(&*image(), "/opt/quorate/"), ("packages", "/usr/bin/")] {
        eventually("both servers run", LIMIT, || processes().lines().count() == 2);
        let before = processes();
        demo.run_until_healthy(&["apply", "--yes", "--engines", source]);
        demo.assert_plan_is_empty();
        assert!(
            demo.sh("node1", "readlink /proc/$(systemctl show -p MainPID --value containerd)/exe")
                .starts_with(directory)
        );
        assert_eq!(processes(), before);
        demo.kubectl("node1", "delete pods --all --now");
        demo.start_pods();
        demo.await_pods_reachable("node1", &["node1"]);
    }
}
