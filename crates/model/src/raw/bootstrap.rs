//! The `bootstrap` section of the cluster file.

use schemars::JsonSchema;
use serde::Deserialize;

use super::SecretSource;
use crate::yaml::At;

/// One or two bootstrap hosts that serve the content of bundles at the `bootstrap` endpoint.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Bootstrap {
    /// Public key that bundles must be signed with. `bundle create` replaces the word `pending` with its key.
    ///
    /// Example: the line that `bundle create` prints
    pub signer: At<String>,
    /// Adds the pair as a package repository on every host with APT.
    ///
    /// Default: `true`
    /// Example: `false`
    pub packages: Option<bool>,
    /// The account `upload` may push images.
    ///
    /// Default: `false`
    /// Example: `true`
    /// See: docs/get-started/bootstrap.md#push-your-own-images-to-the-registry
    pub uploads: Option<bool>,
    /// Registries for which containerd and Podman try the pair first.
    ///
    /// Default: none
    /// Example: `[registry.example.com]`
    #[serde(default)]
    pub mirrors: Vec<At<String>>,
    /// Lets Quorate update the endpoint's DNS record.
    ///
    /// Default: manual updates
    /// Example: `{}`
    /// See: docs/get-started/bootstrap.md#switch-over-and-fail-back
    pub dns: Option<At<BootstrapDns>>,
}

/// DNS updates for the bootstrap endpoint.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct BootstrapDns {
    /// TTL of the record, 1 to 300.
    ///
    /// Default: `5`
    /// Example: `30`
    #[schemars(range(min = 1, max = 300))]
    pub ttl_seconds: Option<At<i64>>,
    /// Server for dynamic DNS updates: `address`, TSIG `key` name and `secretFrom`.
    ///
    /// Default: BIND on the pair
    /// Example: `{ address: 192.0.2.53, key: bootstrap, secretFrom: { env: DNS_KEY } }`
    pub server: Option<DnsServer>,
}

/// A DNS server that accepts dynamic updates.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct DnsServer {
    /// IP address of a DNS server that accepts RFC 2136 updates.
    pub address: At<String>,
    /// Name of the TSIG key (hmac-sha256) that may update the record.
    pub key: At<String>,
    /// Source of the Base64-encoded TSIG secret.
    pub secret_from: At<SecretSource>,
}
