//! How each etcd member starts, given the facts of all hosts.

use std::collections::BTreeMap;

use crate::common::{cluster, facts};
use components::{ClusterFacts, Start};
use model::Preset;
use wire::facts::EtcdMember;
use wire::{EtcdChange, Fact, FactQuery, Resource};

/// The observed state of a member.
#[derive(Clone, Copy, PartialEq)]
enum MemberState {
    /// Unreachable.
    Absent,
    /// Reachable, without data.
    Empty,
    /// With data, and etcd does not answer.
    HasData,
    /// Without data, although it has run before.
    DataLost,
    /// With data, it has run before, and etcd does not answer.
    Stopped,
    /// With data, and it runs as the only member of another cluster.
    Alone,
    /// With data that the integrity check has rejected.
    Damaged,
    /// With data, left in the middle of a restore.
    LocalOnly,
    /// With data, and its member list shows these members as started.
    Lists(&'static [&'static str]),
}
use MemberState::{Absent, Alone, Damaged, DataLost, Empty, HasData, Lists, LocalOnly, Stopped};

/// Summarizes the planned start of every reachable member.
fn starts(preset: Preset, hosts: &[MemberState]) -> String {
    starts_with_recovery(preset, hosts, None)
}

/// Like [`starts`], with the member that the operator has chosen for recovery.
fn starts_with_recovery(preset: Preset, hosts: &[MemberState], recover_with: Option<&str>) -> String {
    start_summary(cluster(preset), hosts, recover_with)
}

fn five_members() -> model::Cluster {
    let host = |n: u8| format!("    - {{ name: node{n}, address: 10.88.0.1{n}, roles: [control] }}\n");
    let more = format!("{}{}  endpoints:\n", host(4), host(5));
    model::parse(&model::preset(Preset::ThreeNode).replace("  endpoints:\n", &more)).unwrap()
}

fn start_summary(cluster: model::Cluster, hosts: &[MemberState], with: Option<&str>) -> String {
    let with = with.map(model::HostName::from);
    let etcd = components::by_id("etcd").unwrap();
    let members = etcd.hosts(&cluster);
    let mut facts: BTreeMap<_, _> = cluster.hosts.iter().map(|h| (h.name.clone(), facts(h))).collect();
    for (member, seen) in members.iter().zip(hosts) {
        let peer_url = |name: &str| {
            let host = members.iter().find(|m| m.name.as_str() == name).unwrap();
            format!("https://{}:2380", host.address)
        };
        let member_list = |started: &[&str]| {
            let entry = |name: &str| EtcdMember {
                id: format!("id-{name}"),
                name: name.to_owned(),
                peer_urls: vec![peer_url(name)],
                client_urls: started.contains(&name).then(|| format!("https://{name}:2379")).into_iter().collect(),
                learner: false,
            };
            members.iter().map(|m| entry(m.name.as_str())).collect::<Vec<_>>()
        };
        for query in etcd.queries(&cluster, member) {
            let fact = match &query {
                FactQuery::Exists(path) if path.ends_with(components::ETCD_LOCAL_ONLY) => {
                    Fact::Exists(*seen == LocalOnly)
                }
                FactQuery::File(_) => Fact::File((*seen == Damaged).then(|| "hash".to_owned())),
                FactQuery::Exists(_) => Fact::Exists(!matches!(seen, Empty | DataLost)),
                FactQuery::EtcdMembers { .. } => Fact::EtcdMembers(match seen {
                    Lists(started) => Ok(member_list(started)),
                    Alone => {
                        let own = member_list(&[member.name.as_str()])
                            .into_iter()
                            .filter(|m: &EtcdMember| m.name == member.name.0);
                        Ok(own.map(|m| EtcdMember { id: "restored".to_owned(), ..m }).collect())
                    }
                    _ => Err("connection refused".to_owned()),
                }),
                _ => continue,
            };
            facts.get_mut(&member.name).unwrap().answers.insert(query.key(), fact);
        }
        if matches!(seen, DataLost | Stopped | Lists(_)) {
            facts.get_mut(&member.name).unwrap().came_up.push("etcd.service".to_owned());
        }
        if *seen == Absent {
            facts.remove(&member.name);
        }
    }
    let starts: BTreeMap<_, _> =
        etcd.membership().plan(ClusterFacts { cluster: &cluster, facts: &facts, recover_with: with.as_ref() }).starts;
    let describe = |start: &Start| match start {
        Start::Plain => "plain".to_owned(),
        Start::WithFlags { flags, after }
            if matches!(
                flags.as_slice(),
                [
                    Resource::Unit { active: false, .. },
                    ..,
                    Resource::EtcdMember { change: EtcdChange::Join { .. }, .. }
                ]
            ) =>
        {
            let first: String = flags[1..flags.len() - 1].iter().map(|flag| format!("{} and ", flag.key())).collect();
            after.iter().fold(format!("{first}joins"), |text, host| format!("{text} after {host}"))
        }
        Start::WithFlags { flags, .. } if flags.iter().any(|f| etcd.membership().is_bootstrap_flag(f)) => {
            "goes on alone".to_owned()
        }
        Start::WithFlags { flags, after } => {
            assert!(after.is_empty(), "founders wait for each other inside etcd");
            assert!(matches!(flags.as_slice(), [Resource::Flag { content, .. }] if content.ends_with("STATE=new\n")));
            "founds".to_owned()
        }
        Start::Deferred(note) | Start::Refused(note) => format!("({note})"),
        Start::Prepare(_) => "clears".to_owned(),
    };
    starts.iter().map(|(host, start)| format!("{host} {}", describe(start))).collect::<Vec<_>>().join(", ")
}

#[test]
fn each_of_three_members_bootstraps_joins_or_waits_according_to_its_data() {
    const ALL: &[&str] = &["node1", "node2", "node3"];
    let cases: &[(&str, [MemberState; 3], &str)] = &[
        ("new hosts", [Empty, Empty, Empty], "node1 founds, node2 founds, node3 founds"),
        (
            "new hosts, one not reached: it may have data",
            [Empty, Empty, Absent],
            "node1 (etcd-bootstrap-needs-all absent=node3), node2 (etcd-bootstrap-needs-all absent=node3)",
        ),
        ("new hosts, two not reached", [Absent, Empty, Absent], "node2 (etcd-bootstrap-needs-all absent=node1, node3)"),
        ("a cluster that runs", [Lists(ALL), Lists(ALL), Lists(ALL)], "node1 plain, node2 plain, node3 plain"),
        ("after a power cut", [HasData, HasData, HasData], "node1 plain, node2 plain, node3 plain"),
        ("after a power cut, one still off", [HasData, Absent, HasData], "node1 plain, node3 plain"),
        ("alone after a power cut", [Absent, HasData, Absent], "node2 plain"),
        ("a founding that got to one", [HasData, Empty, Empty], "node1 plain, node2 founds, node3 founds"),
        (
            "a founding that got to two, which wait to be started",
            [HasData, HasData, Empty],
            "node1 plain, node2 plain, node3 (etcd-quorum-first host=node3)",
        ),
        (
            "a founding that got to two, which run",
            [Lists(&["node1", "node2"]), Lists(&["node1", "node2"]), Empty],
            "node1 plain, node2 plain, node3 founds",
        ),
        (
            "a founding that got to one, and one not reached: together they may have had a quorum",
            [HasData, Absent, Empty],
            "node1 plain, node3 (etcd-quorum-first host=node3)",
        ),
        (
            "an interrupted bootstrap while one member is unreachable",
            [Lists(&["node1", "node2"]), Absent, Empty],
            "node1 plain, node3 founds",
        ),
        ("a member that lost its disk", [Lists(ALL), Lists(ALL), Empty], "node1 plain, node2 plain, node3 joins"),
        (
            "a member that lost its disk while the others are stopped",
            [HasData, HasData, Empty],
            "node1 plain, node2 plain, node3 (etcd-quorum-first host=node3)",
        ),
        (
            "two that lost their disks, and the third reports that they had voted",
            [Lists(ALL), Empty, Empty],
            "node1 plain, node2 (etcd-member-lost-data component=etcd host=node2), node3 (etcd-member-lost-data component=etcd host=node3)",
        ),
        (
            "two whose hosts were replaced, while the third is stopped",
            [Stopped, Empty, Empty],
            "node1 plain, node2 (etcd-quorum-first host=node2), node3 (etcd-quorum-first host=node3)",
        ),
        (
            "two that lost their disks, while the third is stopped",
            [Stopped, DataLost, DataLost],
            "node1 plain, node2 (etcd-data-gone component=etcd host=node2 path=/var/lib/etcd/quorate), \
             node3 (etcd-data-gone component=etcd host=node3 path=/var/lib/etcd/quorate)",
        ),
        (
            "disks that are not mounted, alongside a replaced host",
            [DataLost, DataLost, Empty],
            "node1 (etcd-data-gone component=etcd host=node1 path=/var/lib/etcd/quorate), \
             node2 (etcd-data-gone component=etcd host=node2 path=/var/lib/etcd/quorate), node3 (etcd-quorum-first host=node3)",
        ),
    ];
    for (case, hosts, expected) in cases {
        assert_eq!(starts(Preset::ThreeNode, hosts), *expected, "{case}");
    }
}

#[test]
fn an_etcd_member_is_recovered_alone_only_if_no_quorum_is_possible() {
    const ALL: &[&str] = &["node1", "node2", "node3"];
    let with_node1 = |hosts: [MemberState; 3]| starts_with_recovery(Preset::ThreeNode, &hosts, Some("node1"));
    let plain = "node1 plain, node2 plain, node3 plain";
    assert_eq!(
        with_node1([HasData, HasData, HasData]),
        plain,
        "after a power cut they are starting, and no member answers yet"
    );
    assert_eq!(with_node1([Lists(ALL), Lists(ALL), Lists(ALL)]), plain, "it was meant for the database");
    assert_eq!(with_node1([HasData, Absent, HasData]), "node1 plain, node3 plain");
    assert!(with_node1([Stopped, Empty, Empty]).starts_with("node1 goes on alone, node2 (etcd-recovery-follows"));
    assert!(with_node1([Lists(ALL), Empty, Empty]).starts_with("node1 goes on alone"));
}

#[test]
fn an_interrupted_restore_resumes_only_on_request() {
    const ALL: &[&str] = &["node1", "node2", "node3"];
    let refused = "node1 (etcd-restore-unfinished host=node1)";
    let waits = "(etcd-recovery-follows host=node1)";
    assert_eq!(
        starts(Preset::ThreeNode, &[LocalOnly, DataLost, DataLost]),
        format!("{refused}, node2 {waits}, node3 {waits}")
    );
    assert_eq!(starts(Preset::Single, &[LocalOnly]), refused);
    assert!(
        starts_with_recovery(Preset::ThreeNode, &[LocalOnly, DataLost, DataLost], Some("node1"))
            .starts_with("node1 goes on alone")
    );
    assert_eq!(starts_with_recovery(Preset::Single, &[LocalOnly], Some("node1")), "node1 goes on alone");
    let outlived = starts(Preset::ThreeNode, &[LocalOnly, Lists(ALL), Lists(ALL)]);
    assert_eq!(outlived, "node1 joins, node2 plain, node3 plain", "the others went on without it");
    let two_of_five = [LocalOnly, Lists(FIVE), Empty, Empty, Empty];
    assert!(start_summary(five_members(), &two_of_five, None).starts_with(refused), "one that answers is no quorum");
    assert!(start_summary(five_members(), &two_of_five, Some("node1")).starts_with("node1 goes on alone"));
}

#[test]
fn split_brain_is_resolved_only_by_the_operators_choice() {
    const ALL: &[&str] = &["node1", "node2", "node3"];
    let split = [Alone, Lists(ALL), Lists(ALL)];
    let with = |host| starts_with_recovery(Preset::ThreeNode, &split, host);
    assert_eq!(with(None).matches("(etcd-two-clusters one=node1 other=node2)").count(), 3);
    assert_eq!(with(Some("node3")), "node1 clears, node2 plain, node3 plain");
    assert_eq!(with(Some("node1")), "node1 plain, node2 clears, node3 clears");
    let outvoted = starts(Preset::ThreeNode, &[Lists(ALL), Alone, DataLost]);
    assert_eq!(outvoted, "node1 clears, node2 plain, node3 joins", "one of three is no cluster");
    assert!(starts(Preset::ThreeNode, &[Absent, DataLost, DataLost]).contains("etcd-data-elsewhere absent=node1"));
}

const FIVE: &[&str] = &["node1", "node2", "node3", "node4", "node5"];

#[test]
fn all_voters_without_data_are_removed_before_one_rejoins() {
    assert_eq!(
        start_summary(five_members(), &[Lists(FIVE), DataLost, Lists(FIVE), DataLost, Lists(FIVE)], None),
        "node1 plain, node2 etcdLeave:node4 and joins, node3 plain, node4 joins after node2, node5 plain"
    );
}

#[test]
fn a_damaged_member_rejoins_and_is_a_recovery_source_only_as_the_last_copy() {
    const ALL: &[&str] = &["node1", "node2", "node3"];
    let waits = "node1 (etcd-damaged evidence=hash)";
    assert_eq!(starts(Preset::ThreeNode, &[Damaged, Lists(ALL), Lists(ALL)]), "node1 joins, node2 plain, node3 plain");
    assert_eq!(starts(Preset::ThreeNode, &[Damaged, Stopped, Stopped]), format!("{waits}, node2 plain, node3 plain"));
    assert!(starts_with_recovery(Preset::ThreeNode, &[Damaged, Stopped, Empty], Some("node1")).starts_with(waits));
    let last_copy = [Damaged, Empty, Absent];
    assert!(starts(Preset::ThreeNode, &last_copy).starts_with(waits));
    assert_eq!(
        starts_with_recovery(Preset::ThreeNode, &last_copy, Some("node1")),
        "node1 goes on alone, node2 (etcd-recovery-follows host=node1)"
    );
}

#[test]
fn a_single_member_bootstraps_only_on_a_new_host() {
    let cases = [
        ("a new host", Empty, "node1 founds"),
        ("with data", HasData, "node1 plain"),
        (
            "a disk that is not mounted",
            DataLost,
            "node1 (etcd-data-gone component=etcd host=node1 path=/var/lib/etcd/quorate)",
        ),
        ("not reached", Absent, ""),
    ];
    for (case, host, expected) in cases {
        assert_eq!(starts(Preset::Single, &[host]), expected, "{case}");
    }
}

/// The refusals and unknown members when a changed cluster file is applied to the running three-node example.
fn plan_file_change(change: impl Fn(String) -> String) -> (String, Vec<String>) {
    let before = cluster(Preset::ThreeNode);
    let after = model::parse(&change(model::preset(Preset::ThreeNode).to_owned())).unwrap();
    let etcd = components::by_id("etcd").unwrap();
    let entry = |host: &model::Host| EtcdMember {
        id: host.name.to_string(),
        name: host.name.to_string(),
        peer_urls: vec![format!("https://{}:2380", host.address)],
        client_urls: vec![format!("https://{}:2379", host.address)],
        learner: false,
    };
    let member_list: Vec<_> = etcd.hosts(&before).into_iter().map(entry).collect();
    let mut seen: BTreeMap<_, _> = after.hosts.iter().map(|h| (h.name.clone(), facts(h))).collect();
    for member in etcd.hosts(&after) {
        let runs = before.hosts.iter().any(|h| h.address == member.address);
        for query in etcd.queries(&after, member) {
            let fact = match &query {
                FactQuery::Exists(path) if path.ends_with(components::ETCD_LOCAL_ONLY) => Fact::Exists(false),
                FactQuery::Exists(_) => Fact::Exists(runs),
                FactQuery::EtcdMembers { .. } if runs => Fact::EtcdMembers(Ok(member_list.clone())),
                FactQuery::EtcdMembers { .. } => Fact::EtcdMembers(Err("connection refused".to_owned())),
                _ => continue,
            };
            seen.get_mut(&member.name).unwrap().answers.insert(query.key(), fact);
        }
    }
    let membership = etcd.membership().plan(ClusterFacts { cluster: &after, facts: &seen, recover_with: None });
    let refused = |(host, start): (&model::HostName, &Start)| match start {
        Start::Refused(note) => Some(format!("{host} {}", note.code)),
        _ => None,
    };
    (membership.starts.iter().filter_map(refused).collect::<Vec<_>>().join(", "), membership.unknown_members)
}

#[test]
fn renamed_moved_and_unknown_members_are_refused() {
    let none: [&str; 0] = [];
    assert_eq!(plan_file_change(|text| text), (String::new(), vec![]));
    let (refused, unknown_members) = plan_file_change(|text| text.replace("node3", "omega"));
    assert_eq!(
        (refused.as_str(), unknown_members.as_slice()),
        ("omega etcd-member-renamed", none.map(String::from).as_slice())
    );
    let (refused, unknown_members) = plan_file_change(|text| text.replace("10.88.0.13", "10.88.0.23"));
    assert_eq!((refused.as_str(), unknown_members.len()), ("node3 etcd-member-moved", 0));
    let (refused, unknown_members) =
        plan_file_change(|text| text.replace("node3", "node4").replace("10.88.0.13", "10.88.0.14"));
    assert_eq!((refused.as_str(), unknown_members), ("node4 etcd-join-needs-all", vec!["node3".to_owned()]));
}

/// Adds two hosts to a running cluster of three. `seen` returns their existing member entries.
fn plan_two_joins(seen: impl Fn(&model::Host) -> Option<EtcdMember>, with_data: &[&str]) -> components::MembershipPlan {
    let before = cluster(Preset::ThreeNode);
    let more = "  hosts:\n    - { name: node4, address: 10.88.0.14, roles: [control] }\n    \
                - { name: node5, address: 10.88.0.15, roles: [control] }\n";
    let after = model::parse(&model::preset(Preset::ThreeNode).replace("  hosts:\n", more)).unwrap();
    let etcd = components::by_id("etcd").unwrap();
    let entry = |host: &model::Host, name: &str, learner| EtcdMember {
        id: format!("id-{}", host.name),
        name: name.to_owned(),
        peer_urls: vec![format!("https://{}:2380", host.address)],
        client_urls: if name.is_empty() { vec![] } else { vec![format!("https://{}:2379", host.address)] },
        learner,
    };
    let mut member_list: Vec<_> = etcd.hosts(&before).into_iter().map(|h| entry(h, h.name.as_str(), false)).collect();
    member_list.extend(after.hosts.iter().filter_map(&seen));
    let mut facts: BTreeMap<_, _> = after.hosts.iter().map(|h| (h.name.clone(), facts(h))).collect();
    for member in etcd.hosts(&after) {
        let runs = before.host(&member.name).is_some();
        for query in etcd.queries(&after, member) {
            let fact = match &query {
                FactQuery::Exists(path) if path.ends_with(components::ETCD_LOCAL_ONLY) => Fact::Exists(false),
                FactQuery::Exists(_) => Fact::Exists(runs || with_data.contains(&member.name.as_str())),
                FactQuery::EtcdMembers { .. } if runs => Fact::EtcdMembers(Ok(member_list.clone())),
                FactQuery::EtcdMembers { .. } => Fact::EtcdMembers(Err("a learner".to_owned())),
                _ => continue,
            };
            facts.get_mut(&member.name).unwrap().answers.insert(query.key(), fact);
        }
    }
    etcd.membership().plan(ClusterFacts { cluster: &after, facts: &facts, recover_with: None })
}

fn start_actions(membership: &components::MembershipPlan, host: &str) -> (bool, Vec<String>) {
    let host = model::HostName::from(host);
    let joins = matches!(membership.starts.get(&host), Some(Start::WithFlags { .. }));
    (joins, membership.after_start.get(&host).into_iter().flatten().map(Resource::key).collect())
}

#[test]
fn new_members_join_one_at_a_time_as_learners_and_are_promoted() {
    let member = |host: &model::Host, name: &str, learner| EtcdMember {
        id: "7".to_owned(),
        name: name.to_owned(),
        peer_urls: vec![format!("https://{}:2380", host.address)],
        client_urls: if name.is_empty() { vec![] } else { vec!["https://x:2379".to_owned()] },
        learner,
    };
    let votes = |name: &str| vec![format!("etcdVote:{name}")];
    let new = plan_two_joins(|_| None, &[]);
    assert_eq!(
        (start_actions(&new, "node4"), start_actions(&new, "node5")),
        ((true, votes("node4")), (true, votes("node5")))
    );
    let Some(Start::WithFlags { after, .. }) = new.starts.get(&"node5".into()) else { panic!() };
    assert_eq!(after, &[model::HostName::from("node4")]);
    assert_eq!(new.remarks[0].to_string(), "plan-etcd-joins hosts=node4, node5");
    // Runs that were interrupted after the member was added, and before it was promoted.
    let added = plan_two_joins(|h| (h.name.as_str() == "node4").then(|| member(h, "", true)), &[]);
    assert_eq!(start_actions(&added, "node4"), (true, votes("node4")));
    let unpromoted = plan_two_joins(|h| (h.name.as_str() == "node4").then(|| member(h, "node4", true)), &["node4"]);
    assert_eq!(
        (start_actions(&unpromoted, "node4"), start_actions(&unpromoted, "node5").0),
        ((false, votes("node4")), true)
    );
    // A learner that was added, never started, and is not in the cluster file.
    let unknown_learner = EtcdMember {
        id: "9".to_owned(),
        name: String::new(),
        peer_urls: vec!["https://10.88.0.99:2380".to_owned()],
        client_urls: vec![],
        learner: true,
    };
    let with_unknown_learner = plan_two_joins(|h| (h.name.as_str() == "node1").then(|| unknown_learner.clone()), &[]);
    assert!(with_unknown_learner.unknown_members.is_empty());
    assert!(with_unknown_learner.after_start.values().flatten().any(|action| action.key() == "etcdLeave:"));
    // The data of a previously removed member is useless.
    assert_eq!(start_actions(&plan_two_joins(|_| None, &["node4"]), "node4"), (true, votes("node4")));
}
