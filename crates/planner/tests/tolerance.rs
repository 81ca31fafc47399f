//! A plan reports the failure tolerance during its execution.

use crate::common::{World, cluster, pending_effect, stopped};
use model::{HostName, Preset};
use planner::tolerance::{losses_during_plan, losses_during_replacement};

const MARIADB: &str = "unit:mariadb.service";
const ETCD: &str = "unit:etcd.service";

fn restarted(world: World, unit: &str, hosts: &[&str]) -> World {
    hosts.iter().fold(world, |world, host| world.with_difference(host, unit, pending_effect("restart")))
}

fn notes(world: &World) -> Vec<String> {
    losses_during_plan(&world.cluster, &world.cluster, &world.plan()).iter().map(ToString::to_string).collect()
}

#[test]
fn a_rolling_restart_temporarily_lowers_fault_tolerance_to_zero() {
    let three = || World::settled(Preset::ThreeNode);
    assert_eq!(
        notes(&restarted(three(), MARIADB, &["node1", "node2", "node3"])),
        ["plan-tolerance after=1 before=1 capability=database during=0 hosts=node1, node2, node3"]
    );
    assert_eq!(
        notes(&restarted(three(), ETCD, &["node2"])),
        ["plan-tolerance after=1 before=1 capability=coordination during=0 hosts=node2"]
    );
    assert_eq!(notes(&three().with_difference("node1", "unit:nginx.service", pending_effect("reload"))), [""; 0]);
    assert_eq!(
        notes(&three().with_difference("node1", MARIADB, stopped())),
        [""; 0],
        "a start does not lower the tolerance"
    );
}

#[test]
fn restarting_a_replicated_database_temporarily_leaves_no_fault_tolerance() {
    let cluster = model::parse(include_str!("../../../examples/replication.yaml")).unwrap();
    let notes = notes(&restarted(World::new(cluster, true), MARIADB, &["node1"]));
    assert_eq!(notes[0], "plan-tolerance after=1 before=1 capability=database during=0 hosts=node1");
}

#[test]
fn an_outage_that_the_guard_would_refuse_is_not_announced() {
    let world = restarted(World::settled(Preset::ThreeNode).without("node3"), ETCD, &["node1"]);
    assert_eq!(notes(&world), [""; 0]);
}

#[test]
fn a_single_server_is_down_during_its_restart() {
    let world = restarted(World::settled(Preset::Single), MARIADB, &["node1"]);
    assert_eq!(notes(&world), ["plan-tolerance-stops after=0 before=0 capability=database hosts=node1"]);
}

#[test]
fn tolerance_drops_if_a_host_leaves_before_its_successor_joins() {
    let (before, leaving) = (cluster(Preset::ThreeNode), HostName::from("node3"));
    let after = model::parse(&model::preset(Preset::ThreeNode).replace("node3", "node4")).unwrap();
    let notes =
        |absent: &[&HostName]| losses_during_replacement(&before, None, &after, std::slice::from_ref(&leaving), absent);
    let database = notes(&[]).into_iter().find(|note| note.args["capability"] == "database").unwrap();
    assert_eq!(
        database.to_string(),
        "plan-tolerance-replaced after=1 before=1 capability=database during=0 host=node3"
    );
    assert_eq!(notes(&[&leaving]), [], "a lost host has already lowered the tolerance");
}

#[test]
fn tolerance_is_kept_if_the_successor_joins_first() {
    let text = model::preset(Preset::ThreeNode);
    let next = model::edit::with_successor(text, "node3", "node4", "10.88.0.14".parse().unwrap()).unwrap();
    let (_, both) = planner::host_removal::with_successors(text, &next).unwrap();
    let after = model::parse(&next).unwrap();
    assert_eq!(losses_during_replacement(&cluster(Preset::ThreeNode), Some(&both), &after, &["node3".into()], &[]), []);
}

#[test]
fn a_permanent_loss_of_tolerance_is_announced() {
    let text = model::preset(model::Preset::ThreeNode);
    let one_gateway = text.replacen("[control, gateway, database]", "[control, database]", 2);
    let [three, one] = [text, &one_gateway].map(|text| model::parse(text).unwrap());
    let notes = |before, after| {
        planner::tolerance::permanent_losses(before, after).iter().map(ToString::to_string).collect::<Vec<_>>()
    };
    assert!(notes(&three, &one).contains(&"plan-tolerance-falls after=0 before=2 capability=ingress".to_owned()));
    assert_eq!([notes(&one, &three), notes(&three, &three)], [[""; 0]; 2]);
}
