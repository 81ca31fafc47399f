//! Files are validated before they replace working ones, and restored when a unit fails with them.

use std::collections::BTreeSet;
use std::process::Command;

use components::{HostFacts, validators};
use serde_json::Value;
use wire::{Reply, Request, Resource};

use crate::drills::faults::Operator;
use crate::support::{Demo, HOSTS, on_bare_hosts};

const THREE_NODE: &str = include_str!("../../../../../examples/three-node.yaml");
const SERVICE: &str = "  services:
    - name: web
      role: control
      publish: [{ port: 8080 }]
      run: { command: [/usr/bin/python3, -m, http.server, 8080] }
";
const CERTIFICATES: &str = r#"
    new='openssl req -x509 -nodes -days 90'
    $new -newkey rsa:2048 -subj /CN=issuer -keyout ca.key -out ca.crt
    openssl genrsa -out site.key 2048
    for hash in sha1 sha256 sha384; do
        $new -key site.key -subj /CN=site -CA ca.crt -CAkey ca.key -$hash -out $hash.crt \
            -addext subjectAltName=DNS:platform.example.com -addext basicConstraints=CA:FALSE
        printf '%s' "$(cat $hash.crt)" | cat - ca.crt > $hash.pem
    done"#;

fn checksums(demo: &Demo, paths: &str) -> [String; 3] {
    HOSTS.map(|host| demo.sh(host, &format!("find {paths} -type f | sort | xargs sha256sum")))
}

/// The notes of the steps that failed in an `apply`, all of which must have been reverted.
fn apply_and_expect_rollback(demo: &Demo) -> Vec<Value> {
    let report = demo.run(&["apply", "--yes", "--json"]).expect(1).json();
    let outcomes = report["outcomes"].as_object().unwrap_or_else(|| panic!("{report:#}"));
    let failed: Vec<_> = outcomes.values().filter_map(|outcome| outcome.get("failed")).cloned().collect();
    assert!(!failed.is_empty(), "{report:#}");
    println!("{}", failed[0]["args"]["why"]);
    assert!(failed.iter().all(|note| note["code"] == "rollback-config"), "{failed:#?}");
    failed
}

fn write_drop_in(demo: &Demo, unit: &str, setting: &str) {
    let directory = format!("/run/systemd/system/{unit}.service.d");
    let script = format!("mkdir -p {directory}; cat > {directory}/test.conf <<'END'\n[Service]\n{setting}\nEND");
    for host in demo.lab.hosts() {
        demo.sh(&host.name, &format!("{script}\nsystemctl daemon-reload"));
    }
}

#[test]
fn a_broken_configuration_is_refused_or_rolled_back_on_every_host() {
    let demo = Demo::with("e2e-validate", &format!("{THREE_NODE}{SERVICE}"), HOSTS.len());
    let created = Command::new("sh").args(["-ec", CERTIFICATES]).current_dir(demo.directory()).output().unwrap();
    assert!(created.status.success(), "{created:?}");
    let directory = demo.directory().display();
    let tls = format!("tls: {{ certificateFile: {directory}/sha256.pem, keyFile: {directory}/site.key }}, names:");
    demo.edit("names:", &tls);
    // The certificate and its issuer are joined without a newline.
    demo.apply().expect(0);
    let files = || checksums(&demo, "/etc/quorate/gateway /etc/mysql");
    let (working, state) = (files(), checksums(&demo, "/var/lib/quorate/state.json"));

    demo.edit("sha256.pem", "sha1.pem");
    for args in [&["plan"][..], &["apply", "--yes"]] {
        let refused = demo.run(args).expect(1).stderr;
        println!("{refused}");
        assert!(["SHA-1", "haproxy", "sha1.pem", "platform.pem"].iter().all(|part| refused.contains(part)));
    }
    assert_eq!((&files(), checksums(&demo, "/var/lib/quorate/state.json")), (&working, state));

    demo.edit("sha1.pem", "sha384.pem");
    write_drop_in(&demo, "quorate-gateway", "ExecReload=\nExecReload=/bin/false");
    assert_eq!(apply_and_expect_rollback(&demo).len(), HOSTS.len());
    assert_eq!(files(), working);
    demo.edit("sha384.pem", "sha256.pem");

    // The reload has no effect, and the operator's certificate has been removed as a leftover by then.
    write_drop_in(&demo, "quorate-gateway", "ExecReload=\nExecReload=/bin/true");
    demo.edit(&tls, "tls: {}, names:");
    assert_eq!(apply_and_expect_rollback(&demo)[0]["args"]["why.code"], "reload-ignored");
    assert_eq!(files(), working);
    write_drop_in(&demo, "quorate-gateway", "");
    demo.edit("tls: {}, names:", &tls);
    demo.apply().expect(0);

    // All hosts get this file at once, and the first restart fails.
    write_drop_in(&demo, "mariadb", "ExecStartPre=/bin/sh -c '! grep -rq max_connections.*333 /etc/mysql'");
    demo.edit("galera: {}", "galera: { maxConnections: 333 }");
    let failed = apply_and_expect_rollback(&demo);
    assert!(failed.len() == 1 && failed[0]["args"]["files"].as_str().unwrap().contains("/etc/mysql/"), "{failed:?}");
    assert_eq!(files(), working);
    demo.assert_single_etcd_and_galera();
    demo.edit("galera: { maxConnections: 333 }", "galera: {}");
    let plan = demo.run(&["plan", "--json"]).expect(0).json();
    // The balancers loaded their own connection limit successfully.
    assert!(plan["steps"].as_array().unwrap().iter().all(|step| step["component"] == "balancer"), "{plan:#}");
}

#[test]
fn each_engine_accepts_its_rendered_files_and_rejects_damaged_ones() {
    let single = include_str!("../../../../../examples/single.yaml");
    let demo = Demo::with("e2e-validators", &format!("{single}  time: {{}}\n"), 1);
    demo.apply().expect(0);
    let mut expected = BTreeSet::from(["chronyd", "haproxy", "keepalived", "mariadbd", "nginx", "systemd-analyze"]);
    let mut clusters = vec![demo.cluster()];
    // From an engine image, a host has only the engines of its own cluster.
    if !on_bare_hosts() {
        demo.install("node1", &["bind9-utils", "containerd"]);
        demo.sh("node1", "systemctl stop containerd; mkdir -p /var/cache/bind /etc/bind");
        let key = r#"key "quorate-bootstrap" { algorithm hmac-sha256; secret "AAAA"; };"#;
        demo.sh("node1", &format!("echo '{key}' > /etc/bind/quorate.key"));
        let dns = crate::bootstrap::EXAMPLE
            .replace("vip: 10.88.0.102, names: [bootstrap.example.com]", "dns: { name: bootstrap.example.com }")
            .replace("    mirrors:", "    dns: {}\n    mirrors:");
        let lvs = crate::emulated::lvs::FILE.to_owned() + &crate::support::web::server();
        let kubernetes = include_str!("../../../../model/tests/fixtures/kubernetes-packages.yaml");
        let replication = include_str!("../../../../../examples/replication-balanced.yaml");
        clusters.extend([THREE_NODE, &dns, &lvs, kubernetes, replication].map(|text| model::parse(text).unwrap()));
        expected.extend(["containerd", "named-checkconf", "named-checkzone"]);
    }
    let operator = Operator::new(&demo.lab, "node1");
    let etc = || demo.sh("node1", "find /etc -printf '%p %i %T@\\n'; cat /proc/1/mounts");
    let (before, mut rejecting, mut wrong) = (etc(), BTreeSet::new(), Vec::new());
    for file in clusters.iter().flat_map(self_contained_files) {
        let Resource::File { path, content, .. } = &file else { continue };
        let Some(validator) = validators::for_file(path) else { continue };
        let damage = if path.ends_with("keepalived.conf") { "nonsense 1" } else { "[nonsense" };
        let damaged = components::plain_file(path.to_str().unwrap(), format!("{content}\n{damage}\n"), vec![]);
        match [file.clone(), damaged].map(|file| operator.request(Request::Validate { steps: vec![vec![file]] })) {
            [Ok(Reply::Validated(_)), Err(note)] if note.is_rejected_config() && path.ends_with(&note.args["file"]) => {
                println!("{note}");
                rejecting.insert(validator.command[0]);
            }
            // These validators compare with the current file.
            [Ok(_), Ok(_)] if !before.contains(&format!("{} ", path.display())) => {}
            answers => wrong.push(format!("{}: {answers:?}", path.display())),
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    assert_eq!(rejecting, expected);
    assert_eq!(etc(), before);

    // A restart of this unit succeeds even if the daemon exits at once.
    let file = "/etc/chrony/quorate.conf";
    let working = demo.sh("node1", &format!("echo '# required' >> {file}; cat {file}"));
    let start = format!("grep -qx ..required {file} && exec /usr/sbin/chronyd -n -x -f {file}");
    write_drop_in(&demo, "quorate-time", &format!("ExecStart=\nExecStart=!/bin/sh -c '{start}'"));
    assert_eq!(apply_and_expect_rollback(&demo).len(), 1);
    assert_eq!(demo.sh("node1", &format!("systemctl is-active -q quorate-time && cat {file}")), working);
}

/// Each file of a cluster once, except those that need a certificate. Only one systemd unit is included.
fn self_contained_files(cluster: &model::Cluster) -> Vec<Resource> {
    let (mut files, mut keys) = (Vec::new(), BTreeSet::new());
    for host in &cluster.hosts {
        let interfaces = vec![wire::Interface { name: "host0".to_owned(), addresses: vec![(host.address, 24)] }];
        let facts = wire::Facts { interfaces, ..wire::Facts::default() };
        files.extend(
            components::components_on_host(cluster, host)
                .flat_map(|it| it.desired(HostFacts { cluster, host, facts: &facts })),
        );
    }
    let omitted = ["/etc/systemd/", "bootstrap/nginx.conf", "kubernetes/haproxy.cfg"];
    let wanted = |key: &str| key.ends_with("quorate-time.service") || !omitted.iter().any(|part| key.contains(part));
    files.retain(|file| wanted(&file.key()) && keys.insert(file.key()));
    files
}
