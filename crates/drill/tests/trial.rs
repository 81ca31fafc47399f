//! The `--fault` syntax: every valid form, the errors, and the default trials of a drill.

use drill::{AllowedMethods, InjectionMethod, ParseFaultError, Trial, parse, trials};
use model::{Cluster, HostName, Preset, preset};
use proptest::prelude::*;
use survival::Loss;
use wire::Fault;
use wire::fault::Direction;

const NOTHING: AllowedMethods = AllowedMethods { lab: false, power: false };
const LAB: AllowedMethods = AllowedMethods { lab: true, power: false };
const ALL: AllowedMethods = AllowedMethods { lab: true, power: true };

fn cluster(kind: Preset) -> Cluster {
    model::parse(preset(kind)).unwrap()
}

fn three_nodes() -> Cluster {
    cluster(Preset::ThreeNode)
}

/// A trial in one line: its faults, its losses, and the sides of its partition.
fn describe(trial: &Trial) -> String {
    let how = |how: &InjectionMethod| match how {
        InjectionMethod::Kill => "kill".to_owned(),
        InjectionMethod::Pause => "pause".to_owned(),
        InjectionMethod::Fault(Fault::Reset) => "reset".to_owned(),
        InjectionMethod::Fault(Fault::Kill { unit }) => format!("kill {unit}"),
        InjectionMethod::Fault(Fault::Freeze { unit }) => format!("freeze {unit}"),
        InjectionMethod::Fault(Fault::Stop { unit }) => format!("stop {unit}"),
        InjectionMethod::Fault(Fault::Fill { directory }) => format!("fill {}", directory.display()),
        InjectionMethod::Fault(Fault::CutLink { address, .. }) => format!("cut {address}"),
        InjectionMethod::Fault(
            fault @ (Fault::Impair { .. }
            | Fault::Stall { .. }
            | Fault::ExhaustInodes { .. }
            | Fault::ReadLock
            | Fault::Setting { .. }),
        ) => fault.note().to_string(),
        InjectionMethod::Fault(Fault::Cut(cut)) => {
            assert_eq!((&cut.from[..], cut.except_ssh_of), (&[][..], None));
            let direction = match cut.direction {
                Direction::Both => "both",
                Direction::In => "in",
                Direction::Out => "out",
            };
            format!("cut {direction}")
        }
    };
    let faults = trial.faults.iter().map(|s| format!("{}: {}", s.host, how(&s.how))).collect::<Vec<_>>().join(", ");
    let losses = trial.losses.iter().map(Loss::to_string).collect::<Vec<_>>().join(", ");
    let names = |hosts: &[HostName]| hosts.iter().map(HostName::as_str).collect::<Vec<_>>().join("+");
    let groups = trial.partition.as_ref().map(|p| format!("{} | {}", names(&p.near), names(&p.far)));
    [faults, losses, groups.unwrap_or_default()].join("; ")
}

/// Each form, with the trial that it parses to.
const FORMS: [(&str, &str); 16] = [
    ("kill host node2", "node2: kill; host node2; "),
    ("pause host node2", "node2: pause; host node2; "),
    ("reset host node2", "node2: reset; host node2; "),
    ("cut host node2", "node2: cut both; host node2; "),
    ("cut host node2 in", "node2: cut in; host node2; "),
    ("cut host node2 out", "node2: cut out; host node2; "),
    ("cut node1 from node2,node3", "; host node1; node1 | node2+node3"),
    ("cut node1,node2 from node3", "; host node1, host node2; node1+node2 | node3"),
    ("stop etcd node2", "node2: stop etcd.service; etcd node2; "),
    ("freeze vip node1", "node1: freeze keepalived.service; vip node1; "),
    ("stop galera node3", "node3: stop mariadb.service; galera node3; "),
    ("fill galera node3", "node3: fill /var/lib/mysql; galera node3; "),
    ("kill galera node2", "node2: kill mariadb.service; ; "),
    ("kill host node1 + kill host node2", "node1: kill, node2: kill; host node1, host node2; "),
    (
        "stop etcd node1 + freeze vip node1",
        "node1: stop etcd.service, node1: freeze keepalived.service; etcd node1, vip node1; ",
    ),
    (
        "cut node1 from node2,node3 + stop etcd node2",
        "node2: stop etcd.service; host node1, etcd node2; node1 | node2+node3",
    ),
];

#[test]
fn every_fault_syntax_form_parses() {
    for (text, expected) in FORMS {
        let trial = parse(text, &three_nodes(), ALL).unwrap();
        assert_eq!(describe(&trial), expected, "{text}");
        assert_eq!(trial.name, text);
    }
}

#[test]
fn extra_whitespace_is_ignored() {
    let cluster = three_nodes();
    let spaced = parse("  stop   etcd node1+cut  host node2 ", &cluster, NOTHING).unwrap();
    assert_eq!(describe(&spaced), describe(&parse("stop etcd node1 + cut host node2", &cluster, NOTHING).unwrap()));
}

#[test]
fn faults_for_real_hosts_parse_without_a_lab() {
    for (text, expected) in FORMS.iter().filter(|(t, _)| !["kill host", "pause", "reset"].iter().any(|f| t.contains(f)))
    {
        assert_eq!(describe(&parse(text, &three_nodes(), NOTHING).unwrap()), *expected, "{text}");
    }
}

#[test]
fn invalid_faults_return_specific_errors() {
    use ParseFaultError::{
        DuplicateHost, HostOnBothSides, LabOnly, MultiplePartitions, ResetNotAllowed, Syntax, UnknownComponent,
        UnknownHost, UnsupportedFault,
    };
    let grammar = |text: &str| Syntax(text.to_owned());
    let host = |name: &str| UnknownHost { name: name.to_owned(), hosts: "node1, node2, node3".to_owned() };
    let component = |component: &str| UnknownComponent {
        component: component.to_owned(),
        host: "node1".to_owned(),
        running: "etcd, galera, agent, balancer, gateway, vip".to_owned(),
    };
    let verb = |verb: &str, component: &str| UnsupportedFault {
        component: component.to_owned(),
        host: "node1".to_owned(),
        verb: verb.to_owned(),
    };
    let cases: Vec<(&str, AllowedMethods, ParseFaultError)> = vec![
        ("", ALL, grammar("")),
        ("kill", ALL, grammar("kill")),
        ("kill node1", ALL, grammar("kill node1")),
        ("kill host", ALL, grammar("kill host")),
        ("kill host node1 now", ALL, grammar("kill host node1 now")),
        ("freeze host node1", ALL, grammar("freeze host node1")),
        ("cut host node1 sideways", ALL, grammar("cut host node1 sideways")),
        ("cut host node1 in out", ALL, grammar("cut host node1 in out")),
        // The third word is a host, after any verb but those above.
        ("cut node1 from", ALL, host("from")),
        ("kill host node1 +", ALL, grammar("")),
        ("+ kill host node1", ALL, grammar("")),
        ("kill host node9", ALL, host("node9")),
        ("stop etcd node9", ALL, host("node9")),
        ("cut node1 from node2,node9", ALL, host("node9")),
        ("cut node1, from node2", ALL, host("")),
        ("stop mariadb node1", ALL, component("mariadb")),
        ("stop names node1", ALL, component("names")),
        ("stop nonsense node1", ALL, component("nonsense")),
        ("fill vip node1", ALL, verb("fill", "vip")),
        ("cut etcd node1", ALL, verb("cut", "etcd")),
        ("dance etcd node1", ALL, verb("dance", "etcd")),
        ("kill host node1", NOTHING, LabOnly("kill host".to_owned())),
        ("pause host node1", NOTHING, LabOnly("pause host".to_owned())),
        ("reset host node1", NOTHING, ResetNotAllowed),
        ("reset host node1", LAB, ResetNotAllowed),
        ("cut node1 from node1", ALL, HostOnBothSides("node1".to_owned())),
        ("cut node1,node2 from node3,node2", ALL, HostOnBothSides("node2".to_owned())),
        ("cut node1 from node3 + cut node2 from node3", ALL, MultiplePartitions),
        ("kill host node1 + kill host node1", ALL, DuplicateHost("node1".to_owned())),
        ("stop etcd node1 + reset host node1", ALL, DuplicateHost("node1".to_owned())),
        ("stop etcd node1 + stop etcd node1", ALL, DuplicateHost("node1".to_owned())),
    ];
    for (text, allowed, expected) in cases {
        assert_eq!(parse(text, &three_nodes(), allowed), Err(expected), "{text:?}");
    }
}

#[test]
fn the_examples_in_the_syntax_error_parse() {
    let message = ParseFaultError::Syntax(String::new()).to_string();
    let examples = message.split("examples: ").nth(1).unwrap().split(';').next().unwrap();
    for part in examples.trim().split(", ") {
        // An option in brackets is left out.
        let text = part.split(" [").next().unwrap();
        let cluster = if text.contains("link/") { cluster(Preset::Networks) } else { three_nodes() };
        assert!(parse(text, &cluster, ALL).is_ok(), "{text}");
    }
}

#[test]
fn a_component_fault_is_valid_only_on_hosts_that_run_the_component() {
    let five = cluster(Preset::FiveNode);
    assert!(parse("stop galera node4", &five, ALL).is_ok());
    let refused = parse("stop galera node1", &five, ALL);
    assert!(
        matches!(&refused, Err(ParseFaultError::UnknownComponent { running, .. }) if !running.contains("galera")),
        "{refused:?}"
    );
    let single = cluster(Preset::Single);
    assert!(parse("stop mariadb node1", &single, ALL).is_ok());
    assert!(matches!(parse("stop galera node1", &single, ALL), Err(ParseFaultError::UnknownComponent { .. })));
}

/// Each case has the number of hosts, of components on hosts, and of pairs of hosts.
#[test]
fn trials_cover_every_single_failure_and_optionally_every_host_pair() {
    let cases = [
        (Preset::Single, 1, 6, 0),
        // etcd, galera, agent, balancer, gateway and vip on each of three.
        (Preset::ThreeNode, 3, 18, 3),
        // etcd, galera, gateway and vip on three each, the balancer on the two that may hold its address, the agent on all.
        (Preset::FiveNode, 5, 19, 10),
    ];
    for (kind, hosts, components, pairs) in cases {
        let cluster = cluster(kind);
        let count = |order, with| trials(&cluster, order, with, LAB).len();
        let found = [count(1, false), count(1, true), count(2, false), count(2, true)];
        assert_eq!(found, [hosts, hosts + components, hosts + pairs, hosts + components + pairs], "{kind:?}");
    }
}

#[test]
fn host_trials_use_the_most_severe_available_method() {
    let verbs = |allowed| {
        let all = trials(&three_nodes(), 2, false, allowed);
        all.iter().map(|t| t.name.split(' ').next().unwrap().to_owned()).collect::<std::collections::BTreeSet<_>>()
    };
    for (allowed, verb) in
        [(ALL, "kill"), (LAB, "kill"), (AllowedMethods { lab: false, power: true }, "reset"), (NOTHING, "cut")]
    {
        assert_eq!(Vec::from_iter(verbs(allowed)), [verb], "{allowed:?}");
    }
}

#[test]
fn names_of_trials_parse_back_to_the_same_trial() {
    for kind in [Preset::Single, Preset::ThreeNode, Preset::FiveNode] {
        let cluster = cluster(kind);
        for allowed in [NOTHING, LAB, AllowedMethods { lab: false, power: true }, ALL] {
            for trial in trials(&cluster, 2, true, allowed) {
                assert_eq!(parse(&trial.name, &cluster, allowed).as_ref(), Ok(&trial), "{}", trial.name);
            }
        }
    }
    for (text, _) in FORMS {
        let trial = parse(text, &three_nodes(), ALL).unwrap();
        assert_eq!(parse(&trial.name, &three_nodes(), ALL), Ok(trial));
    }
}

#[test]
fn only_pauses_freezes_and_partitions_may_duplicate_a_vip() {
    for (text, _) in FORMS {
        let expected = ["pause", "cut", "freeze"].iter().any(|verb| text.contains(verb));
        assert_eq!(parse(text, &three_nodes(), ALL).unwrap().may_duplicate_vip(), expected, "{text}");
    }
}

/// Keywords of the grammar in any order, mixed with arbitrary text.
fn texts() -> impl Strategy<Value = String> {
    let word = prop_oneof![
        prop::sample::select(vec![
            "kill",
            "pause",
            "reset",
            "cut",
            "stop",
            "freeze",
            "fill",
            "host",
            "from",
            "in",
            "out",
            "+",
            ",",
            "node1",
            "node2",
            "node1,node3",
            "etcd",
            "galera",
            "vip",
        ])
        .prop_map(str::to_owned),
        any::<String>(),
    ];
    prop::collection::vec(word, 0..9).prop_map(|words| words.join(" "))
}

proptest! {
    #[test]
    fn parsing_never_panics(text in prop_oneof![any::<String>(), texts()], lab: bool, power: bool) {
        let (cluster, allowed) = (three_nodes(), AllowedMethods { lab, power });
        match parse(&text, &cluster, allowed) {
            // Every valid trial injects a fault, and its name parses to the same trial.
            Ok(trial) => {
                prop_assert!(!trial.faults.is_empty() || trial.partition.is_some());
                prop_assert_eq!(parse(&trial.name, &cluster, allowed), Ok(trial));
            }
            Err(error) => prop_assert!(!error.to_string().is_empty()),
        }
    }
}

#[test]
fn cutting_a_service_network_link_is_a_separate_trial() {
    let cluster = cluster(Preset::Networks);
    let trial = parse("cut link/service node2", &cluster, NOTHING).unwrap();
    assert_eq!(trial.losses, [Loss::Component { component: "link/service".into(), host: "node2".into() }]);
    assert!(describe(&trial).starts_with("node2: cut 10.88.1.12"), "{}", describe(&trial));
    assert!(trials(&cluster, 1, true, NOTHING).contains(&trial));
    assert!(parse("cut link/management node2", &cluster, NOTHING).is_err());
}
