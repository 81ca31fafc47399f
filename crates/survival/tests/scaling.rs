//! Checks that the survey's CPU time is not quadratic in the number of hosts.

use rustix::time::{ClockId, clock_gettime};
use survival::survey::{SurveyOptions, survey};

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

/// Measures only this thread's CPU time, so that a busy machine does not affect the result.
fn cpu_seconds(hosts: usize) -> f64 {
    let cluster = cluster(hosts);
    let now = || {
        let time = clock_gettime(ClockId::ThreadCPUTime);
        time.tv_sec as f64 + time.tv_nsec as f64 / 1e9
    };
    let before = now();
    let found = survey(&cluster, &SurveyOptions::default()).unwrap();
    assert!(found.capabilities.iter().all(|c| c.works && c.availability.is_some()));
    now() - before
}

#[test]
fn survival_analysis_time_grows_no_faster_than_n_log_n() {
    /// Allows for more CPU cache misses with more hosts.
    const CACHE_SLOWDOWN: f64 = 1.3;
    // Both sizes are measured for about as long. A short run alone can miss the load that slows a long one.
    let mean = |hosts, runs: u8| (0..runs).map(|_| cpu_seconds(hosts)).sum::<f64>() / f64::from(runs);
    let best = |hosts, runs| mean(hosts, runs).min(mean(hosts, runs));
    let n_log_n = |n: f64| n * n.ln();
    let (few, many) = (best(625, 16), best(10_000, 1));
    println!("{few:.3} s for 625 hosts, {many:.3} s for 10,000");
    assert!(many / few < CACHE_SLOWDOWN * n_log_n(10_000.0) / n_log_n(625.0));
}
