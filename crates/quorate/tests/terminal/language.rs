//! The command list, next-step hints and translated help.

use crate::run::TestDir;

fn count_chinese_chars(text: &str) -> usize {
    text.chars().filter(|c| ('\u{4e00}'..='\u{9fff}').contains(c)).count()
}

#[test]
fn help_lists_the_commands_in_workflow_order() {
    let help = TestDir::new().run(&["--help"]).stdout;
    let listed: Vec<&str> = help
        .lines()
        .take_while(|l| *l != "Options:")
        .filter(|l| l.starts_with("  ") && !l.starts_with("   "))
        .filter_map(|l| l.split_whitespace().next())
        .collect();
    let expected = "init console check survive plan apply config destroy status history logs support-bundle alerts watch drill lab node maintenance service upgrade secret exec db backup snapshot platform handover kubeconfig export engines bundle bootstrap schema completions help";
    assert_eq!(listed.join(" "), expected, "{help}");
}

#[test]
fn commands_suggest_the_next_step_only_on_a_terminal() {
    let place = TestDir::new();
    let output = place.terminal(80, "$quorate init -o 'my hosts.yaml'").stdout;
    assert!(output.contains("quorate check --file 'my hosts.yaml'"), "{output}");
    let output = place.terminal(80, "$quorate check").stdout;
    assert!(output.contains("`quorate check --hosts`"), "{output}");
    std::fs::write(place.path().join("cluster.yaml"), crate::run::example_with_backups()).unwrap();
    let ended = place.run(&["check"]);
    assert!(ended.stderr.is_empty() && !ended.stdout.contains("Next"), "{ended:?}");
}

#[test]
fn help_and_usage_errors_are_translated() {
    let place = TestDir::new();
    for args in [&["--help"][..], &["plan", "--help"], &["help", "db", "restore"], &["db"], &["lab", "up", "-h"]] {
        let ended = place.run(&[&["--lang", "zh-CN"], args].concat());
        let text = format!("{}{}", ended.stdout, ended.stderr);
        assert!(count_chinese_chars(&text) > 20, "{args:?}: {text}");
        for english in [
            "Usage:",
            "Options:",
            "Commands:",
            "Examples:",
            "usage-",
            "Arguments:",
            "Print help",
            "default:",
            "possible values",
        ] {
            assert!(!text.contains(english), "{args:?}: {english} in {text}");
        }
    }
    let ended = place.run(&["plan", "--bogus", "--lang=zh-CN"]);
    assert!(ended.code == 2 && count_chinese_chars(&ended.stderr) > 5 && ended.stderr.contains("--bogus"), "{ended:?}");
    let ended = place.command().args(["applly"]).env("LC_ALL", "zh_CN.UTF-8").output().unwrap();
    assert!(count_chinese_chars(&String::from_utf8_lossy(&ended.stderr)) > 5);
}
