//! Looking: at etcd and at the server, each on a thread of its own, as often as the protocol wants.

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use failover::{Event, Order, Server};
use host_database::mariadb::{Session, orphans};
use host_database::replication::{COMPONENT, Inspection, Inspector, Site, end_dead, end_stale};
use host_system::clock;
use host_system::processes::{bytes_written, observe};
use wire::Note;
use wire::database::replication::FOUND_FLAG;

use super::canary::{self, Canary};
use super::progress::Progress;
use super::store::Store;
use super::{Inbox, Input};
use crate::{Error, worker};

/// Between two looks for connections of replicas that are gone: sooner than a host boots.
const SWEEP: Duration = Duration::from_secs(3);
/// An order to bootstrap that is older was for another time.
const FOUND: Duration = Duration::from_secs(300);
/// Commits that have waited in vain for so long make the next look reconnect, and again after as long.
const DOUBT: Duration = Duration::from_secs(1);

/// Shorter waits, as for the lock at the end of a backup, are not reported.
const BLOCKED: Duration = Duration::from_secs(3);

/// How often something is looked at, and a bell for a look at once.
#[derive(Clone)]
pub struct Pace {
    every: Arc<AtomicU64>,
    doubts: Arc<AtomicU64>,
    bell: SyncSender<()>,
}

impl Pace {
    /// A pace and the bell's other end.
    pub fn new(every: Duration) -> (Self, Receiver<()>) {
        let (bell, rung) = sync_channel(1);
        (Self { every: Arc::new(AtomicU64::new(millis(every))), doubts: Arc::default(), bell }, rung)
    }

    /// Changes the pace; a quicker one counts at once.
    pub fn set(&self, every: Duration) {
        let before = self.every.swap(millis(every), Ordering::Relaxed);
        if before > millis(every) {
            self.now();
        }
    }

    /// Looks at once.
    pub fn now(&self) {
        let _ = self.bell.try_send(());
    }

    /// Commits have waited in vain for so long.
    pub fn doubt(&self, in_vain: Duration) {
        self.doubts.store(millis(in_vain) / millis(DOUBT), Ordering::Relaxed);
    }

    /// Whether there is doubt again. `resolved`: how often there was when this was asked before.
    fn doubted(&self, resolved: &mut u64) -> bool {
        let doubts = self.doubts.load(Ordering::Relaxed);
        doubts > std::mem::replace(resolved, doubts)
    }

    fn wait(&self, rung: &Receiver<()>, since: Duration) {
        let every = Duration::from_millis(self.every.load(Ordering::Relaxed));
        let _ = rung.recv_timeout((since + every).saturating_sub(clock::now()));
    }
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// Reads etcd.
pub fn store(mut store: Store, inbox: Inbox, pace: Pace, rung: Receiver<()>) -> Result<(), Error> {
    worker::start("store-view", move || {
        let (mut well, mut found, mut last) = (true, None, None);
        loop {
            let asked = clock::now();
            match store.view() {
                Ok(view) => {
                    if !well {
                        tracing::info!("etcd is reachable again");
                    }
                    well = true;
                    let seen = (store.cluster().to_owned(), view.revision);
                    restart_if_restored(last.as_ref(), &seen);
                    last = Some(seen);
                    let exists = view.record.is_some();
                    inbox.event(Event::EtcdFacts { view, asked });
                    bootstrapping(exists, &mut found, &inbox);
                }
                Err(trouble) => {
                    if well {
                        tracing::warn!(%trouble, "etcd cannot be read");
                    }
                    well = false;
                }
            }
            pace.wait(&rung, asked);
        }
    })
}

/// etcd answers in order, so one that has less than before was brought back to an earlier state, as was one that is another
/// cluster now (`quorate snapshot restore`). All that this process knows of it belongs to a history that is gone: systemd starts
/// the agent again, without any.
fn restart_if_restored(last: Option<&(String, u64)>, seen: &(String, u64)) {
    if last.is_some_and(|last| last.0 != seen.0 || seen.1 < last.1) {
        tracing::warn!(?last, ?seen, "etcd was rolled back to an earlier state; restarting the agent");
        std::process::exit(1);
    }
}

/// Hears of the plan's order to bootstrap, once, and forgets it when there is a database.
fn bootstrapping(exists: bool, heard: &mut Option<SystemTime>, inbox: &Inbox) {
    let flag = Path::new(FOUND_FLAG);
    let Ok(written) = std::fs::metadata(flag).and_then(|m| m.modified()) else { return };
    if exists {
        let _ = std::fs::remove_file(flag);
    } else if *heard != Some(written) && written.elapsed().unwrap_or_default() < FOUND {
        *heard = Some(written);
        inbox.event(Event::Ordered(Order::Found));
    }
}

/// Closes the sessions of a failed load balancer.
pub fn orphans() -> Result<(), Error> {
    worker::start("orphans", || {
        let mut kept = None;
        loop {
            std::thread::sleep(DOUBT);
            if Session::kept(&mut kept, SWEEP).and_then(|session| orphans::close(session, COMPONENT)).is_err() {
                kept = None;
            }
        }
    })
}

/// Has the server looked at as soon as its processes end or come.
pub fn process(site: &Site, pace: Pace) -> Result<(), Error> {
    let unit = site.unit.clone();
    worker::start("server-end", move || observe(&unit, || pace.now()))
}

/// Looks at the server.
pub fn server(
    site: Site,
    mut inspector: Inspector,
    canary: Arc<Mutex<Canary>>,
    inbox: Inbox,
    pace: Pace,
    rung: Receiver<()>,
) -> Result<(), Error> {
    let port = site.replication_port;
    worker::start("dead-replicas", move || {
        let mut failing = false;
        loop {
            std::thread::sleep(SWEEP);
            let ended = end_dead(port);
            match &ended {
                Ok(count @ 1..) => tracing::info!(count, "closed stale replica connections"),
                Err(error) if !failing => {
                    tracing::warn!(%error, "cannot close stale replica connections; a reconnecting replica may be delayed")
                }
                _ => {}
            }
            failing = ended.is_err();
        }
    })?;
    worker::start("server-look", move || {
        let (mut resolved, mut progress, mut answered) = (0, Progress::default(), clock::now());
        let (mut logged, mut client_commit) = (0, Duration::ZERO);
        loop {
            let asked = clock::now();
            let doubted = pace.doubted(&mut resolved);
            if doubted {
                end_stale_ones(site.replication_port);
            }
            let Inspection { mut local, lag, halted, refuses_sessions } = inspector.inspect(doubted);
            let (now, canary) = (clock::now(), canary::lock(&canary).clone());
            let mut can_finish = !refuses_sessions;
            let mut client_committed = false;
            if let Server::Up(up) = &mut local.server {
                // A lock on the heartbeat's own tables does not stop clients.
                let has_advanced = std::mem::replace(&mut logged, up.written.sequence()) != logged;
                client_committed = has_advanced && up.waiting == 0 && canary.waits_for_lock(now);
                client_commit = if client_committed { now } else { client_commit };
                (up.canary, answered, can_finish) = (canary.judge(now), now, !up.out_of_space);
            }
            let progresses = progress.observe(now, canary.committed().unwrap_or(answered), bytes_written(&site.unit));
            let commits = commits_while_silent(&local.server, asked, canary.committed());
            local.busy = canary.waits_for_lock(now) || ((progresses || commits) && can_finish);
            let blocked = canary.committed().filter(|at| now >= client_commit.max(*at) + BLOCKED).and_then(|_| {
                match canary.rejection() {
                    Some(error) => Some(Note::new("replication-heartbeat-rejected").with("error", error)),
                    None => {
                        local.busy.then(|| inspector.blocker().unwrap_or_else(|| Note::new("replication-primary-busy")))
                    }
                }
            });
            inbox.put(Input::ServerFacts {
                event: Event::ServerFacts { local, asked },
                lag,
                halted,
                blocked,
                client_committed,
            });
            pace.wait(&rung, asked);
        }
    })
}

/// A long `PURGE BINARY LOGS` blocks the inspection that began at `asked`, but not commits.
fn commits_while_silent(server: &Server, asked: Duration, last_commit: Option<Duration>) -> bool {
    *server == Server::Silent && last_commit.is_some_and(|at| at >= asked)
}

/// Commits may wait for a replica that is gone without a word; as it comes back, everybody would wait for its end.
fn end_stale_ones(port: u16) {
    match end_stale(port) {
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
    fn only_a_commit_during_a_failed_inspection_excuses_it() {
        let at = Duration::from_secs;
        let excused = |last_commit| commits_while_silent(&Server::Silent, at(5), last_commit);
        assert_eq!([Some(at(6)), Some(at(4)), None].map(excused), [true, false, false]);
    }

    #[test]
    fn commits_that_wait_in_vain_make_looks_connect_again_once_a_second() {
        let (pace, _bell) = Pace::new(Duration::from_secs(1));
        let mut resolved = 0;
        let mut doubted = |in_vain| {
            pace.doubt(Duration::from_millis(in_vain));
            pace.doubted(&mut resolved)
        };
        assert_eq!(
            [0, 999, 1000, 1050, 1999, 2100, 2200].map(&mut doubted),
            [false, false, true, false, false, true, false]
        );
        // Others were acknowledged: it was only busy.
        assert_eq!([0, 400, 1000].map(&mut doubted), [false, false, true]);
    }
}
