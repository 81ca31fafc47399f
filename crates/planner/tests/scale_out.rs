//! The order of steps when a service changes and gets new hosts in the same run.

use crate::common::{World, pending_effect};
use wire::Difference;

const SERVICES: &str = "
  services:
    - name: web
      role: control
      run: { command: [/usr/bin/web], env: { URL: '{{ database.platform.url }}' } }
      health: { http: /, port: 8080 }
    - { name: jobs, hosts: [node2], run: { command: [/usr/bin/jobs] } }
";
const WEB: &str = "unit:quorate-service-web.service";
const JOBS: &str = "unit:quorate-service-jobs.service";

/// `web` must restart on node1, and is new on node2 and node3.
fn scaling_out() -> World {
    let file = model::preset(model::Preset::ThreeNode).to_owned() + SERVICES;
    let world = restarting(World::new(model::parse(&file).unwrap(), true), "node1", WEB);
    world.with_difference("node2", WEB, Difference::Missing).with_difference("node3", WEB, Difference::Missing)
}

fn restarting(mut world: World, host: &str, unit: &str) -> World {
    world.facts.get_mut(&host.into()).unwrap().came_up.push(unit.replace("unit:", ""));
    world.with_difference(host, unit, pending_effect("restart"))
}

fn needs(world: &World, host: &str) -> Vec<String> {
    world.plan().step(&format!("service/{host}/run")).unwrap().needs.clone()
}

#[test]
fn new_servers_start_before_the_only_existing_one_restarts() {
    let world = scaling_out();
    assert_eq!(needs(&world, "node2"), [""; 0]);
    assert_eq!(needs(&world, "node3"), ["service/node2/run"], "one server migrates the schema alone");
    assert_eq!(needs(&world, "node1"), ["service/node2/run", "service/node3/run"]);
}

#[test]
fn a_host_that_adds_a_service_goes_first_even_if_it_restarts_another() {
    let world = restarting(scaling_out(), "node2", JOBS);
    assert_eq!(needs(&world, "node2"), [""; 0]);
    assert!(needs(&world, "node1").contains(&"service/node2/run".to_owned()));
}
