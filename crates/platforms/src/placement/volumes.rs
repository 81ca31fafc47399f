//! Which volumes hold data that exists on one node only.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::Value;
use wire::kubernetes::PROVISIONER;
use wire::placement::Constraint;

use super::object::{items, text};
use super::scheduling::Node;

/// Directories that every node has, and that pods mount to reach the node itself.
const SYSTEM_PATHS: [&str; 16] = [
    "/boot",
    "/dev",
    "/etc",
    "/lib",
    "/opt/cni",
    "/proc",
    "/run",
    "/sys",
    "/tmp",
    "/usr",
    "/var/lib/containerd",
    "/var/lib/docker",
    "/var/lib/kubelet",
    "/var/log",
    "/var/run",
    "/var/tmp",
];
const DISPOSABLE_DIRECTORIES: [&str; 3] = ["cache", "log", "logs"];

pub(super) struct Volumes {
    shared_paths: Vec<String>,
    /// By namespace and name, the claims that are bound to a node's disk.
    local_claims: BTreeMap<(String, String), Constraint>,
}

impl Volumes {
    pub fn new(shared_paths: Vec<String>) -> Self {
        Self { shared_paths, local_claims: BTreeMap::new() }
    }

    /// Records a PersistentVolume.
    pub fn add(&mut self, volume: &Value, nodes: &[Node]) {
        let spec = &volume["spec"];
        // A released volume still refers to its claim, and a new claim may have the same name.
        if volume["status"]["phase"] != "Bound"
            || volume["metadata"]["annotations"]["pv.kubernetes.io/provisioned-by"] == PROVISIONER
        {
            return;
        }
        let affinity = &spec["nodeAffinity"]["required"];
        let constraint = if !affinity.is_null() && nodes.iter().filter(|node| node.matches(affinity)).nth(1).is_none() {
            Constraint::LocalVolume
        } else if spec["hostPath"]["path"].as_str().is_some_and(|path| !self.is_shared(Path::new(path))) {
            Constraint::HostPath
        } else {
            return;
        };
        let claim = |key: &str| text(&spec["claimRef"][key]).to_owned();
        self.local_claims.insert((claim("namespace"), claim("name")), constraint);
    }

    pub fn constraint(&self, pod: &Value) -> Option<Constraint> {
        let volume_constraint = |volume: &Value| match volume["persistentVolumeClaim"]["claimName"].as_str() {
            Some(claim) => {
                self.local_claims.get(&(text(&pod["metadata"]["namespace"]).to_owned(), claim.to_owned())).copied()
            }
            None => {
                let is_local = self.holds_data(&volume["hostPath"]) && !self.propagates_shared_mounts(pod, volume);
                (is_local && mounts(pod, volume).any(|mount| mount["readOnly"] != true)).then_some(Constraint::HostPath)
            }
        };
        items(&pod["spec"]["volumes"]).filter_map(volume_constraint).min()
    }

    fn is_shared(&self, path: &Path) -> bool {
        self.shared_paths.iter().any(|shared| path.starts_with(shared))
    }

    /// With mount propagation, a pod sees the shared mounts below its directory and stores its data there, as
    /// Cloudpods' image service does.
    fn propagates_shared_mounts(&self, pod: &Value, volume: &Value) -> bool {
        let follows = |mount: &Value| ["HostToContainer", "Bidirectional"].contains(&text(&mount["mountPropagation"]));
        self.shared_paths.iter().any(|shared| Path::new(shared).starts_with(text(&volume["hostPath"]["path"])))
            && mounts(pod, volume).all(follows)
    }

    fn holds_data(&self, host_path: &Value) -> bool {
        let path = Path::new(text(&host_path["path"]));
        ["", "Directory", "DirectoryOrCreate"].contains(&text(&host_path["type"]))
            && path.parent().is_some()
            && path.extension().is_none_or(|extension| extension != "sock")
            && !path.iter().any(|part| DISPOSABLE_DIRECTORIES.iter().any(|name| part == *name))
            && !SYSTEM_PATHS.iter().any(|system| path.starts_with(system))
            && !self.is_shared(path)
    }
}

fn mounts<'v>(pod: &'v Value, volume: &'v Value) -> impl Iterator<Item = &'v Value> {
    let all = items(&pod["spec"]["containers"]).flat_map(|container| items(&container["volumeMounts"]));
    all.filter(|mount| mount["name"] == volume["name"])
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_parent_of_the_shared_storage_is_shared_only_with_mount_propagation() {
        let volumes = Volumes::new(vec!["/opt/cloud/images".to_owned()]);
        for (path, propagation, expected) in [
            ("/opt/cloud", "Bidirectional", None),
            ("/opt/cloud", "None", Some(Constraint::HostPath)),
            ("/opt/other", "Bidirectional", Some(Constraint::HostPath)),
        ] {
            let container = json!({ "volumeMounts": [{ "name": "a", "mountPropagation": propagation }] });
            let spec = json!({ "containers": [container], "volumes": [{ "name": "a", "hostPath": { "path": path } }] });
            assert_eq!(volumes.constraint(&json!({ "spec": spec })), expected, "{path} {propagation}");
        }
    }
}
