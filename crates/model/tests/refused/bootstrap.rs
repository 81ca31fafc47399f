//! The bootstrap pair.

use crate::refused::findings;

const EXAMPLE: &str = include_str!("../../../../examples/offline.yaml");
const VIP: &str = "vip: 10.88.0.102, names: [bootstrap.example.com]";
const BY_DNS: (&str, &str) = (VIP, "dns: { name: bootstrap.example.com }");
const MIRRORS: &str = "mirrors: [registry.example.com]";

/// The findings without their positions.
#[track_caller]
fn problems(changes: &[(&str, &str)]) -> String {
    let change = |text: String, (from, to): &(&str, &str)| {
        assert!(text.contains(from), "{from}");
        text.replace(from, to)
    };
    let found = findings(&changes.iter().fold(EXAMPLE.to_owned(), change));
    found.iter().filter_map(|finding| Some(finding.split_once(' ')?.1)).collect::<Vec<_>>().join("; ")
}

#[test]
fn a_bootstrap_pair_requires_at_most_two_hosts_an_endpoint_and_a_signer() {
    assert_eq!(problems(&[]), "");
    assert_eq!(problems(&[("13, roles: [", "13, roles: [bootstrap, ")]), "bootstrap-hosts count=3");
    assert_eq!(
        problems(&[("name: bootstrap,", "name: other, ports: [1], candidates: [node1],")]),
        "bootstrap-endpoint why=missing"
    );
    assert_eq!(problems(&[(VIP, "vip: 10.88.0.102, ports: [443, 8081]")]), "bootstrap-endpoint why=ports");
    assert!(problems(&[(VIP, "vip: 10.88.0.102, tls: {}")]).contains("bootstrap-endpoint why=shared"));
    assert_eq!(problems(&[("signer: ", "signer: x")]), "bootstrap-signer");
    assert_eq!(problems(&[("  bootstrap:", "  platform: { kind: dce }\n  bootstrap:")]), "bootstrap-beside-dce");
    assert_eq!(
        problems(&[("[registry.", "[https://registry.")]),
        "bootstrap-mirror value=https://registry.example.com"
    );
}

#[test]
fn dns_updates_require_a_dns_endpoint() {
    assert_eq!(problems(&[(MIRRORS, "dns: {}")]), "bootstrap-endpoint why=dns");
    assert_eq!(problems(&[BY_DNS, (MIRRORS, "dns: {}")]), "");
    let server = |address: &str, key: &str| {
        let server = format!("dns: {{ server: {{ address: {address}, key: '{key}', secretFrom: {{ env: KEY }} }} }}");
        problems(&[BY_DNS, (MIRRORS, &server)])
    };
    assert_eq!(server("192.0.2.53", "Our_Key.example.com."), "");
    assert_eq!(server("dns.example.com", "a"), "bootstrap-dns-server key=address");
    assert_eq!(server("192.0.2.53", "hunter2\" {"), "bootstrap-dns-server key=key");
}
