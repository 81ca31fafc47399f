//! Classifies workloads by namespace: their scope, and the capability that depends on them.

use model::{Capability, Cluster, PlatformKind};
use serde::Serialize;

use crate::cloudpods_chart::NAMESPACE as CLOUDPODS;

const SYSTEM_NAMESPACES: [&str; 7] = [
    "calico-system",
    "ingress-nginx",
    "kube-flannel",
    "kube-system",
    "local-path-storage",
    "metallb-system",
    "tigera-operator",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Scope {
    Platform,
    /// The add-ons of Kubernetes.
    System,
    Other,
}

pub(super) fn classify(cluster: &Cluster, namespace: &str, workload: &str) -> (Scope, Option<Capability>) {
    use PlatformKind::{Cloudpods, Dce, Rainbond, Rancher};
    let capability = match (cluster.platform.map(|platform| platform.kind), namespace) {
        _ if SYSTEM_NAMESPACES.contains(&namespace) => return (Scope::System, None),
        (Some(Cloudpods), CLOUDPODS)
        | (Some(Rainbond), "rbd-system")
        | (Some(Rancher), "cattle-system")
        | (Some(Dce), "ghippo-system" | "kpanda-system") => Some(Capability::Control),
        (Some(Cloudpods), "onecloud-minio") => Some(Capability::Artifacts),
        (Some(Cloudpods), "onecloud-monitoring") => None,
        (Some(Rancher), _) if namespace.starts_with("cattle-") => None,
        (Some(Dce), _) if namespace.ends_with("-system") => None,
        _ => return (Scope::Other, None),
    };
    // A platform that `apply` installs has a capability of its own.
    let Some((definition, version)) =
        crate::release::definition_of(cluster).filter(|_| capability == Some(Capability::Control))
    else {
        return (Scope::Platform, capability);
    };
    let is_unneeded =
        definition.single_parts(cluster).contains(&workload) && !definition.login_needs(workload, Some(version));
    (Scope::Platform, (!is_unneeded).then_some(Capability::Platform))
}
