//! Recovery from a full outage, for each order in which Galera's members can stop. The cluster keeps its identity, and
//! every member has every acknowledged write.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::neighbour::Neighbour;
use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, eventually};

/// Long enough for a failover and for a recovery, on a busy machine.
const LIMIT: Duration = Duration::from_secs(60);

struct Scene {
    demo: Demo,
    writer: Writer,
    cluster_uuid: String,
}

impl Scene {
    fn new(name: &str) -> Self {
        let demo = Demo::deployed(name);
        let writer = Writer::start(&demo);
        writer.await_writes(20, LIMIT);
        demo.etcdctl("node1", "put kept yes");
        let cluster = demo.galera_uuid_and_size("node1").0;
        Self { demo, writer, cluster_uuid: cluster }
    }

    fn primary_member_count(&self) -> usize {
        let status = "mariadb -NBe \"show status like 'wsrep_cluster_status'\" | cut -f2";
        HOSTS.iter().filter(|h| self.demo.try_sh(h, status).1.trim() == "Primary").count()
    }

    /// Asserts that writes resume, and that every member has all acknowledged ones.
    fn assert_nothing_lost(self) {
        self.demo.assert_converged();
        self.writer.await_writes(20, LIMIT);
        let written = self.writer.stop();
        for host in HOSTS {
            assert_eq!(self.demo.galera_uuid_and_size(host), (self.cluster_uuid.clone(), "3".to_owned()), "{host}");
            assert_eq!(self.demo.etcdctl(host, "get kept --print-value-only"), "yes\n", "{host}");
            written.assert_on(&self.demo, host);
        }
        println!("{} writes, the longest silence {:?}", written.acknowledged.len(), written.longest_gap);
    }
}

#[test]
fn galera_recovers_from_simultaneous_power_loss() {
    let mut scene = Scene::new("e2e-outage-cut");
    scene.demo.lab.kill_all(&HOSTS).unwrap();
    scene.demo.lab.start_all(&HOSTS).unwrap();
    eventually("the members find each other by themselves", LIMIT, || scene.primary_member_count() == 3);
    scene.demo.apply().expect(0);
    scene.assert_nothing_lost();
}

/// The member that failed first is behind, which prevents Galera's own recovery. Its position must be determined
/// although an unmanaged server runs on its host.
#[test]
fn galera_recovers_from_staggered_power_loss() {
    let mut scene = Scene::new("e2e-outage-uneven");
    let neighbour = Neighbour::start(&scene.demo, "node1", "--defaults-file");
    scene.demo.lab.kill("node1").unwrap();
    scene.writer.await_writes(20, LIMIT);
    scene.demo.lab.kill_all(&["node2", "node3"]).unwrap();
    scene.demo.lab.start_all(&HOSTS).unwrap();
    scene.demo.apply().expect(0);
    neighbour.assert_unchanged(&scene.demo);
    scene.assert_nothing_lost();
}

/// Members that were stopped manually stay stopped. After a reboot, they bootstrap automatically from the one that
/// stopped last.
#[test]
fn galera_bootstraps_from_the_member_that_stopped_last() {
    let mut scene = Scene::new("e2e-outage-clean");
    for host in HOSTS {
        scene.demo.sh(host, "systemctl stop mariadb");
        if host != "node3" {
            scene.writer.await_writes(20, LIMIT);
        }
    }
    std::thread::sleep(Duration::from_secs(3));
    for host in HOSTS {
        assert_eq!(scene.demo.try_sh(host, "systemctl is-active mariadb").1, "inactive\n", "{host}");
    }
    scene.demo.lab.kill_all(&HOSTS).unwrap();
    scene.demo.lab.start_all(&HOSTS).unwrap();
    eventually("the members agree on the one that stopped last", 2 * LIMIT, || scene.primary_member_count() == 3);
    let has_bootstrapped =
        |host: &&str| scene.demo.sh(host, "journalctl -b -u quorate-galera-recover -o cat").contains("act=Lead");
    assert_eq!(HOSTS.into_iter().filter(has_bootstrapped).collect::<Vec<_>>(), ["node3"]);
    scene.demo.wait_for_recovery("a writer is elected, and the balancers know it");
    scene.assert_nothing_lost();
}

#[test]
fn a_member_that_the_recovery_holds_is_not_reported_as_a_failed_start() {
    let demo = Demo::deployed("e2e-galera-held");
    // The state between two rounds of the recovery daemon, which has killed the server.
    demo.sh(
        "node3",
        "systemctl stop quorate-galera-recover; systemctl kill --signal=KILL mariadb; systemctl stop mariadb
         touch /run/quorate/galera-held.json",
    );
    let status = demo.status().stdout;
    assert!(
        status.says(msg!("note-galera-recovery-held")) && !status.says(msg!("note-database-not-started")),
        "{status}"
    );
}
