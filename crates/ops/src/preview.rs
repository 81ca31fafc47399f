//! A workflow's intended changes, as a document that any front end can render.

use drill::{NotTested, Prediction};
use model::{Cluster, HostName};
use planner::Plan;
use runner::connection::fleet::comma_separated;
use serde::Serialize;
use survival::survey::{Survey, SurveyOptions, survey};
use wire::Note;

use crate::config::FileChange;
use crate::failure::Failure;

/// How prominently a message is shown. The CLI prints the first three to standard output.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Level {
    /// Part of a preview or a result.
    Info,
    /// Like `Info`, but starts a new paragraph.
    Paragraph,
    /// A consequence that the operator must weigh.
    Caution,
    /// The current activity, or advice.
    Progress,
    /// A circumstance that changes the meaning of the result.
    Notice,
    /// A problem that does not stop the workflow.
    Warning,
}

/// A note for the operator; the `messages` crate translates it.
#[derive(Clone, Debug, Serialize)]
pub struct Message {
    pub level: Level,
    pub note: Note,
}

/// The failure tolerance of a cluster file, and that of the file which it replaces.
#[derive(Debug, Serialize)]
pub struct Tolerance {
    pub before: Option<Survey>,
    pub after: Survey,
}

impl Tolerance {
    pub fn calculate(before: Option<&Cluster>, after: &Cluster) -> Result<Self, Failure> {
        Ok(Self { after: survey_without(after, &[])?, before: before.map(|it| survey_without(it, &[])).transpose()? })
    }

    /// The current tolerance, and that after the hosts have been removed. Unreachable hosts count as failed.
    pub(crate) fn of_removal(
        (before, after): (&Cluster, &Cluster),
        removed: &[HostName],
        mut unreachable: Vec<HostName>,
    ) -> Result<Self, Failure> {
        let before = Some(survey_without(before, &unreachable)?);
        // A successor may have the name of the host that it replaces.
        unreachable.retain(|host| !removed.contains(host));
        Ok(Self { before, after: survey_without(after, &unreachable)? })
    }
}

fn survey_without(cluster: &Cluster, failed: &[HostName]) -> Result<Survey, Failure> {
    let failed_hosts = failed.iter().filter(|host| cluster.host(host).is_some()).cloned().collect();
    let options = SurveyOptions { failed_hosts, ..SurveyOptions::default() };
    survey(cluster, &options).map_err(|error| Failure::failed(error.to_string()))
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Section {
    Title(Note),
    Message(Message),
    /// Ends a group of sections.
    Separator,
    FileChange(FileChange),
    /// `hosts` is the size of the cluster.
    Plan {
        plan: Box<Plan>,
        hosts: usize,
    },
    Tolerance(Box<Tolerance>),
    /// How a bundle differs from the one that the bootstrap pair serves.
    Content(bundle::Difference),
    ImportCheck(Box<ImportCheck>),
    Trials {
        predictions: Vec<Prediction>,
        not_tested: Vec<NotTested>,
    },
}

/// The sections in display order.
#[derive(Debug, Default, Serialize)]
pub struct Preview {
    pub sections: Vec<Section>,
}

impl Preview {
    pub(crate) fn of(level: Level, note: Note) -> Self {
        Self { sections: vec![Section::Message(Message { level, note })] }
    }

    pub(crate) fn add(&mut self, level: Level, note: Note) {
        self.sections.push(Section::Message(Message { level, note }));
    }

    pub(crate) fn add_cautions(&mut self, notes: impl IntoIterator<Item = Note>) {
        notes.into_iter().for_each(|note| self.add(Level::Caution, note));
    }

    pub(crate) fn add_file_change(&mut self, before: &str, after: &str) {
        self.sections.extend(FileChange::between(before, after).map(Section::FileChange));
    }

    pub(crate) fn add_plan(&mut self, cluster: &Cluster, plan: Plan) {
        self.sections.push(Section::Plan { plan: Box::new(plan), hosts: cluster.hosts.len() });
    }
}

/// The decision that a workflow waits for.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Question {
    /// Execute the plan in the preview. The run lock is held meanwhile.
    ExecutePlan,
    /// Start a workflow with several phases.
    Proceed,
    Reboot(Vec<HostName>),
    /// Restart the instances of this service.
    RestartService(String),
    /// Stop these comma-separated services on all their hosts.
    StopServices(String),
    StartServices(String),
    /// Proceed although the preview announces an outage.
    AcceptOutage,
    /// Force a failover, discard a replica's data, or start, complete or abort an import.
    ChangeDatabase,
    /// Load a backup into the live database.
    LoadBackup,
    /// Push a bundle that lacks images or files which are served now.
    RemoveContent,
    InjectFaults,
    /// Point the platform's region records to the endpoints.
    UpdateRegions,
    /// Whether external clients trust the new root CA. Never asked in an unattended workflow.
    RootDistributed,
    /// Whether these keys are authentic. Asked only with [`crate::UnknownHostKeys::Ask`].
    TrustHostKeys(Vec<ssh::HostKey>),
}

impl Question {
    /// The identifier and the arguments of its text in the `messages` crate.
    pub fn message(&self) -> (&'static str, Vec<(&'static str, String)>) {
        match self {
            Self::ExecutePlan | Self::Proceed => ("apply-question", vec![]),
            Self::Reboot(hosts) => ("reboot-question", vec![("hosts", comma_separated(hosts))]),
            Self::RestartService(service) => ("restart-question", vec![("service", service.clone())]),
            Self::StopServices(services) => ("service-stop-question", vec![("services", services.clone())]),
            Self::StartServices(services) => ("service-start-question", vec![("services", services.clone())]),
            Self::AcceptOutage => ("outage-question", vec![]),
            Self::ChangeDatabase | Self::UpdateRegions => ("db-go-on", vec![]),
            Self::LoadBackup => ("restore-question", vec![]),
            Self::RemoveContent => ("bootstrap-question", vec![]),
            Self::InjectFaults => ("drill-question", vec![]),
            Self::RootDistributed => ("authority-hand-out-question", vec![]),
            Self::TrustHostKeys(_) => ("host-keys-question", vec![]),
        }
    }
}

/// The result of the check that precedes every import.
#[derive(Clone, Debug, serde::Serialize)]
pub struct ImportCheck {
    /// `HOST:PORT`, or the name of the dump.
    pub source: String,
    #[serde(flatten)]
    pub check: wire::database::import::Check,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tolerance_of_a_replacement_counts_unreachable_hosts_as_failed() {
        let text = model::preset(model::Preset::ThreeNode);
        let [before, after] = [text, &text.replace("node3", "node4")].map(|text| model::parse(text).unwrap());
        for (unreachable, expected) in [(None, [1, 1]), (Some("node3"), [0, 1]), (Some("node2"), [0, 0])] {
            let unreachable = unreachable.into_iter().map(HostName::from).collect();
            let tolerance = Tolerance::of_removal((&before, &after), &["node3".into()], unreachable).unwrap();
            let margin = |survey: Survey| survey.capabilities.iter().filter_map(|it| it.margin).min().unwrap();
            assert_eq!([tolerance.before.unwrap(), tolerance.after].map(margin), expected);
        }
    }
}
