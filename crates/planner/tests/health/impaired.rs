//! A host with a faulty link still passes its probes.

use super::*;

#[test]
fn no_quorum_is_left_to_an_impaired_host() {
    let probed = Probed::well(Preset::ThreeNode).noted("agent", "node2", wire::network::IMPAIRED);
    assert_eq!(state_of(&probed.health(), "coordination").0, State::Degraded);
    for (host, is_refused) in [("node1", true), ("node2", false)] {
        assert_eq!(planner::outage::check(probed.seen(), &[host.into()], &[]).is_err(), is_refused, "{host}");
        assert_eq!(probed.guard("etcd", host).contains("down=node2"), is_refused, "{host}");
    }
}
