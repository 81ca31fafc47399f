//! The daemon that runs on every database host during an import. Only the one on the writer is active.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::thread::sleep;
use std::time::{Duration, Instant};

use host_database::mariadb::Session;
use host_system::Error;
use import::Plan;
use wire::Note;
use wire::database::external::ExternalServer;
use wire::database::import::{Phase, TableId, WorkerCommand};

use crate::control::{Control, INTERRUPTED};
use crate::follow::Follower;
use crate::job::Job;
use crate::lease::{Lease, LeaseObserver};
use crate::record::{self, Cursor, JOB, LEASE, PLAN, POSITION, STALE};
use crate::source::{BUSY, UNREACHABLE};
use crate::staging::Staging;
use crate::target::{self, NOT_WRITER, Target};
use crate::{publish, unit};

const POLL_INTERVAL: Duration = Duration::from_millis(250);
const STANDBY_POLL_INTERVAL: Duration = Duration::from_secs(1);
const RETRY_PAUSE: Duration = Duration::from_secs(2);
/// Consecutive errors after which the worker waits for the operator. An unreachable or busy source does not count.
const MAX_FAILURES: u32 = 3;
/// Limits refreshes, because each reads whole tables and may briefly lock the source.
const REFRESH_INTERVAL: Duration = Duration::from_secs(60);
/// Errors after which the worker gives up the lease: an interruption, or a failure or role change of the local server.
/// The next lease continues in the same phase.
const HANDOVER_ERRORS: [&str; 4] = [INTERRUPTED, NOT_WRITER, "database-silent", "galera-not-primary"];

pub fn run() -> Result<(), Error> {
    if let Some(assignment) = unit::load()? {
        serve(&Target::local()?, &assignment.id, assignment.source.as_ref());
    }
    unit::remove()
}

/// Runs the import whenever this host can take its lease. Returns when the import has ended.
pub fn serve(target: &Target, id: &str, source: Option<&ExternalServer>) {
    let (mut observer, mut last_error) = (LeaseObserver::default(), None);
    loop {
        let error = match work_if_lease_available(target, id, source, &mut observer) {
            Ok(true) => return,
            Ok(false) => None,
            // A new command is pending.
            Err(error) if error.note().code == INTERRUPTED => continue,
            Err(error) => Some(error.to_string()),
        };
        if let Some(error) = error.as_ref().filter(|_| error != last_error) {
            tracing::warn!(error, "the import waits for the local database");
        }
        last_error = error;
        sleep(STANDBY_POLL_INTERVAL);
    }
}

/// Runs the import if this host can take the lease. Returns whether the import has ended.
fn work_if_lease_available(
    target: &Target,
    id: &str,
    source: Option<&ExternalServer>,
    observer: &mut LeaseObserver,
) -> Result<bool, Error> {
    let mut session = target.reader()?;
    let is_writer = target.is_writer(&mut session)?;
    match record::read::<Job>(&mut session, JOB)?.map(|job| job.value.status) {
        Some(status) if status.id == id && status.phase.is_finished() => return Ok(true),
        Some(status) if status.id == id => {}
        // A replica may not have received the record yet.
        other => return Ok(is_writer || other.is_some_and(|other| other.id.as_str() > id)),
    }
    let Some(seen) = record::read(&mut session, LEASE)?.filter(|_| is_writer) else { return Ok(false) };
    if !observer.may_take(&seen, &target.host, !target::is_galera(&mut session)?, Instant::now()) {
        return Ok(false);
    }
    drop(session);
    let Some(lease) = Lease::take(target, id, seen.version, false)? else { return Ok(false) };
    ActiveImport::load(target, source, &lease)?.drive().map(|()| true)
}

/// The worker's state while it holds one lease.
pub(crate) struct ActiveImport<'w> {
    pub target: &'w Target,
    source: Option<&'w ExternalServer>,
    pub token: u64,
    pub control: Arc<Control>,
    /// Writes the record and applies row events.
    pub session: Session,
    pub job: Job,
    pub plan: Plan,
    pub staging: Staging,
    pub tables: BTreeSet<TableId>,
    pub cursor: Option<Cursor>,
    pub stale: BTreeSet<TableId>,
    pub follower: Option<Follower>,
    /// Queries the source for the end of its binlog.
    pub monitor: Option<Session>,
    /// Tables that binlog events have changed since their last comparison.
    pub unverified: BTreeSet<TableId>,
    /// Tables that differed from the source although their binlog events were applied.
    pub diverged: BTreeSet<TableId>,
    /// Tables for which the target has rejected an event. A second rejection defers them to the cutover.
    pub rejected: BTreeSet<TableId>,
    pub compare_time: BTreeMap<TableId, Duration>,
    pub refreshed_at: Instant,
    pub up_to_date_at: Instant,
}

impl<'w> ActiveImport<'w> {
    fn load(target: &'w Target, source: Option<&'w ExternalServer>, lease: &Lease) -> Result<Self, Error> {
        let mut session = target.bulk_writer()?;
        let (job, plan): (Job, Plan) =
            (record::read_required(&mut session, JOB)?, record::read_required(&mut session, PLAN)?);
        Ok(Self {
            target,
            source,
            token: lease.token,
            control: lease.control(),
            staging: Staging::new(&job.status.id, &plan),
            tables: plan.tables().map(|(id, _)| id).collect(),
            cursor: record::read_required(&mut session, POSITION)?,
            stale: record::read_required(&mut session, STALE)?,
            session,
            job,
            plan,
            follower: None,
            monitor: None,
            unverified: BTreeSet::new(),
            diverged: BTreeSet::new(),
            rejected: BTreeSet::new(),
            compare_time: BTreeMap::new(),
            refreshed_at: Instant::now(),
            up_to_date_at: Instant::now(),
        })
    }

    fn drive(&mut self) -> Result<(), Error> {
        let mut failures = 0;
        while !self.job.status.phase.is_finished() {
            self.control.check_cancelled()?;
            match self.advance() {
                Ok(()) => failures = 0,
                Err(error) if HANDOVER_ERRORS.contains(&error.note().code.as_str()) => return Err(error),
                Err(error) => {
                    failures += u32::from(![UNREACHABLE, BUSY].contains(&error.note().code.as_str()));
                    self.fail(&error, failures >= MAX_FAILURES)?;
                }
            }
        }
        Ok(())
    }

    fn advance(&mut self) -> Result<(), Error> {
        match self.job.status.phase {
            Phase::Aborting => self.abort(),
            _ if self.job.must_thaw() => self.thaw(),
            _ if self.job.status.has_failed => {
                sleep(POLL_INTERVAL);
                Ok(())
            }
            // This worker has the lease, so the process that was loading the dump is gone.
            Phase::Copying if self.job.status.is_dump => {
                self.job.status.outcome.notes.push(Note::new("import-job-load-interrupted"));
                self.enter(Phase::Aborting)
            }
            Phase::Copying => self.refresh(false).and_then(|()| self.enter(Phase::Following)),
            Phase::Following if self.job.has_no_cutover() => self.enter(Phase::Publishing),
            Phase::Following => self.keep_up(),
            Phase::Verifying => match self.job.order {
                Some(WorkerCommand::Verify) => self.prepare_manual_cutover(),
                Some(WorkerCommand::ManualCutover { verify_all }) => self.cut_over_manually(verify_all),
                _ => self.verify(),
            },
            Phase::CuttingOver => self.cut_over(),
            Phase::Publishing => self.publish(),
            Phase::Done | Phase::Aborted => Ok(()),
        }
    }

    fn keep_up(&mut self) -> Result<(), Error> {
        self.catch_up()?;
        let is_due = !self.unexpectedly_stale().is_empty() && self.refreshed_at.elapsed() > REFRESH_INTERVAL;
        if is_due || !self.job.is_complete {
            self.refresh(false)?;
        }
        // Keep the error of a failed cutover until the next command.
        if !self.job.is_called_off && self.job.status.error.take().is_some() {
            self.save()?;
        }
        sleep(if self.cursor.is_some() { POLL_INTERVAL } else { STANDBY_POLL_INTERVAL });
        Ok(())
    }

    /// Records an error. If that fails too, the next lease resumes from the stored record.
    fn fail(&mut self, error: &Error, is_final: bool) -> Result<(), Error> {
        tracing::warn!(%error, "a step of the import failed");
        self.reload()?;
        let phase = self.job.status.phase;
        if phase == Phase::Following {
            self.report_lag();
        }
        let is_committed = phase == Phase::Publishing && publish::has_begun(&mut self.session, &self.staging)?;
        if !is_committed {
            self.job.cancel_cutover();
        }
        let is_stuck = phase == Phase::Publishing && self.job.has_no_cutover();
        self.job.status.has_failed = !is_committed && phase != Phase::Aborting && (is_final || is_stuck);
        self.job.status.error = Some(error.note());
        self.save()?;
        // Do not pause after a cancelled cutover: the source's clients are still blocked.
        if phase == self.job.status.phase {
            sleep(RETRY_PAUSE);
        }
        Ok(())
    }

    /// Rolls back an open transaction, and reloads the record to see which writes of a failed step took effect.
    pub fn reload(&mut self) -> Result<(), Error> {
        (self.follower, self.monitor) = (None, None);
        self.session = self.target.bulk_writer()?;
        self.job = record::read_required(&mut self.session, JOB)?;
        self.stale = record::read_required(&mut self.session, STALE)?;
        self.cursor = record::read_required(&mut self.session, POSITION)?;
        Ok(())
    }

    pub fn is_deferred(&self, table: &TableId) -> bool {
        self.job.status.deferred.binary_search(table).is_ok()
    }

    pub fn source(&self) -> Result<&'w ExternalServer, Error> {
        self.source.ok_or_else(|| Error::Noted(Note::new("import-job-no-credentials").with("host", &self.target.host)))
    }

    pub fn enter(&mut self, phase: Phase) -> Result<(), Error> {
        tracing::info!(?phase, "the import enters a new phase");
        (self.job.status.phase, self.job.status.error) = (phase, None);
        self.save()
    }

    pub fn save(&mut self) -> Result<(), Error> {
        record::write(&mut self.session, self.token, JOB, &self.job)
    }
}
