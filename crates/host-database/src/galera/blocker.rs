//! Finds the client session that keeps heartbeats from committing on this member.

use std::time::Duration;

use wire::Note;

use super::{Membership, Status, writability};
use crate::mariadb::{Session, blocker};

const IS_LONG_DDL: &str = "TIME >= 2 AND INFO RLIKE '^[[:space:]]*(ALTER|CREATE|DROP|OPTIMIZE|TRUNCATE)'";
/// The time between the two samples that show whether a write set is being sent.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(200);

pub struct Blocker {
    pub note: Note,
    /// No other member can commit either.
    pub blocks_cluster: bool,
}

impl Blocker {
    /// Finds the blocking session. Needs the `PROCESS` privilege.
    pub fn find(session: &mut Session) -> Option<Self> {
        // Check the writer table's row first: an overdue heartbeat moves the writer role, which aborts the locking
        // transaction.
        if let Ok(Some(note)) = blocker::writer_row_holder(session) {
            return Some(Self { note, blocks_cluster: false });
        }
        if !writability::is_heartbeat_overdue() {
            return None;
        }
        if let Ok(Some(note)) = blocker::lock_holder(session, "galera-locked-by") {
            return Some(Self { note, blocks_cluster: false });
        }
        // A desynced member does not delay the other members, as in a rolling schema upgrade.
        Status::read(session).ok().filter(|status| status.membership == Membership::Synced)?;
        let note = blocker::oldest_statement(session, IS_LONG_DDL).ok()?.or_else(|| large_commit(session))?;
        Some(Self { note, blocks_cluster: true })
    }
}

/// The oldest commit, if this member is sending a large write set. Otherwise that commit is only waiting too.
fn large_commit(session: &mut Session) -> Option<Note> {
    let note = blocker::oldest_statement(session, blocker::IS_LONG_RUNNING).ok()??;
    let before = Status::read(session).ok()?;
    std::thread::sleep(SAMPLE_INTERVAL);
    Status::read(session).ok()?.has_sent_fragments_since(&before).then_some(note)
}
