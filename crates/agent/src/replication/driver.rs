//! The protocol's thread: events in, actions out, a heartbeat to systemd.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use failover::{Action, Amendment, Ended, EtcdFacts, Event, Needed, Node, NodeState, Order, Report, Task};
use host_database::replication::{Gate, Site, Tasks};
use host_etcd::Answering;
use host_system::clock;
use sd_notify::NotifyState;
use wire::Note;
use wire::database::replication::{AWAITS_RELIEF, Ask, LEADS, MAY_TAKE_OVER, Told};

use super::canary::{self, Canary};
use super::coordination::{self, Settled};
use super::events::{self, Leads};
use super::lease::{self, Held};
use super::show::{self, Aside};
use super::store::Store;
use super::verifier::Verifier;
use super::watch::{self, Pace};
use super::{Inbox, Input, Replication, door, give, socket};
use crate::board::Board;
use crate::{Error, reach, worker};

/// Between two steps at most.
const TICK: Duration = Duration::from_millis(100);
/// Between two signs of life to systemd, which waits for three seconds.
const ALIVE: Duration = Duration::from_millis(500);
/// Between two answers on the board when nothing changes.
const PUBLISH: Duration = Duration::from_millis(200);

/// Between two attempts to apply the durability setting.
const RECONFIGURE: Duration = Duration::from_secs(2);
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

/// Work for the store.
enum StoreWork {
    Claim { record: u64 },
    Amend(Amendment),
    Release { epoch: u64, lease: Option<u64> },
    Depose { epoch: u64, unchanged: BTreeMap<String, u64> },
}

/// A report to be put.
struct Saying {
    report: Report,
    seen: u64,
    record: Option<u64>,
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
        let answering = Answering::default();
        let store = store_lane(config, &answering, &inbox, &view_pace)?;
        let renewals = renewal_lane(config, &answering, &inbox)?;
        let reports = report_lane(config, &answering, &inbox)?;
        let tasks = task_lane(super::tasks(config, site.clone(), gate), &inbox, &look_pace)?;
        watch::store(Store::new(config.etcd.clone(), &answering), inbox.clone(), view_pace.clone(), view_bell)?;
        watch::server(site.clone(), Arc::clone(&canary), inbox.clone(), look_pace.clone(), look_bell)?;
        watch::process(&site, look_pace.clone())?;
        canary::start(site.clone(), Arc::clone(&canary))?;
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
                    self.held =
                        Some(Held { lease: failover::Lease { epoch: *epoch, until: *sent, opened: false }, id: lease });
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
                    self.aside.served(task, *ended, error);
                }
                self.step(event);
            }
            Input::ServerFacts { event, lag, halted } => {
                let asked = if let Event::ServerFacts { asked, .. } = &event { Some(*asked) } else { None };
                self.step(event);
                if let Some(failover::Server::Up(up)) = self.node.local().map(|local| &local.server) {
                    self.aside.applied(&up.written, halted);
                }
                if let (Some(asked), Some(copying)) = (asked, show::copying(&self.node, lag)) {
                    self.aside.compare(asked, show::compared(&self.node));
                    self.aside.looked(asked, copying, lag);
                }
            }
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
                drop(self.tasks.send(task));
            }
            Action::Claim { record } => drop(self.store.send(StoreWork::Claim { record })),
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
        tracing::warn!("killing the database server");
        let (unit, inbox, bell) = (self.unit.clone(), self.inbox.clone(), self.look_pace.clone());
        let killing = worker::start("kill", move || {
            if host_database::replication::opened() {
                host_system::processes::kill(&unit);
            } else {
                // A server that stood alone until now, whose tables may not all survive a crash.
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

    fn set_canary(&self, active: bool) {
        self.canary.lock().unwrap_or_else(PoisonError::into_inner).set(active);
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
            self.board.follow(show::following(&self.node, &self.aside));
            self.set_canary(primary);
            self.set_lead(self.node.view().and_then(EtcdFacts::known).filter(|_| primary).map(|record| record.epoch));
            self.settle(settled.then_some(now));
        }
        let resting: BTreeSet<String> = self.board.maintained().hosts.into_iter().map(|m| m.host).collect();
        if resting != self.resting {
            self.resting.clone_from(&resting);
            self.step(Event::Resting(resting));
        }
        // A primary that nobody reaches serves nobody. The lead goes only to a host that has every acknowledged write.
        if primary && now.saturating_sub(self.handed) >= HAND_OVER && self.board.yields(reach::WRITER).is_some() {
            self.handed = now;
            tracing::warn!("other hosts cannot reach this primary; starting a switchover");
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

fn store_lane(
    config: &Replication,
    answering: &Answering,
    inbox: &Inbox,
    view: &Pace,
) -> Result<Sender<StoreWork>, Error> {
    let (sender, work) = channel();
    let (mut store, inbox, view) = (Store::new(config.etcd.clone(), answering), inbox.clone(), view.clone());
    let (me, ttl) = (config.settings.me.clone(), config.settings.timing.ttl);
    worker::start("store", move || {
        while let Ok(work) = work.recv() {
            match work {
                StoreWork::Claim { record } => {
                    // Before anything is sent: the lease lives from its own beginning.
                    let sent = clock::now();
                    let claim = store.claim(&me, record, ttl);
                    let event = Event::Claimed { stored: claim.stored, sent };
                    inbox.put(Input::Claimed { event, lease: claim.lease });
                }
                StoreWork::Amend(amendment) => {
                    let stored = store.amend(&amendment);
                    inbox.event(Event::Amended(stored));
                }
                StoreWork::Release { epoch, lease } => {
                    store.release(epoch, lease);
                    inbox.event(Event::Released);
                }
                StoreWork::Depose { epoch, unchanged } => {
                    store.depose(epoch, &unchanged);
                    inbox.event(Event::Released);
                }
            }
            view.now();
        }
    })?;
    Ok(sender)
}

fn renewal_lane(config: &Replication, answering: &Answering, inbox: &Inbox) -> Result<Sender<Held>, Error> {
    let (sender, leases) = channel::<Held>();
    let (mut store, inbox) = (Store::new(config.etcd.clone(), answering), inbox.clone());
    // Of the time until the fence, one renewal may take no more than leaves room for the next.
    let limit = config.settings.timing.fence / 2;
    let (me, ttl) = (config.settings.me.clone(), config.settings.timing.ttl);
    worker::start("lease", move || {
        while let Ok(Held { lease: failover::Lease { epoch, .. }, id }) = leases.recv() {
            let sent = clock::now();
            match store.renew(id, limit) {
                Ok(Duration::ZERO) => inbox.event(Event::NotRenewed { gone: true }),
                Ok(granted) if granted >= ttl => inbox.event(Event::Renewed { sent }),
                // The lease was granted for a faster timing, and would expire before this host fences itself.
                Ok(_) => match store.replace_lease(&me, epoch, ttl) {
                    Some(lease) => {
                        inbox.put(Input::LeaseReplaced { epoch, lease });
                        inbox.event(Event::Renewed { sent });
                    }
                    None => inbox.event(Event::NotRenewed { gone: false }),
                },
                Err(trouble) => {
                    tracing::warn!(%trouble, "cannot renew the primary lease");
                    inbox.event(Event::NotRenewed { gone: trouble.missing() });
                }
            }
        }
    })?;
    Ok(sender)
}

fn report_lane(config: &Replication, answering: &Answering, inbox: &Inbox) -> Result<Sender<Saying>, Error> {
    let (sender, reports) = channel::<Saying>();
    let (mut store, inbox, me) =
        (Store::new(config.etcd.clone(), answering), inbox.clone(), config.settings.me.clone());
    worker::start("reports", move || {
        while let Ok(Saying { report, seen, record }) = reports.recv() {
            let stored = store.tell(&me, &report, seen, record);
            inbox.event(Event::Told(stored));
        }
    })?;
    Ok(sender)
}

fn task_lane(work: Tasks, inbox: &Inbox, look: &Pace) -> Result<Sender<Task>, Error> {
    let (sender, tasks) = channel::<Task>();
    let (inbox, look) = (inbox.clone(), look.clone());
    worker::start("server", move || {
        // On this lane, so that it cannot interleave with a task that changes the replica's role.
        let mut configured = false;
        loop {
            configured = configured
                || work
                    .apply_durability()
                    .inspect_err(|error| tracing::warn!(%error, "cannot apply the durability setting yet"))
                    .is_ok();
            let task = match tasks.recv_timeout(RECONFIGURE) {
                Ok(task) => task,
                Err(RecvTimeoutError::Timeout) => continue,
                Err(RecvTimeoutError::Disconnected) => return,
            };
            let since = clock::now();
            let done = work.run(&task);
            let took_ms = clock::now().saturating_sub(since).as_millis();
            match &done {
                Ok(()) => tracing::info!(?task, took_ms, "database task completed"),
                Err(error) => tracing::warn!(?task, %error, took_ms, "database task failed"),
            }
            let ended = match &done {
                Ok(()) => Ended::Done,
                Err(host_system::Error::Uncut(_)) => Ended::Uncut,
                Err(_) => Ended::Failed,
            };
            let error = done.err().map(|error| error.note());
            inbox.put(Input::Served { event: Event::Served { task, ended }, error });
            look.now();
        }
    })?;
    Ok(sender)
}
