//! The storage class on the shared storage. Its volumes are host paths, so the mount must not move: a container that
//! starts without it would write to its node's local disk.

use model::Cluster;
use wire::Note;
use wire::kubernetes::{ApiFacts, NodeOperation, PROVISIONER};
use wire::registry::abbreviated_list;

use crate::storage::export;

/// The mount point of the storage class's volumes on all nodes.
pub(super) fn mount(cluster: &Cluster) -> Option<&str> {
    cluster.kubernetes.as_ref()?.storage_class.as_ref()?;
    cluster.storage.as_ref()?.mount_on(&cluster.control_plane_nodes().first()?.name)
}

fn is_mounted_on_all_nodes(cluster: &Cluster, path: &str) -> bool {
    cluster.nodes().iter().all(|node| cluster.storage.as_ref().and_then(|it| it.mount_on(&node.name)) == Some(path))
}

/// Refuses to move the volumes. It compares only the cluster files, because Kubernetes may be down.
pub(super) fn move_refusal(before: &Cluster, after: &Cluster) -> Option<Note> {
    let current = mount(before)?;
    if !is_mounted_on_all_nodes(after, current) {
        return Some(Note::new("kubernetes-volumes-stay").with("was", current));
    }
    // The cluster's own NFS server has separate rules for moving its files.
    let export = |cluster| export::external(cluster).map(|export| export.source());
    let current = export(before).filter(|current| export(after).as_ref() != Some(current))?;
    Some(Note::new("kubernetes-export-stays").with("was", current))
}

/// The work for storage classes, or why the cluster file cannot be applied.
pub(super) fn plan_storage_classes(cluster: &Cluster, api: Option<&ApiFacts>) -> Result<Vec<NodeOperation>, Note> {
    if let Some((path, volumes)) =
        api.iter().flat_map(|api| &api.volumes).find(|(path, _)| !is_mounted_on_all_nodes(cluster, path))
    {
        return Err(Note::new("kubernetes-volumes-there")
            .with("path", path)
            .with("volumes", abbreviated_list(volumes)));
    }
    // Former classes are served as long as any class is configured, because a StatefulSet's class is immutable.
    let Some(name) = cluster.kubernetes.as_ref().and_then(|kubernetes| kubernetes.storage_class.clone()) else {
        let own = api.iter().flat_map(|api| &api.own_classes);
        return Ok(own.map(|name| NodeOperation::NoStorageClass { name: name.clone() }).collect());
    };
    match api.and_then(|api| api.storage_classes.get(&name)) {
        None => Ok(vec![NodeOperation::StorageClass { name }]),
        Some(provisioner) if provisioner == PROVISIONER => Ok(vec![]),
        Some(other) => Err(Note::new("kubernetes-class-taken").with("class", name).with("provisioner", other)),
    }
}

pub(super) fn remark(work: &NodeOperation) -> Option<Note> {
    let NodeOperation::NoStorageClass { name } = work else { return None };
    Some(Note::new("plan-kubernetes-class-goes").with("class", name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn storage_class_changes_keep_former_classes_and_existing_volumes() {
        let example = model::preset(model::Preset::Kubernetes).replace("[control]", "[control, storage]");
        let api = ApiFacts {
            storage_classes: [("a", PROVISIONER), ("b", "other")].map(|(a, b)| (a.to_owned(), b.to_owned())).into(),
            own_classes: ["a".to_owned()].into(),
            volumes: [("/shared".to_owned(), vec!["pvc-1".to_owned()])].into(),
            ..ApiFacts::default()
        };
        let planned = |class: &str, path: &str| {
            let file = if class.is_empty() {
                example.clone()
            } else {
                example.replace("platform: {", &format!("platform: {{ {class},"))
            };
            let file = format!("{file}  storage: {{ glusterfs: {{}}, mounts: [{{ path: {path} }}] }}\n");
            let work = plan_storage_classes(&model::parse(&file).unwrap(), Some(&api));
            work.map_or_else(|why| why.to_string(), |work| work.iter().map(NodeOperation::key).collect())
        };
        assert_eq!(planned("storageClass: a", "/shared"), "");
        assert_eq!(planned("storageClass: c", "/shared"), "kubernetesStorageClass:c");
        assert_eq!(planned("storageClass: b", "/shared"), "kubernetes-class-taken class=b provisioner=other");
        assert_eq!(planned("", "/shared"), "kubernetesStorageClassEnd:a");
        assert_eq!(planned("", "/data"), "kubernetes-volumes-there path=/shared volumes=pvc-1");
    }
}
