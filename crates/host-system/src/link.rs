//! The state of this host's network links.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use net::http::GetRequest;
use net::probes::ProbeResult;
use nix::ifaddrs::{InterfaceAddress, getifaddrs};
use nix::net::if_::InterfaceFlags;
use wire::link::{LinkState, ROUTE};
use wire::{AGENT_PORT, Note, code};

/// Short, because lease holders query the agent between two renewals.
const REQUEST_TIMEOUT: Duration = Duration::from_millis(500);
const MAX_BODY_BYTES: usize = 64 * 1024;

/// Whether an operational interface has the address. Bonds, VLANs and bridges derive that state from their ports.
pub fn has_carrier(address: IpAddr) -> bool {
    let is_running_with_address = |entry: InterfaceAddress| {
        let v4 = entry.address.as_ref().and_then(|it| it.as_sockaddr_in()).map(|it| IpAddr::V4(it.ip()));
        let v6 = entry.address.as_ref().and_then(|it| it.as_sockaddr_in6()).map(|it| IpAddr::V6(it.ip()));
        v4.or(v6) == Some(address) && entry.flags.contains(InterfaceFlags::IFF_RUNNING)
    };
    // If the query fails, the link is assumed to be up.
    getifaddrs().ok().is_none_or(|mut all| all.any(is_running_with_address))
}

/// The link states that an agent reports; `None` if it does not respond.
pub fn reported_by(agent: SocketAddr) -> Option<Vec<LinkState>> {
    let response = GetRequest {
        address: agent,
        host: "localhost",
        path: ROUTE,
        timeout: REQUEST_TIMEOUT,
        max_body: MAX_BODY_BYTES,
    }
    .send();
    serde_json::from_str(&response.ok().filter(|response| response.status == 200)?.body).ok()
}

/// The state of the local link with this address. Without the agent, only a lost carrier is detected.
pub fn state(address: IpAddr) -> LinkState {
    let reported = reported_by((Ipv4Addr::LOCALHOST, AGENT_PORT).into()).unwrap_or_default();
    let from_agent = reported.into_iter().find(|link| link.address == address);
    from_agent.unwrap_or_else(|| LinkState::from_carrier(None, address, has_carrier(address)))
}

pub fn probe(address: IpAddr) -> ProbeResult {
    let state = state(address);
    let warning = state.unconfirmed.then(|| Note::new(code::LINK_UNCONFIRMED).with("address", address));
    state
        .failure
        .map_or(ProbeResult { note: warning, ..ProbeResult::passed() }, |it| ProbeResult::failed(it.note(address)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unassigned_address_has_no_carrier() {
        assert!(has_carrier(Ipv4Addr::LOCALHOST.into()));
        assert!(!has_carrier(Ipv4Addr::new(192, 0, 2, 1).into()));
    }
}
