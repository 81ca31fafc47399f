//! Real MySQL servers, installed by `scripts/mysql`, as the external database of a one-host cluster.

use std::fs;
use std::process::Command;
use std::time::Duration;

use mysql::prelude::Queryable;
use serde_json::Value;

use crate::support::sql_server::{Engine, MYSQL_5_7, MYSQL_8_0, MYSQL_8_4, SqlServer};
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
    external: { SERVER, user: app, tls: preferred }
    schemas: [{ name: console }, { name: region }]
";
const RAINBOND: &str = "  platform: { kind: rainbond, version: 5.17 }\n";
const PASSWORD: &str = "the-password-of-app";

/// A lab, and a MySQL server on the operator's address in its network.
struct Site {
    server: SqlServer,
    demo: Demo,
}

impl Site {
    fn new(engine: Engine, platform: &str) -> Self {
        let demo = Demo::with(&format!("e2e-{}", engine.label()), &format!("{FILE}{platform}"), 1);
        let server = SqlServer::initialize(engine, demo.lab.operator());
        let (password, host, port) = (demo.directory().join("password"), server.address.ip(), server.address.port());
        fs::write(&password, PASSWORD).unwrap();
        demo.edit("SERVER", &format!("host: {host}, port: {port}, passwordFrom: {{ file: {} }}", password.display()));
        Self { server, demo }
    }

    fn sql(&self, statements: &str) {
        self.server.execute(statements.split(';'));
    }

    fn create_account(&self) {
        self.sql(&format!("CREATE USER app IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON *.* TO app"));
    }

    fn findings(&self, code: &str) -> Vec<Value> {
        let findings = self.demo.run(&["check", "--hosts", "--json"]).json();
        findings.as_array().unwrap().iter().filter(|finding| finding["code"] == code).cloned().collect()
    }

    /// Returns the finding's arguments.
    #[track_caller]
    fn assert_finding(&self, severity: &str, code: &str) -> Value {
        let finding = self.findings(code).pop().unwrap_or_default();
        assert_eq!(finding["severity"], severity, "{code}: {}", self.demo.last_command.lock().unwrap());
        println!("{}", finding["message"]);
        finding["args"].clone()
    }

    /// Waits until the agent can use the database. Returns whether `status` warns about plain text.
    #[track_caller]
    fn deploy(&self) -> bool {
        self.demo.apply().expect(0);
        self.sql("USE console; USE region");
        let sample = "quorate_probe_ok{component=\"external\",name=\"writable\",cluster=\"demo\"} 1";
        eventually("the agent logs in", Duration::from_secs(60), || {
            crate::external::metrics(&self.demo).contains(sample)
        });
        self.demo.status().stdout.contains("preflight-external-plain")
    }
}

#[test]
fn mysql_5_7_with_obsolete_tls_requires_disabling_tls() {
    let mut site = Site::new(MYSQL_5_7, RAINBOND);
    let mut setup = site.server.program("mysql_ssl_rsa_setup");
    CommandOutput::from(setup.arg(format!("--datadir={}", site.server.data().display())).output().unwrap()).expect(0);
    // OpenSSL 3 writes the key as PKCS #8, which this server's TLS library cannot read.
    let mut openssl = Command::new("openssl");
    openssl.args(["rsa", "-traditional", "-in", "server-key.pem", "-out", "server-key.pem"]);
    CommandOutput::from(openssl.current_dir(site.server.data()).output().unwrap()).expect(0);
    site.server.restart(&[]);
    site.create_account();
    site.assert_finding("error", "external-tls-handshake");
    site.demo.apply().expect(1);
    site.demo.edit("tls: preferred", "tls: disabled");
    assert!(!site.deploy());

    site.server.restart(&["--skip-ssl"]);
    site.demo.edit("tls: disabled", "tls: required");
    site.assert_finding("error", "external-tls-not-offered");
    site.demo.edit(", tls: required", "");
    site.assert_finding("warning", "preflight-external-plain");
    assert!(site.deploy());
}

#[test]
fn mysql_8_0_accounts_are_checked_for_plugins_and_privileges() {
    const PRIVILEGES: &str = "preflight-external-privileges";
    let mut site = Site::new(MYSQL_8_0, RAINBOND);
    site.server.restart(&["--partial-revokes"]);
    site.sql(&format!("CREATE USER app IDENTIFIED WITH sha256_password BY '{PASSWORD}'"));
    assert_eq!(site.assert_finding("error", "external-auth-plugin")["plugin"], "sha256_password");
    site.sql(&format!("ALTER USER app IDENTIFIED WITH caching_sha2_password BY '{PASSWORD}'"));
    site.sql("GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, DROP, INDEX ON *.* TO app");
    assert_eq!(site.assert_finding("error", PRIVILEGES)["privileges"], "REFERENCES");
    site.sql("CREATE ROLE migrator; GRANT REFERENCES ON *.* TO migrator; GRANT migrator TO app");
    site.assert_finding("warning", PRIVILEGES);
    site.sql("SET DEFAULT ROLE ALL TO app");
    assert_eq!(site.findings(PRIVILEGES), Vec::<Value>::new());
    assert!(!site.deploy());

    site.sql("DROP ROLE migrator; GRANT REFERENCES ON *.* TO app; REVOKE ALTER ON console.* FROM app");
    assert_eq!(site.assert_finding("warning", PRIVILEGES)["privileges"], "ALTER");

    // TLS 1.2 without ECDHE, as in the official MySQL 5.7 image.
    site.server.restart(&["--tls-version=TLSv1.2", "--ssl-cipher=DHE-RSA-AES128-GCM-SHA256"]);
    site.assert_finding("error", "external-tls-handshake");
}

#[test]
fn the_agent_switches_to_tls_when_mysql_8_4_starts_to_require_it() {
    let mut site = Site::new(MYSQL_8_4, "");
    site.server.restart(&["--tls-version="]);
    site.create_account();
    assert!(site.deploy());
    site.server.restart(&["--require-secure-transport"]);
    let logins = "SELECT COUNT(*) FROM performance_schema.events_statements_summary_by_user_by_event_name \
                  WHERE user = 'app' AND event_name = 'statement/sql/select' AND count_star > 0";
    eventually("the running agent switches to TLS", Duration::from_secs(60), || {
        site.server.root().unwrap().query_first(logins).unwrap() == Some(1_u8)
    });
    site.demo.edit("tls: preferred", "tls: required");
    assert!(!site.deploy());
    the_certificate_is_verified(&site);
}

/// Uses the certificates that MySQL generates, which list no host name.
fn the_certificate_is_verified(site: &Site) {
    const REJECTED: &str = "database-certificate";
    let ca = site.demo.directory().join("mysql-ca.pem");
    let other = rcgen::generate_simple_self_signed(["other.test".to_owned()]).unwrap().cert.pem();
    fs::write(&ca, &other).unwrap();
    site.demo.edit("tls: required", &format!("tls: verifyIdentity, caFile: {}", ca.display()));
    assert_eq!(site.assert_finding("error", REJECTED)["cause"], "untrusted");
    site.demo.apply().expect(1);
    fs::copy(site.server.data().join("ca.pem"), &ca).unwrap();
    assert_eq!(site.assert_finding("error", REJECTED)["cause"], "name");
    site.demo.edit("tls: verifyIdentity", "tls: verifyCa");
    site.sql("DROP DATABASE region");
    assert!(!site.deploy());

    site.demo.sh("node1", &format!("echo '{other}' > /etc/quorate/external-database-ca.crt"));
    let sample = "quorate_probe_ok{component=\"external\",name=\"writable\",cluster=\"demo\"} 0";
    eventually("the agent rejects the server", Duration::from_secs(60), || {
        crate::external::metrics(&site.demo).contains(sample)
    });
    // An operator who lacks the file restores the deployed CA.
    fs::remove_file(&ca).unwrap();
    assert!(!site.deploy());
}
