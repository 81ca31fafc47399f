//! Sends one notification for each failure or recovery, from any host that is still able to.
//!
//! It depends on neither etcd nor the database, because it must work when they are down. [`alarms`] evaluates the same
//! alert rules as Prometheus against the agents' metrics. The [`ledger`] tracks which events are pending for which
//! channel; the notifiers replicate it and take turns to send. Neither module does I/O.

mod alarms;
mod daemon;
mod debounce;
mod ledger;
mod lines;
mod loop_prevention;
mod message;
mod peers;
pub mod promql;
pub mod rules;
mod scrapes;
mod send;
mod smtp;
mod smtp_tls;
mod watcher;

use std::path::PathBuf;
use std::time::UNIX_EPOCH;

pub use daemon::{read_config, run};
pub use message::Translator;
pub use send::is_url;
pub use watcher::watch;

/// Why a notifier cannot run.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot read {}: {source}; `quorate apply` writes it", path.display())]
    Read { path: PathBuf, source: std::io::Error },
    #[error("cannot listen at {address}: {source}")]
    Listen { address: std::net::SocketAddr, source: std::io::Error },
    #[error("no notifier is configured for this host; run `quorate apply` to rewrite its configuration")]
    HostNotConfigured,
    #[error("cannot evaluate the alert `{0}`; this is a bug in Quorate")]
    Expression(String),
}

/// Milliseconds since 1970 by this machine's clock.
fn now_ms() -> i64 {
    UNIX_EPOCH.elapsed().map_or(0, |since| i64::try_from(since.as_millis()).unwrap_or(i64::MAX))
}

fn now_s() -> i64 {
    now_ms() / 1000
}
