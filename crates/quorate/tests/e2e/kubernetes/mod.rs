//! Kubernetes is deployed from one file and one bundle, and survives the loss of a control plane node.

mod emulated;
mod install;
mod production;
mod readdress;
mod released;
mod site;
mod upstream;
mod workflows;

use std::time::Duration;

use lab::{Cut, Release};

use crate::drills::{assert_as_predicted, prediction_and_observation};
use crate::messages::{Says, msg};
use crate::support::cases::{cases, is_full_suite};
use crate::support::prometheus::Prometheus;
use crate::support::{Demo, ETCDCTL, eventually};
use site::{CONTROL_NODES, EXAMPLE, LIMIT, Requests, web_responds};

const NODES: [&str; 5] = ["node1", "node2", "node3", "node4", "node5"];
/// A longer gap between responses is an outage, which nothing else would detect. It is twice the clients' 2 s timeout,
/// and below the API server's 5 s shutdown delay. bench/kubernetes.py enforces the speed goal for a lost node.
const MAX_GAP: Duration = Duration::from_secs(4);
const FAULTS: [&str; 3] = ["kill", "cut", "freeze"];
const MEMBER_ALERTS: &str = "Kube(rnetes|let|Etcd)(Reduced|NoMargin|Lost)";

#[test]
fn the_control_plane_survives_node_failures() {
    assert_survives_node_failures("e2e-kubernetes", &EXAMPLE, "1.34.3");
}

fn assert_survives_node_failures(lab: &str, example: &str, version: &str) {
    let file =
        example.replace(version, &format!("{version}, backup: {{ to: {{ directory: {{ path: /srv/backup }} }} }}"));
    let mut demo = Demo::with_kubernetes(lab, (&file, "node4"), 5, &[version], Release::Bookworm);
    demo.assert_plan_is_empty();
    eventually("the first snapshot comes unasked", Duration::from_secs(30), || {
        demo.try_sh("node3", "ls /srv/backup/demo/kubernetes/*.pki").0 == 0
    });
    for control_node in CONTROL_NODES {
        assert_eq!(demo.nodes(control_node), NODES.map(|node| format!("{node} Ready v{version}")));
    }
    if example.contains("upstream:") {
        upstream::assert_in_use(&demo, &CONTROL_NODES);
    }
    // Workers have only the CA certificates, and no bootstrap token remains.
    assert_eq!(demo.sh("node5", "ls /etc/kubernetes/pki"), "ca.crt\nclient-ca.crt\n");
    eventually("no token is left", LIMIT, || {
        !demo.kubectl("node1", "-n kube-system get secrets").contains("bootstrap-token")
    });
    demo.edit("name: node5,", "name: other,");
    let renamed = demo.run(&["plan"]);
    assert!(
        renamed.code != 0 && format!("{renamed:?}").says(msg!("note-kubernetes-renamed", was = "node5")),
        "{renamed:?}"
    );
    demo.edit("name: other,", "name: node5,");
    a_wrong_repository_changes_nothing(&demo, version);
    demo.start_pods();
    demo.await_pods_reachable("node1", &NODES);
    snapshots_are_taken(&demo);
    production::controlplane::secrets_are_encrypted(&mut demo);

    let alerts = Prometheus::watch(&demo);
    status_schedules_a_pod(&demo, &alerts);
    stopped_components_fire_alerts(&demo, &alerts);

    let rounds = if is_full_suite() { 10 } else { 1 };
    for fault in cases(FAULTS, 1).into_iter().cycle().take(rounds) {
        let holder = demo.api_vip_holder();
        lose_control_plane_node(&mut demo, &alerts, fault, holder);
    }
    for fault in FAULTS.into_iter().filter(|_| is_full_suite()) {
        let other = other_control_node(demo.api_vip_holder());
        move_etcd_leader_to(&demo, other);
        lose_control_plane_node(&mut demo, &alerts, fault, other);
    }
    let host_faults =
        ["kill host", "cut host", "pause host"].into_iter().flat_map(|fault| [(fault, true), (fault, false)]);
    for (fault, at_holder) in cases(host_faults.chain([("freeze kube-etcd", true), ("stop kubelet", true)]), 1) {
        let holder = demo.api_vip_holder();
        let fault = format!("{fault} {}", if at_holder { holder } else { other_control_node(holder) });
        let report = assert_as_predicted(&demo.drill_for("15", &["--fault", &fault]), 1);
        assert_eq!(prediction_and_observation(&report, &fault, "control"), (true, "served"));
        assert_eq!(prediction_and_observation(&report, &fault, "workloads"), (true, "served"));
    }

    demo.lab.kill_all(&NODES).unwrap();
    alerts.await_alerts("Kube(rnetes|let|Etcd)Lost", &["KubernetesLost", "KubeletLost", "KubeEtcdLost"]);
    demo.lab.start_all(&NODES).unwrap();
    demo.wait_until_healthy();
    demo.await_pods_reachable("node3", &NODES);
    demo.assert_plan_is_empty();
    alerts.await_alerts(MEMBER_ALERTS, &[]);
}

fn other_control_node(node: &str) -> &'static str {
    CONTROL_NODES.into_iter().find(|other| *other != node).unwrap()
}

/// Moves etcd's leadership to this node, so that its loss causes an election.
fn move_etcd_leader_to(demo: &Demo, node: &str) {
    let etcdctl = ETCDCTL.replace("/etcd/", "/kube-etcd/").replace("2379", "2479");
    let status = || {
        serde_json::from_str::<serde_json::Value>(&demo.sh(node, &format!("{etcdctl} endpoint status -w json")))
            .unwrap()[0]["Status"]
            .take()
    };
    let member = status()["header"]["member_id"].as_u64().unwrap();
    eventually("it leads Kubernetes' etcd", LIMIT, || {
        CONTROL_NODES.iter().for_each(|leader| drop(demo.try_sh(leader, &format!("{etcdctl} move-leader {member:x}"))));
        status()["leader"] == member
    });
}

fn stopped_components_fire_alerts(demo: &Demo, alerts: &Prometheus) {
    alerts.await_alerts(MEMBER_ALERTS, &[]);
    demo.sh("node5", "systemctl stop kubelet");
    demo.sh("node2", "pkill -STOP -x kube-scheduler");
    alerts.await_alerts(MEMBER_ALERTS, &["KubeletNoMargin", "KubernetesReduced"]);
    demo.sh("node5", "systemctl start kubelet");
    demo.sh("node2", "pkill -CONT -x kube-scheduler || true");
    alerts.await_alerts(MEMBER_ALERTS, &[]);
    alerts.await_alerts("KubeAddons.*|NamesMissing", &[]);
    demo.wait_until_healthy();
}

fn a_wrong_repository_changes_nothing(demo: &Demo, version: &str) {
    let settings = || {
        demo.sh(
            "node5",
            "cat /etc/containerd/config.toml /etc/containerd/certs.d/*k8s*/* /usr/local/lib/*/current/*.env",
        )
    };
    let (before, wrong) = (settings(), format!("{version}, imageRepository: wrong.example.com/k8s"));
    demo.edit(version, &wrong);
    let output = format!("{:?}", demo.run(&["apply", "--yes"]).expect(1));
    assert!(output.says(msg!("note-kubernetes-unpulled")) && !output.contains("level=debug"), "{output}");
    assert_eq!(settings(), before);
    demo.edit(&wrong, version);
    demo.run_until_healthy(&["apply", "--yes"]);
}

fn snapshots_are_taken(demo: &Demo) {
    demo.sh("node3", "rm -rf /srv/backup/demo/kubernetes /srv/backup/demo/etcd");
    demo.run(&["snapshot", "take"]).expect(0);
    for args in [&["snapshot", "list", "--json"][..], &["snapshot", "list", "--json", "--kubernetes"]] {
        assert_eq!(demo.run(args).expect(0).json().as_array().unwrap().len(), 1);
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

/// No other probe detects a stuck scheduler lease or an unreachable webhook.
fn status_schedules_a_pod(demo: &Demo, alerts: &Prometheus) {
    let pod_check = || demo.run(&["status", "--json"]).json()["platform"][0].clone();
    eventually("a pod is scheduled", LIMIT, || pod_check()["healthy"] == 1);
    let lease = r#"{"spec":{"holderIdentity":"nobody","leaseDurationSeconds":600}}"#;
    demo.kubectl("node1", &format!("-n kube-system patch lease kube-scheduler -p '{lease}'"));
    eventually("none is", LIMIT, || pod_check().to_string().contains("kubernetes-unscheduled"));
    demo.kubectl("node1", "-n kube-system delete lease kube-scheduler");
    demo.create("node1", include_str!("webhook.yaml"));
    eventually("none is made", LIMIT, || pod_check().to_string().contains("kubernetes-no-pod"));
    demo.kubectl("node1", "delete validatingwebhookconfiguration down");
    let nowhere = r#"{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null},"template":{"spec":{"nodeSelector":{"no":"where"}}}}}"#;
    demo.kubectl("node1", &format!("-n kube-system patch deployment coredns -p '{nowhere}'"));
    eventually("CoreDNS is missed", LIMIT, || demo.run(&["status", "--json"]).stdout.contains("kubernetes-no-dns"));
    alerts.await_alerts("KubeAddons.*", &["KubeAddonsDns"]);
    demo.kubectl(
        "node1",
        &format!("-n kube-system patch deployment coredns -p '{}'", nowhere.replace(r#""where""#, "null")),
    );
    demo.wait_until_healthy();
    assert_eq!(demo.kubectl("node1", "-n kube-system get pods -o name -l quorate.dev/probe"), "");
}

fn lose_control_plane_node(demo: &mut Demo, alerts: &Prometheus, fault: &str, control_node: &str) {
    let (holds_vip, address) = (demo.api_vip_holder() == control_node, demo.web_address("node5"));
    // Before the fault: Kubernetes may report the lost node before the alerts fire, and reports it only once.
    demo.kubectl(control_node, "delete --raw /api/v1/namespaces/default/events");
    let write = demo.api_write();
    let (writes, pages) = (Requests::start(demo.api_write()), Requests::start(move || web_responds(address)));
    std::thread::sleep(Duration::from_secs(1));
    match fault {
        "kill" => demo.lab.kill(control_node),
        "cut" => demo.lab.cut(Cut::Host(control_node.to_owned())),
        _ => demo.lab.pause(control_node),
    }
    .unwrap();
    std::thread::sleep(2 * MAX_GAP);
    // bench/kubernetes.py enforces the upper limit for the gap.
    eventually("the API accepts writes without this node", 2 * MAX_GAP, write);
    let (writes, pages) = (writes.longest_gap(), pages.longest_gap());
    println!(
        "{fault} {control_node} (holds the address: {holds_vip}): no write for {writes:.2?}, no page for {pages:.2?}"
    );
    assert!(pages < MAX_GAP / 2, "pods on other nodes must keep serving");
    alerts.await_alerts(MEMBER_ALERTS, &["KubernetesReduced", "KubeEtcdNoMargin"]);
    if fault == "freeze" && holds_vip {
        // By the time the frozen node is NotReady, any kubelet that was stuck on it would be NotReady too.
        let other = other_control_node(control_node);
        let events =
            || demo.try_sh(other, "kubectl get events --field-selector reason=NodeNotReady,involvedObject.kind=Node").1;
        eventually("the frozen node is given up", LIMIT, || events().contains(control_node));
        let events = events();
        assert!(NODES.iter().all(|node| events.contains(node) == (*node == control_node)), "{events}");
    }
    match fault {
        "kill" => demo.lab.start(control_node),
        "cut" => demo.lab.heal(),
        _ => demo.lab.resume(control_node),
    }
    .unwrap();
    demo.wait_until_healthy();
}
