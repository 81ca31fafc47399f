//! A lost link to a service network, in `status` and for the guard.

use model::Preset;
use planner::health::State;

use crate::health::{Probed, state_of};

fn without_links(hosts: &[&str]) -> Probed {
    let healthy =
        Probed::healthy(Preset::Networks).with_holders("platform", &["node1"]).with_holders("database", &["node1"]);
    let connected: Vec<_> = ["node1", "node2", "node3"].into_iter().filter(|host| !hosts.contains(host)).collect();
    let cut = hosts.iter().fold(healthy, |probed, host| probed.failing("link/service", host));
    cut.unresponsive("platform", &connected).unresponsive("database", &connected)
}

#[test]
fn hosts_without_a_service_link_count_as_neither_standby_nor_client() {
    let health = without_links(&["node2", "node3"]).health();
    for capability in ["ingress", "database"] {
        assert_eq!(state_of(&health, capability), (State::Degraded, String::new()), "{capability}");
    }
    assert_eq!(state_of(&health, "coordination").0, State::Healthy);
    assert_eq!(state_of(&without_links(&["node1", "node2", "node3"]).health(), "ingress").0, State::Lost);
}

#[test]
fn the_guard_keeps_the_last_host_with_a_link() {
    assert_eq!(without_links(&["node3"]).guard("vip", "node1"), "go on");
    assert!(without_links(&["node2", "node3"]).guard("vip", "node1").starts_with("guard-refused"));
}

#[test]
fn a_host_that_may_have_the_only_working_link_is_not_safe_to_stop() {
    let unconfirmed = |probed: Probed, host: &str| probed.with_note("link/service", host, wire::code::LINK_UNCONFIRMED);
    let ambiguous = unconfirmed(unconfirmed(without_links(&["node3"]), "node1"), "node2");
    for (probed, host, is_safe) in [
        (&without_links(&["node3"]), "node2", true),
        (&ambiguous, "node1", false),
        (&ambiguous, "node2", false),
        (&ambiguous, "node3", true),
    ] {
        assert_eq!(planner::guard::refuse_outage(probed.cluster_reports(), &[host.into()]).is_ok(), is_safe, "{host}");
    }
}

#[test]
fn unconfirmed_links_leave_no_tolerance_and_are_not_reported_as_a_firewall() {
    let hosts = ["node1", "node2", "node3"];
    let unconfirmed = |probed: Probed, host: &str| probed.with_note("link/service", host, wire::code::LINK_UNCONFIRMED);
    let ambiguous = || hosts.into_iter().fold(without_links(&[]), unconfirmed);
    // Hosts that miss each other's advertisements all hold the address.
    let line = ambiguous().with_holders("platform", &hosts).summary();
    assert!(line.contains("ingress Degraded 0/") && line.contains("coordination Healthy 1/1"), "{line}");
    for (probed, cause) in [(ambiguous(), "endpoint-link"), (without_links(&[]), "endpoint-unreached")] {
        assert_eq!(state_of(&probed.unresponsive("database", &["node1"]).health(), "database").1, cause);
    }
}
