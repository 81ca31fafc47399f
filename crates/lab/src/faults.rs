//! Network faults, and the nftables ruleset that implements them.
//!
//! The ruleset is rendered from the whole state and replaced in one transaction, so cutting, healing and restarting
//! hosts in any order cannot leave a rule behind. Interfaces are matched by name, so a network fault (a [`Cut`])
//! outlives the host's restart.

use std::collections::BTreeSet;

use wire::fault::FLAP_CYCLE;

use crate::Result;
use crate::command::{new_command, run};
use crate::names::Names;
use crate::state::{Cut, HostState, Power};

/// The name of the operator's machine in a [`Cut`].
pub const OPERATOR: &str = "operator";

/// Whether all the host's traffic is dropped, because it is cut off, paused or dead.
pub fn is_isolated(host: &HostState, cuts: &[Cut]) -> bool {
    host.power != Power::On || cuts.iter().any(|c| matches!(c, Cut::Host(name) if *name == host.name))
}

/// Whether the link of a host, or of the operator, to a network is cut.
pub fn is_link_cut(name: &str, number: usize, cuts: &[Cut]) -> bool {
    cuts.iter().any(|cut| matches!(cut, Cut::Link { host, network, .. } if host == name && *network == number))
}

/// The peers from which a [`Cut::Between`] separates a host.
pub fn partitioned_peers(host: &str, cuts: &[Cut]) -> Vec<String> {
    let mut others = BTreeSet::new();
    for cut in cuts {
        let Cut::Between(a, b) = cut else { continue };
        for (side, other_side) in [(a, b), (b, a)] {
            if side.iter().any(|h| h == host) {
                others.extend(other_side.iter().cloned());
            }
        }
    }
    others.into_iter().collect()
}

/// Renders the nftables ruleset for these hosts and cuts.
pub fn ruleset(names: &Names, hosts: &[HostState], cuts: &[Cut]) -> String {
    let table = names.bridge();
    let interface_of = |name: &str, network: usize| {
        let host = hosts.iter().find(|h| h.name == name && h.networks().any(|number| number == network))?;
        Some(quoted(&names.host_interface(host.index, network)))
    };
    let (mut isolated_interfaces, mut between, mut operator) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for (host, network) in hosts.iter().flat_map(|host| host.networks().map(move |network| (host, network))) {
        let own_interface = quoted(&names.host_interface(host.index, network));
        for other in partitioned_peers(&host.name, cuts) {
            match interface_of(&other, network) {
                Some(peer_interface) => _ = between.insert(format!("{own_interface} . {peer_interface}")),
                None if other == OPERATOR => _ = operator.insert(own_interface.clone()),
                None => {}
            }
        }
        if is_link_cut(OPERATOR, network, cuts) {
            operator.insert(own_interface.clone());
        }
        if is_isolated(host, cuts) || is_link_cut(&host.name, network, cuts) {
            isolated_interfaces.insert(own_interface);
        }
    }
    let chains = [
        chain("entering", "prerouting", "iifname", &isolated_interfaces),
        chain("leaving", "postrouting", "oifname", &isolated_interfaces),
        chain("between", "forward", "iifname . oifname", &between),
        chain("to_operator", "input", "iifname", &operator),
        chain("from_operator", "output", "oifname", &operator),
        impairment_chains(names, hosts, cuts),
    ]
    .concat();
    // Adding before deleting makes the deletion succeed whether or not the table exists.
    let reset = format!("add table bridge {table}\ndelete table bridge {table}\n");
    if chains.is_empty() { reset } else { format!("{reset}table bridge {table} {{\n{chains}}}\n") }
}

fn impairment_chains(names: &Names, hosts: &[HostState], cuts: &[Cut]) -> String {
    let chains = |(number, cut): (usize, &Cut)| {
        let Cut::Impaired { host, impairment } = cut else { return None };
        let (host, name) = (hosts.iter().find(|it| it.name == *host)?, format!("impair{number}"));
        let interfaces: Vec<_> =
            host.networks().map(|network| quoted(&names.host_interface(host.index, network))).collect();
        let interfaces = interfaces.join(", ");
        let hook = |hook: &str, key: &str, action: &str| {
            format!(
                "  chain {name}_{hook} {{ type filter hook {hook} priority -300; {key} {{ {interfaces} }} {action}; }}\n"
            )
        };
        let jump = format!("jump {name}");
        Some(match impairment.selector() {
            Some(selector) => hook("forward", "oifname", &format!("{selector} drop")),
            None => {
                flapping_rules(&name) + &hook("prerouting", "iifname", &jump) + &hook("postrouting", "oifname", &jump)
            }
        })
    };
    cuts.iter().enumerate().filter_map(chains).collect()
}

/// The rules of a flapping link. Two expiring set elements are the timers, so no process has to switch the rules.
fn flapping_rules(name: &str) -> String {
    let (down, cycle) = (FLAP_CYCLE.0.as_secs(), (FLAP_CYCLE.0 + FLAP_CYCLE.1).as_secs());
    format!(
        "  set {name}_cycle {{ type mark; flags dynamic,timeout; timeout {cycle}s; }}
  set {name}_down {{ type mark; flags dynamic,timeout; timeout {down}s; }}
  chain {name} {{
    meta mark & 0 != @{name}_cycle add @{name}_cycle {{ meta mark & 0 }} add @{name}_down {{ meta mark & 0 }}
    meta mark & 0 @{name}_down drop
  }}\n"
    )
}

/// A chain that drops the packets that match any of the elements. Empty if there are no elements.
fn chain(name: &str, hook: &str, key: &str, elements: &BTreeSet<String>) -> String {
    if elements.is_empty() {
        return String::new();
    }
    let elements = elements.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
    format!(
        "  chain {name} {{\n    type filter hook {hook} priority -300; policy accept;\n    \
         {key} {{ {elements} }} drop\n  }}\n"
    )
}

fn quoted(name: &str) -> String {
    format!("\"{name}\"")
}

/// Replaces the lab's nftables ruleset.
pub fn apply(names: &Names, hosts: &[HostState], cuts: &[Cut]) -> Result<()> {
    run("updating the lab's network partitions", "nft", &["-f", "-"], ruleset(names, hosts, cuts).as_bytes())?;
    Ok(())
}

/// Removes the lab's table, if it exists.
pub fn remove(names: &Names) -> Result<()> {
    apply(names, &[], &[])
}

/// The tables of all labs on this machine.
pub fn tables() -> Vec<String> {
    let Ok(output) = new_command("nft").args(["list", "tables", "bridge"]).output() else { return Vec::new() };
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    text.lines().filter_map(|l| l.strip_prefix("table bridge ").map(|t| t.trim().to_owned())).collect()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::state::HostKind;

    fn hosts() -> Vec<HostState> {
        (1..=3)
            .map(|index| HostState {
                name: format!("node{index}"),
                address: [10, 88, 0, 10 + index as u8].into(),
                links: [].into(),
                index,
                kind: HostKind::Container,
                size: crate::VmSize::default(),
                power: Power::On,
            })
            .collect()
    }

    fn rules(hosts: &[HostState], cuts: &[Cut]) -> String {
        let names = Names::new(Path::new("/state"), "default");
        ruleset(&names, hosts, cuts).replace(&names.bridge(), "LAB")
    }

    #[test]
    fn the_ruleset_has_no_table_without_faults() {
        assert_eq!(rules(&hosts(), &[]), "add table bridge LAB\ndelete table bridge LAB\n");
    }

    #[test]
    fn a_partition_drops_traffic_in_both_directions() {
        let text = rules(&hosts(), &[Cut::Between(vec!["node1".into()], vec!["node2".into(), OPERATOR.into()])]);
        let expected = "\
add table bridge LAB
delete table bridge LAB
table bridge LAB {
  chain between {
    type filter hook forward priority -300; policy accept;
    iifname . oifname { \"vb-LAB-001\" . \"vb-LAB-002\", \"vb-LAB-002\" . \"vb-LAB-001\" } drop
  }
  chain to_operator {
    type filter hook input priority -300; policy accept;
    iifname { \"vb-LAB-001\" } drop
  }
  chain from_operator {
    type filter hook output priority -300; policy accept;
    oifname { \"vb-LAB-001\" } drop
  }
}
";
        assert_eq!(text, expected);
    }

    #[test]
    fn host_isolation_affects_all_networks_and_a_link_fault_only_one() {
        let mut hosts = hosts();
        hosts[0].links.insert(1, [10, 88, 1, 11].into());
        let link = |host: &str| Cut::Link { host: host.to_owned(), network: 1, unplugged: false };
        for (cut, chain, dropped) in [
            (Cut::Host("node1".into()), "entering", "\"v1-LAB-001\", \"vb-LAB-001\""),
            (link("node1"), "entering", "\"v1-LAB-001\""),
            (link(OPERATOR), "to_operator", "\"v1-LAB-001\""),
        ] {
            let text = rules(&hosts, &[cut]);
            assert!(text.contains(chain) && text.contains(&format!("iifname {{ {dropped} }} drop")), "{text}");
        }
    }

    #[test]
    fn a_paused_host_is_isolated_and_resuming_it_keeps_other_faults() {
        let mut hosts = hosts();
        hosts[1].power = Power::Paused;
        let cuts = [Cut::Host("node1".into())];
        let text = rules(&hosts, &cuts);
        assert!(text.contains("iifname { \"vb-LAB-001\", \"vb-LAB-002\" } drop"), "{text}");
        hosts[1].power = Power::On;
        let text = rules(&hosts, &cuts);
        assert!(text.contains("oifname { \"vb-LAB-001\" } drop"), "{text}");
        assert!(!text.contains("vb-LAB-002"), "{text}");
    }
}
