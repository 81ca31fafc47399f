//! The effect of pod placement on stopping hosts, and on the failure tolerance of the platform's capabilities.

use model::{Capability, HostName};
use wire::Note;

use super::assessment::{Effect, Placement, Workload};

/// The most workloads that a message about stopping hosts lists.
const MAX_LISTED: usize = 20;
/// The same limit for the table of capabilities.
const MAX_LISTED_BRIEFLY: usize = 2;

/// The consequences of stopping hosts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Impact {
    /// The most severe first, followed by errors from reading the API.
    pub notes: Vec<Note>,
    /// Set if a [protected](Workload::is_protected) workload would lose its quorum.
    pub refusal: Option<Note>,
}

fn listing(note: Note, workloads: &[&Workload], limit: usize) -> Option<Note> {
    let mut names: Vec<_> = workloads.iter().take(limit).map(|workload| workload.id()).collect();
    names.extend((workloads.len() > limit).then(|| format!("… (+{})", workloads.len() - limit)));
    (!workloads.is_empty()).then(|| note.with("workloads", names.join(", ")))
}

fn quorum_loss(workload: &Workload, stopped: &[&str]) -> Option<Note> {
    let (quorum, remaining) = (workload.quorum?, workload.ready_without(stopped));
    let note = if remaining >= quorum.needs_for_reads {
        Note::new("placement-stop-read-only")
    } else {
        Note::new("placement-stop-quorum")
    };
    let note = note.with("workload", workload.id()).with("remaining", remaining);
    Some(note.with("members", quorum.members).with("needs", quorum.needs))
}

impl Placement {
    /// The impact of stopping `hosts`. The hosts `in_maintenance` count as stopped too, but effects that they alone
    /// cause are not reported.
    pub fn impact(&self, hosts: &[HostName], in_maintenance: &[HostName]) -> Impact {
        let stopped: Vec<_> = hosts.iter().chain(in_maintenance).map(HostName::as_str).collect();
        let with_effect = |effect| -> Vec<&Workload> {
            let runs_on_hosts = |it: &&Workload| hosts.iter().any(|host| it.ready.contains_key(host.as_str()));
            self.workloads.iter().filter(runs_on_hosts).filter(|it| it.effect_of(&stopped) == Some(effect)).collect()
        };
        let mut sets = with_effect(Effect::QuorumLost);
        let mut notes: Vec<_> = sets.iter().take(MAX_LISTED).filter_map(|it| quorum_loss(it, &stopped)).collect();
        notes.extend(listing(
            Note::new("placement-stop-more-quorums"),
            sets.get(MAX_LISTED..).unwrap_or_default(),
            MAX_LISTED,
        ));
        notes.extend(listing(Note::new("placement-stop-down"), &with_effect(Effect::Down), MAX_LISTED));
        notes.extend(listing(Note::new("placement-stop-interrupted"), &with_effect(Effect::Interrupted), MAX_LISTED));
        notes.extend(self.notes.iter().cloned());
        sets.retain(|it| it.is_protected());
        let refusal = Note::new("placement-stop-refused").with("hosts", stopped.join(", "));
        Impact { notes, refusal: listing(refusal, &sets, MAX_LISTED) }
    }

    /// A note on the protected workloads that have no quorum now.
    pub fn lost_quorums(&self) -> Option<Note> {
        let lost: Vec<_> = self.workloads.iter().filter(|it| it.is_protected() && it.margin.is_none()).collect();
        listing(Note::new("placement-no-quorum"), &lost, MAX_LISTED)
    }

    /// The workloads of a capability that do not recover by themselves from the loss of hosts.
    fn limiting_workloads(&self, capability: Capability) -> impl Iterator<Item = &Workload> {
        let is_permanent = |it: &&Workload| it.effect.map_or(it.is_protected(), |effect| effect > Effect::Interrupted);
        self.workloads.iter().filter(move |it| it.capability == Some(capability)).filter(is_permanent)
    }

    /// Lowers the current and the full margin of a capability to those of its pods, and returns the explanation.
    /// Rescheduling is a failover, so it lowers neither; but it is slow enough to be mentioned.
    pub fn limit_margins(&self, capability: Capability, margin: &mut usize, full_margin: &mut usize) -> Option<Note> {
        let or_zero = |margin: Option<usize>| margin.unwrap_or(0);
        let lower: Vec<_> = self.limiting_workloads(capability).filter(|it| or_zero(it.margin) < *margin).collect();
        *margin = lower.iter().map(|it| or_zero(it.margin)).fold(*margin, usize::min);
        *full_margin =
            self.limiting_workloads(capability).map(|it| or_zero(it.full_margin)).fold(*full_margin, usize::min);
        let is_interrupted = |it: &&Workload| {
            it.capability == Some(capability) && it.is_at_risk() && it.effect == Some(Effect::Interrupted)
        };
        let interrupted: Vec<_> = self.workloads.iter().filter(is_interrupted).collect();
        listing(Note::new("placement-limits"), &lower, MAX_LISTED_BRIEFLY)
            .or_else(|| listing(Note::new("placement-interrupts"), &interrupted, MAX_LISTED_BRIEFLY))
    }
}
