//! Tests of one host's decisions in the Galera writer election.

use super::*;

fn view(hosts: &str) -> GaleraView {
    GaleraView { hosts: hosts.chars().map(String::from).collect(), unknown_members: 0 }
}

fn member(now: u64, view_hosts: &str, host: &str, epoch: u64, beat: u64) -> MemberState {
    MemberState {
        now: ms(now),
        fitness: Fitness::Synced,
        view: view(view_hosts),
        row: Some(ElectionRow { host: host.to_owned(), epoch, beat }),
        paused: false,
        backlog: false,
        sending: false,
        received_grant: None,
        must_yield: false,
    }
}

fn election(me: &str) -> Election {
    Election::new(me, hosts())
}

/// An election in which `me` has won `epoch` at this time.
fn elected_writer(me: &str, epoch: u64, at: u64) -> Election {
    let mut election = election(me);
    let decision = election.step(&member(at, me, "", epoch - 1, 0));
    assert_eq!(decision.action, Some(Action::Claim { seen: epoch - 1, beat: 0 }));
    election.record_outcome(Outcome::Done);
    election
}

#[test]
fn claims_for_a_vacant_row_are_staggered_in_candidate_order() {
    assert_eq!(election("a").step(&member(0, "abc", "", 0, 0)).action, Some(Action::Claim { seen: 0, beat: 0 }));
    assert_eq!(election("b").step(&member(0, "bc", "", 0, 0)).action, Some(Action::Claim { seen: 0, beat: 0 }));
    let mut second = election("b");
    assert_eq!(second.step(&member(0, "abc", "", 0, 0)).action, None);
    assert_eq!(second.step(&member(200, "abc", "", 0, 0)).action, None);
    assert_eq!(second.step(&member(400, "abc", "", 0, 0)).action, Some(Action::Claim { seen: 0, beat: 0 }));
    let mut third = election("c");
    assert_eq!(third.step(&member(0, "abc", "", 0, 0)).action, None);
    assert_eq!(third.step(&member(600, "abc", "", 0, 0)).action, None);
    assert_eq!(third.step(&member(800, "abc", "", 0, 0)).action, Some(Action::Claim { seen: 0, beat: 0 }));
}

#[test]
fn a_claim_elects_the_writer_only_after_it_is_acknowledged_and_read_back() {
    let mut a = election("a");
    assert!(!a.step(&member(0, "abc", "", 4, 9)).is_writer());
    // The row already names this host, but the acknowledgement has not arrived.
    assert_eq!(a.step(&member(10, "abc", "a", 5, 10)).reason, Reason::Unconfirmed);
    a.record_outcome(Outcome::Done);
    assert!(a.step(&member(20, "abc", "a", 5, 10)).is_writer());
    // The claim was acknowledged, but another host has claimed since.
    assert_eq!(a.step(&member(30, "abc", "b", 6, 11)).reason, Reason::OtherWriter("b".into()));
    assert_eq!(a.step(&member(40, "abc", "a", 7, 12)).reason, Reason::Unconfirmed);
}

#[test]
fn a_refused_or_unconfirmed_claim_does_not_elect_the_writer() {
    for outcome in [Outcome::Refused, Outcome::Unknown] {
        let mut a = election("a");
        assert!(a.step(&member(0, "abc", "", 0, 0)).action.is_some());
        a.record_outcome(outcome);
        assert!(!a.step(&member(200, "abc", "b", 1, 1)).is_writer());
        // A claim whose reply was lost may have committed. A heartbeat in its epoch then confirms it.
        let decision = a.step(&member(400, "abc", "a", 1, 1));
        assert_eq!((decision.is_writer(), decision.action), (false, Some(Action::Heartbeat { epoch: 1 })));
        a.record_outcome(Outcome::Done);
        assert!(a.step(&member(420, "abc", "a", 1, 2)).is_writer());
    }
}

#[test]
fn the_writer_sends_a_heartbeat_every_second_with_at_most_one_in_flight() {
    let mut a = elected_writer("a", 1, 0);
    assert_eq!(a.step(&member(200, "abc", "a", 1, 1)).action, None);
    assert_eq!(a.step(&member(1000, "abc", "a", 1, 1)).action, Some(Action::Heartbeat { epoch: 1 }));
    assert_eq!(a.step(&member(2100, "abc", "a", 1, 1)).action, None);
    a.record_outcome(Outcome::Done);
    assert_eq!(a.step(&member(2200, "abc", "a", 1, 2)).action, Some(Action::Heartbeat { epoch: 1 }));
}

#[test]
fn the_lease_starts_at_the_send_time_of_the_acknowledged_heartbeat() {
    let mut a = elected_writer("a", 1, 0);
    assert_eq!(a.step(&member(900, "abc", "a", 1, 1)).expires_at, Some(ms(2500)));
    assert!(a.step(&member(1800, "abc", "a", 1, 1)).action.is_some()); // sent at 1800, answered late
    assert!(a.step(&member(2400, "abc", "a", 1, 1)).is_writer());
    assert!(!a.step(&member(2500, "abc", "a", 1, 1)).is_writer());
    a.record_outcome(Outcome::Done);
    assert!(a.step(&member(3300, "abc", "a", 1, 2)).is_writer());
    assert!(!a.step(&member(4300, "abc", "a", 1, 2)).is_writer());
}

#[test]
fn an_unfit_writer_loses_its_lease_until_the_next_heartbeat() {
    let mut a = elected_writer("a", 1, 0);
    assert!(a.step(&member(200, "abc", "a", 1, 1)).is_writer());
    let mut partitioned = member(400, "a", "a", 1, 1);
    partitioned.fitness = Fitness::Unfit;
    assert_eq!(a.step(&partitioned), Decision::not_writer(Reason::Unfit));
    let recovered = a.step(&member(600, "abc", "a", 1, 1));
    assert_eq!(
        (recovered.reason.clone(), recovered.action),
        (Reason::Unconfirmed, Some(Action::Heartbeat { epoch: 1 }))
    );
}

#[test]
fn an_unreadable_election_row_fails_the_health_check() {
    let mut a = elected_writer("a", 1, 0);
    let mut unreadable = member(200, "abc", "a", 1, 1);
    unreadable.row = None;
    assert_eq!(a.step(&unreadable).reason, Reason::NoRow);
}

#[test]
fn there_is_no_failback_to_a_recovered_host() {
    let mut a = election("a");
    for now in (0..20_000).step_by(200) {
        // b is the writer, and sends a heartbeat every second.
        let decision = a.step(&member(now, "abc", "b", 7, now / 1000));
        assert_eq!((decision.reason, decision.action), (Reason::OtherWriter("b".into()), None));
    }
}

#[test]
fn a_writer_that_left_the_galera_view_is_replaced_immediately() {
    let mut b = election("b");
    assert_eq!(b.step(&member(0, "abc", "a", 1, 5)).action, None);
    assert_eq!(b.step(&member(200, "bc", "a", 1, 5)).action, Some(Action::Claim { seen: 1, beat: 5 }));
    // A writer that is no longer configured counts as gone.
    assert_eq!(election("a").step(&member(0, "abc", "old", 3, 5)).action, Some(Action::Claim { seen: 3, beat: 5 }));
}

#[test]
fn an_untrusted_galera_view_does_not_trigger_a_failover() {
    let mut b = election("b");
    let mut untrusted = member(0, "bc", "a", 1, 5);
    untrusted.view.unknown_members = 1;
    assert_eq!(b.step(&untrusted).reason, Reason::OtherWriter("a".into()));
    assert_eq!(b.step(&member(200, "", "a", 1, 5)).reason, Reason::OtherWriter("a".into()));
}

#[test]
fn an_unresponsive_writer_is_replaced_after_the_heartbeat_timeout() {
    let mut b = election("b");
    // Host a precedes b in the order, but adds no delay because it is the writer being replaced.
    assert_eq!(first_claim_time(&mut b, 0, 0), Some(4000));
}

/// When this host replaces a writer that sends no heartbeats, if its own member applies nothing until `stalled_until`.
fn first_claim_time(b: &mut Election, from: u64, stalled_until: u64) -> Option<u64> {
    let mut is_checking = false;
    (from..from + 60_000).step_by(200).find(|now| {
        let decision = b.step(&member(*now, "abc", "a", 1, 5));
        is_checking |= decision.check_catch_up;
        if is_checking && *now >= stalled_until {
            b.record_catch_up(true);
            is_checking = false;
        }
        decision.action.is_some()
    })
}

#[test]
fn a_stalled_member_delays_its_claim_by_the_stall_duration() {
    // After its stall, it waits as long again, because the writer may still be applying the same change.
    let claim = first_claim_time(&mut election("b"), 0, 20_000).unwrap();
    assert!((43_400..=44_400).contains(&claim), "{claim}");
}

#[test]
fn a_member_gives_no_grant_while_its_own_claim_may_still_commit() {
    let mut b = election("b");
    let until = |d: &Decision| d.grant.as_ref().map(|g| u64::try_from(g.until.as_millis()).unwrap());
    // This member may have claimed before its agent restarted.
    assert_eq!(until(&b.step(&member(0, "abc", "a", 1, 5))), None);
    assert_eq!(until(&b.step(&member(200, "abc", "a", 1, 6))), Some(4200));
    assert_eq!(until(&b.step(&member(1000, "abc", "a", 1, 6))), Some(4200));
    // A writer that has left the view is replaced at once, and that claim may still commit later.
    let claim = b.step(&member(1200, "bc", "a", 1, 6));
    assert_eq!((claim.action, until(&claim)), (Some(Action::Claim { seen: 1, beat: 6 }), None));
    assert_eq!(until(&b.step(&member(1400, "abc", "a", 1, 6))), None);
    assert_eq!(until(&b.step(&member(1600, "abc", "a", 1, 7))), Some(5600));
}

#[test]
fn a_member_gives_grants_again_after_recovering_from_a_stall() {
    let mut b = election("b");
    b.step(&member(0, "abc", "a", 1, 5));
    b.step(&member(200, "abc", "a", 1, 6));
    assert_eq!(b.step(&MemberState { fitness: Fitness::Unfit, ..member(400, "abc", "a", 1, 6) }).grant, None);
    assert_eq!(b.step(&member(600, "abc", "a", 1, 6)).grant.unwrap().until, ms(4600));
}

#[test]
fn a_grant_extends_the_lease_without_a_heartbeat() {
    let mut a = elected_writer("a", 1, 0);
    let step = |a: &mut Election, now, epoch, until| {
        let granted = Some(Grant { host: "a".into(), epoch, until: ms(until) });
        a.step(&MemberState { received_grant: granted, ..member(now, "abc", "a", 1, 1) })
    };
    assert_eq!(a.step(&member(1000, "abc", "a", 1, 1)).request_grants, None);
    assert_eq!(a.step(&member(1200, "abc", "a", 1, 1)).request_grants, Some(1));
    assert_eq!(step(&mut a, 2400, 1, 4000).expires_at, Some(ms(4000)));
    assert!(step(&mut a, 3999, 1, 4000).is_writer());
    assert!(!step(&mut a, 4000, 1, 4000).is_writer());
    // Too late: the members that grant now may not know of a newer writer yet.
    assert!(!step(&mut a, 4200, 1, 9000).is_writer());
    a.record_outcome(Outcome::Done);
    let mut a = elected_writer("a", 1, 0);
    assert_eq!(step(&mut a, 200, 2, 9000).expires_at, Some(ms(2500)), "granted for another epoch");
}

#[test]
fn flow_control_extends_the_lease_without_heartbeats_or_grants() {
    let writer_times = |mut election: Election, backlog| -> Vec<u64> {
        let paused = |now| MemberState { paused: true, backlog, ..member(now, "abc", "a", 1, 1) };
        (0..70_000).step_by(200).filter(|now| election.step(&paused(*now)).is_writer()).collect()
    };
    let between = |from: u64, to| (from..to).step_by(200).collect::<Vec<_>>();
    assert_eq!(writer_times(elected_writer("a", 1, 0), false), between(0, 70_000));
    assert_eq!(writer_times(election("a"), false), between(2600, 70_000), "a restarted agent regains its role");
    assert_eq!(writer_times(elected_writer("a", 1, 0), true), between(0, 2500), "the backlog may contain a claim");
    assert!(writer_times(election("b"), false).is_empty());
}

#[test]
fn a_gap_between_rounds_restarts_the_heartbeat_timeout() {
    let mut b = election("b");
    assert!(b.step(&member(0, "abc", "a", 1, 5)).action.is_none());
    // After a freeze of ten seconds, this member still has the old row.
    assert_eq!(b.step(&member(10_000, "abc", "a", 1, 5)).reason, Reason::OtherWriter("a".into()));
    assert_eq!(b.step(&member(10_900, "abc", "a", 1, 5)).reason, Reason::OtherWriter("a".into()));
}

#[test]
fn an_sst_donor_keeps_the_writer_role_but_delays_its_claims() {
    let mut a = elected_writer("a", 1, 0);
    let mut donor = member(200, "abc", "a", 1, 1);
    donor.fitness = Fitness::Donor;
    assert!(a.step(&donor).is_writer());
    let mut a = election("a");
    let at = |now| MemberState { fitness: Fitness::Donor, ..member(now, "abc", "", 0, 0) };
    assert_eq!(a.step(&at(0)).action, None);
    assert_eq!(a.step(&at(900)).action, None);
    assert_eq!(a.step(&at(1000)).action, Some(Action::Claim { seen: 0, beat: 0 }));
}

#[test]
fn a_member_with_suspect_data_claims_last() {
    let claims = |host, fitness| {
        let mut election = election(host);
        let at = |now| MemberState { fitness, ..member(now, "abc", "", 0, 0) };
        (0..10_000).step_by(100).find(|now| election.step(&at(*now)).action.is_some()).unwrap()
    };
    assert!(claims("a", Fitness::SuspectData) > claims("c", Fitness::Donor) + 1000);
}
