//! Upgrades, and recovery from a failed one.

use std::fs;

use serde_json::{Value, json};

use super::fixture::*;
use crate::kubernetes::workflows::assert_refused_with;
use crate::messages::{Says, msg};
use crate::support::Demo;

fn backup_sets(demo: &Demo) -> Vec<Value> {
    demo.run(&["platform", "backup", "--list", "--json"]).expect(0).json()["sets"].as_array().unwrap().clone()
}

/// The version in the file, and the one after it.
fn next_upgrade(demo: &Demo) -> (&'static str, &'static str) {
    let index = VERSIONS.iter().position(|it| *it == version(demo)).unwrap();
    (VERSIONS[index], VERSIONS[index + 1])
}

/// The versions of the Deployment, of the CRD in `crds/` and of the CRD that is a hook.
fn deployed_versions(demo: &Demo) -> [String; 3] {
    let image = field(demo, WEB, ".spec.template.spec.containers[0].image");
    let crd = |name: &str| field(demo, &format!("crd/{name}"), ".spec.versions[0].schema.openAPIV3Schema.description");
    [image, crd("notes.lab.quorate.dev"), crd("onecloudclusters.onecloud.yunion.io")]
        .map(|text| text.rsplit('v').next().unwrap().to_owned())
}

fn is_migrated_to(demo: &Demo, version: &str) -> bool {
    query(demo, "SHOW TABLES").contains(&format!("schema_v{}", version.replace('.', "_")))
}

pub fn a_missing_image_and_a_downgrade_change_nothing(demo: &mut Demo) {
    let file = fs::read(demo.file()).unwrap();
    let observe = || {
        (
            revisions(demo),
            hook_run_count(demo),
            deployed_versions(demo),
            field(demo, CLUSTER, ".metadata.resourceVersion"),
        )
    };
    let before = observe();
    let assert_refused = |reason| {
        assert_refused_with(demo, &["apply", "--yes"], &reason);
        fs::write(demo.file(), &file).unwrap();
        assert_eq!(observe(), before);
        demo.assert_plan_is_empty();
    };

    use_version(demo, "4.0.9");
    assert_refused(msg!("note-kubernetes-unpulled", image = format!("{REPOSITORY}/web:v4.0.9")));
    // No container names this image: the vendor's operator would derive it from the custom resource.
    let patch = json!({ "kind": "OnecloudCluster", "merge": { "spec": { "scheduler": { "disable": false } } } });
    edit_platform(demo, |platform| platform["install"]["patches"] = json!([patch]));
    assert_refused(msg!("note-kubernetes-unpulled", image = format!("{REPOSITORY}/scheduler:v{}", version(demo))));
    let installed = version(demo);
    use_version(demo, "4.0.2");
    assert_refused(msg!("note-platform-downgrade", from = installed, to = "4.0.2"));
}

pub fn an_upgrade_takes_a_backup_and_upgrades_crds(demo: &mut Demo) {
    write_state(demo, "upgraded");
    let ((from, to), objects) = (next_upgrade(demo), object_uids(demo));
    let manual = demo.run(&["platform", "backup", "--json"]).expect(0).json();
    let sets = backup_sets(demo);
    assert_eq!((&sets.last().unwrap()["name"], &manual["reason"]), (&manual["name"], &json!("manual")));
    assert_eq!(deployed_versions(demo), [from; 3]);
    use_version(demo, to);
    let plan = demo.run(&["plan", "--json"]).json();
    assert!(plan["remarks"].to_string().contains("platform-upgrade-set"), "{plan:#}");
    assert_ready(demo, &demo.run_until_healthy(&["apply", "--yes"]));

    let set = backup_sets(demo).pop().unwrap();
    assert!(
        !sets.contains(&set) && set["reason"] == "upgrade" && set["version"] == from && set["complete"] == true,
        "{set:#}"
    );
    assert_eq!(deployed_versions(demo), [to; 3]);
    assert_eq!(field(demo, CLUSTER, ".spec.version"), format!("v{to}"));
    assert!(is_migrated_to(demo, to));
    assert_eq!(object_uids(demo), objects);
    assert_state(demo, "upgraded");
    demo.assert_plan_is_empty();
}

pub fn a_failed_upgrade_is_not_rolled_back_but_can_be_restored(demo: &mut Demo) {
    write_state(demo, "before");
    let (file, (from, to), account) = (fs::read(demo.file()).unwrap(), next_upgrade(demo), administrator(demo));
    let (history, runs, objects) = (revisions(demo), hook_run_count(demo), object_uids(demo));
    use_version(demo, to);
    set_value(demo, "hook", "exit 1");
    let failed = demo.run(&["apply", "--yes"]).expect(1);
    assert!(output(&failed).says(msg!("note-release-failed")), "{failed:?}");
    kubectl(demo, &format!("rollout status {WEB} --timeout=120s"));
    // A rollback or a second attempt would have added a revision.
    assert_eq!(revisions(demo), [&history[..], &["failed".to_owned()]].concat());
    assert_eq!(hook_run_count(demo), runs + 1);
    assert_eq!(deployed_versions(demo), [to; 3]);
    assert!(is_migrated_to(demo, to));

    write_state(demo, "after");
    fs::write(demo.file(), file).unwrap();
    assert_refused_with(demo, &["apply", "--yes"], msg!("note-platform-downgrade", from = to, to = from));
    let restored = demo.run(&["platform", "restore", "--yes", "--json"]).expect(0).json();
    assert_eq!(restored["set"]["version"], from, "{restored:#}");
    demo.wait_until_healthy();
    assert_eq!(deployed_versions(demo), [from; 3]);
    assert!(!is_migrated_to(demo, to));
    assert_state(demo, "before");
    assert_eq!((revisions(demo), object_uids(demo)), (history, objects));
    await_login(demo, &account);
    demo.assert_plan_is_empty();
}
