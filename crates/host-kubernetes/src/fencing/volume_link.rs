//! A volume link is a node's symlink from a volume's path to the shared storage. While it is closed (it points to
//! `/dev/null`), no container can mount the volume.
//!
//! The symlink is not the last path component, because containerd would resolve that in advance. Links are in `/run`,
//! so all are closed after a boot.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use host_system::Error;
use host_system::mounts::{self, Mount};
use serde_json::Value;
use wire::kubernetes::VOLUMES;

use crate::api::items;

pub(crate) const VOLUME_LINK_DIR: &str = "/run/quorate-volumes";
/// The annotation of a fenced volume that holds the mount point of the shared storage.
pub(crate) const STORAGE_MOUNT_ANNOTATION: &str = "quorate.dev/storage-mount";
/// The target of a closed link. If the link were removed, containerd would create the path, and pods would write to
/// RAM.
const CLOSED_TARGET: &str = "/dev/null";

/// Whether Kubernetes forbids attaching the claim's volume to several nodes.
pub(crate) fn is_exclusive(claim: &Value) -> bool {
    !items(&claim["spec"]["accessModes"]).any(|mode| mode == "ReadWriteMany" || mode == "ReadOnlyMany")
}

/// The volume's host path. `id` is the UID of the PVC for which it was created. It names the volume's link and fencing
/// lock, and is the suffix of `directory`.
pub(crate) fn volume_path(id: &str, directory: &str) -> PathBuf {
    [VOLUME_LINK_DIR, id, VOLUMES, directory].iter().collect()
}

/// The ID and the target of a PersistentVolume's link, if it has one.
pub(crate) fn of_volume(volume: &Value) -> Option<(&str, &str)> {
    let path = volume["spec"]["hostPath"]["path"].as_str()?;
    let (id, _) = path.strip_prefix(VOLUME_LINK_DIR)?.strip_prefix('/')?.split_once('/')?;
    let is_uid = id.len() == 36 && id.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-');
    is_uid.then_some((id, volume["metadata"]["annotations"][STORAGE_MOUNT_ANNOTATION].as_str()?))
}

pub(super) fn open(id: &str, storage: &str) -> Result<(), Error> {
    crate::create_directory(Path::new(VOLUME_LINK_DIR))?;
    crate::replace_symlink(&Path::new(VOLUME_LINK_DIR).join(id), Path::new(storage))
}

pub(super) fn close(id: &str) -> Result<(), Error> {
    open(id, CLOSED_TARGET)
}

pub(super) fn list_open() -> Result<BTreeSet<String>, Error> {
    list(|target| target != Path::new(CLOSED_TARGET))
}

pub(super) fn list_all() -> Result<BTreeSet<String>, Error> {
    list(|_| true)
}

fn list(has_target: fn(&Path) -> bool) -> Result<BTreeSet<String>, Error> {
    crate::create_directory(Path::new(VOLUME_LINK_DIR))?;
    let paths = fs::read_dir(VOLUME_LINK_DIR)
        .map_err(Error::file("cannot read", VOLUME_LINK_DIR))?
        .flatten()
        .map(|entry| entry.path());
    // An extension marks a link that is being replaced.
    let gates = paths.filter(|path| path.extension().is_none() && fs::read_link(path).is_ok_and(|to| has_target(&to)));
    Ok(gates.filter_map(|path| Some(path.file_name()?.to_str()?.to_owned())).collect())
}

/// Whether `mount` is of this volume. FUSE shows the mounted directory as the root, and NFS as part of the source.
pub(super) fn is_mount_of(id: &str, mount: &Mount) -> bool {
    let suffix = format!("_{id}");
    mount.root.to_string_lossy().contains(&suffix) || mount.source.contains(&suffix)
}

/// The volume mounts of all processes. The kernel is queried, because a force-deleted pod can still be running.
pub(super) fn all_mounts() -> Result<Vec<Mount>, Error> {
    let is_volume_mount =
        |mount: &Mount| mount.root.to_string_lossy().contains(VOLUMES) || mount.source.contains(VOLUMES);
    Ok(host_system::procfs::pids()?
        .flat_map(|pid| mounts::of_process(&pid.to_string()))
        .filter(is_volume_mount)
        .collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const ID: &str = "0b5f2c1e-7a44-4d0e-9c3a-5e6f7a8b9c0d";

    #[test]
    fn only_a_volume_path_with_a_valid_uid_has_a_volume_link() {
        let volume = |path: PathBuf| json!({ "metadata": { "annotations": { STORAGE_MOUNT_ANNOTATION: "/shared" } }, "spec": { "hostPath": { "path": path } } });
        assert_eq!(of_volume(&volume(volume_path(ID, "a"))), Some((ID, "/shared")));
        assert_eq!(of_volume(&volume(volume_path("..", "a"))), None);
        assert_eq!(of_volume(&volume("/shared/kube-volumes/a".into())), None);
    }

    #[test]
    fn mounts_are_recognized_on_glusterfs_and_nfs() {
        let directory = format!("/kube-volumes/default_data_{ID}");
        for (root, source, expected) in [
            (directory.clone(), "glusterfs:shared".to_owned(), true),
            (format!("{directory}/subpath"), "glusterfs:shared".to_owned(), true),
            ("/".to_owned(), format!("nas:/export{directory}"), true),
            ("/".to_owned(), "nas:/export".to_owned(), false),
            ("/kube-volumes/default_data_other".to_owned(), "glusterfs:shared".to_owned(), false),
        ] {
            let mount = Mount {
                device: String::new(),
                root: root.into(),
                point: "/data".into(),
                fs_type: String::new(),
                source,
            };
            assert_eq!(is_mount_of(ID, &mount), expected, "{:?} {}", mount.root, mount.source);
        }
    }
}
