//! The read-only web console on the control hosts.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Console {
    pub port: u16,
    /// The endpoint at whose virtual IP the console is also served. Only control hosts can hold that address.
    pub endpoint: Option<String>,
    /// Certificate and key on the operator's machine. With `None`, browsers get a certificate of the cluster's CA.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<(PathBuf, PathBuf)>,
}

impl Console {
    pub const DEFAULT_PORT: u16 = 9350;
    /// The name of the console's generated password among the cluster's secrets.
    pub const PASSWORD_SECRET: &str = "console/password";
}
