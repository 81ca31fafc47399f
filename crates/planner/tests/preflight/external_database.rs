//! Preflight checks of an external database.

use super::*;

type ExternalResult = Result<Box<ExternalFacts>, ExternalError>;

/// The findings, and the refusals for a deployed cluster, after `mutate` has changed these hosts' facts.
fn check_external(hosts: &[&str], mutate: impl Fn(&mut ExternalResult)) -> (Vec<String>, Vec<String>) {
    let cluster = model::parse(include_str!("../../../../examples/rainbond-5.17-external.yaml")).unwrap();
    let mut facts = healthy_facts(&cluster);
    for host in hosts {
        let query = components::external_query(&cluster, cluster.host(&HostName::from(*host)).unwrap()).unwrap();
        let Some(Fact::External(seen)) = facts_of(&mut facts, host).answers.get_mut(&query.key()) else {
            panic!("no fact")
        };
        mutate(seen);
    }
    let found = preflight(&cluster, &facts, &BTreeMap::new(), &BTreeMap::new());
    let refusals = external_refusals(&cluster, &facts, true);
    (found.iter().map(line).collect(), refusals.iter().map(line).collect())
}

const WITHOUT_REFERENCES: &str = "SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, DROP, INDEX";
const ALL: [&str; 3] = ["node1", "node2", "node3"];

#[test]
fn a_valid_external_database_has_no_findings() {
    assert_eq!(check_external(&[], |_| ()), (vec![], vec![]));
    let pattern = |seen: &mut ExternalResult| {
        let seen = seen.as_mut().unwrap();
        seen.grants =
            vec![Grant { privileges: format!("{WITHOUT_REFERENCES}, REFERENCES"), on: "%".to_owned() + ".*" }];
        seen.schemas.get_mut("region").unwrap().collation = "utf8mb4_bin".to_owned();
    };
    assert_eq!(check_external(&ALL, pattern).0, Vec::<String>::new());
}

#[test]
fn each_external_database_problem_has_its_own_finding() {
    type Case = (&'static str, fn(&mut ExternalFacts), &'static [&'static str]);
    let cases: &[Case] = &[
        (
            "another version",
            |s| s.version = "5.6.50-log".to_owned(),
            &[
                "Error - preflight-external-version database=mysql.example.com:3306 named=MySQL 5.7, 8.0 platform=rainbond platform-version=5.17 user=rainbond version=5.6.50-log",
            ],
        ),
        (
            "MariaDB behind its prefix",
            |s| s.version = "5.5.5-10.11.6-MariaDB".to_owned(),
            &[
                "Warning - preflight-external-unnamed database=mysql.example.com:3306 named=MySQL 5.7, 8.0 platform=rainbond platform-version=5.17 user=rainbond version=5.5.5-10.11.6-MariaDB",
            ],
        ),
        (
            "a replica",
            |s| s.read_only = true,
            &["Error - preflight-external-read-only database=mysql.example.com:3306 user=rainbond"],
        ),
        (
            "no encryption",
            |s| s.encrypted = false,
            &["Warning - preflight-external-plain database=mysql.example.com:3306 user=rainbond"],
        ),
        (
            "a schema that may be made",
            |s| {
                s.schemas.remove("region");
            },
            &[
                "Info - preflight-external-schema-created charset=utf8mb4 collate= database=mysql.example.com:3306 schema=region user=rainbond",
            ],
        ),
        (
            "a schema that may not",
            |s| {
                s.schemas.remove("region");
                s.grants.truncate(1);
            },
            &[
                "Error - preflight-external-schema-missing charset=utf8mb4 collate= database=mysql.example.com:3306 schema=region user=rainbond",
            ],
        ),
        (
            "no right to write in it",
            |s| s.grants[1].privileges = "SELECT, SHOW VIEW".to_owned(),
            &[
                "Error - preflight-external-schema-denied charset=utf8mb4 collate= database=mysql.example.com:3306 schema=region user=rainbond",
            ],
        ),
        (
            "rights that roles may give",
            |s| {
                s.grants.truncate(1);
                s.roles = true;
            },
            &[
                "Warning - preflight-external-privileges database=mysql.example.com:3306 privileges=SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, DROP, INDEX, REFERENCES schema=region user=rainbond",
            ],
        ),
        (
            "no foreign keys",
            |s| s.grants[1].privileges = WITHOUT_REFERENCES.to_owned(),
            &[
                "Error - preflight-external-privileges database=mysql.example.com:3306 privileges=REFERENCES schema=region user=rainbond",
            ],
        ),
        (
            "another character set",
            |s| s.schemas.get_mut("console").unwrap().charset = "utf8mb3".to_owned(),
            &[
                "Error - preflight-external-charset charset=utf8mb4 collate= collation=utf8mb4_0900_ai_ci database=mysql.example.com:3306 found=utf8mb3 schema=console user=rainbond",
            ],
        ),
    ];
    for (case, mutate, expected) in cases {
        let (found, refusals) = check_external(&ALL, |seen| mutate(seen.as_mut().unwrap()));
        assert_eq!(found, *expected, "{case}");
        assert_eq!(refusals, Vec::<String>::new(), "{case}: no reason to leave a cluster unrepaired");
    }
}

#[test]
fn an_external_database_is_checked_from_each_host() {
    let with_latency = |us| check_external(&["node2"], move |seen| seen.as_mut().unwrap().round_trip_us = us).0;
    assert_eq!(with_latency(5_000), Vec::<String>::new());
    assert_eq!(
        with_latency(7_250),
        ["Warning node2 preflight-external-distant database=mysql.example.com:3306 limit=5 took=7.3 user=rainbond"]
    );
    assert_eq!(
        with_latency(31_000),
        ["Error node2 preflight-external-far database=mysql.example.com:3306 limit=20 took=31.0 user=rainbond"]
    );
    let errors: [(ExternalError, &str, usize); 4] = [
        (ExternalError::Unreachable("no".into()), "preflight-external-unreachable", 0),
        (ExternalError::Denied("no".into()), "preflight-external-denied", 1),
        (ExternalError::NotFromHere("no".into()), "preflight-external-not-from-here", 0),
        (ExternalError::Refused("no".into()), "preflight-external-refuses", 0),
    ];
    for (error, code, refused) in errors {
        let (found, refusals) = check_external(&["node3"], |seen| *seen = Err(error.clone()));
        assert_eq!(found, [format!("Error node3 {code} database=mysql.example.com:3306 error=no user=rainbond")]);
        assert_eq!(refusals.len(), refused, "{code}");
    }
}
