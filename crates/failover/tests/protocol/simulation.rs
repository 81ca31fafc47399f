//! Seeded schedules: one seed determines every delay, loss and fault. A failure prints the seed, the faults needed to
//! reproduce it, and the last events.

use std::collections::VecDeque;
use std::fmt::Write as _;
use std::time::Duration;

use failover::{Action, NodeState, OnReplicaLoss, OperatorCommand, Timing};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use crate::mutants::Mutation;
use crate::world::check::Violation;
use crate::world::fault::Fault;
use crate::world::store::Request;
use crate::world::{Delivery, Setup, Step, World, host_name, ms};

/// Faults, each with its injection time.
pub type Plan = Vec<(Duration, Fault)>;

/// The cluster must be healthy this soon after the last repair. The last primary's server may take a minute to start,
/// and failed tasks are retried after some seconds.
const RECOVERY_TIMEOUT: Duration = ms(90_000);
/// How many trace lines a failure shows.
const TRACE_LINES: usize = 400;

pub struct Failure {
    pub violation: Violation,
    pub at: Duration,
    pub trace: VecDeque<String>,
}

/// The result of a successful simulation.
pub struct Run {
    pub world: World,
    pub events: usize,
    /// From the repair of all faults until the cluster was healthy.
    pub recovery: Duration,
}

pub struct Simulation {
    pub world: World,
    rng: StdRng,
    /// Whether requests can be lost or delayed.
    pub lossy: bool,
    pub events: usize,
    trace: Option<VecDeque<String>>,
}

impl Simulation {
    pub fn new(world: World, seed: u64, traced: bool) -> Self {
        let rng = StdRng::seed_from_u64(seed);
        Self { world, rng, lossy: false, events: 0, trace: traced.then(VecDeque::new) }
    }

    /// Schedules all newly enqueued steps.
    fn schedule(&mut self) {
        for (step, delay) in std::mem::take(&mut self.world.unscheduled) {
            let due = self.world.now + delay + self.delay(&step);
            let delivery = self.delivery(&step);
            let entropy = self.rng.random();
            self.world.schedule(step, due, entropy, delivery);
        }
    }

    fn delay(&mut self, step: &Step) -> Duration {
        let slow = self.rng.random_ratio(1, 40);
        let mut between = |from: u64, to: u64| Duration::from_micros(self.rng.random_range(from * 1000..to * 1000));
        match step {
            Step::Tick { .. } => between(0, 3),
            Step::Execute { .. } | Step::Deliver { .. } => between(0, if slow { 30 } else { 2 }),
            Step::Request { answered: false, .. } => between(100, 6000),
            Step::Request { .. } | Step::AskPeers { .. } => between(1, if slow { 400 } else { 8 }),
            Step::Probe { .. } | Step::Kill { .. } => between(1, if slow { 200 } else { 8 }),
            Step::Admit { .. } | Step::RunTask { .. } => between(1, if slow { 500 } else { 20 }),
            Step::Started { .. } => between(100, if slow { 3000 } else { 600 }),
            Step::Connect { .. } => between(2, if slow { 1200 } else { 50 }),
            Step::Transmit { .. } | Step::Acknowledge { .. } => between(0, if slow { 700 } else { 4 }),
            Step::DetectDisconnect { .. } => between(1, if slow { 8000 } else { 1200 }),
            Step::Apply { .. } => between(0, if slow { 300 } else { 4 }),
            Step::Expire => self.world.store.expires.saturating_sub(self.world.now) + between(1, 500),
            Step::ClientWrite => {
                if self.world.has_clients {
                    between(20, 300)
                } else {
                    between(700, 1300)
                }
            }
            Step::RestartAgent { .. } => between(100, 2000),
        }
    }

    fn delivery(&mut self, step: &Step) -> Delivery {
        if !self.lossy {
            return Delivery::Normal;
        }
        match step {
            Step::Request { .. } => match self.rng.random_range(0..60) {
                0 => Delivery::Lost,
                1 => Delivery::ReplyLost,
                2 => Delivery::Late,
                _ => Delivery::Normal,
            },
            Step::RunTask { .. } if self.rng.random_ratio(1, 40) => Delivery::Lost,
            _ => Delivery::Normal,
        }
    }

    /// Injects the planned faults and runs until the time `until`, or until `done` returns true.
    pub fn run(&mut self, until: Duration, plan: &Plan, mut done: impl FnMut(&World) -> bool) -> Result<(), Failure> {
        let mut faults = plan.iter().peekable();
        loop {
            self.schedule();
            let next = self.world.ops.iter().enumerate().filter(|(_, op)| !op.is_blocked).min_by_key(|(_, op)| op.due);
            let Some((position, due)) = next.map(|(position, op)| (position, op.due)) else { return Ok(()) };
            if let Some((when, fault)) = faults.next_if(|(when, _)| *when <= due.min(until)) {
                self.world.now = self.world.now.max(*when);
                self.record_trace(|_| format!("fault: {fault:?}"));
                let entropy = self.rng.random();
                self.world.inject(fault, entropy);
            } else if due > until {
                self.world.now = self.world.now.max(until);
                return Ok(());
            } else {
                let op = self.world.ops.swap_remove(position);
                self.world.now = self.world.now.max(op.due);
                self.record_trace(|world| trace_line(world, &op.step, op.delivery));
                self.world.run_step(op);
                self.events += 1;
            }
            if let Err(violation) = self.world.check() {
                return Err(self.failed(violation));
            }
            if self.events.is_multiple_of(16) && done(&self.world) {
                return Ok(());
            }
        }
    }

    fn failed(&mut self, violation: Violation) -> Failure {
        Failure { violation, at: self.world.now, trace: self.trace.take().unwrap_or_default() }
    }

    fn record_trace(&mut self, text: impl FnOnce(&World) -> String) {
        if let Some(trace) = &mut self.trace {
            let text = text(&self.world);
            if !text.is_empty() {
                if trace.len() == TRACE_LINES {
                    trace.pop_front();
                }
                trace.push_back(format!("{:>9.3}  {text}", self.world.now.as_secs_f64()));
            }
        }
    }
}

/// One line of a trace; empty for routine steps.
fn trace_line(world: &World, step: &Step, delivery: Delivery) -> String {
    let delivery = if delivery == Delivery::Normal { String::new() } else { format!(" ({delivery:?})") };
    let log_end = |host: usize| {
        let h = &world.hosts[host];
        format!(
            "log {}",
            h.disk.log.last().map_or_else(String::new, |w| format!("{}@{}", w.sequence, host_name(w.server)))
        )
    };
    match step {
        Step::Tick { .. } | Step::AskPeers { .. } | Step::ClientWrite | Step::DetectDisconnect { .. } => String::new(),
        Step::Probe { .. } | Step::Transmit { .. } | Step::Acknowledge { .. } | Step::Apply { .. } => String::new(),
        Step::Request { request: Request::Read | Request::Renew { .. }, .. } => String::new(),
        Step::Expire if world.now < world.store.expires => String::new(),
        Step::Expire => format!("etcd ends the lease of {:?}", world.store.leader.as_ref().map(|l| &l.host)),
        Step::Request { host, request: Request::Tell { report, record, .. }, .. } => {
            let failover::Report { instance, source, io, sql, semi, lineage, stopped_for, .. } = &**report;
            let before = world.store.reports.get(&host_name(*host)).map(|(r, _)| r.clone()).unwrap_or_default();
            let same = (&before.instance, &before.source, before.io, before.sql, before.semi, before.stopped_for)
                == (instance, source, *io, *sql, *semi, *stopped_for);
            if let Some(heartbeat) = report.challenges {
                return format!("{} challenges heartbeat {heartbeat}{delivery}", host_name(*host));
            }
            if same {
                return String::new();
            }
            let threads = format!("io {io}, sql {sql}, semi {semi}, lineage {lineage:?}");
            let source = source.as_deref().unwrap_or("-");
            format!(
                "{} tells{delivery} (if {record:?}): {instance} from {source}, {threads}, stopped {stopped_for:?}",
                host_name(*host)
            )
        }
        Step::Request { host, request, .. } => format!("{} -> etcd{delivery}: {request:?}", host_name(*host)),
        Step::Deliver { host, event, .. } => match &**event {
            failover::Event::EtcdFacts { .. }
            | failover::Event::ServerFacts { .. }
            | failover::Event::Renewed { .. } => String::new(),
            failover::Event::ReportPublished(_) => String::new(),
            event => format!("{} hears {event:?}", host_name(*host)),
        },
        Step::Execute { host, .. } => {
            let agent = &world.hosts[*host].agent;
            let actions: Vec<String> = agent
                .pending_actions()
                .filter(|a| {
                    !matches!(
                        a,
                        Action::Renew
                            | Action::OpenGate { .. }
                            | Action::OpenGateReadOnly { .. }
                            | Action::PersistLease(Some(_))
                            | Action::PublishReport { .. }
                    )
                })
                .map(|a| format!("{a:?}"))
                .collect();
            let state: NodeState = agent.node.state();
            if actions.is_empty() {
                String::new()
            } else {
                format!("{} ({state:?}, {}) does {}", host_name(*host), log_end(*host), actions.join(", "))
            }
        }
        Step::RunTask { host, task, .. } => {
            format!("{}'s server{delivery}, {}: {task:?}", host_name(*host), log_end(*host))
        }
        Step::Kill { host, .. } => format!("{}'s server is ended", host_name(*host)),
        Step::Admit { host, hosts, .. } => format!("{} admits {hosts:?}", host_name(*host)),
        Step::Started { host, .. } => format!("{}'s server is up, {}", host_name(*host), log_end(*host)),
        Step::Connect { host } => format!("{} connects, {}", host_name(*host), log_end(*host)),
        Step::RestartAgent { host, .. } => format!("{}'s agent starts", host_name(*host)),
    }
}

/// A bootstrapped world with a synchronous host.
pub fn bootstrapped(setup: Setup) -> World {
    // Whichever replica is ready first becomes synchronous, and the scenarios expect host 1.
    let expected = |world: &World| world.store.record.as_ref().is_some_and(|(r, _)| r.member(&host_name(1)).is_some());
    (1..20).map(|seed| bootstrap(setup, seed)).find(expected).unwrap()
}

fn bootstrap(setup: Setup, seed: u64) -> World {
    let mut simulation = Simulation::new(World::new(Setup { mutation: None, ..setup }), seed, true);
    let plan = vec![(ms(1500), Fault::Order(0, OperatorCommand::Bootstrap))];
    let outcome =
        simulation.run(ms(40_000), &plan, |world| world.healthy_primary().is_ok() && world.ledger.acked_count() > 3);
    let unsettled = simulation
        .world
        .healthy_primary()
        .err()
        .map(|what| simulation.failed(Violation { rule: "founding", message: what }));
    let failure = outcome.err().or(unsettled);
    assert!(failure.is_none(), "{}", failure.as_ref().map(format_failure).unwrap_or_default());
    simulation.world.setup = setup;
    simulation.world
}

pub fn format_failure(failure: &Failure) -> String {
    let mut text = String::new();
    for line in &failure.trace {
        let _ = writeln!(text, "{line}");
    }
    let Violation { rule, message: what } = &failure.violation;
    let _ = writeln!(text, "{:>9.3}  {rule} does not hold: {what}", failure.at.as_secs_f64());
    text
}

/// Runs a plan from a bootstrapped world until the cluster is healthy again.
pub fn run(start: &World, seed: u64, plan: &Plan, traced: bool) -> Result<Run, Box<Failure>> {
    let mut simulation = Simulation::new(start.clone(), seed, traced);
    let begin = start.now;
    let plan: Plan = plan.iter().map(|(when, fault)| (begin + *when, fault.clone())).collect();
    let last = plan.last().map_or(begin, |(when, _)| *when) + ms(500);
    simulation.lossy = !seed.is_multiple_of(3);
    simulation.run(last, &plan, |_| false).map_err(Box::new)?;
    simulation.lossy = false;
    simulation.world.repair();
    simulation.record_trace(|_| "all is mended".to_owned());
    let repaired = simulation.world.now;
    simulation.run(repaired + ms(300), &vec![], |_| false).map_err(Box::new)?;
    simulation.run(repaired + RECOVERY_TIMEOUT, &vec![], |world| world.healthy_primary().is_ok()).map_err(Box::new)?;
    let recovery = simulation.world.now.saturating_sub(repaired);
    // A new write must be acknowledged. Then clients stop, and all logs must become equal.
    let acked = simulation.world.ledger.acked_count();
    let end = simulation.world.now + ms(5000);
    simulation.run(end, &vec![], |world| world.ledger.acked_count() > acked).map_err(Box::new)?;
    simulation.world.has_clients = false;
    let end = simulation.world.now + ms(20_000);
    simulation.run(end, &vec![], |world| world.healthy_primary().is_ok()).map_err(Box::new)?;
    let unsettled = match simulation.world.healthy_primary() {
        Err(what) => Some(what),
        Ok(_) if simulation.world.ledger.acked_count() <= acked => Some("no write is acknowledged".to_owned()),
        Ok(_) => None,
    };
    if let Some(what) = unsettled {
        return Err(Box::new(simulation.failed(Violation { rule: "I8", message: what })));
    }
    Ok(Run { events: simulation.events, recovery, world: simulation.world })
}

/// A random plan of faults, some simultaneous and some in sequence. Most are repaired after a while.
pub fn random_plan(setup: Setup, rng: &mut StdRng) -> Plan {
    let mut plan = Plan::new();
    let count = if rng.random_ratio(1, 8) { rng.random_range(6..14) } else { rng.random_range(1..5) };
    let mut when = ms(rng.random_range(50..1500));
    for _ in 0..count {
        let host = rng.random_range(0..setup.hosts);
        let other = (host + rng.random_range(1..setup.hosts)) % setup.hosts;
        let short = ms(rng.random_range(50..2000));
        let long = ms(rng.random_range(1000..9000));
        let duration = if rng.random_bool(0.5) { short } else { long };
        let mut during = |fault, undo| {
            if matches!(fault, Fault::PowerOff(_)) && duration.as_millis().is_multiple_of(3) {
                plan.push((when, Fault::Alter(host)));
            }
            plan.push((when, fault));
            plan.push((when + duration, undo));
        };
        match rng.random_range(0..24) {
            0 | 1 => plan.push((when, Fault::KillServer(host))),
            2 => during(Fault::Freeze(host), Fault::Thaw(host)),
            3 => during(Fault::BlockWrites(host), Fault::Thaw(host)),
            4 | 5 => during(Fault::PowerOff(host), Fault::PowerOn(host)),
            6 => plan.push((when, Fault::CrashAgent { host, server: rng.random_bool(0.5) })),
            7 | 8 => during(Fault::Pause(host), Fault::Resume(host)),
            9 => during(Fault::Cut(host, other), Fault::Join(host, other)),
            10 => {
                during(Fault::Cut(host, other), Fault::Join(host, other));
                during(Fault::Cut(other, host), Fault::Join(other, host));
            }
            11 => {
                let etcd = setup.hosts;
                for end in (0..=etcd).filter(|e| *e != host) {
                    during(Fault::Cut(host, end), Fault::Join(host, end));
                    during(Fault::Cut(end, host), Fault::Join(end, host));
                }
            }
            12 => {
                let etcd = setup.hosts;
                let links = [(host, etcd), (etcd, host)];
                for (from, to) in links.into_iter().filter(|_| rng.random_bool(0.7)) {
                    during(Fault::Cut(from, to), Fault::Join(from, to));
                }
            }
            13 => during(Fault::EtcdDown, Fault::EtcdUp),
            14 => plan.push((when, Fault::BreakApplier(host))),
            15 => plan.push((when, Fault::LoseLease)),
            16 | 17 => {
                let to = rng.random_bool(0.5).then(|| host_name(other));
                // Only the lease holder acts on the command.
                for at in 0..setup.hosts {
                    plan.push((when, Fault::Order(at, OperatorCommand::Switchover { to: to.clone() })));
                }
            }
            18 => {
                during(Fault::PowerOff(host), Fault::PowerOn(host));
                plan.extend([(when, Fault::EtcdDown), (when + short, Fault::EtcdUp)]);
            }
            19 => during(Fault::RefuseWrites(host), Fault::AcceptWrites(host)),
            20 => (0..setup.hosts).for_each(|host| during(Fault::RefuseWrites(host), Fault::AcceptWrites(host))),
            21 => during(Fault::EtcdDown, Fault::EtcdUpWithoutElection),
            22 => during(Fault::Busy(host), Fault::Thaw(host)),
            23 => plan.push((when, Fault::SetTimeout(host))),
            _ => {}
        }
        when += if rng.random_bool(0.3) { ms(rng.random_range(0..40)) } else { ms(rng.random_range(100..5000)) };
    }
    plan.sort_by_key(|(when, _)| *when);
    plan
}

/// The setups that seeds run in.
pub fn setups(mutation: Option<Mutation>) -> Vec<Setup> {
    let mut all = Vec::new();
    for hosts in [2, 3] {
        for timing in [Timing::SAFE, Timing::FAST] {
            for policy in [OnReplicaLoss::Degrade, OnReplicaLoss::Block] {
                all.push(Setup { hosts, timing, policy, mutation });
            }
        }
    }
    all
}

/// The world and the fault plan for a seed.
pub fn world_and_plan(worlds: &[World], seed: u64) -> (&World, Plan) {
    let mut rng = StdRng::seed_from_u64(seed ^ 0x5EED);
    let world = worlds.choose(&mut rng).unwrap_or(&worlds[0]);
    let plan = random_plan(world.setup, &mut rng);
    (world, plan)
}

/// Runs a plan. If it fails, returns the trace and the faults needed to reproduce the failure.
pub fn explain_failure(start: &World, seed: u64, plan: &Plan) -> Option<String> {
    let failure = run(start, seed, plan, false).err()?;
    let mut plan = plan.clone();
    // Drop each fault that is not needed to violate the same invariant.
    let mut position = 0;
    while position < plan.len() {
        let mut fewer = plan.clone();
        fewer.remove(position);
        match run(start, seed, &fewer, false) {
            Err(f) if f.violation.rule == failure.violation.rule => plan = fewer,
            _ => position += 1,
        }
    }
    let failure = run(start, seed, &plan, true).err()?;
    let mut text = format_failure(&failure);
    let Setup { hosts, policy, timing, .. } = start.setup;
    let _ = writeln!(text, "seed {seed}: {hosts} hosts, {policy:?}, ttl {:?}", timing.ttl);
    for (when, fault) in &plan {
        let _ = writeln!(text, "  {:>7.3} {fault:?}", (start.now + *when).as_secs_f64());
    }
    Some(text)
}

/// The range of seeds to run.
pub fn seeds() -> std::ops::Range<u64> {
    let number = |name: &str, default| std::env::var(name).ok().and_then(|v| v.parse().ok()).unwrap_or(default);
    let first = number("FAILOVER_SEED", 0);
    first..first + number("FAILOVER_SEEDS", 2000)
}

/// `FAILOVER_SEEDS` sets the number of seeds, and `FAILOVER_SEED` the first one.
#[test]
fn random_faults_recover_without_data_loss() {
    let worlds: Vec<World> = setups(None).into_iter().map(bootstrapped).collect();
    let seeds = seeds();
    let (mut events, mut slowest, mut failed, mut acked) = (0, Duration::ZERO, Vec::new(), 0);
    let begun = std::time::Instant::now();
    for seed in seeds.clone() {
        let (world, plan) = world_and_plan(&worlds, seed);
        match run(world, seed, &plan, false) {
            Ok(run) => {
                events += run.events;
                slowest = slowest.max(run.recovery);
                acked += run.world.ledger.acked_count();
            }
            Err(failure) => {
                if failed.len() < 3 {
                    println!("{}", explain_failure(world, seed, &plan).unwrap_or_default());
                }
                failed.push((seed, failure.violation.rule));
            }
        }
    }
    println!(
        "{} seeds, {events} events, {acked} acknowledged writes, longest recovery {slowest:?}, {:?}",
        seeds.end - seeds.start,
        begun.elapsed()
    );
    assert!(failed.is_empty(), "{} of {} seeds failed: {failed:?}", failed.len(), seeds.end - seeds.start);
}
