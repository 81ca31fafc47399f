//! The `tls` and `lvs` keys of an endpoint.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use crate::load_balancing::Scheduler;
use crate::yaml::At;

/// TLS at the gateways.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Tls {
    /// Endpoint ports that use TLS.
    ///
    /// Default: `[443]`
    /// Example: `[8443]`
    /// See: docs/deploy/services.md#enable-https-tls
    #[schemars(inner(range(min = 1, max = 65535)))]
    pub ports: Option<At<Vec<At<i64>>>>,
    /// Local PEM file with the certificate, followed by its chain.
    ///
    /// Default: issued by the cluster CA
    /// Example: `~/tls/site.pem`
    pub certificate_file: Option<At<String>>,
    /// Local PEM file with the unencrypted private key.
    ///
    /// Default: required with `certificateFile`
    /// Example: `~/tls/site.key`
    pub key_file: Option<At<String>>,
    /// Redirects HTTP on the endpoint's other ports to the first TLS port.
    ///
    /// Default: `true`
    /// Example: `false`
    pub redirect: Option<bool>,
}

/// Load balancing settings of the LVS directors.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Lvs {
    /// `rr` (round robin), `lc` (least connections), `wrr` and `wlc` (weighted variants), `sh` (source hash).
    ///
    /// Default: `wrr`
    /// Example: `lc`
    #[schemars(with = "Option<Scheduler>")]
    pub scheduler: Option<At<String>>,
    /// Session persistence timeout, 0 to 2678400.
    ///
    /// Default: `0`
    /// Example: `3600`
    #[schemars(range(min = 0, max = 2_678_400))]
    pub persistence_seconds: Option<At<i64>>,
    /// Weight of each gateway for `wrr` and `wlc`, 1 to 65535.
    ///
    /// Default: 1 each
    /// Example: `{ node1: 2 }`
    #[serde(default)]
    pub weights: BTreeMap<String, At<i64>>,
    /// Address of your fallback server, used when too few gateways respond. It must have the virtual IP on `lo`.
    ///
    /// Default: none
    /// Example: `10.88.0.30`
    pub sorry_server: Option<At<String>>,
    /// Minimum number of healthy gateways, below which `sorryServer` is used; not with `weights`.
    ///
    /// Default: `1`
    /// Example: `2`
    #[schemars(range(min = 1))]
    pub quorum: Option<At<i64>>,
}
