//! The capability of a platform that `apply` installs: its rule, its alerts, the guard, and the end of a run.

use components::{Capability, RELEASE};
use planner::platform_wait::PlatformWait;
use wire::platform::login;

use super::*;

const RANCHER: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [control] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
  endpoints: [{ name: control, vip: 10.88.0.100, names: [rancher.example.com] }]
  platform:
    kind: rancher
    version: 2.15.0
    kubernetes: 1.34.3
    upstream: { etcd: 3.5.33, containerd: 2.1.9, runc: 1.4.3, cniPlugins: 1.9.1 }
    install: {}
";

fn from_file(file: &str) -> Probed {
    let cluster = model::parse(file).unwrap();
    Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() }
}

/// node1 has the virtual IP. The login's result on each host: `.` works, `u` is unstable, `r` has a starting replica,
/// `f` failed, `d` is down, `n` is not installed, `s` is stale.
fn logins(results: &str) -> Probed {
    let host = |probed: Probed, (result, host): (char, &str)| {
        let code = match result {
            '.' => return probed,
            'u' => return probed.with_note(RELEASE, host, login::UNSTEADY),
            'r' => return probed.with_note(RELEASE, host, login::STARTING),
            'f' => login::FAILED,
            'd' => login::DOWN,
            'n' => login::NOT_INSTALLED,
            _ => login::UNCHECKED,
        };
        probed.failing(RELEASE, host).with_note(RELEASE, host, code)
    };
    results.chars().zip(["node1", "node2", "node3"]).fold(from_file(RANCHER), host)
}

#[test]
fn the_platform_is_up_while_the_vip_holders_login_probe_passes() {
    for (results, state, wait) in [
        ("...", State::Healthy, PlatformWait::Normal),
        ("uuu", State::Degraded, PlatformWait::Normal),
        ("r..", State::Degraded, PlatformWait::Extended),
        ("uff", State::Degraded, PlatformWait::Extended),
        ("..d", State::Degraded, PlatformWait::Normal),
        ("f..", State::Lost, PlatformWait::Extended),
        ("fff", State::Lost, PlatformWait::Extended),
        ("ddf", State::Lost, PlatformWait::Normal),
        ("sss", State::Lost, PlatformWait::Normal),
        ("nnn", State::Lost, PlatformWait::Skipped),
    ] {
        let probed = logins(results);
        let health = probed.health();
        assert_eq!(
            (state_of(&health, "platform").0, health.platform_wait(&probed.cluster)),
            (state, wait),
            "{results}"
        );
        assert_eq!(health.is_settled(&probed.cluster), state == State::Healthy, "{results}");
        assert_eq!(state_of(&health, "control").0, State::Healthy, "{results}");
    }
    let unfinished = logins("nnn").failing("kubelet", "node1");
    assert_eq!(unfinished.health().platform_wait(&unfinished.cluster), PlatformWait::Normal);
}

#[test]
fn a_platform_that_is_down_or_missing_blocks_no_repair() {
    for results in ["...", "uuu", "rrr", "fff", "nnn", "sss"] {
        let probed = logins(results);
        for component in ["kubelet", "kubernetes", "vip"] {
            assert_eq!(probed.guard(component, "node1"), "go on", "{results} {component}");
        }
        assert_eq!(planner::guard::refuse_outage(probed.cluster_reports(), &["node1".into()]), Ok(()), "{results}");
    }
}

#[test]
fn the_guard_protects_the_last_host_with_a_working_login() {
    let refusal = planner::guard::refuse_outage(logins(".dd").cluster_reports(), &["node1".into()]).unwrap_err();
    assert_eq!(refusal.args["capabilities"], "platform");
}

#[test]
fn the_login_needs_kubernetes_but_no_service() {
    let file = format!("{RANCHER}  services: [{{ name: job, role: control, run: {{ command: [/bin/job] }} }}]\n");
    let hosts = ["node1", "node2", "node3"];
    for (component, expected) in
        [("service/job", State::Healthy), ("kubelet", State::Lost), ("kubernetes", State::Lost)]
    {
        let probed = hosts.iter().fold(from_file(&file), |probed, host| probed.failing(component, host));
        assert_eq!(state_of(&probed.health(), "platform").0, expected, "{component}");
    }
}

#[test]
fn the_platform_capability_and_its_alerts_require_the_install_key() {
    for (file, is_installed) in [(RANCHER.to_owned(), true), (RANCHER.replace("    install: {}\n", ""), false)] {
        let cluster = model::parse(&file).unwrap();
        assert_eq!(components::capabilities(&cluster).iter().any(|(it, _)| *it == Capability::Platform), is_installed);
        let alerts = survival::alerts::alerts(&cluster).into_iter().filter(|alert| alert.component == RELEASE);
        let thresholds: Vec<_> = alerts.map(|alert| (alert.below, alert.outage)).collect();
        assert_eq!(thresholds, if is_installed { vec![(3, false), (2, false), (1, true)] } else { vec![] });
    }
}
