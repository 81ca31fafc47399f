//! Preflight checks for a platform's installer: free ports and the Kubernetes prerequisites.

use std::collections::BTreeMap;

use model::{Cluster, PlatformKind, Role};
use wire::query::{self, Query};
use wire::{FactQuery, Note};

use super::installer::platform;
use super::ports::{KUBELET_PORT, RAINBOND_PORTS, port_conflicts, ports, shared_ports};
use super::{prerequisites, registry, versions};
use crate::component::{Finding, HostFacts, Severity};
use crate::shared::Catalog;
use crate::shared::forwarding::{finding as forwarding_override, sysctl_conf};

/// Containers need these kernel modules for their filesystems and network.
const MODULES: [&str; 2] = ["overlay", "br_netfilter"];

fn swaps() -> Query<Option<String>> {
    query::file("/proc/swaps")
}

fn forwarding() -> Query<Option<String>> {
    query::file("/proc/sys/net/ipv4/ip_forward")
}

fn modules() -> Query<Option<Note>> {
    query::kernel((3, 10), MODULES.map(str::to_owned).to_vec())
}

pub(super) fn queries(cluster: &Cluster) -> Vec<FactQuery> {
    let Some(platform) = platform(cluster) else { return vec![] };
    let kubernetes = platform
        .kind
        .uses_etcd()
        .then(|| [swaps().into(), forwarding().into(), sysctl_conf().into(), modules().into()]);
    kubernetes.into_iter().flatten().chain(prerequisites::queries(platform)).chain(registry::query(cluster)).collect()
}

pub fn findings(catalog: Catalog, host_facts: HostFacts<'_>) -> Vec<Finding> {
    let mut notes = Vec::new();
    // The first line is the heading.
    if matches!(host_facts.fact(&swaps()), Some(Some(text)) if text.lines().count() > 1) {
        notes.push(Note::new("platform-swap").with("lines", "swapoff --all"));
    }
    // Quorate does not enable IP forwarding, because `destroy` would revert it while the platform still runs.
    if matches!(host_facts.fact(&forwarding()), Some(Some(text)) if text.trim() == "0") {
        let lines = "echo 'net.ipv4.ip_forward = 1' > /etc/sysctl.d/99-zz-forward.conf && sysctl -p /etc/sysctl.d/99-zz-forward.conf";
        notes.push(Note::new("platform-forwarding").with("lines", lines));
    }
    if host_facts.fact(&modules()).is_some_and(Option::is_some) {
        notes.push(
            Note::new("platform-kernel").with("release", &host_facts.facts.kernel).with("modules", MODULES.join(", ")),
        );
    }
    notes.extend(prerequisites::unmet_prerequisites(host_facts));
    notes.extend(registry::problem(host_facts));
    notes.extend(ports_in_use(catalog, host_facts));
    let mut found: Vec<_> =
        notes.into_iter().map(|note| Finding { severity: Severity::Warning, note, is_cluster_wide: false }).collect();
    // On Quorate's own Kubernetes, the container runtime component reports this override.
    found.extend(forwarding_override(host_facts).filter(|_| host_facts.cluster.kubernetes.is_none()));
    if host_facts.cluster.with_role(Role::Control).first().is_some_and(|first| first.name == host_facts.host.name) {
        let file_notes = super::handover::missing_setting(catalog, host_facts.cluster)
            .into_iter()
            .chain(prerequisites::unmet_in_file(host_facts.cluster))
            .chain(super::rainbond6::admin_ports_warning(host_facts.cluster))
            .chain(versions::unsupported_kubernetes(host_facts.cluster));
        found.extend(port_conflicts(catalog, host_facts.cluster).into_iter().chain(file_notes).map(|note| Finding {
            severity: Severity::Warning,
            note,
            is_cluster_wide: true,
        }));
    }
    found
}

/// Reports other processes on the platform's ports. If the platform's kubelet or gateway is running, it owns the
/// ports. With Rancher, ports published by Docker count as its own too.
fn ports_in_use(catalog: Catalog, host_facts: HostFacts<'_>) -> Vec<Note> {
    let listening = &host_facts.facts.listening;
    let kubelet =
        listening.iter().any(|l| l.port == KUBELET_PORT && (l.process == "kubelet" || l.process.starts_with("k3s")));
    let gateway = RAINBOND_PORTS.iter().all(|port| listening.iter().any(|l| l.port == *port));
    if gateway || (kubelet && host_facts.cluster.kubernetes.is_none()) {
        return vec![];
    }
    let (platform_ports, shared) = (
        ports(catalog, host_facts.cluster, host_facts.host),
        shared_ports(catalog, host_facts.cluster, host_facts.host),
    );
    let others =
        listening.iter().filter(|l| platform_ports.contains(&l.port) && shared.iter().all(|(_, port)| *port != l.port));
    let rancher = platform(host_facts.cluster).is_some_and(|platform| platform.kind == PlatformKind::Rancher);
    let others = others.filter(|l| l.process != "docker-proxy" || !rancher);
    let others: BTreeMap<u16, &str> = others.map(|l| (l.port, l.process.as_str())).collect();
    others
        .into_iter()
        .map(|(port, process)| Note::new("platform-port-taken").with("port", port).with("process", process))
        .collect()
}

#[cfg(test)]
mod tests {
    use wire::facts::ListeningSocket;
    use wire::{Fact, Facts};

    use super::*;
    use crate::component::Component;

    const CATALOG: Catalog = Catalog(all);

    fn all() -> &'static [&'static dyn Component] {
        &[&crate::Platform(CATALOG)]
    }

    #[test]
    fn unmet_kubernetes_prerequisites_are_reported() {
        let cluster = model::parse(include_str!("../../../examples/rainbond-5.17-external.yaml")).unwrap();
        let warnings = |answer: Option<(FactQuery, Fact)>, listening: &[(u16, &str)]| {
            let listens = |(port, process): &(u16, &str)| ListeningSocket {
                address: [0, 0, 0, 0].into(),
                port: *port,
                process: (*process).to_owned(),
                unit: String::new(),
            };
            let answers = answer.into_iter().map(|(query, fact)| (query.key(), fact)).collect();
            let facts = Facts { answers, listening: listening.iter().map(listens).collect(), ..Facts::default() };
            let found = findings(CATALOG, HostFacts { cluster: &cluster, host: &cluster.hosts[1], facts: &facts });
            found.into_iter().map(|finding| finding.note.code).collect::<Vec<_>>().join(" ")
        };
        let file = |query: Query<_>, text: &str| Some((query.into(), Fact::File(Some(text.to_owned()))));
        assert_eq!(warnings(file(swaps(), "Filename\n"), &[(22, "sshd")]), "");
        assert_eq!(warnings(file(swaps(), "Filename\n/swap\n"), &[]), "platform-swap");
        let answers = |page| warnings(Some((registry::query(&cluster).unwrap(), Fact::Page(page))), &[]);
        assert_eq!(
            [200, 401, 404].map(|status| answers(Ok((status, String::new())))),
            ["", "", "platform-registry-other"]
        );
        assert_eq!(answers(Err("no connection".to_owned())), "platform-registry-silent");
        assert_eq!(warnings(file(forwarding(), "0\n"), &[]), "platform-forwarding");
        assert_eq!(warnings(Some((modules().into(), Fact::Obstacle(Some(Note::new("a"))))), &[]), "platform-kernel");
        assert_eq!(warnings(None, &[(6443, "socat")]), "platform-port-taken");
        assert_eq!(warnings(None, &[(6443, "kube-apiserver"), (KUBELET_PORT, "kubelet")]), "", "it is installed");
    }
}
