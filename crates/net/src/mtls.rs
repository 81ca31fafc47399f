//! Mutual TLS to exactly the given address, for etcd and the Kubernetes API.

use std::sync::Arc;
use std::time::Duration;

use ureq::config::AutoHeaderValue;
use ureq::tls::{Certificate, ClientCert, PemItem, PrivateKey, RootCerts, TlsConfig, TlsProvider, parse_pem};

use crate::http;

/// A client that proves itself by `chain` and `key`, and trusts `roots` alone; `limit` for each question, unless it has one
/// of its own.
pub fn connect(
    roots: &[Certificate<'static>],
    chain: &[Certificate<'static>],
    key: PrivateKey<'static>,
    limit: Duration,
) -> ureq::Agent {
    http::client(settings(roots, chain, key, limit))
}

pub(crate) fn settings(
    roots: &[Certificate<'static>],
    chain: &[Certificate<'static>],
    key: PrivateKey<'static>,
    limit: Duration,
) -> ureq::config::Config {
    let tls = TlsConfig::builder()
        .provider(TlsProvider::Rustls)
        .unversioned_rustls_crypto_provider(Arc::new(rustls::crypto::ring::default_provider()))
        .root_certs(RootCerts::new_with_certs(roots))
        .client_cert(Some(ClientCert::new_with_certs(chain, key)))
        .build();
    // By a header "Accept" etcd knows that a question came through its gateway, and logs a warning for each one.
    http::straight(limit).tls_config(tls).accept(AutoHeaderValue::None).build()
}

/// All certificates of a text; the error is in words.
pub fn certificates(pem: &[u8]) -> Result<Vec<Certificate<'static>>, String> {
    let mut found = Vec::new();
    for item in parse_pem(pem) {
        if let PemItem::Certificate(certificate) = item.map_err(|e| e.to_string())? {
            found.push(certificate);
        }
    }
    if found.is_empty() { Err("holds no certificate".to_owned()) } else { Ok(found) }
}

/// The private key of a text.
pub fn private_key(pem: &[u8]) -> Result<PrivateKey<'static>, String> {
    PrivateKey::from_pem(pem).map_err(|e| e.to_string())
}
