//! Rollback detection for the bricks of a GlusterFS replica set.
//!
//! GlusterFS treats a brick as current unless another brick has recorded a write that it missed. A brick that is restored
//! from a snapshot has lost writes that it acknowledged, so no such record exists. Each pair of bricks therefore counts in
//! lockstep: a brick stores its peer's count plus one next to its files, and only then publishes it. Crashes and partitions
//! leave the two counts at most one apart. A larger gap proves a rollback, and the gap never closes.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// Identifies one copy of the files at a position in the volume. Counts start from zero for each copy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Incarnation {
    /// Increases when a disk or a host is replaced.
    pub generation: u64,
    /// Increases when the brick's files are discarded and copied again from its peers (a refill).
    pub refills: u64,
}

/// A brick's record of one peer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerRecord {
    pub peer: Incarnation,
    pub count: u64,
    pub contact: Contact,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Contact {
    #[default]
    Confirmed,
    /// The brick continued to serve after the peer became unreachable.
    Lost,
    /// The brick started while the peer was unreachable.
    Unconfirmed,
}

/// Why a brick must not serve. It is stored, because the peer with the evidence may fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Exclusion {
    RolledBack,
    /// A quorum was rolled back and accepted writes without this brick, so both sides have unique data.
    Diverged,
    /// The operator requested a refill.
    Discarded,
}

/// A brick's rollback detection state. It is stored inside the brick, so that every snapshot of the files includes it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ledger {
    /// Increases when one brick is declared authoritative. Bricks with a lower epoch are refilled.
    pub epoch: u64,
    pub incarnation: Incarnation,
    pub excluded: Option<Exclusion>,
    /// By the peer's position in the volume.
    pub links: BTreeMap<usize, PeerRecord>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Brick {
    /// Its position in the volume.
    pub place: usize,
    pub arbiter: bool,
    pub serving: bool,
    /// The positions for which GlusterFS has pending heals on this brick.
    pub blames: BTreeSet<usize>,
    pub ledger: Ledger,
}

impl Brick {
    fn peer_record(&self, place: usize) -> PeerRecord {
        self.ledger.links.get(&place).copied().unwrap_or_default()
    }

    fn count_with(&self, peer: &Self) -> u64 {
        let link = self.peer_record(peer.place);
        if link.peer == peer.ledger.incarnation { link.count } else { 0 }
    }

    /// Whether `peer` has seen a later state of this brick. The state in `self` must be at least as recent as that in
    /// `peer`.
    fn is_behind(&self, peer: &Self) -> bool {
        if self.ledger.epoch != peer.ledger.epoch {
            return self.ledger.epoch < peer.ledger.epoch;
        }
        let peer_is_superseded = self.peer_record(peer.place).peer > peer.ledger.incarnation;
        peer.peer_record(self.place).peer > self.ledger.incarnation
            || (!peer_is_superseded && peer.count_with(self) > self.count_with(peer).saturating_add(1))
    }

    fn served_without(&self, peer: &Self) -> bool {
        self.ledger.epoch == peer.ledger.epoch && self.peer_record(peer.place).contact != Contact::Confirmed
    }

    fn is_included(&self) -> bool {
        self.ledger.excluded.is_none()
    }

    /// Advances this brick's lockstep counter with a peer.
    pub fn advance_counter(&mut self, peer: &Self) {
        if self.serving && self.is_included() && peer.is_included() && !self.is_behind(peer) && !peer.is_behind(self) {
            let count = self.count_with(peer).max(peer.count_with(self).saturating_add(1));
            let link = PeerRecord { peer: peer.ledger.incarnation, count, contact: Contact::Confirmed };
            self.ledger.links.insert(peer.place, link);
        }
    }

    pub fn record_absence(&mut self, place: usize, contact: Contact) {
        self.ledger.links.entry(place).and_modify(|link| link.contact = link.contact.max(contact));
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Peer {
    Unreachable,
    /// The host has an empty disk, or runs a release without ledgers.
    Untracked,
    /// The host used to sign its reports and now responds like a release without ledgers. That response could be forged,
    /// so it raises an alert but permits nothing.
    Downgraded,
    Tracked(Brick),
}

impl Peer {
    /// Whether there is no trusted report from the peer.
    pub fn is_unknown(&self) -> bool {
        matches!(self, Self::Unreachable | Self::Downgraded)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission {
    Start,
    /// A quorum agrees, but a host that is still booting may have newer data.
    StartAfterGrace,
    Wait,
}

/// The next step for an excluded brick.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Recovery {
    /// These bricks must respond or start first.
    WaitFor(Vec<usize>),
    /// `redundant`: the sources have every acknowledged write, so the old files may be deleted.
    Refill { sources: Vec<usize>, ledger: Ledger, redundant: bool },
    /// The whole set was rolled back, and this is its newest copy of the data.
    Adopt,
    /// Another disk or host has taken this position.
    Replaced,
    /// No other brick has a complete copy.
    NoSource,
    /// Both sides may have unique data.
    Conflict,
}

/// A replica set as one brick sees it.
#[derive(Clone, Debug)]
pub struct SetView {
    pub own: Brick,
    pub peers: BTreeMap<usize, Peer>,
}

impl SetView {
    fn size(&self) -> usize {
        self.peers.len() + 1
    }

    fn quorum(&self) -> usize {
        wire::storage::quorum(self.size())
    }

    fn tracked_peers(&self) -> impl Iterator<Item = &Brick> {
        self.peers.values().filter_map(|peer| if let Peer::Tracked(brick) = peer { Some(brick) } else { None })
    }

    fn all_bricks(&self) -> impl Iterator<Item = &Brick> {
        self.tracked_peers().chain([&self.own])
    }

    pub fn unreachable(&self) -> Vec<usize> {
        self.peers.iter().filter(|(_, peer)| peer.is_unknown()).map(|(place, _)| *place).collect()
    }

    /// The peers that this brick knows to be stale, including those restored to a release without ledgers.
    pub fn rolled_back(&self) -> Vec<usize> {
        let is_stale = |(place, peer): &(&usize, &Peer)| match peer {
            Peer::Unreachable => false,
            Peer::Untracked | Peer::Downgraded => self.own.peer_record(**place).count > 1,
            Peer::Tracked(brick) => brick.is_behind(&self.own),
        };
        self.peers.iter().filter(|_| self.own.is_included()).filter(is_stale).map(|(place, _)| *place).collect()
    }

    /// Whether all bricks serve and no heal is pending.
    pub fn is_in_sync(&self) -> bool {
        self.all_bricks().filter(|brick| brick.serving && brick.is_included() && brick.blames.is_empty()).count()
            == self.size()
    }

    /// Whether a rolled-back quorum is in service without `outsider`. Stopping that quorum would discard its new
    /// writes.
    fn has_forked_from(&self, outsider: &Brick) -> bool {
        let forked = |b: &&Brick| b.serving && b.is_included() && b.served_without(outsider) && b.is_behind(outsider);
        self.all_bricks().filter(forked).count() >= self.quorum()
    }

    pub fn exclusion(&self) -> Option<Exclusion> {
        let is_witness = |peer: &&Brick| {
            matches!(peer.ledger.excluded, None | Some(Exclusion::RolledBack)) && !self.has_forked_from(peer)
        };
        let rolled_back = self.tracked_peers().filter(is_witness).any(|peer| self.own.is_behind(peer));
        (self.own.ledger.excluded)
            .or(rolled_back.then_some(Exclusion::RolledBack))
            .or(self.has_forked_from(&self.own).then_some(Exclusion::Diverged))
    }

    pub fn admission(&self) -> Admission {
        let agreeing: Vec<_> =
            self.tracked_peers().filter(|peer| peer.is_included() && !peer.is_behind(&self.own)).collect();
        let has_quorum = agreeing.len() + 1 >= self.quorum();
        // An arbiter without an agreeing peer has nothing to serve. By waiting, it lets the peers see that the whole
        // set has restarted.
        let outlived_data = self.own.arbiter && agreeing.is_empty() && self.tracked_peers().count() == self.peers.len();
        if self.exclusion().is_some() || outlived_data {
            Admission::Wait
        } else if self.own.ledger.links.is_empty()
            || self.unreachable().is_empty()
            || (has_quorum && agreeing.iter().any(|peer| peer.serving))
        {
            Admission::Start
        } else if has_quorum {
            Admission::StartAfterGrace
        } else {
            Admission::Wait
        }
    }

    /// The other data brick, if it has missed no acknowledged write although this brick has pending heals for it
    /// (blames it).
    ///
    /// GlusterFS acknowledges a write that failed on a connected data brick only after the arbiter has recorded that.
    /// `witness` is the arbiter's incarnation from before the blame, because a replaced arbiter has lost its records.
    pub fn wrongly_blamed(&self, witness: Incarnation) -> Option<usize> {
        let is_current = |peer: &&Brick| peer.serving && peer.is_included() && !peer.is_behind(&self.own);
        let arbiter = self.tracked_peers().filter(is_current).find(|peer| peer.arbiter)?;
        let other = self.tracked_peers().filter(is_current).find(|peer| !peer.arbiter)?;
        (arbiter.ledger.incarnation == witness && !arbiter.blames.contains(&other.place)).then_some(other.place)
    }

    /// The ledger that makes this brick authoritative. Using the current time keeps the epoch above those of
    /// unreachable peers.
    pub fn authoritative_ledger(&self, now_ms: u64) -> Ledger {
        let epoch = self.all_bricks().map(|brick| brick.ledger.epoch.saturating_add(1)).fold(now_ms, u64::max);
        Ledger { epoch, incarnation: self.own.ledger.incarnation, ..Ledger::default() }
    }

    /// `None` if the brick is not excluded.
    pub fn recovery(&self) -> Option<Recovery> {
        let (own, exclusion) = (&self.own, self.own.ledger.excluded?);
        let sources: Vec<_> = self.tracked_peers().filter(|peer| peer.is_included()).collect();
        let known =
            self.tracked_peers().map(|peer| peer.peer_record(own.place).peer).fold(own.ledger.incarnation, Ord::max);
        if sources.iter().any(|peer| peer.peer_record(own.place).peer.generation > own.ledger.incarnation.generation) {
            return Some(Recovery::Replaced);
        }
        if !self.unreachable().is_empty() {
            return Some(Recovery::WaitFor(self.unreachable()));
        }
        if sources.iter().all(|peer| peer.arbiter) {
            let restarted = self.all_bricks().filter(|brick| !brick.serving).count() == self.size();
            let adopts = restarted && self.newest_copy() == Some(own.place);
            return Some(if adopts { Recovery::Adopt } else { Recovery::NoSource });
        }
        let stopped: Vec<_> = sources.iter().filter(|peer| !peer.serving).map(|peer| peer.place).collect();
        if !stopped.is_empty() {
            return Some(Recovery::WaitFor(stopped));
        }
        let epoch = sources.iter().map(|peer| peer.ledger.epoch).fold(own.ledger.epoch, u64::max);
        let requested = exclusion == Exclusion::Discarded || epoch > own.ledger.epoch;
        let forked = |brick: &&Brick| !brick.is_included() && sources.iter().all(|peer| brick.served_without(peer));
        if !requested && (exclusion == Exclusion::Diverged || self.all_bricks().filter(forked).count() >= self.quorum())
        {
            return Some(Recovery::Conflict);
        }
        let is_complete = |brick: &Brick| sources.iter().all(|peer| !peer.blames.contains(&brick.place));
        // An arbiter records that a write is missing, but cannot supply it.
        if !requested && sources.iter().any(|b| b.arbiter) && !sources.iter().any(|b| !b.arbiter && is_complete(b)) {
            return Some(Recovery::NoSource);
        }
        // A source that was just refilled itself is not an independent copy.
        let witnesses = sources.iter().filter(|peer| is_complete(peer) && own.is_behind(peer)).count();
        let overlaps_every_quorum = witnesses + self.quorum() > self.size();
        let incarnation = Incarnation { refills: known.refills.saturating_add(1), ..own.ledger.incarnation };
        Some(Recovery::Refill {
            sources: sources.iter().map(|peer| peer.place).collect(),
            ledger: Ledger { epoch, incarnation, ..Ledger::default() },
            redundant: !requested && overlaps_every_quorum && own.blames.is_empty(),
        })
    }

    fn newest_copy(&self) -> Option<usize> {
        let copies = || self.all_bricks().filter(|brick| !brick.arbiter);
        let is_newest = |brick: &&Brick| {
            brick.ledger.excluded == Some(Exclusion::RolledBack)
                && copies().all(|other| !brick.is_behind(other) && !other.blames.contains(&brick.place))
        };
        copies().filter(is_newest).map(|brick| brick.place).min()
    }
}
