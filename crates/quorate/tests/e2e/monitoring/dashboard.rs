//! The exported dashboard's queries, in a real Prometheus that runs the exported configuration.

use std::collections::BTreeMap;
use std::time::Duration;

use ::messages::Texts;
use serde_json::Value;

use crate::support::prometheus::{Prometheus, run_offline};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(90);

struct Dashboard {
    panels: Vec<Value>,
    prometheus: Prometheus,
    texts: Texts,
}

impl Dashboard {
    fn export(demo: &Demo) -> Self {
        let mut panels = run_offline(demo, &["export", "grafana"]).json()["panels"].as_array().unwrap().clone();
        panels.retain(|panel| panel["type"] != "row");
        Self { panels, prometheus: Prometheus::exported(demo), texts: Texts::choose(Some("en")) }
    }

    /// The text that Grafana shows for each series of a panel, by its legend.
    fn read(&self, title: &str) -> BTreeMap<String, String> {
        let panel = self.panels.iter().find(|panel| panel["title"] == title).unwrap();
        let mappings = &panel["fieldConfig"]["defaults"]["mappings"][0]["options"];
        let mut displayed = BTreeMap::new();
        for target in panel["targets"].as_array().unwrap() {
            for series in self.prometheus.series(target["expr"].as_str().unwrap()).unwrap() {
                let host = series["metric"]["host"].as_str().unwrap_or_default();
                let value = series["value"][1].as_str().unwrap();
                let text = mappings[value]["text"].as_str().unwrap_or(value);
                displayed.insert(target["legendFormat"].as_str().unwrap().replace("{{host}}", host), text.to_owned());
            }
        }
        displayed
    }

    fn panel(&self, id: &str) -> BTreeMap<String, String> {
        self.read(&self.texts.plain(id))
    }

    /// The values that differ between the dashboard and `status`, as pairs.
    fn differences(&self, demo: &Demo, status: &Value) -> Vec<(String, String)> {
        let (texts, mut pairs) = (&self.texts, Vec::new());
        let list = |key: &str| status[key].as_array().unwrap();
        for row in list("capabilities") {
            let (now, full) = (&row["margin"], &row["fullMargin"]);
            let expected = match now {
                Value::Null => format!("✗ {}", texts.plain("state-lost")),
                _ if now == full => format!("✓ {now}"),
                _ => format!("▲ {}", texts.get("margin-of", &[("now", now.to_string()), ("full", full.to_string())])),
            };
            pairs.push((
                self.read(&texts.subject(row["capability"].as_str().unwrap())).into_values().collect(),
                expected,
            ));
        }
        let hosts = self.panel("dashboard-hosts");
        for host in list("hosts") {
            let (symbol, state) = match host["state"].as_str().unwrap() {
                "healthy" => ("✓", "state-healthy"),
                "degraded" => ("▲", "state-degraded"),
                _ => ("✗", "state-unreachable"),
            };
            pairs.push((hosts[host["host"].as_str().unwrap()].clone(), format!("{symbol} {}", texts.plain(state))));
        }
        let members = self.panel("dashboard-members");
        // The agents check that HAProxy runs, whereas `status` also requires it to have a writer.
        let comparable = |component: &&Value| status["state"] != "lost" || component["component"] != "balancer";
        for component in list("components").iter().filter(comparable) {
            let name = report::phrases::component(texts, component["component"].as_str().unwrap());
            pairs.extend(members.get(&name).map(|displayed| (displayed.clone(), component["healthy"].to_string())));
        }
        // Without quorum, addresses are released and taken again, so only a working cluster has stable holders.
        if status["state"] != "lost" {
            let leaders = |role: &str| -> String {
                let leads = |host: &&Value| host["leads"].as_array().is_some_and(|all| all.contains(&role.into()));
                list("hosts").iter().filter(leads).map(|host| host["host"].as_str().unwrap()).collect()
            };
            pairs.push((self.panel("dashboard-writer").into_keys().collect(), leaders("writer")));
            for (endpoint, vip) in demo.cluster().vips() {
                let displayed = self.read(&format!("{} ({})", endpoint.name, vip.address));
                pairs.push((displayed.into_keys().collect(), leaders(&format!("vip-{}", endpoint.name))));
            }
        }
        pairs.retain(|(displayed, expected)| displayed != expected);
        pairs
    }

    /// Waits until `status` has this state and database margin, and the dashboard agrees with all of it.
    #[track_caller]
    fn assert_matches_status(&self, demo: &Demo, state: &str, expected_margin: Option<u64>) {
        eventually(&format!("the dashboard shows the {state} cluster as status does"), LIMIT, || {
            let status = demo.status().json();
            let differences = self.differences(demo, &status);
            println!("{}: {differences:?}", status["state"]);
            let mut rows = status["capabilities"].as_array().unwrap().iter();
            let margin = rows.find(|row| row["capability"] == "database").unwrap()["margin"].as_u64();
            status["state"] == state && margin == expected_margin && differences.is_empty()
        });
    }

    /// Asserts that every query has a result, except those of the tables, which list problems. -1 stands for a missing
    /// series.
    fn assert_has_all_data(&self) {
        for panel in &self.panels {
            let has_data = |series: Vec<Value>| match panel["type"] == "table" {
                true => series.is_empty(),
                false => !series.is_empty() && series.iter().all(|series| series["value"][1] != "-1"),
            };
            for query in panel["targets"].as_array().unwrap().iter().map(|target| target["expr"].as_str().unwrap()) {
                eventually(query, LIMIT, || has_data(self.prometheus.series(query).unwrap()));
            }
        }
    }

    /// Kills the writer and returns its name. Its values, and only those, must change to "no data".
    fn kill_writer_and_check(&self, demo: &mut Demo) -> String {
        let writer = self.panel("dashboard-writer").into_keys().next().unwrap();
        demo.lab.kill(&writer).unwrap();
        self.assert_matches_status(demo, "degraded", Some(0));
        for id in ["dashboard-database-members", "dashboard-disk-free", "dashboard-certificate-cluster"] {
            let displayed = self.panel(id);
            let is_missing = |text: &String| text.ends_with(&self.texts.plain("dashboard-no-data"));
            assert!(displayed.values().any(is_missing), "{displayed:?}");
            assert!(
                displayed.iter().all(|(name, text)| name.starts_with(&writer) == is_missing(text)),
                "{displayed:?}"
            );
        }
        writer
    }
}

#[test]
fn the_dashboard_agrees_with_status_while_hosts_fail() {
    let mut demo = Demo::deployed("e2e-dashboard");
    let dashboard = Dashboard::export(&demo);
    let Dashboard { prometheus, texts, .. } = &dashboard;
    dashboard.assert_matches_status(&demo, "healthy", Some(1));
    dashboard.assert_has_all_data();

    // Every agent reports the host in maintenance, and the scrape configuration must not relabel that.
    demo.run(&["maintenance", "enter", "node3", "--yes"]).expect(0);
    eventually("only node3 is in maintenance", LIMIT, || {
        let hosts = dashboard.panel("dashboard-hosts");
        HOSTS.map(|host| hosts[host].ends_with(&texts.plain("state-maintenance"))) == [false, false, true]
    });
    demo.run(&["maintenance", "exit", "node3"]).expect(0);
    dashboard.assert_matches_status(&demo, "healthy", Some(1));

    let writer = dashboard.kill_writer_and_check(&mut demo);

    demo.lab.kill(HOSTS.iter().find(|host| **host != writer).unwrap()).unwrap();
    dashboard.assert_matches_status(&demo, "lost", None);
    eventually("there is no writer", LIMIT, || dashboard.panel("dashboard-writer").into_values().eq(["0"]));
    prometheus.await_alerts("EtcdLost|GaleraLost", &["EtcdLost", "GaleraLost"]);
    for table in ["dashboard-alerts", "dashboard-probes"] {
        assert!(!dashboard.panel(table).is_empty(), "{table}");
    }
}

#[test]
fn the_dashboard_shows_replication_and_backups() {
    let mut demo = Demo::with("e2e-dashboard-replicas", include_str!("../../../../../examples/replication.yaml"), 3);
    demo.add_backups("    schemas:", "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:");
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    let dashboard = Dashboard::export(&demo);
    dashboard.assert_matches_status(&demo, "healthy", Some(1));
    dashboard.assert_has_all_data();

    let text = |id: &str| format!("✓ {}", dashboard.texts.plain(id));
    let mut roles: Vec<_> = dashboard.panel("dashboard-database-members").into_values().collect();
    roles.sort();
    assert_eq!(roles, ["primary", "replica", "replica"].map(|role| text(&format!("dashboard-member-{role}"))));
    assert_eq!(dashboard.panel("component-backup")["node3"], text("dashboard-backup-current"));

    if dashboard.kill_writer_and_check(&mut demo) != "node3" {
        demo.lab.kill("node3").unwrap();
    }
    eventually("the backup host's last result is no longer shown", LIMIT, || {
        dashboard.panel("component-backup")["node3"].ends_with(&dashboard.texts.plain("dashboard-no-data"))
    });
}
