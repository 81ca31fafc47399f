//! The features of a production cluster. Deploying takes minutes, so they run as stages on shared clusters.
//!
//! To debug, select stages with `STAGES=audit,oidc`, keep the lab with `QUORATE_LAB_KEEP=1`, and continue on it with
//! `RESUME=CLUSTER_FILE`.

pub(super) mod controlplane;
mod failover;
mod network;
pub(super) mod nodes;
mod placement;
pub(super) mod runtime;
mod upgrade;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::{env, fs};

use lab::{LabGuard, Release};

use super::EXAMPLE;
use crate::support::{Demo, timed};

/// A check that receives a healthy cluster and leaves it healthy.
pub(super) type Stage = (&'static str, fn(&mut Demo));

const LAB: &str = "e2e-kube-stages";
const PREVIOUS: &str = "1.33.4";
const CURRENT: &str = "1.34.3";

#[test]
fn a_cluster_is_upgraded_loses_a_node_and_is_restored() {
    run_stages(
        &[PREVIOUS, CURRENT],
        &[
            ("encryption", controlplane::secrets_are_encrypted),
            ("upgrade", upgrade::a_minor_upgrade_serves_requests),
            ("lost-worker", failover::pods_fail_over_from_a_lost_worker),
            ("key-rotation", controlplane::a_snapshot_from_before_a_key_rotation_is_restored),
        ],
    );
}

#[test]
fn site_settings_take_effect_or_are_rolled_back() {
    run_stages(
        &[CURRENT],
        &[
            ("audit", controlplane::requests_are_audited_and_debug_endpoints_are_closed),
            ("kubelet-certificates", nodes::kubelet_certificates_are_verified),
            ("kubeconfigs", nodes::kubeconfigs_are_revoked_individually),
            ("node-settings", nodes::settings_and_manifests_follow_the_file),
            ("registries", runtime::pods_use_private_registries),
            ("wrong-kubelet-setting", nodes::a_wrong_kubelet_setting_is_rolled_back),
            ("wrong-flag", controlplane::a_wrong_flag_is_rolled_back),
            ("oidc", controlplane::flags_files_and_oidc_take_effect),
        ],
    );
}

#[test]
fn workloads_are_monitored_and_fail_over() {
    run_stages(
        &[CURRENT],
        &[
            ("placement", placement::status_and_ok_to_stop_report_pods),
            ("forwarding", network::forwarding_survives_sysctl_conf),
            ("firewall", network::a_firewall_between_pods_is_reported_and_opened),
            ("drill", failover::a_drill_covers_workloads),
            ("lost-leader", failover::losing_the_leader_evicts_only_its_own_pods),
            ("after-disruption", failover::eviction_resumes_after_all_nodes_were_not_ready),
        ],
    );
}

/// Deploys the first of `versions` from a bundle that contains all of them.
fn deploy(versions: &[&str]) -> Demo {
    if let Some(file) = env::var_os("RESUME") {
        let lab = LabGuard::resume(LAB).unwrap();
        let key = lab.key_file();
        let demo = Demo::on_lab(lab, &fs::read_to_string(file).unwrap(), &key);
        demo.run_until_healthy(&["apply", "--yes"]);
        return demo;
    }
    let with_backup = format!("version: {}, backup: {{ to: {{ directory: {{ path: /srv/backup }} }} }}", versions[0]);
    let file = EXAMPLE.replace(&format!("version: {CURRENT}"), &with_backup);
    let demo = Demo::with_kubernetes(LAB, (&file, "node4"), 5, versions, Release::Bookworm);
    demo.start_pods();
    demo
}

fn run_stages(versions: &[&str], stages: &[Stage]) {
    run_stages_on(deploy(versions), stages);
}

/// A failed stage does not hide the results of the later ones.
pub(super) fn run_stages_on(mut demo: Demo, stages: &[Stage]) {
    let selection = env::var("STAGES").ok();
    let is_selected = |stage: &&Stage| selection.as_ref().is_none_or(|all| all.split(',').any(|name| name == stage.0));
    let mut failed = vec![];
    for (name, stage) in stages.iter().filter(is_selected) {
        let file = fs::read(demo.file()).unwrap();
        if timed(&format!("stage {name}"), || catch_unwind(AssertUnwindSafe(|| stage(&mut demo)))).is_err() {
            println!("stage {name} failed; its last command was {}", demo.last_command.lock().unwrap());
            failed.push(name);
            fs::write(demo.file(), file).unwrap();
        }
    }
    assert!(failed.is_empty(), "failed stages: {failed:?}");
}

impl Demo {
    /// Sets a key under `platform` to a one-line YAML value.
    pub fn set_platform(&self, key: &str, value: &str) {
        self.unset_platform(key);
        self.edit("\n  platform: {", &format!("\n  platform: {{\n     {key}: {value},\n    "));
    }

    /// Removes a key that [`Demo::set_platform`] added.
    pub fn unset_platform(&self, key: &str) {
        let (text, start) = (std::fs::read_to_string(self.file()).unwrap(), format!("     {key}: "));
        let kept = text.lines().filter(|line| !line.starts_with(&start)).map(|line| format!("{line}\n"));
        std::fs::write(self.file(), kept.collect::<String>()).unwrap();
    }
}
