//! The certificates that the console presents to browsers and to agents. `apply` restarts the server to renew them.

use std::path::Path;
use std::sync::Arc;

use components::console::{CERTIFICATE, KEY, SITE_CERTIFICATE, trusted_roots};
use ops::Failure;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::{RootCertStore, ServerConfig};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::unusable_file_error;

/// Returns the TLS acceptor for browsers and the connector for agents.
pub fn load(has_site_certificate: bool) -> Result<(TlsAcceptor, AgentTlsConnector), Failure> {
    let (certificate, key) =
        if has_site_certificate { (SITE_CERTIFICATE, SITE_CERTIFICATE) } else { (CERTIFICATE, KEY) };
    let (chain, key) = (certificates(Path::new(certificate))?, private_key(key)?);
    let server = ServerConfig::builder_with_provider(net::crypto::provider())
        .with_safe_default_protocol_versions()
        .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, key))
        .map_err(|error| unusable_file_error(certificate, error))?;
    // Agents accept only a certificate of the cluster's CA.
    let connector = AgentTlsConnector { chain: certificates(Path::new(CERTIFICATE))?, key: private_key(KEY)? };
    connector.build()?;
    Ok((Arc::new(server).into(), connector))
}

pub struct AgentTlsConnector {
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
}

impl AgentTlsConnector {
    /// Builds a TLS connector. Reads the root CAs each time, because a rotation of the cluster's CA need not change the
    /// console's certificate.
    pub fn build(&self) -> Result<TlsConnector, Failure> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates(&trusted_roots())?);
        let config = net::agent_tls::console_client(roots, self.chain.clone(), self.key.clone_key());
        Ok(Arc::new(config.map_err(|error| unusable_file_error(CERTIFICATE, error))?).into())
    }
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, Failure> {
    CertificateDer::pem_file_iter(path).and_then(Iterator::collect).map_err(|error| unusable_file_error(path, error))
}

fn private_key(path: &str) -> Result<PrivateKeyDer<'static>, Failure> {
    PrivateKeyDer::from_pem_file(path).map_err(|error| unusable_file_error(path, error))
}
