//! What a publication records before it touches a live schema. Afterwards, old and new contents cannot be told apart.

use host_database::mariadb::keys::Key;
use host_database::mariadb::{Session, qualified, quote};
use host_database::swap::{self, Swap, digest};
use host_system::Error;
use import::Plan;
use serde::{Deserialize, Serialize};

use super::replaced::{self, ReplacedSchema};
use crate::staging::contents::Contents;
use crate::staging::state::State;
use crate::staging::{Staging, hidden_name};

const STATE_KEY: &str = "replaced";

#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Record {
    /// Release 5afc82c0 recorded none.
    pub(super) swap: Option<Swap>,
    /// The destinations that did not exist.
    pub(super) created: Vec<String>,
    pub(super) schemas: Vec<ReplacedSchema>,
    /// Foreign keys of tables that stay, into tables that are replaced.
    pub(super) incoming_keys: Vec<Key>,
    /// Nothing old is left in the destinations.
    pub(super) is_finished: bool,
}

impl Record {
    pub(super) fn read(session: &mut Session, state: &State) -> Result<Option<Self>, Error> {
        let stored = state.read(session)?.remove(STATE_KEY);
        let damaged = |error| Error::Damaged(format!("{} is damaged: {error}", state.name()));
        stored.map(|stored| serde_json::from_str(&stored).map_err(damaged)).transpose()
    }

    pub(super) fn store(&self, session: &mut Session, state: &State) -> Result<(), Error> {
        let text = serde_json::to_string(self).map_err(|error| Error::Damaged(error.to_string()))?;
        Ok(state.write(session, [(STATE_KEY.to_owned(), text)])?)
    }

    /// Undoes the preparation of a publication that has not begun.
    pub fn discard(session: &mut Session, id: &str) -> Result<(), Error> {
        let state = State::staged(id);
        // The commit may have succeeded although its client got an error.
        if !state.exists(session)? {
            return Ok(());
        }
        if let Some(record) = Self::read(session, &state)? {
            record.swap.iter().try_for_each(|swap| swap.cancel(session))?;
            for schema in &record.created {
                if Contents::of(session, schema)?.is_empty() {
                    session.change(&format!("DROP DATABASE IF EXISTS {}", quote(schema)))?;
                }
            }
            state.delete(session, [STATE_KEY.to_owned()])?;
        }
        replaced::discard(session, id)
    }

    /// Removes the rest of the old contents from the destinations, once the publication has begun.
    pub(super) fn clear(&mut self, session: &mut Session, staging: &Staging, plan: &Plan) -> Result<(), Error> {
        if !self.is_finished {
            for schema in &self.schemas {
                schema.objects.iter().try_for_each(|object| object.drop_from(session, &schema.name))?;
            }
            self.swap.iter().try_for_each(|swap| swap.clear(session))?;
            self.is_finished = true;
            self.store(session, &State::published(staging.id()))?;
        }
        if self.swap.is_none() { self.finish_earlier_release(session, staging, plan) } else { Ok(()) }
    }

    /// Release 5afc82c0 began by taking the old tables out of service, and moved the tables in several steps.
    fn finish_earlier_release(&self, session: &mut Session, staging: &Staging, plan: &Plan) -> Result<(), Error> {
        let mut moves = Vec::new();
        for schema in &self.schemas {
            let mut live = Contents::tables_of(session, &schema.name)?;
            for table in schema.objects.iter().filter_map(|object| object.table.as_ref()) {
                let hidden = format!("quorate_old_{}", digest(table));
                if live.tables.remove(&hidden) {
                    moves.push((qualified(&schema.name, &hidden), qualified(&schema.kept_in, table)));
                }
            }
        }
        for schema in &plan.schemas {
            crate::staging::set_defaults(session, &schema.name, schema)?;
            let staged_schema = staging.name_of(&schema.name);
            let staged = Contents::tables_of(session, &staged_schema)?;
            let live = Contents::tables_of(session, &schema.name)?;
            for table in schema.tables.iter().map(|table| &table.name) {
                let to = qualified(&schema.name, table);
                if staged.has_table(table) {
                    moves.push((qualified(&staged_schema, table), to));
                } else if live.has_table(&hidden_name(table)) {
                    moves.push((qualified(&schema.name, &hidden_name(table)), to));
                }
            }
        }
        Ok(swap::rename(session, &moves)?)
    }
}
