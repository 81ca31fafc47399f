//! The systemd units whose journals make up each component's log, derived from its desired resources.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, Host, HostName};
use wire::{Facts, Note, Resource};

use crate::builtin::all;
use crate::component::{Component, HostFacts};
use crate::overview::is_part;
use crate::shared::ids::service_leaf;

const UNIT_DIRECTORY: &str = "/etc/systemd/system";

/// Unit names by host.
pub type Units = BTreeMap<HostName, BTreeSet<String>>;

/// A component, or a part of one such as `service/NAME`, that has units in this cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogSource {
    pub name: String,
    pub units: Units,
}

/// Lists the log sources. Needs no facts, so that logs can be read from a host on which nothing else works.
pub fn sources(cluster: &Cluster) -> Vec<LogSource> {
    let mut sources = Vec::new();
    for component in all() {
        for (name, hosts) in component.parts(cluster) {
            // To isolate one service's resources, evaluate a cluster without the other services.
            let service = cluster.services.iter().find(|service| service_leaf(&service.name) == name);
            let isolated = service.map(|service| Cluster { services: vec![service.clone()], ..cluster.clone() });
            let host_units = |host: &Host| {
                let resources = resources(*component, isolated.as_ref().unwrap_or(cluster), host);
                let mut units: BTreeSet<_> = resources.iter().filter_map(unit).map(str::to_owned).collect();
                // An import installs its worker outside of any plan.
                if component.data_unit() == Some(crate::server::UNIT) {
                    units.insert(crate::IMPORT_UNIT.to_owned());
                }
                (!units.is_empty()).then(|| (host.name.clone(), units))
            };
            let units: Units = hosts.into_iter().filter_map(host_units).collect();
            if !units.is_empty() {
                sources.push(LogSource { name, units });
            }
        }
    }
    sources
}

/// The files on a host that may contain secrets, which its programs could print.
pub fn secret_files(cluster: &Cluster, host: &Host) -> BTreeSet<std::path::PathBuf> {
    let resources = crate::components_on_host(cluster, host).flat_map(|component| resources(component, cluster, host));
    resources.filter(|resource| matches!(resource, Resource::SecretFile { .. })).flat_map(|it| it.files()).collect()
}

fn resources(component: &dyn Component, cluster: &Cluster, host: &Host) -> Vec<Resource> {
    component.desired(HostFacts { cluster, host, facts: &Facts::default() })
}

/// The unit that a resource runs, defines or extends. Units that timers and daemons start have only a file.
fn unit(resource: &Resource) -> Option<&str> {
    let Resource::File { path, .. } = resource else { return resource.running_unit() };
    let name = path.strip_prefix(UNIT_DIRECTORY).ok()?.iter().next()?.to_str()?;
    Some(name.strip_suffix(".d").unwrap_or(name))
}

/// The units of a component, a service or a single unit, in that order of precedence. `None` selects all.
pub fn select(sources: &[LogSource], name: Option<&str>) -> Result<Units, Note> {
    let collect = |selects: &dyn Fn(&str, &str) -> bool| {
        let mut selected = Units::new();
        for source in sources {
            for (host, units) in &source.units {
                for unit in units.iter().filter(|unit| selects(&source.name, unit)) {
                    selected.entry(host.clone()).or_default().insert(unit.clone());
                }
            }
        }
        selected
    };
    let Some(name) = name else { return Ok(collect(&|_, _| true)) };
    let candidates = [
        collect(&|source, _| is_part(source, name)),
        collect(&|source, _| source == service_leaf(name)),
        collect(&|_, unit| unit == name || unit.strip_suffix(".service") == Some(name)),
        // The unit of a component that is deployed with another one.
        collect(&|_, unit| unit == format!("quorate-{name}.service")),
    ];
    candidates.into_iter().find(|units| !units.is_empty()).ok_or_else(|| {
        let names: BTreeSet<_> = sources.iter().map(|source| source.name.as_str()).collect();
        let names = names.into_iter().collect::<Vec<_>>().join(", ");
        Note::new("logs-unknown-component").with("name", wire::text::printable(name)).with("names", names)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SERVICES: &str = "  services:
    - { name: wiki, role: control, run: { unit: wiki } }
    - { name: etcd, hosts: [node2], run: { command: [/bin/sleep, infinity] } }
";

    fn cluster() -> Cluster {
        model::parse(&(model::preset(model::Preset::ThreeNode).to_owned() + SERVICES)).unwrap()
    }

    #[test]
    fn components_services_and_units_are_selected_by_name() {
        let sources = sources(&cluster());
        for (name, hosts, included, excluded) in [
            (Some("etcd"), 3, "etcd.service", "quorate-service-etcd.service"),
            (Some("service/etcd"), 1, "quorate-service-etcd.service", "wiki.service"),
            (Some("wiki"), 3, "wiki.service", "quorate-service-etcd.service"),
            (Some("service"), 3, "quorate-service-etcd.service", "etcd.service"),
            (Some("galera"), 3, "mariadb.service", "etcd.service"),
            (Some("mariadb"), 3, "mariadb.service", "etcd.service"),
            (Some("quorate-import"), 3, "quorate-import.service", "mariadb.service"),
            (Some("watchdog"), 3, "quorate-watchdog.service", "quorate-agent.service"),
            (Some("vip"), 3, "keepalived.service", "etcd.service"),
            (None, 3, "quorate-agent.service", "ssh.service"),
        ] {
            let units = select(&sources, name).unwrap();
            let on_node2 = &units[&HostName::from("node2")];
            assert_eq!(units.len(), hosts, "{name:?}");
            assert!(on_node2.contains(included) && !on_node2.contains(excluded), "{name:?}: {on_node2:?}");
        }
        for name in ["kubelet", "service/nope", ""] {
            let valid = &select(&sources, Some(name)).unwrap_err().args["names"];
            assert!(valid.contains("service/wiki") && !valid.contains("kubelet"), "{valid}");
        }
    }

    #[test]
    fn log_sources_include_the_data_units_of_every_example() {
        let examples = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap();
        for path in examples.map(|entry| entry.unwrap().path()).filter(|path| path.is_file()) {
            let cluster = model::parse(&std::fs::read_to_string(&path).unwrap()).unwrap();
            let units = select(&sources(&cluster), None).unwrap();
            for component in all() {
                let Some(unit) = component.data_unit() else { continue };
                let deployed = |host: &&Host| component.deployable(&cluster, host) == crate::Deployable::Supported;
                for host in component.hosts(&cluster).into_iter().filter(deployed) {
                    assert!(units[&host.name].contains(unit), "{}: {unit} on {}", path.display(), host.name);
                }
            }
        }
    }

    #[test]
    fn secret_files_include_the_secret_environment_of_a_service() {
        let cluster = cluster();
        let files = secret_files(&cluster, &cluster.hosts[0]);
        assert!(files.contains(std::path::Path::new("/etc/quorate/services/wiki/secrets")), "{files:?}");
    }
}
