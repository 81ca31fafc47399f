//! Clusters with many hosts.

use std::fmt::Write;

use crate::messages::{Says, msg};
use crate::support::{Demo, untouched};

/// The three-node example, with compute hosts added up to this total. Its virtual IPs move out of the hosts' range.
pub fn cluster_file(hosts: usize) -> String {
    let mut compute = String::new();
    for n in 4..=hosts {
        writeln!(compute, "    - {{ name: node{n}, address: 10.88.0.{}, roles: [compute] }}", 10 + n).unwrap();
    }
    let example = model::preset(model::Preset::ThreeNode).replace(".0.100", ".0.5").replace(".0.101", ".0.6");
    example.replace("\n  endpoints:", &format!("{compute}\n  endpoints:"))
}

fn deploy_and_lose_a_host(mut demo: Demo) {
    let hosts = demo.lab.hosts().len();
    let last = format!("node{hosts}");
    demo.apply().expect(0);
    assert!(demo.sh("node4", "cat /etc/hosts").contains(&format!(" {last}\n")));

    let second_apply = demo.run(&["apply", "--yes", "--json"]).expect(0).json();
    assert_eq!(second_apply["outcomes"], serde_json::json!({}));
    assert_eq!(second_apply["roundTrips"].as_object().unwrap().len(), hosts);

    let rows = |text: &str| text.lines().filter(|line| line.starts_with("node")).count();
    assert_eq!(rows(&demo.run(&["status", "--all-hosts"]).expect(0).stdout), hosts);

    demo.lab.kill(&last).unwrap();
    let summary = demo.run(&["status"]).expect(3).stdout;
    assert_eq!(rows(&summary), 4, "the control hosts and the lost one: {summary}");
    assert!(summary.says(msg!("status-host-group", count = hosts - 4)), "{summary}");
    let status = demo.status().expect(3).json();
    let reached = status["hosts"].as_array().unwrap().iter().filter(|host| host["reached"] == true);
    assert_eq!(reached.count(), hosts - 1);
}

#[test]
fn status_summarises_healthy_hosts() {
    deploy_and_lose_a_host(Demo::with("e2e-large-summary", &cluster_file(21), 21));
}

#[test]
fn two_hundred_hosts_are_deployed() {
    let release = std::env::var_os("QUORATE_RELEASE").expect("scripts/test builds the release binary for this suite");
    let mut demo = Demo::with_options(&cluster_file(200), untouched("e2e-large", 200));
    demo.use_binary(release.into());
    deploy_and_lose_a_host(demo);
}
