//! A running cluster moves from the distribution's etcd and containerd to upstream releases.

use lab::Release;

use super::MAX_GAP;
use super::production::runtime::start_registries;
use super::site::{CONTROL_NODES, Requests, upstream_version, upstream_versions};
use super::workflows::{assert_refused_with, packaged_without};
use crate::messages::{Says, msg};
use crate::support::Demo;

/// Asserts that these control plane nodes run the upstream releases.
pub(super) fn assert_in_use(demo: &Demo, hosts: &[&str]) {
    let list_binaries =
        "for unit in quorate-kube-etcd containerd; do readlink /proc/$(systemctl show -P MainPID $unit)/exe; done";
    let expected =
        ["etcd", "containerd"].map(|it| format!("{}/{it}-{}/{it}\n", wire::kubernetes::RELEASES, upstream_version(it)));
    for host in hosts {
        assert_eq!(demo.sh(host, list_binaries), expected.concat(), "{host}");
    }
}

#[test]
fn a_cluster_moves_from_packages_to_upstream_releases() {
    let file = packaged_without(&["node4", "node5"]) + "# The bundle also has the upstream releases.\n";
    let demo = Demo::with_kubernetes("e2e-kube-upstream", (&file, "node3"), 3, &["1.29.4"], Release::Bookworm);
    demo.start_pods();
    let containers =
        || demo.kubectl("node1", "get pods -o 'jsonpath={.items[*].status.containerStatuses[*].containerID}'");
    let before = containers();

    demo.set_platform("upstream", "{ etcd: 3.6.5 }");
    assert_refused_with(&demo, &["apply", "--yes"], msg!("note-kubernetes-etcd-path", why = "jump"));
    let members = || CONTROL_NODES.map(|node| demo.invocation(node, "quorate-kube-etcd"));
    let unchanged = members();
    demo.set_platform("upstream", "{ etcd: 3.5.999 }");
    assert_refused_with(&demo, &["apply", "--yes"], msg!("note-kubernetes-upstream-unfetched"));
    assert_eq!(members(), unchanged);

    demo.set_platform("upstream", &upstream_versions());
    let writes = Requests::start(demo.api_write());
    let applied = demo.run_until_healthy(&["apply", "--yes"]);
    let gap = writes.longest_gap();
    // The gap is the only evidence that the members restarted one at a time.
    assert!(gap <= MAX_GAP, "no write for {gap:.2?}");
    assert!(applied.stdout.says(msg!("note-plan-kubernetes-etcd-version")), "{applied:?}");
    assert_in_use(&demo, &CONTROL_NODES);
    assert_eq!(containers(), before);
    demo.assert_plan_is_empty();
    demo.kubectl("node1", "delete pods --all --now");
    demo.start_pods();
    demo.await_pods_reachable("node1", &CONTROL_NODES);

    demo.unset_platform("upstream");
    assert_refused_with(&demo, &["apply", "--yes"], msg!("note-kubernetes-upstream-stays"));
    demo.set_platform("upstream", &upstream_versions());
    a_snapshot_is_restored(&demo);
    system_images_come_from_a_private_registry(&demo);

    lose_container(&demo, "node2", demo.sh("node2", "pgrep --newest -x kube-scheduler").trim());
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    let find_leftovers = "pgrep -l 'kube|containerd|coredns'; ls -d /usr/local/lib/quorate-kubernetes /var/lib/kubelet/config.json; \
                find /usr/local -name ctr -o -name containerd.service";
    for host in CONTROL_NODES {
        assert_eq!(demo.try_sh(host, find_leftovers).1, "", "{host}");
    }
}

/// Makes containerd forget a running container, as it does when systemd has moved the process on cgroup v1.
pub(super) fn lose_container(demo: &Demo, host: &str, pid: &str) {
    if demo.try_sh(host, "test -d /sys/fs/cgroup/devices").0 != 0 {
        return;
    }
    demo.sh(host, &format!("echo {pid} > /sys/fs/cgroup/devices/cgroup.procs && systemctl restart containerd"));
    let tasks = demo.sh(host, "ctr --namespace k8s.io tasks list");
    assert!(tasks.contains("RUNNING") && !tasks.split_whitespace().any(|word| word == pid), "{pid} is in {tasks}");
}

fn a_snapshot_is_restored(demo: &Demo) {
    let snapshot = demo.directory().join("saved").display().to_string();
    demo.run(&["snapshot", "save", "--kubernetes", &snapshot]).expect(0);
    demo.kubectl("node1", "create configmap later");
    demo.run_until_healthy(&["snapshot", "restore", "--replace", "--yes", "--kubernetes", &snapshot]);
    assert!(!demo.kubectl("node2", "get configmaps").contains("later"));
    demo.await_pods_reachable("node2", &CONTROL_NODES);
}

fn system_images_come_from_a_private_registry(demo: &Demo) {
    let ([_, tls], entries) = start_registries(demo, "node1");
    demo.set_platform("registries", &entries);
    demo.set_platform("imageRepository", &format!("'{tls}/private'"));
    demo.run_until_healthy(&["apply", "--yes"]);
    let manifest = demo.sh("node2", "cat /etc/kubernetes/manifests/kube-apiserver.yaml");
    assert!(manifest.contains(&format!("{tls}/private/kube-apiserver")), "{manifest}");
}
