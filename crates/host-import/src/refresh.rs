//! Synchronizes staged definitions and rows with the source: for the first copy, on resumption and for verification.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use host_database::copy::{CopyError, TableError, TablePair};
use host_database::mariadb::Session;
use host_system::Error;
use import::Plan;
use wire::Note;
use wire::database::import::{Severity, Stage, TableId};

use crate::catalog;
use crate::record::{self, Cursor, PLAN};
use crate::rows;
use crate::source::{self, Snapshot};
use crate::staging::Staging;
use crate::worker::ActiveImport;

const MAX_DEFAULT_JOBS: usize = 8;

pub(crate) fn require_no_errors(plan: &Plan) -> Result<(), Error> {
    match plan.check.findings.iter().find(|finding| finding.severity == Severity::Error) {
        Some(finding) => Err(Error::Noted(Note::new("import-job-check-failed").with_note("error", &finding.note))),
        None => Ok(()),
    }
}

impl ActiveImport<'_> {
    /// Synchronizes the stale (out-of-date) tables with a new snapshot, and with `verify` all others too.
    pub fn refresh(&mut self, verify: bool) -> Result<(), Error> {
        let follows = self.plan.check.follows && !self.job.options.once;
        // The snapshot should not stay open while a backlog is applied.
        self.catch_up()?;
        let mut snapshot = Snapshot::take(self.source()?, self.jobs(), follows, &self.job.options, &self.control)?;
        self.advance_to(snapshot.cursor.as_ref())?;
        // Close the binlog stream: the source would block while it is not read.
        self.follower = None;
        self.refresh_definitions(true)?;
        let extra = if verify { self.tables.clone() } else { BTreeSet::new() };
        self.synchronize(&mut snapshot.sessions, &extra, false)?;
        self.refreshed_at = Instant::now();
        self.up_to_date_at = snapshot.taken;
        Ok(())
    }

    /// Verifies all tables before a cutover. Fails if there are new account warnings that the operator has not seen.
    pub fn refresh_for_cutover(&mut self) -> Result<(), Error> {
        let logins = |notes: &[Note]| -> BTreeSet<(String, String)> {
            let names = |note: &Note| note.args.get("names").cloned().unwrap_or_default();
            let warnings_of = |note: &Note| {
                names(note).split(", ").map(|name| (note.code.clone(), name.to_owned())).collect::<Vec<_>>()
            };
            notes.iter().flat_map(warnings_of).collect()
        };
        let shown = logins(&self.job.status.login_warnings);
        self.refresh(true)?;
        let current = logins(&self.job.status.login_warnings);
        let accounts: BTreeSet<_> = current.difference(&shown).map(|(_, name)| name.as_str()).collect();
        if accounts.is_empty() {
            return Ok(());
        }
        Err(Error::Noted(Note::new("import-job-new-login-warnings").with("names", Vec::from_iter(accounts).join(", "))))
    }

    /// Applies the binlog up to its current end.
    pub fn catch_up(&mut self) -> Result<(), Error> {
        let started = Instant::now();
        let mut session = self.monitor.take().map_or_else(|| source::open_short(self.source()?), Ok)?;
        let end = if self.cursor.is_some() {
            source::cursor(&mut session)?
        } else {
            source::identity(&mut session).map(|_| None)?
        };
        self.monitor = Some(session);
        self.advance_to(end.as_ref())?;
        // Stale tables lag even at the end of the binlog.
        if self.unexpectedly_stale().is_empty() {
            self.up_to_date_at = started;
        }
        self.report_lag();
        Ok(())
    }

    /// Applies the binlog up to `end`. Without a binlog, any table may have changed, so all become stale.
    pub fn advance_to(&mut self, end: Option<&Cursor>) -> Result<(), Error> {
        match end {
            Some(end) => self.follow(end),
            None => self.mark_all_stale().and_then(|()| self.save_cursor(None)),
        }
    }

    pub fn report_lag(&self) {
        if self.cursor.is_some() {
            let lag = self.up_to_date_at.elapsed().as_secs();
            self.control.update(|progress| (progress.stage, progress.lag_seconds) = (Stage::Log, Some(lag)));
        }
    }

    /// Recomputes the plan and updates the staged definitions. Views and stored programs are test-created if they have
    /// changed or `rehearse` is set.
    pub fn refresh_definitions(&mut self, rehearse: bool) -> Result<(), Error> {
        self.control.begin(Stage::Definitions, 0, 0);
        let server = self.source()?;
        let catalog = catalog::read(&mut source::open(server)?, server, &self.job.options)?;
        let plan = catalog::plan(self.target, &catalog, &self.job.options, true)?;
        require_no_errors(&plan)?;

        let before: BTreeSet<_> = self.plan.tables().map(|(id, table)| (id, &table.create)).collect();
        let changed = plan.tables().map(|(id, table)| (id, &table.create)).filter(|table| !before.contains(table));
        // Foreign key cascades from a schema that is not imported do not appear in the binlog.
        let tables: BTreeSet<_> = plan.tables().map(|(id, _)| id).collect();
        let orphans = plan.tables().filter(|(_, table)| table.parents.iter().any(|parent| !tables.contains(parent)));
        let stale: Vec<_> = changed.map(|(id, _)| id).chain(orphans.map(|(id, _)| id)).collect();
        let objects = |plan: &Plan| plan.schemas.iter().flat_map(|schema| schema.objects.clone()).collect::<Vec<_>>();
        let rehearse = rehearse || objects(&plan) != objects(&self.plan);

        // A recreated table is empty, so mark it stale first.
        let stale = &(&self.stale | &import::connected_tables(&plan, stale)) & &tables;
        self.set_complete(stale.is_empty() && self.job.is_complete)?;
        self.save_stale(stale)?;
        record::write(&mut self.session, self.token, PLAN, &plan)?;
        self.job.status.schemas.clone_from(&plan.check.schemas);
        self.job.status.login_warnings = import::login_warnings(&plan.check);
        (self.staging, self.tables, self.plan) = (Staging::new(&self.job.status.id, &plan), tables, plan);
        self.defer(self.plan.check.deferred.clone())?;

        // Use a new session, so that the follower's session keeps its settings.
        let mut session = self.target.bulk_writer()?;
        let created = self.staging.reconcile(&mut session, &self.plan)?;
        self.mark_stale(created)?;
        if rehearse { self.staging.rehearse(&mut session, &self.plan) } else { Ok(()) }
    }

    /// Synchronizes the stale tables and verifies the `extra` ones. `is_frozen`: the source accepts no writes.
    pub fn synchronize(
        &mut self,
        sources: &mut [Session],
        extra: &BTreeSet<TableId>,
        is_frozen: bool,
    ) -> Result<(), Error> {
        let selected = self.plan.tables().filter(|(id, _)| self.stale.contains(id) || extra.contains(id));
        let pairs = selected.filter_map(|(id, table)| {
            let (staging_schema, is_stable) = (self.staging.schema(&id.schema)?, is_frozen || table.is_transactional);
            Some(TablePair { id, staging_schema, data_bytes: table.data_bytes, is_stable })
        });
        let pairs: Vec<_> = pairs.collect();
        self.set_complete(self.stale.is_empty() && self.job.is_complete)?;
        let report = rows::synchronize(sources, self.target, &pairs, &self.control);
        if let Err(CopyError::Table(table, TableError::IndexesDiffer(_))) = &report {
            // The binlog has values that were computed in another time zone, so the table cannot be followed.
            self.mark_stale([table.clone()])?;
            self.set_complete(false)?;
            self.defer([table.clone()])?;
            self.staging.discard_table(&mut self.target.bulk_writer()?, table)?;
        }
        let report = report.map_err(rows::error)?;
        tracing::info!(compared = pairs.len(), written = report.changed.len(), "synchronized tables with the source");

        // The binlog does not explain these differences. They are repaired now, but may recur before the cutover.
        let is_followed = |id: &&TableId| !self.stale.contains(id) && !self.is_deferred(id);
        let diverged: Vec<_> = report.changed.iter().filter(is_followed).cloned().collect();
        if !diverged.is_empty() {
            let names: Vec<_> = diverged.iter().map(ToString::to_string).collect();
            self.job.status.outcome.notes.push(Note::new("import-job-repaired").with("tables", names.join(", ")));
            self.diverged.extend(diverged);
        }
        if pairs.len() == self.tables.len() {
            (self.job.status.outcome.tables, self.job.status.outcome.rows) = (pairs.len() as u64, report.rows);
        }
        self.unverified.retain(|id| !pairs.iter().any(|pair| pair.id == *id));
        self.compare_time.extend(report.compare_time);
        self.save_stale(BTreeSet::new())?;
        self.job.is_complete = true;
        self.estimate_downtime();
        self.save()
    }

    /// Defers these tables, and those linked to them by foreign keys, to the cutover's write pause.
    pub fn defer(&mut self, tables: impl IntoIterator<Item = TableId>) -> Result<(), Error> {
        let all = self.job.status.deferred.iter().cloned().chain(tables).filter(|id| self.tables.contains(id));
        self.job.status.deferred = import::connected_tables(&self.plan, all).into_iter().collect();
        self.estimate_downtime();
        self.save()
    }

    /// How long a comparison of these tables takes; `None` unless this worker has measured each.
    pub fn time_to_compare<'t>(&self, tables: impl IntoIterator<Item = &'t TableId>) -> Option<Duration> {
        tables.into_iter().map(|id| self.compare_time.get(id)).sum::<Option<Duration>>()
    }

    fn estimate_downtime(&mut self) {
        let deferred = &self.job.status.deferred;
        let objects = self.plan.check.objects;
        let seconds = if let Some(time) = self.time_to_compare(deferred) {
            import::downtime_seconds(0, objects) + time.as_secs()
        } else {
            let tables = self.plan.tables().filter(|(id, _)| self.is_deferred(id));
            import::downtime_seconds(tables.map(|(_, table)| table.data_bytes).sum(), objects)
        };
        self.job.status.downtime_seconds = (!self.job.has_no_cutover()).then_some(seconds);
    }

    fn set_complete(&mut self, is_complete: bool) -> Result<(), Error> {
        if std::mem::replace(&mut self.job.is_complete, is_complete) == is_complete { Ok(()) } else { self.save() }
    }

    pub fn jobs(&self) -> usize {
        match self.job.options.jobs {
            0 => std::thread::available_parallelism().map_or(2, usize::from).clamp(2, MAX_DEFAULT_JOBS),
            jobs => jobs,
        }
    }
}
