//! Listing and restarting services, and maintenance that accepts an outage.

use std::time::Duration;

use serde_json::Value;

use crate::messages::{Says, msg};
use crate::storage::singleton::{FILE, with_bricks};
use crate::support::web::{Load, server};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(60);
const WEB: &str = "quorate-service-web";
const SOLO: &str = "quorate-service-solo";
const SERVICES: &str = r#"  services:
    - { name: solo, hosts: [node3], run: { command: [/bin/sleep, "100000"] } }
    - name: web
      role: control
      health: { http: /ping }
      publish: [{ port: 8080, hosts: [platform.example.com] }]
      run:
        command: [/usr/bin/python3, /opt/web/server.py, 8080]
        env: { HOST: "{{ host.name }}", VERSION: one }
        startSeconds: 10
        drainSeconds: 4
        files:
"#;

#[track_caller]
fn instance(demo: &Demo, service: &str, host: &str) -> Value {
    let listing = demo.run(&["service", "list", "--json"]).expect(0).json();
    let mut instances = listing["instances"].as_array().unwrap().iter();
    instances.find(|it| it["service"] == service && it["host"] == host).unwrap().clone()
}

/// Whether each host has restarted `web` during `action`.
fn restarted_by(demo: &Demo, action: impl FnOnce()) -> [bool; 3] {
    let before = HOSTS.map(|host| demo.invocation(host, WEB));
    action();
    [0, 1, 2].map(|index| demo.invocation(HOSTS[index], WEB) != before[index])
}

#[test]
fn a_service_restarts_without_a_failed_request_and_stops_at_the_first_failure() {
    let mut demo = Demo::deployed("e2e-restart");
    demo.append(&(SERVICES.to_owned() + &server()));
    demo.apply().expect(0);
    let restart = ["service", "restart", "web", "--yes"];

    demo.sh("node2", &format!("systemctl kill --signal=KILL {WEB}"));
    eventually("the crash is counted", LIMIT, || {
        let web = instance(&demo, "web", "node2");
        web["restarts"] == 1 && web["state"] == "running" && web["health"] == "healthy"
    });
    let since_s = instance(&demo, "web", "node2")["sinceMs"].as_i64().unwrap() / 1000;
    let now_s: i64 = demo.sh("node2", "date +%s").trim().parse().unwrap();
    assert!((0..120).contains(&(now_s - since_s)), "{since_s} {now_s}");

    let unconfirmed = || {
        assert!(demo.run(&["service", "restart", "web"]).expect(2).stderr.says(msg!("note-restart-declined")));
        assert!(demo.run(&["service", "restart", "wbe", "-y"]).expect(2).stderr.says(msg!("note-restart-unknown")));
    };
    assert_eq!(restarted_by(&demo, unconfirmed), [false; 3]);

    // The stopped instance comes first, and the edit is not applied.
    demo.sh("node3", &format!("systemctl stop {WEB}"));
    demo.edit("VERSION: one", "VERSION: broken");
    let load = Load::start(&format!("{}:80", demo.platform_vip()), "POST");
    let rolling = || {
        let result = demo.run(&restart).expect(0);
        assert!(result.stdout.says(msg!("restart-done", hosts = "node3, node1, node2")), "{result:?}");
    };
    assert_eq!(restarted_by(&demo, rolling), [true; 3]);
    demo.edit("VERSION: broken", "VERSION: one");

    // The server cannot start with this file.
    demo.sh("node2", "mkdir -p /etc/web && echo nonsense > /etc/web/client.cnf");
    let failing = || {
        let output = demo.run(&restart).expect(1).stderr;
        assert!(output.says(msg!("note-restart-unhealthy")), "{output}");
        assert!(output.says(msg!("note-restart-incomplete", host = "node2", hosts = "node2,node3")), "{output}");
    };
    assert_eq!(restarted_by(&demo, failing), [true, true, false]);
    demo.sh("node2", "rm /etc/web/client.cnf");
    demo.run(&["service", "restart", "web", "--host", "node2", "--yes"]).expect(0);
    load.assert_none_failed();
    demo.assert_plan_is_empty();

    let before = demo.invocation("node3", SOLO);
    let declined = demo.run(&["service", "restart", "solo"]).expect(2);
    assert!(declined.stdout.says(msg!("note-restart-outage", service = "solo", host = "node3")), "{declined:?}");
    assert_eq!(demo.invocation("node3", SOLO), before);
    demo.run(&["service", "restart", "solo", "--yes"]).expect(0);
    assert_ne!(demo.invocation("node3", SOLO), before);

    maintenance_with_an_outage_needs_force(&mut demo);
}

fn maintenance_with_an_outage_needs_force(demo: &mut Demo) {
    assert!(demo.run(&["maintenance", "enter", "node3"]).expect(1).stderr.says(msg!("note-maintenance-needs-force")));
    let declined = demo.run(&["maintenance", "enter", "node3", "--force"]).expect(2);
    assert!(declined.stdout.says(msg!("note-maintenance-outage", capabilities = "*solo")), "{declined:?}");
    assert_eq!(instance(demo, "solo", "node3")["maintenance"], false);
    demo.run(&["maintenance", "enter", "node3", "--force", "--yes"]).expect(0);
    assert_eq!(instance(demo, "solo", "node3")["maintenance"], true);
    let refused = demo.run(&["maintenance", "enter", "node2", "--force", "--yes"]).expect(1);
    assert!(refused.stderr.says(msg!("note-maintenance-risks-data")), "{refused:?}");
    let skipping = || drop(demo.run(&["service", "restart", "web", "--yes"]).expect(3));
    assert_eq!(restarted_by(demo, skipping), [true, true, false]);

    demo.lab.kill("node3").unwrap();
    assert_eq!(instance(demo, "solo", "node3")["state"], "unknown");
    assert_eq!(instance(demo, "web", "node1")["health"], "healthy");
    demo.lab.start("node3").unwrap();
    demo.run(&["maintenance", "exit", "node3"]).expect(0);
    eventually("the service is back in service", LIMIT, || {
        let solo = instance(demo, "solo", "node3");
        solo["health"] == "healthy" && solo["maintenance"] == false
    });
}

#[test]
fn a_singleton_restarts_on_its_active_host() {
    let service = r#"  services:
    - { name: store, hosts: [node1, node2], run: { once: true, user: root, command: [/bin/sleep, "100000"] } }
"#;
    let demo = with_bricks("e2e-restart-once", &format!("{FILE}{service}"));
    demo.apply().expect(0);
    let [active, standby] = demo.active_and_standby("store");
    let roles = || [active, standby].map(|host| instance(&demo, "store", host)["role"].clone());
    assert_eq!(roles(), ["active", "standby"]);

    let starts =
        || (demo.invocation(active, "quorate-service-store"), demo.invocation(standby, "quorate-keeper-store"));
    let before = starts();
    let result = demo.run(&["service", "restart", "store", "--yes"]).expect(0);
    assert!(result.stdout.says(msg!("note-restart-outage-singleton", host = active)), "{result:?}");
    let after = starts();
    assert!(after.0 != before.0 && after.1 == before.1, "{before:?} {after:?}");
    assert_eq!(roles(), ["active", "standby"]);
    demo.assert_plan_is_empty();
}

#[test]
fn the_only_host_enters_maintenance_with_force_and_leaves_it() {
    let demo = Demo::from_preset("e2e-force-single", model::Preset::Single, 1);
    demo.apply().expect(0);
    assert!(demo.run(&["maintenance", "enter", "node1"]).expect(1).stderr.says(msg!("note-maintenance-needs-force")));
    let forced = demo.run(&["maintenance", "enter", "node1", "--force", "--yes"]).expect(0).stdout;
    assert!(forced.says(msg!("note-maintenance-only-copy")) && forced.says(msg!("maintenance-forced")), "{forced}");
    eventually("it serves until it is stopped", LIMIT, || demo.unresponsive_endpoints(&demo.cluster()).is_empty());
    demo.run(&["maintenance", "exit", "node1"]).expect(0);
    eventually("the cluster is healthy", LIMIT, || demo.status().code == 0);
}
