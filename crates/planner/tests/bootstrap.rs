//! The bootstrap pair in plans.

use crate::common::World;
use wire::facts::ListeningSocket;

const EXAMPLE: &str = include_str!("../../../examples/offline.yaml");

fn fresh(text: &str) -> World {
    World::new(model::parse(text).unwrap(), false)
}

#[test]
fn package_sources_are_configured_before_any_installation() {
    let plan = fresh(EXAMPLE).plan();
    let needs = |step: &str, other: &str| plan.step(step).unwrap().needs.contains(&other.to_owned());
    assert!(needs("etcd/node3/configure", "sources/node3/configure"));
    assert!(needs("sources/node3/configure", "names/node3/configure"));
    assert!(needs("vip/node1/run", "bootstrap/node1/run"));
}

#[test]
fn port_conflicts_block_the_bootstrap_pair() {
    let refused =
        |world: &World| world.plan().step("bootstrap/node2/run").unwrap().blocked.clone().map(|note| note.to_string());
    let gateway = EXAMPLE
        .replace("12, roles: [", "12, roles: [gateway, ")
        .replace("  endpoints:\n", "  endpoints:\n    - { name: platform, vip: 10.88.0.100, tls: {} }\n");
    assert_eq!(refused(&fresh(&gateway)).unwrap(), "bootstrap-port-clash component=gateway port=443");
    assert_eq!(refused(&fresh(&gateway.replace("102,", "102, ports: [5443],"))), None);
    let mut world = fresh(EXAMPLE);
    let nginx =
        ListeningSocket { address: [0; 4].into(), port: 443, process: "nginx".into(), unit: "nginx.service".into() };
    world.facts.get_mut(&"node2".into()).unwrap().listening.push(nginx);
    assert!(refused(&world).unwrap().starts_with("bootstrap-port-taken"));
}

#[test]
fn client_visible_bootstrap_changes_are_announced() {
    let remark_code = |text: &str| {
        let [before, after] = [EXAMPLE, text].map(|text| model::parse(text).unwrap());
        components::registry::client_impact(&before, &after).map(|note| note.code).unwrap_or_default()
    };
    assert_eq!(remark_code(&EXAMPLE.replace("0.102", "0.103")), "");
    assert_eq!(remark_code(&EXAMPLE.replace("[bootstrap.example", "[store.example")), "plan-bootstrap-renamed");
    assert_eq!(
        remark_code(&EXAMPLE.replace("12, roles: [control, bootstrap", "12, roles: [control")),
        "plan-bootstrap-alone"
    );
    assert_eq!(remark_code(EXAMPLE.split("  endpoints:").next().unwrap()), "plan-bootstrap-ends");
    let later = EXAMPLE.replace("11, roles: [control, bootstrap", "11, roles: [control");
    assert_eq!(remark_code(&later.replace("13, roles: [", "13, roles: [bootstrap, ")), "plan-bootstrap-primary");
}

#[test]
fn a_bootstrap_pair_with_its_own_dns_has_no_external_dependency() {
    let manual = EXAMPLE.replace("vip: 10.88.0.102, names: [bootstrap.example.com]", "dns: { name: b.example.com }");
    let [own, manual] =
        [manual.replace("    mirrors:", "    dns: {}\n    mirrors:"), manual].map(|it| model::parse(&it).unwrap());
    let has_dependency = |cluster| format!("{:?}", components::capabilities(cluster)).contains("Outside");
    assert_eq!([&own, &manual].map(has_dependency), [false, true]);
    assert_eq!(components::registry::name_servers_change(&own, &manual).unwrap().code, "plan-bootstrap-no-resolvers");
}

#[test]
fn a_vip_change_has_no_overlap_phase_if_the_bootstrap_name_or_port_changes() {
    let file = include_str!("../../../examples/offline.yaml");
    let overlaps = |to: &str| {
        let after = model::parse(&file.replace("102, names: [bootstrap.example.com]", to)).unwrap();
        planner::vip_change::overlap_cluster(&model::parse(file).unwrap(), &after).is_some()
    };
    let same = "103, names: [bootstrap.example.com]";
    assert_eq!(
        [same, "103, names: [hub.example.com]", &format!("{same}, ports: [5443]")].map(overlaps),
        [true, false, false]
    );
}
