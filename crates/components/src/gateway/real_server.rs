//! A gateway as a real server behind IPVS directors.

use minijinja::context;
use model::Role;
use wire::{Resource, UnitEffect};

use crate::component::At;
use crate::shared::{kernel_settings, own_unit, placement, render};

const UNIT: &str = "quorate-real-server.service";

/// What a gateway needs behind directors (RA16-18): their addresses, of which it tells nobody. Forwarding stays as it is.
pub(crate) fn desired(at: At<'_>) -> Vec<Resource> {
    let addresses: Vec<_> = placement::lvs_endpoints(at.cluster).map(|(_, vip, _)| vip.address.to_string()).collect();
    if addresses.is_empty() || !at.host.roles.contains(&Role::Gateway) {
        return vec![];
    }
    let mut resources =
        kernel_settings("/etc/sysctl.d/91-quorate-real-server.conf", include_str!("91-quorate-real-server.conf"));
    resources.extend(own_unit(
        UNIT,
        render(include_str!("real-server.service.j2"), context! { addresses }),
        UnitEffect::Reload,
    ));
    resources
}
