//! Advice on the cluster's health, most urgent first. Safe remedies come before those that discard data.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use messages::Texts;
use model::{Cluster, HostName};
use planner::health::{ComponentHealth, Health, HostHealth, State};
use wire::Note;

use crate::phrases;
use crate::status::{implies_host_is_up, maintenance_remarks, merge_similar, possibly_lost};

/// The code of the remark that the host that collected the health may itself be isolated.
pub const ISOLATED_CODE: &str = "advice-maybe-isolated";
/// The code of the remark that the web console's host list differs from the one that was applied last.
pub const OUTDATED_CODE: &str = "advice-console-outdated";
/// The code of the remark that the history shows an ongoing network partition.
pub const PARTITIONED_CODE: &str = "advice-partitioned";

/// The codes of findings that announce an automatic failover, which needs a quorum.
const FAILOVER_CODES: [&str; 1] = [wire::code::AGENT_NO_WRITER];
/// The components that `apply --recover-with` can restart from one member.
const RECOVERABLE: [&str; 2] = ["etcd", "galera"];
/// The maximum number of host findings that are listed. Each host's page lists all of its findings.
const MAX_FINDINGS: usize = 20;
const MAX_NAMES: usize = 10;

pub struct Advice {
    pub host: Option<HostName>,
    /// The note's `lines` argument has the commands to run.
    pub note: Note,
    pub text: String,
}

pub fn advice(cluster: &Cluster, health: &Health, texts: &Texts) -> Vec<Advice> {
    let general = |note: Note| Advice { host: None, text: texts.note(&note), note };
    let in_maintenance: BTreeSet<&str> =
        maintenance_remarks(health).filter_map(|note| Some(note.args.get("host")?.as_str())).collect();
    let unreachable: Vec<&HostHealth> = health.hosts.iter().filter(|host| !host.reached).collect();
    // A host in maintenance is expected to be down, unless clients need it now.
    let missing =
        unreachable.iter().filter(|host| health.state == State::Lost || !in_maintenance.contains(host.host.as_str()));
    let (running, down): (Vec<&HostHealth>, Vec<&HostHealth>) =
        missing.copied().partition(|host| host.notes.iter().any(implies_host_is_up));
    let names = |hosts: &[&HostHealth]| {
        let names: Vec<_> = hosts.iter().map(|host| host.host.to_string()).collect();
        phrases::list(texts, &names, MAX_NAMES)
    };
    let advice_for = |hosts: &[&HostHealth], note: Note| {
        let note = note.with("hosts", names(hosts)).with("count", hosts.len()).with("lines", "quorate status");
        (!hosts.is_empty()).then(|| general(note))
    };
    let bring_back = match health.state {
        State::Lost => Note::new("advice-bring-back-outage"),
        _ => Note::new("advice-bring-back"),
    };
    let mut all: Vec<_> = health.remarks.iter().filter(|note| is_caveat(note)).cloned().map(general).collect();
    all.extend(advice_for(&down, bring_back));
    all.extend(advice_for(&running, Note::new("advice-check-access")));
    // An unfinished change explains the findings of the components that it has not deployed yet.
    all.extend(health.owed.iter().cloned().map(general));

    // While hosts are unreachable, a finding that suggests no command is only a symptom.
    let is_cause = |it: &Advice| unreachable.is_empty() || it.text.contains('`') || it.note.args.contains_key("lines");
    let has_quorum = !health.components.iter().any(has_lost_quorum);
    let is_useful = |it: &Advice| is_cause(it) && (has_quorum || !FAILOVER_CODES.contains(&it.note.code.as_str()));
    let mut capabilities: Vec<_> = health.capabilities.iter().collect();
    capabilities.sort_by_key(|capability| Reverse(capability.state));
    let mut listed = BTreeSet::new();
    let notes = capabilities.into_iter().flat_map(|capability| &capability.notes).filter(|note| listed.insert(*note));
    let on_holder = |note: &Note| {
        let holder = note.args.get("holder").filter(|_| note.args.contains_key("lines"));
        Advice { host: holder.map(|host| host.as_str().into()), ..general(note.clone()) }
    };
    all.extend(notes.map(on_holder).filter(is_useful));
    all.extend(findings(health, texts).into_iter().filter(is_useful).take(MAX_FINDINGS));

    // These remedies discard data, and an outdated web console may name the wrong hosts.
    if health.remarks.iter().any(|note| note.code == OUTDATED_CODE) {
        return all;
    }
    all.extend(possibly_lost(health).map(|host| {
        let command = format!("quorate node replace --lost {host} NAME=ADDRESS");
        general(Note::new("advice-replace").with("host", host).with("lines", command))
    }));
    if running.is_empty() && !down.is_empty() {
        all.extend(last_resort(cluster, health).map(|note| general(note.with("hosts", names(&down)))));
    }
    all
}

/// Whether a remark limits how far the other advice can be trusted. Such remarks are listed first.
pub fn is_caveat(remark: &Note) -> bool {
    [ISOLATED_CODE, OUTDATED_CODE, PARTITIONED_CODE].contains(&remark.code.as_str())
}

fn has_lost_quorum(group: &ComponentHealth) -> bool {
    RECOVERABLE.contains(&group.component.as_str()) && group.healthy == 0
}

/// The findings of components and of the platform, except on hosts that merely hand over their roles for maintenance.
fn findings(health: &Health, texts: &Texts) -> Vec<Advice> {
    let yielding: BTreeSet<_> =
        health.hosts.iter().filter(|host| host.only_yields_roles()).map(|host| &host.host).collect();
    let component_notes = health.components.iter().flat_map(|component| &component.notes);
    let platform_notes = health.platform.iter().flat_map(|check| &check.notes);
    let mut listed = BTreeSet::new();
    let notes = component_notes.filter(|(host, _)| !yielding.contains(host)).chain(platform_notes);
    let merged = merge_similar(notes.filter(|finding| listed.insert(*finding)), health, texts).into_iter();
    merged.map(|(host, note, text)| Advice { host: Some(host.clone()), note: note.clone(), text }).collect()
}

/// The advice for the case that the unreachable hosts never return. If they have all copies of the database, restore a
/// backup. Otherwise, if a group has lost its quorum because at least half of its members are unreachable, recover from
/// a survivor.
fn last_resort(cluster: &Cluster, health: &Health) -> Option<Note> {
    let is_reached = |name: &&HostName| health.hosts.iter().any(|host| host.reached && host.host == **name);
    let databases = cluster.database_members();
    let with_data: Vec<_> = databases.iter().map(|host| &host.name).filter(is_reached).collect();
    if with_data.is_empty() && !databases.is_empty() {
        return Some(Note::new("advice-restore-backup"));
    }
    let lacks_quorum = |group: &&ComponentHealth| has_lost_quorum(group) && 2 * group.unreachable >= group.total;
    let groups = || health.components.iter().filter(lacks_quorum);
    let includes_galera = groups().any(|group| group.component == "galera");
    let members = groups().flat_map(|group| components::hosts_of(cluster, &group.component));
    let survivors: Vec<_> = members.map(|host| &host.name).filter(is_reached).collect();
    let candidates = survivors.iter().copied().filter(|name| !includes_galera || with_data.contains(name));
    // Prefer a survivor that is in both groups, because it recovers both.
    let survivor = candidates.min_by_key(|name| {
        Reverse((survivors.iter().filter(|other| *other == name).count(), with_data.contains(name)))
    })?;
    let (galera, first) = if includes_galera { ("yes", "quorate db status\n") } else { ("no", "") };
    let commands = format!("{first}quorate apply --recover-with {survivor}\nquorate secret rotate --authorities");
    Some(Note::new("advice-last-resort").with("survivor", survivor).with("galera", galera).with("lines", commands))
}
