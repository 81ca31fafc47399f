//! Shared storage: the bricks of GlusterFS, and the mounts through which hosts use them or somebody else's export. An NFS
//! server of the cluster's own is only calculated with.
//!
//! There is no glusterd. What it would write is written here, and what it would start are units.

pub(crate) mod bricks;
pub(crate) mod class;
pub(crate) mod export;
pub(crate) mod ganesha;
mod growth;
mod membership;
pub(crate) mod mounts;
mod volume;
mod watcher;

use model::{Cluster, Host, Role, Storage};

use crate::component::*;
use crate::shared::ids::NFS;

pub struct Nfs;
declare_component!(Nfs, DESCRIPTOR, [FailureModel]);

const DESCRIPTOR: Descriptor = Descriptor {
    order: Order { needs_bundle: true, ..Order::ANY },
    ..Descriptor::stateless(NFS, Rollout::NonDisruptive)
};

impl Component for Nfs {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        if cluster.storage == Some(Storage::Nfs) { cluster.with_role(Role::Storage) } else { vec![] }
    }

    fn deployable(&self, _cluster: &Cluster, _host: &Host) -> Deployable {
        Deployable::Later
    }
}

impl FailureModel for Nfs {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        self.hosts(cluster).iter().map(|h| (Capability::Storage, Rule::up(NFS, &h.name))).collect()
    }
}
