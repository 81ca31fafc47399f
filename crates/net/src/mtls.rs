//! Mutual TLS to exactly the given address, for etcd and the Kubernetes API.

use std::time::Duration;

use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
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

/// Parses the private key of `chain`. ureq would panic on the first request with any other key, which a crash during a
/// certificate renewal leaves behind.
pub fn private_key(pem: &[u8], chain: &[Certificate<'_>]) -> Result<PrivateKey<'static>, String> {
    let chain = chain.iter().map(|certificate| CertificateDer::from(certificate.der().to_vec())).collect();
    let key = PrivateKeyDer::from_pem_slice(pem).map_err(|e| format!("holds no private key: {e}"))?;
    CertifiedKey::from_der(chain, key, &crate::crypto::provider())
        .map_err(|e| format!("the private key does not match the certificate: {e}"))?;
    PrivateKey::from_pem(pem).map_err(|e| e.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_key_of_the_certificate_is_accepted() {
        let [own, other] = [(); 2].map(|()| rcgen::KeyPair::generate().unwrap());
        let certificate = rcgen::CertificateParams::new(["node1".to_owned()]).unwrap().self_signed(&own).unwrap().pem();
        let chain = certificates(certificate.as_bytes()).unwrap();
        let error = |pem: String| private_key(pem.as_bytes(), &chain).err();
        assert_eq!(error(certificate.clone() + &own.serialize_pem()), None);
        assert!(error(other.serialize_pem()).unwrap().contains("does not match"));
        assert!(error(certificate).unwrap().contains("no private key"));
    }
}
