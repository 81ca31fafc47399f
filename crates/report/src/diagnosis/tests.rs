use std::collections::BTreeMap;

use planner::health::{ClusterReports, health, probes};
use wire::ProbeReport;

use super::*;

const SERVICES: &str = "  services:
    - name: web
      role: control
      run: { command: [/bin/web], env: { DB: '{{ database.platform.url }}' } }
      health: { command: [/bin/check] }
    - { name: plain, role: control, run: { unit: plain } }
";
/// A singleton needs shared storage, so both are added only for the faults that name it.
const SINGLETON: &str = "    - { name: jobs, role: control, run: { once: true, command: [/bin/jobs] } }
  storage: { glusterfs: {}, mounts: [{ path: /shared }] }
";
/// What the survivor of three hosts reports.
const WITHOUT_QUORUM: &str = "node1 dead, node2 dead, node3 etcd etcd-no-leader, node3 replication replication-not-receiving, \
    node3 balancer haproxy-no-writer, node3 service/web service-unwell";

/// Diagnoses three hosts with replication. Each fault is `HOST dead`, `HOST maintenance`, `HOST misses PEER+PEER` or
/// `HOST COMPONENT CODE`. A code that ends in `?` is the warning of a probe that passes. A missing member is node1.
fn diagnose(faults: &str, language: &str) -> Diagnosis {
    let file = format!("{}{SERVICES}", include_str!("../../../../examples/replication.yaml"));
    let file = file
        .replace("  endpoints:\n", "  endpoints:\n    - { name: database-read, vip: 10.88.0.102, ports: [3308] }\n");
    let file =
        file.replace("    schemas:", "    backup: { to: { directory: { host: node2, path: /backup } } }\n    schemas:");
    let file = match faults.contains("service/jobs") {
        true => file.replace("roles: [control", "roles: [storage, control") + SINGLETON,
        false => file,
    };
    let cluster = model::parse(&file).unwrap();
    let holder = if faults.contains("node3 dead") { "node2" } else { "node3" };
    let passing = |host: &model::Host| {
        let report = |wire::Probe { component, name, .. }| {
            let holds = if host.name.as_str() == holder { "yes" } else { "no" };
            let readings = [("holds".to_owned(), holds.to_owned())].into();
            ProbeReport { component, name, ok: true, note: None, readings, took_ms: 1 }
        };
        (host.name.clone(), probes(&cluster, host).into_iter().map(report).collect::<Vec<_>>())
    };
    let mut reports: BTreeMap<_, _> = cluster.hosts.iter().map(passing).collect();
    let (mut absent, mut remarks) = (BTreeMap::new(), Vec::new());
    for fault in faults.split(", ").filter(|fault| !fault.is_empty()) {
        let words: Vec<_> = fault.split(' ').collect();
        let host = HostName::from(words[0]);
        if let [_, "misses", peers] = words[..] {
            let readings = &mut reports.get_mut(&host).unwrap()[0].readings;
            readings.insert(wire::network::UNREACHABLE_PEERS.to_owned(), peers.replace('+', " "));
            continue;
        }
        if let [_, component, code] = words[..] {
            let mut own = reports.get_mut(&host).unwrap().iter_mut();
            let report = own.find(|it| it.component == component && it.note.is_none()).unwrap();
            let note = Note::new(code.trim_end_matches('?')).with("unit", component).with("missing", "node1");
            (report.ok, report.note) = (code.ends_with('?'), Some(note));
            continue;
        }
        remarks.extend((words[1] == "maintenance").then(|| Note::new("host-maintenance").with("host", &host)));
        reports.remove(&host);
        absent.insert(host, Note::new("host-unreachable").with("error", "timeout"));
    }
    let mut health = health(ClusterReports { cluster: &cluster, reports: &reports, absent: &absent, overlap: None });
    health.remarks.extend(remarks);
    Diagnosis::new(&cluster, &health, &Texts::choose(Some(language)))
}

fn causes(faults: &str) -> Vec<String> {
    let line = |cause: &Cause| {
        let words = [cause.kind.id()].into_iter().chain(cause.component.as_deref());
        words.chain(cause.hosts.iter().map(HostName::as_str)).collect::<Vec<_>>().join(" ")
    };
    diagnose(faults, "en").causes.iter().map(line).collect()
}

#[test]
fn symptoms_fold_under_their_cause() {
    let database_stopped = "node1 replication database-silent, node2 replication database-silent, \
        node3 replication replication-no-primary, node1 balancer haproxy-no-writer, node2 service/web service-unwell";
    let partition = "node2 misses node1+node3, node1 misses node2, node3 misses node2, node2 etcd etcd-no-leader, \
        node2 replication database-silent, node2 service/plain service-unwell, node1 replication replication-asynchronous?";
    let missed_restore = "node1 etcd etcd-silent, node1 service/jobs unit-not-active, node2 etcd etcd-members-differ?";
    for (faults, expected) in [
        ("node1 dead", "unreachable node1"),
        (partition, "partitioned node2"),
        ("node1 misses node2, node2 misses node1, node2 etcd etcd-silent", "failed etcd node2"),
        ("node1 misses node2, node3 misses node2, node2 agent unit-not-active", "failed agent node2"),
        ("node1 dead, node2 replication replication-asynchronous?", "unreachable node1"),
        (WITHOUT_QUORUM, "unreachable node1 node2"),
        ("node2 etcd disk-full, node2 replication disk-full, node2 replication database-silent", "disk-full node2"),
        ("node1 service/web service-unwell, node2 service/web service-unwell", "failed service/web node1 node2"),
        ("node2 agent network-impaired?, node2 etcd etcd-silent, node2 vip network-yields", "impaired-network node2"),
        ("node1 etcd etcd-silent, node2 etcd etcd-silent, node3 etcd etcd-no-leader", "failed etcd node1 node2"),
        ("node1 dead, node2 etcd etcd-members-differ?", "unreachable node1"),
        (missed_restore, "unfinished-change etcd node1"),
        (database_stopped, "failed replication node1 node2"),
    ] {
        assert_eq!(causes(faults), [expected], "{faults}");
    }
    assert_eq!(causes(""), [""; 0]);
    assert_eq!(causes("node1 maintenance, node2 replication replication-asynchronous?"), [""; 0]);
}

#[test]
fn an_unrelated_second_failure_is_a_cause_of_its_own() {
    for (first, second, expected) in [
        ("node1 dead", "node2 etcd etcd-silent", "failed etcd node2"),
        ("node1 dead", "node2 service/web service-unwell", "failed service/web node2"),
        ("node1 maintenance", "node2 dead", "unreachable node1 node2"),
        ("node1 maintenance", "node2 gateway haproxy-silent", "failed gateway node2"),
        (WITHOUT_QUORUM, "node3 service/plain service-unwell", "failed service/plain node3"),
        (WITHOUT_QUORUM, "node3 etcd disk-filling?", "warning etcd node3"),
        (WITHOUT_QUORUM, "node3 replication disk-full", "disk-full node3"),
        ("node2 etcd etcd-members-differ?", "node1 service/plain unit-not-active", "failed service/plain node1"),
        ("node2 etcd disk-full", "node2 gateway haproxy-silent", "failed gateway node2"),
        ("node1 service/web service-unwell", "node2 balancer haproxy-no-writer", "failed balancer node2"),
        ("node1 vip unit-not-active", "node2 replication replication-asynchronous?", "warning replication node2"),
    ] {
        let found = causes(&format!("{first}, {second}"));
        assert!(found.iter().any(|cause| cause == expected), "{first}, {second}: {found:?}");
    }
}

#[test]
fn commands_that_discard_data_are_not_among_the_actions() {
    for (faults, impact, action, last_resort) in [
        ("node1 dead", "impact-fragile", "advice-bring-back", &["advice-replace"][..]),
        (WITHOUT_QUORUM, "impact-outage", "advice-bring-back-outage", &["advice-last-resort"]),
        ("node3 replication disk-full", "impact-reduced", "disk-full", &[]),
        ("node2 dead", "impact-stopped", "advice-bring-back", &["advice-replace"]),
        ("node1 dead, node2 dead, node3 dead", "impact-unknown", "advice-check-connection", &[]),
    ] {
        let diagnosis = diagnose(faults, "en");
        let codes = |all: &[Advice]| all.iter().map(|it| it.note.code.clone()).collect::<Vec<_>>();
        assert_eq!(diagnosis.impact.unwrap().note.code, impact);
        assert_eq!(codes(&diagnosis.causes[0].actions), [action]);
        assert_eq!(codes(&diagnosis.last_resort), last_resort);
    }
}

#[test]
fn a_dead_host_is_not_blamed_for_the_outage_of_a_stopped_service() {
    let diagnosis = diagnose("node1 dead, node2 service/web service-stopped, node3 service/web service-stopped", "en");
    let steps: Vec<_> = diagnosis.causes.iter().map(|cause| cause.actions[0].note.code.as_str()).collect();
    assert_eq!(steps, ["service-stopped", "advice-bring-back"]);
}

#[test]
fn each_cause_has_a_summary_and_a_runbook_entry_in_both_languages() {
    let faults = "node1 dead, node2 etcd disk-full, node3 agent network-impaired?, node3 service/plain service-unwell";
    for language in ["en", "zh-CN"] {
        let causes = diagnose(faults, language).causes;
        assert_eq!(causes.len(), 4);
        for cause in causes {
            assert!(cause.summary.contains(cause.hosts[0].as_str()) && !cause.summary.contains("cause-"), "{cause:?}");
            let entry = crate::runbook::entry(&cause.runbook_alert().unwrap(), &Texts::choose(Some(language)));
            assert!(entry.is_some_and(|text| !text.is_empty()), "{cause:?}");
        }
    }
}
