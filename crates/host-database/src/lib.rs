//! MariaDB on a host: a single server, a Galera member, or a member of a replicated database.

pub mod agent;
pub mod binlogs;
pub mod copy;
pub mod galera;
pub mod mariadb;
pub mod maxscale;
pub mod replication;
pub mod swap;
