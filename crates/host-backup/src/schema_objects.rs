//! The routines, views, triggers and events of a schema. They cannot be moved to another schema, so they are recorded as
//! [scripts](super::script) that recreate them.

use std::collections::BTreeSet;

use host_database::mariadb::{SOCKET, Session, SessionError, literal, quote};
use host_system::Error;
use serde::{Deserialize, Serialize};

use super::schema::SchemaScope;
use super::script::{self, OnRejection};

/// In order of creation: writes need triggers immediately, views may call functions, and events start to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum ObjectKind {
    Triggers,
    Routines,
    Views,
    Events,
}

impl ObjectKind {
    const ALL: [Self; 4] = [Self::Triggers, Self::Routines, Self::Views, Self::Events];
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct ObjectGroup {
    /// Each object's SQL type, such as `VIEW`, and its name.
    names: BTreeSet<(String, String)>,
    /// The tables of the triggers. Releases up to 5afc82c0 did not record them.
    #[serde(default)]
    tables: BTreeSet<String>,
    /// The script's bytes, one character per byte: definitions from old clients may not be UTF-8.
    script: String,
}

/// The objects of one schema, or the triggers of some of its tables.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SchemaObjects(Vec<(ObjectKind, ObjectGroup)>);

impl SchemaObjects {
    /// The kinds of one round are created in all schemas before the next round. Writes need only the first round.
    pub const CREATION_ROUNDS: [&[ObjectKind]; 2] =
        [&[ObjectKind::Triggers, ObjectKind::Routines], &[ObjectKind::Views, ObjectKind::Events]];

    /// Reads the objects. Also returns the names of the views that refer to missing objects, and so cannot be
    /// recreated.
    pub fn read(session: &mut Session, scope: &SchemaScope<'_>) -> Result<(Self, Vec<String>), Error> {
        let mut parts = Vec::new();
        let mut broken_views = Vec::new();
        for kind in ObjectKind::ALL {
            if scope.tables.is_some() && kind != ObjectKind::Triggers {
                continue;
            }
            let mut names = names(session, kind, scope)?;
            if kind == ObjectKind::Views {
                for view in names.clone() {
                    let query = format!("SHOW FIELDS FROM {}.{}", quote(scope.schema), quote(&view.1));
                    match session.execute(&query) {
                        Err(error @ SessionError::Unresponsive(_)) => return Err(error.into()),
                        Err(_) => {
                            names.retain(|name| *name != view);
                            broken_views.push(view.1);
                        }
                        Ok(_) => {}
                    }
                }
            }
            let script = match kind {
                _ if names.is_empty() => String::new(),
                ObjectKind::Views => script::dump_views(scope, &names)?,
                _ => script::dump_programs(session, scope.schema, &names)?,
            };
            let tables = if kind == ObjectKind::Triggers { trigger_tables(session, scope)? } else { BTreeSet::new() };
            parts.push((kind, ObjectGroup { names: names.into_iter().collect(), tables, script }));
        }
        Ok((Self(parts), broken_views))
    }

    /// Recreates the triggers on a scratch server, and returns the names of the rejected ones, which are now dropped. A
    /// trigger can refer to a column that no longer exists.
    pub fn test_recreate_triggers(session: &mut Session, scope: &SchemaScope<'_>) -> Result<Vec<String>, Error> {
        let before = names(session, ObjectKind::Triggers, scope)?;
        let script = script::dump_programs(session, scope.schema, &before)?;
        script::run(session, scope.socket, scope.schema, &script, OnRejection::Continue)?;
        let after = names(session, ObjectKind::Triggers, scope)?;
        Ok(before.into_iter().filter(|name| !after.contains(name)).map(|(_, name)| name).collect())
    }

    fn group(&self, kind: ObjectKind) -> ObjectGroup {
        self.0.iter().find(|(k, _)| *k == kind).map(|(_, part)| part.clone()).unwrap_or_default()
    }

    /// Drops the triggers, because a table with triggers cannot be moved to another schema.
    pub fn drop_triggers(&self, session: &mut Session, schema: &str) -> Result<(), Error> {
        self.group(ObjectKind::Triggers).names.iter().try_for_each(|trigger| drop_object(session, schema, trigger))
    }

    /// The name and table of a live trigger that has the same name as one in `self`, but is on none of `tables`.
    pub fn conflicting_trigger(
        &self,
        session: &mut Session,
        schema: &str,
        tables: &[String],
    ) -> Result<Option<(String, String)>, Error> {
        let query =
            "SELECT trigger_name, event_object_table FROM information_schema.triggers WHERE event_object_schema";
        let live: Vec<(String, String)> = session.rows(&format!("{query} = {}", literal(schema)))?;
        let names = self.group(ObjectKind::Triggers).names;
        Ok(live.into_iter().find(|(name, table)| !tables.contains(table) && names.iter().any(|(_, own)| own == name)))
    }

    pub fn has_triggers_on(&self, table: &str) -> bool {
        self.0.iter().any(|(_, part)| part.tables.contains(table))
    }

    /// Whether objects must be created to get from `self` to `wanted`. Always true if there are triggers, because they
    /// are dropped in the swap.
    pub fn differs(&self, wanted: &Self) -> bool {
        ObjectKind::ALL.into_iter().any(|kind| self.group(kind) != wanted.group(kind))
            || !self.group(ObjectKind::Triggers).names.is_empty()
    }

    /// Changes a schema's objects of these kinds from `self` to `wanted`. An unwanted object is dropped only if it is
    /// in `known`, so objects that clients created remain. An unchanged kind is skipped, so its objects stay available.
    pub fn reconcile_in(
        &self,
        session: &mut Session,
        (schema, kinds): (&str, &[ObjectKind]),
        wanted: &Self,
        known: &Self,
        on_rejection: OnRejection,
    ) -> Result<(), Error> {
        for kind in kinds.iter().copied() {
            let (current, target) = (self.group(kind), wanted.group(kind));
            // Create triggers only once: recreating them would let concurrent writes bypass them.
            if current == target || (kind == ObjectKind::Triggers && target.names.is_subset(&current.names)) {
                continue;
            }
            let known = known.group(kind).names;
            for obsolete in current.names.difference(&target.names).filter(|name| known.contains(name)) {
                drop_object(session, schema, obsolete)?;
            }
            script::run(session, SOCKET, schema, &target.script, on_rejection)?;
        }
        Ok(())
    }

    /// Creates the objects that are in `wanted` but not in `self`.
    pub fn create_missing_in(&self, session: &mut Session, schema: &str, wanted: &Self) -> Result<(), Error> {
        let is_incomplete = |kind: &ObjectKind| !wanted.group(*kind).names.is_subset(&self.group(*kind).names);
        let scripts: Vec<String> =
            ObjectKind::ALL.into_iter().filter(is_incomplete).map(|k| wanted.group(k).script).collect();
        script::run(session, SOCKET, schema, &scripts.concat(), OnRejection::Continue)
    }

    /// The objects that remain after the tables with triggers were swapped out.
    pub fn without_triggers(mut self) -> Self {
        self.0.retain(|(kind, _)| *kind != ObjectKind::Triggers);
        self
    }
}

/// Drops an object. Packages are visible only in a session with `sql_mode = 'ORACLE'`.
fn drop_object(session: &mut Session, schema: &str, object: &(String, String)) -> Result<(), Error> {
    if !object.0.starts_with("PACKAGE") {
        session.execute(&drop_statement(schema, object))?;
        return Ok(());
    }
    session.with_settings(&[("sql_mode", "'ORACLE'")], |session| session.execute(&drop_statement(schema, object)))?;
    Ok(())
}

fn drop_statement(schema: &str, (kind, name): &(String, String)) -> String {
    format!("DROP {kind} IF EXISTS {}.{}", quote(schema), quote(name))
}

/// The objects' types and names, in creation order: triggers in firing order, and a package before its body.
fn names(session: &mut Session, kind: ObjectKind, scope: &SchemaScope<'_>) -> Result<Vec<(String, String)>, Error> {
    let schema = literal(scope.schema);
    let query = match kind {
        ObjectKind::Routines => {
            format!(
                "SELECT routine_type, routine_name FROM information_schema.routines WHERE routine_schema = {schema}"
            )
        }
        ObjectKind::Views => {
            format!("SELECT 'VIEW', table_name FROM information_schema.views WHERE table_schema = {schema}")
        }
        ObjectKind::Triggers => {
            let table_filter =
                scope.tables.map(|tables| tables.iter().map(|t| literal(t)).collect::<Vec<_>>().join(","));
            let table_filter = table_filter
                .map(|table_filter| format!(" AND event_object_table IN ({table_filter})"))
                .unwrap_or_default();
            format!(
                "SELECT 'TRIGGER', trigger_name FROM information_schema.triggers WHERE trigger_schema = {schema}{table_filter} \
                 ORDER BY action_order, BINARY trigger_name"
            )
        }
        ObjectKind::Events => {
            format!("SELECT 'EVENT', event_name FROM information_schema.events WHERE event_schema = {schema}")
        }
    };
    let mut names: Vec<(String, String)> = session.rows(&query)?;
    if kind != ObjectKind::Triggers {
        names.sort();
    }
    Ok(names)
}

fn trigger_tables(session: &mut Session, scope: &SchemaScope<'_>) -> Result<BTreeSet<String>, Error> {
    let query = "SELECT event_object_table FROM information_schema.triggers WHERE event_object_schema";
    let tables: Vec<String> = session.column(&format!("{query} = {}", literal(scope.schema)))?;
    Ok(tables.into_iter().filter(|table| scope.tables.is_none_or(|selected| selected.contains(table))).collect())
}
