//! The state that is stored before the staged tables are swapped into the live schemas (the publication). Afterwards,
//! old and new contents cannot be distinguished.

use host_database::mariadb::foreign_keys::ForeignKey;
use host_database::mariadb::{Session, quote};
use host_database::swap::Swap;
use host_system::Error;
use serde::{Deserialize, Serialize};

use super::replaced::{self, ReplacedSchema};
use crate::staging::contents::Contents;
use crate::staging::state::State;

const STATE_KEY: &str = "replaced";

#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Record {
    /// `None` if an older Quorate (commit 5afc82c0) wrote the record.
    pub(super) swap: Option<Swap>,
    /// The destination schemas that the publication creates.
    pub(super) created: Vec<String>,
    pub(super) schemas: Vec<ReplacedSchema>,
    /// Foreign keys from tables outside the import to replaced tables.
    pub(super) incoming_keys: Vec<ForeignKey>,
    /// All old objects have been removed from the destination schemas.
    pub(super) is_finished: bool,
}

impl Record {
    pub(super) fn read(session: &mut Session, state: &State) -> Result<Option<Self>, Error> {
        let stored = state.read(session)?.remove(STATE_KEY);
        let damaged = |error| Error::Other(format!("{} is damaged: {error}", state.name()));
        stored.map(|stored| serde_json::from_str(&stored).map_err(damaged)).transpose()
    }

    pub(super) fn store(&self, session: &mut Session, state: &State) -> Result<(), Error> {
        let text = serde_json::to_string(self).map_err(|error| Error::Other(error.to_string()))?;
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
                if Contents::read(session, schema)?.is_empty() {
                    session.execute(&format!("DROP DATABASE IF EXISTS {}", quote(schema)))?;
                }
            }
            state.delete(session, [STATE_KEY.to_owned()])?;
        }
        replaced::discard(session, id)
    }
}
