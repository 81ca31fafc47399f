//! Prometheus evaluates the dashboard's failure tolerance, and the code of `status` supplies the expected values.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use ::messages::Texts;
use components::Subject;
use model::{Cluster, Host, HostName};
use planner::health::{self, CapabilityHealth, ClusterReports, State};
use serde_json::{Value, json};
use wire::{Probe, ProbeReport};

use super::{dashboard, examples, panels, promtool};
use crate::run::TestDir;

#[derive(Debug, Default)]
struct Failure {
    hosts: Vec<HostName>,
    component: Option<(String, HostName)>,
}

impl Failure {
    fn passes(&self, component: &str, host: &HostName) -> bool {
        self.component.as_ref().is_none_or(|(failed, on)| failed != component || on != host)
    }
}

/// The cases: no failure, each host, each prefix and suffix of the host list, and each component that a capability
/// needs.
fn failures(cluster: &Cluster) -> Vec<Failure> {
    let hosts: Vec<HostName> = cluster.hosts.iter().map(|host| host.name.clone()).collect();
    let mut sets: BTreeSet<&[HostName]> = hosts.chunks(1).collect();
    sets.extend((0..hosts.len()).flat_map(|n| [&hosts[..n], &hosts[n..]]));
    let mut leaves = BTreeMap::new();
    for (_, rule) in components::capabilities(cluster) {
        leaves.extend(rule.leaves().into_iter().map(|(component, host)| (component.to_owned(), host.clone())));
    }
    // Without its agent, a host exports nothing and counts as failed.
    leaves.remove("agent");
    let host_failures = sets.into_iter().map(|hosts| Failure { hosts: hosts.to_vec(), component: None });
    host_failures.chain(leaves.into_iter().map(|leaf| Failure { hosts: vec![], component: Some(leaf) })).collect()
}

/// The rows of the first table of `status`. Addresses and singleton services have moved to surviving hosts.
fn status(cluster: &Cluster, failure: &Failure) -> Vec<CapabilityHealth> {
    let report = |probe: Probe, ok| {
        let mut readings = BTreeMap::from([("holds".to_owned(), "yes".to_owned())]);
        if let Some(service) = probe.component.strip_prefix("service/") {
            readings.insert(wire::LEADS.to_owned(), format!("service-{service}"));
        }
        ProbeReport { component: probe.component, name: probe.name, ok, note: None, readings, took_ms: 0 }
    };
    let mut reports = BTreeMap::new();
    for host in cluster.hosts.iter().filter(|host| !failure.hosts.contains(&host.name)) {
        let probes = health::probes(cluster, host).into_iter();
        let results = probes.map(|probe| report(probe.clone(), failure.passes(&probe.component, &host.name)));
        reports.insert(host.name.clone(), results.collect());
    }
    let operator_reports: Vec<_> =
        components::published(cluster).into_iter().map(|port| report(port.probe, true)).collect();
    let seen = ClusterReports { cluster, reports: &reports, absent: &BTreeMap::new(), overlap: None };
    let capabilities = health::health_with_operator_probes(seen, &operator_reports).capabilities.into_iter();
    capabilities.flat_map(|parent| if parent.parts.is_empty() { vec![parent] } else { parent.parts }).collect()
}

/// A host's Prometheus series if each failure lasts for one minute.
fn series(cluster: &Cluster, host: &Host, failures: &[Failure]) -> Vec<Value> {
    let labels = format!("cluster=\"{0}\",job=\"quorate-{0}\",host=\"{1}\"", cluster.name, host.name);
    let values = |component: &str, dead: &'static str| {
        let value = |failure: &Failure| match failure.hosts.contains(&host.name) {
            true => dead,
            false if failure.passes(component, &host.name) => "1",
            false => "0",
        };
        failures.iter().map(value).collect::<Vec<_>>().join(" ")
    };
    let probes = components::components_on_host(cluster, host).flat_map(|c| c.monitoring().agent_probes(cluster, host));
    let mut probes: BTreeSet<_> = probes.map(|(_, probe)| (probe.component, probe.name)).collect();
    probes.insert(("agent".to_owned(), "answers".to_owned()));
    let probes = probes.iter().map(|(component, name)| {
        let series = format!("quorate_probe_ok{{component=\"{component}\",name=\"{name}\",{labels}}}");
        json!({ "series": series, "values": values(component, "stale") })
    });
    probes.chain([json!({ "series": format!("up{{{labels}}}"), "values": values("agent", "0") })]).collect()
}

#[test]
fn the_dashboard_shows_the_same_failure_tolerance_as_status() {
    if !without_lab::has_tool("promtool") {
        return;
    }
    let (place, texts) = (TestDir::new(), Texts::choose(Some("en")));
    for (name, file) in examples() {
        let (cluster, dashboard) = (model::parse(&file).unwrap(), dashboard(&file));
        let tiles: Vec<_> = panels(&dashboard)[1..].iter().take_while(|panel| panel["type"] == "stat").collect();
        let failures = failures(&cluster);
        let mut cases = Vec::new();
        for (minute, failure) in failures.iter().enumerate() {
            let rows = status(&cluster, failure);
            assert_eq!(tiles.len(), rows.len(), "{name}");
            for (tile, row) in tiles.iter().zip(rows) {
                let subject = Subject { capability: row.capability, service: row.service }.id();
                assert_eq!(tile["title"], texts.subject(&subject), "{name}");
                // An external capability that works has no tolerance, and the query yields its upper limit.
                let value = if row.state == State::Lost { -1 } else { row.margin.unwrap_or(4) as i64 };
                let query = tile["targets"][0]["expr"].as_str().unwrap();
                cases.push(json!({
                    "expr": format!("# {name}: {subject} with {failure:?}\n{query}"),
                    "eval_time": format!("{minute}m"),
                    "exp_samples": [{ "labels": "{}", "value": value }],
                }));
            }
        }
        // The queries return no value after the last scrape has gone stale.
        let later = format!("{}m", failures.len() + 6);
        cases.extend(tiles.iter().map(|tile| json!({ "expr": tile["targets"][0]["expr"], "eval_time": later })));
        let input: Vec<_> = cluster.hosts.iter().flat_map(|host| series(&cluster, host, &failures)).collect();
        let tests = json!({ "tests": [{ "interval": "1m", "input_series": input, "promql_expr_test": cases }] });
        fs::write(place.path().join(format!("{name}.json")), tests.to_string()).unwrap();
    }
    let files: Vec<_> = examples().into_iter().map(|(name, _)| format!("{name}.json")).collect();
    promtool(&place, &["test", "rules"].into_iter().chain(files.iter().map(String::as_str)).collect::<Vec<_>>());
}
