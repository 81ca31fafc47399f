//! Checks that compare hosts: each must be a distinct machine.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use model::HostName;
use wire::{Facts, Note};

use super::{Check, Severity};

/// Reports hosts of the file that are the same machine, and machines that share a value that must be unique.
pub(super) fn check_unique_hosts(check: &mut Check<'_>) {
    let machines = shared_values(
        check,
        |f| vec![(&f.machine_id, &f.boot_id)],
        |(machine, boot)| !machine.is_empty() && !boot.is_empty(),
    );
    // All other values of one machine are equal too, and reporting them would hide the cause.
    let explained: BTreeSet<&HostName> = machines.values().flatten().copied().collect();
    for hosts in machines.values() {
        check.add_for_cluster(Severity::Error, Note::new("preflight-same-machine").with("hosts", names(hosts)));
    }

    let duplicates = [
        ("preflight-same-hostname", shared_values(check, |f| vec![f.hostname.to_ascii_lowercase()], |n| !n.is_empty())),
        ("preflight-same-machine-id", shared_values(check, |f| vec![f.machine_id.clone()], |n| !n.is_empty())),
        ("preflight-same-address", shared_values(check, |f| addresses(check, f), |_| true)),
    ];
    for (code, groups) in duplicates {
        for (value, hosts) in groups {
            if !hosts.iter().all(|h| explained.contains(h)) {
                check.add_for_cluster(
                    Severity::Error,
                    Note::new(code).with("value", value).with("hosts", names(&hosts)),
                );
            }
        }
    }
}

/// The values that several hosts share, with these hosts.
fn shared_values<'a, T: Ord>(
    check: &Check<'a>,
    values: impl Fn(&'a Facts) -> Vec<T>,
    is_relevant: impl Fn(&T) -> bool,
) -> BTreeMap<T, Vec<&'a HostName>> {
    let mut groups: BTreeMap<T, Vec<&HostName>> = BTreeMap::new();
    for (host, facts) in check.hosts() {
        let values: BTreeSet<T> = values(facts).into_iter().filter(&is_relevant).collect();
        for value in values {
            groups.entry(value).or_default().push(&host.name);
        }
    }
    groups.retain(|_, hosts| hosts.len() > 1);
    groups
}

/// A host's addresses in the cluster's networks. Duplicates are normal elsewhere, as on a container bridge, and for a
/// virtual IP during a failover.
fn addresses(check: &Check<'_>, facts: &Facts) -> Vec<String> {
    let is_cluster_address =
        |a: &IpAddr| check.cluster.networks.iter().any(|n| n.cidr.contains(a)) && !check.cluster.is_vip(*a);
    facts
        .interfaces
        .iter()
        .flat_map(|i| &i.addresses)
        .map(|(a, _)| a)
        .filter(|a| is_cluster_address(a))
        .map(ToString::to_string)
        .collect()
}

fn names(hosts: &[&HostName]) -> String {
    hosts.iter().map(|h| h.as_str()).collect::<Vec<_>>().join(", ")
}
