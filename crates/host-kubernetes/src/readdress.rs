//! Resets the state that depends on a node's previous address.

use std::path::Path;

use host_system::resources::unit::systemctl;
use host_system::{Error, command};
use wire::kubernetes::{BRIDGE, ControlPlaneNode, NODE_DAEMON_UNIT};

use super::{control_plane, node, stop};

/// Stops all pods. The kubelet restarts them with addresses of the new network. Their volumes are kept.
pub(super) fn readdress(new_config: Option<&ControlPlaneNode>) -> Result<(), Error> {
    // The node daemon would restart the control plane. An interrupted address change may have stopped containerd.
    systemctl("stop", NODE_DAEMON_UNIT)?;
    systemctl("start", "containerd.service")?;
    stop::halt()?;
    stop::terminate_containers();
    stop::stop_pods()?;
    // The bridge plugin refuses a bridge that has the address of another pod subnet.
    if Path::new("/sys/class/net").join(BRIDGE).exists() {
        command::run_checked("ip", &["link", "delete", BRIDGE], command::DEFAULT_TIMEOUT)?;
    }
    // The serving certificate contains the old address. The next run reissues both kubelet certificates.
    node::unenrol()?;
    new_config.map_or(Ok(()), control_plane::replace_stopped)
}
