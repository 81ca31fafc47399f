//! A synchronous replica's relay log: how much of it survives a crash, and its replay at the next start.

use failover::{Role, Task};

use super::World;
use super::server::{Disk, Process};

/// How the synchronous replica stores a write before it acknowledges it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Durability {
    /// It flushes its relay log.
    ReplicaDisk,
    /// It only writes to the page cache.
    ReplicaMemory,
}

impl World {
    /// Changes the setting of the running cluster.
    pub fn set_durability(&mut self, durability: Durability) {
        self.durability = Some(durability);
        for host in &mut self.hosts {
            if host.process.as_ref().is_some_and(|process| process.semi_replica && process.replica.is_some()) {
                host.disk.relay.get_or_insert_default();
            }
        }
    }

    /// Marks or unmarks the relay log after a completed task.
    pub(super) fn mark_relay(&mut self, host: usize, task: &Task) {
        let relay = &mut self.hosts[host].disk.relay;
        match task {
            Task::SetSemiSyncReplica(true) if self.durability.is_some() => *relay = Some(vec![]),
            Task::SetSemiSyncReplica(false) | Task::Follow(_) | Task::Detach => *relay = None,
            _ => {}
        }
    }

    /// A power loss drops any amount from the end of a relay log that is not flushed.
    pub(super) fn drop_page_cache(&mut self, host: usize, entropy: u32) {
        if self.durability == Some(Durability::ReplicaMemory)
            && let Some(relay) = &mut self.hosts[host].disk.relay
        {
            relay.truncate(entropy as usize % (relay.len() + 1));
        }
    }
}

impl Disk {
    /// Saves the relay log of an exited process to the disk.
    pub(super) fn keep_relay(&mut self, process: &Process) {
        if let (Some(relay), Some(copy)) = (&mut self.relay, &process.replica) {
            relay.clone_from(&copy.relay);
        }
    }

    /// Applies a marked relay log, and returns the role with which the server recovers: such a replica keeps its tail.
    pub(super) fn replay(&mut self, role: Role) -> Role {
        let Some(relay) = self.relay.take() else { return role };
        for write in relay {
            if write.sequence == self.next_sequence() {
                self.log.push(write);
            }
        }
        Role::Primary
    }
}
