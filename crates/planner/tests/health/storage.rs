//! The health of shared storage: mounts and bricks.

use super::*;

#[test]
fn storage_is_lost_only_if_all_mounts_fail() {
    let text = include_str!("../../../../examples/rainbond-5.1-split.yaml");
    let cluster = model::parse(&text.replace("{ replicas: 2 }", "{}\n    mounts: [{ path: /grdata }]")).unwrap();
    let hosts: Vec<_> = cluster.hosts.iter().map(|host| host.name.to_string()).collect();
    let probed = Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() };
    let but_one = hosts[1..].iter().fold(probed, |probed, host| probed.failing("mount", host));
    assert_eq!(state_of(&but_one.health(), "storage").0, State::Healthy);
    assert_eq!(
        state_of(&but_one.failing("mount", &hosts[0]).health(), "storage"),
        (State::Lost, "mounts-all-fail".to_owned())
    );
}

#[test]
fn a_stale_brick_cannot_substitute_for_another() {
    // Each pair is a reporting host and the bricks that it reports as behind.
    let probed = |claims: &[(&str, &str)]| {
        let cluster = model::parse(include_str!("../../../../examples/rainbond-5.1-split.yaml")).unwrap();
        let mut reports = healthy_reports(&cluster);
        for (host, reports) in &mut reports {
            let behind =
                claims.iter().find(|(reporter, _)| *reporter == host.as_str()).map_or("", |(_, behind)| behind);
            let readings = [(wire::HOLDS_COPY, "yes"), (wire::BEHIND, behind), ("unhealed", "3")]
                .map(|(k, v)| (k.to_owned(), v.to_owned()));
            reports.iter_mut().filter(|r| r.name == "brick").for_each(|r| r.readings.extend(readings.clone()));
        }
        Probed { cluster, reports, absent: BTreeMap::new() }
    };
    let evaluate = |probed: Probed| {
        let health = probed.health();
        let storage = health.capabilities.iter().find(|c| c.capability.id() == "storage").unwrap();
        let restarts = ["storage1", "storage2"].map(|host| probed.guard("glusterfs", host) == "go on");
        let stops = ["storage2", "gateway1"]
            .map(|host| planner::guard::refuse_outage(probed.cluster_reports(), &[host.into()]).is_ok());
        (storage.state, storage.margin, restarts, stops)
    };
    assert_eq!(evaluate(probed(&[])), (State::Healthy, Some(1), [true, true], [true, true]));
    let one = [("storage2", "storage1"), ("manage1", "storage1")];
    assert_eq!(evaluate(probed(&one)), (State::Degraded, Some(0), [true, false], [false, true]));
    assert_eq!(probed(&one).health().first_fault().unwrap().1.to_string(), "brick-behind files=3");
    assert_eq!(
        evaluate(probed(&one).without("storage2")).0,
        State::Lost,
        "the arbiter knows that the remaining brick is stale"
    );
    let both = [("manage1", "storage1 storage2")];
    assert_eq!(probed(&both).guard("etcd", "manage2"), "go on", "a split-brain blocks nothing else");
    assert_eq!(evaluate(probed(&both)), (State::Degraded, Some(0), [false, false], [false, true]));
}
