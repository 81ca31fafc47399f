//! The failover protocol's thread. It receives events, dispatches actions and notifies systemd's watchdog.

use std::collections::BTreeSet;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, SyncSender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use failover::{Action, EtcdFacts, Event, Node, NodeState, OperatorCommand, Role, Server, StopBlocker, Task};
use host_database::replication::{Gate, Inspector, ReplicationHost};
use host_system::clock;
use sd_notify::NotifyState;
use wire::Note;
use wire::database::replication::{AWAITS_REPLACEMENT, AgentReply, AgentRequest, IS_PRIMARY, MAY_TAKE_OVER};

use super::canary::{self, Canary};
use super::etcd_leadership::{self, SettledSince};
use super::executors::{
    ReportUpdate, StoreRequest, start_manual_start_executor, start_renewal_executor, start_report_executor,
    start_store_executor, start_task_executor,
};
use super::interventions::{self, InterventionRecorder};
use super::lease::{self, HeldLease};
use super::polling::{self, PollTimer};
use super::scheduled_events::{self, WriterEpoch};
use super::status::{self, Observations};
use super::store::Store;
use super::verifier::Verifier;
use super::{Inbox, Input, Replication, client_port, failsafe, socket, start_copy_server};
use crate::board::Board;
use crate::{Error, reach, worker};

/// The longest time between two steps of the protocol.
const TICK_INTERVAL: Duration = Duration::from_millis(100);
/// systemd's watchdog expires after three seconds.
const WATCHDOG_INTERVAL: Duration = Duration::from_millis(500);
/// How often the verdict is published while nothing changes.
const PUBLISH_INTERVAL: Duration = Duration::from_millis(200);

/// The minimum time between two automatic switchover attempts.
const SWITCHOVER_RETRY_INTERVAL: Duration = Duration::from_secs(10);

pub struct Dependencies<'p> {
    pub config: &'p Replication,
    pub site: ReplicationHost,
    pub gate: Gate,
    pub inbox: Inbox,
    pub board: &'p Arc<Board>,
}

/// Runs this host's protocol state machine, and dispatches its actions to the executors.
pub struct Driver {
    node: Node,
    me: String,
    unit: String,
    held_lease: Option<HeldLease>,
    observations: Observations,
    board: Arc<Board>,
    inbox: Inbox,
    canary: Arc<Mutex<Canary>>,
    client_port: Sender<client_port::Command>,
    store: Sender<StoreRequest>,
    renewals: Sender<HeldLease>,
    reports: Sender<ReportUpdate>,
    tasks: Sender<Task>,
    confirmation_requests: Sender<()>,
    manual_start: SyncSender<Role>,
    gate: Gate,
    interventions: InterventionRecorder,
    impaired_hosts: BTreeSet<String>,
    etcd_timer: PollTimer,
    probe_timer: PollTimer,
    last_watchdog_ping: Duration,
    last_published: Duration,
    last_switchover: Duration,
    in_maintenance: BTreeSet<String>,
    node_state: NodeState,
    settled_since: SettledSince,
    writer_epoch: WriterEpoch,
    verifier: Arc<Verifier>,
}

impl Driver {
    /// Starts all executors and polling threads.
    pub fn start(dependencies: Dependencies<'_>, node: Node, held: Option<HeldLease>) -> Result<Self, Error> {
        let Dependencies { config, site, gate, inbox, board } = dependencies;
        let canary = Arc::new(Mutex::new(Canary::default()));
        let (etcd_timer, etcd_wakeups) = PollTimer::new(node.etcd_read_interval());
        let (probe_timer, probe_wakeups) = PollTimer::new(node.probe_interval());
        let (client_port, commands) = channel();
        let port_controller = client_port::ClientPort {
            gate,
            vips: super::vips(config),
            service_addresses: config.service_addresses.clone(),
            site: site.clone(),
            inbox: inbox.clone(),
        };
        worker::start("door", move || port_controller.run(&commands))?;
        // The etcd clients share their endpoint order, so a claim does not wait for a member that a read has already
        // found unreachable.
        let endpoint_order = board.network.etcd_endpoints();
        let store = start_store_executor(config, &endpoint_order, &inbox, &etcd_timer)?;
        let renewals = start_renewal_executor(config, &endpoint_order, &inbox)?;
        let reports = start_report_executor(config, &endpoint_order, &inbox)?;
        let peers = failsafe::start(site.clone(), inbox.clone())?;
        let tasks = super::tasks(config, site.clone(), gate);
        let inspector = Inspector::new(site.clone(), tasks.settings);
        let tasks = start_task_executor(tasks, &inbox, &probe_timer)?;
        polling::start_etcd_poller(
            Store::new(config.etcd.clone(), &endpoint_order),
            inbox.clone(),
            etcd_timer.clone(),
            etcd_wakeups,
        )?;
        polling::start_server_prober(
            site.clone(),
            inspector,
            Arc::clone(&canary),
            inbox.clone(),
            probe_timer.clone(),
            probe_wakeups,
        )?;
        polling::start_process_watcher(&site, probe_timer.clone())?;
        super::forwarder_watch::start()?;
        if config.vip.is_none() {
            polling::start_orphan_closer()?;
        }
        canary::start(site.clone(), Arc::clone(&canary), Arc::clone(board))?;
        let settled = SettledSince::default();
        etcd_leadership::start(config.etcd.clone(), &site, Arc::clone(&settled), Arc::clone(board))?;
        let writer_epoch = WriterEpoch::default();
        scheduled_events::start(Arc::clone(&writer_epoch), host_database::replication::stop_scheduler)?;
        let data = site.data_dir.clone();
        let verifier = Verifier::start(move || host_database::replication::verify(&data))?;
        socket::start(inbox.clone())?;
        let (me, unit) = (site.me.clone(), site.unit.clone());
        start_copy_server(config, site)?;
        let node_state = node.state();
        Ok(Self {
            node,
            me,
            unit,
            held_lease: held,
            observations: Observations::default(),
            board: Arc::clone(board),
            inbox,
            canary,
            client_port,
            store,
            renewals,
            reports,
            tasks,
            confirmation_requests: peers,
            manual_start: start_manual_start_executor()?,
            gate,
            interventions: InterventionRecorder::default(),
            impaired_hosts: BTreeSet::new(),
            etcd_timer,
            probe_timer,
            last_watchdog_ping: Duration::ZERO,
            last_published: Duration::ZERO,
            last_switchover: Duration::ZERO,
            in_maintenance: BTreeSet::new(),
            node_state,
            settled_since: settled,
            writer_epoch,
            verifier,
        })
    }

    /// Runs the protocol until the process exits.
    pub fn run(&mut self, inputs: &Receiver<Input>) {
        host_system::systemd::disable_core_dumps();
        let _ = sd_notify::notify(&[NotifyState::Ready]);
        loop {
            match inputs.recv_timeout(TICK_INTERVAL) {
                Ok(input) => self.handle_input(input),
                Err(RecvTimeoutError::Timeout) => self.step(Event::Tick),
                Err(RecvTimeoutError::Disconnected) => return,
            }
            self.after_step();
        }
    }

    fn handle_input(&mut self, input: Input) {
        match input {
            Input::Event(event) => {
                if let Event::EtcdFacts { as_of, .. } = &event {
                    self.observations.last_etcd_read = Some(*as_of);
                }
                self.step(event);
            }
            Input::Claimed { event, lease } => {
                if let Event::Claimed { stored: failover::WriteOutcome::Done(epoch), sent } = &event {
                    // The lease's fields are placeholders until the protocol sends them with `Action::PersistLease`.
                    self.held_lease = Some(HeldLease {
                        lease: failover::Lease { epoch: *epoch, until: *sent, opened: false, pinned: false },
                        id: lease,
                    });
                }
                self.step(event);
            }
            Input::LeaseReplaced { epoch, lease } => {
                if let Some(held) = self.held_lease.as_mut().filter(|held| held.lease.epoch == epoch) {
                    held.id = lease;
                }
            }
            Input::TaskEnded { event, error } => {
                if let Event::TaskEnded { task, ended } = &event {
                    self.interventions.task_ended(task, *ended);
                    self.observations.record_task(task, *ended, error);
                }
                self.step(event);
            }
            Input::ServerFacts { event, lag, applier_error: halted, blocked, client_committed } => {
                if client_committed {
                    self.board.writes.heartbeat_committed();
                }
                if let Some(why) = &blocked {
                    self.board.writes.report_blocked(why.clone());
                }
                self.observations.blocked = blocked;
                let as_of = if let Event::ServerFacts { as_of, .. } = &event { Some(*as_of) } else { None };
                self.step(event);
                if let Some(Server::Up(status)) = self.node.local().map(|local| &local.server) {
                    self.observations.record_applied(&status.written, halted);
                }
                if let (Some(as_of), Some(replication_state)) = (as_of, status::replication_state(&self.node, lag)) {
                    self.observations.record_positions(as_of, status::positions(&self.node));
                    self.observations.record_probe(as_of, replication_state, lag);
                }
            }
            Input::Confirm(reply_tx) => drop(reply_tx.try_send(failsafe::give_promise(&mut self.node))),
            Input::Request { request, reply } => {
                let response = self.handle_request(request);
                // The client may have timed out.
                let _ = reply.try_send(response);
            }
        }
    }

    fn step(&mut self, event: Event) {
        for action in self.node.step(clock::now(), event) {
            self.execute(action);
        }
        self.interventions.observe(&self.node);
    }

    fn execute(&mut self, action: Action) {
        tracing::debug!(?action, "executing an action");
        // Send errors are ignored, because an executor that panics aborts the process.
        match action {
            Action::OpenGate { until } => drop(self.client_port.send(client_port::Command::Open(until))),
            Action::OpenGateReadOnly { until } => {
                drop(self.client_port.send(client_port::Command::OpenReadOnly(until)))
            }
            Action::CloseGate => {
                self.set_canary(false);
                self.set_writer_epoch(None);
                drop(self.client_port.send(client_port::Command::Close));
            }
            Action::ReleaseVip => drop(self.client_port.send(client_port::Command::ReleaseVip)),
            Action::AdmitReplicas(hosts) => drop(self.client_port.send(client_port::Command::AdmitReplicas(hosts))),
            Action::Kill => self.kill(),
            Action::RunTask(task) => {
                tracing::info!(?task, "running a task on the database server");
                self.interventions.task_started(&self.node, &task);
                drop(self.tasks.send(task));
            }
            Action::Claim { record } => drop(self.store.send(StoreRequest::Claim { record })),
            Action::RequestConfirmations => drop(self.confirmation_requests.send(())),
            Action::Renew => match self.held_lease {
                Some(held) => drop(self.renewals.send(held)),
                None => self.inbox.send_event(Event::RenewalFailed { gone: true }),
            },
            Action::Release { epoch } => {
                let lease = self.held_lease.filter(|h| h.lease.epoch == epoch).map(|h| h.id);
                drop(self.store.send(StoreRequest::Release { epoch, lease }));
            }
            Action::Depose { epoch, unchanged } => drop(self.store.send(StoreRequest::Depose { epoch, unchanged })),
            Action::UpdateRecord(amendment) => {
                tracing::info!(record = ?amendment.record, "updating the replication state in etcd");
                drop(self.store.send(StoreRequest::UpdateRecord(amendment)));
            }
            Action::PublishReport { report, seen, record } => {
                drop(self.reports.send(ReportUpdate { report, report_revision: seen, record_revision: record }))
            }
            Action::PersistLease(Some(lease)) => {
                self.held_lease = self.held_lease.map(|held| HeldLease { lease, ..held });
                lease::save(self.held_lease);
            }
            // The lease ID stays in memory for a release that may follow.
            Action::PersistLease(None) => lease::save(None),
        }
    }

    /// Kills the server on a separate thread, so that a hung task cannot delay it.
    fn kill(&self) {
        let why = if let NodeState::Fencing { why } = self.node.state() { why } else { "server-silent" };
        let gate = self.gate;
        let (unit, inbox, timer) = (self.unit.clone(), self.inbox.clone(), self.probe_timer.clone());
        let spawned = worker::start("kill", move || {
            if host_system::processes::has_processes(&unit) {
                tracing::warn!(why, "killing the database server");
                let is_relay_log = why == "server-silent" && host_database::replication::has_relay_flush_failed();
                interventions::record_server_killed(if is_relay_log { "relay-flush" } else { why });
                if let Err(error) = gate.disconnect_clients() {
                    tracing::warn!(%error, "cannot disconnect the clients before the server is killed");
                }
            }
            if host_database::replication::has_had_primary() && why != "log-failed" {
                host_system::processes::kill(&unit);
            } else {
                // Stop the server cleanly: it has the only copy of its data, and some tables may not survive a crash.
                host_system::processes::stop(&unit);
            }
            inbox.send_event(Event::Killed);
            timer.wake();
        });
        if let Err(error) = spawned {
            tracing::error!(%error, "cannot start a thread to kill the database server");
            host_system::processes::kill(&self.unit);
            self.inbox.send_event(Event::Killed);
        }
    }

    fn handle_request(&mut self, request: AgentRequest) -> AgentReply {
        let holds_lease = !matches!(self.node.state(), NodeState::Starting | NodeState::Following { .. });
        let command = match request {
            AgentRequest::Status {} => {
                let status = status::status(&self.node, &self.me, &self.observations, clock::now());
                return AgentReply::Status(Box::new(self.verifier.add_to(status)));
            }
            AgentRequest::Verify {} => {
                self.verifier.request();
                return AgentReply::Accepted;
            }
            AgentRequest::Pause {} | AgentRequest::Resume {} if !self.observations.is_etcd_reachable(clock::now()) => {
                return AgentReply::Refused(Note::new("replication-no-etcd"));
            }
            AgentRequest::Pause {} if matches!(self.node.state(), NodeState::Primary { .. }) => {
                OperatorCommand::Pause(true)
            }
            AgentRequest::Resume {} if self.is_last_primary() => OperatorCommand::Pause(false),
            AgentRequest::Switchover { to } if matches!(self.node.state(), NodeState::Primary { .. }) => {
                OperatorCommand::Switchover { to }
            }
            AgentRequest::Switchover { .. } | AgentRequest::Pause {} | AgentRequest::Resume {} => {
                return AgentReply::Refused(Note::new("database-not-primary").with("host", &self.me));
            }
            AgentRequest::Force {} | AgentRequest::Rebuild {} if holds_lease => {
                return AgentReply::Refused(Note::new(IS_PRIMARY).with("host", &self.me));
            }
            AgentRequest::Rest {} => return self.prepare_to_stop(),
            AgentRequest::Force {} => OperatorCommand::Force,
            AgentRequest::Rebuild {} => OperatorCommand::Rebuild,
        };
        tracing::warn!(order = ?command, "received an operator command");
        self.step(Event::Command(command));
        AgentReply::Accepted
    }

    fn prepare_to_stop(&mut self) -> AgentReply {
        self.step(Event::Command(OperatorCommand::PrepareStop));
        let why = match self.node.stop_blocker(clock::now()) {
            None => return AgentReply::Accepted,
            Some(StopBlocker::HoldsLease) => IS_PRIMARY,
            Some(StopBlocker::AwaitsReplacement) => AWAITS_REPLACEMENT,
            Some(StopBlocker::MayTakeOver) => MAY_TAKE_OVER,
        };
        AgentReply::Refused(Note::new(why).with("host", &self.me))
    }

    fn is_last_primary(&self) -> bool {
        self.node.view().and_then(EtcdFacts::current_record).is_some_and(|record| record.primary.host == self.me)
    }

    /// The reason for an automatic switchover, if any. The new primary must have every acknowledged write.
    fn reason_to_hand_over(&self, now: Duration) -> Option<&'static str> {
        // Without free inodes, the server commits until the next log rotation. Without free blocks, it cannot complete
        // a switchover.
        let lacks_inodes = |server: &Server| matches!(server, Server::Up(status) if status.out_of_space && status.canary == Some(true));
        if self.board.yield_note(reach::WRITER_ELECTION).is_some() {
            Some("other hosts cannot reach this primary")
        } else {
            let full = self.node.local().is_some_and(|local| lacks_inodes(&local.server));
            (full && self.node.has_successor(now)).then_some("the data directory has no free inodes")
        }
    }

    fn set_canary(&self, active: bool) {
        canary::lock(&self.canary).set_active(active, clock::now());
    }

    fn set_writer_epoch(&self, epoch: Option<u64>) {
        *self.writer_epoch.lock().unwrap_or_else(PoisonError::into_inner) = epoch;
    }

    fn set_settled_since(&self, since: Option<Duration>) {
        let mut settled = self.settled_since.lock().unwrap_or_else(PoisonError::into_inner);
        *settled = since.map(|now| settled.unwrap_or(now));
    }

    /// If this host's service link is down, a replica whose link works. The synchronous replica takes over fastest.
    fn connected_successor(&self) -> Option<String> {
        let connected = self.board.links.successors();
        let record = self.node.view().and_then(EtcdFacts::current_record);
        let is_synchronous =
            |host: &&String| record.is_some_and(|it| it.sync.iter().any(|member| member.host == **host));
        connected.iter().find(is_synchronous).or(connected.first()).cloned()
    }

    /// Publishes the state, passes the board's changes to the protocol, sets the polling intervals and notifies the
    /// watchdog.
    fn after_step(&mut self) {
        let now = clock::now();
        let node_state = self.node.state();
        let is_same_variant = std::mem::discriminant(&node_state) == std::mem::discriminant(&self.node_state);
        if !is_same_variant {
            tracing::info!(?node_state, "replication state changed");
        }
        let primary = matches!(node_state, NodeState::Primary { .. });
        let changed = node_state != self.node_state;
        let settled = matches!(node_state, NodeState::Primary { asynchronous: false, .. });
        self.node_state = node_state;
        if changed || now.saturating_sub(self.last_published) >= PUBLISH_INTERVAL {
            self.last_published = now;
            self.board.publish("database", status::probe_round(&self.node, &self.me, &self.observations, now));
            if self.observations.blocked.is_none() && status::awaits_replica(&self.node, now) {
                self.board.writes.report_blocked(Note::new(wire::code::REPLICATION_AWAITING_REPLICA));
            }
            self.board.set_lag(status::lag_sample(&self.node, &self.observations));
            self.set_canary(primary);
            self.set_writer_epoch(
                self.node.view().and_then(EtcdFacts::current_record).filter(|_| primary).map(|record| record.epoch),
            );
            self.set_settled_since(settled.then_some(now));
            let stopped = self.node.local().is_some_and(|local| local.server == Server::Stopped);
            if stopped && self.node.is_paused() && matches!(self.node_state, NodeState::Following { .. }) {
                let _ = self.manual_start.try_send(if self.is_last_primary() { Role::Primary } else { Role::Replica });
            }
        }
        let in_maintenance: BTreeSet<String> = self.board.maintenance().hosts.into_iter().map(|m| m.host).collect();
        if in_maintenance != self.in_maintenance {
            self.in_maintenance.clone_from(&in_maintenance);
            self.step(Event::InMaintenance(in_maintenance));
        }
        let impaired = self.board.impaired_hosts();
        if impaired != self.impaired_hosts {
            self.impaired_hosts.clone_from(&impaired);
            self.step(Event::Impaired(impaired));
        }
        if primary
            && !self.node.is_paused()
            && now.saturating_sub(self.last_switchover) >= SWITCHOVER_RETRY_INTERVAL
            && let Some(why) = self.reason_to_hand_over(now)
        {
            self.last_switchover = now;
            tracing::warn!("{why}; starting a switchover");
            self.step(Event::Command(OperatorCommand::Switchover { to: self.connected_successor() }));
        }
        self.etcd_timer.set_interval(self.node.etcd_read_interval());
        self.probe_timer.set_interval(self.node.probe_interval());
        self.probe_timer.set_commit_wait(self.node.commit_wait(now));
        if now.saturating_sub(self.last_watchdog_ping) >= WATCHDOG_INTERVAL {
            self.last_watchdog_ping = now;
            let _ = sd_notify::notify(&[NotifyState::Watchdog]);
        }
    }
}
