//! The kind of database that the cluster file selects, and its members.

use std::collections::BTreeMap;

use model::{BalancerKind, Cluster, DatabaseMode, DatabaseTls, Endpoint, Host};
use secret::Secret;
use wire::{ExternalServer, TlsVerification};

pub fn galera(cluster: &Cluster) -> Option<&model::Galera> {
    match cluster.database.as_ref().map(|d| &d.mode) {
        Some(DatabaseMode::Galera(settings)) => Some(settings),
        _ => None,
    }
}

pub fn galera_members(cluster: &Cluster) -> Vec<&Host> {
    if galera(cluster).is_some() { cluster.database_members() } else { vec![] }
}

pub fn replication(cluster: &Cluster) -> Option<&model::Replication> {
    match cluster.database.as_ref().map(|d| &d.mode) {
        Some(DatabaseMode::Replication(settings)) => Some(settings),
        _ => None,
    }
}

pub fn is_replicated(cluster: &Cluster) -> bool {
    replication(cluster).is_some()
}

pub fn replication_members(cluster: &Cluster) -> Vec<&Host> {
    if is_replicated(cluster) { cluster.database_members() } else { vec![] }
}

/// The database endpoint's virtual IP if the primary holds it, that is, unless a balancer serves it.
pub fn primary_vip(cluster: &Cluster) -> Option<(&model::Endpoint, &model::Vip)> {
    primary_vips(cluster).find(|(e, _)| !e.former)
}

/// Like [`primary_vip`], including the endpoint's former address.
pub fn primary_vips(cluster: &Cluster) -> impl Iterator<Item = (&model::Endpoint, &model::Vip)> {
    cluster.vips().filter(|(e, _)| is_replicated(cluster) && e.name == model::DATABASE && e.through.is_none())
}

/// Whether connections to the database go through MaxScale.
pub fn uses_maxscale(cluster: &Cluster) -> bool {
    maxscale_endpoint(cluster).is_some()
}

/// Whether clients can write while the agents have elected no writer. MaxScale chooses its own.
pub fn serves_without_election(cluster: &Cluster) -> bool {
    uses_maxscale(cluster)
}

pub fn maxscale_endpoint(cluster: &Cluster) -> Option<&Endpoint> {
    cluster.endpoint(model::DATABASE).filter(|e| e.through == Some(BalancerKind::Maxscale))
}

/// The external server and its account, without the password and the CA; `None` if Quorate runs the database.
pub fn external(cluster: &Cluster) -> Option<ExternalServer> {
    match cluster.database.as_ref().map(|d| &d.mode) {
        Some(DatabaseMode::External { host, port, user, tls, .. }) => {
            let verify = tls.ca_file().map(|_| TlsVerification { ca: String::new(), checks_name: tls.verifies_name() });
            let tls = tls.is_required();
            Some(ExternalServer { host: host.clone(), port: *port, user: user.clone(), tls, verify, password: None })
        }
        _ => None,
    }
}

/// Adds the password and the CA from the cluster's secrets before the settings are sent to a host.
pub fn add_server_secrets(server: &mut ExternalServer, secrets: &BTreeMap<String, Secret>) {
    server.password = secrets.get(&server.user).cloned();
    if let (Some(verification), Some(ca)) = (&mut server.verify, secrets.get(DatabaseTls::CA_SECRET)) {
        verification.ca = ca.expose().to_owned();
    }
}
