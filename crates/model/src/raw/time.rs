//! The clocks, as they are written.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer};

use crate::yaml::At;

/// chrony on every host. The control hosts are the site's source of time.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Time {
    /// NTP servers outside the cluster that the control hosts follow, by name or address. Without any, or while none
    /// answers, they keep the time among themselves.
    #[serde(default)]
    pub servers: Vec<At<String>>,
}

impl Time {
    /// Also without a value, as when its servers are commented out.
    pub fn there<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Self>, D::Error> {
        Ok(Some(Option::deserialize(deserializer)?.unwrap_or_default()))
    }
}
