//! A MariaDB server on this host, whether alone, in Galera or replicated: questions over its socket, its schemas and
//! accounts, its settings, what its files tell. And databases elsewhere that somebody else keeps.

pub(crate) mod checksum;
mod complaint;
pub(crate) mod connections;
pub(crate) mod external;
pub(crate) mod external_probe;
mod files;
pub(crate) mod greeting;
mod initialize;
mod login;
pub(crate) mod neighbours;
mod option_files;
mod options;
pub(crate) mod schemas;
mod session;
pub(crate) mod settings;
pub(crate) mod sql;
pub(crate) mod time_zone;

pub use session::{Session, Trouble, keep_reserve, writable_by};

pub(crate) use complaint::{complaint, failure_log, is_uncut, not_started, systemctl};
pub(crate) use components::server::{DATA, OF_DATA, SOCKET, SYSTEM_SCHEMAS, UNIT};
pub(crate) use files::foreign_schemas;
pub(crate) use initialize::initialize_if_empty;
pub(crate) use login::wait_for_login;
pub(crate) use options::Options;
pub(crate) use session::{first, found, literal, quote, rows, takes_writes, writable};
