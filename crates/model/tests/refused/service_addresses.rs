//! Service addresses, and virtual IPs on service networks.

use crate::refused::findings;

/// The problem codes of the `Networks` preset after these replacements.
fn codes(replacements: &[(&str, &str)]) -> Vec<String> {
    let example = model::preset(model::Preset::Networks).to_owned();
    let text = replacements.iter().fold(example, |text, (from, to)| text.replace(from, to));
    findings(&text).iter().filter_map(|finding| finding.split(' ').nth(1)).map(str::to_owned).collect()
}

#[test]
fn a_host_has_one_usable_address_on_each_service_network() {
    for (addresses, expected) in [
        ("[10.88.1.13, 10.88.2.13]", None),
        ("[10.88.1.13/24]", Some("bad-address")),
        ("[10.88.1.13, eth1]", Some("bad-address")),
        ("[10.88.1.13, 10.88.9.13]", Some("address-outside-networks")),
        ("[10.88.1.255]", Some("address-reserved")),
        ("[10.88.1.12]", Some("duplicate-address")),
        ("[10.88.1.100]", Some("vip-is-host")),
        ("[10.88.1.13, 10.88.1.14]", Some("service-address-twice")),
        ("[10.88.1.13, 10.88.0.23]", Some("service-address-in-cluster-network")),
    ] {
        assert_eq!(codes(&[("[10.88.1.13]", addresses)]), Vec::from_iter(expected), "{addresses}");
    }
    assert_eq!(codes(&[("[10.88.1.13]", "[]")]), ["candidate-outside-network"; 2]);
}

#[test]
fn a_service_address_is_not_the_external_address_of_another_host() {
    for (external, expected) in [
        ("externalAddress: 10.88.1.13", Some("duplicate-address")),
        ("externalAddress: 10.88.1.14", None),
        ("externalAddress: 10.88.1.13, ssh: { port: 2204 }", None),
    ] {
        let addresses = format!("address: 10.88.0.14, serviceAddresses: [10.88.1.14], {external}");
        let hosts = format!("  hosts:\n    - {{ name: node4, {addresses}, roles: [gateway] }}\n");
        assert_eq!(codes(&[("  hosts:\n", hosts.as_str())]), Vec::from_iter(expected), "{external}");
    }
}

#[test]
fn gateways_behind_lvs_must_be_on_the_service_network() {
    let directors = ("vip: 10.88.1.100,", "vip: 10.88.1.100, through: lvs,");
    let host = |more: &str| format!("  hosts:\n    - {{ name: node4, address: 10.88.0.14, {more} }}\n");
    let balancers = ("[control, gateway, database]", "[control, balancer, database]");
    let attached = host("serviceAddresses: [10.88.1.14], roles: [gateway]");
    assert_eq!(codes(&[directors, balancers, ("  hosts:\n", &attached)]), [""; 0]);
    assert_eq!(codes(&[directors, balancers, ("  hosts:\n", &host("roles: [gateway]"))]), ["gateway-outside-network"]);
}

#[test]
fn the_platform_cannot_own_a_vip_on_a_service_network() {
    let found = codes(&[("vip: 10.88.1.100,", "vip: 10.88.1.100, by: platform,")]);
    assert!(found.iter().any(|code| code == "platform-vip-on-service-network"), "{found:?}");
}
