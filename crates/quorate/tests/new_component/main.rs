//! A new component needs only one directory and one line of registration. All other behaviour derives from its
//! definition, which this test checks for a component that no other crate knows.

#![allow(clippy::unwrap_used, clippy::panic)]

mod cache;

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use components::Capability;
use drill::{AllowedMethods, Expected, Prediction, Trial};
use messages::Texts;
use model::{Cluster, HostName};
use planner::health::{ClusterReports, State, health, probes};
use planner::steps::{Comparisons, plan};
use planner::{ChangeKind, check, desired};
use wire::{Comparison, Difference, Facts, Interface, Note, ProbeKind, ProbeReport};

fn facts(cluster: &Cluster) -> BTreeMap<HostName, Facts> {
    let interface = |h: &model::Host| Interface { name: "ens3".to_owned(), addresses: vec![(h.address, 24)] };
    let host_facts = |h: &model::Host| Facts { interfaces: vec![interface(h)], ..Facts::default() };
    cluster.hosts.iter().map(|h| (h.name.clone(), host_facts(h))).collect()
}

#[test]
fn a_new_component_needs_only_its_definition_and_registration() {
    assert!(components::add(&cache::Cache));
    let endpoint =
        "  endpoints:\n    - { name: cache, vip: 10.88.0.102, ports: [6379], candidates: [node1, node2, node3] }\n";
    let cluster = model::parse(&model::preset(model::Preset::ThreeNode).replace("  endpoints:\n", endpoint)).unwrap();
    let (facts, absent) = (facts(&cluster), BTreeMap::new());

    // The plan configures and starts it on each host, and waits for its probe.
    let parts = desired::parts(&cluster, &facts, None, desired::EngineSource::Packages);
    let missing = |r: &wire::Resource| Comparison { key: r.key(), difference: Difference::Missing, drift: false };
    let wanted = desired::per_host(&parts);
    let observed = wanted.iter().map(|(host, list)| (host.clone(), list.iter().map(missing).collect())).collect();
    let plan = plan(
        &cluster,
        Comparisons {
            facts: &facts,
            observed: &observed,
            absent: &absent,
            recover_with: None,
            engine_source: desired::EngineSource::Packages,
        },
    );
    assert_eq!(check::check(&plan), []);
    let changed: Vec<_> = plan.step("cache/node1/configure").unwrap().changes.iter().map(|c| c.key.as_str()).collect();
    assert_eq!(changed, ["package:redis-server", "file:/etc/redis/redis.conf"]);
    let run = plan.step("cache/node1/run").unwrap();
    assert!(run.changes[0].kind == ChangeKind::Start && run.awaits[0].component == "cache", "{run:?}");

    // Its virtual IP starts after it, on a host where it is healthy.
    assert!(plan.step("vip/node1/run").unwrap().needs.contains(&run.id));
    let choices = components::by_id("vip").unwrap().monitoring().elections(&cluster);
    assert_eq!((choices[0].name.as_str(), choices[0].verdict.as_str()), ("vip-cache", "cache"));

    // Services wait for it, and its package is on lab hosts and in images.
    assert!(components::global_predecessors(components::SERVICE).contains(&"cache"));
    assert!(lab::rootfs::packages().contains(&"redis-server") && components::installed::in_every_image("redis-server"));

    // No service may use its unit.
    let service = "  services: [{ name: own, role: gateway, run: { unit: redis-server }, publish: [{ port: 7000, hosts: [a.example.com] }] }]\n";
    let clashing = model::parse(&format!("{}{service}", model::preset(model::Preset::ThreeNode))).unwrap();
    assert_eq!(components::service_clash(&clashing).unwrap().1.code, "service-clash");

    // The hosts' firewalls, and the agent with its metrics.
    assert!(components::firewall_rules(&cluster, &cluster.hosts[0]).iter().any(|o| format!("{o:?}").contains("6379")));
    let agent = wanted.values().next().unwrap().iter().find(|r| r.key() == "file:/etc/quorate/agent.json").unwrap();
    let wire::Resource::File { content, .. } = agent else { panic!("{agent:?}") };
    assert!(content.contains("redis-cli") && content.contains("quorate_cache_items"), "{content}");

    // The status counts unhealthy members, which lower the failure tolerance.
    let holds = |probe: &wire::Probe, is_holder: bool| match probe.kind {
        ProbeKind::Holds { .. } => [("holds".to_owned(), if is_holder { "yes" } else { "no" }.to_owned())].into(),
        _ => BTreeMap::new(),
    };
    let report = |probe: wire::Probe, ok: bool, holder: bool| ProbeReport {
        readings: holds(&probe, holder),
        note: (!ok).then(|| Note::new("command-says").with("command", "redis-cli").with("said", "down")),
        component: probe.component,
        name: probe.name,
        ok,
        took_ms: 1,
    };
    let reports = |h: &model::Host| {
        let is_healthy = |p: &wire::Probe| p.component != "cache" || h.name.as_str() == "node3";
        probes(&cluster, h)
            .into_iter()
            .map(|p| (is_healthy(&p), p))
            .map(|(ok, p)| report(p, ok, h.name == "node3".into()))
            .collect()
    };
    let reports = cluster.hosts.iter().map(|h| (h.name.clone(), reports(h))).collect();
    let seen = ClusterReports { cluster: &cluster, reports: &reports, absent: &absent, overlap: None };
    let health = health(seen);
    let row = health.components.iter().find(|c| c.component == "cache").unwrap();
    assert_eq!((row.healthy, row.total), (1, 3));
    let ingress = health.capabilities.iter().find(|c| c.capability == Capability::Ingress).unwrap();
    assert_eq!((ingress.state, ingress.margin, ingress.full_margin), (State::Degraded, Some(0), Some(2)));
    assert!(planner::guard::guard(seen, "cache", &"node3".into()).is_err(), "the last one is not restarted");

    // Alerts, failure tolerance and drill trials.
    let alerts: Vec<_> = survival::alerts::alerts(&cluster).into_iter().filter(|a| a.component == "cache").collect();
    assert_eq!(alerts.len(), 3, "reduced, no margin, lost");
    let survey = survival::survey::survey(&cluster, &survival::survey::SurveyOptions::default()).unwrap();
    let ingress = survey.capabilities.iter().find(|c| c.capability == Capability::Ingress).unwrap();
    assert_eq!(ingress.margin, Some(2));
    let trial = Trial::of_component(&cluster, "cache", &cluster.hosts[0]).unwrap();
    assert_eq!(trial.name, "stop cache node1");
    let prediction = Prediction::new(&cluster, &components::capabilities(&cluster), trial);
    assert!(prediction.capabilities.iter().all(|p| p.expected == Expected::Serves));
    let methods = AllowedMethods { lab: false, power: false };
    assert!(drill::trials(&cluster, 1, true, methods).iter().any(|t| t.name == "stop cache node2"));

    // Its messages, in both languages.
    for (language, name) in [("en", "Redis"), ("zh-CN", "Redis 缓存")] {
        let texts = Texts::choose(Some(language));
        assert_eq!(texts.plain("component-cache"), name);
        assert!(texts.get("watch-cache-full", &[("host", "node1".to_owned())]).contains("node1"));
    }
}

/// Otherwise, each new engine would require changes to these crates.
#[test]
fn planner_and_runner_sources_mention_no_engine() {
    const ENGINES: [&str; 10] =
        ["etcd", "galera", "mariadb", "maxscale", "haproxy", "keepalived", "nginx", "gluster", "ganesha", "kube"];
    let mut paths: Vec<_> = ["planner", "runner"].map(|name| PathBuf::from(format!("../{name}/src"))).into();
    let (mut file_count, mut violations) = (0, vec![]);
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
            continue;
        }
        let text = fs::read_to_string(&path).unwrap().to_lowercase();
        let code =
            text.lines().take_while(|line| *line != "#[cfg(test)]").filter(|line| !line.trim().starts_with("//"));
        let mentions_engine = |line: &&str| ENGINES.iter().any(|engine| line.contains(engine));
        violations.extend(code.filter(mentions_engine).map(|line| format!("{}: {line}", path.display())));
        file_count += 1;
    }
    assert!(file_count > 0 && violations.is_empty(), "{violations:#?}");
}
