//! The settings of a node's own network that pods depend on.

use wire::Resource;
use wire::query::{self, Query};

use crate::component::HostFacts;
use crate::shared::{kernel_settings, plain_file};

/// The name sorts after `99-sysctl.conf`, the link through which systemd reads `/etc/sysctl.conf`.
const SYSCTL_FILE: &str = "/etc/sysctl.d/99-zz-quorate-kubernetes.conf";
/// The node daemon reloads NetworkManager when this file changes.
pub const NETWORK_MANAGER_CONFIG: &str = "/etc/NetworkManager/conf.d/quorate-kubernetes.conf";

/// The MTU that the bridge plugin uses unless it is given one.
const DEFAULT_MTU: u32 = 1500;

pub(super) fn routes_query() -> Query<Option<String>> {
    query::file("/proc/net/route")
}

/// The MTU for pods, if the path to other nodes or to the default gateway needs a smaller one than the default. Pods do
/// not get jumbo frames, because other networks rarely carry them.
pub(super) fn pod_mtu(at: HostFacts<'_>) -> Option<u32> {
    let outbound = at.fact(&routes_query()).and_then(|table| default_interface(table.as_ref()?));
    let mtus = at.interface().into_iter().chain(outbound).filter_map(|name| at.facts.mtus.get(name).copied());
    mtus.min().filter(|mtu| *mtu < DEFAULT_MTU)
}

/// The interface of the default route with the lowest metric.
fn default_interface(table: &str) -> Option<&str> {
    let defaults = table.lines().filter_map(|line| match line.split_whitespace().collect::<Vec<_>>()[..] {
        [name, "00000000", _, _, _, _, metric, "00000000", ..] => Some((metric.parse::<u32>().ok()?, name)),
        _ => None,
    });
    defaults.min().map(|(_, name)| name)
}

/// Whether NetworkManager is installed.
pub(super) fn network_manager_query() -> Query<bool> {
    query::exists("/etc/NetworkManager/conf.d")
}

pub(super) fn resources(at: HostFacts<'_>) -> Vec<Resource> {
    let mut resources = kernel_settings(SYSCTL_FILE, include_str!("sysctl.conf"));
    if at.fact(&network_manager_query()) == Some(&true) {
        resources.push(plain_file(NETWORK_MANAGER_CONFIG, include_str!("network-manager.conf").to_owned(), vec![]));
    }
    resources
}

#[cfg(test)]
mod tests {
    use wire::{Fact, FactQuery, Facts};

    use super::*;

    #[test]
    fn network_manager_is_configured_only_where_it_is_installed() {
        let cluster = model::parse(include_str!("../../../../examples/kubernetes.yaml")).unwrap();
        for installed in [false, true] {
            let answers = [(FactQuery::from(network_manager_query()).key(), Fact::Exists(installed))].into();
            let facts = Facts { answers, ..Facts::default() };
            let resources = resources(HostFacts { cluster: &cluster, host: &cluster.hosts[0], facts: &facts });
            assert_eq!(resources.iter().any(|it| it.key().ends_with(NETWORK_MANAGER_CONFIG)), installed);
        }
    }
}
