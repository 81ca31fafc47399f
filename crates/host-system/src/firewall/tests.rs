use super::*;

/// The output of `nft -j list ruleset` (1.0.6) on a hardened host that accepts SSH and ICMP.
const DROP_RULESET: &str = r#"{"nftables": [
{"metainfo": {"version": "1.0.6", "release_name": "Lester Gooch #5", "json_schema_version": 1}},
{"table": {"family": "inet", "name": "filter", "handle": 1}},
{"set": {"family": "inet", "name": "trusted", "table": "filter", "type": "ipv4_addr", "handle": 3, "flags": ["interval"],
  "elem": [{"prefix": {"addr": "10.0.0.0", "len": 30}}, "10.0.0.9"]}},
{"chain": {"family": "inet", "table": "filter", "name": "more", "handle": 1}},
{"chain": {"family": "inet", "table": "filter", "name": "input", "handle": 2, "type": "filter", "hook": "input", "prio": 0,
  "policy": "drop"}},
{"rule": {"family": "inet", "table": "filter", "chain": "input", "handle": 9, "expr": [{"vmap": {"key": {"ct": {"key":
  "state"}}, "data": {"set": [["invalid", {"drop": null}], ["established", {"accept": null}]]}}}]}},
{"rule": {"family": "inet", "table": "filter", "chain": "input", "handle": 10, "expr": [{"match": {"op": "==", "left":
  {"meta": {"key": "iif"}}, "right": "lo"}}, {"accept": null}]}},
{"rule": {"family": "inet", "table": "filter", "chain": "input", "handle": 13, "expr": [{"match": {"op": "==", "left":
  {"payload": {"protocol": "ip", "field": "protocol"}}, "right": "icmp"}}, {"accept": null}]}},
{"rule": {"family": "inet", "table": "filter", "chain": "input", "handle": 17, "expr": [{"match": {"op": "==", "left":
  {"payload": {"protocol": "tcp", "field": "dport"}}, "right": 22}}, {"counter": {"packets": 0, "bytes": 0}},
  {"accept": null}]}}
RULES]}"#;

fn rule(chain: &str, statements: &str) -> String {
    format!(r#", {{"rule": {{"family": "inet", "table": "filter", "chain": "{chain}", "expr": [{statements}]}}}}"#)
}

fn tcp_opening(ports: &[u16], from: &[&str]) -> FirewallRule {
    let from = from.iter().map(|a| a.parse().unwrap()).collect();
    FirewallRule::required(Traffic::Tcp(ports.iter().copied().collect()), from)
}

fn required_openings() -> Vec<FirewallRule> {
    let from = ["10.0.0.2".parse().unwrap()].into();
    vec![
        tcp_opening(&[2379, 2380], &["10.0.0.1", "10.0.0.2"]),
        tcp_opening(&[80], &[]),
        FirewallRule::required(Traffic::Vrrp, from),
    ]
}

/// The frontend and the traffic that it blocks on the host 10.0.0.1.
fn describe_verdict(tables: &[Table]) -> String {
    let own = ["10.0.0.1".parse().unwrap(), "127.0.0.1".parse().unwrap()].into();
    let blocked = evaluate_tables(tables, &own, &required_openings());
    blocked.map_or_else(|| "nothing".to_owned(), |s| format!("{}: {}", s.frontend.name(), describe_blocked(&s)))
}

#[test]
fn a_drop_policy_blocks_traffic_that_no_rule_accepts() {
    let with = |rules: &str| describe_verdict(&nft::parse_tables(&DROP_RULESET.replace("RULES", rules)));
    assert_eq!(with(""), "nftables: 80, 2379, 2380, VRRP");
    let port = |port: &str| {
        format!(
            r#"{{"match": {{"op": "==", "left": {{"payload": {{"protocol": "tcp", "field": "dport"}}}}, "right": {port}}}}}"#
        )
    };
    let from = |source: &str| {
        format!(
            r#"{{"match": {{"op": "==", "left": {{"payload": {{"protocol": "ip", "field": "saddr"}}}}, "right": {source}}}}}"#
        )
    };
    let accept = r#"{"accept": null}"#;
    let etcd = port(r#"{"set": [{"range": [2379, 2380]}]}"#);
    assert_eq!(with(&rule("input", &[&etcd, accept].join(","))), "nftables: 80, VRRP");
    assert_eq!(with(&rule("input", &[&etcd, &from("\"@trusted\""), accept].join(","))), "nftables: 80, VRRP");
    assert_eq!(
        with(&rule("input", &[&etcd, &from("\"10.0.0.7\""), accept].join(","))),
        "nftables: 80, 2379, 2380, VRRP"
    );
    // The operator allows only known clients.
    assert_eq!(
        with(&rule("input", &[&port("80"), &from("\"10.9.0.7\""), accept].join(","))),
        "nftables: 2379, 2380, VRRP"
    );
    let jump = r#"{"jump": {"target": "more"}}"#;
    assert_eq!(with(&(rule("input", jump) + &rule("more", accept))), "nothing");
    let vrrp = r#"{"match": {"op": "==", "left": {"meta": {"key": "l4proto"}}, "right": {"set": ["vrrp", "icmp"]}}}"#;
    assert_eq!(with(&rule("input", &[vrrp, accept].join(","))), "nftables: 80, 2379, 2380");
    // A rule that cannot be evaluated counts as accepting.
    assert_eq!(with(&rule("input", &[r#"{"fib": {"result": "type"}}"#, accept].join(","))), "nothing");
    // An accept elsewhere does not undo the drop.
    let other_table = r#", {"chain": {"family": "inet", "table": "beside", "name": "input", "type": "filter", "hook": "input",
        "prio": -10, "policy": "accept"}}"#;
    assert_eq!(with(other_table), "nftables: 80, 2379, 2380, VRRP");
}

#[test]
fn only_blocked_sources_need_a_rule() {
    let own = ["10.0.0.1".parse().unwrap()].into();
    let blocked =
        evaluate_tables(&nft::parse_tables(&DROP_RULESET.replace("RULES", "")), &own, &required_openings()).unwrap();
    // The host reaches itself over the loopback interface.
    assert_eq!(blocked.refused[0], tcp_opening(&[2379, 2380], &["10.0.0.2"]));
}

#[test]
fn accept_all_rules_block_nothing() {
    assert_eq!(describe_verdict(&[]), "nothing");
    assert_eq!(
        describe_verdict(&nft::parse_tables(&DROP_RULESET.replace("RULES", "").replace("\"drop\"", "\"accept\""))),
        "nothing"
    );
    // Quorate's own tables (database client port, drill faults) do not count as a firewall.
    assert_eq!(
        describe_verdict(&nft::parse_tables(
            &DROP_RULESET.replace("RULES", "").replace("\"filter\"", "\"quorate_database\"")
        )),
        "nothing"
    );
}

#[test]
fn ufw_rules_are_evaluated_from_iptables_save() {
    let ufw = "# Generated by iptables-save v1.8.9 (nf_tables)\n*filter\n:INPUT DROP [0:0]\n:FORWARD ACCEPT [0:0]\n\
        :ufw-before-input - [0:0]\n:ufw-user-input - [0:0]\n-A INPUT -j ufw-before-input\n-A INPUT -j ufw-user-input\n\
        -A ufw-before-input -i lo -j ACCEPT\n\
        -A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT\n\
        -A ufw-before-input -p icmp -m icmp --icmp-type 8 -j ACCEPT\n\
        -A ufw-before-input -p udp -m udp --sport 67 --dport 68 -j ACCEPT\n\
        -A ufw-before-input -m addrtype --dst-type LOCAL -j RETURN\n-A ufw-before-input -j DROP\n\
        -A ufw-user-input -p tcp -m tcp --dport 22 -m comment --comment \"a \\\"b\\\" c\" -j ACCEPT\n";
    let with = |rules: &str| {
        describe_verdict(
            &iptables::parse_filter_table(&format!("{ufw}{rules}COMMIT\n"), false).into_iter().collect::<Vec<_>>(),
        )
    };
    assert_eq!(with(""), "ufw: 80, 2379, 2380, VRRP");
    let etcd = "-A ufw-user-input -s 10.0.0.2/32 -p tcp -m multiport --dports 2379:2380 -j ACCEPT\n";
    assert_eq!(with(etcd), "ufw: 80, VRRP");
    assert_eq!(with("-A ufw-user-input -s 10.0.0.2/32 -p vrrp -j ACCEPT\n"), "ufw: 80, 2379, 2380");
    assert_eq!(with("-A ufw-user-input ! -s 10.0.0.2/32 -j ACCEPT\n"), "ufw: 2379, 2380, VRRP");
    assert_eq!(iptables::parse_filter_table("*nat\n:INPUT DROP [0:0]\nCOMMIT\n", false), None);
}

#[test]
fn the_commands_allow_the_blocked_traffic() {
    let place = RuleLocation {
        chains: [("inet filter".to_owned(), "input".to_owned())].into(),
        zone: Some("internal".to_owned()),
        ..RuleLocation::default()
    };
    let lines = |frontend: Frontend| frontend.allow_commands(&required_openings(), &place);
    assert_eq!(
        lines(Frontend::Nftables),
        [
            "nft 'insert rule inet filter input ip saddr { 10.0.0.1, 10.0.0.2 } tcp dport { 2379, 2380 } accept comment \"quorate\"'",
            "nft 'insert rule inet filter input tcp dport { 80 } accept comment \"quorate\"'",
            "nft 'insert rule inet filter input ip saddr { 10.0.0.2 } meta l4proto 112 accept comment \"quorate\"'",
        ]
    );
    assert_eq!(
        lines(Frontend::Ufw),
        [
            "ufw allow proto tcp from 10.0.0.1 to any port 2379,2380",
            "ufw allow proto tcp from 10.0.0.2 to any port 2379,2380",
            "ufw allow proto tcp from any to any port 80",
            "ufw allow proto vrrp from 10.0.0.2",
        ]
    );
    let firewalld = lines(Frontend::Firewalld);
    assert_eq!(
        firewalld[1],
        "firewall-cmd --permanent --zone=internal --add-rich-rule='rule family=\"ipv4\" source address=\"10.0.0.1\" \
         port port=\"2379\" protocol=\"tcp\" accept'"
    );
    assert_eq!(firewalld[0], firewalld[1].replace(" --permanent", ""));
    assert!(firewalld.iter().all(|line| !line.contains("--reload")));
    assert_eq!(
        lines(Frontend::Iptables)[0],
        "iptables -I INPUT -s 10.0.0.1,10.0.0.2 -p tcp -m multiport --dports 2379,2380 -j ACCEPT"
    );
}

#[test]
fn ports_open_only_to_cluster_hosts_are_detected() {
    let hosts = ["10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.9"].map(|a| a.parse().unwrap()).into();
    let lines = |source: &str| {
        let from = r#"{"match": {"op": "==", "left": {"payload": {"protocol": "ip", "field": "saddr"}}, "right": "#;
        let rules = rule("input", &format!(r#"{from}{source}}}}}, {{"accept": null}}"#));
        let blocked = external_clients::cluster_only_ports(
            &nft::parse_tables(&DROP_RULESET.replace("RULES", &rules)),
            &hosts,
            &required_openings(),
        );
        blocked
            .iter()
            .flat_map(|(_, blocked)| blocked.frontend.allow_commands(&blocked.refused, &blocked.location))
            .collect::<Vec<_>>()
            .join("; ")
    };
    for only_hosts in [
        r#"{"set": ["10.0.0.1", "10.0.0.2", "10.0.0.9"]}"#,
        r#"{"range": ["10.0.0.1", "10.0.0.3"]}"#,
        r#"{"set": ["10.0.0.2", {"prefix": {"addr": "127.0.0.0", "len": 8}}]}"#,
    ] {
        assert!(lines(only_hosts).contains("input tcp dport { 80 } accept"), "{only_hosts}: {}", lines(only_hosts));
    }
    for others_too in [
        r#"{"set": ["10.0.0.2", "192.168.7.7"]}"#,
        r#"{"range": ["10.0.0.1", "10.0.0.4"]}"#,
        r#"{"prefix": {"addr": "10.0.0.0", "len": 24}}"#,
    ] {
        assert_eq!(lines(others_too), "", "{others_too}");
    }
}

#[test]
fn a_tcp_rule_does_not_open_a_udp_port() {
    let ntp = [FirewallRule::required(Traffic::Udp([123].into()), ["10.0.0.2".parse().unwrap()].into())];
    let lines = |tables: &[Table]| {
        evaluate_tables(tables, &BTreeSet::new(), &ntp)
            .map(|blocked| blocked.frontend.allow_commands(&blocked.refused, &blocked.location))
    };
    let by_nft = |protocol: &str| {
        let port = format!(
            r#"{{"match": {{"op": "==", "left": {{"payload": {{"protocol": "{protocol}", "field": "dport"}}}}, "right": 123}}}}"#
        );
        lines(&nft::parse_tables(
            &DROP_RULESET.replace("RULES", &rule("input", &format!(r#"{port}, {{"accept": null}}"#))),
        ))
    };
    let opens =
        "nft 'insert rule inet filter input ip saddr { 10.0.0.2 } udp dport { 123 } accept comment \"quorate\"'";
    assert_eq!([by_nft("tcp"), by_nft("udp"), by_nft("th")], [Some(vec![opens.to_owned()]), None, None]);
    let by_iptables = |protocol: &str| {
        let saved =
            format!("*filter\n:INPUT DROP [0:0]\n-A INPUT -p {protocol} -m {protocol} --dport 123 -j ACCEPT\nCOMMIT\n");
        lines(&[iptables::parse_filter_table(&saved, false).unwrap()])
    };
    let opens = "iptables -I INPUT -s 10.0.0.2 -p udp -m multiport --dports 123 -j ACCEPT";
    assert_eq!([by_iptables("tcp"), by_iptables("udp")], [Some(vec![opens.to_owned()]), None]);
}
