//! The platform's Helm release, on a control host.
//!
//! The helper only compares and waits. The release job runs in a transient unit, so it survives a lost SSH session.

mod helm_cli;
mod helm_storage;
mod job;
mod job_files;
mod kubernetes;
mod login_history;
mod probe;
mod record;
mod repair;
mod state;
mod unit;
mod workloads;

use platforms::release::Definition;
use wire::Note;

pub use helm_cli::post_render;
pub use probe::{latest_login, log_in_if_due, probe};
pub use repair::repair;
pub use state::{installed, observe};
pub use unit::{apply, run};

fn definition(id: &str) -> Result<&'static dyn Definition, Note> {
    platforms::release::by_id(id).ok_or_else(|| Note::new("platform-unknown").with("platform", id))
}
