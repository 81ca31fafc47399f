//! The storage class on the shared storage. Its volumes are host paths, so the mount must not move: a container that
//! starts without it would write to its node's local disk.

use model::Cluster;
use wire::Note;
use wire::kubernetes::{ApiFacts, PROVISIONER, Work};
use wire::registry::abbreviated_list;

use crate::storage::export;

/// The mount point of the storage class's volumes on all nodes.
pub(super) fn mount(cluster: &Cluster) -> Option<&str> {
    cluster.kubernetes.as_ref()?.storage_class.as_ref()?;
    cluster.storage.as_ref()?.mount_on(&cluster.control_plane_nodes().first()?.name)
}

fn all_mount(cluster: &Cluster, path: &str) -> bool {
    cluster.nodes().iter().all(|node| cluster.storage.as_ref().and_then(|it| it.mount_on(&node.name)) == Some(path))
}

/// Refuses to move the volumes. It compares only the cluster files, because Kubernetes may be down.
pub(super) fn move_refusal(before: &Cluster, after: &Cluster) -> Option<Note> {
    let was = mount(before)?;
    if !all_mount(after, was) {
        return Some(Note::new("kubernetes-volumes-stay").with("was", was));
    }
    // The cluster's own server has its own rules for moving its files.
    let export = |cluster| export::external(cluster).map(|export| export.source());
    let was = export(before).filter(|was| export(after).as_ref() != Some(was))?;
    Some(Note::new("kubernetes-export-stays").with("was", was))
}

/// The work for storage classes, or why the cluster file cannot be applied.
pub(super) fn classes(cluster: &Cluster, has: Option<&ApiFacts>) -> Result<Vec<Work>, Note> {
    if let Some((path, volumes)) = has.iter().flat_map(|has| &has.volumes).find(|(path, _)| !all_mount(cluster, path)) {
        return Err(Note::new("kubernetes-volumes-there")
            .with("path", path)
            .with("volumes", abbreviated_list(volumes)));
    }
    // Former classes are served as long as any class is configured, because a StatefulSet's class is immutable.
    let Some(name) = cluster.kubernetes.as_ref().and_then(|kubernetes| kubernetes.storage_class.clone()) else {
        let own = has.iter().flat_map(|has| &has.own_classes);
        return Ok(own.map(|name| Work::NoStorageClass { name: name.clone() }).collect());
    };
    match has.and_then(|has| has.storage_classes.get(&name)) {
        None => Ok(vec![Work::StorageClass { name }]),
        Some(provisioner) if provisioner == PROVISIONER => Ok(vec![]),
        Some(other) => Err(Note::new("kubernetes-class-taken").with("class", name).with("provisioner", other)),
    }
}

pub(super) fn remark(work: &Work) -> Option<Note> {
    let Work::NoStorageClass { name } = work else { return None };
    Some(Note::new("plan-kubernetes-class-goes").with("class", name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn former_classes_and_existing_volumes_are_kept() {
        let example = model::preset(model::Preset::Kubernetes).replace("[control]", "[control, storage]");
        let has = ApiFacts {
            storage_classes: [("a", PROVISIONER), ("b", "other")].map(|(a, b)| (a.to_owned(), b.to_owned())).into(),
            own_classes: ["a".to_owned()].into(),
            volumes: [("/shared".to_owned(), vec!["pvc-1".to_owned()])].into(),
            ..ApiFacts::default()
        };
        let due = |class: &str, path: &str| {
            let file = if class.is_empty() {
                example.clone()
            } else {
                example.replace("platform: {", &format!("platform: {{ {class},"))
            };
            let file = format!("{file}  storage: {{ glusterfs: {{}}, mounts: [{{ path: {path} }}] }}\n");
            let work = classes(&model::parse(&file).unwrap(), Some(&has));
            work.map_or_else(|why| why.to_string(), |work| work.iter().map(Work::key).collect())
        };
        assert_eq!(due("storageClass: a", "/shared"), "");
        assert_eq!(due("storageClass: c", "/shared"), "kubernetesStorageClass:c");
        assert_eq!(due("storageClass: b", "/shared"), "kubernetes-class-taken class=b provisioner=other");
        assert_eq!(due("", "/shared"), "kubernetesStorageClassEnd:a");
        assert_eq!(due("", "/data"), "kubernetes-volumes-there path=/shared volumes=pvc-1");
    }
}
