//! The quality of the cluster network, as the agents measure it: packet loss, MTU black holes and flapping.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::note::Note;

/// The agent's HTTP path that returns its [`NetworkReport`].
pub const ROUTE: &str = "/network";
/// The name of the probe that reports an impairment.
pub const PROBE: &str = "network";
/// The probe's reading that lists the peers that this host cannot reach.
pub const UNREACHABLE_PEERS: &str = "unreachablePeers";
/// The entry of [`NetworkReport::fit`] for a serving GlusterFS brick.
pub const BRICK: &str = "brick";

/// A fault that lets some traffic through.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Impairment {
    /// The percentage of lost round trips.
    Loss(u8),
    /// Small packets arrive, but full-size ones do not.
    Mtu,
    Flapping,
}

impl Impairment {
    pub fn note(self) -> Note {
        match self {
            Self::Loss(percent) => Note::new("network-loss").with("percent", percent),
            Self::Mtu => Note::new("network-mtu"),
            Self::Flapping => Note::new("network-flapping"),
        }
    }
}

/// The state of the path between two hosts. If the two ends disagree, the greater state applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum PathState {
    Clean,
    /// There are too few samples to classify the path.
    Uncertain,
    /// The peer is down, partitioned or behind a firewall.
    Unreachable,
    Impaired(Impairment),
}

impl PathState {
    pub fn impairment(self) -> Option<Impairment> {
        if let Self::Impaired(impairment) = self { Some(impairment) } else { None }
    }
}

/// One agent's measurements and conclusions. It must stay small enough to pass an MTU black hole.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct NetworkReport {
    pub host: String,
    /// By the peer's name.
    pub paths: BTreeMap<String, PathState>,
    /// The hosts to which faults are attributed, possibly including this one.
    pub impaired: BTreeMap<String, Impairment>,
    /// The impaired peers whose agents do not report that themselves.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub unreported: BTreeSet<String>,
    /// The roles that this host could take over.
    pub fit: BTreeSet<String>,
    /// The healthy peers whose brick serves.
    pub bricks: BTreeSet<String>,
}

/// Note code: this host's own link is faulty.
pub const IMPAIRED: &str = "network-impaired";
/// Note code: a path is faulty, and the fault cannot be attributed to either end.
const PATH_IMPAIRED: &str = "network-path";
/// Note code: a peer without an agent is impaired.
const PEER_IMPAIRED: &str = "network-peer-impaired";

/// The hosts whose links may be faulty according to a warning from `reporter`.
pub fn suspect_hosts<'a>(warning: &'a Note, reporter: &'a str) -> Vec<&'a str> {
    let listed = warning.args.get("hosts").into_iter().flat_map(|hosts| hosts.split(", "));
    match warning.code.as_str() {
        IMPAIRED => vec![reporter],
        PATH_IMPAIRED => listed.chain([reporter]).collect(),
        PEER_IMPAIRED => listed.collect(),
        _ => vec![],
    }
}

impl NetworkReport {
    pub fn own_impairment(&self) -> Option<Impairment> {
        self.impaired.get(&self.host).copied()
    }

    /// The first of: this host's impairment, a peer's unreported one, or a faulty path that no impaired host explains.
    pub fn warning(&self) -> Option<Note> {
        if let Some(impairment) = self.own_impairment() {
            return Some(Note::new(IMPAIRED).with_note("fault", &impairment.note()));
        }
        if let Some((peer, impairment)) = self.impaired.iter().find(|(peer, _)| self.unreported.contains(*peer)) {
            return Some(Note::new(PEER_IMPAIRED).with("hosts", peer).with_note("fault", &impairment.note()));
        }
        // Unrelated outages of both ends add up on a path, so flapping counts only once it is attributed.
        let unexplained = self.paths.iter().filter(|(peer, _)| !self.impaired.contains_key(*peer));
        let (peers, faults): (Vec<_>, Vec<_>) = unexplained
            .filter_map(|(peer, path)| Some((peer.as_str(), path.impairment()?)))
            .filter(|(_, fault)| *fault != Impairment::Flapping)
            .unzip();
        let fault = faults.into_iter().max()?.note();
        Some(Note::new(PATH_IMPAIRED).with("hosts", peers.join(", ")).with_note("fault", &fault))
    }
}
