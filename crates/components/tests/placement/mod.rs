//! Derives the failure tolerance of workloads from Kubernetes API objects.

use components::Capability;
use components::placement::{self, Collector, Placement};
use model::{Cluster, HostName};
use serde_json::{Value, json};

/// From Kubernetes 1.34.3 with the workers node2 and node3. Only managed fields and statuses are shortened.
const CAPTURED: &str = include_str!("objects.jsonl");
const KUBERNETES: &str = include_str!("../../../../examples/kubernetes.yaml");
const CLOUDPODS: &str = include_str!("../../../../examples/cloudpods-3.yaml");
const RAINBOND: &str = include_str!("../../../../examples/rainbond-5.17-kubernetes.yaml");

fn assess(file: &str, objects: &[Value], absent: &[&str]) -> Placement {
    let cluster: Cluster = model::parse(file).unwrap();
    let mut collector = Collector::new(&placement::source(&cluster).unwrap());
    for object in objects {
        match object["kind"].as_str().unwrap() {
            "Node" => collector.add_node(object),
            "PersistentVolume" => collector.add_volume(object),
            "PodDisruptionBudget" => collector.add_budget(object),
            _ => collector.add_pod(object),
        }
    }
    Placement::assess(&cluster, collector.finish(), &names(absent).iter().collect::<Vec<_>>())
}

fn names(hosts: &[&str]) -> Vec<HostName> {
    hosts.iter().map(|host| HostName::from(*host)).collect()
}

/// For each workload: its margin, the effect of exceeding it, the critical hosts and the reasons.
fn lines(placement: &Placement) -> Vec<String> {
    let line = |it: &placement::Workload| {
        let reasons: Vec<_> = it.reasons().iter().map(|note| note.code.replace("placement-", "")).collect();
        let outcome =
            it.margin.zip(it.effect).map_or("-".to_owned(), |(margin, effect)| format!("{margin} {effect:?}"));
        format!("{} {outcome} [{}] [{}]", it.name, it.critical_hosts.join(" "), reasons.join(" "))
    };
    placement.workloads.iter().map(line).collect()
}

/// Whether stopping is refused, and the notes.
fn stop_impact(placement: &Placement, hosts: &[&str], in_maintenance: &[&str]) -> (bool, Vec<String>) {
    let impact = placement.impact(&names(hosts), &names(in_maintenance));
    let notes = impact.notes.iter().map(|note| note.to_string().replace("placement-stop-", ""));
    (impact.refusal.is_some(), notes.collect())
}

/// Three nodes whose names in Kubernetes differ from those in the cluster file, followed by these objects.
fn on_three_nodes(objects: impl IntoIterator<Item = Value>) -> Vec<Value> {
    let node = |n: u8| {
        let metadata = json!({ "name": format!("k{n}"), "labels": { "kubernetes.io/hostname": format!("k{n}") } });
        json!({ "kind": "Node", "metadata": metadata, "status": { "addresses": [{ "address": format!("10.88.0.1{n}") }] } })
    };
    (1..=3).map(node).chain(objects).collect()
}

fn pod(namespace: &str, (kind, name): (&str, &str), node: u8) -> Value {
    json!({
        "kind": "Pod",
        "metadata": { "namespace": namespace, "ownerReferences": [{ "controller": true, "kind": kind, "name": name }] },
        "spec": { "nodeName": format!("k{node}"), "containers": [{ "volumeMounts": [{ "name": "v" }] }] },
        "status": { "conditions": [{ "type": "Ready", "status": "True" }] },
    })
}

/// Cloudpods' MinIO with two members on node1, its etcd, and one of its services.
fn cloudpods() -> Vec<Value> {
    let minio = [1, 2, 3, 1].map(|node| {
        let mut pod = pod("onecloud-minio", ("StatefulSet", "minio"), node);
        let line = "/usr/bin/docker-entrypoint.sh minio -S /etc/minio/certs/ server  \
                    http://minio-{0...3}.minio-svc.onecloud-minio.svc.cluster.local/export";
        pod["spec"]["containers"][0]["command"] = json!(["/bin/sh", "-ce", line]);
        pod
    });
    let etcd = [1, 2, 3].map(|node| {
        let mut pod = pod("onecloud", ("OnecloudCluster", "default"), node);
        pod["metadata"]["labels"] = json!({ "app": "etcd", "etcd_cluster": "default-etcd" });
        pod
    });
    on_three_nodes(minio.into_iter().chain(etcd).chain([pod("onecloud", ("ReplicaSet", "region"), 2)]))
}

#[test]
fn captured_api_objects_reveal_each_kind_of_node_dependency() {
    let objects: Vec<Value> = CAPTURED.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let placement = assess(KUBERNETES, &objects, &[]);
    assert_eq!(
        lines(&placement),
        [
            "coredns 1 Interrupted [] []",
            "minio 0 QuorumLost [node2 node3] [minio stateful-set]",
            "local 0 Down [node3] [single local-volume]",
            "named 0 Down [node2] [single pinned]",
            "single 0 Interrupted [node2] [single]",
            "together 0 Interrupted [node3] [colocated]",
        ]
    );
    let (is_refused, notes) = stop_impact(&placement, &["node3"], &[]);
    assert!(!is_refused, "a user's workloads block nothing");
    assert_eq!(
        notes,
        [
            "read-only members=4 needs=3 remaining=2 workload=placement/minio",
            "down workloads=placement/local",
            "interrupted workloads=placement/together",
        ]
    );
    assert_eq!(stop_impact(&placement, &["node1"], &[]), (false, vec![]));
}

#[test]
fn four_minio_members_on_three_hosts_tolerate_no_failure() {
    let placement = assess(CLOUDPODS, &cloudpods(), &[]);
    assert_eq!(
        lines(&placement),
        [
            "minio 0 QuorumLost [node1] [minio stateful-set]",
            "region 0 Interrupted [node2] [single]",
            "default-etcd 1 QuorumLost [] [etcd]",
        ]
    );
    let is_refused = |hosts: &[&str], others: &[&str]| stop_impact(&placement, hosts, others).0;
    assert!(is_refused(&["node1"], &[]) && !is_refused(&["node2"], &[]) && !is_refused(&["node3"], &[]));
    assert!(is_refused(&["node2", "node3"], &[]) && is_refused(&["node2"], &["node3"]));

    let limit = |capability| {
        let (mut margin, mut full_margin) = (1, 1);
        let note = placement.limit_margins(capability, &mut margin, &mut full_margin);
        (margin, full_margin, note.map(|note| note.to_string()).unwrap_or_default())
    };
    assert_eq!(limit(Capability::Artifacts), (0, 0, "placement-limits workloads=onecloud-minio/minio".to_owned()));
    assert_eq!(limit(Capability::Control), (1, 1, "placement-interrupts workloads=onecloud/region".to_owned()));
    assert_eq!(limit(Capability::Database), (1, 1, String::new()));
}

#[test]
fn a_stop_is_refused_if_a_host_is_down_and_minio_would_lose_its_read_quorum() {
    let placement = assess(CLOUDPODS, &cloudpods(), &["node1"]);
    assert_eq!(placement.lost_quorums().unwrap().args["workloads"], "onecloud-minio/minio");
    let (is_refused, notes) = stop_impact(&placement, &["node3"], &[]);
    assert!(
        is_refused && notes[0] == "quorum members=4 needs=3 remaining=1 workload=onecloud-minio/minio",
        "{notes:?}"
    );
}

#[test]
fn a_pod_without_a_controller_is_a_workload_only_with_restart_policy_always() {
    for (policy, listed) in [("Always", 1), ("OnFailure", 0), ("Never", 0)] {
        let mut pod = pod("rbd-system", ("ClusterRole", "owner"), 1);
        pod["metadata"]["name"] = json!("helm-operation");
        pod["metadata"]["ownerReferences"][0]["controller"] = Value::Null;
        pod["spec"]["restartPolicy"] = json!(policy);
        assert_eq!(lines(&assess(RAINBOND, &on_three_nodes([pod]), &[])).len(), listed, "{policy}");
    }
}

#[test]
fn only_writable_data_directories_tie_a_pod_to_its_node() {
    for (host_path, read_only, is_local) in [
        (json!({ "path": "/opt/rainbond/data/db" }), false, true),
        (json!({ "path": "/grdata2", "type": "DirectoryOrCreate" }), false, true),
        (json!({ "path": "/opt/rainbond/data/db" }), true, false),
        (json!({ "path": "/grdata/services" }), false, false),
        (json!({ "path": "/opt/agent.sock" }), false, false),
        (json!({ "path": "/opt/agent", "type": "Socket" }), false, false),
        (json!({ "path": "/var/log/rancher/audit" }), false, false),
        (json!({ "path": "/opt/rainbond/cache" }), false, false),
        (json!({ "path": "/" }), false, false),
    ] {
        let mut pod = pod("rbd-system", ("ReplicaSet", "a"), 1);
        pod["spec"]["volumes"] = json!([{ "name": "v", "hostPath": host_path }]);
        pod["spec"]["containers"][0]["volumeMounts"][0]["readOnly"] = json!(read_only);
        let expected =
            if is_local { "a 0 Down [node1] [single host-path]" } else { "a 0 Interrupted [node1] [single]" };
        assert_eq!(lines(&assess(RAINBOND, &on_three_nodes([pod]), &[])), [expected], "{host_path}");
    }
}

fn on_hosts(hosts: &[&str]) -> Value {
    let requirement = json!({ "key": "kubernetes.io/hostname", "operator": "In", "values": hosts });
    json!({ "nodeSelectorTerms": [{ "matchExpressions": [requirement] }] })
}

#[test]
fn a_volume_is_local_if_only_one_node_can_use_it() {
    let directory = json!({ "path": "/opt/volume" });
    for (spec, provisioner, expected) in [
        (json!({ "hostPath": directory, "nodeAffinity": { "required": on_hosts(&["k1"]) } }), "", " local-volume"),
        (json!({ "csi": {}, "nodeAffinity": { "required": on_hosts(&["k1", "k2"]) } }), "", ""),
        (json!({ "hostPath": directory }), "", " host-path"),
        (json!({ "hostPath": directory }), wire::kubernetes::PROVISIONER, ""),
        (json!({ "nfs": {} }), "", ""),
    ] {
        let metadata = json!({ "annotations": { "pv.kubernetes.io/provisioned-by": provisioner } });
        let mut volume =
            json!({ "kind": "PersistentVolume", "metadata": metadata, "spec": spec, "status": { "phase": "Bound" } });
        volume["spec"]["claimRef"] = json!({ "namespace": "user", "name": "data" });
        let mut pod = pod("user", ("ReplicaSet", "a"), 1);
        pod["spec"]["volumes"] = json!([{ "name": "v", "persistentVolumeClaim": { "claimName": "data" } }]);
        let line = lines(&assess(RAINBOND, &on_three_nodes([volume, pod]), &[])).remove(0);
        assert!(line.ends_with(&format!("[single{expected}]")), "{spec}: {line}");
    }
}

#[test]
fn a_pod_is_pinned_if_no_other_node_admits_it() {
    let required = |hosts: &[&str]| json!({ "nodeAffinity": { "requiredDuringSchedulingIgnoredDuringExecution": on_hosts(hosts) } });
    for (key, value, taint, is_pinned) in [
        ("nodeSelector", json!({ "kubernetes.io/hostname": "k1" }), "node.kubernetes.io/unschedulable", true),
        ("affinity", required(&["k1"]), "node.kubernetes.io/unschedulable", true),
        ("affinity", required(&["k1", "k2"]), "node.kubernetes.io/unschedulable", false),
        ("tolerations", json!([]), "dedicated", true),
        ("tolerations", json!([{ "key": "dedicated", "operator": "Exists" }]), "dedicated", false),
    ] {
        let mut objects = on_three_nodes([pod("user", ("ReplicaSet", "a"), 1)]);
        objects[3]["spec"][key] = value.clone();
        for node in &mut objects[1..3] {
            node["spec"] = json!({ "taints": [{ "key": taint, "effect": "NoSchedule" }] });
        }
        assert_eq!(lines(&assess(RAINBOND, &objects, &[]))[0].contains("pinned"), is_pinned, "{value}");
    }
}

#[test]
fn pod_disruption_budgets_and_annotations_define_quorums() {
    let (deployment, set) = (("ReplicaSet", "a-hash"), ("StatefulSet", "a"));
    for (namespace, owner, annotation, expected, is_refused) in [
        ("rbd-system", deployment, None, "a 0 Interrupted [node1] [budget]", false),
        ("rbd-system", set, None, "a 0 QuorumLost [node1] [budget stateful-set]", true),
        ("user", set, None, "a 0 QuorumLost [node1] [budget stateful-set]", false),
        ("user", deployment, Some("majority"), "a 0 QuorumLost [node1] [declared]", true),
        ("user", deployment, Some("3"), "a 0 QuorumLost [node1 node2] [declared]", true),
        ("user", deployment, Some("1"), "a 1 QuorumLost [] [declared]", false),
    ] {
        let budget = json!({
            "kind": "PodDisruptionBudget", "metadata": { "namespace": namespace },
            "spec": { "selector": { "matchLabels": { "app": "a" } } }, "status": { "expectedPods": 3, "desiredHealthy": 2 },
        });
        let pods = [1, 1, 2].map(|node| {
            let mut pod = pod(namespace, owner, node);
            pod["metadata"]["labels"] = json!({ "app": "a", "pod-template-hash": "hash" });
            pod["metadata"]["annotations"] = json!({ "quorate.dev/quorum": annotation });
            pod
        });
        let placement = assess(RAINBOND, &on_three_nodes([budget].into_iter().chain(pods)), &[]);
        assert_eq!((lines(&placement)[0].as_str(), stop_impact(&placement, &["node1"], &[]).0), (expected, is_refused));
    }
}
