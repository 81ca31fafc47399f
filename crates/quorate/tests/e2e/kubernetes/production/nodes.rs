//! Kubelet certificates and settings, node labels and taints, manifests, and user kubeconfigs.

use std::fs;

use serde_json::Value;

use crate::kubernetes::NODES;
use crate::kubernetes::site::LIMIT;
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

const MANIFESTS: &str = include_str!("manifests.yaml");
const PASSWORD: &str = "correct-horse";

fn get(demo: &Demo, args: &str) -> Value {
    serde_json::from_str(&demo.kubectl("node1", &format!("get {args}"))).unwrap()
}

/// Verifies the kubelet's certificate with the pods' CA, as metrics-server does, and through the API server.
pub(in crate::kubernetes) fn assert_kubelet_certificate(demo: &Demo, node: &str) {
    let ca = "kubectl get configmap kube-root-ca.crt -o 'jsonpath={.data.ca\\.crt}' > /root/pods-ca.crt";
    let connect = format!(
        "import socket, ssl; address = '{}'; ssl.create_default_context(cafile='/root/pods-ca.crt')\
         .wrap_socket(socket.create_connection((address, 10250), 10), server_hostname=address)",
        demo.address(node)
    );
    demo.sh("node1", &format!("{ca} && python3 -c \"{connect}\""));
    demo.sh("node1", "grep -q kubelet-certificate-authority= /etc/kubernetes/manifests/kube-apiserver.yaml");
    assert_eq!(demo.kubectl("node1", &format!("get --raw /api/v1/nodes/{node}/proxy/healthz")), "ok");
}

pub(in crate::kubernetes) fn kubelet_certificates_are_verified(demo: &mut Demo) {
    NODES.iter().for_each(|node| assert_kubelet_certificate(demo, node));
    let forged = format!(
        r#"cd /root; openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout forged.key -out forged.csr \
  -subj /O=system:nodes/CN=system:node:node2 -addext subjectAltName=IP:{}
kubectl --kubeconfig /etc/kubernetes/kubelet.conf create -f - <<END
{{ "apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest", "metadata": {{ "name": "a-forged" }},
  "spec": {{ "request": "$(base64 -w0 forged.csr)", "signerName": "kubernetes.io/kubelet-serving", "usages": ["digital signature", "server auth"] }} }}
END"#,
        demo.address("node5")
    );
    demo.sh("node2", &forged);
    // Without a certificate, the kubelet requests one as it does for a renewal.
    let current = "/var/lib/kubelet/pki/kubelet-server-current.pem";
    demo.sh("node5", &format!("rm {current} && systemctl restart kubelet"));
    eventually("the kubelet has a new certificate", LIMIT, || {
        demo.try_sh("node5", &format!("sleep 1; test -e {current} && sleep 1")).0 == 0
    });
    assert_kubelet_certificate(demo, "node5");
    // The approver has seen the forged request, because it is older than the approved one.
    assert_eq!(get(demo, "csr a-forged -o json")["status"]["conditions"], Value::Null);
    demo.kubectl("node1", "delete csr a-forged");
}

pub(super) fn settings_and_manifests_follow_the_file(demo: &mut Demo) {
    let (plain, manifest) = ("name: node5,", demo.directory().join("site.yaml"));
    let labelled =
        "name: node5, labels: { disk: ssd }, taints: ['dedicated=build:PreferNoSchedule'], failureDomain: { zone: a },";
    let node = |demo: &Demo| get(demo, "node node5 -o json");
    let taints = |node: &Value| {
        let keys = node["spec"]["taints"].as_array().into_iter().flatten().map(|taint| taint["key"].as_str().unwrap());
        keys.filter(|key| !key.starts_with("node.kubernetes.io/")).collect::<Vec<_>>().join(" ")
    };
    let size = |demo: &Demo| get(demo, "-n site widget first -o json")["spec"]["size"].take();
    demo.kubectl("node1", "label node node5 foreign=yes && kubectl taint node node5 foreign:PreferNoSchedule");
    fs::write(&manifest, MANIFESTS).unwrap();
    demo.edit(plain, labelled);
    demo.set_platform("kubelet", "{ maxPods: 150, systemReserved: { memory: 64Mi } }");
    demo.set_platform("manifests", "[site.yaml]");
    let output = format!("{:?} {:?}", demo.run(&["plan", "--json"]), demo.run_until_healthy(&["apply", "--yes"]));
    assert!(output.contains("site.yaml") && !output.contains(PASSWORD), "{output}");
    eventually("the kubelet reports its new capacity", LIMIT, || node(demo)["status"]["capacity"]["pods"] == "150");
    let labels = node(demo)["metadata"]["labels"].take();
    assert!(labels["disk"] == "ssd" && labels["topology.kubernetes.io/zone"] == "a", "{labels}");
    assert_eq!((taints(&node(demo)).as_str(), size(demo)), ("foreign dedicated", 1.into()));
    assert_eq!(demo.kubectl("node1", "-n site get secret login -o jsonpath={.data.password} | base64 -d"), PASSWORD);
    demo.assert_plan_is_empty();

    // A rejected object changes nothing, and the error does not quote a Secret.
    let resized = MANIFESTS.replace("size: 1", "size: 2");
    fs::write(&manifest, resized.replace(PASSWORD, "[correct-horse]")).unwrap();
    let output = format!("{:?}", demo.run(&["apply", "--yes"]).expect(1));
    assert!(output.says(msg!("note-kubernetes-secret-rejected")) && !output.contains(PASSWORD), "{output}");
    assert_eq!(size(demo), 1);
    fs::write(&manifest, resized).unwrap();
    demo.run_until_healthy(&["apply", "--yes"]);
    assert_eq!(size(demo), 2);

    demo.edit(labelled, plain);
    demo.unset_platform("kubelet");
    demo.unset_platform("manifests");
    demo.run_until_healthy(&["apply", "--yes"]);
    eventually("the kubelet reports the default", LIMIT, || node(demo)["status"]["capacity"]["pods"] == "110");
    let labels = node(demo)["metadata"]["labels"].take();
    assert!(labels["disk"].is_null() && labels["foreign"] == "yes", "{labels}");
    assert_eq!((taints(&node(demo)).as_str(), size(demo)), ("foreign", 2.into()));
    demo.kubectl("node1", "label node node5 foreign- && kubectl taint node node5 foreign-");
    demo.assert_plan_is_empty();
}

pub(super) fn a_wrong_kubelet_setting_is_rolled_back(demo: &mut Demo) {
    const SETTINGS: &str = "/etc/quorate/kubernetes/kubelet.yaml";
    let first = |demo: &Demo| demo.sh("node1", &format!("cat {SETTINGS}"));
    let others = |demo: &Demo| -> Vec<_> {
        let state = |node: &&str| (demo.sh(node, &format!("stat -c %z {SETTINGS}")), demo.invocation(node, "kubelet"));
        NODES[1..].iter().map(state).collect()
    };
    let before = (first(demo), others(demo));
    // The kubelet's configuration check accepts this; its container manager does not.
    demo.set_platform("kubelet", "{ systemReserved: { memory: 900Ti } }");
    let output = format!("{:?}", demo.run(&["apply", "--yes"]).expect(1));
    assert!(output.says(msg!("note-rollback-config")), "{output}");
    assert_eq!((first(demo), others(demo)), before);
    demo.unset_platform("kubelet");
    demo.run_until_healthy(&["apply", "--yes"]);
    assert_eq!(others(demo), before.1);
}

pub(super) fn kubeconfigs_are_revoked_individually(demo: &mut Demo) {
    let demo = &*demo;
    let create = |user: &str, access: &[&str]| {
        let text = demo.run(&[&["kubeconfig", "--user", user], access].concat()).expect(0).stdout;
        demo.lab.exec_with_stdin("node1", &["tee", &format!("/root/{user}.conf")], text.as_bytes()).unwrap();
    };
    let is_allowed =
        |user: &str, args: &str| demo.try_sh("node1", &format!("kubectl --kubeconfig /root/{user}.conf {args}")).0 == 0;
    let list = || demo.run(&["kubeconfig", "--list", "--json"]).expect(0).json().as_array().unwrap().clone();
    create("alice", &["--role", "view", "--namespace", "default"]);
    create("bob", &["--role", "cluster-admin", "--days", "1"]);
    assert!(is_allowed("alice", "get pods") && is_allowed("bob", "get nodes"));
    assert!(!is_allowed("alice", "get secrets") && !is_allowed("alice", "-n kube-system get pods"));
    let unknown = demo.run(&["kubeconfig", "--user", "carol", "--role", "veiw"]);
    assert!(unknown.code != 0 && unknown.stdout.is_empty(), "{unknown:?}");
    let grants = list();
    assert_eq!(grants.iter().map(|grant| grant["user"].as_str().unwrap()).collect::<Vec<_>>(), ["alice", "bob"]);

    let id = grants[0]["id"].as_str().unwrap();
    let binding = format!("rolebinding quorate:kubeconfig:{id}");
    let mut saved = get(demo, &format!("{binding} -o json"));
    demo.run(&["kubeconfig", "--revoke", id]).expect(0);
    assert!(!is_allowed("alice", "get pods") && is_allowed("bob", "get nodes"));
    assert_eq!(list(), grants[1..]);

    // Recreates the binding, as restoring an earlier snapshot does.
    saved["metadata"]
        .as_object_mut()
        .unwrap()
        .retain(|key, _| ["name", "labels", "annotations"].contains(&key.as_str()));
    demo.create("node1", &saved.to_string());
    eventually("the revocation is enforced again", LIMIT, || {
        demo.kubectl("node1", &format!("get {binding} --ignore-not-found; sleep 1")).is_empty()
    });
    assert!(!is_allowed("alice", "get pods"));
}
