//! Hosts whose name or address changes.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

/// The new and the former identity of one machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HostMove {
    pub name: String,
    pub address: IpAddr,
    pub former_name: String,
    pub former_address: IpAddr,
}

impl HostMove {
    pub fn is_renamed(&self) -> bool {
        self.name != self.former_name
    }

    pub fn is_readdressed(&self) -> bool {
        self.address != self.former_address
    }
}

/// The hosts' new names, for a message.
pub fn names<'a>(moves: impl IntoIterator<Item = &'a HostMove>) -> String {
    moves.into_iter().map(|host| host.name.as_str()).collect::<Vec<_>>().join(", ")
}
