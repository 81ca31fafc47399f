//! The binaries and images of a Kubernetes release.

use serde::{Deserialize, Serialize};

/// The binaries of each release, in a directory per version.
pub const RELEASES: &str = "/usr/local/lib/quorate-kubernetes";
/// In [`RELEASES`]: a link to the release whose kubelet runs.
pub const CURRENT: &str = "current";
/// The binaries that Quorate downloads for a release.
pub const BINARIES: [&str; 3] = ["kubeadm", "kubelet", "kubectl"];
/// Debian's packages that a node needs.
pub const PACKAGES: [&str; 7] =
    ["ca-certificates", "containerd", "containernetworking-plugins", "conntrack", "iproute2", "iptables", "nftables"];
/// The directory with the Kubernetes releases in an air-gapped bundle.
pub const BUNDLE_DIR: &str = "kubernetes";
/// The image of every pod's sandbox. One for all releases, so that no upgrade restarts containerd.
pub const PAUSE_IMAGE: &str = "pause:3.9";

/// The release to install on a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Release {
    pub version: String,
    pub repository: String,
    /// Whether the node is a control plane node.
    pub master: bool,
}

/// The minor version in a string such as `v1.30.3`.
pub fn minor(version: &str) -> Option<u32> {
    version.split('.').nth(1)?.parse().ok()
}

/// The relative path of a binary, in the layout of Kubernetes' download site.
pub fn binary_path(version: &str, architecture: &str, name: &str) -> String {
    format!("{version}/bin/linux/{architecture}/{name}")
}

/// The arguments that make kubeadm list a release's images.
pub fn list_images_arguments<'a>(version: &'a str, repository: &'a str) -> [&'a str; 7] {
    ["config", "images", "list", "--kubernetes-version", version, "--image-repository", repository]
}

/// The images from kubeadm's list that a control plane node or a worker needs.
pub fn images(listed: &str, repository: &str, is_control_plane: bool) -> Vec<String> {
    let needed = |image: &&str| match image.rsplit('/').next().and_then(|last| last.split(':').next()) {
        Some("etcd" | "pause") => false,
        Some("kube-apiserver" | "kube-controller-manager" | "kube-scheduler") => is_control_plane,
        _ => true,
    };
    listed.split_whitespace().filter(needed).map(str::to_owned).chain([format!("{repository}/{PAUSE_IMAGE}")]).collect()
}

/// The alternative name of the CoreDNS image. kubeadm uses it only with its default registry, but mirrors have it too.
pub fn nested_coredns_image(image: &str) -> Option<String> {
    let (repository, tag) =
        image.rsplit_once("/coredns:").filter(|(repository, _)| !repository.ends_with("/coredns"))?;
    Some(format!("{repository}/coredns/coredns:{tag}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_image_list_depends_on_the_node_role() {
        let listed =
            "m:5000/kube-apiserver:v1\nm:5000/kube-proxy:v1\nm:5000/coredns:v2\nm:5000/pause:3.2\nm:5000/etcd:3\n";
        let worker_images = images(listed, "m:5000", false);
        assert_eq!(worker_images, ["m:5000/kube-proxy:v1", "m:5000/coredns:v2", "m:5000/pause:3.9"]);
        assert_eq!(images(listed, "m:5000", true).len(), 4);
        let others: Vec<_> = worker_images.iter().filter_map(|image| nested_coredns_image(image)).collect();
        assert_eq!(
            (others.as_slice(), nested_coredns_image(&others[0])),
            (&["m:5000/coredns/coredns:v2".to_owned()][..], None)
        );
    }
}
