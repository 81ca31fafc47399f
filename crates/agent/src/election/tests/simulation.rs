//! A simulated Galera cluster with partitions, freezes and restarts.

use super::*;

/// A fault or recovery that is injected into the simulation.
#[derive(Clone, Copy, Debug)]
pub(super) enum Event {
    Partition(usize),
    Heal(usize),
    /// The agent hangs, and its last verdict becomes stale.
    Freeze(usize),
    Thaw(usize),
    /// The agent restarts and loses its state.
    Restart(usize),
    /// The member applies and acknowledges nothing for several seconds, as with a slow disk.
    Stall(usize),
    StartYielding(usize),
    StopYielding(usize),
    /// A member falls behind, and the cluster waits for it.
    FlowControl,
    /// DDL on a large table stalls all members, and this one for the given additional time.
    AlterTable(usize, u64),
    /// The member sends a large write set, which blocks only its own other writes.
    SendLargeWriteSet(usize),
}

/// A simulated Galera member and its agent.
pub(super) struct Host {
    election: Election,
    pub reachable: bool,
    frozen: bool,
    must_yield: bool,
    /// When Galera's timers let its member notice a partition, or the end of one.
    view_changes_at: u64,
    primary: bool,
    /// The number of log entries that the member has applied.
    applied_entries: usize,
    /// When the last passing verdict expires.
    passes_until: u64,
    pub won_epochs: Vec<u64>,
    in_flight: Option<(Action, u64)>,
    /// The outcome of the write in flight, once Galera has certified it.
    certified_outcome: Option<Outcome>,
    pub stalled_until: u64,
    pub sends_until: u64,
    /// The log length that its catch-up check waits for.
    catch_up_target: Option<usize>,
    grant: Option<Grant>,
    received_grant: Option<Grant>,
}

pub(super) const STEP_MS: u64 = 50;
const ROUND_INTERVAL_MS: u64 = 200;
pub(super) const VIEW_CHANGE_DELAY: u64 = 1500;
/// Other members apply a log entry this much later.
const REPLICATION_LAG: u64 = 100;
const STALE_AFTER: u64 = 2000;
/// The duration of DDL on a large table.
pub(super) const ALTER_DURATION: u64 = 15_000;
/// How much longer one member may need for that DDL.
pub(super) const ALTER_DELAYS: [u64; 4] = [0, 1000, 5000, 12_000];

pub(super) struct Simulation {
    pub hosts: Vec<Host>,
    pub log: Vec<(ElectionRow, u64)>,
    pub now: u64,
    /// The end of the flow control pause, during which members can read but not write.
    pub paused_until: u64,
}

impl Simulation {
    pub fn new() -> Self {
        let host = |name: &String| Host {
            election: Election::new(name.clone(), hosts()),
            reachable: true,
            frozen: false,
            must_yield: false,
            view_changes_at: 0,
            primary: true,
            applied_entries: 1,
            passes_until: 0,
            won_epochs: vec![],
            in_flight: None,
            certified_outcome: None,
            stalled_until: 0,
            sends_until: 0,
            catch_up_target: None,
            grant: None,
            received_grant: None,
        };
        Self {
            hosts: hosts().iter().map(host).collect(),
            log: vec![(ElectionRow::default(), 0)],
            now: 0,
            paused_until: 0,
        }
    }

    pub fn after_idle_steps(idle_steps: u64) -> Self {
        let mut simulation = Self::new();
        (0..idle_steps).for_each(|_| simulation.step());
        simulation
    }

    pub fn inject(&mut self, event: Event) {
        let now = self.now;
        match event {
            Event::Partition(h) if self.hosts.iter().filter(|h| h.reachable).count() == 3 => {
                self.hosts[h].reachable = false;
                self.hosts.iter_mut().for_each(|h| h.view_changes_at = now + VIEW_CHANGE_DELAY);
            }
            Event::Heal(h) if !self.hosts[h].reachable => {
                self.hosts[h].reachable = true;
                self.hosts.iter_mut().for_each(|h| h.view_changes_at = now + VIEW_CHANGE_DELAY);
            }
            Event::Freeze(h) => self.hosts[h].frozen = true,
            Event::Thaw(h) => self.hosts[h].frozen = false,
            Event::StartYielding(h) => self.hosts[h].must_yield = true,
            Event::StopYielding(h) => self.hosts[h].must_yield = false,
            Event::Restart(h) => {
                let name = hosts()[h].clone();
                // The server may still commit the write in flight.
                self.hosts[h].election = Election::new(name, hosts());
                self.hosts[h].passes_until = 0;
                (self.hosts[h].grant, self.hosts[h].received_grant, self.hosts[h].catch_up_target) = (None, None, None);
            }
            Event::Stall(h) => self.hosts[h].stalled_until = self.hosts[h].stalled_until.max(now + 6000),
            Event::SendLargeWriteSet(h) => self.hosts[h].sends_until = now + ALTER_DURATION,
            Event::FlowControl => self.paused_until = now + ALTER_DURATION,
            Event::AlterTable(slowest, extra_delay) => {
                self.hosts
                    .iter_mut()
                    .filter(|h| h.primary)
                    .for_each(|h| h.stalled_until = h.stalled_until.max(now + ALTER_DURATION));
                self.hosts[slowest].stalled_until += extra_delay;
            }
            _ => {}
        }
    }

    /// The Galera view of host `h`. It changes only after Galera's timers have expired.
    fn view(&self, h: usize) -> Vec<String> {
        let same_partition =
            |o: &usize| self.hosts[*o].reachable == self.hosts[h].reachable && (self.hosts[h].reachable || *o == h);
        let settled = self.now >= self.hosts[h].view_changes_at;
        (0..3).filter(|o| !settled || same_partition(o)).map(|o| hosts()[o].clone()).collect()
    }

    pub fn step(&mut self) {
        self.now += STEP_MS;
        for h in 0..3 {
            let settled = self.now >= self.hosts[h].view_changes_at;
            if settled {
                self.hosts[h].primary = self.hosts[h].reachable;
            }
            if self.hosts[h].reachable && settled && self.now >= self.hosts[h].stalled_until {
                let visible = self.log.iter().take_while(|(_, at)| at + REPLICATION_LAG <= self.now).count();
                self.hosts[h].applied_entries = self.hosts[h].applied_entries.max(visible);
            }
            self.execute_write(h, settled);
            if self.hosts[h].frozen || !(self.now + h as u64 * STEP_MS).is_multiple_of(ROUND_INTERVAL_MS) {
                continue;
            }
            self.complete_catch_up_check(h);
            // A host yields only if another one can take the role.
            let can_take_over = |o: &Host| o.primary && o.reachable && !o.frozen && !o.must_yield;
            let must_yield = self.hosts[h].must_yield && self.hosts.iter().any(can_take_over);
            let member = MemberState {
                must_yield,
                now: ms(self.now),
                fitness: if self.hosts[h].primary { Fitness::Synced } else { Fitness::Unfit },
                view: GaleraView { hosts: self.view(h), unknown_members: 0 },
                row: Some(self.log[self.hosts[h].applied_entries - 1].0.clone()),
                paused: self.now < self.paused_until,
                backlog: self.hosts[h].applied_entries < self.log.len(),
                sending: self.now < self.hosts[h].sends_until,
                received_grant: self.hosts[h].received_grant.clone(),
            };
            let decision = self.hosts[h].election.step(&member);
            self.hosts[h].grant.clone_from(&decision.grant);
            if decision.check_catch_up {
                self.hosts[h].catch_up_target = Some(self.log.len());
            }
            if let Some(epoch) = decision.request_grants {
                self.request_grants(h, epoch);
            }
            if let Reason::OtherWriter(writer) = &decision.reason {
                self.query_writer(h, hosts().iter().position(|name| name == writer).unwrap());
            }
            let until = decision.expires_at.map_or(0, |until| u64::try_from(until.as_millis()).unwrap());
            self.hosts[h].passes_until = until.min(self.now + STALE_AFTER);
            if let Some(action) = decision.action {
                self.hosts[h].in_flight = Some((action, self.now));
                self.hosts[h].certified_outcome = None;
            }
        }
    }

    /// Completes the member's catch-up check, if it has caught up or lost quorum.
    fn complete_catch_up_check(&mut self, h: usize) {
        let host = &mut self.hosts[h];
        let done = host.applied_entries >= host.catch_up_target.unwrap_or(usize::MAX) && self.now >= host.stalled_until;
        if done || host.catch_up_target.is_some() && !host.primary {
            host.catch_up_target = None;
            host.election.record_catch_up(done);
        }
    }

    /// Requests grants from the other members of the view. A partitioned or frozen host does not reply.
    fn request_grants(&mut self, h: usize, epoch: u64) {
        let others = self.view(h).into_iter().filter_map(|name| hosts().iter().position(|n| *n == name));
        let grant_from = |o: usize| {
            let other = &self.hosts[o];
            let grant = other.grant.clone().filter(|_| !other.frozen && other.reachable && self.hosts[h].reachable)?;
            Some(grant).filter(|g| g.host == hosts()[h] && g.epoch == epoch)
        };
        let all: Option<Vec<_>> = others.filter(|o| *o != h).map(grant_from).collect();
        let shortest = all.and_then(|all| all.into_iter().min_by_key(|g| g.until));
        if let Some(grant) = shortest {
            self.hosts[h].received_grant = Some(Grant { until: grant.until.saturating_sub(BALANCER_DELAY), ..grant });
        }
    }

    fn query_writer(&mut self, h: usize, writer: usize) {
        let is_reachable = self.hosts[h].reachable && self.hosts[writer].reachable && !self.hosts[writer].frozen;
        if let Some(grant) = self.hosts[writer].grant.clone().filter(|it| is_reachable && it.host == hosts()[writer]) {
            self.hosts[h].received_grant = Some(Grant { until: grant.until.saturating_sub(BALANCER_DELAY), ..grant });
        }
    }

    /// Galera certifies writes in a total order. Writes wait during a view change.
    fn execute_write(&mut self, h: usize, settled: bool) {
        let Some((action, sent)) = self.hosts[h].in_flight else { return };
        let outcome = if let Some(outcome) = self.hosts[h].certified_outcome {
            outcome
        } else if !settled || self.now < self.paused_until.max(self.hosts[h].sends_until) {
            if self.now < sent + STALE_AFTER {
                return;
            }
            Outcome::Unknown
        } else if !self.hosts[h].primary || self.hosts[h].applied_entries < self.log.len() {
            // No quorum, or another write came first.
            Outcome::Refused
        } else {
            let Some((row, _)) = self.log.last().cloned() else { return };
            let me = hosts()[h].clone();
            let next = match action {
                Action::Claim { seen, beat } if row.epoch == seen && row.beat == beat => {
                    self.hosts[h].won_epochs.push(seen + 1);
                    Some(ElectionRow { host: me, epoch: seen + 1, beat: row.beat + 1 })
                }
                Action::Heartbeat { epoch } if row.epoch == epoch && row.host == me => {
                    Some(ElectionRow { beat: row.beat + 1, ..row })
                }
                Action::Resign { epoch } if row.epoch == epoch && row.host == me => {
                    Some(ElectionRow { host: String::new(), beat: row.beat + 1, ..row })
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
        let outcome = if self.now >= self.hosts[h].stalled_until {
            if outcome == Outcome::Done {
                self.hosts[h].applied_entries = self.log.len();
            }
            outcome
        } else {
            // The write is ordered, and is acknowledged when the member resumes.
            self.hosts[h].certified_outcome = Some(outcome);
            if self.now < sent + STALE_AFTER {
                return;
            }
            Outcome::Unknown
        };
        self.hosts[h].in_flight = None;
        self.hosts[h].election.record_outcome(outcome);
    }

    /// The hosts whose health check passes now. A frozen agent does not reply.
    pub fn writers(&self) -> Vec<usize> {
        (0..3).filter(|h| !self.hosts[*h].frozen && self.now < self.hosts[*h].passes_until).collect()
    }

    /// Whether the host's member acknowledges writes: it has quorum, and no view change is in progress.
    pub fn acknowledges(&self, h: usize) -> bool {
        self.hosts[h].primary
            && self.now >= self.hosts[h].view_changes_at.max(self.hosts[h].stalled_until).max(self.paused_until)
    }
}
