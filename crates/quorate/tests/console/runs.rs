//! Console operations, up to the point where they would connect to a host.

use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

use serde_json::{Value, json};

use crate::run_client::{Run, blocks, error_codes};
use crate::support::{Console, EXAMPLE};

/// The cluster file's SSH key does not exist, so every run fails before it connects.
fn console_with(text: &str) -> Console {
    let console = Console::start();
    std::fs::write(console.file(), text).unwrap();
    console
}

fn drill() -> Value {
    json!({ "type": "drill", "faults": ["stop etcd node1"], "expectLoss": false })
}

fn restore(changes: Value) -> Value {
    let mut operation = json!({ "type": "restore", "backup": "latest", "schemas": [], "replace": false });
    operation.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    operation
}

#[test]
fn every_operation_has_an_equivalent_cli_command_that_parses() {
    let (console, directory) = (Console::start(), tempfile::tempdir().unwrap());
    let binaries = std::path::Path::new(env!("CARGO_BIN_EXE_quorate")).parent().unwrap();
    for (operation, expected) in [
        (json!({ "type": "connect" }), "status"),
        (json!({ "type": "apply" }), "apply"),
        (json!({ "type": "handover" }), "handover"),
        (json!({ "type": "backup" }), "backup create db"),
        (json!({ "type": "enterMaintenance", "hosts": ["a", "b"] }), "maintenance enter a,b"),
        (json!({ "type": "exitMaintenance", "hosts": ["a"] }), "maintenance exit a"),
        (json!({ "type": "switchover" }), "db switchover"),
        (json!({ "type": "switchover", "to": "a" }), "db switchover --to a"),
        (
            json!({ "type": "addHost", "name": "d", "address": "127.0.0.4", "roles": ["control", "gateway"] }),
            "node add d=127.0.0.4 --roles control,gateway",
        ),
        (
            json!({ "type": "replaceHost", "old": "a", "name": "d", "address": "::1", "lost": true }),
            "node replace --lost a d=::1",
        ),
        (restore(json!({})), "backup verify db latest"),
        (
            restore(json!({ "until": "2026-11-20 14:05:00", "schemas": ["a", "b"], "replace": true })),
            "backup restore db latest --until '2026-11-20 14:05:00' --schema a --schema b --replace",
        ),
        (restore(json!({ "schemas": ["a"], "newName": "_b" })), "backup restore db latest --schema a --as=_b"),
        (restore(json!({ "tables": ["a.b"], "until": "0-1-7" })), "backup restore db latest --until 0-1-7 --table a.b"),
        (json!({ "type": "search", "table": "a.b" }), "db search --table a.b"),
        (json!({ "type": "stopServices", "services": ["a", "b"] }), "service stop a b"),
        (json!({ "type": "startServices", "services": ["a"] }), "service start a"),
        (json!({ "type": "restartService", "service": "a" }), "service restart a"),
        (json!({ "type": "drill", "faults": [], "expectLoss": true }), "drill --expect-loss"),
        (
            json!({ "type": "drill", "faults": ["it's $HOME", "-x"], "expectLoss": false }),
            r"drill --fault 'it'\''s $HOME' --fault=-x",
        ),
    ] {
        let command = console.call("POST", "/api/operations/command", operation).expect(200)["command"].clone();
        assert_eq!(command, format!("quorate {expected}"));
        // The error about the missing file proves that the command was parsed.
        for (argument, file) in [("", "cluster.yaml"), (" --file 'my shop.yaml'", "my shop.yaml")] {
            let mut shell = Command::new("/bin/sh");
            shell.current_dir(directory.path()).env_clear().env("PATH", binaries);
            let output = shell.args(["-c", &format!("quorate {expected}{argument}")]).output().unwrap();
            let stderr = String::from_utf8(output.stderr).unwrap();
            assert!(stderr.contains(file) && stderr.contains("os error 2"), "{expected}: {stderr}");
        }
    }
}

#[test]
fn invalid_operations_are_refused_before_a_run_starts() {
    let console = Console::start();
    assert_eq!(console.call("POST", "/api/runs", json!({ "type": "apply" })).refusal(422), "file-unreadable");
    assert_eq!(console.get("/api/operations").expect(200)["faults"], json!([]));
    std::fs::write(console.file(), EXAMPLE).unwrap();
    let add = |name, address, roles| json!({ "type": "addHost", "name": name, "address": address, "roles": roles });
    for (operation, code) in [
        (json!({ "type": "enterMaintenance", "hosts": [] }), "console-run-no-hosts"),
        (json!({ "type": "exitMaintenance", "hosts": ["node1,node2"] }), "console-run-bad-value"),
        (json!({ "type": "exitMaintenance", "hosts": ["--force"] }), "console-run-bad-value"),
        (json!({ "type": "handover" }), "handover-no-platform"),
        (json!({ "type": "backup" }), "backup-not-asked-for"),
        (add("node4", "nowhere", json!(["control"])), "node-address"),
        (add("node4", "127.0.0.4", json!(["king"])), "node-role"),
        (add("node4", "127.0.0.4", json!([])), "console-run-no-roles"),
        (add("node1", "127.0.0.4", json!(["control"])), "node-there-already"),
        (restore(json!({ "until": "yesterday" })), "backup-bad-moment"),
        (restore(json!({ "replace": true })), "console-run-needs-schema"),
        (restore(json!({ "schemas": ["mysql"] })), "backup-bad-schema"),
        (restore(json!({ "backup": "" })), "console-run-bad-value"),
        (json!({ "type": "drill", "faults": ["stop etcd node9"], "expectLoss": false }), ""),
    ] {
        for path in ["/api/operations/command", "/api/runs"] {
            assert_eq!(console.call("POST", path, operation.clone()).refusal(422), code, "{operation}");
        }
    }
    assert_eq!(console.get("/api/runs").expect(200), json!([]));
    console.get("/api/runs/1").expect(404);
}

#[test]
fn every_listed_drill_fault_is_accepted() {
    let console = console_with(EXAMPLE);
    let faults = console.get("/api/operations").expect(200)["faults"].clone();
    assert!(faults.as_array().unwrap().len() > 3, "{faults}");
    let operation = json!({ "type": "drill", "faults": faults, "expectLoss": false });
    console.call("POST", "/api/operations/command", operation).expect(200);
}

#[test]
fn an_answer_applies_only_to_its_own_question() {
    let console = console_with(EXAMPLE);
    let first = Run::start(&console, drill());
    let shown = first.wait_for_question("confirmDangerous");
    assert_eq!(blocks(&shown, "drill")[0]["trials"][0]["fault"], "stop etcd node1");
    assert_eq!(console.call("POST", "/api/runs", drill()).refusal(409), "console-run-busy");
    first.answer(&shown, false).expect(204);
    assert_eq!(error_codes(&first.wait_for_state("cancelled")), ["console-run-declined", "no-changes"]);

    let second = Run::start(&console, drill());
    let pending = second.wait_for_question("confirmDangerous");
    for run in [&first, &second] {
        assert_eq!(run.answer(&shown, true).refusal(409), "console-run-not-asked");
    }
    let chinese = [("authorization", console.authorization.as_str()), ("accept-language", "zh-CN")];
    let translated = console.send("GET", &second.path, &chinese, String::new()).expect(200);
    assert_eq!(translated["question"]["id"], pending["question"]["id"]);
    assert_ne!(translated["question"]["text"], pending["question"]["text"]);
    second.post("stop", Value::Null).expect(204);
    // The stream ends by itself, with the final state.
    let events = console.get(&format!("{}/events", second.path)).text;
    let last = events.lines().filter_map(|line| line.strip_prefix("data:")).next_back().unwrap();
    assert_eq!(serde_json::from_str::<Value>(last).unwrap(), second.wait_for_state("cancelled"));
}

#[test]
fn a_failed_run_reports_no_changes_despite_an_earlier_save() {
    let console = console_with(EXAMPLE);
    let version = console.get("/api/file").expect(200)["version"].clone();
    console.call("PUT", "/api/file", json!({ "text": format!("# edited\n{EXAMPLE}"), "basedOn": version })).expect(200);
    let failed = Run::start(&console, drill()).confirm("confirmDangerous").wait_for_state("failed");
    assert_eq!(error_codes(&failed).last(), Some(&"no-changes"));
}

#[test]
fn a_password_is_never_shown_and_is_not_reused_after_a_failure() {
    const PASSWORD: &str = "correct-horse-battery";
    let login = "    user: deploy\n    sudo: { passwordFrom: { prompt: The sudo password } }\n";
    let console = console_with(&EXAMPLE.replace("    user: root\n", login));
    let run = Run::start(&console, json!({ "type": "apply" }));
    let prompt = run.wait_for_question("secret");
    assert_eq!(prompt["question"]["text"], "The sudo password");
    assert_eq!(run.answer(&prompt, true).refusal(422), "console-run-needs-secret");
    run.post("answer", json!({ "question": prompt["question"]["id"], "confirmed": true, "secret": PASSWORD }))
        .expect(204);
    assert!(!run.wait_for_state("failed").to_string().contains(PASSWORD));

    let again = Run::start(&console, json!({ "type": "apply" }));
    again.answer(&again.wait_for_question("secret"), false).expect(204);
    assert_eq!(error_codes(&again.wait_for_state("cancelled")), ["console-run-declined", "no-changes"]);
}

#[test]
fn operations_accept_hosts_that_are_missing_from_the_local_file() {
    let console = console_with(EXAMPLE);
    for operation in [
        json!({ "type": "exitMaintenance", "hosts": ["node9"] }),
        json!({ "type": "switchover", "to": "node9" }),
        json!({ "type": "replaceHost", "old": "node9", "name": "d", "address": "127.0.0.4", "lost": false }),
    ] {
        let reply = console.call("POST", "/api/operations/command", operation).expect(200);
        assert!(reply["command"].as_str().unwrap().contains("node9"), "{reply}");
    }
}

#[test]
fn a_wrong_ssh_key_passphrase_prompts_again() {
    let directory = tempfile::tempdir().unwrap();
    let key = directory.path().join("key");
    let mut keygen = Command::new("ssh-keygen");
    assert!(keygen.args(["-q", "-t", "ed25519", "-a", "1", "-N", "right", "-f"]).arg(&key).status().unwrap().success());
    let old = EXAMPLE.lines().find(|line| line.starts_with("    keyFile:")).unwrap();
    let login = format!("    keyFile: {}\n    passphraseFrom: {{ prompt: Passphrase }}", key.display());
    let console = console_with(&EXAMPLE.replace(old, &login));
    let run = Run::start(&console, json!({ "type": "connect" }));
    let first = run.wait_for_question("secret")["question"]["id"].clone();
    run.post("answer", json!({ "question": first, "confirmed": true, "secret": "wrong" })).expect(204);
    assert_ne!(run.wait_for_question("secret")["question"]["id"], first);
}

#[test]
fn sighup_stops_the_console_unless_it_is_ignored() {
    use rustix::process::{Pid, Signal, kill_process};

    for is_ignored in [false, true] {
        let directory = tempfile::tempdir().unwrap();
        let disposition = if is_ignored { "--ignore-signal=HUP" } else { "--default-signal=HUP" };
        let mut command = Command::new("env");
        command.args([disposition, env!("CARGO_BIN_EXE_quorate"), "console"]).current_dir(directory.path());
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut links = BufReader::new(process.stdout.take().unwrap()).lines();
        links.next().unwrap().unwrap();
        kill_process(Pid::from_child(&process), Signal::HUP).unwrap();
        if is_ignored {
            for _ in 0..3 {
                process.stdin.as_mut().unwrap().write_all(b"\n").unwrap();
                assert!(links.next().unwrap().unwrap().contains("#token="));
            }
            kill_process(Pid::from_child(&process), Signal::TERM).unwrap();
        }
        assert!(process.wait().unwrap().success());
    }
}

#[test]
fn ctrl_c_prints_the_outcome_and_sends_the_final_state() {
    use rustix::process::{Pid, Signal, kill_process};

    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("cluster.yaml"), EXAMPLE).unwrap();
    let mut command = crate::support::quorate(directory.path());
    command.arg("console").stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut process = command.spawn().unwrap();
    let link = BufReader::new(process.stdout.take().unwrap()).lines().next().unwrap().unwrap();
    let (origin, secret) = link.split_once("/#token=").unwrap();
    let agent = ureq::Agent::config_builder().proxy(None).build().new_agent();
    let session = agent.post(format!("{origin}/api/session")).content_type("application/json");
    let session = session.send(json!({ "secret": secret }).to_string()).unwrap().body_mut().read_to_string().unwrap();
    let bearer = format!("Bearer {}", serde_json::from_str::<Value>(&session).unwrap()["token"].as_str().unwrap());
    let start = agent.post(format!("{origin}/api/runs")).header("authorization", &bearer);
    start.content_type("application/json").send(drill().to_string()).unwrap();
    let events = agent.get(format!("{origin}/api/runs/1/events")).header("authorization", &bearer).call().unwrap();
    let mut states = BufReader::new(events.into_body().into_reader()).lines().filter_map(|line| {
        let view: Value = serde_json::from_str(line.unwrap().strip_prefix("data:")?).unwrap();
        Some(view["summary"]["state"].clone())
    });
    assert!(states.any(|state| state == "waiting"));

    kill_process(Pid::from_child(&process), Signal::INT).unwrap();
    assert_eq!(states.last().unwrap(), "cancelled");
    let output = process.wait_with_output().unwrap();
    let stderr = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(130));
    assert!(stderr.contains("Rerun this command") && stderr.contains("No changes were made"), "{stderr}");
}
