//! Tests which console certificates an agent accepts, and that they cannot authenticate as an agent.

#![allow(clippy::unwrap_used)] // also in helpers of tests

use std::sync::Arc;

use host_system::tls::TlsFiles;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, ClientConnection, Connection, RootCertStore, ServerConfig, ServerConnection};
use time::OffsetDateTime;

fn handshake(client: ClientConfig, server: ServerConfig) -> Result<(), rustls::Error> {
    let mut from = Connection::from(ClientConnection::new(Arc::new(client), "a".try_into().unwrap())?);
    let mut to = Connection::from(ServerConnection::new(Arc::new(server))?);
    while from.is_handshaking() || to.is_handshaking() {
        let mut bytes = Vec::new();
        while from.wants_write() {
            from.write_tls(&mut bytes).unwrap();
        }
        let mut rest = bytes.as_slice();
        while !rest.is_empty() {
            to.read_tls(&mut rest).unwrap();
            to.process_new_packets()?;
        }
        std::mem::swap(&mut from, &mut to);
    }
    Ok(())
}

#[test]
fn only_the_console_tls_server_accepts_the_clusters_console_certificates() {
    let (now, subjects, directory) = (OffsetDateTime::now_utc(), ["a".to_owned()], tempfile::tempdir().unwrap());
    let [root, other_root] = [(); 2].map(|()| pki::new_root("demo", now).unwrap());
    let [own, foreign] = [&root, &other_root].map(|root| pki::new_intermediate("demo", root, now).unwrap());
    let agent = pki::issue(&own, "agent.a.demo", &subjects, now).unwrap();
    let files = [("ca", root.certificate.as_str()), ("chain", agent.chain.as_str()), ("key", agent.key.expose())];
    let [ca, certificate, key] = files.map(|(name, text)| {
        std::fs::write(directory.path().join(name), text).unwrap();
        directory.path().join(name)
    });
    let trust = TlsFiles { ca, certificate, key };
    for (issuer, name, accepted) in
        [(&own, "console.a.demo", true), (&own, "gateway.a.demo", false), (&foreign, "console.a.demo", false)]
    {
        let issued = pki::issue_server(issuer, name, &subjects, now).unwrap();
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_slice(root.certificate.as_bytes()).unwrap()).unwrap();
        let chain = CertificateDer::pem_slice_iter(issued.chain.as_bytes()).map(Result::unwrap).collect();
        let key = PrivateKeyDer::from_pem_slice(issued.key.expose().as_bytes()).unwrap();
        let client = net::agent_tls::console_client(roots, chain, key).unwrap();
        assert_eq!(handshake(client.clone(), trust.server_for_consoles().unwrap()).is_ok(), accepted, "{name}");
        assert!(handshake(client, trust.skew_tolerant_server().unwrap()).is_err(), "{name}");
    }
}
