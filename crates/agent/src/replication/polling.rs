//! Polls etcd and the database server, each on its own thread, at the intervals that the failover protocol sets.

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use failover::{Event, OperatorCommand, Server};
use host_database::mariadb::{Session, orphaned_sessions};
use host_database::replication::{
    COMPONENT, Inspection, Inspector, ReplicationHost, close_dead_connections, close_stale_connections,
};
use host_system::clock;
use host_system::processes::{bytes_written, watch_unit};
use wire::Note;
use wire::database::replication::BOOTSTRAP_FLAG;

use super::canary::{self, Canary};
use super::progress::Progress;
use super::store::Store;
use super::{Inbox, Input};
use crate::{Error, worker};

/// The interval between checks for connections of dead replicas. It is shorter than a host's reboot.
const SWEEP_INTERVAL: Duration = Duration::from_secs(3);
/// A bootstrap flag file older than this is left over from an earlier run.
const MAX_BOOTSTRAP_FLAG_AGE: Duration = Duration::from_secs(300);
/// While commits wait for an acknowledgement, the probe reconnects at this interval.
const RECONNECT_INTERVAL: Duration = Duration::from_secs(1);

/// Shorter waits, as for the lock at the end of a backup, are not reported.
const BLOCKED_THRESHOLD: Duration = Duration::from_secs(3);

/// A polling interval that other threads can change or cut short.
#[derive(Clone)]
pub struct PollTimer {
    interval: Arc<AtomicU64>,
    reconnects: Arc<AtomicU64>,
    waker: SyncSender<()>,
}

impl PollTimer {
    /// Also returns the receiver of the wakeups, for the polling thread.
    pub fn new(interval: Duration) -> (Self, Receiver<()>) {
        let (waker, wakeups) = sync_channel(1);
        (Self { interval: Arc::new(AtomicU64::new(millis(interval))), reconnects: Arc::default(), waker }, wakeups)
    }

    /// Sets the interval. A shorter one takes effect at once.
    pub fn set_interval(&self, interval: Duration) {
        let before = self.interval.swap(millis(interval), Ordering::Relaxed);
        if before > millis(interval) {
            self.wake();
        }
    }

    /// Triggers a poll now.
    pub fn wake(&self) {
        let _ = self.waker.try_send(());
    }

    /// Records how long commits have waited without an acknowledgement.
    pub fn set_commit_wait(&self, waited: Duration) {
        self.reconnects.store(millis(waited) / millis(RECONNECT_INTERVAL), Ordering::Relaxed);
    }

    /// Whether the next probe must reconnect. `handled` is the number of elapsed reconnect intervals at the previous
    /// call.
    fn should_reconnect(&self, handled: &mut u64) -> bool {
        let reconnects = self.reconnects.load(Ordering::Relaxed);
        reconnects > std::mem::replace(handled, reconnects)
    }

    fn wait(&self, wakeups: &Receiver<()>, since: Duration) {
        let interval = Duration::from_millis(self.interval.load(Ordering::Relaxed));
        let _ = wakeups.recv_timeout((since + interval).saturating_sub(clock::now()));
    }
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

pub fn start_etcd_poller(mut store: Store, inbox: Inbox, timer: PollTimer, wakeups: Receiver<()>) -> Result<(), Error> {
    worker::start("store-view", move || {
        let (mut is_reachable, mut flag_seen, mut last) = (true, None, None);
        loop {
            let as_of = clock::now();
            match store.read_facts() {
                Ok(view) => {
                    if !is_reachable {
                        tracing::info!("etcd is reachable again");
                    }
                    is_reachable = true;
                    let seen = (store.cluster_id().to_owned(), view.revision);
                    restart_if_restored(last.as_ref(), &seen);
                    last = Some(seen);
                    let exists = view.record.is_some();
                    inbox.send_event(Event::EtcdFacts { view, as_of });
                    check_bootstrap_flag(exists, &mut flag_seen, &inbox);
                }
                Err(error) => {
                    if is_reachable {
                        tracing::warn!(trouble = %error, "etcd cannot be read");
                    }
                    is_reachable = false;
                }
            }
            timer.wait(&wakeups, as_of);
        }
    })
}

/// Reads are linearizable, so a lower revision means that etcd was rolled back. So does a new cluster ID (`quorate
/// snapshot restore`). This process's state is then invalid, so it exits, and systemd starts a fresh agent.
fn restart_if_restored(last: Option<&(String, u64)>, seen: &(String, u64)) {
    if last.is_some_and(|last| last.0 != seen.0 || seen.1 < last.1) {
        tracing::warn!(?last, ?seen, "etcd was rolled back to an earlier state; restarting the agent");
        std::process::exit(1);
    }
}

/// Sends the bootstrap command once if the flag file exists. Deletes the file when etcd has the replication record.
fn check_bootstrap_flag(record_exists: bool, flag_seen: &mut Option<SystemTime>, inbox: &Inbox) {
    let flag = Path::new(BOOTSTRAP_FLAG);
    let Ok(written) = std::fs::metadata(flag).and_then(|m| m.modified()) else { return };
    if record_exists {
        let _ = std::fs::remove_file(flag);
    } else if *flag_seen != Some(written) && written.elapsed().unwrap_or_default() < MAX_BOOTSTRAP_FLAG_AGE {
        *flag_seen = Some(written);
        inbox.send_event(Event::Command(OperatorCommand::Bootstrap));
    }
}

/// Closes the sessions of a failed load balancer.
pub fn start_orphan_closer() -> Result<(), Error> {
    worker::start("orphans", || {
        let mut cached_session = None;
        loop {
            std::thread::sleep(RECONNECT_INTERVAL);
            if Session::reuse_or_open(&mut cached_session, SWEEP_INTERVAL)
                .and_then(|session| orphaned_sessions::close(session, COMPONENT))
                .is_err()
            {
                cached_session = None;
            }
        }
    })
}

/// Triggers a probe as soon as the server's processes start or exit.
pub fn start_process_watcher(site: &ReplicationHost, timer: PollTimer) -> Result<(), Error> {
    let unit = site.unit.clone();
    worker::start("server-end", move || watch_unit(&unit, || timer.wake()))
}

/// Starts the threads that probe the server and close the connections of dead replicas.
pub fn start_server_prober(
    site: ReplicationHost,
    mut inspector: Inspector,
    canary: Arc<Mutex<Canary>>,
    inbox: Inbox,
    timer: PollTimer,
    wakeups: Receiver<()>,
) -> Result<(), Error> {
    let port = site.replication_port;
    worker::start("dead-replicas", move || {
        let mut failing = false;
        loop {
            std::thread::sleep(SWEEP_INTERVAL);
            let closed = close_dead_connections(port);
            match &closed {
                Ok(count @ 1..) => tracing::info!(count, "closed stale replica connections"),
                Err(error) if !failing => {
                    tracing::warn!(%error, "cannot close stale replica connections; a reconnecting replica may be delayed")
                }
                _ => {}
            }
            failing = closed.is_err();
        }
    })?;
    worker::start("server-look", move || {
        let (mut handled, mut progress, mut last_reply) = (0, Progress::default(), clock::now());
        let (mut last_sequence, mut client_commit) = (0, Duration::ZERO);
        loop {
            let as_of = clock::now();
            let reconnect = timer.should_reconnect(&mut handled);
            if reconnect {
                close_stale_replicas(site.replication_port);
            }
            let Inspection { mut local, lag, halted, refuses_sessions } = inspector.inspect(reconnect);
            let (now, canary) = (clock::now(), canary::lock(&canary).clone());
            let mut can_finish = !refuses_sessions;
            let mut client_committed = false;
            if let Server::Up(up) = &mut local.server {
                // A lock on the heartbeat's own tables does not stop clients.
                let has_advanced = std::mem::replace(&mut last_sequence, up.written.sequence()) != last_sequence;
                client_committed = has_advanced && up.waiting_commits == 0 && canary.waits_for_lock(now);
                client_commit = if client_committed { now } else { client_commit };
                (up.canary, last_reply, can_finish) = (canary.can_commit(now), now, !up.out_of_space);
            }
            let makes_progress =
                progress.observe(now, canary.last_commit().unwrap_or(last_reply), bytes_written(&site.unit));
            let commits = commits_while_unresponsive(&local.server, as_of, canary.last_commit());
            local.busy = canary.waits_for_lock(now) || ((makes_progress || commits) && can_finish);
            let blocked =
                canary.last_commit().filter(|at| now >= client_commit.max(*at) + BLOCKED_THRESHOLD).and_then(|_| {
                    match canary.rejection() {
                        Some(error) => Some(Note::new("replication-heartbeat-rejected").with("error", error)),
                        None => local
                            .busy
                            .then(|| inspector.blocker().unwrap_or_else(|| Note::new("replication-primary-busy"))),
                    }
                });
            inbox.send(Input::ServerFacts {
                event: Event::ServerFacts { local, as_of },
                lag,
                applier_error: halted,
                blocked,
                client_committed,
            });
            timer.wait(&wakeups, as_of);
        }
    })
}

/// A long `PURGE BINARY LOGS` blocks the inspection that began at `as_of`, but not commits.
fn commits_while_unresponsive(server: &Server, as_of: Duration, last_commit: Option<Duration>) -> bool {
    *server == Server::Unresponsive && last_commit.is_some_and(|at| at >= as_of)
}

/// Commits may be waiting for a replica that vanished without closing its connection. When it reconnects, MariaDB would
/// block all new connections until the old one ends.
fn close_stale_replicas(port: u16) {
    match close_stale_connections(port) {
        Ok(0) => {}
        Ok(count) => tracing::warn!(count, "writes are blocked; closed stale replica connections"),
        Err(error) => {
            tracing::warn!(%error, "cannot close stale replica connections; if the server hangs when a replica reconnects, it will \
             be restarted")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unresponsive_server_is_busy_only_if_it_commits_during_the_probe() {
        let at = Duration::from_secs;
        let is_busy = |last_commit| commits_while_unresponsive(&Server::Unresponsive, at(5), last_commit);
        assert_eq!([Some(at(6)), Some(at(4)), None].map(is_busy), [true, false, false]);
    }

    #[test]
    fn blocked_commits_make_the_probe_reconnect_once_a_second() {
        let (timer, _wakeups) = PollTimer::new(Duration::from_secs(1));
        let mut handled = 0;
        let mut should_reconnect = |waited| {
            timer.set_commit_wait(Duration::from_millis(waited));
            timer.should_reconnect(&mut handled)
        };
        assert_eq!(
            [0, 999, 1000, 1050, 1999, 2100, 2200].map(&mut should_reconnect),
            [false, false, true, false, false, true, false]
        );
        // Some commits were acknowledged, so the server was only busy.
        assert_eq!([0, 400, 1000].map(&mut should_reconnect), [false, false, true]);
    }
}
