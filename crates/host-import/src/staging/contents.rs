//! Lists the tables and objects of a target schema. Each query filters by schema, so that the server opens no other.

use std::collections::BTreeSet;

use host_database::mariadb::{Session, SessionError, literal};
use serde::{Deserialize, Serialize};
use wire::database::import::Object;

use super::execute::qualified;
use super::rewrite::keyword;

/// A view or a stored program on the target.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct StoredObject {
    /// As in SQL, such as `VIEW` or `PACKAGE BODY`.
    pub kind: String,
    pub name: String,
    /// The table of a trigger.
    pub table: Option<String>,
}

impl StoredObject {
    pub fn drop_from(&self, session: &mut Session, schema: &str) -> Result<(), SessionError> {
        let statement = format!("DROP {} IF EXISTS {}", self.kind, qualified(schema, &self.name));
        self.in_dialect(session, |session| session.execute(&statement).map(drop))
    }

    /// Runs `work` in an SQL mode that supports this object. Before MariaDB 11.4, packages need the Oracle mode.
    pub fn in_dialect<T>(
        &self,
        session: &mut Session,
        work: impl FnOnce(&mut Session) -> Result<T, SessionError>,
    ) -> Result<T, SessionError> {
        if self.kind.starts_with("PACKAGE") {
            session.with_settings(&[("sql_mode", "'ORACLE'")], work)
        } else {
            work(session)
        }
    }
}

/// The tables and objects of one schema. Empty if the schema does not exist.
pub(crate) struct Contents {
    /// Base tables and sequences.
    pub tables: BTreeSet<String>,
    /// The triggers of a table are in firing order.
    pub objects: Vec<StoredObject>,
    /// Events that arrived by replication, which disables them.
    pub replicated_events: Vec<StoredObject>,
    ignores_case: bool,
}

impl Contents {
    /// Like [`Self::read`], without routines, triggers and events.
    pub fn read_tables(session: &mut Session, schema: &str) -> Result<Self, SessionError> {
        let ignores_case = session.first("SELECT @@GLOBAL.lower_case_table_names <> 0")? == Some(true);
        let mut contents = Self { tables: BTreeSet::new(), objects: vec![], replicated_events: vec![], ignores_case };
        let tables: Vec<(String, String)> = session.rows(&format!(
            "SELECT table_name, table_type FROM information_schema.tables WHERE table_schema = {}",
            literal(&contents.fold_case(schema))
        ))?;
        for (name, kind) in tables {
            if kind == "VIEW" {
                contents.objects.push(StoredObject { kind, name, table: None });
            } else {
                contents.tables.insert(name);
            }
        }
        Ok(contents)
    }

    pub fn read(session: &mut Session, schema: &str) -> Result<Self, SessionError> {
        let mut contents = Self::read_tables(session, schema)?;
        let schema = literal(&contents.fold_case(schema));
        let routines = format!("SELECT type, name, NULL FROM mysql.proc WHERE db = {schema}");
        let triggers = format!(
            "SELECT 'TRIGGER', trigger_name, event_object_table FROM information_schema.triggers \
             WHERE event_object_schema = {schema} ORDER BY action_order"
        );
        for query in [routines, triggers] {
            let rows: Vec<(String, String, Option<String>)> = session.rows(&query)?;
            contents.objects.extend(rows.into_iter().map(|(kind, name, table)| StoredObject { kind, name, table }));
        }
        let events = format!("SELECT name, status = 'SLAVESIDE_DISABLED' FROM mysql.event WHERE db = {schema}");
        for (name, is_replicated) in session.rows::<(String, bool)>(&events)? {
            let event = StoredObject { kind: "EVENT".to_owned(), name, table: None };
            contents.replicated_events.extend(is_replicated.then(|| event.clone()));
            contents.objects.push(event);
        }
        Ok(contents)
    }

    pub fn is_empty(&self) -> bool {
        self.tables.is_empty() && self.objects.is_empty()
    }

    /// The name of a table or schema as the server stores it.
    pub fn fold_case(&self, name: &str) -> String {
        if self.ignores_case { name.to_lowercase() } else { name.to_owned() }
    }

    pub fn has_table(&self, name: &str) -> bool {
        self.tables.contains(&self.fold_case(name))
    }

    pub fn has_object(&self, object: &Object) -> bool {
        let is_named = |stored: &StoredObject| {
            stored.name == object.name || (stored.kind == "VIEW" && stored.name == self.fold_case(&object.name))
        };
        self.objects.iter().any(|stored| stored.kind == keyword(object.kind) && is_named(stored))
    }
}

pub(crate) fn schemas_with_prefix(session: &mut Session, prefix: &str) -> Result<BTreeSet<String>, SessionError> {
    Ok(session.column::<String>("SHOW DATABASES")?.into_iter().filter(|name| name.starts_with(prefix)).collect())
}
