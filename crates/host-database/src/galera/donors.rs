//! Keeps a starting member from choosing a diverged donor. A full state transfer would copy its rows, and the two
//! copies could then outvote an intact member.

use std::net::SocketAddr;
use std::path::Path;
use std::thread;

use components::{GALERA_DONORS, galera_node_name};
use host_system::Error;
use host_system::resources::file::write_flag;
use net::probes::http;
use wire::AGENT_PORT;

use crate::agent;

/// Why a member is a worse donor than others, in ascending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Drawback {
    None,
    /// A donor is briefly not synced at the end of a transfer. MaxScale then moves its clients away, and back again.
    MaxscaleWriter,
    Diverged,
}

/// Writes the preferred donors for the member's unit. Runs before each start.
pub(super) fn choose_donors() -> Result<(), Error> {
    let (members, behind_maxscale) = (agent::galera_members(), agent::is_behind_maxscale());
    let node_name = |host| galera_node_name(host, members.iter().map(|member| member.name.as_str()));
    let peers: Vec<_> = thread::scope(|scope| {
        let requests: Vec<_> = (members.iter().skip(1))
            .map(|peer| (peer, scope.spawn(|| drawback(SocketAddr::new(peer.address, AGENT_PORT), behind_maxscale))))
            .collect();
        requests
            .into_iter()
            .map(|(peer, request)| (node_name(&peer.name), request.join().unwrap_or(Drawback::None)))
            .collect()
    });
    write_flag(Path::new(GALERA_DONORS), &format!("QUORATE_DONORS={}\n", donor_option(&peers)))
}

fn drawback(agent: SocketAddr, behind_maxscale: bool) -> Drawback {
    // `quorate_galera_diverged` would also include an intact member that cannot outvote a diverged peer while the local
    // member is down.
    match http::gauge(agent, "quorate_galera_avoided") {
        Some(1) => Drawback::Diverged,
        Some(_) if behind_maxscale && http::gauge(agent, "quorate_writer_here") == Some(1) => Drawback::MaxscaleWriter,
        _ => Drawback::None,
    }
}

/// The server option that lists the preferred donors. The trailing comma allows any donor as a last resort. Without it,
/// the server would abort whenever it rejoins without the listed members, even long after the repair.
fn donor_option(peers: &[(impl AsRef<str>, Drawback)]) -> String {
    // If the other intact members are down, the last resort could be a diverged member instead of the writer.
    let has_diverged = peers.iter().any(|(_, drawback)| *drawback == Drawback::Diverged);
    let worst = if has_diverged { Drawback::MaxscaleWriter } else { Drawback::None };
    let preferred: Vec<_> =
        peers.iter().filter(|(_, drawback)| *drawback <= worst).map(|(name, _)| name.as_ref()).collect();
    if preferred.is_empty() || preferred.len() == peers.len() {
        return String::new();
    }
    format!("--wsrep-sst-donor={},", preferred.join(","))
}

#[cfg(test)]
mod tests {
    use super::Drawback::{Diverged, MaxscaleWriter, None};
    use super::*;

    #[test]
    fn no_donor_name_is_a_prefix_of_another() {
        let hosts = ["db1", "db2", "db10"];
        assert_eq!(hosts.map(|host| galera_node_name(host, hosts.into_iter())), ["db1_", "db2", "db10"]);
    }

    #[test]
    fn sst_donors_are_listed_only_if_some_peers_are_worse_donors() {
        let cases: [(&[_], _); 7] = [
            (&[("a", None), ("b", None)], ""),
            (&[("a", Diverged), ("b", Diverged)], ""),
            (&[("a", Diverged), ("b", None)], "--wsrep-sst-donor=b,"),
            (&[("a", None), ("b", Diverged), ("c", None)], "--wsrep-sst-donor=a,c,"),
            (&[("a", MaxscaleWriter), ("b", None)], "--wsrep-sst-donor=b,"),
            (&[("a", MaxscaleWriter), ("b", Diverged), ("c", None)], "--wsrep-sst-donor=a,c,"),
            (&[("a", MaxscaleWriter)], ""),
        ];
        for (peers, expected) in cases {
            assert_eq!(donor_option(peers), expected, "{peers:?}");
        }
    }
}
