//! Decides whether a host has lost uploads, as after a snapshot restore.
//!
//! A host's [`Revision`] never decreases, unless its disk is rolled back. A host is compared only with a revision that
//! both hosts have reached, so a crash during an upload does not look like a rollback.

use wire::Note;
use wire::registry::{DaemonStatus, Revision};

/// The host lacks uploads, and copies them from its peer.
pub(super) const UPLOADS_BEHIND: &str = wire::code::BOOTSTRAP_UPLOADS_BEHIND;
/// The host lacks uploads, and its peer is offline or lacks them too.
pub(super) const UPLOADS_MISSING: &str = "bootstrap-uploads-missing";

/// The highest revision that both hosts have reached. `recorded` comes from earlier rounds and from witnesses.
pub(super) fn replicated(own: Revision, peer: Option<&DaemonStatus>, recorded: Revision) -> Revision {
    peer.map_or(recorded, |peer| recorded.max(peer.replicated).max(own.min(peer.revision)))
}

/// The reason not to serve, if `own` is below the revision that both hosts have reached.
pub(super) fn staleness(own: Revision, peer: Option<&DaemonStatus>, replicated: Revision) -> Option<Note> {
    let can_copy = peer.is_some_and(|peer| peer.revision >= replicated);
    (own < replicated).then(|| Note::new(if can_copy { UPLOADS_BEHIND } else { UPLOADS_MISSING }))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn revision((generation, uploads): (u64, u64)) -> Revision {
        Revision { generation, uploads }
    }

    #[test]
    fn only_a_host_below_the_replicated_revision_stops_serving() {
        let (behind, missing) = (Some(UPLOADS_BEHIND), Some(UPLOADS_MISSING));
        // The peer's column has its own revision and the replicated revision that it reports.
        let cases = [
            ("current and alone", (1, 5), None, (1, 5), (1, 5), None),
            ("the witness missed uploads", (1, 5), None, (1, 2), (1, 2), None),
            ("restored and alone", (1, 4), None, (1, 5), (1, 5), missing),
            ("restored to before the first upload", (1, 0), None, (1, 1), (1, 1), missing),
            ("a new generation overrides the record", (2, 4), None, (1, 5), (1, 5), None),
            ("both took an upload", (1, 6), Some(((1, 6), (1, 5))), (1, 5), (1, 6), None),
            ("only the peer took it so far", (1, 5), Some(((1, 6), (1, 5))), (1, 5), (1, 5), None),
            ("only this host took it so far", (1, 6), Some(((1, 5), (1, 5))), (1, 5), (1, 5), None),
            ("the peer flipped first", (1, 5), Some(((2, 5), (1, 5))), (1, 5), (1, 5), None),
            ("restored, and the peer knows", (1, 4), Some(((1, 5), (1, 5))), (0, 0), (1, 5), behind),
            ("both restored", (1, 3), Some(((1, 4), (0, 0))), (1, 5), (1, 5), missing),
            ("the peer is new or an earlier release", (1, 5), Some(((0, 0), (0, 0))), (1, 5), (1, 5), None),
            ("the lost peer returns", (2, 4), Some(((1, 5), (1, 5))), (1, 5), (1, 5), None),
        ];
        for (case, own, peer, recorded, expected, code) in cases {
            let peer = peer.map(|(own, both)| DaemonStatus {
                revision: revision(own),
                replicated: revision(both),
                ..DaemonStatus::default()
            });
            let both = replicated(revision(own), peer.as_ref(), revision(recorded));
            let note = staleness(revision(own), peer.as_ref(), both);
            assert_eq!((both, note.as_ref().map(|note| note.code.as_str())), (revision(expected), code), "{case}");
        }
    }
}
