//! Properties of every plan, for any observed state.

use std::collections::BTreeSet;

use crate::common::{World, changed, edited, pending_effect, stopped};
use model::Preset;
use planner::{Plan, Stage, desired};
use proptest::prelude::*;
use proptest::sample::Index;
use wire::{Difference, Resource};

fn presets() -> impl Strategy<Value = Preset> {
    prop_oneof![Just(Preset::Single), Just(Preset::ThreeNode), Just(Preset::FiveNode)]
}

/// A fresh or fully deployed cluster, with random differences and unreachable hosts.
fn worlds() -> impl Strategy<Value = World> {
    let edits = prop::collection::vec((any::<Index>(), any::<Index>(), 0..6_u8), 0..12);
    (presets(), any::<bool>(), edits, prop::collection::vec(any::<Index>(), 0..2)).prop_map(
        |(preset, fresh, edits, unreachable)| {
            let mut world = if fresh { World::fresh(preset) } else { World::settled(preset) };
            for index in unreachable {
                let host = index.get(&world.cluster.hosts).name.clone();
                world = world.without(host.as_str());
            }
            let hosts: Vec<_> = world.observed.keys().cloned().collect();
            for (host, resource, kind) in edits {
                if hosts.is_empty() {
                    break;
                }
                let list = world.observed.get_mut(host.get(&hosts)).unwrap();
                let position = resource.index(list.len());
                let observed = &mut list[position];
                observed.difference = difference(&observed.key, kind);
            }
            world
        },
    )
}

/// A difference that a host may report of such a resource.
fn difference(key: &str, kind: u8) -> Difference {
    match (key.starts_with("unit:"), key.ends_with(".socket"), kind) {
        (_, _, 0) => Difference::None,
        (_, _, 1) => Difference::Unknown("Input/output error".to_owned()),
        (true, true, _) => changed("active", "active", "inactive"),
        (true, false, 2) => stopped(),
        (true, false, 3) => pending_effect("restart"),
        (true, false, 4) => pending_effect("reload"),
        (true, false, _) => changed("enabled", "false", "true"),
        (false, _, 2) => Difference::Missing,
        (false, ..) => edited(),
    }
}

/// The host and key of each resource that differs.
fn differing(world: &World) -> BTreeSet<(String, String)> {
    let all = world.observed.iter().flat_map(|(host, list)| list.iter().map(move |o| (host, o)));
    all.filter(|(_, o)| o.difference.is_change()).map(|(host, o)| (host.to_string(), o.key.clone())).collect()
}

/// The host and key of each planned resource, without one-time actions, which have no state.
fn planned(plan: &Plan, units: bool) -> BTreeSet<(String, String)> {
    let all = plan.steps.iter().flat_map(|s| s.resources.iter().map(move |r| (s, r)));
    all.filter(|(_, r)| !r.is_action() && r.is_unit() == units).map(|(s, r)| (s.host.to_string(), r.key())).collect()
}

/// The same cluster after every step was carried out.
fn applied(mut world: World, plan: &Plan) -> World {
    for step in &plan.steps {
        let list = world.observed.get_mut(&step.host).unwrap();
        for resource in &step.resources {
            for observed in list.iter_mut().filter(|o| o.key == resource.key()) {
                observed.difference = Difference::None;
            }
        }
    }
    world
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 96, failure_persistence: None, ..ProptestConfig::default() })]

    /// `World::plan` also checks every plan's invariants.
    #[test]
    fn replanning_after_apply_gives_an_empty_plan(world in worlds()) {
        let plan = world.plan();
        prop_assert_eq!(applied(world, &plan).lines(), Vec::<String>::new());
    }

    #[test]
    fn a_plan_contains_exactly_the_differing_resources(world in worlds()) {
        let plan = world.plan();
        let differing = differing(&world);
        let (mut units, rest): (BTreeSet<_>, BTreeSet<_>) = differing.into_iter().partition(|(_, k)| k.starts_with("unit:"));
        prop_assert_eq!(planned(&plan, false), rest.clone());
        // Also expect the units that must restart or reload because another resource changes.
        for part in desired::parts(&world.cluster, &world.facts, None, desired::EngineSource::Packages) {
            let host = part.host.to_string();
            let changed = part.resources.iter().filter(|r| rest.contains(&(host.clone(), r.key())));
            units.extend(changed.flat_map(Resource::triggers).map(|t| (host.clone(), format!("unit:{}", t.unit))));
        }
        prop_assert_eq!(planned(&plan, true), units);
    }

    #[test]
    fn every_step_lists_its_changes(world in worlds()) {
        for step in world.plan().steps {
            let keys: Vec<_> = step.changes.iter().map(|c| c.key.clone()).collect();
            let sent = step.resources.iter().filter(|r| !r.is_action());
            prop_assert_eq!(keys, sent.map(Resource::key).collect::<Vec<_>>());
            prop_assert!(!world.absent.contains_key(&step.host));
            prop_assert!(step.stage == Stage::Run || !step.disturbs);
        }
    }

    #[test]
    fn a_plan_round_trips_through_json(world in worlds()) {
        let plan = world.plan();
        let read: Plan = serde_json::from_str(&serde_json::to_string(&plan).unwrap()).unwrap();
        prop_assert_eq!(read, plan);
    }
}
