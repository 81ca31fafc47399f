//! Swaps the tables that a restore has staged into the live schemas, with [`host_database::swap`].
//!
//! Triggers, views, routines, events and the foreign keys of other tables cannot move with a table, so they are recreated
//! after the swap. The whole change is recorded in the database first, so any host can complete it or roll it back.

use std::time::Duration;

use host_database::mariadb::foreign_keys::ForeignKey;
use host_database::mariadb::{SOCKET, Session, SessionError, literal, quote};
use host_database::swap::{self, Swap, TableName};
use host_system::Error;
use retry::Retry;
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::backup::{Load, RecoveryTarget, RestoreResult};
use wire::sql::quoted_string;

use super::live_server::{self, LOCK_WAIT_S};
use super::schema::{SchemaScope, charset_clause};
use super::schema_objects::{ObjectKind, SchemaObjects};
use super::script::OnRejection;
use super::staged::{LoadRecord, Phase, StagingSchemas};

/// How long one swap attempt waits for clients that use the tables. New queries queue behind it.
const SWAP_LOCK_WAIT_S: u32 = 5;
const RETRY_INTERVAL: Duration = Duration::from_secs(2);
const SWAP_TIMEOUT: Duration = Duration::from_secs(90);

/// A table's live name, and its name in a staging schema (`aside`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct TableMove {
    pub schema: String,
    pub table: String,
    pub aside: String,
    /// The index of the table's staging schema.
    #[serde(default)]
    pub place: usize,
}

impl TableMove {
    /// `schema` is the staging schema with the index `place`.
    fn to_swap_move(&self, schema: &str) -> swap::Move {
        swap::Move { live: TableName::new(&self.schema, &self.table), aside: TableName::new(schema, &self.aside) }
    }
}

/// A live schema in which tables change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SchemaChange {
    pub schema: String,
    /// Whether the restore creates the schema.
    #[serde(rename = "made")]
    pub is_new: bool,
    /// The character set and collation to set, if the schema is new or they change.
    pub charset: Option<(String, String)>,
    /// The schema's comment, if the whole schema is loaded.
    #[serde(default)]
    pub comment: Option<String>,
    /// If set, only these tables and their triggers change.
    pub tables: Option<Vec<String>>,
    pub before: SchemaObjects,
    pub after: SchemaObjects,
}

impl SchemaChange {
    /// The options of `CREATE DATABASE` or `ALTER DATABASE`.
    fn options(&self) -> String {
        let charset = self.charset.as_ref().map(charset_clause).unwrap_or_default();
        let comment = self.comment.as_ref().map(|text| format!(" COMMENT {}", quoted_string(text))).unwrap_or_default();
        charset + &comment
    }

    fn read_objects(&self, session: &mut Session) -> Result<SchemaObjects, Error> {
        let scope = SchemaScope { socket: SOCKET, schema: &self.schema, tables: self.tables.as_deref() };
        Ok(SchemaObjects::read(session, &scope)?.0)
    }
}

/// A restore request. An equal request is treated as a retry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct LoadRequest {
    pub backup: String,
    pub until: RecoveryTarget,
    pub load: Load,
}

/// A column whose default uses a sequence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SequenceDefault {
    pub schema: String,
    pub table: String,
    pub column: String,
    /// The default expression, as the server prints it.
    pub default: String,
}

impl SequenceDefault {
    fn ensure(&self, session: &mut Session) -> Result<(), Error> {
        let table = format!("{}.{}", quote(&self.schema), quote(&self.table));
        let column = quote(&self.column);
        session.execute(&format!("ALTER TABLE {table} ALTER COLUMN {column} SET DEFAULT ({})", self.default))?;
        Ok(())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Change {
    #[serde(rename = "asked")]
    pub request: LoadRequest,
    /// The reply to send when the change is complete.
    pub restored: RestoreResult,
    #[serde(rename = "come")]
    pub incoming: Vec<TableMove>,
    #[serde(rename = "go")]
    pub outgoing: Vec<TableMove>,
    #[serde(rename = "homes")]
    pub schema_changes: Vec<SchemaChange>,
    /// Foreign keys from unchanged tables to replaced ones.
    pub keys: Vec<ForeignKey>,
    /// Foreign keys of the loaded tables that must be created after the swap.
    pub own_keys: Vec<ForeignKey>,
    /// Foreign keys from replaced tables to unchanged ones. If left in place, they would stop clients from deleting
    /// rows.
    #[serde(default, rename = "gone_keys")]
    pub outgoing_keys: Vec<ForeignKey>,
    #[serde(default, rename = "numbered")]
    pub sequence_defaults: Vec<SequenceDefault>,
    /// `GRANT` statements for a new schema.
    pub grants: Vec<String>,
    /// Empty in the records of releases up to 5afc82c0, which dropped the old triggers first.
    #[serde(default)]
    pub swap: Swap,
    /// The swap in the other direction, once a rollback has begun.
    #[serde(default)]
    pub rollback: Option<Swap>,
    /// The writer's result of a [delegated](super::delegation) change.
    #[serde(default)]
    pub outcome: Option<Outcome>,
}

/// The outcome of a change. The notes give the cause of a failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Outcome {
    Completed,
    /// Only the staging schemas are left.
    RolledBack(Note),
    /// A later run must complete the change or roll it back.
    Interrupted(Note),
}

impl Change {
    /// Whether clients may find objects missing between the swap and the end of the change.
    fn is_disruptive(&self) -> bool {
        let keys = [&self.keys, &self.own_keys, &self.outgoing_keys].iter().any(|keys| !keys.is_empty());
        keys || !self.sequence_defaults.is_empty() || self.schema_changes.iter().any(|it| it.before.differs(&it.after))
    }

    /// Plans the swap, and records the change in the database.
    pub fn record(&mut self, session: &mut Session, staged: &StagingSchemas) -> Result<(), Error> {
        let mut incomplete = self.tables_with_triggers(&self.incoming, |destination| &destination.after);
        incomplete.extend(self.sequence_defaults.iter().map(|column| TableName::new(&column.schema, &column.table)));
        incomplete.extend(self.own_keys.iter().flat_map(key_tables));
        self.swap = Swap::plan(session, self.incoming_moves(staged), self.outgoing_moves(staged), incomplete)?;
        staged.write_change(session, false, self)
    }

    /// Swaps the tables and recreates their objects. After a failure, [`Self::recover`] completes the change or rolls
    /// it back.
    pub fn apply(&self, session: &mut Session, staged: &StagingSchemas) -> Result<(), Error> {
        for index in 0..self.schema_changes.len().max(1) {
            session.execute(&format!("CREATE DATABASE {}", quote(&staged.replaced_schema(index))))?;
        }
        for destination in self.schema_changes.iter().filter(|it| it.is_new) {
            session.execute(&format!(
                "CREATE DATABASE IF NOT EXISTS {}{}",
                quote(&destination.schema),
                destination.options()
            ))?;
        }
        session.execute(&format!("SET SESSION foreign_key_checks = 0, lock_wait_timeout = {LOCK_WAIT_S}"))?;
        self.swap.prepare(session)?;
        if self.is_disruptive() {
            staged.set_phase(session, false, Phase::Changing)?;
        }
        self.commit(session, &self.swap, (staged.marker_table(false), staged.marker_table(true)))?;
        let current: Vec<SchemaObjects> =
            self.schema_changes.iter().map(|it| it.before.clone().without_triggers()).collect();
        self.swap.remove_old_tables(session)?;
        self.complete(session, staged, &current)
    }

    fn incoming_moves(&self, staged: &StagingSchemas) -> Vec<swap::Move> {
        self.incoming.iter().map(|table| table.to_swap_move(&staged.loading_schema(table.place))).collect()
    }

    fn outgoing_moves(&self, staged: &StagingSchemas) -> Vec<swap::Move> {
        self.outgoing.iter().map(|table| table.to_swap_move(&staged.replaced_schema(table.place))).collect()
    }

    /// The `tables` that have triggers among the objects that `objects` selects for their schema.
    fn tables_with_triggers(
        &self,
        tables: &[TableMove],
        objects: impl Fn(&SchemaChange) -> &SchemaObjects,
    ) -> Vec<TableName> {
        let has_triggers = |table: &&TableMove| {
            self.schema_changes.iter().any(|destination| {
                destination.schema == table.schema && objects(destination).has_triggers_on(&table.table)
            })
        };
        tables.iter().filter(has_triggers).map(|table| TableName::new(&table.schema, &table.table)).collect()
    }

    /// Creates the objects that could not move with the tables. `current` has each schema's existing objects.
    fn complete(&self, session: &mut Session, staged: &StagingSchemas, current: &[SchemaObjects]) -> Result<(), Error> {
        // A view may call a function as an account that needs its privileges by then.
        self.grants.iter().try_for_each(|grant| session.execute(grant).map(drop))?;
        self.sequence_defaults.iter().try_for_each(|column| column.ensure(session))?;
        self.keys.iter().chain(&self.own_keys).try_for_each(|key| key.ensure(session))?;
        let no_objects = SchemaObjects::default();
        // Views may refer to other schemas, whose functions must exist by then.
        for kinds in SchemaObjects::CREATION_ROUNDS {
            if kinds.contains(&ObjectKind::Views) {
                self.swap.release(session)?;
            }
            for (destination, current) in self.schema_changes.iter().zip(current) {
                // Existing objects are dropped only if the load replaces live data.
                let droppable = if self.request.load.replace { &destination.before } else { &no_objects };
                current.reconcile_in(
                    session,
                    (&destination.schema, kinds),
                    &destination.after,
                    droppable,
                    OnRejection::Fail,
                )?;
            }
        }
        for destination in &self.schema_changes {
            let options = destination.options();
            if !destination.is_new && !options.is_empty() {
                session.execute(&format!("ALTER DATABASE {}{options}", quote(&destination.schema)))?;
            }
        }
        staged.set_phase(session, true, Phase::Done)
    }

    /// Completes or rolls back a change that failed because of `cause`. It uses a new session, as the old one may be
    /// gone.
    pub fn recover(&self, staged: &StagingSchemas, cause: Note) -> Outcome {
        let settled = live_server::long_session().and_then(|mut session| match staged.find(&mut session)? {
            Some(load_record) => self.complete_or_roll_back(&mut session, &load_record),
            None => Ok(false),
        });
        match settled {
            Ok(true) => Outcome::Completed,
            Ok(false) => Outcome::RolledBack(cause),
            Err(_) => Outcome::Interrupted(cause),
        }
    }

    /// Resolves a failed or interrupted change: completes it if the tables were swapped and the remaining steps
    /// succeed, and otherwise rolls it back. Returns whether the restored tables are live.
    pub fn complete_or_roll_back(&self, session: &mut Session, load_record: &LoadRecord) -> Result<bool, Error> {
        let staged = &load_record.staged;
        if load_record.is_swapped && matches!(load_record.phase, Phase::Done | Phase::Kept) {
            return Ok(true);
        }
        session.execute(&format!("SET SESSION foreign_key_checks = 0, lock_wait_timeout = {LOCK_WAIT_S}"))?;
        match (load_record.is_swapped, &self.rollback) {
            (true, None) => {
                self.swap.remove_old_tables(session)?;
                match self.read_objects(session).and_then(|current| self.complete(session, staged, &current)) {
                    Ok(()) => return Ok(true),
                    Err(error) => tracing::warn!(%error, "cannot finalize the loaded data; rolling back"),
                }
                let rollback = self.begin_rollback(session, staged)?;
                self.roll_back(session, load_record, &rollback)?;
            }
            // The rollback is complete. Repeating it could recreate triggers on tables that accept writes again.
            (false, Some(_)) if load_record.phase == Phase::Loading && self.is_disruptive() => {}
            (_, Some(rollback)) => self.roll_back(session, load_record, rollback)?,
            (false, None) => {
                self.swap.cancel(session)?;
                if load_record.phase == Phase::Changing && self.swap == Swap::default() {
                    self.recreate_dropped(session)?;
                }
            }
        }
        staged.set_phase(session, false, Phase::Loading)?;
        for destination in self.schema_changes.iter().filter(|it| it.is_new) {
            let tables = format!(
                "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = {}",
                literal(&destination.schema)
            );
            if session.first::<u64>(&tables)? == Some(0) {
                session.execute(&format!("DROP DATABASE IF EXISTS {}", quote(&destination.schema)))?;
            }
        }
        Ok(false)
    }

    fn read_objects(&self, session: &mut Session) -> Result<Vec<SchemaObjects>, Error> {
        self.schema_changes.iter().map(|destination| destination.read_objects(session)).collect()
    }

    /// Recreates the triggers and views that an earlier release dropped before its swap.
    fn recreate_dropped(&self, session: &mut Session) -> Result<(), Error> {
        for destination in self.schema_changes.iter().filter(|it| it.before.differs(&it.after)) {
            destination.read_objects(session)?.create_missing_in(session, &destination.schema, &destination.before)?;
        }
        Ok(())
    }

    fn begin_rollback(&self, session: &mut Session, staged: &StagingSchemas) -> Result<Swap, Error> {
        let mut incomplete = self.tables_with_triggers(&self.outgoing, |destination| &destination.before);
        incomplete.extend(self.outgoing_keys.iter().flat_map(key_tables));
        let rollback = Swap::plan(session, self.outgoing_moves(staged), self.incoming_moves(staged), incomplete)?;
        staged.write_change(session, true, &Self { rollback: Some(rollback.clone()), ..self.clone() })?;
        Ok(rollback)
    }

    /// Swaps the tables back, and recreates their foreign keys and objects.
    fn roll_back(&self, session: &mut Session, load_record: &LoadRecord, rollback: &Swap) -> Result<(), Error> {
        if load_record.is_swapped {
            rollback.prepare(session)?;
            self.commit(
                session,
                rollback,
                (load_record.staged.marker_table(true), load_record.staged.marker_table(false)),
            )?;
        }
        rollback.remove_old_tables(session)?;
        self.keys.iter().chain(&self.outgoing_keys).try_for_each(|key| key.ensure(session))?;
        for kinds in SchemaObjects::CREATION_ROUNDS {
            if kinds.contains(&ObjectKind::Views) {
                rollback.release(session)?;
            }
            for destination in &self.schema_changes {
                // An old object that was already broken must not keep writes blocked. The pre-restore backup has it.
                let current = destination.read_objects(session)?;
                current.reconcile_in(
                    session,
                    (&destination.schema, kinds),
                    &destination.before,
                    &destination.after,
                    OnRejection::Continue,
                )?;
            }
        }
        Ok(())
    }

    /// Retries the swap while clients hold locks on the tables.
    fn commit(&self, session: &mut Session, swap: &Swap, marker: (String, String)) -> Result<(), Error> {
        let attempt = || swap.commit(session, marker.clone(), &self.keys, SWAP_LOCK_WAIT_S);
        match Retry::new(SWAP_TIMEOUT, RETRY_INTERVAL).while_err(attempt, SessionError::is_lock_conflict) {
            Err(error) if error.is_lock_conflict() => {
                Err(Error::Noted(Note::new("backup-load-held").with("seconds", SWAP_TIMEOUT.as_secs())))
            }
            committed => Ok(committed?),
        }
    }
}

fn key_tables(key: &ForeignKey) -> [TableName; 2] {
    [TableName::new(&key.schema, &key.table), TableName::new(&key.to_schema, &key.to_table)]
}
