//! How `status` evaluates the probes of an existing load balancer, and of the gateways behind it (R517-2).

use crate::common;

use std::collections::BTreeMap;

use planner::health::{ClusterReports, health};
use wire::Note;
use wire::balancer::{ANSWERED, OPEN, UNRESOLVED};

/// `via_balancer`: the gateways that reply through the balancer, or the error. `blocked`: the gateways that no other
/// host can reach.
fn evaluate(via_balancer: Result<&str, &str>, blocked: &[&str]) -> String {
    let text = model::preset(model::Preset::ThreeNode)
        .replace("vip: 10.88.0.100, names: [platform.example.com]", "external: { address: lb.invalid }");
    let cluster = model::parse(&text).unwrap();
    let mut reports = common::healthy_reports(&cluster);
    for (reporter, report) in
        reports.iter_mut().flat_map(|(reporter, all)| all.iter_mut().map(move |report| (reporter, report)))
    {
        let open = cluster.hosts.iter().filter(|host| host.name == *reporter || !blocked.contains(&host.name.as_str()));
        let open: Vec<_> = open.map(|host| format!("{}:80", host.address)).collect();
        match (report.name.as_str(), via_balancer) {
            ("behind-platform", _) => report.readings = [(OPEN.to_owned(), open.join(" "))].into(),
            ("reach-platform-80", Ok(hosts)) => report.readings = [(ANSWERED.to_owned(), hosts.to_owned())].into(),
            ("reach-platform-80", Err(why)) => (report.ok, report.note) = (false, Some(Note::new(why))),
            _ => {}
        }
    }
    let health =
        health(ClusterReports { cluster: &cluster, reports: &reports, absent: &BTreeMap::new(), overlap: None });
    let ingress = health.capabilities.iter().find(|c| c.capability.id() == "ingress").unwrap();
    let notes: String = ingress.notes.iter().chain(&health.remarks).map(|note| format!(" {note}")).collect();
    let notes = notes.replace("endpoint-external-", "").replace(" endpoint=platform", "");
    format!("{:?} {:?}{notes}", ingress.state, ingress.margin)
}

#[test]
fn ingress_health_combines_load_balancer_and_gateway_probes() {
    let (all, two) = (Ok("node1 node2 node3"), Ok("node1 node2"));
    assert_eq!(evaluate(all, &[]), "Healthy Some(2)");
    assert_eq!(evaluate(two, &[]), "Healthy Some(2) unused hosts=node3 port=80");
    assert_eq!(evaluate(two, &["node3"]), "Degraded Some(1) shut hosts=node3 port=80");
    assert_eq!(evaluate(all, &["node3"]), "Healthy Some(2)", "it admits the balancer");
    assert_eq!(evaluate(two, &["node1", "node2", "node3"]), evaluate(two, &[]), "all admit the balancer alone");
    assert_eq!(evaluate(Err("http-silent"), &[]), "Lost None silent address=lb.invalid:80");
    assert_eq!(evaluate(Err(UNRESOLVED), &[]), "Healthy Some(2) unresolved name=lb.invalid");
}
