//! An external database is checked before any change, then used and monitored, but never managed.
//!
//! Debian 12 has no MySQL. An unmanaged MariaDB stands in for it, and reports a MySQL version through its `version`
//! option.

mod mysql_servers;
mod outside_services;

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use crate::messages::{Expected, Says, msg};
use crate::support::{CommandOutput, Demo, eventually};

const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control] }
  database:
    external: { host: 10.88.0.12, user: rainbond, passwordFrom: { file: PASSWORD } }
    schemas: [{ name: console }, { name: region }]
  platform: { kind: rainbond, version: 5.17 }
";
const CORRECT_PASSWORD: &str = "only-the-keeper-and-we-know";
const WRONG_PASSWORD: &str = "an-older-password";

/// Starts the external server with these settings.
fn start_server(demo: &Demo, settings: &str) {
    let configuration = format!("[mysqld]\nbind-address = 0.0.0.0\n{settings}");
    let path = "/etc/mysql/mariadb.conf.d/99-keeper.cnf";
    demo.sh("node2", &format!("printf '%s\\n' '{configuration}' > {path} && systemctl restart mariadb"));
}

fn sql(demo: &Demo, statements: &str) {
    demo.sh("node2", &format!("mariadb -e \"{statements}\""));
}

/// The metrics of the agent on the control host.
pub fn metrics(demo: &Demo) -> String {
    let mut agent = TcpStream::connect((format!("{}11", demo.prefix()), 9346)).unwrap();
    agent.set_read_timeout(Some(Duration::from_secs(5))).unwrap();
    agent.write_all(b"GET /metrics HTTP/1.1\r\nhost: node1\r\nconnection: close\r\n\r\n").unwrap();
    let mut text = String::new();
    agent.read_to_string(&mut text).unwrap();
    text
}

#[test]
fn an_external_database_is_checked_before_any_change() {
    let demo = Demo::with("e2e-external", FILE, 2);
    let password = demo.directory().join("password");
    demo.edit("PASSWORD", password.to_str().unwrap());
    let set_password = |content: &str| std::fs::write(&password, format!("{content}\n")).unwrap();
    let assert_refused = |case: &str, expected: &[Expected]| -> CommandOutput {
        let result = demo.apply().expect(1);
        for text in expected {
            assert!(result.stderr.says(text), "{case}: {}", result.stderr);
        }
        assert!(
            !result.stderr.contains(CORRECT_PASSWORD) && !result.stderr.contains(WRONG_PASSWORD),
            "{case}: {}",
            result.stderr
        );
        let leftovers =
            demo.try_sh("node1", "ls -d /etc/quorate /var/lib/quorate/manifest.json /var/lib/quorate/state.json").1;
        assert_eq!(leftovers, "", "{case}: something was changed");
        result
    };

    set_password(CORRECT_PASSWORD);
    assert_refused("nobody there", &["node1: ".into(), msg!("note-preflight-external-unreachable")]);

    start_server(&demo, "version = 5.6.50-log");
    sql(&demo, "CREATE DATABASE console CHARACTER SET latin1");
    sql(&demo, &format!("CREATE USER rainbond IDENTIFIED BY '{CORRECT_PASSWORD}'; GRANT ALL ON console.* TO rainbond"));
    set_password(WRONG_PASSWORD);
    assert_refused("a wrong password", &["node1: ".into(), msg!("note-preflight-external-denied")]);
    set_password(CORRECT_PASSWORD);
    sql(&demo, "SET GLOBAL read_only = 1");
    let create = "CREATE DATABASE IF NOT EXISTS `region` CHARACTER SET utf8mb4; GRANT ALL PRIVILEGES ON `region`.*";
    let version = msg!(
        "note-preflight-external-version",
        version = "5.6.50-log",
        platform = "rainbond",
        platform_version = "5.17",
        named = "MySQL 5.7, 8.0*"
    );
    assert_refused(
        "everything at once",
        &[
            msg!("note-preflight-external-read-only"),
            version,
            msg!("note-preflight-external-charset", schema = "console", found = "latin1"),
            create.into(),
        ],
    );

    // Fix the findings, but leave `region` for Quorate to create. The server now requires TLS, with a self-signed
    // certificate.
    let plain = demo.run(&["check", "--hosts"]).expect(1);
    assert!(plain.stdout.says(msg!("note-preflight-external-plain")), "{}", plain.stdout);
    demo.sh(
        "node2",
        "cd /etc/mysql && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=keeper -days 2 \
           -keyout keeper.key -out keeper.crt 2>/dev/null && chown mysql keeper.key",
    );
    let tls = "ssl_cert = /etc/mysql/keeper.crt\nssl_key = /etc/mysql/keeper.key\nrequire_secure_transport = ON";
    start_server(&demo, &format!("version = 8.0.36\n{tls}"));
    sql(&demo, "ALTER DATABASE console CHARACTER SET utf8mb4; GRANT ALL ON region.* TO rainbond");
    let findings = demo.run(&["check", "--hosts"]).expect(0);
    assert!(
        findings.stdout.says(msg!("note-preflight-external-schema-created", schema = "region")),
        "{}",
        findings.stdout
    );
    assert!(!findings.stdout.says(msg!("note-preflight-external-plain")), "{}", findings.stdout);
    demo.apply().expect(0);
    let charset_query =
        "SELECT default_character_set_name FROM information_schema.schemata WHERE schema_name = 'region'";
    assert_eq!(demo.sh("node2", &format!("mariadb -NBe \"{charset_query}\"")).trim(), "utf8mb4");
    let steps = demo.run(&["plan", "--json"]).expect(0).json()["steps"].clone();
    assert_eq!(steps.as_array().map(Vec::len), Some(0), "{steps}");

    // The password is only in the agent's file, and not in other files or the records of runs.
    let permissions = demo.sh("node1", "stat -c '%U:%G %a' /etc/quorate/external-database.password");
    assert_eq!(permissions.trim(), "root:quorate 640");
    let found = demo.try_sh("node1", &format!("grep -rl {CORRECT_PASSWORD} /etc /var/log /run")).1;
    assert_eq!(found.trim(), "/etc/quorate/external-database.password");
    let runs = std::process::Command::new("grep").args(["-rl", CORRECT_PASSWORD]).arg(demo.state()).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&runs.stdout), "");

    let state = |capability: &str| {
        let status = demo.status();
        let found =
            status.json()["capabilities"].as_array().unwrap().iter().find(|c| c["capability"] == capability).cloned();
        (status.code, found.unwrap()["state"].as_str().unwrap().to_owned())
    };
    // On a busy machine, a probe may time out.
    let timeout = Duration::from_secs(15);
    eventually("the database serves", timeout, || state("database").1 == "healthy");
    let probe_reports = |value: u8| {
        let sample = format!("quorate_probe_ok{{component=\"external\",name=\"writable\",cluster=\"demo\"}} {value}");
        metrics(&demo).contains(&sample)
    };
    eventually("the agent sees the database", timeout, || probe_reports(1));
    // Simulate a stuck failover: the server responds, but is read-only.
    sql(&demo, "SET GLOBAL read_only = 1");
    assert_eq!(state("database"), (4, "lost".to_owned()));
    eventually("the agent sees that nothing is taken", timeout, || probe_reports(0));
    sql(&demo, "SET GLOBAL read_only = 0");
    eventually("the control plane has its database again", timeout, || state("control").1 == "healthy");

    // `destroy` does not touch the external database.
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(demo.sh("node2", "mariadb -NBe \"SHOW DATABASES LIKE 'region'\"").trim(), "region");
}

/// Starts a registry with a certificate from a private CA.
const REGISTRY: &str = r#"set -e; cd /root
new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
$new -subj /CN=theirs -keyout ca.key -out ca.crt
$new -subj /CN=hub -keyout hub.key -out hub.crt -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:OWN -addext basicConstraints=CA:FALSE
echo '{ version: 0.1, storage: { inmemory: {} }, http: { addr: ":443", tls: { certificate: /root/hub.crt, key: /root/hub.key } } }' > hub.yml
systemd-run --quiet docker-registry serve /root/hub.yml"#;

#[test]
fn rainbonds_registry_must_answer_with_a_certificate_that_the_node_trusts() {
    let (hosts, _) = FILE.split_once("  database:").unwrap();
    let registry = "services: [{ name: hub, external: { address: 10.88.0.12 }, capability: artifacts }, \
                    { name: mysql, hosts: [node1], capability: database }]";
    let demo = Demo::with(
        "e2e-registry",
        &format!("{hosts}  platform: {{ kind: rainbond, version: 5.17 }}\n  {registry}\n"),
        2,
    );
    let check_output = || format!("{:?}", demo.run(&["check", "--hosts"]).expect(0));
    assert!(check_output().says(msg!("note-platform-registry-silent")));
    demo.sh("node2", &REGISTRY.replace("OWN", &demo.address("node2")));
    eventually("its certificate is doubted", Duration::from_secs(20), || {
        check_output().contains("update-ca-certificates")
    });
    let trust = "cat > /usr/local/share/ca-certificates/theirs.crt && update-ca-certificates";
    let ca_cert = demo.sh("node2", "cat /root/ca.crt");
    assert_eq!(demo.lab.exec_with_stdin("node1", &["sh", "-c", trust], ca_cert.as_bytes()).unwrap().code, 0);
    let check_output = check_output();
    assert!(!check_output.contains("/v2/"), "{check_output}");
}
