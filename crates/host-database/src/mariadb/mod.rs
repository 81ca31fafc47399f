//! The local MariaDB server, whether standalone, in Galera or replicated: queries over its socket, its schemas,
//! accounts, settings and files. Also external databases.

pub mod applier_zone;
pub mod blocker;
pub mod checksum;
pub mod columns;
mod complaint;
pub mod connections;
pub mod damage;
mod error;
pub mod external;
pub mod external_probe;
mod files;
pub mod guarded;
pub mod inherited;
mod initialize;
pub mod keys;
pub mod log_files;
mod login;
pub mod neighbours;
mod option_files;
mod options;
pub mod orphans;
pub mod root_login;
pub mod schemas;
pub mod scratch;
pub mod sequences;
mod session;
pub mod settings;
mod size;
pub mod sql;
pub mod time_zone;
mod verified;
pub mod zoned;

pub(crate) use complaint::{complaint, is_failed_recovery, not_started};
pub use complaint::{failure_log, systemctl};
pub use components::server::{DATA, SOCKET, STORAGE_FORMAT_SETTINGS, SYSTEM_SCHEMAS, UNIT};
pub use error::{ServerError, SessionError, code};
pub(crate) use files::foreign_schemas;
pub use files::has_come_up;
pub use initialize::initialize_if_empty;
pub use login::wait_for_login;
pub use options::Options;
pub use session::{Session, probe_writable_with, set_reserved_login, writable};
pub(crate) use session::{first, found, rows, takes_writes};
pub use size::data_size;
pub use wire::sql::{literal, qualified, quote};
