//! Refuses a cluster file that cannot be applied completely, before any step runs. A partial run would leave a cluster
//! that matches neither the old file nor the new one.

use std::collections::BTreeSet;

use components::{ClusterFacts, Component, Start};
use model::{Cluster, HostName};
use wire::{Fact, Facts, Note, code};

use super::{Check, Finding, Severity};
use crate::{desired, host_removal, leftovers, select::Selection};

/// The last applied cluster: the newest file that any host stores.
pub fn applied<'f>(facts: impl Iterator<Item = &'f Facts>) -> Option<Cluster> {
    model::parse(&newest_state(facts)?.file).ok()
}

/// The cluster that was applied before [`applied`].
pub fn applied_before<'f>(facts: impl Iterator<Item = &'f Facts>) -> Option<Cluster> {
    model::parse(newest_state(facts)?.previous.as_ref()?).ok()
}

fn newest_state<'f>(facts: impl Iterator<Item = &'f Facts>) -> Option<&'f wire::ClusterState> {
    facts.filter_map(|f| f.state.as_ref()).max_by_key(|s| s.version())
}

pub(super) fn check(check: &mut Check<'_>, recover_with: Option<&HostName>, selection: &Selection) {
    let applied = applied(check.facts.values());
    // A recovery may give the names of lost hosts to other machines.
    let state = newest_state(check.facts.values()).filter(|state| recover_with.is_none() || !state.moves.is_empty());
    if let Some(note) = state.and_then(|state| super::readdress::needs_relocation(check, state, applied.as_ref())) {
        return check.add_for_cluster(Severity::Error, note);
    }
    if let Some(note) = refused_change(check, applied.as_ref()) {
        // The hosts were queried according to the new file, so further findings would be misleading.
        return check.add_for_cluster(Severity::Error, note);
    }
    let view = ClusterFacts { cluster: check.cluster, facts: check.facts, recover_with };
    let switched = engine_switches(check, view, applied.as_ref());
    let mut omitted_hosts = hosts_missing_from_file(check, applied.as_ref());
    // The omitted hosts were not queried, so their groups seem unable to accept new members.
    let partly_queried = applied.as_ref().filter(|_| !omitted_hosts.is_empty() && recover_with.is_none());
    let is_new = |applied: &Cluster, host: &HostName| applied.host(host).is_none_or(|host| host.replaces.is_some());
    check_agreement(check, view, selection);
    for component in components::all() {
        let membership = component.membership().plan(view);
        // A host that only lost a role is reported by `check_unwanted_data`.
        let is_omitted = |name: &String| check.cluster.host(&HostName::from(name.as_str())).is_none();
        omitted_hosts.extend(membership.unknown_members.into_iter().filter(is_omitted));
        for (host, start) in membership.starts {
            let Start::Refused(note) = start else { continue };
            // The finding about the engine switch already explains the conflicting data.
            let explained = switched.contains(component.id())
                || (is_foreign_data_error(&note) && !switched.is_empty())
                || (component.data_unit().is_some()
                    && !is_foreign_data_error(&note)
                    && partly_queried.is_some_and(|applied| is_new(applied, &host)));
            if selection.covers(component.id(), &host) && !explained {
                refuse_member(check, &host, note);
            }
        }
    }
    // Recovering from one host declares the others permanently lost, so new machines may have any names.
    if !omitted_hosts.is_empty() && recover_with.is_none() {
        let successors = applied.iter().flat_map(host_removal::unfinished_replacements);
        let unfinished: Vec<_> =
            successors.filter(|note| note.args.get("successor").is_some_and(|new| omitted_hosts.remove(new))).collect();
        let hosts: Vec<_> = omitted_hosts.into_iter().collect();
        let others = (!hosts.is_empty()).then(|| Note::new(host_removal::NOT_IN_FILE).with("hosts", hosts.join(", ")));
        unfinished.into_iter().chain(others).for_each(|note| check.add_for_cluster(Severity::Error, note));
    }
    check_new_hosts(check, applied.as_ref());
    check_unwanted_data(check, &switched, recover_with, applied.as_ref());
    check_obstacles(check, selection);
    check_settings(check, selection);
}

/// The checks of [`check`] whose result does not depend on the current members of any group.
pub(super) fn check_without_groups(check: &mut Check<'_>, selection: &Selection) {
    let applied = applied(check.facts.values());
    let view = ClusterFacts { cluster: check.cluster, facts: check.facts, recover_with: None };
    let switched = engine_switches(check, view, applied.as_ref());
    check_new_hosts(check, applied.as_ref());
    check_unwanted_data(check, &switched, None, applied.as_ref());
    check_settings(check, selection);
    check_agreement(check, view, selection);
    check.findings.extend(host_refusals(view, &Vec::from_iter(view.facts.keys().cloned()), selection));
}

/// Reports hosts that cannot use a setting that must be the same across the cluster.
fn check_agreement(check: &mut Check<'_>, view: ClusterFacts<'_>, selection: &Selection) {
    for component in components::all() {
        for (host, note) in component.agreement(view).refusals {
            if selection.covers(component.id(), &host) {
                refuse_member(check, &host, note);
            }
        }
    }
}

/// Reports obstacles to a component on a host where it is new. A host that already serves its data is skipped.
fn check_obstacles(check: &mut Check<'_>, selection: &Selection) {
    for component in components::all() {
        for host in component.hosts(check.cluster).into_iter().filter(|h| selection.covers(component.id(), &h.name)) {
            let Some(facts) = check.facts.get(&host.name) else { continue };
            if component.data_unit().is_some_and(|unit| facts.owned.contains(&format!("unit:{unit}"))) {
                continue;
            }
            for query in component.queries(check.cluster, host) {
                if let Some(Fact::Obstacle(Some(note))) = facts.answers.get(&query.key()) {
                    check.add_for_host(Severity::Error, host, note.clone());
                }
            }
        }
    }
}

/// Reports settings that a server rejects, because it would fail to restart with them.
fn check_settings(check: &mut Check<'_>, selection: &Selection) {
    let cluster = check.cluster;
    for (host, facts) in check.hosts() {
        let selected = components::components_on_host(cluster, host)
            .filter(|component| selection.covers(component.id(), &host.name));
        for query in selected.flat_map(|component| component.queries(cluster, host)) {
            let Some(Fact::ServerSettings(Some(note))) = facts.answers.get(&query.key()) else { continue };
            // A server rejects a setting on all hosts alike, but directories and disk space differ between hosts.
            if note.code == code::SETTINGS_REFUSED {
                check.add_once(Severity::Error, note.clone());
            } else {
                check.add_for_host(Severity::Error, host, note.clone());
            }
        }
    }
}

fn is_foreign_data_error(note: &Note) -> bool {
    note.code.ends_with(code::FOREIGN_DATA_SUFFIX)
}

/// The refusals on these hosts that do not depend on other group members. Some of them need preflight's facts.
pub fn host_refusals(view: ClusterFacts<'_>, hosts: &[HostName], selection: &Selection) -> Vec<Finding> {
    let mut check = Check { cluster: view.cluster, facts: view.facts, findings: Vec::new() };
    // With a refused change in the file, further findings would be misleading.
    if refused_change(&check, applied(view.facts.values()).as_ref()).is_some() {
        return vec![];
    }
    for component in components::all().iter().filter(|component| component.descriptor().refusals_are_per_host) {
        for (host, start) in component.membership().plan(view).starts {
            if let Start::Refused(note) = start
                && selection.covers(component.id(), &host)
            {
                refuse_member(&mut check, &host, note);
            }
        }
    }
    check_obstacles(&mut check, selection);
    check.findings.retain(|finding| finding.host.as_ref().is_some_and(|host| hosts.contains(host)));
    check.findings
}

fn refused_change(check: &Check<'_>, applied: Option<&Cluster>) -> Option<Note> {
    components::all().iter().find_map(|c| c.preflight().change_refusal(applied?, check.cluster))
}

/// Reports a member that cannot start. Identical refusals are reported once, on the host that they concern.
fn refuse_member(check: &mut Check<'_>, host: &HostName, note: Note) {
    let data_host = note.args.get("hosts").filter(|_| is_foreign_data_error(&note));
    let (host, note) = match data_host {
        Some(other) => {
            let schemas = note.args.get("schemas").cloned().unwrap_or_default();
            (HostName::from(other.as_str()), Note::new("preflight-foreign-data").with("schemas", schemas))
        }
        None => (host.clone(), note),
    };
    let is_reported = check.findings.iter().any(|f| f.host.as_ref() == Some(&host) && f.note == note);
    if let (Some(host), false) = (check.cluster.host(&host), is_reported) {
        check.add_for_host(Severity::Error, host, note);
    }
}

/// The cluster's hosts that the file has neither by name nor by address. They would keep running unmanaged, and their
/// keepalived would take the virtual IPs.
fn hosts_missing_from_file(check: &Check<'_>, applied: Option<&Cluster>) -> BTreeSet<String> {
    if check.facts.values().all(|f| f.came_up.is_empty()) {
        return BTreeSet::new();
    }
    let removed = newest_state(check.facts.values()).map(|state| state.left.as_slice()).unwrap_or_default();
    let dropped = applied.into_iter().flat_map(|applied| host_removal::dropped_hosts(applied, check.cluster));
    dropped.map(|host| host.name.to_string()).filter(|name| !removed.contains(name)).collect()
}

/// Reports new hosts of a running cluster that are unreachable. After a typo in an address, the other members would
/// wait for a host that never joins.
fn check_new_hosts(check: &mut Check<'_>, applied: Option<&Cluster>) {
    let Some(applied) = applied else { return };
    let (cluster, facts) = (check.cluster, check.facts);
    for host in host_removal::added_hosts(applied, cluster).into_iter().filter(|host| !facts.contains_key(&host.name)) {
        let note = Note::new("preflight-newcomer-silent").with("address", host.address);
        check.add_for_host(Severity::Error, host, note);
    }
}

/// Reports a switch of engines over existing data, such as from Galera to replication, and returns both components. The
/// new engine decides whose data it is, because the last stored file may never have been executed.
fn engine_switches(check: &mut Check<'_>, view: ClusterFacts<'_>, applied: Option<&Cluster>) -> BTreeSet<&'static str> {
    let with_data = || components::all().iter().copied().filter(|c| c.data_unit().is_some());
    let refuses = |c: &dyn Component| c.membership().plan(view).starts.values().any(|s| matches!(s, Start::Refused(_)));
    let mut switched = BTreeSet::new();
    for old in with_data().filter(|c| applied.is_some_and(|a| !c.hosts(a).is_empty())) {
        let is_replacement = |c: &&dyn Component| c.data_unit() == old.data_unit() && c.id() != old.id();
        let new = with_data().filter(is_replacement).find(|c| !c.hosts(check.cluster).is_empty());
        if let Some(new) = new.filter(|c| refuses(*c)) {
            let note = Note::new("preflight-engine-exchanged").with("was", old.id()).with("now", new.id());
            check.add_for_cluster(Severity::Error, note);
            switched.extend([old.id(), new.id()]);
        }
    }
    switched
}

/// Reports data that a host serves although the file no longer assigns it to that host.
fn check_unwanted_data(
    check: &mut Check<'_>,
    switched: &BTreeSet<&str>,
    recover_with: Option<&HostName>,
    applied: Option<&Cluster>,
) {
    let parts = desired::parts(check.cluster, check.facts, recover_with, desired::EngineSource::Packages);
    for (host, keys) in leftovers::leftovers(&parts, check.facts) {
        let engines = keys.iter().filter_map(|k| leftovers::data_owner(k)).filter(|c| !switched.contains(c.id()));
        for engine in engines.collect::<Vec<_>>() {
            if let Some(host) = check.cluster.host(&host) {
                // A host that was removed as lost, and has returned.
                let was_removed = applied.is_some_and(|a| a.host(&host.name).is_none());
                let note = if was_removed {
                    Note::new("preflight-data-of-former").with("host", &host.name).with("address", host.address)
                } else {
                    Note::new("preflight-data-unwanted").with("kind", engine.id())
                };
                check.add_for_host(Severity::Error, host, note.with("unit", engine.data_unit().unwrap_or_default()));
            }
        }
    }
}
