//! The agent's metrics for a member of a replicated database.

use crate::component::Gauge;

pub(super) const ALL: &[Gauge] = &[
    Gauge::new("quorate_replication_primary", "Whether this host is the writable primary of a replicated database."),
    Gauge::new(
        "quorate_replication_following",
        "Whether this host is receiving and applying changes from the current primary.",
    ),
    Gauge::new(
        "quorate_replication_epoch",
        "Epoch of the latest primary; increases with every failover or switchover.",
    ),
    Gauge::new(
        "quorate_replication_synchronous",
        "Hosts that hold every acknowledged write, according to the primary.",
    ),
    Gauge::new("quorate_replication_diverged", "Whether this replica's data differs from the primary's."),
    Gauge::new(
        "quorate_replication_writes_blocked",
        "Whether a lock, a large transaction or an error blocks this primary's writes.",
    ),
    Gauge::new("quorate_replication_lag_milliseconds", "Replication lag of this replica, if known."),
];
