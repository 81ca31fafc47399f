//! The failure tolerance before, during and after a change, for each capability whose tolerance drops meanwhile. The
//! runner disrupts one component on one host at a time, so the worst step determines it.

use std::collections::BTreeSet;

use components::{Losses, Rule, Subject};
use model::{Cluster, HostName};
use wire::Note;

use crate::health::MARGIN_LIMIT;
use crate::plan::{ChangeKind, Plan, Step};

type IsUp<'a> = &'a dyn Fn(&str, &HostName) -> bool;

/// The temporary losses of tolerance during a plan that changes `before` into `after`.
pub fn losses_during_plan(before: &Cluster, after: &Cluster, plan: &Plan) -> Vec<Note> {
    let has_change = |step: &Step, kind| step.changes.iter().any(|change| change.kind == kind);
    let starting: Vec<_> = plan.steps.iter().filter(|step| has_change(step, ChangeKind::Start)).collect();
    let reached = |_: &str, host: &HostName| !plan.absent.contains_key(host);
    let is_up =
        |c: &str, host: &HostName| reached(c, host) && !starting.iter().any(|step| affects(before, step, c, host));
    let is_disruptive = |step: &Step| {
        components::by_id(&step.component).is_some_and(|c| !c.disruption().restarts_transparently(before))
    };
    let restarts = |step: &&Step| step.blocked.is_none() && (step.disturbs || has_change(step, ChangeKind::Restart));
    let restarting: Vec<_> = plan.steps.iter().filter(restarts).filter(|step| is_disruptive(step)).collect();
    let mut notes = Vec::new();
    for (subject, full_rule) in rules_by_subject(before) {
        // A restart is too short for a dynamic quorum to shrink, so only members that are already down reduce it.
        let rule = full_rule.as_settled(&is_up);
        let leaves = rule.leaves();
        let steps = restarting.iter().filter(|step| leaves.iter().any(|(c, host)| affects(before, step, c, host)));
        let steps: Vec<&Step> = steps.copied().collect();
        let Some(initial) = steps.first().and_then(|_| margin(before, &rule, &is_up, MARGIN_LIMIT)) else { continue };
        // With this much redundancy, one host makes no difference.
        if initial == MARGIN_LIMIT {
            continue;
        }
        let during =
            |step: &Step| margin(before, &rule, &|c, host| is_up(c, host) && !affects(before, step, c, host), initial);
        // Ignore an outage that occurs only because other members are down: the guard refuses that step.
        let is_redundant = |step: &Step| full_rule.holds(Losses::AtOnce, &|c, host| !affects(before, step, c, host));
        let lowers =
            |(step, margin): &(&Step, Option<usize>)| margin.map_or_else(|| !is_redundant(step), |m| m < initial);
        let lower: Vec<_> = steps.into_iter().map(|step| (step, during(step))).filter(lowers).collect();
        let Some(minimum) = lower.iter().map(|(_, margin)| *margin).min() else { continue };
        let hosts: BTreeSet<_> =
            lower.iter().filter(|(_, m)| *m == minimum).map(|(step, _)| step.host.as_str()).collect();
        let note = match minimum {
            Some(during) => Note::new("plan-tolerance").with("during", during),
            None => Note::new("plan-tolerance-stops"),
        };
        let note = note.with("hosts", hosts.into_iter().collect::<Vec<_>>().join(", "));
        notes.push(with_tolerances(note, &subject, initial, after, &reached));
    }
    notes
}

/// The permanent losses of tolerance that this change causes in a healthy cluster.
pub fn permanent_losses(before: &Cluster, after: &Cluster) -> Vec<Note> {
    // During a replacement, `before` has both old and new hosts, so its higher tolerance is temporary.
    if before.hosts.iter().any(|host| host.replaces.as_ref().is_some_and(|former| after.host(former).is_none())) {
        return vec![];
    }
    let rules = rules_by_subject(after);
    let lower = |(subject, rule): (Subject, Rule)| {
        let (_, new) = rules.iter().find(|(c, new)| *c == subject && *new != rule)?;
        let old_margin = margin(before, &rule, &|_, _| true, MARGIN_LIMIT)?;
        let new_margin = margin(after, new, &|_, _| true, old_margin).filter(|new_margin| *new_margin < old_margin)?;
        Some(subject.describe(Note::new("plan-tolerance-falls")).with("before", old_margin).with("after", new_margin))
    };
    rules_by_subject(before).into_iter().filter_map(lower).collect()
}

/// The temporary losses of tolerance if hosts leave before their successors have all their roles. `both` is the
/// intermediate cluster in which the successors join first.
pub fn losses_during_replacement(
    before: &Cluster,
    both: Option<&Cluster>,
    after: &Cluster,
    leaving: &[HostName],
    absent: &[&HostName],
) -> Vec<Note> {
    let is_up = |_: &str, host: &HostName| !absent.contains(&host);
    let joint_rules = both.map(rules_by_subject).unwrap_or_default();
    let names = leaving.iter().map(HostName::as_str).collect::<Vec<_>>().join(", ");
    let lower = |(subject, rule): (Subject, Rule)| {
        let leaves: Vec<_> =
            joint_rules.iter().filter(|(c, _)| *c == subject).flat_map(|(_, rule)| rule.leaves()).collect();
        let has_successor = |leaf: &str, former| {
            both.and_then(|both| both.successor(former)).is_some_and(|new| leaves.contains(&(leaf, &new.name)))
        };
        let remains =
            |leaf: &str, host: &HostName| leaving.iter().all(|former| former != host || has_successor(leaf, former));
        let rule = rule.as_settled(&is_up);
        let initial = margin(before, &rule, &is_up, MARGIN_LIMIT)?;
        let during =
            margin(before, &rule, &|c, host| is_up(c, host) && remains(c, host), initial).filter(|m| *m < initial)?;
        let note = Note::new("plan-tolerance-replaced").with("host", &names).with("during", during);
        Some(with_tolerances(note, &subject, initial, after, &is_up))
    };
    rules_by_subject(before).into_iter().filter_map(lower).collect()
}

/// Whether a step affects this component on this host. Another engine on the same data counts as the same server.
fn affects(cluster: &Cluster, step: &Step, component: &str, host: &HostName) -> bool {
    let unit = |id: &str| components::by_id(id).and_then(|c| c.data_unit());
    // One step covers all services of a host, but restarts only some.
    let restarts =
        |unit: String| step.changes.iter().any(|c| c.key == format!("unit:{unit}") && c.kind != ChangeKind::Reload);
    step.host == *host
        && components::service_unit(cluster, component).is_none_or(restarts)
        && (step.disrupted_components(cluster).iter().any(|disturbed| components::is_part(component, disturbed))
            || unit(component).is_some_and(|u| Some(u) == unit(&step.component)))
}

/// The failure tolerance, capped at `limit`; `None` if the rule does not hold.
fn margin(cluster: &Cluster, rule: &Rule, up: IsUp<'_>, limit: usize) -> Option<usize> {
    let hosts: Vec<HostName> = cluster.hosts.iter().map(|h| h.name.clone()).collect();
    let found = survival::margin(rule, &hosts, Losses::AtOnce, up, limit);
    found.works.then(|| found.survives.unwrap_or(limit))
}

fn with_tolerances(note: Note, subject: &Subject, initial: usize, after: &Cluster, up: IsUp<'_>) -> Note {
    let rule = rules_by_subject(after).into_iter().find(|(c, _)| c == subject);
    let final_margin = rule.and_then(|(_, rule)| margin(after, &rule.as_settled(up), up, MARGIN_LIMIT));
    let final_margin = final_margin.map_or_else(|| "-".to_owned(), |margin| margin.to_string());
    subject.describe(note).with("before", initial).with("after", final_margin)
}

/// Each capability and service with its rule. A service that is down, or on one host, must not hide the others' losses.
fn rules_by_subject(cluster: &Cluster) -> Vec<(Subject, Rule)> {
    components::scopes(cluster).into_iter().map(|scope| (scope.subject, scope.rule)).collect()
}
