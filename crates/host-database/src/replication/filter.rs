//! Replication filters that somebody has set by hand. With one a replica acknowledges writes and leaves them out, so it applies
//! nothing while it has one, and needs a new copy afterwards.

use std::collections::BTreeMap;
use std::path::Path;

use host_system::{Error, store};

/// In the data directory, and so replaced with the data.
const MARK: &str = "quorate-filtered";

/// A variable with the effect of a filter. MariaDB does not show it in the replica's status, so readers add it.
pub(super) const SKIP_ERRORS: &str = "slave_skip_errors";

/// The first filter in a replica's status, such as `replicate_do_db=shop`.
pub(super) fn of(status: &BTreeMap<String, String>) -> Option<String> {
    let mut set = status.iter().filter(|(name, value)| match name.as_str() {
        SKIP_ERRORS => !value.is_empty() && *value != "OFF",
        name => name.starts_with("replicate_") && !value.is_empty(),
    });
    set.next().map(|(name, value)| format!("{name}={value}"))
}

/// Notes that these data may lack writes.
pub(super) fn mark(data: &Path, filter: &str) -> Result<(), Error> {
    if marked(data) { Ok(()) } else { store::replace(&data.join(MARK), filter.as_bytes(), 0o644) }
}

pub(super) fn marked(data: &Path) -> bool {
    data.join(MARK).exists()
}
