//! A model of a MariaDB server: its disk, its process state, and the effect of each task.
//!
//! It implements the measured behaviour. A waiting commit completes if its session is killed (2), and is answered if
//! semi-synchronous mode is turned off (3). A start as a replica truncates the prepared tail, acknowledged or not (4).
//! Restarting replication discards the unapplied relay log (5). A replica with a broken applier still acknowledges (6).
//! Transactions received asynchronously are never acknowledged (7). One more commit enters the log behind a waiting one
//! (8). A tail with a schema change cannot be truncated, so the server does not start as a replica (9). A commit that
//! is not logged waits for no replica (10).

use std::time::Duration;

use failover::{BinaryLog, Gtid, LocalState, Position, Role, Server, ServerStatus, Source, Task};

/// A transaction: its GTID, and a unique `id`. Two different transactions may share a GTID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    pub server: usize,
    pub sequence: u64,
    pub id: u32,
    /// Its index in [`Disk::log`] on every complete copy.
    pub log_index: usize,
    /// If false, the write is only in the tables, and has the GTID of its predecessor or of an empty log.
    pub logged: bool,
}

impl Write {
    fn same_gtid(self, other: Self) -> bool {
        (self.server, self.sequence) == (other.server, other.sequence)
    }
}

/// The server state that survives a power loss.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub data_id: String,
    pub log: Vec<Write>,
    /// The index at which the binary log was last reset. Earlier writes are only in the tables.
    pub reset_at: Option<usize>,
    /// How many entries of `log` are certainly committed in the engine. The rest are prepared.
    pub committed_len: usize,
    /// The prepared tail is followed by a schema change.
    pub has_schema_change: bool,
    pub out_of_space: bool,
    pub source: Option<usize>,
    /// The unapplied part of the relay log, while that log is marked as holding acknowledged writes.
    pub relay: Option<Vec<Write>>,
}

/// The in-memory state of a server process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    /// Still starting, and unresponsive.
    pub starting: bool,
    /// Unresponsive, because it is stopped by a signal or hangs.
    pub frozen: bool,
    /// Its disk takes no writes.
    pub is_disk_stuck: bool,
    /// A client's transaction blocks the applier.
    pub locked: bool,
    /// Its table checksums differ from its source's.
    pub rows_differ: bool,
    /// Its commits wait for a client's lock, or behind a large one.
    pub busy: bool,
    pub log_failed: bool,
    /// An operator has set a timeout for acknowledgements.
    pub short_timeout: bool,
    pub foreign_replica: bool,
    pub instance: String,
    pub writable: bool,
    pub semi_primary: bool,
    pub fallbacks: u64,
    /// Its log has a transaction that its source never sent.
    pub unaudited: bool,
    pub semi_replica: bool,
    pub replica: Option<ReplicaState>,
    pub waiting: Vec<Write>,
    pub acknowledged: u64,
    /// Replies that the closed client port holds back.
    pub unsent: Vec<Write>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ReplicaState {
    pub from: usize,
    pub io: bool,
    pub sql: bool,
    pub diverged: bool,
    /// Received and not applied.
    pub relay: Vec<Write>,
    /// The ID of its current stream.
    pub stream: Option<u32>,
}

impl Process {
    pub fn starting(instance: String) -> Self {
        Self {
            starting: true,
            frozen: false,
            is_disk_stuck: false,
            locked: false,
            rows_differ: false,
            busy: false,
            log_failed: false,
            short_timeout: false,
            foreign_replica: false,
            instance,
            writable: false,
            semi_primary: false,
            fallbacks: 0,
            unaudited: false,
            semi_replica: false,
            replica: None,
            waiting: vec![],
            acknowledged: 0,
            unsent: vec![],
        }
    }

    pub fn is_responsive(&self) -> bool {
        !self.starting && !self.frozen
    }
}

pub fn position(log: &[Write]) -> Position {
    log.last().map_or_else(Position::default, |w| {
        let server = u32::try_from(w.server).unwrap_or(u32::MAX) + 1;
        let gtid = Gtid { server, sequence: w.sequence };
        Position::at(gtid.server, gtid.sequence)
    })
}

impl Disk {
    /// The binary log, followed by the relay log.
    pub fn received<'a>(&'a self, process: Option<&'a Process>) -> impl Iterator<Item = Write> + 'a {
        let relay = process.and_then(|p| p.replica.as_ref()).map_or(&[][..], |c| c.relay.as_slice());
        self.log.iter().chain(relay).copied()
    }

    /// The last of `received`.
    pub fn last_received(&self, process: Option<&Process>) -> Option<Write> {
        let relay = process.and_then(|p| p.replica.as_ref()).and_then(|c| c.relay.last());
        relay.or(self.log.last()).copied()
    }

    /// The index at which a replica resumes after `last`; `None` if this log lacks that transaction (error 1236).
    pub fn resume_index(&self, last: Option<Write>) -> Option<usize> {
        let Some(last) = last else { return self.reset_at.is_none().then_some(0) };
        let first = self.reset_at.unwrap_or(0);
        self.log[first..].iter().rposition(|w| w.same_gtid(last)).map(|place| first + place + 1)
    }

    pub fn next_sequence(&self) -> u64 {
        self.log.last().map_or(0, |w| w.sequence) + 1
    }

    /// Deletes the binary log. The next transaction follows this sequence number.
    pub fn reset_log(&mut self, sequence: u64) {
        let place = self.log.len();
        self.log.push(Write { server: 0, sequence, id: 0, log_index: place, logged: false });
        (self.reset_at, self.committed_len) = (Some(place), place + 1);
    }

    /// The process crashes. The engine may lose its last commit, although that was acknowledged.
    pub fn crash(&mut self, process: &Process, loses_last_commit: bool) {
        let unanswered = process.waiting.len();
        let committed = self.log.len() - unanswered;
        let durable = if loses_last_commit { committed.saturating_sub(1) } else { committed };
        self.committed_len = self.committed_len.max(durable);
    }

    /// Runs crash recovery, and returns whether the server starts.
    pub fn recover(&mut self, role: Role) -> bool {
        if role == Role::Replica {
            if self.has_schema_change && self.committed_len < self.log.len() {
                return false;
            }
            self.log.truncate(self.committed_len);
        }
        self.committed_len = self.log.len();
        self.has_schema_change = false;
        true
    }
}

/// The result of a probe of the server.
pub fn probe_server(
    disk: &Disk,
    process: Option<&Process>,
    acknowledging: u32,
    name: impl Fn(usize) -> String,
) -> LocalState {
    let server = match process {
        None => Server::Stopped,
        Some(p) if !p.is_responsive() => Server::Unresponsive,
        Some(p) => Server::Up(Box::new(ServerStatus {
            instance: p.instance.clone(),
            writable: p.writable,
            source: p.replica.as_ref().map(|c| Source {
                host: name(c.from),
                io_running: c.io,
                sql_running: c.sql,
                received: position(&disk.last_received(process).into_iter().collect::<Vec<_>>()),
                diverged: c.diverged,
                unaudited: p.unaudited,
                rows_differ: p.rows_differ,
            }),
            written: position(&disk.log),
            semi_sync_primary: p.semi_primary,
            semi_sync_replica: p.semi_replica,
            acking_replicas: acknowledging + u32::from(p.foreign_replica),
            waiting_commits: u32::try_from(p.waiting.len()).unwrap_or(u32::MAX),
            acked_commits: p.acknowledged,
            fallbacks: p.fallbacks,
            canary: p.writable.then_some(!p.is_disk_stuck && !p.busy && p.waiting.is_empty()),
            log: if p.log_failed { BinaryLog::Failed } else { BinaryLog::Complete },
            out_of_space: disk.out_of_space,
            settings_changed: p.short_timeout,
            foreign_replica: p.foreign_replica,
        })),
    };
    LocalState { data_id: Some(disk.data_id.clone()), server, busy: process.is_some_and(|p| p.busy) }
}

/// The result of a task.
#[derive(Default)]
pub struct Outcome {
    pub done: bool,
    /// Commits that are answered now.
    pub answered: Vec<Write>,
}

/// Runs a task on a responsive server. `World` handles starts and clones.
pub fn execute(
    task: &Task,
    now: Duration,
    disk: &mut Disk,
    process: &mut Process,
    fresh_instance: impl FnOnce() -> String,
    index: impl Fn(&str) -> usize,
) -> Outcome {
    let mut outcome = Outcome { done: true, answered: vec![] };
    match task {
        Task::Follow(host) => {
            let from = index(host);
            process.instance = fresh_instance();
            disk.source = Some(from);
            process.replica =
                Some(ReplicaState { from, io: true, sql: true, diverged: false, relay: vec![], stream: None });
        }
        Task::StopIo => {
            if let Some(copy) = &mut process.replica {
                copy.io = false;
                copy.stream = None;
            }
        }
        Task::StartIo => match &mut process.replica {
            Some(copy) if copy.sql && !copy.diverged => copy.io = true,
            _ => outcome.done = false,
        },
        Task::SetSemiSyncReplica(on) => match &mut process.replica {
            Some(copy) if copy.sql && !copy.diverged => {
                process.semi_replica = *on;
                copy.io = true;
                copy.stream = None;
            }
            _ => outcome.done = false,
        },
        Task::SetSemiSyncPrimary(on) => {
            process.fallbacks += u64::from(process.semi_primary && !on);
            process.semi_primary = *on;
            // A stuck server does not release its waiting commits.
            if !on && !process.is_disk_stuck {
                outcome.answered = std::mem::take(&mut process.waiting);
            }
        }
        Task::ReleaseWaitingCommits(received) => {
            outcome.done = received.covers(&position(&disk.log));
            if outcome.done && !process.is_disk_stuck {
                outcome.answered = std::mem::take(&mut process.waiting);
            }
        }
        Task::CloseSessions => process.locked = false,
        Task::Detach => {
            process.replica = None;
            process.semi_replica = false;
            disk.source = None;
        }
        Task::AcceptWrites { until } => {
            if now <= *until {
                process.writable = true;
            } else {
                outcome.done = false;
            }
        }
        Task::Quiesce => {
            process.locked = false;
            process.waiting.clear();
            disk.committed_len = disk.log.len();
            process.writable = false;
        }
        Task::RestoreSettings => process.short_timeout = false,
        Task::RestoreReadOnly(on) => process.writable = !on,
        Task::RestartLog { after } => {
            process.waiting.clear();
            process.semi_primary = false;
            disk.reset_log(*after);
        }
        Task::AuditLog => process.unaudited = false,
        Task::Start(_) | Task::Rebuild(_) => outcome.done = false,
    }
    outcome
}
