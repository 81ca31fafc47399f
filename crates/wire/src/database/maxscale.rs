//! How the agent and the probes reach the local MaxScale.

use std::net::SocketAddr;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MaxscaleSettings {
    /// The address of its REST API.
    pub admin: SocketAddr,
    pub password_file: PathBuf,
    pub members: Vec<MaxscaleMember>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MaxscaleMember {
    /// The member's name in MaxScale.
    pub server: String,
    pub agent: SocketAddr,
    /// Its priority while it is not the writer.
    pub priority: u64,
}
