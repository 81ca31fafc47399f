//! Whether others can reach a host: what the agents try of each other, and what they tell each other of it.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};

use crate::maintenance::Maintenance;
use crate::note::Note;

/// Prefixed to a choice, the name of the verdict on whether this host is the established holder of its address.
pub const INCUMBENT: &str = "incumbent-";
/// Reading of a failed endpoint probe: the TCP connection was established, so no firewall blocks the port.
pub const CONNECTED: &str = "connected";

/// Hosts of which one at a time is chosen to answer for all. Each of them can be tried at its own address, whether it is
/// the chosen one or not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Choice {
    /// Unique in its cluster.
    pub name: String,
    /// The agent's verdict on whether a host could answer.
    pub verdict: String,
    /// The virtual address that is the chosen one's, where keepalived moves it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<IpAddr>,
    /// No verdict knows whether a candidate could answer: a port where nothing listens counts against it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub by_ports: bool,
    pub candidates: Vec<Candidate>,
}

/// One of them, and where others must reach it; the same functions in the same order for each.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    pub host: String,
    pub doors: Vec<SocketAddr>,
}

/// What one agent says, at `/reach`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReachReport {
    pub host: String,
    /// What it tried, and whether somebody listened there and the way was free.
    #[serde(default)]
    pub tried: BTreeMap<SocketAddr, bool>,
    /// The choices for which it could answer, but for what others say.
    #[serde(default)]
    pub fit: BTreeSet<String>,
    /// The choices that it leaves to others, each with a host that is reached where it is not.
    #[serde(default)]
    pub yields: BTreeMap<String, String>,
    /// Who is in maintenance, as far as it knows.
    #[serde(default)]
    pub maintenance: Maintenance,
    /// Its partial failures, by the choice that they affect.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub handicaps: BTreeMap<String, Handicap>,
    /// The choices that have fallen on it.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub leads: BTreeSet<String>,
    /// Published ports whose address it has, and that no other host gets through to.
    #[serde(default)]
    pub shut: BTreeSet<String>,
    /// The generation of the cluster file of which this host has everything; 0 where it is not known.
    #[serde(default)]
    pub generation: u64,
    /// The virtual IPs of that file, with the hosts that may hold each.
    #[serde(default)]
    pub addresses: BTreeMap<IpAddr, BTreeSet<String>>,
    /// The choices that it keeps out of, as a newer file gives their address to others or to nobody: with its generation.
    #[serde(default)]
    pub outdated: BTreeMap<String, u64>,
}

/// A partial failure because of which a host yields to any healthy candidate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Handicap {
    ImpairedNetwork,
    /// This unit is suspended repeatedly.
    Stalling(String),
}

/// That a host leaves a choice to another one: it is in maintenance, it has a handicap, or others do not reach it.
pub fn yields(choice: &str, other: &str, maintenance: bool, handicap: Option<&Handicap>) -> Note {
    let note = match (maintenance, handicap) {
        (true, _) => Note::new("maintenance-yields"),
        (false, Some(Handicap::ImpairedNetwork)) => Note::new("network-yields"),
        (false, Some(Handicap::Stalling(unit))) => Note::new("stalling-yields").with("unit", unit),
        (false, None) => Note::new("reach-yields"),
    };
    note.with("choice", choice).with("host", other)
}

/// That a host keeps out of a choice, as its address is not its own any more.
pub fn outdated(choice: &str, generation: u64) -> Note {
    Note::new("reach-outdated").with("choice", choice).with("generation", generation)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_told_survives_the_way() {
        let tried = [("10.0.0.1:80", true), ("[fd00::1]:3306", false)].map(|(a, ok)| (a.parse().unwrap(), ok));
        let told =
            ReachReport { host: "a".into(), tried: tried.into(), fit: ["x".into()].into(), ..ReachReport::default() };
        let text = serde_json::to_string(&told).unwrap();
        assert!(text.contains(r#""10.0.0.1:80":true"#), "{text}");
        assert_eq!(serde_json::from_str::<ReachReport>(&text).unwrap(), told);
        // An agent that tells less, or more.
        assert!(serde_json::from_str::<ReachReport>(r#"{"host":"a","news":1}"#).unwrap().tried.is_empty());
    }
}
