//! Verification of the certificates of servers outside the cluster.

use std::sync::{Arc, OnceLock};

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{
    CertificateError, ClientConfig, ClientConnection, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};
use wire::service::Trust;

/// The system's CA bundle on Debian and on RPM distributions. `SSL_CERT_FILE` adds to it instead of replacing it.
const SYSTEM_BUNDLES: [&str; 2] = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"];

/// The system's trusted certificates, plus additional ones.
///
/// A server is accepted if one of them issued its certificate, or is its certificate. rustls alone rejects the second
/// case for a certificate that is marked as a CA, which is what `openssl req -x509` and MinIO's `certgen` generate.
#[derive(Debug)]
pub struct TrustStore {
    additional: Vec<u8>,
    /// Loaded on first use, because plain HTTP needs no certificates.
    certificates: OnceLock<Vec<CertificateDer<'static>>>,
    provider: Arc<CryptoProvider>,
    accepts_any: bool,
    checks_name: bool,
}

impl TrustStore {
    /// Trusts the system's certificates and the PEM certificates in `additional`.
    pub fn new(additional: &[u8]) -> Self {
        let provider = crate::crypto::provider();
        let (additional, certificates) = (additional.to_vec(), OnceLock::new());
        Self { additional, certificates, provider, accepts_any: false, checks_name: true }
    }

    /// Trusts these PEM certificates, and not the system's.
    pub fn only(pem: &[u8], checks_name: bool) -> Self {
        let certificates = OnceLock::from(CertificateDer::pem_slice_iter(pem).flatten().collect::<Vec<_>>());
        Self { certificates, checks_name, ..Self::new(&[]) }
    }

    /// Trusts exactly the certificates that HAProxy trusts for a route with these settings.
    pub(crate) fn for_backend(trust: &Trust) -> Self {
        let pem = match trust {
            Trust::System => system_bundle(),
            Trust::Ca(pem) => pem.clone().into_bytes(),
            Trust::Any => Vec::new(),
        };
        Self { accepts_any: *trust == Trust::Any, ..Self::only(&pem, true) }
    }

    fn certificates(&self) -> &[CertificateDer<'static>] {
        self.certificates.get_or_init(|| {
            let system = system_bundle();
            let mut all = rustls_native_certs::load_native_certs().certs;
            for pem in [&system, &self.additional] {
                all.extend(CertificateDer::pem_slice_iter(pem).flatten());
            }
            all
        })
    }

    /// Verifies a DER chain, leaf first, for libraries that take no custom verifier.
    pub fn verify(&self, chain: &[Vec<u8>], host: &str) -> Result<(), Error> {
        let chain: Vec<_> = chain.iter().map(|der| CertificateDer::from(der.as_slice())).collect();
        let (leaf, intermediates) = chain.split_first().ok_or(Error::NoCertificatesPresented)?;
        self.verify_server_cert(leaf, intermediates, &server_name(host)?, &[], UnixTime::now()).map(|_| ())
    }

    /// A connection to `host` that verifies the server with this store. The caller does its I/O.
    pub fn client(self, host: &str) -> Result<ClientConnection, Error> {
        ClientConnection::new(Arc::new(Arc::new(self).client_config()?), server_name(host)?)
    }

    pub(crate) fn client_config(self: Arc<Self>) -> Result<ClientConfig, Error> {
        let builder =
            ClientConfig::builder_with_provider(Arc::clone(&self.provider)).with_safe_default_protocol_versions()?;
        Ok(builder.dangerous().with_custom_certificate_verifier(self).with_no_client_auth())
    }
}

fn system_bundle() -> Vec<u8> {
    SYSTEM_BUNDLES.iter().find_map(|path| std::fs::read(path).ok()).unwrap_or_default()
}

pub(crate) fn server_name(host: &str) -> Result<ServerName<'static>, Error> {
    ServerName::try_from(host.trim_matches(['[', ']']).to_owned()).map_err(|_| Error::UnsupportedNameType)
}

fn check_validity(der: &[u8], now: UnixTime) -> Result<(), CertificateError> {
    let (_, certificate) = x509_parser::parse_x509_certificate(der).map_err(|_| CertificateError::BadEncoding)?;
    match now.as_secs().cast_signed() {
        now if now < certificate.validity().not_before.timestamp() => Err(CertificateError::NotValidYet),
        now if now > certificate.validity().not_after.timestamp() => Err(CertificateError::Expired),
        _ => Ok(()),
    }
}

impl ServerCertVerifier for TrustStore {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.accepts_any {
            return Ok(ServerCertVerified::assertion());
        }
        // Report an unparsable (X.509 v1) certificate as malformed, not as untrusted: trusting it would not help.
        let parsed = ParsedCertificate::try_from(leaf).map_err(|_| CertificateError::BadEncoding)?;
        if self.certificates().iter().any(|trusted| trusted[..] == leaf[..]) {
            check_validity(leaf, now)?;
        } else {
            let mut roots = RootCertStore::empty();
            roots.add_parsable_certificates(self.certificates().iter().cloned());
            let algorithms = self.provider.signature_verification_algorithms.all;
            verify_server_cert_signed_by_trust_anchor(&parsed, &roots, intermediates, now, algorithms)?;
        }
        if self.checks_name {
            verify_server_name(&parsed, name)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if self.accepts_any {
            return Ok(HandshakeSignatureValid::assertion());
        }
        verify_tls12_signature(message, leaf, signature, &self.provider.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if self.accepts_any {
            return Ok(HandshakeSignatureValid::assertion());
        }
        verify_tls13_signature(message, leaf, signature, &self.provider.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}

/// A failed TLS handshake. Retrying does not help.
#[derive(Debug, thiserror::Error)]
#[error("TLS handshake failed: {0} ({advice})", advice = self.advice())]
pub struct TlsFailure(pub Error);

impl TlsFailure {
    pub fn from_io_error(error: &std::io::Error) -> Option<&Self> {
        error.get_ref()?.downcast_ref()
    }

    /// `name`, `validity`, `format`, `untrusted` or `protocol`: each has its own remedy.
    pub fn cause(&self) -> &'static str {
        use CertificateError as Invalid;
        let Error::InvalidCertificate(invalid) = &self.0 else { return "protocol" };
        match invalid {
            Invalid::NotValidForName | Invalid::NotValidForNameContext { .. } => "name",
            Invalid::Expired
            | Invalid::ExpiredContext { .. }
            | Invalid::NotValidYet
            | Invalid::NotValidYetContext { .. } => "validity",
            Invalid::BadEncoding => "format",
            _ => "untrusted",
        }
    }

    fn advice(&self) -> &'static str {
        match self.cause() {
            "name" => "the certificate must list the server's name or address as a subject alternative name",
            "validity" => "renew the server's certificate, or correct this host's clock",
            "format" => "reissue the server's certificate as X.509 version 3, with a subject alternative name",
            "protocol" => "the server must offer TLS 1.3, or TLS 1.2 with ECDHE, on this port",
            _ => {
                "copy the server's certificate or its CA to /usr/local/share/ca-certificates as a .crt file and run \
                 update-ca-certificates; on RPM distributions, use /etc/pki/ca-trust/source/anchors and update-ca-trust"
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn self_signed(from: i32, until: i32) -> rcgen::Certificate {
        let mut params = rcgen::CertificateParams::new(["store.test".to_owned()]).unwrap();
        params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        params.not_before = rcgen::date_time_ymd(from, 1, 1);
        params.not_after = rcgen::date_time_ymd(until, 1, 1);
        params.self_signed(&rcgen::KeyPair::generate().unwrap()).unwrap()
    }

    #[test]
    fn a_self_signed_certificate_must_be_installed_valid_and_issued_for_the_host() {
        let [valid, expired, future] = [self_signed(2000, 3000), self_signed(2000, 2001), self_signed(2999, 3000)];
        let store = TrustStore::new([valid.pem(), expired.pem(), future.pem()].concat().as_bytes());
        let verify = |certificate: &rcgen::Certificate, host| {
            store.verify(&[certificate.der().to_vec()], host).map_err(|error| TlsFailure(error).cause())
        };
        assert_eq!(verify(&valid, "store.test"), Ok(()));
        assert_eq!(verify(&valid, "other.test"), Err("name"));
        assert_eq!(verify(&expired, "store.test"), Err("validity"));
        assert_eq!(verify(&future, "store.test"), Err("validity"));
        assert_eq!(verify(&self_signed(2000, 3000), "store.test"), Err("untrusted"));
    }

    #[test]
    fn an_x509_v1_certificate_is_reported_as_malformed_not_untrusted() {
        // From `openssl x509 -req` without extensions.
        const PEM: &[u8] = b"-----BEGIN CERTIFICATE-----
MIIBJjCBzQIUUKLnnFSVMIJBODKA8/CtvtY5LH0wCgYIKoZIzj0EAwIwFTETMBEG
A1UEAwwKc3RvcmUudGVzdDAgFw0yNzAxMDEwNjU4NDFaGA8yMTI2MTIwODA2NTg0
MVowFTETMBEGA1UEAwwKc3RvcmUudGVzdDBZMBMGByqGSM49AgEGCCqGSM49AwEH
A0IABLn12RiVyUK5G1xEqnuKRg0cSsHmfEl9f9CG2O1dfcc/imQP6GIx9oKgAGET
5PscBmxehtzXvRj6T5xJc/xEjQMwCgYIKoZIzj0EAwIDSAAwRQIhAMwF5WPjXrmz
XiNOAkjEoRu/3d0fe3FasqJ/wVFRAUZmAiAXPiGUeK/VrpUiUnxM/SNOvIh9UMyZ
u7sQxrIJYiPI4A==
-----END CERTIFICATE-----
";
        let der = CertificateDer::from_pem_slice(PEM).unwrap().to_vec();
        let error = TrustStore::new(PEM).verify(&[der], "store.test").unwrap_err();
        assert_eq!(TlsFailure(error).cause(), "format");
    }
}
