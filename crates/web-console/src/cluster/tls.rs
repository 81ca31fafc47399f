//! The console's certificate, which it presents to browsers and to agents. `apply` restarts the server to renew it.

use std::path::Path;
use std::sync::Arc;

use components::console::{CERTIFICATE, KEY, trusted_roots};
use ops::Failure;
use tokio_rustls::rustls::crypto::ring::default_provider;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::{RootCertStore, ServerConfig};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::unusable;

/// Returns the configuration for browsers, and a source of that for agents.
pub fn load() -> Result<(TlsAcceptor, Connector), Failure> {
    let chain = certificates(Path::new(CERTIFICATE))?;
    let key = PrivateKeyDer::from_pem_file(KEY).map_err(|error| unusable(KEY, error))?;
    let server = ServerConfig::builder_with_provider(Arc::new(default_provider()))
        .with_safe_default_protocol_versions()
        .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain.clone(), key.clone_key()))
        .map_err(|error| unusable(CERTIFICATE, error))?;
    let connector = Connector { chain, key };
    connector.current()?;
    Ok((Arc::new(server).into(), connector))
}

pub struct Connector {
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
}

impl Connector {
    /// Reads the roots each time, because a rotation of the cluster's CA need not change the console's certificate.
    pub fn current(&self) -> Result<TlsConnector, Failure> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates(&trusted_roots())?);
        let config = net::agent_tls::console_client(roots, self.chain.clone(), self.key.clone_key());
        Ok(Arc::new(config.map_err(|error| unusable(CERTIFICATE, error))?).into())
    }
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, Failure> {
    CertificateDer::pem_file_iter(path).and_then(Iterator::collect).map_err(|error| unusable(path, error))
}
