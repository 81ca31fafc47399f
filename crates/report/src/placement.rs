//! Describes the placement of pods, for the terminal and the web console.

use components::placement::{Effect, Placement, Workload};
use messages::Texts;
use wire::Note;

use crate::phrases;

const MAX_HOSTS: usize = 3;

/// The effect of host failures on a workload.
pub fn consequence(workload: &Workload, texts: &Texts) -> String {
    let effect = texts.plain(match workload.effect {
        None => return texts.plain("placement-effect-unavailable"),
        Some(Effect::Interrupted) => "placement-effect-interrupted",
        Some(Effect::Down) => "placement-effect-down",
        Some(Effect::QuorumLost) => "placement-effect-quorum-lost",
    });
    match workload.critical_hosts.as_slice() {
        [] => effect,
        hosts => format!("{}: {effect}", phrases::list(texts, hosts, MAX_HOSTS)),
    }
}

pub fn reasons(workload: &Workload, texts: &Texts) -> String {
    workload.reasons().iter().map(|note| texts.note(note)).collect::<Vec<_>>().join(&texts.plain("page-semicolon"))
}

/// The totals, and notes on the objects that could not be read.
pub fn summary(placement: &Placement) -> Vec<Note> {
    summarize(placement, Note::new("placement-summary"))
}

/// Like [`summary`], for use below a list of all workloads: it omits the hint on how to list them.
pub fn summary_without_hint(placement: &Placement) -> Vec<Note> {
    summarize(placement, Note::new("placement-totals"))
}

fn summarize(placement: &Placement, exposed: Note) -> Vec<Note> {
    let all = &placement.workloads;
    let count = |effect| all.iter().filter(|it| it.is_at_risk() && it.effect == effect).count();
    let totals = if all.iter().any(Workload::is_at_risk) {
        exposed
            .with("quorum", count(Some(Effect::QuorumLost)))
            .with("down", count(Some(Effect::Down)))
            .with("interrupted", count(Some(Effect::Interrupted)))
            .with("unavailable", count(None))
    } else {
        Note::new("placement-tolerant")
    };
    let totals = (!all.is_empty()).then(|| totals.with("total", all.len()));
    totals.into_iter().chain(placement.notes.iter().cloned()).collect()
}
