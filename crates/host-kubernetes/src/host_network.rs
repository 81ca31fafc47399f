//! Keeps the host's own network configuration from disturbing pods.

use std::fs;
use std::time::SystemTime;

use components::kubernetes::NETWORK_MANAGER_CONFIG;
use host_system::resources::set_kernel;
use host_system::resources::unit::systemctl;
use host_system::{Error, systemd};

const NETWORK_MANAGER: &str = "NetworkManager.service";

/// Keeps IP forwarding on, and reloads NetworkManager when its configuration file changes. `loaded` is the modification
/// time of the file that NetworkManager last loaded.
pub(super) fn maintain(loaded: &mut Option<SystemTime>) -> Result<(), Error> {
    // `sysctl -p` reads only /etc/sysctl.conf, in which some distributions disable forwarding.
    if fs::read_to_string("/proc/sys/net/ipv4/ip_forward").is_ok_and(|value| value.trim() == "0") {
        tracing::warn!("IP forwarding was disabled; enabling it again. Check /etc/sysctl.conf");
        set_kernel("net.ipv4.ip_forward", "1")?;
    }
    // Reloaded here, because `apply` can reload only the units that Quorate owns.
    let modified = fs::metadata(NETWORK_MANAGER_CONFIG).and_then(|file| file.modified()).ok();
    if modified != *loaded && systemd::unit(NETWORK_MANAGER).active == "active" {
        systemctl("reload", NETWORK_MANAGER)?;
    }
    *loaded = modified;
    Ok(())
}
