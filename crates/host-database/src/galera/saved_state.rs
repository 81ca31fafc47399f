//! Reads `grastate.dat`, in which Galera saves the cluster UUID and the member's position.

use std::fs;
use std::path::Path;

use crate::mariadb::DATA_DIR;

/// The UUID that Galera saves for a member that has never joined, or whose data it no longer trusts.
pub(super) const NIL_UUID: &str = "00000000-0000-0000-0000-000000000000";

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct SavedState {
    pub uuid: Option<String>,
    /// `None` while the member runs, or when it crashed.
    pub seqno: Option<i64>,
    /// Galera has cleared the cluster UUID. It does so before it requests a state transfer, and when it finds that the
    /// member's data differs from the others'.
    pub is_uuid_cleared: bool,
}

pub(crate) fn read_saved_state() -> SavedState {
    parse_saved_state(&fs::read_to_string(Path::new(DATA_DIR).join("grastate.dat")).unwrap_or_default())
}

pub(crate) fn is_non_nil_uuid(text: &str) -> bool {
    text.len() == NIL_UUID.len() && text != NIL_UUID
}

fn parse_saved_state(grastate: &str) -> SavedState {
    let value = |name: &str| grastate.lines().filter_map(|l| l.split_once(':')).find(|(n, _)| n.trim() == name);
    let uuid = value("uuid").map(|(_, v)| v.trim().to_owned());
    let given_up = uuid.as_deref() == Some(NIL_UUID);
    let uuid = uuid.filter(|u| is_non_nil_uuid(u));
    // A sequence number is meaningless without a cluster UUID.
    let seqno = value("seqno").filter(|_| uuid.is_some());
    SavedState {
        uuid,
        seqno: seqno.and_then(|(_, v)| v.trim().parse().ok()).filter(|s| *s >= 0),
        is_uuid_cleared: given_up,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const UUID: &str = "e7a0a1f0-0000-11ef-8000-000000000001";

    #[test]
    fn grastate_is_parsed_into_uuid_and_seqno() {
        let file = |uuid: &str, seqno: &str| {
            parse_saved_state(&format!(
                "# GALERA saved state\nversion: 2.1\nuuid:    {uuid}\nseqno:   {seqno}\nsafe_to_bootstrap: 0\n"
            ))
        };
        let member = |seqno| SavedState { uuid: Some(UUID.to_owned()), seqno, is_uuid_cleared: false };
        assert_eq!(file(UUID, "42"), member(Some(42)));
        assert_eq!(file(UUID, "-1"), member(None));
        // Galera writes the zero UUID before it requests a state transfer. A truncated file has no information.
        let given_up = || SavedState { is_uuid_cleared: true, ..SavedState::default() };
        assert_eq!([file(NIL_UUID, "-1"), file(NIL_UUID, "7")], [given_up(), given_up()]);
        assert_eq!(
            [parse_saved_state(""), parse_saved_state("# GALERA saved state\nuuid:  e7a0")],
            [SavedState::default(), SavedState::default()]
        );
    }
}
