//! Which host's database may be written: one at a time, agreed on inside Galera itself. Pure; no I/O, no clock.
//!
//! The agreement is one row (host, epoch, beat) that Galera replicates. Two things keep writers apart:
//!
//! * **The epoch.** A claim changes the row only if it is still the one that was seen; Galera certifies it on all
//!   members, so of several claims at most one succeeds. A member without the quorum can claim nothing.
//! * **The lease.** The writer beats each second; each beat is a write that the group acknowledged. A writer says
//!   "no" once its last acknowledged beat was *sent* [`LEASE`] ago, and others replace a silent writer no earlier
//!   than [`SILENCE`] after they *saw* its last beat, which is later. A beat that comes before a claim makes the
//!   claim fail, as the row has changed. No clocks are compared, only durations.
//!
//! A beat that is late is not always a writer that is lost. While a member changes a large table, it takes in nothing that
//! the group writes, and acknowledges nothing: all members fall silent to each other, and none could write instead.
//!
//! * **Silence counts only while this member keeps up.** Before it replaces a silent writer, it makes sure that it has
//!   taken in all that the group wrote; while it cannot, the silence starts over.
//! * **Nor does it count while flow control pauses the group**: no other member could write either.
//! * **Nor while the writer sends a large write set**, behind which its beat waits. It announces that as a grant to itself.
//! * **Flow control extends the lease.** No claim can commit during a pause, so a writer that has applied everything keeps
//!   its role. It needs no grants, which the lagging member may be unable to give.
//! * **As long again.** The writer may need longer than this member for the same change. Its silence counts only once it has had
//!   as long again as this member was held up, or has written since.
//! * **The others' grant.** Each member says for how long it leaves the writer alone. A writer without an acknowledged beat
//!   asks them, and goes on for as long as all of them grant. While Galera may be removing a failed member, a majority
//!   is enough: no claim can commit until then.
//!
//! The writer is sticky: a host that comes back does not take over, so a failover is one interruption, not two.

use std::time::Duration;

/// How long an acknowledged beat lets the writer say "yes".
pub const LEASE: Duration = Duration::from_millis(2500);
/// How long a writer that is still in the view may be silent before it is replaced. Its last beat may be a second old when
/// its agent stands still, and HAProxy takes up to 2.7 s from then until it sends nobody there any more: sooner, two hosts
/// would be written.
pub const SILENCE: Duration = Duration::from_secs(4);
/// How long balancers need, at most, to notice that a host is not the writer any more.
pub const NOTICE: Duration = SILENCE.saturating_sub(LEASE);
/// From then on, a writer whose beat is not acknowledged asks for grants, and the others whether they keep up.
pub const LATE: Duration = Duration::from_millis(1200);
/// A member that has not taken in everything after this long is held up.
const HELD_UP: Duration = Duration::from_millis(300);
/// How long a member counts as one that keeps up, after it was made sure of.
const KEEPS_UP: Duration = Duration::from_millis(2500);
/// How often the writer beats.
pub const BEAT: Duration = Duration::from_secs(1);
/// How much later each next candidate claims: a little more than the first one needs for its claim to be seen.
const STAGGER: Duration = Duration::from_millis(400);
/// How much later a member claims that is busy giving its state to another.
const DONOR: Duration = Duration::from_secs(1);
/// The same for a member whose rows may differ: after all others, donors too.
const DOUBTFUL: Duration = Duration::from_secs(5);
/// Between two writes at least: one that was refused is not worth a busy loop.
const SPACING: Duration = Duration::from_millis(200);
/// After a gap this long between two looks, what was not seen to beat proves nothing: the observer was away.
const BLIND: Duration = Duration::from_secs(1);

/// The agreement as this member has it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// Who writes; empty before the first claim.
    pub host: String,
    pub epoch: u64,
    pub beat: u64,
}

/// What this member can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fitness {
    /// In the primary component, with all data, taking statements.
    Synced,
    /// The same, while giving its state to another.
    Donor,
    /// The same, but its rows may differ from the majority's: the writer only if no other member claims.
    Doubtful,
    /// Anything else: never the writer.
    Unfit,
}

/// Who is in the group now.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Group {
    pub hosts: Vec<String>,
    /// Members that no host of the configuration could be found for: any of them might be the writer.
    pub strangers: usize,
}

/// One look at the member.
#[derive(Clone, Debug)]
pub struct MemberState {
    /// A clock that never goes back and never stops.
    pub now: Duration,
    pub fitness: Fitness,
    pub view: Group,
    /// `None` when the row could not be read.
    pub row: Option<Row>,
    /// The group takes no writes, for it waits for a member that is too far behind: flow control.
    pub paused: bool,
    /// This member has not applied all write sets that it received, so `row` may be outdated.
    pub backlog: bool,
    /// This member is making progress with sending one large write set.
    pub sending: bool,
    /// The last grant received: the writer's from all others, or another member's from the writer.
    pub granted: Option<Grant>,
    /// Another host can write, and this one is to leave it to that.
    pub leaves: bool,
}

/// That a writer is left alone in its epoch until then, on the clock of who has this.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grant {
    pub host: String,
    pub epoch: u64,
    pub until: Duration,
}

/// A write that should be tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Become the writer, unless the row has changed since this epoch and beat: somebody claimed, or is alive.
    Claim { seen: u64, beat: u64 },
    /// Stay the writer of this epoch.
    Beat { epoch: u64 },
    /// Stop being the writer of this epoch, so that the next one need not wait.
    Resign { epoch: u64 },
}

/// How a write ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Acknowledged by the group.
    Done,
    /// Refused: somebody else was faster, or the group takes no writes.
    Refused,
    /// Nobody knows: it may yet be done.
    Unknown,
}

/// Why this host is, or is not, the writer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reason {
    Writer,
    /// The member has no quorum, or not all data yet.
    Unfit,
    /// The agreement could not be read.
    NoRow,
    /// The row names this host, and no write of this epoch was acknowledged lately.
    Unconfirmed,
    /// Another host writes.
    Other(String),
    /// This host leaves writing to another one.
    Leaves,
    /// Nobody writes; a claim is due or under way.
    Vacant,
}

/// What follows from a look.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    pub reason: Reason,
    /// When a "yes" ends by itself, on the clock of [`MemberState::now`].
    pub until: Option<Duration>,
    pub action: Option<Action>,
    /// What this host grants the present writer.
    pub grant: Option<Grant>,
    /// The epoch of this host for which all others in the view should be asked for their grant.
    pub ask: Option<u64>,
    /// Whether to find out if this member keeps up: [`Election::kept_up`] is told how that ended.
    pub keep_up: bool,
}

impl Decision {
    fn no(reason: Reason) -> Self {
        Self { reason, until: None, action: None, grant: None, ask: None, keep_up: false }
    }

    /// Whether this host's database may be written.
    pub fn yes(&self) -> bool {
        self.reason == Reason::Writer
    }
}

/// One host's part in the election.
#[derive(Debug)]
pub struct Election {
    me: String,
    /// All database hosts; earlier ones claim sooner.
    order: Vec<String>,
    held: Option<Held>,
    watched: Option<Watched>,
    last_look: Option<Duration>,
    /// The write under way and when it was sent.
    pending: Option<(Action, Duration)>,
    last_write: Option<Duration>,
    /// When this member last kept up.
    kept_up: Option<Duration>,
    /// Since when it has not been known to; and when it was asked last, if that has not ended.
    unsure: Option<Duration>,
    asked: Option<Duration>,
    /// Since when this host has said "no" in order to leave writing to another one.
    leaving: Option<Duration>,
    /// When the current flow control pause was first and last observed.
    pause: Option<(Duration, Duration)>,
}

/// The epoch in which a write of this host was acknowledged, when the last such write was sent, and until when this host is
/// the writer by that or by the others' grants.
#[derive(Clone, Copy, Debug)]
struct Held {
    epoch: u64,
    sent: Duration,
    until: Duration,
}

/// The row as last seen, from when on it counts that it does not change, and since when its writer has been found wanting.
#[derive(Clone, Debug)]
struct Watched {
    row: Row,
    since: Duration,
    /// This member was held up: the next write that it sees may have waited behind the same change on the writer, and does
    /// not show that the writer is done.
    held_up: bool,
    vacant: Option<Duration>,
    /// No claim of this host can still replace this row's writer: the row has changed after whatever was claimed.
    unclaimed: bool,
}

impl Election {
    /// The election among `order`, as `me` takes part in it.
    pub fn new(me: impl Into<String>, order: Vec<String>) -> Self {
        Self {
            me: me.into(),
            order,
            held: None,
            watched: None,
            last_look: None,
            pending: None,
            last_write: None,
            kept_up: None,
            unsure: None,
            asked: None,
            leaving: None,
            pause: None,
        }
    }

    /// Decides by one look. An action that is returned counts as under way until [`Self::done`].
    pub fn look(&mut self, member: &MemberState) -> Decision {
        let away = self.last_look.is_none_or(|last| member.now.saturating_sub(last) > BLIND);
        if member.fitness == Fitness::Unfit {
            // What this member still shows may be old: it holds no lease, and has observed no silence.
            self.forget();
            return Decision::no(Reason::Unfit);
        }
        let Some(row) = &member.row else {
            self.forget();
            return Decision::no(Reason::NoRow);
        };
        self.last_look = Some(member.now);
        self.watch(row, member.now, away);
        let ours = row.host == self.me;
        if member.leaves {
            return self.leave(row, ours, member.now);
        }
        self.leaving = None;
        if ours && member.paused && !member.backlog {
            self.extend_during_pause(row.epoch, member.now);
        }
        let until = if ours { self.confirmed_until(row, member) } else { None };
        let (reason, wish) = if ours { self.own(row, until, member.now) } else { self.others(row, member) };
        let action = self.begin(wish, member.now);
        if let (Some(Action::Claim { .. }), Some(watched)) = (action, &mut self.watched) {
            watched.unclaimed = false;
        }
        let keep_up = self.unsure.is_some() && self.asked.is_none();
        if keep_up {
            self.asked = Some(member.now);
        }
        let late = |held: &Held| ours && member.now.saturating_sub(held.sent) >= LATE;
        let ask = self.held.filter(late).map(|held| held.epoch);
        let own = || Grant { host: self.me.clone(), epoch: row.epoch, until: member.now + NOTICE + BEAT };
        let grant = (until.is_some() && member.sending).then(own).or_else(|| self.grant(&reason, member.now));
        Decision { grant, reason, until, action, ask, keep_up }
    }

    /// The write that is wished for, if it may be begun now.
    fn begin(&mut self, wish: Option<Action>, now: Duration) -> Option<Action> {
        let spaced = self.last_write.is_none_or(|last| now.saturating_sub(last) >= SPACING);
        let action = wish.filter(|_| spaced && self.pending.is_none())?;
        self.pending = Some((action, now));
        self.last_write = Some(now);
        Some(action)
    }

    /// Says "no" first, and makes room once no balancer sends anybody here any more.
    fn leave(&mut self, row: &Row, ours: bool, now: Duration) -> Decision {
        self.held = None;
        let since = *self.leaving.get_or_insert(now);
        let due = ours && now.saturating_sub(since) >= NOTICE;
        let action = self.begin(due.then_some(Action::Resign { epoch: row.epoch }), now);
        Decision { action, ..Decision::no(Reason::Leaves) }
    }

    /// What the present writer can count on, whatever becomes of its beats.
    fn grant(&self, reason: &Reason, now: Duration) -> Option<Grant> {
        let watched = self.watched.as_ref().filter(|w| w.unclaimed && matches!(reason, Reason::Other(_)))?;
        let until = watched.since.min(now) + SILENCE;
        Some(Grant { host: watched.row.host.clone(), epoch: watched.row.epoch, until })
    }

    /// Takes in whether this member has taken in all that the group had written when it was asked.
    pub fn kept_up(&mut self, done: bool) {
        let asked = self.asked.take();
        if done && asked.is_some() {
            self.kept_up = asked;
            self.unsure = None;
        }
    }

    /// Takes in how the write under way ended.
    pub fn done(&mut self, outcome: Outcome) {
        let Some((action, sent)) = self.pending.take() else { return };
        match (action, outcome) {
            (Action::Claim { seen, .. }, Outcome::Done) => self.hold(seen + 1, sent),
            (Action::Beat { epoch }, Outcome::Done) => self.hold(epoch, sent),
            // Refused or unknown proves nothing either way: the row, as read next, says who writes, and the lease
            // runs out by itself.
            _ => {}
        }
    }

    fn hold(&mut self, epoch: u64, sent: Duration) {
        let before = self.held.filter(|held| held.epoch == epoch).map_or(Duration::ZERO, |held| held.until);
        self.held = Some(Held { epoch, sent, until: before.max(sent + LEASE) });
    }

    /// An expired lease is restored only once the other members have had time to observe the pause, too.
    fn extend_during_pause(&mut self, epoch: u64, now: Duration) {
        let since = self.pause.filter(|(_, last)| now.saturating_sub(*last) <= BLIND).map_or(now, |(first, _)| first);
        self.pause = Some((since, now));
        let valid = self.held.is_some_and(|held| held.epoch == epoch && now < held.until);
        if valid || now.saturating_sub(since) >= LEASE {
            self.hold(epoch, now);
        }
    }

    /// Keeps the watched row, whose silence starts over anyway. Otherwise this member could grant nothing until the next beat.
    fn forget(&mut self) {
        self.pause = None;
        self.held = None;
        self.last_look = None;
        self.kept_up = None;
        self.unsure = None;
    }

    fn watch(&mut self, row: &Row, now: Duration, away: bool) {
        match &mut self.watched {
            Some(watched) if watched.row == *row => {
                if away {
                    watched.since = watched.since.max(now);
                    watched.vacant = None;
                }
            }
            _ => {
                let unclaimed = self.watched.is_some();
                let same = |w: &&Watched| w.held_up && (&w.row.host, w.row.epoch) == (&row.host, row.epoch);
                let since = self.watched.as_ref().filter(same).map_or(now, |w| w.since.max(now));
                self.watched = Some(Watched { row: row.clone(), since, held_up: false, vacant: None, unclaimed });
            }
        }
    }

    /// Until when this host is the writer that the row names: by its own acknowledged beat, or by what all others granted.
    /// A row that names it in an epoch it knows nothing of was claimed before a restart, or by a claim whose answer was
    /// lost: it counts once a write of that epoch is acknowledged. So does one whose time has run out: those who grant now
    /// need not know who claimed since.
    fn confirmed_until(&mut self, row: &Row, member: &MemberState) -> Option<Duration> {
        let held = self.held.as_mut().filter(|h| h.epoch == row.epoch && member.now < h.until)?;
        if let Some(granted) = member.granted.as_ref().filter(|g| g.host == self.me && g.epoch == row.epoch) {
            held.until = held.until.max(granted.until);
        }
        Some(held.until)
    }

    /// The row names this host.
    fn own(&self, row: &Row, until: Option<Duration>, now: Duration) -> (Reason, Option<Action>) {
        let due = until.is_none() || self.last_write.is_none_or(|last| now.saturating_sub(last) >= BEAT);
        let reason = if until.is_some() { Reason::Writer } else { Reason::Unconfirmed };
        (reason, due.then_some(Action::Beat { epoch: row.epoch }))
    }

    /// The row names another host, or none.
    fn others(&mut self, row: &Row, member: &MemberState) -> (Reason, Option<Action>) {
        self.held = None;
        let Some(watched) = &mut self.watched else { return (Reason::Vacant, None) };
        if !gone(row, &member.view, &self.me, &self.order) {
            let is_busy = |it: &Grant| it.host == row.host && it.epoch == row.epoch && member.now < it.until;
            if member.paused || member.granted.as_ref().is_some_and(is_busy) {
                watched.since = watched.since.max(member.now);
            }
            let unsure = self.unsure.map(|since| member.now.saturating_sub(since));
            if let Some(long) = unsure.filter(|long| *long >= HELD_UP) {
                watched.since = watched.since.max(member.now + LATE + long);
                watched.held_up = true;
            }
            let silent = member.now.saturating_sub(watched.since);
            let kept_up = self.kept_up.map(|at| member.now.saturating_sub(at));
            if silent >= LATE && kept_up.is_none_or(|ago| ago >= KEEPS_UP / 2) {
                self.unsure.get_or_insert(member.now);
            }
            if silent < SILENCE || kept_up.is_none_or(|ago| ago >= KEEPS_UP) {
                watched.vacant = None;
                return (Reason::Other(row.host.clone()), None);
            }
        }
        let vacant = *watched.vacant.get_or_insert(member.now);
        // Those who would claim before this host: earlier in the order, present, and not the one to be replaced.
        let before = self
            .order
            .iter()
            .take_while(|h| **h != self.me)
            .filter(|h| **h != row.host && member.view.hosts.contains(h))
            .count();
        let mut wait = STAGGER * u32::try_from(before).unwrap_or(u32::MAX);
        wait += match member.fitness {
            Fitness::Donor => DONOR,
            Fitness::Doubtful => DOUBTFUL,
            Fitness::Synced | Fitness::Unfit => Duration::ZERO,
        };
        let due = member.now.saturating_sub(vacant) >= wait;
        (Reason::Vacant, due.then_some(Action::Claim { seen: row.epoch, beat: row.beat }))
    }
}

/// Whether the row's host is certainly not in the group: known hosts only, this host among them.
fn gone(row: &Row, view: &Group, me: &str, order: &[String]) -> bool {
    if row.host.is_empty() || !order.contains(&row.host) {
        return true;
    }
    let sound = view.strangers == 0 && view.hosts.iter().any(|h| h == me);
    sound && !view.hosts.contains(&row.host)
}

#[cfg(test)]
#[path = "election_tests.rs"]
mod tests;
