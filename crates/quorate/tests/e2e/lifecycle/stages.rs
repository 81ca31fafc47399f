//! The workflows, as an operator runs them.

use std::thread::sleep;
use std::time::Duration;

use super::site::{LIMIT, SERVICE_HOST, SPARE, Site};
use crate::messages::{Says, msg};
use crate::support::eventually;
use crate::support::prometheus::Prometheus;
use crate::support::web::Load;

/// A gateway retries no POST, so every interruption shows.
fn post_requests(site: &Site) -> Load {
    Load::start_at(&site.gateway(), "POST", &["/", "/slow"])
}

pub fn back_up(site: &mut Site) {
    site.demo.run(&["db", "backup"]).expect(0);
    let listed = site.demo.run(&["db", "backup", "--list", "--json"]).expect(0).json();
    assert_eq!(listed["backups"].as_array().map(Vec::len), Some(1), "{listed}");
}

pub fn update_service(site: &mut Site) {
    let (load, version) = (post_requests(site), site.release());
    site.demo.apply().expect(0);
    assert_eq!(site.responses("VERSION"), [version]);
    load.assert_none_failed();
}

pub fn operate_during_a_stuck_run(site: &mut Site) {
    const STEP: &str = "service/node1/run";
    site.release();
    let demo = &site.demo;
    let mut stuck = demo.spawn(&["apply", "--yes", "--hold-at", &format!("{STEP}:operator")]);
    eventually("the run is stuck", LIMIT, || demo.intent_stands(stuck.id(), STEP));

    // A newer token would make this host reject the run's remaining steps.
    let token = || demo.sh(SERVICE_HOST, "cat /var/lib/quorate/lock.json");
    let before = token();
    let emergency = if site.is_replicated { &["db", "switchover"][..] } else { &["node", "drain", "node3"] };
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
    let load = post_requests(site);
    site.demo.run(&["maintenance", "enter", SERVICE_HOST]).expect(0);
    assert_eq!(site.responses("HOST"), ["node1"]);

    // The drained instance is still better than none.
    site.demo.sh("node1", "systemctl stop quorate-service-web");
    assert_eq!(site.responses("HOST"), [SERVICE_HOST]);
    site.demo.status().expect(3);
    site.demo.sh("node1", "systemctl start quorate-service-web");

    site.demo.run(&["maintenance", "enter", SERVICE_HOST]).expect(0);
    site.demo.lab.kill(SERVICE_HOST).unwrap();
    // The host misses this, and must learn it from the others.
    site.demo.run(&["maintenance", "exit", SERVICE_HOST]).expect(0);
    site.demo.lab.start(SERVICE_HOST).unwrap();
    eventually("the instance serves again", LIMIT, || site.responses("HOST").len() == 2);
    load.assert_none_failed();
    site.await_health();
}

pub fn maintain_a_database_host(site: &mut Site) {
    let prometheus = Prometheus::watch(&site.demo);
    prometheus.fires(".*", &[]);
    site.demo.run(&["maintenance", "enter", "node3"]).expect(0);
    site.demo.lab.kill("node3").unwrap();
    eventually("Prometheus misses the host", LIMIT, || prometheus.series("up==0").is_some_and(|down| down.len() == 1));
    // Longer than the failure detection, and several times the rules' hold time.
    sleep(Duration::from_secs(12));
    prometheus.fires(".*", &[]);
    site.demo.lab.start("node3").unwrap();
    site.demo.run(&["maintenance", "exit", "node3"]).expect(0);
    site.await_health();
}

pub fn replace_a_lost_host(site: &mut Site) {
    site.demo.lab.kill("node2").unwrap();
    eventually("the other hosts serve", LIMIT, || site.demo.status().code == 3);
    let successor = format!("{SPARE}={}", site.demo.lab.host(SPARE).unwrap().address);
    site.demo.run(&["node", "replace", "--lost", "node2", &successor, "--yes", "--keep-authorities"]).expect(0);
    assert_eq!(site.demo.sh(SPARE, "cat /opt/job.sh"), "exec sleep infinity\n");
}
