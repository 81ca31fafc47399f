//! The database: MariaDB alone, in Galera or replicated, the proxies in front of it, or an external server.

pub(crate) mod arbitrator;
pub(crate) mod balancer;
mod commit_rate;
pub(crate) mod external;
pub(crate) mod galera;
pub(crate) mod mariadb;
pub(crate) mod maxscale;
pub(crate) mod replication;
pub mod server;
mod settings;
mod tables;
mod time_zone;

pub(crate) use crate::shared::database::{accounts, mode};
