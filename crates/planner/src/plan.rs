//! The plan: the steps to run on each host, their order and their reasons. It is immutable, and its execution makes no
//! further decisions.

use std::collections::BTreeMap;

use model::{Cluster, HostName};
use serde::{Deserialize, Serialize};
use wire::{Change, Note, Probe, Resource};

/// The steps that make a cluster match its file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Plan {
    pub cluster: String,
    /// Topologically sorted: every step follows the steps that it needs.
    pub steps: Vec<Step>,
    /// The unreachable hosts, each with the reason. They have no steps.
    pub absent: BTreeMap<HostName, Note>,
    /// Resources on hosts that are no longer desired; steps remove them.
    pub leftovers: BTreeMap<HostName, Vec<String>>,
    /// Differences from the file that an application is allowed to make. They are not reverted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub differs: Vec<PlannedChange>,
    /// Notes for the operator to read before the plan runs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remarks: Vec<Note>,
}

/// A unit of work on one host. It is either complete or must be repeated.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Step {
    /// The step ID, such as `etcd/node1/run`.
    pub id: String,
    /// The component's number, by which the CLI option `-j` selects steps.
    pub number: usize,
    pub component: String,
    pub host: HostName,
    pub stage: Stage,
    /// The resources sent to the host: only those that differ, in order.
    pub resources: Vec<Resource>,
    /// The changes to show to the operator.
    pub changes: Vec<PlannedChange>,
    /// The IDs of the steps that must finish first.
    pub needs: Vec<String>,
    /// The probes that must pass before the step is complete.
    pub awaits: Vec<Probe>,
    /// Whether the component briefly stops serving on this host. The quorum guard must allow such a step.
    pub disturbs: bool,
    /// Why the step cannot run now.
    pub blocked: Option<Note>,
    /// The timeout in seconds.
    pub limit_s: u64,
}

/// The kind of work that a step does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Stage {
    /// Packages, files and certificates. Running processes are not affected.
    Configure,
    /// Starts, reloads or restarts units.
    Run,
    /// State inside an engine, once for the cluster.
    Once,
}

impl Stage {
    pub fn id(self) -> &'static str {
        match self {
            Self::Configure => "configure",
            Self::Run => "run",
            Self::Once => "once",
        }
    }
}

/// One difference between the actual and the desired state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PlannedChange {
    /// [`wire::Resource::key`].
    pub key: String,
    pub kind: ChangeKind,
    pub changes: Vec<Change>,
    /// The resource was changed outside Quorate after Quorate applied the current desired state.
    pub drift: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ChangeKind {
    Create,
    Change,
    Start,
    Stop,
    Restart,
    Reload,
    /// Changes only whether the unit starts at boot.
    Enable,
    /// The resource is no longer desired.
    Remove,
}

impl Step {
    pub fn issues_certificate(&self) -> bool {
        self.resources.iter().any(|resource| matches!(resource, Resource::Certificate(_)))
    }

    /// The components that the step disrupts on its host, starting with its own.
    pub fn disrupted_components(&self, cluster: &Cluster) -> Vec<&str> {
        let own = components::by_id(&self.component);
        let others =
            self.resources.iter().filter_map(|resource| own?.disruption().also_disrupts(cluster, &self.host, resource));
        let mut all = vec![self.component.as_str()];
        others.for_each(|component| all.push(component));
        all
    }

    /// Like [`Self::disrupted_components`], with only the services that restart: one step covers all services of a
    /// host.
    pub fn disrupted_parts(&self, cluster: &Cluster) -> Vec<String> {
        let restarts =
            |unit: String| self.changes.iter().any(|c| c.key == format!("unit:{unit}") && c.kind != ChangeKind::Reload);
        let narrow = |component: &str| {
            let leaves = cluster.services.iter().map(|service| components::service_leaf(&service.name));
            let leaves: Vec<_> = leaves
                .filter(|leaf| {
                    components::is_part(leaf, component)
                        && components::service_unit(cluster, leaf).is_some_and(restarts)
                })
                .collect();
            if leaves.is_empty() { vec![component.to_owned()] } else { leaves }
        };
        self.disrupted_components(cluster).into_iter().flat_map(narrow).collect()
    }

    /// Whether the host is rolled back if the step fails.
    pub fn rolls_back(&self) -> bool {
        self.stage == Stage::Run && components::by_id(&self.component).is_some_and(|c| c.descriptor().rolls_back)
    }

    /// Whether the step only prepares further work, which the next pass plans after observing the hosts again.
    pub fn needs_replanning(&self) -> bool {
        // The previous version's files can be removed only after this step.
        if self.rolls_back() && self.disturbs {
            return true;
        }
        if self.requires_next_pass() {
            return true;
        }
        // A group reports facts about other components only once it works.
        self.stage == Stage::Run
            && !self.resources.is_empty()
            && (self.resources.iter().all(Resource::is_action)
                || self.resources.iter().any(Resource::is_member_operation))
    }

    /// Whether the step is only half of a change, so the run needs another pass.
    pub fn requires_next_pass(&self) -> bool {
        self.suspends() || self.resources.iter().any(Resource::restarts_in_next_pass)
    }

    /// Whether the step causes an outage that lasts until the next pass.
    pub fn suspends(&self) -> bool {
        self.resources.iter().any(Resource::suspends)
    }
}

impl Plan {
    /// Whether the hosts already match the file.
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    pub fn step(&self, id: &str) -> Option<&Step> {
        self.steps.iter().find(|s| s.id == id)
    }

    pub fn steps_per_host(&self) -> BTreeMap<&HostName, usize> {
        let mut hosts = BTreeMap::new();
        for step in &self.steps {
            *hosts.entry(&step.host).or_default() += 1;
        }
        hosts
    }
}
