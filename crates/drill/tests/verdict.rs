//! Each kind of difference between a prediction and an observation is detected on its own.

use components::Capability::{Coordination, Database, Ingress, Storage};
use drill::{
    AddressHolders, CapabilityObservation, CapabilityPrediction, DataObservation, Difference, Expected,
    HolderObservation, Holders, Observation, Observed, Prediction, Reads, Trial, differences, matches_prediction,
};
use wire::Note;

/// Predicts that the database is lost and everything else serves.
fn prediction(holders: Holders) -> Prediction {
    let expected = |capability| if capability == Database { Expected::Lost } else { Expected::Serves };
    let predict = |capability| CapabilityPrediction { capability, expected: expected(capability) };
    Prediction {
        serve_if_standby: vec![],
        trial: Trial { name: "kill host node1".into(), faults: vec![], losses: vec![], partition: None },
        capabilities: [Coordination, Database, Ingress].map(predict).to_vec(),
        holders,
        reads: Reads::Current,
    }
}

fn capability_observation(capability: components::Capability, observed: Observed) -> CapabilityObservation {
    CapabilityObservation { capability, observed, gap_ms: Some(900.0), gap_at_most_ms: Some(1000.0) }
}

#[test]
fn a_conditional_loss_depends_on_the_vip_holder() {
    let (address, other) = ("10.88.0.100".parse().unwrap(), "10.88.0.101".parse().unwrap());
    let node = |name: &str| model::HostName::from(name);
    let held = components::AffectedAddress { address, by: vec![node("node2"), node("node3")] };
    let expected = Expected::LostIfHeld(vec![held]);
    let by = |address, name| AddressHolders::from([(address, [node(name)].into())]);
    assert_eq!(expected.serves(&by(address, "node2")), Some(false));
    assert_eq!(expected.serves(&by(address, "node1")), Some(true));
    assert_eq!(expected.serves(&by(other, "node2")), Some(true));
    assert_eq!(expected.serves(&AddressHolders::new()), Some(true));
    assert_eq!(Expected::Open.serves(&by(address, "node1")), None);
}

#[test]
fn an_undetermined_prediction_matches_served_or_lost_but_not_unsteady() {
    let fits = |serves, observed| matches_prediction(serves, observed);
    assert!(fits(None, Observed::Served) && fits(None, Observed::Lost) && !fits(None, Observed::Unsteady));
    assert!(fits(Some(true), Observed::Served) && !fits(Some(true), Observed::Lost));
    assert!(!fits(Some(false), Observed::Served) && fits(Some(false), Observed::Lost));
}

fn matching_observation() -> Observation {
    Observation {
        capabilities: vec![
            capability_observation(Coordination, Observed::Served),
            capability_observation(Database, Observed::Lost),
            capability_observation(Ingress, Observed::Served),
        ],
        data: DataObservation { acknowledged: 500, unknown_written: 2, unknown_not_written: 3, ..Default::default() },
        holders: HolderObservation { samples: 40, ..Default::default() },
        whole_after_ms: Some(4000),
        not_well: vec![],
        residue: vec![],
    }
}

fn differences_after(holders: Holders, change: impl FnOnce(&mut Observation)) -> Vec<Difference> {
    let mut observation = matching_observation();
    change(&mut observation);
    differences(&prediction(holders), &observation)
}

#[test]
fn a_matching_observation_has_no_differences() {
    for holders in [Holders::One, Holders::TwoUntilHeard { within_ms: 3000 }] {
        assert_eq!(differences_after(holders, |_| {}), []);
    }
}

#[test]
fn predicted_stale_reads_are_not_a_difference() {
    let mut observation = matching_observation();
    observation.data.back_in_time = vec!["a".into()];
    let prediction = Prediction { reads: Reads::MayBeLate, ..prediction(Holders::One) };
    assert_eq!(differences(&prediction, &observation), []);
    observation.data.lost = vec!["b".into()];
    assert_eq!(differences(&prediction, &observation), [Difference::LostWrites { count: 1 }]);
}

#[test]
fn each_kind_of_difference_is_detected_independently() {
    type Case = (fn(&mut Observation), Difference);
    let cases: Vec<Case> = vec![
        (|o| o.data.lost = vec!["a".into(), "b".into()], Difference::LostWrites { count: 2 }),
        (|o| o.data.invented = vec!["a".into()], Difference::InventedWrites { count: 1 }),
        (|o| o.data.twice = vec!["a".into()], Difference::DoubledWrites { count: 1 }),
        (|o| o.data.back_in_time = vec!["a".into()], Difference::BackInTime { count: 1 }),
        (|o| o.data.two_writers = vec!["a".into()], Difference::TwoWriters { count: 1 }),
        (|o| o.holders.two_ms = 1, Difference::TwoHolders { ms: 1, allowed_ms: 0 }),
        (
            |o| (o.whole_after_ms, o.not_well) = (None, vec![("a".into(), Note::new("no"))]),
            Difference::NotWhole { what: vec![("a".into(), Note::new("no"))] },
        ),
        (|o| o.data.unread = vec!["b: no".into()], Difference::Unread { what: vec!["b: no".into()] }),
        (|o| o.residue = vec!["a table".into()], Difference::Residue { what: vec!["a table".into()] }),
        (
            |o| o.capabilities[0].observed = Observed::Lost,
            Difference::Capability { capability: Coordination, predicted_to_serve: true, observed: Observed::Lost },
        ),
        (
            |o| o.capabilities.push(capability_observation(Storage, Observed::Served)),
            Difference::NotPredicted { capability: Storage },
        ),
    ];
    for (change, expected) in cases {
        assert_eq!(differences_after(Holders::One, change), [expected]);
    }
}

#[test]
fn a_capability_that_is_unsteady_or_not_as_predicted_is_a_difference() {
    let cases = [
        (Coordination, Observed::Served, false),
        (Coordination, Observed::Lost, true),
        (Coordination, Observed::Unsteady, true),
        (Coordination, Observed::NotAsked, false),
        // A capability that serves despite a predicted loss is also a difference.
        (Database, Observed::Served, true),
        (Database, Observed::Lost, false),
        (Database, Observed::Unsteady, true),
        (Database, Observed::NotAsked, false),
    ];
    for (capability, observed, differs) in cases {
        let differences = differences_after(Holders::One, |o| {
            let index = o.capabilities.iter().position(|c| c.capability == capability).unwrap();
            o.capabilities[index].observed = observed;
        });
        let expected = Difference::Capability { capability, predicted_to_serve: capability != Database, observed };
        assert_eq!(differences, if differs { vec![expected] } else { vec![] }, "{capability:?} {observed:?}");
    }
}

#[test]
fn duplicate_vip_time_is_checked_against_the_predicted_limit() {
    let within = |within_ms| Holders::TwoUntilHeard { within_ms };
    // The prediction, the time with two holders outside and during the fault, and the expected difference.
    let cases = [
        (Holders::One, 0, 0, None),
        (Holders::One, 150, 0, Some((150, 0))),
        (Holders::One, 0, 300, Some((300, 0))),
        (Holders::One, 150, 300, Some((300, 0))),
        (within(3000), 0, 9000, None),
        (within(3000), 3000, 9000, None),
        (within(3000), 3001, 9000, Some((3001, 3000))),
        (within(0), 0, 9000, None),
        (within(0), 1, 0, Some((1, 0))),
    ];
    for (holders, two_ms, two_apart_ms, expected) in cases {
        let differences =
            differences_after(holders, |o| (o.holders.two_ms, o.holders.two_apart_ms) = (two_ms, two_apart_ms));
        let expected: Vec<_> =
            expected.into_iter().map(|(ms, allowed_ms)| Difference::TwoHolders { ms, allowed_ms }).collect();
        assert_eq!(differences, expected, "{holders:?} {two_ms} {two_apart_ms}");
    }
}

#[test]
fn all_differences_are_reported() {
    let found = differences_after(Holders::One, |o| {
        o.data.lost = vec!["a".into()];
        o.whole_after_ms = None;
        o.capabilities[2].observed = Observed::Unsteady;
    });
    assert_eq!(found.len(), 3);
}
