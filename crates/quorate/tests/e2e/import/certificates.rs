//! Verified TLS sessions with real servers, without hosts.

use std::fs;
use std::time::Duration;

use host_database::mariadb::external::{Limits, connect_with_limits};
use mysql::Conn;
use mysql::prelude::Queryable;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use wire::{ExternalError, ExternalServer, TlsVerification};

use crate::support::eventually;
use crate::support::sql_server::{Engine, MYSQL_8_4, SqlServer};

const PASSWORD: &str = "the-password-of-app";
const LIMITS: Limits = Limits { connect: Duration::from_secs(20), io: Duration::from_secs(60), packet: 64 << 20 };

fn new_ca() -> CertifiedIssuer<'static, KeyPair> {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.distinguished_name.push(DnType::CommonName, "Test CA");
    CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
}

fn create_account(server: &SqlServer) -> ExternalServer {
    server.execute([format!("CREATE USER app IDENTIFIED BY '{PASSWORD}' REQUIRE SSL").as_str()]);
    server.as_source("app", PASSWORD)
}

fn connect(login: &ExternalServer, ca: &str, checks_name: bool) -> Result<Conn, ExternalError> {
    let verify = Some(TlsVerification { ca: ca.to_owned(), checks_name });
    connect_with_limits(&ExternalServer { tls: Some(true), verify, ..login.clone() }, LIMITS)
        .map(|(session, _)| session)
}

#[track_caller]
fn assert_rejected(result: Result<Conn, ExternalError>, expected: &str) {
    let error = result.err();
    assert!(matches!(&error, Some(ExternalError::Certificate { cause, .. }) if cause == expected), "{error:?}");
}

/// A value of more than one packet passes in both directions, and the server sees the end of the session.
fn assert_session_works(server: &SqlServer, mut session: Conn) {
    let value = "0123456789".repeat(2_000_000);
    let echo: String = session.query_first_opt(format!("SELECT '{value}' AS v")).unwrap().unwrap().unwrap();
    assert!(echo == value);
    drop(session);
    let open = "SELECT COUNT(*) FROM information_schema.processlist WHERE user = 'app'";
    eventually("the session ends", Duration::from_secs(30), || {
        server.root().unwrap().query_first_opt(open).unwrap() == Some(Ok(0_u8))
    });
}

#[test]
fn mysqls_generated_certificate_passes_the_ca_check_but_not_the_name_check() {
    let server = SqlServer::on_loopback(MYSQL_8_4, &["--max-allowed-packet=64M"]);
    let (login, ca) = (create_account(&server), fs::read_to_string(server.data().join("ca.pem")).unwrap());
    assert_rejected(connect(&login, &new_ca().pem(), false), "untrusted");
    assert_rejected(connect(&login, &ca, true), "name");
    let denied = connect(&server.as_source("app", "wrong"), &ca, false).err();
    assert!(matches!(denied, Some(ExternalError::Denied(_))), "{denied:?}");
    // `caching_sha2_password` asks for the password at the first login, and uses its cache at the second.
    for _ in 0..2 {
        assert_session_works(&server, connect(&login, &ca, false).unwrap());
    }
}

#[test]
fn the_identity_of_mariadb_is_verified() {
    let mut server = SqlServer::on_loopback(Engine::MariaDb, &[]);
    let (login, ca, key) = (create_account(&server), new_ca(), KeyPair::generate().unwrap());
    assert_eq!(connect(&login, &ca.pem(), false).err(), Some(ExternalError::TlsNotOffered));

    let certificate = CertificateParams::new(["localhost".to_owned()]).unwrap().signed_by(&key, &ca).unwrap();
    let file = server.data().join("server.pem");
    fs::write(&file, certificate.pem() + &key.serialize_pem()).unwrap();
    let options = ["cert", "key"].map(|kind| format!("--ssl-{kind}={}", file.display()));
    server.restart(&["--max-allowed-packet=64M", &options[0], &options[1]]);
    assert_rejected(connect(&login, &ca.pem(), true), "name");
    // The connection goes to an address, and the certificate is checked against the name.
    let named = ExternalServer { host: "localhost".to_owned(), ..login };
    assert_rejected(connect(&named, &new_ca().pem(), true), "untrusted");
    assert_session_works(&server, connect(&named, &ca.pem(), true).unwrap());
}
