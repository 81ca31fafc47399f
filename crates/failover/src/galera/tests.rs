//! Tests of the recovery decisions, including every order in which the members can act.

use std::collections::BTreeMap;

use super::*;

const MEMBERS: [&str; 3] = ["a", "b", "c"];

fn position_at(seqno: i64) -> Position {
    Position { uuid: Some("u".to_owned()), seqno: Some(seqno), formed: true, known: true, given_up: false }
}

fn report(state: State, position: Position) -> Report {
    Report { state, lasting: true, position }
}

fn members() -> Vec<String> {
    MEMBERS.map(str::to_owned).to_vec()
}

fn recovery_actions(reports: [Option<Report>; 3]) -> [String; 3] {
    let known: BTreeMap<_, _> = MEMBERS.iter().zip(reports).filter_map(|(m, r)| Some(((*m).to_owned(), r?))).collect();
    MEMBERS.map(|me| match decide(me, &members(), &known, false) {
        RecoveryAction::Report(note) => note.to_string(),
        action => format!("{action:?}"),
    })
}

fn actions_in_states(states: [(State, i64); 3]) -> [String; 3] {
    recovery_actions(states.map(|(state, seqno)| Some(report(state, position_at(seqno)))))
}

#[test]
fn deadlocked_members_stop_and_the_most_advanced_bootstraps() {
    use State::{Held, Waiting};
    assert_eq!(actions_in_states([(Waiting, 7), (Waiting, 9), (Waiting, 9)]), ["Hold", "Hold", "Hold"]);
    assert_eq!(actions_in_states([(Held, 7), (Waiting, 9), (Held, 9)]), ["Nothing", "Hold", "Nothing"]);
    let waits = "galera-recovery-under-way leader=b";
    assert_eq!(actions_in_states([(Held, 7), (Held, 9), (Held, 9)]), [waits, "Lead", waits]);
}

#[test]
fn no_member_bootstraps_while_the_lock_is_held() {
    let reports: BTreeMap<_, _> = members().into_iter().map(|m| (m, report(State::Held, position_at(7)))).collect();
    assert_eq!(decide("a", &members(), &reports, false), RecoveryAction::Lead);
    assert!(matches!(decide("a", &members(), &reports, true), RecoveryAction::Report(_)));
}

#[test]
fn recovery_waits_for_the_cluster_to_form_by_itself() {
    let waiting = |lasting| Some(Report { lasting, ..report(State::Waiting, position_at(7)) });
    assert_eq!(recovery_actions([waiting(true), waiting(true), waiting(false)]), ["Nothing", "Nothing", "Nothing"]);
    let busy = Some(report(State::Busy, position_at(7)));
    assert_eq!(recovery_actions([waiting(true), busy, waiting(true)]), ["Nothing", "Nothing", "Nothing"]);
}

#[test]
fn a_missing_member_blocks_recovery() {
    let held = Some(report(State::Held, position_at(9)));
    let refused = "galera-recovery-needs-all absent=c";
    assert_eq!(recovery_actions([held.clone(), held, None]), [refused, refused, "Nothing"]);
}

#[test]
fn unknown_or_conflicting_positions_block_recovery() {
    let held = |position| Some(report(State::Held, position));
    let unknown = || Position { seqno: None, ..position_at(0) };
    let other = Position { uuid: Some("v".to_owned()), ..position_at(3) };
    let empty = Position { known: true, ..Position::default() };
    assert!(
        recovery_actions([held(position_at(7)), held(unknown()), held(position_at(7))])[0]
            .starts_with("galera-position-unknown hosts=b")
    );
    assert!(
        recovery_actions([held(position_at(7)), held(other), held(position_at(7))])[0]
            .starts_with("galera-several-clusters uuids=a u, b v, c u")
    );
    assert!(
        recovery_actions([held(position_at(7)), held(empty), held(position_at(7))])[0]
            .starts_with("galera-member-empty hosts=b")
    );
    // A crashed member reports its position once it has stopped.
    let waiting = Some(report(State::Waiting, unknown()));
    assert_eq!(recovery_actions([waiting.clone(), waiting.clone(), waiting]), ["Hold", "Hold", "Hold"]);
}

/// The power failed while a member was receiving a state transfer.
#[test]
fn an_interrupted_joiner_neither_blocks_recovery_nor_bootstraps() {
    let held = |position| Some(report(State::Held, position));
    // With and without its old data.
    for formed in [true, false] {
        let replaced = || held(Position { given_up: true, known: true, formed, ..Position::default() });
        let waits = "galera-recovery-under-way leader=b";
        assert_eq!(recovery_actions([replaced(), held(position_at(7)), held(position_at(6))]), [waits, "Lead", waits]);
        assert_eq!(recovery_actions([replaced(), held(position_at(7)), replaced()])[1], "Lead");
    }
    let replaced = || held(Position { given_up: true, formed: true, ..Position::default() });
    assert!(
        recovery_actions([replaced(), replaced(), replaced()])[0].starts_with("galera-position-unknown hosts=a, b, c")
    );
}

#[test]
fn a_manually_stopped_member_stays_stopped() {
    use State::{Failed, Held, Stopped};
    assert_eq!(actions_in_states([(Stopped, 7), (Stopped, 8), (Stopped, 9)]), ["Nothing", "Nothing", "Nothing"]);
    let refused = "galera-recovery-latest-stopped hosts=c";
    assert_eq!(actions_in_states([(Held, 7), (Held, 8), (Stopped, 9)]), [refused, refused, "Nothing"]);
    assert_eq!(actions_in_states([(Failed, 9), (Failed, 8), (Stopped, 9)]), ["Hold", "Hold", "Nothing"]);
    assert_eq!(actions_in_states([(Held, 9), (Held, 8), (Stopped, 9)])[0], "Lead");
}

#[test]
fn members_join_the_primary_component_one_at_a_time() {
    use State::{Failed, Held, Outside, Primary, Waiting};
    assert_eq!(actions_in_states([(Held, 7), (Primary, 9), (Held, 9)]), ["Join", "Nothing", "galera-recovery-queued"]);
    assert_eq!(actions_in_states([(Primary, 7), (Primary, 9), (Held, 9)]), ["Nothing", "Nothing", "Join"]);
    let joining = Some(Report { lasting: false, ..report(Waiting, position_at(7)) });
    let (held, primary) = (Some(report(Held, position_at(7))), Some(report(Primary, position_at(9))));
    assert_eq!(recovery_actions([joining, primary, held])[2], "galera-recovery-queued");
    // Neither a member that dropped out nor one that failed to start during the outage returns by itself.
    assert_eq!(actions_in_states([(Outside, 7), (Primary, 9), (Failed, 9)]), ["Rejoin", "Nothing", "Join"]);
}

#[test]
fn a_stale_report_of_an_unreachable_primary_triggers_no_rejoin() {
    let states = [State::Outside, State::Outside, State::Primary];
    let reports = members().into_iter().zip(states.map(|state| report(state, position_at(7)))).collect();
    assert_eq!(["b", "c"].map(|lost| can_rejoin(&reports, |host| host != lost)), [true, false]);
}

#[test]
fn recovery_never_bootstraps_a_new_cluster() {
    let fresh = || Some(report(State::Waiting, Position::default()));
    assert_eq!(recovery_actions([fresh(), fresh(), fresh()]), ["Nothing", "Nothing", "Nothing"]);
}

/// For the states that a full outage can leave, and any order of actions: at most one member bootstraps, it has the
/// latest writes, and all members join it.
#[test]
fn every_order_of_recovery_actions_ends_in_one_primary_component() {
    use State::{Failed, Held, Outside, Primary, Waiting};
    fn walk(
        reports: &BTreeMap<String, Report>,
        bootstrapper: Option<&str>,
        seen: &mut Vec<(BTreeMap<String, Report>, bool)>,
    ) {
        if seen.contains(&(reports.clone(), bootstrapper.is_some())) {
            return;
        }
        seen.push((reports.clone(), bootstrapper.is_some()));
        let latest = reports.values().filter_map(|r| r.position.seqno).max();
        let mut moved = false;
        for me in MEMBERS {
            let action = decide(me, &members(), reports, bootstrapper.is_some());
            let mut next = reports.clone();
            let own = next.get_mut(me).unwrap();
            match action {
                RecoveryAction::Nothing | RecoveryAction::Report(_) => continue,
                RecoveryAction::Hold => own.state = Held,
                RecoveryAction::Lead => {
                    assert_eq!((bootstrapper, own.position.seqno), (None, latest));
                    own.state = Primary;
                }
                RecoveryAction::Join | RecoveryAction::Rejoin => (own.state, own.position.seqno) = (Primary, latest),
            }
            moved = true;
            walk(&next, if action == RecoveryAction::Lead { Some(me) } else { bootstrapper }, seen);
        }
        assert!(moved || reports.values().all(|r| r.state == Primary), "stuck: {reports:?}");
    }
    for states in [[Waiting; 3], [Failed; 3], [Waiting, Failed, Outside], [Outside; 3], [Held, Waiting, Failed]] {
        for seqnos in [[7, 7, 7], [7, 8, 9], [9, 8, 9]] {
            let world = MEMBERS
                .iter()
                .zip(states.into_iter().zip(seqnos))
                .map(|(m, (state, seqno))| ((*m).to_owned(), report(state, position_at(seqno))))
                .collect();
            walk(&world, None, &mut Vec::new());
        }
    }
}
