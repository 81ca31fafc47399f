//! Executes plans: connects to the hosts, observes them, takes the run lock, executes steps under the quorum guard,
//! writes the operator's half of the journal and verifies the result with probes.
//!
//! Decisions are made in `planner` and in this crate's pure parts ([`state`], [`secrets`]). Everything else here
//! applies them to hosts that may become unreachable at any moment.

mod admit;
mod allowance;
pub mod apply;
pub mod backup;
pub mod call;
pub mod changes;
mod checks;
mod commit;
pub mod database;
pub mod destroy;
pub mod engines;
pub mod execute;
pub mod fleet;
pub mod forecast;
mod greetings;
mod here;
pub mod history;
mod image_choice;
mod image_copy;
mod image_upload;
pub mod journal;
pub mod keyring;
pub mod link;
pub mod lock;
pub mod maintenance;
mod maintenance_list;
mod moving;
pub mod observe;
mod options;
pub mod outside;
mod pacing;
mod passes;
pub mod pause;
pub mod placement;
pub mod platform;
mod progress;
pub mod redact;
pub mod registry;
pub mod relocate;
pub mod remove;
pub mod renew;
pub mod secrets;
pub mod service;
mod settle;
mod skew;
pub mod snapshot;
pub mod ssh_config;
pub mod state;
pub mod status;
mod survey;
pub mod targets;
pub mod transfers;
pub mod unique;
mod uploads;
pub mod validate;

pub use admit::keeps_out;
pub use apply::{ApplyOptions, Report};
pub use commit::{base_generation, based_on, remember_if_current};
pub use execute::{Event, StepOutcome};
pub use fleet::Fleet;
pub use maintenance_list::remarks as maintenance_remarks;
pub use observe::{FACTS_LIMIT, FleetFacts};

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
    /// An error from a host whose note does not name that host.
    #[error("{host}: {note}")]
    AtHost { host: model::HostName, note: wire::Note },
    #[error("{what} {}: {source}", path.display())]
    File { what: &'static str, path: std::path::PathBuf, source: std::io::Error },
    #[error("the cluster's certificates: {0}")]
    Pki(#[from] pki::Error),
    /// A new cluster would be bootstrapped on hosts that are not ready for it; nothing was changed.
    #[error("the hosts are not ready")]
    NotReady(Vec<planner::preflight::Finding>),
    #[error("the plan is invalid and was not applied: {0}")]
    Flawed(String),
}

impl From<wire::Note> for Error {
    fn from(note: wire::Note) -> Self {
        Self::Noted(note)
    }
}
