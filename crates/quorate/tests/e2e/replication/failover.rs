//! Drills of a replicated database. Each result must match its prediction: no split brain, no lost acknowledged write,
//! equal copies and automatic recovery.

use std::net::IpAddr;
use std::time::Duration;

use components::Capability;
use drill::{Expected, HostFault, InjectionMethod, Prediction, Trial};
use wire::Fault;
use wire::fault::{Cut, Direction};

use crate::drills::{assert_as_predicted, kill_hosts_in_turn, prediction_and_observation, with_gateway};
use crate::messages::{Says, msg};
use crate::support::cases::cases;
use crate::support::exhaustion;
use crate::support::{Demo, HOSTS, eventually};

const CP3: &str = include_str!("../../../../../examples/cloudpods-3.yaml");
const CP5: &str = include_str!("../../../../../examples/cloudpods-5.yaml");

impl Demo {
    pub fn db_status(&self) -> serde_json::Value {
        self.run(&["db", "status", "--json"]).json()
    }

    /// The primary and the synchronous replica.
    pub fn primary_and_sync(&self) -> (String, String) {
        let mut found = None;
        eventually("there are a primary and a synchronous host", Duration::from_secs(60), || {
            let status = self.db_status();
            let (primary, sync) = (status["primary"].as_str(), status["record"]["sync"][0].as_str());
            found = primary.zip(sync).map(|(p, s)| (p.to_owned(), s.to_owned()));
            found.is_some()
        });
        found.unwrap()
    }

    /// Injects one fault and asserts the predicted result, even if that is an outage.
    #[track_caller]
    fn drill_fault(&self, fault: &str) -> serde_json::Value {
        assert_as_predicted(&self.drill_for(HOLD, &["--expect-loss", "--fault", fault]), 1)
    }

    /// Cuts a host off from these addresses only. The caller predicts whether the database serves, because the rules
    /// model only whole hosts.
    #[track_caller]
    fn cut_from(&self, label: &str, host: &str, from: Vec<IpAddr>, serves: bool) {
        let cluster = self.cluster();
        let cut = Cut { from, direction: Direction::Both, except_ssh_of: None };
        let host_faults = vec![HostFault { host: host.into(), how: InjectionMethod::Fault(Fault::Cut(cut)) }];
        let trial =
            Trial { name: format!("{host} from {label}"), faults: host_faults, losses: vec![], partition: None };
        let mut prediction = Prediction::new(&cluster, &components::capabilities(&cluster), trial);
        for predicted in prediction.capabilities.iter_mut().filter(|p| p.capability == Capability::Database) {
            predicted.expected = if serves { Expected::Serves } else { Expected::Lost };
        }
        let file = self.directory().join("cut.json");
        std::fs::write(&file, serde_json::to_vec(&[prediction]).unwrap()).unwrap();
        assert_as_predicted(&self.drill_for(HOLD, &["--expect-loss", "--predictions", file.to_str().unwrap()]), 1);
    }
}

/// Fault duration in seconds. It covers the 5 s lease, which a new etcd leader renews if the old one failed with the
/// host, and leaves 5 s to observe whether the database serves.
const HOLD: &str = "16";

/// Cloudpods on three hosts (CP-2): losing either database host is tolerated, but not both. Then covers every failure
/// mode of the primary and its replica.
#[test]
fn cloudpods_on_three_hosts_fails_over_as_predicted() {
    let demo = Demo::with("e2e-failover-cp2", &with_gateway(CP3), 3);
    demo.apply().expect(0);
    let (hosts, report) = kill_hosts_in_turn(&demo, HOLD, &HOSTS, 1);
    for host in hosts.into_iter().filter(|h| *h != "node3") {
        assert_eq!(prediction_and_observation(&report, &format!("kill host {host}"), "database"), (true, "served"));
    }
    let both = "kill host node1 + kill host node2";
    assert_eq!(prediction_and_observation(&demo.drill_fault(both), both, "database"), (false, "lost"));

    let faults = [
        "pause host PRIMARY",
        "cut host PRIMARY",
        "kill replication PRIMARY",
        "freeze replication PRIMARY",
        "freeze agent PRIMARY",
        "cut host PRIMARY out",
        "freeze replication REPLICA",
        "kill host REPLICA",
        "kill replication PRIMARY + kill agent REPLICA",
        "stop etcd node2 + stop etcd node3",
    ];
    for fault in cases(faults, 2) {
        let (primary, replica) = demo.primary_and_sync();
        let report = demo.drill_fault(&fault.replace("PRIMARY", &primary).replace("REPLICA", &replica));
        let seen = report["trials"][0]["observation"]["capabilities"].as_array().unwrap();
        println!("{fault}: {seen:?}");
        // bench/replication.py checks the upper limits of these gaps.
        if ["pause host PRIMARY", "cut host PRIMARY", "freeze replication REPLICA", "kill host REPLICA"]
            .contains(&fault)
        {
            let database = seen.iter().find(|c| c["capability"] == "database").unwrap();
            assert_eq!(database["observed"], "served", "{fault}");
            // Losing the primary always fails some writes. Losing the replica may only delay them.
            let gap = database.get("gapMs").expect("the report has the gap");
            assert!(gap.is_number() || fault.ends_with("REPLICA"), "{fault}: {database}");
        }
    }
}

/// A host that can send but not receive keeps a keepalived virtual IP, but loses the database's virtual IP with its
/// lease.
#[test]
fn the_database_survives_one_way_partitions() {
    let demo = Demo::with("e2e-failover-deaf", &with_gateway(CP3), 3);
    demo.apply().expect(0);
    for replica in cases([false, true], 1) {
        let (primary, other) = demo.primary_and_sync();
        let fault = format!("cut host {} in", if replica { other } else { primary });
        assert_eq!(prediction_and_observation(&demo.drill_fault(&fault), &fault, "database"), (true, "served"));
    }
    // The third host reaches both. Either may end up as the primary, but no write may be lost.
    let (primary, replica) = demo.primary_and_sync();
    demo.drill_fault(&format!("cut {primary} from {replica}"));
}

/// Cloudpods on five hosts (CP-5): a control host and a database host fail together, a database host is cut off only
/// from etcd or from its clients, and the operator forces a failover.
#[test]
fn cloudpods_on_five_hosts_fails_over_as_predicted() {
    let example = with_gateway(CP5).replace("db1", "node4").replace("db2", "node5");
    let mut demo = Demo::with("e2e-failover-cp5", &example, 5);
    demo.apply().expect(0);
    for (control, database) in cases([("node1", "node4"), ("node2", "node5")], 1) {
        let fault = format!("kill host {control} + kill host {database}");
        let report = assert_as_predicted(&demo.drill_for(HOLD, &["--fault", &fault]), 1);
        assert_eq!(prediction_and_observation(&report, &fault, "database"), (true, "served"));
    }
    let etcd = || -> Vec<IpAddr> { [11, 12, 13].map(|n| format!("{}{n}", demo.prefix()).parse().unwrap()).into() };
    let primary = || demo.primary_and_sync().0;
    let cuts: [&dyn Fn(); 3] = [
        &|| demo.cut_from("etcd", &primary(), etcd(), true),
        &|| demo.cut_from("etcd", &demo.primary_and_sync().1, etcd(), true),
        &|| demo.cut_from("its clients", &primary(), vec![demo.lab.operator().into()], false),
    ];
    cases(cuts, 1).iter().for_each(|cut| cut());
    forced_failover(&mut demo);
}

/// The primary's host is lost and the replica's server has restarted, so the replica is not known to have every write.
fn forced_failover(demo: &mut Demo) {
    let (primary, replica) = demo.primary_and_sync();
    demo.lab.kill(&primary).unwrap();
    demo.sh(&replica, "kill -9 $(pidof mariadbd)");
    std::thread::sleep(Duration::from_secs(8));
    assert_eq!(demo.db_status()["primary"], serde_json::Value::Null, "an ineligible replica was promoted");
    let output = demo.run(&["db", "failover", "--force", "--yes"]).expect(0);
    assert!(output.stdout.says(msg!("note-db-failover-warning")), "{}", output.stdout);
    eventually("it is primary", Duration::from_secs(30), || demo.db_status()["primary"] == replica.as_str());
    demo.lab.start(&primary).unwrap();
    demo.wait_for_recovery("the old primary follows");
    assert_eq!(demo.primary_and_sync(), (replica, primary));
}

/// A primary with a full disk hands over. A replica with a full disk counts as unhealthy until there is space again and
/// MariaDB retries, which it does once a minute.
#[test]
fn drills_with_a_full_primary_or_replica_disk_match_their_predictions() {
    let demo = Demo::with_small_disks("e2e-failover-full", &with_gateway(CP3), 3);
    demo.apply().expect(0);
    for fault in cases(["fill replication PRIMARY", "fill replication REPLICA"], 1) {
        let (primary, replica) = demo.primary_and_sync();
        let report = demo.drill_fault(&fault.replace("PRIMARY", &primary).replace("REPLICA", &replica));
        println!("{fault}: {}", report["trials"][0]["observation"]["capabilities"]);
    }
    exhaustion::disks_run_full(&demo, &["node1", "node2"]);
}
