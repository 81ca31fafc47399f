//! The platform that its vendor's installer deploys, and the hosts that it runs on.

use model::{Cluster, Endpoint, EndpointKind, Host, Owner, Platform, PlatformKind, Role};
use wire::Note;

use crate::component::Capability;
use crate::shared::Catalog;

/// The port of Rainbond's console.
pub(super) const RAINBOND_CONSOLE_PORT: u16 = 7070;
/// Rancher's ports for users and agents, for its peers, and for Prometheus (RA16-12, RA16-14).
pub(super) const RANCHER_PORTS: [u16; 3] = [8080, 9345, 9108];

/// The platform, if it has its own installer.
pub fn platform(cluster: &Cluster) -> Option<Platform> {
    cluster.platform.filter(|platform| platform.has_installer())
}

/// Whether the platform is installed on Quorate's Kubernetes instead of its own.
pub fn on_managed_kubernetes(cluster: &Cluster) -> bool {
    cluster.kubernetes.is_some() && platform(cluster).is_some()
}

/// Whether the platform keeps data of its own in the etcd of Quorate's Kubernetes.
pub fn wants_etcd_secret(cluster: &Cluster) -> bool {
    on_managed_kubernetes(cluster) && cluster.platform.is_some_and(Platform::is_etcd_client)
}

/// The argument of Helm's `--version`: the platform's exact release, or the newest patch of its minor version.
pub(super) fn chart_version(platform: Platform) -> String {
    let (major, minor) = platform.version.unwrap_or_default();
    platform.patch.map_or_else(|| format!("'~{major}.{minor}.0'"), |patch| format!("{major}.{minor}.{patch}"))
}

/// Whether the installer makes a host a node of its Kubernetes.
pub(super) fn is_node(cluster: &Cluster, host: &Host) -> bool {
    let roles: &[Role] = match cluster.platform {
        Some(Platform { kind: PlatformKind::Cloudpods, .. }) => &[Role::Control, Role::Compute],
        Some(platform) if platform.is_installed_by_grctl() => &[Role::Control, Role::Gateway, Role::Compute],
        _ => &[Role::Control, Role::Gateway, Role::Compute, Role::Build],
    };
    roles.iter().any(|role| host.roles.contains(role))
}

/// The host on which the installer runs.
pub(super) fn installer_host(cluster: &Cluster) -> Result<&Host, Note> {
    let (role, error_code) = match cluster.platform.map(|platform| platform.kind) {
        Some(PlatformKind::Dce) => (Role::Bootstrap, "handover-dce-hosts"),
        _ => (Role::Control, "handover-no-platform"),
    };
    cluster.hosts.iter().find(|host| host.roles.contains(&role)).ok_or_else(|| Note::new(error_code))
}

pub(super) fn serves(catalog: Catalog, endpoint: &Endpoint, host: &Host) -> bool {
    match &endpoint.kind {
        EndpointKind::Vip(vip) => vip.candidates.contains(&host.name),
        EndpointKind::Host { host: only } => *only == host.name,
        EndpointKind::External { .. } | EndpointKind::Dns { .. } => {
            host.roles.contains(match catalog.endpoint_capability(endpoint) {
                Capability::Control => &Role::Control,
                Capability::Artifacts => &Role::Bootstrap,
                _ => &Role::Gateway,
            })
        }
    }
}

/// The endpoints that the platform serves on a host.
pub fn served_endpoints<'c>(
    catalog: Catalog,
    cluster: &'c Cluster,
    host: &'c Host,
) -> impl Iterator<Item = &'c Endpoint> {
    // ocboot starts keepalived on every master, so all are probed. Only those listed in the file count for failure
    // tolerance.
    let cloudpods = cluster.platform.is_some_and(|platform| platform.kind == PlatformKind::Cloudpods);
    let master = cloudpods && host.roles.contains(&Role::Control);
    cluster
        .platform_served_endpoints()
        .filter(move |e| serves(catalog, e, host) || (master && e.address_by == Owner::Platform))
}
