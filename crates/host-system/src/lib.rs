//! Linux primitives that the other `host-*` crates share: commands, systemd, the state directory, the engine image, the
//! firewall, and generic resources and probes. This crate calls none of them.

pub mod accounts;
pub mod addresses;
pub mod chroot;
pub mod clock;
pub mod command;
mod difference;
pub mod disk;
mod error;
pub mod firewall;
pub mod history;
pub mod image;
pub mod journal;
pub mod json_file;
pub mod kernel;
pub mod link;
pub mod lock;
pub mod maintenance;
pub mod mounts;
pub mod netlink;
pub mod netns;
pub mod network;
pub mod network_quality;
pub mod pause;
pub mod probes;
pub mod processes;
pub mod procfs;
pub mod progress;
pub mod reboot;
pub mod resources;
pub mod selinux;
pub mod shared_mount;
pub mod signed;
pub mod sockets;
pub mod stalls;
pub mod store;
pub mod systemd;
mod terminal;
pub mod tls;
pub mod transfer;
pub mod upstream;
pub mod validate;
pub mod version;
pub mod vip;

pub use error::Error;
