//! etcd, with mutual TLS for clients and peers: the cluster's own, for coordination, and a second one for Kubernetes.

pub(crate) mod alarms;
mod group;
pub(crate) mod instance;
pub(crate) mod integrity;
mod membership;
pub(crate) mod relocation;
mod split_brain;
mod version;

use std::net::{Ipv4Addr, SocketAddr};

use minijinja::context;
use model::reserved::{ETCD_DATA_DIRS, KUBE_ETCD_DATA_DIR};
use model::{Cluster, Host, HostName, Owner};
use wire::engines::Image;
use wire::host_move::HostMove;
use wire::resource::Certificate;
use wire::{EtcdChange, FactQuery, Fault, Note, Probe, ProbeKind, ProbeReport, Resource, UnitEffect, UnitTrigger};

use crate::component::*;
use crate::shared::agent_config::EtcdAccess;
use crate::shared::ids::{self, ETCD as ID};
use crate::shared::{Catalog, capacity, credentials, deferred_file, directory, images, plain_file, probe, render};
use instance::{CLIENT_PACKAGE, Etcd, INITIAL_CLUSTER_PREFIX, KUBERNETES_UNIT, LOCAL_ONLY_FILE, PACKAGE, PACKAGES};
use membership::FORCE_NEW_CLUSTER;

pub struct EtcdCluster {
    pub etcd: Etcd,
    pub catalog: Catalog,
}
declare_component!(
    EtcdCluster,
    |it| if it.etcd.is_own() { &DESCRIPTOR } else { &KUBERNETES_DESCRIPTOR },
    [Preflight, Membership, FailureModel, Monitoring]
);

/// Timeout in seconds for a new member to catch up with the leader before it votes.
const JOIN_TIMEOUT_S: u64 = 1000;

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    metrics: &[alarms::FULL, alarms::CORRUPT],
    data_directories: &ETCD_DATA_DIRS,
    ..base_descriptor(ID, instance::UNIT, false)
};

// The agent has no certificate for Kubernetes' etcd, so it cannot read those alarms.
const KUBERNETES_DESCRIPTOR: Descriptor =
    Descriptor { data_directories: &[KUBE_ETCD_DATA_DIR], ..base_descriptor(ids::KUBE_ETCD, KUBERNETES_UNIT, true) };

const fn base_descriptor(id: &'static str, unit: &'static str, needs_bundle: bool) -> Descriptor {
    // etcd's upgrade guide requires this patch release before 3.6.
    let steps = UpgradePath::OneMinor { min_patch_versions: &[(3, 5, 32)] };
    Descriptor {
        // Older versions serve the gRPC gateway at `/v3beta`, which the client does not use.
        engine: Some(Engine {
            package: PACKAGE,
            oldest: (3, 4),
            tested: &[(3, 4), (3, 5)],
            upgrade_path: steps,
            version_files: &[],
        }),
        packages: PACKAGES,
        order: Order { after: &[ids::NAMES, ids::IDENTITY], needs_bundle, ..Order::ANY },
        processes: &["etcd"],
        ..Descriptor::stateful::<EtcdCluster>(id, Rollout::OneByOne, unit)
    }
}

impl Component for EtcdCluster {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        self.etcd.members(cluster)
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        let queries = [
            self.etcd.unit_query().into(),
            self.etcd.data_query(cluster).into(),
            self.etcd.members_query(cluster, host).into(),
            self.etcd.damage_query(cluster).into(),
        ];
        queries.into_iter().chain(self.etcd.local_only_query().map(Into::into)).collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let restart = || vec![UnitTrigger { unit: self.etcd.unit().to_owned(), effect: UnitEffect::Restart }];
        // Sorted by address, so that reordering the cluster file changes nothing.
        let mut members = self.etcd.members(at.cluster);
        members.sort_by_key(|h| h.address);
        let members: Vec<_> =
            members.iter().map(|h| format!("{}={}", h.name, self.etcd.peer_url(at.cluster, h))).collect();
        let ([client_port, peer_port], drop_in_dir) =
            (self.etcd.ports(at.cluster), format!("/etc/systemd/system/{}.d", self.etcd.unit()));
        let guard = render(
            include_str!("quorate-data.conf.j2"),
            context! { data_dir => self.etcd.data_dir(at.cluster), flag => self.etcd.bootstrap_env_file() },
        );
        let common_name = format!("{}.{}", at.host.name, at.cluster.name);
        let mut resources = vec![
            Resource::package(PACKAGE),
            // Needed to restore snapshots, possibly when no package source is available.
            Resource::package(CLIENT_PACKAGE),
            // The package creates this directory only once, so it is missing after a disk is replaced.
            directory(self.etcd.data_dir(at.cluster).trim_end_matches("/quorate"), "etcd", "etcd", 0o700),
            directory(self.etcd.certificate_dir(), "root", "etcd", 0o755),
            Resource::Certificate(Certificate {
                read_each_time: true,
                authority: (!self.etcd.is_own()).then(|| wire::kubernetes::ETCD_CA.to_owned()),
                ..credentials::certificate(at, (self.etcd.certificate_dir(), "member"), "etcd", common_name, restart())
            }),
            deferred_file(
                self.etcd.env_file(),
                render(
                    include_str!("etcd.env.j2"),
                    context! {
                        name => at.host.name.as_str(), address => at.host.address.to_string(),
                        token => at.cluster.name.as_str(), members => members.join(","),
                        data_dir => self.etcd.data_dir(at.cluster), certificates => self.etcd.certificate_dir(),
                        unsupported_arch => instance::unsupported_arch(at.facts.architecture),
                        client_port, peer_port, health => self.etcd.health_address(at.cluster).map(|address| address.to_string()),
                    },
                ),
                restart(),
                vec![INITIAL_CLUSTER_PREFIX.to_owned()],
            ),
            directory(&drop_in_dir, "root", "root", 0o755),
            deferred_file(
                &format!("{drop_in_dir}/quorate.conf"),
                render(
                    include_str!("etcd.service.j2"),
                    context! { flag => self.etcd.bootstrap_env_file(), settings => self.etcd.env_file(), local_only => self.etcd.is_own().then_some(LOCAL_ONLY_FILE) },
                ),
                restart(),
                // These take effect at the next stop or start, and need no restart.
                vec!["TimeoutStopSec=".to_owned(), format!("EnvironmentFile=-{LOCAL_ONLY_FILE}"), "#".to_owned()],
            ),
            // Takes effect at the next start, and needs no restart.
            plain_file(&format!("{drop_in_dir}/quorate-data.conf"), guard, vec![]),
        ];
        if !self.etcd.is_own() {
            resources.extend(version::resources(at.cluster));
        }
        resources.extend(self.etcd.integrity_units(at.cluster));
        resources.push(self.etcd.unit_resource(true));
        resources
    }

    fn desired_in_image(&self, at: HostFacts<'_>, image: &Image, packages: &[Package]) -> Option<Vec<Resource>> {
        let mut resources = self.desired(at);
        // A host with an engine image may have no package source, so it keeps its existing CAs.
        resources.retain(|resource| *resource != version::trusted_cas());
        Some(images::with_image(resources, image, &at.facts.links, packages))
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        let health = self.etcd.health_address(cluster).map(|address| Port::Tcp(address.port(), Caller::Host));
        self.etcd.ports(cluster).map(|port| Port::Tcp(port, Caller::Peers)).into_iter().chain(health).collect()
    }
}

impl Preflight for EtcdCluster {
    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        let etcd_ports = if self.etcd.is_own() { self.etcd.ports(at.cluster) } else { return vec![] };
        let others = self.catalog.on_host(at.cluster, at.host).filter(|other| other.id() != ID);
        let ports =
            others.flat_map(|other| other.ports(at.cluster, at.host).into_iter().map(|port| (other.id(), port)));
        let shared = |(other, port)| match port {
            Port::Tcp(port, _) if etcd_ports.contains(&port) => {
                Some(Note::new("etcd-port-shared").with("port", port).with("component", other))
            }
            _ => None,
        };
        ports
            .filter_map(shared)
            .map(|note| Finding { severity: Severity::Error, note, is_cluster_wide: true })
            .collect()
    }

    fn file_findings(&self, cluster: &Cluster) -> Vec<(Severity, Note)> {
        let is_custom = |port: &u16| !model::ETCD_PORTS.contains(port);
        let ports: Vec<_> = [cluster.etcd.client_port, cluster.etcd.peer_port].into_iter().filter(is_custom).collect();
        let clash = |host: &Host| {
            // Services report their own port conflicts.
            let others = self.catalog.on_host(cluster, host).filter(|c| ![ID, ids::SERVICE].contains(&c.id()));
            let used = others.flat_map(|c| c.ports(cluster, host).into_iter().map(|port| (c.id(), port)));
            let used =
                used.filter_map(|(owner, port)| if let Port::Tcp(port, _) = port { Some((owner, port)) } else { None });
            let (other, port) = used.chain([("SSH", host.ssh.port)]).find(|(_, port)| ports.contains(port))?;
            Some(Note::new("etcd-port-clash").with("host", &host.name).with("other", other).with("port", port))
        };
        let members = if self.etcd.is_own() && !ports.is_empty() { self.hosts(cluster) } else { vec![] };
        members.into_iter().find_map(clash).map(|note| (Severity::Warning, note)).into_iter().collect()
    }

    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        let (current, wanted) = (&before.etcd, &after.etcd);
        if self.etcd.is_own() && (current.by, wanted.by) == (Owner::Quorate, Owner::Platform) {
            return Some(Note::new("etcd-stays"));
        }
        let ports_change = (current.client_port, current.peer_port) != (wanted.client_port, wanted.peer_port);
        let note = || Note::new("etcd-ports-fixed").with("client", current.client_port).with("peer", current.peer_port);
        (self.etcd.is_own() && ports_change && !before.etcd_members().is_empty()).then(note)
    }
}

impl Membership for EtcdCluster {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let mut plan = self.etcd.label_notes(membership::decide(self.etcd, view));
        if !self.etcd.is_own() {
            version::check_change(view, &mut plan);
        }
        plan
    }

    fn start_timeout_s(&self, _view: ClusterFacts<'_>, _host: &HostName, start: &Start) -> Option<u64> {
        let joins = |flags: &[Resource]| flags.iter().any(|f| matches!(f, Resource::EtcdMember { .. }));
        matches!(start, Start::WithFlags { flags, .. } if joins(flags)).then_some(JOIN_TIMEOUT_S)
    }

    fn is_bootstrap_flag(&self, flag: &Resource) -> bool {
        matches!(flag, Resource::Flag { content, .. } if content.starts_with(FORCE_NEW_CLUSTER))
    }

    /// Closes the connections to a lost member. etcd's raft loop waits for its streams to a removed member to stop. A
    /// write to a lost host can block a stream for five seconds, which stalls the cluster for longer than the
    /// database's lease.
    fn disconnect_member(&self, cluster: &Cluster, leaving: &HostName) -> Vec<Resource> {
        let members = self.etcd.members(cluster);
        let (peer_port, endpoints) = (self.etcd.ports(cluster)[1], vec![]);
        let lost = members.iter().find(|host| host.name == *leaving);
        let change = lost.map(|host| EtcdChange::Disconnect { address: host.address, peer_port });
        change.map(|change| self.etcd.membership_change(leaving.to_string(), endpoints, change)).into_iter().collect()
    }

    fn remove_member(&self, cluster: &Cluster, leaving: &HostName) -> Vec<Resource> {
        let members = self.etcd.members(cluster);
        let others = members.iter().filter(|h| h.name != *leaving).copied();
        let (member, endpoints) = (leaving.to_string(), others.map(|h| self.etcd.client_address(cluster, h)).collect());
        let departing = members.iter().find(|h| h.name == *leaving);
        let change = departing.map(|host| EtcdChange::Leave { peer_url: self.etcd.peer_url(cluster, host) });
        change.map(|change| self.etcd.membership_change(member, endpoints, change)).into_iter().collect()
    }

    fn relocation(&self, view: ClusterFacts<'_>, moves: &[HostMove]) -> Result<Relocation, Note> {
        relocation::plan(self.etcd, view, moves, |at| self.desired(at))
    }

    fn snapshots(&self) -> Option<Snapshots> {
        Some(match self.etcd {
            Etcd::Own => Snapshots {
                members: |view| membership::data_and_quorum(Etcd::Own, view),
                restore: |cluster, host, snapshot| membership::restore_steps(Etcd::Own, cluster, host, snapshot),
            },
            Etcd::Kubernetes => Snapshots {
                members: |view| membership::data_and_quorum(Etcd::Kubernetes, view),
                restore: |cluster, host, snapshot| membership::restore_steps(Etcd::Kubernetes, cluster, host, snapshot),
            },
        })
    }
}

impl FailureModel for EtcdCluster {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let members = self.etcd.members(cluster);
        if members.is_empty() {
            return vec![];
        }
        let quorum = || Rule::majority(members.iter().map(|h| Rule::up(self.etcd.id(), &h.name)).collect());
        let provided = [
            (self.etcd.is_own(), Capability::Coordination),
            (self.etcd.stores_kubernetes_data(cluster), Capability::Control),
        ];
        provided.into_iter().filter(|(applies, _)| *applies).map(|(_, capability)| (capability, quorum())).collect()
    }

    fn failure_modes(&self, cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(self.etcd.unit(), Some(self.etcd.data_dir(cluster)))
    }
}

const MEMBER_PROBE: &str = "member";

/// Whether this is the probe of a member of the cluster's own etcd. It commits a write, so it passes only with a quorum.
pub fn probes_coordination_quorum(report: &ProbeReport) -> bool {
    report.component == crate::shared::ids::ETCD && report.name == MEMBER_PROBE
}

impl Monitoring for EtcdCluster {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let kind = ProbeKind::Etcd {
            address: self.etcd.client_address(cluster, host),
            ca: self.etcd.certificate_path("ca.crt"),
            certificate: self.etcd.certificate_path("member.crt"),
            key: self.etcd.certificate_path("member.key"),
            members: self.etcd.members(cluster).iter().map(|h| h.name.to_string()).collect(),
        };
        let member = probe(self.etcd.id(), MEMBER_PROBE, kind);
        vec![member, capacity::disk_probe(self.etcd.id(), self.etcd.data_dir(cluster))]
    }

    fn readiness_probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let mut probes = self.probes(cluster, host);
        // Members join one at a time, so the first must not wait for the last.
        for probe in &mut probes {
            if let ProbeKind::Etcd { members, .. } = &mut probe.kind {
                members.clear();
            }
        }
        probes
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        // Only etcd can read the member's certificate.
        let for_agent = |mut probe: Probe| {
            match (&mut probe.kind, self.etcd.health_address(cluster).filter(|_| !self.etcd.is_own())) {
                (ProbeKind::Etcd { ca, certificate, key, .. }, None) => {
                    (*ca, *certificate, *key) = credentials::agent_certificate()
                }
                // A certificate for Kubernetes' etcd would give access to all its secrets.
                (kind @ ProbeKind::Etcd { .. }, Some(address)) => {
                    *kind = ProbeKind::Http { address, path: "/health".to_owned(), contains: "true".to_owned() };
                }
                _ => {}
            }
            (None, probe)
        };
        self.probes(cluster, host).into_iter().map(for_agent).collect()
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        if self.etcd.members(cluster).is_empty() {
            return vec![];
        }
        let alarms = alarms::alert_rules().into_iter().filter(|_| self.etcd.is_own());
        capacity::disk_alerts(self.etcd.id()).into_iter().chain(alarms).collect()
    }

    fn plan_probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        self.probes(cluster, host).into_iter().filter(|probe| matches!(probe.kind, ProbeKind::Etcd { .. })).collect()
    }

    fn plan_warning(&self, reports: &Reports) -> Option<Note> {
        alarms::active_alarm(self.etcd.id(), reports)
    }

    fn cross_host_faults(&self, _cluster: &Cluster, reports: &Reports) -> Vec<(HostName, Note)> {
        let label = |(host, note)| (host, if self.etcd.is_own() { note } else { Note::for_kube_etcd(&note) });
        split_brain::detect_split(self.etcd.id(), reports).map(label).into_iter().collect()
    }
}

/// The environment with which root's `etcdctl` reaches the local member.
pub fn etcdctl_environment(cluster: &Cluster) -> Vec<(&'static str, String)> {
    let file = |name: &str| Etcd::Own.certificate_path(name).display().to_string();
    vec![
        ("ETCDCTL_API", "3".to_owned()),
        ("ETCDCTL_ENDPOINTS", format!("https://127.0.0.1:{}", cluster.etcd.client_port)),
        ("ETCDCTL_CACERT", file("ca.crt")),
        ("ETCDCTL_CERT", file("member.crt")),
        ("ETCDCTL_KEY", file("member.key")),
    ]
}

/// Access to these members with the local member's certificate. Requires root.
pub fn access(endpoints: &[SocketAddr]) -> EtcdAccess {
    Etcd::Own.access(endpoints)
}

/// Like [`access`], for Kubernetes' etcd.
pub fn kubernetes_access(endpoints: &[SocketAddr]) -> EtcdAccess {
    Etcd::Kubernetes.access(endpoints)
}

/// Like [`access`], with the agent's certificate, which every host has.
pub fn agent_access(endpoints: &[SocketAddr]) -> EtcdAccess {
    let (ca, certificate, key) = credentials::agent_certificate();
    EtcdAccess { endpoints: endpoints.to_owned(), ca, certificate, key }
}

/// The local member's data directory, from the contents of its [`instance::ENV_FILE`].
pub fn local_data_dir(settings: &str) -> &'static str {
    let configured = settings.lines().find_map(|line| line.strip_prefix("ETCD_DATA_DIR="));
    ETCD_DATA_DIRS.into_iter().find(|directory| Some(*directory) == configured).unwrap_or(ETCD_DATA_DIRS[0])
}

/// The note that an unfinished restore limits the member to local clients, from its [`instance::ENV_FILE`].
pub fn local_only_note(settings: &str) -> Note {
    membership::unfinished_restore_note(
        settings.lines().find_map(|line| line.strip_prefix("ETCD_NAME=")).unwrap_or("HOST"),
    )
}

/// The local member's loopback address, from the contents of its [`instance::ENV_FILE`].
pub fn local_address(settings: &str) -> SocketAddr {
    let urls = settings.lines().find_map(|line| line.strip_prefix("ETCD_LISTEN_CLIENT_URLS="));
    let port = urls.and_then(|urls| urls.rsplit_once(':')?.1.parse().ok());
    (Ipv4Addr::LOCALHOST, port.unwrap_or(model::ETCD_PORTS[0])).into()
}
