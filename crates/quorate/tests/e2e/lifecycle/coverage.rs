//! Fails if a command that connects to the hosts has no stage.

use std::collections::BTreeSet;

use super::{DESTROY, STAGES};

/// Generated from the binary, and compared with it by `make test`.
const REFERENCE: &str = include_str!("../../../../../docs/reference/cli.md");
/// Every command that opens SSH connections has this option.
const SSH_OPTION: &str = "--accept-new-host-keys";

/// Commands that need Kubernetes, a platform or the bootstrap pair, with the tests that run them instead.
const TESTED_ELSEWHERE: [(&str, &str); 12] = [
    ("node fence", include_str!("../kubernetes/production/failover.rs")),
    ("kubeconfig", include_str!("../kubernetes/production/nodes.rs")),
    ("handover", include_str!("../platforms/mod.rs")),
    ("platform backup", include_str!("../kubernetes/install/versions.rs")),
    ("platform restore", include_str!("../kubernetes/install/versions.rs")),
    ("platform password", include_str!("../kubernetes/install/mod.rs")),
    ("bootstrap status", include_str!("../bootstrap/mod.rs")),
    ("bootstrap push", include_str!("../bootstrap/pair.rs")),
    ("bootstrap rollback", include_str!("../bootstrap/pair.rs")),
    ("bootstrap uploads", include_str!("../bootstrap/pair.rs")),
    ("bootstrap switch", include_str!("../bootstrap/mod.rs")),
    ("bootstrap failback", include_str!("../bootstrap/mod.rs")),
];

#[test]
fn every_command_that_connects_to_hosts_has_a_lifecycle_stage() {
    let sections = REFERENCE.split("\n#").filter(|section| section.contains(SSH_OPTION));
    let workflows: BTreeSet<_> = sections
        .filter_map(|section| Some(section.lines().next()?.split_once("quorate ")?.1.trim_matches('`')))
        .collect();
    let mut covered: BTreeSet<_> = STAGES.iter().flat_map(|stage| stage.4.split(", ")).chain([DESTROY]).collect();
    for (command, source) in TESTED_ELSEWHERE {
        assert!(source.contains(&format!("\"{}\"", command.replace(' ', "\", \""))), "no test runs `{command}`");
        covered.insert(command);
    }
    let unmatched = Vec::from_iter(workflows.symmetric_difference(&covered));
    assert!(unmatched.is_empty(), "add a stage for each new command, and remove obsolete ones: {unmatched:?}");
}
