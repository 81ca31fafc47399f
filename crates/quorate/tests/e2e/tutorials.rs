//! Runs the commands in docs/tutorials on lab hosts. Each page contains its expected exit codes and effects.

use std::process::Command;

#[track_caller]
fn follow(tutorial: &str) {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scripts/tutorials.py");
    let status = Command::new(script).args([env!("CARGO_BIN_EXE_quorate"), tutorial]).status().unwrap();
    assert!(status.success(), "docs/tutorials/{tutorial}.md: {status}");
}

#[test]
fn first_cluster() {
    follow("first-cluster");
}

#[test]
fn replace_host() {
    follow("replace-host");
}

#[test]
fn point_in_time() {
    follow("point-in-time");
}

#[test]
fn air_gapped() {
    follow("air-gapped");
}
