//! Checks that the survey's work is not quadratic in the number of hosts.
//!
//! It counts instructions. CPU time depends on the caches and on what other cores do, which affect a large cluster more
//! than a small one.

use std::process::Command;

use survival::survey::{SurveyOptions, survey};

const HOSTS_VARIABLE: &str = "SCALING_HOSTS";
const PARSE_ONLY_VARIABLE: &str = "SCALING_PARSE_ONLY";

/// Nearly all hosts are gateways, in twenty racks, and one service runs on all of them.
fn cluster(hosts: usize) -> model::Cluster {
    let mut text = String::from(
        "apiVersion: quorate.dev/v1alpha1\nkind: Cluster\nmetadata: { name: large }\nspec:\n  \
         networks: [{ name: lan, cidr: 10.64.0.0/16 }]\n  \
         endpoints: [{ name: platform, vip: 10.64.255.1 }]\n  hosts:\n",
    );
    for n in 0..hosts {
        let role = if n < 3 { "control" } else { "gateway" };
        let (third, last, rack) = (n / 250, n % 250 + 2, n % 20);
        text += &format!(
            "    - {{ name: n{n}, address: 10.64.{third}.{last}, roles: [{role}], failureDomain: {{ rack: r{rack} }} }}\n"
        );
    }
    let names: Vec<String> = (0..hosts).map(|n| format!("n{n}")).collect();
    text += &format!("  services: [{{ name: app, capability: workloads, hosts: [{}] }}]\n", names.join(", "));
    model::parse(&text).unwrap_or_else(|problems| panic!("{problems}"))
}

/// The process that [`count_instructions`] measures. Run as an ordinary test, it surveys a small cluster.
#[test]
fn a_cluster_of_many_gateways_has_exact_results() {
    let cluster = cluster(std::env::var(HOSTS_VARIABLE).map_or(625, |hosts| hosts.parse().unwrap()));
    if std::env::var_os(PARSE_ONLY_VARIABLE).is_none() {
        let found = survey(&cluster, &SurveyOptions::default()).unwrap();
        assert!(found.capabilities.iter().all(|c| c.works && c.availability.is_some()));
    }
}

#[expect(clippy::disallowed_methods, reason = "only the measurement starts a process, not the code under test")]
fn count_instructions(hosts: u32, parse_only: bool) -> f64 {
    let output = Command::new("valgrind")
        .args(["--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null"])
        .arg(std::env::current_exe().unwrap())
        .args(["--exact", "scaling::a_cluster_of_many_gateways_has_exact_results"])
        .env(HOSTS_VARIABLE, hosts.to_string())
        .envs(parse_only.then_some((PARSE_ONLY_VARIABLE, "1")))
        .output()
        .unwrap();
    let (stdout, stderr) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success() && stdout.contains(" 1 passed"), "{stdout}{stderr}");
    let count = stderr.lines().find_map(|line| Some(line.split_once(" refs:")?.1));
    count.unwrap_or_else(|| panic!("no instruction count in: {stderr}")).trim().replace(',', "").parse().unwrap()
}

#[test]
fn survival_analysis_work_grows_no_faster_than_n_log_n() {
    if !without_lab::has_tool("valgrind") {
        return;
    }
    let instructions = |hosts| count_instructions(hosts, false) - count_instructions(hosts, true);
    let n_log_n = |n: f64| n * n.ln();
    let (few, many) = (instructions(625), instructions(10_000));
    println!("{few} instructions for 625 hosts, {many} for 10,000");
    assert!(many / few < n_log_n(10_000.0) / n_log_n(625.0));
}
