//! The engines that need code of their own on a host, a room for each. What is called how and listens where is said by
//! their components.

pub mod etcd;
pub mod galera;
pub mod ganesha;
pub mod glusterfs;
pub mod kubernetes;
pub mod mariadb;
pub mod nfs;
pub mod replication;

use wire::engines::CURRENT;

/// Whether a unit that did not start was stopped by its hosts' own recovery, and has been started by that since.
pub(crate) fn starts_by_itself(unit: &str) -> bool {
    // A brick that waits for its peers or for a refill needs the units that are started after it.
    let is_waiting_brick = unit == wire::storage::BRICK_UNIT && glusterfs::admission::is_pending();
    is_waiting_brick || (galera::is_held(unit) && galera::comes_back())
}

/// Whether a unit waits for something that may never come, and heeds no request to stop meanwhile.
pub(crate) fn ignores_stop(unit: &str) -> bool {
    galera::waits_for_peers(unit)
}

/// Stops a unit whose peers may be stopping at the same time.
pub(crate) fn stop_without_peers(unit: &str) -> Result<(), crate::Error> {
    if unit == mariadb::UNIT && galera::stop_without_peers()? {
        return Ok(());
    }
    mariadb::systemctl("stop", unit)
}

/// Creates the data that a unit needs for its first start.
pub(crate) fn prepare_start(unit: &str) -> Result<(), crate::Error> {
    if unit == mariadb::UNIT { mariadb::initialize_if_empty() } else { Ok(()) }
}

/// What ends the command line of a program of the image that is called on the host.
pub(crate) fn options_in_image(name: &str) -> String {
    // The server finds its messages and plugins by itself only where it was made for.
    match name {
        "mariadbd" => format!(
            " --lc-messages-dir={CURRENT}/usr/share/mysql --character-sets-dir={CURRENT}/usr/share/mysql/charsets \
             --plugin-dir={CURRENT}/usr/lib/mysql/plugin"
        ),
        _ => String::new(),
    }
}
