//! Nodes pull from a real registry that needs an account, over plain HTTP and with a private CA.

use std::fs;

use crate::kubernetes::site::LIMIT;
use crate::support::{Demo, eventually};

/// Contains characters that need escaping in JSON and in a terminal.
const PASSWORD: &str = r#"s3cret-of-ci "\ $x"#;

/// Starts the registries of `registries.sh` on a node with containerd 2, and returns their addresses and the value of
/// `platform.registries` for them.
pub(in crate::kubernetes) fn start_registries(demo: &Demo, host: &str) -> ([String; 2], String) {
    demo.sh(host, "systemctl disable --now docker-registry");
    let address = demo.address(host).to_string();
    let script = include_str!("../registries.sh").as_bytes();
    let started = demo.lab.exec_with_stdin(host, &["sh", "-s", &address, PASSWORD], script).unwrap();
    assert_eq!(started.code, 0, "{}{}", started.stdout, started.stderr);
    let [password, ca] = ["registry-password", "registry-ca.crt"].map(|name| demo.directory().join(name));
    fs::write(&password, PASSWORD).unwrap();
    fs::write(&ca, demo.sh(host, "cat /var/lib/containerd/test-registry/ca.crt")).unwrap();
    let account = format!("account: {{ user: ci, passwordFrom: {{ file: {} }} }}", password.display());
    let [plain, tls] = [5001, 5002].map(|port| format!("{address}:{port}"));
    let entries = format!(
        "[{{ address: '{plain}', plainHttp: true, {account} }}, {{ address: '{tls}', caFile: {}, {account} }}]",
        ca.display()
    );
    ([plain, tls], entries)
}

pub(super) fn pods_use_private_registries(demo: &mut Demo) {
    let (registries, entries) = start_registries(demo, "node4");
    let start_pods = || {
        for (name, registry) in ["plain", "tls"].iter().zip(&registries) {
            let options = r#"-l app=private --image-pull-policy=Always --overrides='{"spec":{"nodeName":"node5"}}'"#;
            demo.kubectl("node1", &format!("run private-{name} --image={registry}/private/pause:3.9 {options}"));
        }
    };
    let delete_pods = || demo.kubectl("node1", "delete pods -l app=private --now");
    start_pods();
    eventually("neither registry is usable without its settings", LIMIT, || {
        let pods = demo.kubectl("node1", "get pods -l app=private --no-headers");
        pods.lines().filter(|pod| pod.contains("ImagePull")).count() == 2
    });
    delete_pods();

    demo.set_platform("registries", &entries);
    let secret = PASSWORD.split(' ').next().unwrap();
    let output = format!("{:?}{:?}", demo.run(&["plan", "--json"]), demo.run_until_healthy(&["apply", "--yes"]));
    assert!(output.contains("config.json") && !output.contains(secret), "{output}");
    demo.assert_plan_is_empty();
    start_pods();
    let (code, _) = demo.try_sh("node1", "kubectl wait --for=condition=Ready pods -l app=private --timeout=120s");
    assert_eq!(code, 0, "{}", demo.kubectl("node1", "describe pods -l app=private"));
    let search = format!("grep -rlF {secret} /etc /var/lib/kubelet/*.json | xargs stat -c '%a %n'");
    assert_eq!(demo.sh("node5", &search), "600 /var/lib/kubelet/config.json\n");
    delete_pods();
    demo.sh("node4", "systemctl stop test-registry-5001 test-registry-5002; rm -r /var/lib/containerd/test-registry");
}
