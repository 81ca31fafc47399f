//! A file that cannot be applied completely is refused before any step runs; other files are accepted.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use crate::common::World;
use model::{Cluster, Preset};
use planner::preflight::refusals;
use planner::select::Selection;
use planner::{ChangeKind, desired};
use secret::Secret;
use wire::facts::{GaleraPosition, ReplicaFacts};
use wire::state::ClusterSecrets;
use wire::{Change, ClusterState, Difference, Fact, FactQuery, Resource};

fn state(file: &str) -> ClusterState {
    let secrets = ClusterSecrets {
        root_certificate: String::new(),
        intermediate_certificate: String::new(),
        intermediate_key: Secret::new(String::new()),
        next_authority: None,
        forgetting: false,
        exposed: std::collections::BTreeSet::new(),
        outside: None,
        passwords: BTreeMap::new(),
        backup: None,
    };
    ClusterState {
        cluster: "demo".to_owned(),
        generation: 3,
        file: file.to_owned(),
        previous: None,
        author: None,
        secrets,
        engines: None,
        left: vec![],
        leaving: vec![],
        lost: vec![],
        moves: vec![],
        token: None,
    }
}

/// Hosts that were deployed with the file `before`, as observed for the file `now`.
fn deployed_then_edited(before: &str, now: &str) -> World {
    let (old, new): (Cluster, Cluster) = (model::parse(before).unwrap(), model::parse(now).unwrap());
    let deployed = World::new(old.clone(), true);
    let mut world = World::new(new, true);
    for (name, facts) in &mut world.facts {
        let address = world.cluster.host(name).unwrap().address;
        let Some(host) = old.hosts.iter().find(|h| h.address == address) else { continue };
        facts.owned = deployed.observed[&host.name].iter().map(|o| o.key.clone()).collect();
        facts.came_up = facts.owned.iter().filter_map(|k| k.strip_prefix("unit:")).map(str::to_owned).collect();
        facts.state = Some(state(before));
    }
    world
}

fn refused(world: &World, selection: &Selection) -> Vec<String> {
    let findings = refusals(&world.cluster, &world.facts, world.recover_with.as_ref(), selection);
    let line = |f: &planner::preflight::Finding| {
        let host = f.host.as_ref().map(|h| format!("{h} ")).unwrap_or_default();
        format!("{host}{}", f.note)
    };
    findings.iter().map(line).collect()
}

fn all_refusals(world: &World) -> Vec<String> {
    refused(world, &Selection::default())
}

const THREE: &str = include_str!("../../../examples/three-node.yaml");
const FIVE: &str = include_str!("../../../examples/five-node.yaml");
const REPLICATION: &str = include_str!("../../../examples/replication.yaml");

#[test]
fn the_file_that_was_applied_is_never_refused() {
    for file in [THREE, FIVE, REPLICATION, model::preset(Preset::Single)] {
        assert_eq!(all_refusals(&deployed_then_edited(file, file)), [""; 0]);
    }
}

#[test]
fn a_file_that_omits_a_deployed_host_is_refused() {
    let four = THREE
        .replace("  endpoints:\n", "    - { name: worker1, address: 10.88.0.21, roles: [gateway] }\n  endpoints:\n");
    assert_ne!(four, THREE);
    assert_eq!(all_refusals(&deployed_then_edited(&four, THREE)), ["preflight-host-left hosts=worker1"]);
    let both = four.replace("roles: [gateway] }", "roles: [gateway], replaces: node1 }");
    assert_eq!(
        all_refusals(&deployed_then_edited(&both, THREE)),
        ["replacement-not-ended host=node1 successor=worker1"]
    );
    let mut recovers = deployed_then_edited(&four, THREE);
    recovers.recover_with = Some("node1".into());
    assert_eq!(all_refusals(&recovers), [""; 0], "the operator has declared the others lost");
    assert_eq!(all_refusals(&deployed_then_edited(THREE, &four)), [""; 0], "a stateless host may be added");
    // A host may be dropped from a cluster that never started.
    let mut world = deployed_then_edited(&four, THREE);
    world.facts.values_mut().for_each(|f| f.came_up.clear());
    assert_eq!(all_refusals(&world), [""; 0]);
}

#[test]
fn switching_engines_over_existing_data_is_refused() {
    let replicated = THREE.replace("galera: {}", "replication: {}");
    let mut world = deployed_then_edited(THREE, &replicated);
    let with_data =
        ReplicaFacts { foreign_schemas: vec!["platform".into(), "quorate".into()], ..ReplicaFacts::default() };
    for host in ["node1", "node2", "node3"] {
        world = world.with_fact(host, &FactQuery::Replication, Fact::Replication(Box::new(with_data.clone())));
    }
    assert_eq!(all_refusals(&world), ["preflight-engine-exchanged now=replication was=galera"]);
    // An earlier version stored that file and applied half of it. Returning to the file that matches the data is
    // allowed.
    assert_eq!(all_refusals(&deployed_then_edited(&replicated, THREE)), [""; 0]);
    let single = THREE.replace("galera: {}", "single: {}").replace("control, gateway, database]", "control, gateway]");
    let single = single.replacen("control, gateway]", "control, gateway, database]", 1);
    let member = World::settled(Preset::ThreeNode).facts[&"node1".into()].answers[&FactQuery::Galera.key()].clone();
    let world = deployed_then_edited(THREE, &single).with_fact("node1", &FactQuery::Galera, member);
    assert_eq!(all_refusals(&world), ["preflight-engine-exchanged now=mariadb was=galera"]);
}

#[test]
fn a_single_server_may_be_converted_to_galera() {
    let single = model::preset(Preset::Single);
    let more = [2, 3]
        .map(|n| format!("    - {{ name: node{n}, address: 10.88.0.1{n}, roles: [control, gateway, database] }}\n"));
    let three = single
        .replace("  endpoints:\n", &format!("{}  endpoints:\n", more.concat()))
        .replace("single: {}", "galera: {}");
    let with_data = GaleraPosition {
        running: true,
        unit_active: true,
        foreign_schemas: vec!["platform".to_owned()],
        ..GaleraPosition::default()
    };
    let mut world =
        deployed_then_edited(single, &three).with_fact("node1", &FactQuery::Galera, Fact::Galera(with_data));
    for host in ["node2", "node3"] {
        world = world.with_fact(host, &FactQuery::Galera, Fact::Galera(GaleraPosition::default()));
    }
    assert_eq!(all_refusals(&world), [""; 0]);
    // A server that Quorate did not start holds foreign data.
    world.facts.values_mut().for_each(|f| f.came_up.clear());
    assert_eq!(all_refusals(&world), ["preflight-engine-exchanged now=galera was=mariadb"]);
}

#[test]
fn removing_a_role_with_data_is_refused() {
    let change_roles = |host: &str, roles: &str, now: &str| {
        let text = FIVE.replace(&format!("{host}, roles: [{roles}]"), &format!("{host}, roles: [{now}]"));
        assert_ne!(text, FIVE);
        text
    };
    // Two roles at once, so that the numbers of members stay odd.
    let control = change_roles("10.88.0.12", "control, gateway, balancer", "gateway, balancer").replace(
        "10.88.0.13, roles: [control, gateway, balancer, database]",
        "10.88.0.13, roles: [gateway, balancer, database]",
    );
    assert_eq!(
        all_refusals(&deployed_then_edited(FIVE, &control)),
        [
            "node2 preflight-data-unwanted kind=etcd unit=etcd.service",
            "node3 preflight-data-unwanted kind=etcd unit=etcd.service"
        ]
    );
}

#[test]
fn foreign_data_is_refused_once_on_its_host() {
    let shop = || vec!["shop".to_owned()];
    let galera = GaleraPosition { foreign_schemas: shop(), ..GaleraPosition::default() };
    let world = World::fresh(Preset::ThreeNode).with_fact("node2", &FactQuery::Galera, Fact::Galera(galera.clone()));
    assert_eq!(all_refusals(&world), ["node2 preflight-foreign-data schemas=shop"]);
    // A running group would overwrite the data with its own.
    let world = World::settled(Preset::ThreeNode).with_fact("node2", &FactQuery::Galera, Fact::Galera(galera));
    assert_eq!(all_refusals(&world), ["node2 preflight-foreign-data schemas=shop"]);
    let except = Selection { except: vec!["galera/node2".to_owned()], ..Selection::default() };
    assert_eq!(refused(&world, &except), [""; 0]);
}

#[test]
fn a_conflicting_server_is_refused_only_for_a_new_member() {
    let query = FactQuery::OtherServer { from_image: false };
    let other = || Fact::Obstacle(Some(wire::Note::new("preflight-server-shares-files").with("pid", 7)));
    let world = World::fresh(Preset::ThreeNode).with_fact("node2", &query, other());
    assert_eq!(all_refusals(&world), ["node2 preflight-server-shares-files pid=7"]);
    let except = Selection { except: vec!["galera/node2".to_owned()], ..Selection::default() };
    assert_eq!(refused(&world, &except), [""; 0]);
    for file in [THREE, REPLICATION] {
        assert_eq!(
            all_refusals(&deployed_then_edited(file, file).with_fact("node2", &query, other())),
            [""; 0],
            "a member can be repaired"
        );
    }
}

fn recorded(release: &str, name: &str) -> String {
    std::fs::read_to_string(format!("{}/../wire/fixtures/{release}/{name}.json", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// Plans against the recorded hosts of a released version. Nothing may be refused or removed.
fn restarts_after_upgrade_from(release: &str) -> BTreeSet<String> {
    let state: ClusterState = serde_json::from_str(&recorded(release, "state")).unwrap();
    let file = state.file.clone();
    let mut world = World::new(model::parse(&file).unwrap(), true);
    for host in ["node1", "node2", "node3"] {
        let manifest: serde_json::Value =
            serde_json::from_str(&recorded(release, &format!("{host}.manifest"))).unwrap();
        let text = |value: &serde_json::Value| value.as_str().unwrap().to_owned();
        let facts = world.facts.get_mut(&host.into()).unwrap();
        facts.cluster = Some(text(&manifest["cluster"]));
        facts.owned = manifest["entries"].as_array().unwrap().iter().map(|e| text(&e["key"])).collect();
        facts.came_up = manifest["came_up"].as_array().unwrap().iter().map(text).collect();
        facts.state = Some(state.clone());
    }
    assert_eq!(all_refusals(&world), [""; 0]);
    let plan = with_recorded_files(world, release).plan();
    assert!(plan.leftovers.is_empty(), "{:?}", plan.leftovers);
    let changes = plan.steps.iter().flat_map(|step| &step.changes);
    assert!(plan.steps.iter().all(|step| step.blocked.is_none()));
    changes.filter(|c| c.kind == ChangeKind::Restart).map(|c| c.key.clone()).collect()
}

#[test]
fn upgrading_from_format_1_restarts_only_the_expected_units() {
    // etcd and MariaDB have new settings, and Quorate's daemons a new binary. keepalived keeps running.
    let expected = [
        "unit:etcd.service",
        "unit:mariadb.service",
        "unit:quorate-agent.service",
        "unit:quorate-galera-recover.service",
        "unit:quorate-watchdog.service",
    ];
    assert_eq!(restarts_after_upgrade_from("format-1"), expected.map(String::from).into());
}

#[test]
fn upgrading_from_dba2f92f_keeps_balancers_and_services_running() {
    let restarts = restarts_after_upgrade_from("dba2f92f");
    assert!(restarts.contains("unit:quorate-agent.service"), "{restarts:?}");
    for unit in ["keepalived", "haproxy", "quorate-gateway", "quorate-service-web"] {
        assert!(!restarts.contains(&format!("unit:{unit}.service")), "{restarts:?}");
    }
}

/// The hosts have a released version's binary, and the configuration files that it wrote.
fn with_recorded_files(mut world: World, release: &str) -> World {
    world.facts.values_mut().for_each(|facts| facts.interfaces[0].name = "host0".to_owned());
    let wanted =
        desired::per_host(&desired::parts(&world.cluster, &world.facts, None, desired::EngineSource::Packages));
    for host in ["node1", "node2", "node3"] {
        let files: BTreeMap<PathBuf, String> =
            serde_json::from_str(&recorded(release, &format!("{host}.files"))).unwrap();
        for resource in &wanted[&host.into()] {
            if matches!(resource, Resource::Program { .. }) {
                world = world.with_difference(host, &resource.key(), Difference::Differs(vec![]));
            }
            let Resource::File { path, content, .. } = resource else { continue };
            let difference = match files.get(path) {
                Some(before) if before == content => continue,
                Some(before) => Difference::Differs(vec![Change {
                    aspect: "content".to_owned(),
                    before: before.clone(),
                    after: content.clone(),
                }]),
                None => Difference::Missing,
            };
            world = world.with_difference(host, &resource.key(), difference);
        }
    }
    world
}

#[test]
fn settings_that_define_the_data_format_cannot_change() {
    let with = |setting: &str| THREE.replace("    schemas:", &format!("    settings: {{ {setting} }}\n    schemas:"));
    let (small, other) = (with("max_allowed_packet: 64M"), with("lower-case-table-names: 1, max_allowed_packet: 1G"));
    assert_eq!(all_refusals(&deployed_then_edited(THREE, &small)), [""; 0]);
    assert_eq!(
        all_refusals(&deployed_then_edited(&small, &other)),
        ["preflight-setting-fixed setting=lower_case_table_names"]
    );
    assert_eq!(all_refusals(&deployed_then_edited(&other, &other)), [""; 0]);
}

#[test]
fn database_settings_are_written_in_each_hosts_rolling_restart_step() {
    const FILE: &str = "file:/etc/mysql/mariadb.conf.d/95-quorate-settings.cnf";
    for (text, id) in [(THREE.to_owned(), "galera"), (THREE.replace("galera: {}", "replication: {}"), "replication")] {
        let text = text.replace("    schemas:", "    settings: { tmpdir: /data }\n    schemas:");
        let world = World::new(model::parse(&text).unwrap(), true);
        let world = ["node1", "node2", "node3"]
            .iter()
            .fold(world, |w, host| w.with_difference(host, FILE, wire::Difference::Missing));
        let steps = world.plan().steps;
        let is_rolling = |step: &planner::Step| step.component == id && step.disturbs && step.changes[0].key == FILE;
        assert!(steps.len() == 3 && steps.iter().all(is_rolling), "{:#?}", world.lines());
        assert!(steps.windows(2).all(|pair| pair[1].needs.contains(&pair[0].id)));
    }
}

fn remarks_with_code(world: &World, code: &str) -> Vec<String> {
    world.plan().remarks.iter().filter(|note| note.code == code).map(ToString::to_string).collect()
}

#[test]
fn the_plan_lists_every_old_vip_after_an_unfinished_vip_change() {
    let with_vip = |address: &str| THREE.replace("10.88.0.100", address);
    let mut world = deployed_then_edited(&with_vip("10.88.0.102"), &with_vip("10.88.0.103"));
    world.facts.values_mut().filter_map(|f| f.state.as_mut()).for_each(|s| s.previous = Some(THREE.to_owned()));
    let moves = |from| format!("plan-address-moves endpoint=platform from=10.88.0.{from} overlap=yes to=10.88.0.103");
    assert_eq!(remarks_with_code(&world, "plan-address-moves"), [moves(102), moves(100)]);
    world.facts.values_mut().for_each(|f| f.progress.generation = Some(3));
    assert_eq!(remarks_with_code(&world, "plan-address-moves"), [moves(102)]);
}

#[test]
fn swapping_the_vips_of_two_endpoints_is_refused() {
    let swapped = THREE.replace("10.88.0.100", "@").replace("10.88.0.101", "10.88.0.100").replace('@', "10.88.0.101");
    assert_eq!(
        all_refusals(&deployed_then_edited(THREE, &swapped)),
        ["vip-changes-hands from=platform to=database vip=10.88.0.100"]
    );
}

#[test]
fn undoing_a_removal_is_announced() {
    let mut world = deployed_then_edited(THREE, THREE);
    world.facts.values_mut().filter_map(|f| f.state.as_mut()).for_each(|s| s.leaving = vec!["node3".to_owned()]);
    assert_eq!(remarks_with_code(&world, "plan-removal-undone"), ["plan-removal-undone hosts=node3"]);
}
