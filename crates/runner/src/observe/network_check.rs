//! Runs a component's check of the traffic between its hosts, and looks for a firewall that explains a failure.

use std::collections::BTreeMap;
use std::time::Duration;

use components::Component;
use components::component::{NetworkCheck, NetworkCheckResult, ReportByHost};
use components::inspection::{Check, Impairment};
use model::{Host, HostName};
use wire::{Note, query};

use crate::connection::call;
use crate::connection::fleet::{Fleet, call_each, successes};
use crate::observe::facts::FACTS_TIMEOUT;

pub(crate) const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// A probe times out after one second, which a busy engine may exceed.
pub(crate) const TRIES: usize = 3;

/// Runs the network check. `None` if no host could be checked; the hosts' own probes then show why.
pub(crate) async fn run(
    component: &dyn Component,
    survey: &NetworkCheck,
    hosts: &[&Host],
    fleet: &Fleet,
) -> Option<Check> {
    let (mut reports, mut result) = (ReportByHost::new(), NetworkCheckResult::default());
    for _ in 0..TRIES {
        let probe = |name: &HostName| {
            hosts.iter().any(|host| host.name == *name).then(|| call::probe(vec![survey.probe.clone()]))
        };
        let answers = successes(call_each(&fleet.links, PROBE_TIMEOUT, probe).await);
        let answered = answers.len();
        let conclusive = answers.into_iter().filter_map(|(host, mut all)| Some((host, all.pop().filter(|it| it.ok)?)));
        reports = conclusive.collect();
        result = (survey.evaluate)(&reports);
        if reports.len() == answered && result.hosts.values().all(Option::is_none) {
            break;
        }
    }
    let remark = component.monitoring().status_remark(&reports);
    let firewalled = blocking_firewalls(survey, &result, fleet).await;
    // Without these hosts, only the faults that have another cause remain.
    reports.retain(|host, _| !firewalled.contains_key(host));
    let mut checked = (survey.evaluate)(&reports).hosts;
    checked.extend(firewalled.into_iter().map(|(host, note)| (host, Some(note))));
    let providers = |has_fault: bool| -> Vec<HostName> {
        let matches = |host: &&HostName| checked.get(*host).is_some_and(|fault| fault.is_some() == has_fault);
        survey.providers.iter().filter(matches).cloned().collect()
    };
    let impairment =
        Some(Impairment { capability: survey.capability, failed: providers(true), passed: providers(false) });
    let check = Check::from_items(survey.name, checked.into_iter().map(|(host, fault)| Some((host, fault?))));
    let empty = || Check {
        check: survey.name,
        healthy: 0,
        total: 0,
        notes: vec![],
        outage: None,
        remark: None,
        impairment: None,
    };
    check.or_else(|| remark.is_some().then(empty)).map(|check| Check { remark, impairment, ..check })
}

/// The suspected hosts whose firewall blocks the checked traffic.
async fn blocking_firewalls(
    survey: &NetworkCheck,
    result: &NetworkCheckResult,
    fleet: &Fleet,
) -> BTreeMap<HostName, Note> {
    let query = || query::firewall(survey.required_traffic.clone());
    let request = |host: &HostName| result.suspects.contains(host).then(|| call::facts(vec![query().into()]));
    let answers = successes(call_each(&fleet.links, FACTS_TIMEOUT, request).await);
    let to_note = |(host, facts): (HostName, wire::Facts)| {
        let refusal = facts.get(&query())?.as_ref()?;
        let note = Note::new(survey.firewall_note_code).with("by", &refusal.by).with("what", refusal.describe_ports());
        Some((host, note.with("lines", refusal.lines.join("\n"))))
    };
    answers.into_iter().filter_map(to_note).collect()
}
