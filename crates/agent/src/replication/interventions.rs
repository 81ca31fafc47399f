//! Records the agent's interventions on the database server in the history, with their causes.

use failover::{Node, NodeState, Task, TaskOutcome};
use host_database::replication::COMPONENT;
use host_system::history::record_repair;
use wire::Note;

/// Ensures that a lasting or retried condition is recorded only once.
#[derive(Default)]
pub struct InterventionRecorder {
    fencing_reason: Option<&'static str>,
    cloning: bool,
}

impl InterventionRecorder {
    /// Records when clients are blocked although the server keeps running.
    pub fn observe(&mut self, node: &Node) {
        let lacks_lease = node.state() == NodeState::Promoting { waits: "lease" };
        let fenced = node.guarantee_violation().or(lacks_lease.then_some("lease"));
        if let Some(why) = fenced.filter(|_| self.fencing_reason != fenced) {
            record(Note::new("history-primary-fenced").with("trigger", why));
        }
        self.fencing_reason = fenced;
    }

    pub fn task_started(&mut self, node: &Node, task: &Task) {
        if let Task::Rebuild(source) = task
            && !std::mem::replace(&mut self.cloning, true)
        {
            record(Note::new("history-replica-cloned").with("leader", source).with("trigger", node.clone_reason()));
        }
    }

    pub fn task_ended(&mut self, task: &Task, ended: TaskOutcome) {
        match (task, ended) {
            (Task::Rebuild(_) | Task::Follow(_), TaskOutcome::Done) => self.cloning = false,
            (Task::RestartLog { .. }, TaskOutcome::Done) => record(Note::new("history-log-restarted")),
            _ => {}
        }
    }
}

pub fn record_server_killed(why: &str) {
    record(Note::new("history-server-killed").with("trigger", why));
}

fn record(note: Note) {
    tracing::warn!(%note, "intervening in the database");
    record_repair(Some(COMPONENT), note);
}
