//! Clusters prepared for a platform's installer, and `status` before and after the installation. Stub servers stand in
//! for the platform, because its installer needs the internet.

use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;
use std::time::Duration;

use mysql::prelude::Queryable;

use crate::messages::{Says, msg};
use crate::support::cases::is_full_suite;
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

const CLOUDPODS: &str = include_str!("../../../../../examples/cloudpods-3.yaml");
const RAINBOND: &str = include_str!("../../../../../examples/rainbond-5.17.yaml");
const DCE: &str = include_str!("../../../../../examples/dce-5.yaml");
const LIMIT: Duration = Duration::from_secs(60);

/// Starts stub servers that listen on all addresses of a host, as platforms do.
fn start_stubs(demo: &Demo, host: &str, ports: &[u16]) {
    for port in ports {
        let server = format!("socat TCP-LISTEN:{port},fork,reuseaddr SYSTEM:hostname");
        demo.sh(host, &format!("systemd-run --quiet --collect --unit theirs-{port} --property Type=exec {server}"));
    }
}

fn ingress_state(status: &CommandOutput) -> String {
    let health = status.json();
    let found = health["capabilities"].as_array().unwrap().iter().find(|c| c["capability"] == "ingress").unwrap();
    found["state"].as_str().unwrap().to_owned()
}

#[test]
fn cloudpods_handover_provides_free_ports_a_vip_and_a_database() {
    let demo = Demo::with("e2e-cloudpods", CLOUDPODS, HOSTS.len());
    let (output, hub) = (demo.directory().join("handover"), demo.directory().join("hub"));
    std::fs::write(&hub, "the-first-one").unwrap();
    let account = format!("account: {{ user: a, passwordFrom: {{ file: {} }} }}", hub.display());
    let registry =
        format!("    - {{ name: hub, external: {{ address: hub.invalid }}, capability: artifacts, {account} }}\n");
    demo.edit("  services:\n", &format!("  services:\n{registry}"));
    let handover = || demo.run(&["handover", "--output", output.to_str().unwrap()]);
    assert!(handover().expect(4).stderr.says(msg!("note-handover-not-healthy")) && !output.exists());
    let applied = demo.apply().expect(0).stdout;
    assert!(applied.contains("quorate handover"), "{applied}");
    for host in HOSTS {
        let listening = demo.sh(host, "ss -Hltn");
        for port in [80, 443, 2379, 2380, 6443, 10250] {
            assert!(!listening.contains(&format!(":{port} ")), "{host}: {listening}");
        }
        assert_eq!(demo.sh(host, "ls -A /var/lib/etcd"), "", "kubeadm wants it empty");
    }
    assert_eq!(demo.holders(&HOSTS, &demo.platform_vip()), [""; 0]);
    demo.assert_installer_requirements("ocboot", &HOSTS);
    if is_full_suite() {
        demo.assert_kubeadm_preflight_passes("node1");
    }

    demo.wait_for_recovery("all is healthy");
    let printed = handover().expect(0).stdout;
    let (file, password) = (output.join("config.yml"), demo.password("quorate-installer"));
    assert!(printed.contains("./ocboot.sh install config.yml") && !printed.contains(&password), "{printed}");
    let logins: Vec<_> = printed.lines().filter(|line| line.trim().starts_with("quorate exec")).collect();
    let script = format!("quorate() {{ {} \"$@\"; }}\n{}", env!("CARGO_BIN_EXE_quorate"), logins.join("\n"));
    let login_run = Command::new("sh").args(["-ec", &script]).env("XDG_STATE_HOME", demo.state()).output().unwrap();
    CommandOutput::from(login_run).expect(0);
    demo.sh("node1", &format!("ssh -o BatchMode=yes {} true", demo.address("node3")));
    assert!(!handover().expect(0).stdout.contains("quorate exec"));
    assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    let written = std::fs::read_to_string(&file).unwrap();
    assert!(written.contains(&password) && written.contains(&format!("host0/br0/{}11", demo.prefix())), "{written}");
    std::fs::write(&hub, "another-one").unwrap();
    assert!(handover().expect(1).stderr.says(msg!("note-handover-password-changed", names = "*service/hub/password")));
    std::fs::write(&hub, "the-first-one").unwrap();
    std::fs::write(&file, written + "# mine\n").unwrap();
    assert!(handover().expect(2).stderr.says(msg!("note-handover-file-differs")));

    // The installer's account can do what the platform's operator does for each service, but cannot write to a replica.
    let options_for = |address: String| mysql::OptsBuilder::new().ip_or_hostname(Some(address)).prefer_socket(false);
    let mut installer =
        mysql::Conn::new(options_for(demo.database_vip()).user(Some("quorate-installer")).pass(Some(&password)))
            .unwrap();
    let operator_sql = "CREATE DATABASE keystone; GRANT ALL ON keystone.* TO keystone@'%' IDENTIFIED BY 'theirs'; FLUSH PRIVILEGES; \
                 SELECT User FROM mysql.user";
    operator_sql.split("; ").for_each(|statement| installer.query_drop(statement).unwrap());
    assert!(installer.query_first::<String, _>("SHOW GRANTS").unwrap().unwrap().ends_with("WITH GRANT OPTION"));
    assert!(installer.query_drop("GRANT READ_ONLY ADMIN ON *.* TO keystone@'%'").is_err());
    assert!(installer.query_drop("SET GLOBAL read_only = 0").is_err());
    let mut service =
        mysql::Conn::new(options_for(demo.database_vip()).user(Some("keystone")).pass(Some("theirs"))).unwrap();
    service.query_drop("CREATE TABLE keystone.t (id INT PRIMARY KEY)").unwrap();
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));

    // The platform is installed, with its own etcd and its address on any control plane node. From then on, a closed
    // port is an outage.
    HOSTS.into_iter().for_each(|host| start_stubs(&demo, host, &[80, 443, 2379, 2380, 6443]));
    demo.sh("node3", &format!("ip address add {}/24 dev host0", demo.platform_vip()));
    eventually("the agents have seen it", LIMIT, || {
        HOSTS.iter().all(|h| demo.sh(h, "ls /var/lib/quorate/seen") == "443\n6443\n80\n")
    });
    demo.wait_for_recovery("all is healthy with the platform");
    assert!(!demo.run(&["status"]).stdout.contains("handover"));
    assert!(demo.run(&["maintenance", "enter", "node3"]).expect(0).stderr.says(msg!("note-maintenance-platform")));
    demo.run(&["maintenance", "exit", "node3"]).expect(0);
    demo.edit(" by: platform", " portsBy: platform");
    assert!(demo.run(&["apply", "--yes"]).expect(1).stderr.says(msg!("note-preflight-vip-on-host")));
    demo.edit(" portsBy: platform", " by: platform");
    HOSTS.into_iter().for_each(|host| drop(demo.sh(host, "systemctl stop theirs-443")));
    assert_eq!(ingress_state(&demo.status().expect(4)), "lost");

    HOSTS.into_iter().for_each(|host| start_stubs(&demo, host, &[443]));
    let snapshot = demo.directory().join("etcd.snapshot");
    demo.run(&["snapshot", "save", snapshot.to_str().unwrap()]).expect(0);
    demo.run(&["snapshot", "restore", snapshot.to_str().unwrap(), "--replace", "--yes"]).expect(0);
    demo.sh("node2", "test -d /var/lib/quorate-etcd/quorate.former-1 && test -z \"$(ls -A /var/lib/etcd)\"");
    demo.edit("  endpoints:\n", "  etcd: { clientPort: 22379 }\n  endpoints:\n");
    assert!(demo.run(&["plan"]).expect(1).stderr.contains("clientPort: 12379, peerPort: 12380"));
}

/// A running cluster hands its gateway's ports over to the platform, and keeps its etcd ports.
#[test]
fn the_vip_moves_to_a_host_where_rainbonds_gateway_listens() {
    const PORTS: [u16; 5] = [80, 443, 6060, 7070, 8443];
    let demo = Demo::with("e2e-rainbond", &RAINBOND.replace(" portsBy: platform,", ""), HOSTS.len());
    demo.apply().expect(0);
    let unmet = demo.unmet_requirements("rke", "node1", "127.0.0.1");
    assert!(["port 2379", "port 80"].iter().all(|rule| unmet.iter().any(|it| it == rule)), "{unmet:?}");
    demo.edit("vip: 10", "portsBy: platform, vip: 10");
    assert!(demo.run(&["apply", "--yes"]).expect(1).stderr.contains("clientPort: 2379, peerPort: 2380"));
    demo.edit("  endpoints:\n", "  etcd: { clientPort: 2379, peerPort: 2380 }\n  endpoints:\n");
    demo.apply().expect(0);
    let refused = demo.run(&["handover", "--output", demo.directory().to_str().unwrap()]).expect(1).stderr;
    assert!(
        refused.says(msg!("note-platform-ports-etcd", ports = "2379, 2380")) && refused.contains("`database`"),
        "{refused}"
    );

    // The virtual IP exists before the platform does, and moves to a host where the platform listens.
    let holders = || demo.holders(&HOSTS, &demo.platform_vip());
    eventually("one host has the address", LIMIT, || holders().len() == 1);
    let others: Vec<_> = HOSTS.into_iter().filter(|host| *host != holders()[0]).collect();
    start_stubs(&demo, others[1], &PORTS);
    eventually("the address is where the platform listens", LIMIT, || holders() == [others[1]]);
    eventually("the others are named", LIMIT, || demo.run(&["status"]).stdout.says(msg!("note-listeners-not-yet")));
    assert!(!demo.run(&["status"]).stdout.says(crate::deploy::firewall::firewall_finding()));
    HOSTS.into_iter().filter(|host| *host != others[1]).for_each(|host| start_stubs(&demo, host, &PORTS));
    demo.wait_for_recovery("all is healthy");

    // Quorate does not reclaim ports that the platform is using.
    demo.edit("portsBy: platform, vip", "vip");
    assert!(demo.run(&["apply", "--yes"]).expect(1).stderr.says(msg!(
        "note-preflight-port-taken",
        port = 80,
        process = "socat*"
    )));
    demo.edit("vip: 10", "portsBy: platform, vip: 10");
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    let holder = holders()[0];
    demo.sh(holder, "systemctl stop theirs-8443");
    eventually("clients are served again", LIMIT, || {
        TcpStream::connect_timeout(&format!("{}:8443", demo.platform_vip()).parse().unwrap(), Duration::from_secs(1))
            .is_ok()
    });
    eventually("status says which port is silent", LIMIT, || {
        let status = demo.run(&["status"]);
        status.code == 3 && status.stdout.says(msg!("note-listeners-silent", port = 8443).on(holder))
    });
    demo.run(&["destroy", "--yes", "rainbond"]).expect(0);
    demo.sh("node1", "test ! -e /var/lib/quorate && systemctl is-active theirs-80");
}

/// Responds to every request with 200, and uses TLS on port 443.
const PAGE_SERVER: &str = "import http.server, ssl, sys
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        body = {'/console/config/info': b'{}', '/healthz': b'ok'}.get(self.path, b'')
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)
server = http.server.ThreadingHTTPServer(('', int(sys.argv[1])), Page)
if sys.argv[1] == '443':
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain('/etc/quorate/pki/host.crt', '/etc/quorate/pki/host.key')
    server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
";

fn serve_pages(demo: &Demo, host: &str, ports: &[u16]) {
    demo.sh(host, &format!("cat > /root/pages.py <<'END'\n{PAGE_SERVER}END"));
    for port in ports {
        demo.sh(host, &format!("systemd-run --quiet --collect --unit theirs-{port} python3 /root/pages.py {port}"));
    }
}

/// The checks of the platform, each as `id healthy/total`.
fn checks(demo: &Demo) -> Vec<String> {
    let line = |c: &serde_json::Value| format!("{} {}/{}", c["check"].as_str().unwrap(), c["healthy"], c["total"]);
    demo.status().json()["platform"].as_array().into_iter().flatten().map(line).collect()
}

#[test]
fn the_dce_standby_takes_over_the_bootstrap_endpoint() {
    const PORTS: [u16; 3] = [443, 8081, 9000];
    let mut demo = Demo::with("e2e-dce", DCE, 4);
    demo.apply().expect(0);
    demo.assert_installer_requirements("kubespray", &HOSTS);
    demo.wait_for_recovery("all is healthy");
    let output = demo.directory().join("handover");
    let printed = demo.run(&["handover", "--output", output.to_str().unwrap()]).expect(0).stdout;
    assert!(
        printed.says(msg!("note-handover-logins", host = "node4")) && printed.contains("clusterConfig-standby.yaml -m"),
        "{printed}"
    );
    assert!(output.join("clusterConfig.yaml").exists() && checks(&demo).is_empty());
    for (kind, is_installer_key) in [("ed25519", false), ("rsa", true)] {
        let public =
            demo.sh("node4", &format!("cd /root/.ssh; ssh-keygen -qN '' -t {kind} -f id_{kind}; cat id_{kind}.pub"));
        demo.sh("node2", &format!("echo '\n{public}' >> /root/.ssh/authorized_keys"));
        let destination = format!("root@{}12", demo.prefix());
        demo.sh("node4", &format!("ssh -n -o StrictHostKeyChecking=accept-new {destination} true"));
        eventually("only the key counts that the installer is given", LIMIT, || {
            let printed = demo.run(&["handover", "--output", output.to_str().unwrap()]);
            printed.code == 0 && printed.stdout.contains("node2 -- runuser") != is_installer_key
        });
    }

    serve_pages(&demo, "node4", &PORTS);
    serve_pages(&demo, "node1", &PORTS[..2]);
    let holders = |demo: &Demo, hosts: &[&'static str]| demo.holders(hosts, &format!("{}102", demo.prefix()));
    eventually("the standby's files are missed", LIMIT, || checks(&demo) == ["sources 8/9"]);
    assert_eq!(holders(&demo, &["node4", "node1"]), ["node4"]);
    serve_pages(&demo, "node1", &PORTS[2..]);
    demo.wait_for_recovery("both serve");

    demo.lab.kill("node4").unwrap();
    eventually("the name leads to the standby", LIMIT, || checks(&demo) == ["sources 6/9"]);
    assert_eq!(holders(&demo, &["node1"]), ["node1"]);
}

#[test]
fn rainbond_addresses_tied_to_one_host_are_reported_and_moved_to_the_vip() {
    let database = "  database: { single: {}, schemas: [{ name: console }, { name: region }] }\n  platform:";
    let example = RAINBOND
        .replace("    - { name: mysql, hosts: [node2], capability: database }\n", "")
        .replace("12, roles: [control,", "12, roles: [database, control,")
        .replace("  endpoints:\n", "  endpoints:\n    - { name: database, host: node2 }\n");
    let demo = Demo::with("e2e-region", &example.replace("  platform:", database), HOSTS.len());
    demo.apply().expect(0);
    if is_full_suite() {
        assert_rke_requirements_met(&demo);
    }
    demo.wait_for_recovery("all is healthy");
    assert!(demo.run(&["handover", "--update-region"]).expect(1).stderr.says(msg!("note-region-none")));

    let (first, vip) = (format!("{}11", demo.prefix()), demo.platform_vip());
    let sql = |statements: &str| demo.sh("node2", &format!("mariadb -NB console <<'END'\n{statements}\nEND"));
    sql(&format!(
        "CREATE TABLE region_info (region_name varchar(64), url varchar(256), wsurl varchar(256), tcpdomain varchar(256));
         INSERT INTO region_info VALUES ('it''s', 'https://{first}:8443', 'ws://{first}:6060', '{first}'), ('other', 'https://{first}1:8443', '', NULL);"
    ));
    HOSTS.into_iter().for_each(|host| serve_pages(&demo, host, &[80, 443, 6060, 7070, 8443, 8889]));
    eventually("the agents have seen it", LIMIT, || {
        HOSTS.iter().all(|host| demo.sh(host, "ls /var/lib/quorate/seen").lines().count() == 5)
    });
    demo.wait_for_recovery("all is healthy with its ports");
    demo.sh("node1", "mkdir /etc/kubernetes && touch /etc/kubernetes/admin.conf");
    demo.sh(
        "node3",
        &format!("mkdir /etc/kubernetes && echo '    server: https://{first}:6443' > /etc/kubernetes/kubelet.conf"),
    );
    eventually("the platform is seen", LIMIT, || {
        checks(&demo) == ["api 0/0", "pages 2/2", "addresses 0/1", "regions 1/2"]
    });
    let output = demo.run(&["status"]).expect(3).stdout;
    assert!(
        output.says(msg!("note-platform-kubelet-tied", to = "node1").on("node3"))
            && output.contains("WHERE region_name = 'it''s' AND"),
        "{output}"
    );

    let before = sql("SELECT * FROM region_info");
    assert!(demo.run(&["handover", "--update-region"]).expect(2).stdout.contains("UPDATE console.region_info"));
    assert_eq!(sql("SELECT * FROM region_info"), before);
    demo.run(&["handover", "--update-region", "--yes"]).expect(0);
    let after = format!("it's\thttps://{vip}:8443\tws://{vip}:6060\t{vip}\nother\thttps://{first}1:8443\t\tNULL\n");
    assert_eq!(sql("SELECT * FROM region_info"), after);
    demo.sh("node3", &format!("sed -i s/{first}/{vip}/ /etc/kubernetes/kubelet.conf"));
    demo.wait_for_recovery("nothing hangs on one host");

    demo.sh("node1", "printf '#!/bin/sh\\nexec sleep 9\\n' > /usr/bin/kubectl && chmod +x /usr/bin/kubectl");
    assert!(demo.run(&["status"]).expect(4).stdout.says(msg!("note-platform-api-down")));
}

/// Checks RKE's requirements, with the Docker that `handover` asks for. RKE tests connectivity with its own listeners.
fn assert_rke_requirements_met(demo: &Demo) {
    let ports = [2379, 2380, 6443, 10250];
    demo.start_docker("node1");
    start_stubs(demo, "node2", &ports);
    assert_eq!(demo.unmet_requirements("rke", "node1", &format!("{}12", demo.prefix())), [""; 0]);
    demo.sh("node2", "systemctl stop 'theirs-*'");
}
