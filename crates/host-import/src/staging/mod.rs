//! The staging schemas, which hold the imported tables until they go live (the publication). Clients do not use them.

pub(crate) mod contents;
pub(crate) mod execute;
pub(crate) mod rehearse;
pub(crate) mod rewrite;
pub(crate) mod state;
mod timestamps;

use std::collections::{BTreeMap, BTreeSet};

use host_database::mariadb::{Session, SessionError, applier_zone, literal, quote};
use host_database::swap::digest;
use host_system::Error;
use import::lexer::rename_schemas;
use import::{Plan, PlannedSchema, PlannedTable};
use wire::Note;
use wire::database::import::{STAGING_PREFIX, TableId};

use self::contents::Contents;
use self::execute::{qualified, rejection_reason, without_key_checks};
use self::state::State;
use self::timestamps::Ambiguous;
use crate::publish::record::Record;

#[derive(Clone, Debug)]
pub struct Staging {
    id: String,
    /// The schemas' final names.
    schemas: BTreeSet<String>,
}

impl Staging {
    pub fn new(id: &str, plan: &Plan) -> Self {
        Self { id: id.to_owned(), schemas: plan.schemas.iter().map(|schema| schema.name.clone()).collect() }
    }

    pub(crate) fn id(&self) -> &str {
        &self.id
    }

    /// The unquoted name of a schema's staging schema; `None` if the schema is not imported.
    pub fn schema(&self, name: &str) -> Option<String> {
        self.schemas.contains(name).then(|| self.name_of(name))
    }

    pub(crate) fn name_of(&self, schema: &str) -> String {
        format!("{}{}", prefix(&self.id), digest(schema))
    }

    /// Makes the staged tables match the plan, and returns those that it created. The others keep their rows.
    pub fn reconcile(&self, session: &mut Session, plan: &Plan) -> Result<Vec<TableId>, Error> {
        let state = State::staged(&self.id);
        if State::published(&self.id).exists(session)? {
            return Err(Error::Noted(Note::new("import-publish-begun")));
        }
        state.create(session)?;
        without_key_checks(session, |session| {
            Record::discard(session, &self.id)?;
            let missing = self.missing(session, plan)?;
            // Delete the stored definition digests first, so that an interruption cannot leave an outdated one.
            state.delete(session, missing.iter().map(fingerprint_key))?;
            self.prune(session, plan, &missing)?;
            let created: Vec<_> = plan.tables().filter(|(id, _)| missing.contains(id)).collect();
            if !created.is_empty() {
                applier_zone::reset(session)?;
            }
            for (id, table) in &created {
                self.create_table(session, id, table).map_err(|error| error.describe(id))?;
            }
            state.write(session, created.iter().map(|(id, table)| (fingerprint_key(id), digest(&table.create))))?;
            // Raising the counters now shortens the cutover's write pause.
            self.raise_auto_increments(session, plan)?;
            Ok(created.into_iter().map(|(id, _)| id).collect())
        })
    }

    /// Makes the next [`Self::reconcile`] recreate the table.
    pub(crate) fn discard_table(&self, session: &mut Session, id: &TableId) -> Result<(), Error> {
        Ok(State::staged(&self.id).delete(session, [fingerprint_key(id)])?)
    }

    /// The planned tables that are not staged, or are staged with another definition.
    pub(crate) fn missing(&self, session: &mut Session, plan: &Plan) -> Result<BTreeSet<TableId>, Error> {
        let fingerprints = State::staged(&self.id).read(session)?;
        let mut missing = BTreeSet::new();
        for schema in &plan.schemas {
            let staged = Contents::read_tables(session, &self.name_of(&schema.name))?;
            for table in &schema.tables {
                let id = TableId { schema: schema.name.clone(), table: table.name.clone() };
                let is_current = fingerprints.get(&fingerprint_key(&id)) == Some(&digest(&table.create));
                if !is_current || !staged.has_table(&table.name) {
                    missing.insert(id);
                }
            }
        }
        Ok(missing)
    }

    /// Raises the `AUTO_INCREMENT` counters to the source's, so that deleted and skipped values are not reused.
    pub(crate) fn raise_auto_increments(&self, session: &mut Session, plan: &Plan) -> Result<(), Error> {
        for schema in &plan.schemas {
            let name = self.name_of(&schema.name);
            let staged = Contents::read_tables(session, &name)?;
            let counters: Vec<(String, u64)> = session.rows(&format!(
                "SELECT table_name, auto_increment FROM information_schema.tables \
                 WHERE table_schema = {} AND auto_increment IS NOT NULL",
                literal(&name)
            ))?;
            let counters: BTreeMap<_, _> = counters.into_iter().collect();
            for table in &schema.tables {
                if let (Some(wanted), Some(current)) =
                    (table.auto_increment, counters.get(&staged.fold_case(&table.name)))
                    && *current < wanted
                {
                    session
                        .execute(&format!("ALTER TABLE {} AUTO_INCREMENT = {wanted}", qualified(&name, &table.name)))?;
                }
            }
        }
        Ok(())
    }

    /// Creates missing staging schemas, and drops unplanned schemas and outdated tables.
    fn prune(&self, session: &mut Session, plan: &Plan, missing: &BTreeSet<TableId>) -> Result<(), Error> {
        let mut unused = contents::schemas_with_prefix(session, &prefix(&self.id))?;
        for schema in &plan.schemas {
            let name = self.name_of(&schema.name);
            if !unused.remove(&name) {
                set_defaults(session, &name, schema)?;
                continue;
            }
            let staged = Contents::read(session, &name)?;
            // Drop the objects that an interrupted `rehearse` has left.
            staged.objects.iter().try_for_each(|object| object.drop_from(session, &name))?;
            let is_current = |table: &&PlannedTable| {
                !missing.contains(&TableId { schema: schema.name.clone(), table: table.name.clone() })
            };
            let current: BTreeSet<_> =
                schema.tables.iter().filter(is_current).map(|table| staged.fold_case(&table.name)).collect();
            execute::drop_tables(session, &name, staged.tables.difference(&current))?;
        }
        drop_schemas(session, &unused)
    }

    fn create_table(&self, session: &mut Session, id: &TableId, table: &PlannedTable) -> Result<(), TableError> {
        let (create, _) = rewrite::split_sequence_defaults(&table.create);
        let create = rewrite::with_auto_increment(&create, table.auto_increment);
        let create = rename_schemas(&create, |schema| self.schema(schema));
        session.execute(&format!("USE {}", quote(&self.name_of(&id.schema))))?;
        let create = match &table.time_zone {
            Some(zone) => timestamps::in_server_zone(session, &create, zone)?.map_err(|Ambiguous(value)| {
                TableError::Ambiguous(Note::new("import-publish-ambiguous-time").with("table", id).with("value", value))
            })?,
            None => create,
        };
        Ok(session.execute(&create).map(drop)?)
    }
}

enum TableError {
    Server(SessionError),
    /// A `TIMESTAMP` literal is ambiguous in the server's time zone.
    Ambiguous(Note),
}

impl From<SessionError> for TableError {
    fn from(error: SessionError) -> Self {
        Self::Server(error)
    }
}

impl TableError {
    fn describe(self, id: &TableId) -> Error {
        let rejected =
            |error| Error::Noted(Note::new("import-publish-table-rejected").with("table", id).with("error", error));
        match self {
            Self::Server(error) => rejection_reason(error).map_or_else(|error| error, rejected),
            Self::Ambiguous(note) => Error::Noted(note),
        }
    }
}

/// Drops an import's staging schemas. Keeps the data that its publication has replaced.
pub fn remove(session: &mut Session, id: &str) -> Result<(), Error> {
    // The imported events may have changed the applier's time zone.
    applier_zone::reset(session)?;
    let schemas = contents::schemas_with_prefix(session, &prefix(id))?;
    let state = State::staged(id);
    let is_unpublished = state.exists(session)?;
    without_key_checks(session, |session| {
        if is_unpublished {
            Record::discard(session, id)?;
        }
        drop_schemas(session, &schemas)
    })?;
    if is_unpublished {
        state.remove(session)?;
    }
    Ok(())
}

/// Creates the schema `name`, or alters it, so that it has the planned character set and collation.
pub(crate) fn set_defaults(session: &mut Session, name: &str, planned: &PlannedSchema) -> Result<(), Error> {
    let present: Option<(String, String)> = session.first(&format!(
        "SELECT default_character_set_name, default_collation_name FROM information_schema.schemata \
         WHERE schema_name = {}",
        literal(name)
    ))?;
    let verb = match (present, &planned.charset, &planned.collation) {
        (None, ..) => "CREATE",
        (Some((_, collation)), _, Some(wanted)) if collation != *wanted => "ALTER",
        (Some((charset, _)), Some(wanted), None) if charset != *wanted => "ALTER",
        _ => return Ok(()),
    };
    let option = |keyword: &str, value: Option<&str>| {
        value.map(|value| format!(" {keyword} {}", quote(value))).unwrap_or_default()
    };
    let options =
        option("CHARACTER SET", planned.charset.as_deref()) + &option("COLLATE", planned.collation.as_deref());
    session.execute(&format!("{verb} DATABASE {}{options}", quote(name)))?;
    Ok(())
}

/// The name of the empty copy on which a table's triggers are test-created.
pub(crate) fn hidden_name(table: &str) -> String {
    format!("quorate_new_{}", digest(table))
}

fn prefix(id: &str) -> String {
    format!("{STAGING_PREFIX}{id}_")
}

fn fingerprint_key(id: &TableId) -> String {
    digest(&qualified(&id.schema, &id.table))
}

fn drop_schemas(session: &mut Session, schemas: &BTreeSet<String>) -> Result<(), Error> {
    for schema in schemas {
        session.execute(&format!("DROP DATABASE IF EXISTS {}", quote(schema)))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn staging(id: &str, names: &[&str]) -> Staging {
        let schema = |name: &&str| PlannedSchema { name: (*name).to_owned(), ..PlannedSchema::default() };
        Staging::new(id, &Plan { schemas: names.iter().map(schema).collect(), ..Plan::default() })
    }

    #[test]
    fn a_staging_schema_name_depends_only_on_the_import_id_and_source_schema() {
        let long = "库".repeat(64);
        let all = staging("20270102193000", &["a", "shop", "Shop", &long]);
        assert_eq!(all.schema("shop"), staging("20270102193000", &["shop"]).schema("shop"));
        assert_ne!(all.schema("shop"), all.schema("Shop"));
        assert_eq!(all.schema("other"), None);
        assert!(all.schema(&long).is_some_and(|name| name.is_ascii() && name.len() <= 64));
        // The name must be stable: another Quorate version must find the schemas of a running import.
        assert_eq!(staging("7", &["a"]).schema("a").unwrap(), "quorate_import_7_ca978112ca1bbdca");
        assert!(!staging("71", &["a"]).name_of("a").starts_with(&prefix("7")));
    }
}
