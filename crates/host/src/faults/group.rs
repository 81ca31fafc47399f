//! A database member that a full disk put out of its group.
//!
//! A Galera member that cannot write what the others have committed leaves the group; its server runs on, refuses
//! everybody, and joins again only when it is restarted. Seen with MariaDB 10.11 and Galera 26.4.

use host_database::galera::known_position;
use host_database::mariadb::{UNIT, systemctl};
use host_system::Error;

use super::not_undone;

/// Whether the database among these units is a working member of a group.
pub fn member(units: &[String]) -> bool {
    units.iter().any(|u| u == UNIT) && known_position().primary
}

/// Lets a member that has left its group join again, and sees it in. One that waits in a group without quorum is left
/// alone: it goes on by itself when the others are back.
pub fn rejoin() -> Result<(), Error> {
    let out = || {
        let position = known_position();
        position.running && !position.primary && position.cluster_size == 0
    };
    if !out() {
        return Ok(());
    }
    systemctl("restart", UNIT)?;
    if out() { Err(not_undone(UNIT)) } else { Ok(()) }
}
