//! The NFS export that hosts and containers mount.

use model::{Cluster, NfsVersion};
use wire::storage::nfs::Export;

/// The export that the hosts mount, from the cluster's own NFS server or an external one.
pub fn mounted_export(cluster: &Cluster) -> Option<Export> {
    match cluster.nfs_server() {
        Some(server) => Some(ganesha_export(cluster.host(&server.host)?.address.to_string())),
        None => external(cluster),
    }
}

/// An export that Quorate serves. NFS 4.1 clients report when they have reclaimed their locks, which ends the grace period
/// after a restart or failover.
fn ganesha_export(server: String) -> Export {
    Export { server, path: "/".to_owned(), version: NfsVersion::V41.as_str().to_owned(), options: vec![] }
}

pub fn external(cluster: &Cluster) -> Option<Export> {
    let (server, model::Export { path, version, options, .. }) = cluster.external_export()?;
    Some(Export {
        server: server.to_owned(),
        path: path.clone(),
        version: version.as_str().to_owned(),
        options: options.clone(),
    })
}

/// The export that containers mount: that of the cluster's export service, or else the one that the hosts mount.
pub fn for_containers(cluster: &Cluster) -> Option<Export> {
    let own = cluster.service_vips().find(|(service, _)| service.is_export());
    let own = own.map(|(_, vip)| ganesha_export(vip.to_string()));
    own.or_else(|| mounted_export(cluster))
}

/// The mount options for a platform.
pub fn options(export: &Export) -> Vec<String> {
    [format!("vers={}", export.version), "noatime".to_owned()].iter().chain(&export.options).cloned().collect()
}
