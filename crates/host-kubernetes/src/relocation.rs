//! Removes what a node derived from its former address.

use std::path::Path;

use host_system::resources::unit::systemctl;
use host_system::{Error, command};
use net::kubernetes::Api;
use wire::Note;
use wire::kubernetes::{Addons, BRIDGE, KEEPER, Master};

use super::{control_plane, node, reset};

/// Stops all pods, which the kubelet starts again with addresses of the new network. Their volumes stay.
pub(super) fn readdress(master: Option<&Master>) -> Result<(), Error> {
    // The node daemon would restart the control plane. An interrupted move may have stopped containerd already.
    systemctl("stop", KEEPER)?;
    systemctl("start", "containerd.service")?;
    reset::halt()?;
    reset::terminate_containers();
    reset::stop_pods()?;
    // The bridge plugin refuses a bridge that has the address of another pod subnet.
    if Path::new("/sys/class/net").join(BRIDGE).exists() {
        command::succeed("ip", &["link", "delete", BRIDGE], command::SHORT)?;
    }
    // The serving certificate names the address. The next run issues both of the kubelet's certificates.
    node::unenrol()?;
    master.map_or(Ok(()), control_plane::replace_stopped)
}

/// kube-proxy reads the endpoint from its ConfigMap only when it starts. `before` is the record of the previous add-ons.
pub(super) fn restart_proxies(api: &Api, before: Option<&str>, addons: &Addons) -> Result<(), Note> {
    let endpoint = |addons: &Addons| {
        addons.kubeadm.lines().find(|line| line.starts_with("controlPlaneEndpoint:")).map(str::to_owned)
    };
    let before: Option<Addons> = before.and_then(|text| serde_json::from_str(text).ok());
    if before.is_none_or(|before| endpoint(&before) == endpoint(addons)) {
        return Ok(());
    }
    api.ask("DELETE", "/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-proxy", None, &[]).map(drop)
}
