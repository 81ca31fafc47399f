//! The cause of an unhealthy cluster, its impact and the next step, for `status` and the web console.

mod causes;
mod codes;
mod last_resort;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use messages::Texts;
use model::{Cluster, HostName};
use planner::health::{CapabilityHealth, ComponentHealth, Health, State};
use survival::alerts::{HOST_UNREACHABLE_ALERT, Level, member_alert_name};
use wire::Note;

use self::causes::Finding;
pub use self::causes::{Kind, subjects};
use crate::phrases;
use crate::status::{is_unknown, merge_similar};

/// The code of the remark that the host that collected the health may itself be isolated.
pub const ISOLATED_CODE: &str = "advice-maybe-isolated";
/// The code of the remark that the web console's host list differs from the one that was applied last.
pub const OUTDATED_CODE: &str = "advice-console-outdated";
/// The code of the remark that the history shows an ongoing network partition.
pub const PARTITIONED_CODE: &str = "advice-partitioned";

const MAX_NAMES: usize = 10;

#[derive(Clone, Debug)]
pub struct Advice {
    pub host: Option<HostName>,
    /// The note's `lines` argument has the commands to run.
    pub note: Note,
    pub text: String,
}

impl Advice {
    fn new(note: Note, texts: &Texts) -> Self {
        Self { host: None, text: texts.note(&note), note }
    }
}

#[derive(Debug)]
pub struct Cause {
    pub kind: Kind,
    pub hosts: Vec<HostName>,
    /// `None` if the cause affects whole hosts or a capability.
    pub component: Option<String>,
    pub summary: String,
    /// What to do, starting with the first step.
    pub actions: Vec<Advice>,
    pub symptoms: Vec<Advice>,
    /// The findings that `actions` reports, including those that were merged.
    pub reported: BTreeSet<Note>,
}

#[derive(Debug)]
pub struct Diagnosis {
    /// Remarks that limit how far the rest can be trusted.
    pub caveats: Vec<Advice>,
    /// The most fundamental one comes first.
    pub causes: Vec<Cause>,
    /// `None` if the cluster is healthy.
    pub impact: Option<Advice>,
    /// The remedies for hosts that never return. They discard data, so they are shown apart from the actions.
    pub last_resort: Vec<Advice>,
}

impl Diagnosis {
    pub fn new(cluster: &Cluster, health: &Health, texts: &Texts) -> Self {
        let found = causes::find(cluster, health);
        let causes: Vec<_> = found.iter().map(|cause| Cause::new(cause, health, texts)).collect();
        let caveats = health.remarks.iter().filter(|note| is_caveat(note));
        let last_resort = last_resort::advice(cluster, health, &causes, texts);
        Self {
            caveats: caveats.map(|note| Advice::new(note.clone(), texts)).collect(),
            causes,
            impact: (health.state != State::Healthy).then(|| Advice::new(impact(health), texts)),
            last_resort: last_resort.into_iter().map(|note| Advice::new(note, texts)).collect(),
        }
    }

    /// Everything to do in one list, most urgent first.
    pub fn advice(&self) -> impl Iterator<Item = &Advice> {
        self.caveats.iter().chain(self.causes.iter().flat_map(|cause| &cause.actions)).chain(&self.last_resort)
    }
}

/// Whether a remark limits how far the diagnosis can be trusted.
pub fn is_caveat(remark: &Note) -> bool {
    [ISOLATED_CODE, OUTDATED_CODE, PARTITIONED_CODE].contains(&remark.code.as_str())
}

impl Cause {
    fn new(cause: &causes::Cause<'_>, health: &Health, texts: &Texts) -> Self {
        let hosts: Vec<HostName> = cause.hosts.iter().copied().cloned().collect();
        let about_hosts = |code: &str| with_hosts(Note::new(code), &hosts, texts);
        let summary = match cause.findings.first() {
            Some(finding) if cause.kind == Kind::Capability => texts.first_clause(finding.note),
            _ => {
                let note = about_hosts(&format!("cause-{}", cause.kind.id()));
                texts.note(&note.with("component", cause.component.unwrap_or_default()))
            }
        };
        let first_step = match cause.kind {
            Kind::Unreachable if is_unknown(health) => Some("advice-check-connection"),
            Kind::Unreachable if cause.explains_outage => Some("advice-bring-back-outage"),
            Kind::Unreachable => Some("advice-bring-back"),
            Kind::Partitioned => Some("advice-reconnect"),
            _ => None,
        };
        let first_step = first_step.map(|code| Advice::new(about_hosts(code), texts));
        // Without a quorum, the failover that this finding announces does not happen.
        let has_quorum = !health.components.iter().any(last_resort::has_lost_quorum);
        let symptoms = cause.symptoms.iter().filter(|it| has_quorum || it.note.code != wire::code::AGENT_NO_WRITER);
        Self {
            kind: cause.kind,
            component: cause.component.map(str::to_owned),
            summary,
            actions: first_step.into_iter().chain(describe(cause.findings.iter(), health, texts)).collect(),
            symptoms: describe(symptoms, health, texts),
            reported: cause.findings.iter().map(|finding| finding.note.clone()).collect(),
            hosts,
        }
    }

    /// The alert whose runbook entry covers this cause.
    pub fn runbook_alert(&self) -> Option<String> {
        match self.kind {
            Kind::Unreachable => Some(HOST_UNREACHABLE_ALERT.to_owned()),
            Kind::UnresponsiveAgent => Some(member_alert_name(codes::AGENT, Level::Lost)),
            // All disks share one entry.
            Kind::DiskFull => Some("QuorateEtcdDiskFull".to_owned()),
            Kind::ImpairedNetwork => Some("QuorateAgentNetworkImpaired".to_owned()),
            Kind::Failed => Some(member_alert_name(self.component.as_deref()?, Level::Lost)),
            _ => None,
        }
    }
}

fn with_hosts(note: Note, hosts: &[HostName], texts: &Texts) -> Note {
    let names: Vec<_> = hosts.iter().map(HostName::to_string).collect();
    note.with("hosts", phrases::list(texts, &names, MAX_NAMES)).with("count", hosts.len())
}

/// Translates findings, and merges those that differ only in their host.
fn describe<'h>(findings: impl Iterator<Item = &'h Finding<'h>>, health: &Health, texts: &Texts) -> Vec<Advice> {
    let (mut general, mut on_hosts) = (Vec::new(), Vec::new());
    for Finding { host, note, .. } in findings {
        match host {
            // Commands can differ between hosts although the text does not.
            Some(host) if !note.args.contains_key("lines") => on_hosts.push(((*host).clone(), (*note).clone())),
            _ => general.push(Advice { host: host.cloned(), ..Advice::new((*note).clone(), texts) }),
        }
    }
    let merged = merge_similar(&on_hosts, health, texts).into_iter();
    let merged = merged.map(|(host, note, text)| Advice { host: Some(host.clone()), note: note.clone(), text });
    merged.chain(general).collect()
}

fn impact(health: &Health) -> Note {
    let affected = |code: &str, is_affected: fn(&CapabilityHealth) -> bool| {
        let ids: Vec<_> = subjects(health).filter(|(_, row)| is_affected(row)).map(|(it, _)| it.id()).collect();
        (!ids.is_empty()).then(|| Note::new(code).with(components::AFFECTED, ids.join(", ")))
    };
    let components = |code: &str, is_affected: fn(&ComponentHealth) -> bool| {
        let ids: Vec<_> = health.components.iter().filter(|it| is_affected(it)).map(|it| &*it.component).collect();
        (!ids.is_empty()).then(|| Note::new(code).with("componentList", ids.join(", ")))
    };
    if is_unknown(health) {
        return Note::new("impact-unknown");
    }
    if health.state == State::Lost {
        // The platform's checks can find an outage of a capability that has no row.
        return affected("impact-outage", |row| row.state == State::Lost)
            .unwrap_or_else(|| Note::new("impact-platform"));
    }
    let impact = affected("impact-fragile", |row| row.margin == Some(0) && row.full_margin > row.margin)
        .or_else(|| affected("impact-degraded", |row| row.state == State::Degraded))
        .or_else(|| components("impact-reduced", |it| !it.failed.is_empty() && it.failed.len() < it.total))
        .unwrap_or_else(|| Note::new("impact-none"));
    // No capability shows the loss of a component that clients do not need, such as the backups.
    let stopped = components("impact-stopped", |it| it.total > 0 && it.failed.len() == it.total);
    stopped.map_or_else(|| impact.clone(), |stopped| stopped.with_note("impact", &impact))
}
