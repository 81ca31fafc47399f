//! Probes how many of the local server's connections are in use. The probe never fails: at the limit, new clients are
//! refused, but existing sessions continue.

use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::Note;

use super::{Session, SessionError};

/// The probe warns from this percentage of the limit.
const WARNING_PERCENT: u64 = 90;

pub fn probe_usage() -> ProbeResult {
    let usage = Session::open(PROBE_TIMEOUT).and_then(|mut session| session.connections());
    match usage {
        Ok((used, limit)) => evaluate(used, limit),
        Err(SessionError::TooManyConnections) => {
            ProbeResult { note: Some(Note::new("database-connections-used-up")), ..ProbeResult::passed() }
        }
        // Other probes report an unresponsive server.
        Err(_) => ProbeResult::passed(),
    }
}

fn evaluate(used: u64, limit: u64) -> ProbeResult {
    let code = match used {
        _ if limit == 0 => None,
        used if used >= limit => Some("database-connections-used-up"),
        used if used.saturating_mul(100) >= limit.saturating_mul(WARNING_PERCENT) => {
            Some("database-connections-nearly")
        }
        _ => None,
    };
    let note = code.map(|code| Note::new(code).with("taken", used).with("limit", limit));
    ProbeResult { note, ..ProbeResult::passed() }
        .with_reading("connections", used)
        .with_reading("connectionsLimit", limit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_probe_warns_before_connections_run_out() {
        let note_code = |used| evaluate(used, 500).note.map(|n| n.code).unwrap_or_default();
        assert_eq!(
            [3, 449, 450, 499].map(note_code),
            ["", "", "database-connections-nearly", "database-connections-nearly"]
        );
        assert_eq!([500, 517].map(note_code), ["database-connections-used-up"; 2]);
        assert!(evaluate(500, 500).ok, "connected clients are not affected");
    }
}
