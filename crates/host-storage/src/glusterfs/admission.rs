//! Keeps a stale brick out of service, before each start and while it runs. [`failover::bricks`] makes the decisions.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use failover::bricks::{Admission, Contact, Peer, SetView};
use host_system::json_file::{publish, read};
use host_system::{Error, clock, mounts, processes};
use wire::Note;
use wire::storage::{BRICK_DIR, BRICK_UNIT, DATA, WatcherConfig};

pub use super::local_state::is_start_pending;
use super::local_state::{START_PENDING_FILE, has_process, load};
use super::peers::{self, Report};
use super::{brick, changelog, isolation, refill, withdrawal};
use crate::read_config;

/// The interval of peer queries. A brick that was restored from a snapshot is detected if the snapshot is at least
/// about two intervals old.
const INTERVAL: Duration = Duration::from_millis(300);
/// How long a quorum waits for the remaining hosts after a full outage.
const GRACE_PERIOD: Duration = Duration::from_secs(30);
/// Limits one start check, because the mount and the container runtimes wait for the first at boot. systemd retries.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(3);
/// Consecutive failed queries after which a peer counts as lost. Not a duration, because a resumed host's clock can
/// jump.
const LOST_AFTER_FAILURES: u32 = 20;

fn start_blocker(watch: &WatcherConfig, view: &SetView) -> Option<Note> {
    if let Some(recovery) = view.recovery() {
        return Some(refill::describe(watch, &recovery));
    }
    (view.admission() != Admission::Start).then(|| match watch.hosts(&view.unreachable()).join(", ") {
        hosts if hosts.is_empty() => refill::command_note("brick-no-source"),
        hosts => Note::new("brick-unconfirmed").with("hosts", hosts).with("port", wire::AGENT_PORT),
    })
}

/// Runs before each start of the brick.
pub fn check_start(directory: &Path) -> Result<(), Error> {
    let clear = || drop(fs::remove_file(START_PENDING_FILE));
    let watch = brick::require_startable(directory).and_then(|()| read_config(BRICK_DIR)).inspect_err(|_| clear())?;
    let _ = Path::new(START_PENDING_FILE).parent().map(fs::create_dir_all);
    let mut grace_since = read::<Duration>(Path::new(START_PENDING_FILE));
    publish(START_PENDING_FILE, &grace_since)?;
    let (deadline, mut admitted_at) = (clock::now() + ATTEMPT_TIMEOUT, None);
    loop {
        let (file, mut view) = load(&watch, peers::query_all(&watch)).inspect_err(|_| clear())?;
        let (before, admission) = (view.own.ledger.clone(), view.admission());
        view.own.ledger.excluded = view.exclusion();
        grace_since = (admission == Admission::StartAfterGrace).then(|| grace_since.unwrap_or_else(clock::now));
        let refusal = start_blocker(&watch, &view)
            .filter(|_| grace_since.is_none_or(|since| clock::now() < since + GRACE_PERIOD));
        let refusal = withdrawal::reason().or(refusal);
        // A partition can end for one peer first, but `isolation::rejoin` needs both.
        let awaits_peer = refusal.is_none() && isolation::has_stopped_brick() && !view.unreachable().is_empty();
        if awaits_peer && clock::now() < *admitted_at.get_or_insert_with(clock::now) + ATTEMPT_TIMEOUT {
            drop(file);
            thread::sleep(INTERVAL);
            continue;
        }
        for position in view.unreachable().into_iter().filter(|_| refusal.is_none()) {
            view.own.record_absence(position, Contact::Unconfirmed);
        }
        if view.own.ledger != before {
            file.store(&view.own.ledger)?;
        }
        drop(file);
        match refusal {
            None => {
                isolation::rejoin(&watch, &view).unwrap_or_else(|error| tracing::warn!(%error, "the blame remains"));
                return fs::remove_file(START_PENDING_FILE).map_err(Error::file("cannot remove", START_PENDING_FILE));
            }
            Some(note) if clock::now() >= deadline => {
                return publish(START_PENDING_FILE, &grace_since).and(Err(Error::Noted(note)));
            }
            Some(_) => thread::sleep(INTERVAL),
        }
    }
}

/// The latest query results, by brick position.
struct PeerStates {
    peers: BTreeMap<usize, Peer>,
    lost: BTreeSet<usize>,
}

/// Starts one thread per peer, so that an unreachable host does not delay the others.
pub(super) fn monitor(watch: &WatcherConfig) {
    let peers = watch.peers().into_iter().map(|position| (position, Peer::Unreachable)).collect();
    let latest = Arc::new(Mutex::new(PeerStates { peers, lost: BTreeSet::new() }));
    for position in watch.peers() {
        let latest = Arc::clone(&latest);
        thread::spawn(move || poll_peer(position, &latest));
    }
}

fn poll_peer(position: usize, latest: &Mutex<PeerStates>) {
    let (mut failures, mut logged) = (0_u32, None);
    loop {
        // During an upgrade, the binary is replaced before the configuration has the addresses.
        if let Some(watch) = read_config(BRICK_DIR).ok().filter(|watch| !watch.addresses.is_empty()) {
            let peer = peers::query(&watch, position);
            failures = if peer.is_unknown() { failures.saturating_add(1) } else { 0 };
            let mut latest = latest.lock().unwrap_or_else(PoisonError::into_inner);
            latest.peers.insert(position, peer);
            latest.lost.remove(&position);
            latest.lost.extend((failures >= LOST_AFTER_FAILURES).then_some(position));
            let error = update(&watch, &latest, position).err().map(|e| e.to_string());
            if error.is_some() && error != logged {
                tracing::warn!(error, "cannot update the brick's ledger");
            }
            logged = error;
        }
        thread::sleep(INTERVAL);
    }
}

fn update(watch: &WatcherConfig, latest: &PeerStates, position: usize) -> Result<(), Error> {
    // A disk that is not mounted yet may have the newest data, so it is not reported as empty.
    if brick::require_startable(&watch.directory).is_err()
        && mounts::find_unmounted(&watch.directory.join(DATA)).is_none()
    {
        return Report::default().publish();
    }
    let (file, mut view) = load(watch, latest.peers.clone())?;
    let before = view.own.ledger.clone();
    view.own.ledger.excluded = view.exclusion();
    if view.own.ledger.excluded.is_some() && has_process() {
        processes::kill(BRICK_UNIT);
        view.own.serving = false;
        tracing::warn!(reason = ?view.own.ledger.excluded, "stopped the brick");
    }
    match view.peers.get(&position) {
        Some(Peer::Tracked(peer)) => view.own.advance_counter(peer),
        _ if latest.lost.contains(&position) && view.own.serving => view.own.record_absence(position, Contact::Lost),
        _ => {}
    }
    if view.own.ledger != before {
        file.store(&view.own.ledger)?;
    }
    Report {
        obstacle: start_blocker(watch, &view).filter(|_| is_start_pending() || view.own.ledger.excluded.is_some()),
        rolled_back: view.rolled_back(),
        unreachable: latest.lost.iter().copied().collect(),
        in_sync: view.is_in_sync(),
        changed_directories: match view.own.arbiter {
            true => changelog::changed_directories(&watch.directory.join(DATA)),
            false => vec![],
        },
        brick: Some(view.own),
        ..Report::default()
    }
    .publish()
}
