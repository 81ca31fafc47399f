//! Stages that move roles away from a host.

use super::changes::post_requests;
use super::site::Site;
use crate::everyday::scene::{LIMIT, Mode, others, wait};
use crate::messages::{Says, msg};
use crate::support::eventually;

pub fn operate_during_a_stuck_run(site: &mut Site) {
    const STEP: &str = "service/node1/run";
    site.bump_service_version();
    let demo = &site.demo;
    let mut stuck = demo.spawn(&["apply", "--yes", "--hold-at", &format!("{STEP}:operator")]);
    eventually("the run is stuck", LIMIT, || demo.is_step_pending(stuck.id(), STEP));

    // A newer token would make this host reject the run's remaining steps.
    let token = || demo.sh(site.service_host, "cat /var/lib/quorate/lock.json");
    let before = token();
    let emergency =
        if site.mode == Mode::Replication { &["db", "switchover"][..] } else { &["node", "drain", "node3"] };
    for command in [emergency, &["maintenance", "enter", "node3"], &["db", "pause"], &["apply", "--yes"]] {
        let refused = demo.run(command).expect(1).stderr;
        assert!(refused.says(msg!("note-lock-held")), "{command:?}: {refused}");
    }
    let warned = demo.run(&[emergency, &["--ignore-lock"]].concat()).expect(0).stderr;
    assert!(warned.says(msg!("note-lock-ignored")), "{warned}");
    demo.run(&["node", "undrain", "node3"]).expect(0);
    assert_eq!(token(), before);

    stuck.kill().and_then(|()| stuck.wait()).unwrap();
    eventually("the run's helpers have ended", LIMIT, || {
        ["node1", "node2", "node3"].iter().all(|host| demo.try_sh(host, "pgrep -f '[ ]helper$'").0 == 1)
    });
    demo.apply().expect(0);
}

pub fn maintain_a_service_host(site: &mut Site) {
    let (load, host) = (post_requests(site), site.service_host);
    site.demo.run(&["maintenance", "enter", host]).expect(0);
    assert_eq!(site.responses("HOST"), ["node1"]);

    // A drained instance still serves if no other instance does.
    site.demo.sh("node1", "systemctl stop quorate-service-web");
    assert_eq!(site.responses("HOST"), [host]);
    site.demo.status().expect(3);
    site.demo.sh("node1", "systemctl start quorate-service-web");

    site.demo.run(&["maintenance", "enter", host]).expect(0);
    site.demo.lab.kill(host).unwrap();
    // The host is offline for this change, and must learn of it from the others.
    site.demo.run(&["maintenance", "exit", host]).expect(0);
    site.demo.lab.start(host).unwrap();
    eventually("the instance serves again", LIMIT, || site.responses("HOST").len() == 2);
    let saved = format!("cat {}/{}", wire::history::DIRECTORY, wire::maintenance::FILE);
    eventually("its other daemons get the new list", LIMIT, || {
        serde_json::from_str(&site.demo.try_sh(host, &saved).1)
            .is_ok_and(|it: wire::maintenance::Maintenance| !it.has(host))
    });
    load.assert_none_failed();
    site.await_health();
}

/// node1 also has the backup target and an instance of the published service.
pub fn maintain_a_database_host(site: &mut Site) {
    site.run("maintenance enter node1");
    site.demo.lab.kill("node1").unwrap();
    let down_query = format!("up{{instance='{}:9346'}}==0", site.address("node1"));
    eventually("Prometheus misses the host", LIMIT, || {
        site.prometheus.series(&down_query).is_some_and(|it| it.len() == 1)
    });
    // Longer than the failure detection.
    wait(12);
    site.await_no_alert();
    let history = site.history();
    assert_eq!(history["incidents"].as_array().unwrap().last().unwrap()["planned"], true, "{history}");
    site.demo.lab.start("node1").unwrap();
    site.run("maintenance exit node1");
    site.await_health();
}

pub fn drain_the_writer(site: &mut Site) {
    site.run(&format!("node drain {}", site.writer));
    let addresses = site.demo.sh(site.writer, "ip -4 -o address");
    assert!(!addresses.contains(&(site.demo.vip_prefix() + "10")), "a virtual IP has not moved: {addresses}");
    site.find_writer(&others(site.writer));
    site.run(&format!("node undrain {}", site.writer));
    site.run("db pause");
    site.try_run("status").expect(3);
    site.run("db resume");
}

pub fn reboot(site: &mut Site) {
    let hosts = [site.writer, site.service_host];
    let boots = || hosts.map(|host| site.demo.invocation(host, "basic.target"));
    let before = boots();
    site.run(&format!("node reboot {} --yes", hosts.join(",")));
    assert!(boots().iter().all(|boot| !before.contains(boot)));
}
