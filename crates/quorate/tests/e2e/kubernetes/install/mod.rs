//! `platform.install`, with the real Helm and a test chart (`chart/`) that stands in for the Cloudpods chart.
//!
//! Each test deploys one cluster and runs stages on it. Select them with `STAGES=upgrade,restore`.

mod adoption;
mod changes;
mod fixture;
mod health;
mod interruptions;
mod versions;

use serde_json::json;

use self::fixture::{SECRET_VALUES, assert_ready, edit_platform, hook_run_count, revisions};
use super::production::run_stages_on;
use crate::support::Demo;

#[test]
fn a_platform_is_installed_from_a_bundle_upgraded_and_restored() {
    let demo = fixture::hosts("e2e-kube-install");
    let sha256 = fixture::pack_chart(&demo);
    std::fs::write(demo.directory().join(SECRET_VALUES), "bootstrapPassword: first-secret\n").unwrap();
    edit_platform(&demo, |platform| {
        platform["install"]["sha256"] = json!(sha256);
        platform["install"]["valuesFiles"] = json!([SECRET_VALUES]);
    });
    let bundle = fixture::create_bundle(&demo, Some("chart.tgz"));

    let applied = demo.run_until_healthy(&["apply", "--yes", "--from", &bundle]);
    assert_ready(&demo, &applied);
    assert_eq!((revisions(&demo), hook_run_count(&demo)), (vec!["deployed".to_owned()], 1));
    run_stages_on(
        demo,
        &[
            ("password", the_generated_password_logs_in),
            ("no-op", changes::unchanged_input_creates_no_revision),
            ("value", changes::a_changed_value_is_shown_and_applied_in_place),
            ("login", health::status_reports_failed_logins),
            ("refusals", versions::a_missing_image_and_a_downgrade_change_nothing),
            ("upgrade", versions::an_upgrade_takes_a_backup_and_upgrades_crds),
            ("restore", versions::a_failed_upgrade_is_not_rolled_back_but_can_be_restored),
        ],
    );
}

#[test]
fn an_adopted_platform_survives_interrupted_helm_operations() {
    let demo = fixture::hosts("e2e-kube-adopt");
    adoption::a_release_from_the_handover_is_adopted(&demo);
    run_stages_on(
        demo,
        &[
            ("killed-cli", interruptions::a_release_outlives_the_cli),
            ("lost-host", interruptions::another_host_resumes_a_pending_release),
            ("busy-pods", health::busy_pods_cause_no_failover),
            ("drill", health::a_drill_uses_the_platform),
            ("data-value", changes::dropping_a_data_location_value_is_refused),
            ("removal", changes::removing_the_install_key_deletes_nothing),
        ],
    );
}

fn the_generated_password_logs_in(demo: &mut Demo) {
    let password = demo.run(&["platform", "password"]).expect(0).stdout;
    let account = demo.run(&["platform", "password", "--json"]).expect(0).json();
    assert_eq!((&account["password"], &account["url"]), (&json!(password.trim()), &json!(fixture::url(demo))));
    let user = account["user"].as_str().unwrap();
    assert!(fixture::can_log_in(demo, user, password.trim()));
    assert!(!fixture::can_log_in(demo, user, "wrong-password"));
}
