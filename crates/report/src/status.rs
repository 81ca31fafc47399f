//! The presentation of the cluster's health, shared by the terminal and the web console.

use std::collections::BTreeMap;

use messages::Texts;
use model::HostName;
use planner::health::{ComponentHealth, Health, State};
use wire::{Note, code};

/// Whether no host was reached, so that nothing is known to be down.
pub fn is_unknown(health: &Health) -> bool {
    health.hosts.iter().all(|host| !host.reached)
}

/// The remarks about hosts that are in maintenance or drained. Each has the argument `host`.
pub fn maintenance_remarks(health: &Health) -> impl Iterator<Item = &Note> + Clone {
    health.remarks.iter().filter(|note| [code::HOST_MAINTENANCE, code::HOST_DRAINED].contains(&note.code.as_str()))
}

/// Merges the notes that differ only in their host's name and address. Returns the first note of each group, with a
/// text that lists the other hosts.
pub fn merge_similar<'n>(
    notes: impl IntoIterator<Item = &'n (HostName, Note)>,
    health: &Health,
    texts: &Texts,
) -> Vec<(&'n HostName, &'n Note, String)> {
    let addresses: BTreeMap<_, _> = health.hosts.iter().map(|host| (&host.host, host.address.as_str())).collect();
    let (mut indexes, mut groups) =
        (BTreeMap::<String, usize>::new(), Vec::<((&HostName, &Note, String), Vec<&str>)>::new());
    for (host, note) in notes {
        let text = texts.note(note);
        let mut pattern = text.replace(host.as_str(), "\0");
        if let Some(address) = addresses.get(host).filter(|address| !address.is_empty()) {
            pattern = pattern.replace(*address, "\0");
        }
        let index = *indexes.entry(pattern).or_insert(groups.len());
        match groups.get_mut(index) {
            // Several probes of one host can fail in the same way.
            Some(((first, ..), others)) if *first == host || others.last() == Some(&host.as_str()) => {}
            Some((_, others)) => others.push(host.as_str()),
            None => groups.push(((host, note, text), vec![])),
        }
    }
    let merged = groups.into_iter().map(|((host, note, text), others)| match others.as_slice() {
        [] => (host, note, text),
        others => (host, note, texts.get("status-also-on", &[("what", text), ("others", others.join(", "))])),
    });
    merged.collect()
}

/// The state of a component on the hosts that were reached.
pub fn component_state(component: &ComponentHealth) -> State {
    match component.healthy {
        0 if component.total > 0 => State::Lost,
        // An unreachable host is reported once, not once for each of its components.
        healthy if healthy + component.unreachable == component.total && component.notes.is_empty() => State::Healthy,
        _ => State::Degraded,
    }
}

/// The unreachable hosts of a component that has no working member. Such hosts send no notes that could explain the
/// outage.
pub fn unreachable_members(component: &ComponentHealth, health: &Health, texts: &Texts) -> Option<String> {
    let is_unreachable = |name: &&HostName| health.hosts.iter().any(|host| host.host == **name && !host.reached);
    let hosts: Vec<_> = component.failed.iter().filter(is_unreachable).map(HostName::to_string).collect();
    (component.healthy == 0 && !hosts.is_empty() && !is_unknown(health)).then(|| {
        texts.get("status-members-unreachable", &[("hosts", crate::warnings::join_abbreviated(hosts.into_iter()))])
    })
}

/// The unreachable host for which `node replace --lost` is suggested.
pub fn possibly_lost(health: &Health) -> Option<&HostName> {
    // During an outage, the advice on the outage comes first. A host in maintenance is expected to return.
    let has_maintenance = maintenance_remarks(health).next().is_some();
    let removed = health
        .owed
        .iter()
        .any(|note| [code::REMOVE_THEN_APPLY, code::REMOVAL_UNFINISHED].contains(&note.code.as_str()));
    let unreachable = health.hosts.iter().find(|h| !h.reached && !h.notes.iter().any(implies_host_is_up))?;
    (health.state != State::Lost && !has_maintenance && !removed).then_some(&unreachable.host)
}

/// Whether a connection error shows that the host is powered on: it is stalled, or the port, the key or the account is
/// wrong.
pub(crate) fn implies_host_is_up(why: &Note) -> bool {
    [code::HOST_REFUSES, code::SSH_CONNECTION_REFUSED, code::SSH_HANDSHAKE, code::HOST_UNRESPONSIVE, code::HOST_ERROR]
        .contains(&why.code.as_str())
        || (why.code == code::SSH_TIMEOUT && why.args.get("phase").is_some_and(|phase| phase != "connect"))
        || why.inner("error").is_some_and(|inner| implies_host_is_up(&inner))
}
