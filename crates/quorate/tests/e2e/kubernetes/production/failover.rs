//! Pods leave a lost node within a minute, and a `ReadWriteOnce` volume never has writers on two nodes.

use std::time::{Duration, Instant};

use lab::{Cut, Release};
use serde_json::Value;

use crate::drills::{assert_as_predicted, prediction_and_observation};
use crate::kubernetes::NODES;
use crate::kubernetes::site::{CONTROL_NODES, EXAMPLE, LIMIT};
use crate::kubernetes::upstream::lose_container;
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

/// The default of `failoverSeconds`. The elapsed time is the only evidence that the timing flags take effect.
const FAILOVER_LIMIT: Duration = Duration::from_secs(60);

/// The nodes of an application's ready, non-terminating pods. Empty while the API is unavailable.
fn ready_pod_nodes(demo: &Demo, node: &str, app: &str) -> Vec<String> {
    std::thread::sleep(Duration::from_millis(500));
    let listed = demo.try_sh(node, &format!("timeout 5 kubectl get pods -l app={app} -o json")).1;
    let list: Value = serde_json::from_str(&listed).unwrap_or_default();
    let is_ready = |pod: &&Value| {
        let mut conditions = pod["status"]["conditions"].as_array().into_iter().flatten();
        pod["metadata"]["deletionTimestamp"].is_null()
            && conditions.any(|it| it["type"] == "Ready" && it["status"] == "True")
    };
    let pods = list["items"].as_array().into_iter().flatten().filter(is_ready);
    pods.map(|pod| pod["spec"]["nodeName"].as_str().unwrap().to_owned()).collect()
}

/// A recovered node stays tainted briefly after it becomes ready.
fn await_schedulable(demo: &Demo, node: &str) {
    eventually("the node accepts pods", LIMIT, || {
        !demo.kubectl("node1", &format!("get node {node} -o jsonpath={{.spec.taints}}")).contains("node.kubernetes.io")
    });
}

/// Starts a Deployment whose only pod prefers this node.
fn start_pod_on(demo: &Demo, node: &str) {
    await_schedulable(demo, node);
    let affinity = format!(
        "{{ weight: 100, preference: {{ matchFields: [{{ key: metadata.name, operator: In, values: [{node}] }}] }} }}"
    );
    let pod = format!(
        "{{ terminationGracePeriodSeconds: 1, tolerations: [{{ key: node-role.kubernetes.io/control-plane, operator: Exists }}], \
         affinity: {{ nodeAffinity: {{ preferredDuringSchedulingIgnoredDuringExecution: [{affinity}] }} }}, \
         containers: [{{ name: moves, image: 'registry.k8s.io/pause:3.9' }}] }}"
    );
    let spec = format!(
        "{{ selector: {{ matchLabels: {{ app: moves }} }}, template: {{ metadata: {{ labels: {{ app: moves }} }}, spec: {pod} }} }}"
    );
    demo.create(
        "node1",
        &format!("apiVersion: apps/v1\nkind: Deployment\nmetadata: {{ name: moves }}\nspec: {spec}\n"),
    );
    eventually("the pod runs on the preferred node", LIMIT, || ready_pod_nodes(demo, "node1", "moves") == [node]);
}

/// Powers off the node of the pod from [`start_pod_on`], and waits for its replacement.
fn assert_replaced_in_time(demo: &mut Demo, node: &str, control_node: &str) {
    demo.lab.kill(node).unwrap();
    let killed_at = Instant::now();
    eventually("a replacement is ready", LIMIT, || {
        ready_pod_nodes(demo, control_node, "moves").iter().any(|other| other != node)
    });
    let elapsed = killed_at.elapsed();
    println!("pod failover after the loss of {node}: {elapsed:.1?}");
    assert!(
        elapsed <= FAILOVER_LIMIT,
        "{elapsed:?}\n{}",
        demo.kubectl(control_node, "get events --sort-by=.lastTimestamp")
    );
}

fn recover(demo: &mut Demo, node: &str, control_node: &str) {
    demo.kubectl(control_node, "delete deployment moves");
    demo.lab.start(node).unwrap();
    demo.wait_until_healthy();
}

pub(super) fn pods_fail_over_from_a_lost_worker(demo: &mut Demo) {
    start_pod_on(demo, "node5");
    assert_replaced_in_time(demo, "node5", "node1");
    recover(demo, "node5", "node1");
    // Other stages expect a pod on each worker.
    await_schedulable(demo, "node5");
    demo.kubectl("node1", "delete deployment web --cascade=foreground");
    demo.start_pods();
}

/// Kubernetes suspends eviction while no node is ready. With an eviction rate of 1, it would never resume.
pub(super) fn eviction_resumes_after_all_nodes_were_not_ready(demo: &mut Demo) {
    // The static pods of the control plane keep running.
    for node in NODES {
        demo.sh(node, "systemctl stop kubelet");
    }
    eventually("the controller manager has marked all nodes", LIMIT, || {
        std::thread::sleep(Duration::from_secs(1));
        demo.nodes("node1").iter().all(|node| node.contains("NotReady"))
    });
    for node in NODES {
        demo.sh(node, "systemctl start kubelet");
    }
    demo.wait_until_healthy();
    pods_fail_over_from_a_lost_worker(demo);
}

/// The slowest case: the new leader of the controller manager starts a new grace period.
pub(super) fn losing_the_leader_evicts_only_its_own_pods(demo: &mut Demo) {
    let holder =
        demo.kubectl("node1", "-n kube-system get lease kube-controller-manager -o jsonpath={.spec.holderIdentity}");
    // The identity starts with the host name.
    let is_leader = |control_node: &&str| holder.starts_with(&format!("{}_", demo.sh(control_node, "uname -n").trim()));
    let leader = CONTROL_NODES.into_iter().find(is_leader).unwrap_or_else(|| panic!("unknown leader {holder}"));
    let other = CONTROL_NODES.into_iter().find(|control_node| *control_node != leader).unwrap();
    start_pod_on(demo, leader);
    let web = |demo: &Demo| demo.kubectl(other, "get pods -l app=web -o name");
    let before = web(demo);
    demo.kubectl(other, "delete --raw /api/v1/namespaces/default/events");
    assert_replaced_in_time(demo, leader, other);
    let selector = "reason=NodeNotReady,involvedObject.kind=Node";
    let not_ready = demo.kubectl(
        other,
        &format!("get events --field-selector {selector} -o 'jsonpath={{.items[*].involvedObject.name}}'"),
    );
    assert!(!not_ready.is_empty() && not_ready.split_whitespace().all(|node| node == leader), "{not_ready}");
    assert_eq!(web(demo), before);
    recover(demo, leader, other);
}

pub(super) fn a_drill_covers_workloads(demo: &mut Demo) {
    let (one, both) = ("cut host node5", "cut host node4 + cut host node5");
    let report = assert_as_predicted(&demo.drill(&["--fault", one, "--fault", both, "--expect-loss"]), 2);
    assert_eq!(
        [one, both].map(|trial| prediction_and_observation(&report, trial, "workloads")),
        [(true, "served"), (false, "lost")]
    );
    eventually("the drill's workload is gone", LIMIT, || {
        !demo
            .kubectl("node1", "-n kube-system get daemonsets,services,configmaps,pods -o name")
            .contains("quorate-drill-workload")
    });
}

/// The nodes in the volume's log, without immediate repetitions. Overlapping writers would alternate.
fn writers(demo: &Demo, host: &str) -> Vec<String> {
    let log = demo.try_sh(host, "timeout 20 uniq /shared/kube-volumes/default_data_*/log").1;
    log.lines().map(str::to_owned).collect()
}

fn assert_still_writing(demo: &Demo, host: &str) {
    let size = || demo.sh(host, "cat /shared/kube-volumes/default_data_*/log | wc -c");
    let before = size();
    eventually("the pod writes", LIMIT, || size() != before);
}

fn await_unfenced(demo: &Demo, node: &str) {
    eventually("status names the waiting pods", LIMIT, || {
        let status = demo.run(&["status", "--json"]).stdout;
        ["kubernetes-unfenced", "(PVC default/data)", "default/stateful-0"].iter().all(|text| status.contains(text))
    });
    assert!(demo.run(&["status"]).stdout.says(msg!("note-kubernetes-unfenced", node = node)));
}

#[test]
fn a_volume_never_has_writers_on_two_nodes() {
    let without_workers = EXAMPLE.split_inclusive('\n').filter(|line| !line.contains("roles: [compute]"));
    let file = String::from_iter(without_workers)
        .replace("[control]", "[control, storage]")
        .replace("\n  platform: {", "\n  platform: { storageClass: shared,")
        + "  storage: { glusterfs: { systemDisk: true } }\n";
    let mut demo = Demo::with_kubernetes("e2e-kube-fencing", (&file, "node3"), 3, &["1.34.3"], Release::Bookworm);
    demo.create("node1", include_str!("writer.yaml"));
    let await_running = |demo: &Demo, control_node: &str, except: &str| {
        eventually("both pods run", 2 * LIMIT, || {
            ["writer", "stateful"]
                .iter()
                .all(|app| ready_pod_nodes(demo, control_node, app).iter().any(|node| node != except))
        });
        ready_pod_nodes(demo, control_node, "writer").remove(0)
    };
    let other_node = |node: &str| CONTROL_NODES.into_iter().find(|control_node| *control_node != node).unwrap();
    let first = await_running(&demo, "node1", "");
    let observer = other_node(&first);
    assert!(
        demo.run(&["node", "fence", &first, "--yes"]).expect(1).stderr.says(msg!("note-kubernetes-fence-reachable"))
    );

    // The worst partition: the node loses Kubernetes, but can still write to the storage.
    let block_api =
        "table ip wall { chain out { type filter hook output priority 0; tcp dport 6443 reject with tcp reset; }; }";
    demo.sh(&first, &format!("echo '{block_api}' | nft -f -"));
    await_unfenced(&demo, &first);
    eventually("the replacement cannot mount the volume", LIMIT, || {
        demo.kubectl(observer, "get events --field-selector reason=FailedMount")
            .lines()
            .filter(|line| line.contains("pod/writer-"))
            .any(|line| {
                let pod = line.split_whitespace().find(|word| word.starts_with("pod/")).unwrap();
                demo.try_sh(observer, &format!("kubectl get {pod} -o jsonpath={{.status.phase}}")).1 == "Pending"
            })
    });
    // Several rounds of the node daemon and retries of the kubelet must not start it.
    std::thread::sleep(Duration::from_secs(15));
    assert_still_writing(&demo, observer);
    assert_eq!(writers(&demo, observer), [first.as_str()]);

    // The node stops its pods when it returns, and releases the volumes itself.
    demo.sh(&first, "nft delete table ip wall");
    let second = await_running(&demo, observer, &first);
    demo.wait_until_healthy();
    assert_still_writing(&demo, observer);
    assert_eq!(writers(&demo, observer), [first.as_str(), &second]);

    // The old writer may still have existed when the StatefulSet's pod was scheduled.
    if ready_pod_nodes(&demo, observer, "stateful") != [second.as_str()] {
        demo.kubectl(observer, "delete pod stateful-0");
        await_running(&demo, observer, &first);
    }

    // An unreachable node keeps its volumes until the operator confirms that it is off.
    let observer = other_node(&second);
    demo.lab.cut(Cut::Host(second.clone())).unwrap();
    await_unfenced(&demo, &second);
    demo.lab.kill(&second).and_then(|()| demo.lab.heal()).unwrap();
    assert_eq!(writers(&demo, observer), [first.as_str(), &second]);
    demo.run(&["node", "fence", &second, "--yes"]).expect(0);
    let third = await_running(&demo, observer, &second);
    let taints = |demo: &Demo| demo.kubectl(observer, &format!("get node {second} -o jsonpath={{.spec.taints}}"));
    assert!(taints(&demo).contains("out-of-service"));

    demo.lab.start(&second).unwrap();
    demo.wait_until_healthy();
    eventually("the fence is lifted", LIMIT, || !taints(&demo).contains("out-of-service"));
    assert_still_writing(&demo, observer);
    assert_eq!(writers(&demo, observer), [first.as_str(), &second, &third]);

    a_restore_stops_a_lost_writer(&demo, &third);
    await_running(&demo, observer, "");
    assert_still_writing(&demo, observer);
}

/// A restore replaces the volume locks, so another node may get the volume afterwards.
fn a_restore_stops_a_lost_writer(demo: &Demo, node: &str) {
    let snapshot = demo.directory().join("saved").display().to_string();
    demo.run(&["snapshot", "save", "--kubernetes", &snapshot]).expect(0);
    let pid = demo.sh(node, "pgrep --oldest -f '^sh -c while.*/data/log'").trim().to_owned();
    lose_container(demo, node, &pid);
    let is_running = || demo.try_sh(node, &format!("grep -q /data/log /proc/{pid}/cmdline")).0 == 0;
    assert!(is_running());
    demo.run_until_healthy(&["snapshot", "restore", "--replace", "--yes", "--kubernetes", &snapshot]);
    assert!(!is_running(), "process {pid} on {node} still writes to the volume");
}
