//! The options of a run: those of the operator, and those that its workflow sets.

use std::path::PathBuf;

use components::kubernetes::authorities::SnapshotPki;
use model::{Cluster, HostName};
use planner::Plan;
use planner::select::{Selection, parse_numbers};
use runner::credentials::rotation::Rotation;
use runner::execution::context::PausePoint;
use wire::Note;
use wire::encryption::Keyring;

use crate::failure::Failure;

/// The steps to include. The default is all of them.
#[derive(Clone, Debug, Default)]
pub struct StepFilter {
    /// Components, hosts, `COMPONENT/HOST` or step identifiers.
    pub only: Vec<String>,
    pub except: Vec<String>,
    /// Component numbers, such as `1,3-5`.
    pub numbers: Option<String>,
}

impl StepFilter {
    pub(crate) fn validate(&self, cluster: &Cluster) -> Result<Selection, Failure> {
        let unknown = |name: &str| {
            let components: Vec<_> = components::all().iter().map(|c| c.id()).collect();
            let hosts: Vec<_> = cluster.hosts.iter().map(|h| h.name.as_str()).collect();
            let note = Note::new("selection-unknown").with("name", name).with("components", components.join(", "));
            Failure::input(note.with("hosts", hosts.join(", ")))
        };
        let is_host = |name: &str| cluster.hosts.iter().any(|h| h.name.as_str() == name);
        for name in self.only.iter().chain(&self.except) {
            let known = match name.split('/').collect::<Vec<_>>().as_slice() {
                [name] => components::by_id(name).is_some() || is_host(name),
                [component, host] => components::by_id(component).is_some() && is_host(host),
                [component, host, "configure" | "run" | "once"] => {
                    components::by_id(component).is_some() && is_host(host)
                }
                _ => false,
            };
            if !known {
                return Err(unknown(name));
            }
        }
        let numbers = match self.numbers.as_deref() {
            Some(text) => parse_numbers(text).map_err(|e| Failure::input(e.to_string()))?,
            None => vec![],
        };
        if let Some((from, _)) = numbers.iter().find(|(from, _)| *from > components::all().len()) {
            return Err(unknown(&from.to_string()));
        }
        Ok(Selection { only: self.only.clone(), except: self.except.clone(), numbers })
    }
}

#[derive(Clone, Debug, Default)]
pub struct RunOptions {
    pub steps: StepFilter,
    /// Run only if the plan still has these steps.
    pub saved_plan: Option<Plan>,
    /// The generation on which the file is based, if this machine did not apply it.
    pub from_generation: Option<u64>,
    /// The database member whose data wins after a full outage.
    pub recover_with: Option<HostName>,
    /// Engine images or `packages`, instead of the file's setting.
    pub engines: Vec<PathBuf>,
    /// Omit the backup set before an upgrade of the platform, and the etcd snapshot before one of Kubernetes.
    pub no_backup: bool,
    /// Where to pause, for tests that kill the process.
    pub pause_point: Option<PausePoint>,
}

/// Whether a run's plan needs confirmation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Approval {
    #[default]
    Ask,
    /// The workflow was confirmed, but its preview did not contain this plan.
    ShowOnly,
    Given,
}

/// The role of a run in its workflow.
#[derive(Clone, Debug, Default)]
pub(crate) struct Mode {
    pub approval: Approval,
    /// Include the platform's release. Other workflows omit it, so that a failing release cannot block a repair.
    pub includes_release: bool,
    /// Install the newest packages.
    pub upgrade: bool,
    pub rotation: Rotation,
    /// The CAs from an etcd snapshot, which replace those of Kubernetes.
    pub restored_cas: Option<SnapshotPki>,
    /// The encryption keys from an etcd snapshot, which are added to those of Kubernetes.
    pub encryption_keys: Option<Keyring>,
    /// Kubernetes is deployed by a second run, so its absence is not reported.
    pub defers_kubernetes: bool,
    /// The workflow pushes a bundle if this run completes.
    pub push_follows: bool,
    /// The workflow rotates the CAs after this run, or explains why it cannot.
    pub rotation_follows: bool,
    /// A plain `apply` cannot resume this run, so the workflow gives its own advice.
    pub explains_resumption: bool,
}

impl Mode {
    /// A run whose plan was part of the confirmed preview.
    pub fn confirmed(rotation: Rotation) -> Self {
        Self { approval: Approval::Given, rotation, ..Self::default() }
    }
}
