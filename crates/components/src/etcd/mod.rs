//! etcd: coordination for the control plane, with mutual TLS for clients and peers.

mod group;
mod membership;

use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;

use minijinja::context;
use model::{Cluster, Host, HostName};
use wire::resource::Certificate;
use wire::{EtcdChange, FactQuery, Fault, Note, Probe, ProbeKind, Resource, Touch, UnitEffect};

use crate::agent_config::Access;
use crate::component::{
    At, Caller, ClusterFacts, Component, Engine, Finding, Membership, Port, Rollout, Severity, Snapshots, Start,
    Verdict, Watch, Words, unit_failures,
};
use crate::files::{directory, plain_file};
use crate::identity;
use crate::installed::Package;
use crate::render::render;
use crate::rule::{Capability, Rule};
use crate::{agent, room};

pub struct Etcd;

pub(crate) const ID: &str = "etcd";
const PACKAGE: &str = "etcd-server";
const CLIENT: &str = "etcd-client";
const UNIT: &str = "etcd.service";
/// What it is started with.
pub const SETTINGS: &str = "/etc/quorate/etcd/etcd.env";
/// Where its data are: as usual, and beside another etcd. kubeadm wants `/var/lib/etcd` empty, and its reset wipes it.
pub const DATA_DIRS: [&str; 2] = ["/var/lib/etcd/quorate", "/var/lib/quorate-etcd/quorate"];
const CERTIFICATES: &str = "/etc/quorate/etcd";
const FLAG: &str = "/run/quorate/etcd-bootstrap.env";
const ETCD_NEW: &str = "ETCD_INITIAL_CLUSTER_STATE=new";
/// Changes nothing for a member that has data.
const ETCD_EXISTING: &str = "ETCD_INITIAL_CLUSTER_STATE=existing";
/// Lets a member go on without the others of its cluster.
const ETCD_ALONE: &str = "ETCD_FORCE_NEW_CLUSTER=true";
/// What only a member without data reads.
const ETCD_MEMBERS: &str = "ETCD_INITIAL_CLUSTER=";
/// Seconds: a new member gets everything from etcd's leader before it votes.
const JOIN_LIMIT: u64 = 1000;

impl Component for Etcd {
    fn id(&self) -> &'static str {
        ID
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.etcd_members()
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        vec![unit_query(), data_query(cluster), members_query(cluster, host)]
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let restart = || vec![Touch { unit: UNIT.to_owned(), effect: UnitEffect::Restart }];
        // By address: a file whose hosts stand in another order changes nothing.
        let mut members = at.cluster.etcd_members();
        members.sort_by_key(|h| h.address);
        let members: Vec<_> = members.iter().map(|h| format!("{}={}", h.name, peer_url(at.cluster, h))).collect();
        let guard =
            render(include_str!("quorate-data.conf.j2"), context! { data_dir => data_dir(at.cluster), flag => FLAG });
        vec![
            Resource::package(PACKAGE),
            // Restores snapshots, on a day when no package source may be there.
            Resource::package(CLIENT),
            // The package makes it once: a lost disk takes it along.
            directory(data_dir(at.cluster).trim_end_matches("/quorate"), "etcd", "etcd", 0o700),
            directory(CERTIFICATES, "root", "etcd", 0o750),
            Resource::Certificate(Certificate {
                dir: CERTIFICATES.into(),
                name: "member".to_owned(),
                owner: "etcd".to_owned(),
                common_name: format!("{}.{}", at.host.name, at.cluster.name),
                subjects: identity::subjects(at),
                touches: restart(),
                issued: None,
                root: String::new(),
                with_root: false,
                read_each_time: true,
                serves_only: false,
                distrust: vec![],
            }),
            Resource::File {
                path: SETTINGS.into(),
                content: render(
                    include_str!("etcd.env.j2"),
                    context! {
                        name => at.host.name.as_str(), address => at.host.address.to_string(),
                        token => at.cluster.name.as_str(), members => members.join(","),
                        data_dir => data_dir(at.cluster), certificates => CERTIFICATES,
                        client_port => at.cluster.etcd.client_port, peer_port => at.cluster.etcd.peer_port,
                    },
                ),
                owner: "root".to_owned(),
                group: "root".to_owned(),
                mode: 0o644,
                touches: restart(),
                later: vec![ETCD_MEMBERS.to_owned()],
            },
            directory("/etc/systemd/system/etcd.service.d", "root", "root", 0o755),
            Resource::File {
                path: "/etc/systemd/system/etcd.service.d/quorate.conf".into(),
                content: render(include_str!("etcd.service.j2"), context! { flag => FLAG }),
                owner: "root".to_owned(),
                group: "root".to_owned(),
                mode: 0o644,
                touches: restart(),
                // A longer patience at its end is nothing to restart it for.
                later: vec!["TimeoutStopSec=".to_owned(), "#".to_owned()],
            },
            // It counts at the next start alone, so nobody has to take it up.
            plain_file("/etc/systemd/system/etcd.service.d/quorate-data.conf", guard, vec![]),
            Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
        ]
    }

    fn packages(&self) -> Vec<Package> {
        vec![
            Package {
                units: &[UNIT],
                accounts: "u etcd - \"etcd\" /var/lib/etcd\n",
                directories: "d /var/lib/etcd 0700 etcd etcd -\n",
                ..Package::plain(PACKAGE)
            },
            Package::plain(CLIENT),
        ]
    }

    fn after(&self) -> &'static [&'static str] {
        &["names", "identity"]
    }

    fn membership(&self, view: ClusterFacts<'_>) -> Membership {
        membership::decide(view)
    }

    fn findings(&self, at: At<'_>) -> Vec<Finding> {
        let ours = [at.cluster.etcd.client_port, at.cluster.etcd.peer_port];
        let others = crate::on(at.cluster, at.host).filter(|other| other.id() != ID);
        let ports =
            others.flat_map(|other| other.ports(at.cluster, at.host).into_iter().map(|port| (other.id(), port)));
        let shared = |(other, port)| match port {
            Port::Tcp(port, _) if ours.contains(&port) => {
                Some(Note::new("etcd-port-shared").with("port", port).with("component", other))
            }
            _ => None,
        };
        ports.filter_map(shared).map(|note| Finding { severity: Severity::Error, note, of_cluster: true }).collect()
    }

    fn unchangeable(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        let (was, wanted) = (&before.etcd, &after.etcd);
        let moves = (was.client_port, was.peer_port) != (wanted.client_port, wanted.peer_port);
        let note = || Note::new("etcd-ports-fixed").with("client", was.client_port).with("peer", was.peer_port);
        (moves && !before.etcd_members().is_empty()).then(note)
    }

    fn founds_alone(&self, flag: &Resource) -> bool {
        matches!(flag, Resource::Flag { content, .. } if content.starts_with(ETCD_ALONE))
    }

    fn start_limit(&self, _view: ClusterFacts<'_>, _host: &HostName, start: &Start) -> Option<u64> {
        let joins = |flags: &[Resource]| flags.iter().any(|f| matches!(f, Resource::EtcdMember { .. }));
        matches!(start, Start::With { flags, .. } if joins(flags)).then_some(JOIN_LIMIT)
    }

    fn farewell(&self, cluster: &Cluster, leaving: &HostName) -> Vec<Resource> {
        let members = cluster.etcd_members();
        let others = members.iter().filter(|h| h.name != *leaving).copied();
        let (member, through) = (leaving.to_string(), others.map(|h| client(cluster, h)).collect());
        let leaves = members.iter().find(|h| h.name == *leaving);
        let change = leaves.map(|host| EtcdChange::Leave { peer_url: peer_url(cluster, host) });
        change.map(|change| Resource::EtcdMember { member, through, change }).into_iter().collect()
    }

    fn snapshots(&self) -> Option<Snapshots> {
        Some(Snapshots { members: membership::with_data, restore: membership::go_back })
    }

    fn data_unit(&self) -> Option<&'static str> {
        Some(UNIT)
    }

    fn rollout(&self) -> Rollout {
        Rollout::OneByOne
    }

    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let members = cluster.etcd_members();
        if members.is_empty() {
            return vec![];
        }
        let up = members.iter().map(|h| Rule::up(ID, &h.name)).collect();
        vec![(Capability::Coordination, Rule::majority(up))]
    }

    fn failures(&self, cluster: &Cluster, _host: &Host) -> Vec<Fault> {
        unit_failures(UNIT, Some(data_dir(cluster)))
    }

    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let member = Probe {
            component: ID.to_owned(),
            name: "member".to_owned(),
            kind: ProbeKind::Etcd {
                address: client(cluster, host),
                ca: certificate("ca.crt"),
                certificate: certificate("member.crt"),
                key: certificate("member.key"),
                members: cluster.etcd_members().iter().map(|h| h.name.to_string()).collect(),
            },
        };
        vec![member, room::disk(ID, data_dir(cluster))]
    }

    fn awaits(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let mut awaited = self.probes(cluster, host);
        // Of several that join one comes after another: the first does not wait for the last.
        for probe in &mut awaited {
            if let ProbeKind::Etcd { members, .. } = &mut probe.kind {
                members.clear();
            }
        }
        awaited
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<Verdict>, Probe)> {
        // The member's own certificate is for etcd alone to read.
        let by_agent = |mut probe: Probe| {
            if let ProbeKind::Etcd { ca, certificate, key, .. } = &mut probe.kind {
                (*ca, *certificate, *key) = agent::certificate();
            }
            (None, probe)
        };
        self.probes(cluster, host).into_iter().map(by_agent).collect()
    }

    fn engine(&self) -> Option<Engine> {
        // Older ones serve another version of the gateway (`/v3beta`) than the one that is spoken to.
        Some(Engine { package: PACKAGE, oldest: (3, 4), run: &[(3, 4), (3, 5)], skips: false, noted: &[] })
    }

    fn watches(&self, cluster: &Cluster) -> Vec<Watch> {
        if cluster.etcd_members().is_empty() { vec![] } else { room::disk_watches(ID) }
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        [cluster.etcd.client_port, cluster.etcd.peer_port].map(|port| Port::Tcp(port, Caller::Peers)).to_vec()
    }

    fn processes(&self) -> &'static [&'static str] {
        &["etcd"]
    }
}

fn certificate(file: &str) -> PathBuf {
    PathBuf::from(CERTIFICATES).join(file)
}

/// What `etcdctl` reads to find the member of its own host, for root.
pub fn environment(cluster: &Cluster) -> Vec<(&'static str, String)> {
    let file = |name: &str| certificate(name).display().to_string();
    vec![
        ("ETCDCTL_API", "3".to_owned()),
        ("ETCDCTL_ENDPOINTS", format!("https://127.0.0.1:{}", cluster.etcd.client_port)),
        ("ETCDCTL_CACERT", file("ca.crt")),
        ("ETCDCTL_CERT", file("member.crt")),
        ("ETCDCTL_KEY", file("member.key")),
    ]
}

/// The way to these members with the host's own certificate, for root.
pub fn access(endpoints: &[SocketAddr]) -> Access {
    let [ca, certificate, key] = ["ca.crt", "member.crt", "member.key"].map(certificate);
    Access { endpoints: endpoints.to_owned(), ca, certificate, key }
}

/// The same with the certificate that the agent of every host has.
pub fn access_of_agent(endpoints: &[SocketAddr]) -> Access {
    let (ca, certificate, key) = agent::certificate();
    Access { endpoints: endpoints.to_owned(), ca, certificate, key }
}

/// Who leaves the usual port to another etcd leaves it the usual directory too; neither can change later.
pub fn data_dir(cluster: &Cluster) -> &'static str {
    DATA_DIRS[usize::from(cluster.etcd.client_port != model::ETCD_PORTS[0])]
}

/// Where the member of a host has its data, by the text of its [`SETTINGS`].
pub fn own_data(settings: &str) -> &'static str {
    let named = settings.lines().find_map(|line| line.strip_prefix("ETCD_DATA_DIR="));
    DATA_DIRS.into_iter().find(|directory| Some(*directory) == named).unwrap_or(DATA_DIRS[0])
}

/// Where the member of a host listens for the host itself, by the text of its [`SETTINGS`].
pub fn own_address(settings: &str) -> SocketAddr {
    let urls = settings.lines().find_map(|line| line.strip_prefix("ETCD_LISTEN_CLIENT_URLS="));
    let port = urls.and_then(|urls| urls.rsplit_once(':')?.1.parse().ok());
    (Ipv4Addr::LOCALHOST, port.unwrap_or(model::ETCD_PORTS[0])).into()
}

pub(crate) fn client(cluster: &Cluster, host: &Host) -> SocketAddr {
    SocketAddr::new(host.address, cluster.etcd.client_port)
}

fn peer_url(cluster: &Cluster, host: &Host) -> String {
    format!("https://{}", SocketAddr::new(host.address, cluster.etcd.peer_port))
}

fn unit_query() -> FactQuery {
    FactQuery::Unit(UNIT.to_owned())
}

fn data_query(cluster: &Cluster) -> FactQuery {
    FactQuery::Exists(PathBuf::from(data_dir(cluster)).join("member"))
}

fn members_query(cluster: &Cluster, host: &Host) -> FactQuery {
    FactQuery::EtcdMembers {
        address: client(cluster, host),
        ca: certificate("ca.crt"),
        certificate: certificate("member.crt"),
        key: certificate("member.key"),
    }
}
