//! Checks a source against the target, and converts its definitions and accounts.

mod access;
mod accounts;
mod binlog_replication;
mod collations;
mod column_behaviour;
mod columns;
mod context;
mod expression_collations;
mod expressions;
mod grants;
mod introducers;
mod literals;
mod logins;
mod privileges;
mod schemas;
mod settings;
mod statement;
mod stored_programs;
mod tables;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

pub use access::missing_privileges;
pub use binlog_replication::{connected_tables, downtime_seconds};
use context::Context;
pub use context::{NAMED_TIME_ZONES, TargetFacts, UTC_OFFSETS};
pub use grants::without_credentials;
pub use literals::restore_literals;
pub use logins::login_warnings;
pub use schemas::is_application_schema;
pub use settings::{is_supported, variable_names};
use wire::database::import::{Catalog, Check, Options, Schema, TableId};

use crate::{Plan, PlannedSchema};

/// Checks and converts the source. The plan's statements are usable only if its check has no errors.
pub fn plan(catalog: &Catalog, target: &TargetFacts, options: &Options) -> Plan {
    let mut context = Context::new(&catalog.server, target);
    if !settings::check_server(&mut context) {
        return Plan { check: Check { findings: context.into_findings(), ..Check::default() }, ..Plan::default() };
    }
    schemas::check(&mut context, catalog, options);
    settings::compare(&mut context);

    let objects = || catalog.schemas.iter().flat_map(|schema| &schema.objects);
    let definers: BTreeSet<_> = objects().filter_map(stored_programs::definer).collect();
    let (accounts, usable_definers) = accounts::convert(&mut context, catalog, options, &definers);
    let mut plan = Plan { accounts, ..Plan::default() };
    plan.check.accounts = plan.accounts.len();
    if objects()
        .any(|object| stored_programs::definer(object).is_none_or(|definer| !usable_definers.contains(&definer)))
    {
        plan.accounts.push(accounts::substitute_definer(&catalog.schemas));
    }

    let mut unfollowable = Vec::new();
    for schema in &catalog.schemas {
        plan.schemas.push(convert_schema(&mut context, schema, &usable_definers, &mut unfollowable));
    }
    plan.check.version = Some(catalog.server.version.clone()).filter(|version| !version.is_empty());
    plan.check.schemas = catalog.schemas.iter().map(|schema| schema.name.clone()).collect();
    plan.check.tables = plan.tables().count();
    plan.check.objects = objects().count();
    plan.check.bytes = plan.tables().map(|(_, table)| table.data_bytes).sum();
    schemas::check_parents(&mut context, &plan);
    if catalog.server.is_live {
        binlog_replication::decide(&mut context, &mut plan, options, unfollowable);
    }
    plan.refused = context.refused_names();
    plan.check.findings = context.into_findings();
    plan
}

fn convert_schema(
    context: &mut Context<'_>,
    schema: &Schema,
    usable_definers: &BTreeSet<grants::AccountId>,
    unfollowable: &mut Vec<TableId>,
) -> PlannedSchema {
    let (charset, collation) = collations::convert_schema_defaults(context, schema);
    let mut planned = PlannedSchema { name: schema.name.clone(), charset, collation, ..PlannedSchema::default() };
    for table in &schema.tables {
        let id = TableId { schema: schema.name.clone(), table: table.name.clone() };
        let (converted, is_followable) = tables::convert(context, &id, table);
        planned.tables.push(converted);
        if !is_followable {
            unfollowable.push(id);
        }
    }
    planned.objects = schema
        .objects
        .iter()
        .map(|object| stored_programs::convert(context, &schema.name, object, usable_definers))
        .collect();
    planned
}
