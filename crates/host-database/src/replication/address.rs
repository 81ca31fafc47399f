//! Releases the primary's virtual IP, so that its clients are refused instead of left waiting.

use host_system::vip::Vip;
use host_system::{Error, json_file};

use super::Gate;

/// The addresses that the agent before this one had, while one of them took the other's place.
const MOVING: &str = "/run/quorate/moving-addresses.json";

/// Ends the move of an address, for an agent that starts with these. Left to expire, the one that is no longer wanted would take
/// connections along whose clients never hear of it.
pub fn end_move(wanted: &[Vip], gate: &Gate) -> Result<(), Error> {
    let before: Vec<Vip> = json_file::read(MOVING).unwrap_or_default();
    for vip in before.iter().filter(|vip| wanted.iter().all(|w| w.address != vip.address) && vip.held()) {
        gate.refuse_at(vip.address)?;
        host_system::network::hang_up(vip.address)?;
        vip.leave()?;
    }
    let moving = if wanted.len() > 1 { wanted } else { &[] };
    if moving == before {
        return Ok(());
    }
    json_file::publish(MOVING, &moving)
}

/// Gives the address up, if it is held. Who asks for it here afterwards is refused by the gate.
pub fn withdraw(vip: &Vip, gate: &Gate) -> Result<(), Error> {
    if !vip.held() {
        return Ok(());
    }
    if let Err(error) = gate.refuse_at(vip.address) {
        tracing::warn!(%error, "cannot reject connections to the virtual IP; clients will take longer to reconnect");
    }
    vip.leave()
}
