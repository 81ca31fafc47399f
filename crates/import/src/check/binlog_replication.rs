//! Decides whether the source's binary log can be followed (replicated), which tables are deferred to the cutover, and
//! the resulting downtime.

use std::collections::{BTreeMap, BTreeSet};

use wire::Note;
use wire::database::import::{Options, Severity, TableId};

use super::context::{Context, major_minor};
use super::grants::Grants;
use crate::Plan;

/// The variable values that following requires. A server that lacks a variable meets the requirement.
const BINLOG_SETTINGS: [(&str, &str); 5] = [
    ("log_bin", "ON"),
    ("binlog_format", "ROW"),
    ("binlog_row_value_options", ""),
    ("binlog_transaction_compression", "OFF"),
    ("log_bin_compress", "OFF"),
];
/// One privilege of each group is needed.
const BINLOG_PRIVILEGES: [&[&str]; 2] = [&["REPLICATION SLAVE"], &["REPLICATION CLIENT", "BINLOG MONITOR"]];
/// On a busy MySQL server, a snapshot with a binlog position needs a global lock or table locks.
const GLOBAL_LOCK_PRIVILEGES: &[&str] = &["RELOAD", "FLUSH_TABLES"];
/// The import worker does not read the binary log while it copies or compares.
const MIN_RETENTION_HOURS: f64 = 24.0;
/// Conservative rates for the downtime estimate; the import worker later measures the real rate.
const COMPARED_BYTES_PER_SECOND: u64 = 30 << 20;
const OBJECTS_PER_SECOND: u64 = 50;
const BASE_DOWNTIME_SECONDS: u64 = 2;

pub fn downtime_seconds(deferred_bytes: u64, objects: usize) -> u64 {
    BASE_DOWNTIME_SECONDS + deferred_bytes / COMPARED_BYTES_PER_SECOND + objects as u64 / OBJECTS_PER_SECOND
}

/// These tables, and all tables of the plan that foreign keys connect to them in either direction.
pub fn connected_tables(plan: &Plan, tables: impl IntoIterator<Item = TableId>) -> BTreeSet<TableId> {
    let mut neighbours: BTreeMap<TableId, Vec<TableId>> = plan.tables().map(|(id, _)| (id, Vec::new())).collect();
    for (id, table) in plan.tables() {
        for parent in &table.parents {
            if let Some(children) = neighbours.get_mut(parent) {
                children.push(id.clone());
                neighbours.entry(id.clone()).or_default().push(parent.clone());
            }
        }
    }
    let (mut found, mut pending) = (BTreeSet::new(), Vec::from_iter(tables));
    while let Some(id) = pending.pop() {
        pending.extend(neighbours.remove(&id).unwrap_or_default());
        found.insert(id);
    }
    found
}

pub(super) fn decide(context: &mut Context<'_>, plan: &mut Plan, options: &Options, unfollowable: Vec<TableId>) {
    if options.once {
        for (id, _) in plan.tables().filter(|(_, table)| !table.is_transactional) {
            context.warn(Note::new("import-check-outside-snapshot"), &id.to_string());
        }
        return;
    }
    let grants = Grants::parse(&context.source.grants);
    check_cutover(context, &grants);
    let obstacles = replication_blockers(context, &grants, &plan.check.schemas);
    let deferred: BTreeSet<TableId> = if obstacles.is_empty() {
        connected_tables(plan, unfollowable)
    } else {
        plan.tables().map(|(id, _)| id).collect()
    };
    let bytes = plan.tables().filter(|(id, _)| deferred.contains(id)).map(|(_, table)| table.data_bytes).sum();
    let seconds = downtime_seconds(bytes, plan.check.objects + plan.accounts.len());
    plan.check.follows = obstacles.is_empty();
    plan.check.downtime_seconds = Some(seconds);
    for id in deferred.iter().filter(|_| obstacles.is_empty()) {
        context.warn(Note::new("import-check-deferred").with("seconds", seconds), &id.to_string());
    }
    if obstacles.is_empty() {
        check_retention(context);
    }
    for obstacle in obstacles {
        context.report(Severity::Warning, obstacle.with("seconds", seconds));
    }
    plan.check.deferred = deferred.into_iter().collect();
}

fn is_clustered(context: &Context<'_>) -> bool {
    context.source_variable("wsrep_on") == "ON" || !context.source_variable("group_replication_group_name").is_empty()
}

fn replication_blockers(context: &Context<'_>, grants: &Grants, schemas: &[String]) -> Vec<Note> {
    let source = context.source;
    let has_other_writers = !source.upstreams.is_empty() || is_clustered(context);
    let required = BINLOG_SETTINGS.into_iter().chain(has_other_writers.then_some(("log_slave_updates", "ON")));
    let mut settings: Vec<String> = required
        .filter(|(name, value)| source.variables.get(*name).is_some_and(|actual| actual != value))
        .map(|(name, value)| if name == "log_bin" { name.to_owned() } else { format!("{name}={value}") })
        .collect();
    if context.source_variable("server_id") == "0" {
        settings.push("server_id=1".to_owned());
    }

    let mut notes = Vec::new();
    if !settings.is_empty() {
        notes.push(Note::new("import-check-log-settings").with("settings", settings.join(", ")));
    }
    // A binary log stored in InnoDB can be read only from a GTID, not from a file position.
    if context.source_variable("binlog_storage_engine").eq_ignore_ascii_case("innodb") {
        notes.push(Note::new("import-check-log-engine"));
    }
    let is_logged = |schema: &String| match source.logged_schemas.as_slice() {
        [] => !source.unlogged_schemas.contains(schema),
        logged => logged.contains(schema),
    };
    if !schemas.iter().all(is_logged) {
        notes.push(Note::new("import-check-log-filter"));
    }
    let locks_tables = schemas.iter().all(|schema| grants.has_on_schema(source, schema, "LOCK TABLES"));
    let lock = (context.is_from_mysql() && !locks_tables).then_some(GLOBAL_LOCK_PRIVILEGES);
    if let Some(sql) = grant_for(context, grants, &Vec::from_iter(lock.into_iter().chain(BINLOG_PRIVILEGES))) {
        notes.push(Note::new("import-check-log-privileges").with("sql", sql));
    }
    notes
}

fn check_retention(context: &mut Context<'_>) {
    let number = |name: &str| context.source_variable(name).parse::<f64>().ok();
    let is_short = |hours: &f64| *hours < MIN_RETENTION_HOURS;
    // Zero means that the server keeps its logs.
    let expiry =
        [number("binlog_expire_logs_seconds").map(|it| it / 3600.0), number("expire_logs_days").map(|it| it * 24.0)];
    if number("rds_log_retention_hours").is_some_and(|hours| is_short(&hours)) {
        context.report(Severity::Warning, Note::new("import-check-log-retention-rds"));
    } else if expiry.into_iter().flatten().find(|hours| *hours > 0.0).is_some_and(|hours| is_short(&hours)) {
        context.report(Severity::Warning, Note::new("import-check-log-retention"));
    }
}

fn check_cutover(context: &mut Context<'_>, grants: &Grants) {
    let source = context.source;
    let needed: &[&[&str]] = match major_minor(&source.version) {
        (8 | 9, _) => &[&["SYSTEM_VARIABLES_ADMIN", "SUPER"], &["REPLICATION CLIENT", "SUPER"], &["PROCESS"]],
        release if release < (10, 11) => &[&["SUPER"], &["PROCESS"]],
        (10, _) => &[&["SUPER"], &["PROCESS"], &["READ_ONLY ADMIN"], &["CONNECTION ADMIN"]],
        _ => &[&["SUPER"], &["PROCESS"], &["READ_ONLY ADMIN"], &["CONNECTION ADMIN"], &["SLAVE MONITOR"]],
    };
    if let Some(sql) = grant_for(context, grants, needed) {
        context.report(Severity::Warning, Note::new("import-check-cannot-stop-writes").with("sql", sql));
    }
    for upstream in &source.upstreams {
        let note = if upstream.is_receiving {
            Note::new("import-check-replica")
        } else {
            Note::new("import-check-stopped-replica")
        };
        context.warn(note, &upstream.host);
    }
    if is_clustered(context) {
        context.report(Severity::Warning, Note::new("import-check-clustered"));
    }
}

/// The `GRANT` that the import's account needs: the first privilege of each group from which it has none.
fn grant_for(context: &Context<'_>, grants: &Grants, groups: &[&[&str]]) -> Option<String> {
    let missing = groups.iter().filter(|group| !group.iter().any(|privilege| grants.has_global(privilege)));
    let missing: Vec<&str> = missing.map(|group| group[0]).collect();
    (!missing.is_empty()).then(|| super::access::grant_statement(context.source, &missing, "*.*"))
}
