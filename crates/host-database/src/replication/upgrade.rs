//! After its first start in a new version, Debian's unit upgrades the server's system tables in the background.
//!
//! A promotion kills all sessions, including the upgrade's, and nothing would restart it. A replica therefore starts to
//! replicate only after the upgrade.

use std::fs;

use components::server::ENGINE;
use host_system::procfs;

/// Whether the tables are not yet upgraded to this version, and the unit has a process other than the server.
pub(super) fn is_in_progress(unit: &str, version: &str) -> bool {
    let done = |path: &&str| fs::read_to_string(path).is_ok_and(|recorded| same_series(&recorded, version));
    !ENGINE.version_files.iter().any(done) && procfs::unit_processes(unit).is_ok_and(|all| all.len() > 1)
}

fn same_series(one: &str, other: &str) -> bool {
    one.split('.').take(2).eq(other.split('.').take(2))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_patch_release_needs_no_system_table_upgrade() {
        let recorded = ["11.8.2-MariaDB\0", "10.11.19-MariaDB", "11.4.9-MariaDB", ""];
        assert_eq!(
            recorded.map(|recorded| same_series(recorded, "11.8.9-MariaDB-0+deb13u1")),
            [true, false, false, false]
        );
    }
}
