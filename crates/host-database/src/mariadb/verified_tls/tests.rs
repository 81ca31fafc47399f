//! Tests logins at a TLS listener that implements enough of the protocol to receive a password. The
//! `import::certificates` tests use real servers.

use std::net::TcpListener;
use std::sync::Arc;

use mysql::prelude::Queryable;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ServerConfig, ServerConnection};
use secret::Secret;
use wire::{ExternalError, ExternalServer};

use super::*;
use crate::mariadb::external::{Limits, connect_with_limits};

const USER: &str = "the-user";
const PASSWORD: &str = "the-password";
const OK_PACKET: [u8; 7] = [OK, 0, 0, 2, 0, 0, 0];
const LIMITS: Limits = Limits { connect: Duration::from_secs(20), io: Duration::from_secs(20), packet: 16 << 20 };

type Ca = CertifiedIssuer<'static, KeyPair>;

fn new_ca(name: &str) -> Ca {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.distinguished_name.push(DnType::CommonName, name);
    CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
}

fn server_config(ca: &Ca, name: &str, expiry_year: i32) -> ServerConfig {
    let (mut params, key) = (CertificateParams::new([name.to_owned()]).unwrap(), KeyPair::generate().unwrap());
    params.not_after = rcgen::date_time_ymd(expiry_year, 1, 1);
    config_with(params.signed_by(&key, ca).unwrap().der().clone(), &key)
}

fn config_with(certificate: CertificateDer<'static>, key: &KeyPair) -> ServerConfig {
    let builder = ServerConfig::builder_with_provider(net::crypto::provider());
    let builder = builder.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    builder.with_single_cert(vec![certificate], PrivateKeyDer::Pkcs8(key.serialize_der().into())).unwrap()
}

fn greeting(offers_tls: bool) -> Vec<u8> {
    let mut flags = CapabilityFlags::CLIENT_PROTOCOL_41
        | CapabilityFlags::CLIENT_LONG_PASSWORD
        | CapabilityFlags::CLIENT_SECURE_CONNECTION
        | CapabilityFlags::CLIENT_PLUGIN_AUTH;
    flags.set(CapabilityFlags::CLIENT_SSL, offers_tls);
    let flags = flags.bits().to_le_bytes();
    let parts: [&[u8]; 7] = [
        b"\x0a8.4.2\0\x01\0\0\0abcdefgh\0",
        &flags[..2],
        &[45, 2, 0],
        &flags[2..],
        &[21],
        &[0; 10],
        b"ijklmnopqrst\0caching_sha2_password\0",
    ];
    parts.concat()
}

/// Serves one session, requests the cleartext password, and answers every command with OK. Collects the client's
/// packets.
fn serve(listener: &TcpListener, config: Option<ServerConfig>, packets: &mut Vec<Vec<u8>>) -> io::Result<()> {
    let mut receive = |mut stream: &mut dyn Read, expected: u8| {
        let (sequence, packet) = read_packet(&mut stream)?;
        assert_eq!(sequence, expected);
        packets.push(packet);
        io::Result::Ok(())
    };
    let (mut socket, _) = listener.accept()?;
    write_packet(&mut socket, 0, &greeting(config.is_some()))?;
    receive(&mut socket, 1)?;
    let mut tls = ServerConnection::new(Arc::new(config.unwrap())).unwrap();
    let mut stream = rustls::Stream::new(&mut tls, &mut socket);
    receive(&mut stream, 2)?;
    write_packet(&mut stream, 3, &[0x01, 0x04])?;
    receive(&mut stream, 4)?;
    write_packet(&mut stream, 5, &OK_PACKET)?;
    loop {
        receive(&mut stream, 0)?;
        write_packet(&mut stream, 1, &OK_PACKET)?;
    }
}

/// Returns the result of a login and a statement, and the packets that the server received.
fn session(
    config: Option<ServerConfig>,
    (ca, checks_name): (&str, bool),
    statement: &str,
) -> (Result<(), ExternalError>, Vec<Vec<u8>>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let server = ExternalServer {
        host: "127.0.0.1".to_owned(),
        port: listener.local_addr().unwrap().port(),
        user: USER.to_owned(),
        tls: Some(true),
        verify: Some(TlsVerification { ca: ca.to_owned(), checks_name }),
        password: Some(Secret::new(PASSWORD.to_owned())),
    };
    let mut packets = Vec::new();
    // The scope ends only if the relay closes the connection.
    let result = thread::scope(|scope| {
        scope.spawn(|| serve(&listener, config, &mut packets));
        connect_with_limits(&server, LIMITS).map(|(mut connection, _)| connection.query_drop(statement).unwrap())
    });
    (result, packets)
}

#[test]
fn a_verified_server_receives_the_password_and_a_large_statement() {
    let (ca, statement) = (new_ca("ours"), "0123456789".repeat(500_000));
    let bundle = new_ca("other").pem() + &ca.pem();
    for (name, checks_name) in [("127.0.0.1", true), ("other.test", false)] {
        let (result, packets) = session(Some(server_config(&ca, name, 3000)), (&bundle, checks_name), &statement);
        assert_eq!(result, Ok(()), "{name}");
        assert_eq!(packets[0], packets[1][..TLS_REQUEST_LENGTH]);
        assert_eq!(packets[2], format!("{PASSWORD}\0").as_bytes());
        assert!(packets[3][1..] == *statement.as_bytes());
    }
}

#[test]
fn a_server_with_a_rejected_certificate_receives_no_credentials() {
    let (ca, other) = (new_ca("ours"), new_ca("other"));
    for (config, trusted, checks_name, expected) in [
        (server_config(&other, "127.0.0.1", 3000), ca.pem(), false, "untrusted"),
        (server_config(&other, "127.0.0.1", 3000), ca.pem(), true, "untrusted"),
        (server_config(&new_ca("ours"), "127.0.0.1", 3000), ca.pem(), false, "untrusted"),
        (server_config(&ca, "127.0.0.1", 3000), String::new(), false, "untrusted"),
        (server_config(&ca, "other.test", 3000), ca.pem(), true, "name"),
        (server_config(&ca, "127.0.0.1", 2001), ca.pem(), false, "validity"),
    ] {
        let (result, packets) = session(Some(config), (&trusted, checks_name), "DO 1");
        let Err(ExternalError::Certificate { cause, .. }) = result else { panic!("{expected}: {result:?}") };
        assert_eq!(cause, expected);
        assert_eq!(packets.iter().map(Vec::len).collect::<Vec<_>>(), [TLS_REQUEST_LENGTH]);
    }
}

#[test]
fn a_ca_certificate_used_as_server_certificate_gets_a_readable_error() {
    let (mut params, key) = (CertificateParams::default(), KeyPair::generate().unwrap());
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let config = config_with(params.self_signed(&key).unwrap().der().clone(), &key);
    let (result, _) = session(Some(config), (&new_ca("ours").pem(), false), "DO 1");
    assert!(
        matches!(&result, Err(ExternalError::Certificate { error, .. }) if error == "it is a CA certificate"),
        "{result:?}"
    );
}

#[test]
fn a_server_without_tls_receives_no_packets() {
    assert_eq!(session(None, (&new_ca("ours").pem(), false), "DO 1"), (Err(ExternalError::TlsNotOffered), vec![]));
}

#[test]
fn the_socket_directory_has_mode_0700() {
    let directory = private_directory().unwrap();
    assert_eq!(directory.path().metadata().unwrap().permissions().mode() & 0o777, 0o700);
}
