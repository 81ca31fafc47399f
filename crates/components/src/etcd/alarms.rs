//! etcd's NOSPACE and CORRUPT alarms as metrics and alerts. During either, every member runs but fails its probe, so the
//! member count alone would suggest lost hosts.

use wire::Note;

use crate::component::{AlertRule, Metric, Reports};

pub const FULL: Metric =
    Metric { name: "quorate_etcd_full", help: "etcd rejects writes because of its NOSPACE alarm.", reading: "full" };
pub const CORRUPT: Metric = Metric {
    name: "quorate_etcd_corrupt",
    help: "etcd rejects writes because of its CORRUPT alarm.",
    reading: "corrupt",
};

pub(super) fn alert_rules() -> [AlertRule; 2] {
    // An alarm applies to the whole cluster, so it is one alert.
    [("full", FULL), ("corrupt", CORRUPT)]
        .map(|(name, metric)| AlertRule::critical(name, 5, format!("max({}) == 1", metric.name)))
}

/// The note of the first member that reports an alarm.
pub(super) fn active_alarm(component: &str, reports: &Reports) -> Option<Note> {
    let mut members = reports.values().flatten().filter(|report| report.component == component);
    members.find(|report| [FULL, CORRUPT].iter().any(|alarm| report.readings.contains_key(alarm.reading)))?.note.clone()
}
