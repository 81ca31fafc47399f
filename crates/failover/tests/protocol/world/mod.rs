//! The simulated cluster: database hosts with the production state machine, their servers, replication streams, etcd
//! and clients.
//!
//! It has no clock or randomness of its own. Every possible next step is an [`Op`], and the caller chooses which one
//! runs and when: `simulation` uses a seeded schedule, and `exhaustive` tries every order.

pub mod agent;
pub mod check;
pub mod fault;
pub mod relay;
pub mod server;
pub mod store;
mod stream;

use std::collections::BTreeSet;
use std::time::Duration;

use failover::{Action, Event, Lease, Node, OnReplicaLoss, OperatorCommand, Settings, Task, TaskOutcome, Timing};

use crate::mutants::Mutation;
use agent::Agent;
use check::Ledger;
use server::{Disk, Process, ReplicaState, Write, execute, probe_server};
use store::{Request, Store};
use stream::Stream;

pub const fn ms(milliseconds: u64) -> Duration {
    Duration::from_millis(milliseconds)
}

/// How many commits enter the log while the first of them waits for an acknowledgement.
const MAX_WAITING_IN_LOG: usize = 2;

/// The fixed parameters of a simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Setup {
    pub hosts: usize,
    pub timing: Timing,
    pub policy: OnReplicaLoss,
    /// The rule that the agents break.
    pub mutation: Option<Mutation>,
}

pub fn host_name(host: usize) -> String {
    ["a", "b", "c"][host].to_owned()
}

pub fn host_index(name: &str) -> usize {
    usize::from(name.as_bytes()[0] - b'a')
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Step {
    /// An agent's timer.
    Tick {
        host: usize,
        incarnation: u32,
    },
    /// An agent executes its pending actions.
    Execute {
        host: usize,
        incarnation: u32,
    },
    /// An event reaches an agent.
    Deliver {
        host: usize,
        incarnation: u32,
        event: Box<Event>,
    },
    /// A request reaches etcd.
    Request {
        host: usize,
        incarnation: u32,
        sent: Duration,
        request: Request,
        answered: bool,
    },
    Probe {
        host: usize,
        incarnation: u32,
        as_of: Duration,
    },
    RunTask {
        host: usize,
        incarnation: u32,
        task: Task,
    },
    Kill {
        host: usize,
        incarnation: u32,
    },
    Admit {
        host: usize,
        incarnation: u32,
        hosts: BTreeSet<String>,
    },
    /// A primary's request for confirmation reaches the other agents.
    AskPeers {
        host: usize,
        incarnation: u32,
        sent: Duration,
    },
    /// A server has come up.
    Started {
        host: usize,
        process: u32,
    },
    /// A replica connects to its source.
    Connect {
        host: usize,
    },
    /// The next transaction of a stream arrives.
    Transmit {
        stream: u32,
    },
    /// The next acknowledgement arrives.
    Acknowledge {
        stream: u32,
    },
    /// One end of a stream detects the disconnect.
    DetectDisconnect {
        stream: u32,
        source: bool,
    },
    /// A replica applies the next transaction in its relay log.
    Apply {
        host: usize,
    },
    /// etcd expires the lease if its TTL has passed.
    Expire,
    /// A client writes to any host that accepts writes.
    ClientWrite,
    RestartAgent {
        host: usize,
        incarnation: u32,
    },
}

impl Step {
    /// The host whose agent initiates this step.
    pub fn initiator(&self) -> Option<usize> {
        match self {
            Self::Tick { host, .. }
            | Self::Execute { host, .. }
            | Self::Deliver { host, .. }
            | Self::Request { host, .. }
            | Self::Probe { host, .. }
            | Self::RunTask { host, .. }
            | Self::Kill { host, .. }
            | Self::AskPeers { host, .. }
            | Self::Admit { host, .. } => Some(*host),
            _ => None,
        }
    }
}

/// The injected outcome of a request or a task.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Delivery {
    #[default]
    Normal,
    /// It never arrives.
    Lost,
    /// It is executed, but the reply is lost.
    ReplyLost,
    /// The caller times out, and it is executed afterwards.
    Late,
}

/// A scheduled simulation step.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Op {
    pub step: Step,
    pub due: Duration,
    /// A random value for the choices made when the step runs.
    pub entropy: u32,
    pub delivery: Delivery,
    /// It is blocked until its paused agent resumes.
    pub is_blocked: bool,
}

/// One database host.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Host {
    pub powered: bool,
    pub agent: Agent,
    pub disk: Disk,
    pub process: Option<Process>,
    /// The number of server starts, which identifies the current process.
    pub start_count: u32,
    /// The deadline of the open client port.
    pub open_until: Option<Duration>,
    pub admitted: BTreeSet<String>,
    /// The lease that the agent has persisted.
    pub persisted_lease: Option<Lease>,
    /// The failsafe promise that the agent has persisted.
    pub promised_until: Duration,
    /// The last lease that was persisted, even if it has been cleared.
    pub last_lease: Option<Lease>,
    /// Its agent runs a release without heartbeats and challenges.
    pub legacy: bool,
    /// The latest instance ID of its server.
    instance: String,
    /// How often its data directory was replaced by a clone.
    pub rebuilds: u32,
    /// How often its agent killed a running server.
    pub kills: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct World {
    pub setup: Setup,
    pub now: Duration,
    pub hosts: Vec<Host>,
    pub store: Store,
    pub streams: Vec<Stream>,
    /// Blocked links, as (from, to). etcd's index follows the last host's.
    pub blocked_links: BTreeSet<(usize, usize)>,
    pub ledger: Ledger,
    /// Whether clients write. Otherwise, there is only the agent's own write, once a second.
    pub has_clients: bool,
    /// Whether leases last for their full TTL.
    pub has_accurate_clocks: bool,
    /// If `None`, no relay log survives a restart. The invariants must hold even then.
    pub durability: Option<relay::Durability>,
    pub ops: Vec<Op>,
    /// Steps that are not scheduled yet, each with its minimum delay.
    pub unscheduled: Vec<(Step, Duration)>,
    next_stream: u32,
    next_instance: u32,
}

impl World {
    /// Creates hosts with empty data directories and running agents, before the bootstrap.
    pub fn new(setup: Setup) -> Self {
        let hosts = (0..setup.hosts)
            .map(|host| Host {
                powered: true,
                agent: Agent::new(Node::new(settings(setup, host), None)),
                disk: Disk { data_id: format!("{}0", host_name(host)), ..Disk::default() },
                process: None,
                start_count: 0,
                open_until: None,
                admitted: BTreeSet::new(),
                persisted_lease: None,
                promised_until: Duration::ZERO,
                last_lease: None,
                legacy: false,
                instance: String::new(),
                rebuilds: 0,
                kills: 0,
            })
            .collect();
        let mut world = Self {
            setup,
            now: ms(1000),
            hosts,
            store: Store::new(),
            streams: vec![],
            blocked_links: BTreeSet::new(),
            ledger: Ledger::default(),
            has_clients: true,
            has_accurate_clocks: true,
            durability: None,
            ops: vec![],
            unscheduled: vec![],
            next_stream: 0,
            next_instance: 0,
        };
        for host in 0..setup.hosts {
            world.enqueue(Step::Tick { host, incarnation: 0 });
        }
        world.enqueue(Step::ClientWrite);
        world
    }

    pub fn etcd(&self) -> usize {
        self.setup.hosts
    }

    pub fn can_reach(&self, from: usize, to: usize) -> bool {
        let powered = |end: usize| end == self.etcd() || self.hosts[end].powered;
        powered(from) && powered(to) && !self.blocked_links.contains(&(from, to))
    }

    pub fn enqueue(&mut self, step: Step) {
        self.unscheduled.push((step, Duration::ZERO));
    }

    fn enqueue_after(&mut self, step: Step, delay: Duration) {
        self.unscheduled.push((step, delay));
    }

    /// Whether the host's client port is open.
    pub fn is_gate_open(&self, host: usize) -> bool {
        let h = &self.hosts[host];
        h.powered && h.open_until.is_some_and(|until| self.now < until)
    }

    pub fn takes_writes(&self, host: usize) -> bool {
        self.is_gate_open(host)
            && self.hosts[host]
                .process
                .as_ref()
                .is_some_and(|p| p.is_responsive() && p.writable && !p.is_disk_stuck && !p.busy)
    }

    /// Runs one step and its immediate consequences.
    pub fn run_step(&mut self, op: Op) {
        let Op { step: what, entropy, delivery, .. } = op;
        match what {
            Step::Tick { host, incarnation } => self.tick_agent(host, incarnation),
            Step::Execute { host, incarnation } => self.execute_actions(host, incarnation, entropy),
            Step::Deliver { host, incarnation, event } => self.deliver(host, incarnation, *event),
            Step::Request { host, incarnation, sent, request, answered } => {
                self.request(host, incarnation, sent, request, answered, delivery);
            }
            Step::Probe { host, incarnation, as_of } => self.probe(host, incarnation, as_of),
            Step::RunTask { host, incarnation, task } => self.run_task(host, incarnation, task, entropy, delivery),
            Step::Kill { host, incarnation } => self.kill(host, incarnation, entropy),
            Step::Admit { host, incarnation, hosts } => {
                if self.hosts[host].powered && self.hosts[host].agent.incarnation == incarnation {
                    let all = self.setup.mutation == Some(Mutation::AdmitsAll);
                    let admitted = if all { (0..self.setup.hosts).map(host_name).collect() } else { hosts.clone() };
                    self.hosts[host].admitted = admitted;
                    self.enqueue_event(host, incarnation, Event::ReplicasAdmitted(hosts));
                }
            }
            Step::AskPeers { host, incarnation, sent } => self.request_confirmations(host, incarnation, sent),
            Step::Started { host, process } => {
                let h = &mut self.hosts[host];
                if h.start_count == process
                    && let Some(p) = &mut h.process
                {
                    p.starting = false;
                    let incarnation = h.agent.incarnation;
                    let task = h.agent.starting.take();
                    if let Some(task) = task {
                        self.enqueue_event(host, incarnation, Event::TaskEnded { task, ended: TaskOutcome::Done });
                    }
                }
            }
            Step::Connect { host } => self.connect(host),
            Step::Transmit { stream } => self.transmit(stream),
            Step::Acknowledge { stream } => self.acknowledge(stream),
            Step::DetectDisconnect { stream, source } => self.detect_disconnect(stream, source),
            Step::Apply { host } => self.apply(host),
            Step::Expire => {
                if self.store.quorum && self.now >= self.store.expires {
                    self.store.revision += 1;
                    self.store.leader = None;
                }
            }
            Step::ClientWrite => {
                self.write_to_any_host(entropy);
                self.enqueue(Step::ClientWrite);
            }
            Step::RestartAgent { host, incarnation } => self.restart_agent(host, incarnation),
        }
        self.send_replies();
        self.enqueue_possible_steps();
    }

    fn enqueue_event(&mut self, host: usize, incarnation: u32, event: Event) {
        self.enqueue(Step::Deliver { host, incarnation, event: Box::new(event) });
    }

    fn request(
        &mut self,
        host: usize,
        incarnation: u32,
        sent: Duration,
        request: Request,
        answered: bool,
        delivery: Delivery,
    ) {
        let refused = request.is_write() && self.store.write_blocked_hosts.contains(&host);
        let arrives = self.can_reach(host, self.etcd()) && self.store.quorum && delivery != Delivery::Lost && !refused;
        let returns = self.can_reach(self.etcd(), host) && delivery != Delivery::ReplyLost && answered;
        let late = matches!(delivery, Delivery::Late) && request != Request::Read;
        if late || !arrives || !returns {
            if answered && let Some(event) = Store::unknown_outcome(sent, &request) {
                self.enqueue_after(
                    Step::Deliver { host, incarnation, event: Box::new(event) },
                    ms(if late { 0 } else { 400 }),
                );
            } else if answered {
                self.hosts[host].agent.reading = false;
            }
        }
        if late {
            self.enqueue_after(Step::Request { host, incarnation, sent, request, answered: false }, ms(100));
            return;
        }
        if !arrives {
            return;
        }
        let before = self.store.record.clone();
        let event = self.store.execute(self.now, self.setup.timing.ttl, &host_name(host), sent, &request);
        if before != self.store.record {
            self.record_changed();
        }
        if returns {
            self.enqueue_event(host, incarnation, event);
        }
    }

    fn probe(&mut self, host: usize, incarnation: u32, as_of: Duration) {
        let acknowledging = self.streams.iter().filter(|s| s.from == host && s.is_source_open && s.semi).count();
        let h = &self.hosts[host];
        let acknowledging = u32::try_from(acknowledging).unwrap_or(u32::MAX);
        let local = probe_server(&h.disk, h.process.as_ref(), acknowledging, host_name);
        let delay = if local.server == failover::Server::Unresponsive { ms(300) } else { ms(0) };
        self.enqueue_after(
            Step::Deliver { host, incarnation, event: Box::new(Event::ServerFacts { local, as_of }) },
            delay,
        );
    }

    fn run_task(&mut self, host: usize, incarnation: u32, task: Task, entropy: u32, delivery: Delivery) {
        if !self.hosts[host].powered || self.hosts[host].agent.incarnation != incarnation {
            return;
        }
        let mut instance = format!("{}/{}", host_name(host), self.next_instance);
        match (self.setup.mutation, &task) {
            (Some(Mutation::KeepsInstanceAfterRestart), Task::Start(_))
            | (Some(Mutation::KeepsInstanceAfterPurge), Task::Follow(_)) => {
                instance.clone_from(&self.hosts[host].instance);
            }
            (_, Task::Start(_) | Task::Follow(_)) => self.hosts[host].instance.clone_from(&instance),
            _ => {}
        }
        let reachable = |from: usize| self.can_reach(from, host) && self.can_reach(host, from);
        let done = match &task {
            Task::Start(role) => {
                let h = &mut self.hosts[host];
                if h.process.is_none() && delivery != Delivery::Lost {
                    self.next_instance += 1;
                    let role = h.disk.replay(*role);
                    if !h.disk.recover(role) {
                        return self.enqueue_event(
                            host,
                            incarnation,
                            Event::TaskEnded { task, ended: TaskOutcome::RecoveryFailed },
                        );
                    }
                    h.start_count += 1;
                    let mut process = Process::starting(instance);
                    process.replica = h.disk.source.map(|from| ReplicaState {
                        from,
                        io: false,
                        sql: false,
                        diverged: false,
                        relay: vec![],
                        stream: None,
                    });
                    h.process = Some(process);
                    h.agent.starting = Some(task);
                    let process = h.start_count;
                    self.enqueue(Step::Started { host, process });
                    return;
                }
                false
            }
            Task::Rebuild(from) => {
                let from = host_index(from);
                let source =
                    self.hosts[from].process.as_ref().is_some_and(|p| p.is_responsive() && p.replica.is_none());
                if source && reachable(from) && delivery != Delivery::Lost {
                    self.end_process(host, entropy);
                    let copied = self.hosts[from].disk.log[..self.hosts[from].disk.committed_len].to_vec();
                    let reset_at = self.hosts[from].disk.reset_at;
                    self.next_instance += 1;
                    let h = &mut self.hosts[host];
                    h.rebuilds += 1;
                    let engine = copied.len();
                    h.disk =
                        Disk { data_id: instance, log: copied, reset_at, committed_len: engine, ..Disk::default() };
                    true
                } else {
                    false
                }
            }
            _ => {
                let now = self.now;
                let h = &mut self.hosts[host];
                match &mut h.process {
                    // The caller blocks until the server responds or exits.
                    Some(p) if !p.is_responsive() => {
                        h.agent.unanswered.push(task);
                        return;
                    }
                    Some(_) if delivery == Delivery::Lost => false,
                    Some(process) => {
                        if matches!(task, Task::Follow(_)) {
                            self.next_instance += 1;
                        }
                        let outcome = execute(&task, now, &mut h.disk, process, || instance, host_index);
                        self.queue_replies(host, &outcome.answered);
                        if matches!(task, Task::RestartLog { .. }) {
                            self.disconnect_replicas(host);
                        }
                        if outcome.done {
                            self.mark_relay(host, &task);
                        }
                        outcome.done
                    }
                    None => false,
                }
            }
        };
        let ended = if done { TaskOutcome::Done } else { TaskOutcome::Failed };
        self.enqueue_event(host, incarnation, Event::TaskEnded { task, ended });
    }

    /// Resumes a frozen server, and runs the tasks that waited for it.
    pub fn thaw(&mut self, host: usize) {
        if let Some(p) = &mut self.hosts[host].process {
            p.frozen = false;
            p.is_disk_stuck = false;
            p.busy = false;
        }
        for task in std::mem::take(&mut self.hosts[host].agent.unanswered) {
            let incarnation = self.hosts[host].agent.incarnation;
            self.run_task(host, incarnation, task, 0, Delivery::Normal);
        }
    }

    fn kill(&mut self, host: usize, incarnation: u32, entropy: u32) {
        if !self.hosts[host].powered || self.hosts[host].agent.incarnation != incarnation {
            return;
        }
        self.hosts[host].kills += u32::from(self.hosts[host].process.is_some());
        self.end_process(host, entropy);
        for task in self.hosts[host].agent.take_interrupted_tasks() {
            self.enqueue_event(host, incarnation, Event::TaskEnded { task, ended: TaskOutcome::Failed });
        }
        self.enqueue_event(host, incarnation, Event::Killed);
    }

    pub fn end_process(&mut self, host: usize, entropy: u32) {
        let h = &mut self.hosts[host];
        if let Some(process) = h.process.take() {
            h.disk.crash(&process, entropy.is_multiple_of(2));
            h.disk.keep_relay(&process);
        }
        for stream in &mut self.streams {
            stream.is_source_open &= stream.from != host;
            stream.is_replica_open &= stream.to != host;
        }
    }

    fn disconnect_replicas(&mut self, host: usize) {
        self.streams.iter_mut().for_each(|stream| stream.is_source_open &= stream.from != host);
    }

    /// Queues the replies to commits. Clients receive them once the client port is open.
    fn queue_replies(&mut self, host: usize, writes: &[Write]) {
        if let Some(process) = &mut self.hosts[host].process {
            process.unsent.extend(writes);
        }
    }

    fn send_replies(&mut self) {
        for host in 0..self.hosts.len() {
            if self.is_gate_open(host)
                && let Some(process) = &mut self.hosts[host].process
                && process.is_responsive()
            {
                let answered = std::mem::take(&mut process.unsent);
                self.ledger.record_acks(answered);
            }
        }
    }

    fn write_to_any_host(&mut self, entropy: u32) {
        let writers: Vec<usize> = (0..self.hosts.len()).filter(|h| self.takes_writes(*h)).collect();
        if let Some(host) = writers.get(entropy as usize % writers.len().max(1)) {
            self.write(*host);
        }
    }

    pub fn write(&mut self, host: usize) {
        let h = &mut self.hosts[host];
        let Some(process) = h.process.as_mut().filter(|p| p.waiting.len() < MAX_WAITING_IN_LOG) else { return };
        let id = self.ledger.next_write_id();
        let place = h.disk.log.len();
        let write = match h.disk.log.last() {
            Some(last) if process.log_failed => Write { id, log_index: place, logged: false, ..*last },
            _ => Write { server: host, sequence: h.disk.next_sequence(), id, log_index: place, logged: true },
        };
        h.disk.log.push(write);
        if process.semi_primary && write.logged && !process.foreign_replica {
            process.waiting.push(write);
        } else {
            h.disk.committed_len = h.disk.log.len();
            self.queue_replies(host, &[write]);
        }
    }

    pub fn send_command(&mut self, host: usize, command: OperatorCommand) {
        let incarnation = self.hosts[host].agent.incarnation;
        self.enqueue_event(host, incarnation, Event::Command(command));
    }

    pub fn enter_maintenance(&mut self, host: usize) {
        for other in 0..self.hosts.len() {
            let incarnation = self.hosts[other].agent.incarnation;
            self.enqueue_event(other, incarnation, Event::InMaintenance([host_name(host)].into()));
        }
    }

    fn record_changed(&mut self) {
        let Some((record, _)) = &self.store.record else { return };
        self.ledger.note_record(record);
    }
}

pub fn settings(setup: Setup, host: usize) -> Settings {
    Settings {
        me: host_name(host),
        hosts: (0..setup.hosts).map(host_name).collect(),
        timing: setup.timing,
        on_replica_loss: setup.policy,
    }
}

/// Executes or starts an agent's actions.
impl World {
    pub(crate) fn perform(&mut self, host: usize, incarnation: u32, action: Action) {
        let sent = self.now;
        let request = match action {
            Action::OpenGate { until } | Action::OpenGateReadOnly { until } => {
                self.hosts[host].open_until = Some(until);
                return;
            }
            Action::CloseGate => {
                self.hosts[host].open_until = None;
                return;
            }
            Action::ReleaseVip => return,
            Action::PersistLease(lease) => {
                let h = &mut self.hosts[host];
                (h.persisted_lease, h.last_lease) = (lease, lease.or(h.last_lease));
                return;
            }
            Action::AdmitReplicas(hosts) => return self.enqueue(Step::Admit { host, incarnation, hosts }),
            Action::Kill => return self.enqueue(Step::Kill { host, incarnation }),
            Action::RunTask(task) => {
                self.hosts[host].agent.task = Some(task.clone());
                return self.enqueue(Step::RunTask { host, incarnation, task });
            }
            Action::RequestConfirmations => return self.enqueue(Step::AskPeers { host, incarnation, sent }),
            Action::Claim { record } => Request::Claim { record },
            Action::Renew => match self.hosts[host].persisted_lease {
                Some(lease) => Request::Renew { epoch: lease.epoch },
                None => return self.enqueue_event(host, incarnation, Event::RenewalFailed { gone: true }),
            },
            Action::Release { epoch } => Request::Release { epoch },
            Action::Depose { epoch, unchanged } => Request::Depose { epoch, unchanged },
            Action::UpdateRecord(update) => {
                self.note_force(host, &update);
                Request::Amend(Box::new(update))
            }
            Action::PublishReport { report, seen, record } => Request::Tell { report: Box::new(report), seen, record },
        };
        self.enqueue(Step::Request { host, incarnation, sent, request, answered: true });
    }

    fn note_force(&mut self, _host: usize, update: &failover::RecordUpdate) {
        if update.epoch.is_none() {
            self.ledger.forcing = true;
        }
    }
}
