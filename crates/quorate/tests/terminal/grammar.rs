//! The options that commands share: the cluster file and `--json`.

use serde_json::Value;

use crate::messages::{Says, msg};
use crate::run::{EXAMPLE, TestDir};

#[test]
fn a_command_names_the_cluster_that_the_variable_selects() {
    let place = TestDir::new();
    std::fs::write(place.path().join("shop.yaml"), EXAMPLE.replacen("name: demo", "name: shop", 1)).unwrap();
    let notice = msg!("cluster-from-variable", cluster = "shop", path = "shop.yaml");
    for (args, cluster) in [("", "shop"), ("cluster.yaml", "demo"), ("-f cluster.yaml", "demo")] {
        let ended = place.shell(&format!("QUORATE_FILE=shop.yaml $quorate check --json {args}")).expect(0);
        assert_eq!(ended.json()["cluster"], cluster, "{args}");
        assert_eq!(ended.stderr.says(&notice), args.is_empty(), "{ended:?}");
    }
    assert_eq!(place.shell("QUORATE_FILE= $quorate check --json").json()["cluster"], "demo");
    let missing = place.shell("QUORATE_FILE=gone.yaml $quorate check").expect(2);
    assert!(missing.stderr.says(msg!("file-from-variable", path = "gone.yaml")), "{missing:?}");
    // A copied suggestion must select the same cluster, with or without the variable.
    for (args, file) in [("", "shop.yaml"), ("-f cluster.yaml", "cluster.yaml")] {
        let output = place.terminal(200, &format!("QUORATE_FILE=shop.yaml $quorate check {args}")).stdout;
        assert!(output.contains(&format!("`quorate check --hosts --file {file}`")), "{output}");
    }
}

#[test]
fn with_json_every_error_is_one_document() {
    let place = TestDir::new();
    std::fs::write(place.path().join("wrong.yaml"), EXAMPLE.replacen("failureDomain", "failureDomian", 1)).unwrap();
    for (line, code) in [
        ("plan --bogus", "usage"),
        ("applly", "usage"),
        ("init", "usage"),
        ("backup restore db latest", "usage"),
        ("status a.yaml -f b.yaml", "file-named-twice"),
        ("plan -f gone.yaml", "file-unreadable"),
        ("apply --yes -f gone.yaml", "file-unreadable"),
        ("logs -f gone.yaml", "file-unreadable"),
        ("export grafana -f gone.yaml", "file-unreadable"),
        ("node drain node1 --yes -f gone.yaml", "file-unreadable"),
        ("db failover --yes", "db-failover-needs-force"),
        ("backup verify files latest", "files-not-asked-for"),
        ("upgrade -f wrong.yaml", "unknown-key"),
        ("check wrong.yaml", "unknown-key"),
    ] {
        for language in ["en", "zh-CN"] {
            let ended = place.shell(&format!("$quorate {line} --json --lang {language}")).expect(2);
            let document: Value = serde_json::from_str(&ended.stdout).unwrap_or_else(|_| panic!("{line}: {ended:?}"));
            let error = &document["errors"][0];
            assert_eq!(error["code"], code, "{line}");
            assert!(error.get("host").is_some(), "{document}");
            assert!(error["message"].as_str().is_some_and(|it| !it.is_empty() && !it.contains('\x1b')), "{document}");
            assert!(!ended.stderr.is_empty(), "{line}");
        }
    }
}

#[test]
fn with_json_a_result_is_one_document() {
    let place = TestDir::new();
    for line in ["check", "survive", "survive --open-psa", "alerts", "export prometheus", "export grafana"] {
        let ended = place.shell(&format!("$quorate {line} --json")).expect(0);
        assert!(serde_json::from_str::<Value>(&ended.stdout).is_ok_and(|it| it.is_object()), "{line}: {ended:?}");
    }
}

#[test]
fn only_check_plan_and_apply_warn_about_plain_text_passwords() {
    let place = TestDir::new();
    let service = "  services: [{ name: a, role: control, run: { unit: a, env: { DB_PASSWORD: hunter2 } } }]\n";
    let text = EXAMPLE.replace("keyFile: ~/.ssh/id_ed25519", "passwordFrom: { env: QUORATE_NOT_SET }") + service;
    std::fs::write(place.path().join("cluster.yaml"), text).unwrap();
    // Without the SSH password, the commands fail before they connect.
    let warns = |command| place.run(&[command]).stderr.says(msg!("misread-plain-secret"));
    assert_eq!(["check", "plan", "apply"].map(warns), [true; 3]);
    assert_eq!(["status", "logs", "survive", "upgrade"].map(warns), [false; 4]);
}

/// `cluster.yaml` and its copies are invalid, so a command fails before it connects, and names the file that it read.
fn with_loopback_files(names: &[&str]) -> TestDir {
    let place = TestDir::new();
    for name in names.iter().chain(&["cluster.yaml"]) {
        std::fs::write(place.path().join(name), EXAMPLE.replace("10.88.0.", "127.0.0.")).unwrap();
    }
    place
}

#[test]
fn exec_warns_if_it_passes_another_cluster_file_to_the_remote_command() {
    let place = with_loopback_files(&["prod"]);
    std::fs::write(place.path().join("pod.yaml"), "apiVersion: v1\nkind: Pod\n").unwrap();
    let warning = msg!("note-file-passed-to-host", selected = "cluster.yaml");
    for (command, warns) in [
        ("hostname --file prod", true),
        ("hostname --file=prod", true),
        ("ls -f prod -l", true),
        ("-- hostname --file prod", false),
        ("tail -f ./cluster.yaml", false),
        ("kubectl apply -f pod.yaml", false),
        ("tail -f gone.yaml", false),
    ] {
        let stderr = place.shell(&format!("$quorate exec node1 {command}")).expect(2).stderr;
        assert_eq!(stderr.says(&warning), warns, "{command}: {stderr}");
        assert!(stderr.says(msg!("file-problems", path = "cluster.yaml")), "{command}: {stderr}");
    }
}

#[test]
fn a_cluster_file_is_recognized_under_any_name() {
    let place = with_loopback_files(&["prod", "prod.conf", "etcd"]);
    std::os::unix::fs::symlink("prod", place.path().join("link")).unwrap();
    let file =
        |line: &str| place.shell(&format!("$quorate {line} --json")).expect(2).json()["errors"][0]["file"].clone();
    for (line, expected) in [
        ("logs -f prod", "prod"),
        ("logs -f prod.conf", "prod.conf"),
        ("logs prod --file prod.conf", "prod.conf"),
        ("service restart prod", "cluster.yaml"),
        ("-f prod check link", "link"),
    ] {
        assert_eq!(file(line), expected, "{line}");
    }
    // A component of the default cluster takes precedence. Without the SSH password, `logs` fails before it connects.
    let valid = EXAMPLE.replace("keyFile: ~/.ssh/id_ed25519", "passwordFrom: { env: QUORATE_NOT_SET }");
    std::fs::write(place.path().join("cluster.yaml"), valid).unwrap();
    assert_eq!([file("logs -f etcd"), file("logs -f prod")], [Value::Null, "prod".into()]);
}

#[test]
fn common_mistakes_get_a_hint() {
    let place = with_loopback_files(&["prod", "prod.conf"]);
    let kinds = |command: &str| msg!("subcommand-expected", command = command, names = "db, files, etcd");
    for (line, hint) in [
        ("logs -f prod.yaml etcd", msg!("note-file-misplaced", file = "prod.yaml", follow = true)),
        ("logs -f prod etcd", msg!("note-file-misplaced", file = "prod", follow = true)),
        ("node drain prod.conf", msg!("note-file-misplaced", place = "HOST", follow = false)),
        ("backup list mysql", kinds("backup list")),
        ("-f prod backup list storage", kinds("backup list")),
        ("backup list --json", kinds("backup list")),
        ("backup restore latest", kinds("backup restore")),
        ("backup create db files", msg!("note-file-is-command", first = "db", second = "files")),
        ("status --file=~/prod", msg!("note-tilde-not-expanded")),
    ] {
        let ended = place.shell(&format!("$quorate {line}")).expect(2);
        assert!(ended.stderr.says(hint), "{line}: {ended:?}");
    }
    for (line, warns) in [("--lang cn --help", true), ("schema --lang cn", true), ("schema --lang zh_CN", false)] {
        let ended = place.shell(&format!("$quorate {line}")).expect(0);
        assert_eq!(ended.stderr.says(msg!("note-language-unknown")), warns, "{line}");
    }
}

#[test]
fn a_failed_read_only_command_does_not_mention_changes() {
    let place = with_loopback_files(&[]);
    let mentions = |line: &str| place.shell(&format!("$quorate {line}")).expect(2).stderr.says(msg!("no-changes"));
    assert_eq!(["db backup --list", "db status", "node list", "snapshot list"].map(mentions), [false; 4]);
    assert_eq!(["db backup", "node drain node1", "snapshot take"].map(mentions), [true; 3]);
}

#[test]
fn check_lists_its_warnings_as_strings_and_with_codes() {
    let document = TestDir::new().run(&["check", "--json"]).expect(0).json();
    let details = &document["warningDetails"][0];
    assert!(details["message"].is_string() && details["message"] == document["warnings"][0], "{document}");
    assert!(details["code"].as_str().is_some_and(|code| code.contains("backup")), "{document}");
}

#[test]
fn a_recovery_target_may_have_full_width_punctuation() {
    let ended =
        with_loopback_files(&[]).shell("$quorate backup verify db latest --until '2026-11-20 12：05：00' --json");
    assert_eq!(ended.json()["errors"][0]["file"], "cluster.yaml", "{ended:?}");
}
