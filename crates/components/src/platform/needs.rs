//! What a platform's installer wants of the hosts: its ports free, and what Kubernetes asks for.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, ETCD_PORTS, Host, Kubernetes, Platform, PlatformKind, Role};
use wire::query::{self, Query};
use wire::{FactQuery, Note};

use super::inspection::platform;
use super::{cloudpods, demands, listeners, registry};
use crate::component::{At, Deployable, Finding, Port, Severity};
use crate::{etcd, gateway, service};

const CONTROL_PLANE: [u16; 3] = [Kubernetes::PORT, Kubernetes::CONTROLLERS_PORT, Kubernetes::SCHEDULER_PORT];
/// The scheduler and the controller manager of Kubernetes 1.15, which ocboot installed before k3s.
const OLD_CONTROL_PLANE: [u16; 2] = [10251, 10252];
const KUBELET: u16 = Kubernetes::KUBELET_PORT;
const WEB: [u16; 2] = [80, 443];
/// Rainbond's.
pub(super) const CONSOLE: u16 = 7070;
/// Its WebSocket, console and API (R517-2).
const RAINBOND: [u16; 3] = [6060, CONSOLE, 8443];
/// Of its gateway's own: a node that has one of them in use is no gateway to its operator.
const RAINBOND_GATEWAY: [u16; 3] = [10254, 18080, 18081];
/// What the script of 5.1 wants free on a manager besides.
const GRCTL: [u16; 4] = [53, 3306, 8888, 9999];
/// For people and agents, among the servers, for Prometheus (RA16-12, RA16-14).
pub(super) const RANCHER: [u16; 3] = [8080, 9345, 9108];
/// Without them containers have no files and no network.
const MODULES: [&str; 2] = ["overlay", "br_netfilter"];

/// Whether the installer makes a host a node of its Kubernetes.
pub(super) fn is_node(cluster: &Cluster, host: &Host) -> bool {
    let roles: &[Role] = match cluster.platform {
        Some(Platform { kind: PlatformKind::Cloudpods, .. }) => &[Role::Control, Role::Compute],
        Some(platform) if platform.by_grctl() => &[Role::Control, Role::Gateway, Role::Compute],
        _ => &[Role::Control, Role::Gateway, Role::Compute, Role::Build],
    };
    roles.iter().any(|role| host.roles.contains(role))
}

/// The ports that the platform listens at on a host.
fn ports(cluster: &Cluster, host: &Host) -> BTreeSet<u16> {
    let (control, gateway) = (host.roles.contains(&Role::Control), host.roles.contains(&Role::Gateway));
    let kubernetes = [(is_node(cluster, host), &[KUBELET][..]), (control, &CONTROL_PLANE), (control, &ETCD_PORTS)];
    let table: Vec<(bool, &[u16])> = match platform(cluster).map(|platform| platform.kind) {
        // kube-proxy leads to its pods.
        Some(PlatformKind::Cloudpods) if cluster.kubernetes.is_some() => vec![],
        Some(PlatformKind::Cloudpods) => {
            let old = !cluster.platform.is_some_and(cloudpods::on_k3s);
            [&kubernetes[..], &[(control, &WEB[..]), (control && old, &OLD_CONTROL_PLANE)]].concat()
        }
        Some(PlatformKind::Rainbond) if cluster.kubernetes.is_some() => {
            vec![(gateway, &WEB[..]), (gateway, &RAINBOND_GATEWAY), (gateway, &RAINBOND)]
        }
        Some(PlatformKind::Rainbond) => {
            let grctl = control && cluster.platform.is_some_and(Platform::by_grctl);
            let own =
                [(gateway, &WEB[..]), (gateway, &RAINBOND_GATEWAY), (gateway || control, &RAINBOND), (grctl, &GRCTL)];
            [&kubernetes[..], &own].concat()
        }
        Some(PlatformKind::Dce) => kubernetes.into(),
        Some(PlatformKind::Rancher) => vec![(control, &RANCHER)],
        Some(PlatformKind::Kubernetes) | None => vec![],
    };
    let own = table.into_iter().filter(|(here, _)| *here).flat_map(|(_, ports)| ports);
    own.chain(listeners::on(cluster, host).flat_map(|endpoint| &endpoint.ports)).copied().collect()
}

/// Quorate's own components on a host, each with a port that the platform wants there.
fn shared(cluster: &Cluster, host: &Host) -> Vec<(&'static str, u16)> {
    let theirs = ports(cluster, host);
    let ours = crate::on(cluster, host).filter(|c| c.deployable(cluster, host) == Deployable::Now);
    // A service may be the platform's own server.
    let ours = ours.filter(|c| c.id() != service::ID);
    let ours = ours.flat_map(|c| c.ports(cluster, host).into_iter().map(move |port| (c.id(), port)));
    ours.filter_map(|(id, port)| match port {
        Port::Tcp(port, _) if theirs.contains(&port) => Some((id, port)),
        _ => None,
    })
    .collect()
}

/// Where Quorate's own components are in the installer's way, by the file alone.
pub(super) fn overlaps(cluster: &Cluster) -> Vec<Note> {
    let mut found: BTreeMap<&str, BTreeSet<u16>> = BTreeMap::new();
    for (id, port) in cluster.hosts.iter().flat_map(|host| shared(cluster, host)) {
        found.entry(id).or_default().insert(port);
    }
    let note = |(id, ports): (&str, BTreeSet<u16>)| {
        let note = match id {
            etcd::ID => Note::new("platform-ports-etcd"),
            gateway::ID => Note::new("platform-ports-gateway"),
            _ => Note::new("platform-ports-shared").with("component", id),
        };
        note.with("ports", ports.iter().map(u16::to_string).collect::<Vec<_>>().join(", "))
    };
    found.into_iter().map(note).collect()
}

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
    let kubernetes = platform.kind.uses_etcd().then(|| [swaps().into(), forwarding().into(), modules().into()]);
    kubernetes.into_iter().flatten().chain(demands::queries(platform)).chain(registry::query(cluster)).collect()
}

pub(crate) fn findings(at: At<'_>) -> Vec<Finding> {
    let mut notes = Vec::new();
    // The first line is the heading.
    if matches!(at.fact(&swaps()), Some(Some(text)) if text.lines().count() > 1) {
        notes.push(Note::new("platform-swap").with("lines", "swapoff --all"));
    }
    // Not Quorate's to set: `destroy` would take it back from under the platform.
    if matches!(at.fact(&forwarding()), Some(Some(text)) if text.trim() == "0") {
        let lines =
            "echo 'net.ipv4.ip_forward = 1' > /etc/sysctl.d/80-forward.conf && sysctl -p /etc/sysctl.d/80-forward.conf";
        notes.push(Note::new("platform-forwarding").with("lines", lines));
    }
    if at.fact(&modules()).is_some_and(Option::is_some) {
        notes.push(Note::new("platform-kernel").with("release", &at.facts.kernel).with("modules", MODULES.join(", ")));
    }
    notes.extend(demands::objections(at));
    notes.extend(registry::objection(at));
    notes.extend(taken(at));
    let mut found: Vec<_> =
        notes.into_iter().map(|note| Finding { severity: Severity::Warning, note, of_cluster: false }).collect();
    if at.cluster.with_role(Role::Control).first().is_some_and(|first| first.name == at.host.name) {
        let of_file = super::handover::lacks(at.cluster)
            .into_iter()
            .chain(demands::of_file(at.cluster))
            .chain(demands::of_kubernetes(at.cluster));
        found.extend(overlaps(at.cluster).into_iter().chain(of_file).map(|note| Finding {
            severity: Severity::Warning,
            note,
            of_cluster: true,
        }));
    }
    found
}

/// Who else listens where the platform is to. Where its own kubelet or gateway is there, that is the platform itself, and
/// so are Docker's ports with Rancher.
fn taken(at: At<'_>) -> Vec<Note> {
    let listening = &at.facts.listening;
    let kubelet =
        listening.iter().any(|l| l.port == KUBELET && (l.process == "kubelet" || l.process.starts_with("k3s")));
    let gateway = RAINBOND.iter().all(|port| listening.iter().any(|l| l.port == *port));
    if gateway || (kubelet && at.cluster.kubernetes.is_none()) {
        return vec![];
    }
    let (theirs, ours) = (ports(at.cluster, at.host), shared(at.cluster, at.host));
    let others = listening.iter().filter(|l| theirs.contains(&l.port) && ours.iter().all(|(_, port)| *port != l.port));
    let rancher = platform(at.cluster).is_some_and(|platform| platform.kind == PlatformKind::Rancher);
    let others = others.filter(|l| l.process != "docker-proxy" || !rancher);
    let others: BTreeMap<u16, &str> = others.map(|l| (l.port, l.process.as_str())).collect();
    others
        .into_iter()
        .map(|(port, process)| Note::new("platform-port-taken").with("port", port).with("process", process))
        .collect()
}

#[cfg(test)]
mod tests {
    use wire::facts::Listening;
    use wire::{Fact, Facts};

    use super::*;

    #[test]
    fn what_kubernetes_wants_of_a_host_is_named() {
        let cluster = model::parse(include_str!("../../../../examples/rainbond-5.17-external.yaml")).unwrap();
        let said = |answer: Option<(FactQuery, Fact)>, listening: &[(u16, &str)]| {
            let listens = |(port, process): &(u16, &str)| Listening {
                address: [0, 0, 0, 0].into(),
                port: *port,
                process: (*process).to_owned(),
                unit: String::new(),
            };
            let answers = answer.into_iter().map(|(query, fact)| (query.key(), fact)).collect();
            let facts = Facts { answers, listening: listening.iter().map(listens).collect(), ..Facts::default() };
            let found = findings(At { cluster: &cluster, host: &cluster.hosts[1], facts: &facts });
            found.into_iter().map(|finding| finding.note.code).collect::<Vec<_>>().join(" ")
        };
        let file = |query: Query<_>, text: &str| Some((query.into(), Fact::File(Some(text.to_owned()))));
        assert_eq!(said(file(swaps(), "Filename\n"), &[(22, "sshd")]), "");
        assert_eq!(said(file(swaps(), "Filename\n/swap\n"), &[]), "platform-swap");
        let answers = |page| said(Some((registry::query(&cluster).unwrap(), Fact::Page(page))), &[]);
        assert_eq!(
            [200, 401, 404].map(|status| answers(Ok((status, String::new())))),
            ["", "", "platform-registry-other"]
        );
        assert_eq!(answers(Err("no connection".to_owned())), "platform-registry-silent");
        assert_eq!(said(file(forwarding(), "0\n"), &[]), "platform-forwarding");
        assert_eq!(said(Some((modules().into(), Fact::Obstacle(Some(Note::new("a"))))), &[]), "platform-kernel");
        assert_eq!(said(None, &[(6443, "socat")]), "platform-port-taken");
        assert_eq!(said(None, &[(6443, "kube-apiserver"), (KUBELET, "kubelet")]), "", "it is installed");
    }
}
