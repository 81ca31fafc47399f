//! `quorate alerts`: Prometheus alerting rules for the size of this cluster.

use std::process::ExitCode;

use messages::Texts;
use model::Cluster;
use ops::Failure;
use serde_json::json;
use survival::alerts::{Alert, Level, ReadingAlert, alerts, reading_alerts, restrict_to_cluster};

use crate::args::AlertsArgs;
use crate::{render, terminal};

pub fn run(args: &AlertsArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let cluster = terminal::load(&args.file, texts)?.cluster;
    render::json(&rules_file(&cluster, texts));
    Ok(ExitCode::SUCCESS)
}

/// JSON is valid YAML, so Prometheus and its linters read it unchanged.
fn rules_file(cluster: &Cluster, texts: &Texts) -> serde_json::Value {
    let mut rules: Vec<_> = alerts(cluster).iter().map(|a| capability_rule(a, &cluster.name, texts)).collect();
    rules.extend(reading_alerts(cluster).iter().map(|alert| metric_rule(alert, &cluster.name, texts)));
    json!({ "groups": [{ "name": format!("quorate-{}", cluster.name), "rules": rules }] })
}

fn capability_rule(alert: &Alert, cluster: &str, texts: &Texts) -> serde_json::Value {
    let severity = match alert.level {
        Level::Reduced => "info",
        Level::NoMargin => "warning",
        Level::Lost => "critical",
    };
    json!({
        "alert": alert.name(), "expr": restrict_to_cluster(&alert.expression(), cluster), "for": format!("{}s", alert.hold_s),
        "labels": { "cluster": cluster, "severity": severity },
        "annotations": { "summary": texts.note(&alert.note()), "runbook": runbook_link(&alert.name()) },
    })
}

fn metric_rule(alert: &ReadingAlert, cluster: &str, texts: &Texts) -> serde_json::Value {
    let watch = &alert.rule;
    json!({
        "alert": alert.name(), "expr": restrict_to_cluster(&alert.expression(), cluster), "for": format!("{}s", watch.hold_s),
        "labels": { "cluster": cluster, "severity": if watch.is_critical() { "critical" } else { "warning" } },
        "annotations": { "summary": texts.plain(&format!("watch-{}", alert.id())), "runbook": runbook_link(&alert.name()) },
    })
}

fn runbook_link(alert: &str) -> String {
    format!("docs/runbook.md#{}", report::runbook::anchor(alert))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_metric_alert_has_a_summary_and_a_unique_name() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let mut names: Vec<_> = alerts(&cluster).iter().map(Alert::name).collect();
        for language in ["en", "zh-CN"] {
            let texts = Texts::choose(Some(language));
            for reading in reading_alerts(&cluster) {
                let rule = metric_rule(&reading, "demo", &texts);
                assert!(!rule["annotations"]["summary"].as_str().unwrap().starts_with("watch-"), "{rule}");
                names.push(format!("{language} {}", rule["alert"]));
            }
        }
        let count = names.len();
        names.sort();
        names.dedup();
        assert_eq!(names.len(), count);
    }

    /// Runs promtool; `None` if it is not installed.
    #[expect(clippy::disallowed_methods, reason = "the judge is a program of its own")]
    fn promtool(args: &[&str], files: &[(&str, serde_json::Value)]) -> Option<(bool, String)> {
        if !without_lab::has_tool("promtool") {
            return None;
        }
        let directory = tempfile::tempdir().unwrap();
        for (name, content) in files {
            std::fs::write(directory.path().join(name), content.to_string()).unwrap();
        }
        let run = std::process::Command::new("promtool").args(args).current_dir(directory.path()).output();
        let run = run.unwrap();
        Some((run.status.success(), String::from_utf8_lossy(&[run.stdout, run.stderr].concat()).into_owned()))
    }

    #[test]
    fn prometheus_accepts_the_rules_of_every_example() {
        let texts = Texts::choose(Some("en"));
        let examples = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples");
        let mut files = Vec::new();
        for entry in std::fs::read_dir(examples).unwrap().flatten().filter(|e| e.path().extension().is_some()) {
            let cluster = model::parse(&std::fs::read_to_string(entry.path()).unwrap()).unwrap();
            files.push((entry.file_name().into_string().unwrap(), rules_file(&cluster, &texts)));
        }
        assert!(files.len() > 5, "{files:?}");
        let files: Vec<_> = files.iter().map(|(name, rules)| (name.as_str(), rules.clone())).collect();
        let args: Vec<_> = ["check", "rules"].into_iter().chain(files.iter().map(|(name, _)| *name)).collect();
        if let Some((succeeded, output)) = promtool(&args, &files) {
            assert!(succeeded, "{output}");
        }
    }

    /// Two clusters share a Prometheus that scrapes once a minute. The healthy one does not mask the other's outage,
    /// and flow control is detected.
    #[test]
    fn alerts_are_scoped_by_cluster_in_a_shared_prometheus() {
        let texts = Texts::choose(Some("en"));
        let preset = model::preset(model::Preset::ThreeNode);
        let rules = |name: &str| {
            let text = preset.replacen("name: demo", &format!("name: {name}"), 1);
            rules_file(&model::parse(&text).unwrap(), &texts)
        };
        let mut series = Vec::new();
        for (cluster, up, paused) in [("well", 3, 0), ("ill", 0, 30_000_000_000_u64)] {
            for host in 1..=3 {
                let selector = format!("cluster=\"{cluster}\",instance=\"{cluster}{host}:9346\"");
                let is_up = u8::from(host <= up);
                series.push(json!({
                    "series": format!("quorate_probe_ok{{component=\"etcd\",name=\"member\",{selector}}}"),
                    "values": format!("{is_up}+0x20"),
                }));
                series.push(json!({
                    "series": format!("quorate_galera_flow_control_paused_nanoseconds_total{{{selector}}}"),
                    "values": format!("0+{paused}x20"),
                }));
            }
        }
        let fired = |alert: &str, cluster: &str, severity: &str, hosts: &[&str]| {
            let labels = |host: &&str| {
                let mut labels = json!({ "cluster": cluster, "severity": severity });
                if !host.is_empty() {
                    labels["instance"] = format!("{cluster}{host}:9346").into();
                }
                json!({ "exp_labels": labels })
            };
            json!({ "eval_time": "10m", "alertname": alert, "exp_alerts": hosts.iter().map(labels).collect::<Vec<_>>() })
        };
        let tests = json!({
            "rule_files": ["well.json", "ill.json"],
            "evaluation_interval": "1m",
            "tests": [{ "interval": "1m", "input_series": series, "alert_rule_test": [
                fired("QuorateEtcdLost", "ill", "critical", &[""]),
                fired("QuorateGaleraPaused", "ill", "warning", &["1", "2", "3"]),
            ] }],
        });
        let files = [("well.json", rules("well")), ("ill.json", rules("ill")), ("tests.json", tests)];
        assert_rule_tests_pass(&files);
    }

    #[test]
    fn a_host_that_fails_while_another_is_in_maintenance_fires_an_alert() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let mut series = Vec::new();
        // node3 is in maintenance and stopped, and node2 fails after ten minutes.
        for (host, values) in [("node1", "1+0x20"), ("node2", "1+0x10 stale")] {
            let target = format!("cluster=\"demo\",instance=\"{host}:9346\"");
            for selector in [
                format!("quorate_agent_info{{host=\"{host}\",{target}}}"),
                format!("quorate_maintenance{{host=\"node3\",{target}}}"),
                format!("quorate_probe_ok{{component=\"gateway\",{target}}}"),
            ] {
                series.push(json!({ "series": selector, "values": values }));
            }
        }
        let at = |time, alert, alerts| json!({ "eval_time": time, "alertname": alert, "exp_alerts": alerts });
        let fired = json!([{ "exp_labels": { "cluster": "demo", "severity": "warning" } }]);
        let cases = [at("9m", "QuorateGatewayReduced", json!([])), at("13m", "QuorateGatewayNoMargin", fired)];
        let tests = json!({
            "rule_files": ["rules.json"],
            "tests": [{ "interval": "1m", "input_series": series, "alert_rule_test": cases }],
        });
        assert_rule_tests_pass(&[
            ("rules.json", rules_file(&cluster, &Texts::choose(Some("en")))),
            ("tests.json", tests),
        ]);
    }

    #[test]
    fn the_bootstrap_standby_alert_fires_after_an_hour() {
        let cluster = model::parse(include_str!("../../../../examples/offline.yaml")).unwrap();
        let series = json!({ "series": "quorate_bootstrap_standby_seconds{cluster=\"demo\"}", "values": "0+60x70" });
        let at =
            |time, alerts| json!({ "eval_time": time, "alertname": "QuorateBootstrapStandby", "exp_alerts": alerts });
        let fired = json!([{ "exp_labels": { "cluster": "demo", "severity": "warning" } }]);
        let cases = [at("59m", json!([])), at("65m", fired)];
        let tests = json!({
            "rule_files": ["rules.json"],
            "tests": [{ "interval": "1m", "input_series": [series], "alert_rule_test": cases }],
        });
        assert_rule_tests_pass(&[
            ("rules.json", rules_file(&cluster, &Texts::choose(Some("en")))),
            ("tests.json", tests),
        ]);
    }

    /// Runs the rule tests without annotations, so that only the firing alerts and their labels are compared.
    fn assert_rule_tests_pass(files: &[(&str, serde_json::Value)]) {
        let mut files = files.to_vec();
        for (_, content) in &mut files {
            for rule in content.pointer_mut("/groups/0/rules").and_then(|r| r.as_array_mut()).into_iter().flatten() {
                rule.as_object_mut().unwrap().remove("annotations");
            }
        }
        if let Some((succeeded, output)) = promtool(&["test", "rules", "tests.json"], &files) {
            assert!(succeeded, "{output}");
        }
    }
}
