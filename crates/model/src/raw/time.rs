//! The `time` section of the cluster file.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer};

use crate::yaml::At;

/// chrony on every host. The control hosts are the site's source of time.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Time {
    /// Upstream NTP servers of the control hosts. If none responds, the control hosts synchronise with each other.
    ///
    /// Default: none
    /// Example: `[ntp.example.com]`
    #[serde(default)]
    pub servers: Vec<At<String>>,
}

impl Time {
    /// Treats a key without a value as present, for example if its servers are commented out.
    pub fn deserialize_present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Self>, D::Error> {
        Ok(Some(Option::deserialize(deserializer)?.unwrap_or_default()))
    }
}
