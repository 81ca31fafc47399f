//! Messages about the database.

pub(crate) mod account;
pub mod external;
pub mod import;
pub mod maxscale;
pub mod pause;
pub mod replication;
pub mod time_zone;
