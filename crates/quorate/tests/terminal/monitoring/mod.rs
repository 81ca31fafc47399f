//! `export prometheus` and `export grafana` for every example, checked with promtool.

mod tolerance;

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use serde_json::{Value, json};

use crate::run::{CommandOutput, EXAMPLE, TestDir};

/// The name and the text of every example.
fn examples() -> Vec<(String, String)> {
    let entries = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap();
    let files = entries.map(|entry| entry.unwrap().path()).filter(|path| path.is_file());
    let examples: Vec<_> = files
        .map(|path| (path.file_name().unwrap().display().to_string(), fs::read_to_string(path).unwrap()))
        .collect();
    assert!(examples.len() > 5);
    examples
}

fn export(place: &TestDir, file: &str, format: &str, language: &str) -> CommandOutput {
    fs::write(place.path().join("cluster.yaml"), file).unwrap();
    place.run(&["export", format, "--lang", language]).expect(0)
}

fn dashboard(file: &str) -> Value {
    export(&TestDir::new(), file, "grafana", "en").json()
}

fn panels(dashboard: &Value) -> &[Value] {
    dashboard["panels"].as_array().unwrap()
}

fn queries(dashboard: &Value) -> Vec<&str> {
    let targets = panels(dashboard).iter().filter_map(|panel| panel["targets"].as_array()).flatten();
    targets.map(|target| target["expr"].as_str().unwrap()).collect()
}

/// The metrics of Quorate that a text mentions.
fn metrics(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').filter(|word| word.starts_with("quorate_"))
}

#[track_caller]
fn promtool(place: &TestDir, args: &[&str]) -> String {
    CommandOutput::from(Command::new("promtool").args(args).current_dir(place.path()).output().unwrap())
        .expect(0)
        .stdout
}

#[test]
fn prometheus_accepts_the_configuration_with_and_without_rules() {
    if !without_lab::has_tool("promtool") {
        return;
    }
    let place = TestDir::new();
    let mut files = Vec::new();
    for (name, file) in examples() {
        fs::write(place.path().join(&name), export(&place, &file, "prometheus", "en").stdout).unwrap();
        files.push(name);
    }
    promtool(&place, &["check", "config"].into_iter().chain(files.iter().map(String::as_str)).collect::<Vec<_>>());

    fs::write(place.path().join("zh.yml"), export(&place, EXAMPLE, "prometheus", "zh-CN").stdout).unwrap();
    fs::write(place.path().join("quorate-demo.rules.yml"), place.run(&["alerts"]).expect(0).stdout).unwrap();
    assert!(promtool(&place, &["check", "config", "zh.yml"]).contains("quorate-demo.rules.yml"));
}

#[test]
fn ipv6_addresses_and_names_that_look_like_numbers_stay_intact() {
    let file = r#"
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: "no" }
spec:
  networks: [{ name: lan, cidr: "fd00::/64" }, { name: old, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: "1e3", address: "fd00::11", roles: [gateway] }
    - { name: node2, address: "fd00::12", roles: [gateway] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
  endpoints: [{ name: platform, vip: "fd00::100" }]
"#;
    let place = TestDir::new();
    let configuration = export(&place, file, "prometheus", "en").stdout;
    let target = "targets: [\"[fd00::11]:9346\"]\n        labels: { cluster: \"no\", host: \"1e3\" }";
    assert!(configuration.contains(target), "{configuration}");
    assert!(queries(&dashboard(file)).iter().any(|query| query.contains("address=\"fd00::100\"")));
    if without_lab::has_tool("promtool") {
        fs::write(place.path().join("prometheus.yml"), configuration).unwrap();
        promtool(&place, &["check", "config", "prometheus.yml"]);
    }
}

#[test]
fn every_query_is_valid_and_uses_the_metrics_of_this_clusters_agents() {
    let (agent, _tests) = include_str!("../../../../agent/src/metrics.rs").split_once("#[cfg(test)]").unwrap();
    let mut exported: BTreeSet<&str> = metrics(agent).collect();
    for descriptor in components::all().iter().map(|component| component.descriptor()) {
        exported.extend(descriptor.gauges.iter().map(|gauge| gauge.name));
        exported.extend(descriptor.metrics.iter().map(|metric| metric.name));
    }
    let mut rules = Vec::new();
    for (name, file) in examples() {
        let cluster = model::parse(&file).unwrap().name;
        for query in queries(&dashboard(&file)) {
            assert!(metrics(query).all(|metric| exported.contains(metric)), "{name}: {query}");
            let scoped = query.matches(&format!("{{cluster=\"{cluster}\"")).count();
            assert_eq!(scoped, metrics(query).count(), "{name}: {query}");
            rules.push(json!({ "record": format!("query{}", rules.len()), "expr": query }));
        }
    }
    if without_lab::has_tool("promtool") {
        let place = TestDir::new();
        let rules = json!({ "groups": [{ "name": "queries", "rules": rules }] });
        fs::write(place.path().join("rules.json"), rules.to_string()).unwrap();
        promtool(&place, &["check", "rules", "rules.json"]);
    }
}

#[test]
fn panels_fill_the_grid_without_overlapping_and_never_default_to_green() {
    for (name, file) in examples() {
        let dashboard = dashboard(&file);
        let mut cells = BTreeSet::new();
        for (panel, id) in panels(&dashboard).iter().zip(1..) {
            assert_eq!(panel["id"], id);
            let [x, y, w, h] = ["x", "y", "w", "h"].map(|key| panel["gridPos"][key].as_u64().unwrap());
            let mut covered = (y..y + h).flat_map(|y| (x..x + w).map(move |x| (y, x)));
            assert!(x + w <= 24 && covered.all(|cell| cells.insert(cell)), "{name}: {panel}");
            if panel["type"] != "row" {
                assert_eq!(panel["datasource"]["uid"], "${datasource}");
                assert!(panel["targets"][0].is_object(), "{name}: {panel}");
                assert_ne!(panel["fieldConfig"]["defaults"]["thresholds"]["steps"][0]["color"], "green");
            }
            if panel["type"] == "stat" {
                assert_eq!(panel["targets"][0]["instant"], true, "a range would show a dead host's last value");
            }
        }
        assert_eq!(cells.len() as u64, 24 * (cells.last().unwrap().0 + 1), "{name} has gaps");
    }
}

#[test]
fn a_dashboard_has_panels_only_for_the_clusters_components() {
    let uses = |file: &str| {
        let text = queries(&dashboard(file)).concat();
        ["galera_local_state", "replication_lag", "kubernetes_certificate", "storage_unhealed", "database_connections"]
            .map(|metric| text.contains(&format!("quorate_{metric}")))
    };
    assert_eq!(uses(EXAMPLE), [true, false, false, false, true]);
    assert_eq!(uses(model::preset(model::Preset::Single)), [false, false, false, false, true]);
    assert!(uses(include_str!("../../../../../examples/replication.yaml"))[1]);
    assert!(uses(include_str!("../../../../../examples/kubernetes.yaml"))[2]);
    assert!(uses(include_str!("../../../../../examples/rainbond-5.1-shared.yaml"))[3]);
    assert!(!uses(include_str!("../../../../../examples/rainbond-5.17-external.yaml"))[4]);
}

#[test]
fn every_text_is_translated_and_the_uid_is_the_same_in_both_languages() {
    let keys = |catalogue: &'static str| -> Vec<&str> {
        catalogue.lines().filter_map(|line| Some(line.split_once(" =")?.0)).collect()
    };
    assert_eq!(
        keys(include_str!("../../../../messages/locales/en/dashboard.ftl")),
        keys(include_str!("../../../../messages/locales/zh-CN/dashboard.ftl"))
    );
    for (name, file) in examples() {
        let chinese = export(&TestDir::new(), &file, "grafana", "zh-CN");
        assert!(!chinese.stdout.contains("dashboard-"), "{name}: {}", chinese.stdout);
        let chinese = chinese.json();
        assert!(!panels(&chinese)[0]["title"].as_str().unwrap().is_ascii());
        assert_eq!(chinese["uid"], format!("quorate-{}", model::parse(&file).unwrap().name));
    }
}

#[test]
fn long_cluster_names_have_distinct_uids_that_grafana_accepts() {
    let uids = ["a", "b"].map(|last| {
        let file = EXAMPLE.replacen("name: demo", &format!("name: {}{last}", "x".repeat(39)), 1);
        dashboard(&file)["uid"].as_str().unwrap().to_owned()
    });
    assert!(uids[0] != uids[1] && uids[0].len() <= 40, "{uids:?}");
}
