//! The decisions of a database import, without I/O: what carries over, how definitions are converted, and what a dump holds.

mod check;
pub mod dump;
pub mod lexer;
mod plan;

pub use check::{
    NAMED_TIME_ZONES, TargetFacts, UTC_OFFSETS, connected_tables, downtime_seconds, is_application_schema,
    is_supported, login_warnings, missing_privileges, plan, restore_literals, variable_names, without_credentials,
};
pub use plan::{Plan, PlannedAccount, PlannedSchema, PlannedTable};
