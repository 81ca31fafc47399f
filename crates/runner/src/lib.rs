//! Executes plans: connects to the hosts, observes them, takes the run lock, executes steps under the quorum guard,
//! writes the operator's half of the journal and verifies the result with probes.
//!
//! Decisions are made in `planner` and in this crate's pure parts ([`state::revision`], [`credentials::rotation`]).
//! Everything else here applies them to hosts that may become unreachable at any moment.

pub mod actions;
pub mod connection;
pub mod credentials;
mod event;
pub mod execution;
pub mod images;
pub mod observe;
pub mod state;
pub mod unique;

pub use connection::fleet::Fleet;
pub use event::{Event, StepOutcome};
pub use execution::admission::new_host_errors;
pub use execution::apply::{ApplyOptions, Report};
pub use execution::commit::{base_generation, resolve_base, save_base_if_current};
pub use observe::facts::{FACTS_TIMEOUT, FleetFacts};
pub use state::maintenance_list::remarks as maintenance_remarks;

/// Why a run could not start, or failed as a whole. The outcomes of individual steps are in the [`Report`].
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Ssh(#[from] ssh::Error),
    /// The SSH errors of several hosts, sorted by host name.
    #[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))]
    Hosts(Vec<ssh::Error>),
    #[error("{0}")]
    Noted(wire::Note),
    /// An error on `host`, for a note that does not name the host itself.
    #[error("{host}: {note}")]
    AtHost { host: model::HostName, note: wire::Note },
    #[error("{what} {}: {source}", path.display())]
    File { what: &'static str, path: std::path::PathBuf, source: std::io::Error },
    #[error("the cluster's certificates: {0}")]
    Pki(#[from] pki::Error),
    /// Preflight failed. Nothing was changed.
    #[error("the hosts are not ready")]
    NotReady(Vec<planner::preflight::Finding>),
    #[error("the plan is invalid and was not applied: {0}")]
    InvalidPlan(String),
}

impl From<wire::Note> for Error {
    fn from(note: wire::Note) -> Self {
        Self::Noted(note)
    }
}
