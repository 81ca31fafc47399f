//! Quorate's Kubernetes meets the prerequisites in Rainbond's installation guide.

use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::sync::mpsc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use lab::Release;
use serde_json::json;

use crate::bootstrap::assert_output;
use crate::kubernetes::site::{CONTROL_NODES, LIMIT};
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

const EXAMPLE: &str = include_str!("../../../../../../examples/rainbond-5.17-kubernetes.yaml");

const ONE_HOST: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, compute, database] }
  endpoints:
    - { name: control, vip: 10.88.0.100 }
    - { name: platform, vip: 10.88.0.101, portsBy: platform }
    - { name: database, vip: 10.88.0.102 }
  database: { single: {}, schemas: [{ name: console }, { name: region }] }
  platform: { kind: rainbond, version: 5.17, kubernetes: 1.20.3 }
";

#[test]
fn the_rainbond_chart_gets_etcd_access_storage_and_images() {
    let storage = "glusterfs: { systemDisk: true }\n    export: { vip: 10.88.0.106 }";
    let file = EXAMPLE.replace("1.27.16", "1.20.3, etcdProxy: true").replace("glusterfs: {}", storage);
    let demo = Demo::with_kubernetes("e2e-kube-rainbond", (&file, "node3"), 3, &["1.20.3"], Release::Bookworm);
    demo.assert_plan_is_empty();
    let output = demo.directory().join("handover");
    // These hosts saturate two cores, so a probe of the single health check in `handover` can time out.
    let mut steps = String::new();
    eventually("the cluster is handed over", LIMIT, || {
        let result = demo.run(&["handover", "--output", output.to_str().unwrap()]);
        if [3, 4].contains(&result.code) {
            std::thread::sleep(Duration::from_secs(2));
            return false;
        }
        steps = result.expect(0).stdout;
        true
    });
    assert!(steps.contains("helm install rainbond") && !steps.contains("rke") && !steps.contains("ssh-"), "{steps}");
    let values = std::fs::read_to_string(output.join("values.yaml")).unwrap();
    let members: Vec<_> =
        values.lines().filter_map(|line| line.trim().strip_prefix("- \"")?.strip_suffix('"')).collect();
    let name = values.lines().find_map(|line| line.trim().strip_prefix("secretName: ")).unwrap();
    let write_to_all_members = || {
        let files = "for f in ca cert key; do kubectl -n rbd-system get secret $0 -o jsonpath={.data.$f-file} | base64 -d > $f; done";
        demo.sh("node2", &format!("cd /root; {}", files.replace("$0", name)));
        for member in &members {
            demo.sh(
                "node2",
                &format!("cd /root; etcdctl --cacert ca --cert cert --key key --endpoints {member} put /rainbond/a b"),
            );
        }
    };
    assert_eq!(members.len(), CONTROL_NODES.len());
    write_to_all_members();
    workers_reach_etcd_while_a_member_hangs(&demo);
    demo.edit("etcdProxy: true", "etcdProxy: grpc");
    demo.run_until_healthy(&["apply", "--yes"]);
    demo.assert_plan_is_empty();
    assert!(demo.sh("node2", "ss -Hltnp 'sport = 2379'").contains("\"etcd\""));
    workers_reach_etcd_while_a_member_hangs(&demo);
    demo.edit("etcdProxy: grpc", "etcdProxy: false");
    demo.run_until_healthy(&["apply", "--yes"]);
    assert_eq!(demo.sh("node2", "ss -Hltn 'sport = 2379'; find /etc/quorate -name 'proxy.key'"), "");
    let class = values.lines().find_map(|line| line.trim().strip_prefix("storageClassName: ")).unwrap();
    super::volumes::assert_claim_binds(&demo, "node1", "grdata", Some(class.trim_matches('"')));

    demo.kubectl("node1", &format!("-n rbd-system patch secret {name} -p '{{\"data\":{{\"key-file\":\"eA==\"}}}}'"));
    demo.run_until_healthy(&["apply", "--yes"]);
    write_to_all_members();
    demo.kubectl(
        "node1",
        &format!("-n rbd-system delete secret {name}; kubectl -n rbd-system create secret generic {name}"),
    );
    demo.assert_plan_is_empty();
    images_come_through_the_proxy(&demo);
    the_node_daemon_restarts_with_a_new_binary(&demo);
}

#[test]
fn pods_that_mount_the_etcd_secret_get_the_rotated_ca() {
    let file = ONE_HOST.replace("1.20.3", "1.20.3, etcdProxy: grpc");
    let demo = Demo::with_kubernetes("e2e-kube-secret", (&file, "node1"), 1, &["1.20.3"], Release::Bookworm);
    let secret = wire::kubernetes::ETCD_SECRET[1];
    let container = json!({ "name": "api", "image": "registry.k8s.io/pause:3.9", "volumeMounts": [{ "name": "etcd", "mountPath": "/etcd" }] });
    let pod = json!({ "containers": [container], "terminationGracePeriodSeconds": 1, "volumes": [{ "name": "etcd", "secret": { "secretName": secret } }] });
    let labels = json!({ "app": "api" });
    let spec = json!({ "replicas": 2, "selector": { "matchLabels": labels }, "template": { "metadata": { "labels": labels }, "spec": pod } });
    let deployment =
        json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "api" }, "spec": spec });
    demo.sh("node1", &format!("echo '{deployment}' | kubectl -n rbd-system create -f -"));
    demo.kubectl("node1", "-n rbd-system rollout status deployment/api");
    let before = demo.kubectl("node1", "-n rbd-system get pods -o name");
    // This release stores tokens in Secrets.
    let get_dns_secret =
        "-n kube-system get secret $(kubectl -n kube-system get sa coredns -o jsonpath={.secrets[0].name})";
    let token = || demo.kubectl("node1", &format!("{get_dns_secret} -o jsonpath={{.data.token}} | base64 -d"));
    let is_accepted = |token: &str| {
        demo.try_sh("node1", &format!("kubectl --kubeconfig /dev/null --server https://127.0.0.1:6443 --insecure-skip-tls-verify --token {token} get namespaces")).0 == 0
    };
    let (old_token, snapshot) = (token(), demo.directory().join("saved").display().to_string());
    assert!(is_accepted(&old_token));
    demo.run(&["snapshot", "save", "--kubernetes", &snapshot]).expect(0);
    let bare = r#"-n kube-system run bare --image registry.k8s.io/pause:3.9 --overrides '{"spec":{"serviceAccountName":"coredns"}}'"#;
    demo.kubectl("node1", bare);
    let rotate = ["secret", "rotate", "--authorities", "--yes"];
    assert_output(demo.run(&rotate), 1, msg!("note-kubernetes-restart-kept", pods = "kube-system/bare"));
    demo.kubectl("node1", "-n kube-system delete pod bare --now");
    let killed = demo.spawn(&rotate);
    eventually("the second step signs it again", 3 * LIMIT, || {
        std::thread::sleep(Duration::from_secs(2));
        let (code, now) = demo.try_sh("node1", &format!("kubectl {get_dns_secret} -o jsonpath={{.data.token}}"));
        code == 0 && !now.is_empty() && now != STANDARD.encode(&old_token)
    });
    demo.kill_run(killed);
    assert!(demo.run_until_healthy(&rotate).stdout.contains(secret));
    assert!(!is_accepted(&old_token) && is_accepted(&token()));
    let now = demo.kubectl("node1", "-n rbd-system get pods -o name");
    assert!(before.lines().all(|pod| !now.contains(pod)), "{before}{now}");
    let mounted_ca = demo.kubectl("node1", "-n rbd-system exec deployment/api -- busybox cat /etcd/ca-file");
    assert_eq!(mounted_ca, demo.sh("node1", "cat /etc/kubernetes/pki/etcd-ca.crt"));
    demo.assert_plan_is_empty();

    let restored = demo.run_until_healthy(&["snapshot", "restore", "--replace", "--yes", "--kubernetes", &snapshot]);
    assert!(
        restored.stdout.says(msg!("note-kubernetes-authorities-replaced"))
            && !is_accepted(&old_token)
            && is_accepted(&token())
    );
    demo.start_pods();
    demo.await_pods_reachable("node1", &["node1"]);
    demo.assert_plan_is_empty();
}

/// R51-21. The Secret's files must be in /root.
fn workers_reach_etcd_while_a_member_hangs(demo: &Demo) {
    let can_put = |identity: &str| {
        let put = format!(
            "etcdctl --cacert ca {identity} --command-timeout 2s --endpoints https://127.0.0.1:2379 put /rainbond/a c"
        );
        demo.try_sh("node2", &format!("cd /root; {put}")).0 == 0
    };
    assert!(!can_put(""), "it lends no certificate");
    demo.sh("node1", "systemctl kill --signal STOP quorate-kube-etcd");
    eventually("every connection leads to another member", Duration::from_secs(30), || {
        (0..6).all(|_| can_put("--cert cert --key key"))
    });
    demo.sh("node1", "systemctl kill --signal CONT quorate-kube-etcd");
    demo.wait_until_healthy();
}

fn images_come_through_the_proxy(demo: &Demo) {
    let proxy = TcpListener::bind(format!("{}1:0", demo.prefix())).unwrap();
    let (address, (sender, requests)) = (proxy.local_addr().unwrap(), mpsc::channel());
    std::thread::spawn(move || {
        proxy
            .incoming()
            .flatten()
            .filter_map(|it| BufReader::new(it).lines().next()?.ok())
            .try_for_each(|line| sender.send(line))
    });
    let mirrors = format!("registryMirrors: {{ mirrored.invalid: 'http://{address}' }}");
    demo.edit("1.20.3", &format!("1.20.3, proxy: 'http://{address}', noProxy: [inside.invalid], {mirrors}"));
    demo.run_until_healthy(&["apply", "--yes"]);
    for (pod, registry) in [("a", "hub.inside.invalid"), ("b", "bootstrap.example.com"), ("c", "outside.invalid")] {
        demo.kubectl("node1", &format!("run {pod} --image={registry}/none:1"));
        eventually("it was tried", LIMIT, || demo.kubectl("node1", &format!("get pod {pod}")).contains("ImagePull"));
    }
    let lines: Vec<_> = requests.try_iter().collect();
    assert!(!lines.is_empty() && lines.iter().all(|line| line.starts_with("CONNECT outside.invalid:443")), "{lines:?}");
    demo.kubectl("node1", "run d --image=mirrored.invalid/none:1");
    eventually("the mirror is asked", LIMIT, || {
        requests.try_iter().any(|line| line.starts_with("HEAD /v2/none/manifests/1"))
    });

    // Quorate's own downloads use the proxy too.
    demo.edit("1.20.3", "1.20.4, programs: 'https://programs.invalid'");
    demo.run(&["apply", "--yes"]).expect(1);
    assert!(requests.try_iter().any(|line| line.starts_with("CONNECT programs.invalid:443")));
}

fn the_node_daemon_restarts_with_a_new_binary(demo: &Demo) {
    let before = demo.invocation("node1", "quorate-kube-keeper");
    assert_eq!(demo.sh("node1", "systemctl show -P NRestarts quorate-kube-keeper"), "0\n");
    demo.sh("node1", &format!("p=$(realpath {}); cp $p $p.new; mv $p.new $p", wire::PROGRAM));
    eventually("it runs again", LIMIT, || {
        ![before.trim(), ""].contains(&demo.invocation("node1", "quorate-kube-keeper").trim())
    });
}
