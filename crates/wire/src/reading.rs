//! Typed access to readings (the named values in a probe result), and the keys of those that other crates evaluate.
//!
//! Readings are sent as text, because agents of different releases exchange them.

use std::str::FromStr;

use crate::ProbeReport;

/// Whether the host holds the virtual IP [`ADDRESS`].
pub const HOLDS: &str = "holds";
pub const ADDRESS: &str = "address";
/// On the holder of a virtual IP: the space-separated probes whose ports no other host can reach.
pub const BLOCKED_PROBES: &str = "shut";
/// A certificate's remaining lifetime, last day and file.
pub const SECONDS_LEFT: &str = "secondsLeft";
pub const EXPIRY_DATE: &str = "until";
pub const PATH: &str = "path";
/// Whether the connection to an external database uses TLS.
pub const ENCRYPTED: &str = "encrypted";
/// Together, these two identify a Galera member's view of its cluster.
pub const GALERA_UUID: &str = "uuid";
pub const GALERA_VIEW: &str = "confId";
/// The client addresses of the members in that view, separated by commas.
pub const GALERA_ADDRESSES: &str = "incoming";
/// The heartbeat counter in the writer's row.
pub const WRITER_HEARTBEAT: &str = "writerBeat";
/// The role of a replicated database's server, such as `primary`.
pub const ROLE: &str = "role";
pub const ETCD_LEADER: &str = "leader";
pub const ETCD_MEMBERS: &str = "members";
/// The number of files that a brick has yet to heal.
pub const UNHEALED: &str = "unhealed";

/// Encodes a boolean reading for [`ProbeReport::flag`].
pub fn yes_or_no(flag: bool) -> &'static str {
    if flag { "yes" } else { "no" }
}

impl ProbeReport {
    pub fn text(&self, name: &str) -> Option<&str> {
        self.readings.get(name).map(String::as_str)
    }

    /// `None` also if the reading is not a number of this type.
    pub fn number<T: FromStr>(&self, name: &str) -> Option<T> {
        self.text(name)?.parse().ok()
    }

    pub fn flag(&self, name: &str) -> Option<bool> {
        let text = self.text(name)?;
        [true, false].into_iter().find(|flag| yes_or_no(*flag) == text)
    }

    /// The items of a space-separated list.
    pub fn list<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        self.text(name).into_iter().flat_map(|items| items.split(' '))
    }

    /// Whether the probe of a virtual IP found the address on its host.
    pub fn holds_vip(&self) -> bool {
        self.flag(HOLDS) == Some(true)
    }
}
