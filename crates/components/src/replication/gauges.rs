//! What the agent exports of a host of a replicated database.

use crate::component::Gauge;

pub(super) const ALL: &[Gauge] = &[
    Gauge::new("quorate_replication_primary", "Whether this host is the open primary of a replicated database."),
    Gauge::new(
        "quorate_replication_following",
        "Whether this host follows the present primary, receiving and applying.",
    ),
    Gauge::new(
        "quorate_replication_epoch",
        "The epoch of the last primary; it grows with every change of the primary.",
    ),
    Gauge::new("quorate_replication_synchronous", "Hosts that hold every acknowledged write, as the primary keeps it."),
    Gauge::new("quorate_replication_diverged", "Whether this replica's data differs from the primary's."),
    Gauge::new("quorate_replication_lag_milliseconds", "How far this replica is behind its source, where it knows."),
];
