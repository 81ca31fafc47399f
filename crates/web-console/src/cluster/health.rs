//! Derives the cluster's health from the agents' poll results. No I/O.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use history::record::Evidence;
use model::{Cluster, HostName};
use planner::health::{Health, State};
use wire::Note;
use wire::maintenance::Maintenance;

use super::agents::{PollResult, PollResults};
use super::caveats;
use crate::source::Observation;

/// `None` if no agent has reported a snapshot.
pub fn observation(cluster: Arc<Cluster>, local_host: &HostName, contacts: &PollResults) -> Option<Observation> {
    let (mut snapshots, mut absent, mut unresponsive) = (BTreeMap::new(), BTreeMap::new(), Vec::new());
    let mut agentless = BTreeSet::new();
    for host in cluster.hosts.iter().map(|host| &host.name) {
        let contact = contacts.get(host);
        if let Some(snapshot) = contact.and_then(|contact| contact.overview()?.snapshot.clone()) {
            snapshots.insert(host.clone(), Arc::new(snapshot));
        } else if matches!(contact, Some(PollResult::Unreachable)) && host != local_host {
            absent.insert(host.clone(), Note::new("console-host-unreachable"));
        } else {
            absent.insert(host.clone(), Note::new("console-agent-unresponsive"));
            unresponsive.push(host);
            if host == local_host || matches!(contact, Some(PollResult::Refused | PollResult::Answered(..))) {
                agentless.insert(host.clone());
            }
        }
    }
    if snapshots.is_empty() {
        return None;
    }
    let overviews = || contacts.get(local_host).into_iter().chain(contacts.values()).filter_map(PollResult::overview);
    let as_client = overviews().map(|overview| overview.as_client.as_slice()).find(|reports| !reports.is_empty());
    let evidence =
        Evidence { snapshots: &snapshots, agentless: &agentless, client_reports: as_client.unwrap_or_default() };
    let mut health = history::record::health(&cluster, evidence, &absent);
    mark_unresponsive(&mut health, &unresponsive);
    let maintenance = Maintenance::latest(overviews().map(|overview| overview.maintenance.clone()));
    health.remarks.extend(ops::status::maintenance_remarks(&maintenance.hosts));
    caveats::add_caveats(&mut health, &cluster, local_host, contacts);
    let reports =
        snapshots.into_iter().map(|(host, snapshot)| (host, Arc::unwrap_or_clone(snapshot).reports)).collect();
    Some(Observation { at_ms: cluster_time(contacts)?, cluster, health, reports })
}

/// Marks online hosts whose agent does not answer as degraded. Their components count as failed, because nothing shows
/// that they work.
fn mark_unresponsive(health: &mut Health, hosts: &[&HostName]) {
    if hosts.is_empty() {
        return;
    }
    for host in health.hosts.iter_mut().filter(|host| hosts.contains(&&host.host)) {
        (host.reached, host.state) = (true, State::Degraded);
    }
    for component in &mut health.components {
        for host in component.failed.iter().filter(|host| hosts.contains(host)) {
            component.unreachable = component.unreachable.saturating_sub(1);
            component.notes.push((host.clone(), Note::new("console-member-unknown")));
        }
    }
    let names: Vec<_> = hosts.iter().map(|host| host.as_str()).collect();
    let note = Note::new("console-counted-as-failed").with("hosts", names.join(", "));
    let remedy = Note::new("console-start-agent")
        .with("hosts", names.join(", "))
        .with("count", hosts.len())
        .with("lines", "systemctl status quorate-agent\nsystemctl restart quorate-agent");
    // The advice lists the notes of capabilities and then those of components, each in their order.
    for capability in health.capabilities.iter_mut().filter(|capability| capability.state != State::Healthy) {
        capability.notes.insert(0, remedy.clone());
        capability.notes.push(note.clone());
    }
    if health.capabilities.iter().all(|capability| capability.state == State::Healthy)
        && let Some(component) = health.components.iter_mut().find(|it| it.failed.iter().any(|it| hosts.contains(&it)))
        && let Some(host) = component.failed.iter().find(|host| hosts.contains(host))
    {
        component.notes.insert(0, (host.clone(), remedy));
    }
}

/// The median of the current times that the agents report.
fn cluster_time(contacts: &PollResults) -> Option<i64> {
    let now_ms = |contact: &PollResult| {
        let PollResult::Answered(overview, received) = contact else { return None };
        overview.time_ms.checked_add(i64::try_from(received.elapsed().as_millis()).ok()?)
    };
    let mut times: Vec<_> = contacts.values().filter_map(now_ms).collect();
    times.sort_unstable();
    times.get(times.len() / 2).copied()
}

#[cfg(test)]
mod tests {
    use history::protocol::{Overview, Revision, hosts_digest};
    use history::record::Snapshot;
    use wire::ProbeReport;

    use super::*;

    /// An agent on whose host every probe passes. The first host holds the virtual IPs.
    fn healthy_agent(cluster: &Cluster, host: &model::Host) -> PollResult {
        let report = |probe: wire::Probe| {
            let holds = if host.name == cluster.hosts[0].name { "yes" } else { "no" };
            let readings = [("holds".to_owned(), holds.to_owned())].into();
            ProbeReport { component: probe.component, name: probe.name, ok: true, note: None, readings, took_ms: 0 }
        };
        let reports = planner::health::probes(cluster, host).into_iter().map(report).collect();
        let overview = Overview {
            time_ms: 1000,
            log: Default::default(),
            snapshot: Some(Snapshot { reports, writer: false }),
            maintenance: Maintenance::default(),
            as_client: vec![],
            observed_until_ms: None,
            applied: Some(Revision { generation: 2, hosts: hosts_digest(cluster) }),
        };
        PollResult::Answered(Arc::new(overview), tokio::time::Instant::now())
    }

    #[test]
    fn an_unresponsive_agent_makes_its_host_degraded_not_lost() {
        let cluster = Arc::new(model::parse(model::preset(model::Preset::ThreeNode)).unwrap());
        let all: PollResults =
            cluster.hosts.iter().map(|host| (host.name.clone(), healthy_agent(&cluster, host))).collect();
        for (local_host, third, expected) in [
            ("node1", all[&HostName::from("node3")].clone(), (State::Healthy, State::Healthy, true)),
            ("node1", PollResult::Unresponsive, (State::Degraded, State::Degraded, true)),
            ("node1", PollResult::Unreachable, (State::Degraded, State::Lost, false)),
            ("node3", PollResult::Unreachable, (State::Degraded, State::Degraded, true)),
        ] {
            let mut contacts = all.clone();
            contacts.insert("node3".into(), third);
            let health = observation(Arc::clone(&cluster), &local_host.into(), &contacts).unwrap().health;
            assert_eq!((health.state, health.hosts[2].state, health.hosts[2].reached), expected);
        }
        let unresponsive = all.into_keys().map(|host| (host, PollResult::Unresponsive)).collect();
        assert!(observation(cluster, &"node1".into(), &unresponsive).is_none());
    }

    /// The cluster state, and the codes of the advice and remarks, as the console on node1 reports them.
    fn observe_on_node1(file: &str, adjust: impl FnOnce(&mut PollResults)) -> (State, Vec<String>, Vec<String>) {
        let cluster = Arc::new(model::parse(file).unwrap());
        let mut contacts: PollResults =
            cluster.hosts.iter().map(|host| (host.name.clone(), healthy_agent(&cluster, host))).collect();
        adjust(&mut contacts);
        let health = observation(Arc::clone(&cluster), &"node1".into(), &contacts).unwrap().health;
        let diagnosis = report::diagnosis::Diagnosis::new(&cluster, &health, &messages::Texts::choose(Some("en")));
        let advice = diagnosis.advice().map(|it| it.note.code.clone()).collect();
        (health.state, advice, health.remarks.into_iter().map(|note| note.code).collect())
    }

    #[test]
    fn only_a_later_revision_with_other_hosts_makes_the_console_outdated() {
        let file = model::preset(model::Preset::ThreeNode);
        let revise = |contacts: &mut PollResults, generation| {
            let Some(PollResult::Answered(overview, _)) = contacts.get_mut(&HostName::from("node2")) else {
                unreachable!()
            };
            Arc::get_mut(overview).unwrap().applied = Some(Revision { generation, hosts: 0 });
        };
        for (generation, state) in [(1, State::Healthy), (2, State::Healthy), (3, State::Degraded)] {
            assert_eq!(observe_on_node1(file, |contacts| revise(contacts, generation)).0, state);
        }
        let (_, advice, _) = observe_on_node1(file, |contacts| {
            revise(contacts, 3);
            contacts.insert("node3".into(), PollResult::Unreachable);
        });
        assert_eq!(advice[0], report::diagnosis::OUTDATED_CODE);
        assert!(!advice.contains(&"advice-replace".to_owned()), "{advice:?}");
    }

    #[test]
    fn a_console_without_a_majority_reports_its_own_isolation_first() {
        for (dead, first) in
            [(vec!["node3"], "advice-bring-back"), (vec!["node2", "node3"], report::diagnosis::ISOLATED_CODE)]
        {
            let cut = |contacts: &mut PollResults| {
                contacts.extend(dead.iter().map(|host| (HostName::from(*host), PollResult::Unreachable)))
            };
            assert_eq!(observe_on_node1(model::preset(model::Preset::ThreeNode), cut).1[0], first);
        }
    }

    #[test]
    fn remarks_list_the_checks_that_the_console_skips() {
        let (_, _, remarks) = observe_on_node1(include_str!("../../../../examples/services.yaml"), |_| ());
        assert!(remarks.contains(&"console-backends-unchecked".to_owned()), "{remarks:?}");
        assert!(!remarks.contains(&"console-platform-unchecked".to_owned()), "{remarks:?}");
    }
}
