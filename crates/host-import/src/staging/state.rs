//! The state of staging and of publication (the swap into the live schemas), in a key-value table that is replicated
//! with the data.
//!
//! The statement that makes the first live change also renames this table, so its name shows whether publication has
//! begun. It outlives the staging schemas, so that a completed publication can be repeated; the next import drops it.

use std::collections::BTreeMap;

use components::server::OWN_SCHEMA;
use host_database::mariadb::{Session, SessionError, literal, quote};

use super::contents::Contents;
use super::execute::{drop_tables, qualified};

const PREFIX: &str = "import_";
const PUBLISHED_SUFFIX: &str = "_published";

pub(crate) struct State {
    table: String,
}

impl State {
    pub fn staged(id: &str) -> Self {
        Self { table: format!("{PREFIX}{id}_staged") }
    }

    pub fn published(id: &str) -> Self {
        Self { table: format!("{PREFIX}{id}{PUBLISHED_SUFFIX}") }
    }

    pub fn name(&self) -> String {
        qualified(OWN_SCHEMA, &self.table)
    }

    pub fn exists(&self, session: &mut Session) -> Result<bool, SessionError> {
        // Unlike a query of `information_schema`, this waits for a running `RENAME` whose client has died.
        match session.execute(&format!("SELECT 1 FROM {} LIMIT 0", self.name())) {
            Ok(_) => Ok(true),
            Err(SessionError::NoSuchTable(_)) => Ok(false),
            Err(error) => Err(error),
        }
    }

    pub fn create(&self, session: &mut Session) -> Result<(), SessionError> {
        if self.exists(session)? {
            return Ok(());
        }
        session.execute(&format!("CREATE DATABASE IF NOT EXISTS {}", quote(OWN_SCHEMA)))?;
        let own = Contents::read_tables(session, OWN_SCHEMA)?;
        let earlier = own.tables.iter().filter(|table| table.starts_with(PREFIX) && table.ends_with(PUBLISHED_SUFFIX));
        drop_tables(session, OWN_SCHEMA, earlier)?;
        let columns = "name VARCHAR(64) NOT NULL PRIMARY KEY, value LONGTEXT NOT NULL";
        let options = "ENGINE=InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin";
        session.execute(&format!("CREATE TABLE {} ({columns}) {options}", self.name())).map(drop)
    }

    pub fn remove(&self, session: &mut Session) -> Result<(), SessionError> {
        drop_tables(session, OWN_SCHEMA, [&self.table])
    }

    /// Empty if the table does not exist.
    pub fn read(&self, session: &mut Session) -> Result<BTreeMap<String, String>, SessionError> {
        match session.rows::<(String, String)>(&format!("SELECT name, value FROM {}", self.name())) {
            Err(SessionError::NoSuchTable(_)) => Ok(BTreeMap::new()),
            rows => Ok(rows?.into_iter().collect()),
        }
    }

    pub fn write(
        &self,
        session: &mut Session,
        rows: impl IntoIterator<Item = (String, String)>,
    ) -> Result<(), SessionError> {
        let rows: Vec<_> =
            rows.into_iter().map(|(name, value)| format!("({}, {})", literal(&name), literal(&value))).collect();
        if !rows.is_empty() {
            session.execute(&format!("REPLACE INTO {} (name, value) VALUES {}", self.name(), rows.join(", ")))?;
        }
        Ok(())
    }

    pub fn delete(&self, session: &mut Session, names: impl IntoIterator<Item = String>) -> Result<(), SessionError> {
        let names: Vec<_> = names.into_iter().map(|name| literal(&name)).collect();
        if !names.is_empty() {
            session.execute(&format!("DELETE FROM {} WHERE name IN ({})", self.name(), names.join(", ")))?;
        }
        Ok(())
    }
}
