//! The quorum guard: decides from the current probe results whether a disruptive step may run.

use std::collections::BTreeSet;

use components::{AFFECTED, Losses, Requirement, Rule, Subject, is_part, requirements};
use model::{Cluster, HostName};
use wire::backup::RESTORE_IN_PROGRESS;
use wire::{Note, Probe, ProbeReport};

use crate::health::probes;
use crate::outage::with_dependents;
use crate::reports::ClusterReports;

pub(crate) const REFUSED_CODE: &str = "guard-refused";
pub(crate) const RELIES_ON_MAINTENANCE: &str = "guard-maintenance";
/// The refusal while a restore writes into the server that the step would restart.
const RESTORING_CODE: &str = "guard-restoring";

/// Whether the cause of a refusal clears without intervention, however long that takes.
pub fn clears_by_itself(refusal: &Note) -> bool {
    refusal.code == RESTORING_CODE
}

fn data_unit(component: &str) -> Option<&'static str> {
    components::by_id(component).and_then(|c| c.data_unit())
}

/// Refuses to drain, stop or remove a host while it restores data into the live database.
pub fn check_no_restore(seen: ClusterReports<'_>, hosts: &[HostName]) -> Result<(), Note> {
    let refusal = hosts.iter().find_map(|host| {
        let description = seen.reports.get(host)?.iter().find_map(|report| report.readings.get(RESTORE_IN_PROGRESS))?;
        Some(Note::new("host-restoring").with("host", host).with("what", description))
    });
    refusal.map_or(Ok(()), Err)
}

/// Refuses a step that would take down a capability that works now. Assumes that the component is temporarily down on
/// this host, and that everything already down stays down.
///
/// If no other host could take over even in a healthy cluster, waiting would not help. The step is then allowed, and
/// the interruption is part of the plan.
pub fn guard(seen: ClusterReports<'_>, component: &str, host: &HostName) -> Result<(), Note> {
    let adjusted = crate::degraded_coordination::reports_for_restart(seen, component, host);
    let seen = ClusterReports { reports: adjusted.as_ref().unwrap_or(seen.reports), ..seen };
    let unit = data_unit(component);
    let keeps_data = unit.is_some();
    crate::pause::guard(seen, &|c, h| is_part(c, component) && h == host)?;
    crate::degraded_coordination::guard(seen, &|c, h| keeps_data && is_part(c, component) && h == host)?;
    let is_restoring =
        |r: &&ProbeReport| data_unit(&r.component) == unit && r.readings.contains_key(RESTORE_IN_PROGRESS);
    if keeps_data && let Some(report) = seen.reports.get(host).into_iter().flatten().find(is_restoring) {
        let description = report.readings.get(RESTORE_IN_PROGRESS).cloned().unwrap_or_default();
        return Err(Note::new(RESTORING_CODE)
            .with("component", component)
            .with("host", host)
            .with("what", description));
    }
    let required = requirements(seen.cluster);
    for Requirement { subject, rule, .. } in required.iter().filter(|r| has_backend(seen, r, &required)) {
        let mut guarded = vec![rule.clone()];
        if keeps_data {
            // Guard the quorum separately: other parts of the capability, such as a reloading balancer, may be down
            // only briefly.
            guarded.extend(
                conjuncts(rule).into_iter().filter(|part| part.leaves().iter().any(|(c, _)| is_part(c, component))),
            );
        }
        let lost = guarded.iter().find(|rule| would_lose(seen, rule, component, host));
        if let Some(rule) = lost {
            let is_down = |c: &str, h: &HostName| !seen.is_up(c, h) || seen.is_poor_substitute(c, h, host);
            let has_down_leaf = |h: &&HostName| rule.leaves().iter().any(|(c, l)| l == h && is_down(c, h));
            let others = seen.cluster.hosts.iter().map(|h| &h.name).filter(|name| *name != host);
            let down: Vec<&HostName> = others.filter(has_down_leaf).collect();
            // The failover target may be waiting for this step: a new replica waits until the primary's agent
            // knows it.
            let is_transparent =
                components::by_id(component).is_some_and(|c| c.disruption().restarts_transparently(seen.cluster));
            if is_transparent && !down.is_empty() && down.iter().all(|name| seen.is_up(component, name)) {
                continue;
            }
            let down: Vec<&str> = down.into_iter().map(HostName::as_str).collect();
            return Err(with_subjects(Note::new(REFUSED_CODE), seen.cluster, subject, &|rule| {
                would_lose(seen, rule, component, host)
            })
            .with("component", component)
            .with("host", host)
            .with("down", if down.is_empty() { "-".to_owned() } else { down.join(", ") }));
        }
    }
    Ok(())
}

/// Adds the subject of a refusal to its note, with everything that would go down with it.
fn with_subjects(note: Note, cluster: &Cluster, cause: &Subject, is_lost: &dyn Fn(&Rule) -> bool) -> Note {
    let affected: Vec<_> = with_dependents(cluster, &[cause], is_lost).iter().map(Subject::id).collect();
    let note = cause.describe(note);
    if affected.len() > 1 { note.with(AFFECTED, affected.join(", ")) } else { note }
}

/// Whether the data behind a requirement is available. A load balancer in front of a database that is down serves no
/// client, and restarting it may be part of the repair.
fn has_backend(seen: ClusterReports<'_>, requirement: &Requirement, all: &[Requirement]) -> bool {
    let mut backends = all.iter().filter(|r| r.stateful && r.subject == requirement.subject).peekable();
    let works = |r: &Requirement| {
        r.rule.as_settled(&|c, h| seen.is_up(c, h)).holds(Losses::AtOnce, &|c, h| seen.is_running(c, h))
    };
    requirement.stateful || backends.peek().is_none() || backends.any(works)
}

/// The hosts whose probe results [`guard`] and [`inconclusive_probes`] need when these components restart on a host.
pub fn hosts_to_probe(cluster: &Cluster, disturbed: &[&str], host: &HostName) -> BTreeSet<HostName> {
    common_hosts_to_probe(cluster, disturbed).into_iter().chain([host.clone()]).collect()
}

/// The part of [`hosts_to_probe`] that is the same for every host of a rolling restart.
pub fn common_hosts_to_probe(cluster: &Cluster, disturbed: &[&str]) -> BTreeSet<HostName> {
    let is_disrupted = |leaf: &str| disturbed.iter().any(|component| is_part(leaf, component));
    let mut hosts = BTreeSet::new();
    for (_, rule) in components::capabilities(cluster) {
        let leaves = rule.leaves();
        if leaves.iter().any(|(leaf, _)| is_disrupted(leaf)) {
            hosts.extend(leaves.into_iter().map(|(_, host)| host.clone()));
        }
    }
    let probes_member = |probe: &Probe| is_disrupted(&probe.component) && data_unit(&probe.component).is_some();
    let is_relevant = |probe: &Probe| probes_member(probe) || probe.kind.affects_other_hosts();
    let relevant_hosts = cluster.hosts.iter().filter(|h| probes(cluster, h).iter().any(is_relevant));
    components::memoized(cluster, || hosts.extend(relevant_hosts.map(|h| h.name.clone())));
    hosts
}

/// The note to show while waiting for a refusal to clear.
pub fn waiting_note(refusal: Note) -> Note {
    match (refusal.code == REFUSED_CODE, refusal.args.get("capability"), refusal.args.get("down")) {
        (true, Some(capability), Some(down)) => {
            let note = Note::new("guard-waits").with("capability", capability);
            let note = refusal.args.get(AFFECTED).into_iter().fold(note, |note, id| note.with(AFFECTED, id));
            note.with("down", if down == "-" { "none" } else { down })
        }
        _ => refusal,
    }
}

/// Returns a note if one probe round is not enough to allow this member's restart. Its quorum seems lost, so [`guard`]
/// has nothing to protect, but the member itself works, its host did not report, or a probe timed out.
pub fn inconclusive_probes(seen: ClusterReports<'_>, component: &str, host: &HostName) -> Option<Note> {
    data_unit(component)?;
    let up_now = |c: &str, h: &HostName| seen.is_up(c, h);
    let up_if_healthy = |c: &str, h: &HostName| !(is_part(c, component) && h == host);
    let seems_lost = |part: &Rule| {
        part.leaves().iter().any(|(c, h)| *c == component && *h == host)
            && !part.as_settled(&up_now).holds(Losses::AtOnce, &up_now)
            && part.holds(Losses::AtOnce, &up_if_healthy)
    };
    let lost =
        components::capabilities(seen.cluster).iter().flat_map(|(_, rule)| conjuncts(rule)).any(|p| seems_lost(&p));
    let slow = |r: &ProbeReport| r.component == component && crate::slow_hosts::timed_out(r);
    let is_uncertain =
        seen.is_up(component, host) || !seen.reports.contains_key(host) || seen.reports.values().flatten().any(slow);
    (lost && is_uncertain).then(|| Note::new("guard-doubts").with("component", component).with("host", host))
}

/// Refuses a restart that relies on hosts in maintenance, because the operator may stop those at any time.
pub fn check_maintenance_reliance(
    cluster: &Cluster,
    in_maintenance: &[HostName],
    component: &str,
    host: &HostName,
) -> Result<(), Note> {
    let is_in_service = |_: &str, h: &HostName| !in_maintenance.contains(h);
    let undisturbed = |c: &str, h: &HostName| !(is_part(c, component) && h == host);
    let relies = |rule: &Rule| {
        let holds = |up: &dyn Fn(&str, &HostName) -> bool| rule.holds(Losses::AtOnce, up);
        holds(&is_in_service) && holds(&undisturbed) && !holds(&|c, h| is_in_service(c, h) && undisturbed(c, h))
    };
    let Some(Requirement { subject, .. }) = requirements(cluster).into_iter().find(|r| relies(&r.rule)) else {
        return Ok(());
    };
    let in_maintenance: Vec<_> = in_maintenance.iter().map(HostName::as_str).collect();
    let note = Note::new(RELIES_ON_MAINTENANCE).with("component", component).with("host", host);
    Err(with_subjects(note, cluster, &subject, &relies).with("resting", in_maintenance.join(",")))
}

/// Refuses to stop these hosts if a working capability would go down.
pub fn refuse_outage(seen: ClusterReports<'_>, hosts: &[HostName]) -> Result<(), Note> {
    crate::outage::check(seen, hosts, &[]).map_err(|refusal| refusal.note)
}

/// Refuses to shrink a cluster if a working capability would not work on the remaining hosts.
pub fn check_shrink(seen: ClusterReports<'_>, after: &Cluster) -> Result<(), Note> {
    // Removing any host rotates the CAs, which restarts the members.
    crate::pause::guard(seen, &|_, _| true)?;
    let up = |c: &str, h: &HostName| seen.is_up(c, h);
    let current = requirements(seen.cluster);
    let works = |next: &Requirement| {
        current.iter().any(|r| {
            r.corresponds_to(next) && r.rule.as_settled(&up).holds(Losses::AtOnce, &|c, h| seen.is_running(c, h))
        })
    };
    let lost = requirements(after).into_iter().find(|r| works(r) && !r.rule.holds(Losses::AtOnce, &up));
    let Some(Requirement { subject, rule, .. }) = lost else { return Ok(()) };
    let mut down: Vec<_> =
        rule.leaves().into_iter().filter(|(c, h)| !seen.is_up(c, h)).map(|(_, h)| h.as_str()).collect();
    down.sort_unstable();
    down.dedup();
    let down = if down.is_empty() { "none".to_owned() } else { down.join(", ") };
    Err(with_subjects(Note::new("remove-loses"), after, &subject, &|rule| !rule.holds(Losses::AtOnce, &up))
        .with("down", down))
}

/// Flattens nested `Rule::All` into the rules that must all hold.
fn conjuncts(rule: &Rule) -> Vec<Rule> {
    match rule {
        Rule::All(parts) => parts.iter().flat_map(self::conjuncts).collect(),
        other => vec![other.clone()],
    }
}

/// Whether stopping the component on this host breaks a rule that holds now, and would hold in a healthy cluster
/// without it.
fn would_lose(seen: ClusterReports<'_>, rule: &Rule, component: &str, host: &HostName) -> bool {
    let up_now = |c: &str, h: &HostName| seen.is_up(c, h);
    let can_substitute = |c: &str, h: &HostName| h != host && seen.is_up(c, h) && !seen.is_poor_substitute(c, h, host);
    let up_after =
        |c: &str, h: &HostName| if is_part(c, component) { can_substitute(c, h) } else { seen.is_running(c, h) };
    let up_if_healthy = |c: &str, h: &HostName| !(is_part(c, component) && h == host);
    let settled = rule.as_settled(&up_now);
    let holds = |up: &dyn Fn(&str, &HostName) -> bool| settled.holds(Losses::AtOnce, up);
    // Replicas that each lack different writes still serve together, until one of them stops.
    holds(&|c, h| seen.is_running(c, h)) && !holds(&up_after) && rule.holds(Losses::AtOnce, &up_if_healthy)
}
