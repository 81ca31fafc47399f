//! Restarts a Galera member that left its group because of a full disk.
//!
//! A member that cannot apply the others' commits leaves the group. Its server keeps running, rejects all clients, and
//! rejoins only after a restart. Seen with MariaDB 10.11 and Galera 26.4.

use host_database::galera::known_position;
use host_database::mariadb::{UNIT, systemctl};
use host_system::Error;

use super::not_undone_error;

/// Whether these units include the database, and it is in a Galera primary component.
pub fn is_galera_member(units: &[String]) -> bool {
    units.iter().any(|u| u == UNIT) && known_position().primary
}

/// Restarts a member that has left its group, and verifies that it has rejoined. A member in a group without quorum is
/// left alone, because it resumes when the others return.
pub fn rejoin() -> Result<(), Error> {
    let has_left = || {
        let position = known_position();
        position.running && !position.primary && position.cluster_size == 0
    };
    if !has_left() {
        return Ok(());
    }
    systemctl("restart", UNIT)?;
    if has_left() { Err(not_undone_error(UNIT)) } else { Ok(()) }
}
