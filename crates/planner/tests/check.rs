//! Each test damages a valid plan, and expects `check` to find the flaw.

use crate::common::{World, edited, pending_effect, stopped, stopped_at_seqno};
use model::Preset;
use planner::Plan;
use planner::check::{Violation, check};
use secret::Secret;
use wire::resource::IssuedCertificate;
use wire::{ExternalServer, FactQuery, Probe, ProbeKind, Resource, SqlAuth};

fn index(plan: &Plan, id: &str) -> usize {
    plan.steps.iter().position(|s| s.id == id).unwrap()
}

/// A rolling restart of two members.
fn rolling() -> Plan {
    World::settled(Preset::ThreeNode)
        .with_difference("node1", "unit:etcd.service", pending_effect("restart"))
        .with_difference("node2", "unit:etcd.service", pending_effect("restart"))
        .plan()
}

#[test]
fn valid_plans_have_no_flaw() {
    for preset in [Preset::Single, Preset::ThreeNode, Preset::FiveNode] {
        assert_eq!(check(&World::fresh(preset).plan()), []);
    }
    assert_eq!(check(&rolling()), []);
}

#[test]
fn a_duplicate_step_is_a_flaw() {
    let mut plan = rolling();
    let duplicate = plan.steps[0].clone();
    plan.steps.push(duplicate);
    assert!(check(&plan).contains(&Violation::Duplicate("etcd/node1/run".to_owned())));
}

#[test]
fn a_step_before_its_dependency_is_a_flaw() {
    let mut plan =
        World::settled(Preset::ThreeNode).with_difference("node1", "file:/etc/quorate/etcd/etcd.env", edited()).plan();
    plan.steps.reverse();
    let (step, needs) = ("etcd/node1/run".to_owned(), "etcd/node1/configure".to_owned());
    assert_eq!(check(&plan), [Violation::Order { step, needs }]);
}

#[test]
fn concurrent_restarts_are_a_flaw() {
    let mut plan = rolling();
    plan.steps[1].needs.clear();
    assert_eq!(
        check(&plan),
        [Violation::ConcurrentDisruptions("etcd/node1/run".to_owned(), "etcd/node2/run".to_owned())]
    );
}

#[test]
fn two_galera_bootstraps_are_a_flaw() {
    let mut world = World::settled(Preset::ThreeNode);
    for host in ["node1", "node2", "node3"] {
        world = world.with_difference(host, "unit:mariadb.service", stopped()).with_fact(
            host,
            &FactQuery::Galera,
            stopped_at_seqno(7),
        );
    }
    let mut plan = world.plan();
    let leading = &plan.steps[index(&plan, "galera/node1/run")].resources;
    assert!(
        matches!(leading[0], Resource::GaleraLead { .. }),
        "the bootstrap is requested before Galera starts: {leading:?}"
    );
    let flag = leading[1].clone();
    assert!(matches!(flag, Resource::Flag { .. }));
    let second = index(&plan, "galera/node3/run");
    plan.steps[second].resources.insert(0, flag);
    assert_eq!(check(&plan), [Violation::TwoBootstraps("galera/node1/run".to_owned(), "galera/node3/run".to_owned())]);
}

#[test]
fn private_keys_and_passwords_in_a_plan_are_flaws() {
    let mut plan = World::fresh(Preset::Single).plan();
    for resource in plan.steps.iter_mut().flat_map(|s| &mut s.resources) {
        match resource {
            Resource::Certificate(c) if c.name == "host" => {
                c.issued = Some(IssuedCertificate { chain: String::new(), key: Secret::new("key".to_owned()) });
            }
            Resource::SqlAccount { auth: SqlAuth::Password { value, .. }, .. } => {
                *value = Some(Secret::new("password".to_owned()));
            }
            _ => {}
        }
    }
    let flaws = check(&plan);
    assert_eq!(
        flaws,
        [Violation::Secret("identity/node1/configure".to_owned()), Violation::Secret("mariadb/node1/once".to_owned())]
    );
    assert!(!format!("{flaws:?}").contains("password"));
}

#[test]
fn secrets_in_files_schemas_and_probes_are_flaws() {
    let secret = || Some(Secret::new("hunter2".to_owned()));
    let server = |password| ExternalServer {
        host: "db".into(),
        port: 3306,
        user: "app".into(),
        tls: None,
        verify: None,
        password,
    };
    let file = Resource::SecretFile {
        path: "/etc/maxscale.cnf".into(),
        owner: "root".into(),
        group: "root".into(),
        mode: 0o640,
        secret: "quorate-maxscale".into(),
        pieces: vec![],
        around: None,
        touches: vec![],
        value: secret(),
    };
    let schema = Resource::ExternalSchema {
        server: server(secret()),
        name: "a".into(),
        charset: "utf8".into(),
        collation: None,
    };
    for resource in [file, schema] {
        let mut plan = rolling();
        plan.steps[0].resources.push(resource);
        assert_eq!(check(&plan), [Violation::Secret(plan.steps[0].id.clone())]);
    }
    let mut plan = rolling();
    let kind = |password| ProbeKind::External { server: server(password), password_file: "/x".into() };
    let probe = |password| Probe { component: "external".into(), name: "writable".into(), kind: kind(password) };
    plan.steps[0].awaits.push(probe(None));
    assert_eq!(check(&plan), []);
    plan.steps[0].awaits.push(probe(secret()));
    assert_eq!(check(&plan), [Violation::Secret(plan.steps[0].id.clone())]);
}
