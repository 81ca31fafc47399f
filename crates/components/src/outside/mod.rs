//! External dependencies: a database, storage, load balancer or DNS name that Quorate does not run.
//!
//! This component has no hosts. It appears in the rules so that failure tolerance accounts for these dependencies.

use model::{Cluster, DatabaseMode, Endpoint, EndpointKind, Host, Storage};

use crate::component::*;
use crate::registry::dns;
use crate::shared::Catalog;
use crate::shared::ids::OUTSIDE as ID;

pub struct Outside(pub Catalog);
declare_component!(Outside, DESCRIPTOR, [FailureModel]);

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Outside {
    fn hosts<'c>(&self, _cluster: &'c Cluster) -> Vec<&'c Host> {
        vec![]
    }

    fn deployable(&self, _cluster: &Cluster, _host: &Host) -> Deployable {
        Deployable::External
    }
}

impl FailureModel for Outside {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let mut found: Vec<(Capability, String)> = Vec::new();
        found.extend(database_dependency(cluster).map(|name| (Capability::Database, name)));
        found.extend(storage_dependency(cluster).map(|name| (Capability::Storage, name)));
        for endpoint in cluster.endpoints.iter().filter(|it| !(it.pair && dns::runs_own_dns_server(cluster))) {
            let dependency = endpoint_dependency(endpoint).map(|name| (self.0.endpoint_capability(endpoint), name));
            // An external database's endpoint may duplicate the database's own entry.
            found.extend(dependency.filter(|f| !found.contains(f)));
        }
        found.into_iter().map(|(capability, name)| (capability, Rule::Outside(name))).collect()
    }
}

/// The external database's name in rules.
pub(crate) fn database_dependency(cluster: &Cluster) -> Option<String> {
    match cluster.database.as_ref().map(|d| &d.mode) {
        Some(DatabaseMode::External { host, port, .. }) => Some(format!("database: {host}:{port}")),
        _ => None,
    }
}

/// The external storage's name in rules.
pub(crate) fn storage_dependency(cluster: &Cluster) -> Option<String> {
    let Some(Storage::External { address, .. }) = &cluster.storage else { return None };
    Some(format!("storage: {address}"))
}

/// The name in rules of an endpoint's external load balancer or DNS record.
fn endpoint_dependency(endpoint: &Endpoint) -> Option<String> {
    let address = match &endpoint.kind {
        EndpointKind::External { address } => address,
        EndpointKind::Dns { name } => name,
        EndpointKind::Vip(_) | EndpointKind::Host { .. } => return None,
    };
    let port = endpoint.ports.first().map(|p| format!(":{p}")).unwrap_or_default();
    Some(format!("{}: {address}{port}", endpoint.name))
}
