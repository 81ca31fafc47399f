//! Lets a component query all components without importing them.

use model::{Capability, Cluster, Endpoint, Host};

use super::memo::runs_on;
use crate::Component;

/// The list of all components, passed to those that need it, such as the agent and the firewall.
#[derive(Clone, Copy)]
pub struct Catalog(pub fn() -> &'static [&'static dyn Component]);

impl Catalog {
    pub fn all(self) -> &'static [&'static dyn Component] {
        self.0()
    }

    /// The components that run on a host.
    pub fn on_host<'a>(
        self,
        cluster: &'a Cluster,
        host: &'a Host,
    ) -> impl Iterator<Item = &'static dyn Component> + 'a {
        self.all().iter().copied().filter(|c| runs_on(*c, cluster, host))
    }

    /// The database accounts of all components.
    pub fn logins(self, cluster: &Cluster) -> Vec<&'static str> {
        self.all().iter().flat_map(|c| c.logins(cluster)).collect()
    }

    /// The capability that an endpoint provides.
    pub fn endpoint_capability(self, endpoint: &Endpoint) -> Capability {
        if endpoint.name == model::BOOTSTRAP && (endpoint.pair || endpoint.ports_by == model::Owner::Platform) {
            return Capability::Artifacts;
        }
        self.owner(endpoint).map_or(Capability::Ingress, |(_, capability)| capability)
    }

    /// The component that declares an endpoint, and the endpoint's capability.
    pub fn owner(self, endpoint: &Endpoint) -> Option<(&'static str, Capability)> {
        let mut all = self.all().iter().map(|c| c.descriptor());
        all.find_map(|d| Some((d.id, d.endpoints.iter().find(|(name, _)| *name == endpoint.name)?.1)))
    }
}
