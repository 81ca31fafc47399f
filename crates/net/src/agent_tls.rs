//! TLS between the web console and an agent.
//!
//! A console authenticates with its server certificate. It must not have a client certificate, because etcd and Galera
//! accept every client certificate of the cluster.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use rustls::client::danger::HandshakeSignatureValid;
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::time_provider::TimeProvider;
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, DistinguishedName, Error, RootCertStore, ServerConfig,
    SignatureScheme,
};

/// The application protocol (ALPN) by which an agent distinguishes a console from another agent.
pub const CONSOLE_PROTOCOL: &[u8] = b"quorate-console";

/// This host's clock, or the midpoint of its certificate's validity period if the clock is outside that period.
#[derive(Debug)]
pub struct PlausibleTime(RangeInclusive<u64>);

impl PlausibleTime {
    pub fn for_chain(chain: &[CertificateDer<'_>]) -> Result<Arc<Self>, Error> {
        let leaf = chain.first().ok_or_else(|| Error::General("the certificate file is empty".to_owned()))?;
        let (_, fields) = x509_parser::parse_x509_certificate(leaf).map_err(|_| CertificateError::BadEncoding)?;
        let [from, until] = [fields.validity().not_before, fields.validity().not_after];
        Ok(Arc::new(Self(from.timestamp().unsigned_abs()..=until.timestamp().unsigned_abs())))
    }
}

impl TimeProvider for PlausibleTime {
    fn current_time(&self) -> Option<UnixTime> {
        let now = Some(UnixTime::now().as_secs()).filter(|now| self.0.contains(now));
        Some(UnixTime::since_unix_epoch(Duration::from_secs(now.unwrap_or(self.0.start().midpoint(*self.0.end())))))
    }
}

/// The console's TLS client configuration.
pub fn console_client(
    roots: RootCertStore,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<ClientConfig, Error> {
    let builder = ClientConfig::builder_with_details(crate::crypto::provider(), PlausibleTime::for_chain(&chain)?);
    let builder = builder.with_safe_default_protocol_versions()?.with_root_certificates(roots);
    let mut config = builder.with_client_auth_cert(chain, key)?;
    config.alpn_protocols = vec![CONSOLE_PROTOCOL.to_vec()];
    Ok(config)
}

/// The agent's TLS server configuration. It accepts server certificates whose common name starts with `prefix`.
pub fn server_for_consoles(
    roots: RootCertStore,
    prefix: &'static str,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<ServerConfig, Error> {
    let provider = crate::crypto::provider();
    let verifier = Arc::new(ConsoleVerifier { roots, prefix, algorithms: provider.signature_verification_algorithms });
    let builder = ServerConfig::builder_with_details(provider, PlausibleTime::for_chain(&chain)?);
    let builder = builder.with_safe_default_protocol_versions()?.with_client_cert_verifier(verifier);
    let mut config = builder.with_single_cert(chain, key)?;
    config.alpn_protocols = vec![CONSOLE_PROTOCOL.to_vec()];
    Ok(config)
}

#[derive(Debug)]
struct ConsoleVerifier {
    roots: RootCertStore,
    prefix: &'static str,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ClientCertVerifier for ConsoleVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        let parsed = ParsedCertificate::try_from(leaf)?;
        verify_server_cert_signed_by_trust_anchor(&parsed, &self.roots, intermediates, now, self.algorithms.all)?;
        let (_, fields) = x509_parser::parse_x509_certificate(leaf).map_err(|_| CertificateError::BadEncoding)?;
        let name = fields.subject().iter_common_name().next().and_then(|name| name.as_str().ok());
        if name.is_some_and(|name| name.starts_with(self.prefix)) {
            Ok(ClientCertVerified::assertion())
        } else {
            Err(CertificateError::NotValidForName.into())
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
