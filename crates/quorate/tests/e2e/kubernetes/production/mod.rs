//! The features of a production cluster. Deploying takes minutes, so they run as stages on shared clusters.

mod controlplane;
mod failover;
mod network;
pub(super) mod nodes;
mod placement;
pub(super) mod runtime;

use crate::support::Demo;

/// A check that receives a healthy cluster and leaves it healthy.
type Stage = (&'static str, fn(&mut Demo));

const STAGES: &[Stage] = &[
    // Control plane
    ("encryption", controlplane::secrets_are_encrypted),
    ("audit", controlplane::requests_are_audited_and_debug_endpoints_are_closed),
    ("wrong flag", controlplane::a_wrong_flag_is_rolled_back),
    ("flags and OIDC", controlplane::flags_files_and_oidc_take_effect),
    ("key rotation", controlplane::a_snapshot_from_before_a_key_rotation_is_restored),
    // Nodes
    ("kubelet certificates are verified", nodes::kubelet_certificates_are_verified),
    ("node settings and manifests follow the file", nodes::settings_and_manifests_follow_the_file),
    ("a wrong kubelet setting is rolled back", nodes::a_wrong_kubelet_setting_is_rolled_back),
    ("kubeconfigs are revoked one by one", nodes::kubeconfigs_are_revoked_one_by_one),
    // Runtime
    ("pods use private registries", runtime::pods_use_private_registries),
    // Network
    ("pod network", network::a_firewall_between_pods_is_named_and_opened),
    ("forwarding", network::forwarding_survives_sysctl_conf),
    // Placement
    ("pod placement", placement::status_and_ok_to_stop_report_pods),
    // Failover
    ("a drill covers workloads", failover::a_drill_covers_workloads),
    ("pods leave a lost worker", failover::pods_leave_a_lost_worker),
    ("losing the leader evicts only its own pods", failover::losing_the_leader_evicts_only_its_own_pods),
];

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

#[test]
fn all_stages() {
    let mut demo =
        Demo::with_kubernetes("e2e-kube-stages", (super::EXAMPLE, "node4"), 5, &["1.34.3"], lab::Release::Trixie);
    demo.start_pods();
    for (name, stage) in STAGES {
        println!("stage: {name}");
        stage(&mut demo);
    }
}
