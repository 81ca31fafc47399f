//! Checks the survey of the presets and examples against known values and brute force.

use std::collections::{BTreeMap, BTreeSet};

use components::Capability::{self, Coordination, Database, Ingress};
use components::{Losses, Rule};
use model::{Cluster, HostName};
use proptest::prelude::*;
use survival::diagram::{Analysis, Limits};
use survival::rates::{self, Rate};
use survival::survey::{CapabilitySurvey, Survey, SurveyOptions, survey};
use survival::{
    CapabilityBySide, Granularity, Loss, PartitionOutcome, capability_tree, domain_partitions, margin, sides,
};

fn example_text(name: &str) -> String {
    std::fs::read_to_string(format!("{}/../../examples/{name}.yaml", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn example(name: &str) -> Cluster {
    model::parse(&example_text(name)).unwrap()
}

/// The example with one replacement.
fn example_with_replacement(name: &str, from: &str, to: &str) -> Cluster {
    let text = example_text(name);
    assert_eq!(text.matches(from).count(), 1, "{from:?} must occur once in {name}");
    model::parse(&text.replacen(from, to, 1)).unwrap()
}

const EXAMPLES: [&str; 9] = [
    "single",
    "three-node",
    "five-node",
    "cloudpods-3",
    "cloudpods-4",
    "cloudpods-5",
    "rainbond-5.1-split",
    "rainbond-5.17-external",
    "rancher-1.6",
];

fn names(hosts: &[&str]) -> Vec<HostName> {
    hosts.iter().map(|h| HostName::from(*h)).collect()
}

fn survey_without(cluster: &Cluster, lost: &[&str]) -> Survey {
    survey(cluster, &SurveyOptions { failed_hosts: names(lost), ..SurveyOptions::default() }).unwrap()
}

fn result_of(survey: &Survey, capability: Capability) -> &CapabilitySurvey {
    survey.capabilities.iter().find(|c| c.capability == capability).unwrap()
}

#[test]
fn only_replica_memory_durability_is_reported_as_a_data_loss_risk() {
    for (durability, expected) in [("replicaDisk", &[][..]), ("replicaMemory", &["replication-memory-risk"])] {
        let cluster = example_with_replacement("replication", "timing: safe ", &format!("durability: {durability} "));
        let risks = survey_without(&cluster, &[]).data_loss_risks;
        assert_eq!(risks.iter().map(|note| note.code.as_str()).collect::<Vec<_>>(), expected);
    }
}

/// Hosts with all roles, each in its own rack.
fn uniform_cluster(count: usize) -> Cluster {
    let host = |n: usize| {
        let rack = format!("failureDomain: {{ rack: r{n} }}");
        format!("    - {{ name: n{n}, address: 10.0.0.{n}, roles: [control, gateway, database], {rack} }}\n")
    };
    let hosts: String = (1..=count).map(host).collect();
    let text = format!(
        "apiVersion: quorate.dev/v1alpha1\nkind: Cluster\nmetadata: {{ name: alike }}\nspec:\n  \
         ssh: {{ user: root, keyFile: ~/.ssh/id_ed25519 }}\n  networks: [{{ name: lan, cidr: 10.0.0.0/24 }}]\n  \
         hosts:\n{hosts}  endpoints:\n    - {{ name: platform, vip: 10.0.0.100 }}\n    \
         - {{ name: database, vip: 10.0.0.101 }}\n  database: {{ galera: {{}} }}\n"
    );
    model::parse(&text).unwrap_or_else(|problems| panic!("{problems}\n{text}"))
}

#[test]
fn margins_distinguish_simultaneous_from_sequential_failures() {
    let five = survey_without(&uniform_cluster(5), &[]);
    let margins = |s: &Survey, c| (result_of(s, c).margin, result_of(s, c).margin_settled);
    // Galera recounts its votes down to two; etcd never does.
    assert_eq!(margins(&five, Database), (Some(2), Some(3)));
    assert_eq!(margins(&five, Coordination), (Some(2), Some(2)));
    // Margins of four and more are reported only if a higher order is requested.
    assert_eq!(margins(&five, Ingress), (None, None));
    let five = survey(&uniform_cluster(5), &SurveyOptions { order: 5, ..SurveyOptions::default() }).unwrap();
    assert_eq!(margins(&five, Ingress), (Some(4), Some(4)));
    let three = survey_without(&example("three-node"), &[]);
    assert_eq!(
        [Coordination, Database, Ingress].map(|c| margins(&three, c)),
        [(Some(1), Some(1)), (Some(1), Some(1)), (Some(2), Some(2))]
    );
    let single = survey_without(&example("single"), &[]);
    assert_eq!([Coordination, Database, Ingress].map(|c| margins(&single, c)), [(Some(0), Some(0)); 3]);
}

#[test]
fn tolerance_of_one_and_two_failures_is_reported() {
    let cases = [
        ("single", Coordination, false, false),
        ("three-node", Database, true, false),
        ("three-node", Ingress, true, true),
        ("five-node", Coordination, true, false),
        ("cloudpods-4", Database, false, false),
        ("cloudpods-4", Coordination, true, false),
    ];
    for (name, capability, one, two) in cases {
        let survey = survey_without(&example(name), &[]);
        let found = result_of(&survey, capability);
        assert_eq!((found.survives_any_one, found.survives_any_two), (one, two), "{name} {}", capability.id());
    }
}

#[test]
fn the_survival_analysis_and_status_compute_the_same_margins() {
    for name in EXAMPLES {
        let cluster = example(name);
        let hosts: Vec<HostName> = cluster.hosts.iter().map(|h| h.name.clone()).collect();
        let survey = survey_without(&cluster, &[]);
        for (capability, rule) in components::capabilities(&cluster) {
            let found = result_of(&survey, capability);
            for (losses, reported) in [(Losses::AtOnce, found.margin), (Losses::Settled, found.margin_settled)] {
                let expected = margin(&rule, &hosts, losses, &|_, _| true, 3).survives;
                assert_eq!(reported, expected, "{name} {} {losses:?}", capability.id());
            }
        }
    }
}

/// The single points of a capability in one line, each with its components.
fn single_points(survey: &Survey, capability: Capability) -> String {
    let points = survey.single_points.iter().filter(|p| p.capability == capability);
    let reported = points.map(|p| match p.components.as_slice() {
        [] => p.loss.to_string(),
        components => format!("{} ({})", p.loss, components.join(", ")),
    });
    reported.collect::<Vec<_>>().join("; ")
}

#[test]
fn a_single_point_of_failure_is_reported_once() {
    let cloudpods = survey_without(&example("cloudpods-4"), &[]);
    assert_eq!(single_points(&cloudpods, Database), "host node4 (mariadb)");
    assert_eq!(single_points(&cloudpods, Coordination), "");
    let three = survey_without(&example("three-node"), &[]);
    assert_eq!(three.single_points, []);
    let single = survey_without(&example("single"), &[]);
    assert_eq!(single_points(&single, Coordination), "host node1 (etcd)");
    assert_eq!(single_points(&single, Ingress), "host node1 (vip, gateway)");
}

#[test]
fn a_rack_is_a_single_point_of_failure_only_if_none_of_its_hosts_is() {
    // Two voters of three behind one switch.
    let shared = example_with_replacement("three-node", "failureDomain: { rack: b }", "failureDomain: { rack: a }");
    let found = survey_without(&shared, &[]);
    assert_eq!(single_points(&found, Coordination), "rack a");
    assert_eq!(single_points(&found, Database), "rack a");
    assert_eq!(single_points(&found, Ingress), "");
    // With one host in one rack, only the host is reported.
    let single = example_with_replacement(
        "single",
        "roles: [control, gateway, database]",
        "roles: [control, gateway, database], failureDomain: { rack: a }",
    );
    assert_eq!(single_points(&survey_without(&single, &[]), Coordination), "host node1 (etcd)");
}

#[test]
fn an_external_dependency_is_a_single_point_of_failure() {
    let found = survey_without(&example("rainbond-5.17-external"), &[]);
    let points = single_points(&found, Database);
    assert!(points.starts_with("outside database: mysql.example.com"), "{points}");
    assert!(result_of(&found, Database).works);
    // The external database depends on no host of the cluster.
    assert_eq!((result_of(&found, Database).margin, result_of(&found, Database).survives_any_two), (None, true));
    let outside = Rate { mtbf_hours: 999.0, mttr_hours: 1.0 }.unavailability();
    assert_eq!(rates::rate_of(&example("single"), &Loss::Outside("x".into())).unavailability(), outside);
    assert_close(1.0 - result_of(&found, Database).availability.unwrap().availability, outside, "database");
}

#[test]
fn failed_hosts_reduce_the_margin_and_are_in_no_cut_set() {
    let three = example("three-node");
    let one = survey_without(&three, &["node2"]);
    assert_eq!(one.without, names(&["node2"]));
    assert!(result_of(&one, Coordination).works);
    assert_eq!(
        (result_of(&one, Coordination).margin, result_of(&one, Database).margin, result_of(&one, Ingress).margin),
        (Some(0), Some(0), Some(1))
    );
    assert_eq!(single_points(&one, Coordination), "host node1 (etcd); host node3 (etcd)");
    let hosts = |c: &CapabilitySurvey| c.smallest.iter().flatten().any(|l| *l == Loss::Host("node2".into()));
    assert!(!one.capabilities.iter().any(hosts));
}

#[test]
fn capabilities_broken_by_failed_hosts_are_reported_as_lost() {
    let two = survey_without(&example("three-node"), &["node2", "node3"]);
    for (capability, works) in [(Coordination, false), (Database, false), (Ingress, true)] {
        let found = result_of(&two, capability);
        assert_eq!((found.works, found.margin), (works, Some(0)), "{}", capability.id());
        assert!(!found.survives_any_one);
        assert_eq!(found.availability.unwrap().availability > 0.0, works);
    }
}

#[test]
fn earlier_host_failures_shrink_the_galera_quorum() {
    // The remaining three of five form the new Galera group.
    let found = survey_without(&uniform_cluster(5), &["n1", "n2"]);
    assert_eq!((result_of(&found, Database).works, result_of(&found, Database).margin), (true, Some(1)));
    assert_eq!((result_of(&found, Coordination).works, result_of(&found, Coordination).margin), (true, Some(0)));
    // Three of five failures are not assumed to have been sequential, so the database counts as lost.
    let found = survey_without(&uniform_cluster(5), &["n1", "n2", "n3"]);
    let database = result_of(&found, Database);
    assert_eq!((database.works, database.margin, database.margin_settled), (false, Some(0), Some(0)));
    assert_eq!(database.availability.unwrap().availability, 0.0);
}

fn assert_close(found: f64, expected: f64, what: &str) {
    assert!((found - expected).abs() < 1e-12, "{what}: {found} is not {expected}");
}

/// The probability that a host is down, including failures and partitions of its failure domains.
fn host_unavailability(cluster: &Cluster, host: &HostName) -> f64 {
    let domains = &cluster.host(host).unwrap().failure_domain;
    let unavailability = |loss: &Loss| rates::rate_of(cluster, loss).unavailability();
    let racks = domains.iter().flat_map(|(kind, name)| {
        let (kind, name) = (kind.clone(), name.clone());
        [Loss::Domain { kind: kind.clone(), name: name.clone() }, Loss::Cut { kind, name }]
    });
    1.0 - racks.chain([Loss::Host(host.clone())]).map(|l| 1.0 - unavailability(&l)).product::<f64>()
}

/// The probability that a rule does not hold, summed over all states of its hosts and components. Assumes that no two
/// hosts share a failure domain.
fn brute_force_unavailability(cluster: &Cluster, rule: &Rule) -> f64 {
    let leaves: BTreeSet<(&str, &HostName)> = rule.leaves().into_iter().collect();
    let mut parts: BTreeMap<(&str, &HostName), f64> = BTreeMap::new();
    for (component, host) in leaves {
        let own = Loss::Component { component: component.to_owned(), host: host.clone() };
        parts.insert((component, host), rates::rate_of(cluster, &own).unavailability());
        parts.insert(("", host), host_unavailability(cluster, host));
    }
    let bit_indexes: BTreeMap<_, usize> = parts.keys().copied().zip(0..).collect();
    let probabilities: Vec<f64> = parts.values().copied().collect();
    let state = |down: u32| {
        let is_up = |part: (&str, &HostName)| bit_indexes.get(&part).is_none_or(|p| down >> p & 1 == 0);
        let up = |c: &str, h: &HostName| is_up((c, h)) && is_up(("", h));
        let factor = |(bit, p): (usize, &f64)| if down >> bit & 1 == 1 { *p } else { 1.0 - p };
        if rule.holds(Losses::AtOnce, &up) { 0.0 } else { probabilities.iter().enumerate().map(factor).product() }
    };
    (0..1_u32 << probabilities.len()).map(state).sum()
}

#[test]
fn availability_matches_brute_force() {
    for cluster in [example("three-node"), example("single")] {
        let survey = survey_without(&cluster, &[]);
        for (capability, rule) in components::capabilities(&cluster) {
            let found = result_of(&survey, capability).availability.unwrap();
            let down = brute_force_unavailability(&cluster, &rule);
            assert_close(1.0 - found.availability, down, capability.id());
            assert_close(found.minutes_per_year / 525_949.2, down, "minutes");
            assert_close(found.nines.unwrap(), -down.log10(), "nines");
        }
    }
}

#[test]
fn quorum_availability_matches_the_two_of_three_formula() {
    let unavailability = |mtbf_hours, mttr_hours| mttr_hours / (mtbf_hours + mttr_hours);
    // Host, process, rack, network path to the rack.
    let up = [
        unavailability(3139.0, 4.0),
        unavailability(4380.0, 0.5),
        unavailability(89_352.0, 4.0),
        unavailability(43_800.0, 1.0),
    ]
    .map(|p: f64| 1.0 - p);
    let p = 1.0 - up.iter().product::<f64>();
    let survey = survey_without(&example("three-node"), &[]);
    let found = survey.capabilities.iter().find(|c| c.capability == Coordination).unwrap();
    assert_close(1.0 - found.availability.unwrap().availability, 3.0 * p * p * (1.0 - p) + p.powi(3), "two of three");
}

#[test]
fn failure_rates_in_the_cluster_file_override_the_defaults() {
    let general = "  availability: { host: { mtbfHours: 90, mttrHours: 10 }, cut: { mtbfHours: 999, mttrHours: 1 } }\n  database:";
    let text = example_text("three-node")
        .replacen(
            "failureDomain: { rack: a }",
            "failureDomain: { rack: a }, availability: { mtbfHours: 30, mttrHours: 10 }",
            1,
        )
        .replacen("  database:\n    galera", &format!("{general}\n    galera"), 1);
    let cluster = model::parse(&text).unwrap();
    let host = |name: &str| rates::rate_of(&cluster, &Loss::Host(name.into())).unavailability();
    assert_eq!([host("node1"), host("node2"), host("node3")], [0.25, 0.1, 0.1]);
    let rack = ("rack".to_owned(), "a".to_owned());
    let cut = Loss::Cut { kind: rack.0.clone(), name: rack.1.clone() };
    assert_eq!(rates::rate_of(&cluster, &cut).unavailability(), 0.001);
    assert_eq!(rates::rate_of(&cluster, &Loss::Domain { kind: rack.0, name: rack.1 }), rates::DOMAIN);
    let survey = survey_without(&cluster, &[]);
    for (capability, rule) in components::capabilities(&cluster) {
        let found = result_of(&survey, capability);
        assert_close(
            1.0 - found.availability.unwrap().availability,
            brute_force_unavailability(&cluster, &rule),
            capability.id(),
        );
        assert_eq!(found.importance[0].loss, Loss::Host("node1".into()), "{}", capability.id());
    }
}

#[test]
fn no_example_has_duplicate_cut_sets_or_single_points_of_failure() {
    for name in EXAMPLES {
        let found = survey_without(&example(name), &[]);
        for capability in &found.capabilities {
            let case = format!("{name} {}", capability.capability.id());
            assert!(capability.works, "{case}");
            let availability = capability.availability.unwrap().availability;
            assert!((0.9..=1.0).contains(&availability), "{case}: {availability}");
            let sets: BTreeSet<_> = capability.smallest.iter().collect();
            assert_eq!(sets.len(), capability.smallest.len(), "{case}");
            let singles = found.single_points.iter().filter(|p| p.capability == capability.capability).count();
            let order_1 = capability.cut_sets.first().map_or(0, |c| c.parse().unwrap());
            assert!(singles <= order_1 && (singles > 0) == (order_1 > 0), "{case}: {singles} of {order_1}");
        }
    }
}

#[test]
fn each_side_of_a_partition_is_evaluated_separately() {
    let lines = |cluster: &Cluster| -> Vec<String> {
        let line = |s: &PartitionOutcome| {
            let works = s.capabilities.iter().map(|c| match (c.near, c.far) {
                (true, true) => "both",
                (true, false) => "near",
                (false, true) => "far",
                (false, false) => "none",
            });
            format!("{}: {} | {}: {}", s.name, s.near.len(), s.far.iter().count(), works.collect::<Vec<_>>().join(" "))
        };
        domain_partitions(cluster).iter().map(line).collect()
    };
    // In the order of the capabilities: coordination, database, ingress.
    let order: Vec<_> = components::capabilities(&example("three-node")).iter().map(|(c, _)| *c).collect();
    assert_eq!(order, [Coordination, Database, Ingress]);
    assert_eq!(lines(&example("three-node")), ["a", "b", "c"].map(|r| format!("rack {r}: 1 | 2: far far both")));
    // The two voters in rack a are a majority, and the remaining one is not.
    let shared = example_with_replacement("three-node", "failureDomain: { rack: b }", "failureDomain: { rack: a }");
    assert_eq!(lines(&shared), ["rack a: 2 | 1: near near both", "rack c: 1 | 2: far far both"]);
    // A domain that is the whole cluster cannot be cut from the rest.
    let single = example_with_replacement(
        "single",
        "roles: [control, gateway, database]",
        "roles: [control, gateway, database], failureDomain: { rack: a }",
    );
    assert_eq!(lines(&single), Vec::<String>::new());
    assert_eq!(survey_without(&shared, &[]).cuts, domain_partitions(&shared));
}

#[test]
fn no_partition_causes_split_brain_in_quorum_capabilities() {
    for cluster in [example("three-node"), example("five-node"), uniform_cluster(5)] {
        let hosts = &cluster.hosts;
        for near in 1..(1_u32 << hosts.len()) - 1 {
            let members = (0..hosts.len()).filter(|h| near >> h & 1 == 1).map(|h| hosts[h].name.clone()).collect();
            let found = sides(&cluster, "some", &members);
            let both = |c: &CapabilityBySide| c.near && c.far && matches!(c.capability, Coordination | Database);
            assert!(!found.capabilities.iter().any(both), "{members:?}");
        }
    }
}

/// Random rules over the hosts of the five-node example.
fn rules() -> impl Strategy<Value = Rule> {
    let leaf = ("[ab]", 1..=5_usize).prop_map(|(c, n)| Rule::up(&c, &HostName(format!("node{n}"))));
    leaf.prop_recursive(3, 20, 4, |inner| {
        let several = proptest::collection::vec(inner, 0..5);
        prop_oneof![
            several.clone().prop_map(Rule::All),
            several.clone().prop_map(Rule::Any),
            (several.clone(), 0..5_usize).prop_map(|(of, k)| Rule::AtLeast { k, of }),
            (several.clone(), any::<bool>()).prop_map(|(of, recounts)| Rule::Quorum { recounts, of }),
            (several, any::<bool>()).prop_map(|(of, alone)| Rule::Succession { alone, of }),
        ]
    })
}

/// The fatal sets of losses that contain no other fatal set, as bit masks.
fn minimal_fatal_sets(count: usize, fatal: impl Fn(u32) -> bool) -> BTreeSet<u32> {
    let all: Vec<u32> = (0..1 << count).filter(|set| fatal(*set)).collect();
    all.iter().copied().filter(|set| !all.iter().any(|other| other != set && other & set == *other)).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(300))]

    #[test]
    fn fault_tree_cut_sets_match_brute_force(rule in rules(), lost in proptest::option::of(1..=5_usize)) {
        let cluster = example("five-node");
        let hosts: Vec<HostName> = cluster.hosts.iter().map(|h| h.name.clone()).collect();
        let without: Vec<HostName> = lost.into_iter().map(|n| hosts[n - 1].clone()).collect();
        let remains = |h: &HostName| !without.contains(h);
        let candidates: Vec<&HostName> = hosts.iter().filter(|h| remains(h)).collect();
        for losses in [Losses::AtOnce, Losses::Settled] {
            let built = capability_tree(&cluster, "t", &rule, &without, losses, Granularity::Hosts).unwrap();
            let mut analysis = Analysis::new(&built.tree, Limits::default()).unwrap();
            let to_mask = |set: Vec<survival::fault_tree::EventId>| -> u32 {
                let bit_index = |l: &Loss| candidates.iter().position(|h| *l == Loss::Host((*h).clone())).unwrap();
                set.into_iter().map(|e| 1 << bit_index(&built.loss_by_event[e.0])).sum()
            };
            let found: BTreeSet<u32> = analysis.cut_sets(None, usize::MAX).unwrap().into_iter().map(to_mask).collect();
            let is_lost =
                |set: u32, h: &HostName| candidates.iter().position(|c| *c == h).is_some_and(|p| set >> p & 1 == 1);
            let expected =
                minimal_fatal_sets(candidates.len(), |set| !rule.holds(losses, &|_, h| remains(h) && !is_lost(set, h)));
            prop_assert_eq!(&found, &expected);

            // The margin in `status` follows from the smallest of them.
            let reported = margin(&rule, &hosts, losses, &|_, h| remains(h), 5);
            prop_assert_eq!(reported.works, !expected.contains(&0));
            if reported.works {
                let smallest = expected.iter().map(|s| s.count_ones() as usize).min();
                prop_assert_eq!(reported.survives, smallest.map(|s| s - 1));
            }
        }
    }

    #[test]
    fn fault_tree_probability_matches_brute_force(rule in rules()) {
        let cluster = uniform_cluster(5);
        // The same rule over hosts that share no rack.
        let rule = with_uniform_host_names(&rule);
        let built = capability_tree(&cluster, "t", &rule, &[], Losses::AtOnce, Granularity::Everything).unwrap();
        let found = Analysis::new(&built.tree, Limits::default()).unwrap().probability().unwrap();
        let expected = brute_force_unavailability(&cluster, &rule);
        prop_assert!((found - expected).abs() < 1e-12, "{found} is not {expected}");
    }
}

fn with_uniform_host_names(rule: &Rule) -> Rule {
    let each = |of: &[Rule]| of.iter().map(with_uniform_host_names).collect();
    match rule {
        Rule::Up { component, host } => Rule::up(component, &HostName(host.as_str().replace("node", "n"))),
        Rule::All(of) => Rule::All(each(of)),
        Rule::Any(of) => Rule::Any(each(of)),
        Rule::AtLeast { k, of } => Rule::AtLeast { k: *k, of: each(of) },
        Rule::Quorum { recounts, of } => Rule::Quorum { recounts: *recounts, of: each(of) },
        Rule::Succession { alone, of } => Rule::Succession { alone: *alone, of: each(of) },
        Rule::Outside(what) => Rule::Outside(what.clone()),
    }
}

#[test]
fn a_host_that_has_failed_counts_on_neither_side_of_a_partition() {
    let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
    let cuts = survey_without(&cluster, &["node1"]).cuts;
    let database =
        |cut: &PartitionOutcome| cut.capabilities.iter().any(|it| it.capability == Capability::Database && it.far);
    assert_eq!(cuts.iter().map(database).collect::<Vec<_>>(), [true, false, false]);
    assert!(cuts[0].capabilities.iter().all(|it| !it.near));
}
