//! Shared storage: GlusterFS bricks or a single NFS server, and the mounts of either or of an external export.
//!
//! There is no glusterd. This module writes the volume files, and systemd runs the daemons.

pub(crate) mod bricks;
mod expansion;
pub(crate) mod export;
pub(crate) mod ganesha;
mod membership;
pub(crate) mod mounts;
pub(crate) mod nfs_server;
pub(crate) mod storage_class;
mod volume;
mod watcher;
