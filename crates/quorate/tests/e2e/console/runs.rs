//! Operations through the HTTP API of a real `quorate console`.

#[path = "../../console/run_client.rs"]
mod run_client;
#[allow(dead_code)]
#[path = "../../console/support.rs"]
mod support;

use std::os::unix::fs::symlink;

use serde_json::{Value, json};

use self::run_client::{Run, blocks, error_codes};
use self::support::Console;
use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS};

const CLOUDPODS: &str = include_str!("../../../../../examples/cloudpods-3.yaml");
const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");

/// Starts a console that shares the cluster file and the operator's state with the CLI.
fn console_of(demo: &Demo) -> Console {
    let console = Console::start();
    let local = console.file().with_file_name(".local");
    for directory in [&local, &demo.state()] {
        std::fs::create_dir_all(directory).unwrap();
    }
    symlink(demo.state(), local.join("state")).unwrap();
    symlink(demo.file(), console.file()).unwrap();
    console
}

/// Saves a view in the directory `QUORATE_TEST_SAMPLES`, if that is set, as data for work on the front end.
fn save_sample(name: &str, view: Value) -> Value {
    if let Some(directory) = std::env::var_os("QUORATE_TEST_SAMPLES") {
        std::fs::write(std::path::Path::new(&directory).join(format!("{name}.json")), format!("{view:#}")).unwrap();
    }
    view
}

fn steps(view: &Value) -> Vec<&Value> {
    blocks(view, "plan").into_iter().flat_map(|plan| plan["steps"].as_array().unwrap()).collect()
}

fn has_message(view: &Value, code: &str) -> bool {
    blocks(view, "message").iter().any(|block| block["message"]["code"] == code)
}

#[test]
fn apply_deploys_only_the_confirmed_plan_and_handover_writes_no_file() {
    let demo = Demo::with("e2e-console-deploy", CLOUDPODS, HOSTS.len());
    let console = console_of(&demo);
    let declined = Run::start(&console, json!({ "type": "apply" }));
    let keys = save_sample("host-keys", declined.wait_for_question("hostKeys"));
    assert_eq!(keys["question"]["hostKeys"].as_array().unwrap().len(), HOSTS.len());
    declined.answer(&keys, true).expect(204);
    let first_plan = declined.wait_for_question("confirm");
    assert_eq!(declined.answer(&keys, true).refusal(409), "console-run-not-asked");
    assert!(demo.apply().expect(1).stderr.says(msg!("note-lock-held")));
    declined.answer(&first_plan, false).expect(204);
    assert_eq!(
        error_codes(&save_sample("declined", declined.wait_for_state("cancelled"))),
        ["console-run-declined", "no-changes"]
    );
    // The CLI reaches its confirmation prompt, which proves that the lock was released.
    assert!(demo.run(&["apply"]).expect(2).stderr.says(msg!("note-apply-declined")));

    let run = Run::start(&console, json!({ "type": "apply" }));
    let plan = save_sample("plan-waiting", run.wait_for_question("confirm"));
    assert!(plan.to_string().contains("<secret "), "{plan:#}");
    let shown = std::fs::read_to_string(demo.file()).unwrap();
    demo.edit("      - { name: cloudpods }\n", "      - { name: cloudpods }\n      - { name: unconfirmed }\n");
    assert_eq!(run.answer(&first_plan, true).refusal(409), "console-run-not-asked");
    run.answer(&plan, true).expect(204);
    save_sample("running", run.wait_until(|view| steps(view).iter().any(|step| step["state"] == "done")));
    let done = save_sample("done", run.wait_for_state("succeeded"));
    assert!(steps(&done).iter().all(|step| step["state"] == "done") && blocks(&done, "plan").len() == 1, "{done:#}");
    let schemas = demo.sh("node1", "ls /var/lib/mysql");
    assert!(schemas.contains("cloudpods") && !schemas.contains("unconfirmed"), "{schemas}");
    std::fs::write(demo.file(), shown).unwrap();
    let password = demo.password("cloudpods");
    assert!(!done.to_string().contains(&password));

    let entries = || std::fs::read_dir(console.file().parent().unwrap()).unwrap().count();
    let before = entries();
    let handover =
        save_sample("handover", Run::start(&console, json!({ "type": "handover" })).wait_for_state("succeeded"));
    assert!(!blocks(&handover, "handover")[0]["files"][0]["content"].as_str().unwrap().is_empty());
    assert_eq!(entries(), before);
    assert!(has_message(
        &Run::start(&console, json!({ "type": "connect" })).wait_for_state("succeeded"),
        "console-run-connected"
    ));
}

#[test]
fn operations_obey_the_quorum_guard_and_are_recorded_as_cli_commands() {
    let demo = Demo::with("e2e-console-operate", REPLICATION, HOSTS.len());
    let target = "    backup: { to: { directory: { host: node1, path: /srv/backup } } }\n    schemas:\n";
    demo.add_backups("    schemas:\n", target);
    demo.sh("node1", "mkdir /srv/backup");
    demo.apply();
    let console = console_of(&demo);
    let run = |operation| Run::start(&console, operation);

    save_sample("backup", run(json!({ "type": "backup" })).wait_for_state("succeeded"));
    let restore = run(json!({
        "type": "restore", "backup": "latest", "schemas": ["platform"], "newName": "copy", "replace": false,
    }));
    assert!(has_message(
        &save_sample("restore", restore.confirm("confirm").wait_for_state("succeeded")),
        "restore-done"
    ));
    demo.sh(demo.primary(), "test -d /var/lib/mysql/copy");

    let old_primary = demo.primary();
    run(json!({ "type": "switchover" })).wait_for_state("succeeded");
    assert_ne!(demo.primary(), old_primary);
    demo.wait_for_recovery("the former primary is a replica");

    run(json!({ "type": "enterMaintenance", "hosts": [old_primary] })).wait_for_state("succeeded");
    // Earlier runs of this process have changed the cluster, and this one has not.
    let refused = save_sample(
        "failed",
        run(json!({ "type": "enterMaintenance", "hosts": [demo.primary()] })).wait_for_state("failed"),
    );
    assert!(
        matches!(error_codes(&refused)[..], [code, "no-changes"] if code.starts_with("maintenance-")),
        "{refused:#}"
    );
    run(json!({ "type": "exitMaintenance", "hosts": [old_primary] })).wait_for_state("succeeded");
    demo.wait_for_recovery("the host is back in service");

    let drill = run(json!({ "type": "drill", "faults": [format!("stop etcd {old_primary}")], "expectLoss": false }));
    drill.answer(&save_sample("drill-waiting", drill.wait_for_question("confirmDangerous")), true).expect(204);
    let drilled = save_sample("drill", drill.wait_for_state("succeeded"));
    let trial = &blocks(&drilled, "drill")[0]["trials"][0];
    assert!(trial["capabilities"][0]["observed"].is_string() && trial["lostWrites"] == 0, "{trial:#}");

    let history = demo.run(&["history", "--json"]).expect(0).stdout;
    for run in console.get("/api/runs").expect(200).as_array().unwrap() {
        assert_eq!(history.contains(run["command"].as_str().unwrap()), run["state"] == "succeeded", "{run}: {history}");
    }
}

#[test]
fn a_host_is_added_to_the_file_and_another_is_replaced() {
    let demo = Demo::deployed_as("e2e-console-hosts", model::preset(model::Preset::ThreeNode), 4);
    let (console, address) = (console_of(&demo), demo.lab.host("node4").unwrap().address.to_string());
    let applied = std::fs::read_to_string(demo.file()).unwrap();
    let add =
        Run::start(&console, json!({ "type": "addHost", "name": "node4", "address": address, "roles": ["gateway"] }));
    let added = save_sample("host-added", add.confirm("hostKeys").wait_for_state("succeeded"));
    assert!(steps(&added).iter().any(|step| step["host"] == "node4" && step["state"] == "pending"), "{added:#}");
    assert!(demo.cluster().host(&"node4".into()).is_some());
    std::fs::write(demo.file(), applied).unwrap();

    let replace = json!({ "type": "replaceHost", "old": "node3", "name": "node4", "address": address, "lost": false });
    let replace = Run::start(&console, replace);
    replace.answer(&save_sample("replace-waiting", replace.wait_for_question("confirm")), true).expect(204);
    let replaced = save_sample("replaced", replace.wait_for_state("succeeded"));
    assert!(steps(&replaced).iter().all(|step| step["state"] == "done"), "{replaced:#}");
    assert_eq!(["node3", "node4"].map(|host| demo.try_sh(host, "systemctl is-active mariadb").0 == 0), [false, true]);
    assert!(demo.cluster().host(&"node3".into()).is_none());
    demo.status().expect(0);
}
