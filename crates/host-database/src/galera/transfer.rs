//! Measures the state transfers of the local Galera member. The sizes are complete only for root.

use std::path::Path;

use host_system::probes::unit;
use net::probes::ProbeResult;
use wire::Note;
use wire::transfer::Kind;

use super::status::{Membership, Status};
use crate::mariadb::{DATA, UNIT, data_size};

/// Where `wsrep_sst_mariabackup` unpacks and prepares the copy.
pub(super) const SST_DIRECTORY: &str = ".sst";

/// The probe's result for a member that receives a full copy. Its server accepts no connections until that is complete.
pub(super) fn receiving_sst() -> Option<ProbeResult> {
    let directory = Path::new(DATA).join(SST_DIRECTORY);
    // A failed transfer leaves the directory behind.
    if !directory.is_dir() || unit::state(UNIT).ok()? != "activating" {
        return None;
    }
    let result = ProbeResult::bad(Note::new("galera-joining").with("state", "SST"));
    Some(match data_size(&directory) {
        Some(bytes) => result.reading(&Kind::Sst.done_reading(), bytes),
        None => result,
    })
}

/// Adds how far a running joiner is, or the totals that only the other members know.
pub(super) fn report(mut result: ProbeResult, status: &Status) -> ProbeResult {
    if let Some(seqno) = status.number("wsrep_last_committed") {
        if status.is_joining() {
            result = result.reading(&Kind::Ist.done_reading(), seqno);
        } else if status.primary {
            result = result.reading(&Kind::Ist.total_reading(), seqno);
        }
    }
    match (status.membership == Membership::Donor).then(|| data_size(Path::new(DATA))).flatten() {
        Some(bytes) => result.reading(&Kind::Sst.total_reading(), bytes),
        None => result,
    }
}
