//! The console's what-if analysis agrees with `quorate survive --without`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use serde_json::{Value, json};

use crate::support::{Console, EXAMPLE, quorate};

fn list(value: &Value) -> &[Value] {
    value.as_array().unwrap()
}

/// The sets of failed hosts to test: none, each host, and each rack.
fn selections(topology: &Value) -> BTreeSet<Vec<&str>> {
    let mut racks: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    let mut all = BTreeSet::from([vec![]]);
    for host in list(&topology["hosts"]) {
        let name = host["name"].as_str().unwrap();
        racks.entry(host["domains"].to_string()).or_default().push(name);
        all.insert(vec![name]);
    }
    all.extend(racks.into_values());
    all
}

fn assert_same(shown: &Value, printed: &Value, case: &str) {
    assert_eq!(list(&shown["capabilities"]).len(), list(&printed["capabilities"]).len(), "{case}");
    for (shown, printed) in list(&shown["capabilities"]).iter().zip(list(&printed["capabilities"])) {
        let pairs =
            [("id", "capability"), ("works", "works"), ("tolerance", "margin"), ("toleranceSettled", "marginSettled")];
        for (left, right) in pairs {
            assert_eq!(shown[left], printed[right], "{case}: {left}");
        }
        assert_eq!(shown["availability"], printed["availability"]["availability"], "{case}");
        assert_eq!(list(&shown["fatalSets"]).len(), list(&printed["smallest"]).len(), "{case}");
        for (shown, printed) in list(&shown["fatalSets"]).iter().zip(list(&printed["smallest"])) {
            assert_eq!(list(shown).len(), list(printed).len(), "{case}");
            for (shown, printed) in list(shown).iter().zip(list(printed)).filter(|(_, loss)| loss["host"].is_string()) {
                assert_eq!(shown["hosts"], json!([printed["host"]]), "{case}");
            }
        }
    }
    let points: usize = list(&shown["singlePoints"]).iter().map(|point| list(&point["capabilities"]).len()).sum();
    assert_eq!(points, list(&printed["singlePoints"]).len(), "{case}");
}

#[test]
fn the_what_if_api_matches_the_survive_command_for_every_example() {
    let (console, home) = (Console::start(), tempfile::tempdir().unwrap());
    let examples = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap();
    let examples: Vec<_> = examples.map(|entry| entry.unwrap().path()).filter(|path| path.is_file()).collect();
    assert!(examples.len() >= 20);
    for example in examples {
        fs::copy(&example, console.file()).unwrap();
        for without in selections(&console.get("/api/topology").expect(200)) {
            let shown = console.call("POST", "/api/what-if", json!({ "without": without })).expect(200);
            let mut survive = quorate(home.path());
            survive.args(["survive", "--json"]).args(without.iter().flat_map(|host| ["--without", host])).arg(&example);
            let printed = serde_json::from_slice(&survive.output().unwrap().stdout).unwrap();
            assert_same(&shown, &printed, &format!("{} without {without:?}", example.display()));
        }
    }
    assert_eq!(console.call("POST", "/api/what-if", json!({ "without": ["nowhere"] })).refusal(422), "unknown-host");
}

#[test]
fn each_service_has_its_own_row() {
    let services = "  services:
    - { name: web, role: control, capability: control }
    - { name: cron, hosts: [node1], capability: control }\n";
    let (console, text) = (Console::start(), format!("{EXAMPLE}{services}"));
    let survey = |without: &[&str]| {
        console.call("POST", "/api/what-if", json!({ "without": without, "text": text })).expect(200)
    };
    let shown = survey(&["node1"]);
    let works = |id: &str| list(&shown["subjects"]).iter().find(|row| row["id"] == id).map(|row| row["works"] == true);
    assert_eq!(["control/web", "control/cron", "database"].map(works), [Some(true), Some(false), Some(true)]);
    assert!(list(&shown["subjects"]).iter().all(|row| !row["title"].as_str().unwrap().contains('+')), "{shown}");
    let taken_down = survey(&[])["singlePoints"][0]["capabilities"].to_string();
    assert!(taken_down.contains("cron") && !taken_down.contains("web"), "{taken_down}");
}
