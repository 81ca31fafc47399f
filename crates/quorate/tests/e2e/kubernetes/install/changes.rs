//! Changes to `platform.install` that keep the version.

use std::fs;

use serde_json::{Value, json};

use super::fixture::*;
use crate::kubernetes::workflows::assert_refused_with;
use crate::messages::{Says, msg};
use crate::support::Demo;

pub fn unchanged_input_creates_no_revision(demo: &mut Demo) {
    let before = (revisions(demo), hook_run_count(demo));
    demo.assert_plan_is_empty();
    let applied = demo.run(&["apply", "--yes"]).expect(0);
    assert!(!output(&applied).says(msg!("note-platform-ready")), "{applied:?}");
    assert_eq!((revisions(demo), hook_run_count(demo)), before);
}

pub fn a_changed_value_is_shown_and_applied_in_place(demo: &mut Demo) {
    // Sets a field as the vendor's operator does for the passwords that it generates.
    kubectl(
        demo,
        &format!(r#"patch {CLUSTER} --field-manager operator --type merge -p '{{"spec":{{"generated":"kept"}}}}'"#),
    );
    let (objects, count, runs) = (object_uids(demo), revisions(demo).len(), hook_run_count(demo));
    set_value(demo, "region", "north");
    fs::write(demo.directory().join(SECRET_VALUES), "bootstrapPassword: second-secret\n").unwrap();

    let plans = [&["plan"][..], &["plan", "--json"]].map(|args| output(&demo.run(args)));
    for plan in &plans {
        assert!(["values.region", "north", "values.bootstrapPassword"].iter().all(|it| plan.contains(it)), "{plan}");
    }
    let applied = demo.run_until_healthy(&["apply", "--yes"]);
    assert_ready(demo, &applied);
    let all_output = plans.concat() + &output(&applied) + &demo.sh("node1", "journalctl -u quorate-release");
    let passwords =
        [administrator(demo)["password"].as_str().unwrap().to_owned(), field(demo, CLUSTER, ".spec.mysql.password")];
    for secret in passwords.iter().map(String::as_str).chain(["first-secret", "second-secret"]) {
        assert!(!all_output.contains(secret), "{secret}: {all_output}");
    }

    let fields = [".spec.region", ".spec.keystone.bootstrapPassword", ".spec.generated"];
    assert_eq!(fields.map(|path| field(demo, CLUSTER, path)), ["north", "second-secret", "kept"]);
    assert_eq!((object_uids(demo), revisions(demo).len(), hook_run_count(demo)), (objects, count + 1, runs + 1));
    demo.assert_plan_is_empty();
}

pub fn dropping_a_data_location_value_is_refused(demo: &mut Demo) {
    let file = fs::read(demo.file()).unwrap();
    let set = |value: Value| edit_platform(demo, |platform| platform["install"]["values"]["cluster"]["mysql"] = value);
    // The chart ignores this value, so the platform keeps working with it.
    set(json!({ "statefulset": { "enabled": true } }));
    demo.run_until_healthy(&["apply", "--yes"]);
    let before = revisions(demo);
    fs::write(demo.file(), &file).unwrap();
    assert_refused_with(
        demo,
        &["apply", "--yes"],
        msg!("note-platform-data-differs", key = "cluster.mysql.statefulset.enabled"),
    );
    assert_eq!(revisions(demo), before);
    set(json!({ "statefulset": { "enabled": false } }));
    demo.run_until_healthy(&["apply", "--yes"]);
}

pub fn removing_the_install_key_deletes_nothing(demo: &mut Demo) {
    write_state(demo, "unmanaged");
    let (account, before) = (administrator(demo), (object_uids(demo), revisions(demo)));
    let install = edit_platform(demo, |platform| platform.as_object_mut().unwrap().remove("install").unwrap());
    demo.run_until_healthy(&["apply", "--yes"]);
    demo.assert_plan_is_empty();
    assert_eq!((object_uids(demo), revisions(demo)), before);
    assert_state(demo, "unmanaged");
    await_login(demo, &account);

    // The passwords and Quorate's record remain too, so adding the key again needs no new release.
    edit_platform(demo, |platform| platform["install"] = install);
    demo.run_until_healthy(&["apply", "--yes"]);
    assert_eq!((object_uids(demo), revisions(demo)), before);
    assert_eq!(administrator(demo), account);
}
