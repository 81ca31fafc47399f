//! What a run contributes to the history: the operator's action, and the configuration of the recorders.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use components::history::{Config, recorders};
use futures_util::future::join_all;
use model::{Cluster, HostName};
use tokio::sync::OnceCell;
use wire::history::{Action, Event};
use wire::{ClusterState, Note, Request};

use crate::call;
use crate::fleet::{Fleet, ask};
use crate::link::WeakLink;

/// Recording never fails a command, and delays it by this time at most.
pub const LIMIT: Duration = Duration::from_secs(2);
/// The start is written to this many hosts, because their agents may be down, or the command may stop one of them.
const COPIES: usize = 3;

/// Records an action just before its first change, so that commands that change nothing leave no trace.
pub struct Audit {
    pub action: Action,
    started: OnceCell<()>,
    /// Of the latest connection, recorders first.
    links: Mutex<Vec<WeakLink>>,
    withdrawn: Mutex<BTreeSet<HostName>>,
}

impl Audit {
    pub fn new(action: Action) -> Arc<Self> {
        Arc::new(Self { action, started: OnceCell::new(), links: Mutex::default(), withdrawn: Mutex::default() })
    }

    pub fn attach(self: &Arc<Self>, cluster: &Cluster, fleet: &Fleet) {
        fleet.links.values().for_each(|link| link.audit(self));
        let recorders = recorders(cluster);
        let mut links: Vec<_> = fleet.links.values().map(|link| link.downgrade()).collect();
        links.sort_by_key(|link| recorders.iter().all(|host| host.name != link.host));
        links.truncate(COPIES);
        *self.links.lock().unwrap_or_else(PoisonError::into_inner) = links;
    }

    /// The hosts on which to record the result; none if nothing was changed.
    pub fn hosts_for_result(&self) -> Vec<HostName> {
        let withdrawn = self.withdrawn.lock().unwrap_or_else(PoisonError::into_inner);
        let links = self.links.lock().unwrap_or_else(PoisonError::into_inner);
        let hosts = links.iter().map(|link| &link.host).filter(|host| !withdrawn.contains(*host));
        hosts.filter(|_| self.started.initialized()).cloned().collect()
    }

    pub(crate) async fn before_change(&self, host: &HostName, request: &Request) {
        if matches!(request, Request::Withdraw { .. }) {
            self.withdrawn.lock().unwrap_or_else(PoisonError::into_inner).insert(host.clone());
        }
        let record = async || {
            let links: Vec<_> = self
                .links
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .iter()
                .filter_map(WeakLink::upgrade)
                .collect();
            let request = call::history_append(Event::ActionStarted(self.action.clone())).request;
            join_all(links.iter().map(|link| link.send(request.clone(), LIMIT))).await;
        };
        self.started.get_or_init(record).await;
    }
}

/// Tells each host whether it is a recorder, and what to observe. Returns a warning for each host that could not store that.
pub(crate) async fn configure(cluster: &Cluster, state: &ClusterState, fleet: &Fleet) -> Vec<Note> {
    let previous = state.previous.as_deref().and_then(|text| model::parse(text).ok());
    let text = serde_json::to_string(&Config::new(state.generation, cluster, previous.as_ref())).ok();
    let recorders = recorders(cluster);
    let configure = |host: &HostName| {
        Some(call::history_configure(text.clone().filter(|_| recorders.iter().any(|recorder| recorder.name == *host))))
    };
    let replies = ask(&fleet.links, crate::observe::FACTS_LIMIT, configure).await.into_iter();
    let failures = replies.filter_map(|(host, reply)| Some((host, reply.err().filter(|note| !note.is_disconnect())?)));
    failures
        .map(|(host, error)| Note::new("history-not-configured").with("host", host).with_note("error", &error))
        .collect()
}
