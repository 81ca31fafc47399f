//! This host's position on a choice: whether it may hold a virtual IP or the writer role.

use std::net::IpAddr;

use wire::Note;

/// What this host makes of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Opinion {
    /// Since the agent's start nobody has told anything. Who has the address keeps it; who has it not waits a moment, for a
    /// host behind a filter does not hear that another one has it.
    Unknown,
    /// Since its start, the agent has received no report, but another host serves the address. That host cannot be
    /// heard either, so keepalived would claim the address too. A replaced host that boots again is in this state.
    Isolated,
    /// It answers if it is chosen.
    Stands,
    /// It leaves that to this host.
    Yields(String),
}

/// Explains [`Opinion::Isolated`].
pub fn isolation_note(choice: &str) -> Note {
    Note::new("reach-isolated").with("choice", choice)
}

/// What of a choice the board answers by.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judged {
    pub verdict: String,
    pub address: Option<IpAddr>,
    pub opinion: Opinion,
    /// The generation of a newer file that gives the address to others, or to nobody.
    pub outdated: Option<u64>,
    /// It is left to others because somebody works on this host.
    pub maintenance: bool,
    pub handicap: Option<wire::reach::Handicap>,
    /// It is the established holder of the address.
    pub incumbent: bool,
    /// The member that takes over because the rows of this writer may differ.
    pub successor: Option<String>,
}
