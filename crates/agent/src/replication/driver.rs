//! The protocol's thread: events in, actions out, a heartbeat to systemd.

use std::collections::BTreeSet;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, SyncSender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use failover::{Action, EtcdFacts, Event, Needed, Node, NodeState, Order, Role, Server, Task};
use host_database::replication::{Gate, Inspector, Site};
use host_system::clock;
use sd_notify::NotifyState;
use wire::Note;
use wire::database::replication::{AWAITS_RELIEF, Ask, LEADS, MAY_TAKE_OVER, Told};

use super::canary::{self, Canary};
use super::coordination::{self, Settled};
use super::events::{self, Leads};
use super::lanes::{Saying, StoreWork, manual_start_lane, renewal_lane, report_lane, store_lane, task_lane};
use super::lease::{self, Held};
use super::notices::{self, Notices};
use super::show::{self, Aside};
use super::store::Store;
use super::verifier::Verifier;
use super::watch::{self, Pace};
use super::{Inbox, Input, Replication, door, failsafe, give, socket};
use crate::board::Board;
use crate::{Error, reach, worker};

/// Between two steps at most.
const TICK: Duration = Duration::from_millis(100);
/// Between two signs of life to systemd, which waits for three seconds.
const ALIVE: Duration = Duration::from_millis(500);
/// Between two answers on the board when nothing changes.
const PUBLISH: Duration = Duration::from_millis(200);

/// Between two attempts to hand the lead to a host that others reach.
const HAND_OVER: Duration = Duration::from_secs(10);

/// What a driver is made of.
pub struct Parts<'p> {
    pub config: &'p Replication,
    pub site: Site,
    pub gate: Gate,
    pub inbox: Inbox,
    pub board: &'p Arc<Board>,
}

/// The driver of one host.
pub struct Driver {
    node: Node,
    me: String,
    unit: String,
    held: Option<Held>,
    aside: Aside,
    board: Arc<Board>,
    inbox: Inbox,
    canary: Arc<Mutex<Canary>>,
    door: Sender<door::Ask>,
    store: Sender<StoreWork>,
    renewals: Sender<Held>,
    reports: Sender<Saying>,
    tasks: Sender<Task>,
    peers: Sender<()>,
    manual_start: SyncSender<Role>,
    gate: Gate,
    notices: Notices,
    impaired: BTreeSet<String>,
    view_pace: Pace,
    look_pace: Pace,
    alive: Duration,
    published: Duration,
    handed: Duration,
    /// Hosts that somebody works on.
    resting: BTreeSet<String>,
    node_state: NodeState,
    settled: Settled,
    leads: Leads,
    verifier: Arc<Verifier>,
}

impl Driver {
    /// Starts all lanes.
    pub fn start(parts: Parts<'_>, node: Node, held: Option<Held>) -> Result<Self, Error> {
        let Parts { config, site, gate, inbox, board } = parts;
        let canary = Arc::new(Mutex::new(Canary::default()));
        let (view_pace, view_bell) = Pace::new(node.read_again());
        let (look_pace, look_bell) = Pace::new(node.look_again());
        let (door, asks) = channel();
        let lane = door::Door {
            gate,
            vips: super::vips(config),
            service_addresses: config.service_addresses.clone(),
            site: site.clone(),
            inbox: inbox.clone(),
        };
        worker::start("door", move || lane.run(&asks))?;
        // A lost member of etcd is found out by whoever reads, and not again by a claim that everybody waits for.
        let answering = board.network.etcd_endpoints();
        let store = store_lane(config, &answering, &inbox, &view_pace)?;
        let renewals = renewal_lane(config, &answering, &inbox)?;
        let reports = report_lane(config, &answering, &inbox)?;
        let peers = failsafe::start(site.clone(), inbox.clone())?;
        let tasks = super::tasks(config, site.clone(), gate);
        let inspector = Inspector::new(site.clone(), tasks.settings);
        let tasks = task_lane(tasks, &inbox, &look_pace)?;
        watch::store(Store::new(config.etcd.clone(), &answering), inbox.clone(), view_pace.clone(), view_bell)?;
        watch::server(site.clone(), inspector, Arc::clone(&canary), inbox.clone(), look_pace.clone(), look_bell)?;
        watch::process(&site, look_pace.clone())?;
        if config.vip.is_none() {
            watch::orphans()?;
        }
        canary::start(site.clone(), Arc::clone(&canary), Arc::clone(board))?;
        let settled = Settled::default();
        coordination::start(config.etcd.clone(), &site, Arc::clone(&settled), Arc::clone(board))?;
        let leads = Leads::default();
        events::start(Arc::clone(&leads), host_database::replication::rest)?;
        let data = site.data_dir.clone();
        let verifier = Verifier::start(move || host_database::replication::verify(&data))?;
        socket::start(inbox.clone())?;
        let (me, unit) = (site.me.clone(), site.unit.clone());
        give(config, site)?;
        let node_state = node.state();
        Ok(Self {
            node,
            me,
            unit,
            held,
            aside: Aside::default(),
            board: Arc::clone(board),
            inbox,
            canary,
            door,
            store,
            renewals,
            reports,
            tasks,
            peers,
            manual_start: manual_start_lane()?,
            gate,
            notices: Notices::default(),
            impaired: BTreeSet::new(),
            view_pace,
            look_pace,
            alive: Duration::ZERO,
            published: Duration::ZERO,
            handed: Duration::ZERO,
            resting: BTreeSet::new(),
            node_state,
            settled,
            leads,
            verifier,
        })
    }

    /// Runs the protocol, for ever.
    pub fn run(&mut self, inputs: &Receiver<Input>) {
        host_system::systemd::disable_core_dumps();
        let _ = sd_notify::notify(&[NotifyState::Ready]);
        loop {
            match inputs.recv_timeout(TICK) {
                Ok(input) => self.take(input),
                Err(RecvTimeoutError::Timeout) => self.step(Event::Tick),
                Err(RecvTimeoutError::Disconnected) => return,
            }
            self.show();
        }
    }

    fn take(&mut self, input: Input) {
        match input {
            Input::Event(event) => {
                if let Event::EtcdFacts { asked, .. } = &event {
                    self.aside.viewed = Some(*asked);
                }
                self.step(event);
            }
            Input::Claimed { event, lease } => {
                if let Event::Claimed { stored: failover::Stored::Done(epoch), sent } = &event {
                    // What the protocol makes of it comes as an action that keeps it.
                    self.held = Some(Held {
                        lease: failover::Lease { epoch: *epoch, until: *sent, opened: false, pinned: false },
                        id: lease,
                    });
                }
                self.step(event);
            }
            Input::LeaseReplaced { epoch, lease } => {
                if let Some(held) = self.held.as_mut().filter(|held| held.lease.epoch == epoch) {
                    held.id = lease;
                }
            }
            Input::Served { event, error } => {
                if let Event::Served { task, ended } = &event {
                    self.notices.task_ended(task, *ended);
                    self.aside.served(task, *ended, error);
                }
                self.step(event);
            }
            Input::ServerFacts { event, lag, halted, blocked, client_committed } => {
                if client_committed {
                    self.board.heartbeat_committed();
                }
                if let Some(why) = &blocked {
                    self.board.writes_blocked_by(why.clone());
                }
                self.aside.blocked = blocked;
                let asked = if let Event::ServerFacts { asked, .. } = &event { Some(*asked) } else { None };
                self.step(event);
                if let Some(Server::Up(up)) = self.node.local().map(|local| &local.server) {
                    self.aside.applied(&up.written, halted);
                }
                if let (Some(asked), Some(copying)) = (asked, show::copying(&self.node, lag)) {
                    self.aside.compare(asked, show::compared(&self.node));
                    self.aside.looked(asked, copying, lag);
                }
            }
            Input::Confirm(answer) => drop(answer.try_send(failsafe::promise(&mut self.node))),
            Input::Asked { ask, answer } => {
                let told = self.answer(ask);
                // Whoever asked may have gone.
                let _ = answer.try_send(told);
            }
        }
    }

    fn step(&mut self, event: Event) {
        for action in self.node.step(clock::now(), event) {
            self.carry_out(action);
        }
        self.notices.observe(&self.node);
    }

    fn carry_out(&mut self, action: Action) {
        tracing::debug!(?action, "executing an action");
        // A lane whose thread is gone has ended the process.
        match action {
            Action::Open { until } => drop(self.door.send(door::Ask::Open(until))),
            Action::Read { until } => drop(self.door.send(door::Ask::Read(until))),
            Action::Shut => {
                self.set_canary(false);
                self.set_lead(None);
                drop(self.door.send(door::Ask::Shut));
            }
            Action::Withdraw => drop(self.door.send(door::Ask::Withdraw)),
            Action::Admit(hosts) => drop(self.door.send(door::Ask::Admit(hosts))),
            Action::Kill => self.kill(),
            Action::Serve(task) => {
                tracing::info!(?task, "running a task on the database server");
                self.notices.task_started(&self.node, &task);
                drop(self.tasks.send(task));
            }
            Action::Claim { record } => drop(self.store.send(StoreWork::Claim { record })),
            Action::AskPeers => drop(self.peers.send(())),
            Action::Renew => match self.held {
                Some(held) => drop(self.renewals.send(held)),
                None => self.inbox.event(Event::NotRenewed { gone: true }),
            },
            Action::Release { epoch } => {
                let lease = self.held.filter(|h| h.lease.epoch == epoch).map(|h| h.id);
                drop(self.store.send(StoreWork::Release { epoch, lease }));
            }
            Action::Depose { epoch, unchanged } => drop(self.store.send(StoreWork::Depose { epoch, unchanged })),
            Action::Amend(amendment) => {
                tracing::info!(record = ?amendment.record, "updating the replication state in etcd");
                drop(self.store.send(StoreWork::Amend(amendment)));
            }
            Action::Tell { report, seen, record } => drop(self.reports.send(Saying { report, seen, record })),
            Action::Keep(Some(lease)) => {
                self.held = self.held.map(|held| Held { lease, ..held });
                lease::keep(self.held);
            }
            // The number is kept in mind for the release that may follow.
            Action::Keep(None) => lease::keep(None),
        }
    }

    /// On a thread of its own, so that no task that hangs is waited for.
    fn kill(&self) {
        let why = if let NodeState::Fencing { why } = self.node.state() { why } else { "server-silent" };
        let gate = self.gate;
        let (unit, inbox, bell) = (self.unit.clone(), self.inbox.clone(), self.look_pace.clone());
        let killing = worker::start("kill", move || {
            if host_system::processes::runs(&unit) {
                tracing::warn!(why, "killing the database server");
                notices::server_killed(why);
                if let Err(error) = gate.disconnect_clients() {
                    tracing::warn!(%error, "cannot disconnect the clients before the server is killed");
                }
            }
            if host_database::replication::opened() && why != "log-failed" {
                host_system::processes::kill(&unit);
            } else {
                // The only copy of its data, whose tables may not all survive a crash.
                host_system::processes::stop(&unit);
            }
            inbox.event(Event::Killed);
            bell.now();
        });
        if let Err(error) = killing {
            tracing::error!(%error, "cannot start a thread to kill the database server");
            host_system::processes::kill(&self.unit);
            self.inbox.event(Event::Killed);
        }
    }

    fn answer(&mut self, ask: Ask) -> Told {
        let leads = !matches!(self.node.state(), NodeState::Starting | NodeState::Following { .. });
        let order = match ask {
            Ask::Status {} => {
                let status = show::status(&self.node, &self.me, &self.aside, clock::now());
                return Told::Status(Box::new(self.verifier.add_to(status)));
            }
            Ask::Verify {} => {
                self.verifier.request();
                return Told::Accepted;
            }
            Ask::Pause {} | Ask::Resume {} if !self.aside.reads_etcd(clock::now()) => {
                return Told::Refused(Note::new("replication-no-etcd"));
            }
            Ask::Pause {} if matches!(self.node.state(), NodeState::Primary { .. }) => Order::Pause(true),
            Ask::Resume {} if self.is_last_primary() => Order::Pause(false),
            Ask::Switchover { to } if matches!(self.node.state(), NodeState::Primary { .. }) => {
                Order::Switchover { to }
            }
            Ask::Switchover { .. } | Ask::Pause {} | Ask::Resume {} => {
                return Told::Refused(Note::new("database-not-primary").with("host", &self.me));
            }
            Ask::Force {} | Ask::Rebuild {} if leads => {
                return Told::Refused(Note::new(LEADS).with("host", &self.me));
            }
            Ask::Rest {} => return self.rest(),
            Ask::Force {} => Order::Force,
            Ask::Rebuild {} => Order::Rebuild,
        };
        tracing::warn!(?order, "received an operator command");
        self.step(Event::Ordered(order));
        Told::Accepted
    }

    fn rest(&mut self) -> Told {
        self.step(Event::Ordered(Order::Rest));
        let why = match self.node.needed(clock::now()) {
            None => return Told::Accepted,
            Some(Needed::Leads) => LEADS,
            Some(Needed::UntilRelieved) => AWAITS_RELIEF,
            Some(Needed::ToTakeOver) => MAY_TAKE_OVER,
        };
        Told::Refused(Note::new(why).with("host", &self.me))
    }

    fn is_last_primary(&self) -> bool {
        self.node.view().and_then(EtcdFacts::known).is_some_and(|record| record.primary.host == self.me)
    }

    /// Why another host should be the primary. The role only goes to one that has every acknowledged write.
    fn reason_to_hand_over(&self, now: Duration) -> Option<&'static str> {
        // Without inodes it commits until the next log rotation. Without blocks it cannot complete a switchover.
        let lacks_inodes =
            |server: &Server| matches!(server, Server::Up(up) if up.out_of_space && up.canary == Some(true));
        if self.board.yields(reach::WRITER).is_some() {
            Some("other hosts cannot reach this primary")
        } else {
            let full = self.node.local().is_some_and(|local| lacks_inodes(&local.server));
            (full && self.node.has_successor(now)).then_some("the data directory has no free inodes")
        }
    }

    fn set_canary(&self, active: bool) {
        canary::lock(&self.canary).set(active, clock::now());
    }

    fn set_lead(&self, epoch: Option<u64>) {
        *self.leads.lock().unwrap_or_else(PoisonError::into_inner) = epoch;
    }

    fn settle(&self, since: Option<Duration>) {
        let mut settled = self.settled.lock().unwrap_or_else(PoisonError::into_inner);
        *settled = since.map(|now| settled.unwrap_or(now));
    }

    /// If this host's service link is down, a replica whose link works. The synchronous one takes over fastest.
    fn connected_successor(&self) -> Option<String> {
        let connected = self.board.links.successors();
        let record = self.node.view().and_then(EtcdFacts::known);
        let is_synchronous =
            |host: &&String| record.is_some_and(|it| it.sync.iter().any(|member| member.host == **host));
        connected.iter().find(is_synchronous).or(connected.first()).cloned()
    }

    /// Lets others know, and sets the pace of the looks.
    fn show(&mut self) {
        let now = clock::now();
        let node_state = self.node.state();
        let same = std::mem::discriminant(&node_state) == std::mem::discriminant(&self.node_state);
        if !same {
            tracing::info!(?node_state, "replication state changed");
        }
        let primary = matches!(node_state, NodeState::Primary { .. });
        let changed = node_state != self.node_state;
        let settled = matches!(node_state, NodeState::Primary { asynchronous: false, .. });
        self.node_state = node_state;
        if changed || now.saturating_sub(self.published) >= PUBLISH {
            self.published = now;
            self.board.publish("database", show::answer(&self.node, &self.me, &self.aside, now));
            if self.aside.blocked.is_none() && show::awaits_replica(&self.node, now) {
                self.board.writes_blocked_by(Note::new(wire::code::REPLICATION_AWAITING_REPLICA));
            }
            self.board.follow(show::following(&self.node, &self.aside));
            self.set_canary(primary);
            self.set_lead(self.node.view().and_then(EtcdFacts::known).filter(|_| primary).map(|record| record.epoch));
            self.settle(settled.then_some(now));
            let stopped = self.node.local().is_some_and(|local| local.server == Server::Stopped);
            if stopped && self.node.is_paused() && matches!(self.node_state, NodeState::Following { .. }) {
                let _ = self.manual_start.try_send(if self.is_last_primary() { Role::Primary } else { Role::Replica });
            }
        }
        let resting: BTreeSet<String> = self.board.maintained().hosts.into_iter().map(|m| m.host).collect();
        if resting != self.resting {
            self.resting.clone_from(&resting);
            self.step(Event::Resting(resting));
        }
        let impaired = self.board.impaired_hosts();
        if impaired != self.impaired {
            self.impaired.clone_from(&impaired);
            self.step(Event::Impaired(impaired));
        }
        if primary
            && !self.node.is_paused()
            && now.saturating_sub(self.handed) >= HAND_OVER
            && let Some(why) = self.reason_to_hand_over(now)
        {
            self.handed = now;
            tracing::warn!("{why}; starting a switchover");
            self.step(Event::Ordered(Order::Switchover { to: self.connected_successor() }));
        }
        self.view_pace.set(self.node.read_again());
        self.look_pace.set(self.node.look_again());
        self.look_pace.doubt(self.node.in_vain(now));
        if now.saturating_sub(self.alive) >= ALIVE {
            self.alive = now;
            let _ = sd_notify::notify(&[NotifyState::Watchdog]);
        }
    }
}
