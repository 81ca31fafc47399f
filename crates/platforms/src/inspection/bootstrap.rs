//! Checks that every host resolves DCE's bootstrap name through DNS to the primary bootstrap host (DCE-1, DCE-3,
//! DCE-4).

use std::net::IpAddr;

use model::{Cluster, Host, PlatformKind, Role};
use wire::query::{Output, Query};
use wire::{FactQuery, Note};

use super::check::{Check, command_query, is_platform, reachable_hosts};
use super::{coredns, single_host};
use crate::component::ClusterFacts;

fn name(cluster: &Cluster) -> Option<&str> {
    coredns::bootstrap_name(cluster).filter(|_| is_platform(cluster, PlatformKind::Dce))
}

fn query(name: &str) -> Query<Output> {
    command_query(&["getent", "ahosts", name])
}

pub(super) fn queries(view: ClusterFacts<'_>, _host: &Host) -> Vec<FactQuery> {
    name(view.cluster).map(|name| query(name).into()).into_iter().collect()
}

pub(super) fn check(view: ClusterFacts<'_>) -> Option<Check> {
    let (name, pair) = (name(view.cluster)?, view.cluster.with_role(Role::Bootstrap));
    let primary = pair.first()?;
    let problem = |host: &Host| {
        let found = view.fact(&host.name, &query(name))?.as_ref().ok();
        let found = found.and_then(|text| text.split_whitespace().next()?.parse::<IpAddr>().ok());
        let note = match found {
            _ if single_host::in_hosts_file(view, host, name).is_some() => Note::new("platform-name-pinned"),
            Some(address) if address == primary.address => return Some(None),
            Some(address) if pair.iter().any(|standby| standby.address == address) => {
                Note::new("platform-name-standby")
            }
            Some(address) => Note::new("platform-name-elsewhere").with("found", address),
            None => Note::new("platform-name-unknown"),
        };
        Some(Some((host.name.clone(), note.with("name", name).with("address", primary.address))))
    };
    Check::from_items("name", reachable_hosts(view).filter_map(problem))
}
