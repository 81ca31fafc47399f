//! Conflicts between a service and other users of a host's ports, units and files.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, Host};
use wire::{Facts, Fault, Note, Resource};

use super::{paths, uploads};
use crate::component::{HostFacts, Port};
use crate::platform::rancher;
use crate::shared::Catalog;
use crate::shared::ids::SERVICE as ID;
use crate::shared::services::{self, with_health_check};

/// The first conflict that the cluster file alone shows, with its host.
pub fn find_in_cluster_file(catalog: Catalog, cluster: &Cluster) -> Option<(&Host, Note)> {
    let (facts, mut kinds) = (Facts::default(), BTreeSet::new());
    // Check only one of the hosts with the same roles and services; there may be thousands.
    let mut representatives = cluster.hosts.iter().filter(|host| {
        let services: Vec<_> = with_health_check(cluster, host).map(|service| service.name.clone()).collect();
        !services.is_empty() && kinds.insert((services, host.roles.clone()))
    });
    representatives.find_map(|host| Some((host, find_on_host(catalog, HostFacts { cluster, host, facts: &facts })?)))
}

/// The first port, unit or file that is used twice, or a version that cannot work with the database.
pub(super) fn find_on_host(catalog: Catalog, at: HostFacts<'_>) -> Option<Note> {
    let HostFacts { cluster, host, .. } = at;
    if let Some(note) =
        with_health_check(cluster, host).find_map(|service| rancher::check_image_version(cluster, service))
    {
        return Some(note);
    }
    let mut taken: BTreeMap<String, String> = BTreeMap::new();
    for component in catalog.on_host(cluster, host).filter(|c| c.id() != ID) {
        let ports = component.ports(cluster, host).into_iter().filter_map(|port| match port {
            Port::Tcp(port, _) => Some(format!("tcp/{port}")),
            Port::ExternalTcp(..) | Port::Udp(_) | Port::Vrrp => None,
        });
        let units =
            component.failure_model().failure_modes(cluster, host, component.id()).into_iter().filter_map(|fault| {
                match fault {
                    Fault::Stop { unit } | Fault::Kill { unit } => Some(unit),
                    _ => None,
                }
            });
        let files = component.desired(at).into_iter().filter_map(|resource| match resource {
            Resource::File { path, .. } | Resource::Block { path, .. } | Resource::ServerSettings { path, .. } => {
                Some(path.display().to_string())
            }
            _ => None,
        });
        taken.extend(ports.chain(units).chain(files).map(|item| (item, component.id().to_owned())));
    }
    with_health_check(cluster, host).find_map(|service| {
        let files = service
            .run
            .iter()
            .flat_map(|run| run.files.keys().map(move |path| paths::host_path(&service.name, run, path)))
            .chain(uploads::paths(at.facts, service));
        let ports = service.all_ports().map(|port| format!("tcp/{port}"));
        let mut wanted = ports.chain(services::unit(service)).chain(files.map(|path| path.display().to_string()));
        wanted.find_map(|item| {
            let other = taken.insert(item.clone(), service.name.clone())?;
            Some(Note::new("service-clash").with("service", &service.name).with("other", other).with("what", item))
        })
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_rancher_image_before_1_6_11_is_refused_with_galera() {
        let refused = |image: &str| {
            let run = format!("run: {{ image: '{image}@sha256:{}' }}", "0".repeat(64));
            let more = format!(
                "spec:\n  platform: {{ kind: rancher, version: 1.6.10 }}\n  services: [{{ name: a, role: control, {run} }}]\n"
            );
            let cluster = model::parse(&model::preset(model::Preset::ThreeNode).replace("spec:\n", &more)).unwrap();
            crate::service_clash(&cluster).is_some_and(|(_, note)| note.code == "platform-rancher-image")
        };
        assert!(
            ["rancher/server:v1.6.10", "hub:5000/rancher/server:1.5.12", "rancher/server"].into_iter().all(refused)
        );
        assert!(
            ![
                "rancher/server:v1.6.11",
                "rancher/server:stable",
                "myrancher/server:v1.0.0",
                "rancher/server-tools:v1.0.0"
            ]
            .into_iter()
            .any(refused)
        );
    }
}
