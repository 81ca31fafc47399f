//! Tests before the cutover that the target accepts the definitions.

use std::collections::{BTreeMap, BTreeSet};

use host_database::mariadb::{Session, SessionError, applier_zone, code};
use host_system::Error;
use import::lexer::{self, Kind};
use import::{Plan, PlannedSchema};
use wire::Note;
use wire::database::import::{Object, ObjectKind};

use super::contents::Contents;
use super::execute::{create_object, drop_tables, qualified, rejection_reason, run_until_stable};
use super::{Staging, TableError, hidden_name, rewrite, set_defaults};

/// The error codes of a dangling view: an unknown column, a broken view outside the import, or a missing definer.
const DANGLING_VIEW_ERRORS: [u16; 3] = [code::UNKNOWN_COLUMN, 1356, 1449];

/// The names of the tables, views and routines in each schema.
type Names<'p> = BTreeMap<&'p str, BTreeSet<&'p str>>;

type SchemaObject<'p> = (&'p PlannedSchema, &'p Object);

/// A definition that the server does not accept.
pub(crate) struct Rejection {
    pub kind: &'static str,
    /// `SCHEMA.NAME`.
    pub name: String,
    pub cause: Cause,
}

pub(crate) enum Cause {
    Invalid {
        code: Option<u16>,
        error: String,
    },
    /// A stored program needs a table that does not exist.
    Missing(String),
    /// A view refers to a missing or non-imported object.
    Dangling(String),
    /// A complete message with its own remedy.
    Explained(Note),
}

impl Staging {
    /// Creates all definitions on an empty server, as staging does, and collects the rejections.
    pub(crate) fn try_definitions(&self, session: &mut Session, plan: &Plan) -> Result<Vec<Rejection>, Error> {
        // Normalize the error: it may quote several lines of the statement, and staging schema names.
        let readable = |error: &str| {
            let error = error.split_whitespace().collect::<Vec<_>>().join(" ");
            self.schemas.iter().fold(error, |error, schema| error.replace(&self.name_of(schema), schema))
        };
        session.execute("SET SESSION foreign_key_checks = 0")?;
        for schema in &plan.schemas {
            set_defaults(session, &self.name_of(&schema.name), schema)?;
        }
        let mut rejections = Vec::new();
        for (id, table) in plan.tables() {
            let cause = match self.create_table(session, &id, table) {
                Ok(()) => continue,
                Err(TableError::Server(error)) => {
                    Cause::Invalid { code: error.code(), error: readable(&rejection_reason(error)?) }
                }
                Err(TableError::Ambiguous(note)) => Cause::Explained(note),
            };
            rejections.push(Rejection { kind: "TABLE", name: id.to_string(), cause });
        }
        for ((schema, object), failure) in self.try_objects(session, plan)? {
            let error = readable(&rejection_reason(failure.clone())?);
            let cause = match failure {
                _ if is_dangling_view(object, &failure) => Cause::Dangling(error),
                SessionError::NoSuchTable(_) => Cause::Missing(error),
                _ => Cause::Invalid { code: failure.code(), error },
            };
            let name = format!("{}.{}", schema.name, object.name);
            rejections.push(Rejection { kind: rewrite::keyword(object.kind), name, cause });
        }
        Ok(rejections)
    }

    /// Creates each object in the staging schemas, and drops it again. Triggers are created on empty copies of their
    /// tables, and events are disabled, so that an interruption leaves nothing that could fire.
    pub fn rehearse(&self, session: &mut Session, plan: &Plan) -> Result<(), Error> {
        self.clear_rehearsal(session, plan)?;
        let rejected = self.try_objects(session, plan);
        let has_zones = plan.schemas.iter().flat_map(|schema| &schema.objects).any(|object| object.time_zone.is_some());
        let reset = if has_zones { applier_zone::reset(session) } else { Ok(()) };
        let cleared = self.clear_rehearsal(session, plan).and(reset.map_err(Error::from));
        let fatal = rejected?.into_iter().find(|((_, object), error)| !is_dangling_view(object, error));
        let Some(((schema, object), error)) = fatal else { return cleared };
        let note = Note::new("import-publish-object-rejected")
            .with("kind", rewrite::keyword(object.kind))
            .with("name", format!("{}.{}", schema.name, object.name));
        Err(Error::Noted(
            note.with("error", rejection_reason(error)?.replace(&self.name_of(&schema.name), &schema.name)),
        ))
    }

    /// Returns the rejected objects.
    fn try_objects<'p>(
        &self,
        session: &mut Session,
        plan: &'p Plan,
    ) -> Result<Vec<(SchemaObject<'p>, SessionError)>, Error> {
        let mut objects: Vec<_> =
            plan.schemas.iter().flat_map(|schema| schema.objects.iter().map(move |object| (schema, object))).collect();
        objects.sort_by_key(|(_, object)| object.kind);
        let names: Names<'_> = plan.schemas.iter().map(|schema| (schema.name.as_str(), names_in(schema))).collect();
        run_until_stable(session, objects, |session, (schema, object)| self.try_object(session, &names, schema, object))
    }

    fn try_object(
        &self,
        session: &mut Session,
        names: &Names<'_>,
        schema: &PlannedSchema,
        object: &Object,
    ) -> Result<(), SessionError> {
        let staged = self.name_of(&schema.name);
        let table = rewrite::trigger_table(schema, object).map(|table| (&table.name, hidden_name(&table.name)));
        if let Some((table, copy)) = &table {
            let (table, copy) = (qualified(&staged, table), qualified(&staged, copy));
            session.execute(&format!("CREATE TABLE IF NOT EXISTS {copy} LIKE {table}"))?;
        }
        let staged_schema = |schema: &str, name: &str| names.get(schema)?.contains(name).then(|| self.name_of(schema));
        let statement = rewrite::for_rehearsal(object, table.as_ref().map(|(_, copy)| copy.as_str()), staged_schema);
        create_object(session, &staged, object, statement.as_deref())?;
        if object.kind == ObjectKind::Function {
            // A view that calls it would need the definer, whose account is created only at publication.
            session.execute(&format!("ALTER FUNCTION {} SQL SECURITY INVOKER", qualified(&staged, &object.name)))?;
        }
        Ok(())
    }

    fn clear_rehearsal(&self, session: &mut Session, plan: &Plan) -> Result<(), Error> {
        for schema in plan.schemas.iter().filter(|schema| !schema.objects.is_empty()) {
            let name = self.name_of(&schema.name);
            let staged = Contents::read(session, &name)?;
            let copies: BTreeSet<_> = schema.tables.iter().map(|table| hidden_name(&table.name)).collect();
            // This also drops their triggers.
            drop_tables(session, &name, staged.tables.intersection(&copies))?;
            let mut others = staged.objects.iter().filter(|object| object.table.is_none());
            others.try_for_each(|object| object.drop_from(session, &name))?;
        }
        Ok(())
    }
}

fn names_in(schema: &PlannedSchema) -> BTreeSet<&str> {
    let is_referable = |object: &&Object| matches!(object.kind, ObjectKind::View | ObjectKind::Function);
    let objects = schema.objects.iter().filter(is_referable).map(|object| object.name.as_str());
    schema.tables.iter().map(|table| table.name.as_str()).chain(objects).collect()
}

/// Whether a view refers to a missing or non-imported object. Publication reports such views and continues.
fn is_dangling_view(object: &Object, error: &SessionError) -> bool {
    // A server prints a stored function's name in backticks. A bare one is a built-in function that MariaDB lacks.
    let mentions_stored_function = |reason: &str| {
        lexer::code(&object.create).windows(2).any(|pair| {
            let is_named = |name: String| reason.contains(&format!(".{name} "));
            pair[0].kind == Kind::Identifier && pair[1].is("(") && pair[0].name().is_some_and(is_named)
        })
    };
    object.kind == ObjectKind::View
        && match error {
            SessionError::NoSuchTable(_) | SessionError::Denied(_) => true,
            SessionError::Refused(reason) if reason.code == code::UNKNOWN_ROUTINE => {
                mentions_stored_function(&reason.message)
            }
            SessionError::Refused(reason) => DANGLING_VIEW_ERRORS.contains(&reason.code),
            _ => false,
        }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dangling_views_are_tolerated_but_incompatible_ones_are_not() {
        let refused = |code, message: &str| SessionError::refused(code, message);
        for (kind, error, is_tolerated) in [
            (ObjectKind::View, SessionError::NoSuchTable("Table 'other.t' doesn't exist".into()), true),
            (ObjectKind::View, refused(1054, "Unknown column 'a'"), true),
            (ObjectKind::View, refused(1305, "FUNCTION shop.gone does not exist"), true),
            (ObjectKind::View, refused(1305, "FUNCTION shop.regexp_like does not exist"), false),
            (ObjectKind::View, refused(1064, "You have an error in your SQL syntax"), false),
            (ObjectKind::Trigger, refused(1054, "Unknown column 'a'"), false),
        ] {
            let create = "CREATE VIEW `v` AS select `gone`(1), regexp_like(`a`,'b') AS `regexp_like`".to_owned();
            let object =
                Object { kind, name: "v".into(), create, sql_mode: None, time_zone: None, collation_connection: None };
            assert_eq!(is_dangling_view(&object, &error), is_tolerated, "{error}");
        }
    }
}
