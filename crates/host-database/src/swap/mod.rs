//! Replaces live tables with staged ones, for restores and imports.
//!
//! One `RENAME TABLE` exchanges all tables, on every server and even if a host fails. Triggers cannot be part of it: a
//! table with triggers cannot leave its schema, and the names of triggers and foreign keys are unique in a schema. The
//! steps are therefore:
//!
//! 1. [`Swap::prepare`] moves each table that still lacks triggers, defaults or keys into its live schema under a
//!    hidden name, and gives it *guards*: triggers that reject every write. No live table changes, and
//!    [`Swap::cancel`] undoes this step.
//! 2. [`Swap::commit`] renames the tables. An old table with triggers keeps them, and gets a hidden name.
//! 3. [`Swap::remove_old_tables`] moves those old tables out of the schema, which frees their names.
//! 4. The caller creates the triggers, and the other objects that writes depend on.
//! 5. [`Swap::release`] drops the guards.
//!
//! Clients always find all old or all new tables, and no write misses a trigger. The caller stores the [`Swap`] in the
//! database before the first step. Every step except the commit can be repeated, so any host can continue.

mod guards;
mod plan;
pub mod stale_triggers;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

pub use self::guards::discard_leftovers;
pub use self::plan::Move;
use crate::mariadb::foreign_keys::ForeignKey;
use crate::mariadb::{Session, SessionError, literal, qualified};

const NEW_PREFIX: &str = "quorate_new_";
const OLD_PREFIX: &str = "quorate_old_";

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TableName {
    pub schema: String,
    pub table: String,
}

impl TableName {
    pub fn new(schema: &str, table: &str) -> Self {
        Self { schema: schema.to_owned(), table: table.to_owned() }
    }

    fn sql(&self) -> String {
        qualified(&self.schema, &self.table)
    }

    fn hidden(&self, prefix: &str) -> Self {
        Self { schema: self.schema.clone(), table: format!("{prefix}{}", digest(&self.table)) }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Swap {
    incoming: Vec<Move>,
    outgoing: Vec<Move>,
    /// The live names of the incoming tables that get guards.
    guarded: BTreeSet<TableName>,
    /// The outgoing tables that have triggers.
    with_triggers: BTreeSet<TableName>,
    /// Views whose names the incoming tables need.
    views: BTreeSet<TableName>,
    /// Foreign keys of staged tables whose names are taken until the old tables have been moved out.
    deferred_keys: Vec<ForeignKey>,
}

impl Swap {
    /// The destination schemas must exist.
    pub fn prepare(&self, session: &mut Session) -> Result<(), SessionError> {
        let tables = existing_tables(session, self.guarded.iter())?;
        let waiting = self.guarded_moves().filter(|table| !tables.contains(&table.live.hidden(NEW_PREFIX)));
        let moves: Vec<_> = waiting.map(|table| (table.aside.sql(), table.live.hidden(NEW_PREFIX).sql())).collect();
        if !moves.is_empty() {
            let present =
                keys_of(session, self.deferred_keys.iter().map(|key| TableName::new(&key.schema, &key.table)))?;
            present.iter().filter(|key| self.deferred_keys.contains(key)).try_for_each(|key| key.drop_from(session))?;
            rename(session, &moves)?;
        }
        self.guarded_moves().try_for_each(|table| guards::create(session, table))
    }

    /// Returns the tables of an uncommitted swap to their staging schemas, as they were.
    pub fn cancel(&self, session: &mut Session) -> Result<(), SessionError> {
        self.release(session)?;
        let tables = existing_tables(session, self.guarded.iter())?;
        let hidden = self.guarded_moves().filter(|table| tables.contains(&table.live.hidden(NEW_PREFIX)));
        rename(
            session,
            &hidden.map(|table| (table.live.hidden(NEW_PREFIX).sql(), table.aside.sql())).collect::<Vec<_>>(),
        )?;
        self.deferred_keys.iter().try_for_each(|key| key.ensure(session))
    }

    /// Exchanges the tables. The same statement renames `marker`, a table whose name then shows whether the swap has
    /// committed. Clients wait behind the statement, which waits up to `wait_seconds` for each lock. `referencing` are
    /// the keys of other tables that the caller will redirect.
    pub fn commit(
        &self,
        session: &mut Session,
        marker: (String, String),
        referencing: &[ForeignKey],
        wait_seconds: u32,
    ) -> Result<(), SessionError> {
        let views = self.views.iter().map(|view| (view.sql(), view.hidden(OLD_PREFIX).sql()));
        let outgoing = self.outgoing.iter().map(|Move { live, aside }| {
            (live.sql(), if self.with_triggers.contains(live) { live.hidden(OLD_PREFIX).sql() } else { aside.sql() })
        });
        let incoming = self.incoming.iter().map(|Move { live, aside }| {
            (if self.guarded.contains(live) { live.hidden(NEW_PREFIX).sql() } else { aside.sql() }, live.sql())
        });
        let moves: Vec<_> = views.chain(outgoing).chain(incoming).chain([marker]).collect();
        let others: BTreeSet<_> = referencing.iter().map(|key| qualified(&key.schema, &key.table)).collect();
        session.with_settings(&[("lock_wait_timeout", &wait_seconds.to_string())], |session| {
            // Waits for long transactions on these tables now, and not later while the guards reject writes.
            for table in others {
                session.execute(&format!("LOCK TABLES {table} WRITE"))?;
                session.execute("UNLOCK TABLES")?;
            }
            rename(session, &moves)
        })
    }

    /// Removes the rest of the old tables from the live schemas, and adds the deferred foreign keys.
    pub fn remove_old_tables(&self, session: &mut Session) -> Result<(), SessionError> {
        for view in &self.views {
            session.execute(&format!("DROP VIEW IF EXISTS {}", view.hidden(OLD_PREFIX).sql()))?;
        }
        let hidden: BTreeSet<_> = self.with_triggers.iter().map(|table| table.hidden(OLD_PREFIX)).collect();
        for (table, trigger) in triggers(session, hidden.iter())? {
            if hidden.contains(&table) {
                session.execute(&format!("DROP TRIGGER IF EXISTS {}", qualified(&table.schema, &trigger)))?;
            }
        }
        let tables = existing_tables(session, hidden.iter())?;
        let moves = self.outgoing.iter().map(|table| (table.live.hidden(OLD_PREFIX), &table.aside));
        let moves: Vec<_> =
            moves.filter(|(from, _)| tables.contains(from)).map(|(from, to)| (from.sql(), to.sql())).collect();
        rename(session, &moves)?;

        // An old row must not stop clients from deleting the live row that it refers to.
        let aside: BTreeSet<_> = self.outgoing.iter().map(|table| &table.aside.schema).collect();
        let keys = keys_of(session, self.outgoing.iter().map(|table| table.aside.clone()))?;
        keys.iter().filter(|key| !aside.contains(&key.to_schema)).try_for_each(|key| key.drop_from(session))?;
        self.deferred_keys.iter().try_for_each(|key| self.with_live_names(key).ensure(session))
    }

    /// Lets clients write to the new tables.
    pub fn release(&self, session: &mut Session) -> Result<(), SessionError> {
        let mut guarded: Vec<_> = self.guarded_moves().collect();
        for attempt in 1..=stale_triggers::ATTEMPTS {
            guarded.iter().try_for_each(|table| guards::remove(session, table))?;
            let present = triggers(session, guarded.iter().map(|table| &table.live))?;
            guarded
                .retain(|table| present.iter().any(|(on, name)| *on == table.live && guards::is_guard_of(table, name)));
            if guarded.is_empty() {
                return Ok(());
            }
            guarded.iter().try_for_each(|table| stale_triggers::make_droppable(session, &table.live))?;
            stale_triggers::pause_after(attempt);
        }
        Err(SessionError::unexpected("DROP TRIGGER did not remove the triggers that reject writes during a swap"))
    }

    /// Whether the swap or its rollback creates or drops triggers on tables that clients use.
    pub fn changes_triggers(&self) -> bool {
        !(self.guarded.is_empty() && self.with_triggers.is_empty())
    }

    fn guarded_moves(&self) -> impl Iterator<Item = &Move> {
        self.incoming.iter().filter(|table| self.guarded.contains(&table.live))
    }

    /// A staged table's foreign key, with the live names of both tables.
    fn with_live_names(&self, key: &ForeignKey) -> ForeignKey {
        let live = |schema: &str, table: &str| {
            let staged = TableName::new(schema, table);
            let name = self.incoming.iter().find(|table| table.aside == staged).map_or(&staged, |table| &table.live);
            (name.schema.clone(), name.table.clone())
        };
        let mut key = key.clone();
        (key.schema, key.table) = live(&key.schema, &key.table);
        (key.to_schema, key.to_table) = live(&key.to_schema, &key.to_table);
        key
    }
}

/// A short hex digest that can be part of any identifier.
pub fn digest(text: &str) -> String {
    host_system::store::hex(&Sha256::digest(text)[..8])
}

/// Renames tables by their qualified names, all or none.
pub fn rename(session: &mut Session, moves: &[(String, String)]) -> Result<(), SessionError> {
    let moves: Vec<_> = moves.iter().map(|(from, to)| format!("{from} TO {to}")).collect();
    if !moves.is_empty() {
        session.execute(&format!("RENAME TABLE {}", moves.join(", ")))?;
    }
    Ok(())
}

/// Runs a query once per schema in `names`, so that the server opens no other schema.
fn in_schemas<'n>(
    session: &mut Session,
    names: impl Iterator<Item = &'n TableName>,
    query: &str,
) -> Result<Vec<(TableName, String)>, SessionError> {
    let mut found = Vec::new();
    for schema in names.map(|name| &name.schema).collect::<BTreeSet<_>>() {
        let rows: Vec<(String, String)> = session.rows(&format!("{query} = {}", literal(schema)))?;
        found.extend(rows.into_iter().map(|(table, value)| (TableName { schema: schema.clone(), table }, value)));
    }
    Ok(found)
}

/// All tables and views in the schemas of `names`.
fn existing_tables<'n>(
    session: &mut Session,
    names: impl Iterator<Item = &'n TableName>,
) -> Result<BTreeSet<TableName>, SessionError> {
    let query = "SELECT table_name, '' FROM information_schema.tables WHERE table_schema";
    Ok(in_schemas(session, names, query)?.into_iter().map(|(table, _)| table).collect())
}

/// All triggers in the schemas of `names`, each with its table.
fn triggers<'n>(
    session: &mut Session,
    names: impl Iterator<Item = &'n TableName>,
) -> Result<Vec<(TableName, String)>, SessionError> {
    let query = "SELECT event_object_table, trigger_name FROM information_schema.triggers WHERE event_object_schema";
    in_schemas(session, names, query)
}

fn keys_of(session: &mut Session, tables: impl Iterator<Item = TableName>) -> Result<Vec<ForeignKey>, SessionError> {
    let mut by_schema = BTreeMap::<_, Vec<_>>::new();
    tables.for_each(|name| by_schema.entry(name.schema).or_default().push(name.table));
    let mut keys = Vec::new();
    for (schema, tables) in by_schema {
        keys.extend(ForeignKey::of_tables(session, &schema, &tables)?);
    }
    Ok(keys)
}
