//! Gives the staged tables their final names, and creates everything that belongs to them.
//!
//! A table with triggers cannot be renamed into another schema, but it can within one. So a table that needs triggers or
//! sequence defaults first moves to its destination under a hidden name and gets them there. One `RENAME TABLE` then reveals
//! all tables, and no client can write to an incomplete one.
//!
//! Each step looks at what exists and does only the rest, so any host can repeat an interrupted publication.

pub(crate) mod replaced;
mod tasks;

use std::collections::BTreeSet;

use host_database::mariadb::{Session, Trouble};
use host_database::replication::remember_events;
use host_system::Error;
use import::{Plan, PlannedSchema};
use wire::Note;
use wire::database::import::ObjectKind;

use self::replaced::Replaced;
use self::tasks::Task;
use crate::staging::contents::Contents;
use crate::staging::execute::{qualified, rename_tables, with_settings, without_key_checks};
use crate::staging::state::State;
use crate::staging::{self, Staging, hidden_name, rewrite};

/// How long the first change waits for transactions that use the replaced tables. The source's writes are stopped meanwhile.
const LOCK_WAIT_SECONDS: &str = "10";

/// Returns remarks for the operator. After the first live change, a rejected object or grant is one of them and no error.
pub fn publish(session: &mut Session, staging: &Staging, plan: &Plan, replace: bool) -> Result<Vec<Note>, Error> {
    let notes = without_key_checks(session, |session| {
        if !has_begun(session, staging)? {
            begin(session, staging, plan, replace)?;
        }
        complete(session, staging, plan)
    })?;
    staging::remove(session, staging.id())?;
    Ok(notes)
}

/// Until it has, nothing live has changed, and the import can be aborted.
pub fn has_begun(session: &mut Session, staging: &Staging) -> Result<bool, Error> {
    Ok(State::published(staging.id()).exists(session)?)
}

/// Checks everything that can refuse the publication, and then takes the replaced tables out of service.
fn begin(session: &mut Session, staging: &Staging, plan: &Plan, replace: bool) -> Result<(), Error> {
    if let Some(table) = staging.missing(session, plan)?.first() {
        return Err(Error::Noted(Note::new("import-publish-not-staged").with("table", table)));
    }
    staging.raise_counters(session, plan)?;
    let mut occupied = Vec::new();
    for schema in &plan.schemas {
        let contents = Contents::of(session, &schema.name)?;
        if contents.is_empty() {
            continue;
        }
        if !replace {
            return Err(Error::Noted(Note::new("import-publish-occupied").with("schema", &schema.name)));
        }
        occupied.push((schema, contents));
    }
    let mut moves = replaced::prepare(session, staging.id(), &occupied)?;
    moves.push((State::staged(staging.id()).name(), State::published(staging.id()).name()));
    match with_settings(session, &[("lock_wait_timeout", LOCK_WAIT_SECONDS)], |session| rename_tables(session, &moves))
    {
        Err(Trouble::Refused(reason)) if reason.starts_with("1205 ") => {
            Err(Error::Noted(Note::new("import-publish-locked").with("seconds", LOCK_WAIT_SECONDS)))
        }
        renamed => Ok(renamed?),
    }
}

fn complete(session: &mut Session, staging: &Staging, plan: &Plan) -> Result<Vec<Note>, Error> {
    let replaced = Replaced::finish(session, staging.id())?;
    let mut work = Work::default();
    for account in &plan.accounts {
        for statement in &account.statements {
            // A grant on a table needs its final name.
            let is_creation = statement.expose().starts_with("CREATE ");
            let tasks = if is_creation { &mut work.before_reveal } else { &mut work.after_reveal };
            tasks.push(Task::Account { account, statement });
        }
    }
    for schema in &plan.schemas {
        staging::set_defaults(session, &schema.name, schema)?;
        let staged = Contents::tables_of(session, &staging.name_of(&schema.name))?;
        let mut live = Contents::of(session, &schema.name)?;
        // Created by an earlier writer, which may have died before it recorded whether they are enabled.
        for event in std::mem::take(&mut live.replicated_events) {
            if schema.objects.iter().any(|object| object.kind == ObjectKind::Event && object.name == event.name) {
                event.drop_from(session, &schema.name)?;
                live.objects.retain(|object| *object != event);
            }
        }
        work.add_schema(schema, &staging.name_of(&schema.name), &staged, &live);
    }
    work.after_reveal.extend(replaced.incoming_keys.iter().map(Task::ForeignKey));

    let mut notes = replaced.notes();
    rename_tables(session, &work.hide)?;
    notes.extend(tasks::run(session, work.before_reveal)?);
    rename_tables(session, &work.reveal)?;
    notes.extend(tasks::run(session, work.after_reveal)?);
    notes.extend(tasks::run(session, work.events)?);
    remember_events(session)?;
    Ok(notes)
}

/// What remains to be done, in order.
#[derive(Default)]
struct Work<'p> {
    hide: Vec<(String, String)>,
    before_reveal: Vec<Task<'p>>,
    reveal: Vec<(String, String)>,
    after_reveal: Vec<Task<'p>>,
    /// Last, because they begin to act.
    events: Vec<Task<'p>>,
}

impl<'p> Work<'p> {
    fn add_schema(&mut self, schema: &'p PlannedSchema, staging_schema: &str, staged: &Contents, live: &Contents) {
        let triggers = schema.objects.iter().filter_map(|object| rewrite::trigger_table(schema, object));
        let with_triggers: BTreeSet<_> = triggers.map(|table| &table.name).collect();
        let mut hidden = BTreeSet::new();
        for table in &schema.tables {
            let (_, defaults) = rewrite::split_sequence_defaults(&table.create);
            let (from, to) = (qualified(staging_schema, &table.name), qualified(&schema.name, &table.name));
            let stopover = qualified(&schema.name, &hidden_name(&table.name));
            if staged.has_table(&table.name) {
                if defaults.is_empty() && !with_triggers.contains(&table.name) {
                    // A default can be set only once its sequence has the final name.
                    let moves = if rewrite::is_sequence(&table.create) { &mut self.hide } else { &mut self.reveal };
                    moves.push((from, to));
                    continue;
                }
                self.hide.push((from, stopover.clone()));
            } else if !live.has_table(&hidden_name(&table.name)) {
                continue;
            }
            hidden.insert(&table.name);
            self.reveal.push((stopover, to));
            let task = |default| Task::SequenceDefault { schema: &schema.name, table: &table.name, default };
            self.before_reveal.extend(defaults.into_iter().map(task));
        }
        for object in schema.objects.iter().filter(|object| !live.has_object(object)) {
            let table = rewrite::trigger_table(schema, object)
                .map(|table| if hidden.contains(&table.name) { hidden_name(&table.name) } else { table.name.clone() });
            let tasks = match object.kind {
                ObjectKind::Function | ObjectKind::Procedure | ObjectKind::Trigger => &mut self.before_reveal,
                ObjectKind::View => &mut self.after_reveal,
                ObjectKind::Event => &mut self.events,
            };
            tasks.push(Task::Object { schema: &schema.name, object, table });
        }
    }
}
