//! The evaluation of pod traffic, and the rules that allow it.

use serde_json::{Value, json};

use super::*;

const PODS: &str = "10.244.0.0/16";

/// The rules of kube-proxy 1.34, which every node has.
const KUBE_PROXY: &str = ":KUBE-FORWARD - [0:0]
-A FORWARD -m comment --comment \"kubernetes forwarding rules\" -j KUBE-FORWARD
-A KUBE-FORWARD -m conntrack --ctstate INVALID -j DROP
-A KUBE-FORWARD -m comment --comment \"kubernetes forwarding rules\" -m mark --mark 0x4000/0x4000 -j ACCEPT
-A KUBE-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
";
const DOCKER: &str = ":DOCKER - [0:0]
-A FORWARD -o docker0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A FORWARD -o docker0 -j DOCKER
-A FORWARD -i docker0 ! -o docker0 -j ACCEPT
-A FORWARD -i br-0123456789ab ! -o br-0123456789ab -j ACCEPT
-A DOCKER -d 172.17.0.2/32 ! -i docker0 -o docker0 -p tcp -m tcp --dport 80 -j ACCEPT
";
const UFW: &str = ":ufw-before-forward - [0:0]
-A FORWARD -j ufw-before-forward
-A ufw-before-forward -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A ufw-before-forward -p icmp -m icmp --icmp-type 8 -j ACCEPT
";
const FROM_PODS: &str = "-A FORWARD -s 10.244.0.0/16 -j ACCEPT\n";
const FROM_NODE: &str = "-A FORWARD -s 10.0.0.2/32 -d 10.244.0.0/16 -j ACCEPT\n";

fn required_openings() -> Vec<FirewallRule> {
    let nodes = ["10.0.0.1", "10.0.0.2"].map(|node| node.parse().unwrap()).into();
    vec![
        FirewallRule::required(Traffic::Pods(PODS.to_owned()), nodes),
        FirewallRule { what: Traffic::PodsToHost(PODS.to_owned()), from: BTreeSet::new(), optional: true },
    ]
}

/// The verdict on the node 10.0.0.1.
fn describe_verdict(tables: &[Table]) -> String {
    let blocked = evaluate_tables(tables, &["10.0.0.1".parse().unwrap()].into(), &required_openings());
    blocked.map_or_else(String::new, |blocked| {
        format!("{}: {}", blocked.frontend.name(), describe_blocked(&blocked).replace(PODS, "pods"))
    })
}

#[test]
fn forwarding_is_evaluated_in_iptables_rules() {
    let reject = "-A FORWARD -j REJECT --reject-with icmp-host-prohibited\n";
    for (policy, rules, expected) in [
        ("ACCEPT", &[DOCKER][..], ""),
        ("DROP", &[], "iptables: pods (FORWARD)"),
        ("DROP", &[DOCKER], "Docker: pods (FORWARD)"),
        ("DROP", &[DOCKER, FROM_PODS], "Docker: pods (FORWARD)"),
        ("DROP", &[DOCKER, FROM_PODS, FROM_NODE], ""),
        ("ACCEPT", &[DOCKER, reject], "iptables: pods (FORWARD)"),
        ("DROP", &[DOCKER, UFW], "ufw: pods (FORWARD)"),
        ("DROP", &[UFW, FROM_PODS, FROM_NODE], ""),
        ("DROP", &["-A FORWARD -i quorate0 -j ACCEPT\n"], "iptables: pods (FORWARD)"),
        ("DROP", &["-A FORWARD -i cali+ -j ACCEPT\n-A FORWARD -o cali+ -j ACCEPT\n"], ""),
        ("ACCEPT", &["-A FORWARD -d 10.0.0.0/8 -p udp -j DROP\n"], "iptables: pods (FORWARD)"),
        // The rule may not cover this node's pods.
        ("ACCEPT", &["-A FORWARD -d 10.244.7.0/24 -j DROP\n"], ""),
    ] {
        let saved =
            format!("*filter\n:INPUT ACCEPT [0:0]\n:FORWARD {policy} [0:0]\n{KUBE_PROXY}{}COMMIT\n", rules.concat());
        assert_eq!(describe_verdict(&[iptables::parse_filter_table(&saved, false).unwrap()]), expected, "{saved}");
    }
}

/// A table with one base chain, as `nft -j` lists it.
fn nft_table(name: &str, (hook, policy): (&str, &str), rules: &[Value]) -> Vec<Table> {
    let chain =
        json!({ "family": "inet", "table": name, "name": hook, "type": "filter", "hook": hook, "policy": policy });
    let rules =
        rules.iter().map(|expr| json!({ "rule": { "family": "inet", "table": name, "chain": hook, "expr": expr } }));
    let items: Vec<_> = std::iter::once(json!({ "chain": chain })).chain(rules).collect();
    nft::parse_tables(&json!({ "nftables": items }).to_string())
}

#[test]
fn forwarding_is_evaluated_in_nftables_rules() {
    let equals = |left: Value, right: Value| json!({ "match": { "op": "==", "left": left, "right": right } });
    let address = |field: &str, value: Value| equals(json!({ "payload": { "protocol": "ip", "field": field } }), value);
    let pods = || json!({ "prefix": { "addr": "10.244.0.0", "len": 16 } });
    let accept = || json!({ "accept": null });
    let allowed = [
        json!([address("saddr", pods()), accept()]),
        json!([address("saddr", json!("10.0.0.2")), address("daddr", pods()), accept()]),
    ];
    assert_eq!(describe_verdict(&nft_table("filter", ("forward", "drop"), &[])), "nftables: pods (FORWARD)");
    assert_eq!(describe_verdict(&nft_table("filter", ("forward", "drop"), &allowed)), "");
    assert_eq!(describe_verdict(&nft_table("filter", ("input", "drop"), &[])), "nftables: pods (INPUT)");
    assert_eq!(describe_verdict(&nft_table("filter", ("input", "drop"), &allowed)), "");
    // firewalld accepts connections to Services, and forwarding within a zone.
    let firewalld = [
        json!([equals(json!({ "ct": { "key": "status" } }), json!("dnat")), accept()]),
        json!([equals(json!({ "meta": { "key": "oifname" } }), json!("eth0")), accept()]),
        json!([{ "reject": null }]),
    ];
    assert_eq!(
        describe_verdict(&nft_table("firewalld", ("forward", "accept"), &firewalld)),
        "firewalld: pods (FORWARD)"
    );
}

#[test]
fn the_commands_allow_pods_and_nodes_but_no_other_source() {
    let chain = |name: &str| [("inet filter".to_owned(), name.to_owned())].into();
    let place = RuleLocation { chains: chain("input"), forward_chains: chain("forward"), ..RuleLocation::default() };
    let lines = |frontend: Frontend, place: &RuleLocation| {
        frontend.allow_commands(&required_openings(), place).join("\n").replace(PODS, "PODS")
    };
    for (frontend, expected) in [
        (Frontend::Nftables, "forward ip saddr { 10.0.0.1, 10.0.0.2 } ip daddr PODS accept"),
        (Frontend::Nftables, "forward ip saddr PODS accept"),
        (Frontend::Nftables, "input ip saddr PODS accept"),
        (Frontend::Ufw, "ufw allow from PODS\nufw route allow from PODS\nufw route allow from 10.0.0.1 to PODS"),
        (Frontend::Iptables, "iptables -I INPUT -s PODS -j ACCEPT\niptables -I FORWARD -s PODS -j ACCEPT"),
        (Frontend::Docker, "iptables -A FORWARD -s 10.0.0.1,10.0.0.2 -d PODS -m comment --comment quorate -j ACCEPT"),
        (Frontend::Firewalld, "--policy=quorate-pods-in --add-egress-zone=HOST"),
        (Frontend::Firewalld, "source address=\"10.0.0.2\" destination address=\"PODS\" accept'"),
    ] {
        assert!(lines(frontend, &place).contains(expected), "{}", lines(frontend, &place));
    }
    assert!(lines(Frontend::Firewalld, &place).contains("--reload"));
    let loaded_policies = ["quorate-pods", "quorate-pods-in"].map(str::to_owned).into();
    assert!(!lines(Frontend::Firewalld, &RuleLocation { loaded_policies, ..place.clone() }).contains("--reload"));
    assert_eq!(
        lines(Frontend::Firewalld, &RuleLocation { lacks_policies: true, ..place }),
        "firewall-cmd --zone=trusted --add-source='PODS'\nfirewall-cmd --permanent --zone=trusted --add-source='PODS'"
    );
}
