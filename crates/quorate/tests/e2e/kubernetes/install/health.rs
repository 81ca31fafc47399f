//! The platform is healthy if a user can log in.

use super::fixture::*;
use crate::drills::{assert_as_predicted, said};
use crate::kubernetes::site::LIMIT;
use crate::support::{Demo, eventually};

pub fn status_needs_a_login(demo: &mut Demo) {
    query(demo, "RENAME TABLE users TO hidden");
    eventually("status reports the failed logins", LIMIT, || {
        let status = demo.status();
        status.code != 0 && status.stdout.contains(wire::platform::login::FAILED)
    });
    let ready = field(demo, WEB, ".status.readyReplicas");
    query(demo, "RENAME TABLE hidden TO users");
    assert_eq!(ready, "3");
    demo.is_well();
}

pub fn a_drill_uses_the_platform(demo: &mut Demo) {
    let written = |demo: &Demo| query(demo, "SELECT value FROM parameters WHERE user = 'quorate-monitor'");
    // The drill refuses to stop node3, which is the only bootstrap host.
    let host = Some(demo.api_holder()).filter(|holder| *holder != "node3").unwrap_or("node1");
    let (before, fault) = (written(demo), format!("kill host {host}"));
    // At the default rate, the clients and a starting host overload two cores.
    let report = assert_as_predicted(&demo.drill_for("40", &["--fault", &fault, "--interval", "200"]), 1);
    assert_eq!(said(&report, &fault, "platform"), (true, "served"));
    demo.is_well();
    assert_ne!(written(demo), before, "the drill must write through the platform");
}
