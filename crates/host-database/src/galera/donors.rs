//! Steers a starting member away from diverged donors. A full state transfer would copy their rows, and the two copies
//! could then outvote an intact member.

use std::net::SocketAddr;
use std::path::Path;
use std::thread;

use components::{GALERA_DONORS, galera_node_name};
use host_system::Error;
use host_system::resources::file::write_flag;
use net::probes::http;
use wire::AGENT_PORT;

use crate::agent;

/// Runs before each start of the member.
pub(super) fn choose_donors() -> Result<(), Error> {
    let members = agent::galera_members();
    let node_name = |host| galera_node_name(host, members.iter().map(|member| member.name.as_str()));
    let peers: Vec<_> = thread::scope(|scope| {
        let requests: Vec<_> = (members.iter().skip(1))
            .map(|peer| (peer, scope.spawn(|| is_diverged(SocketAddr::new(peer.address, AGENT_PORT)))))
            .collect();
        requests.into_iter().map(|(peer, request)| (node_name(&peer.name), request.join().unwrap_or(false))).collect()
    });
    write_flag(Path::new(GALERA_DONORS), &format!("QUORATE_DONORS={}\n", donor_option(&peers)))
}

fn is_diverged(agent: SocketAddr) -> bool {
    // `quorate_galera_diverged` would include an intact member that cannot outvote its peer while this one is down.
    http::gauge(agent, "quorate_galera_avoided") == Some(1)
}

/// `peers` are the other members, each with whether it has diverged. The trailing comma allows any donor as a last resort.
/// Without it, the server would abort whenever it rejoins without the listed members, even long after the repair.
fn donor_option(peers: &[(impl AsRef<str>, bool)]) -> String {
    let intact: Vec<_> = peers.iter().filter(|(_, diverged)| !diverged).map(|(name, _)| name.as_ref()).collect();
    if intact.is_empty() || intact.len() == peers.len() {
        return String::new();
    }
    format!("--wsrep-sst-donor={},", intact.join(","))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_donor_name_is_a_prefix_of_another() {
        let hosts = ["db1", "db2", "db10"];
        assert_eq!(hosts.map(|host| galera_node_name(host, hosts.into_iter())), ["db1_", "db2", "db10"]);
    }

    #[test]
    fn intact_members_are_preferred_only_over_diverged_ones() {
        assert_eq!(donor_option(&[("a", true), ("b", false), ("c", false)]), "--wsrep-sst-donor=b,c,");
        assert_eq!(donor_option(&[("a", false), ("b", false)]), "");
        assert_eq!(donor_option(&[("a", true), ("b", true)]), "");
    }
}
