//! Uninstalls Kubernetes on a node. Data in volumes is kept.

use std::fs;
use std::path::Path;

use host_system::resources::unit::systemctl;
use host_system::{Error, command, mounts};
use wire::kubernetes::{BRIDGE, GENERATED_FILES, KUBELET_IDENTITY, NODE_DAEMON_UNIT, OPERATOR_FILES, RELEASES};

use super::static_pod::PODS;
use super::stop::stop_pods;
use super::{KUBERNETES_STATE_DIR, NFT_TABLE, ROUTE_PROTOCOL, control_plane, credentials, ctr};

fn run_best_effort(program: &str, args: &[&str]) -> String {
    command::run(program, args, command::DEFAULT_TIMEOUT).map(|output| output.stdout).unwrap_or_default()
}

/// Call this only after stopping the kubelet.
pub fn reset() -> Result<(), Error> {
    // The node daemon would treat the deleted certificates as expired, and recreate the control plane.
    if host_system::systemd::unit(NODE_DAEMON_UNIT).exists {
        systemctl("stop", NODE_DAEMON_UNIT)?;
    }
    stop_pods()?;
    crate::suspension::remove()?;
    // Only containerd 2 keeps sandbox records. The first line is a heading.
    for id in ctr::best_effort(&["sandboxes", "list"]).lines().skip(1).filter_map(|line| line.split_whitespace().next())
    {
        ctr::best_effort(&["sandboxes", "remove", "--force", id]);
    }
    for id in ctr::best_effort(&["containers", "list", "--quiet"]).split_whitespace() {
        ctr::best_effort(&["containers", "delete", id]);
    }
    crate::shims::kill_shims()?;
    let is_pod_mount = |point: &Path| {
        let text = point.to_string_lossy();
        [
            "/var/lib/kubelet/pods/",
            "/var/lib/kubelet/plugins/",
            "/run/netns/cni-",
            "/run/containerd/io.containerd.grpc.v1.cri/",
            "/run/containerd/io.containerd.runtime.v2.task/k8s.io/",
        ]
        .iter()
        .any(|it| text.starts_with(it))
    };
    for mount in mounts::all().iter().rev().filter(|mount| is_pod_mount(&mount.point)) {
        run_best_effort("umount", &["--lazy", &mount.point.to_string_lossy()]);
    }
    for link in [control_plane::KUBECTL_LINK, control_plane::ROOT_KUBECONFIG] {
        if fs::read_link(link)
            .is_ok_and(|target| target.starts_with(RELEASES) || target == Path::new(credentials::ADMIN_KUBECONFIG))
        {
            let _ = fs::remove_file(link);
        }
    }
    super::encryption::keep_keys_with_data()?;
    for file in credentials::files().into_iter().chain(PODS.map(control_plane::manifest)) {
        let _ = fs::remove_file(file);
    }
    let _ = fs::remove_dir(crate::MANIFESTS);
    crate::upstream::remove_all_but_runtime()?;
    let identity = Path::new(KUBELET_IDENTITY).parent();
    for directory in [
        KUBERNETES_STATE_DIR,
        GENERATED_FILES,
        OPERATOR_FILES,
        "/run/quorate-pods",
        crate::fencing::volume_link::VOLUME_LINK_DIR,
    ]
    .map(Path::new)
    .into_iter()
    .chain(identity)
    .filter(|it| it.exists())
    {
        fs::remove_dir_all(directory).map_err(Error::file("cannot remove", directory))?;
    }
    run_best_effort("ip", &["link", "delete", BRIDGE]);
    run_best_effort("ip", &["route", "flush", "proto", ROUTE_PROTOCOL]);
    run_best_effort("nft", &["delete", "table", "ip", NFT_TABLE]);
    Ok(())
}
