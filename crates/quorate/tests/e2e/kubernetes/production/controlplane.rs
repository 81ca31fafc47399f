//! The control plane's secure defaults and settings: encryption at rest, the audit log, flags and OIDC.

use std::fs;
use std::time::Duration;

use net::kubernetes::Api;
use serde_json::{Value, json};

use crate::kubernetes::MAX_GAP;
use crate::kubernetes::site::{CONTROL_NODES, LIMIT, Requests};
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

const ETCD_DATA: &str = "/var/lib/quorate-kube-etcd/quorate";
const MANIFESTS: &str = "cat /etc/kubernetes/manifests/*.yaml";

impl Demo {
    /// Creates a Secret, and returns its value.
    pub fn create_secret(&self, name: &str) -> String {
        let value = format!("plaintext-value-of-{name}");
        self.kubectl("node1", &format!("create secret generic {name} --from-literal=key={value}"));
        value
    }

    pub fn secret_value(&self, node: &str, name: &str) -> String {
        self.kubectl(node, &format!("get secret {name} -o 'jsonpath={{.data.key}}' | base64 -d"))
    }

    /// Whether the database file of a node's etcd member contains this text.
    pub fn etcd_database_contains(&self, node: &str, text: &str) -> bool {
        let (code, output) = self.try_sh(node, &format!("grep -qaF {text} {ETCD_DATA}/member/snap/db"));
        assert!(code < 2, "{output}");
        code == 0
    }

    /// Saves a Kubernetes snapshot, and returns its path and content.
    pub fn save_snapshot(&self, name: &str) -> (String, String) {
        let path = self.directory().join(name).display().to_string();
        self.run(&["snapshot", "save", "--kubernetes", &path]).expect(0);
        let content = String::from_utf8_lossy(&fs::read(&path).unwrap()).into_owned();
        (path, content)
    }
}

pub(in crate::kubernetes) fn secrets_are_encrypted(demo: &mut Demo) {
    let value = demo.create_secret("at-rest");
    // A later ConfigMap shows that the search finds unencrypted values, and that the Secret has been flushed.
    demo.kubectl("node1", "create configmap at-rest --from-literal=key=visible-control-value");
    for node in CONTROL_NODES {
        eventually("the member has flushed", LIMIT, || demo.etcd_database_contains(node, "visible-control-value"));
        assert_eq!(demo.try_sh(node, &format!("grep -rlaF {value} {ETCD_DATA}")), (1, String::new()), "{node}");
        assert_eq!(demo.secret_value(node, "at-rest"), value);
    }
    let (_, snapshot) = demo.save_snapshot("at-rest");
    assert!(snapshot.contains("visible-control-value") && snapshot.contains("/registry/secrets/default/at-rest"));
    assert!(!snapshot.contains(&value));
}

pub(super) fn requests_are_audited_and_debug_endpoints_are_closed(demo: &mut Demo) {
    let value = demo.create_secret("audited");
    let log = CONTROL_NODES.map(|node| demo.sh(node, "cat /var/log/kubernetes/audit/audit.log")).concat();
    let events: Vec<Value> = log.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    let creation = events.iter().find(|event| event["objectRef"]["name"] == "audited" && event["verb"] == "create");
    let creation = creation.expect("the creation of the Secret is logged");
    assert_eq!([&creation["level"], &creation["user"]["username"]], ["Metadata", "kubernetes-admin"]);
    assert!(creation["requestObject"].is_null() && !log.contains(&value), "{creation}");
    let is_noise = |event: &&Value| event["objectRef"]["resource"] == "leases" || event["requestURI"] == "/readyz";
    assert_eq!(events.iter().find(is_noise), None);

    let (code, output) = demo.try_sh("node1", "kubectl get --raw /debug/pprof/cmdline 2>&1");
    assert!(code != 0 && output.contains("NotFound"), "{output}");
    assert_eq!(demo.sh("node1", MANIFESTS).matches("--profiling=false").count(), 3);

    let ca = demo.sh("node1", "cat /etc/kubernetes/pki/ca.crt");
    let address = format!("{}:6443", demo.platform_vip()).parse().unwrap();
    net::crypto::install_provider();
    let anonymous = Api::anonymous(address, ca.as_bytes(), Duration::from_secs(10));
    let status = |path| anonymous.send("GET", path, None).unwrap().0;
    assert_eq!(["/readyz", "/livez", "/version", "/api"].map(status), [200, 200, 401, 401]);
}

pub(super) fn a_snapshot_from_before_a_key_rotation_is_restored(demo: &mut Demo) {
    let value = demo.create_secret("rotated");
    let key_names = || demo.sh("node2", "cut -d ' ' -f 1 /etc/kubernetes/pki/encryption.key");
    let (old_key, (before, content)) = (key_names().lines().next().unwrap().to_owned(), demo.save_snapshot("old-key"));
    let old_prefix = format!("{}{old_key}", wire::encryption::STORED_PREFIX);
    assert!(content.contains(&old_prefix));

    let writes = Requests::start(demo.api_write());
    demo.run_until_healthy(&["secret", "rotate", "--encryption-key", "--yes"]);
    let gap = writes.longest_gap();
    assert!(gap <= MAX_GAP, "no write for {gap:.2?}");
    let new_key = key_names();
    assert!(new_key.lines().count() == 1 && !new_key.contains(&old_key), "{new_key}");
    for node in CONTROL_NODES {
        assert!(!demo.etcd_database_contains(node, &old_prefix), "{node}");
        assert_eq!(demo.try_sh(node, &format!("grep -rl {old_key} /etc/kubernetes")).1, "", "{node}");
        assert_eq!(demo.secret_value(node, "rotated"), value);
    }

    demo.kubectl("node1", "delete secret rotated");
    let restore = ["snapshot", "restore", "--kubernetes", "--replace", "--yes", &before];
    let (pki, moved) = (format!("{before}.pki"), format!("{before}.moved"));
    let etcd = demo.invocation("node1", "quorate-kube-etcd");
    fs::rename(&pki, &moved).unwrap();
    let refused = format!("{:?}", demo.run(&restore).expect(2));
    assert!(refused.says(msg!("note-kubernetes-snapshot-keys-missing")), "{refused}");
    assert_eq!(demo.invocation("node1", "quorate-kube-etcd"), etcd);
    fs::rename(&moved, &pki).unwrap();
    let revision = || -> u64 {
        let list: serde_json::Value =
            serde_json::from_str(&demo.kubectl("node1", "get --raw /api/v1/namespaces")).unwrap();
        list["metadata"]["resourceVersion"].as_str().unwrap().parse().unwrap()
    };
    let last_seen = revision();
    demo.run_until_healthy(&restore);
    assert!(revision() > last_seen + 1_000_000, "the restore did not invalidate the watches of controllers");
    for node in CONTROL_NODES {
        assert_eq!(demo.secret_value(node, "rotated"), value);
        assert!(!demo.etcd_database_contains(node, &old_prefix), "{node}");
    }
    demo.assert_plan_is_empty();
}

/// Leaves the settings in the cluster file, because removing them would need another rolling restart.
pub(super) fn flags_files_and_oidc_take_effect(demo: &mut Demo) {
    let address = demo.address("node4");
    demo.lab.exec_with_stdin("node4", &["tee", "/root/issuer.py"], include_bytes!("issuer.py")).unwrap();
    demo.sh("node4", &format!("systemd-run --working-directory=/root python3 issuer.py {address} 8444"));
    eventually("the issuer runs", LIMIT, || demo.try_sh("node4", "test -s /root/token").0 == 0);
    let [ca, token] = ["ca", "token"].map(|name| demo.sh("node4", &format!("cat /root/{name}")));
    let oidc = json!({ "issuer": format!("https://{address}:8444"), "clientId": "kubernetes", "ca": ca });
    demo.set_platform("oidc", &oidc.to_string());
    let plugins = "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins: []\n";
    let admission = "/etc/kubernetes/files/kube-apiserver/admission.yaml";
    let args = json!({ "admission-control-config-file": admission, "service-node-port-range": "29000-32767" });
    demo.set_platform("apiServer", &json!({ "args": args, "files": { "admission.yaml": plugins } }).to_string());
    demo.set_platform("controllerManager", "{ args: { terminated-pod-gc-threshold: 500 } }");
    demo.run_until_healthy(&["apply", "--yes"]);

    demo.kubectl("node1", "create service nodeport low --tcp=80 --node-port=29500 && kubectl delete service low");
    assert!(demo.sh("node3", "pgrep -af ^kube-controller-manager").contains("--terminated-pod-gc-threshold=500"));
    demo.kubectl("node1", "create clusterrolebinding ops --clusterrole=view --group=oidc:ops");
    let server = format!("--server https://{}:6443", demo.platform_vip());
    let client = format!("--kubeconfig /dev/null {server} --certificate-authority /etc/kubernetes/pki/ca.crt");
    let as_user = |token: &str, arguments: &str| {
        demo.try_sh("node1", &format!("kubectl {client} --token {token} {arguments} 2>&1"))
    };
    // The API server fetches the issuer's keys in the background.
    eventually("the token is accepted", LIMIT, || as_user(&token, "get deployment web").0 == 0);
    let denied = as_user(&token, "get secrets").1;
    assert!(denied.contains("Forbidden") && denied.contains("oidc:alice"), "{denied}");
    let forged = as_user(&format!("{}.AAAA", token.rsplit_once('.').unwrap().0), "get --raw /api").1;
    assert!(forged.contains("logged in"), "{forged}");
    demo.assert_plan_is_empty();
}

pub(super) fn a_wrong_flag_is_rolled_back(demo: &mut Demo) {
    let others = || ["node2", "node3"].map(|node| demo.sh(node, &format!("pidof kube-apiserver; {MANIFESTS}")));
    let has_wrong_flag = || demo.sh("node1", MANIFESTS).contains("no-such-flag");
    let before = others();
    demo.set_platform("scheduler", "{ args: { no-such-flag: 1 } }");
    let failed = format!("{:?}", demo.run(&["apply", "--yes"]).expect(1));
    assert!(failed.says(msg!("note-rollback-control-plane")), "{failed}");
    assert!(failed.contains("unknown flag: --no-such-flag") && !has_wrong_flag(), "{failed}");

    // Without the CLI and its helper, the node daemon completes the rollback.
    let run = demo.spawn(&["apply", "--yes"]);
    eventually("the first node has the flag", LIMIT, has_wrong_flag);
    crate::changes::kill_walk::kill_helper(demo, "node1");
    demo.kill_run(run);
    eventually("it is rolled back", LIMIT, || !has_wrong_flag());
    demo.unset_platform("scheduler");
    demo.run_until_healthy(&["apply", "--yes"]);
    demo.assert_plan_is_empty();
    assert_eq!(others(), before);
}
