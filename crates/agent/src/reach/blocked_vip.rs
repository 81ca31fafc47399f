//! Detects a host that is reachable at its own address, but not at the virtual IP that it holds. No I/O.

use std::net::{IpAddr, SocketAddr};

use wire::reachability::{Candidate, ElectionGroup, ReachReport};

use super::evaluation::{Evidence, is_port_reachable};

/// Whether peers reach a port at this host's own address, but none reaches that port at the virtual IP that it holds.
pub fn is_vip_blocked(election: &ElectionGroup, address: IpAddr, me: &str, reports: &[ReachReport]) -> bool {
    let is_blocked = |endpoint: &SocketAddr| {
        let vip_port = SocketAddr::new(address, endpoint.port());
        let probe_results = |from_peers: bool| {
            reports
                .iter()
                .filter(move |report| (report.host != me) == from_peers)
                .map(move |report| report.tried.get(&vip_port))
        };
        // An externally installed server may listen only on the host's address, and would do the same on the next host.
        let listens = !election.by_ports || probe_results(false).any(|open| open == Some(&true));
        Some(
            listens
                && is_port_reachable(*endpoint, me, reports)?
                && probe_results(true).all(|open| open == Some(&false)),
        )
    };
    let endpoints = election.candidates.iter().filter(|c| c.host == me).flat_map(|c| &c.doors);
    endpoints.filter_map(is_blocked).any(|is_blocked| is_blocked)
}

/// The candidate that takes over the virtual IP while this host yields it.
pub fn find_successor(election: &ElectionGroup, me: &str, reports: &[ReachReport]) -> Option<Evidence> {
    let can_take_over = |c: &&Candidate| {
        c.host != me && reports.iter().any(|report| report.host == c.host && report.fit.contains(&election.name))
    };
    election.candidates.iter().find(can_take_over).map(|c| Evidence::YieldTo(c.host.clone()))
}
