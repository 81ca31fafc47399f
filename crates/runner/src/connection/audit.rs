//! Records the operator's action in the cluster's history.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use components::history::recorders;
use futures_util::future::join_all;
use model::{Cluster, HostName};
use tokio::sync::OnceCell;
use wire::Request;
use wire::history::{Action, Event};

use crate::connection::call;
use crate::connection::link::{Link, WeakLink};

/// Recording never fails a command, and delays it by this time at most.
pub const RECORD_TIMEOUT: Duration = Duration::from_secs(2);
/// The action's start is recorded on this many hosts, because an agent may be down, or the command may stop a host.
const COPIES: usize = 3;

/// Records an action just before its first change, so that commands that change nothing leave no trace.
pub struct Audit {
    pub action: Action,
    started: OnceCell<()>,
    /// Up to [`COPIES`] links of each fleet, history recorders first. A workflow can use several fleets at a time.
    links: Mutex<Vec<Vec<WeakLink>>>,
    uninstalled_hosts: Mutex<BTreeSet<HostName>>,
}

impl Audit {
    pub fn new(action: Action) -> Arc<Self> {
        Arc::new(Self {
            action,
            started: OnceCell::new(),
            links: Mutex::default(),
            uninstalled_hosts: Mutex::default(),
        })
    }

    pub fn attach(self: &Arc<Self>, cluster: &Cluster, links: &BTreeMap<HostName, Link>) {
        links.values().for_each(|link| link.set_audit(self));
        let recorders = recorders(cluster);
        let mut links: Vec<_> = links.values().map(|link| link.downgrade()).collect();
        links.sort_by_key(|link| recorders.iter().all(|host| host.name != link.host));
        links.truncate(COPIES);
        let mut connections = self.links.lock().unwrap_or_else(PoisonError::into_inner);
        connections.retain(|links| links.iter().any(|link| link.upgrade().is_some()));
        connections.push(links);
    }

    /// The hosts on which to record the result; none if nothing was changed.
    pub fn hosts_for_result(&self) -> Vec<HostName> {
        let withdrawn = self.uninstalled_hosts.lock().unwrap_or_else(PoisonError::into_inner);
        let links = self.links.lock().unwrap_or_else(PoisonError::into_inner);
        let hosts = links.last().into_iter().flatten().map(|link| &link.host).filter(|host| !withdrawn.contains(*host));
        hosts.filter(|_| self.started.initialized()).cloned().collect()
    }

    fn open_links(&self) -> Vec<Link> {
        let connections = self.links.lock().unwrap_or_else(PoisonError::into_inner);
        let mut open = connections.iter().rev().map(|links| Vec::from_iter(links.iter().filter_map(WeakLink::upgrade)));
        open.find(|links| !links.is_empty()).unwrap_or_default()
    }

    pub(crate) async fn before_change(&self, host: &HostName, request: &Request) {
        if matches!(request, Request::Withdraw { .. }) {
            self.uninstalled_hosts.lock().unwrap_or_else(PoisonError::into_inner).insert(host.clone());
        }
        let record = async || {
            let links = self.open_links();
            let request = call::history_append(Event::ActionStarted(self.action.clone())).request;
            join_all(links.iter().map(|link| link.send(request.clone(), RECORD_TIMEOUT))).await;
        };
        self.started.get_or_init(record).await;
    }
}
