//! The only crate that touches a host: it observes and applies resources, runs probes and keeps what Quorate
//! remembers on the host. The helper ([`helper::serve`]) and the agent are built from it.

pub mod agent;
pub mod backup;
pub mod bootstrap;
pub mod clock;
pub mod dns;
pub mod faults;
pub mod helper;
pub mod once;
pub mod probes;
pub mod processes;
pub mod service;
pub mod signed;
pub mod storage;
pub mod watchdog;

mod addresses;
mod chroot;
mod command;
mod disk;
mod engines;
mod error;
mod facts;
mod firewall;
mod image;
mod journal;
mod kernel;
mod knock;
mod lock;
mod maintenance;
mod mounts;
mod names;
mod network;
mod progress;
mod queries;
mod reboot;
mod resources;
mod revert;
mod rollback;
mod store;
mod systemd;
mod under_way;
mod validate;
pub mod web;
mod withdraw;

pub use disk::full;
pub use engines::{etcd, galera, ganesha, glusterfs, kubernetes, mariadb, nfs, replication};
pub use error::Error;
pub use journal::now_ms;
pub use knock::knock;
pub use maintenance::maintained;
pub use progress::{generation, unfinished_run_age};
