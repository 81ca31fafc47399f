//! The simulated agent. It passes events to the state machine one at a time, executes the actions in order, and can
//! stall or crash between any two of these steps.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use failover::{Action, Event, Node, Task};

use super::store::Request;
use super::{Step, World, settings};
use crate::mutants::{self, Mutation};
use crate::takeover;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Agent {
    pub node: Node,
    /// Incremented at each restart, so that events for an earlier process are dropped.
    pub incarnation: u32,
    pub alive: bool,
    pub paused: bool,
    inbox: VecDeque<Event>,
    outbox: VecDeque<Action>,
    /// The server task in progress.
    pub task: Option<Task>,
    /// The start task of a server that is not up yet.
    pub starting: Option<Task>,
    /// Tasks that wait for an unresponsive server.
    pub unanswered: Vec<Task>,
    pub reading: bool,
    pub probing: bool,
}

impl Agent {
    pub fn new(node: Node) -> Self {
        Self {
            node,
            incarnation: 0,
            alive: true,
            paused: false,
            inbox: VecDeque::new(),
            outbox: VecDeque::new(),
            task: None,
            starting: None,
            unanswered: vec![],
            reading: false,
            probing: false,
        }
    }

    pub fn pending_actions(&self) -> impl Iterator<Item = &Action> {
        self.outbox.iter()
    }

    /// Takes the tasks that the server's exit has interrupted.
    pub fn take_interrupted_tasks(&mut self) -> Vec<Task> {
        std::mem::take(&mut self.unanswered).into_iter().chain(self.starting.take()).collect()
    }
}

impl World {
    fn is_agent_running(&self, host: usize, incarnation: u32) -> bool {
        let h = &self.hosts[host];
        h.powered && h.agent.alive && h.agent.incarnation == incarnation
    }

    pub(super) fn tick_agent(&mut self, host: usize, incarnation: u32) {
        if !self.is_agent_running(host, incarnation) {
            return;
        }
        let sent = self.now;
        let agent = &mut self.hosts[host].agent;
        let (should_read, should_probe) = (!agent.reading, !agent.probing);
        agent.reading = true;
        agent.probing = true;
        let interval = agent.node.probe_interval().min(agent.node.etcd_read_interval());
        if should_read {
            self.enqueue(Step::Request { host, incarnation, sent, request: Request::Read, answered: true });
        }
        if should_probe {
            self.enqueue(Step::Probe { host, incarnation, as_of: sent });
        }
        self.receive(host, Event::Tick);
        self.enqueue_after(Step::Tick { host, incarnation }, interval);
    }

    pub(super) fn deliver(&mut self, host: usize, incarnation: u32, event: Event) {
        if !self.is_agent_running(host, incarnation) {
            return;
        }
        let agent = &mut self.hosts[host].agent;
        match &event {
            Event::EtcdFacts { .. } => agent.reading = false,
            Event::ServerFacts { .. } => agent.probing = false,
            Event::TaskEnded { .. } => agent.task = None,
            _ => {}
        }
        self.receive(host, event);
    }

    pub(super) fn request_confirmations(&mut self, host: usize, incarnation: u32, sent: Duration) {
        let mut confirmed = BTreeMap::new();
        for peer in (0..self.hosts.len()).filter(|peer| *peer != host) {
            // The request needs a TCP connection.
            let connects = self.can_reach(host, peer) && self.can_reach(peer, host);
            let h = &mut self.hosts[peer];
            if !connects || h.legacy || !h.agent.alive || h.agent.paused || !h.agent.outbox.is_empty() {
                continue;
            }
            let valid_for = match self.setup.mutation {
                Some(Mutation::BreaksPromise) => h.agent.node.clone().confirm_primary(self.now),
                _ => h.agent.node.confirm_primary(self.now),
            };
            if self.setup.mutation != Some(Mutation::ForgetsPromise) {
                h.promised_until = h.agent.node.promised_until();
            }
            confirmed.extend(valid_for.map(|valid_for| (super::host_name(peer), valid_for)));
        }
        if confirmed.len() + 1 == self.hosts.len() {
            self.ledger.confirmed_until = sent + self.setup.timing.fence;
        }
        self.enqueue_event(host, incarnation, Event::PeersAnswered { sent, confirmed });
    }

    fn receive(&mut self, host: usize, event: Event) {
        self.hosts[host].agent.inbox.push_back(event);
        self.process_inbox(host);
    }

    /// Passes events to the state machine until one produces actions.
    fn process_inbox(&mut self, host: usize) {
        let (now, broken, legacy) = (self.now, self.setup.mutation, self.hosts[host].legacy);
        let agent = &mut self.hosts[host].agent;
        while agent.outbox.is_empty()
            && let Some(mut event) = agent.inbox.pop_front()
        {
            if let Some(broken) = broken {
                mutants::mutate_event(broken, now, &super::host_name(host), &agent.node, &mut event);
            }
            let mut actions =
                if legacy { takeover::legacy_step(&mut agent.node, now, event) } else { agent.node.step(now, event) };
            if let Some(broken) = broken {
                mutants::mutate_actions(broken, &agent.node, &mut actions);
            }
            agent.outbox.extend(actions);
        }
        if !agent.outbox.is_empty() {
            let incarnation = agent.incarnation;
            self.enqueue(Step::Execute { host, incarnation });
        }
    }

    /// Executes the pending actions. It sometimes stops early, so that the agent can stall between two of them.
    pub(super) fn execute_actions(&mut self, host: usize, incarnation: u32, entropy: u32) {
        if !self.is_agent_running(host, incarnation) {
            return;
        }
        while let Some(action) = self.hosts[host].agent.outbox.pop_front() {
            self.perform(host, incarnation, action);
            if entropy.is_multiple_of(8) {
                break;
            }
        }
        if self.hosts[host].agent.outbox.is_empty() {
            self.process_inbox(host);
        } else {
            self.enqueue(Step::Execute { host, incarnation });
        }
    }

    /// Ends the agent's process, and schedules its restart.
    pub fn kill_agent(&mut self, host: usize) {
        // Operations that had not left the agent are lost.
        self.ops.retain(|op| !(op.is_blocked && op.step.initiator() == Some(host)));
        let agent = &mut self.hosts[host].agent;
        agent.incarnation += 1;
        agent.alive = false;
        agent.paused = false;
        let incarnation = agent.incarnation;
        if self.hosts[host].powered {
            self.enqueue(Step::RestartAgent { host, incarnation });
        }
    }

    pub(super) fn restart_agent(&mut self, host: usize, incarnation: u32) {
        let setup = self.setup;
        let h = &mut self.hosts[host];
        if !h.powered || h.agent.incarnation != incarnation || h.agent.alive {
            return;
        }
        h.agent = Agent {
            incarnation,
            ..Agent::new(Node::new(settings(setup, host), h.persisted_lease).with_promise(h.promised_until))
        };
        self.enqueue(Step::Tick { host, incarnation });
    }
}
