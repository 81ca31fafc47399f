//! The section of `status` about the placement of pods.

use components::placement::{Placement, Workload};
use messages::Texts;
use report::placement::{consequence, reasons, summary, summary_without_hint};

use super::{BOLD, WARN, table};

const MAX_ROWS: usize = 10;
const COLUMNS: [&str; 5] =
    ["column-workload", "column-ready", "column-margin", "column-host-failure", "column-message"];

/// Without `all`, lists only the platform and system workloads that have no failure tolerance or need a quorum.
pub fn show(placement: &Placement, all: bool, texts: &Texts) {
    let is_notable = |it: &&Workload| it.is_prominent() && (it.is_at_risk() || it.quorum.is_some());
    let shown: Vec<_> = match all {
        true => placement.workloads.iter().collect(),
        false => placement.workloads.iter().filter(is_notable).take(MAX_ROWS).collect(),
    };
    let heading = (!shown.is_empty()).then(|| COLUMNS.map(|id| texts.plain(id)).to_vec());
    let rows: Vec<_> = heading.into_iter().chain(shown.iter().map(|workload| row(workload, texts))).collect();
    for (index, line) in table(&rows).into_iter().enumerate() {
        match index.checked_sub(1).and_then(|index| shown.get(index)) {
            None => println!("{BOLD}{line}{BOLD:#}"),
            Some(workload) if workload.margin.is_none() => println!("{WARN}{line}{WARN:#}"),
            Some(_) => println!("{line}"),
        }
    }
    let notes = if all { summary_without_hint(placement) } else { summary(placement) };
    for note in &notes {
        match placement.notes.contains(note) {
            true => println!("{WARN}!{WARN:#} {}", texts.note(note)),
            false => println!("{}", texts.note(note)),
        }
    }
    if !notes.is_empty() {
        println!();
    }
}

fn row(workload: &Workload, texts: &Texts) -> Vec<String> {
    vec![
        workload.id(),
        format!("{}/{}", workload.ready_without(&[]), workload.replicas),
        workload.margin.map_or_else(|| "-".to_owned(), |margin| margin.to_string()),
        consequence(workload, texts),
        reasons(workload, texts),
    ]
}
