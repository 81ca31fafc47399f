//! Whether an external load balancer serves every port, and can use every backend host (R517-2).

use std::collections::BTreeSet;
use std::net::SocketAddr;

use components::{PublishedPort, external_balancer};
use model::{Endpoint, Host, HostName};
use wire::balancer::{ANSWERED, OPEN, UNRESOLVED};
use wire::{Note, ProbeReport};

use crate::finding::Finding;
use crate::reports::ClusterReports;

/// The reports of one probe, each with its host; `None` is the operator's machine.
struct Reports<'a>(Vec<(Option<&'a HostName>, &'a ProbeReport)>);

impl<'a> Reports<'a> {
    fn for_probe(seen: ClusterReports<'a>, from_operator: &'a [ProbeReport], probe: &str) -> Self {
        let from_hosts = seen.reports.iter().flat_map(|(host, reports)| reports.iter().map(move |r| (Some(host), r)));
        Self(
            from_operator
                .iter()
                .map(|r| (None, r))
                .chain(from_hosts)
                .filter(|(_, report)| report.name == probe)
                .collect(),
        )
    }

    /// The space-separated values of a reading, from the reporters that `include` selects.
    fn values(&self, reading: &str, include: impl Fn(Option<&HostName>) -> bool) -> BTreeSet<&'a str> {
        let readings = self.0.iter().filter(|(host, _)| include(*host)).filter_map(|(_, r)| r.readings.get(reading));
        readings.flat_map(|text| text.split(' ')).collect()
    }
}

pub(super) fn findings(
    seen: ClusterReports<'_>,
    from_operator: &[ProbeReport],
    endpoint: &Endpoint,
    all: &[PublishedPort<'_>],
) -> Vec<Finding> {
    let note = |code: &str| Note::new(code).with("endpoint", &endpoint.name);
    let hosts = external_balancer::hosts(seen.cluster, endpoint);
    let backends = external_balancer::backend_probe(seen.cluster, endpoint).map(|probe| probe.name);
    let backends = Reports::for_probe(seen, from_operator, &backends.unwrap_or_default());
    let mut found = BTreeSet::new();
    for PublishedPort { address, probe, .. } in all.iter().filter(|port| port.endpoint.name == endpoint.name) {
        let via_balancer = Reports::for_probe(seen, from_operator, &probe.name);
        let reports = via_balancer.0.iter().map(|(_, report)| report);
        let resolved: Vec<_> = reports.filter(|r| r.note.as_ref().is_none_or(|note| note.code != UNRESOLVED)).collect();
        if resolved.is_empty() && !via_balancer.0.is_empty() {
            // The balancer's clients may have another resolver.
            found.insert(Finding::Remark(note("endpoint-external-unresolved").with("name", &address.host)));
        // Some balancers do not serve their own backends, so one successful probe is enough.
        } else if !resolved.iter().any(|report| report.ok) {
            found.insert(Finding::Lost(note("endpoint-external-silent").with("address", address)));
        }
        let unresolved = via_balancer.0.iter().filter(|(_, report)| !resolved.contains(&report));
        let unresolved: Vec<_> = unresolved.filter_map(|(host, _)| host.map(HostName::as_str)).collect();
        if !resolved.is_empty() && !unresolved.is_empty() && components::used_by_hosts(seen.cluster, endpoint) {
            let unknown = note("endpoint-external-unknown-to").with("name", &address.host);
            found.insert(Finding::Remark(unknown.with("hosts", unresolved.join(", "))));
        }

        let is_open = |host: &Host, to_itself: bool| {
            let backend = SocketAddr::new(host.address, address.port).to_string();
            backends.values(OPEN, |reporter| (reporter == Some(&host.name)) == to_itself).contains(backend.as_str())
        };
        // A host that does not listen is reported by its own probes.
        let listening: Vec<_> = hosts.iter().copied().filter(|host| is_open(host, true)).collect();
        let answered = via_balancer.values(ANSWERED, |_| true);
        // A firewall that admits only the balancer is not a fault, and is then the same on all backends.
        let admitted = listening.iter().any(|host| is_open(host, false));
        let not_seen = listening.iter().copied().filter(|host| !answered.contains(host.name.as_str()));
        let (blocked, unused): (Vec<_>, Vec<_>) = not_seen.partition(|host| admitted && !is_open(host, false));
        let hosts_note = |code: &str, hosts: &[&Host]| {
            let names: Vec<_> = hosts.iter().map(|host| host.name.as_str()).collect();
            note(code).with("hosts", names.join(", ")).with("port", address.port)
        };
        if !blocked.is_empty() {
            found.insert(Finding::Degraded(hosts_note("endpoint-external-shut", &blocked)));
            found.insert(Finding::Tolerates(listening.len() - blocked.len() - 1));
        }
        if !unused.is_empty() && !answered.is_empty() {
            found.insert(Finding::Remark(hosts_note("endpoint-external-unused", &unused)));
        }
    }
    found.into_iter().collect()
}
