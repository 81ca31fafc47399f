//! The agent's metrics for a Galera member and for the writer election.

use crate::component::Gauge;

pub(super) const ALL: &[Gauge] = &[
    Gauge::new("quorate_galera_cluster_size", "Galera cluster size as seen by this member."),
    Gauge::new("quorate_galera_arbitrators", "Arbitrators in the Galera cluster as seen by this member."),
    Gauge::new("quorate_galera_primary", "Whether this member is in the primary component."),
    Gauge::new(
        "quorate_galera_inconsistent",
        "Whether this member lost an inconsistency vote in the last five minutes.",
    ),
    Gauge::new("quorate_galera_diverged", "Whether this member's rows differ, or may differ, from other members'."),
    Gauge::new("quorate_galera_avoided", "Whether other members are preferred because this member's rows may differ."),
    Gauge::new(
        "quorate_galera_unsafe",
        "Whether this member is read-only, has unreplicated tables or a failed binary log.",
    ),
    Gauge::new("quorate_galera_ready", "Whether this member accepts queries."),
    Gauge::new("quorate_galera_local_state", "Galera state of this member (wsrep_local_state); 4 is Synced."),
    Gauge::new("quorate_galera_conf_id", "Galera cluster configuration ID, the same on all members."),
    Gauge::new("quorate_galera_receive_queue", "Write sets in this member's receive queue."),
    Gauge::counter(
        "quorate_galera_flow_control_paused_nanoseconds_total",
        "Time for which flow control has paused writes.",
    ),
    Gauge::new("quorate_canary_age_milliseconds", "Time since this member last received a heartbeat from the writer."),
    Gauge::new("quorate_writer_epoch", "Writer elections since the cluster was created."),
    Gauge::new("quorate_writer_here", "Whether this host is the elected writer."),
    Gauge::counter("quorate_writer_changes_total", "Changes of the writer that this agent has seen."),
];
