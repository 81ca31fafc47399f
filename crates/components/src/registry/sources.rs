//! Configures every host as a client of the bootstrap pair. apt, containerd, podman and Docker get its name and its CA,
//! never a single host's address.

use minijinja::context;
use model::{Cluster, EndpointKind, Host};
use wire::query::{self, Query};
use wire::registry::{CA_FILE, Check, PUSHED, PUSHED_METRIC, Service};
use wire::{FactQuery, Note, Probe, ProbeKind, Resource};

use super::containerd::{hosts_toml_path, hosts_toml_resources, origin_lines};
use super::dns;
use super::pair::{repository_prefix, service};
use super::resolvers::{self, RESOLV_CONF, RESOLVED_UPSTREAM};
use crate::component::*;
use crate::shared::ids::{self, SOURCES as ID};
use crate::shared::{directory, plain_file, render};

pub struct Sources;
declare_component!(Sources, DESCRIPTOR, [Preflight, Monitoring]);

const KEYRING: &str = "/etc/quorate/bootstrap.asc";

fn apt_query() -> Query<bool> {
    query::exists("/usr/bin/apt-get")
}

/// Warns if the host's resolvers do not include the pair. Applies only before the host's first run: afterwards a probe
/// shows whether the name was delegated instead.
fn resolver_warning(at: HostFacts<'_>) -> Option<Finding> {
    let text = |path: &str| at.fact(&query::file(path)).map(|text| text.as_deref().unwrap_or_default());
    let resolv_conf = text(RESOLV_CONF).filter(|_| at.facts.owned.is_empty())?;
    let servers = resolvers::effective(resolv_conf, text(RESOLVED_UPSTREAM).unwrap_or_default());
    let pair: Vec<_> = at.cluster.bootstrap_hosts().iter().map(|host| host.address.to_string()).collect();
    let queries_pair = servers.iter().any(|resolver| pair.contains(&resolver.to_string()));
    let note = Note::new("bootstrap-to-be-asked").with("name", service(at.cluster)?.name);
    let note = note.with("resolvers", pair.join(", "));
    (dns::unit(at.cluster).is_some() && !queries_pair).then_some(Finding {
        severity: Severity::Warning,
        note,
        is_cluster_wide: true,
    })
}

fn probe(name: &str, check: Check) -> Probe {
    Probe { component: ID.to_owned(), name: name.to_owned(), kind: ProbeKind::Bootstrap(check) }
}

/// Fetches one artifact of each kind through the pair's name, as clients do (DCE-3, DCE-4, DCE-11).
pub fn fetch_by_name_probe(cluster: &Cluster) -> Option<Probe> {
    let by_dns = matches!(cluster.bootstrap_pair_endpoint()?.kind, EndpointKind::Dns { .. });
    let resolvers =
        cluster.bootstrap_hosts().iter().filter(|_| dns::unit(cluster).is_some()).map(|host| host.address).collect();
    Some(probe("by-name", Check::ByName { service: service(cluster)?, by_dns, resolvers }))
}

/// Installs the CA as a symlink, so that it follows a CA rotation.
fn ca_link(certificates: &str, service: &Service) -> [Resource; 2] {
    let (dir, list) =
        (format!("{certificates}/{service}"), |args: &[&str]| args.iter().map(|w| (*w).to_owned()).collect());
    let link = format!("{dir}/quorate.crt");
    let linked = Resource::Command {
        name: format!("link{link}"),
        shows: list(&["readlink", &link]),
        wanted: CA_FILE.to_owned(),
        sets: list(&["ln", "-sfn", CA_FILE, &link]),
        unsets: list(&["rm", "-f", &link]),
        secret: None,
        value: None,
    };
    [directory(&dir, "root", "root", 0o755), linked]
}

fn mirrors(cluster: &Cluster) -> impl Iterator<Item = &String> {
    cluster.bootstrap.iter().flat_map(|pair| &pair.mirrors)
}

const DESCRIPTOR: Descriptor = Descriptor {
    order: Order { after: &[ids::NAMES], configures_package_source: true, ..Order::ANY },
    metrics: &[Metric {
        name: PUSHED_METRIC,
        help: "Latest bundle generation of the bootstrap pair known to this host.",
        reading: PUSHED,
    }],
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Sources {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().filter(|_| cluster.bootstrap.is_some()).collect()
    }

    fn queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![apt_query().into()]
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some((pair, service)) = at.cluster.bootstrap.as_ref().zip(service(at.cluster)) else { return vec![] };
        let mirrors: Vec<_> = pair
            .mirrors
            .iter()
            .map(|name| context! { name => name.as_str(), folder => repository_prefix(name) })
            .collect();
        let values = |folder: Option<String>| {
            context! {
                service => service.to_string(), name => service.name.as_str(), authority => CA_FILE, keyring => KEYRING,
                mirrors => mirrors.clone(), folder, uploads => pair.uploads,
            }
        };
        let file = |path, template| plain_file(path, render(template, values(None)), vec![]);
        let mut resources = Vec::new();
        if pair.packages && at.fact(&apt_query()) != Some(&false) {
            resources.extend([
                plain_file(KEYRING, signer::keyring(&pair.signer).unwrap_or_default(), vec![]),
                file("/etc/apt/apt.conf.d/90quorate-bootstrap", include_str!("apt.conf.j2")),
                file("/etc/apt/sources.list.d/quorate-bootstrap.sources", include_str!("apt.sources.j2")),
            ]);
        }
        resources.extend(ca_link("/etc/containers/certs.d", &service));
        resources.extend(ca_link("/etc/docker/certs.d", &service));
        let is_node = at.cluster.nodes().iter().any(|node| node.name == at.host.name);
        let render_hosts_toml = |registry: Option<&str>| {
            let origin = registry.filter(|_| is_node).map(|name| origin_lines(at.cluster, name)).unwrap_or_default();
            render(include_str!("hosts.toml.j2"), context! { origin, ..values(registry.map(repository_prefix)) })
        };
        resources.extend(hosts_toml_resources(&service.to_string(), render_hosts_toml(None)));
        resources
            .extend(pair.mirrors.iter().flat_map(|name| hosts_toml_resources(name, render_hosts_toml(Some(name)))));
        if !mirrors.is_empty() {
            resources.push(directory("/etc/containers/registries.conf.d", "root", "root", 0o755));
            resources
                .push(file("/etc/containers/registries.conf.d/90-quorate.conf", include_str!("registries.conf.j2")));
        }
        resources
    }
}

impl Preflight for Sources {
    fn extra_queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        let replaced = mirrors(cluster).map(|registry| FactQuery::Exists(hosts_toml_path(registry).into()));
        let files = [RESOLV_CONF, RESOLVED_UPSTREAM].into_iter().filter(|_| dns::unit(cluster).is_some());
        replaced.chain(files.map(|path| FactQuery::File(path.into()))).collect()
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        let replaced = |registry: &String| {
            let path = hosts_toml_path(registry);
            let exists = at.fact(&query::exists(&path)) == Some(&true);
            let note = Note::new("bootstrap-replaces").with("path", &path).with("registry", registry);
            let is_foreign = exists && !at.facts.owned.contains(&format!("file:{path}"));
            is_foreign.then_some(Finding { severity: Severity::Warning, note, is_cluster_wide: false })
        };
        mirrors(at.cluster).filter_map(replaced).chain(resolver_warning(at)).collect()
    }
}

impl Monitoring for Sources {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        fetch_by_name_probe(cluster).into_iter().collect()
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![]
    }

    fn agent_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        // Continuous fetches from every host would be most of the pair's load.
        vec![(None, probe("pushed", Check::Pushed))]
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        false
    }
}
