//! The sources of the container runtime and the images of Kubernetes nodes.

use schemars::JsonSchema;
use serde::Deserialize;

use super::service::ServiceAccount;
use crate::yaml::At;

/// Upstream releases that Kubernetes nodes install instead of the distribution's packages.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Upstream {
    /// Version of the dedicated Kubernetes etcd: a release of 3.5 or 3.6.
    ///
    /// Default: the packaged version
    /// Example: `3.5.30`
    pub etcd: Option<At<String>>,
    /// Version of containerd, 1.7 or later. Requires `runc` and `cniPlugins`.
    ///
    /// Default: the packaged version
    /// Example: `2.1.9`
    pub containerd: Option<At<String>>,
    /// Version of runc, 1.1 or later.
    ///
    /// Default: the packaged version
    /// Example: `1.4.1`
    pub runc: Option<At<String>>,
    /// Version of the standard CNI plugins, 1.0 or later.
    ///
    /// Default: the packaged version
    /// Example: `1.9.1`
    pub cni_plugins: Option<At<String>>,
    /// HTTPS URL or host directory with the release files at their GitHub paths, such as
    /// `opencontainers/runc/releases/download/v1.4.1/runc.amd64`, and with their checksum files.
    ///
    /// Default: the bootstrap pair, otherwise GitHub
    /// Example: `https://mirror.example.com/github`
    pub from: Option<At<String>>,
}

/// A container registry that needs an account, a private CA or plain HTTP.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ImageRegistry {
    /// Host and optional port, as in image references.
    ///
    /// Example: `harbor.example.com`
    pub address: At<String>,
    /// Account with which nodes pull images. Pods in every namespace can use the images that it can read.
    ///
    /// Default: anonymous
    pub account: Option<At<ServiceAccount>>,
    /// PEM file on your machine with the CA of the registry's certificate.
    ///
    /// Default: the host's CAs
    /// Example: `~/harbor-ca.crt`
    pub ca_file: Option<At<String>>,
    /// Connects without TLS. Images and the password can then be read and changed on the network.
    ///
    /// Default: `false`
    #[serde(default)]
    pub plain_http: bool,
}
