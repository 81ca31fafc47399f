//! Runs the checker on histories with planted anomalies. It must find each kind, and no other.

use crate::common::*;
use components::Capability;
use drill::checker::{AnomalyKind, Findings, Outage, RoundStats, Tally, check, percentile, tally};
use drill::history::{ClientKind, DataCopy, FinalState, History, Outcome};

/// Three acknowledged writes by one host, and one with an unknown outcome.
fn four_writes() -> History {
    history_of(vec![
        write(SESSION, 1, 0, 10, ok("a")),
        write(SESSION, 2, 20, 30, ok("a")),
        write(SESSION, 3, 40, 50, unknown()),
        write(SESSION, 4, 60, 70, ok("a")),
    ])
}

fn check_history(history: &History, last: &FinalState) -> (Findings, Vec<AnomalyKind>) {
    let findings = check(history, Some(last));
    let anomalies = findings.anomaly_kinds();
    (findings, anomalies)
}

#[test]
fn a_consistent_history_has_no_anomalies() {
    for stored in [&[1, 2, 3, 4][..], &[1, 2, 4]] {
        let (findings, anomalies) = check_history(&four_writes(), &final_state(&once(SESSION, stored)));
        assert_eq!((anomalies, findings.unread.len()), (vec![], 0));
        let unknown_writes = &findings.unknown_writes[0];
        assert_eq!((unknown_writes.written, unknown_writes.not_written), (stored.len() - 3, 4 - stored.len()));
    }
}

#[test]
fn a_missing_acknowledged_write_is_lost() {
    let (findings, anomalies) = check_history(&four_writes(), &final_state(&once(SESSION, &[1, 4])));
    assert_eq!(anomalies, [AnomalyKind::Lost]);
    let lost = &findings.lost[0];
    assert_eq!((lost.value, lost.acknowledged, lost.by.as_deref()), (value(SESSION, 2), 30, Some("a")));
    assert_eq!(lost.missing_in, [None]);
}

#[test]
fn a_write_missing_from_one_replica_is_reported_as_lost_on_that_host() {
    let mut last = final_state(&once(SESSION, &[1, 2, 4]));
    let copy = |host: &str, sequences: &[u64]| DataCopy {
        capability: Capability::Database,
        host: Some(host.to_owned()),
        values: Ok(once(SESSION, sequences)),
    };
    last.copies.extend([copy("a", &[1, 2, 4]), copy("b", &[1, 2])]);
    let (findings, anomalies) = check_history(&four_writes(), &last);
    assert_eq!(anomalies, [AnomalyKind::Lost]);
    assert_eq!((findings.lost.len(), &findings.lost[0].missing_in[..]), (1, &[Some("b".to_owned())][..]));
}

#[test]
fn stored_values_that_were_unsent_or_refused_are_reported() {
    let mut history = four_writes();
    history.operations.push(write(SESSION, 5, 80, 81, refusal()));
    let (_, anomalies) = check_history(&history, &final_state(&once(SESSION, &[1, 2, 4])));
    assert_eq!(anomalies, []);
    for (sequence, refused) in [(5, true), (6, false)] {
        let (findings, anomalies) = check_history(&history, &final_state(&once(SESSION, &[1, 2, 4, sequence])));
        assert_eq!(anomalies, [AnomalyKind::Unexpected]);
        assert_eq!((findings.unexpected[0].value.sequence, findings.unexpected[0].refused), (sequence, refused));
    }
    // A value of etcd's client must not appear in the database.
    history.operations.push(write(ETCD_WRITER, 1, 90, 91, unknown()));
    let (_, anomalies) =
        check_history(&history, &final_state(&[once(SESSION, &[1, 2, 4]), once(ETCD_WRITER, &[1])].concat()));
    assert_eq!(anomalies, [AnomalyKind::Unexpected]);
}

#[test]
fn duplicate_values_are_reported() {
    let twice = (value(SESSION, 3), 2);
    let (findings, anomalies) =
        check_history(&four_writes(), &final_state(&[once(SESSION, &[1, 2, 4]), vec![twice]].concat()));
    assert_eq!((anomalies, findings.repeated[0].times), (vec![AnomalyKind::Repeated], 2));
    // A duplicate that a read saw, but that is absent from the final state.
    let mut history = four_writes();
    history.operations.push(count_read(100, 110, value(SESSION, 1), 2));
    let (_, anomalies) = check_history(&history, &final_state(&once(SESSION, &[1, 2, 4])));
    assert_eq!(anomalies, [AnomalyKind::Repeated]);
}

#[test]
fn a_copy_that_was_not_read_back_is_reported_as_unread() {
    let (findings, anomalies) = check_history(&four_writes(), &FinalState::default());
    assert_eq!((anomalies, findings.unread.len()), (vec![], 1));
    let unread = DataCopy { capability: Capability::Database, host: None, values: Err("no login".into()) };
    let (findings, anomalies) = check_history(&four_writes(), &FinalState { copies: vec![unread] });
    assert_eq!((anomalies, findings.unread[0].reason.as_str()), (vec![], "no login"));
}

#[test]
fn reads_are_checked_against_earlier_acknowledgements() {
    let read = |reads: &[drill::history::Operation]| {
        let mut history = four_writes();
        history.operations.extend_from_slice(reads);
        check_history(&history, &final_state(&once(SESSION, &[1, 2, 4]))).1
    };
    // A read may or may not see a write that was acknowledged while it was in flight.
    assert_eq!(read(&[highest(25, 65, &[(SESSION, 1)]), highest(61, 100, &[(SESSION, 4)])]), []);
    assert_eq!(read(&[highest(31, 35, &[(SESSION, 1)])]), [AnomalyKind::Stale]);
    assert_eq!(read(&[count_read(31, 35, value(SESSION, 2), 0)]), [AnomalyKind::Stale]);
    assert_eq!(read(&[count_read(29, 35, value(SESSION, 2), 0)]), []);
    // The reader had seen a later value, although it was not acknowledged yet.
    assert_eq!(read(&[highest(22, 25, &[(SESSION, 2)]), highest(26, 29, &[(SESSION, 1)])]), [AnomalyKind::WentBack]);
    assert_eq!(
        read(&[count_read(22, 25, value(SESSION, 2), 1), count_read(26, 29, value(SESSION, 2), 0)]),
        [AnomalyKind::WentBack]
    );
    // A read that is both non-monotonic and stale is reported once.
    assert_eq!(read(&[highest(71, 75, &[(SESSION, 4)]), highest(76, 79, &[(SESSION, 0)])]), [AnomalyKind::WentBack]);
    // A phantom does not make the next correct read look non-monotonic.
    assert_eq!(read(&[highest(71, 75, &[(SESSION, 9)]), highest(76, 79, &[(SESSION, 4)])]), [AnomalyKind::Phantom]);
    assert_eq!(read(&[count_read(10, 15, value(SESSION, 2), 1)]), [AnomalyKind::Phantom]);
}

#[test]
fn a_non_monotonic_read_is_reported_once() {
    let mut history = four_writes();
    history.operations.extend((0..5).map(|n| highest(21 + n, 22 + n, &[(SESSION, if n == 0 { 2 } else { 1 })])));
    let (findings, _) = check_history(&history, &final_state(&once(SESSION, &[1, 2, 4])));
    assert_eq!((findings.went_back.len(), findings.stale.len()), (1, 0));
}

#[test]
fn a_read_that_misses_a_lost_write_is_not_also_reported_as_stale() {
    let mut history = four_writes();
    history.operations.push(highest(71, 75, &[(SESSION, 2)]));
    assert_eq!(check_history(&history, &final_state(&once(SESSION, &[1, 2]))).1, [AnomalyKind::Lost]);
}

/// One write every 20 ms from two alternating clients, acknowledged by these hosts.
fn writes_acknowledged_by(hosts: &str) -> History {
    let writes = hosts.chars().enumerate().filter(|(_, h)| *h != '.').map(|(n, host)| {
        let (client, at) = ([SESSION, RECONNECTING_WRITER][n % 2], n as u64 * 20_000);
        write(client, n as u64 + 1, at, at + 5_000, ok(&host.to_string()))
    });
    history_of(writes.collect())
}

#[test]
fn interleaved_acknowledgements_from_two_hosts_are_a_split_brain() {
    let second = ".".repeat(55);
    let cases = [
        ("aaaabbbb".to_owned(), 0),
        ("aaaa....bbbb".to_owned(), 0),
        // A failover and a failback, each as fast as possible.
        (format!("aaa{second}bb{second}aaa"), 0),
        ("abababab".to_owned(), 6),
        // One late acknowledgement of the old primary.
        ("aaaabbbabbb".to_owned(), 4),
        (format!("aaa{second}bbb{second}babb"), 1),
    ];
    for (hosts, writes) in cases {
        let findings = check(&writes_acknowledged_by(&hosts), None);
        assert_eq!(findings.overlaps.first().map_or(0, |o| o.writes), writes, "{hosts}");
        assert_eq!(findings.anomaly_kinds().is_empty(), writes == 0, "{hosts}");
    }
    let overlap = &check(&writes_acknowledged_by("aabab"), None).overlaps[0];
    assert_eq!((overlap.hosts.0.as_str(), overlap.hosts.1.as_str()), ("a", "b"));
    assert_eq!((overlap.from, overlap.until), (40_000, 65_000));
}

#[test]
fn slow_acknowledgements_are_not_reported_as_a_split_brain() {
    let history = history_of(vec![
        write(SESSION, 1, 0, 10, ok("a")),
        write(RECONNECTING_WRITER, 1, 5, 900_000, ok("b")),
        write(SESSION, 2, 20, 900_001, ok("a")),
    ]);
    assert_eq!(check(&history, None).anomaly_kinds(), []);
}

/// The gaps in probes given as start and end in milliseconds, and success.
fn gaps(probes: &[(u64, u64, bool)]) -> Vec<Outage> {
    let probes = probes
        .iter()
        .map(|(sent, ended, good)| probe(sent * 1000, ended * 1000, if *good { ok("") } else { unknown() }));
    check(&history_of(probes.collect()), None).availability_of(Capability::Ingress).unwrap().gaps.clone()
}

fn gap_in_ms(gap: &Outage) -> (u64, u64, u64, u64, usize) {
    assert!(gap.at_least <= gap.observed && gap.observed <= gap.at_most, "{gap:?}");
    (gap.start / 1000, gap.observed / 1000, gap.at_least / 1000, gap.at_most / 1000, gap.failed)
}

#[test]
fn an_outage_lasts_from_the_first_failure_to_the_next_success() {
    assert!(gaps(&[(0, 1, true), (20, 21, true)]).is_empty());
    let gap = gaps(&[(0, 1, true), (20, 21, false), (40, 41, false), (60, 62, true), (80, 81, true)]);
    // The usual latency is 1 ms, so the first failed probe should have been served by 21. The last was sent at 40.
    assert_eq!(gap.iter().map(gap_in_ms).collect::<Vec<_>>(), [(20, 42, 19, 62, 2)]);
    // The length of the timeouts does not affect the gap.
    let gap = gaps(&[(0, 1, true), (20, 1020, false), (40, 1040, false), (60, 61, true)]);
    assert_eq!(gap.iter().map(gap_in_ms).collect::<Vec<_>>(), [(20, 41, 19, 61, 2)]);
    // A probe that was sent later ends first, because it reached the recovered service.
    let gap = gaps(&[(0, 1, true), (20, 1020, false), (40, 95, true), (60, 61, true), (61, 62, true)]);
    assert_eq!(gap.iter().map(gap_in_ms).collect::<Vec<_>>(), [(20, 41, 0, 61, 1)]);
    let two = gaps(&[(0, 1, true), (20, 21, false), (40, 41, true), (60, 61, false), (80, 81, true)]);
    assert_eq!(two.iter().map(gap_in_ms).collect::<Vec<_>>(), [(20, 21, 0, 41, 1), (60, 21, 0, 41, 1)]);
}

#[test]
fn an_outage_may_start_at_the_first_probe_or_last_until_the_history_ends() {
    let gap = gaps(&[(20, 21, false), (40, 41, true)]);
    assert_eq!((gap_in_ms(&gap[0]), gap[0].end), ((20, 21, 0, 41, 1), Some(41_000)));
    let gap = gaps(&[(0, 1, true), (20, 21, false), (40, 100, false)]);
    assert_eq!((gap_in_ms(&gap[0]), gap[0].end), ((20, 80, 19, 100, 2), None));
    // An instant success at the time of the failure.
    assert_eq!(gaps(&[(20, 20, false), (20, 20, true), (20, 30, false)]).len(), 2);
}

#[test]
fn single_member_clients_do_not_affect_availability() {
    let history = history_of(vec![
        write(ETCD_WRITER, 1, 0, 10, ok("node1")),
        write(MEMBER, 1, 0, 10, refusal()),
        write(ETCD_WRITER, 2, 20, 30, ok("node1")),
        write(MEMBER, 2, 20, 30, refusal()),
    ]);
    let findings = check(&history, None);
    let service = findings.availability_of(Capability::Coordination).unwrap();
    assert_eq!((service.good, service.failed, service.gaps.len(), service.kind), (2, 0, 0, ClientKind::Write));
    assert_eq!(tally(&history, Capability::Coordination, 20, 40), Tally { good: 1, failed: 0 });
    assert_eq!(tally(&history, Capability::Ingress, 0, 40), Tally::default());
}

#[test]
fn a_failure_that_ends_after_the_window_counts_only_if_nothing_succeeded() {
    let counted = |operations| tally(&history_of(operations), Capability::Ingress, 0, 1000);
    assert_eq!(counted(vec![probe(0, 10, ok("")), probe(900, 1400, refusal())]), Tally { good: 1, failed: 0 });
    assert_eq!(counted(vec![probe(0, 10, ok("")), probe(400, 900, refusal())]), Tally { good: 1, failed: 1 });
    assert_eq!(counted(vec![probe(900, 1400, refusal())]), Tally { good: 0, failed: 1 });
}

#[test]
fn overlapping_failures_count_once_and_sequential_ones_count_separately() {
    let failed = |operations: &[(u64, u64)]| {
        let history = history_of(operations.iter().map(|(sent, ended)| probe(*sent, *ended, refusal())).collect());
        tally(&history, Capability::Ingress, 0, 10_000).failed
    };
    // Three probes overlap; a fourth is sent after the first has failed.
    assert_eq!(failed(&[(0, 1000), (50, 1050), (950, 1950)]), 1);
    assert_eq!(failed(&[(0, 1000), (50, 1050), (1000, 2000), (1050, 2050)]), 2);
    assert_eq!(failed(&[(0, 1), (50, 51), (100, 101)]), 3);
}

#[test]
fn an_unsent_operation_counts_as_client_lag_not_as_a_failure() {
    let mut history =
        history_of(vec![probe(0, 1, ok("")), probe(20, 20, Outcome::Unsent), probe(90_000, 90_001, ok(""))]);
    history.operations[2].late = 50_000;
    let findings = check(&history, None);
    assert_eq!(findings.availability_of(Capability::Ingress).unwrap().gaps, []);
    let lag = &findings.lags[0];
    assert_eq!((findings.lags.len(), lag.client, lag.late, lag.worst, lag.unsent), (1, PAGE, 1, 50_000, 1));
    assert_eq!(findings.anomaly_kinds(), []);
}

#[test]
fn round_stats_have_the_median_and_the_maximum() {
    assert_eq!(RoundStats::of(&[]), None);
    assert_eq!(RoundStats::of(&[7]), Some(RoundStats { p50: 7, max: 7, rounds: 1 }));
    assert_eq!(RoundStats::of(&[4, 1, 3, 2]), Some(RoundStats { p50: 2, max: 4, rounds: 4 }));
    let hundred: Vec<u64> = (1..=100).rev().collect();
    assert_eq!([0, 1, 50, 99, 100].map(|p| percentile(&hundred, p)), [1, 1, 50, 99, 100].map(Some));
}

#[test]
fn a_history_is_saved_as_json_lines_and_a_truncated_one_is_rejected() {
    let mut history = writes_acknowledged_by("aab");
    history.operations.push(probe(1, 2, Outcome::Unsent));
    history.operations.push(count_read(1, 2, value(SESSION, 1), 1));
    history.operations.push(highest(1, 2, &[(SESSION, 1), (RECONNECTING_WRITER, 0)]));
    history.operations.push(write(ETCD_WRITER, 1, 3, 4, refusal()));
    history.operations[0].late = 5;
    history.marks.push(drill::history::Mark { at: 3, what: "killed".into() });
    let mut text = Vec::new();
    history.save(&mut text).unwrap();
    assert_eq!(History::load(&text[..]).unwrap(), history);
    let lines = String::from_utf8(text).unwrap();
    assert_eq!(lines.lines().nth(1).unwrap(), r#"{"c":0,"s":0,"e":5000,"l":5,"a":{"w":[0,1]},"o":{"ok":{"by":"a"}}}"#);
    let cut = lines.rsplit_once("{\"ended\"").unwrap().0;
    assert_eq!(
        History::load(cut.as_bytes()).unwrap_err().to_string().split(':').next().unwrap(),
        "the history is not complete"
    );
    let broken = lines.replacen("\"c\":0", "\"c\":77", 1);
    assert!(History::load(broken.as_bytes()).unwrap_err().to_string().contains("line 2 of the history is damaged"));
    assert!(History::load(&b"nonsense"[..]).is_err());
}
