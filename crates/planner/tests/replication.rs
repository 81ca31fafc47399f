//! A replicated database is bootstrapped once, restarted through its agents, and never started alongside foreign data.

use crate::common::{World, follower, line, pending_effect, stopped};
use planner::Plan;
use wire::database::replication::{BOOTSTRAP_FLAG, Server, Status};
use wire::facts::ReplicaFacts;
use wire::{Fact, FactQuery, Resource};

const HOSTS: [&str; 3] = ["node1", "node2", "node3"];
const UNIT: &str = "unit:mariadb.service";

fn world(settled: bool) -> World {
    World::new(model::parse(include_str!("../../../examples/replication.yaml")).unwrap(), settled)
}

fn with_replica(world: World, host: &str, facts: ReplicaFacts) -> World {
    world.with_fact(host, &FactQuery::Replication, Fact::Replication(Box::new(facts)))
}

fn run_step<'p>(plan: &'p Plan, component: &str, host: &str) -> &'p planner::Step {
    let id = format!("{component}/{host}/run");
    plan.step(&id).unwrap_or_else(|| panic!("no step {id}"))
}

fn initial_members(plan: &Plan) -> Vec<&str> {
    let flag = |r: &Resource| matches!(r, Resource::Flag { path, .. } if path.ends_with("database-found"));
    plan.steps.iter().filter(|s| s.resources.iter().any(flag)).map(|s| s.host.as_str()).collect()
}

fn blocked(plan: &Plan) -> Vec<String> {
    plan.steps.iter().filter_map(|s| Some(format!("{} {}", s.id, s.blocked.as_ref()?))).collect()
}

#[test]
fn one_host_bootstraps_if_all_are_reachable() {
    let plan = world(false).plan();
    assert_eq!(initial_members(&plan), ["node1"]);
    assert_eq!(blocked(&plan), [""; 0]);
    let needs = &run_step(&plan, "replication", "node2").needs;
    // The server is configured before its agent starts, and the agent starts before the bootstrap.
    assert!(needs.contains(&"agent/node2/run".to_owned()) && needs.contains(&"replication/node1/run".to_owned()));
    assert!(run_step(&plan, "agent", "node2").needs.contains(&"replication/node2/configure".to_owned()));
    let once = plan.step("replication/node1/once").unwrap();
    assert_eq!(once.needs, ["replication/node1/run"], "schemas are made through the primary");

    let plan = world(false).without("node3").plan();
    assert_eq!(initial_members(&plan), [""; 0]);
    assert_eq!(
        blocked(&plan)[2..],
        [
            "replication/node1/run replication-founding-needs-all absent=node3",
            "replication/node2/run replication-founding-needs-all absent=node3",
        ]
    );
    assert!(BOOTSTRAP_FLAG.ends_with("database-found"));
}

#[test]
fn foreign_data_blocks_the_bootstrap() {
    let foreign = ReplicaFacts { foreign_schemas: vec!["shop".to_owned()], ..ReplicaFacts::default() };
    let plan = with_replica(world(false), "node2", foreign.clone()).plan();
    assert_eq!(initial_members(&plan), [""; 0], "no second cluster is bootstrapped");
    assert_eq!(
        blocked(&plan),
        [
            "replication/node1/run replication-foreign-data hosts=node2 schemas=shop",
            "agent/node2/run replication-foreign-data hosts=node2 schemas=shop",
            "replication/node2/run replication-foreign-data hosts=node2 schemas=shop",
            "replication/node3/run replication-foreign-data hosts=node2 schemas=shop",
        ]
    );
}

#[test]
fn data_of_a_destroyed_cluster_gets_the_new_passwords() {
    let with_data = ReplicaFacts { data: true, ..ReplicaFacts::default() };
    let plan = HOSTS.into_iter().fold(world(false), |world, host| with_replica(world, host, with_data.clone())).plan();
    assert_eq!((initial_members(&plan), blocked(&plan)), (vec![], vec![]));
    assert!(plan.step("replication/node1/once").is_some());
}

#[test]
fn data_without_a_record_in_etcd_blocks_the_start() {
    let agent = Status { coordinated: true, ..Status::default() };
    let orphan = ReplicaFacts { data: true, agent: Some(agent), ..ReplicaFacts::default() };
    let mut world = world(true);
    for host in HOSTS {
        world = with_replica(world, host, orphan.clone()).with_difference(host, UNIT, stopped());
    }
    let plan = world.plan();
    assert_eq!(initial_members(&plan), [""; 0]);
    assert_eq!(blocked(&plan).len(), 3, "{:?}", blocked(&plan));
    assert!(blocked(&plan)[0].contains("replication-no-record hosts=node1, node2, node3"));
}

/// etcd's record is lost. One server is down, as a demoted primary would be, and it may have the longest log.
#[test]
fn recovery_compares_the_logs_of_all_members() {
    let up = |position: &str| {
        let server = Server { up: true, position: position.into(), ..Server::default() };
        let agent = Status { coordinated: true, server, ..Status::default() };
        ReplicaFacts { data: true, agent: Some(agent), ..ReplicaFacts::default() }
    };
    let down = |log| ReplicaFacts { log, agent: Some(Status { coordinated: true, ..Status::default() }), ..up("") };
    let recovers = |demoted| {
        let mut world = with_replica(world(true), "node1", up("0-7-230"));
        world = with_replica(world, "node2", demoted).with_difference("node2", UNIT, stopped());
        world = with_replica(world, "node3", up("0-7-228"));
        world.recover_with = Some("node1".into());
        world.plan()
    };
    assert_eq!(initial_members(&recovers(down(Some(276)))), ["node2"]);
    assert_eq!(initial_members(&recovers(down(Some(12)))), ["node1"]);
    // No server starts before etcd works, because agents may remember a record that no longer exists.
    let mut world = world(true).with_difference("node2", UNIT, stopped());
    world.recover_with = Some("node1".into());
    for host in HOSTS {
        let mut facts = follower(world.cluster.host(&host.into()).unwrap(), "node1");
        facts.agent.as_mut().unwrap().coordinated = false;
        world = with_replica(world, host, facts);
    }
    assert!(blocked(&world.plan())[0].contains("replication-after-etcd"), "{:?}", blocked(&world.plan()));
    let unread = recovers(down(None));
    assert_eq!(initial_members(&unread), [""; 0]);
    assert!(blocked(&unread)[0].contains("replication-log-unread host=node2"), "{:?}", blocked(&unread));
}

#[test]
fn an_existing_database_is_never_bootstrapped_again() {
    assert_eq!(world(true).plan().steps, []);
    // A host that lost its data, or a new one: its agent copies the data.
    let plan =
        with_replica(world(true), "node3", ReplicaFacts::default()).with_difference("node3", UNIT, stopped()).plan();
    assert_eq!(initial_members(&plan), [""; 0]);
    assert_eq!(
        plan.steps.iter().map(line).collect::<Vec<_>>(),
        ["replication/node3/run: Start unit:mariadb.service (drift)"]
    );
    // Also while another database host is unreachable.
    let plan = with_replica(world(true), "node3", ReplicaFacts::default())
        .without("node2")
        .with_difference("node3", UNIT, stopped())
        .plan();
    assert_eq!(blocked(&plan), [""; 0]);
}

#[test]
fn the_primary_is_restarted_last() {
    for (primary, order) in [("node1", ["node2", "node3", "node1"]), ("node2", ["node1", "node3", "node2"])] {
        let mut world = world(true);
        for host in HOSTS {
            let member = follower(world.cluster.host(&host.into()).unwrap(), primary);
            world = with_replica(world, host, member).with_difference(host, UNIT, pending_effect("restart"));
        }
        let plan = world.plan();
        let restarts: Vec<_> = plan.steps.iter().filter(|s| s.component == "replication").collect();
        assert_eq!(restarts.iter().map(|s| s.host.as_str()).collect::<Vec<_>>(), order);
        assert!(restarts.iter().all(|s| s.disturbs), "each restart is guarded and sequential");
    }
}
