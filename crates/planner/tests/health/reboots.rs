//! When a rolling reboot may continue. The rebooted host is node1.

use super::*;

/// Applies faults such as `etcd@node1` (fails), `etcd@node1:CODE` (fails with this note), `etcd@node1?CODE` (warns),
/// `-node1` (unreachable), `behind@node1` (its brick lacks writes), `split` (two holders of an address) and `owes`.
fn health_with(faults: &str) -> Health {
    let backup = "  database:\n    backup: { to: { directory: { path: /mnt/backup, host: node1 } } }\n";
    let file = model::preset(Preset::ThreeNode).replace("  database:\n", backup);
    let file = file.replace("roles: [control", "roles: [storage, control")
        + "  storage: { glusterfs: {} }
  services:
    - { name: job, hosts: [node3], run: { unit: job } }
    - { name: web, hosts: [node1, node2], run: { unit: web } }
";
    let cluster = model::parse(&file).unwrap();
    let mut probed = Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() };
    let mut pending = Vec::new();
    for fault in faults.split_whitespace() {
        probed = match (fault, fault.split(['@', ':', '?']).collect::<Vec<_>>().as_slice()) {
            ("split", _) => probed.with_holders("platform", &["node1", "node2"]),
            ("owes", _) => {
                pending.push(Note::new("host-older"));
                probed
            }
            (_, ["behind", host]) => {
                let readings = [(wire::HOLDS_COPY, "yes"), (wire::BEHIND, *host), ("unhealed", "3")];
                for report in probed.reports.values_mut().flatten().filter(|report| report.name == "brick") {
                    report.readings.extend(readings.map(|(name, value)| (name.to_owned(), value.to_owned())));
                }
                probed
            }
            (_, [component, host]) => probed.failing(component, host),
            (_, [component, host, code]) if fault.contains('?') => probed.with_note(component, host, code),
            (_, [component, host, code]) => probed.failing(component, host).with_note(component, host, code),
            _ => probed.without(fault.strip_prefix('-').unwrap()),
        };
    }
    probed.health().with_pending_changes(pending)
}

fn regressions(before: &str, now: &str) -> Vec<String> {
    planner::regression::after_reboot(&health_with(before), &health_with(now), &"node1".into())
}

#[test]
fn faults_from_before_the_reboot_are_not_waited_for() {
    assert_eq!((health_with("").state, regressions("", "")), (State::Healthy, vec![]));
    for fault in [
        "backup@node1",
        "service/job@node3",
        "service/web@node1",
        "gateway@node2",
        "agent@node2?maintenance-yields",
        "etcd@node1?disk-fills",
        "behind@node2",
        "-node3",
        "split",
        "owes",
    ] {
        assert_ne!(health_with(fault).state, State::Healthy, "{fault}");
        assert_eq!([regressions(fault, fault), regressions(fault, "")], [[""; 0]; 2], "{fault}");
    }
    for (before, now) in [
        // A warning moves with the active role.
        ("galera@node1?slow", "galera@node2?slow"),
        ("gateway@node2", "gateway@node2:starting"),
        ("-node3", "etcd@node3 galera@node3?slow"),
        ("galera@node1", "galera@node1?slow"),
    ] {
        assert_eq!(regressions(before, now), [""; 0], "{before} -> {now}");
    }
}

#[test]
fn regressions_after_a_reboot_are_waited_for() {
    for (before, now, expected) in [
        ("", "-node1", "node1"),
        ("", "-node2", "node2"),
        ("", "etcd@node1", "coordination"),
        ("", "galera@node1?slow", "galera"),
        ("", "galera@node2?slow", "galera"),
        ("", "owes", "host-older"),
        ("backup@node1", "backup@node1 galera@node1", "galera"),
        ("service/job@node3", "service/job@node3 service/web@node1", "service/web"),
        ("gateway@node2", "gateway@node2 split", "ingress"),
        ("galera@node2?slow", "galera@node2?slow galera@node3?slow", "galera"),
        // The recovery of another member does not make up for this one.
        ("gateway@node2", "gateway@node1", "gateway"),
        ("gateway@node2", "gateway@node3", "gateway"),
        ("galera@node2?slow", "galera@node1?slow", "galera"),
        // A stopped member has started at boot, and is still joining.
        ("galera@node1", "galera@node1:joining", "galera"),
        ("-node1", "galera@node1", "galera"),
        ("-node1", "-node1", "node1"),
        ("", "behind@node1", "storage"),
        ("behind@node1", "behind@node1", "glusterfs"),
        ("behind@node1", "glusterfs@node1:brick-starting", "glusterfs"),
        ("agent@node1?maintenance-yields", "agent@node1?maintenance-yields", "agent"),
    ] {
        let found = regressions(before, now);
        assert!(found.iter().any(|name| name == expected), "{before} -> {now}: {found:?}");
    }
}
