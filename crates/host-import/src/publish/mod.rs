//! Publication: gives the staged tables their final names with [`host_database::swap`], and creates the accounts, views
//! and stored programs.
//!
//! Each step checks the current state and does only the remaining work, so any host can repeat an interrupted
//! publication.

mod cleanup;
pub(crate) mod record;
mod replaced;
mod tasks;

use host_database::mariadb::Session;
use host_database::replication::store_own_event_states;
use host_database::swap::{Move, Swap, TableName};
use host_system::Error;
use import::{Plan, PlannedSchema};
use wire::Note;
use wire::database::import::ObjectKind;

use self::record::Record;
use self::replaced::ReplacedSchema;
use self::tasks::Task;
use crate::staging::contents::{Contents, schemas_with_prefix};
use crate::staging::execute::without_key_checks;
use crate::staging::state::State;
use crate::staging::{self, Staging, rewrite};

/// How long the swap waits for transactions that use the replaced tables. The source's writes are stopped meanwhile.
const LOCK_WAIT_SECONDS: u32 = 10;

/// Makes the staged tables live, and returns notes for the operator. After the swap, a rejected object or grant causes
/// a note, not an error.
pub fn publish(session: &mut Session, staging: &Staging, plan: &Plan, replace: bool) -> Result<Vec<Note>, Error> {
    let notes = without_key_checks(session, |session| {
        if !has_begun(session, staging)? {
            Record::discard(session, staging.id())?;
            if let Err(error) = begin(session, staging, plan, replace) {
                // The import continues to follow its source. After a lost connection, the next attempt cleans up.
                if let Err(error) = Record::discard(session, staging.id()) {
                    tracing::warn!(%error, "cannot undo the preparation of the publication");
                }
                return Err(error);
            }
        }
        complete(session, staging, plan)
    })?;
    staging::remove(session, staging.id())?;
    Ok(notes)
}

/// Whether the swap has committed. Until then, no live table has changed, and the import can be aborted.
pub fn has_begun(session: &mut Session, staging: &Staging) -> Result<bool, Error> {
    Ok(State::published(staging.id()).exists(session)?)
}

/// Checks everything that can refuse the publication, and then swaps the tables.
fn begin(session: &mut Session, staging: &Staging, plan: &Plan, replace: bool) -> Result<(), Error> {
    if let Some(table) = staging.missing(session, plan)?.first() {
        return Err(Error::Noted(Note::new("import-publish-not-staged").with("table", table)));
    }
    staging.raise_auto_increments(session, plan)?;
    let (mut record, mut occupied) = (Record::default(), Vec::new());
    let present = schemas_with_prefix(session, "")?;
    for schema in &plan.schemas {
        let contents = Contents::read(session, &schema.name)?;
        record.created.extend((!present.contains(&contents.fold_case(&schema.name))).then(|| schema.name.clone()));
        if contents.is_empty() {
            continue;
        }
        if !replace {
            return Err(Error::Noted(Note::new("import-publish-occupied").with("schema", &schema.name)));
        }
        occupied.push((schema, contents));
    }
    record.incoming_keys = replaced::incoming_keys(session, &occupied)?;
    let mut outgoing = Vec::new();
    for (schema, contents) in &occupied {
        let kept = ReplacedSchema::save(session, staging.id(), &schema.name, contents)?;
        outgoing.extend(contents.tables.iter().map(|table| table_move(&kept.name, &kept.kept_in, table)));
        record.schemas.push(kept);
    }
    let incoming =
        plan.tables().map(|(id, _)| table_move(&id.schema, &staging.name_of(&id.schema), &id.table)).collect();
    let swap = Swap::plan(session, incoming, outgoing, plan.schemas.iter().flat_map(incomplete_tables))?;
    record.swap = Some(swap.clone());
    let state = State::staged(staging.id());
    record.store(session, &state)?;

    for schema in plan.schemas.iter().filter(|schema| record.created.contains(&schema.name)) {
        staging::set_defaults(session, &schema.name, schema)?;
    }
    swap.prepare(session)?;
    let marker = (state.name(), State::published(staging.id()).name());
    match swap.commit(session, marker, &record.incoming_keys, LOCK_WAIT_SECONDS) {
        Err(error) if error.is_lock_conflict() => {
            Err(Error::Noted(Note::new("import-publish-locked").with("seconds", LOCK_WAIT_SECONDS)))
        }
        committed => Ok(committed?),
    }
}

fn table_move(schema: &str, aside: &str, table: &str) -> Move {
    Move { live: TableName::new(schema, table), aside: TableName::new(aside, table) }
}

/// The tables that get triggers or sequence defaults.
fn incomplete_tables(schema: &PlannedSchema) -> impl Iterator<Item = TableName> {
    let with_triggers = schema.objects.iter().filter_map(|object| rewrite::trigger_table(schema, object));
    let with_defaults =
        schema.tables.iter().filter(|table| !rewrite::split_sequence_defaults(&table.create).1.is_empty());
    with_triggers.chain(with_defaults).map(|table| TableName::new(&schema.name, &table.name))
}

fn complete(session: &mut Session, staging: &Staging, plan: &Plan) -> Result<Vec<Note>, Error> {
    let state = State::published(staging.id());
    let mut record =
        Record::read(session, &state)?.ok_or_else(|| Error::Other(format!("{} is empty", state.name())))?;
    record.drop_replaced_objects(session, staging, plan)?;
    let mut work = Work::default();
    for account in &plan.accounts {
        work.for_writes.extend(account.statements.iter().map(|statement| Task::Account { account, statement }));
    }
    for schema in &plan.schemas {
        staging::set_defaults(session, &schema.name, schema)?;
        let mut live = Contents::read(session, &schema.name)?;
        // Recreate events from an earlier writer, which may have failed before it recorded whether they are enabled.
        for event in std::mem::take(&mut live.replicated_events) {
            if schema.objects.iter().any(|object| object.kind == ObjectKind::Event && object.name == event.name) {
                event.drop_from(session, &schema.name)?;
                live.objects.retain(|object| *object != event);
            }
        }
        work.add_schema(schema, &live);
    }
    work.for_writes.extend(record.incoming_keys.iter().map(Task::ForeignKey));

    let mut notes: Vec<_> = record.schemas.iter().map(ReplacedSchema::note).collect();
    notes.extend(tasks::run(session, work.for_writes)?);
    record.swap.iter().try_for_each(|swap| swap.release(session))?;
    notes.extend(tasks::run(session, work.events)?);
    store_own_event_states(session)?;
    Ok(notes)
}

/// The remaining tasks, in order.
#[derive(Default)]
struct Work<'p> {
    /// Tasks that precede client writes. A trigger needs its definer's grants, and may use any routine or view.
    for_writes: Vec<Task<'p>>,
    /// Scheduled events are created last, because they start to run at once.
    events: Vec<Task<'p>>,
}

impl<'p> Work<'p> {
    fn add_schema(&mut self, schema: &'p PlannedSchema, live: &Contents) {
        for table in &schema.tables {
            let task = |default| Task::SequenceDefault { schema: &schema.name, table: &table.name, default };
            self.for_writes.extend(rewrite::split_sequence_defaults(&table.create).1.into_iter().map(task));
        }
        for object in schema.objects.iter().filter(|object| !live.has_object(object)) {
            let table = rewrite::trigger_table(schema, object).map(|table| table.name.as_str());
            let tasks = if object.kind == ObjectKind::Event { &mut self.events } else { &mut self.for_writes };
            tasks.push(Task::Object { schema: &schema.name, object, table });
        }
    }
}
