//! The time zone of a host and of its database server.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The drop-in that sets `TZ` for the server. It is also the record of the zone that the data was written in.
pub const DROP_IN: &str = "/etc/systemd/system/mariadb.service.d/quorate-time-zone.conf";
pub const TZ_SETTING_PREFIX: &str = "Environment=TZ=";
pub const ZONEINFO: &str = "/usr/share/zoneinfo";
pub const UTC: &str = "UTC";
/// Probe reading: the UTC offsets of new sessions in January and July.
pub const OFFSETS: &str = "utcOffsets";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Zone {
    /// A value for `TZ`: an IANA name, or else a POSIX rule.
    pub name: String,
    /// Seconds east of UTC in each month of this year. Aliases of a zone have equal offsets.
    pub offsets: Vec<i32>,
}

impl Default for Zone {
    fn default() -> Self {
        Self { name: UTC.to_owned(), offsets: vec![0; 12] }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZoneFacts {
    pub host: Zone,
    /// The zone in which the server runs, or would start.
    pub server: Zone,
    /// Names for which the host has a zone file.
    pub installed: BTreeSet<String>,
}

/// Whether the C library needs a file in [`ZONEINFO`] for this value of `TZ`.
pub fn needs_file(name: &str) -> bool {
    let is_rule = name.split('/').next().is_some_and(|start| start.contains(|c: char| c.is_ascii_digit()));
    !is_rule && ![UTC, "Etc/UTC"].contains(&name)
}
