//! Steers a starting member away from diverged donors. A full state transfer would copy their rows, and the two copies
//! could then outvote an intact member.

use std::net::SocketAddr;
use std::path::Path;
use std::thread;

use components::GALERA_DONORS;
use host_system::Error;
use host_system::resources::file::write_flag;
use net::probes::http;
use wire::AGENT_PORT;

use crate::agent;

/// Runs before each start of the member.
pub(super) fn choose_donors() -> Result<(), Error> {
    let members = agent::galera_members();
    let peers: Vec<_> = thread::scope(|scope| {
        let requests: Vec<_> = (members.iter().skip(1))
            .map(|peer| (peer, scope.spawn(|| is_diverged(SocketAddr::new(peer.address, AGENT_PORT)))))
            .collect();
        requests.into_iter().map(|(peer, request)| (peer.name.as_str(), request.join().unwrap_or(false))).collect()
    });
    write_flag(Path::new(GALERA_DONORS), &format!("QUORATE_DONORS={}\n", donor_option(&peers)))
}

fn is_diverged(agent: SocketAddr) -> bool {
    // `quorate_galera_diverged` would include an intact member that cannot outvote its peer while this one is down.
    http::gauge(agent, "quorate_galera_avoided") == Some(1)
}

/// `peers` are the other members, each with whether it has diverged. The trailing comma allows any donor as a last resort.
/// Without it, the server would abort whenever it rejoins without the listed members, even long after the repair.
fn donor_option(peers: &[(&str, bool)]) -> String {
    let mut intact: Vec<_> = peers.iter().filter(|(_, diverged)| !diverged).map(|(name, _)| *name).collect();
    if intact.is_empty() || intact.len() == peers.len() {
        return String::new();
    }
    // Galera matches names by prefix, so `db1` can select `db10`.
    intact.sort_by_key(|name| peers.iter().any(|(other, diverged)| *diverged && other.starts_with(name)));
    format!("--wsrep-sst-donor={},", intact.join(","))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn intact_members_are_preferred_only_over_diverged_ones() {
        assert_eq!(donor_option(&[("a", true), ("b", false), ("c", false)]), "--wsrep-sst-donor=b,c,");
        assert_eq!(donor_option(&[("a1", false), ("a2", false), ("a10", true)]), "--wsrep-sst-donor=a2,a1,");
        assert_eq!(donor_option(&[("a", false), ("b", false)]), "");
        assert_eq!(donor_option(&[("a", true), ("b", true)]), "");
    }
}
