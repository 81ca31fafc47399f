//! Health and guards while database failover is paused. Capabilities then need the current writer, but no agents.

use std::collections::BTreeMap;

use components::Rule;
use model::HostName;
use wire::database::pause::{NOTE, UNAVAILABLE, WRITER};
use wire::{Note, ProbeReport};

use crate::finding::Finding;
use crate::reports::ClusterReports;

type Reports = BTreeMap<HostName, Vec<ProbeReport>>;

/// A pause that at least one database host reports.
#[derive(Clone, Copy)]
pub struct Paused<'a> {
    component: &'a str,
    writer: &'a str,
}

impl<'a> Paused<'a> {
    pub fn find(reports: &'a Reports) -> Option<Self> {
        let mut all = reports.values().flatten();
        all.find_map(|report| Some(Self { component: &report.component, writer: report.readings.get(WRITER)? }))
    }

    pub(crate) fn affects(self, rule: &Rule) -> bool {
        rule.leaves().iter().any(|(component, _)| *component == self.component)
    }

    /// The reports without the failures that only show a stopped agent.
    pub(crate) fn without_agents(self, reports: &Reports) -> Reports {
        let mut reports = reports.clone();
        for report in reports.values_mut().flatten() {
            let needs_agent = report.note.as_ref().is_some_and(|note| note.code == "replication-agent-silent");
            report.ok |= needs_agent || (report.component == components::AGENT && report.name == "answers");
        }
        reports
    }

    /// The effect of the pause on health. If the writer's host is unreachable, the endpoint's probes decide instead.
    pub(crate) fn findings(self, seen: ClusterReports<'_>) -> Vec<Finding> {
        let writer = HostName::from(self.writer);
        let is_down = seen.reports.get(&writer).is_some_and(|reports| {
            !seen.is_running(self.component, &writer) || reports.iter().any(|it| it.readings.contains_key(UNAVAILABLE))
        });
        let down = is_down.then(|| Finding::Lost(Note::new("pause-writer-down").with("host", &writer)));
        down.into_iter()
            .chain([Finding::Degraded(Note::new(NOTE).with("host", &writer)), Finding::Tolerates(0)])
            .collect()
    }
}

pub fn refusal() -> Note {
    Note::new("pause-refuses")
}

/// Refuses to stop a database member during a pause. `stops` selects components on hosts.
pub fn guard(seen: ClusterReports<'_>, stops: &dyn Fn(&str, &HostName) -> bool) -> Result<(), Note> {
    let is_affected =
        |it: Paused<'_>| seen.cluster.database_members().iter().any(|host| stops(it.component, &host.name));
    if Paused::find(seen.reports).is_some_and(is_affected) { Err(refusal()) } else { Ok(()) }
}
