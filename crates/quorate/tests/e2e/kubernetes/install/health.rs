//! The platform is healthy if a user can log in.

use std::time::Instant;

use super::fixture::*;
use crate::drills::{assert_as_predicted, prediction_and_observation};
use crate::kubernetes::site::LIMIT;
use crate::support::{Demo, HOSTS, eventually};

pub fn status_reports_failed_logins(demo: &mut Demo) {
    query(demo, "RENAME TABLE users TO hidden");
    eventually("status reports the failed logins", LIMIT, || {
        let status = demo.status();
        status.code != 0 && status.stdout.contains(wire::platform::login::FAILED)
    });
    let ready = field(demo, WEB, ".status.readyReplicas");
    query(demo, "RENAME TABLE hidden TO users");
    assert_eq!(ready, "3");
    demo.wait_until_healthy();
}

pub fn busy_pods_cause_no_failover(demo: &mut Demo) {
    demo.sh("node1", &format!("rm {}/etcd.service.d/* && systemctl daemon-reload", wire::LOCAL_UNITS));
    demo.sh("node2", "systemctl set-property keepalived.service CPUWeight=3000");
    demo.run_until_healthy(&["apply", "--yes"]);
    demo.wait_until_healthy();
    let each_host = |command: &str| HOSTS.map(|host| demo.sh(host, command).trim().to_owned());
    let weights = |unit: &str| each_host(&format!("systemctl show --property=CPUWeight --value {unit}"));
    for (unit, weight) in [("etcd.service", "2000"), ("system.slice", "400"), ("user.slice", "200")] {
        assert_eq!(weights(unit), [weight; 3], "{unit}");
    }
    assert_eq!(weights("keepalived.service"), ["2000", "3000", "2000"]);
    let servers = || each_host("systemctl show --property=MainPID --value mariadb.service");
    let holders = || [demo.database_vip(), demo.platform_vip()].map(|vip| demo.holders(&HOSTS, &vip));
    let before = (servers(), holders());

    let load = "for i in 1 2 3 4 5 6 7 8; do busybox timeout 40 sh -c \"while :; do :; done\" & done; wait";
    let pods = field(demo, "pods -l app=web", ".items[*].metadata.name");
    let start = |pod| format!("kubectl --namespace onecloud exec {pod} -- sh -c '{load}' & ");
    let started = Instant::now();
    demo.sh(OBSERVER, &format!("{}wait", pods.split_whitespace().map(start).collect::<String>()));
    assert!(started.elapsed().as_secs() >= 40, "the pods must stay busy");
    assert_eq!((servers(), holders()), before);
    demo.wait_until_healthy();
}

pub fn a_drill_uses_the_platform(demo: &mut Demo) {
    let written = |demo: &Demo| query(demo, "SELECT value FROM parameters WHERE user = 'quorate-monitor'");
    // The drill refuses to stop node3, which is the only bootstrap host.
    let host = Some(demo.api_vip_holder()).filter(|holder| *holder != "node3").unwrap_or("node1");
    let (before, fault) = (written(demo), format!("kill host {host}"));
    // At the default rate, the clients and a starting host overload two cores.
    let report = assert_as_predicted(&demo.drill_for("40", &["--fault", &fault, "--interval", "200"]), 1);
    assert_eq!(prediction_and_observation(&report, &fault, "platform"), (true, "served"));
    demo.wait_until_healthy();
    assert_ne!(written(demo), before, "the drill must write through the platform");
}
