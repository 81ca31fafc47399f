//! The faults of the replication tests (`failover.rs`), applied to Galera. Availability must match the prediction. Lost
//! writes and stale reads are only counted.

use std::time::Duration;

use crate::drills::assert_as_predicted;
use crate::support::cases::cases;
use crate::support::{Demo, HOSTS, eventually};

/// The default, in seconds. Galera's slower way to evict a member ends within ten; the rest is time to observe.
const HOLD: &str = "15";

const FAULTS: [&str; 10] = [
    "pause host WRITER",
    "cut host WRITER",
    "kill galera WRITER",
    "freeze galera WRITER",
    "fill galera WRITER",
    "freeze agent WRITER",
    "kill agent WRITER + kill galera OTHER",
    "cut host WRITER in",
    "cut host WRITER out",
    "stop etcd WRITER + stop etcd OTHER",
];

#[test]
fn every_galera_fault_matches_its_prediction() {
    let demo = Demo::with_small_disks("e2e-matrix", model::preset(model::Preset::ThreeNode), HOSTS.len());
    demo.apply().expect(0);
    for fault in cases(FAULTS, 2) {
        let writer = demo.galera_writer();
        let other = HOSTS.into_iter().find(|h| *h != writer).unwrap();
        let fault = fault.replace("WRITER", &writer).replace("OTHER", other);
        let report = assert_as_predicted(&demo.drill_for(HOLD, &["--expect-loss", "--fault", &fault]), 1);
        let data = &report["trials"][0]["observation"]["data"];
        let count = |key: &str| data[key].as_array().unwrap().len();
        println!(
            "{fault}: {} acknowledged, {} lost, {} read late",
            data["acknowledged"],
            count("lost"),
            count("backInTime")
        );
    }
    demo.assert_converged();
}

/// Catching up may take longer than a member is allowed to stay outside its group.
#[test]
fn a_member_that_catches_up_slowly_is_not_restarted() {
    let mut demo = Demo::deployed("e2e-catch-up");
    demo.lab.kill("node3").unwrap();
    eventually("the others go on", Duration::from_secs(30), || demo.galera_uuid_and_size("node1").1 == "2");
    // Each member executes the statement itself, and the sleep uses no CPU.
    let slow =
        "CREATE EVENT slow ON SCHEDULE AT NOW() + INTERVAL 1 + SLEEP(IF(@@hostname = 'node3', 30, 0)) DAY DO DO 0";
    demo.sh("node1", &format!("mariadb platform -e \"{slow}\""));
    demo.lab.start("node3").unwrap();
    let is_applying = "mariadb -e 'SHOW PROCESSLIST' | grep -q 'User sleep'";
    eventually("it is at it", Duration::from_secs(90), || demo.try_sh("node3", is_applying).0 == 0);
    let server = demo.invocation("node3", "mariadb");
    eventually("status says so", Duration::from_secs(15), || demo.status().stdout.contains("galera-joining"));
    eventually("it has caught up", Duration::from_secs(90), || {
        demo.try_sh("node3", "mariadb -e 'SELECT * FROM quorate.writer'").0 == 0 && demo.status().code == 0
    });
    assert_eq!(demo.invocation("node3", "mariadb"), server, "it was restarted");
}

impl Demo {
    /// The member that the agents elected as the writer.
    pub fn galera_writer(&self) -> String {
        let mut found = String::new();
        eventually("a member is written to", Duration::from_secs(60), || {
            let (code, host) = self.try_sh("node1", "mariadb -NBe 'SELECT host FROM quorate.writer'");
            host.trim().clone_into(&mut found);
            code == 0 && HOSTS.contains(&found.as_str())
        });
        found
    }
}
