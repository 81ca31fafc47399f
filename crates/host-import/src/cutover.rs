//! The cutover from the source to the cluster. It verifies the tables while the source still accepts writes, so that
//! the write pause covers only later changes.

mod manual;

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use host_system::Error;
use wire::Note;
use wire::database::import::{Phase, TableId, WorkerCommand};

use crate::freeze::{self, Settings};
use crate::job::Freeze;
use crate::record::{self, PLAN};
use crate::requests::unix_ms;
use crate::worker::ActiveImport;
use crate::{publish, source};

/// Writes are stopped once a round of catching up is this short.
const CAUGHT_UP_THRESHOLD: Duration = Duration::from_millis(500);
/// Catching up fails after this many consecutive rounds that are no shorter than the shortest so far.
const MAX_ROUNDS_WITHOUT_GAIN: u32 = 10;
/// How much longer than the estimated downtime the write pause may last, for additional table comparisons.
const EXTRA_COMPARE_BUDGET: Duration = Duration::from_secs(1);
const MAX_REFRESHES: u32 = 2;

impl ActiveImport<'_> {
    pub fn verify(&mut self) -> Result<(), Error> {
        freeze::require_standalone(&mut source::open_short(self.source()?)?)?;
        self.refresh_for_cutover()?;
        for refreshes in 0.. {
            self.catch_up_until_close()?;
            let unexpected = self.unexpectedly_stale();
            if self.time_to_compare(&unexpected).is_some_and(|time| time <= EXTRA_COMPARE_BUDGET) {
                break;
            }
            if refreshes == MAX_REFRESHES {
                self.defer(unexpected)?;
                let seconds = self.job.status.downtime_seconds.unwrap_or_default();
                return Err(Error::Noted(Note::new("import-job-longer-pause").with("seconds", seconds)));
            }
            self.refresh(false)?;
        }
        let settings = Settings::read(&mut source::open_short(self.source()?)?)?;
        self.job.freeze = Some(Freeze {
            resume: settings.restore_statements(),
            since_unix_ms: unix_ms(),
            to_compare: self.diverged.clone(),
        });
        self.enter(Phase::CuttingOver)
    }

    fn catch_up_until_close(&mut self) -> Result<(), Error> {
        let (mut shortest, mut rounds) = (Duration::MAX, 0);
        while shortest > CAUGHT_UP_THRESHOLD {
            let started = Instant::now();
            self.catch_up()?;
            (shortest, rounds) =
                if started.elapsed() < shortest { (started.elapsed(), 0) } else { (shortest, rounds + 1) };
            if rounds == MAX_ROUNDS_WITHOUT_GAIN {
                return Err(Error::Noted(Note::new("import-job-cannot-catch-up")));
            }
        }
        Ok(())
    }

    /// The out-of-date tables that are not deferred to the write pause, and so not part of the estimated downtime.
    pub fn unexpectedly_stale(&self) -> Vec<TableId> {
        self.stale.iter().filter(|id| !self.is_deferred(id)).cloned().collect()
    }

    /// Stops the source's writes, and synchronizes the remaining changes. A worker that takes over repeats this,
    /// because the source may have restarted meanwhile.
    pub fn cut_over(&mut self) -> Result<(), Error> {
        let server = self.source()?;
        // On MariaDB, the freeze kills all client sessions, including this one.
        self.monitor = None;
        let mut admin = source::open_short(server)?;
        let peers = freeze::require_standalone(&mut admin)?;
        freeze::freeze(&mut admin)?;
        // While the source accepts writes, every commit is briefly prepared.
        freeze::require_no_prepared(&mut admin)?;
        // An account without replication privileges cannot read the position.
        let end = if self.cursor.is_some() {
            source::cursor(&mut admin)?
        } else {
            source::cursor(&mut admin).unwrap_or_default()
        };
        self.advance_to(end.as_ref().filter(|_| self.cursor.is_some()))?;
        self.follower = None;
        self.refresh_definitions(false)?;
        // The source may have stopped logging some changes since the position was taken.
        if !self.plan.check.follows {
            self.mark_all_stale()?;
        }
        let mut extra = self.tables_to_verify_in_pause();
        // A repair deletes rows before it copies them, so the next worker must repeat an interrupted one.
        if let Some(freeze) = &mut self.job.freeze {
            freeze.to_compare.append(&mut extra);
            extra.clone_from(&freeze.to_compare);
        }
        self.save()?;
        self.synchronize(&mut source::open_all(server, self.jobs())?, &extra, true)?;
        // The session is still open, so the source has not restarted with its writable settings.
        let settings = Settings::read(&mut admin)?;
        if !settings.restore_statements().is_empty() || (end.is_some() && source::cursor(&mut admin)? != end) {
            return Err(Error::Noted(Note::new("import-job-source-written")));
        }
        if !settings.can_persist() {
            self.job.status.outcome.notes.push(Note::new("import-job-freeze-not-persistent"));
        }
        self.warn_about_writable_peers(&peers);
        self.enter(Phase::Publishing)
    }

    /// Warns about the source's former upstream servers, whose writes the cutover does not stop.
    fn warn_about_writable_peers(&mut self, peers: &[String]) {
        let (notes, note) = (&mut self.job.status.outcome.notes, Note::new("import-job-writable-peer"));
        notes.retain(|earlier| earlier.code != note.code);
        notes.extend((!peers.is_empty()).then(|| note.with("peers", peers.join(", "))));
    }

    /// The tables to compare again: all with `verify_all`, and otherwise the changed ones that fit the time budget.
    fn tables_to_verify_in_pause(&self) -> BTreeSet<TableId> {
        if self.job.order == Some(WorkerCommand::Cutover { verify_all: true }) {
            return self.tables.clone();
        }
        let mut changed: Vec<_> =
            self.unverified.iter().filter_map(|id| Some((self.compare_time.get(id)?, id))).collect();
        changed.sort();
        let mut total = Duration::ZERO;
        let affordable = changed.into_iter().take_while(|(time, _)| {
            total += **time;
            total <= EXTRA_COMPARE_BUDGET
        });
        affordable.map(|(_, id)| id).cloned().collect()
    }

    pub fn publish(&mut self) -> Result<(), Error> {
        let (staging, replace) = (&self.staging, self.job.options.replace);
        let notes = publish::publish(&mut self.target.bulk_writer()?, staging, &self.plan, replace)?;
        let outcome = &mut self.job.status.outcome;
        outcome.notes.extend(notes);
        if let Some(Freeze { resume, since_unix_ms, .. }) = &self.job.freeze {
            outcome.pause_ms = Some(unix_ms().saturating_sub(*since_unix_ms));
            outcome.resume_source = (!resume.is_empty()).then(|| resume.join("; "));
        }
        if matches!(self.job.order, Some(WorkerCommand::Cutover { .. })) && self.was_source_written() {
            self.job.status.outcome.notes.push(Note::new("import-job-written-after-cutover"));
        }
        if matches!(self.job.order, Some(WorkerCommand::ManualCutover { .. })) {
            self.job.status.outcome.notes.push(Note::new("import-job-still-writable"));
        }
        if self.job.order == Some(WorkerCommand::Publish) && !self.job.has_no_cutover() {
            self.job.status.outcome.notes.push(Note::new("import-job-without-cutover"));
        }
        self.finish(Phase::Done)
    }

    fn was_source_written(&self) -> bool {
        let end = self.source().and_then(source::open_short).and_then(|mut session| source::cursor(&mut session));
        self.cursor.is_some() && end.is_ok_and(|end| end != self.cursor)
    }

    pub fn thaw(&mut self) -> Result<(), Error> {
        let Some(Freeze { resume, .. }) = &self.job.freeze else { return Ok(()) };
        freeze::thaw(&mut source::open_short(self.source()?)?, resume)?;
        self.job.freeze = None;
        self.save()
    }

    pub fn abort(&mut self) -> Result<(), Error> {
        // An unreachable source must not keep the import from ending.
        if let (Err(error), Some(Freeze { resume, .. })) = (self.thaw(), &self.job.freeze) {
            let note = Note::new("import-job-still-frozen").with("sql", resume.join("; "));
            self.job.status.outcome.notes.push(note.with_note("error", &error.note()));
        }
        crate::staging::remove(&mut self.target.bulk_writer()?, &self.job.status.id)?;
        self.finish(Phase::Aborted)
    }

    fn finish(&mut self, phase: Phase) -> Result<(), Error> {
        self.job.order = None;
        self.session.execute("BEGIN")?;
        // The plan holds password hashes.
        record::write(&mut self.session, self.token, PLAN, &import::Plan::default())?;
        self.enter(phase)?;
        Ok(self.session.execute("COMMIT").map(drop)?)
    }
}
