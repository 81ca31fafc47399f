//! Mutual TLS between agents. Each side presents a certificate of the cluster that contains its own address.

use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;

use net::agent_tls::PlausibleTime;
use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::{ClientConfig, ClientConnection, RootCertStore, ServerConfig, ServerConnection};

use crate::Error;

/// The paths of the agent's certificate, key and trusted roots.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFiles {
    pub ca: PathBuf,
    pub certificate: PathBuf,
    pub key: PathBuf,
}

impl TlsFiles {
    /// The server side of a database copy. The files are read on every call, because certificates are renewed.
    pub fn server_connection(&self) -> Result<ServerConnection, Error> {
        let provider = net::crypto::provider();
        let verifier = WebPkiClientVerifier::builder_with_provider(
            Arc::new(self.roots().map_err(certificate_error)?),
            Arc::clone(&provider),
        )
        .build()
        .map_err(certificate_error)?;
        let (chain, key) = self.certificate_and_key()?;
        let config = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .and_then(|c| c.with_client_cert_verifier(verifier).with_single_cert(chain, key))
            .map_err(certificate_error)?;
        ServerConnection::new(Arc::new(config)).map_err(certificate_error)
    }

    /// The client side of a database copy from the agent at `from`.
    pub fn client_connection(&self, from: IpAddr) -> Result<ClientConnection, Error> {
        let (chain, key) = self.certificate_and_key()?;
        let config = ClientConfig::builder_with_provider(net::crypto::provider())
            .with_safe_default_protocol_versions()
            .and_then(|c| c.with_root_certificates(self.roots()?).with_client_auth_cert(chain, key))
            .map_err(certificate_error)?;
        ClientConnection::new(Arc::new(config), ServerName::from(from)).map_err(certificate_error)
    }

    /// The server side of connections that must also work on a host whose clock is wrong.
    pub fn skew_tolerant_server(&self) -> Result<ServerConfig, Error> {
        let (provider, (chain, key)) = (net::crypto::provider(), self.certificate_and_key()?);
        let roots = Arc::new(self.roots().map_err(certificate_error)?);
        let verifier = WebPkiClientVerifier::builder_with_provider(roots, Arc::clone(&provider)).build();
        let builder =
            ServerConfig::builder_with_details(provider, PlausibleTime::for_chain(&chain).map_err(certificate_error)?);
        let builder = builder.with_safe_default_protocol_versions().map_err(certificate_error)?;
        builder
            .with_client_cert_verifier(verifier.map_err(certificate_error)?)
            .with_single_cert(chain, key)
            .map_err(certificate_error)
    }

    /// The server side of a console's connection. `ca` must be [`components::console::trusted_roots`].
    pub fn server_for_consoles(&self) -> Result<ServerConfig, Error> {
        let (roots, (chain, key)) = (self.roots().map_err(certificate_error)?, self.certificate_and_key()?);
        net::agent_tls::server_for_consoles(roots, components::console::COMMON_NAME_PREFIX, chain, key)
            .map_err(certificate_error)
    }

    /// The client side of [`Self::skew_tolerant_server`].
    pub fn skew_tolerant_client(&self) -> Result<ClientConfig, Error> {
        let (chain, key) = self.certificate_and_key()?;
        ClientConfig::builder_with_details(
            net::crypto::provider(),
            PlausibleTime::for_chain(&chain).map_err(certificate_error)?,
        )
        .with_safe_default_protocol_versions()
        .and_then(|c| c.with_root_certificates(self.roots()?).with_client_auth_cert(chain, key))
        .map_err(certificate_error)
    }

    pub(crate) fn roots(&self) -> Result<RootCertStore, rustls::Error> {
        let mut roots = RootCertStore::empty();
        let general = |e| rustls::Error::General(format!("{}: {e}", self.ca.display()));
        for root in CertificateDer::pem_file_iter(&self.ca).map_err(general)? {
            roots.add(root.map_err(general)?)?;
        }
        Ok(roots)
    }

    pub(crate) fn certificate_and_key(&self) -> Result<(Vec<CertificateDer<'static>>, PrivateKeyDer<'static>), Error> {
        let chain =
            CertificateDer::pem_file_iter(&self.certificate).and_then(Iterator::collect).map_err(certificate_error)?;
        Ok((chain, PrivateKeyDer::from_pem_file(&self.key).map_err(certificate_error)?))
    }
}

/// Whether the peer's certificate is valid for this address.
pub fn is_peer_valid_for(connection: &ServerConnection, address: IpAddr) -> bool {
    let certificate = connection.peer_certificates().and_then(|chain| chain.first());
    let parsed = certificate.and_then(|c| ParsedCertificate::try_from(c).ok());
    parsed.is_some_and(|p| verify_server_name(&p, &ServerName::from(address)).is_ok())
}

fn certificate_error(error: impl std::fmt::Display) -> Error {
    Error::Other(format!("the agent's certificates: {error}"))
}
