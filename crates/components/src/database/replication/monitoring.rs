//! Cross-member checks and alert rules, which detect a failing replicated database while every member still answers.

use model::{Host, HostName};
use wire::{Note, reading};

use crate::component::{AlertRule, Reports};
use crate::shared::{capacity, ids};

/// The name of the probe that reports a member's state.
pub(super) const MEMBER_PROBE: &str = "member";

/// Reports hosts that claim the primary role at the same time. A former primary must block its client port before it
/// learns of its successor, so this is a fault.
pub(super) fn cross_member_faults(members: &[&Host], reports: &Reports) -> Vec<(HostName, Note)> {
    let primary = |host: &HostName| {
        let report = reports.get(host)?.iter().find(|r| r.component == ids::REPLICATION && r.name == MEMBER_PROBE)?;
        (report.text(reading::ROLE) == Some("primary")).then(|| host.clone())
    };
    let primaries: Vec<HostName> = members.iter().filter_map(|h| primary(&h.name)).collect();
    if primaries.len() < 2 {
        return vec![];
    }
    let names = primaries.iter().map(HostName::as_str).collect::<Vec<_>>().join(", ");
    primaries.iter().map(|h| (h.clone(), Note::new("replication-several-primaries").with("hosts", &names))).collect()
}

/// The replication alerts. Basis of the thresholds: a failover takes under ten seconds with a lease of five, and a
/// replica that catches up after a restart needs longer than one that is in sync.
pub(super) fn alert_rules(members: usize) -> Vec<AlertRule> {
    let own = vec![
        AlertRule::outage("no-primary", 15, "(sum(quorate_replication_primary) or vector(0)) < 1"),
        AlertRule::warning("several-primaries", 5, "sum(quorate_replication_primary) > 1"),
        AlertRule::warning("not-synchronous", 30, "(max(quorate_replication_synchronous) or vector(0)) < 1"),
        AlertRule::warning(
            "not-following",
            60,
            "quorate_replication_following == 0 and quorate_replication_primary == 0",
        ),
        AlertRule::warning("diverged", 5, "quorate_replication_diverged == 1"),
        AlertRule::outage("writes-blocked", 10, "quorate_replication_writes_blocked == 1"),
        AlertRule::warning("lag", 60, "quorate_replication_lag_milliseconds > 10000"),
        // A missing metric fires no other alert.
        AlertRule::warning("unwatched", 30, format!("(count(quorate_replication_primary) or vector(0)) < {members}")),
    ];
    [own, capacity::disk_alerts(ids::REPLICATION), capacity::connection_alerts()].concat()
}
