//! The status: capabilities with their failure tolerance, components, hosts and advice.

use std::collections::BTreeSet;

use messages::Texts;
use planner::health::{ComponentHealth, Health, State};
use report::diagnosis::{Diagnosis, subjects};
use report::status::{
    component_state, is_unknown, maintenance_remarks, merge_similar, possibly_lost, unreachable_members,
};
use wire::{Note, code};

use super::{BAD, BOLD, DIM, GOOD, WARN, table};

fn style(state: State) -> anstyle::Style {
    match state {
        State::Healthy => GOOD,
        State::Degraded => WARN,
        State::Lost => BAD,
    }
}

fn state_label(state: State, texts: &Texts) -> String {
    texts.plain(match state {
        State::Healthy => "state-healthy",
        State::Degraded => "state-degraded",
        State::Lost => "state-lost",
    })
}

/// Like `state_label`, but "unknown" instead of "down" if no host could be queried.
fn state_label_or_unknown(state: State, health: &Health, texts: &Texts) -> String {
    if state == State::Lost && is_unknown(health) { texts.plain("state-unknown") } else { state_label(state, texts) }
}

/// Prints a table whose rows are coloured by their state; the first row is the heading.
fn print_table(rows: Vec<(Option<State>, Vec<String>)>) {
    let (states, cells): (Vec<_>, Vec<_>) = rows.into_iter().unzip();
    for (state, line) in states.into_iter().zip(table(&cells)) {
        match state {
            None => println!("{BOLD}{line}{BOLD:#}"),
            Some(State::Healthy) => println!("{line}"),
            Some(state) => {
                let style = style(state);
                println!("{style}{line}{style:#}");
            }
        }
    }
}

/// Prints the capabilities and their remaining failure tolerance. Each note appears once, unless it is in `reported`.
fn capability_table(health: &Health, reported: &BTreeSet<&Note>, texts: &Texts) {
    let mut rows = vec![(
        None,
        ["column-capability", "column-state", "column-margin", "column-message"].map(|c| texts.plain(c)).to_vec(),
    )];
    let mut shown = reported.clone();
    for (subject, c) in subjects(health) {
        let margin = match (c.margin, c.full_margin) {
            _ if c.external => texts.plain("margin-external"),
            (Some(now), Some(full)) if now == full => now.to_string(),
            (Some(now), Some(full)) => texts.get("margin-of", &[("now", now.to_string()), ("full", full.to_string())]),
            _ => "-".to_owned(),
        };
        let notes: Vec<_> = c.notes.iter().filter(|note| shown.insert(*note)).map(|n| texts.note(n)).collect();
        let name = texts.subject(&subject.id());
        rows.push((
            Some(c.state),
            vec![
                name,
                state_label_or_unknown(c.state, health, texts),
                margin,
                notes.join(&texts.plain("page-semicolon")),
            ],
        ));
    }
    print_table(rows);
    // Several capabilities may depend on one address.
    let with_commands: BTreeSet<&Note> = health.capabilities.iter().flat_map(|c| &c.notes).collect();
    for note in with_commands.difference(reported).filter(|note| note.args.contains_key("lines")) {
        let holder = note.args.get("holder").cloned().unwrap_or_default();
        println!("\n{}", texts.get("commands-for", &[("host", holder)]));
        super::print_commands(note);
    }
}

/// Why a component is not healthy. Notes that differ only in their host are merged.
fn reasons(component: &ComponentHealth, health: &Health, reported: &BTreeSet<&Note>, texts: &Texts) -> String {
    let notes = component.notes.iter().filter(|(_, note)| !reported.contains(note));
    let notes = merge_similar(notes, health, texts).into_iter().map(|(host, _, text)| format!("{host}: {text}"));
    let shown = unreachable_members(component, health, texts).into_iter().chain(notes);
    shown.collect::<Vec<_>>().join(&texts.plain("page-semicolon"))
}

fn component_table<'c>(
    components: impl IntoIterator<Item = &'c ComponentHealth>,
    health: &Health,
    reported: &BTreeSet<&Note>,
    texts: &Texts,
) {
    let mut rows =
        vec![(None, ["column-service", "column-healthy", "column-message"].map(|c| texts.plain(c)).to_vec())];
    let mut commands = Vec::new();
    for c in components {
        commands.extend(c.notes.iter().filter(|(_, n)| n.args.contains_key("lines") && !reported.contains(n)));
        rows.push((
            Some(component_state(c)),
            vec![
                if c.component.contains('/') {
                    c.component.clone()
                } else {
                    texts.plain(&format!("component-{}", c.component))
                },
                format!("{}/{}", c.healthy, c.total),
                reasons(c, health, reported, texts),
            ],
        ));
    }
    print_table(rows);
    for (host, note) in commands {
        println!("\n{}", texts.get("commands-for", &[("host", host.to_string())]));
        super::print_commands(note);
    }
}

/// The checks of an installed platform. Each note has its own line, because it contains instructions.
fn platform(health: &Health, reported: &BTreeSet<&Note>, texts: &Texts) {
    let mut rows = vec![(None, ["column-platform", "column-healthy"].map(|c| texts.plain(c)).to_vec())];
    for check in &health.platform {
        let state = if check.notes.is_empty() { State::Healthy } else { State::Degraded };
        let name = texts.plain(&format!("check-{}", check.check));
        let count =
            if check.total == 0 { texts.plain("check-unasked") } else { format!("{}/{}", check.healthy, check.total) };
        rows.push((Some(state), vec![name, count]));
    }
    print_table(rows);
    let notes: Vec<_> =
        health.platform.iter().flat_map(|check| &check.notes).filter(|(_, note)| !reported.contains(note)).collect();
    for (index, (_, note)) in
        notes.iter().enumerate().filter(|(index, (_, note))| notes[..*index].iter().all(|(_, n)| n != note))
    {
        let hosts: Vec<_> = notes[index..].iter().filter(|(_, n)| n == note).map(|(host, _)| host.as_str()).collect();
        println!("{WARN}!{WARN:#} {}: {}", hosts.join(", "), texts.note(note));
        super::print_commands(note);
    }
    println!();
}

/// The status at the end of a run: the capabilities, and the unhealthy components with their causes. Components in
/// `explained` were already reported, and are omitted.
pub fn brief(health: &Health, explained: &BTreeSet<&str>, texts: &Texts) {
    capability_table(health, &BTreeSet::new(), texts);
    let unhealthy = health.components.iter().filter(|c| component_state(c) != State::Healthy);
    let unhealthy: Vec<_> = unhealthy.filter(|c| !explained.contains(c.component.as_str())).collect();
    if !unhealthy.is_empty() {
        println!();
        component_table(unhealthy, health, &BTreeSet::new(), texts);
    }
    remarks(health, texts);
}

fn remarks(health: &Health, texts: &Texts) {
    for note in &health.remarks {
        println!("{DIM}{}{DIM:#}", texts.note(note));
    }
}

pub fn show(health: &Health, texts: &Texts) {
    show_with(health, None, Detail::default(), texts);
}

/// The lists to print in full.
#[derive(Clone, Copy, Default)]
pub struct Detail {
    pub all_workloads: bool,
    pub all_hosts: bool,
}

pub fn show_with(
    health: &Health,
    diagnosis: Option<&Diagnosis>,
    Detail { all_workloads, all_hosts }: Detail,
    texts: &Texts,
) {
    let s = style(health.state);
    println!("{BOLD}{}{BOLD:#}  {s}{}{s:#}", health.cluster, state_label_or_unknown(health.state, health, texts));
    // Every check fails on a cluster that is not deployed.
    let is_deployed = health.owed.iter().all(|note| note.code != ops::status::NOT_DEPLOYED);
    match diagnosis.filter(|_| is_deployed) {
        Some(diagnosis) => super::diagnosis::show(diagnosis, texts),
        None => pending_changes_and_unreachable_hosts(health, texts),
    }
    if !is_deployed {
        return;
    }
    let causes = diagnosis.into_iter().flat_map(|diagnosis| &diagnosis.causes);
    let reported: &BTreeSet<&Note> = &causes.flat_map(|cause| &cause.reported).collect();
    println!();
    capability_table(health, reported, texts);
    println!();
    component_table(&health.components, health, reported, texts);
    println!();
    if !health.platform.is_empty() {
        platform(health, reported, texts);
    }
    if let Some(placement) = &health.placement {
        super::placement::show(placement, all_workloads, texts);
    }

    let mut rows = vec![(
        None,
        ["column-node", "column-address", "column-roles", "column-state"].map(|c| texts.plain(c)).to_vec(),
    )];
    let (listed, groups) = super::host_groups::split(&health.hosts, all_hosts);
    for h in listed {
        let roles: Vec<_> = h.roles.iter().map(|r| r.as_str()).collect();
        let state = if h.reached { state_label(h.state, texts) } else { texts.plain("state-unreachable") };
        rows.push((Some(h.state), vec![h.host.to_string(), h.address.clone(), roles.join(","), state]));
    }
    for (roles, count) in &groups {
        let roles: Vec<_> = roles.iter().map(|r| r.as_str()).collect();
        let hosts = texts.get("status-host-group", &[("count", count.to_string())]);
        rows.push((
            Some(State::Healthy),
            vec![hosts, "-".to_owned(), roles.join(","), state_label(State::Healthy, texts)],
        ));
    }
    print_table(rows);
    if !groups.is_empty() {
        println!("{DIM}{}{DIM:#}", texts.plain("status-hosts-summarised"));
    }
    for line in super::builds::describe(&health.hosts, crate::build_id::ID, texts) {
        println!("{DIM}{line}{DIM:#}");
    }
    if let Some(host) = possibly_lost(health) {
        println!("{DIM}{}{DIM:#}", texts.get("host-gone-for-good", &[("host", host.to_string())]));
    } else if diagnosis.is_some_and(|diagnosis| !diagnosis.last_resort.is_empty()) {
        println!("{DIM}{}{DIM:#}", texts.plain("diagnosis-last-resort"));
    }
    remarks(health, texts);
}

fn pending_changes_and_unreachable_hosts(health: &Health, texts: &Texts) {
    for note in &health.owed {
        println!("{WARN}!{WARN:#} {}", texts.note(note));
    }
    for h in health.hosts.iter().filter(|h| !h.reached) {
        for note in &h.notes {
            println!("{WARN}!{WARN:#} {}: {}", h.host, texts.note(note));
        }
    }
}

/// The hosts with their active roles.
pub fn hosts(health: &Health, texts: &Texts) {
    let heading = ["column-node", "column-address", "column-roles", "column-state", "column-leads"];
    let mut rows = vec![(None, heading.map(|c| texts.plain(c)).to_vec())];
    let maintenance_notes = maintenance_remarks(health);
    for h in &health.hosts {
        let roles: Vec<_> = h.roles.iter().map(|r| r.as_str()).collect();
        let state =
            match maintenance_notes.clone().find(|n| h.only_yields_roles() && n.args.get("host") == Some(&h.host.0)) {
                Some(note) if note.code == code::HOST_DRAINED => texts.plain("state-drained"),
                Some(_) => texts.plain("state-maintenance"),
                None if h.reached => state_label(h.state, texts),
                None => texts.plain("state-unreachable"),
            };
        let active_roles: Vec<_> = h.leads.iter().map(|role| texts.role(role)).collect();
        let active_roles = if active_roles.is_empty() { "-".to_owned() } else { active_roles.join(", ") };
        rows.push((Some(h.state), vec![h.host.to_string(), h.address.clone(), roles.join(","), state, active_roles]));
    }
    print_table(rows);
    for note in maintenance_notes {
        println!("{DIM}{}{DIM:#}", texts.note(note));
    }
}

/// Prints the health, or a part of it, as JSON. Each note has its code and its message.
pub fn json(health: &impl serde::Serialize, texts: &Texts) {
    let mut value = serde_json::to_value(health).unwrap_or_default();
    add_messages(&mut value, texts);
    super::json(&value);
}

fn add_messages(value: &mut serde_json::Value, texts: &Texts) {
    match value {
        serde_json::Value::Array(items) => items.iter_mut().for_each(|v| add_messages(v, texts)),
        serde_json::Value::Object(map) => {
            if let Ok(note) = serde_json::from_value::<wire::Note>(serde_json::Value::Object(map.clone())) {
                map.insert("message".to_owned(), texts.note(&note).into());
            } else {
                map.values_mut().for_each(|v| add_messages(v, texts));
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_removed_host_is_not_suggested_for_replacement() {
        let host = planner::health::HostHealth {
            host: "node3".into(),
            address: "10.88.0.13".to_owned(),
            roles: vec![],
            reached: false,
            state: State::Lost,
            leads: BTreeSet::new(),
            build: None,
            isolated: false,
            notes: vec![Note::new("host-unreachable")],
        };
        for (code, is_suggested) in [("host-older", true), ("remove-then-apply", false), ("removal-not-ended", false)] {
            let health = Health {
                cluster: "demo".to_owned(),
                state: State::Degraded,
                capabilities: vec![],
                components: vec![],
                hosts: vec![host.clone()],
                platform: vec![],
                placement: None,
                remarks: vec![],
                owed: vec![Note::new(code).with("hosts", "node3")],
            };
            assert_eq!(possibly_lost(&health), is_suggested.then_some(&host.host), "{code}");
        }
    }

    #[test]
    fn a_component_that_is_down_lists_its_unreachable_hosts() {
        let host = |name: &str, reached| planner::health::HostHealth {
            host: name.into(),
            address: String::new(),
            roles: vec![],
            reached,
            state: State::Degraded,
            leads: BTreeSet::new(),
            build: None,
            isolated: false,
            notes: vec![],
        };
        let health = Health {
            cluster: "demo".to_owned(),
            state: State::Degraded,
            capabilities: vec![],
            components: vec![],
            hosts: vec![host("node1", true), host("node3", false)],
            platform: vec![],
            placement: None,
            remarks: vec![],
            owed: vec![],
        };
        let texts = Texts::choose(Some("en"));
        let message = texts.get("status-members-unreachable", &[("hosts", "node3".to_owned())]);
        for (healthy, failed, expected) in [(0, "node3", message.as_str()), (1, "node3", ""), (0, "node1", "")] {
            let component = ComponentHealth {
                component: "kube-snapshots".to_owned(),
                healthy,
                total: healthy + 1,
                unreachable: usize::from(failed == "node3"),
                failed: vec![failed.into()],
                notes: vec![],
            };
            assert_eq!(
                reasons(&component, &health, &BTreeSet::new(), &texts),
                expected,
                "{healthy} healthy, {failed} failed"
            );
        }
    }

    #[test]
    fn each_active_role_has_its_own_label() {
        let texts = Texts::choose(Some("en"));
        let labels =
            ["vip-my-api", &wire::singleton::leader_role("my-store"), "etcd", "writer"].map(|role| texts.role(role));
        assert_eq!(labels, ["address of my-api", "service my-store", "etcd", "database writes"]);
    }
}
