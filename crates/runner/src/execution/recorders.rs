//! Configures the hosts that record the cluster's history.

use std::collections::BTreeMap;

use components::history::{Config, recorders};
use model::{Cluster, HostName};
use wire::history::checksum;
use wire::{ClusterState, Facts, Note};

use crate::connection::call;
use crate::connection::fleet::{Fleet, call_each};
use crate::observe::facts::FACTS_TIMEOUT;

/// Updates the hosts whose recorder configuration is outdated. Returns a warning for each that could not store it.
pub(crate) async fn configure(
    cluster: &Cluster,
    state: &ClusterState,
    fleet: &Fleet,
    facts: &BTreeMap<HostName, Facts>,
    token: u64,
) -> Vec<Note> {
    let previous = state.previous.as_deref().and_then(|text| model::parse(text).ok());
    let text = serde_json::to_string(&Config::new(state.generation, cluster, previous.as_ref())).ok();
    let recorders = recorders(cluster);
    let configure = |host: &HostName| {
        let wanted = text.clone().filter(|_| recorders.iter().any(|recorder| recorder.name == *host));
        let is_current = facts.get(host)?.recorder_checksum == wanted.as_ref().map(|text| checksum(text.as_bytes()));
        (!is_current).then(|| call::history_configure(token, wanted))
    };
    let replies = call_each(&fleet.links, FACTS_TIMEOUT, configure).await.into_iter();
    let failures = replies.filter_map(|(host, reply)| Some((host, reply.err().filter(|note| !note.is_disconnect())?)));
    failures
        .map(|(host, error)| Note::new("history-not-configured").with("host", host).with_note("error", &error))
        .collect()
}
