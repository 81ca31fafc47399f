//! A thousand hosts. Work that grows with a higher power of the host count would exceed the test runner's timeout.

use std::fmt::Write;

use planner::Plan;

use crate::simulation::site::Site;
use crate::simulation::{Kind, file, names, voters};

/// The prefix of the compute hosts' names.
pub const COMPUTE: &str = "worker";
const CONTROL: [u8; 3] = [1, 2, 3];

/// Three hosts with etcd and Galera, and compute hosts up to this total.
fn with_compute(hosts: usize) -> String {
    let mut compute = String::new();
    for n in 0..hosts - CONTROL.len() {
        writeln!(
            compute,
            "    - {{ name: {COMPUTE}{n}, address: 10.0.{}.{}, roles: [compute] }}",
            1 + n / 250,
            1 + n % 250
        )
        .unwrap();
    }
    file(Kind::Galera, &CONTROL).replace("/24", "/16").replace("  endpoints:", &format!("{compute}  endpoints:"))
}

fn first_plan(hosts: usize) -> Plan {
    let (mut site, cluster) = (Site::default(), model::parse(&with_compute(hosts)).unwrap());
    site.world
        .machines
        .extend(cluster.hosts.iter().map(|host| (host.name.clone(), crate::simulation::etcd::Machine::default())));
    let (plan, refused) = site.plan(&cluster, &cluster);
    assert_eq!((plan.steps_per_host().len(), refused), (hosts, vec![]));
    plan
}

#[test]
fn each_host_adds_the_same_number_of_steps_and_dependencies() {
    let size = |plan: Plan| [plan.steps.len(), plan.steps.iter().map(|step| step.needs.len()).sum()];
    let [ten, eleven, thousand] = [10, 11, 1000].map(|hosts| size(first_plan(hosts)));
    assert_eq!(thousand, [0, 1].map(|index| ten[index] + 990 * (eleven[index] - ten[index])));
}

#[test]
fn a_thousand_hosts_are_deployed() {
    let mut site = Site::default();
    site.converge(&with_compute(1000), &[]);
    assert_eq!(voters(&site), names(&CONTROL));
    let has_agent =
        |machine: &&crate::simulation::etcd::Machine| machine.resources.contains_key("unit:quorate-agent.service");
    assert_eq!(site.world.machines.values().filter(has_agent).count(), 1000);
}
