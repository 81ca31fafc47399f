//! The expected predictions for the presets and examples.

use components::{Capability, Rule};
use drill::{ALWAYS_EXERCISED, AllowedMethods, Expected, Holders, Prediction, Reads, parse, trials};
use model::Cluster;

const ALL: AllowedMethods = AllowedMethods { lab: true, power: true };

/// Loads an example with all addresses managed by Quorate, because drills send nothing to the platform's addresses.
fn example(name: &str) -> Cluster {
    let path = format!("{}/../../examples/{name}.yaml", env!("CARGO_MANIFEST_DIR"));
    model::parse(&std::fs::read_to_string(path).unwrap().replace(" by: platform,", "")).unwrap()
}

fn predicted(cluster: &Cluster, fault: &str) -> Prediction {
    Prediction::new(cluster, &components::capabilities(cluster), parse(fault, cluster, ALL).unwrap())
}

/// The capabilities that are predicted to be lost, in one line.
fn lost(prediction: &Prediction) -> String {
    let lost = prediction.capabilities.iter().filter(|p| p.expected == Expected::Lost).map(|p| p.capability.id());
    lost.collect::<Vec<_>>().join(" ")
}

#[test]
fn predicted_losses_match_the_manually_calculated_ones() {
    let cases = [
        ("three-node", "kill host node1", ""),
        ("three-node", "kill host node1 + kill host node2", "coordination database"),
        ("three-node", "kill host node1 + kill host node2 + kill host node3", "coordination database ingress"),
        ("three-node", "stop etcd node1 + stop etcd node2", "coordination"),
        ("three-node", "fill galera node1 + freeze galera node2", "database"),
        ("three-node", "stop agent node1 + stop agent node2 + stop agent node3", "database"),
        ("three-node", "stop gateway node1 + stop gateway node2 + stop gateway node3", "ingress"),
        ("three-node", "stop vip node1 + stop gateway node2 + stop vip node3", "ingress"),
        ("three-node", "cut node1 from node2,node3", ""),
        ("three-node", "cut node1,node2 from node3", "coordination database"),
        ("single", "kill host node1", "coordination database ingress"),
        ("single", "stop mariadb node1", "database"),
        ("single", "stop balancer node1", "database"),
        ("single", "stop vip node1", "database ingress"),
        ("five-node", "kill host node3", ""),
        ("five-node", "kill host node1 + kill host node4", ""),
        ("five-node", "kill host node1 + kill host node2", "coordination database"),
        ("five-node", "kill host node4 + kill host node5", "database"),
        ("cloudpods-4", "kill host node4", "database"),
        ("cloudpods-4", "kill host node1", ""),
    ];
    for (name, fault, expected) in cases {
        let prediction = predicted(&example(name), fault);
        assert_eq!(lost(&prediction), expected, "{name}: {fault}");
        assert_eq!(prediction.expects_loss(), !expected.is_empty(), "{name}: {fault}");
    }
}

/// The conditional losses: each capability with the hosts that must not hold its address, or `*` for an undetermined
/// outcome.
fn conditions(prediction: &Prediction) -> String {
    let describe = |predicted: &drill::CapabilityPrediction| match &predicted.expected {
        Expected::Serves | Expected::Lost => None,
        Expected::Open => Some(format!("{}:*", predicted.capability.id())),
        Expected::LostIfHeld(held) => {
            let hosts: Vec<_> = held.iter().flat_map(|h| &h.by).map(|h| h.as_str()).collect();
            Some(format!("{}:{}", predicted.capability.id(), hosts.join(",")))
        }
    };
    prediction.capabilities.iter().filter_map(describe).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_host_with_inbound_traffic_blocked_keeps_its_keepalived_addresses() {
    let cases = [
        ("three-node", "cut host node1 in", "database:node1 ingress:node1"),
        ("three-node", "cut host node3 in", "database:node3 ingress:node3"),
        ("three-node", "cut host node3", ""),
        ("three-node", "cut host node3 out", ""),
        // After two simultaneous faults, the holder of an address is unpredictable.
        ("three-node", "cut host node3 in + kill vip node1", "database:* ingress:*"),
        // The primary of a replicated database loses its address with its lease.
        ("cloudpods-3", "cut host node1 in", "ingress:node1"),
        ("cloudpods-3", "cut host node3 in", ""),
        ("five-node", "cut host node4 in", ""),
    ];
    for (name, fault, expected) in cases {
        let prediction = predicted(&example(name), fault);
        assert_eq!((conditions(&prediction).as_str(), lost(&prediction).as_str()), (expected, ""), "{name}: {fault}");
        assert_eq!(prediction.expects_loss(), !expected.is_empty(), "{name}: {fault}");
    }
}

#[test]
fn a_partial_partition_has_an_undetermined_outcome() {
    let cases = [
        ("three-node", "cut node1 from node2", "database:*"),
        ("three-node", "cut node1 from node2,node3", ""),
        ("cloudpods-3", "cut node1 from node2", "database:*"),
        // node3 cannot be the primary.
        ("cloudpods-3", "cut node3 from node1", ""),
        // Without etcd, db1 cannot be the primary, whichever other hosts it reaches.
        ("cloudpods-5", "cut db1 from node1,node2,node3", ""),
        ("cloudpods-5", "cut db1 from db2", "database:*"),
    ];
    for (name, fault, expected) in cases {
        let prediction = predicted(&example(name), fault);
        assert_eq!((conditions(&prediction).as_str(), lost(&prediction).as_str()), (expected, ""), "{name}: {fault}");
    }
}

/// With replication on three hosts, the loss of two may be tolerated, unless they are the primary and its synchronous
/// replica. It is never tolerated if writes block without a replica, or if there is no third host.
#[test]
fn role_dependent_outcomes_are_distinguished_from_certain_losses() {
    let mut cluster = example("replication");
    let predict_database = |cluster: &Cluster, fault: &str| {
        let prediction = predicted(cluster, fault);
        let database = prediction.capabilities.iter().find(|p| p.capability == Capability::Database).unwrap();
        database.expected.clone()
    };
    let two = "freeze replication node1 + stop agent node3";
    assert_eq!(predict_database(&cluster, "freeze replication node1"), Expected::Serves);
    assert_eq!(predict_database(&cluster, two), Expected::Open);
    assert_eq!(
        predict_database(&cluster, "kill host node1 + kill host node3"),
        Expected::Lost,
        "without etcd's quorum"
    );
    assert_eq!(predict_database(&cluster, "stop etcd node1 + stop etcd node2"), Expected::Open, "failsafe mode");
    assert_eq!(predict_database(&cluster, "stop etcd node1 + kill host node2"), Expected::Lost);
    for (fault, expected) in [
        ("kill replication node3 + freeze replication node2", Expected::Open),
        ("kill replication node3 + kill host node2", Expected::Open),
        ("kill replication node3 + kill replication node2", Expected::Serves),
        ("kill replication node3 + stop gateway node2", Expected::Serves),
        ("kill etcd node3 + kill host node2", Expected::Serves),
    ] {
        assert_eq!(predict_database(&cluster, fault), expected, "{fault}");
    }
    assert_eq!(predict_database(&example("three-node"), "kill galera node1 + kill host node2"), Expected::Open);
    let both = "freeze replication node1 + freeze replication node2";
    assert_eq!(predict_database(&example("cloudpods-3"), both), Expected::Lost);
    assert_eq!(predict_database(&example("three-node"), "freeze galera node1 + freeze galera node2"), Expected::Lost);
    let Some(model::DatabaseMode::Replication(settings)) = cluster.database.as_mut().map(|d| &mut d.mode) else {
        panic!("a replicated database");
    };
    settings.on_replica_loss = model::OnReplicaLoss::Block;
    assert_eq!(predict_database(&cluster, two), Expected::Lost);
}

#[test]
fn killing_a_unit_that_restarts_loses_no_capability() {
    let single = example("single");
    for component in ["etcd", "mariadb", "agent", "balancer", "gateway", "vip"] {
        let prediction = predicted(&single, &format!("kill {component} node1"));
        assert_eq!((lost(&prediction).as_str(), prediction.expects_loss()), ("", false), "{component}");
    }
}

#[test]
fn every_trial_on_a_single_host_predicts_a_loss() {
    let single = example("single");
    for trial in trials(&single, 1, true, ALL) {
        let name = trial.name.clone();
        assert!(Prediction::new(&single, &components::capabilities(&single), trial).expects_loss(), "{name}");
    }
}

#[test]
fn only_capabilities_with_a_drill_client_are_predicted() {
    for name in ["three-node", "cloudpods-3", "cloudpods-4", "rainbond-5.1-split", "rancher-1.6"] {
        let cluster = example(name);
        let first = cluster.hosts[0].name.clone();
        let prediction = predicted(&cluster, &format!("kill host {first}"));
        let rules = components::capabilities(&cluster);
        let actual: Vec<Capability> = prediction.capabilities.iter().map(|p| p.capability).collect();
        // Rancher's servers have a page behind the gateways.
        let additional = [("rancher-1.6", Capability::Control), ("rainbond-5.1-split", Capability::Storage)];
        let used = |c: &Capability| ALWAYS_EXERCISED.contains(c) || additional.contains(&(name, *c));
        let expected: Vec<Capability> = rules.iter().map(|(c, _)| *c).filter(used).collect();
        assert_eq!(actual, expected, "{name}");
    }
}

#[test]
fn pods_serve_while_a_worker_is_up_and_need_no_control_plane() {
    let cluster = example("kubernetes");
    for (fault, expected) in [
        ("kill host node5", Expected::Serves),
        ("kill host node1 + kill host node2 + kill host node3", Expected::Serves),
        ("kill host node4 + cut host node5", Expected::Lost),
        ("kill host node4 + stop kubelet node5", Expected::Open),
    ] {
        let workloads =
            predicted(&cluster, fault).capabilities.into_iter().find(|p| p.capability == Capability::Workloads);
        assert_eq!(workloads.unwrap().expected, expected, "{fault}");
    }
}

#[test]
fn storage_serves_while_two_of_three_bricks_are_up() {
    let cluster = example("rainbond-5.1-split");
    for (fault, expected) in [
        ("kill host storage1", Expected::Serves),
        ("fill glusterfs storage2 + stop mount compute1", Expected::Serves),
        ("cut storage1 from storage2", Expected::Serves),
        ("kill host storage1 + freeze glusterfs manage1", Expected::Lost),
        // Its clients are on both sides.
        ("cut storage1,manage1 from storage2,manage2,manage3", Expected::Open),
    ] {
        let predictions = predicted(&cluster, fault).capabilities;
        assert_eq!(
            predictions.into_iter().find(|p| p.capability == Capability::Storage).unwrap().expected,
            expected,
            "{fault}"
        );
    }
}

/// A replicated database closes its client port by itself. A Galera member responds until it detects the fault.
#[test]
fn only_galera_may_serve_stale_reads() {
    for (fault, late) in [
        ("pause host node1", true),
        ("cut host node1", true),
        ("freeze galera node1", true),
        ("cut node1 from node2,node3", true),
        ("kill host node1", false),
        ("kill galera node1", false),
        ("freeze vip node1", false),
    ] {
        assert_eq!(predicted(&example("three-node"), fault).reads == Reads::MayBeLate, late, "{fault}");
        let replicated = predicted(&example("replication"), &fault.replace("galera", "replication"));
        assert_eq!(replicated.reads, Reads::Current, "{fault}");
    }
    assert_eq!(predicted(&example("rancher-1.6"), "kill host db2").reads, Reads::Current, "behind MaxScale");
}

#[test]
fn a_duplicate_vip_is_allowed_only_for_isolated_or_paused_hosts() {
    let three = example("three-node");
    for (fault, two) in [
        ("kill host node1", false),
        ("reset host node1", false),
        ("stop vip node1", false),
        ("kill vip node1", false),
        ("pause host node1", true),
        ("freeze vip node1", true),
        ("cut host node1", true),
        ("cut host node1 in", true),
        ("cut node1 from node2,node3", true),
        ("kill host node1 + cut host node2", true),
    ] {
        let holders = predicted(&three, fault).holders;
        assert_eq!(matches!(holders, Holders::TwoUntilHeard { within_ms: 1.. }), two, "{fault}");
        assert_eq!(holders == Holders::One, !two, "{fault}");
    }
}

#[test]
fn a_prediction_uses_the_rules_that_it_is_given() {
    let three = example("three-node");
    let rules = [(Capability::Database, Rule::Any(vec![]))];
    let trial = parse("stop gateway node1", &three, ALL).unwrap();
    assert_eq!(lost(&Prediction::new(&three, &rules, trial)), "database");
}

#[test]
fn a_prediction_round_trips_through_json() {
    for name in ["single", "three-node", "five-node", "cloudpods-4"] {
        let cluster = example(name);
        let rules = components::capabilities(&cluster);
        let mut all = trials(&cluster, 2, true, ALL);
        all.extend(trials(&cluster, 1, false, AllowedMethods::default()));
        if cluster.hosts.len() > 1 {
            all.push(parse("cut node1 from node2", &cluster, ALL).unwrap());
        }
        for trial in all {
            let prediction = Prediction::new(&cluster, &rules, trial);
            let saved = serde_json::to_vec_pretty(&prediction).unwrap();
            assert_eq!(serde_json::from_slice::<Prediction>(&saved).unwrap(), prediction);
        }
    }
}

#[test]
fn a_service_is_lost_without_servers_and_undetermined_without_its_database() {
    let cluster = example("services");
    let predict = |fault: &str| predicted(&cluster, fault).capabilities.remove(0).expected;
    assert_eq!(predict("stop service/shop node1"), Expected::Serves);
    assert_eq!(
        predict("stop service/shop node1 + stop service/shop node2 + freeze service/shop node3"),
        Expected::Lost
    );
    assert_eq!(predict("kill host node1 + kill host node2"), Expected::Open);
}

#[test]
fn lost_services_include_those_without_a_drill_client() {
    let service = "  services: [{ name: worker, hosts: [node2], run: { unit: worker } }]\n";
    let cluster = model::parse(&(model::preset(model::Preset::ThreeNode).to_owned() + service)).unwrap();
    assert_eq!(predicted(&cluster, "kill host node2").lost_services(&cluster), ["worker"]);
    assert!(predicted(&cluster, "kill host node1").lost_services(&cluster).is_empty());
}

#[test]
fn partial_faults_are_survived_unless_the_degraded_member_is_active() {
    // node3's role, and the capabilities whose outcome is open before and after the roles are known.
    for (name, fault, role, before, after) in [
        ("three-node", "impair host node3 loss 30", "writer", "", ""),
        ("three-node", "impair host node3 flap + stop etcd node1", "", "coordination", "coordination"),
        ("three-node", "stall galera node3", "etcd", "database", ""),
        ("three-node", "stall galera node3", "writer", "database", "database"),
        ("three-node", "stall galera node3 + kill galera node1", "", "database", "database"),
        ("three-node", "inodes etcd node3", "etcd", "coordination", "coordination"),
        ("replication", "lock replication node3", "", "database", ""),
        ("replication", "misconfigure replication node3", "writer", "", ""),
        ("single", "stall mariadb node1", "", "database", "database"),
    ] {
        let open = |prediction: &Prediction| {
            let open = prediction.capabilities.iter().filter(|it| it.expected == Expected::Open);
            open.map(|it| it.capability.id()).collect::<Vec<_>>().join(" ")
        };
        let cluster = example(name);
        let mut prediction = predicted(&cluster, fault);
        assert_eq!((open(&prediction).as_str(), lost(&prediction).as_str()), (before, ""), "{fault}");
        prediction.narrow(&cluster, |host, queried| host.as_str() == "node3" && queried == role);
        assert_eq!(open(&prediction), after, "{fault}");
    }
    for invalid in ["", "loss", "loss 0", "loss 100", "mtu 20", "flap 2"] {
        assert!(parse(&format!("impair host node3 {invalid}"), &example("three-node"), ALL).is_err(), "{invalid}");
    }
}
