//! Imports another server's data, or a dump, into this host's database.
//!
//! The data is copied into staging schemas that no client uses, and gets its final names in one statement. The state of
//! an import is a record in the database itself, so the worker on any database host can continue it.

mod catalog;
mod control;
mod cutover;
mod follow;
mod freeze;
mod job;
mod lease;
mod load;
mod publish;
mod record;
mod refresh;
mod rehearsal;
mod requests;
mod row_event;
mod rows;
mod source;
mod staging;
mod statement;
mod unit;
mod worker;

use host_database::copy::target;
pub use host_database::copy::target::Target;
pub use publish::{has_begun, publish};
pub use rehearsal::rehearse;
pub use requests::{handle_request, handle_request_for, plan};
pub use staging::{Staging, remove as remove_staging};
pub use unit::uninstall as uninstall_worker;
pub use worker::{run as run_worker, serve};
