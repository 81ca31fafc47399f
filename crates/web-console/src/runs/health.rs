//! The cluster's health at the end of a run.

use std::collections::BTreeSet;

use messages::Texts;
use planner::health::{CapabilityHealth, Health, State};
use report::{Line, Tone};

use super::block::block;
use crate::api::{Block, Named};

fn describe(state: State, texts: &Texts) -> Line {
    match state {
        State::Healthy => Line::new(Tone::Good, "state-healthy", &[], texts),
        State::Degraded => Line::new(Tone::Warning, "state-degraded", &[], texts),
        State::Lost => Line::new(Tone::Bad, "state-lost", &[], texts),
    }
}

/// Renders the state of the cluster and of its capabilities.
pub fn capabilities_renderer(health: &Health) -> impl Fn(&Texts) -> Vec<Block> + use<> {
    let (state, capabilities) = (health.state, health.capabilities.clone());
    move |texts| {
        let text = texts.get("console-run-health", &[("state", describe(state, texts).text)]);
        let subjects =
            capabilities.iter().flat_map(|c| if c.parts.is_empty() { std::slice::from_ref(c) } else { &c.parts });
        let lines = subjects.flat_map(|subject| capability_lines(subject, texts));
        std::iter::once(Block::Title { text }).chain(lines.map(block)).collect()
    }
}

/// Renders the problems of hosts, and of components that are not in `explained`.
pub fn problems_renderer(health: &Health, explained: &BTreeSet<&str>) -> impl Fn(&Texts) -> Vec<Line> + use<> {
    let mut health = health.clone();
    // An unreachable host is reported once, not for each of its components.
    health.components.retain(|it| {
        !explained.contains(it.component.as_str()) && (it.healthy + it.unreachable < it.total || !it.notes.is_empty())
    });
    move |texts| problem_lines(&health, texts)
}

fn problem_lines(health: &Health, texts: &Texts) -> Vec<Line> {
    let mut lines = Vec::new();
    for host in health.hosts.iter().filter(|host| !host.reached) {
        lines
            .extend(host.notes.iter().map(|note| Line::from_note(Tone::Warning, note, texts).with_subject(&host.host)));
    }
    for component in &health.components {
        let arguments = [("healthy", component.healthy.to_string()), ("total", component.total.to_string())];
        let name = Named::component(&component.component, texts).title;
        lines.push(Line::new(Tone::Warning, "console-run-members", &arguments, texts).with_subject(name));
        lines.extend(
            component.notes.iter().map(|(host, note)| Line::from_note(Tone::Warning, note, texts).with_subject(host)),
        );
    }
    lines.extend(health.owed.iter().map(|note| Line::from_note(Tone::Warning, note, texts)));
    lines.extend(health.remarks.iter().map(|note| Line::from_note(Tone::Plain, note, texts)));
    lines
}

fn capability_lines(health: &CapabilityHealth, texts: &Texts) -> Vec<Line> {
    let name =
        texts.subject(&components::Subject { capability: health.capability, service: health.service.clone() }.id());
    let mut state = describe(health.state, texts);
    if let Some(margin) = health.margin {
        state.text =
            texts.get("console-run-capability-margin", &[("state", state.text), ("margin", margin.to_string())]);
    }
    let tone = if health.state == State::Healthy { Tone::Plain } else { state.tone };
    let notes = health.notes.iter().map(|note| Line::from_note(tone, note, texts));
    std::iter::once(state).chain(notes).map(|line| line.with_subject(&name)).collect()
}
