//! Where backups are stored, and which hosts create them.

use std::path::Path;

use model::{Backup as Settings, BackupDestination, Cluster, Host};
use wire::Note;

/// The database's backup settings.
pub(crate) fn settings(cluster: &Cluster) -> Option<&Settings> {
    cluster.database.as_ref()?.backup.as_ref()
}

/// Whether the servers must write binary logs even without replicas.
pub(crate) fn wants_binlogs(cluster: &Cluster) -> bool {
    settings(cluster).is_some()
}

/// The backup directory, if it is on this host.
pub fn local_backup_dir<'c>(cluster: &'c Cluster, host: &Host) -> Option<&'c Path> {
    match cluster.backup_destination()? {
        BackupDestination::Directory { host: owner, path } if *owner == host.name => Some(path),
        _ => None,
    }
}

/// The hosts that back up the database.
pub(crate) fn database_hosts(cluster: &Cluster) -> Vec<&Host> {
    match settings(cluster).map(|s| &s.to) {
        Some(BackupDestination::Directory { host, .. }) => cluster.host(host).into_iter().collect(),
        Some(BackupDestination::S3 { .. }) => cluster.database_members(),
        None => vec![],
    }
}

/// The control plane nodes that take snapshots of etcd.
pub(crate) fn snapshot_hosts(cluster: &Cluster) -> Vec<&Host> {
    let (mut nodes, db_hosts) = (cluster.control_plane_nodes(), database_hosts(cluster));
    // The database hosts take the snapshots of the cluster's own etcd.
    let is_covered =
        nodes.iter().any(|node| db_hosts.contains(node)) || (cluster.shares_etcd() && !db_hosts.is_empty());
    nodes.retain(|node| match cluster.backup_destination().filter(|_| !is_covered) {
        Some(BackupDestination::Directory { host, .. }) => *host == node.name,
        Some(BackupDestination::S3 { .. }) => true,
        None => false,
    });
    nodes
}

/// The hosts with access to the backup target.
pub fn backup_hosts(cluster: &Cluster) -> Vec<&Host> {
    [database_hosts(cluster), snapshot_hosts(cluster)].concat()
}

/// The control plane nodes among [`backup_hosts`], which have Kubernetes' etcd and its CAs.
pub fn control_plane_backup_hosts(cluster: &Cluster) -> Vec<&Host> {
    let nodes = cluster.control_plane_nodes();
    backup_hosts(cluster).into_iter().filter(|host| nodes.iter().any(|node| node.name == host.name)).collect()
}

/// The warning if Kubernetes, or a part of it, is not backed up.
pub fn kubernetes_not_backed_up(cluster: &Cluster) -> Option<Note> {
    let why = match cluster.backup_destination() {
        None => "none",
        Some(_) if cluster.shares_etcd() => "shared",
        Some(_) => "apart",
    };
    let is_missing = cluster.kubernetes.is_some() && control_plane_backup_hosts(cluster).is_empty();
    is_missing.then(|| Note::new("preflight-kubernetes-unsaved").with("why", why))
}

/// The warning if the cluster runs a database and does not back it up. It is not a preflight finding, because every
/// plan would repeat it.
pub fn database_not_backed_up(cluster: &Cluster) -> Option<Note> {
    let is_missing = !cluster.database_members().is_empty() && settings(cluster).is_none();
    is_missing.then(|| Note::new("backup-not-configured"))
}

pub fn no_backup_hosts_error(cluster: &Cluster) -> Note {
    kubernetes_not_backed_up(cluster).unwrap_or_else(|| Note::new("backup-not-asked-for"))
}

/// The error if `hosts`, the only ones with access to the backups, are down.
pub fn backup_hosts_down_error(cluster: &Cluster, hosts: &str) -> Note {
    match cluster.database.as_ref().and_then(|database| database.backup.as_ref()).map(|backup| &backup.to) {
        None => Note::new("kubernetes-snapshots-down").with("hosts", hosts),
        Some(BackupDestination::Directory { path, .. }) => {
            Note::new("backup-host-down").with("host", hosts).with("path", path.display())
        }
        Some(BackupDestination::S3 { .. }) => Note::new("backup-hosts-down").with("hosts", hosts),
    }
}
