//! Assesses which capabilities and services work, from the agents' probe results. Wraps [`planner::serving`], and
//! allows for changes that are still being applied.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use model::{Cluster, HostName};
use planner::health::{Health, probes};
use planner::serving::{self, AgentEvidence, Verdict};
use wire::singleton::STANDBY;
use wire::{AWAITED, COPYING, HEALING, Note, Probe, ProbeReport};

use super::local::Snapshot;
use super::saved_state::SavedObserverState;
use crate::{COMMITS_BLOCKED, FAILOVER_PAUSED, WRITER};

#[derive(Clone, Copy)]
pub struct Evidence<'a> {
    /// The snapshots of the hosts that the recorder can reach.
    pub snapshots: &'a BTreeMap<HostName, Arc<Snapshot>>,
    /// Hosts without a snapshot whose agent is stopped or starting. A host that accepts a connection but does not
    /// respond is excluded, because it may be paused.
    pub agentless: &'a BTreeSet<HostName>,
    /// The results of the recorder's own [`client_probes`].
    pub client_reports: &'a [ProbeReport],
}

impl<'a> Evidence<'a> {
    fn for_planner(self) -> AgentEvidence<'a> {
        let hosts_where = |matches: fn(&Snapshot) -> bool| {
            self.snapshots.iter().filter(|(_, snapshot)| matches(snapshot)).map(|(host, _)| host.clone()).collect()
        };
        AgentEvidence {
            reports: self.snapshots.iter().map(|(host, snapshot)| (host, snapshot.reports.as_slice())).collect(),
            agentless: self.agentless,
            endpoint_reports: self.client_reports,
            writers: hosts_where(|snapshot| snapshot.writer),
            commits_blocked: hosts_where(|snapshot| snapshot.has_reading(COMMITS_BLOCKED)),
            failover_paused: self.snapshots.values().any(|snapshot| snapshot.has_reading(FAILOVER_PAUSED)),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assessment {
    /// Whether each capability works, and each service as `CAPABILITY/NAME`.
    pub subjects: BTreeMap<String, bool>,
    pub healing: BTreeSet<(String, String)>,
    /// The hosts whose database accepts writes, according to their latest snapshots.
    pub writers: BTreeSet<HostName>,
}

/// The probes by which a recorder connects to the endpoints like a client.
pub fn client_probes(cluster: &Cluster, recorder: &str) -> Vec<Probe> {
    let allowed = cluster.host(&recorder.into()).map(|host| probes(cluster, host)).unwrap_or_default();
    components::published(cluster).into_iter().map(|port| port.probe).filter(|probe| allowed.contains(probe)).collect()
}

/// Assesses each capability and service. During an unfinished change, those that work under the `previous` revision are
/// not down.
pub fn assess(cluster: &Cluster, previous: Option<&Cluster>, evidence: Evidence<'_>) -> Assessment {
    let mut assessment = assess_revision(cluster, evidence);
    if let Some(previous) = previous.filter(|_| assessment.subjects.values().any(|works| !works)) {
        let before = assess_revision(previous, evidence).subjects;
        assessment.subjects.iter_mut().for_each(|(subject, works)| *works |= before.get(subject) == Some(&true));
    }
    assessment
}

/// Like [`assess`], but a service counts only from its first healthy check. Before that, it is neither assumed to work,
/// nor an outage of its capability.
pub fn assess_started(
    cluster: &Cluster,
    previous: Option<&Cluster>,
    evidence: Evidence<'_>,
    memory: &SavedObserverState,
) -> Assessment {
    let is_pending = |service: &&model::Service| {
        let leaf = components::service_leaf(&service.name);
        let is_idle = |report: &ProbeReport| [AWAITED, STANDBY].iter().any(|it| report.readings.contains_key(*it));
        let mut reports = evidence.snapshots.values().flat_map(|snapshot| &snapshot.reports);
        service.health.is_some()
            && !memory.subjects.contains(&format!("{}/{}", service.capability.id(), service.name))
            && !reports.any(|report| report.component == leaf && report.ok && !is_idle(report))
    };
    let pending: Vec<_> = components::named_services(cluster).filter(is_pending).map(|it| &it.name).collect();
    let mut assessment = assess(cluster, previous, evidence);
    if !pending.is_empty() {
        let mut started = cluster.clone();
        started.services.retain(|service| !pending.contains(&&service.name));
        let without = assess(&started, previous, evidence).subjects;
        assessment.subjects.retain(|subject, works| {
            // A new recorder cannot tell a failed service from a pending one, and must not override older recorders.
            *works |= without.get(subject) == Some(&true) && memory.subjects.contains(subject);
            without.contains_key(subject)
        });
    }
    assessment
}

/// The health that `status` would report, from the agents' snapshots. `absent` has the reason for each missing one.
pub fn health(cluster: &Cluster, evidence: Evidence<'_>, absent: &BTreeMap<HostName, Note>) -> Health {
    let mut health = serving::health(cluster, &evidence.for_planner(), absent);
    if cluster.database_members().len() > 1 {
        for host in health.hosts.iter_mut().filter(|it| evidence.snapshots.get(&it.host).is_some_and(|it| it.writer)) {
            host.leads.insert(WRITER.to_owned());
        }
    }
    health
}

fn assess_revision(cluster: &Cluster, evidence: Evidence<'_>) -> Assessment {
    let evidence = evidence.for_planner();
    let Verdict { up_by_subject: subjects, health } = serving::verdict(cluster, &evidence);
    let mut assessment = Assessment { subjects, writers: evidence.writers, healing: BTreeSet::new() };
    for component in &health.components {
        let healing = component.notes.iter().filter(|(_, note)| [HEALING, COPYING].contains(&note.code.as_str()));
        assessment.healing.extend(healing.map(|(host, _)| (component.component.clone(), host.to_string())));
    }
    assessment
}

#[cfg(test)]
mod tests {
    use components::MOUNT;

    use super::*;

    fn assume_passed(Probe { component, name, .. }: Probe) -> ProbeReport {
        ProbeReport { component, name, ok: true, note: None, readings: BTreeMap::new(), took_ms: 0 }
    }

    fn down_subjects(hosts: &[&str], writer: &str, endpoints_answer: bool) -> Vec<String> {
        down_subjects_in(model::preset(model::Preset::ThreeNode), hosts, writer, endpoints_answer)
    }

    /// The capabilities and services that are down if only `hosts` are up. The first holds the virtual IPs, and
    /// `writer` runs the database writer and the singleton service.
    fn down_subjects_in(file: &str, hosts: &[&str], writer: &str, endpoints_answer: bool) -> Vec<String> {
        let cluster = model::parse(file).unwrap();
        let report = |probe: Probe, ok: bool, holds: bool| {
            let readings = [("holds".to_owned(), if holds { "yes" } else { "no" }.to_owned())].into();
            ProbeReport { component: probe.component, name: probe.name, ok, note: None, readings, took_ms: 0 }
        };
        let snapshot = |name: &&str| {
            let probes = probes(&cluster, cluster.host(&(*name).into()).unwrap()).into_iter();
            let probes = probes.filter(|probe| probe.component != "agent" && !probe.name.starts_with("reach-"));
            let mut reports: Vec<_> = probes.map(|probe| report(probe, true, *name == hosts[0])).collect();
            for report in reports.iter_mut().filter(|report| report.component == "service/job") {
                let role =
                    if *name == writer { (wire::LEADS, "service-job") } else { (wire::singleton::STANDBY, writer) };
                report.readings.insert(role.0.to_owned(), role.1.to_owned());
            }
            (HostName::from(*name), Arc::new(Snapshot { reports, writer: *name == writer }))
        };
        let as_client: Vec<_> =
            client_probes(&cluster, hosts[0]).into_iter().map(|probe| report(probe, endpoints_answer, false)).collect();
        let snapshots = hosts.iter().map(snapshot).collect();
        let evidence = Evidence { snapshots: &snapshots, agentless: &BTreeSet::new(), client_reports: &as_client };
        assess(&cluster, None, evidence).subjects.into_iter().filter(|(_, works)| !works).map(|(id, _)| id).collect()
    }

    #[test]
    fn the_database_is_down_during_a_failover_although_it_has_a_quorum() {
        assert_eq!(down_subjects(&["node1", "node2", "node3"], "node1", true), [""; 0]);
        assert_eq!(down_subjects(&["node2", "node3"], "node1", true), ["database"]);
        assert_eq!(down_subjects(&["node2", "node3"], "node2", false), ["database", "ingress"]);
        assert_eq!(down_subjects(&["node2", "node3"], "node2", true), [""; 0]);
        assert_eq!(down_subjects(&["node2"], "node1", true), ["coordination", "database"]);
    }

    #[test]
    fn blocked_commits_are_an_outage_but_do_not_change_the_writer() {
        let cluster = model::parse(include_str!("../../../../examples/replication.yaml")).unwrap();
        for blocked in [false, true] {
            let host = &cluster.hosts[0];
            let mut reports: Vec<_> = probes(&cluster, host).into_iter().map(assume_passed).collect();
            reports[0].readings.extend(blocked.then(|| (COMMITS_BLOCKED.to_owned(), "yes".to_owned())));
            let snapshots = [(host.name.clone(), Arc::new(Snapshot { reports, writer: true }))].into();
            let evidence = Evidence { snapshots: &snapshots, agentless: &BTreeSet::new(), client_reports: &[] };
            let assessment = assess(&cluster, None, evidence);
            assert_eq!(assessment.subjects["database"], !blocked);
            assert_eq!(assessment.writers, [host.name.clone()].into());
        }
    }

    #[test]
    fn a_writer_without_an_agent_serves_only_while_failover_is_paused() {
        let cluster = model::parse(include_str!("../../../../examples/replication.yaml")).unwrap();
        for (paused, answers, works) in [(true, true, true), (true, false, false), (false, true, false)] {
            let host = &cluster.hosts[1];
            let mut reports: Vec<_> = probes(&cluster, host).into_iter().map(assume_passed).collect();
            reports[0].readings.extend(paused.then(|| (FAILOVER_PAUSED.to_owned(), "yes".to_owned())));
            let snapshots = [(host.name.clone(), Arc::new(Snapshot { reports, writer: false }))].into();
            let report = |probe| ProbeReport { ok: answers, ..assume_passed(probe) };
            let as_client: Vec<_> = client_probes(&cluster, "node2").into_iter().map(report).collect();
            let evidence =
                Evidence { snapshots: &snapshots, agentless: &["node1".into()].into(), client_reports: &as_client };
            assert_eq!(assess(&cluster, None, evidence).subjects["database"], works, "{paused} {answers}");
        }
    }

    #[test]
    fn a_passing_etcd_member_proves_a_quorum() {
        let cluster = model::parse(include_str!("../../../../examples/replication.yaml")).unwrap();
        // The etcd member probe's result on each reachable host, and whether etcd works.
        for (results, works) in [(vec![false, false, true], true), (vec![false; 3], false), (vec![true], false)] {
            let snapshot = |(host, passes): (&model::Host, &bool)| {
                let report = |probe: Probe| ProbeReport {
                    ok: *passes || probe.component != "etcd" || probe.name != "member",
                    ..assume_passed(probe)
                };
                let reports = probes(&cluster, host).into_iter().map(report).collect();
                (host.name.clone(), Arc::new(Snapshot { reports, writer: false }))
            };
            let snapshots = cluster.hosts.iter().zip(&results).map(snapshot).collect();
            let evidence = Evidence { snapshots: &snapshots, agentless: &BTreeSet::new(), client_reports: &[] };
            assert_eq!(assess(&cluster, None, evidence).subjects["coordination"], works, "{results:?}");
        }
    }

    #[test]
    fn a_stopped_kubelet_is_not_a_control_plane_outage() {
        let cluster = model::parse(include_str!("../../../../examples/kubernetes.yaml")).unwrap();
        // The probe that fails on every host, the components that fail on node1, and the capabilities that are down.
        let cases = [
            ("none", vec![], vec![]),
            ("kubelet-healthy", vec!["kubelet"], vec!["workloads"]),
            ("api", vec!["kubernetes"], vec!["control"]),
        ];
        for (failing, failed, down) in cases {
            let snapshot = |host: &model::Host| {
                let holds = if host.name.as_str() == "node1" { "yes" } else { "no" };
                let report = |(_, probe): (_, Probe)| ProbeReport {
                    ok: probe.name != failing,
                    readings: [("holds".to_owned(), holds.to_owned())].into(),
                    ..assume_passed(probe)
                };
                let probes = components::components_on_host(&cluster, host)
                    .flat_map(|it| it.monitoring().agent_probes(&cluster, host));
                (host.name.clone(), Arc::new(Snapshot { reports: probes.map(report).collect(), writer: false }))
            };
            let snapshots = cluster.hosts.iter().map(snapshot).collect();
            let evidence = Evidence { snapshots: &snapshots, agentless: &BTreeSet::new(), client_reports: &[] };
            let members = health(&cluster, evidence, &BTreeMap::new()).components;
            let on_first = members.iter().filter(|it| it.failed.contains(&HostName::from("node1")));
            assert_eq!(Vec::from_iter(on_first.map(|it| it.component.as_str())), failed, "{failing}");
            let subjects = assess(&cluster, None, evidence).subjects;
            let lost = subjects.iter().filter(|(_, works)| !**works);
            assert_eq!(Vec::from_iter(lost.map(|(id, _)| id.as_str())), down, "{failing}");
        }
    }

    #[test]
    fn a_singleton_is_down_while_a_failed_host_holds_its_lease() {
        let job = "  services:\n    - { name: job, role: control, run: { command: [/bin/job], once: true } }\n";
        let storage = "  storage: { glusterfs: { replicas: 3 }, mounts: [{ path: /shared }] }\n";
        let file = model::preset(model::Preset::ThreeNode).replace("database]", "database, storage]") + storage + job;
        assert_eq!(down_subjects_in(&file, &["node1", "node2", "node3"], "node1", true), [""; 0]);
        assert_eq!(down_subjects_in(&file, &["node2", "node3"], "node1", true), ["control", "control/job", "database"]);

        // Without etcd, the singleton serves for as long as it is active.
        let etcd = "    - { name: node4, address: 10.88.0.14, roles: [etcd], failureDomain: { rack: d } }\n";
        let (file, hosts) = (file.replace("  hosts:\n", &format!("  hosts:\n{etcd}")), ["node1", "node2", "node3"]);
        assert_eq!(down_subjects_in(&file, &hosts, "node1", true), ["coordination"]);
        assert_eq!(
            down_subjects_in(&file, &hosts, "node4", true),
            ["control", "control/job", "coordination", "database"]
        );
    }

    #[test]
    fn a_singleton_is_down_while_its_own_mount_hangs() {
        let rest = "  storage: { glusterfs: {} }\n  services: [{ name: job, role: control, run: { command: [/a], once: true } }]";
        let file = model::preset(model::Preset::ThreeNode).replace("database]", "database, storage]") + rest;
        let cluster = model::parse(&file).unwrap();
        for (hung, works) in [("node1", false), ("node2", true)] {
            let snapshot = |host: &model::Host| {
                let mut reports: Vec<_> = probes(&cluster, host).into_iter().map(assume_passed).collect();
                for report in &mut reports {
                    report.ok = report.component != MOUNT || host.name.as_str() != hung;
                    let role =
                        if host.name.as_str() == "node1" { (wire::LEADS, "service-job") } else { (STANDBY, "node1") };
                    report.readings.extend((report.component == "service/job").then(|| (role.0.into(), role.1.into())));
                }
                (host.name.clone(), Arc::new(Snapshot { reports, writer: false }))
            };
            let snapshots = cluster.hosts.iter().map(snapshot).collect();
            let evidence = Evidence { snapshots: &snapshots, agentless: &BTreeSet::new(), client_reports: &[] };
            assert_eq!(assess(&cluster, None, evidence).subjects["control/job"], works, "{hung}");
        }
    }

    #[test]
    fn a_singleton_without_its_agent_is_up_unless_its_link_is_faulty() {
        let rest = "  storage: { glusterfs: {} }\n  services: [{ name: job, role: control, run: { command: [/a], once: true } }]";
        let file = model::preset(model::Preset::ThreeNode).replace("database]", "database, storage]") + rest;
        let cluster = model::parse(&file).unwrap();
        let impaired = Note::new("network-peer-impaired").with("hosts", "node1");
        for (holder, warning, works) in [("node1", None, true), ("", None, false), ("node1", Some(impaired), false)] {
            let snapshot = |host: &model::Host| {
                let mut reports: Vec<_> = probes(&cluster, host).into_iter().map(assume_passed).collect();
                for report in reports.iter_mut().filter(|report| report.component == "service/job") {
                    report.readings.insert(STANDBY.into(), holder.into());
                }
                let link = ProbeReport { component: "agent".into(), name: "network".into(), ..reports[0].clone() };
                reports.push(ProbeReport { note: warning.clone(), ..link });
                (host.name.clone(), Arc::new(Snapshot { reports, writer: host.name.as_str() == "node2" }))
            };
            let snapshots = cluster.hosts[1..].iter().map(snapshot).collect();
            let evidence = Evidence { snapshots: &snapshots, agentless: &["node1".into()].into(), client_reports: &[] };
            assert_eq!(assess(&cluster, None, evidence).subjects["control/job"], works, "{holder} {warning:?}");
        }
    }

    #[test]
    fn a_new_service_is_ignored_until_its_first_healthy_check() {
        let service = |name: &str| format!("    - {{ name: {name}, role: control, run: {{ command: [/bin/job] }} }}\n");
        let file =
            format!("{}  services:\n{}{}", model::preset(model::Preset::ThreeNode), service("old"), service("new"));
        let cluster = model::parse(&file).unwrap();
        // The new service's check, the subjects that have ever worked, and whether the service and its capability work.
        for (check, known, expected) in [
            ("fails", "control", [None, Some(true)]),
            (AWAITED, "control", [None, Some(true)]),
            ("passes", "control", [Some(true), Some(true)]),
            ("fails", "control control/new", [Some(false), Some(false)]),
            ("fails", "", [None, Some(false)]),
        ] {
            let snapshot = |host: &model::Host| {
                let writer = host.name.as_str() == "node1";
                let mut reports: Vec<_> = probes(&cluster, host).into_iter().map(assume_passed).collect();
                for report in &mut reports {
                    report.readings.insert("holds".to_owned(), if writer { "yes" } else { "no" }.to_owned());
                    if report.component == "service/new" {
                        report.ok = check != "fails";
                        report.readings.insert(check.to_owned(), "yes".to_owned());
                    }
                }
                (host.name.clone(), Arc::new(Snapshot { reports, writer }))
            };
            let snapshots = cluster.hosts.iter().map(snapshot).collect();
            let evidence = Evidence { snapshots: &snapshots, agentless: &BTreeSet::new(), client_reports: &[] };
            let mut memory = SavedObserverState::default();
            memory.subjects.extend(known.split_whitespace().map(str::to_owned));
            let subjects = assess_started(&cluster, None, evidence, &memory).subjects;
            assert_eq!(["control/new", "control"].map(|id| subjects.get(id).copied()), expected, "{check}; {known}");
        }
    }
}
