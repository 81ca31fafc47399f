//! Probes the port of an externally installed server. A closed port is a failure only if it has been open before.
//!
//! The cluster file does not record whether the installer has run. The agent remembers each port that has responded, so
//! that a total outage is not mistaken for a pending installation.

use std::net::SocketAddr;
use std::path::Path;

use net::probes::{PROBE_TIMEOUT, ProbeResult, http};
use wire::{AWAITED, Note, ProbeKind};

/// Whether Quorate's gateway (HAProxy) still listens on the port of the HTTP probe `page`: the gateway is being
/// removed, or its health page answers.
pub(super) fn is_gateway(page: &ProbeKind) -> bool {
    let ProbeKind::Http { address, contains, .. } = page else { return false };
    host_system::processes::has_processes(components::GATEWAY_UNIT)
        && (!Path::new(&components::gateway_configuration()).exists()
            || http::probe_page(*address, components::GATEWAY_HEALTH_PATH, contains).ok)
}

pub(super) fn probe_port(
    address: SocketAddr,
    marker: &Path,
    writes_marker: bool,
    is_ours: impl Fn() -> bool,
) -> ProbeResult {
    // A completed connection would add a line to the external server's log each time.
    let open = || net::probe_ports(&[address].into(), PROBE_TIMEOUT).into_values().any(|open| open);
    let was_open = marker.exists();
    // Check again, because Quorate's own server may have exited between the first check and `is_ours`.
    let is_listening = open() && (was_open || (!is_ours() && open()));
    match (is_listening, was_open) {
        (true, false) if writes_marker => {
            if let Err(error) = std::fs::File::create(marker) {
                tracing::warn!(%error, path = %marker.display(), "cannot record that the platform is listening");
            }
            ProbeResult::passed()
        }
        (true, _) => ProbeResult::passed(),
        (false, false) => ProbeResult::passed().with_reading(AWAITED, "yes"),
        (false, true) => ProbeResult::failed(Note::new("listeners-silent").with("port", address.port())),
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn a_closed_port_fails_only_after_it_has_been_open() {
        let directory = tempfile::tempdir().unwrap();
        let marker = directory.path().join("seen");
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let (open, closed) =
            (server.local_addr().unwrap(), TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap());
        assert_eq!(probe_port(closed, &marker, true, || false), ProbeResult::passed().with_reading(AWAITED, "yes"));
        assert_eq!(probe_port(open, &marker, true, || true), ProbeResult::passed().with_reading(AWAITED, "yes"));
        assert_eq!(probe_port(open, &marker, false, || false), ProbeResult::passed());
        assert!(!marker.exists(), "`status` writes nothing");
        assert_eq!(probe_port(open, &marker, true, || false), ProbeResult::passed());
        assert!(!probe_port(closed, &marker, false, || false).ok);
    }
}
