//! The bootstrap pair, as it is written.

use schemars::JsonSchema;
use serde::Deserialize;

use super::SecretSource;
use crate::yaml::At;

/// The one or two hosts with the role bootstrap serve what bundles bring, at the endpoint `bootstrap`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Bootstrap {
    /// Take only bundles that this key has signed; `quorate bundle create` prints it.
    pub signer: At<String>,
    /// Whether the pair is a package source of every host that has apt; true unless said otherwise.
    pub packages: Option<bool>,
    /// Whether the account `upload` may push images to the pair; false unless said otherwise.
    pub uploads: Option<bool>,
    /// Registries whose images containerd and podman look for at the pair first.
    #[serde(default)]
    pub mirrors: Vec<At<String>>,
    /// Quorate points the endpoint's DNS name at the host that serves; `dns: {}` runs BIND on the pair. Default: you do.
    pub dns: Option<At<BootstrapDns>>,
}

/// How the name is pointed.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct BootstrapDns {
    /// Seconds for which resolvers may remember the address; 5 unless said otherwise.
    #[schemars(range(min = 1, max = 300))]
    pub ttl_seconds: Option<At<i64>>,
    /// A DNS server that exists and takes updates (RFC 2136), instead of BIND on the pair.
    pub server: Option<DnsServer>,
}

/// A DNS server that takes updates.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct DnsServer {
    /// Its IP address.
    pub address: At<String>,
    /// Name of the TSIG key (hmac-sha256) that may change the endpoint's name.
    pub key: At<String>,
    /// Where the key's secret comes from, in Base64.
    pub secret_from: At<SecretSource>,
}
