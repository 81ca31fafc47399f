//! Two Galera members and an arbitrator tolerate the loss of any one host, and recover the same cluster after a full
//! outage.

use std::time::Duration;

use crate::drills::{assert_as_predicted, kill_hosts_in_turn, prediction_and_observation};
use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/galera-arbitrator.yaml");
/// The hosts with data. The arbitrator only votes.
const MEMBERS: [&str; 2] = ["node1", "node2"];
const ARBITRATOR: &str = "node3";
const UNIT: &str = "quorate-arbitrator.service";
/// Allows for a recovery that waits for missing members, on a busy machine.
const LIMIT: Duration = Duration::from_secs(90);

/// The cluster UUID and size, according to each member.
fn cluster_views(demo: &Demo) -> Vec<(String, String)> {
    MEMBERS.iter().map(|host| demo.galera_uuid_and_size(host)).collect()
}

fn is_complete(demo: &Demo, cluster: &str) -> bool {
    let primary = "mariadb -NBe \"show status like 'wsrep_cluster_status'\" | cut -f2";
    cluster_views(demo).iter().all(|g| *g == (cluster.to_owned(), "3".to_owned()))
        && MEMBERS.iter().all(|h| demo.try_sh(h, primary).1.trim() == "Primary")
}

/// Asserts that both members have every acknowledged write.
#[track_caller]
fn assert_nothing_lost(demo: &Demo, writer: Writer) {
    writer.await_writes(20, LIMIT);
    let written = writer.stop();
    for host in MEMBERS {
        written.assert_on(demo, host);
    }
    demo.assert_both_vips_respond();
    demo.status().expect(0);
    println!("{} writes, the longest silence {:?}", written.acknowledged.len(), written.longest_gap);
}

#[test]
fn two_members_and_an_arbitrator_survive_the_loss_of_any_one_host() {
    let demo = Demo::with("e2e-arbitrator-drill", EXAMPLE, HOSTS.len());
    demo.apply().expect(0);
    let cluster = demo.galera_uuid_and_size("node1").0;
    assert!(cluster.len() == 36 && is_complete(&demo, &cluster), "{:?}", cluster_views(&demo));
    let unit_info = demo.sh(ARBITRATOR, &format!("systemctl is-enabled {UNIT}; ps -o user=,args= -C garbd"));
    let lines: Vec<&str> = unit_info.lines().map(str::trim).collect();
    assert_eq!(lines.first(), Some(&"enabled"));
    assert!(lines.len() == 2 && !lines[1].starts_with("root") && !lines[1].contains("socket.ssl"), "{lines:?}");

    let second_apply = demo.run(&["apply", "--yes", "--json"]).expect(0).json();
    assert_eq!(second_apply["outcomes"].as_object().unwrap().len(), 0, "{second_apply}");

    let (hosts, report) = kill_hosts_in_turn(&demo, "10", &HOSTS, 1);
    for host in hosts {
        assert_eq!(
            prediction_and_observation(&report, &format!("kill host {host}"), "database"),
            (true, "served"),
            "{host}"
        );
    }
    // The remaining member has all data but no majority, so it must stop serving.
    let pair = "freeze arbitrator node3 + kill host node2";
    let report = assert_as_predicted(&demo.drill(&["--expect-loss", "--fault", pair]), 1);
    assert_eq!(prediction_and_observation(&report, pair, "database"), (false, "lost"));
    assert_eq!(prediction_and_observation(&report, pair, "coordination"), (true, "served"));
    assert_eq!(demo.galera_uuid_and_size("node1").0, cluster);
}

/// All three hosts lose power, and recover from their saved views, with and without the arbitrator. Then the members
/// stop in turn, which leaves the arbitrator in a group without data.
#[test]
fn the_cluster_recovers_automatically_from_any_outage() {
    let mut demo = Demo::with("e2e-arbitrator-outage", EXAMPLE, HOSTS.len());
    demo.apply().expect(0);
    let cluster = demo.galera_uuid_and_size("node1").0;
    let writer = Writer::start(&demo);
    writer.await_writes(20, LIMIT);
    demo.lab.kill_all(&HOSTS).unwrap();
    demo.lab.start_all(&HOSTS).unwrap();
    eventually("the votes find each other", LIMIT, || is_complete(&demo, &cluster));
    writer.await_writes(20, LIMIT);

    // The saved view lists an arbitrator that stays offline, so the members compare their positions.
    demo.lab.kill_all(&HOSTS).unwrap();
    demo.lab.start_all(&MEMBERS).unwrap();
    let has_two_members = |demo: &Demo| cluster_views(demo).iter().all(|g| *g == (cluster.clone(), "2".to_owned()));
    eventually("the members go on without it", LIMIT, || has_two_members(&demo));
    writer.await_writes(20, LIMIT);
    demo.lab.start(ARBITRATOR).unwrap();
    eventually("the arbitrator joins them", LIMIT, || is_complete(&demo, &cluster));

    // The member that leaves first misses what is written afterwards.
    demo.sh("node1", "systemctl stop mariadb");
    writer.await_writes(20, LIMIT);
    demo.sh("node2", "systemctl stop mariadb");
    demo.lab.kill_all(&MEMBERS).unwrap();
    demo.lab.start_all(&MEMBERS).unwrap();
    eventually("the members agree on the one that stopped last", 2 * LIMIT, || is_complete(&demo, &cluster));
    let has_bootstrapped =
        |host: &&str| demo.sh(host, "journalctl -b -u quorate-galera-recover -o cat").contains("act=Lead");
    assert_eq!(MEMBERS.into_iter().filter(has_bootstrapped).collect::<Vec<_>>(), ["node2"]);

    // A killed arbitrator is restarted and rejoins.
    demo.sh(ARBITRATOR, &format!("systemctl kill -s KILL {UNIT}"));
    writer.await_writes(20, LIMIT);
    eventually("the arbitrator is back", LIMIT, || demo.status().code == 0);
    assert_nothing_lost(&demo, writer);
}
