//! The ports that a platform listens on, and their conflicts with Quorate's components.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, ETCD_PORTS, Host, Kubernetes, Platform, PlatformKind, Role};
use wire::Note;

use super::installer::{self, RAINBOND_CONSOLE_PORT, RANCHER_PORTS, is_node, platform};
use super::{cloudpods, rancher2};
use crate::component::{Deployable, Port};
use crate::shared::{Catalog, ids};

const CONTROL_PLANE_PORTS: [u16; 3] =
    [Kubernetes::PORT, Kubernetes::CONTROLLER_MANAGER_PORT, Kubernetes::SCHEDULER_PORT];
/// The scheduler and the controller manager of Kubernetes 1.15, which ocboot installed before k3s.
const OLD_CONTROL_PLANE_PORTS: [u16; 2] = [10251, 10252];
pub(super) const KUBELET_PORT: u16 = Kubernetes::KUBELET_PORT;
const WEB_PORTS: [u16; 2] = [80, 443];
/// Rainbond's WebSocket, console and API ports (R517-2).
pub(super) const RAINBOND_PORTS: [u16; 3] = [6060, RAINBOND_CONSOLE_PORT, 8443];
/// The gateway's internal ports. Rainbond's operator does not use a node as a gateway if one of them is taken.
const RAINBOND_GATEWAY_PORTS: [u16; 3] = [10254, 18080, 18081];
/// The other ports of the gateway of Rainbond 6: APISIX, its controller, and the controller's embedded etcd.
const RAINBOND_6_GATEWAY_PORTS: [u16; 6] = [7080, 8099, 8889, 9009, 9180, 12379];
/// Additional ports that the install script of Rainbond 5.1 requires to be free on a control host.
const GRCTL_PORTS: [u16; 4] = [53, 3306, 8888, 9999];

/// The ports that the platform listens on, on this host.
pub(super) fn ports(catalog: Catalog, cluster: &Cluster, host: &Host) -> BTreeSet<u16> {
    let (control, gateway) = (host.roles.contains(&Role::Control), host.roles.contains(&Role::Gateway));
    let kubernetes =
        [(is_node(cluster, host), &[KUBELET_PORT][..]), (control, &CONTROL_PLANE_PORTS), (control, &ETCD_PORTS)];
    let table: Vec<(bool, &[u16])> = match platform(cluster).map(|platform| platform.kind) {
        // kube-proxy forwards to the pods of Cloudpods, so it needs no host port.
        Some(PlatformKind::Cloudpods) if cluster.kubernetes.is_some() => vec![],
        Some(PlatformKind::Cloudpods) => {
            let old = !cluster.platform.is_some_and(cloudpods::on_k3s);
            [&kubernetes[..], &[(control, &WEB_PORTS[..]), (control && old, &OLD_CONTROL_PLANE_PORTS)]].concat()
        }
        Some(PlatformKind::Rainbond) if cluster.kubernetes.is_some() => {
            let is_version_6 = cluster.platform.is_some_and(Platform::is_rainbond_6);
            let own: &[u16] = if is_version_6 { &RAINBOND_6_GATEWAY_PORTS } else { &RAINBOND_GATEWAY_PORTS };
            vec![(gateway, &WEB_PORTS[..]), (gateway, own), (gateway, &RAINBOND_PORTS)]
        }
        Some(PlatformKind::Rainbond) => {
            let grctl = control && cluster.platform.is_some_and(Platform::is_installed_by_grctl);
            let own = [
                (gateway, &WEB_PORTS[..]),
                (gateway, &RAINBOND_GATEWAY_PORTS),
                (gateway || control, &RAINBOND_PORTS),
                (grctl, &GRCTL_PORTS),
            ];
            [&kubernetes[..], &own].concat()
        }
        Some(PlatformKind::Dce) => kubernetes.into(),
        Some(PlatformKind::Rancher) if cluster.kubernetes.is_some() => {
            vec![(control && rancher2::uses_host_addresses(cluster), &[443])]
        }
        Some(PlatformKind::Rancher) => vec![(control, &RANCHER_PORTS)],
        Some(PlatformKind::Kubernetes) | None => vec![],
    };
    let own = table.into_iter().filter(|(applies, _)| *applies).flat_map(|(_, ports)| ports);
    own.chain(installer::served_endpoints(catalog, cluster, host).flat_map(|endpoint| &endpoint.ports))
        .copied()
        .collect()
}

/// The ports that both the platform and one of Quorate's components need on a host, each with that component.
pub(super) fn shared_ports(catalog: Catalog, cluster: &Cluster, host: &Host) -> Vec<(&'static str, u16)> {
    let platform_ports = ports(catalog, cluster, host);
    let components = catalog.on_host(cluster, host).filter(|c| c.deployable(cluster, host) == Deployable::Supported);
    // A service may be the platform's own server.
    let components = components.filter(|c| c.id() != ids::SERVICE);
    let components = components.flat_map(|c| c.ports(cluster, host).into_iter().map(move |port| (c.id(), port)));
    components
        .filter_map(|(id, port)| match port {
            Port::Tcp(port, _) if platform_ports.contains(&port) => Some((id, port)),
            _ => None,
        })
        .collect()
}

/// The port conflicts between Quorate's components and the platform, from the cluster file alone.
pub(super) fn port_conflicts(catalog: Catalog, cluster: &Cluster) -> Vec<Note> {
    let mut found: BTreeMap<&str, BTreeSet<u16>> = BTreeMap::new();
    for (id, port) in cluster.hosts.iter().flat_map(|host| shared_ports(catalog, cluster, host)) {
        found.entry(id).or_default().insert(port);
    }
    let note = |(id, ports): (&str, BTreeSet<u16>)| {
        let note = match id {
            ids::ETCD => Note::new("platform-ports-etcd"),
            ids::GATEWAY => Note::new("platform-ports-gateway"),
            _ => Note::new("platform-ports-shared").with("component", id),
        };
        note.with("ports", ports.iter().map(u16::to_string).collect::<Vec<_>>().join(", "))
    };
    found.into_iter().map(note).collect()
}
