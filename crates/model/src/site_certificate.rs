//! Certificates that the operator supplies, for endpoints and for the console.

use std::path::{Path, PathBuf};

use crate::types::{Cluster, Endpoint};

/// A certificate and its key on the operator's machine.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SiteCertificate<'c> {
    /// `None` for the console's certificate.
    pub endpoint: Option<&'c Endpoint>,
    pub certificate: &'c Path,
    pub key: &'c Path,
}

impl<'c> SiteCertificate<'c> {
    /// The name prefix of certificate secrets.
    pub const SECRET_PREFIX: &'static str = "tls/";

    fn new(endpoint: Option<&'c Endpoint>, (certificate, key): &'c (PathBuf, PathBuf)) -> Self {
        Self { endpoint, certificate, key }
    }

    /// The names of the certificate and of the key among the cluster's secrets.
    pub fn secret_names(&self) -> [String; 2] {
        // `spec.console` cannot collide with an endpoint named `console`, because endpoint names have no dots.
        let owner = self.endpoint.map_or("spec.console", |endpoint| endpoint.name.as_str());
        ["certificate", "key"].map(|part| format!("{}{owner}/{part}", Self::SECRET_PREFIX))
    }

    /// The YAML key that configures this certificate.
    pub fn cluster_file_key(&self) -> String {
        self.endpoint.map_or_else(|| "console.tls".to_owned(), |endpoint| format!("endpoints[{}].tls", endpoint.name))
    }
}

impl Endpoint {
    pub fn site_certificate(&self) -> Option<SiteCertificate<'_>> {
        Some(SiteCertificate::new(Some(self), self.tls.as_ref()?.files.as_ref()?))
    }
}

impl Cluster {
    pub fn console_certificate(&self) -> Option<SiteCertificate<'_>> {
        Some(SiteCertificate::new(None, self.console.as_ref()?.tls.as_ref()?))
    }

    pub fn site_certificates(&self) -> impl Iterator<Item = SiteCertificate<'_>> {
        self.endpoints.iter().filter_map(Endpoint::site_certificate).chain(self.console_certificate())
    }
}
