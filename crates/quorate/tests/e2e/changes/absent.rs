//! A host is offline during `apply`. The run ends, reports the host, and bootstraps nothing for which that host might
//! have newer data. Once it is back, `apply` completes the deployment.

use std::time::{Duration, Instant};

use serde_json::Value;

use crate::changes::kill_walk::{PausePoint, pause_apply};
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

/// Time limit of a run with an offline host. The database bootstrap gives up after 45 s and a connection after about 20
/// s; the rest is slack for a busy machine.
const RUN_LIMIT: Duration = Duration::from_secs(120);

/// Asserts that the run failed in time and reported the host. Returns its report.
fn assert_reported(ended: CommandOutput, took: Duration, host: &str) -> Value {
    assert!(took < RUN_LIMIT, "{took:?}");
    let report = ended.expect(1).json();
    assert!(report["absent"][host].is_object(), "{report}");
    println!("without {host}: {:.1} s", took.as_secs_f64());
    report
}

fn apply_without(demo: &Demo, host: &str) -> Value {
    let begun = Instant::now();
    let ended = demo.run(&["apply", "--yes", "--json"]);
    assert_reported(ended, begun.elapsed(), host)
}

/// Asserts that etcd and Galera have no cluster data and are not running.
fn assert_nothing_bootstrapped(demo: &Demo, hosts: &[&str]) {
    for host in hosts {
        let found = demo
            .sh(host, "ls -d /var/lib/etcd/quorate/member /var/lib/mysql/mysql/wsrep_cluster.* 2>/dev/null || true");
        assert_eq!(found, "", "{host}");
        let units = demo.try_sh(host, "systemctl is-active etcd mariadb").1;
        assert_eq!(units, "inactive\ninactive\n", "{host}");
    }
}

#[test]
fn nothing_is_bootstrapped_while_a_member_is_unreachable() {
    let mut demo = Demo::fresh("e2e-absent-fresh");
    demo.lab.kill("node3").unwrap();
    for _ in 0..2 {
        let report = apply_without(&demo, "node3");
        for (component, code) in [("etcd", "etcd-bootstrap-needs-all"), ("galera", "galera-bootstrap-needs-all")] {
            for host in ["node1", "node2"] {
                let blocked = &report["outcomes"][format!("{component}/{host}/run")]["blocked"];
                assert_eq!((&blocked["code"], &blocked["args"]["absent"]), (&code.into(), &"node3".into()), "{report}");
            }
        }
        assert_nothing_bootstrapped(&demo, &["node1", "node2"]);
    }
    // Steps that need no quorum are done: the gateway has its virtual IP.
    assert_eq!(demo.holders(&["node1", "node2"], &demo.platform_vip()).len(), 1);
    assert_eq!(demo.sh("node1", "systemctl is-active nginx haproxy keepalived quorate-agent"), "active\n".repeat(4));

    demo.lab.start("node3").unwrap();
    demo.apply().expect(0);
    demo.assert_converged();
}

/// Kills a host once it has started a step, and boots it after the run has ended.
fn lose_host_during_step(name: &str, step: &str, host: &str) {
    let mut demo = Demo::fresh(name);
    let operator = pause_apply(&demo, step, PausePoint::BeforeAction);
    let begun = Instant::now();
    demo.lab.kill(host).unwrap();
    let report = assert_reported(operator.wait_with_output().unwrap().into(), begun.elapsed(), host);
    assert!(report["outcomes"][step]["failed"].is_object(), "the running step must fail: {report}");
    demo.lab.start(host).unwrap();
    demo.apply().expect(0);
    demo.assert_converged();
}

#[test]
fn apply_converges_after_a_host_is_killed_during_the_galera_bootstrap() {
    lose_host_during_step("e2e-absent-found", "galera/node2/run", "node2");
}

#[test]
fn apply_converges_after_a_host_is_killed_during_account_creation() {
    lose_host_during_step("e2e-absent-once", "galera/node1/once", "node1");
}

#[test]
fn a_cluster_whose_members_are_unreachable_is_not_bootstrapped_again() {
    let mut demo = Demo::deployed("e2e-absent-second");
    let before = demo.galera_uuid_and_size("node1").0;
    demo.assert_both_vips_respond();
    demo.etcdctl("node1", "put kept yes");

    // The last of three members has no quorum, and `apply` must not force one.
    demo.lab.kill_all(&["node2", "node3"]).unwrap();
    let begun = Instant::now();
    let refused = demo.apply().expect(1);
    assert!(begun.elapsed() < RUN_LIMIT, "{:?}", begun.elapsed());
    assert!(refused.stderr.contains("node2") && refused.stderr.contains("node3"), "{}", refused.stderr);
    eventually("the member that is left has no quorum", Duration::from_secs(30), || {
        demo.try_sh("node1", "mariadb -NBe \"show status like 'wsrep_cluster_status'\"").1.contains("non-Primary")
    });
    demo.apply().expect(1);
    assert!(demo.try_sh("node1", "mariadb -NBe \"show status like 'wsrep_cluster_status'\"").1.contains("non-Primary"));

    // Two hosts are reachable, with their databases stopped. The offline one may have the latest data.
    demo.lab.start("node2").unwrap();
    demo.sh("node1", "systemctl kill -s KILL mariadb; systemctl stop mariadb");
    demo.sh("node2", "systemctl kill -s KILL mariadb; systemctl stop mariadb");
    let report = apply_without(&demo, "node3");
    for host in ["node1", "node2"] {
        let blocked = &report["outcomes"][format!("galera/{host}/run")]["blocked"];
        assert_eq!(blocked["code"], "galera-bootstrap-needs-all", "{report}");
        let unit_state = demo.try_sh(host, "systemctl is-active mariadb").1;
        assert!(!unit_state.starts_with("activ"), "{host}: {unit_state}");
    }

    demo.lab.start("node3").unwrap();
    demo.apply().expect(0);
    demo.assert_converged();
    for host in HOSTS {
        assert_eq!(demo.galera_uuid_and_size(host).0, before, "{host}: the Galera cluster UUID changed");
        assert_eq!(demo.etcdctl(host, "get kept --print-value-only"), "yes\n", "{host}: etcd lost data");
    }
}
