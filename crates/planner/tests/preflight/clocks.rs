//! Clock skew, with and without time synchronisation by Quorate.

use super::*;

#[test]
fn clock_skew_is_reported_by_severity() {
    let cluster = cluster();
    let facts = healthy_facts(&cluster);
    let found = |clocks: [i64; 3]| {
        let clocks = cluster.hosts.iter().map(|h| h.name.clone()).zip(clocks).collect();
        preflight(&cluster, &facts, &BTreeMap::new(), &clocks).iter().map(line).collect::<Vec<_>>()
    };
    let none = Vec::<String>::new();
    assert_eq!(found([0, 500, 250]), none);
    assert_eq!(found([0, 0, 501]), ["Warning - preflight-clocks-apart apart=501 clocks=node3 +501 ms"]);
    assert_eq!(found([-3000, 10, 0]), ["Error - preflight-clocks-apart apart=3010 clocks=node1 -3000 ms"]);
    // Only the operator's clock is off. A small offset is harmless, and certificates are valid on hosts that are ahead.
    assert_eq!(found([90_000, 90_000, 90_000]), none);
    assert_eq!(found([3_600_000, 3_600_000, 3_600_000]), none);
    assert_eq!(found([-300_000, -300_000, -300_000]).len(), 3);
    assert_eq!(found([-300_000, -300_000, -300_000])[0], "Error node1 preflight-clock-behind seconds=300");
    assert_eq!(found([YEAR_MS; 3])[0], "Error node1 preflight-clock-ahead days=365");
}

const YEAR_MS: i64 = 365 * 86_400_000;

#[test]
fn with_managed_time_clock_skew_is_corrected_unless_the_sources_disagree() {
    let mut cluster = cluster();
    cluster.time = Some(model::Time { servers: vec![] });
    cluster.hosts[2].roles.remove(&model::Role::Control);
    let facts = healthy_facts(&cluster);
    let ahead = |clocks: [i64; 3]| cluster.hosts.iter().map(|h| h.name.clone()).zip(clocks).collect();
    let found = |clocks| {
        let found = preflight(&cluster, &facts, &BTreeMap::new(), &ahead(clocks));
        found.iter().map(line).filter(|line| line.contains("clock")).collect::<Vec<_>>()
    };
    assert_eq!(found([0, 0, 100]), [""; 0]);
    assert_eq!(
        found([-9_000, 0, -YEAR_MS]),
        ["Info - preflight-clocks-set clocks=node1 -9000 ms, node3 -31536000000 ms"]
    );
    assert_eq!(
        found([0, 8 * 3_600_000, 0]),
        ["Error - preflight-sources-apart apart=28800000 clocks=node1 -28800000 ms"]
    );
    assert_eq!(found([-YEAR_MS, 0, 0])[1], "Error node1 preflight-clock-behind seconds=31536000");
    let operator_errors = |clocks| planner::preflight::operator_clock_errors(&cluster, &ahead(clocks)).len();
    assert_eq!([operator_errors([-YEAR_MS; 3]), operator_errors([0, YEAR_MS, YEAR_MS])], [2, 0]);
}
