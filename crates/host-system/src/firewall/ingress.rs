//! Evaluates the firewall per ingress interface, for hosts with service networks. Rules often differ by interface, as
//! with firewalld's zones.

use std::collections::BTreeSet;
use std::net::IpAddr;

use ipnet::IpNet;
use wire::facts::Interface;
use wire::{FirewallRule, Traffic};

use super::rules::{Condition, Table};
use super::{Blocked, addresses};

/// An interface on which other hosts of the cluster connect.
pub(super) struct Ingress<'i> {
    pub(super) interface: &'i str,
    pub(super) subnet: IpNet,
}

/// The interfaces whose own address is a source in one of the required rules (`openings`). The interface with the
/// cluster address comes first.
pub(super) fn ingress_interfaces<'i>(interfaces: &'i [Interface], openings: &[FirewallRule]) -> Vec<Ingress<'i>> {
    let locate = |source: &IpAddr| {
        interfaces.iter().find_map(|interface| {
            let (_, prefix) = interface.addresses.iter().find(|(own, _)| own == source)?;
            Some(Ingress { interface: &interface.name, subnet: IpNet::new(*source, *prefix).ok()?.trunc() })
        })
    };
    let mut seen = BTreeSet::new();
    openings.iter().flat_map(|opening| &opening.from).filter_map(locate).filter(|it| seen.insert(it.subnet)).collect()
}

/// Whether a required rule applies to the interface of a subnet. Clients may come from anywhere.
pub(super) fn applies_to_subnet(opening: &FirewallRule, subnet: IpNet) -> bool {
    opening.from.is_empty() || opening.from.iter().any(|source| subnet.contains(source))
}

/// The required traffic that the tables block on any interface.
pub(super) fn evaluate_per_interface(
    tables: &[Table],
    interfaces: &[Interface],
    openings: &[FirewallRule],
) -> Option<Blocked> {
    let (own, arrivals) = (addresses(interfaces), ingress_interfaces(interfaces, openings));
    if arrivals.len() < 2 {
        return super::evaluate_tables(tables, &own, openings);
    }
    let (pod_openings, host_openings): (Vec<_>, Vec<_>) =
        openings.iter().cloned().partition(|it| matches!(it.what, Traffic::Pods(_) | Traffic::PodsToHost(_)));
    let evaluate = |arrival: &Ingress<'_>| {
        let tables: Vec<_> = tables.iter().map(|table| resolve_for_interface(table, arrival.interface)).collect();
        let openings: Vec<_> =
            host_openings.iter().filter(|it| applies_to_subnet(it, arrival.subnet)).cloned().collect();
        super::evaluate_tables(&tables, &own, &openings)
    };
    arrivals.iter().filter_map(evaluate).chain(super::evaluate_tables(tables, &own, &pod_openings)).reduce(
        |mut all, more| {
            // If several firewalls block traffic, only the first is reported until it has been opened.
            if more.frontend == all.frontend {
                let new: Vec<_> = more.refused.into_iter().filter(|opening| !all.refused.contains(opening)).collect();
                all.refused.extend(new);
                all.location.chains.extend(more.location.chains);
                all.location.forward_chains.extend(more.location.forward_chains);
            }
            all
        },
    )
}

/// The table with its interface conditions resolved, for packets from this interface or from the host itself.
fn resolve_for_interface(table: &Table, interface: &str) -> Table {
    let mut table = table.clone();
    table
        .chains
        .values_mut()
        .flatten()
        .flat_map(|rule| &mut rule.conditions)
        .for_each(|test| resolve_condition(test, interface));
    table
}

fn resolve_condition(condition: &mut Condition, interface: &str) {
    match condition {
        Condition::Not(inner) => resolve_condition(inner, interface),
        // Without names, the rule has an interface index, which is not resolved.
        Condition::Interface(names) if !names.is_empty() => {
            let matches_name = |wanted: &str| {
                names
                    .iter()
                    .any(|name| name.strip_suffix(['+', '*']).map_or(name == wanted, |it| wanted.starts_with(it)))
            };
            let is_local = Condition::Interface(vec!["lo".to_owned()]);
            *condition = match (matches_name(interface), matches_name("lo")) {
                (true, false) => Condition::Not(Box::new(is_local)),
                (false, true) => is_local,
                // A constant, because only the first packet of a connection is evaluated.
                (both, _) => Condition::State(both),
            };
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::super::frontends::{Frontend, RuleLocation, has_rule};
    use super::super::iptables;
    use super::*;

    fn opening(port: u16, network: Option<u8>) -> FirewallRule {
        let from = network.into_iter().flat_map(|network| [1, 2].map(|host| IpAddr::from([10, 0, network, host])));
        FirewallRule::required(Traffic::Tcp([port].into()), from.collect())
    }

    fn openings() -> [FirewallRule; 3] {
        [opening(2379, Some(0)), opening(80, None), opening(9346, Some(1))]
    }

    #[test]
    fn a_trusted_interface_does_not_hide_ports_blocked_on_another() {
        let interface =
            |name: &str, network| Interface { name: name.into(), addresses: vec![([10, 0, network, 1].into(), 24)] };
        let interfaces = [interface("bond0.7", 1), interface("eth0", 0)];
        for (trusted, expected) in [("eth0", "80, 9346"), ("bond+", "80, 2379"), ("eth1", "80, 2379, 9346")] {
            let rules = format!(
                "*filter\n:INPUT DROP [0:0]\n-A INPUT -i lo -j ACCEPT\n-A INPUT -i {trusted} -j ACCEPT\nCOMMIT\n"
            );
            let tables = [iptables::parse_filter_table(&rules, false).unwrap()];
            assert_eq!(
                wire::firewall::describe_ports(
                    &evaluate_per_interface(&tables, &interfaces, &openings()).unwrap().refused
                ),
                expected,
                "{trusted}"
            );
        }
    }

    #[test]
    fn the_zone_of_a_service_network_gets_only_its_own_rules() {
        let service_zones = vec![(Some("public".to_owned()), "10.0.1.0/24".parse().unwrap())];
        let place = RuleLocation { zone: Some("internal".to_owned()), service_zones, ..RuleLocation::default() };
        let lines = Frontend::Firewalld.allow_commands(&openings(), &place);
        let has = |zone: &str, port: &str| lines.iter().any(|line| line.contains(zone) && line.contains(port));
        assert!(has("=internal", "\"2379\"") && has("=public", "\"9346\"") && has("=public", "\"80\""), "{lines:?}");
        assert!(!has("=public", "\"2379\""), "{lines:?}");
    }

    #[test]
    fn has_rule_matches_the_default_zone_by_name_or_as_none() {
        for (wanted_in, opened_in, is_kept) in [
            (None, None, true),
            (Some("public"), None, true),
            (None, Some("public"), true),
            (Some("internal"), None, false),
            (None, Some("internal"), false),
        ] {
            let wanted = BTreeMap::from([(wanted_in.map(str::to_owned), vec!["rule".to_owned()])]);
            assert_eq!(has_rule(&wanted, opened_in, "public", "rule"), is_kept, "{wanted_in:?} {opened_in:?}");
            assert!(!has_rule(&wanted, opened_in, "public", "another rule"));
        }
    }
}
