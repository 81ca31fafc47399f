//! The settings of a node's own network that pods depend on.

use wire::Resource;
use wire::query::{self, Query};

use crate::component::At;
use crate::shared::{kernel_settings, plain_file};

/// It sorts after `99-sysctl.conf`, the link through which systemd reads `/etc/sysctl.conf`.
const SYSCTL: &str = "/etc/sysctl.d/99-zz-quorate-kubernetes.conf";
/// The node daemon reloads NetworkManager when this file changes.
pub const NETWORK_MANAGER_CONFIG: &str = "/etc/NetworkManager/conf.d/quorate-kubernetes.conf";

/// Whether NetworkManager is installed.
pub(super) fn network_manager() -> Query<bool> {
    query::exists("/etc/NetworkManager/conf.d")
}

pub(super) fn resources(at: At<'_>) -> Vec<Resource> {
    let mut resources = kernel_settings(SYSCTL, include_str!("sysctl.conf"));
    if at.fact(&network_manager()) == Some(&true) {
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
            let answers = [(FactQuery::from(network_manager()).key(), Fact::Exists(installed))].into();
            let facts = Facts { answers, ..Facts::default() };
            let resources = resources(At { cluster: &cluster, host: &cluster.hosts[0], facts: &facts });
            assert_eq!(resources.iter().any(|it| it.key().ends_with(NETWORK_MANAGER_CONFIG)), installed);
        }
    }
}
