//! The Kubernetes lifecycle: adding and removing hosts, upgrades and certificate expiry. Only in full suites.

mod bare;
mod ca_rotation;
mod charts;
mod cloudpods;
mod coredns;
mod rainbond;
mod recovery;
mod scale_out;
mod shared_etcd;
mod volumes;

use std::time::Duration;

use lab::Release;

use super::site::{CONTROL_NODES, GRANT_COREDNS_ACCESS, LIMIT, PACKAGED, Requests, web_responds};
use super::{MAX_GAP, NODES};
use crate::changes::rolling::PortWatcher;
use crate::messages::{Expected, Says, msg};
use crate::support::prometheus::Prometheus;
use crate::support::writer::Writer;
use crate::support::{Demo, eventually};

/// [`PACKAGED`] without these hosts.
pub(super) fn packaged_without(hosts: &[&str]) -> String {
    remove_hosts(PACKAGED, hosts)
}

pub(super) fn remove_hosts(file: &str, hosts: &[&str]) -> String {
    let is_kept = |line: &&str| !hosts.iter().any(|host| line.contains(&format!("name: {host},")));
    file.lines().filter(is_kept).map(|line| format!("{line}\n")).collect()
}

/// Uses the oldest supported release, which stores service account tokens in Secrets.
fn with_database(excluded: &[&str]) -> String {
    let database = "    - { name: database, vip: 10.88.0.101 }\n  database: { replication: {}, backup: { to: { directory: { path: /srv/backup } } }, schemas: [{ name: platform }] }\n\n  platform:";
    packaged_without(excluded)
        .replace("[control]", "[control, database]")
        .replace("\n  platform:", database)
        .replace("1.29.4", "1.20.3")
}

#[track_caller]
pub(super) fn assert_refused_with(demo: &Demo, args: &[&str], reason: impl Into<Expected>) {
    let result = demo.run(args);
    assert!([1, 2].contains(&result.code) && (result.stdout.clone() + &result.stderr).says(reason), "{result:?}");
}

#[test]
fn the_oldest_kubernetes_version_survives_control_plane_node_failures() {
    super::assert_survives_node_failures("e2e-kube-oldest", &PACKAGED.replace("1.29.4", "1.20.3"), "1.20.3");
}

#[test]
fn control_plane_nodes_and_workers_are_added_replaced_and_removed() {
    let file = packaged_without(&["node2", "node3"]);
    let mut demo =
        Demo::with_kubernetes("e2e-kube-hosts", (&file, "node4"), 8, &["1.29.4", "1.30.3"], Release::Bookworm);
    demo.start_pods();
    // The plan warns that upgrading the only control plane node causes an outage.
    demo.edit("1.29.4", "1.30.3");
    let plan = demo.run(&["plan", "--json"]).json();
    assert!(plan["remarks"].to_string().contains("plan-tolerance-stops"), "{plan:#}");
    demo.run_until_healthy(&["apply", "--yes"]);
    let [second, third, worker, successor] = [2, 3, 6, 7].map(|n| format!("node{n}={}1{n}", demo.prefix()));
    demo.run_until_healthy(&["node", "add", &format!("{second},{third}"), "--roles", "control"]);
    demo.run_until_healthy(&["apply", "--yes"]);
    assert_refused_with(&demo, &["node", "remove", "node3", "--yes"], "etcd");

    demo.lab.kill("node1").unwrap();
    demo.run(&["node", "add", &worker, "--roles", "compute"]).expect(3);
    let chain = format!(
        "chain out {{ type filter hook output priority 0; ip daddr {} tcp dport 6443 reject; }}",
        demo.platform_vip()
    );
    demo.sh("node6", &format!("echo 'table ip wall {{ {chain}; }}' | nft -f -"));
    assert_refused_with(&demo, &["apply", "--yes"], msg!("note-kubernetes-not-joined"));
    assert!(!demo.kubectl("node2", "get nodes").contains("node6"));
    demo.sh("node6", "nft delete table ip wall");
    demo.run(&["apply", "--yes"]).expect(3);
    assert!(demo.nodes("node2").contains(&"node6 Ready v1.30.3".to_owned()));
    demo.await_pods_reachable("node2", &["node6"]);

    demo.run_until_healthy(&["node", "replace", "node1", &successor, "--yes", "--lost", "--keep-authorities"]);
    demo.kubectl(
        "node7",
        "run bare --image=registry.k8s.io/pause:3.9 --overrides='{\"spec\":{\"nodeName\":\"node2\"}}'",
    );
    demo.kubectl("node7", "wait --for=condition=Ready pod/bare");
    assert_refused_with(
        &demo,
        &["node", "replace", "node2", &format!("node8={}18", demo.prefix()), "--yes"],
        "default/bare",
    );
    assert_eq!(demo.etcdctl("node3", "member list").lines().count(), 3, "a refused drain has cost a member");
    demo.kubectl("node7", "delete pod bare --now");
    demo.run_until_healthy(&[
        "node",
        "replace",
        "node2",
        &format!("node8={}18", demo.prefix()),
        "--yes",
        "--keep-authorities",
    ]);
    demo.run_until_healthy(&["node", "remove", "node5", "--yes", "--keep-authorities"]);
    let remaining = ["node3", "node4", "node6", "node7", "node8"];
    assert_eq!(demo.nodes("node7"), remaining.map(|node| format!("{node} Ready v1.30.3")));
    demo.await_pods_reachable("node7", &remaining);
    demo.assert_plan_is_empty();

    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    for host in ["node2", "node3", "node5"] {
        let find_leftovers = "pgrep -l 'kube|containerd|coredns'; find /etc/kubernetes /usr/local/lib/quorate-kubernetes -type f; ip route show proto 113";
        assert_eq!(demo.try_sh(host, find_leftovers).1, "", "{host}");
    }
    demo.sh("node3", "test -d /var/lib/quorate-kube-etcd/quorate/member");
}

#[test]
fn versions_and_certificates_change_without_an_outage() {
    let file = PACKAGED
        .replace("1.29.4 }", "1.29.4, drainSeconds: 40, backup: { to: { directory: { path: /srv/backup } } } }");
    let demo = Demo::with_kubernetes("e2e-kube-upgrade", (&file, "node4"), 5, &["1.29.4", "1.30.3"], Release::Bookworm);
    demo.start_pods();
    demo.await_pods_reachable("node1", &["node1"]);
    let mut current = "1.29.4";
    for (version, reason) in [
        ("1.28.9", msg!("note-kubernetes-skew", why = "back")),
        ("1.31.4", msg!("note-kubernetes-skew", why = "jump", next = 30)),
        ("1.30.99", msg!("note-kubernetes-unfetched").or(msg!("note-kubernetes-unpulled"))),
    ] {
        demo.edit(std::mem::replace(&mut current, version), version);
        assert_refused_with(&demo, &["apply", "--yes"], reason);
    }
    demo.edit(current, "1.30.3");
    // Five hosts that unpack images at once would starve the control plane on two cores.
    assert!([0, 3].contains(&demo.run(&["apply", "--yes", "--only", "containerd"]).code));
    demo.sh("node3", "mv /srv/backup /srv/gone");
    assert_refused_with(&demo, &["apply", "--yes"], "--no-backup");
    demo.sh("node3", "mv /srv/gone /srv/backup && rm -r /srv/backup/demo/kubernetes");
    demo.kubectl("node1", "create pdb web --selector=app=web --min-available=1");
    let address = demo.web_address("node1");
    let (writes, pages) = (Requests::start(demo.api_write()), Requests::start(move || web_responds(address)));
    let api_servers = PortWatcher::with_interval(&demo, 6443, Duration::from_millis(100));
    for step in ["kubernetes/node2/run", "kubelet/node4/run"] {
        let run = demo.spawn(&["apply", "--yes"]);
        eventually(step, 2 * LIMIT, || demo.is_step_pending(run.id(), step));
        std::thread::sleep(Duration::from_secs(2));
        demo.kill_run(run);
    }
    demo.run_until_healthy(&["apply", "--yes"]);
    let gaps = [writes, pages].map(Requests::longest_gap);
    let order = api_servers.assert_one_at_a_time();
    println!("upgrade of hosts {order:?}: no write, and no page, for {gaps:.2?}");
    assert!(gaps.iter().all(|gap| *gap <= MAX_GAP));
    assert_eq!(demo.nodes("node2"), NODES.map(|node| format!("{node} Ready v1.30.3")));
    eventually("all pods are new", LIMIT, || {
        !demo.kubectl("node1", "-n kube-system get pods -o yaml").contains(":v1.29.4")
    });
    demo.assert_plan_is_empty();
    assert!(demo.run(&["status"]).stdout.says(msg!(
        "note-kubernetes-kubelets",
        version = "v1.30.3",
        hosts = "node1, node2, node3, node4, node5"
    )));
    a_snapshot_precedes_the_upgrade(&demo);
    disruption_budgets_are_respected(&demo);
    certificates_are_renewed(&demo);
    apply_renews_certificates_before_the_node_daemon_does(&demo);
    etcd_is_upgraded_after_a_snapshot(&demo);
}

fn a_snapshot_precedes_the_upgrade(demo: &Demo) {
    let listed = demo.run(&["snapshot", "list", "--kubernetes", "--json"]).expect(0).json();
    let [before, now] = ["before", "now"].map(|name| demo.directory().join(name).display().to_string());
    demo.run(&["snapshot", "save", "--kubernetes", "--backup", listed[0]["name"].as_str().unwrap(), &before]).expect(0);
    demo.run(&["snapshot", "save", "--kubernetes", &now]).expect(0);
    let preview = |file: &str| demo.run(&["snapshot", "restore", "--kubernetes", "--replace", file]).expect(2).stdout;
    assert!(preview(&before).says(msg!("note-snapshot-other-minor", of = "1.29", runs = "1.30")));
    assert!(!preview(&now).says(msg!("note-snapshot-other-minor")));
}

fn etcd_is_upgraded_after_a_snapshot(demo: &Demo) {
    crate::changes::upgrade::offer_newer_packages(demo, crate::support::HOSTS);
    let snapshot_count =
        || demo.run(&["snapshot", "list", "--kubernetes", "--json"]).expect(0).json().as_array().unwrap().len();
    let members = || CONTROL_NODES.map(|node| demo.invocation(node, "quorate-kube-etcd"));
    let (before, writes) = ((snapshot_count(), members()), Requests::start(demo.api_write()));
    demo.run_until_healthy(&["upgrade", "--yes"]);
    let gap = writes.longest_gap();
    println!("newer etcd: no write for {gap:.2?}");
    assert!(gap <= MAX_GAP && snapshot_count() > before.0);
    assert!(members().iter().zip(&before.1).all(|(now, old)| now != old), "a member runs the former version");
}

fn disruption_budgets_are_respected(demo: &Demo) {
    let pods = || demo.kubectl("node1", "get pods -o wide --no-headers");
    // The upgrade drained this worker last, and the other worker is the only bootstrap host.
    let worker = "node5";
    demo.kubectl("node1", "cordon node4 && kubectl delete pods -l app=web && kubectl rollout status deployment/web && kubectl uncordon node4");
    let state = || demo.nodes("node1").into_iter().find(|row| row.starts_with(worker)).unwrap();
    demo.kubectl("node1", "patch pdb web -p '{\"spec\":{\"minAvailable\":2}}'");
    assert_refused_with(demo, &["maintenance", "enter", worker], msg!("note-kubernetes-undrained"));
    assert!(!state().contains("SchedulingDisabled"));
    assert!(!demo.run(&["status"]).stdout.says(msg!("state-maintenance").or(msg!("note-host-maintenance"))));
    demo.kubectl("node1", "delete pdb web");
    demo.run(&["maintenance", "enter", worker]).expect(0);
    let (drained, pods) = (state(), pods());
    assert!(drained.contains("SchedulingDisabled") && !pods.contains(worker), "{drained}\n{pods}");
    demo.run(&["maintenance", "exit", worker]).expect(0);
    assert!(!state().contains("SchedulingDisabled"), "the next node's pods may come at once");
}

/// Ages every Kubernetes certificate by reissuing it with a clock that is 358 days behind. Containers share this
/// machine's clock, and Kubernetes' binaries cannot be given a fake one.
const AGE_CERTIFICATES: &str = r#"set -e; cd /etc/kubernetes/pki
age() {
  openssl x509 -in $1 -x509toreq -key $2 -copy_extensions copy |
    faketime -f -358d openssl x509 -req -copy_extensions copy -CA $3.crt -CAkey $3.key -days 365
}
both() { cat > /run/old; age /run/old /run/old ca; }
systemctl stop quorate-kube-keeper
for pair in apiserver:ca apiserver-kubelet-client:ca front-proxy-client:front-proxy-ca ../../quorate/kube-etcd/member:etcd-ca; do
  age ${pair%:*}.crt ${pair%:*}.key ${pair#*:} > /run/new; cat /run/new > ${pair%:*}.crt
done
for config in ../admin.conf ../scheduler.conf ../controller-manager.conf; do
  new=$(awk '/client-.*-data/ { print $2 }' $config | base64 -d | both | base64 -w0)
  sed -i "s|\(client-certificate-data: \).*|\1$new|" $config
done
kubelet=/var/lib/kubelet/pki/kubelet-client-current.pem
both < $kubelet > /run/new; openssl pkey -in /run/old >> /run/new; cat /run/new > $kubelet
if openssl x509 -noout -checkend 700000 -in $kubelet; then exit 1; fi
systemctl restart kubelet quorate-kube-keeper"#;

/// Prints the files with a certificate that expires within 360 days.
const LIST_EXPIRING: &str = r#"for file in /etc/kubernetes/pki/*.crt /etc/quorate/kube-etcd/*.crt /var/lib/kubelet/pki/*current.pem /etc/kubernetes/[acs]*.conf; do
  case $file in *.conf) awk '/client-certificate-data/ { print $2 }' $file | base64 -d;; *) cat $file;; esac |
    openssl x509 -noout -checkend 31104000 >/dev/null || echo $file
done"#;

fn certificates_are_renewed(demo: &Demo) {
    CONTROL_NODES.iter().for_each(|node| demo.install(node, &["faketime"]));
    let check_validity = format!("openssl x509 -noout -checkend {}", 360 * 86_400);
    let api_server_pid = |node: &str| demo.try_sh(node, "pidof kube-apiserver").1;
    let alerts = Prometheus::watch(demo);
    let (before, writes) = (CONTROL_NODES.map(api_server_pid), Requests::start(demo.api_write()));
    CONTROL_NODES.iter().for_each(|node| drop(demo.sh(node, AGE_CERTIFICATES)));
    alerts.await_alerts("KubernetesCertificate", &["KubernetesCertificate"]);
    for (node, before) in CONTROL_NODES.into_iter().zip(before) {
        let served = format!("openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | {check_validity}");
        eventually("it has restarted with a new one", 2 * LIMIT, || {
            ![before.as_str(), ""].contains(&api_server_pid(node).as_str()) && demo.try_sh(node, &served).0 == 0
        });
        eventually("none ends soon", LIMIT, || demo.sh(node, LIST_EXPIRING).is_empty());
    }
    demo.wait_until_healthy();
    let gap = writes.longest_gap();
    println!("renewal: no write for {gap:.2?}");
    assert!(gap <= MAX_GAP);
    alerts.await_alerts("KubernetesCertificate", &[]);
    eventually("nothing is left to do", LIMIT, || {
        demo.run(&["plan", "--json"]).json()["steps"] == serde_json::json!([])
    });
}

fn apply_renews_certificates_before_the_node_daemon_does(demo: &Demo) {
    demo.sh("node2", &AGE_CERTIFICATES.replace("358d", "265d").replace("700000", "9000000"));
    assert!(demo.sh("node2", LIST_EXPIRING).contains("apiserver.crt"));
    demo.wait_until_healthy();
    demo.run_until_healthy(&["apply", "--yes"]);
    // A kubelet renews its certificate on its own schedule.
    assert!(demo.sh("node2", LIST_EXPIRING).lines().all(|file| file.starts_with("/var/lib/kubelet/")));
}

#[test]
fn a_full_kubernetes_etcd_does_not_block_database_failover() {
    let file = with_database(&["node4", "node5"]);
    let mut demo = Demo::with_kubernetes("e2e-kube-full", (&file, "node3"), 3, &["1.20.3"], Release::Bookworm);
    demo.start_pods();
    demo.await_pods_reachable("node1", &CONTROL_NODES);
    demo.assert_plan_is_empty();
    a_snapshot_is_restored(&demo);
    let alerts = Prometheus::watch(&demo);
    alerts.await_alerts("KubernetesQuota", &[]);
    // The database already exceeds this quota.
    demo.sh(
        "node1",
        "sed -i s/4294967296/100000/ /etc/quorate/kube-etcd/etcd.env; systemctl restart quorate-kube-etcd",
    );
    let write = demo.api_write();
    eventually("it is full", LIMIT, || !write() && demo.run(&["status"]).stdout.contains("NOSPACE"));
    alerts.await_alerts("KubernetesQuota", &["KubernetesQuota"]);

    let (writer, primary) = (Writer::start(&demo), demo.holders(&CONTROL_NODES, &demo.database_vip())[0]);
    writer.await_writes(20, LIMIT);
    demo.lab.kill(primary).unwrap();
    writer.await_writes(50, Duration::from_secs(30));
    let others: Vec<_> = CONTROL_NODES.into_iter().filter(|host| *host != primary).collect();
    writer.stop().assert_on(&demo, demo.holders(&others, &demo.database_vip())[0]);
}

fn a_snapshot_is_restored(demo: &Demo) {
    let [cluster_snapshot, snapshot] =
        ["own", "kubernetes"].map(|name| demo.directory().join(name).display().to_string());
    demo.run(&["snapshot", "save", &cluster_snapshot]).expect(0);
    // This hour's snapshot may be older than the pods.
    demo.sh("node3", "rm -rf /srv/backup/demo/kubernetes; systemctl start quorate-binlogs");
    assert_eq!(demo.run(&["snapshot", "list", "--kubernetes", "--json"]).expect(0).json().as_array().unwrap().len(), 1);
    demo.run(&["snapshot", "save", "--kubernetes", "--backup", "latest", &snapshot]).expect(0);
    demo.kubectl("node1", "delete deployment,service web && kubectl create configmap later");
    assert_refused_with(
        demo,
        &["snapshot", "restore", "--replace", "--yes", "--kubernetes", &cluster_snapshot],
        msg!("note-kubernetes-other-snapshot", of = "other"),
    );
    assert_refused_with(demo, &["snapshot", "restore", "--replace", "--yes", &snapshot], "--kubernetes");
    assert_refused_with(demo, &["snapshot", "restore", "--yes", "--kubernetes", &snapshot], "--replace");
    demo.run_until_healthy(&["snapshot", "restore", "--replace", "--yes", "--kubernetes", &snapshot]);
    assert!(!demo.kubectl("node2", "get configmaps").contains("later"));
    demo.await_pods_reachable("node2", &CONTROL_NODES);
    demo.assert_plan_is_empty();
}

#[test]
fn the_newest_kubeadm_config_works_on_debian_13_with_a_custom_cni_plugin() {
    let file = packaged_without(&["node2", "node3", "node4", "node5"])
        .replace("1.29.4", "1.32.3, networkPlugin: 'https://bootstrap.example.com/files/plugin.yaml'");
    let mut demo = Demo::with_kubernetes("e2e-kube-newest", (&file, "node1"), 1, &["1.32.3"], Release::Trixie);
    demo.start_pods();
    demo.await_pods_reachable("node1", &["node1"]);
    assert_eq!(
        demo.kubectl("node1", "get node node1 -o jsonpath={.spec.podCIDR}; ls /etc/cni/net.d"),
        "10.244.0.0/24own.conflist\n"
    );
    demo.assert_plan_is_empty();
    a_snapshot_is_restored_under_new_cas(&mut demo);
}

fn a_snapshot_is_restored_under_new_cas(demo: &mut Demo) {
    let [snapshot, bundle] = ["kubernetes", "site.tar"].map(|name| demo.directory().join(name).display().to_string());
    let ca_cert = || demo.sh("node1", "cat /etc/kubernetes/pki/ca.crt");
    let previous = ca_cert();
    // Without its `.pki` file, a snapshot is only accepted if it has no Secrets. The rotation purges deleted ones.
    eventually("no Secret is left", LIMIT, || demo.kubectl("node1", "get secrets -A -o name").is_empty());
    demo.run_until_healthy(&["secret", "rotate", "--encryption-key", "--yes"]);
    demo.run(&["snapshot", "save", "--kubernetes", &snapshot]).expect(0);
    std::fs::remove_file(format!("{snapshot}.pki")).unwrap();
    demo.run(&["destroy", "--delete-data", "--yes", "demo"]).expect(0);
    demo.run_until_healthy(&["apply", "--yes", "--from", &bundle]);
    assert!(ca_cert() != previous && !demo.kubectl("node1", "get services").contains("web"));
    // CoreDNS may not be ready before the reboot.
    let restored = demo.run(&["snapshot", "restore", "--replace", "--yes", "--kubernetes", &snapshot]);
    assert!(
        [0, 3].contains(&restored.code) && restored.stdout.says(msg!("note-kubernetes-authorities-missing")),
        "{restored:?}"
    );
    let published = || demo.kubectl("node1", "-n kube-system get configmap kube-root-ca.crt -o 'jsonpath={.data.*}'");
    eventually("pods are given the new authority", LIMIT, || published() == ca_cert());
    demo.lab.kill("node1").and_then(|()| demo.lab.start("node1")).unwrap();
    demo.wait_until_healthy();
    demo.await_pods_reachable("node1", &["node1"]);
    demo.assert_plan_is_empty();
}

#[test]
fn the_backups_restore_pods_and_cas_after_a_total_loss() {
    let demo = Demo::with_kubernetes(
        "e2e-kube-lost",
        (&with_database(&["node4", "node5"]), "node3"),
        3,
        &["1.20.3"],
        Release::Bookworm,
    );
    demo.start_pods();
    let secret = demo.create_secret("survivor");
    let [snapshot, other, bundle] =
        ["saved", "other", "site.tar"].map(|name| demo.directory().join(name).display().to_string());
    demo.sh("node3", "rm -rf /srv/backup/demo/kubernetes; systemctl start quorate-binlogs");
    assert_eq!(demo.try_sh("node3", "grep -rl 'PRIVATE KEY' /srv/backup").1, "");
    let name = demo.run(&["snapshot", "list", "--kubernetes", "--json"]).expect(0).json()[0]["name"].clone();
    let old_write = demo.api_write();
    demo.run(&["destroy", "--delete-data", "--yes", "demo"]).expect(0);
    for host in CONTROL_NODES {
        demo.sh(
            host,
            "systemctl stop mariadb; mv /var/lib/mysql /var/lib/mysql.old && mariadb-install-db --user=mysql",
        );
    }
    demo.sh("node1", GRANT_COREDNS_ACCESS);
    demo.run_until_healthy(&["apply", "--yes", "--from", &bundle]);
    let new_write = demo.api_write();
    assert!(!old_write() && new_write());

    demo.run(&["snapshot", "save", "--kubernetes", &other]).expect(0);
    demo.run(&["snapshot", "save", "--kubernetes", "--backup", name.as_str().unwrap(), &snapshot]).expect(0);
    std::fs::copy(format!("{snapshot}.pki"), format!("{other}.pki")).unwrap();
    assert_refused_with(
        &demo,
        &["snapshot", "restore", "--replace", "--yes", "--kubernetes", &other],
        msg!("note-kubernetes-authorities-unfit"),
    );
    demo.run_until_healthy(&["snapshot", "restore", "--replace", "--yes", "--kubernetes", &snapshot]);
    demo.await_pods_reachable("node2", &CONTROL_NODES);
    assert!(old_write() && !new_write());
    assert_eq!(demo.secret_value("node2", "survivor"), secret);
    demo.assert_plan_is_empty();
}
