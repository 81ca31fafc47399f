//! The state of this host's network links, shared with the agent's other threads.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::{PoisonError, RwLock};
use std::time::Duration;

use host_system::clock;
use wire::Note;
use wire::link::LinkState;

/// A report older than this is not served to other hosts.
const MAX_REPORT_AGE: Duration = Duration::from_secs(4);

/// The results of the last probe round.
#[derive(Default)]
pub(crate) struct Links {
    latest: RwLock<Round>,
    successors: RwLock<Vec<String>>,
}

#[derive(Default)]
struct Round {
    /// Each link, with the virtual IPs that need it.
    states: Vec<(LinkState, BTreeSet<IpAddr>)>,
    at: Duration,
}

impl Links {
    pub(super) fn publish(&self, states: Vec<(LinkState, BTreeSet<IpAddr>)>) {
        *self.latest.write().unwrap_or_else(PoisonError::into_inner) = Round { states, at: clock::now() };
    }

    pub(crate) fn report(&self) -> Option<Vec<LinkState>> {
        let round = self.latest.read().unwrap_or_else(PoisonError::into_inner);
        let is_recent = !round.states.is_empty() && clock::now().saturating_sub(round.at) <= MAX_REPORT_AGE;
        is_recent.then(|| round.states.iter().map(|(state, _)| state.clone()).collect())
    }

    /// Why this host must not hold a virtual IP, if a link is the reason.
    pub(crate) fn failure_for(&self, vip: IpAddr) -> Option<Note> {
        self.links_for_vip(vip).into_iter().find_map(|state| Some(state.failure?.note(state.address)))
    }

    /// Whether this host reaches no peer on the service network of a virtual IP. If so, this host's failed probes do
    /// not prove that the address's holder has failed.
    pub(crate) fn is_isolated_from(&self, vip: IpAddr) -> bool {
        self.links_for_vip(vip).iter().any(|state| state.network.is_some() && state.reaches.is_empty())
    }

    /// The hosts that could replace this host as the primary while its link is down; otherwise empty.
    pub(crate) fn successors(&self) -> Vec<String> {
        self.successors.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub(crate) fn set_successors(&self, hosts: Vec<String>) {
        *self.successors.write().unwrap_or_else(PoisonError::into_inner) = hosts;
    }

    fn links_for_vip(&self, vip: IpAddr) -> Vec<LinkState> {
        let round = self.latest.read().unwrap_or_else(PoisonError::into_inner);
        round.states.iter().filter(|(_, vips)| vips.contains(&vip)).map(|(state, _)| state.clone()).collect()
    }
}
