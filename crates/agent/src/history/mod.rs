//! Records the cluster's event history, and exchanges it with the other agents. The `history` crate selects the events.
//!
//! Failover must never depend on this module. In the agent's shared status (the board), it changes only the maintenance
//! list. It runs on its own threads, and is restarted after a panic; a panic in any other thread terminates the
//! process. All disk access for records is on the [`store`]'s thread.

mod alerts;
mod local;
mod peers;
mod protocol;
mod recorder;
mod server;
mod shared;
mod store;
mod sync;
pub(crate) mod write_reports;
mod writes;

use std::net::TcpStream;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use history::record::{
    HeartbeatTracker, LocalTracker, Observer, SavedLocalState, SavedObserverState, missed_stop_event,
};
use host_system::history::position;
use host_system::{clock, json_file};
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc::{Receiver, channel};
use tokio::time::MissedTickBehavior;
use wire::history::{DIRECTORY, Event, INBOX, Record, RecorderProgress};

use self::alerts::AlertReader;
use self::recorder::Recorder;
use self::shared::{Shared, millis, uptime_ms};
use self::store::{Store, StoreHandle};
use crate::Config;
use crate::board::Board;
use crate::server::TlsHandoff;

const TICK_INTERVAL: Duration = Duration::from_millis(500);
const RESTART_DELAY: Duration = Duration::from_secs(30);
const STATE_FILE: &str = "memory.json";
/// Client probes can block until their timeout.
const PROBE_THREADS: usize = 8;
/// The number of records that are buffered while the disk hangs.
const MAX_BUFFERED_RECORDS: usize = 1000;

/// Repair events from the other threads, each with the uptime at which it occurred.
type RepairEventReceiver = std::sync::mpsc::Receiver<(Duration, Event)>;

/// The state that survives a restart. If it is lost, the current state is assumed to be recorded already.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct PersistentState {
    local: SavedLocalState,
    observer: SavedObserverState,
    last_alert: (i64, u64),
}

pub fn start(config: &Arc<Config>, board: &Arc<Board>, repairs: RepairEventReceiver) -> TlsHandoff {
    let (handoff, mut connections) = channel(16);
    let (config, board) = (Arc::clone(config), Arc::clone(board));
    let supervise = move || {
        loop {
            let attempt = || {
                let mut builder = tokio::runtime::Builder::new_current_thread();
                let runtime = builder.enable_all().max_blocking_threads(PROBE_THREADS).build()?;
                runtime.block_on(run(&config, &board, &mut connections, &repairs))
            };
            let error = catch_unwind(AssertUnwindSafe(attempt)).ok().and_then(Result::err);
            tracing::error!(?error, "history recording has failed and will be restarted");
            std::thread::sleep(RESTART_DELAY);
        }
    };
    if let Err(error) = std::thread::Builder::new().name("history".to_owned()).spawn(supervise) {
        tracing::error!(%error, "cannot start history recording");
    }
    handoff
}

async fn run(
    config: &Config,
    board: &Arc<Board>,
    connections: &mut Receiver<TcpStream>,
    repairs: &RepairEventReceiver,
) -> std::io::Result<()> {
    let (host, directory) = (config.host.as_str(), Path::new(DIRECTORY));
    let position = position::read(directory);
    let mut saved: PersistentState = json_file::read(directory.join(STATE_FILE)).unwrap_or_default();
    let store = StoreHandle::start(|| Store::open(DIRECTORY, INBOX))?;
    let shared = Shared::new(position.map(|position| position.correction_ms));
    let mut tracker = LocalTracker::new(saved.local.clone());
    let mut observer = Observer::new(saved.observer.clone(), position.and_then(|position| position.observed_until_ms));
    let (mut recorder, mut alerts) =
        (Recorder::new(host, &shared, &store, board), AlertReader::starting_after(saved.last_alert));
    let (started_ms, boot) = (uptime_ms(), local::Boot::read());
    let mut heartbeats = HeartbeatTracker::default();
    let (rebooted, paused) = (tracker.is_new_boot(&boot.id), host_system::pause::current().is_some());
    let mut interruption = position.and_then(|position| missed_stop_event(position.heartbeat?, rebooted, paused));
    let was_committing = position.is_none_or(|position| position.heartbeat.is_some());
    let mut buffered: Vec<String> = Vec::new();
    let mut ticks = tokio::time::interval(TICK_INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let server = server::Server::new(&shared, &store, board);
    while store.is_running() {
        tokio::select! {
            Some(connection) = connections.recv() => {
                server.accept(connection);
                continue;
            }
            _ = ticks.tick() => {}
        }
        recorder.update();
        let uptime_ms = uptime_ms();
        let now_ms = shared.lock().time_at(uptime_ms);
        let mut events = match now_ms {
            // MaxScale also serves while no writer sends heartbeats.
            Some(now_ms) if !config.behind_maxscale => writes::poll(&mut heartbeats, board, now_ms - uptime_ms),
            _ => vec![],
        };
        let has_resumed_commits = !was_committing && heartbeats.latest_ms().is_some();
        let is_ready = !local::is_warming_up(uptime_ms - started_ms, has_resumed_commits);
        let snapshot = is_ready.then(|| local::snapshot(board, heartbeats.is_stalled())).flatten();
        let snapshot = snapshot.map(|snapshot| shared.lock().publish(snapshot));
        let Some(now_ms) = now_ms else { continue };
        let (correction_ms, offset_ms) = (now_ms - clock::now_ms(), now_ms - uptime_ms);

        events.extend(interruption.take());
        events.extend(repairs.try_iter().map(|(at, event)| (millis(at) + offset_ms, event)));
        if let Some(snapshot) = snapshot {
            events.extend(tracker.record_boot(&boot.id).then_some((boot.at_ms + offset_ms, Event::Booted)));
            events.extend(tracker.observe(&snapshot, now_ms));
            events.extend(alerts.poll(host, correction_ms));
            events.extend(recorder.observe(&mut observer, uptime_ms));
        }
        shared.lock().observed_until_ms = observer.until_ms;
        buffered.extend(
            events.into_iter().filter_map(|(at_ms, event)| Record { at_ms, host: host.to_owned(), event }.to_line()),
        );
        buffered.drain(..buffered.len().saturating_sub(MAX_BUFFERED_RECORDS));

        let memory = PersistentState {
            local: tracker.memory.clone(),
            observer: observer.memory.clone(),
            last_alert: alerts.last,
        };
        let changed = (memory != saved).then(|| serde_json::to_vec(&memory).unwrap_or_default());
        let heartbeat = writes::latest(&heartbeats, config, board, offset_ms);
        let position = RecorderProgress { observed_until_ms: observer.until_ms, correction_ms, heartbeat };
        let lines = buffered.join("\n");
        let accepted = store.submit(move |store| {
            store.add(&lines);
            // Errors are ignored here, because `Store::add` logs an unwritable directory.
            let _ = changed.map(|memory| host_system::store::replace(&directory.join(STATE_FILE), &memory, 0o600));
            let _ = position::write(directory, &position);
        });
        if accepted {
            (buffered, saved) = (vec![], memory);
        }
    }
    Err(std::io::Error::other("the thread that writes the history has ended"))
}
