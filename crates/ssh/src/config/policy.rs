//! Decides whether to try another route after a failure, and which error to report. No I/O.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::Instant;

use wire::Note;

use super::settings::Route;
use crate::error::{Error, Phase};

#[derive(Clone, Debug)]
pub(super) struct Failure {
    pub route: Route,
    pub error: Error,
}

/// Failures in this process that need not be repeated, by the cluster file's address and port.
#[derive(Default)]
pub(super) struct FailureHistory {
    /// The failures so far of each attempt that is suspended until the operator confirms a host key.
    pub suspended: HashMap<SocketAddr, Vec<Failure>>,
    pub refused: Vec<(SocketAddr, Instant, Failure)>,
}

/// Whether no SSH server responded, so that another login would make no difference.
pub(super) fn is_unreachable(error: &Error) -> bool {
    match error {
        Error::Unreachable { .. } | Error::Handshake { .. } | Error::Timeout { phase: Phase::Connect, .. } => true,
        Error::Bastion { source, .. } => is_unreachable(source),
        _ => false,
    }
}

pub(super) fn is_host_key_error(error: &Error) -> bool {
    match error {
        Error::UnknownHostKey(_)
        | Error::HostKeyChanged { .. }
        | Error::HostKeyRevoked { .. }
        | Error::HostKeyUnverifiable { .. }
        | Error::KnownHosts { .. } => true,
        Error::Bastion { source, .. } => is_host_key_error(source),
        _ => false,
    }
}

impl Failure {
    /// Whether another route may be tried. A suspicious host key is never bypassed.
    pub(super) fn allows_another_route(&self) -> bool {
        match &self.error {
            error if is_host_key_error(error) => false,
            error if is_unreachable(error) => true,
            // Cloud images accept root's key, and then only print which account to use.
            Error::AuthRefused { .. }
            | Error::SigningFailed { .. }
            | Error::KeyFile { .. }
            | Error::Shell { .. }
            | Error::ExecRefused { .. } => true,
            Error::Lost { reason, .. } => reason.code == "ssh-login-cut",
            // If the cluster file's own sudo account or bastion fails, it would fail on every route.
            Error::Sudo { .. } | Error::NotRoot { .. } | Error::Bastion { .. } | Error::Input(_) => {
                !self.route.is_cluster_file()
            }
            _ => false,
        }
    }

    /// Whether `route` would fail in the same way.
    pub(super) fn rules_out(&self, route: &Route) -> bool {
        let (tried, next) = (&self.route.supplied, &route.supplied);
        tried == next || (is_unreachable(&self.error) && tried.has_same_path(next))
    }
}

/// The error that determines the host's status, and notes on all routes.
///
/// It is the first error, so a host that is down stays unreachable even if the fallback is refused somewhere. A missing
/// default key is an exception, because nothing was tried with it. So is a helper that cannot start after a successful
/// login, because the host is up.
pub(super) fn decisive_error(failures: &[Failure]) -> Option<(Error, Vec<Note>)> {
    let was_tried =
        |failure: &Failure| !failure.route.is_cluster_file() || !matches!(failure.error, Error::KeyFile { .. });
    let has_logged_in = |failure: &Failure| {
        matches!(failure.error, Error::Architecture { .. } | Error::Upload { .. } | Error::Helper { .. })
    };
    let decisive = failures.iter().position(has_logged_in).or_else(|| failures.iter().position(was_tried)).unwrap_or(0);
    let mut notes = Vec::new();
    for (index, Failure { route, error }) in failures.iter().enumerate() {
        let settings = |note: Note| note.with("alias", &route.alias).with("settings", &route.supplied);
        match (index == decisive, route.is_cluster_file()) {
            (true, true) => {}
            (true, false) => notes.insert(0, settings(Note::new("ssh-config-used"))),
            (false, true) => notes.push(Note::new("ssh-config-unused").with_note("error", &error.note())),
            (false, false) => notes.push(settings(Note::new("ssh-config-tried")).with_note("error", &error.note())),
        }
    }
    Some((failures.get(decisive)?.error.clone(), notes))
}
