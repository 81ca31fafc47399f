//! `service stop` and `service start`, and the plans of `apply` in between.

use std::collections::BTreeMap;

use components::stopped_service;
use model::HostName;
use planner::desired::{self, EngineSource};
use planner::health::ClusterReports;
use planner::instances::{Instance, UnitState, UnitStatus, instances, lease_query};
use planner::start_stop::{self, Observed, Waves};
use wire::{Fact, FactQuery, Facts, Note, Resource, code};

use crate::common::{World, edited, healthy_reports};

const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: a, address: 10.88.0.11, roles: [storage] }
    - { name: b, address: 10.88.0.12, roles: [storage] }
    - { name: c, address: 10.88.0.13, roles: [control] }
  storage: { glusterfs: { arbiters: [c] }, mounts: [{ path: /shared }] }
  services: [{ name: app, hosts: [a, b], run: { once: true, user: root, command: [/bin/app] } }]
";

struct Hosts {
    cluster: model::Cluster,
    facts: BTreeMap<HostName, Facts>,
    absent: BTreeMap<HostName, Note>,
}

impl Hosts {
    /// One letter for each host: the service is `r`unning, `s`topped or `n`ot installed there, or the host has only the
    /// `m`arker, or is `u`nreachable. A running singleton is active on `a`.
    fn new(states: &str) -> Self {
        let cluster = model::parse(FILE).unwrap();
        let (service, mut facts, mut absent) = (&cluster.services[0], BTreeMap::new(), BTreeMap::new());
        let spec = format!("file:{}", wire::service::spec_file("app").display());
        for (host, state) in cluster.hosts.iter().map(|host| host.name.clone()).zip(states.chars()) {
            let owned = match state {
                'r' => vec![spec.clone()],
                's' => stopped_service::stop(service).iter().map(Resource::key).chain([spec.clone()]).collect(),
                'm' => vec![stopped_service::marker(service).key()],
                'n' => vec![],
                _ => {
                    absent.insert(host, Note::new(code::SSH_TIMEOUT));
                    continue;
                }
            };
            let is_active = Fact::Exists(state == 'r' && host.as_str() == "a");
            let answers = [(FactQuery::from(lease_query(service)).key(), is_active)].into();
            facts.insert(host, Facts { cluster: Some("demo".to_owned()), owned, answers, ..Facts::default() });
        }
        Self { cluster, facts, absent }
    }

    fn observe<T>(&self, decide: impl FnOnce(Observed<'_>, &model::Service) -> T) -> T {
        let (service, mut reports) = (&self.cluster.services[0], healthy_reports(&self.cluster));
        reports.retain(|host, _| self.facts.contains_key(host));
        let seen = ClusterReports { cluster: &self.cluster, reports: &reports, absent: &self.absent, overlap: None };
        let status = |facts: &Facts, _: &str| {
            let state = match (stopped_service::is_deployed(facts, service), stopped_service::is_marked(facts, service))
            {
                (false, _) => UnitState::NotDeployed,
                (true, true) => UnitState::Stopped,
                (true, false) => UnitState::Running,
            };
            Some(UnitStatus { state, since_ms: None, restarts: None })
        };
        let instances: Vec<Instance> = instances(seen, &self.facts, &status);
        decide(Observed { seen, facts: &self.facts, instances: &instances }, service)
    }
}

fn describe(waves: &Waves) -> String {
    let steps = |plan: &planner::Plan| Vec::from_iter(plan.steps.iter().map(|s| s.id.replace("service/app/", "")));
    waves.each_ref().map(|plan| steps(plan).join(" ")).join(" | ")
}

#[test]
fn a_stop_reaches_every_instance_and_the_active_one_last() {
    for (states, expected) in [
        ("rrn", "b/stop c/stop | a/stop"),
        ("ssm", "a/stop b/stop c/stop | "),
        ("rru", "b/stop | a/stop"),
        ("run", "service-stop-unreachable"),
        ("rrr", "service-stop-former-host"),
    ] {
        let waves = Hosts::new(states).observe(|observed, service| start_stop::stop(observed, &[service]));
        assert_eq!(waves.map_or_else(|note| note.code, |waves| describe(&waves)), expected, "{states}");
    }
}

#[test]
fn a_start_begins_with_one_instance_and_skips_what_is_done_or_unreachable() {
    for (states, expected) in [
        ("ssm", "a/release a/start | b/release b/start c/release"),
        ("usm", "b/release b/start | c/release"),
        ("rsm", " | b/release b/start c/release"),
        ("msn", "b/release b/start | a/release"),
        ("rrn", " | "),
    ] {
        let waves = Hosts::new(states).observe(|observed, service| start_stop::start(observed, &[service]));
        assert_eq!(describe(&waves), expected, "{states}");
    }
}

#[test]
fn a_start_neither_begins_with_nor_awaits_an_isolated_host() {
    let waves = Hosts::new("ssm").observe(|observed, service| {
        let mut reports = observed.seen.reports.clone();
        for (reports, peers) in reports.values_mut().zip(["b c", "a", "a"]) {
            reports[0].readings.insert(wire::network::UNREACHABLE_PEERS.to_owned(), peers.to_owned());
        }
        start_stop::start(
            Observed { seen: ClusterReports { reports: &reports, ..observed.seen }, ..observed },
            &[service],
        )
    });
    assert_eq!(describe(&waves), "b/release b/start | a/release a/start c/release");
    assert_eq!(waves.map(|plan| plan.steps[1].awaits.is_empty()), [false, true]);
}

#[test]
fn an_unreachable_instance_is_not_known_to_be_stopped() {
    let stopped =
        Hosts::new("usm").observe(|observed, _| Vec::from_iter(observed.instances.iter().map(|it| it.stopped)));
    assert_eq!(stopped, [None, Some(true)]);
}

#[test]
fn a_restart_starts_no_stopped_instance() {
    let restart = |states, hosts: &[HostName]| {
        let plan =
            |it: Observed<'_>, service: &model::Service| planner::restart::plan(it.seen, service, it.instances, hosts);
        Hosts::new(states).observe(plan).unwrap_err().code
    };
    assert_eq!(restart("ssm", &[]), code::SERVICE_STOPPED);
    assert_eq!(restart("rsm", &["b".into()]), "restart-impossible");
}

#[test]
fn apply_preserves_a_stop_and_extends_it_to_new_hosts() {
    for (case, states, expected) in [
        ("never stopped", "rnn", "a b"),
        ("stopped", "ssm", ""),
        ("a new host", "snm", ""),
        ("all hosts were replaced", "nnm", ""),
        ("a host missed the start", "rsn", "a"),
        ("a new host, and another that missed the start", "rnm", "a b"),
    ] {
        let Hosts { cluster, facts, .. } = Hosts::new(states);
        let parts = desired::parts(&cluster, &facts, None, EngineSource::Packages);
        let runs = |resource: &Resource| resource.running_unit() == Some("quorate-keeper-app.service");
        let running = parts.iter().filter(|part| part.resources.iter().any(runs)).map(|part| part.host.as_str());
        assert_eq!(Vec::from_iter(running).join(" "), expected, "{case}");
        assert_eq!(planner::leftovers::leftovers(&parts, &facts), BTreeMap::new(), "{case}");
    }
}

#[test]
fn a_change_to_a_stopped_service_is_installed_without_a_restart() {
    let mut world = World::new(model::parse(FILE).unwrap(), true);
    let marker = stopped_service::marker(&world.cluster.services[0]).key();
    world.facts.values_mut().for_each(|facts| facts.owned.push(marker.clone()));
    let spec = format!("file:{}", wire::service::spec_file("app").display());
    let plan = world.with_difference("a", &spec, edited()).plan();
    // A run step would apply only the files of the units that it restarts.
    assert_eq!(Vec::from_iter(plan.steps.iter().map(|step| step.id.as_str())), ["service/a/configure"]);
}

#[test]
fn removing_a_stopped_service_removes_its_stop() {
    let Hosts { mut cluster, facts, .. } = Hosts::new("ssm");
    cluster.services.clear();
    let leftovers =
        planner::leftovers::leftovers(&desired::parts(&cluster, &facts, None, EngineSource::Packages), &facts);
    assert_eq!(leftovers, facts.into_iter().map(|(host, facts)| (host, facts.owned)).collect());
}

#[test]
fn a_start_keeps_a_drop_in_directory_that_has_other_files() {
    let Hosts { cluster, mut facts, .. } = Hosts::new("ssm");
    let facts = facts.get_mut(&HostName::from("a")).unwrap();
    assert_eq!(stopped_service::release(facts, &cluster.services[0]).len(), 3);
    facts.owned.push("file:/etc/systemd/system/quorate-keeper-app.service.d/other.conf".to_owned());
    assert_eq!(stopped_service::release(facts, &cluster.services[0]).len(), 2);
}
