//! The cutover of a source whose writes the operator stops, because the import's account lacks the privileges.
//!
//! Nothing on the source changes, and nothing keeps its clients from writing. The worker therefore works from a snapshot,
//! and publishes only if the log shows no later change to the imported schemas.

use std::thread::sleep;
use std::time::Duration;

use host_system::Error;
use wire::Note;
use wire::database::import::{Options, Phase, Schema};

use crate::source::{self, Snapshot};
use crate::worker::ActiveImport;
use crate::{catalog, freeze};

/// The imported schemas must stay unchanged for at least this long.
const MIN_IDLE_TIME: Duration = Duration::from_secs(5);
/// An open transaction of this age blocks the cutover. Younger ones can be the cloud provider's, or use other schemas.
const OPEN_TRANSACTION_SECONDS: u64 = 3;

impl ActiveImport<'_> {
    /// Does the work that needs no write pause, and finds blocking problems before the operator stops the applications.
    pub fn prepare_manual_cutover(&mut self) -> Result<(), Error> {
        self.require_log()?;
        let mut session = source::open_short(self.source()?)?;
        freeze::require_standalone(&mut session)?;
        // This call only checks that the account has the required privilege.
        freeze::oldest_uncommitted_seconds(&mut session)?;
        self.refresh_for_cutover()?;
        self.catch_up_until_close()?;
        (self.job.order, self.job.verified) = (None, Some(self.diverged.clone()));
        self.enter(Phase::Following)
    }

    pub fn cut_over_manually(&mut self, verify_all: bool) -> Result<(), Error> {
        // A repair deletes rows before it copies them, so the next attempt compares all tables.
        let suspect = self.job.verified.take().filter(|_| !verify_all);
        self.save()?;
        let server = self.source()?;
        freeze::require_standalone(&mut source::open_short(server)?)?;
        self.require_log()?;
        self.catch_up()?;
        let definitions = self.source_definitions()?;
        let mut snapshot = Snapshot::take(server, self.jobs(), true, &self.job.options, &self.control)?;
        self.advance_to(snapshot.cursor.as_ref())?;
        self.follower = None;
        self.refresh_definitions(false)?;
        self.require_log()?;
        self.synchronize(&mut snapshot.sessions, &suspect.unwrap_or_else(|| self.tables.clone()), true)?;
        snapshot.sessions.clear();
        sleep(MIN_IDLE_TIME.saturating_sub(snapshot.taken.elapsed()));

        // The log is read last, because it includes a transaction that commits meanwhile.
        let mut session = source::open_short(server)?;
        let peers = freeze::require_standalone(&mut session)?;
        if freeze::oldest_uncommitted_seconds(&mut session)? >= OPEN_TRANSACTION_SECONDS {
            return Err(Error::Noted(Note::new("import-job-open-transaction")));
        }
        // Binlog replay ignores tables and objects that the plan lacks.
        let is_redefined = self.source_definitions()? != definitions;
        self.unverified.clear();
        self.catch_up()?;
        if is_redefined || !self.stale.is_empty() || !self.unverified.is_empty() {
            return Err(Error::Noted(Note::new("import-job-writes-continue")));
        }
        self.follower = None;
        self.warn_about_writable_peers(&peers);
        self.enter(Phase::Publishing)
    }

    fn require_log(&self) -> Result<(), Error> {
        if self.plan.check.follows { Ok(()) } else { Err(Error::Noted(Note::new("import-job-manual-needs-log"))) }
    }

    /// The source's definitions without the size estimates, which change even without writes.
    fn source_definitions(&self) -> Result<Vec<Schema>, Error> {
        let (server, options) = (self.source()?, Options { skip_accounts: true, ..self.job.options.clone() });
        let mut schemas = catalog::read(&mut source::open(server)?, server, &options)?.schemas;
        for table in schemas.iter_mut().flat_map(|schema| &mut schema.tables) {
            (table.data_bytes, table.index_bytes) = (0, 0);
        }
        Ok(schemas)
    }
}
