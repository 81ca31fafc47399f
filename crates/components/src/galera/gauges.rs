//! What the agent exports of a member of Galera, and of the election of the writer.

use crate::component::Gauge;

pub(super) const ALL: &[Gauge] = &[
    Gauge::new("quorate_galera_cluster_size", "Members in this member's view of the group."),
    Gauge::new("quorate_galera_arbitrators", "Votes without data in this member's view of the group."),
    Gauge::new("quorate_galera_primary", "Whether this member is in the primary component."),
    Gauge::new(
        "quorate_galera_inconsistent",
        "Whether this member lost an inconsistency vote in the last five minutes.",
    ),
    Gauge::new("quorate_galera_ready", "Whether this member takes statements."),
    Gauge::new("quorate_galera_local_state", "What this member does with the group's data; 4 is synced."),
    Gauge::new("quorate_galera_conf_id", "Number of this member's view of the group, the same on all members."),
    Gauge::new("quorate_galera_receive_queue", "Write sets that wait to be applied here."),
    Gauge::counter(
        "quorate_galera_flow_control_paused_nanoseconds_total",
        "Time for which a member that fell behind held up all writes.",
    ),
    Gauge::new("quorate_canary_age_milliseconds", "Time since this member last got something new from the writer."),
    Gauge::new("quorate_writer_epoch", "How often the writer has been claimed since the cluster was made."),
    Gauge::new("quorate_writer_here", "Whether the members' agreement names this host."),
    Gauge::counter("quorate_writer_changes_total", "Changes of the writer that this agent has seen."),
];
