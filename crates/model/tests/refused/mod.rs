//! Invalid files: the problems that are reported, their positions, and that none reveals a secret.

mod bootstrap;
mod compose;
mod databases;
mod endpoints;
mod failure_model;
mod file;
mod hosts;
mod install;
mod kubernetes;
mod node_sources;
mod quorum;
mod service_addresses;
mod services;
mod typos;
mod warnings;

use model::{CODES, mask_secrets, parse};

/// A valid file that each case modifies. The expected positions in the cases refer to its lines.
const BASE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, database] }
  endpoints:
    - { name: platform, vip: 10.88.0.100 }
    - { name: database, vip: 10.88.0.101 }
  database: { galera: {} }
";

fn findings(text: &str) -> Vec<String> {
    let Err(problems) = parse(text) else { return Vec::new() };
    for p in &problems.0 {
        let code = CODES.iter().find(|c| c.id == p.code).expect("a known code");
        let (mut have, mut want): (Vec<&str>, Vec<&str>) = (p.args.keys().copied().collect(), code.args.to_vec());
        have.sort_unstable();
        want.sort_unstable();
        assert_eq!(have, want, "arguments of {}", p.code);
        assert!(text.is_char_boundary(p.span.offset) && p.span.offset + p.span.len <= text.len(), "span of {p}");
        assert!(!p.to_string().contains("hunter2"), "a secret is shown by {p}");
    }
    assert!(!problems.0.is_empty());
    problems.0.iter().map(ToString::to_string).collect()
}

/// Applies the replacements, each of which must match exactly once, and asserts the expected problems.
#[track_caller]
fn case(changes: &[(&str, &str)], expected: &[&str]) {
    let mut text = BASE.to_owned();
    for (from, to) in changes {
        assert_eq!(text.matches(from).count(), 1, "{from:?} must occur once");
        text = text.replacen(from, to, 1);
    }
    let found = findings(&text);
    assert_eq!(found, expected, "{text}");
    let shown = mask_secrets(&text);
    assert_eq!(shown.len(), text.len());
    assert!(!shown.contains("hunter2"), "a secret would be shown: {shown}");
}

const NODE1: &str = "{ name: node1, address: 10.88.0.11, roles: [control, gateway, database] }";
const NODE3: &str = "    - { name: node3, address: 10.88.0.13, roles: [control, gateway, database] }\n";
const PLATFORM: &str = "{ name: platform, vip: 10.88.0.100 }";
const DATABASE: &str = "{ name: database, vip: 10.88.0.101 }";

#[test]
fn the_base_file_is_valid() {
    case(&[], &[]);
}

#[test]
fn every_problem_code_has_a_test_case() {
    let cases = concat!(
        include_str!("bootstrap.rs"),
        include_str!("compose.rs"),
        include_str!("databases.rs"),
        include_str!("endpoints.rs"),
        include_str!("file.rs"),
        include_str!("hosts.rs"),
        include_str!("install.rs"),
        include_str!("kubernetes.rs"),
        include_str!("node_sources.rs"),
        include_str!("failure_model.rs"),
        include_str!("service_addresses.rs"),
        include_str!("services.rs"),
        include_str!("typos.rs"),
        include_str!("quorum.rs"),
    );
    for code in CODES {
        assert!(cases.contains(code.id), "no case for {}", code.id);
    }
}
