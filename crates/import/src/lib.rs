//! The I/O-free logic of a database import: compatibility checks, conversion of definitions, and the dump reader.

mod check;
pub mod dump;
pub mod lexer;
mod plan;

pub use check::{
    NAMED_TIME_ZONES, TargetFacts, UTC_OFFSETS, connected_tables, downtime_seconds, is_application_schema,
    is_supported, login_warnings, missing_privileges, plan, restore_literals, variable_names, without_credentials,
};
pub use plan::{Plan, PlannedAccount, PlannedSchema, PlannedTable};
