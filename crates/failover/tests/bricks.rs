//! Replica sets whose bricks crash, lose contact and are restored from snapshots.

use failover::bricks::{Admission, Brick, Contact, Exclusion, Ledger, Peer, Recovery, SetView};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

#[derive(Clone)]
struct Set {
    bricks: Vec<Brick>,
    offline: Vec<usize>,
    /// The indexes of the refilled bricks, and whether their old files may be deleted.
    refilled: Vec<(usize, bool)>,
}

impl Set {
    fn new(size: usize, arbiter: bool) -> Self {
        let bricks = (0..size).map(|place| Brick { place, arbiter: arbiter && place == 2, ..Brick::default() });
        let mut set = Self { bricks: bricks.collect(), offline: vec![], refilled: vec![] };
        set.run();
        set
    }

    fn view(&self, place: usize) -> SetView {
        let peer =
            |b: &Brick| if self.offline.contains(&b.place) { Peer::Unreachable } else { Peer::Tracked(b.clone()) };
        let peers = self.bricks.iter().filter(|b| b.place != place).map(|b| (b.place, peer(b))).collect();
        SetView { own: self.bricks[place].clone(), peers }
    }

    fn step(&mut self, place: usize, may_recover: bool) {
        let mut view = self.view(place);
        view.own.ledger.excluded = view.exclusion();
        view.own.serving = view.exclusion().is_none() && (view.own.serving || view.admission() != Admission::Wait);
        for (place, peer) in &view.peers {
            match peer {
                Peer::Tracked(peer) => view.own.advance_counter(peer),
                _ if view.own.serving => view.own.record_absence(*place, Contact::Lost),
                _ => {}
            }
        }
        match view.recovery().filter(|_| may_recover) {
            Some(Recovery::Refill { ledger, redundant, .. }) => {
                view.own.ledger = ledger;
                self.refilled.push((place, redundant));
            }
            Some(Recovery::Adopt) => view.own.ledger = view.authoritative_ledger(0),
            _ => {}
        }
        self.bricks[place] = view.own;
    }

    /// Returns the indexes of the bricks that serve afterwards.
    fn run(&mut self) -> Vec<usize> {
        let online: Vec<_> = (0..self.bricks.len()).filter(|place| !self.offline.contains(place)).collect();
        for round in 0..12 {
            online.iter().for_each(|place| self.step(*place, round % 3 == 2));
        }
        online.into_iter().filter(|place| self.bricks[*place].serving).collect()
    }

    fn roll_back(&mut self, places: &[usize]) {
        let snapshot = self.clone();
        self.run();
        for place in places {
            self.bricks[*place] = Brick { serving: false, ..snapshot.bricks[*place].clone() };
        }
    }
}

#[test]
fn crashes_and_partitions_never_exclude_a_brick() {
    let mut random = StdRng::seed_from_u64(1);
    for (size, arbiter) in [(2, false), (3, true), (3, false), (5, false)] {
        let mut set = Set::new(size, arbiter);
        for _ in 0..2000 {
            set.offline = (0..size).filter(|_| random.random_bool(0.3)).collect();
            set.bricks[random.random_range(0..size)].serving &= random.random_bool(0.7);
            set.step(random.random_range(0..size), true);
        }
        set.offline.clear();
        assert_eq!((set.run().len(), set.refilled), (size, vec![]));
    }
}

#[test]
fn a_brick_restored_from_a_disk_or_memory_snapshot_is_always_resynced() {
    for (place, serving) in [(0, false), (0, true), (2, false), (2, true)] {
        let mut set = Set::new(3, true);
        let snapshot = Brick { serving, ..set.bricks[place].clone() };
        set.run();
        for _ in 0..2 {
            set.bricks[place] = snapshot.clone();
            assert_eq!(set.view(place).exclusion(), Some(Exclusion::RolledBack));
            assert_eq!(set.view(1).rolled_back(), [place]);
            assert_eq!(set.run(), [0, 1, 2]);
        }
        assert_eq!(set.refilled, [(place, true); 2]);
    }
}

#[test]
fn a_rolled_back_brick_waits_for_unreachable_peers() {
    let mut set = Set::new(3, false);
    set.roll_back(&[0]);
    set.offline = vec![1, 2];
    assert!(set.run().is_empty());
    set.offline = vec![2];
    assert_eq!((set.run(), set.view(0).recovery()), (vec![1], Some(Recovery::WaitFor(vec![2]))));
}

#[test]
fn two_restored_bricks_do_not_outvote_the_current_one() {
    let mut set = Set::new(3, false);
    set.roll_back(&[0, 1]);
    assert_eq!((set.run(), set.refilled), (vec![0, 1, 2], vec![(0, false), (1, false)]));
}

#[test]
fn snapshots_of_different_ages_recover_to_the_newest_data() {
    for (arbiter, ages) in [false, true].into_iter().flat_map(|a| (0..27).map(move |n| (a, [n % 3, n / 3 % 3, n / 9])))
    {
        let mut set = Set::new(3, arbiter);
        let snapshots = [(); 3].map(|()| {
            set.run();
            set.clone()
        });
        set.bricks = (0..3).map(|p| Brick { serving: false, ..snapshots[ages[p]].bricks[p].clone() }).collect();
        assert_eq!(set.run(), [0, 1, 2], "{ages:?}");
        let copies = 0..if arbiter { 2 } else { 3 };
        let untouched = copies.clone().filter(|place| set.refilled.iter().all(|(other, _)| other != place));
        assert_eq!(untouched.map(|place| ages[place]).min(), copies.map(|place| ages[place]).max(), "{ages:?}");
    }
}

#[test]
fn recovery_is_manual_if_no_complete_copy_remains() {
    for (restored, blamed) in [(&[0, 1][..], None), (&[0], Some(1))] {
        let mut set = Set::new(3, true);
        set.roll_back(restored);
        set.bricks[2].blames.extend(blamed);
        assert!(!set.run().contains(&0));
        assert_eq!(set.view(0).recovery(), Some(Recovery::NoSource));
        set.bricks[0].ledger = set.view(0).authoritative_ledger(0);
        assert_eq!((set.run(), set.refilled), (vec![0, 1, 2], vec![(1, false), (2, false)]));
    }
}

#[test]
fn neither_side_of_a_split_brain_is_overwritten() {
    let mut set = Set::new(3, false);
    set.roll_back(&[0, 1]);
    set.offline = vec![2];
    assert_eq!(set.view(0).admission(), Admission::StartAfterGrace);
    set.run();
    set.offline.clear();
    assert_eq!((set.run(), set.view(2).recovery()), (vec![0, 1], Some(Recovery::Conflict)));
    set.bricks[2].ledger.excluded = Some(Exclusion::Discarded);
    assert_eq!((set.run(), set.refilled), (vec![0, 1, 2], vec![(2, false)]));
}

#[test]
fn a_replaced_brick_cannot_rejoin_the_replica_set() {
    let mut set = Set::new(3, false);
    let old = std::mem::take(&mut set.bricks[0].ledger);
    set.bricks[0].ledger.incarnation.generation = 1;
    assert_eq!(set.run(), [0, 1, 2]);
    set.bricks[0].ledger = old;
    assert_eq!((set.run(), set.view(0).recovery()), (vec![1, 2], Some(Recovery::Replaced)));
}

#[test]
fn a_snapshot_from_a_release_without_ledgers_is_detected() {
    let mut set = Set::new(3, false);
    let mut view = set.view(1);
    view.peers.insert(0, Peer::Untracked);
    assert_eq!(view.rolled_back(), [0]);
    view.peers.insert(0, Peer::Downgraded);
    assert_eq!((view.rolled_back(), view.unreachable()), (vec![0], vec![0]));
    set.bricks[0].ledger = Ledger::default();
    assert_eq!(set.view(0).exclusion(), Some(Exclusion::RolledBack));
}

#[test]
fn only_an_intact_arbiter_can_refute_a_pending_heal_marker() {
    let mut healthy = Set::new(3, true);
    let (witness, snapshot) = (healthy.bricks[2].ledger.incarnation, healthy.bricks[2].ledger.clone());
    healthy.run();
    let wrongly_blamed_after = |change: &dyn Fn(&mut Set)| {
        let mut set = healthy.clone();
        change(&mut set);
        set.view(0).wrongly_blamed(witness)
    };
    assert_eq!(wrongly_blamed_after(&|set| set.bricks[2].blames = [0].into()), Some(1));
    assert_eq!(wrongly_blamed_after(&|set| set.bricks[2].blames = [0, 1].into()), None, "the write was acknowledged");
    assert_eq!(wrongly_blamed_after(&|set| set.offline = vec![2]), None, "the arbiter is unreachable");
    assert_eq!(wrongly_blamed_after(&|set| set.bricks[1].serving = false), None, "the other copy is stopped");
    assert_eq!(
        wrongly_blamed_after(&|set| set.bricks[2].ledger = snapshot.clone()),
        None,
        "the arbiter was rolled back"
    );
    assert_eq!(
        wrongly_blamed_after(&|set| set.bricks[2].ledger.incarnation.generation = 1),
        None,
        "the arbiter was replaced"
    );
    assert_eq!(Set::new(3, false).view(0).wrongly_blamed(witness), None, "the set has no arbiter");
}
