//! Which outages an operator may accept when stopping hosts.

use std::collections::BTreeSet;
use std::time::Duration;

use components::Subject;
use planner::confirmation::{CONFIRMATION_TIMEOUT, Confirmation};
use planner::outage::{Cause, Outage, check};

use super::*;

fn probed(file: &str) -> Probed {
    let cluster = model::parse(file).unwrap();
    Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() }
}

fn with_solo_service() -> Probed {
    let services = "  services: [{ name: solo, hosts: [node3], run: { unit: solo } }]\n";
    probed(&format!("{}{services}", model::preset(Preset::ThreeNode)))
}

fn cause(probed: &Probed, hosts: &[&str], in_maintenance: &[&str]) -> Option<Cause> {
    let names = |hosts: &[&str]| hosts.iter().map(|host| HostName::from(*host)).collect::<Vec<_>>();
    check(probed.cluster_reports(), &names(hosts), &names(in_maintenance)).err().map(|refusal| refusal.cause)
}

fn ids(subjects: &BTreeSet<Subject>) -> String {
    subjects.iter().map(Subject::id).collect::<Vec<_>>().join(" ")
}

fn verdict(probed: &Probed, hosts: &[&str], in_maintenance: &[&str]) -> String {
    match cause(probed, hosts, in_maintenance) {
        None => "no outage".to_owned(),
        Some(Cause::Busy) => "busy".to_owned(),
        Some(Cause::Replicas(subjects)) => format!("refused: {}", ids(&subjects)),
        Some(Cause::Outage(outage)) => format!("acceptable: {}", ids(&outage.subjects)),
    }
}

fn outage(probed: &Probed, host: &str) -> Outage {
    let Some(Cause::Outage(outage)) = cause(probed, &[host], &[]) else { panic!("not acceptable") };
    outage
}

#[test]
fn an_outage_is_acceptable_unless_replicated_data_loses_its_quorum() {
    let replicated = || probed(include_str!("../../../../examples/replication.yaml"));
    let last_copy = replicated().failing("replication", "node2").failing("replication", "node3");
    let last_balancer = with_solo_service().failing("balancer", "node2").failing("balancer", "node3");
    for (probed, host, expected) in [
        (with_solo_service(), "node1", "no outage"),
        (with_solo_service(), "node3", "acceptable: service/solo"),
        (last_balancer, "node1", "acceptable: database"),
        (with_solo_service().failing("etcd", "node1"), "node3", "refused: coordination"),
        (with_solo_service().failing("galera", "node1"), "node3", "refused: database"),
        (last_copy, "node1", "refused: database"),
    ] {
        assert_eq!(verdict(&probed, &[host], &[]), expected);
    }
    for (hosts, in_maintenance) in [(&["node2", "node3"][..], &[][..]), (&["node3"], &["node2"])] {
        assert_eq!(verdict(&with_solo_service(), hosts, in_maintenance), "refused: coordination database");
    }
}

#[test]
fn an_accepted_outage_does_not_block_the_maintenance_of_other_hosts() {
    let mut cluster = with_solo_service().cluster;
    let mut spare = cluster.hosts[0].clone();
    (spare.name, spare.address) = ("node4".into(), "10.88.0.14".parse().unwrap());
    spare.roles.clear();
    cluster.hosts.push(spare);
    let probed = Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() };
    assert_eq!(verdict(&probed, &["node4"], &["node3"]), "no outage");
}

#[test]
fn only_the_roles_of_lost_capabilities_have_no_failover_target() {
    let roles = ["etcd", "writer", "vip-database", "service-solo"];
    let (three, single) = (with_solo_service(), Probed::healthy(Preset::Single));
    let partial = outage(&three, "node3");
    assert_eq!(roles.map(|role| partial.has_no_failover_target(&three.cluster, role)), [false, false, false, true]);
    assert_eq!(ids(&partial.unreplicated_subjects()), "");

    let total = outage(&single, "node1");
    assert_eq!(ids(&total.unreplicated_subjects()), "coordination database");
    assert!(
        total.has_no_failover_target(&single.cluster, "etcd")
            && total.has_no_failover_target(&single.cluster, "writer")
    );
    for (endpoint, _) in single.cluster.vips() {
        assert!(total.has_no_failover_target(&single.cluster, &format!("vip-{}", endpoint.name)), "{}", endpoint.name);
    }
}

fn timing_out(probed: Probed, component: &str, host: &str) -> Probed {
    let mut probed = probed.failing(component, host);
    probed.reports.get_mut(&HostName::from(host)).unwrap().iter_mut().for_each(|report| report.took_ms = 1500);
    probed
}

/// Whether node3 may stop after these rounds; `None` if another round is needed.
fn confirmed_decision(rounds: &[(Duration, Probed)]) -> Option<bool> {
    let mut confirmation = Confirmation::default();
    let guard = |seen: ClusterReports<'_>| check(seen, &["node3".into()], &[]);
    let verdict =
        rounds.iter().find_map(|(elapsed, probed)| confirmation.decide(*elapsed, probed.cluster_reports(), guard));
    verdict.map(|verdict| verdict.is_ok())
}

#[test]
fn a_stop_decision_waits_until_timeouts_and_failures_are_confirmed() {
    let (start, later) = (Duration::ZERO, Duration::from_secs(3));
    let healthy = || Probed::healthy(Preset::ThreeNode);
    let slow_service = || timing_out(with_solo_service(), "service/solo", "node3");
    let slow_member = |probed| timing_out(probed, "galera", "node3");
    let last_two = || healthy().failing("galera", "node1");
    for (case, rounds, expected) in [
        ("a slow service", vec![(start, slow_service()), (later, slow_service())], None),
        ("it passes later", vec![(start, slow_service()), (later, with_solo_service())], Some(false)),
        ("it hangs", vec![(start, slow_service()), (CONFIRMATION_TIMEOUT, slow_service())], Some(true)),
        ("it is stopped", vec![(start, with_solo_service().failing("service/solo", "node3"))], Some(true)),
        ("a slow member that the quorum needs", vec![(start, slow_member(last_two()))], None),
        ("either of two may work", vec![(start, slow_member(timing_out(healthy(), "galera", "node1")))], None),
        ("both may work", vec![(start, slow_member(timing_out(last_two(), "galera", "node2")))], None),
        ("a slow member that the quorum can spare", vec![(start, slow_member(healthy()))], Some(true)),
        ("one failure", vec![(start, last_two())], None),
        ("a failure that ends", vec![(start, last_two()), (later, healthy())], Some(true)),
        ("a failure that lasts", vec![(start, last_two()), (later, last_two())], Some(false)),
    ] {
        assert_eq!(confirmed_decision(&rounds), expected, "{case}");
    }
}
