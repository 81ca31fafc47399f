//! The failure tolerance of the running pods, on Quorate's Kubernetes or on one that an installer deployed.
//!
//! A control host feeds the API objects to a [`Collector`], which keeps only a compact inventory. The operator's
//! machine turns that into a [`Placement`] for `status`, or into the [`Impact`] of stopping hosts.

mod assessment;
mod collector;
mod impact;
mod minio;
mod object;
mod scheduling;
mod scope;
mod volumes;

use model::{Cluster, Host, Role};
use wire::placement::{Access, Source};

use super::inspection::{KUBECONFIGS, KUBECTL_PATHS};
use super::installer::platform;

pub use assessment::{Effect, Placement, Workload};
pub use collector::Collector;
pub use impact::Impact;
pub use scope::Scope;

/// How to read the pods; `None` if the cluster file implies no Kubernetes.
pub fn source(cluster: &Cluster) -> Option<Source> {
    let access = if cluster.kubernetes.is_some() {
        Access::Own
    } else {
        platform(cluster).filter(|platform| platform.kind.uses_etcd())?;
        Access::Kubectl {
            programs: KUBECTL_PATHS.map(str::to_owned).into(),
            kubeconfigs: KUBECONFIGS.map(str::to_owned).into(),
        }
    };
    let mounts = cluster.storage.iter().flat_map(|storage| storage.mounts());
    Some(Source { access, shared_paths: mounts.map(|mount| mount.path.clone()).collect() })
}

/// The hosts that can read the pods.
pub fn readers(cluster: &Cluster) -> Vec<&Host> {
    cluster.with_role(Role::Control)
}
