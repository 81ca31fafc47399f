//! Kubernetes keeps its objects when its machines move to another subnet.

use lab::Release;

use super::site::{LIMIT, PACKAGED};
use crate::members::readdress::move_machines;
use crate::support::{Demo, eventually};

const NODES: [&str; 2] = ["node1", "node2"];

#[test]
fn readdressing_to_another_subnet_keeps_the_kubernetes_objects() {
    let is_kept = |line: &&str| !["node3", "node4", "node5"].iter().any(|host| line.contains(host));
    let file: String = PACKAGED.split_inclusive('\n').filter(is_kept).collect();
    let file = file.replace("10.88.0.12, roles: [control]", "10.88.0.12, roles: [compute]");
    let mut demo = Demo::with_kubernetes("e2e-kube-readdress", (&file, "node1"), 2, &["1.29.4"], Release::Bookworm);
    demo.start_pods();
    demo.kubectl("node1", "create secret generic kept --from-literal=key=value");
    let objects = |demo: &Demo| {
        demo.kubectl("node1", "get node/node1 node/node2 deployment/web secret/kept -o jsonpath='{..uid} {..data}'")
    };
    let before = objects(&demo);

    // The worker also gets another host number, from which its pod subnet is derived.
    let previous = move_machines(&mut demo);
    let [old_address, new_address] = [12, 22].map(|number| format!("{}{number}", demo.prefix()));
    demo.lab.readdress("node2", new_address.parse().unwrap()).unwrap();
    demo.edit(&old_address, &new_address);
    demo.run_until_healthy(&["node", "readdress", "--yes"]);

    assert_eq!(objects(&demo), before);
    demo.await_pods_reachable("node1", &NODES);
    demo.try_api_write()().unwrap();
    demo.assert_plan_is_empty();
    eventually("no object has a former address", LIMIT, || {
        !demo.kubectl("node1", "get nodes,endpoints,configmaps,pods -A -o yaml").contains(&previous)
    });
}
