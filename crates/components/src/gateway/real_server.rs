//! A gateway as a real server behind LVS directors.

use minijinja::context;
use model::Role;
use wire::{Resource, UnitEffect};

use crate::component::HostFacts;
use crate::shared::{kernel_settings, placement, render, unit_with_file};

const UNIT: &str = "quorate-real-server.service";

/// Assigns the virtual IPs to a gateway behind directors without announcing them (RA16-18). IP forwarding is unchanged.
pub(crate) fn desired(at: HostFacts<'_>) -> Vec<Resource> {
    let addresses: Vec<_> = placement::lvs_endpoints(at.cluster).map(|(_, vip, _)| vip.address.to_string()).collect();
    if addresses.is_empty() || !at.host.roles.contains(&Role::Gateway) {
        return vec![];
    }
    let mut resources =
        kernel_settings("/etc/sysctl.d/91-quorate-real-server.conf", include_str!("91-quorate-real-server.conf"));
    resources.extend(unit_with_file(
        UNIT,
        render(include_str!("real-server.service.j2"), context! { addresses }),
        UnitEffect::Reload,
    ));
    resources
}
