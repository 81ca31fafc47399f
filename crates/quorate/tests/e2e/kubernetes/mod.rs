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
    let file = EXAMPLE.replace("1.29.4", "1.29.4, backup: { to: { directory: { path: /srv/backup } } }");
    let mut demo = Demo::with_kubernetes("e2e-kubernetes", (&file, "node4"), 5, &["1.29.4"], Release::Bookworm);
    demo.nothing_to_do();
    eventually("the first snapshot comes unasked", Duration::from_secs(30), || {
        demo.try_sh("node3", "ls /srv/backup/demo/kubernetes/*.pki").0 == 0
    });
    for master in MASTERS {
        assert_eq!(demo.nodes(master), NODES.map(|node| format!("{node} Ready v1.29.4")));
    }
    // No worker has more than the authorities' certificates, and nothing lets another one in.
    assert_eq!(demo.sh("node5", "ls /etc/kubernetes/pki"), "ca.crt\nclient-ca.crt\n");
    eventually("no token is left", LIMIT, || {
        !demo.kubectl("node1", "-n kube-system get secrets").contains("bootstrap-token")
    });
    demo.edit("name: node5,", "name: other,");
    let renamed = demo.run(&["plan"]);
    assert!(renamed.code != 0 && format!("{renamed:?}").contains("as the node node5"), "{renamed:?}");
    demo.edit("name: other,", "name: node5,");
    a_wrong_repository_changes_nothing(&demo);
    demo.start_pods();
    demo.pods_answer("node1", &NODES);
    snapshots_are_taken(&demo);
    status_schedules_a_pod(&demo);

    let rounds = if proof() { 10 } else { 1 };
    for fault in cases(["kill", "cut", "freeze"], 1).into_iter().cycle().take(rounds) {
        holder_is_lost(&mut demo, fault);
    }
    let holder = demo.api_holder();
    let other = MASTERS.into_iter().find(|master| *master != holder).unwrap();
    let of_holder = ["kill host", "freeze kube-etcd", "stop kubelet"].map(|fault| format!("{fault} {holder}"));
    let faults = cases(of_holder.into_iter().chain([format!("cut host {other}"), format!("pause host {other}")]), 1);
    let words: Vec<_> = faults.iter().flat_map(|fault| ["--fault", fault]).collect();
    let report = assert_as_predicted(&demo.drill_for("15", &words), faults.len());
    assert!(faults.iter().all(|fault| said(&report, fault, "control") == (true, "served")));

    demo.lab.kill_all(&NODES).unwrap();
    demo.lab.start_all(&NODES).unwrap();
    demo.is_well();
    demo.pods_answer("node3", &NODES);
    demo.nothing_to_do();
}

fn a_wrong_repository_changes_nothing(demo: &Demo) {
    let settings = || {
        demo.sh(
            "node5",
            "cat /etc/containerd/config.toml /etc/containerd/certs.d/*k8s*/* /usr/local/lib/*/current/*.env",
        )
    };
    let (before, wrong) = (settings(), "1.29.4, imageRepository: wrong.example.com/k8s,");
    demo.edit("1.29.4,", wrong);
    let said = format!("{:?}", demo.run(&["apply", "--yes"]).expect(1));
    assert!(said.contains("could not be pulled") && !said.contains("level=debug"), "{said}");
    assert_eq!(settings(), before);
    demo.edit(wrong, "1.29.4,");
    demo.settles(&["apply", "--yes"]);
}

fn snapshots_are_taken(demo: &Demo) {
    demo.sh("node3", "rm -rf /srv/backup/demo/kubernetes /srv/backup/demo/etcd");
    demo.run(&["snapshot", "take"]).expect(0);
    for words in [&["snapshot", "list", "--json"][..], &["snapshot", "list", "--json", "--kubernetes"]] {
        assert_eq!(demo.run(words).expect(0).json().as_array().unwrap().len(), 1);
    }
    let file = demo.directory().join("saved").display().to_string();
    demo.run(&["snapshot", "save", "--kubernetes", "--backup", "latest", &file]).expect(0);
    assert!(String::from_utf8_lossy(&std::fs::read(&file).unwrap()).contains("/registry/deployments/default/web"));
    assert!(std::fs::read_to_string(file + ".pki").unwrap().contains("sa.key"));
    assert_eq!(demo.try_sh("node3", "grep -rlE 'PRIVATE KEY|/registry/' /srv/backup").1, "");
    demo.sh("node3", "mv /srv/backup /srv/gone");
    assert!(demo.run(&["status"]).expect(3).stdout.contains("/srv/backup"));
    demo.sh("node3", "mv /srv/gone /srv/backup");
}

/// Neither a lease that no scheduler has nor a webhook that is down fails any other probe.
fn status_schedules_a_pod(demo: &Demo) {
    let checked = || demo.run(&["status", "--json"]).json()["platform"][0].clone();
    eventually("a pod is scheduled", LIMIT, || checked()["healthy"] == 1);
    let lease = r#"{"spec":{"holderIdentity":"nobody","leaseDurationSeconds":600}}"#;
    demo.kubectl("node1", &format!("-n kube-system patch lease kube-scheduler -p '{lease}'"));
    eventually("none is", LIMIT, || checked().to_string().contains("kubernetes-unscheduled"));
    demo.kubectl("node1", "-n kube-system delete lease kube-scheduler");
    demo.create("node1", include_str!("webhook.yaml"));
    eventually("none is made", LIMIT, || checked().to_string().contains("kubernetes-no-pod"));
    demo.kubectl("node1", "delete validatingwebhookconfiguration down");
    let nowhere = r#"{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null},"template":{"spec":{"nodeSelector":{"no":"where"}}}}}"#;
    demo.kubectl("node1", &format!("-n kube-system patch deployment coredns -p '{nowhere}'"));
    eventually("CoreDNS is missed", LIMIT, || demo.run(&["status", "--json"]).stdout.contains("kubernetes-no-dns"));
    demo.kubectl(
        "node1",
        &format!("-n kube-system patch deployment coredns -p '{}'", nowhere.replace(r#""where""#, "null")),
    );
    demo.is_well();
    assert_eq!(demo.kubectl("node1", "-n kube-system get pods -o name -l quorate.dev/probe"), "");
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
