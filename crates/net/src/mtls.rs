//! Mutual TLS to exactly the given address, for etcd and the Kubernetes API.

use std::time::Duration;

use ureq::config::AutoHeaderValue;
use ureq::tls::{Certificate, ClientCert, PemItem, PrivateKey, RootCerts, TlsConfig, TlsProvider, parse_pem};

use crate::http;

/// A client that authenticates with `chain` and `key`, and trusts only `roots`. `timeout` is the default per request.
pub fn new_client(
    roots: &[Certificate<'static>],
    chain: &[Certificate<'static>],
    key: PrivateKey<'static>,
    timeout: Duration,
) -> ureq::Agent {
    http::client(client_config(roots, chain, key, timeout))
}

pub(crate) fn client_config(
    roots: &[Certificate<'static>],
    chain: &[Certificate<'static>],
    key: PrivateKey<'static>,
    timeout: Duration,
) -> ureq::config::Config {
    let tls = TlsConfig::builder()
        .provider(TlsProvider::Rustls)
        .unversioned_rustls_crypto_provider(crate::crypto::provider())
        .root_certs(RootCerts::new_with_certs(roots))
        .client_cert(Some(ClientCert::new_with_certs(chain, key)))
        .build();
    // etcd recognizes a gateway request by its `Accept` header, and logs a warning for each one.
    http::direct_config(timeout).tls_config(tls).accept(AutoHeaderValue::None).build()
}

/// Parses all certificates in PEM data. Fails if there is none.
pub fn certificates(pem: &[u8]) -> Result<Vec<Certificate<'static>>, String> {
    let mut found = Vec::new();
    for item in parse_pem(pem) {
        if let PemItem::Certificate(certificate) = item.map_err(|e| e.to_string())? {
            found.push(certificate);
        }
    }
    if found.is_empty() { Err("holds no certificate".to_owned()) } else { Ok(found) }
}

pub fn private_key(pem: &[u8]) -> Result<PrivateKey<'static>, String> {
    PrivateKey::from_pem(pem).map_err(|e| e.to_string())
}
