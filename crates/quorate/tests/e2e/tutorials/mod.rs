//! Runs the demo and the commands in docs/tutorials on lab hosts. Each page has its expected exit codes and effects.

use std::process::Command;

use crate::support::CommandOutput;

#[track_caller]
fn follow(tutorial: &str) {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scripts/tutorials.py");
    let status = Command::new(script).args([env!("CARGO_BIN_EXE_quorate"), tutorial]).status().unwrap();
    assert!(status.success(), "docs/tutorials/{tutorial}.md: {status}");
}

#[test]
fn the_first_cluster_tutorial_works() {
    follow("first-cluster");
}

#[test]
fn the_replace_host_tutorial_works() {
    follow("replace-host");
}

#[test]
fn the_point_in_time_recovery_tutorial_works() {
    follow("point-in-time");
}

#[test]
fn the_air_gapped_tutorial_works() {
    follow("air-gapped");
}

#[test]
fn the_demo_prints_no_error() {
    let mut demo = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../demo/run"));
    let ended =
        CommandOutput::from(demo.env("QUORATE_PROGRAM", env!("CARGO_BIN_EXE_quorate")).output().unwrap()).expect(0);
    // The shell prefixes its own errors with the script's name and a line number.
    let is_error = |line: &&str| line.contains("run: line ") || line.to_lowercase().starts_with("error");
    let errors: Vec<_> = ended.stdout.lines().chain(ended.stderr.lines()).filter(is_error).collect();
    assert!(errors.is_empty(), "{errors:#?}");
}
