//! Bounded model checking of two hosts. Time advances in strides, in which every agent that is not blocked does all its
//! work. A limited number of disturbances of each kind can occur at any point between strides.
//!
//! A disturbance is a fault, an agent that stalls between deciding and acting, or a lost reply to a request. A stalled
//! agent can resume at any point, which does not count as a disturbance. Commits are sent, received and acknowledged in
//! separate steps.

use std::time::Duration;

use failover::{OnReplicaLoss, Timing};
use stateright::{Checker, Model, Property};

use crate::mutants::Mutation;
use crate::simulation::bootstrapped;
use crate::world::check::Violation;
use crate::world::fault::Fault;
use crate::world::store::Request;
use crate::world::{Delivery, Op, Setup, Step, World, ms};

/// Strides, disturbances and writes.
const BOUNDS: &[(u8, u8, u8)] = &[(14, 1, 1), (4, 2, 1)];

const STRIDE: Duration = ms(500);

struct BoundedModel {
    start: World,
    strides: u8,
    disturbances: u8,
    writes: u8,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct State {
    world: World,
    strides: u8,
    disturbances: u8,
    writes: u8,
    violation: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Transition {
    /// Time passes, and every agent acts.
    Stride,
    Inject(Fault),
    /// An agent probes and decides, and stalls before it executes any action.
    Stall(usize),
    /// Like `Stall`, but the agent resumes, and its etcd requests succeed without a reply.
    ReplyLost(usize),
    /// A commit is transmitted or acknowledged, or the lease expires.
    Move(Step),
    Write(usize),
}

/// Whether the checker schedules this step separately. All others run immediately.
fn is_scheduled_separately(step: &Step) -> bool {
    matches!(step, Step::Transmit { .. } | Step::Acknowledge { .. } | Step::Expire)
}

fn is_failsafe_request(op: &Op) -> bool {
    matches!(op.step, Step::AskPeers { .. })
}

impl BoundedModel {
    /// Schedules the newly enqueued steps.
    fn schedule(world: &mut World) {
        for (step, delay) in std::mem::take(&mut world.unscheduled) {
            if !matches!(step, Step::Tick { .. } | Step::ClientWrite | Step::DetectDisconnect { .. }) {
                let due = world.now + delay;
                world.schedule(step, due, 1, Delivery::Normal);
            }
        }
    }

    /// Runs all steps that are ready.
    fn settle(world: &mut World, commits: bool) {
        loop {
            Self::schedule(world);
            let ready = |op: &Op| {
                let expired =
                    !matches!(op.step, Step::Expire) || (world.store.quorum && world.now >= world.store.expires);
                !op.is_blocked
                    && op.due <= world.now
                    && expired
                    && (commits || !is_scheduled_separately(&op.step))
                    && !is_failsafe_request(op)
            };
            let Some(position) = world.ops.iter().position(ready) else { return };
            let op = world.ops.remove(position);
            // Advance the clock, so that an effect and an observation never share a timestamp.
            if matches!(op.step, Step::RunTask { .. } | Step::Kill { .. } | Step::Admit { .. } | Step::Request { .. }) {
                world.now += Duration::from_micros(1);
            }
            world.run_step(op);
        }
    }

    /// Runs every agent once. Failsafe requests are answered last: before its turn, a peer's view of etcd is so old
    /// that it would always confirm the primary.
    fn round(world: &mut World) {
        for host in 0..world.hosts.len() {
            Self::tick_agent(world, host);
            Self::settle(world, true);
        }
        if let Some(position) =
            world.ops.iter().position(|op| is_failsafe_request(op) && !op.is_blocked && op.due <= world.now)
        {
            let op = world.ops.remove(position);
            world.run_step(op);
            Self::settle(world, true);
        }
    }

    fn tick_agent(world: &mut World, host: usize) {
        let agent = &world.hosts[host].agent;
        if agent.alive && !agent.paused {
            let (incarnation, due) = (agent.incarnation, world.now);
            world.run_step(Op {
                step: Step::Tick { host, incarnation },
                due,
                entropy: 1,
                delivery: Delivery::Normal,
                is_blocked: false,
            });
        }
    }

    /// Lets an agent probe and decide, and pauses it before its decisions take effect.
    fn stall_agent(world: &mut World, host: usize) {
        Self::tick_agent(world, host);
        loop {
            Self::schedule(world);
            let is_observation = |op: &Op| match &op.step {
                Step::Request { request, .. } => *request == Request::Read,
                Step::Probe { .. } | Step::Deliver { .. } | Step::Execute { .. } => true,
                _ => false,
            };
            let Some(position) =
                world.ops.iter().position(|op| op.step.initiator() == Some(host) && is_observation(op))
            else {
                break;
            };
            let op = world.ops.remove(position);
            world.run_step(op);
        }
        world.hosts[host].agent.paused = true;
        for op in world.ops.iter_mut().filter(|op| op.step.initiator() == Some(host)) {
            op.is_blocked = true;
        }
    }

    fn initial_world(mut world: World) -> World {
        world.ops.clear();
        world.unscheduled.clear();
        for host in &mut world.hosts {
            host.agent.reading = false;
            host.agent.probing = false;
        }
        Self::settle(&mut world, true);
        world
    }

    fn faults(world: &World) -> Vec<Fault> {
        let mut faults = Vec::new();
        for host in 0..world.hosts.len() {
            let h = &world.hosts[host];
            if h.process.is_some() {
                faults.push(Fault::KillServer(host));
            }
            if !h.agent.paused {
                faults.push(Fault::CrashAgent { host, server: false });
            }
            if !world.store.write_blocked_hosts.contains(&host) {
                faults.push(Fault::RefuseWrites(host));
            }
            let etcd = world.etcd();
            for (from, to) in [(host, 1 - host), (host, etcd), (etcd, host)] {
                if !world.blocked_links.contains(&(from, to)) {
                    faults.push(Fault::Cut(from, to));
                }
            }
        }
        if world.store.leader.is_some() {
            faults.push(Fault::LoseLease);
        }
        faults
    }
}

impl Model for BoundedModel {
    type State = State;
    type Action = Transition;

    fn init_states(&self) -> Vec<State> {
        let world = Self::initial_world(self.start.clone());
        vec![State { world, strides: 0, disturbances: 0, writes: 0, violation: None }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Transition>) {
        if state.violation.is_some() {
            return;
        }
        let world = &state.world;
        if state.strides < self.strides {
            actions.push(Transition::Stride);
        }
        for op in &world.ops {
            if is_scheduled_separately(&op.step)
                && (!matches!(op.step, Step::Expire) || world.now >= world.store.expires)
            {
                actions.push(Transition::Move(op.step.clone()));
            }
        }
        let repaired = world.blocked_links.iter().map(|(from, to)| Fault::Join(*from, *to));
        actions.extend(repaired.map(Transition::Inject));
        if !world.store.quorum {
            actions.extend([Fault::EtcdUp, Fault::EtcdUpWithoutElection].map(Transition::Inject));
        }
        actions
            .extend(world.store.write_blocked_hosts.iter().map(|host| Transition::Inject(Fault::AcceptWrites(*host))));
        for host in 0..world.hosts.len() {
            if state.writes < self.writes && world.takes_writes(host) {
                actions.push(Transition::Write(host));
            }
            if world.hosts[host].agent.paused {
                actions.push(Transition::Inject(Fault::Resume(host)));
            } else if state.disturbances < self.disturbances {
                actions.push(Transition::Stall(host));
                actions.push(Transition::ReplyLost(host));
            }
        }
        if state.disturbances < self.disturbances {
            actions.extend(Self::faults(world).into_iter().map(Transition::Inject));
        }
    }

    fn next_state(&self, before: &State, next: Transition) -> Option<State> {
        let mut state = before.clone();
        let world = &mut state.world;
        match next {
            Transition::Stride => {
                world.now += STRIDE;
                state.strides += 1;
                Self::settle(world, true);
                // Three rounds cover a decision, its outcome and the reaction to it.
                for _ in 0..3 {
                    Self::round(world);
                }
            }
            Transition::Inject(fault) => {
                let repairs = matches!(
                    fault,
                    Fault::Resume(_)
                        | Fault::Join(..)
                        | Fault::AcceptWrites(_)
                        | Fault::EtcdUp
                        | Fault::EtcdUpWithoutElection
                );
                state.disturbances += u8::from(!repairs);
                world.inject(&fault, 0);
                Self::settle(world, false);
            }
            Transition::Stall(host) => {
                state.disturbances += 1;
                Self::stall_agent(world, host);
            }
            Transition::ReplyLost(host) => {
                state.disturbances += 1;
                Self::stall_agent(world, host);
                let requests = world.ops.iter_mut().filter(|op| op.step.initiator() == Some(host));
                for op in requests.filter(|op| matches!(op.step, Step::Request { .. })) {
                    op.delivery = Delivery::ReplyLost;
                }
                world.inject(&Fault::Resume(host), 0);
                Self::settle(world, false);
            }
            Transition::Move(what) => {
                let position = world.ops.iter().position(|op| op.step == what)?;
                let op = world.ops.remove(position);
                world.run_step(op);
                Self::settle(world, false);
            }
            Transition::Write(host) => {
                state.writes += 1;
                world.write(host);
                world.enqueue_possible_steps();
                Self::settle(world, false);
            }
        }
        if let Err(Violation { rule, message: what }) = world.check() {
            state.violation = Some(format!("{rule}: {what}"));
        }
        (state != *before).then_some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("the invariants hold", |_, state: &State| state.violation.is_none())]
    }
}

/// Returns the number of unique states, and the path to a violation if there is one.
fn explore(model: BoundedModel) -> (usize, Option<String>) {
    let checker = model.checker().threads(1).spawn_bfs().join();
    let counterexample = checker.discovery("the invariants hold").map(|path| {
        let last = path.last_state().violation.clone().unwrap_or_default();
        let steps: Vec<String> = path.into_actions().iter().map(|a| format!("{a:?}")).collect();
        format!("{}\n{last}", steps.join("\n"))
    });
    (checker.unique_state_count(), counterexample)
}

fn bounded_model(mutation: Option<Mutation>, strides: u8, disturbances: u8, writes: u8) -> BoundedModel {
    let setup = Setup { hosts: 2, timing: Timing::FAST, policy: OnReplicaLoss::Degrade, mutation };
    BoundedModel { start: bootstrapped(setup), strides, disturbances, writes }
}

/// Shows that the bounds are large enough to include takeovers.
#[test]
fn model_checking_catches_an_ignored_challenge() {
    let (strides, disturbances, _) = BOUNDS[0];
    let (_, counterexample) = explore(bounded_model(Some(Mutation::IgnoresChallenge), strides, disturbances, 0));
    assert!(counterexample.as_ref().is_some_and(|path| path.contains("was taken over")), "{counterexample:?}");
}

/// Starts from a primary that has served without etcd for longer than its lease. etcd may return at any moment.
#[test]
fn model_checking_finds_no_split_brain_after_an_etcd_outage() {
    for mutation in [None, Some(Mutation::BreaksPromise)] {
        let mut model = bounded_model(mutation, 7, 1, 1);
        let mut world = BoundedModel::initial_world(model.start);
        world.inject(&Fault::EtcdDown, 0);
        for _ in 0..30 {
            world.now += ms(100);
            BoundedModel::round(&mut world);
        }
        assert!(world.takes_writes(0) && world.now > world.store.expires);
        model.start = world;
        let (states, violation) = explore(model);
        println!("{mutation:?}: {states} states");
        assert_eq!(violation.is_some(), mutation.is_some(), "{}", violation.unwrap_or_default());
    }
}

/// Set `FAILOVER_BOUND=STRIDES,DISTURBANCES,WRITES` to override the bounds.
#[test]
fn model_checking_finds_no_lost_write() {
    let bound = std::env::var("FAILOVER_BOUND").unwrap_or_default();
    let bound: Vec<u8> = bound.split(',').filter_map(|n| n.parse().ok()).collect();
    let bounds = if let [strides, disturbances, writes] = *bound {
        vec![(strides, disturbances, writes)]
    } else {
        BOUNDS.to_vec()
    };
    for (strides, disturbances, writes) in bounds {
        let begun = std::time::Instant::now();
        let (states, counterexample) = explore(bounded_model(None, strides, disturbances, writes));
        let took = begun.elapsed();
        println!("{strides} strides, {disturbances} disturbances, {writes} writes: {states} states in {took:?}");
        assert!(counterexample.is_none(), "{}", counterexample.unwrap_or_default());
    }
}
