//! The handovers of Rancher 2 and Rainbond 6, each on one host. Test pods stand in for the platforms' images.

use std::fs;

use lab::Release;

use crate::kubernetes::site::{LIMIT, web_responds};
use crate::support::{Demo, eventually};

const VERSION: &str = "1.34.3";

const ONE_HOST: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control] }
  endpoints:
    - { name: control, vip: 10.88.0.100 }
";

/// Deploys the file and runs `handover`. Returns the cluster and the printed steps.
fn deploy_and_hand_over(name: &str, file: &str) -> (Demo, String) {
    let demo = Demo::with_kubernetes(name, (file, "node1"), 1, &[VERSION], Release::Trixie);
    demo.assert_plan_is_empty();
    let output = demo.directory().join("handover");
    let steps = demo.run(&["handover", "--output", output.to_str().unwrap()]).expect(0).stdout;
    assert!(!status_checks_console(&demo), "the platform is not installed yet");
    (demo, steps)
}

fn generated(demo: &Demo, name: &str) -> String {
    fs::read_to_string(demo.directory().join("handover").join(name)).unwrap()
}

fn value(values: &str, key: &str) -> String {
    values.lines().find_map(|line| line.trim().strip_prefix(key)).unwrap().trim_matches('"').to_owned()
}

fn status_checks_console(demo: &Demo) -> bool {
    demo.run(&["status", "--json"]).json()["platform"].to_string().contains("\"pages\"")
}

#[test]
fn rancher_2_handover_provides_a_ca_and_exposes_the_console_at_the_vip() {
    let file = format!("{ONE_HOST}  platform: {{ kind: rancher, version: 2.15.0, kubernetes: {VERSION} }}\n");
    let (demo, steps) = deploy_and_hand_over("e2e-kube-rancher", &file);
    let password = value(&generated(&demo, "rancher-values.yaml"), "bootstrapPassword: ");
    assert!(password.len() >= 12 && !steps.contains(&password) && steps.contains("helm install rancher"), "{steps}");

    let starts = ["(umask", "-subj", "kubectl create", "kubectl -n"];
    let printed = steps.lines().map(str::trim).filter(|line| starts.iter().any(|start| line.starts_with(start)));
    demo.sh("node1", &format!("set -e; cd /root\n{}", printed.collect::<Vec<_>>().join("\n")));
    demo.kubectl("node1", "-n cattle-system get secret tls-rancher tls-ca");
    demo.create("node1", &generated(&demo, "rancher-service.yaml"));
    let pods = include_str!("../pods.yaml")
        .replace("{ name: web }", "{ name: rancher, namespace: cattle-system }")
        .replace("app: web", "app: rancher")
        .replace("hostname >", "echo web-1 >")
        .replace("httpd -f", "httpd -p 443 -f")
        .replace("port: 80", "port: 443");
    demo.create("node1", &pods);
    let console = format!("{}:443", demo.platform_vip()).parse().unwrap();
    eventually("the console responds at the virtual IP", LIMIT, || web_responds(console));
    assert!(status_checks_console(&demo));
}

#[test]
fn rainbond_6_handover_provides_free_ports_a_runtime_and_a_database() {
    let rest = format!(
        "    - {{ name: platform, vip: 10.88.0.101, portsBy: platform, ports: [7070] }}
    - {{ name: database, vip: 10.88.0.102 }}
  database: {{ single: {{}}, schemas: [{{ name: console }}, {{ name: region }}] }}
  platform: {{ kind: rainbond, version: 6.9.3, kubernetes: {VERSION} }}\n"
    );
    let file = ONE_HOST.replace("[control]", "[control, gateway, compute, database]") + &rest;
    let (demo, steps) = deploy_and_hand_over("e2e-kube-rainbond6", &file);
    assert!(steps.contains("helm install rainbond rainbond/rainbond --version 6.9.3"), "{steps}");
    assert!(!demo.kubectl("node1", "get secrets -A").contains("rbd-etcd-secret"));
    let listening = demo.sh("node1", "ss -Hltn");
    for port in [80, 443, 6060, 7070, 7080, 8099, 8443, 8889, 9009, 9180, 12379] {
        assert!(!listening.contains(&format!(":{port} ")), "{port}: {listening}");
    }
    let values = generated(&demo, "rainbond-values.yaml");
    let [runtime, host, user, password] =
        ["containerdRuntimePath: ", "host: ", "username: ", "password: "].map(|key| value(&values, key));
    demo.sh("node1", &format!("test -S {runtime}/containerd.sock"));
    let create = "CREATE TABLE region.t (id INT PRIMARY KEY)";
    demo.sh("node1", &format!("MYSQL_PWD={password} mariadb -h {host} -u {user} -e '{create}'"));

    // Like Rainbond's gateway, the pod uses the host's network.
    let pods = include_str!("../pods.yaml")
        .replace("replicas: 2", "replicas: 1")
        .replace("      containers:", "      hostNetwork: true\n      containers:")
        .replace(
            "hostname >",
            "mkdir -p /tmp/console/config; echo {} > /tmp/console/config/info; echo ok > /tmp/healthz; hostname >",
        )
        .replace("httpd -f", "httpd -p 8889 -h /tmp; httpd -p 7070 -f")
        .replace("port: 80", "port: 7070");
    demo.create("node1", &pods);
    eventually("status checks the console", LIMIT, || status_checks_console(&demo));
    demo.wait_until_healthy();
}
