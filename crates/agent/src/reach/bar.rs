//! A virtual IP at which nobody reaches its holder, although that is reached at its own address. Pure.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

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

/// For how long a host leaves an address to others at which nobody reached it. Only its holder can be tried there, so the
/// end of that cannot be seen; where it is so on all hosts, the address moves ever more rarely.
#[derive(Clone, Debug, Default)]
pub struct Bar {
    shut_since: Option<Duration>,
    until: Duration,
    times: u32,
}

impl Bar {
    /// Longer than a neighbour keeps sending to the former holder.
    const AFTER: Duration = Duration::from_secs(10);
    const FIRST: Duration = Duration::from_secs(120);

    /// Whether it is barred now.
    pub fn take(&mut self, shut: bool, now: Duration) -> bool {
        self.shut_since = shut.then(|| self.shut_since.unwrap_or(now));
        if now >= self.until && self.shut_since.is_some_and(|since| now.saturating_sub(since) >= Self::AFTER) {
            self.until = now + Self::FIRST * 4_u32.pow(self.times.min(5));
            self.times += 1;
        }
        now < self.until
    }
}

/// Who takes the address of a host that is barred.
pub fn instead(choice: &Choice, me: &str, told: &[ReachReport]) -> Option<Evidence> {
    let able = |c: &&Candidate| c.host != me && told.iter().any(|t| t.host == c.host && t.fit.contains(&choice.name));
    choice.candidates.iter().find(able).map(|c| Evidence::Outdone(c.host.clone()))
}
