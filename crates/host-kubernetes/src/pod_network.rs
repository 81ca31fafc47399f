//! Probes the pod network from this node's probe pod, so that packets take the same path as those of other pods.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr, TcpStream};
use std::time::Duration;
use std::{fs, thread};

use host_system::{Error, netns};
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use serde_json::Value;
use wire::Note;
use wire::kubernetes::{DNS_UNANSWERED, NO_PROBE_POD, PEERS_REACHED, PEERS_UNREACHED};

use super::api::{self, items};
use super::probe_pods::{DNS_SERVICE, NAME, PORT};
use super::settings;

/// The number of nodes that each node probes, so that the cost grows linearly with the cluster.
const PEER_COUNT: usize = 6;
const TIMEOUT: Duration = Duration::from_millis(600);
/// Timeout for rechecking a peer that has just responded.
const RECHECK_TIMEOUT: Duration = Duration::from_millis(60);
/// Several queries, because the DNS Service sends each to a random pod, which may be on a failed node.
const DNS_QUERIES: usize = 8;
const DNS_NAME: &str = "kubernetes.default.svc.cluster.local";

/// Pod addresses by node.
type Pods = BTreeMap<String, IpAddr>;

/// Probes peer pods and DNS. An alert sees one node only, so it uses the result's note. `status` compares the lists of
/// reached peers from all nodes.
pub(super) fn probe(dns: SocketAddr, api_service: SocketAddr) -> Result<ProbeResult, Note> {
    let (node, api) = (settings().map_err(|error| error.note())?.name, api::node_client(Some(PROBE_TIMEOUT))?);
    let endpoints = |service: &str| {
        let found = api.get(&format!("/api/v1/namespaces/kube-system/endpoints/{service}"))?;
        Ok::<_, Note>(ready_pods(&found.unwrap_or_default()))
    };
    let pods = endpoints(NAME)?;
    let unchecked = || -> Result<ProbeResult, Note> {
        // Another probe reports a node that is not ready.
        let is_ready = api::check_node_ready(&node, api.get(&api::node_path(&node))?.as_ref()).is_ok();
        Ok(if is_ready { ProbeResult::passed().with_reading(NO_PROBE_POD, true) } else { ProbeResult::passed() })
    };
    let Some(own_address) = pods.get(&node) else { return unchecked() };
    let (dns_pods, peers) = (endpoints(DNS_SERVICE)?, peers(&pods, &node));
    let (seen, services_work) = thread::scope(|scope| {
        let services = scope.spawn(|| TcpStream::connect_timeout(&api_service, TIMEOUT).is_ok());
        (netns::run_in(*own_address, || probe_peers_and_dns(&peers, dns)), services.join().unwrap_or(false))
    });
    let seen = seen.map_err(|error| Error::file("cannot enter a network namespace in", "/run/netns")(error).note())?;
    // After a reboot, the API still lists the pod's previous address for a while.
    let Some((responded, resolves)) = seen else { return unchecked() };
    let names = |wanted: bool| {
        let matching = peers.iter().zip(&responded).filter(|(_, responded)| **responded == wanted);
        matching.map(|((name, _), _)| *name).collect::<Vec<_>>().join(" ")
    };
    let mut result =
        ProbeResult::passed().with_reading(PEERS_REACHED, names(true)).with_reading(PEERS_UNREACHED, names(false));
    // Other probes report an unready CoreDNS and a broken kube-proxy.
    if !resolves && !dns_pods.is_empty() && services_work {
        result = result.with_reading(DNS_UNANSWERED, dns_pods.into_keys().collect::<Vec<_>>().join(" "));
        result.note = Some(Note::new("kubernetes-pods-no-dns"));
    }
    if !peers.is_empty() && !responded.contains(&true) {
        result.note = Some(Note::new("kubernetes-pods-isolated"));
    }
    Ok(result)
}

/// The pods in an Endpoints object, except those that are starting, terminating, or on a node that is not ready.
fn ready_pods(endpoints: &Value) -> Pods {
    let addresses = items(&endpoints["subsets"]).flat_map(|subset| items(&subset["addresses"]));
    addresses.filter_map(|it| Some((it["nodeName"].as_str()?.to_owned(), it["ip"].as_str()?.parse().ok()?))).collect()
}

/// The next [`PEER_COUNT`] nodes in a ring, so that every node is probed by the same number of nodes.
fn peers<'p>(pods: &'p Pods, node: &str) -> Vec<(&'p str, IpAddr)> {
    let all = pods.iter().map(|(name, address)| (name.as_str(), *address));
    all.clone().filter(|(name, _)| *name > node).chain(all.filter(|(name, _)| *name < node)).take(PEER_COUNT).collect()
}

/// Runs in the pod's network namespace. Returns whether each peer responded, and whether DNS did.
fn probe_peers_and_dns(peers: &[(&str, IpAddr)], dns: SocketAddr) -> (Vec<bool>, bool) {
    let errors_before = icmp_errors();
    let (mut answered, resolves) = thread::scope(|scope| {
        let attempts: Vec<_> =
            peers.iter().map(|(_, address)| scope.spawn(|| is_reachable(*address, TIMEOUT))).collect();
        let resolves = net::dns::resolves(&[dns; DNS_QUERIES], DNS_NAME, TIMEOUT);
        (attempts.into_iter().map(|attempt| attempt.join().unwrap_or(false)).collect::<Vec<_>>(), resolves)
    });
    // A firewall's ICMP rejection yields the same error as a peer's reset. The idle pod's ICMP counter distinguishes
    // them.
    if icmp_errors() != errors_before {
        for ((_, address), answered) in peers.iter().zip(&mut answered).filter(|(_, answered)| **answered) {
            let before = icmp_errors();
            *answered = is_reachable(*address, RECHECK_TIMEOUT) && icmp_errors() == before;
        }
    }
    (answered, resolves)
}

fn is_reachable(address: IpAddr, timeout: Duration) -> bool {
    let error = TcpStream::connect_timeout(&(address, PORT).into(), timeout).err();
    error.is_none_or(|error| error.kind() == ErrorKind::ConnectionRefused)
}

/// The number of "destination unreachable" messages that this thread's namespace has received.
fn icmp_errors() -> Option<u64> {
    unreachable_count(&fs::read_to_string("/proc/thread-self/net/snmp").ok()?)
}

fn unreachable_count(snmp: &str) -> Option<u64> {
    let mut rows = snmp.lines().filter(|line| line.starts_with("Icmp:")).map(str::split_whitespace);
    rows.next()?.zip(rows.next()?).find(|(name, _)| *name == "InDestUnreachs")?.1.parse().ok()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn every_node_probes_and_is_probed_by_the_same_number_of_peers() {
        for size in [1, 2, 7, 100] {
            let pods: Pods = (0..size).map(|n| (format!("node{n}"), IpAddr::from([10, 244, n, 2]))).collect();
            let expected = PEER_COUNT.min(pods.len() - 1);
            for node in pods.keys() {
                let probes = |source: &&String| peers(&pods, source).iter().any(|(name, _)| name == node);
                assert_eq!([peers(&pods, node).len(), pods.keys().filter(probes).count()], [expected; 2], "{node}");
                assert!(!probes(&node));
            }
        }
    }

    #[test]
    fn only_ready_pods_are_probed() {
        let endpoints = json!({ "subsets": [{
            "addresses": [{ "ip": "10.244.1.2", "nodeName": "a" }],
            "notReadyAddresses": [{ "ip": "10.244.2.2", "nodeName": "b" }],
        }] });
        assert_eq!(ready_pods(&endpoints), Pods::from([("a".to_owned(), IpAddr::from([10, 244, 1, 2]))]));
        assert!(ready_pods(&Value::Null).is_empty());
    }

    #[test]
    fn icmp_unreachable_counter_is_parsed_by_column_name() {
        let snmp =
            "Ip: Forwarding\nIp: 1\nIcmp: InMsgs InErrors InDestUnreachs\nIcmp: 9 1 7\nIcmpMsg: InType3\nIcmpMsg: 7\n";
        assert_eq!(unreachable_count(snmp), Some(7));
        assert!(icmp_errors().is_some());
    }
}
