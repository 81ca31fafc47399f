//! Container registries that Kubernetes nodes reach with an account, a private CA or plain HTTP.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::service::ServiceAccount;
use crate::types::Cluster;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImageRegistry {
    /// A host with an optional port, as in image references.
    pub address: String,
    pub account: Option<ServiceAccount>,
    /// A path on the operator's machine.
    pub ca_file: Option<PathBuf>,
    pub plain_http: bool,
}

impl ImageRegistry {
    /// The name prefix of registry secrets.
    pub const SECRET_PREFIX: &str = "image-registry/";

    pub fn password_secret(&self) -> String {
        format!("{}{}/password", Self::SECRET_PREFIX, self.address)
    }

    /// The name of the secret that stores the CA, so that operators without the file can run `apply`.
    pub fn ca_secret(&self) -> String {
        format!("{}{}/ca", Self::SECRET_PREFIX, self.address)
    }

    /// The names of this registry's secrets.
    pub fn secret_names(&self) -> impl Iterator<Item = String> + use<> {
        let password = self.account.as_ref().map(|_| self.password_secret());
        password.into_iter().chain(self.ca_file.as_ref().map(|_| self.ca_secret()))
    }

    /// Whether containerd needs settings other than its default, HTTPS with the host's CAs.
    pub fn has_custom_transport(&self) -> bool {
        self.plain_http || self.ca_file.is_some()
    }

    pub fn url(&self) -> String {
        let host = if self.address == "docker.io" { "registry-1.docker.io" } else { &self.address };
        format!("{}://{host}", if self.plain_http { "http" } else { "https" })
    }
}

impl Cluster {
    pub fn image_registries(&self) -> &[ImageRegistry] {
        self.kubernetes.as_ref().map_or(&[], |kubernetes| &kubernetes.registries)
    }

    pub fn image_registry(&self, address: &str) -> Option<&ImageRegistry> {
        self.image_registries().iter().find(|registry| registry.address.eq_ignore_ascii_case(address))
    }
}
