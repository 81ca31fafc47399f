//! Shared storage: the bricks of GlusterFS, and the mounts through which hosts use them or somebody else's export. An NFS
//! server of the cluster's own is only calculated with.
//!
//! There is no glusterd. What it would write is written here, and what it would start are units.

mod bricks;
mod class;
mod export;
pub(crate) mod ganesha;
mod growth;
mod membership;
pub(crate) mod mounts;
mod volume;

use model::{Cluster, Host, Role, Storage};

use crate::component::{Capability, Component, Deployable, Rule};

pub use bricks::Bricks;
pub use class::storage_class;
pub(crate) use class::{for_containers, options as mount_options};
pub(crate) use export::of as export_of;
pub use mounts::{ID as MOUNT, Mounts, VERDICT};
pub(crate) use volume::sets;

pub struct Nfs;

const NFS: &str = "nfs";

impl Component for Nfs {
    fn id(&self) -> &'static str {
        NFS
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        if cluster.storage == Some(Storage::Nfs) { cluster.with_role(Role::Storage) } else { vec![] }
    }

    fn needs_bundle(&self) -> bool {
        true
    }

    fn deployable(&self, _cluster: &Cluster, _host: &Host) -> Deployable {
        Deployable::Later
    }

    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        self.hosts(cluster).iter().map(|h| (Capability::Storage, Rule::up(NFS, &h.name))).collect()
    }
}
