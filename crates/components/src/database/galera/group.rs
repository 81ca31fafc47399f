//! Settings that must match on all voters, including the arbitrator: timeouts, encryption and node names.

use model::{Cluster, Host};

use crate::database::{mode, server};

pub const GROUP_PORT: u16 = 4567;

/// The note of a Galera member whose primary component has fewer members than the cluster file.
pub const REDUCED_GROUP_CODE: &str = "galera-cluster-small";

/// Galera's failure detection timeouts. If a member that reaches only one peer suspects the other, the reachable peer
/// evicts both, and the quorum is lost. Behind an MTU black hole, a member must therefore lose its direct and its
/// relayed connection before it suspects a peer. That takes up to twice `peer_timeout` plus 1.5 s. The keepalive period
/// suits members of earlier releases, which suspect a peer after 1 s.
pub(crate) const TIMING_OPTIONS: &str = "evs.keepalive_period=PT0.3S;evs.inactive_check_period=PT0.1S;evs.suspect_timeout=PT4S;\
    evs.inactive_timeout=PT10S;evs.install_timeout=PT7S;evs.join_retrans_period=PT0.2S;gmcast.peer_timeout=PT1S;\
    gmcast.time_wait=PT1S;pc.announce_timeout=PT1S";
/// Identifies an option file written by an earlier release with the 1 s suspect timeout.
pub(super) const LEGACY_TIMEOUT_OPTION: &str = "evs.suspect_timeout=PT1S;";

const OPTION_FILE_NAME: &str = "90-quorate-galera.cnf";
/// The environment file with options for the unit's next start. `BOOTSTRAP_OPTION` in it requests a bootstrap.
pub const BOOTSTRAP_ENV_FILE: &str = "/run/quorate/galera-bootstrap.env";
pub(crate) const BOOTSTRAP_OPTION: &str = "_WSREP_NEW_CLUSTER=--wsrep-new-cluster\n";

/// Provider options that encrypt group traffic and require a cluster certificate.
pub(crate) fn encryption_options(certificates: &str, name: &str) -> String {
    format!(
        "socket.ssl=yes;socket.ssl_ca={certificates}/ca.crt;socket.ssl_cert={certificates}/{name}.crt;\
         socket.ssl_key={certificates}/{name}.key"
    )
}

/// The members and the arbitrator, sorted by address so that reordering the cluster file changes nothing.
pub(crate) fn voters(cluster: &Cluster) -> Vec<&Host> {
    if mode::galera(cluster).is_none() {
        return vec![];
    }
    let mut votes = cluster.database_members();
    votes.extend(cluster.arbitrator());
    votes.sort_by_key(|h| h.address);
    votes
}

/// A host's Galera node name. Galera matches donors by prefix, so `db1` needs a terminator if there is a `db10`.
pub fn node_name<'m>(host: &str, mut members: impl Iterator<Item = &'m str>) -> String {
    let is_ambiguous = members.any(|other| other != host && other.starts_with(host));
    format!("{host}{}", if is_ambiguous { "_" } else { "" })
}

pub(super) fn settings_path() -> String {
    format!("{}/{OPTION_FILE_NAME}", server::OPTIONS_DIR)
}
