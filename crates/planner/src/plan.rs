//! The plan: what will be done, on which host, in which order, and why. Immutable data; carrying it out makes no
//! choices of its own.

use std::collections::BTreeMap;

use model::{Cluster, HostName};
use serde::{Deserialize, Serialize};
use wire::{Change, Note, Probe, Resource};

/// What to do to bring a cluster to its file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Plan {
    pub cluster: String,
    /// In an order in which every step comes after those that it needs.
    pub steps: Vec<Step>,
    /// Hosts that were not reached, and why: nothing is planned for them.
    pub absent: BTreeMap<HostName, Note>,
    /// What is on hosts although the file no longer asks for it; steps take it back.
    pub leftovers: BTreeMap<HostName, Vec<String>>,
    /// What an application has made different from the file, and may: it stays so.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub differs: Vec<PlannedChange>,
    /// What to know before it is carried out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remarks: Vec<Note>,
}

/// One thing to do on one host, as a whole: it either needs doing again or it does not.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Step {
    /// Such as `etcd/node1/run`.
    pub id: String,
    /// The component's number, for `-j`.
    pub number: usize,
    pub component: String,
    pub host: HostName,
    pub stage: Stage,
    /// What is sent to the host: only what differs, in order.
    pub resources: Vec<Resource>,
    /// What changes, for the operator.
    pub changes: Vec<PlannedChange>,
    /// Identifiers of the steps that must be done before.
    pub needs: Vec<String>,
    /// Functions that must be seen performed before the step counts as done.
    pub awaits: Vec<Probe>,
    /// Whether the component stops serving on this host for a while: then the quorum guard is asked.
    pub disturbs: bool,
    /// Why the step cannot be carried out now.
    pub blocked: Option<Note>,
    /// Seconds.
    pub limit_s: u64,
}

/// What a step is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Stage {
    /// Packages, files, certificates: nothing that runs is touched.
    Configure,
    /// Units are started, or made to take up a change.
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

/// One difference between what is and what must be.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PlannedChange {
    /// [`wire::Resource::key`].
    pub key: String,
    pub kind: ChangeKind,
    pub changes: Vec<Change>,
    /// Quorate left it as it is wanted now: somebody else has changed it since.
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
    /// Only whether it starts at boot.
    Enable,
    /// Taken back: no file asks for it any more.
    Remove,
}

impl Step {
    /// Whether a certificate is issued for it.
    pub fn signs(&self) -> bool {
        self.resources.iter().any(|resource| matches!(resource, Resource::Certificate(_)))
    }

    /// The components that are down on its host while it disturbs: its own first.
    pub fn disturbed(&self, cluster: &Cluster) -> Vec<&str> {
        let own = components::by_id(&self.component);
        let along = self.resources.iter().filter_map(|act| own?.disruption().also_disrupts(cluster, &self.host, act));
        let mut all = vec![self.component.as_str()];
        along.for_each(|component| all.push(component));
        all
    }

    /// Like [`Self::disturbed`], with only the services that restart: one step covers all services of a host.
    pub fn disturbed_parts(&self, cluster: &Cluster) -> Vec<String> {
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
        self.disturbed(cluster).into_iter().flat_map(narrow).collect()
    }

    /// Whether the host goes back to what it had if the step fails.
    pub fn rolls_back(&self) -> bool {
        self.stage == Stage::Run && components::by_id(&self.component).is_some_and(|c| c.descriptor().rolls_back)
    }

    /// Whether it only clears the way, so that what follows can be decided by another look.
    pub fn clears_the_way(&self) -> bool {
        // The files of the former version can go only now.
        if self.rolls_back() && self.disturbs {
            return true;
        }
        if self.is_half() {
            return true;
        }
        // What a group tells of other components is known only when it works.
        self.stage == Stage::Run
            && !self.resources.is_empty()
            && (self.resources.iter().all(Resource::is_act) || self.resources.iter().any(Resource::changes_members))
    }

    /// Whether a run must not end with it: only the next pass can do the other half.
    pub fn is_half(&self) -> bool {
        self.suspends() || self.resources.iter().any(Resource::is_taken_up_later)
    }

    /// Whether clients go without something from this step until the next pass.
    pub fn suspends(&self) -> bool {
        self.resources.iter().any(Resource::suspends)
    }
}

impl Plan {
    /// Whether the hosts are already as the file says.
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// The step of that identifier.
    pub fn step(&self, id: &str) -> Option<&Step> {
        self.steps.iter().find(|s| s.id == id)
    }

    /// Number of steps that touch each host.
    pub fn hosts(&self) -> BTreeMap<&HostName, usize> {
        let mut hosts = BTreeMap::new();
        for step in &self.steps {
            *hosts.entry(&step.host).or_default() += 1;
        }
        hosts
    }
}
