//! Ctrl-C during a drill.

use std::process::Command;
use std::time::Duration;

use crate::support::{CommandOutput, Demo, eventually};

/// The fault of the only test ends early, so the drill has shown nothing.
pub fn an_interrupted_drill_does_not_pass(demo: &Demo) {
    let drill = demo.spawn(&["drill", "--yes", "--json", "--hold", "120", "--fault", "stop etcd node3"]);
    let is_stopped = || demo.sh("node3", "systemctl is-active etcd || true").trim() == "inactive";
    eventually("the fault is injected", Duration::from_secs(120), is_stopped);
    assert!(Command::new("kill").args(["-INT", &drill.id().to_string()]).status().unwrap().success());
    let report = CommandOutput::from(drill.wait_with_output().unwrap()).expect(1).json();
    assert_eq!(report["trials"][0]["outcome"]["notRun"]["code"], "drill-stopped", "{report:#}");
    let history = demo.run(&["history", "--json"]).expect(0).stdout;
    assert!(history.contains("history-action-interrupted"), "{history}");
}
