//! A host with a faulty link still passes its probes.

use super::*;

#[test]
fn a_quorum_must_not_depend_on_an_impaired_host() {
    let probed = Probed::healthy(Preset::ThreeNode).with_note("agent", "node2", wire::network::IMPAIRED);
    assert_eq!(state_of(&probed.health(), "coordination").0, State::Degraded);
    for (host, is_refused) in [("node1", true), ("node2", false)] {
        assert_eq!(
            planner::outage::check(probed.cluster_reports(), &[host.into()], &[]).is_err(),
            is_refused,
            "{host}"
        );
        assert_eq!(probed.guard("etcd", host).contains("down=node2"), is_refused, "{host}");
    }
}

#[test]
fn a_peers_network_warning_marks_a_host_as_impaired() {
    for (code, allowed) in [("network-path", &["node1", "node2"][..]), ("network-peer-impaired", &["node2"])] {
        let mut probed = Probed::healthy(Preset::ThreeNode);
        let reports = probed.reports.get_mut(&HostName::from("node1")).unwrap();
        let report = reports.iter_mut().find(|report| report.name == wire::network::PROBE).unwrap();
        report.note = Some(Note::new(code).with("hosts", "node2"));
        assert_eq!(state_of(&probed.health(), "database").0, State::Degraded, "{code}");
        for host in ["node1", "node2", "node3"] {
            let may_stop = planner::outage::check(probed.cluster_reports(), &[host.into()], &[]).is_ok();
            assert_eq!(may_stop, allowed.contains(&host), "{code}: {host}");
        }
    }
}
