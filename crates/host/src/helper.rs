//! The helper: serves the CLI's requests on one host, over standard input and output.
//!
//! Each request runs on its own thread; the CLI orders the steps that must not overlap. When the connection closes, the
//! helper lets running steps end and journals them, releases the run lock that this connection acquired, and exits. So
//! a CLI that exits blocks no other run, and an unresponsive CLI loses the lock when it expires.

use std::collections::BTreeMap;
use std::io::{self, BufRead, Read, Write};
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::time::{Duration, Instant};
use std::{fs, thread};

use host_database::agent;
use host_system::resources::block;
use host_system::store::Store;
use host_system::{Error, history, image, journal, lock, progress, reboot, version};
use nix::fcntl::{FcntlArg, fcntl};
use retry::Retry;
use wire::database::replication::{AgentReply, AgentRequest};
use wire::dictionary::{COMPRESSED_MARKER, Dictionary};
use wire::etcd::snapshot::{EtcdInstance, SnapshotReply, SnapshotRequest};
use wire::history::Topic;
use wire::maintenance::Drain;
use wire::message::Breakpoint;
use wire::{
    Envelope, HostRecord, LockGrant, LockRequest, Note, Outcome, Probe, Reply, Request, Resource, STATE_DIR,
    StepRequest, StepResult, code, frame,
};

use crate::{
    facts, faults, maintenance, probes, resources, revert, rollback, uninstall, updates_in_progress, validation,
};

/// How long running requests may take to finish after a disconnect, before the run lock is released.
const DISCONNECT_GRACE_PERIOD: Duration = Duration::from_secs(3);
/// How often a probe is repeated while a step waits for it.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Serves until standard input ends.
pub fn serve() -> ExitCode {
    let store = Store::new(STATE_DIR);
    let output = Arc::new(Mutex::new(io::stdout()));
    let mut input = io::stdin().lock();
    frame::raise_mmap_threshold();
    // A larger pipe saves sixteen context switches with sshd per chunk of a blob. Stdin need not be a pipe.
    let _ = fcntl(&input, FcntlArg::F_SETPIPE_SZ(1 << 20));
    let dictionary = local_dictionary(&store);
    send_reply(&output, &Envelope { id: 0, body: Reply::Dictionary(dictionary.id()) });
    let mut running = Vec::new();
    let connection = Arc::new(Connection::default());
    let code = loop {
        let request = match read_request(&mut input, &dictionary) {
            Ok(Some(request)) => request,
            Ok(None) => break ExitCode::SUCCESS,
            Err(error) => {
                let _ = writeln!(io::stderr(), "quorate helper: {error}");
                break ExitCode::from(2);
            }
        };
        let (store, output, connection) = (store.clone(), Arc::clone(&output), Arc::clone(&connection));
        running.retain(|t: &thread::JoinHandle<()>| !t.is_finished());
        running.push(thread::spawn(move || {
            let token = requested_token(&request.body);
            let reply = handle_request(&store, request.body, &connection);
            if let Some(token) = token
                && is_lock_granted(&reply)
            {
                connection.token.store(token, Ordering::SeqCst);
            }
            send_reply(&output, &Envelope { id: request.id, body: reply });
        }));
    };
    connection.disconnected.store(true, Ordering::SeqCst);
    Retry::new(DISCONNECT_GRACE_PERIOD, POLL_INTERVAL).until_true(|| running.iter().all(|thread| thread.is_finished()));
    release_lock(&store, connection.token.load(Ordering::SeqCst));
    for thread in running {
        let _ = thread.join();
    }
    code
}

fn send_reply(output: &Mutex<io::Stdout>, reply: &Envelope<Reply>) {
    if let Ok(bytes) = frame::encode(reply) {
        let mut output = output.lock().unwrap_or_else(PoisonError::into_inner);
        let length = u32::try_from(bytes.len()).unwrap_or(u32::MAX).to_be_bytes();
        let _ = output.write_all(&length).and_then(|()| output.write_all(&bytes)).and_then(|()| output.flush());
    }
}

/// The dictionary for the whole connection, even if a step changes `/etc/hosts`. On a new host, it matches no cluster.
fn local_dictionary(store: &Store) -> Dictionary {
    let manifest = store.manifest().ok().flatten();
    let hosts = manifest.and_then(|manifest| block::content(components::HOSTS_FILE.as_ref(), &manifest.cluster));
    Dictionary::from_hosts_block(&hosts.unwrap_or_default())
}

/// The state of the connection to the CLI, shared by the request threads.
#[derive(Default)]
struct Connection {
    /// The token of the run lock that this connection acquired, or 0.
    token: AtomicU64,
    disconnected: AtomicBool,
}

/// Releases the run lock after a disconnect. This is safe even if the CLI is alive and an action is still running: the
/// CLI cannot change this host without its connection, and the next lock holder has a higher token, which aborts the
/// step before its next action.
fn release_lock(store: &Store, token: u64) {
    if token > 0
        && let Err(error) = lock::request(store, &LockRequest::Release { token })
    {
        let _ = writeln!(io::stderr(), "quorate helper: {error}");
    }
}

fn is_lock_granted(reply: &Reply) -> bool {
    matches!(reply, Reply::Lock(LockGrant::Granted) | Reply::Comparison { lock: Some(LockGrant::Granted), .. })
}

/// The fencing token of a request that acquires the lock.
fn requested_token(request: &Request) -> Option<u64> {
    match request {
        Request::Lock(LockRequest::Acquire { token, .. })
        | Request::Observe { lock: Some(LockRequest::Acquire { token, .. }), .. } => Some(*token),
        _ => None,
    }
}

fn read_request(
    input: &mut impl BufRead,
    dictionary: &Dictionary,
) -> Result<Option<Envelope<Request>>, Box<dyn std::error::Error>> {
    let mut prefix = [0u8; 4];
    match input.read_exact(&mut prefix) {
        Ok(()) => {}
        Err(e) if e.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
        Err(e) => return Err(e.into()),
    }
    let (mut rest, mut head) = (input.take(frame::frame_len(prefix)? as u64), Vec::new());
    rest.read_until(0, &mut head)?;
    let mut tail = Vec::with_capacity(usize::try_from(rest.limit())?);
    rest.read_to_end(&mut tail)?;
    if rest.limit() > 0 {
        return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
    }
    if head.first() == Some(&COMPRESSED_MARKER) {
        return Ok(Some(frame::decode(&dictionary.decompress(&[head, tail].concat())?)?));
    }
    Ok(Some(frame::decode_request(&head, tail)?))
}

fn handle_request(store: &Store, request: Request, connection: &Arc<Connection>) -> Reply {
    dispatch(store, request, connection).unwrap_or_else(|error| Reply::Refused(error.note()))
}

fn dispatch(store: &Store, request: Request, connection: &Arc<Connection>) -> Result<Reply, Error> {
    if !request.is_read_only() {
        version::require_may_change(store)?;
    }
    Ok(match request {
        Request::Ping => Reply::Pong,
        Request::AgentMetrics(agent) => Reply::AgentMetrics(net::probes::http::metrics(agent)),
        Request::Facts { queries } => Reply::Facts(Box::new(facts::gather(store, &queries)?)),
        Request::Observe { resources, lock } => {
            let lock = lock.map(|l| lock::request(store, &l)).transpose()?;
            Reply::Comparison { observed: resources::observe_all(&resources, store)?, lock }
        }
        Request::Probe { probes } => Reply::Probed(probes::run_all(&probes)),
        Request::Lock(request) => {
            let grant = lock::request(store, &request)?;
            if matches!(request, LockRequest::Release { .. }) {
                journal::supersede(store)?;
            }
            Reply::Lock(grant)
        }
        Request::Finish { probes, token, generation } => {
            if generation.is_some() {
                // Reply even if this fails; `status` reports a host that has not recorded the generation.
                let _ =
                    lock::check_fencing_token(store, token).and_then(|()| progress::record_run_end(store, generation));
            }
            let reports = probes::run_all(&probes);
            let lock = lock::request(store, &LockRequest::Release { token })?;
            journal::supersede(store)?;
            Reply::Finished { reports, lock }
        }
        Request::Store { token, state } => {
            lock::check_fencing_token(store, token)?;
            // Another run may have committed after this one read the state and before it took the lock.
            if let Some(present) = store.state()?
                && (present.generation > state.generation
                    || present.cluster != state.cluster
                    || (present.generation == state.generation && present.file != state.file))
            {
                let note =
                    Note::new("state-newer").with("generation", present.generation).with("cluster", present.cluster);
                return Err(Error::Noted(note));
            }
            store.set_state(&state)?;
            version::record(store)?;
            Reply::Stored
        }
        Request::Kept => {
            let (state, progress) = (store.state()?, progress::read_progress(store)?);
            let (maintenance, image) = (host_system::maintenance::current_list(), image::current_condition());
            Reply::Kept(Box::new(HostRecord { state, progress, maintenance, image, version: version::read(store) }))
        }
        Request::Revisions => Reply::Revisions(store.revisions()),
        Request::Logs(request) => Reply::Logs(crate::logs::read(&request)?),
        Request::Sql(statement) => Reply::Rows(host_database::mariadb::external::execute(&statement)?),
        Request::Reboot => {
            reboot::schedule()?;
            Reply::Noted
        }
        Request::Maintenance { me, list } => {
            maintenance::record_list(store, &me, &list)?;
            Reply::Noted
        }
        Request::FenceNode { node, removed } => {
            host_kubernetes::fence(&node, removed)?;
            Reply::Noted
        }
        Request::Drain(Drain::Pods) => {
            host_kubernetes::drain_for_maintenance()?;
            Reply::Noted
        }
        Request::Drain(Drain::Connections { ports, limit_s }) => {
            host_service::hooks::await_drained(&ports, Duration::from_secs(limit_s.into()));
            Reply::Noted
        }
        Request::Access(request) => Reply::Access(host_kubernetes::handle_kubeconfig_request(&request)?),
        Request::Begin { token, begun } => {
            lock::check_fencing_token(store, token)?;
            version::record(store)?;
            progress::record_run_start(store, begun)?;
            Reply::Noted
        }
        Request::End { token, generation } => {
            lock::check_fencing_token(store, token)?;
            version::record(store)?;
            progress::record_run_end(store, generation)?;
            Reply::Noted
        }
        Request::Addressed { token, generation } => {
            lock::check_fencing_token(store, token)?;
            progress::record_vip_generation(store, generation)?;
            Reply::Noted
        }
        Request::Withdraw { token, cluster, delete_data } => {
            lock::check_fencing_token(store, token)?;
            let (removed, kept) = uninstall::uninstall(store, &cluster, delete_data)?;
            Reply::Withdrawn { removed, kept }
        }
        Request::Validate { steps } => {
            let warnings: Vec<_> =
                steps.iter().map(|resources| validation::validate_step(resources)).collect::<Result<_, _>>()?;
            Reply::Validated(warnings.concat())
        }
        Request::Revert { token, cluster, units } => {
            lock::check_fencing_token(store, token)?;
            revert::restore_pending(store, &cluster, &units)?;
            Reply::Noted
        }
        Request::Act(act) => Reply::Acted(run_step_with_timeout(store, act, connection)),
        Request::Inject(injection) => {
            lock::check_fencing_token(store, injection.token)?;
            // Recorded first, because nothing can be written after a reset.
            history::record_event(Topic::Fault, None, injection.fault.note());
            faults::inject(store, &injection)?;
            Reply::Injected
        }
        Request::Undo { id } => {
            faults::undo(store, &id)?;
            Reply::Undone
        }
        Request::Database(request) => forward_to_agent(&request),
        Request::Pause(pause) => {
            pause.as_ref().map_or_else(crate::pause::end, crate::pause::begin)?;
            Reply::Noted
        }
        Request::VerifyTables => {
            Reply::Verified(host_database::galera::verify(&|| connection.disconnected.load(Ordering::SeqCst)))
        }
        Request::InspectTables => {
            Reply::Verified(host_database::mariadb::damage::inspect(&|| connection.disconnected.load(Ordering::SeqCst)))
        }
        Request::Backup(request) => {
            let is_disconnected = || connection.disconnected.load(Ordering::SeqCst);
            Reply::Backup(Box::new(host_backup::handle_request(
                request,
                &is_disconnected,
                host_storage::glusterfs::peers::ensure_current,
            )?))
        }
        Request::Import(request) => Reply::Import(Box::new(host_import::handle_request(request, &|| {
            connection.disconnected.load(Ordering::SeqCst)
        })?)),
        Request::Snapshot(request) => Reply::Snapshot(snapshot(request)?),
        Request::EnginesHeld { digest } => {
            let (bytes, whole) = image::upload_progress(&digest)?;
            Reply::Engines { bytes, whole }
        }
        Request::EnginesExport { digest, at } => Reply::EnginesChunk(image::export(&digest, at)?),
        Request::Engines { digest, checksum, size, at, ahead, data } => {
            let (bytes, whole) = if ahead {
                image::buffer_chunk(&digest, &data)
            } else {
                image::receive(store, &digest, &checksum, size, at, &data)
            }?;
            Reply::Engines { bytes, whole }
        }
        Request::Bootstrap(request) => Reply::Bootstrap(host_registry::handle_request(request)?),
        Request::History(request) => history::handle_request(store, request)?.map_or(Reply::Noted, Reply::History),
        Request::Upload(request) => Reply::Upload(host_system::resources::upload::handle_request(store, request)?),
        Request::Residue => Reply::Residue(faults::residue(store)?),
        Request::HangUp { token, address } => {
            lock::check_fencing_token(store, token)?;
            host_system::network::close_connections_to(address)?;
            Reply::Noted
        }
    })
}

fn snapshot(request: SnapshotRequest) -> Result<SnapshotReply, Error> {
    match request {
        SnapshotRequest::Take(instance) => {
            let client = host_etcd::Client::new(&if instance == EtcdInstance::Cluster {
                host_etcd::local_access()
            } else {
                host_etcd::kubernetes_access()
            });
            host_etcd::snapshot::take(&client.map_err(|t| Error::Noted(Note::new("snapshot-failed").with("error", t)))?)
        }
        SnapshotRequest::Open { of, name, identity } => host_backup::open_snapshot(of, &name, &identity),
        SnapshotRequest::OpenAuthorities { name, identity } => host_backup::open_pki(&name, &identity),
        SnapshotRequest::Read { at } => host_etcd::snapshot::read(at),
        SnapshotRequest::Write { at, data } => host_etcd::snapshot::write(at, &data),
        SnapshotRequest::Drop => host_etcd::snapshot::remove_staged(),
    }
}

/// Forwards a query or command about the replicated database to the agent.
fn forward_to_agent(request: &AgentRequest) -> Reply {
    // A running load of restored tables would lose the server that it writes to.
    if matches!(request, AgentRequest::Switchover { .. })
        && let Some(what) = host_backup::load_in_progress()
    {
        return Reply::Database(AgentReply::Refused(Note::new("switchover-while-loading").with("what", what)));
    }
    match agent::send_request(request) {
        Ok(reply) => Reply::Database(reply),
        Err(error) => Reply::Refused(Note::new("agent-socket-silent").with("error", error)),
    }
}

/// A running step's state: its current activity for the timeout message, and whether it is cancelled.
struct StepProgress {
    activity: Mutex<String>,
    warnings: Mutex<Vec<Note>>,
    cancelled: AtomicBool,
    connection: Arc<Connection>,
}

impl StepProgress {
    fn set_activity(&self, activity: String) {
        *self.activity.lock().unwrap_or_else(PoisonError::into_inner) = activity;
    }
}

fn run_step_with_timeout(store: &Store, step: StepRequest, connection: &Arc<Connection>) -> StepResult {
    let started = Instant::now();
    let limit = Duration::from_millis(step.timeout_ms);
    let progress = Arc::new(StepProgress {
        activity: Mutex::default(),
        warnings: Mutex::default(),
        cancelled: AtomicBool::new(false),
        connection: Arc::clone(connection),
    });
    let (sender, receiver) = mpsc::channel();
    {
        let (store, progress) = (store.clone(), Arc::clone(&progress));
        thread::spawn(move || {
            let mut changed = Vec::new();
            let failure = run_step(&store, &step, &progress, &mut changed).err().map(|e| e.note());
            let _ = sender.send((changed, failure));
        });
    }
    let (changed, failure) = receiver.recv_timeout(limit).unwrap_or_else(|_| {
        progress.cancelled.store(true, Ordering::SeqCst);
        let activity = progress.activity.lock().unwrap_or_else(PoisonError::into_inner).clone();
        (vec![], Some(Note::new(code::STEP_TIMEOUT).with("seconds", limit.as_secs()).with("doing", activity)))
    });
    let warnings = progress.warnings.lock().unwrap_or_else(PoisonError::into_inner).clone();
    StepResult { changed, failure, warnings, took_ms: u64::try_from(started.elapsed().as_millis()).unwrap_or(u64::MAX) }
}

fn run_step(
    store: &Store,
    step: &StepRequest,
    progress: &StepProgress,
    changed: &mut Vec<String>,
) -> Result<(), Error> {
    lock::check_fencing_token(store, step.token)?;
    journal::append(store, &step.run, &step.step, Outcome::Intent)?;
    pause_for_test(step, Breakpoint::BeforeAction);
    let outcome = apply_all(store, step, progress, changed).map_err(|error| blame_server_settings(step, error));
    // If the lock was lost, the staged files belong to the next run.
    if step.resources.iter().any(|r| matches!(r, Resource::Upload(_)))
        && lock::check_fencing_token(store, step.token).is_ok()
    {
        host_system::resources::upload::discard_staged(store);
    }
    pause_for_test(step, Breakpoint::BeforeResult);
    let entry = match &outcome {
        Ok(()) => Outcome::Done,
        Err(error) => Outcome::Failed(error.note().to_string()),
    };
    journal::append(store, &step.run, &step.step, entry)?;
    outcome
}

/// Attributes a server's failure to start to the settings, if this step contains them.
fn blame_server_settings(step: &StepRequest, error: Error) -> Error {
    let why = error.note();
    let has_settings = step.resources.iter().any(|resource| matches!(resource, Resource::ServerSettings { .. }));
    if has_settings && [code::UNIT_FAILED, code::STEP_STUCK].contains(&why.code.as_str()) {
        return Error::Noted(Note::new("settings-fatal").with_note("why", &why));
    }
    error
}

fn apply_all(
    store: &Store,
    step: &StepRequest,
    progress: &StepProgress,
    changed: &mut Vec<String>,
) -> Result<(), Error> {
    let mut fingerprints = BTreeMap::new();
    let replacements = std::path::Path::new(updates_in_progress::DIRECTORY);
    while updates_in_progress::has_other_run(replacements, step.token) {
        if progress.cancelled.load(Ordering::SeqCst) {
            return Err(Error::Noted(Note::new(code::STEP_CANCELLED)));
        }
        thread::sleep(POLL_INTERVAL);
    }
    let _setting_up = image::batch::wait_or_register(&step.resources);
    let mut transaction = revert::Transaction::begin(store, step)?;
    let applied = if step.rolls_back {
        let _replacing = updates_in_progress::begin(replacements, step.token)?;
        // A failure of one unit does not skip the others.
        let mut apply = |part: StepRequest| {
            let mut done = BTreeMap::new();
            rollback::replace(store, &part, |subset| apply_each(store, subset, progress, changed, &mut done))?;
            fingerprints.append(&mut done);
            Ok(())
        };
        rollback::by_unit(step).into_iter().map(&mut apply).collect::<Vec<_>>().into_iter().collect()
    } else {
        apply_each(store, step, progress, changed, &mut fingerprints)
    };
    store.record_fingerprints(fingerprints)?;
    let outcome = applied.and_then(|()| await_all(&step.awaits, progress, &mut transaction));
    transaction.finish(outcome, changed)
}

fn apply_each(
    store: &Store,
    step: &StepRequest,
    progress: &StepProgress,
    changed: &mut Vec<String>,
    fingerprints: &mut BTreeMap<String, String>,
) -> Result<(), Error> {
    let mut validation = validation::Validation::new(&step.resources);
    for resource in &step.resources {
        let warnings = validation.check(resource)?;
        progress.warnings.lock().unwrap_or_else(PoisonError::into_inner).extend(warnings);
        if progress.cancelled.load(Ordering::SeqCst) {
            return Err(Error::Noted(Note::new(code::STEP_CANCELLED)));
        }
        // Checked before each change, because the lock may have passed to another run during the previous one.
        lock::check_fencing_token(store, step.token)?;
        progress.set_activity(resource.key());
        if resources::apply(resource, store, &step.cluster)? {
            changed.push(resource.key());
        }
        fingerprints.insert(resource.key(), resources::fingerprint(resource));
    }
    Ok(())
}

/// Failures that waiting does not fix: a server that exits at startup, or a replica whose data cannot be copied again.
const PERMANENT_FAILURES: [&str; 4] = [
    code::DATABASE_NOT_STARTED,
    code::REPLICATION_START_FAILS,
    code::REPLICATION_START_FAILS_ALONE,
    code::REPLICATION_COPY_FAILS,
];
/// How long such a failure is tolerated: the disk may be full only briefly, or the source of the copy may be busy.
const PERMANENT_FAILURE_TIMEOUT: Duration = Duration::from_secs(90);

/// Repeats the probes until all have passed. The step's timeout ends the wait; a persistent failure ends it earlier.
fn await_all(
    awaited: &[Probe],
    progress: &StepProgress,
    transaction: &mut revert::Transaction<'_>,
) -> Result<(), Error> {
    let mut pending: Vec<Probe> = awaited.to_vec();
    let mut failing_since: Option<Instant> = None;
    loop {
        let mut reports = probes::run_all(&pending);
        // A read-only etcd member has rejoined its quorum. Its alarm outlasts restarts; the final check reports it.
        for report in &mut reports {
            report.ok |= report.readings.contains_key(wire::READ_ONLY);
        }
        pending = pending.into_iter().zip(&reports).filter(|(_, r)| !r.ok).map(|(p, _)| p).collect();
        let Some(waiting) = reports.iter().find(|r| !r.ok) else { return Ok(()) };
        transaction.detect_crash_loop()?;
        let permanent = reports
            .iter()
            .filter(|r| !r.ok)
            .find_map(|r| r.note.as_ref().filter(|n| PERMANENT_FAILURES.contains(&&*n.code)));
        failing_since = permanent.map(|_| failing_since.unwrap_or_else(Instant::now));
        if let (Some(why), Some(since)) = (permanent, failing_since)
            && since.elapsed() >= PERMANENT_FAILURE_TIMEOUT
        {
            return Err(Error::Noted(
                Note::new(code::STEP_STUCK).with("seconds", PERMANENT_FAILURE_TIMEOUT.as_secs()).with_note("why", why),
            ));
        }
        let note = waiting.note.as_ref().map(ToString::to_string).unwrap_or_default();
        progress.set_activity(format!("{}/{}: {note}", waiting.component, waiting.name));
        if progress.cancelled.load(Ordering::SeqCst) || progress.connection.disconnected.load(Ordering::SeqCst) {
            return Err(Error::Noted(Note::new(code::STEP_CANCELLED)));
        }
        thread::sleep(POLL_INTERVAL);
    }
}

/// This file tells a test that the helper has paused and can be killed. It does not survive a power loss.
const PAUSE_MARKER: &str = "/run/quorate-held";

fn pause_for_test(step: &StepRequest, point: Breakpoint) {
    if step.hold == Some(point) {
        let _ = fs::write(PAUSE_MARKER, format!("{} {}\n", step.run, step.step));
        loop {
            thread::park();
        }
    }
}
