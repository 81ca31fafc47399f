//! The state of service instances, and the plan of their restart.

use planner::instances::{Instance, InstanceHealth, SingletonRole, UnitState, UnitStatus, instances, lease_query};
use planner::restart::{self, Restart, reword_for_restart};
use wire::maintenance::{Maintenance, MaintenanceEntry};
use wire::{Fact, FactQuery, Facts};

use super::*;

const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
    - { name: node4, address: 10.88.0.14, roles: [gateway] }
  endpoints: [{ name: platform, vip: 10.88.0.100 }]
  storage:
    glusterfs: { replicas: 2 }
    mounts: [{ path: /shared }]
  services:
    - { name: web, hosts: [node1, node2, node3], run: { unit: web } }
    - { name: pair, hosts: [node1, node2], run: { unit: pair } }
    - { name: solo, hosts: [node3], run: { unit: solo } }
    - name: spare
      hosts: [node3]
      publish: [{ port: 8080 }]
      run: { command: [/bin/spare, '{{ port }}'], sparePort: 8081 }
    - { name: store, hosts: [node1, node2], run: { once: true, user: root, command: [/bin/store] } }
";

fn healthy() -> Probed {
    let cluster = model::parse(FILE).unwrap();
    Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() }
}

/// All units run, and `store` is active on node1.
fn list_instances(probed: &Probed, in_maintenance: &str) -> Vec<Instance> {
    list_instances_with_active(probed, in_maintenance, "node1")
}

fn list_instances_with_active(probed: &Probed, in_maintenance: &str, active: &str) -> Vec<Instance> {
    let store = probed.cluster.services.iter().find(|service| service.name == "store").unwrap();
    let entry = MaintenanceEntry { host: in_maintenance.to_owned(), since_ms: 0, by: String::new(), quiet: true };
    let facts = |host: &HostName| Facts {
        answers: [(FactQuery::from(lease_query(store)).key(), Fact::Exists(host.as_str() == active))].into(),
        maintenance: Maintenance { changed_ms: 1, hosts: vec![entry.clone()] },
        ..Facts::default()
    };
    let facts = probed.reports.keys().map(|host| (host.clone(), facts(host))).collect();
    let status = |_: &Facts, unit: &str| {
        let since_ms = Some(if wire::singleton::service_of_lease_controller(unit).is_some() { 1 } else { 2 });
        Some(UnitStatus { state: UnitState::Running, since_ms, restarts: Some(3) })
    };
    instances(probed.cluster_reports(), &facts, &status)
}

fn plan(probed: &Probed, name: &str, selected: &str, in_maintenance: &str) -> Result<Restart, Note> {
    let service = probed.cluster.services.iter().find(|service| service.name == name).unwrap();
    let selected: Vec<_> = selected.split_whitespace().map(HostName::from).collect();
    restart::plan(probed.cluster_reports(), service, &list_instances(probed, in_maintenance), &selected)
}

#[test]
fn each_instance_has_a_state_a_health_and_a_role() {
    use InstanceHealth::{Healthy, Unhealthy};
    let all = list_instances(&healthy().failing("service/store", "node1").without("node3"), "");
    let summary = |service: &str, host: &str| {
        let it = all.iter().find(|it| it.service == service && it.host.as_str() == host).unwrap();
        (it.state, it.health, it.role, it.since_ms, it.restarts)
    };
    assert_eq!(summary("web", "node1"), (UnitState::Running, Healthy, None, Some(2), Some(3)));
    assert_eq!(summary("web", "node3"), (UnitState::Unknown, InstanceHealth::Unknown, None, None, None));
    assert_eq!(summary("store", "node1"), (UnitState::Running, Unhealthy, Some(SingletonRole::Active), Some(2), None));
    assert_eq!(summary("store", "node2"), (UnitState::Running, Healthy, Some(SingletonRole::Standby), Some(1), None));
}

#[test]
fn a_standby_reports_that_no_instance_is_active() {
    for (probed, active, expected) in [
        (healthy(), "node1", None),
        (healthy(), "", Some("instance-none-active")),
        (healthy().without("node1"), "node1", Some("instance-none-known-active hosts=node1")),
    ] {
        let all = list_instances_with_active(&probed, "", active);
        let note = |service: &str| {
            let it = all.iter().find(|it| it.service == service && it.host.as_str() == "node2").unwrap();
            it.note.as_ref().map(ToString::to_string)
        };
        assert_eq!((note("store").as_deref(), note("web")), (expected, None));
    }
}

#[test]
fn restart_plans_put_unhealthy_instances_first_and_check_for_outages() {
    let failing = |service: &str, host| healthy().failing(&format!("service/{service}"), host);
    for (probed, service, selected, in_maintenance, expected) in [
        (healthy(), "web", "", "", "node1 node2 node3"),
        (healthy(), "web", "node3 node2", "", "node2 node3"),
        (failing("web", "node3"), "web", "", "", "node3 node1 node2"),
        (failing("pair", "node2"), "pair", "", "", "node2 node1"),
        (failing("pair", "node2"), "pair", "node1", "", "restart-refused"),
        (healthy().without("node2"), "web", "", "", "node1 node3 -node2"),
        (healthy().without("node2"), "web", "node2", "", "restart-impossible"),
        (healthy().without("node2"), "pair", "", "", "restart-refused"),
        (healthy().without("node3"), "solo", "", "", "restart-nothing"),
        (healthy(), "web", "", "node1", "node2 node3 -node1"),
        (healthy(), "pair", "", "node1", "restart-relies-on-maintenance"),
        (healthy(), "pair", "node1", "node1", "node1"),
        (failing("pair", "node2"), "pair", "", "node1", "node2 -node1"),
        (healthy(), "solo", "", "", "node3 restart-outage"),
        (healthy(), "spare", "", "", "node3"),
        (healthy(), "store", "", "", "node1 restart-outage-singleton"),
        (healthy(), "store", "node2", "", "node2"),
        (failing("store", "node2"), "store", "", "", "node2 node1 restart-outage-singleton"),
    ] {
        let summary = plan(&probed, service, selected, in_maintenance).map(|restart| {
            assert_eq!(planner::check::check(&restart.plan), []);
            let mut fields: Vec<_> = restart.hosts().iter().map(ToString::to_string).collect();
            fields.extend(restart.skipped.iter().map(|(host, _)| format!("-{host}")));
            fields.extend(restart.outage.map(|note| note.code));
            fields.join(" ")
        });
        assert_eq!(summary.unwrap_or_else(|note| note.code), expected, "{service} {selected:?} {in_maintenance:?}");
    }
}

#[test]
fn a_restart_step_disrupts_and_awaits_only_its_own_service() {
    let probed = healthy();
    for service in ["web", "store"] {
        let step = plan(&probed, service, "", "").unwrap().plan.steps.remove(0);
        let leaf = [format!("service/{service}")];
        assert_eq!(step.disrupted_parts(&probed.cluster), leaf);
        assert_eq!(step.awaits.iter().map(|probe| probe.component.clone()).collect::<Vec<_>>(), leaf);
        assert!(step.rolls_back(), "only such a step uses the spare port");
    }
}

#[test]
fn restart_failures_are_reworded_and_terminal_escapes_are_sanitized() {
    let why = Note::new("unit-failed").with("log", "\u{1b}[2J").with("log_lines", "a\n\u{1b}[2J");
    let failed = Note::new("rollback-nothing").with_note("why", &why);
    let outer = reword_for_restart(&Note::new("rollback-stands-in").with("unit", "spare").with_note("why", &failed));
    let inner = outer.inner("why").unwrap();
    assert_eq!([outer.code.as_str(), inner.code.as_str()], ["restart-spare-serves", "restart-unhealthy"]);
    assert_eq!(inner.inner("why").unwrap().args["log"], "\\u{1b}[2J");
    assert_eq!(inner.inner("why").unwrap().args["log_lines"], "a\n\\u{1b}[2J");
}
