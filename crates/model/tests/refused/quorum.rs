//! Member counts that do not improve a quorum.

use crate::refused::{NODE1, NODE3, case};

#[test]
fn even_quorums_and_unsupported_host_counts_are_refused() {
    case(
        &[(NODE3, "")],
        &[
            "9:50 etcd-even fewer=1 members=2 more=3 more-survives=1 need=2 survives=0",
            "13:23 galera-even count=2 fewer=1 more=3 need=2 survives=0",
        ],
    );
    case(
        &[("  endpoints:", "    - { name: node4, address: 10.88.0.14, roles: [control] }\n  endpoints:")],
        &["11:50 etcd-even fewer=3 members=4 more=5 more-survives=2 need=3 survives=1"],
    );
    case(
        &[(
            "  endpoints:",
            "    - { name: node4, address: 10.88.0.14, roles: [etcd, database] }\n    - { name: node5, address: 10.88.0.15, roles: [etcd] }\n  endpoints:",
        )],
        &[
            "12:50 etcd-even fewer=1 members=2 more=3 more-survives=1 need=2 survives=0",
            "16:23 galera-even count=4 fewer=3 more=5 need=3 survives=1",
        ],
    );
    let hosts = |n: usize, role: &str| -> String {
        (0..n).map(|i| format!("    - {{ name: x{i}, address: 10.88.0.{}, roles: [{role}] }}\n", i + 110)).collect()
    };
    case(&[("  endpoints:", &format!("{}  endpoints:", hosts(11, "etcd")))], &["21:49 etcd-too-many members=11"]);
    case(&[("  endpoints:", &format!("{}  endpoints:", hosts(1, "compute")))], &["11:48 compute-too-few count=1"]);
    case(&[("  endpoints:", &format!("{}  endpoints:", hosts(2, "compute")))], &[]);
    for (compute, platform, expected) in [
        (101, "", &[][..]),
        (101, "  platform: { kind: rainbond, version: 5.17 }\n", &[]),
        (100, "  platform: { kind: rainbond, version: 5.1 }\n", &[]),
        (101, "  platform: { kind: rainbond, version: 5.1 }\n", &["111:50 compute-too-many count=101"]),
    ] {
        case(&[("  endpoints:", &format!("{}{platform}  endpoints:", hosts(compute, "compute")))], expected);
    }
    // A cluster with one etcd member is not highly available, so one compute host is enough.
    let single = [
        (NODE3, ""),
        ("galera", "single"),
        (NODE1, "{ name: node1, address: 10.88.0.11, roles: [control, compute, gateway] }"),
    ];
    let node2 = (
        "node2, address: 10.88.0.12, roles: [control, gateway, database]",
        "node2, address: 10.88.0.12, roles: [database]",
    );
    case(&[single[0], single[1], single[2], node2], &[]);
    let roles = "{ name: node1, address: 10.88.0.11, roles: [gateway, database] }";
    case(
        &[
            (NODE3, ""),
            ("galera", "single"),
            (NODE1, roles),
            (
                "node2, address: 10.88.0.12, roles: [control, gateway, database]",
                "node2, address: 10.88.0.12, roles: [build]",
            ),
        ],
        &["8:5 etcd-none"],
    );
    case(&[("  database: {", "  etcd: { version: '3.5' }\n  database: {")], &["14:20 etcd-version version=3.5"]);
}

/// An arbitrator is allowed only with an even number of database hosts, where it makes the number of votes odd.
#[test]
fn an_arbitrator_requires_an_even_member_count_and_a_separate_host() {
    let with = |name: &str| format!("galera: {{ arbitrator: {name} }}");
    let two = (
        "{ name: node3, address: 10.88.0.13, roles: [control, gateway, database] }",
        "{ name: node3, address: 10.88.0.13, roles: [control] }",
    );
    case(&[two, ("galera: {}", &with("node3"))], &[]);
    case(&[two, ("galera: {}", &with("node2"))], &["14:37 arbitrator-has-data name=node2"]);
    case(&[two, ("galera: {}", &with("nodo3"))], &["14:37 arbitrator-host expected=node3 name=nodo3 nearest=node3"]);
    let fourth = ("  endpoints:", "    - { name: node4, address: 10.88.0.14, roles: [build] }\n  endpoints:");
    case(
        &[fourth, ("galera: {}", &with("node4"))],
        &["15:37 arbitrator-odd count=3 need=3 survives=1 votes=4 without=1"],
    );
    let four = "    - { name: node4, address: 10.88.0.14, roles: [database] }\n    - { name: node5, address: 10.88.0.15, roles: [build] }\n  endpoints:";
    case(&[("  endpoints:", four), ("galera: {}", &with("node5"))], &[]);
    let one = (
        "node2, address: 10.88.0.12, roles: [control, gateway, database]",
        "node2, address: 10.88.0.12, roles: [control, gateway]",
    );
    case(&[two, one, ("galera: {}", &with("node3"))], &["14:23 galera-too-few count=1"]);
}
