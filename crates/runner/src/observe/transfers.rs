//! Derives the progress of storage healing, state transfers and uploads from probes, for `status` and waiting commands.

use std::collections::BTreeMap;
use std::time::Duration;

use components::Reports;
use model::{Cluster, HostName};
use planner::health::{Health, probes};
use wire::transfer::{PROGRESS_PREFIX, Transfer};
use wire::{HEALING, Note, ProbeReport};

use crate::connection::link::Link;
use crate::connection::{call, fleet};
use crate::event::Event;

const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// The transfers that the hosts report. A joiner does not know its total size, so that comes from the other members.
pub(crate) fn running_transfers(reports: &Reports) -> Vec<Note> {
    let mut notes = Vec::new();
    for (host, own) in reports {
        for mut transfer in own.iter().flat_map(|report| Transfer::in_readings(&report.readings)) {
            let is_source = |report: &&ProbeReport| !report.readings.contains_key(&transfer.kind.done_key());
            let sources = reports.values().flatten().filter(is_source);
            transfer.total = transfer.total.or(sources.filter_map(|it| transfer.kind.total(&it.readings)).max());
            notes.push(transfer.note(host.as_str()));
        }
    }
    notes
}

/// Converts a component's healing fault, which has the number of files, into a progress note.
fn healing_progress((host, fault): &(HostName, Note)) -> Option<Note> {
    let files = fault.args.get("files").filter(|_| fault.code == HEALING)?;
    Some(Note::new("progress-healing").with("host", host).with("files", files))
}

/// The healing and transfers in progress according to one probe round.
pub(crate) fn from_reports(cluster: &Cluster, reports: &Reports) -> Vec<Note> {
    let mut notes = running_transfers(reports);
    for component in components::all().iter() {
        notes.extend(component.monitoring().cross_host_faults(cluster, reports).iter().filter_map(healing_progress));
    }
    notes
}

/// Like [`from_reports`], from a cluster's health.
pub fn from_health(health: &Health) -> Vec<Note> {
    let running = health.remarks.iter().filter(|note| note.code.starts_with(PROGRESS_PREFIX)).cloned();
    running
        .chain(health.components.iter().flat_map(|component| &component.notes).filter_map(healing_progress))
        .collect()
}

/// Probes some components on these hosts, and returns their running transfers.
pub async fn probe(
    cluster: &Cluster,
    links: &BTreeMap<HostName, Link>,
    selected: impl Fn(&HostName, &str) -> bool,
) -> Vec<Note> {
    let request = |host: &HostName| {
        let mut probes = probes(cluster, cluster.host(host)?);
        probes.retain(|probe| selected(host, &probe.component));
        (!probes.is_empty()).then(|| call::probe(probes))
    };
    running_transfers(&fleet::successes(fleet::call_each(links, PROBE_TIMEOUT, request).await))
}

/// Sends an [`Event::Transfers`] whenever the progress changes, and an empty one when it is dropped.
pub struct Reporter<F: Fn(Event)> {
    step: Option<String>,
    last: Vec<Note>,
    send: F,
}

impl<F: Fn(Event)> Reporter<F> {
    pub fn new(step: Option<&str>, send: F) -> Self {
        Self { step: step.map(str::to_owned), last: vec![], send }
    }

    pub fn update(&mut self, notes: Vec<Note>) {
        if notes != self.last {
            self.last.clone_from(&notes);
            (self.send)(Event::Transfers { step: self.step.clone(), notes });
        }
    }
}

impl<F: Fn(Event)> Drop for Reporter<F> {
    fn drop(&mut self) {
        self.update(vec![]);
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use wire::transfer::Kind;

    use super::*;

    fn reports(hosts: &[(&str, &[(String, u64)])]) -> Reports {
        let report = |readings: &[(String, u64)]| ProbeReport {
            component: "any".to_owned(),
            name: "member".to_owned(),
            ok: true,
            note: None,
            readings: readings.iter().map(|(name, value)| (name.clone(), value.to_string())).collect(),
            took_ms: 0,
        };
        hosts.iter().map(|(host, readings)| (HostName::from(*host), vec![report(readings)])).collect()
    }

    #[test]
    fn a_transfer_total_comes_from_its_source_not_from_another_transfer() {
        let (ist, backup) = (Kind::Ist, Kind::DatabaseBackup);
        let notes = running_transfers(&reports(&[
            ("a", &[(ist.done_key(), 90), (backup.done_key(), 5)]),
            ("b", &[(ist.total_key(), 99), (backup.done_key(), 1), (backup.total_key(), 8)]),
            ("c", &[(ist.total_key(), 100), (Kind::Sst.total_key(), 7)]),
        ]));
        let expected = [("a", ist, 90, Some(100)), ("a", backup, 5, None), ("b", backup, 1, Some(8))];
        assert_eq!(notes, expected.map(|(host, kind, done, total)| Transfer { kind, done, total }.note(host)));
    }

    #[test]
    fn progress_is_reported_only_on_change_and_on_drop() {
        let sent = RefCell::new(Vec::new());
        let mut reporter = Reporter::new(None, |event| {
            if let Event::Transfers { notes, .. } = event {
                sent.borrow_mut().push(notes.into_iter().map(|note| note.args["files"].clone()).collect::<String>());
            }
        });
        reporter.update(vec![]);
        for files in [9, 9, 4] {
            reporter.update(Vec::from_iter(healing_progress(&("a".into(), Note::new(HEALING).with("files", files)))));
        }
        drop(reporter);
        assert_eq!(sent.into_inner(), ["9", "4", ""]);
    }
}
