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

/// Whether a unit that did not start was stopped by its hosts' own recovery, and has been started by that since.
pub(crate) fn starts_by_itself(unit: &str) -> bool {
    galera::is_held(unit) && galera::comes_back()
}

/// Whether a unit waits for something that may never come, and heeds no request to stop meanwhile.
pub(crate) fn ignores_stop(unit: &str) -> bool {
    galera::waits_for_peers(unit)
}
