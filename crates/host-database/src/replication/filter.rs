//! Detects manually set replication filters. A replica with a filter acknowledges writes that it then skips. It
//! therefore must not apply anything while the filter is set, and needs a clone afterwards.

use std::collections::BTreeMap;
use std::path::Path;

use host_system::{Error, store};

/// In the data directory, and so replaced with the data.
const MARKER: &str = "quorate-filtered";

/// Variables with the effect of a filter, and their harmless values. MariaDB does not show them in the replica's
/// status, so callers add them to it.
pub(super) const VARIABLES: [(&str, &str); 2] =
    [("slave_skip_errors", "OFF"), ("replicate_events_marked_for_skip", "REPLICATE")];

/// The first filter in a replica's status, such as `replicate_do_db=shop`.
pub(super) fn find(status: &BTreeMap<String, String>) -> Option<String> {
    let mut filters =
        status.iter().filter(|(name, value)| match VARIABLES.iter().find(|(variable, _)| variable == name) {
            _ if value.is_empty() => false,
            Some((_, harmless)) => value != harmless,
            None => name.starts_with("replicate_"),
        });
    filters.next().map(|(name, value)| format!("{name}={value}"))
}

/// Records that this data may lack writes.
pub(super) fn mark(data: &Path, filter: &str) -> Result<(), Error> {
    if is_marked(data) { Ok(()) } else { store::replace(&data.join(MARKER), filter.as_bytes(), 0o644) }
}

pub(super) fn is_marked(data: &Path) -> bool {
    data.join(MARKER).exists()
}
