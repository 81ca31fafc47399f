//! Converts views, routines, triggers and events.

use std::collections::BTreeSet;
use std::ops::Range;

use wire::Note;
use wire::database::import::{Object, ObjectKind};

use super::accounts::SUBSTITUTE_DEFINER;
use super::context::{Context, NAMED_TIME_ZONES};
use super::grants::{AccountId, account_sql};
use super::statement::Statement;
use super::{collations, expression_collations, expressions, settings};

const KEYWORDS_AFTER_DEFINER: [&str; 7] =
    ["SQL SECURITY", "VIEW", "AGGREGATE", "FUNCTION", "PROCEDURE", "TRIGGER", "EVENT"];

fn parse(object: &Object) -> Statement<'_> {
    Statement::new(&object.create, object.sql_mode.as_deref().unwrap_or_default())
}

/// The tokens of the `DEFINER` clause, or the empty range where it belongs.
fn definer_clause(statement: &Statement<'_>) -> Range<usize> {
    let is_kind =
        |index: usize| statement.is_any(index, &KEYWORDS_AFTER_DEFINER) && !statement.is_any(index - 1, &["=", "@"]);
    let end = statement.all().skip(1).find(|&index| is_kind(index)).unwrap_or(1);
    statement.find(0..end, "DEFINER =").unwrap_or(end)..end
}

fn account(statement: &Statement<'_>, clause: &Range<usize>) -> Option<AccountId> {
    let user = clause.start + 2;
    let host = if statement.is(user + 1, "@") { statement.name(user + 2) } else { String::new() };
    (user < clause.end && !statement.is(user, "CURRENT_USER")).then(|| (statement.name(user), host))
}

pub(super) fn definer(object: &Object) -> Option<AccountId> {
    let statement = parse(object);
    account(&statement, &definer_clause(&statement))
}

pub(super) fn convert(
    context: &mut Context<'_>,
    schema: &str,
    object: &Object,
    usable: &BTreeSet<AccountId>,
) -> Object {
    let subject = format!("{schema}.{}", object.name);
    let mut statement = parse(object);
    let clause = definer_clause(&statement);
    if account(&statement, &clause).is_none_or(|definer| !usable.contains(&definer)) {
        let (user, host) = SUBSTITUTE_DEFINER;
        statement.insert(clause.end, &format!(" DEFINER={}", account_sql(user, host)));
        statement.remove(clause);
        context
            .report_conversion(Note::new("import-check-definer").with("account", format!("{user}@{host}")), &subject);
    }
    let is_routine = matches!(object.kind, ObjectKind::Function | ObjectKind::Procedure);
    if is_routine && statement.find(statement.all(), "LANGUAGE JAVASCRIPT").is_some() {
        context.refuse(Note::new("import-check-javascript"), &subject);
    }
    collations::rewrite(context, &mut statement, &subject, false);
    expressions::rewrite(context, &mut statement, &subject, object.kind != ObjectKind::View);
    let collation_connection = expression_collations::rewrite(context, &mut statement, object, &subject);
    if object.kind == ObjectKind::Event {
        convert_event(context, &mut statement, object, &subject);
    }

    let sql_mode = object.sql_mode.as_deref().map(|modes| {
        let (kept, removed) = settings::split_sql_mode(context, modes);
        for mode in removed {
            context.report_conversion(Note::new("import-check-sql-mode").with("mode", mode), &subject);
        }
        kept.join(",")
    });
    Object {
        kind: object.kind,
        name: object.name.clone(),
        create: statement.render(),
        sql_mode,
        time_zone: object.time_zone.clone(),
        collation_connection,
    }
}

/// Converts an event's status, and checks that the target can run it. The event is created on the writer, so the agent
/// records its status and restores it after a failover.
fn convert_event(context: &mut Context<'_>, statement: &mut Statement<'_>, object: &Object, subject: &str) {
    let header = 0..statement.find(statement.all(), "DO").unwrap_or(0);
    match statement.find(header, "DISABLE") {
        Some(index) if statement.is(index + 1, "ON") => {
            statement.remove(index + 1..index + 3);
            context.warn(Note::new("import-check-replicated-event"), subject);
        }
        None if context.target_variable("event_scheduler") != "ON"
            && (!context.source.is_live || context.source_variable("event_scheduler") == "ON") =>
        {
            context.warn(Note::new("import-check-event-scheduler"), subject);
        }
        _ => {}
    }
    let named_zone = object.time_zone.as_deref().filter(|zone| *zone != "SYSTEM" && !zone.starts_with(['+', '-']));
    if let Some(zone) = named_zone.filter(|_| context.target_variable(NAMED_TIME_ZONES) != "1") {
        context.refuse(Note::new("import-check-event-time-zone").with("zone", zone), subject);
    }
}
