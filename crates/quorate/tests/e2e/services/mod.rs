//! Services behind the gateways: running, publishing, updating under load, and rolling back a failed version.

mod external_balancer;
mod service_inputs;
mod spare_port;
mod stop;
pub mod vip;
mod watchdog;

use std::collections::BTreeSet;
use std::process::Command;
use std::time::Duration;

use serde_json::json;

use crate::messages::{Says, msg};
use crate::support::cases::is_full_suite;
use crate::support::web::{HOST, IDLE, Load, WebSocket, http_request, server, server_report};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(30);
const UNIT: &str = "quorate-service-web";
const WEB: &str = r#"  services:
    - name: web
      role: control
      health: { http: /ping }
      publish:
        - { port: 8080, hosts: [platform.example.com], maxBodyMib: 1 }
        - { port: 8080, hosts: [platform.example.com], path: /ws, protocol: websocket }
      run:
        command: [/usr/bin/python3, /opt/web/server.py, 8080, "100% $HOME; \"{{ host.name }}\""]
        env: { HOST: "{{ host.name }}", VERSION: one, URL: "mysql://{{ database.platform.url }}", ODD: 'a\ "$b" 你好' }
        timeZone: Asia/Shanghai
        startSeconds: 6
        drainSeconds: 4
        files:
          /etc/web/client.cnf: |
            [client]
            host = {{ database.host }}
            user = {{ database.platform.user }}
            password = {{ database.platform.password }}
"#;

impl Demo {
    pub fn append(&self, text: &str) {
        std::fs::write(self.file(), std::fs::read_to_string(self.file()).unwrap() + text).unwrap();
    }

    #[track_caller]
    pub fn assert_plan_is_empty(&self) {
        assert_eq!(self.run(&["plan", "--json"]).expect(0).json()["steps"], json!([]));
    }
}

/// The distinct values of a field in nine responses.
fn distinct_values(address: &str, field: &str) -> BTreeSet<String> {
    (0..9).map(|_| server_report(address)[field].as_str().unwrap().to_owned()).collect()
}

#[test]
fn a_service_is_published_and_updated_without_a_failed_request() {
    let demo = Demo::deployed("e2e-service");
    let address = format!("{}:80", demo.platform_vip());
    demo.append(&(WEB.to_owned() + &server()));
    let output = demo.apply().expect(0).stdout;
    demo.assert_plan_is_empty();
    assert_published(&demo, &address);
    let password = demo.password("platform");
    let readable = "cat /proc/[0-9]*/cmdline; systemctl show 'quorate-*'; find /etc /run /opt -type f -perm -o=r -size -99k | xargs cat";
    assert!(!(output + &demo.try_sh("node1", &format!("({readable}) | tr -cd '[:print:]'")).1).contains(&password));

    let load = Load::start(&address, "POST");
    demo.edit("VERSION: one", "VERSION: two");
    demo.edit("/opt/web/server.py", "/opt/web/second.py");
    demo.apply().expect(0);
    assert_eq!(distinct_values(&address, "VERSION"), ["two".to_owned()].into());
    demo.sh("node3", "test ! -e /opt/web/server.py");
    assert_bad_versions_roll_back(&demo, &password);
    load.assert_none_failed();
    assert_eq!(distinct_values(&address, "VERSION"), ["two".to_owned()].into());

    slow_instances_get_no_new_requests(&demo, &address);
    restarts_and_reloads_drop_no_connection(&demo, &address);
    let report = demo.drill_for("5", &["--fault", "stop service/web node2"]).expect(0).json();
    let predicted = &report["trials"][0]["prediction"]["capabilities"][0];
    assert_eq!(*predicted, json!({ "capability": "control", "expected": "serves" }));

    HOSTS.iter().for_each(|host| drop(demo.sh(host, &format!("systemctl stop --no-block {UNIT}"))));
    eventually("the maintenance page is shown", LIMIT, || {
        http_request(&address, "GET /", HOST).1.contains("服务暂时不可用")
    });
    assert!(demo.run(&["status"]).expect(4).stdout.says(msg!("note-service-unwell", service = "web")));
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(demo.sh("node1", "ls /etc/systemd/system | grep quorate; ss -Hltn sport 80 or sport 8080"), "");
}

fn assert_published(demo: &Demo, address: &str) {
    assert_eq!(distinct_values(address, "HOST"), HOSTS.map(str::to_owned).into());
    let seen = server_report(address);
    assert_eq!(seen["argv"][0], format!("100% $HOME; \"{}\"", seen["HOST"].as_str().unwrap()));
    assert_eq!([&seen["ODD"], &seen["TZ"]], [r#"a\ "$b" 你好"#, "Asia/Shanghai"]);
    assert_eq!([&seen["x-forwarded-for"], &seen["x-forwarded-proto"]], [&format!("{}1", demo.prefix()), "http"]);
    assert_eq!(http_request(address, "GET /", "Host: other.example.com").0, 404);
    assert_eq!(http_request(address, "POST /", &format!("{HOST}\r\nContent-Length: 2000000")).0, 413);
    assert_eq!(demo.sh("node1", "mariadb -NBe 'SELECT COUNT(*) FROM platform.starts'").trim(), "3");
}

/// Versions that exit at once, fail their health check or do not open their port are tried only on the first host.
fn assert_bad_versions_roll_back(demo: &Demo, password: &str) {
    let others = || ["node2", "node3"].map(|host| demo.invocation(host, UNIT));
    let before = others();
    for (valid, invalid, expected) in [
        ("VERSION: two", "VERSION: broken", "cannot make sense of mysql://platform:[redacted]@".into()),
        ("http: /ping", "http: /missing", "404".into()),
        (
            "{ port: 8080, hosts: [platform.example.com], path",
            "{ port: 8090, hosts: [platform.example.com], path",
            msg!("note-service-port-silent"),
        ),
    ] {
        demo.edit(valid, invalid);
        let failed = demo.apply().expect(1);
        let output = failed.stdout + &failed.stderr;
        assert!(
            output.says(expected) && output.says(msg!("note-rollback-done")) && !output.contains(password),
            "{output}"
        );
        demo.edit(invalid, valid);
    }
    demo.sh("node1", "! grep 8090 /etc/quorate/gateway/haproxy.cfg");
    demo.apply().expect(0);
    assert_eq!(others(), before);
}

/// An instance that is too slow for its check gets no new requests, unless all are slow. No request is aborted.
fn slow_instances_get_no_new_requests(demo: &Demo, address: &str) {
    let load = Load::start(address, "POST");
    let busy =
        |host: &str, command: &str| drop(demo.sh(host, &format!("{command} /var/lib/quorate-services/web/busy")));
    busy("node1", "touch");
    eventually("the others take its requests", LIMIT, || !distinct_values(address, "HOST").contains("node1"));
    HOSTS.iter().for_each(|host| busy(host, "touch"));
    eventually("all are asked again", LIMIT, || distinct_values(address, "HOST").len() == HOSTS.len());
    HOSTS.iter().for_each(|host| busy(host, "rm"));
    demo.wait_for_recovery("all are quick again");
    std::thread::sleep(Duration::from_secs(2));
    load.assert_none_failed();
}

fn restarts_and_reloads_drop_no_connection(demo: &Demo, address: &str) {
    let mut sockets = kill_instance_under_load(demo, address, &HOSTS, "node1", UNIT);
    // A gateway reload also interrupts no WebSocket and no request.
    let load = Load::start(address, "POST");
    demo.edit("maxBodyMib: 1", "maxBodyMib: 2");
    demo.apply().expect(0);
    load.assert_none_failed();
    assert!(sockets.iter_mut().all(WebSocket::echoes));
    if is_full_suite() {
        std::thread::sleep(IDLE);
        assert!(sockets.iter_mut().all(WebSocket::echoes));
    }
}

/// Repeatedly kills one of three instances under load. Returns the WebSockets opened earlier to the other two.
pub fn kill_instance_under_load(
    demo: &Demo,
    address: &str,
    gateways: &[&str],
    host: &str,
    unit: &str,
) -> Vec<WebSocket> {
    // A server with fewer connections than the others gets more of the new ones.
    let mut sockets: Vec<WebSocket> = Vec::new();
    while sockets.iter().filter(|socket| socket.host != host).count() < 500 {
        assert!(sockets.len() < 1000, "{host} gets most of the connections");
        sockets.push(WebSocket::open(address));
    }
    let on_gateways = |script: &str| gateways.iter().map(|host| demo.sh(host, script)).collect::<Vec<_>>();
    let processes = || on_gateways("pgrep -f gateway/haproxy.cf[g]");
    let (before, load) = (processes(), Load::start(address, "GET"));
    let mib = || {
        let kib = on_gateways("ps -o rss= -p $(pgrep -nf gateway/haproxy.cf[g])");
        kib.iter().map(|kib| kib.trim().parse::<u64>().unwrap() / 1024).max().unwrap()
    };
    let initial_mib = mib();
    for _ in 0..if is_full_suite() { 20 } else { 2 } {
        let killed = demo.invocation(host, unit);
        demo.sh(host, &format!("systemctl kill --signal=KILL {unit}"));
        eventually("it is back", LIMIT, || {
            demo.invocation(host, unit) != killed && demo.try_sh(host, &format!("systemctl is-active {unit}")).0 == 0
        });
    }
    load.assert_none_failed();
    assert!(distinct_values(address, "HOST").contains(host));
    assert_eq!(processes(), before, "a gateway process started or exited");
    assert!(mib() < initial_mib + 16, "from {initial_mib} to {} MiB", mib());
    sockets.retain(|socket| socket.host != host);
    sockets
}

const OTHERS: &str = r#"apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
  endpoints:
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com], tls: { redirect: false } }
    - { name: control, vip: 10.88.0.102, ports: [6443] }
  services:
    - name: box
      hosts: [node3]
      health: { http: /box/ }
      publish: [{ port: 8081, path: /box }]
      run:
        image: IMAGE
        archive: /srv/box.tar
        args: [/bin/busybox, sh, -c, 'trap exit TERM; echo "$TOKEN" > /data/token; /bin/busybox httpd -f -p 8081 -h /www & wait']
        volumes: ["/srv/box:/data"]
        env: { TOKEN: "{{ secret.token }}" }
        secrets: [{ name: token }]
        memoryMib: 64
        files:
          /www/box/index.html: |
            标题：“{{ heapMib }}” it's
    - name: site
      hosts: [node3]
      publish: [{ port: 8082 }]
      health: { command: [/bin/sh, -c, 'test "$(id -un)" = quorate && pgrep -x nginx'] }
      run:
        packages: [nginx-light]
        unit: nginx
        files:
          /etc/nginx/conf.d/site.conf: 'server { listen 8082; return 200 "site $http_x_forwarded_proto"; }'
    - name: api
      role: control
      publish: [{ endpoint: control, protocol: tcp, at: 6443, port: 16443 }]
"#;

/// Configures Podman for a lab host, whose root is already an overlay and which has no keyrings.
pub const PODMAN: &str = r#"set -e
printf '[storage]\ndriver="vfs"\nrunroot="/run/containers/storage"\ngraphroot="/var/lib/containers/storage"\n' > /etc/containers/storage.conf
printf '[containers]\nkeyring=false\n' > /etc/containers/containers.conf
rm -rf /var/lib/containers/storage"#;
/// Builds the image `/srv/box.tar` and prints its ID.
pub const IMAGE: &str = r#"set -e
id=$(tar -C / -c bin/busybox | podman import --quiet - box)
podman save --quiet --output /srv/box.tar box; podman rmi box > /dev/null; echo "$id""#;

#[test]
fn containers_units_and_unmanaged_servers_are_published_over_tls_and_tcp() {
    let demo = Demo::with("e2e-services", OTHERS, HOSTS.len());
    demo.install("node3", &["podman", "busybox-static", "nginx-light"]);
    demo.sh("node3", PODMAN);
    let image = demo.sh("node3", IMAGE);
    demo.edit("IMAGE", image.trim());
    // As after installing the package: running, on the port that the cluster file names.
    demo.sh("node3", "echo 'server { listen 8082; }' > /etc/nginx/conf.d/site.conf; systemctl start nginx");
    let apply = || demo.run(&["apply", "--yes"]);
    assert!(apply().expect(0).stdout.says(msg!("note-service-awaited", service = "api")));
    demo.assert_plan_is_empty();
    let address = format!("{}:80", demo.platform_vip());
    assert_eq!(http_request(&address, "GET /box/", HOST), (200, "标题：“48” it's\n".to_owned()));
    assert_eq!(http_request(&address, "GET /boxes", HOST).1, "site http");
    assert_eq!(demo.sh("node3", "cat /srv/box/token").trim(), demo.password("service/box/token"));
    demo.sh("node3", "grep -q quorate-service-box /proc/$(pgrep -f '^/bin/busybox httpd')/cgroup");

    let token = demo.password("service/box/token");
    let seen = "journalctl -b -o cat; cat /proc/[0-9]*/cmdline; runuser -u nobody -- podman inspect quorate-box 2>&1";
    assert!(!demo.try_sh("node3", &format!("({seen}) | tr -cd '[:print:]'")).1.contains(&token));
    demo.edit("{ TOKEN:", "{ MORE: x, AGAIN: \"{{ secret.token }}\", TOKEN:");
    let plan = demo.run(&["plan", "--json"]).expect(0).stdout;
    assert!(plan.contains("MORE") && !plan.contains(&token), "{plan}");
    demo.edit("{ MORE: x, AGAIN: \"{{ secret.token }}\", TOKEN:", "{ TOKEN:");

    // These invalid changes affect no running service.
    let running = demo.invocation("node3", "quorate-service-box");
    demo.sh("node3", "systemd-run --quiet socat TCP-LISTEN:8083,fork,reuseaddr SYSTEM:true");
    let other = format!("sha256:{}", "0".repeat(64));
    for (valid, invalid, expected) in [
        (image.trim(), other.as_str(), msg!("note-container-image-other")),
        ("port: 8082", "port: 8083", msg!("note-preflight-port-taken", port = 8083, process = "socat*")),
        (
            "/etc/nginx/conf.d/site.conf",
            "/etc/hosts",
            msg!("note-service-clash", service = "site", other = "names", what = "/etc/hosts"),
        ),
        ("port: 8082", "port: 9346", msg!("note-service-clash", service = "site", other = "agent", what = "tcp/9346")),
    ] {
        demo.edit(valid, invalid);
        let failed = apply().expect(1);
        assert!((failed.stdout.clone() + &failed.stderr).says(expected), "{failed:?}");
        demo.edit(invalid, valid);
    }
    assert_eq!(demo.invocation("node3", "quorate-service-box"), running);
    // A failed version does not block another service's update, and its port is rolled back with it.
    demo.edit("memoryMib: 64", "memoryMib: 128");
    demo.edit("unit: nginx", "unit: nginx\n        startSeconds: 2");
    demo.edit("port: 8082", "port: 8084");
    assert!(apply().expect(1).stdout.says(msg!("note-plan-service-port", service = "site")));
    assert!(
        http_request(&address, "GET /box/", HOST).1.contains("96") && http_request(&address, "GET /", HOST).0 == 200
    );
    demo.edit("\n        startSeconds: 2", "");
    demo.edit("port: 8084", "port: 8082");
    apply().expect(0);
    demo.sh(
        "node3",
        "nft 'table inet shut { chain input { type filter hook input priority 0; iif != lo tcp dport 8082 drop; }; }'",
    );
    eventually("status says so", LIMIT, || {
        let seen = demo.run(&["status"]);
        seen.stdout.says(msg!("note-service-not-reached", service = "site"))
            && (seen.code == 4) == (http_request(&address, "GET /", HOST).0 == 503)
    });
    // No gateway reaches the instance, not even one on the same host.
    demo.sh("node3", "nft add rule inet shut input tcp dport 8082 drop");
    eventually("the service is down", LIMIT, || {
        demo.run(&["status"]).stdout.says(msg!("note-service-cut-off", service = "site"))
    });
    assert_eq!((demo.status().code, http_request(&address, "GET /", HOST).0), (4, 503));
    demo.sh("node3", "nft delete table inet shut");

    if is_full_suite() {
        an_image_is_pulled_by_digest(&demo, image.trim());
    }
    unmanaged_servers(&demo);
    assert_tls_termination(&demo);
    if is_full_suite() {
        volume_owner_and_endpoint_address_are_updated(&demo);
    }

    // Without published services, the gateways serve their default page again.
    let text = std::fs::read_to_string(demo.file()).unwrap();
    let lines = text.split("    - { name: control").next().unwrap().lines();
    std::fs::write(
        demo.file(),
        lines
            .map(|line| line.split_once(", tls").map_or(format!("{line}\n"), |(kept, _)| format!("{kept} }}\n")))
            .collect::<String>(),
    )
    .unwrap();
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    assert_eq!(
        demo.sh(
            "node3",
            "podman ps --quiet; ss -Hltn sport 8081 or sport 6443; systemctl list-units --failed --no-legend 'quorate-*' 'nginx*'"
        ),
        ""
    );
    assert_eq!(
        demo.sh("node3", "cat /etc/nginx/conf.d/site.conf"),
        "server { listen 8082; }\n",
        "the original file is restored"
    );
}

/// A non-root container gets a writable volume, and an endpoint's new address.
fn volume_owner_and_endpoint_address_are_updated(demo: &Demo) {
    demo.edit("[\"/srv/box:/data\"]", "[\"/srv/box2:/data\"]\n        user: \"1000\"");
    demo.edit("{ TOKEN:", "{ API: \"{{ endpoint.control }}\", TOKEN:");
    demo.run(&["apply", "--yes"]).expect(0);
    assert_eq!(demo.sh("node3", "stat -c %u /srv/box2/token"), "1000\n");
    let moved = format!("{}112", demo.prefix());
    demo.edit(&format!("{}102", demo.prefix()), &moved);
    demo.run(&["apply", "--yes"]).expect(0);
    assert!(demo.sh("node3", "cat /proc/$(pgrep -f '^/bin/busybox httpd')/root/etc/hosts").contains(&moved));
}

/// Runs an image by its digest, from a registry on another host.
fn an_image_is_pulled_by_digest(demo: &Demo, id: &str) {
    let config = "version: 0.1\\nstorage: { filesystem: { rootdirectory: /var/lib/docker-registry } }\\nhttp: { addr: \":5000\" }\\n";
    demo.sh(
        "node2",
        &format!("printf '{config}' > /etc/docker/registry/config.yml; systemctl restart docker-registry"),
    );
    let trusted =
        "printf '[[registry]]\\nlocation=\"node2:5000\"\\ninsecure=true\\n' > /etc/containers/registries.conf";
    // A different layer, which the host has not cached.
    let push = "tar -C / -c bin/busybox etc/hostname | podman import --quiet - other > /dev/null; \
                podman push --quiet --digestfile /tmp/digest other node2:5000/box && podman rmi other > /dev/null && cat /tmp/digest";
    let digest = demo.sh("node3", &format!("{trusted}; {push}"));
    let (running, missing) = (demo.invocation("node3", "quorate-service-box"), format!("sha256:{}", "0".repeat(64)));
    demo.edit(&format!("{id}\n        archive: /srv/box.tar"), &format!("node2:5000/box@{missing}"));
    assert!(demo.run(&["apply", "--yes"]).expect(1).stderr.says(msg!("note-container-image-failed")));
    assert_eq!(demo.invocation("node3", "quorate-service-box"), running);
    demo.edit(&missing, digest.trim());
    demo.run(&["apply", "--yes"]).expect(0);
    demo.sh("node3", "podman ps | grep -F node2:5000/box");
}

/// Servers that Quorate does not run, published at one address.
fn unmanaged_servers(demo: &Demo) {
    for host in HOSTS {
        demo.sh(host, "systemd-run --quiet --unit api socat TCP-LISTEN:16443,fork,reuseaddr SYSTEM:hostname");
    }
    let responding_hosts = || {
        let each = format!("for i in $(seq 9); do socat -u TCP:{}102:6443 -; done | sort -u | xargs", demo.prefix());
        demo.try_sh("node3", &each).1
    };
    eventually("all answer", LIMIT, || responding_hosts() == "node1 node2 node3\n");
    demo.edit("port: 16443", "port: 16444");
    assert!(demo.run(&["plan"]).expect(1).stderr.says(msg!("note-service-check-refused")));
    demo.edit("port: 16444", "port: 16443");
    demo.sh("node1", "systemctl stop api");
    assert_eq!(responding_hosts(), "node2 node3\n");
    assert!(demo.run(&["status"]).expect(3).stdout.says(msg!("note-service-unwell", service = "api")));
    demo.sh("node1", "systemd-run --quiet --collect socat TCP-LISTEN:16443,fork,reuseaddr SYSTEM:hostname");
}

fn assert_tls_termination(demo: &Demo) {
    let client = |options: &str| {
        let connect =
            format!("-connect {}:443 -verify_hostname platform.example.com -verify_return_error", demo.platform_vip());
        demo.sh("node1", &format!("printf 'GET / HTTP/1.0\\r\\n\\r\\n' | timeout 2 openssl s_client -ign_eof {connect} {options} 2>&1 | tr -cd '[:print:]'"))
    };
    let ca_option = "-CAfile /etc/quorate/agent/ca.crt";
    assert!(client(ca_option).contains("site https"), "{}", client(ca_option));
    assert!(client(&format!("{ca_option} -alpn h2")).contains("ALPN protocol: h2"));
    if is_full_suite() {
        demo.install("node1", &["curl"]);
        let curl =
            "curl -sS --http2 --cacert /etc/quorate/agent/ca.crt -w ' %{http_version}' https://platform.example.com/";
        assert_eq!(demo.sh("node1", curl), "site https 2");
    }
    let purposes = demo.sh("node1", "openssl x509 -noout -purpose -in /etc/quorate/gateway/issued/gateway.crt");
    assert!(purposes.contains("SSL client : No"), "{purposes}");

    let generate = "for n in own other; do openssl req -x509 -newkey rsa:2048 -nodes -days 5 -subj /CN=platform.example.com -keyout $n.key -out $n.crt; done";
    assert!(
        Command::new("sh").args(["-ec", generate]).current_dir(demo.directory()).output().unwrap().status.success()
    );
    let directory = demo.directory().display();
    demo.edit("redirect: false", &format!("certificateFile: {directory}/own.crt, keyFile: {directory}/other.key"));
    assert!(demo.run(&["apply", "--yes"]).expect(2).stderr.says(msg!("note-tls-other-key")));
    demo.edit("other.key", "own.key");
    let applied = demo.run(&["apply", "--yes"]).expect(0);
    assert!(
        (applied.stdout + &applied.stderr).says(msg!("note-plan-tls-names", names = "platform.example.com*")),
        "the name is only in the certificate's subject"
    );
    assert!(client("-CAfile /etc/quorate/gateway/platform-public.pem").contains("site https"));
    assert_eq!(http_request(&format!("{}:80", demo.platform_vip()), "POST /", HOST).0, 308);
    assert!(demo.run(&["status"]).stdout.says(msg!("note-tls-ends")));
}
