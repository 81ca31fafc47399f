//! The pod network: the traffic that firewalls must allow, and the attribution of failed probes to nodes.

use std::collections::{BTreeMap, BTreeSet};

use model::{Capability, Cluster, HostName, Kubernetes, NetworkPlugin};
use wire::kubernetes::{
    Check, DNS_UNANSWERED, NO_PROBE_POD, NodeOperation, PAUSE_IMAGE, PEERS_REACHED, PEERS_UNREACHED,
};
use wire::registry::abbreviated_list;
use wire::{FirewallRule, Note, Probe, ProbeKind, Traffic};

use crate::component::{NetworkCheck, NetworkCheckResult, ReportByHost};
use crate::shared::ids::KUBE_ADDONS;
use crate::shared::probe;

/// Calico's BGP, Cilium's health checks, and Calico's Typha.
const PLUGIN_TCP_PORTS: [u16; 3] = [179, 4240, 5473];
/// VXLAN of Calico, and of flannel and Cilium.
const PLUGIN_UDP_PORTS: [u16; 2] = [4789, 8472];

pub(super) fn firewall_rules(cluster: &Cluster) -> Vec<FirewallRule> {
    let Some(kubernetes) = &cluster.kubernetes else { return vec![] };
    let nodes: BTreeSet<_> = cluster.nodes().iter().map(|node| node.address).collect();
    // Another plugin may add its own rules or bypass netfilter, and the cluster file does not say which ports it uses.
    let other_plugin = kubernetes.plugin != NetworkPlugin::Bridge;
    let from_nodes = |what| FirewallRule { what, from: nodes.clone(), optional: other_plugin };
    let mut rules = vec![
        from_nodes(Traffic::Pods(kubernetes.pods.to_string())),
        FirewallRule { what: Traffic::PodsToHost(kubernetes.pods.to_string()), from: BTreeSet::new(), optional: true },
    ];
    if other_plugin {
        let tunnels = [Traffic::Tcp(PLUGIN_TCP_PORTS.into()), Traffic::Udp(PLUGIN_UDP_PORTS.into()), Traffic::IpInIp];
        rules.extend(tunnels.map(from_nodes));
    }
    rules
}

/// Announces these firewall rules to a cluster of an earlier release, which is recognized by its lack of the network
/// probe pods.
pub(super) fn firewall_remark(cluster: &Cluster, api: Option<&wire::kubernetes::ApiFacts>) -> Option<Note> {
    let is_due = cluster.firewall == model::Firewall::Managed && api?.lacks_network_probe;
    is_due.then(|| {
        Note::new("plan-kubernetes-firewall").with("what", wire::firewall::describe_ports(&firewall_rules(cluster)))
    })
}

pub(super) fn install_probe(kubernetes: &Kubernetes) -> NodeOperation {
    NodeOperation::NetworkProbe { image: format!("{}/{PAUSE_IMAGE}", kubernetes.image_repository) }
}

pub(super) fn network_probe(kubernetes: &Kubernetes) -> Probe {
    let check =
        Check::PodNetwork { dns: (kubernetes.service_ip(10), 53).into(), api: (kubernetes.service_ip(1), 443).into() };
    probe(KUBE_ADDONS, "network", ProbeKind::Kubernetes(check))
}

pub(super) fn network_check(cluster: &Cluster) -> Option<NetworkCheck> {
    let probe = network_probe(cluster.kubernetes.as_ref()?);
    let mut openings = firewall_rules(cluster);
    openings.retain(|opening| !matches!(opening.what, Traffic::PodsToHost(_)));
    Some(NetworkCheck {
        name: "network",
        probe,
        evaluate,
        required_traffic: openings,
        firewall_note_code: "kubernetes-pods-firewalled",
        capability: Capability::Workloads,
        providers: cluster.workers().iter().map(|host| host.name.clone()).collect(),
    })
}

/// Lists the ready nodes that have no probe pod.
pub(super) fn unchecked_nodes_note(reports: &ReportByHost) -> Option<Note> {
    let without_pod = reports.iter().filter(|(_, report)| report.readings.contains_key(NO_PROBE_POD));
    let nodes: Vec<_> = without_pod.map(|(host, _)| host.to_string()).collect();
    (!nodes.is_empty()).then(|| Note::new("kubernetes-pods-unchecked").with("nodes", abbreviated_list(&nodes)))
}

/// One attempt to reach a pod on another node.
struct Attempt<'r> {
    from: &'r str,
    to: &'r str,
    succeeded: bool,
}

/// Attributes failed attempts to nodes. A node is isolated if all attempts from it, or all attempts to it, have failed.
/// Those failures are not attributed to other nodes.
fn evaluate(reports: &ReportByHost) -> NetworkCheckResult {
    let checked: BTreeMap<&str, _> = reports
        .iter()
        .filter(|(_, report)| report.readings.contains_key(PEERS_REACHED))
        .map(|(host, report)| (host.as_str(), &report.readings))
        .collect();
    let listed = |node: &str, reading: &str| -> Vec<&str> {
        let names = checked.get(node).and_then(|readings| readings.get(reading)).map_or("", String::as_str);
        checked.keys().copied().filter(|other| names.split(' ').any(|name| name == *other)).collect()
    };
    let mut attempts = Vec::new();
    for from in checked.keys().copied() {
        for (reading, succeeded) in [(PEERS_REACHED, true), (PEERS_UNREACHED, false)] {
            attempts.extend(listed(from, reading).into_iter().map(|to| Attempt { from, to, succeeded }));
        }
    }
    let is_isolated = |node: &&str| {
        let outgoing = attempts.iter().filter(|it| it.from == *node).map(|it| it.succeeded).max();
        let incoming = attempts.iter().filter(|it| it.to == *node).map(|it| it.succeeded).max();
        outgoing == Some(false) || incoming == Some(false)
    };
    let isolated: BTreeSet<&str> = checked.keys().copied().filter(is_isolated).collect();
    let mut result = NetworkCheckResult::default();
    for node in checked.keys().copied() {
        let connected = |reading| -> Vec<String> {
            listed(node, reading).into_iter().filter(|other| !isolated.contains(other)).map(str::to_owned).collect()
        };
        let unreached = connected(PEERS_UNREACHED);
        let fault = if isolated.contains(node) {
            result.suspects.insert(node.into());
            Some(Note::new("kubernetes-pods-isolated"))
        } else if !unreached.is_empty() {
            result.suspects.extend(unreached.iter().map(String::as_str).chain([node]).map(HostName::from));
            Some(Note::new("kubernetes-pods-unreachable").with("peers", abbreviated_list(&unreached)))
        } else {
            // If all DNS servers are on failed nodes, those nodes are the cause.
            (!connected(DNS_UNANSWERED).is_empty()).then(|| Note::new("kubernetes-pods-no-dns"))
        };
        result.hosts.insert(node.into(), fault);
    }
    result
}

#[cfg(test)]
mod tests {
    use wire::ProbeReport;

    use super::*;

    /// The faults and suspects among the nodes a to d. `failed` lists attempts such as `ab`; `dns` maps a node whose query
    /// failed to the nodes of the servers.
    fn evaluated(reporting: &str, failed: &str, dns: &[(char, &str)]) -> (String, String) {
        let report = |node: char| {
            let peers = |fails: bool| {
                let peers =
                    "abcd".chars().filter(|peer| *peer != node && failed.contains(&format!("{node}{peer}")) == fails);
                peers.map(String::from).collect::<Vec<_>>().join(" ")
            };
            let mut readings =
                BTreeMap::from([(PEERS_REACHED.to_owned(), peers(false)), (PEERS_UNREACHED.to_owned(), peers(true))]);
            readings
                .extend(dns.iter().filter(|it| it.0 == node).map(|it| (DNS_UNANSWERED.to_owned(), it.1.to_owned())));
            let (component, name) = (KUBE_ADDONS.to_owned(), "network".to_owned());
            (
                HostName::from(node.to_string().as_str()),
                ProbeReport { component, name, ok: true, note: None, readings, took_ms: 1 },
            )
        };
        let result = evaluate(&reporting.chars().map(report).collect());
        let faults = result.hosts.iter().filter_map(|(host, note)| Some(format!("{host} {}", note.as_ref()?)));
        let faults = faults.collect::<Vec<_>>().join("; ").replace("kubernetes-pods-", "");
        (faults, result.suspects.iter().map(HostName::as_str).collect())
    }

    #[test]
    fn a_pod_network_fault_is_reported_only_for_the_node_that_causes_it() {
        for (case, reporting, failed, dns, faults, suspects) in [
            ("healthy", "abcd", "", &[][..], "", ""),
            ("both directions", "abcd", "ad bd cd da db dc", &[('d', "a b")], "d isolated", "d"),
            ("inbound only", "abcd", "ad bd cd", &[], "d isolated", "d"),
            ("outbound only", "abcd", "da db dc", &[], "d isolated", "d"),
            ("one route", "abcd", "ab", &[], "a unreachable peers=b", "ab"),
            ("a node is down", "abc", "ad bd cd", &[], "", ""),
            ("DNS was on that node", "abc", "ad bd cd", &[('a', "d")], "", ""),
            ("DNS is on the isolated node", "abcd", "ad bd cd", &[('a', "d")], "d isolated", "d"),
            ("only DNS", "abcd", "", &[('a', "b c")], "a no-dns", ""),
            ("the last node", "a", "ab ac ad", &[], "", ""),
        ] {
            assert_eq!(evaluated(reporting, failed, dns), (faults.to_owned(), suspects.to_owned()), "{case}");
        }
    }

    #[test]
    fn a_ready_node_without_a_probe_pod_is_reported_as_unchecked() {
        let report = |(node, reading): (&str, &str)| {
            let (component, name) = (KUBE_ADDONS.to_owned(), "network".to_owned());
            let readings = BTreeMap::from([(reading.to_owned(), String::new())]);
            (HostName::from(node), ProbeReport { component, name, ok: true, note: None, readings, took_ms: 1 })
        };
        let mut reports = ReportByHost::from([("a", PEERS_REACHED), ("b", NO_PROBE_POD)].map(report));
        assert_eq!(unchecked_nodes_note(&reports).unwrap().args["nodes"], "b");
        assert_eq!(evaluate(&reports).hosts.len(), 1);
        reports.remove(&HostName::from("b"));
        assert_eq!(unchecked_nodes_note(&reports), None);
    }

    #[test]
    fn only_the_bridge_plugin_has_required_firewall_rules() {
        let mut cluster = model::parse(include_str!("../../../../examples/kubernetes.yaml")).unwrap();
        let described = |cluster: &Cluster| {
            let (optional, required): (Vec<_>, Vec<_>) =
                firewall_rules(cluster).into_iter().partition(|it| it.optional);
            [required, optional].map(|rules| wire::firewall::describe_ports(&rules).replace("10.244.0.0/16", "pods"))
        };
        assert_eq!(described(&cluster), ["pods (FORWARD)", "pods (INPUT)"]);
        cluster.kubernetes.as_mut().unwrap().plugin = NetworkPlugin::None;
        assert_eq!(
            described(&cluster),
            ["", "179, 4240, 5473, 4789/udp, 8472/udp, pods (FORWARD), pods (INPUT), IP-in-IP"]
        );
        cluster.kubernetes = None;
        assert!(firewall_rules(&cluster).is_empty() && network_check(&cluster).is_none());
    }
}
