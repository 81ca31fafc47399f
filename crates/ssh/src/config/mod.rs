//! The operator's `~/.ssh/config`, as a fallback for hosts that the cluster file's settings do not reach.
//!
//! | Module | Purpose |
//! |---|---|
//! | `query` | queries OpenSSH for the settings of a name |
//! | `settings` | parses its output, and selects what the cluster file omits |
//! | `route` | turns those settings into a target with its jump hosts |
//! | `policy` | decides whether a failure justifies another route |
//! | `attempt` | tries the routes in order |
//! | `route_cache` | records which route worked |
//! | `addresses` | checks that an alias leads to the right machine |

mod addresses;
mod attempt;
mod policy;
mod query;
mod route;
pub(crate) mod route_cache;
mod settings;
#[cfg(test)]
mod tests;

pub use query::Config;
pub use route::{Fallback, KeyRequest, LocalMachine, MAX_JUMPS};
pub use route_cache::ROUTES_FILE;
pub use settings::Omitted;
