//! Kubernetes on lab hosts: it comes from one file and one bundle, and survives its masters.

mod life;
mod site;

use std::time::Duration;

use lab::{Cut, Release};

use crate::cases::{cases, proof};
use crate::drill::{assert_as_predicted, said};
use crate::support::{Demo, eventually};
use site::{EXAMPLE, LIMIT, MASTERS, Requests, web};

const NODES: [&str; 5] = ["node1", "node2", "node3", "node4", "node5"];
/// From the last write before the holder of the virtual IP is lost to the first after it.
const FAILOVER: Duration = Duration::from_secs(4);

#[test]
fn the_control_plane_survives_its_masters() {
    let mut demo = Demo::with_kubernetes("e2e-kubernetes", (EXAMPLE, "node4"), 5, &["1.29.4"], Release::Bookworm);
    demo.nothing_to_do();
    for master in MASTERS {
        assert_eq!(demo.nodes(master), NODES.map(|node| format!("{node} Ready v1.29.4")));
    }
    // No worker has more than the authority's certificate, and nothing lets another one in.
    assert_eq!(demo.sh("node5", "ls /etc/kubernetes/pki"), "ca.crt\n");
    eventually("no token is left", LIMIT, || {
        !demo.kubectl("node1", "-n kube-system get secrets").contains("bootstrap-token")
    });
    demo.edit("name: node5,", "name: other,");
    let renamed = demo.run(&["plan"]);
    assert!(renamed.code != 0 && format!("{renamed:?}").contains("as the node node5"), "{renamed:?}");
    demo.edit("name: other,", "name: node5,");
    demo.start_pods();
    demo.pods_answer("node1", &NODES);

    let rounds = if proof() { 10 } else { 1 };
    for fault in cases(["kill", "cut", "freeze"], 1).into_iter().cycle().take(rounds) {
        holder_is_lost(&mut demo, fault);
    }
    let holder = demo.api_holder();
    let faults = cases(["kill host", "freeze kube-etcd", "stop kubelet"].map(|fault| format!("{fault} {holder}")), 1);
    let words: Vec<_> = faults.iter().flat_map(|fault| ["--fault", fault]).collect();
    let report = assert_as_predicted(&demo.drill_for("15", &words), faults.len());
    assert!(faults.iter().all(|fault| said(&report, fault, "control") == (true, "served")));

    demo.lab.kill_all(&NODES).unwrap();
    demo.lab.start_all(&NODES).unwrap();
    demo.is_well();
    demo.pods_answer("node3", &NODES);
    demo.nothing_to_do();
}

fn holder_is_lost(demo: &mut Demo, fault: &str) {
    let (holder, address) = (demo.api_holder(), demo.web_at("node5"));
    let (writes, pages) = (Requests::start(demo.api_write()), Requests::start(move || web(address)));
    std::thread::sleep(Duration::from_secs(1));
    match fault {
        "kill" => demo.lab.kill(holder),
        "cut" => demo.lab.cut(Cut::Host(holder.to_owned())),
        _ => demo.lab.pause(holder),
    }
    .unwrap();
    std::thread::sleep(2 * FAILOVER);
    let (writes, pages) = (writes.longest_gap(), pages.longest_gap());
    println!("{fault} {holder}: no write for {writes:.2?}, no page for {pages:.2?}");
    assert!(writes <= FAILOVER && pages < FAILOVER / 2);
    if fault == "freeze" {
        // By the time that Kubernetes gives up on it, any kubelet that had waited for it would be given up too.
        let other = MASTERS.into_iter().find(|master| *master != holder).unwrap();
        let events =
            || demo.try_sh(other, "kubectl get events --field-selector reason=NodeNotReady,involvedObject.kind=Node").1;
        demo.kubectl(other, "delete events --all");
        eventually("the frozen node is given up", LIMIT, || events().contains(holder));
        let events = events();
        assert!(NODES.iter().all(|node| events.contains(node) == (*node == holder)), "{events}");
    }
    match fault {
        "kill" => demo.lab.start(holder),
        "cut" => demo.lab.heal(),
        _ => demo.lab.resume(holder),
    }
    .unwrap();
    demo.is_well();
}
