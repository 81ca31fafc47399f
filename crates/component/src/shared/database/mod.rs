//! The database's mode and accounts.

pub mod accounts;
pub mod mode;
