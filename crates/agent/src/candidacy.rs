//! This host's candidacy in an election: whether it may hold a virtual IP or the writer role.

use std::net::IpAddr;

use wire::Note;

/// Whether this host is a candidate in an election.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Candidacy {
    /// No peer has reported since the agent started. A host that holds the virtual IP keeps it. Other hosts wait
    /// briefly, because a firewall may be blocking the holder's VRRP advertisements.
    Unknown,
    /// The agent has received no report since its start, but another host serves the address. That host's
    /// advertisements do not arrive either, so keepalived would claim the address too. A replaced host that boots again
    /// is in this state.
    Isolated,
    Eligible,
    /// This host yields to the named host.
    Yields(String),
}

/// Explains [`Candidacy::Isolated`].
pub fn isolation_note(election: &str) -> Note {
    Note::new("reach-isolated").with("choice", election)
}

/// The state of an election, from which the board derives its verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ElectionGroupState {
    /// The name of the health check that a candidate must pass.
    pub verdict: String,
    pub address: Option<IpAddr>,
    pub candidacy: Candidacy,
    /// The generation of a newer cluster file that no longer assigns the address to this host.
    pub newer_generation: Option<u64>,
    /// This host is in maintenance, which explains why it yields.
    pub maintenance: bool,
    pub degradation: Option<wire::reachability::Degradation>,
    /// This host is the established holder of the address.
    pub incumbent: bool,
    /// The Galera member that takes over as the writer, because this host's data may have diverged.
    pub successor: Option<String>,
}
