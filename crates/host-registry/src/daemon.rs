//! The daemon of a bootstrap host. It lets the host serve only with the newest generation, scrubs its blobs, fetches
//! damaged or missing ones from the peer, and updates the pair's DNS record if there is one.
//!
//! Each task has its own thread, so that a long copy does not delay a failover.

use std::fs;
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr, TcpStream};
use std::os::unix::fs::MetadataExt;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread::{self, sleep};
use std::time::{Duration, Instant, SystemTime};

use host_system::Error;
use host_system::clock::now_ms;
use host_system::probes::has_address;
use net::probes::PROBE_TIMEOUT;
use net::registry::BootstrapHostState;
use wire::registry::{
    ActiveSelection, DIRECTORY, DaemonStatus, Digest, Generation, NameRouting, Revision, SERVING_FLAG, STATUS_FILENAME,
    Settings, UPLOADS_FILE,
};
use wire::{Note, PROGRAM};

use super::blobs::BlobStore;
use super::dns_failover::{self, Round};
use super::revision::{self, UPLOADS_BEHIND};
use super::{
    NEWEST_GENERATION_FILE, OUT_OF_SERVICE_FILE, connect, newest_generation, publish, read, repair,
    requested_switchover, runtime_path, scrub, settings, status, take_out_of_service, witness,
};

const ROUND_INTERVAL: Duration = Duration::from_millis(400);
/// How long the peer may fail to serve before the DNS name fails over.
const FAILOVER_DELAY: Duration = Duration::from_millis(1500);
/// How long the peer may ignore TCP handshakes, which its kernel answers even under load and during a service restart.
/// It is short, because clients also wait for the TTL.
const UNRESPONSIVE_AFTER: Duration = Duration::from_millis(700);
/// Short, so that a lost packet fails only one attempt.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_millis(200);
/// How long a successful fetch from the peer is cached while its status is unchanged. The peer's own probes cover that
/// time.
const PEER_CACHE_TTL: Duration = Duration::from_secs(3);
/// How long a host waits after boot for another host to report the newest generation.
const BOOT_GRACE_PERIOD: Duration = Duration::from_secs(30);
/// How long a host with damaged blobs stays active while it fetches intact copies from the peer.
const REPAIR_GRACE_PERIOD: Duration = Duration::from_secs(15);
/// The minimum interval between scans for changed or missing blobs.
const SCAN_INTERVAL: Duration = Duration::from_secs(2);
/// The interval of full scrubs.
const SCRUB_INTERVAL_S: i64 = 86_400;
/// The longest time for which a bundle push postpones a scrub.
const MAX_SCRUB_DELAY_S: i64 = 600;
/// Files in the blob store: the start time of the last full scrub, and the selected active host.
const LAST_SCRUB_FILE: &str = "scrubbed";
const ACTIVE_HOST_FILE: &str = "choice.json";
/// In the blob store: the revision that this host must reach before it serves again.
const REQUIRED_REVISION_FILE: &str = "required-revision.json";
/// The maximum number of damaged items that are reported by name.
const MAX_REPORTED_NAMES: usize = 6;

/// State shared between the threads.
#[derive(Default)]
struct SharedState {
    status: DaemonStatus,
    /// The peer's generation, if it is newer.
    newer_generation: Option<Generation>,
    /// The digest of the peer's upload list.
    peer_uploads: Option<Digest>,
    /// The peer's [`Revision::uploads`].
    peer_upload_count: u64,
    /// Whether the two upload lists have been compared since the daemon started.
    uploads_compared: bool,
    /// Whether uploads that this host has lost are being copied.
    copying_uploads: bool,
    /// Since when the peer has answered no TCP handshake.
    peer_unresponsive_since: Option<Instant>,
}

/// Timestamps that persist between rounds.
struct Timers {
    started: Instant,
    peer_served: Option<Instant>,
    /// The time of the last successful fetch from the peer, and its status then.
    fetched: Option<(Instant, BootstrapHostState)>,
    /// Since when this host has been damaged while the peer is intact.
    damaged_since: Option<Instant>,
}

struct Daemon {
    store: BlobStore,
    state: Mutex<SharedState>,
}

/// Runs until the binary is replaced. `serve_uploads` gets its own thread.
pub fn run_daemon(serve_uploads: fn() -> std::io::Result<()>) -> Result<(), Error> {
    settings()?;
    let state = SharedState { status: status().unwrap_or_default(), ..SharedState::default() };
    let daemon: &Daemon = Box::leak(Box::new(Daemon { store: BlobStore::new(DIRECTORY), state: Mutex::new(state) }));
    let workers = [Daemon::scrub, Daemon::repair, Daemon::probe_peer, Daemon::maintain_dns_record]
        .map(|task| thread::spawn(move || task(daemon)));
    let uploads =
        thread::spawn(move || serve_uploads().unwrap_or_else(|error| tracing::error!(%error, "cannot serve uploads")));
    let binary_inode = || fs::metadata(PROGRAM).ok().map(|file| file.ino());
    let (initial_inode, mut timers) =
        (binary_inode(), Timers { started: Instant::now(), peer_served: None, fetched: None, damaged_since: None });
    while binary_inode() == initial_inode && !workers.iter().chain([&uploads]).any(thread::JoinHandle::is_finished) {
        daemon.round(&settings()?, &mut timers)?;
        sleep(ROUND_INTERVAL);
    }
    Ok(())
}

/// The peer's status, and whether it serves content.
fn query_peer(
    settings: &Settings,
    address: IpAddr,
    fetched: &mut Option<(Instant, BootstrapHostState)>,
) -> Option<(BootstrapHostState, bool)> {
    let client = connect(&settings.service, address, PROBE_TIMEOUT);
    let last = fetched.take();
    let facts = client.query_state().ok()?;
    *fetched = last.filter(|(fetched_at, cached)| fetched_at.elapsed() < PEER_CACHE_TTL && *cached == facts);
    if fetched.is_none() && client.check_serving(&facts).is_ok() {
        *fetched = Some((Instant::now(), facts.clone()));
    }
    Some((facts, fetched.is_some()))
}

impl Daemon {
    fn state(&self) -> MutexGuard<'_, SharedState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn round(&self, settings: &Settings, since: &mut Timers) -> Result<(), Error> {
        let peer_in_doubt =
            settings.peer.is_some() && (since.peer_served.is_none() || !self.state().status.peer_serves);
        let (peer, responses) = thread::scope(|scope| {
            let witnesses = settings.witnesses.iter().filter(|_| peer_in_doubt);
            let requests: Vec<_> = witnesses.map(|address| scope.spawn(|| witness::fetch(*address))).collect();
            let peer = settings.peer.as_ref().and_then(|peer| query_peer(settings, peer.address, &mut since.fetched));
            (peer, requests.into_iter().filter_map(|requests| requests.join().ok()).collect::<Vec<_>>())
        });
        let reports: Vec<_> = responses.iter().flatten().copied().collect();
        let witnessed = reports.iter().map(|report| report.generation).max();
        let peer_serves = peer.as_ref().is_some_and(|(_, serves)| *serves);
        if peer_serves {
            since.peer_served = Some(Instant::now());
        }
        let peer = peer.map(|(seen, _)| seen);
        let (newest, wanted) = self.compare_generations(peer.as_ref(), witnessed);
        let behind = wanted.is_some() || self.store.current().map_or(0, |current| current.number) < newest;
        let flag = runtime_path(SERVING_FLAG);
        let alone = settings.peer.is_some() && peer.is_none() && witnessed.is_none();
        let unconfirmed = alone && newest > 0 && !flag.exists();
        let in_boot_grace = unconfirmed && since.started.elapsed() < BOOT_GRACE_PERIOD;
        // A host that has missed a CA rotation may have missed pushes and uploads too, but cannot verify any witness
        // report.
        let untrusted = unconfirmed && responses.contains(&Err(witness::NoReport::Untrusted));
        // A host that was restored from a snapshot can have the newest generation, but outdated tags.
        let peer_status = peer.as_ref().map(|seen| &seen.status);
        let (own, replicated) = self.revisions(peer_status, &reports);
        let peer_count = peer_status.map_or(0, |peer_status| peer_status.revision.uploads);
        let withheld =
            read(runtime_path(OUT_OF_SERVICE_FILE)).or_else(|| revision::staleness(own, peer_status, replicated));
        let withheld = withheld.or_else(|| untrusted.then(|| Note::new("bootstrap-witnesses-untrusted")));
        let withheld = withheld.or_else(|| in_boot_grace.then(|| Note::new("bootstrap-unsure")));
        // Comparing the lists also detects uploads that no revision has counted, such as those of an earlier release.
        let peer_uploads = peer.as_ref().and_then(|seen| seen.status.uploads.clone());
        let uploads = self.store.uploads_digest();
        let unverified = !flag.exists() && !self.state().uploads_compared;
        let outdated =
            peer_uploads.is_some() && peer_uploads != uploads && (unverified || self.state().copying_uploads);
        let defers = outdated && (peer_serves || since.started.elapsed() < BOOT_GRACE_PERIOD);
        let withheld = withheld.or_else(|| defers.then(|| Note::new(UPLOADS_BEHIND)));
        let peer_is_intact = peer_serves && peer.as_ref().is_some_and(|seen| seen.status.damaged_count == 0);
        let only_peer_is_intact = peer_is_intact && self.state().status.damaged_count > 0;
        since.damaged_since = only_peer_is_intact.then(|| since.damaged_since.unwrap_or_else(Instant::now));
        let yields = since.damaged_since.is_some_and(|since| since.elapsed() > REPAIR_GRACE_PERIOD);
        match (behind || withheld.is_some(), flag.exists()) {
            (true, true) => fs::remove_file(&flag).map_err(Error::file("cannot remove", &flag))?,
            (false, false) => publish(&flag, &true)?,
            _ => {}
        }
        let overdue = peer_in_doubt && since.peer_served.unwrap_or(since.started).elapsed() > FAILOVER_DELAY;
        let is_unresponsive =
            self.state().peer_unresponsive_since.is_some_and(|since| since.elapsed() > UNRESPONSIVE_AFTER);
        let peer_lost = !peer_serves && (overdue || (is_unresponsive && since.peer_served.is_some()));
        let choice =
            self.select_active_host(settings, peer.and_then(|seen| seen.status.choice), peer_serves, peer_lost);
        let host = settings.me.host.clone();
        let on_standby = choice.host == host && host != settings.primary;
        let current_status = {
            let mut state = self.state();
            let (status, choice) = (state.status.clone(), Some(choice));
            *state = SharedState {
                status: DaemonStatus {
                    host,
                    newest,
                    behind,
                    withheld,
                    yields,
                    peer_serves,
                    choice,
                    on_standby,
                    uploads,
                    revision: own,
                    replicated,
                    ..status
                },
                newer_generation: wanted,
                peer_uploads,
                peer_upload_count: peer_count,
                uploads_compared: state.uploads_compared,
                copying_uploads: state.copying_uploads,
                peer_unresponsive_since: state.peer_unresponsive_since,
            };
            state.status.clone()
        };
        if status().as_ref() != Some(&current_status) {
            tracing::info!(newest, behind, peer_serves, on_standby, damaged = current_status.damaged_count);
            publish(runtime_path(STATUS_FILENAME), &current_status)?;
        }
        Ok(())
    }

    /// The newest known generation number, and the peer's generation if it must still be fetched.
    fn compare_generations(
        &self,
        peer: Option<&BootstrapHostState>,
        witnessed: Option<u64>,
    ) -> (u64, Option<Generation>) {
        let own = self.store.current();
        let newer = |other: &Generation| own.as_ref().is_none_or(|own| other.rank() > own.rank());
        // The second host of a push has the generation staged, and must keep serving until it has activated it too.
        let followed =
            |other: &Generation| self.store.is_staged(other) && repair::activate_if_newer(&self.store, other).is_ok();
        let wanted = peer.and_then(|seen| seen.generation.clone()).filter(|other| newer(other) && !followed(other));
        let reported = peer.map(|seen| seen.generation_number().max(seen.status.newest)).max(witnessed).unwrap_or(0);
        // Also use the number in memory, because a full disk may have prevented saving it.
        let (known, reported) = (newest_generation(), reported.max(self.state().status.newest));
        if reported > known {
            let _ = publish(self.store.root.join(NEWEST_GENERATION_FILE), &reported);
        }
        (reported.max(known), wanted)
    }

    /// This host's revision, and the highest that both hosts have reached. Call it after the other hosts have
    /// responded, or their reports could be newer than the local revision that was read.
    fn revisions(&self, peer: Option<&DaemonStatus>, reports: &[witness::Report]) -> (Revision, Revision) {
        let (own, path) = (self.store.revision(), self.store.root.join(REQUIRED_REVISION_FILE));
        let required: Revision = read(&path).unwrap_or_default();
        let known = required.max(self.state().status.replicated);
        let recorded = reports.iter().map(|report| report.replicated).fold(known, Revision::max);
        let replicated = revision::replicated(own, peer, recorded);
        // Persist it: the host must stay out of service after a reboot, when the peer and witnesses may be offline.
        if replicated > own.max(required) {
            let _ = publish(&path, &replicated);
        }
        (own, replicated)
    }

    fn select_active_host(
        &self,
        settings: &Settings,
        peer_selection: Option<ActiveSelection>,
        peer_serves: bool,
        peer_lost: bool,
    ) -> ActiveSelection {
        let (path, me) = (self.store.root.join(ACTIVE_HOST_FILE), settings.me.host.as_str());
        let peer = settings.peer.as_ref().map(|peer| peer.host.as_str());
        let stored = read::<ActiveSelection>(&path);
        let all = [stored.clone(), self.state().status.choice.clone(), peer_selection].into_iter().flatten();
        let known = all.filter(|choice| choice.host == me || Some(choice.host.as_str()) == peer).max();
        let known = known.unwrap_or_else(|| ActiveSelection { since_ms: 0, host: settings.primary.clone() });
        let choice = match settings.front {
            NameRouting::Vip(address) if has_address(address) => dns_failover::move_to(known, me, now_ms()),
            NameRouting::Vip(_) | NameRouting::Outside => known,
            NameRouting::Dns { .. } => {
                let fetched = connect(&settings.service, settings.me.address, PROBE_TIMEOUT).query_and_check();
                let (serves, switchover) = (fetched.is_ok_and(|seen| !seen.status.yields), requested_switchover());
                let round = Round {
                    me,
                    peer,
                    serves,
                    peer_serves,
                    peer_lost,
                    switchover: switchover.as_deref(),
                    now_ms: now_ms(),
                };
                dns_failover::choose(known, round)
            }
        };
        if stored.as_ref() != Some(&choice) {
            let _ = publish(&path, &choice);
        }
        choice
    }

    fn scrub(&self) {
        let path = self.store.root.join(LAST_SCRUB_FILE);
        let mut full_scrub_s: i64 = read(&path).unwrap_or(0);
        let mut last_scan_s = full_scrub_s;
        // The list of uploads is written before their links, so a crash can leave links missing.
        if self.store.uploads_digest().is_some() {
            let _ = self.store.relink();
        }
        loop {
            let now_s = now_ms() / 1000;
            let due = !(0..SCRUB_INTERVAL_S).contains(&(now_s - full_scrub_s));
            // New blobs were hashed on arrival, and the push needs the disk and the CPU.
            if self.store.received_within(SCAN_INTERVAL) && (0..MAX_SCRUB_DELAY_S).contains(&(now_s - last_scan_s)) {
                sleep(SCAN_INTERVAL);
                continue;
            }
            let started = Instant::now();
            // Throttle to a quarter of the time, so that clients are not slowed. File timestamps can lag the clock by a
            // tick.
            let passed = scrub::verify_blobs(&self.store, (!due).then_some(last_scan_s - 1), |took| sleep(3 * took));
            last_scan_s = now_s;
            self.store.remove_expired(SystemTime::now());
            if passed.map_err(take_out_of_service).is_ok() && due {
                full_scrub_s = now_s;
                let _ = publish(&path, &full_scrub_s);
            }
            sleep((20 * started.elapsed()).clamp(SCAN_INTERVAL, 10 * SCAN_INTERVAL));
        }
    }

    /// Records the damaged items in the status, and returns whether there are any.
    fn count_damage(&self) -> bool {
        let mut damaged = self.store.damaged();
        // The peer must not be stopped until this host has copied its uploads.
        let none_yet = self.state().peer_uploads.is_some() && self.store.uploads_size() == 0;
        damaged.extend(none_yet.then(|| UPLOADS_FILE.to_owned()));
        let count = damaged.len();
        damaged.truncate(MAX_REPORTED_NAMES);
        let status = &mut self.state().status;
        (status.damaged, status.damaged_count) = (damaged, count);
        count > 0
    }

    /// Merges the peer's uploads if they have changed, or if the local list is lost.
    fn sync_uploads(&self, settings: &Settings, damaged: bool, seen: &mut Option<Digest>) -> Result<(), Error> {
        let peer_count = self.state().peer_upload_count;
        let (peer_digest, own) = (self.state().peer_uploads.clone(), self.store.uploads_digest());
        let is_lost = || own.is_none() || (damaged && self.store.uploads().is_none());
        let lags = peer_count > self.store.revision().uploads;
        if lags || (peer_digest.is_some() && ((peer_digest != *seen && peer_digest != own) || is_lost())) {
            let merged = repair::merge_peer_uploads(&self.store, settings, || self.state().copying_uploads = true);
            self.state().copying_uploads &= merged.is_err();
            merged?;
            self.store.adopt_uploads_count(peer_count)?;
            self.state().uploads_compared = true;
            *seen = peer_digest;
        }
        let needed = damaged.then(|| self.store.uploads().unwrap_or_default().catalogue().sizes);
        needed.map_or(Ok(()), |blobs| repair::fetch(&self.store, settings, &blobs))
    }

    fn repair(&self) {
        let mut seen = None;
        while let Ok(settings) = settings() {
            let started = Instant::now();
            let (damaged, scan_time) = (self.count_damage(), started.elapsed());
            let wanted = self.state().newer_generation.clone();
            let repaired = match (&wanted, self.store.current()) {
                (Some(wanted), _) => repair::catch_up(&self.store, &settings, wanted),
                (None, Some(current)) if damaged => repair::fetch_content(&self.store, &settings, &current.content),
                (None, _) => Ok(()),
            };
            let repaired = repaired.and(self.sync_uploads(&settings, damaged, &mut seen));
            let succeeded = repaired.is_ok();
            self.state().status.unmended = repaired.err().map(|error| error.note());
            if let Some(previous) = wanted.and_then(|wanted| wanted.previous).filter(|_| succeeded) {
                // Fetch the rollback generation, if there is space and the peer still has it.
                let _ = repair::fetch_content(&self.store, &settings, &previous);
            }
            sleep(if succeeded { ROUND_INTERVAL } else { SCAN_INTERVAL }.max(20 * scan_time));
        }
    }

    /// Probes the peer's TCP port. Separate from the main loop, in which a request to a lost host takes a second.
    fn probe_peer(&self) {
        while let Ok(Settings { service, peer, front, .. }) = settings() {
            let started = Instant::now();
            let failure = peer.filter(|_| matches!(front, NameRouting::Dns { .. })).and_then(|peer| {
                TcpStream::connect_timeout(&SocketAddr::new(peer.address, service.port), HANDSHAKE_TIMEOUT).err()
            });
            let unanswered = failure.is_some_and(|error| error.kind() != ErrorKind::ConnectionRefused);
            let mut state = self.state();
            state.peer_unresponsive_since = unanswered.then(|| state.peer_unresponsive_since.unwrap_or(started));
            drop(state);
            sleep(HANDSHAKE_TIMEOUT.saturating_sub(started.elapsed()));
        }
    }

    fn maintain_dns_record(&self) {
        let mut last: Option<(IpAddr, Instant)> = None;
        while let Ok(Settings { service, me, peer, front, .. }) = settings() {
            let chosen = self.state().status.choice.clone();
            let target =
                chosen.and_then(|choice| [Some(me), peer].into_iter().flatten().find(|m| m.host == choice.host));
            let due = |target: &IpAddr| {
                last.is_none_or(|(last_target, updated_at)| {
                    last_target != *target || updated_at.elapsed() > SCAN_INTERVAL
                })
            };
            match (front, target.map(|member| member.address).filter(due)) {
                (NameRouting::Dns { server, ttl_s, key }, Some(target)) => {
                    if last.is_none_or(|(last_target, _)| last_target != target) {
                        dns_failover::save_for_bind(target);
                    }
                    // Retry once, because the peer's daemon may have made the same update concurrently.
                    let update = || dns_failover::update_record(&service.name, target, server, (ttl_s, &key));
                    let note = Note::new(wire::code::BOOTSTRAP_NAME_NOT_ROUTED)
                        .with("name", &service.name)
                        .with("server", server);
                    let dns_error = update().or_else(|_| update()).err().map(|error| note.with("error", error));
                    self.state().status.unpointed = dns_error;
                    last = Some((target, Instant::now()));
                }
                (NameRouting::Dns { .. }, None) => {}
                _ => self.state().status.unpointed = None,
            }
            sleep(ROUND_INTERVAL / 4);
        }
    }
}
