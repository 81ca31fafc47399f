//! Services with files from the operator's machine, and gRPC and TLS behind the gateways.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::web::{HOST, Load, http_request, server_report};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(30);
const UNIT: &str = "quorate-service-web";
const WEB: &str = r#"  services:
    - name: web
      hosts: [node1, node2]
      health: { http: /ping }
      publish: [{ port: 8080 }]
      run:
        command: [/opt/web/run]
        env: { HOST: "{{ host.name }}" }
        startSeconds: 10
        drainSeconds: 4
        files: { /opt/web: { source: dist } }
"#;

/// Reports the plugins that exist at startup as its version, which shows whether a removed plugin was deleted first.
const RUN: &str =
    "#!/bin/sh\nexport VERSION=\"$(ls /opt/web/plugins | xargs)\"\nexec python3 /opt/web/server.py 8080\n";

#[test]
fn a_source_directory_is_uploaded_rolled_back_and_copied_between_hosts() {
    let demo = Demo::deployed("e2e-upload");
    let (address, dist) = (format!("{}:80", demo.platform_vip()), demo.directory().join("dist"));
    demo.append(WEB);
    let checked = demo.run(&["check"]).expect(0);
    assert!((checked.stdout + &checked.stderr).says(msg!("note-source-missing-here")));
    assert!(demo.apply().expect(2).stderr.says(msg!("note-source-missing")));

    let write = |name: &str, content: &[u8]| {
        fs::create_dir_all(dist.join(name).parent().unwrap()).unwrap();
        fs::write(dist.join(name), content).unwrap();
    };
    // Several chunks, and not UTF-8.
    let blob: Vec<u8> = (0..2_500_000_u32).map(|n| (n % 251) as u8).collect();
    write("run", RUN.as_bytes());
    fs::set_permissions(dist.join("run"), fs::Permissions::from_mode(0o700)).unwrap();
    write("server.py", include_bytes!("../fixtures/server.py"));
    write("data/a blob", &blob);
    write("plugins/one", b"");
    write("docs/old/page", b"{{ not a variable }}");
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    let has_blob =
        |host| demo.sh(host, "sha256sum '/opt/web/data/a blob'").starts_with(net::hash::digest_bytes(&blob).hex());
    assert!(has_blob("node1") && has_blob("node2"));
    assert_eq!(demo.sh("node2", "stat -c %a /opt/web/run /opt/web/server.py"), "755\n644\n");
    assert!(!demo.sh("node1", "cat /var/lib/quorate/state.json").contains("plugins"));

    let load = Load::start(&address, "POST");
    fs::rename(dist.join("plugins/one"), dist.join("plugins/two")).unwrap();
    fs::remove_dir_all(dist.join("docs")).unwrap();
    demo.sh("node1", "touch /opt/web/foreign");
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    assert!((0..4).all(|_| server_report(&address)["VERSION"] == "two"));
    assert_eq!(demo.sh("node1", "ls /opt/web | xargs"), "data foreign plugins run server.py\n");

    // This version exits at once and lacks a directory.
    let untouched = demo.invocation("node2", UNIT);
    write("run", b"#!/bin/sh\nexit 1 # UNSHOWN\n");
    fs::remove_dir_all(dist.join("data")).unwrap();
    let failed = demo.apply().expect(1);
    let output = failed.stdout + &failed.stderr;
    assert!(output.says(msg!("note-rollback-done")) && !output.contains("UNSHOWN"), "{output}");
    assert!(has_blob("node1") && demo.invocation("node2", UNIT) == untouched);
    load.assert_none_failed();

    // Another operator has only the cluster file. The failed version is not retried, and hosts copy files from peers.
    fs::remove_dir_all(&dist).unwrap();
    demo.apply().expect(0);
    assert_eq!(demo.invocation("node2", UNIT), untouched);
    demo.status().expect(0);
    demo.sh("node1", "echo damaged > '/opt/web/data/a blob'");
    demo.edit("hosts: [node1, node2]", "hosts: [node1, node2, node3]");
    let applied = demo.apply().expect(0);
    assert!((applied.stdout + &applied.stderr).says(msg!("note-source-kept")));
    assert!(HOSTS.into_iter().all(has_blob));
    demo.sh("node3", &format!("systemctl is-active {UNIT} && test ! -e /var/lib/quorate/staged-files"));
}

/// Each instance is a standalone etcd: a real gRPC server with the health service, and with HTTPS on its TLS port.
const KV: &str = r#"  services:
    - name: page
      hosts: [node1, node2]
      health: { http: / }
      publish: [{ port: 8080 }]
      run: { command: [/usr/bin/python3, -m, http.server, --protocol, HTTP/1.1, "8080"], drainSeconds: 1 }
    - name: kv
      hosts: [node2, node3]
      health: { http: /health, port: 3479 }
      publish:
        - { port: 3379, protocol: grpc, path: /etcdserverpb.Maintenance }
        - { port: 3479, protocol: grpc, backendTls: &tls { serverName: kv.test, ca: @CA@ } }
        - { port: 3479, path: /version, backendTls: *tls }
      run:
        command: [/usr/bin/etcd, --cert-file=/etc/kv/tls.crt, --key-file=/etc/kv/tls.key]
        env:
          ETCD_LISTEN_PEER_URLS: http://127.0.0.1:3380
          ETCD_LISTEN_CLIENT_URLS: http://{{ host.address }}:3379,https://{{ host.address }}:3479
          ETCD_ADVERTISE_CLIENT_URLS: http://{{ host.address }}:3379
        startSeconds: 15
        drainSeconds: 1
        files:
          /etc/kv/tls.crt: { source: tls.crt }
          /etc/kv/tls.key: { source: tls.key, private: true }
"#;

#[test]
fn gateways_proxy_grpc_and_https_and_verify_backend_certificates() {
    let demo = Demo::deployed("e2e-grpc");
    let (vip, now) = (demo.platform_vip(), time::OffsetDateTime::now_utc());
    let root = pki::new_root("backends", now).unwrap();
    let issue = |name: &str| {
        let intermediate = pki::new_intermediate("backends", &root, now).unwrap();
        let issued = pki::issue(&intermediate, name, &[name.to_owned()], now).unwrap();
        fs::write(demo.directory().join("tls.crt"), &issued.chain).unwrap();
        fs::write(demo.directory().join("tls.key"), issued.key.expose()).unwrap();
    };
    issue("kv.test");
    demo.edit("names: [platform.example.com]", "names: [platform.example.com], tls: { redirect: false }");
    demo.append(&KV.replace("@CA@", &format!("{:?}", root.certificate)));
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    assert_eq!(demo.sh("node2", "stat -c '%a %G' /etc/kv/tls.key"), "640 svc-kv\n");

    // gRPC with and without TLS, and HTTP, at the same ports. `alarm list` uses the route without `backendTls`.
    let etcdctl = |endpoint: &str| format!("ETCDCTL_API=3 etcdctl --endpoints {endpoint}");
    let plain = etcdctl(&format!("http://{vip}:80"));
    for client in [&plain, &etcdctl(&format!("https://{vip}:443 --cacert /etc/quorate/etcd/ca.crt"))] {
        assert!(demo.sh("node1", &format!("{client} put key value && {client} alarm list")).starts_with("OK"));
    }
    assert!(http_request(&format!("{vip}:80"), "GET /version", HOST).1.contains("etcdserver"));

    // A stream delivers messages while it is open. Its instance is not known, so both are written to.
    demo.sh("node1", &format!("systemd-run --quiet --unit watch sh -c '{plain} watch late > /run/watched'"));
    eventually("the stream delivers", LIMIT, || {
        for host in [12, 13] {
            demo.sh("node1", &format!("{} put late news", etcdctl(&format!("http://{}{host}:3379", demo.prefix()))));
        }
        demo.try_sh("node1", "cat /run/watched").1.contains("news")
    });
    demo.sh("node1", "systemctl stop watch");

    let report = demo.drill_for("5", &["--fault", "stop service/kv node2"]).expect(0).json();
    assert_eq!(report["trials"][0]["prediction"]["capabilities"][0]["expected"], "serves");

    // The gRPC health service is checked without TLS, and the certificate is still verified.
    demo.edit("health: { http: /health, port: 3479 }", "health: { grpc: \"\", port: 3379 }");
    issue("other.test");
    let failed = demo.apply().expect(1);
    let output = failed.stdout + &failed.stderr;
    assert!(output.says(msg!("note-rollback-done")), "{output}");
    let cause = output.lines().find(|line| line.says(msg!("note-rollback-done"))).unwrap();
    assert!(cause.says(msg!("note-service-tls-failed")), "{output}");
    demo.sh("node2", "journalctl -u quorate-service-kv | grep -q 'not valid for name'");
    demo.sh("node1", &format!("{plain} put key value"));

    demo.edit(&format!("serverName: kv.test, ca: {:?}", root.certificate), "verify: false");
    demo.apply().expect(0);
    eventually("any certificate is accepted", LIMIT, || demo.try_sh("node1", &format!("{plain} put key value")).0 == 0);
    demo.status().expect(0);
}
