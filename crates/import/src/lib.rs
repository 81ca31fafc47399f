//! The decisions of a database import, without I/O: what carries over, how definitions are converted, and what a dump holds.

pub mod dump;
pub mod lexer;
mod plan;

pub use plan::{Plan, PlannedAccount, PlannedSchema, PlannedTable};
