//! The list of all components.

use std::sync::OnceLock;

use crate::backup::{self, files, snapshots};
use crate::component::Component;
use crate::database::{arbitrator, balancer, external, galera, mariadb, maxscale, replication};
use crate::etcd::EtcdCluster;
use crate::etcd::instance::Etcd;
use crate::kubernetes::{self, addons, control_plane_nodes, grpc_proxy, kubelet, runtime};
use crate::platform::{self, listeners};
use crate::shared::Catalog;
use crate::singleton::fence;
use crate::storage::{bricks, mounts, nfs_server};
use crate::{
    agent, console, firewall, gateway, identity, kernel, leftovers, link, lvs, names, notify, outside, registry,
    selinux, service, time, vip, watchdog,
};

pub(crate) const CATALOG: Catalog = Catalog(all);

/// A component's position here is its step number in `plan` and `apply -j`, so add new ones at the end.
const BUILTIN: &[&dyn Component] = &[
    &names::Names,
    &kernel::Kernel,
    &identity::Identity,
    &EtcdCluster { etcd: Etcd::Own, catalog: CATALOG },
    &galera::Galera,
    &mariadb::Mariadb,
    &agent::Agent(CATALOG),
    &balancer::Balancer,
    &gateway::Gateway(CATALOG),
    &vip::Vip(CATALOG),
    &replication::Replication,
    &backup::Backup,
    &arbitrator::Arbitrator,
    &maxscale::Maxscale,
    &lvs::Lvs(CATALOG),
    &bricks::Bricks,
    &nfs_server::Nfs,
    &platform::Platform(CATALOG),
    &platform::Compute(CATALOG),
    &service::Services(CATALOG),
    &outside::Outside(CATALOG),
    &external::External,
    &leftovers::Leftovers,
    &firewall::Firewall(CATALOG),
    &listeners::Listeners(CATALOG),
    &notify::Notify,
    &mounts::Mounts,
    &time::Time,
    &fence::Fence,
    &registry::BootstrapPair(CATALOG),
    &registry::Sources,
    &runtime::Runtime,
    &kubernetes::balancer::Balancer,
    &control_plane_nodes::ControlPlaneNodes,
    &kubelet::Kubelet,
    &addons::Addons(CATALOG),
    &EtcdCluster { etcd: Etcd::Kubernetes, catalog: CATALOG },
    &snapshots::Snapshots,
    &files::Files,
    &grpc_proxy::GrpcProxy,
    &watchdog::Watchdog,
    &console::Console(CATALOG),
    &selinux::Selinux,
    &link::Links,
    &platform::release::Release,
];

static ALL: OnceLock<Vec<&'static dyn Component>> = OnceLock::new();

pub fn all() -> &'static [&'static dyn Component] {
    ALL.get().map_or(BUILTIN, Vec::as_slice)
}

/// Registers a component of another crate. Call it before [`all`]. Only the first call succeeds and returns `true`.
pub fn add(component: &'static dyn Component) -> bool {
    ALL.set(BUILTIN.iter().copied().chain([component]).collect()).is_ok()
}
