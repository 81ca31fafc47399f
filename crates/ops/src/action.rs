//! Records an operator's command and its result.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use model::Cluster;
use runner::Fleet;
use runner::connection::audit::{Audit, RECORD_TIMEOUT};
use runner::connection::call;
use runner::connection::fleet::ConnectOutcome;
use ssh::{HostBinaries, OnUnknownKey, Target, Trust};
use wire::history::{Event, Outcome};

use crate::settings::QUICK_LIMITS;
use crate::settings::Settings;

const MAX_COMMAND_CHARS: usize = 500;

/// One command of an operator. It appears in the history if it changes anything. Clones share their state.
#[derive(Clone)]
pub struct Action {
    audit: Arc<Audit>,
    connection_info: Arc<Mutex<Option<ConnectionInfo>>>,
}

/// The data needed to reconnect and record the result. A workflow closes its connections to release the run lock.
pub(crate) struct ConnectionInfo {
    pub targets: Vec<Target>,
    pub directory: PathBuf,
    pub binaries: HostBinaries,
}

impl Action {
    /// `command` is shown to everyone who reads the history.
    pub fn new(settings: &Settings, command: &str) -> Self {
        let action = wire::history::Action {
            id: format!("{:016x}", rand::random::<u64>()),
            operator: settings.operator.clone(),
            address: None,
            command: command.chars().take(MAX_COMMAND_CHARS).collect(),
        };
        Self { audit: Audit::new(action), connection_info: Arc::default() }
    }

    pub(crate) fn attach(&self, cluster: &Cluster, fleet: &Fleet, route: ConnectionInfo) {
        self.audit.attach(cluster, &fleet.links);
        *self.connection_info.lock().unwrap_or_else(PoisonError::into_inner) = Some(route);
    }

    pub fn has_changed_cluster(&self) -> bool {
        !self.audit.hosts_for_result().is_empty()
    }

    /// Records the result on the first host that accepts it. If none does, the history shows only the start.
    pub async fn finish(&self, outcome: Outcome) {
        let route = self.connection_info.lock().unwrap_or_else(PoisonError::into_inner).take();
        let Some(ConnectionInfo { targets, directory, binaries }) = route else { return };
        let Ok(trust) = Trust::open(directory.join("known_hosts"), OnUnknownKey::Refuse).map(Arc::new) else { return };
        let event = Event::ActionEnded { action: self.audit.action.clone(), outcome };
        for host in self.audit.hosts_for_result() {
            let target = targets.iter().filter(|target| target.host == host.as_str()).cloned().collect();
            if let ConnectOutcome::Fleet(fleet) =
                runner::connection::fleet::connect(target, Arc::clone(&trust), QUICK_LIMITS, &binaries).await
                && let Some(link) = fleet.links.get(&host)
                && link.call(call::history_append(event.clone()), RECORD_TIMEOUT).await.is_ok()
            {
                return;
            }
        }
    }
}
