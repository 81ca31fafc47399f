//! Shortens the host table of a large cluster, so that the hosts with problems stand out.

use std::collections::BTreeMap;

use model::Role;
use planner::health::{HostHealth, State};

/// Up to this size, a cluster's hosts are all listed.
const SMALL_CLUSTER: usize = 20;
/// Up to this many healthy hosts with the same roles are listed, which keeps the control hosts visible.
const SMALL_GROUP: usize = 5;

/// Returns the hosts to list, and the counts by role set of the omitted hosts, which are all healthy.
pub(super) fn split(hosts: &[HostHealth], list_all: bool) -> (Vec<&HostHealth>, BTreeMap<&[Role], usize>) {
    let is_healthy = |host: &HostHealth| host.reached && host.state == State::Healthy;
    let mut groups: BTreeMap<&[Role], usize> = BTreeMap::new();
    if !list_all && hosts.len() > SMALL_CLUSTER {
        for host in hosts.iter().filter(|host| is_healthy(host)) {
            *groups.entry(host.roles.as_slice()).or_default() += 1;
        }
        groups.retain(|_, count| *count > SMALL_GROUP);
    }
    let listed = hosts.iter().filter(|host| !(is_healthy(host) && groups.contains_key(host.roles.as_slice())));
    (listed.collect(), groups)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn only_healthy_hosts_of_large_groups_are_summarised() {
        let host = |number: usize| HostHealth {
            host: format!("n{number}").as_str().into(),
            address: String::new(),
            roles: vec![if number <= 3 { Role::Control } else { Role::Compute }],
            reached: number != 7,
            state: match number {
                7 => State::Lost,
                9 => State::Degraded,
                _ => State::Healthy,
            },
            leads: BTreeSet::new(),
            build: None,
            isolated: false,
            notes: vec![],
        };
        let hosts: Vec<_> = (1..=21).map(host).collect();
        let (listed, groups) = split(&hosts, false);
        assert_eq!(Vec::from_iter(listed.iter().map(|host| host.host.as_str())), ["n1", "n2", "n3", "n7", "n9"]);
        assert_eq!(groups, BTreeMap::from([(&[Role::Compute][..], 16)]));
        for (hosts, list_all) in [(&hosts[..], true), (&hosts[..20], false)] {
            let (listed, groups) = split(hosts, list_all);
            assert_eq!((listed.len(), groups.len()), (hosts.len(), 0));
        }
    }
}
