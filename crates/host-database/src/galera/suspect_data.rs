//! Determines whether this member's rows may differ from the other members'.

use std::path::{Path, PathBuf};

use host_system::{Error, store};

use super::{Divergence, binlog_failure};
use crate::mariadb::{DATA_DIR, Session};

/// Marks a server that has run with `wsrep_on` off. It is in the data directory, so a full state transfer deletes it.
pub(super) fn wsrep_off_marker() -> PathBuf {
    Path::new(DATA_DIR).join("quorate-wsrep-off")
}

/// Whether this member has run with `wsrep_on` off, and so may have rows that no other member has.
pub fn was_wsrep_off() -> bool {
    wsrep_off_marker().exists()
}

fn has_bypassed_cluster() -> bool {
    was_wsrep_off() || binlog_failure::marker_path().exists()
}

/// Whether this member may have the only copy of acknowledged writes.
pub(super) fn may_have_only_copy() -> bool {
    has_bypassed_cluster() || Divergence::read().was_served()
}

/// Whether other members are preferred as the writer and as donors.
pub fn has_suspect_data() -> bool {
    has_bypassed_cluster() || Divergence::read().is_outvoted()
}

/// Whether this member's rows may differ from another member's, whichever of them is correct.
pub fn may_differ() -> bool {
    has_bypassed_cluster() || !Divergence::read().is_empty()
}

/// Creates the marker if `wsrep_on` is off. Once it is on again, the member reports itself as synced, whatever was
/// written to it meanwhile. Root only.
pub fn record_wsrep_off(session: &mut Session) -> Result<(), Error> {
    // A server that has never been a member has no provider.
    let off = session.first::<bool>("SELECT NOT @@GLOBAL.wsrep_on AND @@GLOBAL.wsrep_provider <> 'none'");
    if matches!(off, Ok(Some(true))) && !was_wsrep_off() {
        store::replace(&wsrep_off_marker(), b"", 0o644)
    } else {
        Ok(())
    }
}
