//! Messages about the database.

pub mod external;
pub mod replication;
pub mod time_zone;
