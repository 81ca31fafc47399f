//! A virtual IP at which nobody reaches its holder, although that is reached at its own address. Pure.

use std::net::{IpAddr, SocketAddr};

use wire::reach::{Candidate, Choice, ReachReport};

use super::judge::{Evidence, let_in};

/// Whether others get through to a port at this host's own address, and nobody to that port at the virtual one, which it has.
pub fn address_shut(choice: &Choice, address: IpAddr, me: &str, told: &[ReachReport]) -> bool {
    let shut = |door: &SocketAddr| {
        let place = SocketAddr::new(address, door.port());
        let tried =
            |others: bool| told.iter().filter(move |t| (t.host != me) == others).map(move |t| t.tried.get(&place));
        // Another's server may listen at the host's address alone, as it would on the next host.
        let listens = !choice.by_ports || tried(false).any(|open| open == Some(&true));
        Some(listens && let_in(*door, me, told)? && tried(true).all(|open| open == Some(&false)))
    };
    let doors = choice.candidates.iter().filter(|c| c.host == me).flat_map(|c| &c.doors);
    doors.filter_map(shut).any(|shut| shut)
}

/// Who takes the address of a host that is barred.
pub fn instead(choice: &Choice, me: &str, told: &[ReachReport]) -> Option<Evidence> {
    let able = |c: &&Candidate| c.host != me && told.iter().any(|t| t.host == c.host && t.fit.contains(&choice.name));
    choice.candidates.iter().find(able).map(|c| Evidence::Outdone(c.host.clone()))
}
