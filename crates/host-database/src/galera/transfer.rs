//! Measures the local Galera member's full (SST) and incremental (IST) state transfers. Only root sees the full sizes.

use std::path::Path;
use std::{fs, io};

use host_system::probes::unit;
use net::probes::ProbeResult;
use wire::Note;
use wire::transfer::Kind;

use super::status::{Membership, Status};
use crate::mariadb::{DATA_DIR, UNIT, data_size};

/// Where `wsrep_sst_mariabackup` unpacks and prepares the copy.
pub(super) const SST_DIRECTORY: &str = ".sst";
/// The name prefixes of the files that a server creates in an empty data directory.
const ENGINE_FILE_PREFIXES: [&str; 4] = ["ibdata", "ib_logfile", "undo0", "aria_log"];

/// Deletes the empty engine files that a start has created after a failed SST. If that start ran out of space, they are
/// incomplete, and every later start would fail before it could request another SST.
pub(super) fn remove_stubs(data: &Path) -> io::Result<()> {
    let names = |directory: &Path| -> io::Result<Vec<String>> {
        fs::read_dir(directory)?.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned())).collect()
    };
    let received = data.join(SST_DIRECTORY);
    // The SST has deleted the old data, and has not received all of the new data, so it has moved none into place.
    let has_no_data = received.is_dir()
        && !data.join("mysql").try_exists()?
        && !names(&received)?.iter().any(|name| name.ends_with("_checkpoints"));
    if !has_no_data {
        return Ok(());
    }
    let is_stub = |name: &&String| ENGINE_FILE_PREFIXES.iter().any(|prefix| name.starts_with(prefix));
    names(data)?
        .iter()
        .filter(is_stub)
        .map(|name| data.join(name))
        .filter(|path| path.is_file())
        .try_for_each(fs::remove_file)
}

/// The probe's result for a member that receives an SST. Its server accepts no connections until the SST is complete.
pub(super) fn receiving_sst() -> Option<ProbeResult> {
    let directory = Path::new(DATA_DIR).join(SST_DIRECTORY);
    // A failed transfer leaves the directory behind.
    if !directory.is_dir() || unit::active_state(UNIT).ok()? != "activating" {
        return None;
    }
    let result = ProbeResult::failed(Note::new("galera-joining").with("state", "SST"));
    Some(match data_size(&directory) {
        Some(bytes) => result.with_reading(&Kind::Sst.done_key(), bytes),
        None => result,
    })
}

/// Adds the progress of a running joiner, or the totals that only the other members can report.
pub(super) fn add_progress(mut result: ProbeResult, status: &Status) -> ProbeResult {
    if let Some(seqno) = status.number("wsrep_last_committed") {
        if status.is_joining() {
            result = result.with_reading(&Kind::Ist.done_key(), seqno);
        } else if status.primary {
            result = result.with_reading(&Kind::Ist.total_key(), seqno);
        }
    }
    match (status.membership == Membership::Donor).then(|| data_size(Path::new(DATA_DIR))).flatten() {
        Some(bytes) => result.with_reading(&Kind::Sst.total_key(), bytes),
        None => result,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn engine_files_are_deleted_only_if_they_cannot_hold_data() {
        for (case, directories, is_kept) in [
            ("a failed transfer", &[".sst"][..], false),
            ("no transfer", &[], true),
            ("the old data is still there", &[".sst", "mysql"], true),
            ("the new data was being moved", &[".sst/xtrabackup_checkpoints"], true),
        ] {
            let data = tempfile::tempdir().unwrap();
            directories.iter().for_each(|name| fs::create_dir_all(data.path().join(name)).unwrap());
            fs::write(data.path().join("ibdata1"), "").unwrap();
            remove_stubs(data.path()).unwrap();
            assert_eq!(data.path().join("ibdata1").exists(), is_kept, "{case}");
        }
    }
}
