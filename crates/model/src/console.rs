//! The read-only web console on the control hosts.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Console {
    pub port: u16,
    /// The endpoint at whose virtual IP the console is also served. All its candidates are control hosts.
    pub endpoint: Option<String>,
}

impl Console {
    pub const DEFAULT_PORT: u16 = 9350;
    /// The name of its generated password among the cluster's secrets.
    pub const PASSWORD: &str = "console/password";
}
