//! The inputs of a run, shared by all of its phases.

use std::collections::BTreeMap;
use std::path::PathBuf;

use model::{Cluster, HostName};
use planner::Plan;
use planner::desired::EngineSource;
use planner::select::Selection;
use secret::Secret;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use wire::{ClusterState, Note};

use crate::connection::changes::ChangeTracker;
use crate::credentials::rotation::Rotation;
use crate::event::Event;
use crate::execution::context::PausePoint;
use crate::images::engines::Source;

pub struct ApplyOptions {
    pub cluster: Cluster,
    /// The cluster file's text, as it is committed to the control hosts.
    pub text: String,
    /// This machine's directory for the cluster.
    pub directory: PathBuf,
    pub selection: Selection,
    /// A saved plan. It is executed only if it still matches the hosts' state.
    pub saved_plan: Option<Plan>,
    pub from_generation: Option<u64>,
    /// The database member whose data is authoritative after a full outage.
    pub recover_with: Option<HostName>,
    /// The source of the engines. `None` keeps the current one.
    pub engines: Option<Source>,
    /// Upgrades the engines' packages to the newest available versions.
    pub upgrade: bool,
    pub rotation: Rotation,
    /// Passwords of database accounts that the operator provides.
    pub passwords: BTreeMap<String, Secret>,
    /// The operator's identity, shown to others who find the lock held.
    pub holder: String,
    /// Records changes on this machine. The links record changes on the hosts.
    pub changes: ChangeTracker,
    pub pause_point: Option<PausePoint>,
    pub events: mpsc::UnboundedSender<Event>,
    pub stop: CancellationToken,
}

impl ApplyOptions {
    pub fn plan_inputs<'a>(&'a self, state: &'a ClusterState) -> (Option<&'a HostName>, EngineSource<'a>) {
        let supply = if self.upgrade { EngineSource::Newest } else { EngineSource::of(state.engines.as_ref()) };
        (self.recover_with.as_ref(), supply)
    }
}

/// Sends notes to the front end.
pub fn emit_notes(options: &ApplyOptions, notes: Vec<Note>) {
    for note in notes {
        let _ = options.events.send(Event::Noted { note });
    }
}
