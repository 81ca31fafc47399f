//! The impact of restarts, maintenance and address changes.

use model::{Cluster, HostName};
use wire::Resource;
use wire::maintenance::Drain;

use super::markers;

/// Refines [`Descriptor::rollout`](super::Descriptor::rollout) where the impact depends on the cluster file.
pub trait Disruption: markers::Disruption {
    /// Whether clients do not notice a restart, because service continues meanwhile.
    fn restarts_transparently(&self, cluster: &Cluster) -> bool {
        false
    }

    /// Another component on the host that is briefly down while this one applies `resource`.
    fn also_disrupts(&self, cluster: &Cluster, host: &HostName, resource: &Resource) -> Option<&'static str> {
        None
    }

    /// The workloads and roles to move off these hosts before they stop. Skipped if the component works on no host.
    fn drains(&self, cluster: &Cluster, hosts: &[HostName]) -> Vec<(HostName, Drain)> {
        vec![]
    }

    /// The component's roles when the address of a virtual IP changes.
    fn vip_roles(&self, cluster: &Cluster) -> VipRoles {
        VipRoles::default()
    }
}

impl Disruption for markers::Defaults {}

/// Determines the phases of an address change in which a component is reconfigured.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct VipRoles {
    /// The component decides which host holds which address.
    pub assigns: bool,
    /// The component is needed to serve at the new address, before DNS points there.
    pub serves: bool,
    /// The component directs clients to the new address, or stops accepting them at the old one.
    pub redirects: bool,
}
