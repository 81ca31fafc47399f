//! Stable endpoints on every host: names that clients use instead of any host's address (R51-19).

use minijinja::context;
use model::{Cluster, Host};
use wire::dictionary::Dictionary;
use wire::{Probe, ProbeKind, Resource};

use crate::component::*;
use crate::shared::addresses::{HOSTS_FILE, endpoint_host_entries};
use crate::shared::ids::NAMES as ID;
use crate::shared::{memo, render};

pub struct Names;
declare_component!(Names, DESCRIPTOR, [Disruption, Monitoring]);

fn full_name(cluster: &Cluster, host: &Host) -> String {
    format!("{}.{}", host.name, cluster.name)
}

/// The lines in `/etc/hosts`, which are the same on all hosts.
fn hosts_block(cluster: &Cluster) -> String {
    let hosts: Vec<_> =
        cluster.hosts.iter().map(|h| format!("{} {} {}", h.address, full_name(cluster, h), h.name)).collect();
    let endpoints: Vec<_> =
        endpoint_host_entries(cluster).map(|(address, names)| format!("{address} {}", names.join(" "))).collect();
    render(include_str!("hosts.j2"), context! { hosts, endpoints })
}

/// The dictionary that a host derives from its `/etc/hosts` once this cluster file is applied.
pub fn request_dictionary(cluster: &Cluster) -> Dictionary {
    Dictionary::from_hosts_block(&hosts_block(cluster))
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Names {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let content = memo::get(at.cluster, "names.block", || hosts_block(at.cluster));
        vec![Resource::Block { path: HOSTS_FILE.into(), marker: at.cluster.name.clone(), content: content.to_string() }]
    }
}

impl Disruption for Names {
    fn vip_roles(&self, _cluster: &Cluster) -> VipRoles {
        VipRoles { redirects: true, ..VipRoles::default() }
    }
}

impl Monitoring for Names {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let endpoint_names = endpoint_host_entries(cluster)
            .flat_map(|(address, names)| names.into_iter().map(move |name| (name, address)));
        // Skip the host's own name, which distributions map to loopback, and short names, which may map to other
        // networks.
        let others = cluster.hosts.iter().filter(|h| h.name != host.name).map(|h| (full_name(cluster, h), h.address));
        let kind = ProbeKind::Names { addresses: endpoint_names.chain(others).collect() };
        vec![Probe { component: ID.to_owned(), name: "resolve".to_owned(), kind }]
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // Waiting would not fix lines that Quorate does not manage.
        vec![]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        // Check only one stable name: with the full list, every new host would restart all agents.
        let kind = ProbeKind::NameListed { name: full_name(cluster, host) };
        vec![(None, Probe { component: ID.to_owned(), name: "listed".to_owned(), kind })]
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        false
    }

    fn alert_rules(&self, _cluster: &Cluster) -> Vec<AlertRule> {
        let expression = format!("quorate_probe_ok{{component=\"{ID}\"}} == 0");
        vec![AlertRule::warning("missing", 60, expression)]
    }
}
