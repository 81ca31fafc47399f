//! Removes what a node derived from its former address.

use std::path::Path;

use host_system::resources::unit::systemctl;
use host_system::{Error, command};
use wire::kubernetes::{BRIDGE, ControlPlaneNode, NODE_DAEMON_UNIT};

use super::{control_plane, node, stop};

/// Stops all pods, which the kubelet starts again with addresses of the new network. Their volumes stay.
pub(super) fn readdress(master: Option<&ControlPlaneNode>) -> Result<(), Error> {
    // The node daemon would restart the control plane. An interrupted move may have stopped containerd already.
    systemctl("stop", NODE_DAEMON_UNIT)?;
    systemctl("start", "containerd.service")?;
    stop::halt()?;
    stop::terminate_containers();
    stop::stop_pods()?;
    // The bridge plugin refuses a bridge that has the address of another pod subnet.
    if Path::new("/sys/class/net").join(BRIDGE).exists() {
        command::succeed("ip", &["link", "delete", BRIDGE], command::DEFAULT_TIMEOUT)?;
    }
    // The serving certificate names the address. The next run issues both of the kubelet's certificates.
    node::unenrol()?;
    master.map_or(Ok(()), control_plane::replace_stopped)
}
