//! The differences between the two etcd clusters. By default Kubernetes has its own, so that filling it cannot block
//! database failover.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;

use model::reserved::{ETCD_DATA_DIRS, KUBE_ETCD_DATA_DIR, KUBE_ETCD_PORTS};
use model::{Cluster, Host};
use wire::facts::EtcdMember;
use wire::kubernetes::ETCD_CERTIFICATES;
use wire::query::{self, Query};
use wire::{Architecture, EtcdChange, Note, Resource, UnitFacts};

use crate::component::{MembershipPlan, Package, Start};
use crate::shared::agent_config::EtcdAccess;
use crate::shared::{ids, units};

pub(super) const PACKAGE: &str = "etcd-server";
pub(super) const CLIENT_PACKAGE: &str = "etcd-client";
pub(crate) const PACKAGES: &[Package] = &[
    Package {
        units: &[UNIT, KUBERNETES_UNIT, units::KUBE_ETCD_PROXY],
        accounts: "u etcd - \"etcd\" /var/lib/etcd\n",
        directories: "d /var/lib/etcd 0700 etcd etcd -\n",
        ..Package::plain(PACKAGE)
    },
    Package { programs: &["etcdctl", "etcdutl"], ..Package::plain(CLIENT_PACKAGE) },
];

/// The value of `ETCD_UNSUPPORTED_ARCH`, if etcd 3.4 needs one. Only the server and the proxy check it, not etcdctl.
pub(crate) fn unsupported_arch(architecture: Architecture) -> Option<&'static str> {
    (architecture == Architecture::Aarch64).then(|| architecture.debian_name())
}

pub(super) const UNIT: &str = crate::shared::units::ETCD;
pub(super) const KUBERNETES_UNIT: &str = crate::shared::units::KUBE_ETCD;
/// The units of the cluster's own etcd and of Kubernetes' etcd.
pub const UNITS: [&str; 2] = [UNIT, KUBERNETES_UNIT];
pub const ENV_FILE: &str = "/etc/quorate/etcd/etcd.env";
const CERTIFICATE_DIR: &str = "/etc/quorate/etcd";
const BOOTSTRAP_ENV_FILE: &str = "/run/quorate/etcd-bootstrap.env";
/// While this file exists, the member serves only local clients, even after a crash or a reboot.
pub const LOCAL_ONLY_FILE: &str = "/var/lib/quorate/etcd-secluded.env";
/// The setting that lists the initial members. Only a member without data reads it.
pub(super) const INITIAL_CLUSTER_PREFIX: &str = "ETCD_INITIAL_CLUSTER=";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Etcd {
    Own,
    Kubernetes,
}

impl Etcd {
    /// The etcd cluster that stores Kubernetes' data.
    pub(crate) fn used_by_kubernetes(cluster: &Cluster) -> Self {
        if cluster.shares_etcd() { Self::Own } else { Self::Kubernetes }
    }

    pub(crate) fn id(self) -> &'static str {
        if self.is_own() { ids::ETCD } else { ids::KUBE_ETCD }
    }

    pub(super) fn stores_kubernetes_data(self, cluster: &Cluster) -> bool {
        cluster.kubernetes.is_some() && self == Self::used_by_kubernetes(cluster)
    }

    pub(super) fn is_own(self) -> bool {
        self == Self::Own
    }

    pub(super) fn members(self, cluster: &Cluster) -> Vec<&Host> {
        match self {
            Self::Own => cluster.etcd_members(),
            Self::Kubernetes if cluster.shares_etcd() => vec![],
            Self::Kubernetes => cluster.control_plane_nodes(),
        }
    }

    pub(super) fn unit(self) -> &'static str {
        if self.is_own() { UNIT } else { KUBERNETES_UNIT }
    }

    pub(super) fn env_file(self) -> &'static str {
        if self.is_own() { ENV_FILE } else { "/etc/quorate/kube-etcd/etcd.env" }
    }

    pub(super) fn bootstrap_env_file(self) -> &'static str {
        if self.is_own() { BOOTSTRAP_ENV_FILE } else { "/run/quorate/kube-etcd-bootstrap.env" }
    }

    pub(crate) fn certificate_dir(self) -> &'static str {
        if self.is_own() { CERTIFICATE_DIR } else { ETCD_CERTIFICATES }
    }

    pub(super) fn data_dir(self, cluster: &Cluster) -> &'static str {
        if self.is_own() { data_dir(cluster) } else { KUBE_ETCD_DATA_DIR }
    }

    /// The client port and the peer port.
    pub(crate) fn ports(self, cluster: &Cluster) -> [u16; 2] {
        if self.is_own() {
            [cluster.etcd.client_port, cluster.etcd.peer_port]
        } else {
            [KUBE_ETCD_PORTS[0], KUBE_ETCD_PORTS[1]]
        }
    }

    /// The loopback address of the health endpoint, which needs no certificate.
    pub(super) fn health_address(self, cluster: &Cluster) -> Option<SocketAddr> {
        self.stores_kubernetes_data(cluster).then(|| (Ipv4Addr::LOCALHOST, KUBE_ETCD_PORTS[2]).into())
    }

    pub(super) fn certificate_path(self, file: &str) -> PathBuf {
        PathBuf::from(self.certificate_dir()).join(file)
    }

    pub(super) fn access(self, endpoints: &[SocketAddr]) -> EtcdAccess {
        let [ca, certificate, key] = ["ca.crt", "member.crt", "member.key"].map(|file| self.certificate_path(file));
        EtcdAccess { endpoints: endpoints.to_owned(), ca, certificate, key }
    }

    pub(super) fn client_address(self, cluster: &Cluster, host: &Host) -> SocketAddr {
        SocketAddr::new(host.address, self.ports(cluster)[0])
    }

    pub(super) fn peer_url(self, cluster: &Cluster, host: &Host) -> String {
        format!("https://{}", SocketAddr::new(host.address, self.ports(cluster)[1]))
    }

    pub(super) fn unit_query(self) -> Query<UnitFacts> {
        query::unit(self.unit())
    }

    pub(super) fn data_query(self, cluster: &Cluster) -> Query<bool> {
        query::exists(PathBuf::from(self.data_dir(cluster)).join("member"))
    }

    pub(super) fn local_only_query(self) -> Option<Query<bool>> {
        self.is_own().then(|| query::exists(LOCAL_ONLY_FILE))
    }

    pub(super) fn members_query(self, cluster: &Cluster, host: &Host) -> Query<Result<Vec<EtcdMember>, String>> {
        let EtcdAccess { ca, certificate, key, .. } = self.access(&[]);
        query::etcd_members(self.client_address(cluster, host), ca, certificate, key)
    }

    pub(super) fn unit_resource(self, active: bool) -> Resource {
        Resource::Unit { name: self.unit().to_owned(), enabled: true, active }
    }

    pub(super) fn membership_change(self, member: String, endpoints: Vec<SocketAddr>, change: EtcdChange) -> Resource {
        Resource::EtcdMember { member, through: endpoints, change, of_kubernetes: !self.is_own() }
    }

    /// For Kubernetes' etcd, labels the plan's notes to distinguish them from those of the cluster's own etcd.
    pub(super) fn label_notes(self, mut membership: MembershipPlan) -> MembershipPlan {
        let reasons = membership.starts.values_mut().filter_map(|start| match start {
            Start::Deferred(note) | Start::Refused(note) => Some(note),
            _ => None,
        });
        for note in reasons.chain(&mut membership.remarks).filter(|_| !self.is_own()) {
            *note = Note::for_kube_etcd(note);
        }
        membership
    }
}

/// The data directory of the cluster's own etcd. A non-default client port implies another etcd on the host, so the
/// directory differs too. Neither can change later.
pub fn data_dir(cluster: &Cluster) -> &'static str {
    ETCD_DATA_DIRS[usize::from(cluster.etcd.client_port != model::ETCD_PORTS[0])]
}
