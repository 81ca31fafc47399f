//! The `console` section of the cluster file.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer};

use crate::yaml::At;

/// The read-only web console, which every control host serves over HTTPS.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Console {
    /// TCP port, from 1024 to 65535.
    ///
    /// Default: `9350`
    /// Example: `9443`
    pub port: Option<At<i64>>,
    /// The endpoint whose virtual IP the console shares. All its candidates must be control hosts.
    ///
    /// Default: a suitable endpoint, if there is one
    /// Example: `platform`
    pub endpoint: Option<At<String>>,
    /// Your own certificate for browsers.
    ///
    /// Default: none
    /// Example: `{ certificateFile: console.pem, keyFile: console.key }`
    /// See: docs/get-started/console.md#use-your-own-certificate
    pub tls: Option<ConsoleTls>,
}

/// The certificate that the console presents to browsers.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ConsoleTls {
    /// Local PEM file with the certificate, followed by its chain.
    ///
    /// Default: issued by the cluster CA
    /// Example: `~/tls/console.pem`
    pub certificate_file: Option<At<String>>,
    /// Local PEM file with the unencrypted private key.
    ///
    /// Default: required with `certificateFile`
    /// Example: `~/tls/console.key`
    pub key_file: Option<At<String>>,
}

impl Console {
    /// Treats a key without a value as present, for example if its settings are commented out.
    pub fn deserialize_present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Self>, D::Error> {
        Ok(Some(Option::deserialize(deserializer)?.unwrap_or_default()))
    }
}
