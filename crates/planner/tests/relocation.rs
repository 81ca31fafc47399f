//! Changes of host names and addresses: their detection, refusals and step order.

use crate::common;

use crate::common::World;
use components::ClusterFacts;
use model::{Cluster, HostName, Preset};
use planner::desired::EngineSource;
use planner::readdress::{moves, plan, refusal};
use planner::{Plan, check, preflight};
use wire::{Fact, Note, query};

fn edited(preset: Preset, edits: &[(&str, &str)]) -> Cluster {
    let edit = |text: String, (from, to): &(&str, &str)| {
        assert!(text.contains(from), "{from}");
        text.replace(from, to)
    };
    model::parse(&edits.iter().fold(model::preset(preset).to_owned(), edit)).unwrap()
}

#[test]
fn a_relocation_may_change_only_names_and_addresses() {
    use Preset::{Kubernetes, ThreeNode};
    let subnet = ("10.88.0.", "10.99.8.");
    let cases = [
        (ThreeNode, vec![subnet], None),
        (ThreeNode, vec![subnet, ("0/24", "0/22")], None),
        (ThreeNode, vec![("10.88.0.13", "10.88.0.23")], None),
        (ThreeNode, vec![("node3", "db3")], None),
        (Kubernetes, vec![subnet], None),
        (ThreeNode, vec![("10.88.0.100", "10.88.0.110")], Some("relocation-no-moves")),
        (ThreeNode, vec![("node3", "db3"), ("10.88.0.13", "10.88.0.23")], Some("relocation-other-change")),
        (ThreeNode, vec![subnet, ("galera: {}", "galera: { maxConnections: 99 }")], Some("relocation-other-change")),
        (
            ThreeNode,
            vec![("10.88.0.13", "10.88.0.23"), ("10.88.0.12", "10.88.0.13")],
            Some("relocation-address-reused"),
        ),
        (Kubernetes, vec![("node5", "worker5")], Some("kubernetes-renamed")),
    ];
    for (preset, edits, expected) in cases {
        let refused = refusal((&common::cluster(preset), model::preset(preset)), &edited(preset, &edits));
        assert_eq!(refused.as_ref().map(|note| note.code.as_str()), expected, "{edits:?}: {refused:?}");
    }
}

#[test]
fn addresses_in_free_text_may_change_only_to_their_new_values() {
    let additions = [
        (
            "        env:\n",
            "        env:\n          BUILD: v1.2.3.4\n          PEERS: http://10.88.0.11:80 10.88.0.0/24\n",
        ),
        (
            "    schemas:\n",
            "    accounts:\n      - { user: monitor, hosts: [\"10.88.0.%\"], grants: [{ privileges: [SELECT], on: shop.* }] }\n    schemas:\n",
        ),
        ("  networks:\n", "  time: { servers: [10.88.0.2] }\n  networks:\n"),
    ];
    let example = include_str!("../../../examples/services.yaml").to_owned();
    let applied = additions.into_iter().fold(example, |text, (from, to)| text.replace(from, to));
    let (before, moved) = (model::parse(&applied).unwrap(), applied.replace("10.88.0.", "10.99.8."));
    for (from, to, expected) in [
        ("10.99.8.2]", "10.77.0.2]", None),
        ("http://10.99.8.11", "http://10.88.0.11", None),
        ("http://10.99.8.11", "http://10.99.8.12", Some("services[0].run.env.PEERS[0].text")),
        ("10.99.8.11:80", "10.99.8.11:81", Some("services[0].run.env.PEERS[0].text")),
        ("v1.2.3.4", "v1.2.3.5", Some("services[0].run.env.BUILD[0].text")),
        ("10.99.8.2]", "ntp.example.com]", Some("time.servers[0]")),
    ] {
        assert!(moved.contains(from), "{from}");
        let refused = refusal((&before, &applied), &model::parse(&moved.replace(from, to)).unwrap());
        assert_eq!(refused.as_ref().map(|note| note.args["key"].as_str()), expected, "{to}");
    }
}

/// A deployed three-node cluster as observed with the edited file.
fn deployed(edits: &[(&str, &str)]) -> World {
    let mut world = World::new(edited(Preset::ThreeNode, edits), true);
    let parts = planner::desired::parts(&world.cluster, &world.facts, None, EngineSource::Packages);
    for (host, facts) in &mut world.facts {
        facts.cluster = Some(world.cluster.name.clone());
        let resources = parts.iter().filter(|part| part.host == *host).flat_map(|part| &part.resources);
        facts.owned = resources.map(wire::Resource::key).collect();
    }
    world
}

fn steps(world: &World) -> Result<Plan, Note> {
    let view = ClusterFacts { cluster: &world.cluster, facts: &world.facts, recover_with: None };
    let moves = moves(&common::cluster(Preset::ThreeNode), &world.cluster);
    plan(view, &moves, EngineSource::Packages, world.plan()).inspect(|plan| assert_eq!(check::check(plan), []))
}

fn waits_for(plan: &Plan, later: &str, earlier: &str) -> bool {
    plan.step(later).unwrap().needs.iter().any(|need| need == earlier || waits_for(plan, need, earlier))
}

#[test]
fn etcd_keeps_its_proxies_until_every_member_has_the_new_urls() {
    let plan = steps(&deployed(&[("10.88.0.", "10.99.7.")])).unwrap();
    for (later, earlier) in [
        ("agent/node1/stop", "vip/node1/stop"),
        ("galera/node1/stop", "agent/node1/stop"),
        ("etcd/node1/reconnect", "etcd/node3/stop"),
        ("etcd/node1/update", "etcd/node3/reconnect"),
        ("etcd/node2/update", "etcd/node1/update"),
        ("etcd/node1/finish", "etcd/node3/update"),
    ] {
        assert!(waits_for(&plan, later, earlier), "{later} after {earlier}");
    }
    // Each waits for a quorum, so none may wait for another.
    assert!(!plan.step("etcd/node3/reconnect").unwrap().needs.iter().any(|need| need.ends_with("/reconnect")));
}

#[test]
fn a_rename_stops_only_that_host() {
    let plan = steps(&deployed(&[("node3", "db3")])).unwrap();
    assert!(plan.step("galera/db3/stop").is_some() && plan.step("etcd/db3/reconnect").is_some());
    assert_eq!(plan.steps_per_host().into_keys().collect::<Vec<_>>(), [&HostName::from("db3")]);
}

#[test]
fn a_relocation_needs_an_etcd_quorum() {
    let world = deployed(&[("10.88.0.", "10.99.7.")]).without("node3");
    assert!(steps(&world).unwrap().steps.iter().all(|step| step.host.as_str() != "node3"));
    assert_eq!(steps(&world.without("node2")).unwrap_err().code, "relocation-no-quorum");
}

#[test]
fn a_moved_host_must_be_the_same_machine_at_its_new_address() {
    let refused = |world: &World, skipped: &[HostName]| -> Vec<String> {
        let moves = moves(&common::cluster(Preset::ThreeNode), &world.cluster);
        let findings = preflight::relocation_refusals(&world.cluster, &world.facts, &moves, skipped);
        findings.into_iter().map(|finding| finding.note.code).filter(|code| code.starts_with("relocation-")).collect()
    };
    let (world, node3) = (deployed(&[("10.88.0.13", "10.88.0.23")]), HostName::from("node3"));
    let with_addresses = |addresses: &[(&str, u8)]| {
        let mut world = world.clone();
        let addresses = addresses.iter().map(|(address, prefix)| (address.parse().unwrap(), *prefix)).collect();
        world.facts.get_mut(&node3).unwrap().interfaces = vec![wire::Interface { addresses, ..Default::default() }];
        world
    };
    let (identity, other) = (query::file(components::AGENT_CONFIGURATION).into(), r#"{"host":"node2"}"#.to_owned());
    let cases = [
        (world.clone(), None),
        (world.clone().without("node1"), None),
        (world.clone().without("node3"), Some("relocation-unreachable")),
        (world.clone().with_fact("node3", &identity, Fact::File(Some(other))), Some("relocation-other-machine")),
        (with_addresses(&[("10.88.0.13", 24)]), Some("relocation-no-address")),
        (with_addresses(&[("10.88.0.13", 24), ("10.88.0.23", 24)]), Some("relocation-former-address")),
        (with_addresses(&[("10.88.0.13", 32), ("10.88.0.23", 24)]), None),
    ];
    for (world, expected) in cases {
        assert_eq!(refused(&world, &[]), Vec::from_iter(expected));
    }
    assert!(refused(&world.clone().without("node3"), std::slice::from_ref(&node3)).is_empty());
}
