//! The container runtime from the engine image.
//!
//! Unlike other engines, it cannot use the image as its root: the kubelet must see its mounts, and pods refer to host
//! paths. A loader cannot start it either, because runc and the shim re-execute themselves. So its binaries are linked
//! to the image's libraries when the image is built (`image.sh`).

use wire::engines::{CURRENT_LINK, Image, directory};

use crate::component::Package;
use crate::shared::units::CONTAINERD as UNIT;

pub(super) const CONTAINERD: Package = Package {
    units: &[UNIT],
    programs: &["ctr"],
    configuration: &["containerd/quorate"],
    host_root_settings: Some(settings),
    adapt_script: include_str!("image.sh"),
    ..node_package("containerd")
};
/// For the node daemon. The images of earlier releases lack it, and a node works without it.
const CONNTRACK: Package = Package { programs: &["conntrack"], ..node_package("conntrack") };
pub(super) const PACKAGES: [Package; 4] =
    [CONTAINERD, node_package("containernetworking-plugins"), node_package("iptables"), CONNTRACK];

/// The packages that a node takes from an image that has the runtime.
pub(super) fn package_names(image: &Image) -> impl Iterator<Item = &'static str> {
    PACKAGES.iter().map(|package| package.name).filter(|name| *name != CONNTRACK.name || image.has(name))
}

const fn node_package(name: &'static str) -> Package {
    Package { only_for: Some(|cluster| cluster.kubernetes.is_some()), ..Package::plain(name) }
}

pub(super) fn has_runtime(image: &Image) -> bool {
    image.has(CONTAINERD.name)
}

/// The unit's `PATH`, in which the image's shim and runc precede the host's. A shim outlives its image, so the path
/// contains no digest.
pub(super) fn path_setting() -> String {
    format!("Environment=PATH=/etc/containerd/quorate:{CURRENT_LINK}/usr/libexec/containerd:{}", host_path())
}

/// The host's search path. The image's iptables comes last, because the host's own selects the right kernel backend.
pub(super) fn host_path() -> String {
    format!("/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:{CURRENT_LINK}/usr/libexec/iptables")
}

fn settings(digest: &str) -> String {
    format!(
        "{}\nExecStart=\nExecStart={}/usr/libexec/containerd/containerd\n",
        path_setting(),
        directory(digest).display()
    )
}

pub(super) fn cni_plugin_dir() -> String {
    format!("{CURRENT_LINK}/usr/libexec/cni")
}
