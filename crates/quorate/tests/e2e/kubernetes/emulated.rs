//! A worker with its own kernel, so that it has cgroup v2 even if this machine does not.

use lab::{Options, VmSize};

use super::site::{EXAMPLE, LIMIT, web_responds};
use super::workflows::remove_hosts;
use crate::support::{Demo, eventually, options};

#[test]
fn a_worker_with_cgroup_v2_joins_and_runs_pods() {
    let file = remove_hosts(&EXAMPLE, &["node2", "node3", "node4", "node5"])
        .replace("\n  endpoints:", "    - { name: node2, address: 10.88.0.12, roles: [compute] }\n\n  endpoints:");
    let (vms, vm_size) = (vec!["node2".to_owned()], VmSize { processors: 2, mib: 2048 });
    let hosts = Options { vms, vm_size, bare: false, ..options("e2e-kube-cgroup2", 2) };
    let demo = Demo::with_kubernetes_on(hosts, (&file, "node1"), &["1.34.3"]);
    assert_eq!(demo.sh("node2", "stat -f -c %T /sys/fs/cgroup"), "cgroup2fs\n");
    assert_eq!(demo.nodes("node1"), ["node1 Ready v1.34.3", "node2 Ready v1.34.3"]);

    let limited = include_str!("pods.yaml").replace(
        "          readinessProbe:",
        "          resources: { limits: { memory: 96Mi } }\n          readinessProbe:",
    );
    demo.create("node1", &limited);
    demo.kubectl("node1", "rollout status deployment/web --timeout=300s");
    // Only cgroup v2 has this file.
    assert_eq!(demo.kubectl("node1", "exec deployment/web -- busybox cat /sys/fs/cgroup/memory.max"), "100663296\n");
    for node in ["node1", "node2"] {
        eventually(&format!("the pods answer through {node}"), LIMIT, || web_responds(demo.web_address(node)));
    }
}
