//! Selects the etcd that a snapshot belongs to.

use model::Cluster;
use runner::actions::snapshot::ComponentChoice;
use wire::Note;
use wire::etcd::snapshot::EtcdInstance;

use crate::failure::Failure;

#[derive(Clone, Copy)]
pub(super) struct EtcdTarget {
    pub instance: EtcdInstance,
    /// Whether Kubernetes stores its data in this etcd, which may be dedicated or shared.
    pub has_kubernetes: bool,
}

impl EtcdTarget {
    pub fn select(cluster: &Cluster, kubernetes: bool) -> Result<Self, Failure> {
        if kubernetes && cluster.kubernetes.is_none() {
            return Err(Failure::input(Note::new("kubernetes-none")));
        }
        if cluster.etcd_members().is_empty() {
            return Err(Failure::input(Note::new("etcd-theirs")));
        }
        let shared = cluster.shares_etcd();
        Ok(Self {
            instance: if kubernetes && !shared { EtcdInstance::Kubernetes } else { EtcdInstance::Cluster },
            has_kubernetes: kubernetes || shared,
        })
    }

    pub fn component(self) -> ComponentChoice {
        (self.instance == EtcdInstance::Kubernetes).then_some(components::kubernetes::ETCD)
    }
}
