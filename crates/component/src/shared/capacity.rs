//! Probes and alerts for an engine's remaining capacity: disk space and client connections.

use wire::disk::{LOW_INODES, LOW_SPACE_BYTES, LOW_SPACE_PERCENT, MIN_FREE_BYTES, MIN_FREE_INODES};
use wire::{Probe, ProbeKind};

use crate::{AlertRule, Messages};

pub const MESSAGES: Messages =
    Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") };

/// A probe of the free space in a component's data directory.
pub fn disk_probe(component: &str, directory: &str) -> Probe {
    let kind = ProbeKind::Disk { directory: directory.into() };
    Probe { component: component.to_owned(), name: "disk".to_owned(), kind }
}

/// A probe of the number of database connections in use.
pub fn connections_probe(component: &str) -> Probe {
    Probe { component: component.to_owned(), name: "connections".to_owned(), kind: ProbeKind::Connections }
}

/// Alerts for a nearly full and a full disk.
pub fn disk_alerts(component: &str) -> Vec<AlertRule> {
    let [free, size, free_inodes, inodes] = ["free_bytes", "size_bytes", "free_inodes", "inodes"]
        .map(|metric| format!("quorate_disk_{metric}{{component=\"{component}\"}}"));
    let nearly_full = format!(
        "({free} < {LOW_SPACE_BYTES} and {free} * 100 < {size} * {LOW_SPACE_PERCENT}) or \
         ({free_inodes} < {LOW_INODES} and {free_inodes} * 100 < {inodes} * {LOW_SPACE_PERCENT})"
    );
    let full = format!("{free} < {MIN_FREE_BYTES} or {free_inodes} < {MIN_FREE_INODES}");
    vec![AlertRule::warning("disk-filling", 300, nearly_full), AlertRule::critical("disk-full", 5, full)]
}

/// Alerts for nearly exhausted and exhausted connections.
pub fn connection_alerts() -> Vec<AlertRule> {
    let (used, limit) = ("quorate_database_connections", "quorate_database_connections_limit");
    vec![
        AlertRule::warning("connections-nearly", 60, format!("{used} * 100 >= {limit} * 90")),
        AlertRule::critical("connections-used-up", 5, format!("{used} >= {limit}")),
    ]
}
