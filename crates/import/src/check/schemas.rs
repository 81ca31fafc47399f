//! Checks the selection of schemas: their names, the data that they would replace, and the space that they need.

use std::collections::BTreeSet;

use wire::Note;
use wire::database::import::{Catalog, Options, Severity, TableId};

use super::context::Context;
use crate::Plan;

/// Alibaba Cloud keeps dropped tables in `__recycle_bin__`.
const SYSTEM_SCHEMAS: [&str; 7] =
    ["information_schema", "performance_schema", "mysql", "sys", "quorate", "lost+found", "__recycle_bin__"];
/// Quorate's working schemas, and MySQL's name for a stray directory.
const RESERVED_PREFIXES: [&str; 2] = ["quorate_", "#mysql50#"];
const MIB: u64 = 1 << 20;

/// Whether a schema can be imported, and is selected by default.
pub fn is_application_schema(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    !SYSTEM_SCHEMAS.contains(&name.as_str()) && !RESERVED_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

pub(super) fn check(context: &mut Context<'_>, catalog: &Catalog, options: &Options) {
    let found = || catalog.schemas.iter().map(|schema| &schema.name);
    for name in options.schemas.iter().chain(found()) {
        if !is_application_schema(name) {
            context.refuse(Note::new("import-check-reserved-schema"), name);
        } else if !found().any(|other| other == name) {
            context.refuse(Note::new("import-check-unknown-schema"), name);
        }
    }
    if options.schemas.is_empty() && catalog.schemas.is_empty() {
        context.report(Severity::Error, Note::new("import-check-no-schemas"));
    }
    let target = context.target;
    for name in &target.occupied_schemas {
        if options.replace {
            context.warn(Note::new("import-check-schema-replaced"), name);
        } else {
            context.refuse(Note::new("import-check-schema-exists"), name);
        }
    }
    for table in target.dependent_tables.iter().filter(|_| options.replace) {
        context.refuse(Note::new("import-check-dependent-table"), &table.to_string());
    }
    check_case(context, catalog);
    check_space(context, catalog);
}

fn check_case(context: &mut Context<'_>, catalog: &Catalog) {
    const SETTING: &str = "lower_case_table_names";
    let is_case_insensitive = |value: &str| value == "1" || value == "2";
    if is_case_insensitive(context.target_variable(SETTING)) {
        for schema in &catalog.schemas {
            let tables = schema.tables.iter().map(|table| format!("{}.{}", schema.name, table.name));
            for name in tables.chain([schema.name.clone()]).filter(|name| name.chars().any(char::is_uppercase)) {
                context.refuse(Note::new("import-check-upper-case"), &name);
            }
        }
    } else if is_case_insensitive(context.source_variable(SETTING)) {
        context.report(Severity::Warning, Note::new("import-check-case-sensitive"));
    }
}

fn check_space(context: &mut Context<'_>, catalog: &Catalog) {
    let Some(free) = context.target.free_bytes else { return };
    let tables = || catalog.schemas.iter().flat_map(|schema| &schema.tables);
    let data: u64 = tables().map(|table| table.data_bytes).sum();
    let logs = if context.target_variable("log_bin") == "ON" { data } else { 0 };
    let needed = data + tables().map(|table| table.index_bytes).sum::<u64>() + logs;
    let sizes = |note: Note| {
        note.with("needed", needed.div_ceil(MIB)).with("logs", logs.div_ceil(MIB)).with("free", free / MIB)
    };
    if needed > free {
        context.report(Severity::Error, sizes(Note::new("import-check-disk-full")));
    } else if needed > free / 3 * 2 {
        context.report(Severity::Warning, sizes(Note::new("import-check-disk-low")));
    }
}

pub(super) fn check_parents(context: &mut Context<'_>, plan: &Plan) {
    let imported: BTreeSet<TableId> = plan.tables().map(|(id, _)| id).collect();
    for (id, table) in plan.tables() {
        if table.parents.iter().any(|parent| !imported.contains(parent)) {
            context.warn(Note::new("import-check-missing-parent"), &id.to_string());
        }
    }
}
