//! The inputs of a run, shared by all of its phases.

use std::collections::BTreeMap;
use std::path::PathBuf;

use model::{Cluster, HostName};
use planner::Plan;
use planner::desired::Supply;
use planner::select::Selection;
use secret::Secret;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use wire::{ClusterState, Note};

use crate::changes::Changes;
use crate::engines::Source;
use crate::execute::{Event, HoldAt};
use crate::renew::Renew;

/// What a run is asked to do.
pub struct ApplyOptions {
    pub cluster: Cluster,
    /// The file's text, as it is committed to the control hosts.
    pub text: String,
    /// This machine's directory for the cluster.
    pub directory: PathBuf,
    pub selection: Selection,
    /// A plan that was saved earlier: carried out only if it is still what the hosts need.
    pub saved: Option<Plan>,
    pub from_generation: Option<u64>,
    /// The database member whose data shall count after a full outage.
    pub recover_with: Option<HostName>,
    /// Where the hosts are to have their engines from; `None`: from where they have them.
    pub engines: Option<Source>,
    /// Whether engines from packages are to be the newest that the hosts' package sources offer.
    pub upgrade: bool,
    /// What of the cluster's secrets is to be recreated.
    pub renew: Renew,
    /// Passwords of database accounts that the operator gives.
    pub passwords: BTreeMap<String, Secret>,
    /// Who runs, for others who find the lock taken.
    pub holder: String,
    /// For changes on this machine. The links record those on the hosts.
    pub changes: Changes,
    pub hold: Option<HoldAt>,
    pub events: mpsc::UnboundedSender<Event>,
    pub stop: CancellationToken,
}

impl ApplyOptions {
    pub fn wanted<'a>(&'a self, state: &'a ClusterState) -> (Option<&'a HostName>, Supply<'a>) {
        let supply = if self.upgrade { Supply::Newest } else { Supply::of(state.engines.as_ref()) };
        (self.recover_with.as_ref(), supply)
    }
}

/// For whoever watches the run.
pub fn tell(options: &ApplyOptions, notes: Vec<Note>) {
    for note in notes {
        let _ = options.events.send(Event::Noted { note });
    }
}
