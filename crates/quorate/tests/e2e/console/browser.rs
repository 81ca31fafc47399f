//! The web console in Chromium. These tests provide the hosts; the steps are Playwright tests in `web/tests`.

use std::process::Command;

use crate::support::{Demo, HOSTS};

pub(super) const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");
const BACKUP: &str = "    backup: { to: { directory: { host: node1, path: /srv/backup } } }\n    schemas:\n";

/// Runs one Playwright file. Its output appears if it fails.
fn run_playwright(demo: &Demo, spec: &str) {
    run_playwright_with(demo, &[spec]);
}

pub(super) fn run_playwright_with(demo: &Demo, arguments: &[&str]) {
    let status = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../scripts/web"))
        .arg("test")
        .args(arguments)
        .env("QUORATE_PROGRAM", &demo.binary)
        .env("CONSOLE_LAB", demo.lab.name())
        .env("CONSOLE_CLUSTER_FILE", demo.file())
        .env("CONSOLE_STATE_HOME", demo.state())
        .status()
        .unwrap();
    assert!(status.success(), "{arguments:?} failed");
}

fn with_console(name: &str) -> Demo {
    let text = format!("{}  console: {{}}\n", model::preset(model::Preset::ThreeNode));
    Demo::deployed_as(name, &text, HOSTS.len())
}

fn with_backups(demo: Demo) -> Demo {
    demo.add_backups("    schemas:\n", BACKUP);
    demo.sh("node1", "mkdir /srv/backup");
    demo.apply().expect(0);
    demo
}

#[test]
fn the_console_deploys_a_cluster_from_an_empty_directory() {
    let demo = Demo::fresh("browser-deploy");
    run_playwright(&demo, "deploy.spec");
    demo.assert_both_vips_respond();
}

#[test]
fn the_console_survives_the_loss_of_its_host_and_of_the_quorum() {
    run_playwright(&with_console("browser-failover"), "failover.spec");
}

#[test]
fn every_page_passes_accessibility_checks_while_healthy_and_failing() {
    run_playwright(&with_backups(with_console("browser-pages")), "pages.spec");
}

#[test]
fn operations_obey_the_quorum_guard_and_are_recorded() {
    run_playwright(&with_backups(Demo::with("browser-operate", REPLICATION, HOSTS.len())), "operate.spec");
}

#[test]
fn a_dropped_table_is_found_and_restored_in_any_time_zone() {
    const SERVICE: &str = "  services:
    - name: shop
      hosts: [node2, node3]
      run: { command: [/bin/sleep, infinity], env: { DATABASE_URL: '{{ database.platform.url }}' } }
";
    let demo = Demo::with("browser-restore", &format!("{REPLICATION}{SERVICE}"), HOSTS.len());
    run_playwright(&with_backups(demo), "restore.spec");
}

#[test]
fn a_failed_run_shows_its_cause_and_marks_its_revision() {
    let demo = with_console("browser-runs");
    demo.add_backups("    schemas:\n", BACKUP);
    run_playwright(&demo, "runs.spec");
}
