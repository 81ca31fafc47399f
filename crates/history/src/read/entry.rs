//! Timeline entries and their filter.

use std::collections::BTreeSet;

use model::Cluster;
use serde::Serialize;
use wire::Note;

/// Entries of the same millisecond are listed in this order, in which causes come before their effects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Kind {
    ActionStarted,
    Exec,
    Fault,
    NotRecorded,
    HostBooted,
    HostUnreachable,
    MemberFailed,
    AgentUnresponsive,
    RoleReleased,
    OutageStarted,
    WritesStopped,
    WritesBlocked,
    HostReachable,
    HostRemoved,
    Repair,
    HealingStarted,
    HealingEnded,
    MemberRecovered,
    Failover,
    RoleAcquired,
    OutageEnded,
    Alert,
    Backup,
    ActionEnded,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Entry {
    pub at_ms: i64,
    pub kind: Kind,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// A component, a capability or `service/NAME`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub component: Option<String>,
    /// The duration of the condition that this entry ends; for a failover, that of the database outage.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub incident: Option<i64>,
    #[serde(flatten)]
    pub note: Note,
    /// The index of the source record. Set only until the note's arguments are filled in from it.
    #[serde(skip)]
    pub(super) deferred_record: Option<usize>,
    /// Whether its host was in maintenance. For a lost host, the maintenance must have lasted until the host returned.
    #[serde(skip)]
    pub(super) in_maintenance: bool,
}

impl Entry {
    pub(super) fn new(at_ms: i64, kind: Kind, note: Note) -> Self {
        Self {
            at_ms,
            kind,
            host: None,
            component: None,
            duration_ms: None,
            incident: None,
            note,
            deferred_record: None,
            in_maintenance: false,
        }
    }

    pub(super) fn with_host(self, host: &str) -> Self {
        Self { host: Some(host.to_owned()), ..self }
    }

    pub(super) fn with_component(self, component: &str) -> Self {
        Self { component: Some(component.to_owned()), ..self }
    }

    pub(super) fn with_duration(self, duration_ms: Option<i64>) -> Self {
        Self { duration_ms, ..self }
    }

    pub(super) fn argument(&self, name: &str) -> Option<&str> {
        self.note.args.get(name).map(String::as_str)
    }
}

/// Formats a duration like `4.2s`, `3m05s` or `2d04h`.
pub fn duration_text(ms: i64) -> String {
    match ms.max(0) / 1000 {
        s @ ..60 => format!("{s}.{}s", ms.max(0) % 1000 / 100),
        s @ ..3600 => format!("{}m{:02}s", s / 60, s % 60),
        s @ ..86_400 => format!("{}h{:02}m", s / 3600, s % 3600 / 60),
        s => format!("{}d{:02}h", s / 86_400, s % 86_400 / 3600),
    }
}

#[derive(Clone, Debug, Default)]
pub struct Filter {
    pub since_ms: Option<i64>,
    pub until_ms: Option<i64>,
    /// An empty set matches all entries.
    pub hosts: BTreeSet<String>,
    pub components: BTreeSet<String>,
    /// Keeps only this many of the latest entries.
    pub limit: Option<usize>,
}

impl Filter {
    /// Adds the components of each selected capability, and the component ID of each selected service name.
    #[must_use]
    pub fn expanded(mut self, cluster: &Cluster) -> Self {
        let selected = self.components.clone();
        self.components.extend(selected.iter().map(|name| components::service_leaf(name)));
        let requirements = components::requirements(cluster);
        for requirement in requirements.iter().filter(|r| selected.contains(r.subject.capability.id())) {
            self.components.extend(requirement.rule.leaves().into_iter().map(|(leaf, _)| leaf.to_owned()));
        }
        self
    }

    /// Ignores `limit`.
    pub fn matches(&self, entry: &Entry) -> bool {
        let includes =
            |wanted: &BTreeSet<String>, value: Option<&str>| value.is_some_and(|value| wanted.contains(value));
        let component = entry.component.as_deref();
        let family = component.and_then(|leaf| leaf.split('/').next());
        self.since_ms.is_none_or(|since_ms| entry.at_ms >= since_ms)
            && self.until_ms.is_none_or(|until_ms| entry.at_ms <= until_ms)
            && (self.hosts.is_empty()
                || includes(&self.hosts, entry.host.as_deref())
                || includes(&self.hosts, entry.argument("from")))
            && (self.components.is_empty()
                || includes(&self.components, component)
                || includes(&self.components, family))
    }
}
