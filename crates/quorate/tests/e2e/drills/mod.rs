//! `quorate drill` confirms correct predictions, and detects a deliberately wrong rule and probe.

pub mod faults;
mod interruption;
mod partial_faults;
mod soak;

use std::path::PathBuf;

use components::{Capability, Rule};
use drill::{AllowedMethods, Prediction, Trial};
use serde_json::Value;

use crate::support::cases::cases;
use crate::support::{CommandOutput, Demo, HOSTS};

impl Demo {
    /// Runs a drill on this lab, with the shortest default duration of a fault.
    pub fn drill(&self, args: &[&str]) -> CommandOutput {
        self.drill_for("15", args)
    }

    /// Runs a drill whose faults last `hold` seconds.
    pub fn drill_for(&self, hold: &str, args: &[&str]) -> CommandOutput {
        let mut all = vec!["drill", "--yes", "--json", "--hold", hold, "--lab", self.lab.name()];
        all.extend(args);
        self.run(&all)
    }
}

/// Replaces an example's platform, which is not installed here, with Quorate's gateway. Drills need a page to fetch.
pub fn with_gateway(example: &str) -> String {
    // Time synchronization is tested in `time`.
    example.replace(" by: platform,", "").replace("  time: {}", "")
}

/// Kills hosts one at a time and asserts each prediction. Outside the full suite, kills only the first `core_count`.
#[track_caller]
pub fn kill_hosts_in_turn<'h>(demo: &Demo, hold: &str, hosts: &[&'h str], core_count: usize) -> (Vec<&'h str>, Value) {
    let hosts = cases(hosts.iter().copied(), core_count);
    let faults: Vec<String> = hosts.iter().map(|h| format!("kill host {h}")).collect();
    let args = faults.iter().flat_map(|f| ["--fault", f]).chain(["--expect-loss"]).collect::<Vec<_>>();
    let report = assert_as_predicted(&demo.drill_for(hold, &args), hosts.len());
    (hosts, report)
}

/// Asserts the number of trials, and that each matched its prediction.
#[track_caller]
pub fn assert_as_predicted(result: &CommandOutput, trials: usize) -> Value {
    let report = result.json();
    let results = report["trials"].as_array().unwrap();
    for trial in results {
        let name = &trial["prediction"]["trial"]["name"];
        assert_eq!(trial["outcome"], "passed", "{name}: {:#} {:#}", trial["differences"], trial["observation"]);
        // The hosts probe shared storage. Clients write only if there is etcd or a database.
        let capabilities = trial["observation"]["capabilities"].as_array().unwrap();
        let is_storage_only = matches!(&capabilities[..], [only] if only["capability"] == "storage");
        assert!(
            is_storage_only || trial["observation"]["data"]["acknowledged"].as_u64().unwrap() > 100,
            "{name}: hardly anything was written"
        );
    }
    assert_eq!((results.len(), result.code), (trials, 0), "{}", result.stderr);
    println!(
        "{:#}",
        report["trials"]
            .as_array()
            .unwrap()
            .iter()
            .map(|t| t["observation"]["capabilities"].clone())
            .collect::<Value>()
    );
    report
}

/// Whether a capability was predicted to serve in a trial, and what was observed.
pub fn prediction_and_observation<'r>(report: &'r Value, trial: &str, capability: &str) -> (bool, &'r str) {
    let trials = report["trials"].as_array().unwrap();
    let trial = trials.iter().find(|t| t["prediction"]["trial"]["name"] == trial).unwrap();
    assert!(trial["observation"].is_object(), "not carried through: {}", trial["outcome"]);
    let entry_in = |list: &'r Value| list.as_array().unwrap().iter().find(|c| c["capability"] == capability).unwrap();
    let is_expected_to_serve = entry_in(&trial["prediction"]["capabilities"])["expected"] == "serves";
    (is_expected_to_serve, entry_in(&trial["observation"]["capabilities"])["observed"].as_str().unwrap())
}

/// Three hosts with all roles tolerate the loss of any one. Losing two breaks the quorums.
#[test]
fn drill_results_match_predictions_on_three_galera_hosts() {
    let demo = Demo::deployed("e2e-drill-three");
    let report = assert_as_predicted(&demo.drill(&["--hosts-only"]), 3);
    assert_eq!(prediction_and_observation(&report, "kill host node2", "database"), (true, "served"));
    let pair = "kill host node1 + kill host node2";
    let report = assert_as_predicted(&demo.drill(&["--expect-loss", "--fault", pair]), 1);
    assert_eq!(prediction_and_observation(&report, pair, "database"), (false, "lost"));
    assert_eq!(prediction_and_observation(&report, pair, "coordination"), (false, "lost"));
    assert_eq!(prediction_and_observation(&report, pair, "ingress"), (true, "served"));
    demo.assert_converged();

    let refused = demo.drill(&["--fault", pair]).expect(2);
    assert!(refused.stderr.contains("--expect-loss"), "{}", refused.stderr);
    interruption::an_interrupted_drill_does_not_pass(&demo);
    a_wrong_rule_is_detected(&demo);
    a_wrong_probe_is_detected(&demo);
}

/// A drill detects a false rule, which claims that one Galera member is enough.
fn a_wrong_rule_is_detected(demo: &Demo) {
    let cluster = demo.cluster();
    let members = HOSTS.map(|h| Rule::up("galera", &h.into()));
    let rules = [(Capability::Database, Rule::Any(members.into()))];
    let pair = ["node1", "node2"].map(model::HostName::from);
    let trial = Trial::of_hosts(&cluster, &pair, AllowedMethods { lab: true, power: false });
    let false_prediction = Prediction::new(&cluster, &rules, trial);
    assert!(!false_prediction.expects_loss(), "it promises that the database serves");
    let file: PathBuf = demo.directory().join("lie.json");
    std::fs::write(&file, serde_json::to_vec(&[false_prediction]).unwrap()).unwrap();
    let result = demo.drill(&["--predictions", file.to_str().unwrap()]).expect(1);
    let found = result.json()["trials"][0]["differences"].to_string();
    assert!(found.contains(r#""capability":"database""#) && found.contains(r#""observed":"lost""#), "{found}");
}

/// With a probe that always passes, the virtual IP stays on a host whose gateway is down.
fn a_wrong_probe_is_detected(demo: &Demo) {
    for host in HOSTS {
        let path = "/etc/quorate/agent.json";
        let mut config: Value = serde_json::from_str(&demo.sh(host, &format!("cat {path}"))).unwrap();
        for probe in config["gateway"].as_array_mut().unwrap() {
            probe["kind"] = serde_json::json!({ "unit": { "unit": "dbus.service" } });
        }
        demo.sh(host, &format!("cat > {path} <<'END' && systemctl restart quorate-agent\n{config}\nEND"));
    }
    crate::support::eventually("all is well again", std::time::Duration::from_secs(180), || demo.status().code == 0);
    let holder = demo.holders(&HOSTS, &demo.platform_vip())[0];
    let result = demo.drill(&["--fault", &format!("stop gateway {holder}")]).expect(1);
    let report = result.json();
    assert_eq!(
        prediction_and_observation(&report, &format!("stop gateway {holder}"), "ingress"),
        (true, "lost"),
        "{report:#}"
    );
}

/// Cloudpods on four hosts (CP-4): any control host may be lost, the database host may not.
#[test]
fn drill_results_match_predictions_for_cloudpods_on_four_hosts() {
    let example = include_str!("../../../../../examples/cloudpods-4.yaml");
    let demo = Demo::with("e2e-drill-cp4", &with_gateway(example), 4);
    demo.apply().expect(0);
    let (hosts, report) = kill_hosts_in_turn(&demo, "10", &["node1", "node2", "node3"], 1);
    for host in hosts {
        assert_eq!(prediction_and_observation(&report, &format!("kill host {host}"), "database"), (true, "served"));
    }
    let (_, report) = kill_hosts_in_turn(&demo, "10", &["node4"], 1);
    assert_eq!(prediction_and_observation(&report, "kill host node4", "database"), (false, "lost"));
    assert_eq!(prediction_and_observation(&report, "kill host node4", "ingress"), (true, "served"));
}

#[test]
fn drill_results_match_predictions_on_five_hosts_with_split_roles() {
    let demo = Demo::from_preset("e2e-drill-five", model::Preset::FiveNode, 5);
    demo.apply().expect(0);
    kill_hosts_in_turn(&demo, "10", &["node1", "node2", "node3", "node4", "node5"], 2);
}
