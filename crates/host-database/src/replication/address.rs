//! Releases the primary's virtual IP, so that its clients are refused instead of left waiting.

use host_system::vip::Vip;
use host_system::{Error, json_file};

use super::Gate;

/// Lists the virtual IPs of the previous agent process, if it had several during an address change.
const VIP_CHANGE_FILE: &str = "/run/quorate/moving-addresses.json";

/// Completes an address change when the agent starts with the `wanted` addresses. If the old address simply expired,
/// its clients would never learn that their connections are lost.
pub fn finish_vip_change(wanted: &[Vip], gate: &Gate) -> Result<(), Error> {
    let before: Vec<Vip> = json_file::read(VIP_CHANGE_FILE).unwrap_or_default();
    for vip in before.iter().filter(|vip| wanted.iter().all(|w| w.address != vip.address) && vip.is_held()) {
        gate.reject_address(vip.address)?;
        host_system::network::close_connections_to(vip.address)?;
        vip.release()?;
    }
    let moving = if wanted.len() > 1 { wanted } else { &[] };
    if moving == before {
        return Ok(());
    }
    json_file::publish(VIP_CHANGE_FILE, &moving)
}

/// Releases the address, if this host holds it. The firewall ([`Gate`]) then rejects late connections to it.
pub fn release_address(vip: &Vip, gate: &Gate) -> Result<(), Error> {
    if !vip.is_held() {
        return Ok(());
    }
    if let Err(error) = gate.reject_address(vip.address) {
        tracing::warn!(%error, "cannot reject connections to the virtual IP; clients will take longer to reconnect");
    }
    vip.release()
}
