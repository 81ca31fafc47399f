//! Tests of single decisions, and property tests on simulated clusters with partitions, freezes and restarts.

use proptest::prelude::*;

use super::*;

fn ms(milliseconds: u64) -> Duration {
    Duration::from_millis(milliseconds)
}

fn hosts() -> Vec<String> {
    ["a", "b", "c"].map(str::to_owned).to_vec()
}

fn view(hosts: &str) -> Group {
    Group { hosts: hosts.chars().map(String::from).collect(), strangers: 0 }
}

fn member(now: u64, view_of: &str, host: &str, epoch: u64, beat: u64) -> MemberState {
    MemberState {
        now: ms(now),
        fitness: Fitness::Synced,
        view: view(view_of),
        row: Some(Row { host: host.to_owned(), epoch, beat }),
        paused: false,
        backlog: false,
        sending: false,
        granted: None,
        leaves: false,
    }
}

fn election(me: &str) -> Election {
    Election::new(me, hosts())
}

/// An election in which `me` has won `epoch` at this time.
fn winner(me: &str, epoch: u64, at: u64) -> Election {
    let mut election = election(me);
    let decision = election.look(&member(at, me, "", epoch - 1, 0));
    assert_eq!(decision.action, Some(Action::Claim { seen: epoch - 1, beat: 0 }));
    election.done(Outcome::Done);
    election
}

#[test]
fn the_first_present_host_claims_a_vacant_row_at_once_and_the_others_wait() {
    assert_eq!(election("a").look(&member(0, "abc", "", 0, 0)).action, Some(Action::Claim { seen: 0, beat: 0 }));
    assert_eq!(election("b").look(&member(0, "bc", "", 0, 0)).action, Some(Action::Claim { seen: 0, beat: 0 }));
    let mut second = election("b");
    assert_eq!(second.look(&member(0, "abc", "", 0, 0)).action, None);
    assert_eq!(second.look(&member(200, "abc", "", 0, 0)).action, None);
    assert_eq!(second.look(&member(400, "abc", "", 0, 0)).action, Some(Action::Claim { seen: 0, beat: 0 }));
    let mut third = election("c");
    assert_eq!(third.look(&member(0, "abc", "", 0, 0)).action, None);
    assert_eq!(third.look(&member(600, "abc", "", 0, 0)).action, None);
    assert_eq!(third.look(&member(800, "abc", "", 0, 0)).action, Some(Action::Claim { seen: 0, beat: 0 }));
}

#[test]
fn a_claim_counts_only_after_it_is_acknowledged_and_read_back() {
    let mut a = election("a");
    assert!(!a.look(&member(0, "abc", "", 4, 9)).yes());
    // The row already names this host, but the acknowledgement has not arrived.
    assert_eq!(a.look(&member(10, "abc", "a", 5, 10)).reason, Reason::Unconfirmed);
    a.done(Outcome::Done);
    assert!(a.look(&member(20, "abc", "a", 5, 10)).yes());
    // The claim was acknowledged, but another host has claimed since.
    assert_eq!(a.look(&member(30, "abc", "b", 6, 11)).reason, Reason::Other("b".into()));
    assert_eq!(a.look(&member(40, "abc", "a", 7, 12)).reason, Reason::Unconfirmed);
}

#[test]
fn a_lost_claim_is_not_a_win() {
    for outcome in [Outcome::Refused, Outcome::Unknown] {
        let mut a = election("a");
        assert!(a.look(&member(0, "abc", "", 0, 0)).action.is_some());
        a.done(outcome);
        assert!(!a.look(&member(200, "abc", "b", 1, 1)).yes());
        // A claim whose reply was lost may have committed. A heartbeat in its epoch then confirms it.
        let decision = a.look(&member(400, "abc", "a", 1, 1));
        assert_eq!((decision.yes(), decision.action), (false, Some(Action::Beat { epoch: 1 })));
        a.done(Outcome::Done);
        assert!(a.look(&member(420, "abc", "a", 1, 2)).yes());
    }
}

#[test]
fn the_writer_sends_a_heartbeat_every_second_with_at_most_one_in_flight() {
    let mut a = winner("a", 1, 0);
    assert_eq!(a.look(&member(200, "abc", "a", 1, 1)).action, None);
    assert_eq!(a.look(&member(1000, "abc", "a", 1, 1)).action, Some(Action::Beat { epoch: 1 }));
    assert_eq!(a.look(&member(2100, "abc", "a", 1, 1)).action, None);
    a.done(Outcome::Done);
    assert_eq!(a.look(&member(2200, "abc", "a", 1, 2)).action, Some(Action::Beat { epoch: 1 }));
}

#[test]
fn the_lease_counts_from_when_the_acknowledged_beat_was_sent() {
    let mut a = winner("a", 1, 0);
    assert_eq!(a.look(&member(900, "abc", "a", 1, 1)).until, Some(ms(2500)));
    assert!(a.look(&member(1800, "abc", "a", 1, 1)).action.is_some()); // sent at 1800, answered late
    assert!(a.look(&member(2400, "abc", "a", 1, 1)).yes());
    assert!(!a.look(&member(2500, "abc", "a", 1, 1)).yes());
    a.done(Outcome::Done);
    assert!(a.look(&member(3300, "abc", "a", 1, 2)).yes());
    assert!(!a.look(&member(4300, "abc", "a", 1, 2)).yes());
}

#[test]
fn an_unfit_writer_loses_its_lease_until_the_next_heartbeat() {
    let mut a = winner("a", 1, 0);
    assert!(a.look(&member(200, "abc", "a", 1, 1)).yes());
    let mut cut = member(400, "a", "a", 1, 1);
    cut.fitness = Fitness::Unfit;
    assert_eq!(a.look(&cut), Decision::no(Reason::Unfit));
    let back = a.look(&member(600, "abc", "a", 1, 1));
    assert_eq!((back.reason.clone(), back.action), (Reason::Unconfirmed, Some(Action::Beat { epoch: 1 })));
}

#[test]
fn an_unreadable_row_fails_the_check() {
    let mut a = winner("a", 1, 0);
    let mut blind = member(200, "abc", "a", 1, 1);
    blind.row = None;
    assert_eq!(a.look(&blind).reason, Reason::NoRow);
}

#[test]
fn a_host_that_returns_does_not_take_over() {
    let mut a = election("a");
    for now in (0..20_000).step_by(200) {
        // b is the writer, and sends a heartbeat every second.
        let decision = a.look(&member(now, "abc", "b", 7, now / 1000));
        assert_eq!((decision.reason, decision.action), (Reason::Other("b".into()), None));
    }
}

#[test]
fn a_writer_that_left_the_view_is_replaced_at_once() {
    let mut b = election("b");
    assert_eq!(b.look(&member(0, "abc", "a", 1, 5)).action, None);
    assert_eq!(b.look(&member(200, "bc", "a", 1, 5)).action, Some(Action::Claim { seen: 1, beat: 5 }));
    // A writer that is no longer configured counts as gone.
    assert_eq!(election("a").look(&member(0, "abc", "old", 3, 5)).action, Some(Action::Claim { seen: 3, beat: 5 }));
}

#[test]
fn an_untrusted_view_does_not_depose_the_writer() {
    let mut b = election("b");
    let mut odd = member(0, "bc", "a", 1, 5);
    odd.view.strangers = 1;
    assert_eq!(b.look(&odd).reason, Reason::Other("a".into()));
    assert_eq!(b.look(&member(200, "", "a", 1, 5)).reason, Reason::Other("a".into()));
}

#[test]
fn a_silent_writer_in_the_view_is_replaced_after_its_lease() {
    let mut b = election("b");
    // a itself is before b in the order, and does not count: it is the one to be replaced.
    assert_eq!(claims_at(&mut b, 0, 0), Some(4000));
}

/// When this host replaces a writer that sends no heartbeats, if its own member applies nothing until `held_up`.
fn claims_at(b: &mut Election, from: u64, held_up: u64) -> Option<u64> {
    let mut asked = false;
    (from..from + 60_000).step_by(200).find(|now| {
        let decision = b.look(&member(*now, "abc", "a", 1, 5));
        asked |= decision.keep_up;
        if asked && *now >= held_up {
            b.kept_up(true);
            asked = false;
        }
        decision.action.is_some()
    })
}

#[test]
fn a_stalled_member_does_not_claim() {
    // After its stall, it waits as long again, because the writer may still be applying the same change.
    let claim = claims_at(&mut election("b"), 0, 20_000).unwrap();
    assert!((43_400..=44_400).contains(&claim), "{claim}");
}

#[test]
fn a_writer_is_granted_time_while_no_claim_can_replace_it() {
    let mut b = election("b");
    let until = |d: &Decision| d.grant.as_ref().map(|g| u64::try_from(g.until.as_millis()).unwrap());
    // It may have claimed before it was restarted.
    assert_eq!(until(&b.look(&member(0, "abc", "a", 1, 5))), None);
    assert_eq!(until(&b.look(&member(200, "abc", "a", 1, 6))), Some(4200));
    assert_eq!(until(&b.look(&member(1000, "abc", "a", 1, 6))), Some(4200));
    // A writer that has left the view is replaced at once, and that claim may still commit later.
    let claim = b.look(&member(1200, "bc", "a", 1, 6));
    assert_eq!((claim.action, until(&claim)), (Some(Action::Claim { seen: 1, beat: 6 }), None));
    assert_eq!(until(&b.look(&member(1400, "abc", "a", 1, 6))), None);
    assert_eq!(until(&b.look(&member(1600, "abc", "a", 1, 7))), Some(5600));
}

#[test]
fn a_member_grants_again_after_its_server_has_stalled() {
    let mut b = election("b");
    b.look(&member(0, "abc", "a", 1, 5));
    b.look(&member(200, "abc", "a", 1, 6));
    assert_eq!(b.look(&MemberState { fitness: Fitness::Unfit, ..member(400, "abc", "a", 1, 6) }).grant, None);
    assert_eq!(b.look(&member(600, "abc", "a", 1, 6)).grant.unwrap().until, ms(4600));
}

#[test]
fn a_grant_extends_the_lease_without_a_heartbeat() {
    let mut a = winner("a", 1, 0);
    let look = |a: &mut Election, now, epoch, until| {
        let granted = Some(Grant { host: "a".into(), epoch, until: ms(until) });
        a.look(&MemberState { granted, ..member(now, "abc", "a", 1, 1) })
    };
    assert_eq!(a.look(&member(1000, "abc", "a", 1, 1)).ask, None);
    assert_eq!(a.look(&member(1200, "abc", "a", 1, 1)).ask, Some(1));
    assert_eq!(look(&mut a, 2400, 1, 4000).until, Some(ms(4000)));
    assert!(look(&mut a, 3999, 1, 4000).yes());
    assert!(!look(&mut a, 4000, 1, 4000).yes());
    // Too late: the members that grant now may not know of a newer writer yet.
    assert!(!look(&mut a, 4200, 1, 9000).yes());
    a.done(Outcome::Done);
    let mut a = winner("a", 1, 0);
    assert_eq!(look(&mut a, 200, 2, 9000).until, Some(ms(2500)), "granted for another epoch");
}

#[test]
fn flow_control_keeps_the_writer_without_beats_or_grants() {
    let serves = |mut election: Election, backlog| -> Vec<u64> {
        let paused = |now| MemberState { paused: true, backlog, ..member(now, "abc", "a", 1, 1) };
        (0..70_000).step_by(200).filter(|now| election.look(&paused(*now)).yes()).collect()
    };
    let between = |from: u64, to| (from..to).step_by(200).collect::<Vec<_>>();
    assert_eq!(serves(winner("a", 1, 0), false), between(0, 70_000));
    assert_eq!(serves(election("a"), false), between(2600, 70_000), "a restarted agent regains its role");
    assert_eq!(serves(winner("a", 1, 0), true), between(0, 2500), "the backlog may contain a claim");
    assert!(serves(election("b"), false).is_empty());
}

#[test]
fn a_gap_between_rounds_restarts_the_heartbeat_timeout() {
    let mut b = election("b");
    assert!(b.look(&member(0, "abc", "a", 1, 5)).action.is_none());
    // Frozen for ten seconds: the old row is still what this member shows.
    assert_eq!(b.look(&member(10_000, "abc", "a", 1, 5)).reason, Reason::Other("a".into()));
    assert_eq!(b.look(&member(10_900, "abc", "a", 1, 5)).reason, Reason::Other("a".into()));
}

#[test]
fn a_donor_stays_the_writer_and_claims_last() {
    let mut a = winner("a", 1, 0);
    let mut busy = member(200, "abc", "a", 1, 1);
    busy.fitness = Fitness::Donor;
    assert!(a.look(&busy).yes());
    let mut a = election("a");
    let at = |now| MemberState { fitness: Fitness::Donor, ..member(now, "abc", "", 0, 0) };
    assert_eq!(a.look(&at(0)).action, None);
    assert_eq!(a.look(&at(900)).action, None);
    assert_eq!(a.look(&at(1000)).action, Some(Action::Claim { seen: 0, beat: 0 }));
}

#[test]
fn a_member_whose_rows_may_differ_claims_after_all_others() {
    let claims = |host, fitness| {
        let mut election = election(host);
        let at = |now| MemberState { fitness, ..member(now, "abc", "", 0, 0) };
        (0..10_000).step_by(100).find(|now| election.look(&at(*now)).action.is_some()).unwrap()
    };
    assert!(claims("a", Fitness::Doubtful) > claims("c", Fitness::Donor) + 1000);
}

/// What happens to a simulated host.
#[derive(Clone, Copy, Debug)]
enum Event {
    /// Cut off from the others.
    Cut(usize),
    /// The partition ends.
    Heal(usize),
    /// The agent hangs, and its last verdict becomes stale.
    Freeze(usize),
    Thaw(usize),
    /// The agent restarts, remembering nothing.
    Restart(usize),
    /// Its member applies and acknowledges nothing for seconds, as with a slow disk.
    HoldUp(usize),
    /// The host must yield the writer role, until `Stay`.
    Leave(usize),
    Stay(usize),
    /// A member falls behind, and the group waits for it.
    Pause,
    /// DDL on a large table stalls all members, and this one for the given additional time.
    Alter(usize, u64),
    /// Its member sends a large write set, which only that member's other writes wait for.
    Send(usize),
}

/// A simulated host: its member's view of the group and its agent.
struct Host {
    election: Election,
    reachable: bool,
    frozen: bool,
    leaves: bool,
    /// When Galera's timers let its member notice a partition, or the end of one.
    settles: u64,
    primary: bool,
    /// How much of the log its member has applied.
    applied: usize,
    /// Until when its last verdict passes.
    yes_until: u64,
    won: Vec<u64>,
    in_flight: Option<(Action, u64)>,
    /// The outcome of its write in flight, once Galera has ordered it.
    ordered: Option<Outcome>,
    held_up: u64,
    sends_until: u64,
    /// The log length that its catch-up check waits for.
    keeps_up: Option<usize>,
    grant: Option<Grant>,
    granted: Option<Grant>,
}

const STEP: u64 = 50;
const ROUND: u64 = 200;
const SETTLE: u64 = 1500;
/// The group's log is applied elsewhere this much later.
const LAG: u64 = 100;
const STALE: u64 = 2000;
/// The duration of DDL on a large table.
const ALTER_DURATION: u64 = 15_000;
/// How much longer one member may need for that DDL.
const ALTER_DELAYS: [u64; 4] = [0, 1000, 5000, 12_000];

struct Simulation {
    hosts: Vec<Host>,
    log: Vec<(Row, u64)>,
    now: u64,
    /// The end of the flow control pause, during which members can read but not write.
    paused: u64,
}

impl Simulation {
    fn new() -> Self {
        let host = |name: &String| Host {
            election: Election::new(name.clone(), hosts()),
            reachable: true,
            frozen: false,
            leaves: false,
            settles: 0,
            primary: true,
            applied: 1,
            yes_until: 0,
            won: vec![],
            in_flight: None,
            ordered: None,
            held_up: 0,
            sends_until: 0,
            keeps_up: None,
            grant: None,
            granted: None,
        };
        Self { hosts: hosts().iter().map(host).collect(), log: vec![(Row::default(), 0)], now: 0, paused: 0 }
    }

    /// A simulation that has run for `quiet` steps without events.
    fn after(quiet: u64) -> Self {
        let mut simulation = Self::new();
        (0..quiet).for_each(|_| simulation.step());
        simulation
    }

    fn inject(&mut self, event: Event) {
        let now = self.now;
        match event {
            Event::Cut(h) if self.hosts.iter().filter(|h| h.reachable).count() == 3 => {
                self.hosts[h].reachable = false;
                self.hosts.iter_mut().for_each(|h| h.settles = now + SETTLE);
            }
            Event::Heal(h) if !self.hosts[h].reachable => {
                self.hosts[h].reachable = true;
                self.hosts.iter_mut().for_each(|h| h.settles = now + SETTLE);
            }
            Event::Freeze(h) => self.hosts[h].frozen = true,
            Event::Thaw(h) => self.hosts[h].frozen = false,
            Event::Leave(h) => self.hosts[h].leaves = true,
            Event::Stay(h) => self.hosts[h].leaves = false,
            Event::Restart(h) => {
                let name = hosts()[h].clone();
                // Its write may still be done by the server.
                self.hosts[h].election = Election::new(name, hosts());
                self.hosts[h].yes_until = 0;
                (self.hosts[h].grant, self.hosts[h].granted, self.hosts[h].keeps_up) = (None, None, None);
            }
            Event::HoldUp(h) => self.hosts[h].held_up = self.hosts[h].held_up.max(now + 6000),
            Event::Send(h) => self.hosts[h].sends_until = now + ALTER_DURATION,
            Event::Pause => self.paused = now + ALTER_DURATION,
            Event::Alter(last, longer) => {
                self.hosts
                    .iter_mut()
                    .filter(|h| h.primary)
                    .for_each(|h| h.held_up = h.held_up.max(now + ALTER_DURATION));
                self.hosts[last].held_up += longer;
            }
            _ => {}
        }
    }

    /// The view that host `h`'s member has: the old one until the group's timers have run out.
    fn view(&self, h: usize) -> Vec<String> {
        let together =
            |o: &usize| self.hosts[*o].reachable == self.hosts[h].reachable && (self.hosts[h].reachable || *o == h);
        let settled = self.now >= self.hosts[h].settles;
        (0..3).filter(|o| !settled || together(o)).map(|o| hosts()[o].clone()).collect()
    }

    fn step(&mut self) {
        self.now += STEP;
        for h in 0..3 {
            let settled = self.now >= self.hosts[h].settles;
            if settled {
                self.hosts[h].primary = self.hosts[h].reachable;
            }
            if self.hosts[h].reachable && settled && self.now >= self.hosts[h].held_up {
                let visible = self.log.iter().take_while(|(_, at)| at + LAG <= self.now).count();
                self.hosts[h].applied = self.hosts[h].applied.max(visible);
            }
            self.execute_write(h, settled);
            if self.hosts[h].frozen || !(self.now + h as u64 * STEP).is_multiple_of(ROUND) {
                continue;
            }
            self.keep_up(h);
            // A host yields only if another one can take the role.
            let can_take_over = |o: &Host| o.primary && o.reachable && !o.frozen && !o.leaves;
            let leaves = self.hosts[h].leaves && self.hosts.iter().any(can_take_over);
            let member = MemberState {
                leaves,
                now: ms(self.now),
                fitness: if self.hosts[h].primary { Fitness::Synced } else { Fitness::Unfit },
                view: Group { hosts: self.view(h), strangers: 0 },
                row: Some(self.log[self.hosts[h].applied - 1].0.clone()),
                paused: self.now < self.paused,
                backlog: self.hosts[h].applied < self.log.len(),
                sending: self.now < self.hosts[h].sends_until,
                granted: self.hosts[h].granted.clone(),
            };
            let decision = self.hosts[h].election.look(&member);
            self.hosts[h].grant.clone_from(&decision.grant);
            if decision.keep_up {
                self.hosts[h].keeps_up = Some(self.log.len());
            }
            if let Some(epoch) = decision.ask {
                self.ask(h, epoch);
            }
            if let Reason::Other(writer) = &decision.reason {
                self.ask_writer(h, hosts().iter().position(|name| name == writer).unwrap());
            }
            let until = decision.until.map_or(0, |until| u64::try_from(until.as_millis()).unwrap());
            self.hosts[h].yes_until = until.min(self.now + STALE);
            if let Some(action) = decision.action {
                self.hosts[h].in_flight = Some((action, self.now));
                self.hosts[h].ordered = None;
            }
        }
    }

    /// Completes the member's catch-up check, if it has caught up or lost quorum.
    fn keep_up(&mut self, h: usize) {
        let host = &mut self.hosts[h];
        let done = host.applied >= host.keeps_up.unwrap_or(usize::MAX) && self.now >= host.held_up;
        if done || host.keeps_up.is_some() && !host.primary {
            host.keeps_up = None;
            host.election.kept_up(done);
        }
    }

    /// Requests grants from the other members of the view. A partitioned or frozen host does not reply.
    fn ask(&mut self, h: usize, epoch: u64) {
        let others = self.view(h).into_iter().filter_map(|name| hosts().iter().position(|n| *n == name));
        let answer = |o: usize| {
            let other = &self.hosts[o];
            let grant = other.grant.clone().filter(|_| !other.frozen && other.reachable && self.hosts[h].reachable)?;
            Some(grant).filter(|g| g.host == hosts()[h] && g.epoch == epoch)
        };
        let all: Option<Vec<_>> = others.filter(|o| *o != h).map(answer).collect();
        let shortest = all.and_then(|all| all.into_iter().min_by_key(|g| g.until));
        if let Some(grant) = shortest {
            self.hosts[h].granted = Some(Grant { until: grant.until.saturating_sub(NOTICE), ..grant });
        }
    }

    fn ask_writer(&mut self, h: usize, writer: usize) {
        let answers = self.hosts[h].reachable && self.hosts[writer].reachable && !self.hosts[writer].frozen;
        if let Some(grant) = self.hosts[writer].grant.clone().filter(|it| answers && it.host == hosts()[writer]) {
            self.hosts[h].granted = Some(Grant { until: grant.until.saturating_sub(NOTICE), ..grant });
        }
    }

    /// Galera certifies writes in a total order. Writes wait during a view change.
    fn execute_write(&mut self, h: usize, settled: bool) {
        let Some((action, sent)) = self.hosts[h].in_flight else { return };
        let outcome = if let Some(outcome) = self.hosts[h].ordered {
            outcome
        } else if !settled || self.now < self.paused.max(self.hosts[h].sends_until) {
            if self.now < sent + STALE {
                return;
            }
            Outcome::Unknown
        } else if !self.hosts[h].primary || self.hosts[h].applied < self.log.len() {
            // No quorum, or another write came first.
            Outcome::Refused
        } else {
            let Some((row, _)) = self.log.last().cloned() else { return };
            let me = hosts()[h].clone();
            let next = match action {
                Action::Claim { seen, beat } if row.epoch == seen && row.beat == beat => {
                    self.hosts[h].won.push(seen + 1);
                    Some(Row { host: me, epoch: seen + 1, beat: row.beat + 1 })
                }
                Action::Beat { epoch } if row.epoch == epoch && row.host == me => {
                    Some(Row { beat: row.beat + 1, ..row })
                }
                Action::Resign { epoch } if row.epoch == epoch && row.host == me => {
                    Some(Row { host: String::new(), beat: row.beat + 1, ..row })
                }
                _ => None,
            };
            match next {
                Some(next) => {
                    self.log.push((next, self.now));
                    Outcome::Done
                }
                None => Outcome::Refused,
            }
        };
        let outcome = if self.now >= self.hosts[h].held_up {
            if outcome == Outcome::Done {
                self.hosts[h].applied = self.log.len();
            }
            outcome
        } else {
            // The write is ordered, and is acknowledged when the member resumes.
            self.hosts[h].ordered = Some(outcome);
            if self.now < sent + STALE {
                return;
            }
            Outcome::Unknown
        };
        self.hosts[h].in_flight = None;
        self.hosts[h].election.done(outcome);
    }

    /// The hosts whose health check passes now. A frozen agent does not reply.
    fn yes(&self) -> Vec<usize> {
        (0..3).filter(|h| !self.hosts[*h].frozen && self.now < self.hosts[*h].yes_until).collect()
    }

    /// Whether the host's member acknowledges writes: it has quorum, and no view change is in progress.
    fn acknowledges(&self, h: usize) -> bool {
        self.hosts[h].primary && self.now >= self.hosts[h].settles.max(self.hosts[h].held_up).max(self.paused)
    }
}

fn event() -> impl Strategy<Value = Event> {
    (0..11u8, 0..3usize, 0..4u8).prop_map(|(kind, h, longer)| match kind {
        0 => Event::Cut(h),
        1 => Event::Heal(h),
        2 => Event::Freeze(h),
        3 => Event::Thaw(h),
        4 => Event::HoldUp(h),
        5 => Event::Alter(h, ALTER_DELAYS[usize::from(longer)]),
        6 => Event::Leave(h),
        7 => Event::Stay(h),
        8 => Event::Pause,
        9 => Event::Send(h),
        _ => Event::Restart(h),
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, ..ProptestConfig::default() })]

    /// Under any faults, an epoch has one winner, and at most one host both passes its check and acknowledges writes.
    /// After the faults end, there is exactly one stable writer.
    #[test]
    fn there_is_one_writer(events in prop::collection::vec((event(), 0..80u64), 0..25)) {
        let mut simulation = Simulation::new();
        let check = |s: &Simulation| -> Result<(), TestCaseError> {
            let writable: Vec<_> = s.yes().into_iter().filter(|h| s.acknowledges(*h)).collect();
            prop_assert!(writable.len() <= 1, "at {} ms all of {writable:?} can be written: {:?}", s.now, s.log);
            Ok(())
        };
        for (event, pause) in events {
            simulation.inject(event);
            for _ in 0..pause {
                simulation.step();
                check(&simulation)?;
            }
        }
        let mut won: Vec<_> = simulation.hosts.iter().flat_map(|h| h.won.clone()).collect();
        won.sort_unstable();
        let all = won.len();
        won.dedup();
        prop_assert_eq!(won.len(), all, "an epoch was won twice");

        for h in 0..3 {
            simulation.inject(Event::Heal(h));
            simulation.inject(Event::Thaw(h));
            simulation.inject(Event::Stay(h));
        }
        let held_up = simulation.hosts.iter().map(|h| h.held_up.max(h.sends_until).max(simulation.paused)).max().unwrap();
        let held_up = held_up.saturating_sub(simulation.now);
        for _ in 0..((held_up + 9000) / STEP) {
            simulation.step();
            check(&simulation)?;
        }
        let settled = simulation.yes();
        prop_assert_eq!(settled.len(), 1, "nobody writes after nine quiet seconds: {:?}", simulation.log.last());
        for _ in 0..(5000 / STEP) {
            simulation.step();
            prop_assert_eq!(simulation.yes(), settled.clone(), "a quiet cluster changed its writer");
        }
    }

    /// No member can write during DDL on a large table, so there is no failover and clients stay connected.
    #[test]
    fn long_ddl_keeps_the_writer(last in 0..3usize, longer in 0..4usize, quiet in 60..160u64) {
        let mut simulation = Simulation::after(quiet);
        let writer = simulation.yes();
        prop_assert_eq!(writer.len(), 1);
        simulation.inject(Event::Alter(last, ALTER_DELAYS[longer]));
        for _ in 0..(45_000 / STEP) {
            simulation.step();
            prop_assert_eq!(simulation.yes(), writer.clone(), "at {} ms", simulation.now);
        }
    }

    /// During flow control, no other member could write either.
    #[test]
    fn a_group_that_is_paused_keeps_its_writer(quiet in 60..160u64) {
        let mut simulation = Simulation::after(quiet);
        let writer = simulation.yes();
        simulation.inject(Event::Pause);
        for _ in 0..(25_000 / STEP) {
            simulation.step();
            prop_assert_eq!(simulation.yes(), writer.clone(), "at {} ms", simulation.now);
        }
    }

    #[test]
    fn a_writer_keeps_its_role_during_a_large_commit_unless_it_then_hangs(quiet in 60..160u64) {
        let mut simulation = Simulation::after(quiet);
        let writer = simulation.yes();
        simulation.inject(Event::Send(writer[0]));
        for _ in 0..(ALTER_DURATION / STEP - 1) {
            simulation.step();
            prop_assert_eq!(simulation.yes(), writer.clone(), "at {} ms", simulation.now);
        }
        simulation.inject(Event::Freeze(writer[0]));
        (0..7000 / STEP).for_each(|_| simulation.step());
        prop_assert!(simulation.yes().len() == 1 && simulation.yes() != writer);
    }

    /// A yielding writer first fails its check. Another host takes over once no clients are routed to the old one.
    #[test]
    fn a_switchover_takes_about_two_seconds(quiet in 60..160u64) {
        let mut simulation = Simulation::after(quiet);
        let writer = simulation.yes();
        simulation.inject(Event::Leave(writer[0]));
        let mut gap = 0;
        for _ in 0..(6000 / STEP) {
            simulation.step();
            gap += if simulation.yes().is_empty() { STEP } else { 0 };
        }
        prop_assert!(simulation.yes().len() == 1 && simulation.yes() != writer);
        prop_assert!((1500..=2500).contains(&gap), "no writer for {gap} ms");
        simulation.inject(Event::Stay(writer[0]));
        let next = simulation.yes();
        for _ in 0..(6000 / STEP) {
            simulation.step();
            prop_assert_eq!(simulation.yes(), next.clone(), "it takes nothing back");
        }
    }

    /// A partitioned writer stops within the lease plus one poll. The others elect a new one soon after the view
    /// change.
    #[test]
    fn a_partition_causes_one_short_interruption(victim in 0..3usize, quiet in 60..160u64) {
        let mut simulation = Simulation::after(quiet);
        let writer = simulation.yes();
        prop_assert_eq!(writer.len(), 1);
        simulation.inject(Event::Cut(victim));
        let mut gap = 0;
        for _ in 0..(6000 / STEP) {
            simulation.step();
            if !simulation.yes().iter().any(|h| simulation.hosts[*h].reachable) {
                gap += STEP;
            }
        }
        let after = simulation.yes();
        prop_assert_eq!(after.len(), 1);
        prop_assert!(simulation.hosts[after[0]].reachable);
        if writer[0] != victim {
            prop_assert_eq!(&after, &writer, "the writer was not the one who left");
        }
        prop_assert!(gap <= SETTLE + 1000, "no writer for {gap} ms");
    }
}
