//! The control plane's flags and files, and the phases of encryption at rest.

use std::collections::BTreeMap;

use components::ClusterFacts;
use model::{Cluster, HostName};
use serde_json::{Value, json};
use wire::encryption::{EncryptionFacts, WriteKey};
use wire::kubernetes::{ApiFacts, ControlPlaneNode, NodeFacts, NodeOperation};
use wire::{Fact, FactQuery, Facts, Resource};

const EXAMPLE: &str = include_str!("../../../examples/kubernetes.yaml");

/// The example cluster. `keys` is the Kubernetes version, optionally followed by other `platform` keys.
fn cluster(keys: &str) -> Cluster {
    let line = EXAMPLE.lines().find(|line| line.starts_with("  platform:")).unwrap();
    model::parse(&EXAMPLE.replacen(line, &format!("  platform: {{ kind: kubernetes, version: {keys} }}"), 1)).unwrap()
}

/// The planned Kubernetes actions of a component, by host. `None` is an unreachable node.
fn planned_work(component: &str, cluster: &Cluster, nodes: &[Option<NodeFacts>]) -> Vec<(HostName, NodeOperation)> {
    let facts = |node: &NodeFacts| Facts {
        answers: [(FactQuery::Kubernetes.key(), Fact::Kubernetes(Box::new(node.clone())))].into(),
        ..Facts::default()
    };
    let hosts = cluster.hosts.iter().zip(nodes);
    let facts = hosts.filter_map(|(host, node)| Some((host.name.clone(), facts(node.as_ref()?)))).collect();
    let view = ClusterFacts { cluster, facts: &facts, recover_with: None };
    let actions = components::by_id(component).unwrap().membership().plan(view).after_start.into_iter();
    let actions = actions.flat_map(|(host, actions)| actions.into_iter().map(move |action| (host.clone(), action)));
    actions
        .filter_map(|(host, action)| if let Resource::Kubernetes(work) = action { Some((host, work)) } else { None })
        .collect()
}

fn control_plane_node(cluster: &Cluster, index: usize) -> ControlPlaneNode {
    let nodes: Vec<_> = (0..3).map(|n| (n == index).then(NodeFacts::default)).collect();
    let Some((_, NodeOperation::Master { master, write_key, .. })) = planned_work("kubernetes", cluster, &nodes).pop()
    else {
        panic!()
    };
    assert_eq!(write_key, WriteKey::Current, "a new cluster is encrypted from its first start");
    master
}

fn flags(node: &ControlPlaneNode, component: &str) -> BTreeMap<String, String> {
    let document: Value = serde_saphyr::from_str(node.kubeadm.split("\n---\n").next().unwrap()).unwrap();
    let pair = |arg: &Value| ["name", "value"].map(|key| arg[key].as_str().unwrap().to_owned()).into();
    match &document[component]["extraArgs"] {
        Value::Array(list) => list.iter().map(pair).collect(),
        map => serde_json::from_value(map.clone()).unwrap(),
    }
}

#[test]
fn every_kubernetes_version_gets_secure_default_flags_and_their_files() {
    for minor in model::Kubernetes::MINORS {
        let master = control_plane_node(&cluster(&format!("1.{minor}.1")), 0);
        for component in ["apiServer", "controllerManager", "scheduler"] {
            assert_eq!(flags(&master, component)["profiling"], "false", "1.{minor} {component}");
        }
        let server = flags(&master, "apiServer");
        assert!(server.contains_key("encryption-provider-config"));
        let policy: Value = serde_saphyr::from_str(&master.files[&server["audit-policy-file"]]).unwrap();
        assert_eq!(
            [&policy["rules"][0]["level"], &policy["rules"][0]["resources"][0]["resources"][0]],
            ["Metadata", "secrets"]
        );
        let authentication = server.get("authentication-config").map(|path| &master.files[path]);
        assert_eq!(authentication.is_some_and(|text| text.contains("/readyz")), minor >= 32, "1.{minor}");
    }
}

#[test]
fn custom_args_override_defaults_and_are_passed_verbatim() {
    let keys = r#"audit: { enabled: false }, scheduler: { files: { a.yaml: text }, mounts: [/srv/site/] },
        apiServer: { args: { profiling: true, a: '"}, #$(HOME)', enable-admission-plugins: AlwaysPullImages } }"#;
    for version in ["1.20.3", "1.34.3"] {
        let master = control_plane_node(&cluster(&format!("{version}, {keys}")), 0);
        let server = flags(&master, "apiServer");
        assert_eq!([&server["profiling"], &server["a"]], ["true", "\"}, #$$(HOME)"]);
        assert_eq!(server["enable-admission-plugins"], "NodeRestriction,AlwaysPullImages");
        assert!(!master.kubeadm.contains("audit") && master.mounts == ["/srv/site"]);
        assert_eq!(master.files["/etc/kubernetes/files/kube-scheduler/a.yaml"], "text");
        for path in ["/srv/site", "/etc/kubernetes/files/kube-scheduler"] {
            assert!(master.kubeadm.contains(&format!(r#""mountPath":"{path}""#)), "{}", master.kubeadm);
        }
    }
}

#[test]
fn oidc_uses_either_flags_or_the_structured_configuration() {
    let oidc = "oidc: { issuer: 'https://id.example.com', clientId: k, usernamePrefix: '' }";
    let old = flags(&control_plane_node(&cluster(&format!("1.31.4, {oidc}")), 0), "apiServer");
    assert_eq!([&old["oidc-username-prefix"], &old["oidc-groups-prefix"]], ["-", "oidc:"]);
    let new =
        control_plane_node(&cluster(&format!("1.32.3, {oidc}, apiServer: {{ args: {{ anonymous-auth: true }} }}")), 0);
    let file: Value = serde_json::from_str(&new.files[&flags(&new, "apiServer")["authentication-config"]]).unwrap();
    assert_eq!(file["jwt"][0]["claimMappings"]["username"], json!({ "claim": "sub", "prefix": "" }));
    assert!(file["anonymous"].is_null() && !new.kubeadm.contains("oidc-"));
}

/// A node is `away`, `new`, or `CURRENT:READS:WRITES` with one letter per key.
fn node(cluster: &Cluster, index: usize, state: &str, record: &str) -> Option<NodeFacts> {
    let key = |name: &str| (!name.is_empty()).then(|| name.to_owned());
    let [current, reads, writes] = state.split(':').collect::<Vec<_>>()[..] else {
        return (state == "new").then(NodeFacts::default);
    };
    let reads = reads.chars().map(String::from).collect();
    Some(NodeFacts {
        master: Some(control_plane_node(cluster, index)),
        whole: true,
        encryption: EncryptionFacts { current: key(current), writes: key(writes), reads },
        cluster: Some(ApiFacts { encrypted_with: key(record), ..ApiFacts::default() }),
        ..NodeFacts::default()
    })
}

#[test]
fn a_key_encrypts_only_when_every_api_server_can_decrypt_with_it() {
    let cluster = cluster("1.34.3");
    for (states, record, expected) in [
        (["a:a:", "a:a:", "a::"], "", ""),
        (["a:a:", "a:a:", "away"], "", ""),
        (["a:a:", "away", "new"], "", "node3=plaintext"),
        (["a:a:", "a:a:", "a:a:"], "", "node1=a node2=a node3=a"),
        (["a:a:a", "a:a:", "new"], "", "node2=a node3=a"),
        (["a:a:a", "a:a:a", "away"], "", ""),
        (["a:a:a", "a:a:a", "a:a:a"], "", "rewrite=a"),
        (["a:a:a", "a:a:a", "a:a:a"], "a", ""),
        (["b:ab:a", "b:ab:a", "a:a:a"], "a", ""),
        (["b:ab:a", "b:a:a", "new"], "a", "node3=a"),
        (["b:ab:b", "b:ab:a", "b:ab:a"], "a", "node2=b node3=b"),
        (["b:ab:b", "b::b", "b:ab:b"], "a", ""),
        (["b:ab:b", "b:ab:b", "b:ab:b"], "a", "rewrite=b"),
    ] {
        let nodes: Vec<_> = states.iter().enumerate().map(|(n, state)| node(&cluster, n, state, record)).collect();
        let planned = ["kubernetes", "kube-addons"].into_iter().flat_map(|id| planned_work(id, &cluster, &nodes));
        let describe = |(host, work)| match work {
            NodeOperation::Master { write_key: WriteKey::Named(key), .. } => Some(format!("{host}={key}")),
            NodeOperation::Master { write_key, .. } => Some(format!("{host}={write_key:?}").to_lowercase()),
            NodeOperation::EncryptSecrets { key } => Some(format!("rewrite={key}")),
            _ => None,
        };
        assert_eq!(planned.filter_map(describe).collect::<Vec<_>>().join(" "), expected, "{states:?} {record}");
    }
}
