//! How many of the local server's connections are taken. Whoever has one goes on when none is left, so this never says that
//! the server fails; whoever comes then is refused.

use net::probes::{LIMIT, ProbeResult};
use wire::Note;

use super::{Session, Trouble};

/// From this part of the limit on, in percent, they are nearly used up.
const NEARLY: u64 = 90;

pub fn taken() -> ProbeResult {
    let counted = Session::open(LIMIT).and_then(|mut session| session.connections());
    match counted {
        Ok((taken, limit)) => judge(taken, limit),
        Err(Trouble::TooMany) => {
            ProbeResult { note: Some(Note::new("database-connections-used-up")), ..ProbeResult::good() }
        }
        // What is wrong with a server that does not answer is said by those who look at the server.
        Err(_) => ProbeResult::good(),
    }
}

fn judge(taken: u64, limit: u64) -> ProbeResult {
    let code = match taken {
        _ if limit == 0 => None,
        taken if taken >= limit => Some("database-connections-used-up"),
        taken if taken.saturating_mul(100) >= limit.saturating_mul(NEARLY) => Some("database-connections-nearly"),
        _ => None,
    };
    let note = code.map(|code| Note::new(code).with("taken", taken).with("limit", limit));
    ProbeResult { note, ..ProbeResult::good() }.reading("connections", taken).reading("connectionsLimit", limit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_that_run_out_are_said_before_they_have() {
        let judged = |taken| judge(taken, 500).note.map(|n| n.code).unwrap_or_default();
        assert_eq!(
            [3, 449, 450, 499].map(judged),
            ["", "", "database-connections-nearly", "database-connections-nearly"]
        );
        assert_eq!([500, 517].map(judged), ["database-connections-used-up"; 2]);
        assert!(judge(500, 500).ok, "those who have one go on");
    }
}
