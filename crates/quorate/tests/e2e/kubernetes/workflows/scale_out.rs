//! A cluster that has grown from one host to three no longer depends on the first.

use lab::Release;

use super::packaged_without;
use crate::kubernetes::site::LIMIT;
use crate::support::{Demo, eventually};

#[test]
fn pod_dns_works_without_the_first_host() {
    let file = packaged_without(&["node2", "node3", "node4", "node5"]);
    let mut demo = Demo::with_kubernetes("e2e-kube-grown", (&file, "node1"), 3, &["1.29.4"], Release::Bookworm);
    let dns = "-n kube-system get pods -l k8s-app=kube-dns -o wide --no-headers";
    demo.kubectl("node1", "-n kube-system rollout status deployment/coredns --timeout=120s");
    let [second, third] = [2, 3].map(|n| format!("node{n}={}1{n}", demo.prefix()));
    demo.run_until_healthy(&["node", "add", &format!("{second},{third}"), "--roles", "control"]);
    demo.run_until_healthy(&["apply", "--yes"]);
    eventually("CoreDNS is ready on another node", LIMIT, || {
        demo.kubectl("node2", dns).lines().any(|pod| pod.contains("1/1") && !pod.contains("node1"))
    });
    demo.kubectl("node2", "cordon node1");
    demo.start_pods();
    demo.lab.kill("node1").unwrap();
    demo.await_pods_reachable("node2", &["node2", "node3"]);
}
