//! The plans for given facts and differences.

use crate::common;

use crate::common::{World, changed, edited, line, pending_effect, primary, stopped, stopped_at_seqno};
use model::Preset;
use planner::select::{Selection, select};
use planner::{Plan, Stage};
use wire::facts::GaleraPosition;
use wire::{Difference, Fact, FactQuery, Resource};

const KEEPALIVED_CONF: &str = "file:/etc/keepalived/keepalived.conf";
const KEEPALIVED_DROP_IN: &str = "file:/etc/systemd/system/keepalived.service.d/quorate.conf";
const ETCD_ENV: &str = "file:/etc/quorate/etcd/etcd.env";

fn position(plan: &Plan, id: &str) -> usize {
    plan.steps.iter().position(|s| s.id == id).unwrap_or_else(|| panic!("no step {id}"))
}

fn needs<'p>(plan: &'p Plan, id: &str) -> Vec<&'p str> {
    plan.step(id).unwrap_or_else(|| panic!("no step {id}")).needs.iter().map(String::as_str).collect()
}

#[test]
fn a_cluster_in_the_desired_state_has_an_empty_plan() {
    for preset in [Preset::Single, Preset::ThreeNode, Preset::FiveNode] {
        let plan = World::settled(preset).plan();
        assert_eq!(plan.steps, [], "{preset:?}");
        assert!(plan.leftovers.is_empty());
    }
}

#[test]
fn a_fresh_cluster_configures_and_starts_every_component_on_every_host() {
    let plan = World::fresh(Preset::ThreeNode).plan();
    let components_in = |host: &str, stage| -> Vec<&str> {
        let steps = plan.steps.iter().filter(|s| s.host.as_str() == host && s.stage == stage);
        steps.map(|s| s.component.as_str()).collect()
    };
    for host in ["node1", "node2", "node3"] {
        // Identity comes first, because any other component may need a certificate.
        let all = ["identity", "names", "kernel", "etcd", "galera", "agent", "balancer", "gateway", "vip"];
        assert_eq!(components_in(host, Stage::Configure), all, "{host}");
        assert_eq!(components_in(host, Stage::Run), all[3..], "{host}");
    }
    let once: Vec<_> = plan.steps.iter().filter(|s| s.stage == Stage::Once).map(|s| s.component.as_str()).collect();
    assert_eq!(once, ["galera"], "cluster-wide state is created through one host");
    assert!(plan.steps.iter().all(|s| s.blocked.is_none() && !s.disturbs), "nothing serves yet");
}

#[test]
fn steps_of_a_fresh_cluster_follow_their_dependencies() {
    let plan = World::fresh(Preset::ThreeNode).plan();
    assert_eq!(needs(&plan, "identity/node2/configure"), [""; 0]);
    assert_eq!(needs(&plan, "etcd/node2/configure"), ["identity/node2/configure"]);
    // Initial members wait for each other inside etcd, so they must start in parallel, after all are configured.
    assert_eq!(
        needs(&plan, "etcd/node2/run"),
        [
            "etcd/node1/configure",
            "etcd/node2/configure",
            "etcd/node3/configure",
            "identity/node2/configure",
            "names/node2/configure",
        ]
    );
    assert_eq!(needs(&plan, "gateway/node2/run"), ["gateway/node2/configure", "kernel/node2/configure"]);
    // A virtual IP comes last, when its backends run.
    assert_eq!(
        needs(&plan, "vip/node2/run"),
        [
            "agent/node2/configure",
            "agent/node2/run",
            "balancer/node2/configure",
            "balancer/node2/run",
            "gateway/node2/configure",
            "gateway/node2/run",
            "vip/node2/configure",
        ]
    );
    let all_known = plan.steps.iter().flat_map(|s| &s.needs).all(|n| plan.step(n).is_some());
    assert!(all_known);
    for step in &plan.steps {
        for need in &step.needs {
            assert!(position(&plan, need) < position(&plan, &step.id), "{need} before {}", step.id);
        }
    }
}

#[test]
fn initial_etcd_and_galera_members_bootstrap_in_parallel() {
    let plan = World::fresh(Preset::FiveNode).plan();
    let flagged = |component: &str| -> Vec<String> {
        let steps = plan.steps.iter().filter(|s| s.component == component);
        let flagged = steps
            .filter(|s| s.resources.iter().any(|r| matches!(r, Resource::Flag { .. } | Resource::GaleraSeed { .. })));
        flagged.map(|s| s.host.to_string()).collect()
    };
    assert_eq!(flagged("etcd"), ["node1", "node2", "node3"]);
    assert_eq!(flagged("galera"), ["node3", "node4", "node5"]);
    for step in plan.steps.iter().filter(|s| s.stage == Stage::Run) {
        let is_other_start = |n: &String| !n.contains(step.host.as_str()) && n.ends_with("/run");
        assert!(!step.needs.iter().any(is_other_start), "{}", line(step));
    }
    assert_eq!(needs(&plan, "galera/node3/once"), ["galera/node3/run"]);
}

#[test]
fn a_plan_repairs_only_the_resources_that_differ() {
    let settled = || World::settled(Preset::ThreeNode);
    let cases: &[(&str, World, &[&str])] =
        &[
            (
                "a file that a unit reads at its start",
                settled().with_difference("node2", ETCD_ENV, edited()),
                &[
                    "etcd/node2/configure: Change file:/etc/quorate/etcd/etcd.env (drift)",
                    "etcd/node2/run: Restart unit:etcd.service <- etcd/node2/configure",
                ],
            ),
            (
                "a file that a unit can read again",
                settled().with_difference("node3", "file:/etc/haproxy/haproxy.cfg", edited()),
                &[
                    "balancer/node3/configure: Change file:/etc/haproxy/haproxy.cfg (drift)",
                    "balancer/node3/run: Reload unit:haproxy.service <- balancer/node3/configure",
                ],
            ),
            (
                "two files that want a reload",
                settled().with_difference("node1", KEEPALIVED_CONF, edited()).with_difference(
                    "node1",
                    KEEPALIVED_DROP_IN,
                    Difference::Missing,
                ),
                &[
                    "vip/node1/configure: Change file:/etc/keepalived/keepalived.conf (drift) Create \
                 file:/etc/systemd/system/keepalived.service.d/quorate.conf (drift)",
                    "vip/node1/run: Reload unit:keepalived.service <- vip/node1/configure",
                ],
            ),
            (
                "a file that no unit reads",
                settled().with_difference("node1", "block:/etc/hosts:demo", edited()),
                &["names/node1/configure: Change block:/etc/hosts:demo (drift)"],
            ),
            (
                "a restart that is pending since an earlier run",
                settled().with_difference("node1", "unit:etcd.service", pending_effect("restart")),
                &["etcd/node1/run: Restart unit:etcd.service (drift)"],
            ),
            (
                "a pending reload, and a change that wants a restart",
                settled().with_difference("node1", "unit:etcd.service", pending_effect("reload")).with_difference(
                    "node1",
                    ETCD_ENV,
                    edited(),
                ),
                &[
                    "etcd/node1/configure: Change file:/etc/quorate/etcd/etcd.env (drift)",
                    "etcd/node1/run: Restart unit:etcd.service (drift) <- etcd/node1/configure",
                ],
            ),
            (
                "a pending restart, and a change that wants a reload",
                settled()
                    .with_difference("node1", "unit:keepalived.service", pending_effect("restart"))
                    .with_difference("node1", "file:/etc/keepalived/keepalived.conf", edited()),
                &[
                    "vip/node1/configure: Change file:/etc/keepalived/keepalived.conf (drift)",
                    "vip/node1/run: Restart unit:keepalived.service (drift) <- vip/node1/configure",
                ],
            ),
            (
                "a unit that was stopped manually",
                settled().with_difference("node1", "unit:nginx.service", stopped()),
                &["gateway/node1/run: Start unit:nginx.service (drift)"],
            ),
            (
                "a stopped unit whose file differs is only started",
                settled().with_difference("node1", "unit:nginx.service", stopped()).with_difference(
                    "node1",
                    "file:/etc/nginx/conf.d/quorate.conf",
                    edited(),
                ),
                &[
                    "gateway/node1/configure: Change file:/etc/nginx/conf.d/quorate.conf (drift)",
                    "gateway/node1/run: Start unit:nginx.service (drift) <- gateway/node1/configure",
                ],
            ),
            (
                "a unit that would not start at boot",
                settled().with_difference("node1", "unit:nginx.service", changed("enabled", "false", "true")),
                &["gateway/node1/run: Enable unit:nginx.service (drift)"],
            ),
            (
                "a unit that must not run",
                settled().with_difference("node1", "unit:mariadb.socket", changed("active", "active", "inactive")),
                &["galera/node1/run: Stop unit:mariadb.socket (drift)"],
            ),
            (
                "something that could not be looked at",
                settled().with_difference("node1", ETCD_ENV, Difference::Unknown("Input/output error".to_owned())),
                &[
                    "etcd/node1/configure: Change file:/etc/quorate/etcd/etcd.env (drift)",
                    "etcd/node1/run: Restart unit:etcd.service <- etcd/node1/configure",
                ],
            ),
            (
                "restarts on two hosts take turns",
                settled().with_difference("node1", "unit:etcd.service", pending_effect("restart")).with_difference(
                    "node3",
                    "unit:etcd.service",
                    pending_effect("restart"),
                ),
                &[
                    "etcd/node1/run: Restart unit:etcd.service (drift)",
                    "etcd/node3/run: Restart unit:etcd.service (drift) <- etcd/node1/run",
                ],
            ),
            (
                "reloads do not take turns",
                settled().with_difference("node1", "unit:haproxy.service", pending_effect("reload")).with_difference(
                    "node3",
                    "unit:haproxy.service",
                    pending_effect("reload"),
                ),
                &[
                    "balancer/node1/run: Reload unit:haproxy.service (drift)",
                    "balancer/node3/run: Reload unit:haproxy.service (drift)",
                ],
            ),
            (
                "the account that two components share",
                settled().with_difference("node2", "user:quorate", Difference::Missing),
                &[
                    "agent/node2/configure: Create user:quorate (drift)",
                    "balancer/node2/configure: Create user:quorate (drift)",
                ],
            ),
            (
                "the schema of an application",
                settled().with_difference("node1", "schema:platform", Difference::Missing),
                &["galera/node1/once: Create schema:platform (drift)"],
            ),
        ];
    for (case, world, expected) in cases {
        assert_eq!(world.lines(), *expected, "{case}");
    }
}

#[test]
fn a_restart_is_disruptive_and_a_start_is_not() {
    let disturbs = |difference| {
        let plan = World::settled(Preset::ThreeNode).with_difference("node2", "unit:etcd.service", difference).plan();
        plan.steps[0].disturbs
    };
    assert!(disturbs(pending_effect("restart")));
    assert!(!disturbs(pending_effect("reload")));
    assert!(!disturbs(stopped()));
    assert!(!disturbs(changed("enabled", "false", "true")));
}

#[test]
fn the_galera_writer_restarts_last() {
    let mut world = World::settled(Preset::ThreeNode);
    let position = GaleraPosition { writer: Some("node1".to_owned()), ..primary() };
    for host in ["node1", "node2", "node3"] {
        world = world.with_fact(host, &FactQuery::Galera, Fact::Galera(position.clone()));
        world = world.with_difference(host, "unit:mariadb.service", pending_effect("restart"));
    }
    let plan = world.plan();
    let order: Vec<_> = plan.steps.iter().map(|s| s.host.as_str()).collect();
    assert_eq!(order, ["node2", "node3", "node1"]);
    let note = wire::Note::new("plan-connections-end").with("host", "node1").with("step", "galera/node1/run");
    assert_eq!(plan.remarks, [note]);
    let without = Selection { except: vec!["node1".to_owned()], ..Selection::default() };
    assert_eq!(select(plan, &without).remarks, [], "excluded steps have no remarks");
}

#[test]
fn dropped_connections_and_a_missing_backup_directory_are_announced() {
    let plan = World::settled(Preset::ThreeNode)
        .with_difference("node2", "unit:haproxy.service", pending_effect("reload"))
        .plan();
    let note = wire::Note::new("plan-connections-cut").with("host", "node2").with("step", "balancer/node2/run");
    assert_eq!(plan.remarks, [note]);

    let backup = "  database:\n    backup: { to: { directory: { path: /mnt/backup, host: node2 } } }\n";
    let text = model::preset(Preset::ThreeNode).replace("  database:\n", backup);
    let cluster = model::parse(&text).unwrap();
    let found = |exists| {
        let directory = FactQuery::Directory("/mnt/backup".into());
        let answer = Fact::Directory(wire::DirectoryFacts { exists, own_disk: true });
        World::new(cluster.clone(), true).with_fact("node2", &directory, answer).plan().remarks
    };
    let note = wire::Note::new("plan-backup-missing").with("host", "node2").with("path", "/mnt/backup");
    assert_eq!((found(true), found(false)), (vec![], vec![note]));
}

#[test]
fn preflight_reports_only_the_steps_blocked_by_an_unreachable_host() {
    let refusals = |plan: &Plan| {
        let findings = planner::preflight::needs_absent_hosts(plan).into_iter();
        findings.map(|finding| format!("{}: {}", finding.host.unwrap(), finding.note)).collect::<Vec<_>>()
    };
    let mut plan = World::fresh(Preset::ThreeNode).without("node3").plan();
    let found = refusals(&plan);
    assert!(found.contains(&"node1: step-needs-hosts absent=node3 component=etcd".to_owned()), "{found:?}");
    // A step may also wait for a reachable host, which a later pass prepares.
    plan.absent.clear();
    assert_eq!(refusals(&plan), [""; 0]);
    let unaffected =
        World::settled(Preset::ThreeNode).without("node3").with_difference("node2", KEEPALIVED_CONF, edited());
    assert_eq!(refusals(&unaffected.plan()), [""; 0]);
}

#[test]
fn a_step_awaits_the_probes_of_its_component() {
    let plan = World::settled(Preset::ThreeNode).with_difference("node2", "unit:etcd.service", stopped()).plan();
    let awaited: Vec<_> = plan.steps[0].awaits.iter().map(|p| (p.component.as_str(), p.name.as_str())).collect();
    assert_eq!(awaited, [("etcd", "member"), ("etcd", "disk")]);
}

#[test]
fn nothing_is_planned_for_a_host_that_was_not_reached() {
    let plan = World::fresh(Preset::ThreeNode).without("node3").plan();
    assert!(plan.steps.iter().all(|s| s.host.as_str() != "node3"));
    assert_eq!(plan.absent.keys().map(|h| h.as_str()).collect::<Vec<_>>(), ["node3"]);
    // All other steps run; only the bootstraps, which need all members, wait for the third host.
    let blocked: Vec<_> =
        plan.steps.iter().filter_map(|s| s.blocked.as_ref().map(|b| (s.id.as_str(), &*b.code))).collect();
    assert_eq!(
        blocked,
        [
            ("etcd/node1/run", "etcd-bootstrap-needs-all"),
            ("etcd/node2/run", "etcd-bootstrap-needs-all"),
            ("galera/node1/run", "galera-bootstrap-needs-all"),
            ("galera/node2/run", "galera-bootstrap-needs-all"),
        ]
    );
    let without = World::settled(Preset::ThreeNode).without("node1").with_difference("node2", ETCD_ENV, edited());
    assert_eq!(
        without.lines(),
        [
            "etcd/node2/configure: Change file:/etc/quorate/etcd/etcd.env (drift)",
            "etcd/node2/run: Restart unit:etcd.service <- etcd/node2/configure",
        ]
    );
}

#[test]
fn a_stopped_member_of_an_existing_cluster_starts_without_a_bootstrap() {
    let world = World::settled(Preset::ThreeNode)
        .with_difference("node2", "unit:etcd.service", stopped())
        .with_difference("node3", "unit:mariadb.service", stopped())
        .with_fact("node3", &FactQuery::Galera, Fact::Galera(GaleraPosition::default()));
    assert_eq!(
        world.lines(),
        ["etcd/node2/run: Start unit:etcd.service (drift)", "galera/node3/run: Start unit:mariadb.service (drift)"]
    );
}

#[test]
fn after_a_power_cut_the_most_advanced_member_bootstraps() {
    let mut world = World::settled(Preset::ThreeNode);
    for (host, seqno) in [("node1", 7), ("node2", 9), ("node3", 9)] {
        world = world.with_difference(host, "unit:mariadb.service", stopped()).with_fact(
            host,
            &FactQuery::Galera,
            stopped_at_seqno(seqno),
        );
    }
    let start = "Start unit:mariadb.service (drift)";
    assert_eq!(
        world.lines(),
        [
            format!("galera/node2/run: {start} [galeraLead:node2] [flag:/run/quorate/galera-bootstrap.env]"),
            format!("galera/node1/run: {start} <- galera/node2/run"),
            format!("galera/node3/run: {start} <- galera/node1/run, galera/node2/run"),
        ]
    );
    let blocked: Vec<_> = world.without("node1").plan().steps.into_iter().filter_map(|s| s.blocked).collect();
    assert_eq!(blocked.len(), 2, "the unreachable member may have newer data");
}

/// An arbitrator that is connected while the members bootstrap their group would block them.
#[test]
fn the_arbitrator_starts_after_the_galera_members() {
    let cluster = model::parse(include_str!("../../../examples/galera-arbitrator.yaml")).unwrap();
    let plan = World::new(cluster.clone(), false).plan();
    let needed = needs(&plan, "arbitrator/node3/run");
    assert!(needed.contains(&"galera/node1/run") && needed.contains(&"galera/node2/run"), "{needed:?}");
    let stopped = World::new(cluster, true).with_difference("node3", "unit:quorate-arbitrator.service", stopped());
    assert_eq!(stopped.lines(), ["arbitrator/node3/run: Start unit:quorate-arbitrator.service (drift)"]);
}

#[test]
fn with_an_empty_member_the_operator_must_choose_the_bootstrap_host() {
    let mut world = World::settled(Preset::ThreeNode);
    for host in ["node1", "node2", "node3"] {
        let seen = if host == "node2" { Fact::Galera(GaleraPosition::default()) } else { stopped_at_seqno(7) };
        world =
            world.with_difference(host, "unit:mariadb.service", stopped()).with_fact(host, &FactQuery::Galera, seen);
        world.facts.get_mut(&host.into()).unwrap().came_up.push("mariadb.service".to_owned());
    }
    let blocked = |world: &World| -> Vec<_> {
        world.plan().steps.into_iter().filter_map(|s| s.blocked).map(|n| n.to_string()).collect()
    };
    assert_eq!(blocked(&world), vec!["galera-member-empty hosts=node2"; 3]);
    world.recover_with = Some("node2".into());
    assert_eq!(blocked(&world), vec!["galera-recover-with-unfit host=node2"; 3]);
    world.recover_with = Some("node3".into());
    // Galera had discarded this member's data for a state transfer that did not complete.
    let discarded = GaleraPosition { given_up: true, formed: true, ..GaleraPosition::default() };
    let interrupted = world.clone().with_fact("node3", &FactQuery::Galera, Fact::Galera(discarded));
    assert_eq!(blocked(&interrupted), vec!["galera-recover-with-unfit host=node3"; 3]);
    let world = world.without("node1");
    let start = "Start unit:mariadb.service (drift)";
    assert_eq!(
        world.lines(),
        [
            format!("galera/node3/run: {start} [galeraLead:node3] [flag:/run/quorate/galera-bootstrap.env]"),
            format!("galera/node2/run: {start} <- galera/node3/run"),
        ]
    );
}

/// Debian starts an engine when its package is installed: then the restart is the first start in the group.
#[test]
fn engines_already_started_by_their_package_are_still_bootstrapped() {
    let mut world = World::fresh(Preset::ThreeNode);
    for host in ["node1", "node2", "node3"] {
        for unit in ["unit:etcd.service", "unit:mariadb.service"] {
            world = world.with_difference(host, unit, Difference::None);
        }
        let standalone = GaleraPosition { running: true, unit_active: true, initialised: true, ..Default::default() };
        world = world.with_fact(host, &FactQuery::Galera, Fact::Galera(standalone));
    }
    let plan = world.plan();
    for host in ["node1", "node2", "node3"] {
        let run = plan.step(&format!("etcd/{host}/run")).unwrap();
        assert!(
            line(run).contains("Restart unit:etcd.service [flag:/run/quorate/etcd-bootstrap.env]"),
            "{}",
            line(run)
        );
        let is_other_start = |n: &String| !n.contains(host) && n.ends_with("/run");
        assert!(!run.disturbs && !run.needs.iter().any(is_other_start), "initial members must start in parallel");
    }
    let seeded = plan.steps.iter().filter(|s| s.component == "galera" && line(s).contains("[galeraSeed:")).count();
    assert_eq!(seeded, 3);
    let absent = world.without("node3").plan();
    assert_eq!(absent.step("etcd/node1/run").unwrap().blocked.as_ref().unwrap().code, "etcd-bootstrap-needs-all");
}

#[test]
fn managed_units_and_files_that_are_no_longer_desired_are_removed() {
    let mut world = World::settled(Preset::FiveNode);
    let wanted: Vec<_> = world.observed[&"node4".into()].iter().map(|o| o.key.clone()).collect();
    let owned = &mut world.facts.get_mut(&"node4".into()).unwrap().owned;
    owned.extend(wanted);
    owned.extend(
        [
            "file:/etc/haproxy/haproxy.cfg",
            "directory:/etc/systemd/system/haproxy.service.d",
            "file:/etc/systemd/system/haproxy.service.d/quorate.conf",
            "unit:haproxy.service",
            "file:/etc/quorate/pki/host.key",
            "package:haproxy",
            "schema:platform",
        ]
        .map(str::to_owned),
    );
    let plan = world.plan();
    let hosts: Vec<_> = plan.leftovers.keys().map(|h| h.as_str()).collect();
    assert_eq!(hosts, ["node4"]);
    let lines: Vec<_> = plan.steps.iter().map(line).collect();
    assert_eq!(
        lines,
        [
            "leftovers/node4/configure: Remove file:/etc/haproxy/haproxy.cfg [takeBack:file:/etc/haproxy/haproxy.cfg]",
            "leftovers/node4/run: Remove unit:haproxy.service \
             Remove file:/etc/systemd/system/haproxy.service.d/quorate.conf \
             Remove directory:/etc/systemd/system/haproxy.service.d \
             [takeBack:unit:haproxy.service] \
             [takeBack:file:/etc/systemd/system/haproxy.service.d/quorate.conf] \
             [takeBack:directory:/etc/systemd/system/haproxy.service.d] <- leftovers/node4/configure"
        ]
    );
}

#[test]
fn notifiers_are_configured_before_a_service_is_removed() {
    let file = format!("{}  notify: {{ webhook: {{ urlFrom: {{ env: HOOK }} }} }}\n", model::preset(Preset::ThreeNode));
    let mut world = World::new(model::parse(&file).unwrap(), true)
        .with_difference("node1", "file:/etc/quorate/notify.json", edited())
        .with_difference("node2", "file:/etc/quorate/agent.json", edited());
    assert!(!needs(&world.plan(), "agent/node2/run").contains(&"agent/node1/configure"));
    let spec = format!("file:{}", wire::service::spec_file("web").display());
    world.facts.get_mut(&model::HostName::from("node3")).unwrap().owned.push(spec);
    for step in ["leftovers/node3/configure", "agent/node2/run"] {
        assert!(needs(&world.plan(), step).contains(&"agent/node1/configure"), "{step}");
    }
}

#[test]
fn selecting_steps_keeps_the_rolling_restart_order() {
    let mut world = World::settled(Preset::ThreeNode);
    for host in ["node1", "node2", "node3"] {
        world = world.with_difference(host, ETCD_ENV, edited());
    }
    let only = |names: &[&str], numbers: &[(usize, usize)]| {
        let only = names.iter().map(|w| (*w).to_owned()).collect();
        let plan = select(world.plan(), &Selection { only, numbers: numbers.to_vec(), ..Selection::default() });
        assert_eq!(planner::check::check(&plan), []);
        plan.steps.iter().map(line).collect::<Vec<_>>()
    };
    let run = |host: &str, needs: &str| format!("etcd/{host}/run: Restart unit:etcd.service{needs}");
    assert_eq!(
        only(&["etcd/node1/run", "etcd/node3/run"], &[]),
        [run("node1", ""), run("node3", " <- etcd/node1/run")]
    );
    assert_eq!(only(&["node2"], &[])[1], run("node2", " <- etcd/node2/configure"));
    assert_eq!(only(&["galera"], &[]), [""; 0]);
    assert_eq!(only(&["etcd"], &[(1, 3)]), [""; 0]);
    assert_eq!(only(&["etcd"], &[(4, 4)]).len(), 6);
}

#[test]
fn certificates_are_issued_after_the_clock_is_set() {
    let mut cluster = common::cluster(Preset::ThreeNode);
    cluster.time = Some(model::Time { servers: vec![] });
    cluster.firewall = model::Firewall::Managed;
    let plan = World::new(cluster.clone(), false).plan();
    assert_eq!(planner::check::check(&plan).len(), 0);
    let signing: Vec<_> = plan.steps.iter().filter(|step| step.issues_certificate()).collect();
    assert!(signing.iter().any(|step| step.component == "etcd"));
    for step in signing {
        assert!(step.needs.contains(&format!("time/{}/run", step.host)), "{}: {:?}", step.id, step.needs);
    }
    assert_eq!(
        needs(&plan, "time/node2/run"),
        ["firewall/node2/configure", "time/node1/configure", "time/node2/configure", "time/node3/configure"]
    );

    // No other host corrects the clock of a time source.
    let ahead = [("node1".into(), -86_400_000), ("node2".into(), 0)].into();
    let refused = planner::preflight::certificate_clock_errors(&cluster, &plan, &ahead);
    assert_eq!(
        refused.iter().map(|found| found.note.to_string()).collect::<Vec<_>>(),
        ["preflight-clock-behind seconds=86400"]
    );
    assert_eq!(
        planner::preflight::certificate_clock_errors(&cluster, &World::new(cluster.clone(), true).plan(), &ahead),
        []
    );
}

#[test]
fn a_conflicting_time_service_is_refused_instead_of_removed() {
    let mut cluster = common::cluster(Preset::ThreeNode);
    cluster.time = Some(model::Time { servers: vec![] });
    let time = components::by_id(components::TIME).unwrap();
    let query =
        time.queries(&cluster, &cluster.hosts[1]).into_iter().find(|q| matches!(q, FactQuery::Packages(_))).unwrap();
    let installed = Fact::Packages([("systemd-timesyncd".to_owned(), "252".to_owned())].into());
    let world = World::new(cluster, false).with_fact("node2", &query, installed);
    let refused = planner::preflight::refusals(&world.cluster, &world.facts, None, &Selection::default());
    assert_eq!(refused.iter().map(|found| found.note.code.as_str()).collect::<Vec<_>>(), ["time-rival"]);
}
