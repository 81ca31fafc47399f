//! Shared storage: GlusterFS bricks or a single NFS server, and the mounts of either or of an external export.
//!
//! There is no glusterd. This module writes the volume files, and systemd runs the daemons.

pub(crate) mod bricks;
pub(crate) mod class;
pub(crate) mod export;
pub(crate) mod ganesha;
mod growth;
mod membership;
pub(crate) mod mounts;
pub(crate) mod nfs_server;
mod volume;
mod watcher;
