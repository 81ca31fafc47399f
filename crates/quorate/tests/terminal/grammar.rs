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
