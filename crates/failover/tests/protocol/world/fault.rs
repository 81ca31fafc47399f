//! Fault injection and repair.

use failover::OperatorCommand;

use super::{Delivery, Op, Step, World, ms};

/// A new etcd leader adds this to every lease.
pub const ELECTION_TIMEOUT: std::time::Duration = ms(1000);
/// The agent must remove the replica from the record this soon after commits begin to bypass it.
pub const DETECTION_WINDOW: std::time::Duration = ms(1500);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Fault {
    KillServer(usize),
    /// The server freezes until [`Fault::Thaw`].
    Freeze(usize),
    Thaw(usize),
    /// The server cannot write, but answers probes.
    BlockWrites(usize),
    /// A client's transaction blocks its applier.
    Lock(usize),
    /// The last entry in its log is a schema change.
    Alter(usize),
    PowerOff(usize),
    PowerOn(usize),
    /// The agent crashes. If `server` is set, its unit also stops the server.
    CrashAgent {
        host: usize,
        server: bool,
    },
    Pause(usize),
    Resume(usize),
    Cut(usize, usize),
    Join(usize, usize),
    EtcdDown,
    /// etcd returns with an election, which resets the lease's TTL.
    EtcdUp,
    /// This host's writes to etcd fail, while its reads and keep-alives succeed. An alarm does this to all hosts.
    RefuseWrites(usize),
    AcceptWrites(usize),
    /// etcd has permanently lost its quorum, and is recovered without the database's keys.
    EtcdLosesData,
    /// etcd expires the lease early, as if its clock ran fast. No write may be lost.
    LoseLease,
    /// The applier stops.
    BreakApplier(usize),
    /// Its commits wait for a client's lock, until [`Fault::Thaw`].
    Busy(usize),
    /// MariaDB turns the binary log off, and keeps committing.
    FailLog(usize),
    /// `RESET MASTER`.
    ResetLog(usize),
    OutOfSpace(usize, bool),
    DisableSemiSync(usize),
    /// Semi-synchronous mode is turned off and on again, which completes the waiting commits.
    ToggleSemiSync(usize),
    /// An operator sets a timeout for acknowledgements. If it is still set when it elapses, commits stop waiting.
    SetTimeout(usize),
    TimeoutElapses(usize),
    /// A server outside the cluster acknowledges commits.
    ForeignReplica(usize, bool),
    ReadOnly(usize, bool),
    /// The agent stays down until [`Fault::CrashAgent`] restarts it.
    StopAgent(usize),
    /// etcd returns without having restarted the lease, so that it may have expired.
    EtcdUpWithoutElection,
    Order(usize, OperatorCommand),
    /// The host enters maintenance, and every agent is notified.
    Rest(usize),
}

fn stop_waiting(process: &mut super::Process) {
    process.fallbacks += u64::from(std::mem::take(&mut process.semi_primary));
    process.unsent.append(&mut process.waiting);
}

impl World {
    pub fn inject(&mut self, fault: &Fault, entropy: u32) {
        match fault.clone() {
            Fault::KillServer(host) => {
                self.end_process(host, entropy);
                let incarnation = self.hosts[host].agent.incarnation;
                for task in self.hosts[host].agent.take_interrupted_tasks() {
                    let event = failover::Event::TaskEnded { task, ended: failover::TaskOutcome::Failed };
                    self.enqueue(Step::Deliver { host, incarnation, event: Box::new(event) });
                }
            }
            Fault::Freeze(host) => self.with_server(host, |p| p.frozen = true),
            Fault::Thaw(host) => self.thaw(host),
            Fault::BlockWrites(host) => self.with_server(host, |p| p.is_disk_stuck = true),
            Fault::Lock(host) => self.with_server(host, |p| p.locked = true),
            Fault::Alter(host) => self.hosts[host].disk.has_schema_change = true,
            Fault::PowerOff(host) => {
                self.end_process(host, entropy);
                self.drop_page_cache(host, entropy);
                self.hosts[host].powered = false;
                self.kill_agent(host);
                let h = &mut self.hosts[host];
                h.open_until = None;
                h.persisted_lease = None;
                h.promised_until = std::time::Duration::ZERO;
                h.admitted.clear();
            }
            Fault::PowerOn(host) => {
                if !self.hosts[host].powered {
                    self.hosts[host].powered = true;
                    let incarnation = self.hosts[host].agent.incarnation;
                    self.enqueue(Step::RestartAgent { host, incarnation });
                }
            }
            Fault::CrashAgent { host, server } => {
                if self.hosts[host].powered {
                    self.kill_agent(host);
                    if server {
                        self.end_process(host, entropy);
                    }
                }
            }
            Fault::Pause(host) => {
                if self.hosts[host].agent.alive && !self.hosts[host].agent.paused {
                    self.hosts[host].agent.paused = true;
                    // Operations that have left the agent continue, and the others wait.
                    let mut entropy = entropy;
                    for op in self.ops.iter_mut().filter(|op| op.step.initiator() == Some(host)) {
                        let is_in_flight =
                            !matches!(op.step, Step::Tick { .. } | Step::Execute { .. } | Step::Deliver { .. });
                        entropy = entropy.rotate_left(1);
                        op.is_blocked = !(is_in_flight && entropy.is_multiple_of(2));
                    }
                }
            }
            Fault::Resume(host) => {
                self.hosts[host].agent.paused = false;
                let now = self.now;
                for op in self.ops.iter_mut().filter(|op| op.is_blocked && op.step.initiator() == Some(host)) {
                    op.is_blocked = false;
                    op.due = op.due.max(now);
                }
            }
            Fault::Cut(from, to) => {
                self.blocked_links.insert((from, to));
            }
            Fault::Join(from, to) => {
                self.blocked_links.remove(&(from, to));
            }
            Fault::EtcdDown => self.store.quorum = false,
            Fault::EtcdUp => {
                self.store.quorum = true;
                self.store.expires = self.now + self.setup.timing.ttl + ELECTION_TIMEOUT;
            }
            Fault::RefuseWrites(host) => {
                self.store.write_blocked_hosts.insert(host);
            }
            Fault::AcceptWrites(host) => {
                self.store.write_blocked_hosts.remove(&host);
            }
            Fault::EtcdLosesData => {
                self.store.lose_data();
                self.ledger.is_record_lost = true;
            }
            Fault::LoseLease => {
                self.has_accurate_clocks = false;
                if self.store.quorum && self.store.leader.take().is_some() {
                    self.store.revision += 1;
                }
            }
            Fault::BreakApplier(host) => self.with_server(host, |p| {
                if let Some(copy) = &mut p.replica {
                    copy.sql = false;
                }
            }),
            Fault::Busy(host) => self.with_server(host, |p| p.busy = true),
            Fault::FailLog(host) => self.bypass_replica(host, |p| p.log_failed = true),
            Fault::ResetLog(host) => {
                self.hosts[host].disk.reset_log(0);
                self.disconnect_replicas(host);
            }
            Fault::OutOfSpace(host, full) => self.hosts[host].disk.out_of_space = full,
            Fault::ToggleSemiSync(host) => self.bypass_replica(host, |process| {
                stop_waiting(process);
                process.semi_primary = true;
            }),
            Fault::DisableSemiSync(host) => self.bypass_replica(host, stop_waiting),
            Fault::SetTimeout(host) => self.with_server(host, |p| p.short_timeout = true),
            Fault::TimeoutElapses(host) => self.with_server(host, |p| {
                if p.short_timeout {
                    stop_waiting(p);
                }
            }),
            Fault::ForeignReplica(host, connected) => self.bypass_replica(host, |p| p.foreign_replica = connected),
            Fault::ReadOnly(host, on) => self.with_server(host, |p| p.writable = !on),
            Fault::StopAgent(host) => {
                self.kill_agent(host);
                self.unscheduled
                    .retain(|(step, _)| !matches!(step, Step::RestartAgent { host: other, .. } if *other == host));
            }
            Fault::EtcdUpWithoutElection => self.store.quorum = true,
            Fault::Order(host, command) => self.send_command(host, command),
            Fault::Rest(host) => self.enter_maintenance(host),
        }
        self.enqueue_possible_steps();
    }

    fn bypass_replica(&mut self, host: usize, change: impl FnOnce(&mut super::Process)) {
        self.ledger.undetected_until = self.now + DETECTION_WINDOW;
        self.with_server(host, change);
    }

    fn with_server(&mut self, host: usize, change: impl FnOnce(&mut super::Process)) {
        if let Some(process) = &mut self.hosts[host].process {
            change(process);
        }
    }

    /// Repairs all persistent faults.
    pub fn repair(&mut self) {
        for host in 0..self.hosts.len() {
            self.inject(&Fault::Thaw(host), 0);
            self.inject(&Fault::Resume(host), 0);
            self.inject(&Fault::PowerOn(host), 0);
        }
        self.blocked_links.clear();
        self.store.write_blocked_hosts.clear();
        if !self.store.quorum {
            self.inject(&Fault::EtcdUp, 0);
        }
        self.enqueue_possible_steps();
    }

    /// Schedules a step for the time `due`.
    pub fn schedule(&mut self, step: Step, due: std::time::Duration, entropy: u32, delivery: Delivery) {
        let held = step.initiator().is_some_and(|h| {
            self.hosts[h].agent.paused
                && matches!(step, Step::Tick { .. } | Step::Execute { .. } | Step::Deliver { .. })
        });
        self.ops.push(Op { step, due, entropy, delivery, is_blocked: held });
    }
}
