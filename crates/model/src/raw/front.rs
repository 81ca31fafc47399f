//! TLS and directors of an endpoint, as they are written.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use crate::front::Scheduler;
use crate::yaml::At;

/// TLS at the gateways.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Tls {
    /// Those of the endpoint's ports that speak it; 443 unless said otherwise.
    #[schemars(inner(range(min = 1, max = 65535)))]
    pub ports: Option<At<Vec<At<i64>>>>,
    /// A PEM file on this machine with the certificate, and behind it its issuers. Default: the cluster's own authority
    /// issues one.
    pub certificate_file: Option<At<String>>,
    /// A PEM file on this machine with its key, without a passphrase.
    pub key_file: Option<At<String>>,
    /// Whether plain HTTP at the endpoint's other ports is sent here; true unless said otherwise.
    pub redirect: Option<bool>,
}

/// How directors spread connections over the gateways.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Lvs {
    /// rr, wrr (the default), lc, wlc or sh.
    #[schemars(with = "Option<Scheduler>")]
    pub scheduler: Option<At<String>>,
    /// Seconds for which a client stays with its gateway; 0 unless said otherwise.
    #[schemars(range(min = 0, max = 2_678_400))]
    pub persistence_seconds: Option<At<i64>>,
    /// By gateway, for wrr and wlc; 1 unless said otherwise.
    #[serde(default)]
    pub weights: BTreeMap<String, At<i64>>,
    /// Address of a server of yours that answers while too few gateways do. It must have the virtual IP on `lo`.
    pub sorry_server: Option<At<String>>,
    /// How many gateways must answer for the sorry server to stay out; 1 unless said otherwise. Not with weights.
    #[schemars(range(min = 1))]
    pub quorum: Option<At<i64>>,
}
