//! A real Prometheus on this machine, with the rules of `quorate alerts`, that scrapes a lab's agents.

use std::fs;
use std::net::TcpListener;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use serde_json::{Value, json};

use crate::support::{CommandOutput, Demo, eventually};

/// Replaces each rule's `for` duration, which may be an hour.
const HOLD: &str = "2s";
const LIMIT: Duration = Duration::from_secs(90);

/// Runs a command that only reads the cluster file.
pub fn run_offline(demo: &Demo, args: &[&str]) -> CommandOutput {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    CommandOutput::from(command.args(args).arg(demo.file()).args(["--lang", "en"]).output().unwrap()).expect(0)
}

pub struct Prometheus {
    server: Child,
    address: String,
}

impl Prometheus {
    pub fn watch(demo: &Demo) -> Self {
        let mut rules = run_offline(demo, &["alerts"]).json();
        rules["groups"][0]["rules"].as_array_mut().unwrap().iter_mut().for_each(|rule| rule["for"] = HOLD.into());
        let targets: Vec<_> = demo.cluster().hosts.iter().map(|host| format!("{}:9346", host.address)).collect();
        let settings = json!({
            "global": { "scrape_interval": HOLD, "evaluation_interval": HOLD },
            "rule_files": ["rules.yml"],
            "scrape_configs": [{ "job_name": "quorate", "static_configs": [{ "targets": targets }] }],
        });
        fs::write(demo.directory().join("rules.yml"), rules.to_string()).unwrap();
        fs::write(demo.directory().join("prometheus.yml"), settings.to_string()).unwrap();
        Self::start(demo)
    }

    /// Runs the output of `quorate export prometheus` and `quorate alerts` unchanged.
    pub fn exported(demo: &Demo) -> Self {
        let rules = format!("quorate-{}.rules.yml", demo.cluster().name);
        fs::write(demo.directory().join(rules), run_offline(demo, &["alerts"]).stdout).unwrap();
        fs::write(demo.directory().join("prometheus.yml"), run_offline(demo, &["export", "prometheus"]).stdout)
            .unwrap();
        Self::start(demo)
    }

    /// Runs the rules unchanged, and follows the hosts that [`Prometheus::discover`] finds.
    pub fn with_discovery(demo: &Demo) -> Self {
        let settings = json!({
            "global": { "scrape_interval": HOLD, "evaluation_interval": HOLD },
            "rule_files": ["rules.yml"],
            "scrape_configs": [
                { "job_name": "quorate", "honor_labels": true, "file_sd_configs": [{ "files": ["targets.json"] }] },
            ],
        });
        fs::write(demo.directory().join("rules.yml"), run_offline(demo, &["alerts"]).stdout).unwrap();
        fs::write(demo.directory().join("prometheus.yml"), settings.to_string()).unwrap();
        Self::discover(demo);
        Self::start(demo)
    }

    /// Lists all lab hosts, so that a host is scraped as soon as it joins the cluster.
    pub fn discover(demo: &Demo) {
        let targets: Vec<_> = demo.lab.hosts().iter().map(|host| format!("{}:9346", host.address)).collect();
        let draft = demo.directory().join("targets.draft");
        fs::write(&draft, json!([{ "targets": targets }]).to_string()).unwrap();
        fs::rename(&draft, draft.with_extension("json")).unwrap();
    }

    fn start(demo: &Demo) -> Self {
        let hosts = demo.cluster().hosts.len();
        let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().to_string();
        let server = Command::new("prometheus")
            .args(["--config.file=prometheus.yml", "--storage.tsdb.path=series", "--log.level=error"])
            .arg(format!("--web.listen-address={address}"))
            .current_dir(demo.directory())
            .stdin(Stdio::null())
            .spawn()
            .unwrap();
        let started = Self { server, address };
        // Before the first scrape, either no alert or every alert would fire.
        eventually("Prometheus has scraped every agent", LIMIT, || {
            started.series("up==1").is_some_and(|up| up.len() == hosts)
        });
        started
    }

    pub fn series(&self, query: &str) -> Option<Vec<Value>> {
        let client = ureq::Agent::from(ureq::Agent::config_builder().proxy(None).build());
        let mut response =
            client.get(format!("http://{}/api/v1/query", self.address)).query("query", query).call().ok()?;
        let response: Value = serde_json::from_str(&response.body_mut().read_to_string().ok()?).ok()?;
        response["data"]["result"].as_array().cloned()
    }

    /// Waits until exactly `expected` fire among the alerts that match `pattern`. Both omit the `Quorate` prefix.
    #[track_caller]
    pub fn await_alerts(&self, pattern: &str, expected: &[&str]) {
        let (query, mut last) = (format!("ALERTS{{alertstate='firing',alertname=~'Quorate({pattern})'}}"), None);
        let mut expected: Vec<_> = expected.iter().map(|name| format!("Quorate{name}")).collect();
        expected.sort();
        eventually(&format!("the alerts are {expected:?}"), LIMIT, || {
            let Some(series) = self.series(&query) else { return false };
            let mut names: Vec<_> =
                series.iter().map(|it| it["metric"]["alertname"].as_str().unwrap().to_owned()).collect();
            names.sort();
            names.dedup();
            if last.replace(names.clone()).as_ref() != Some(&names) {
                println!("firing: {names:?}");
            }
            names == expected
        });
    }
}

impl Drop for Prometheus {
    fn drop(&mut self) {
        let _ = self.server.kill().and_then(|()| self.server.wait());
    }
}
