//! No closed output or unusual argument makes the binary panic.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::process::Stdio;

use crate::messages::{Says, msg};
use crate::run::{EXAMPLE, TestDir};

#[test]
fn a_closed_pipe_is_not_an_error() {
    let place = TestDir::new();
    for args in [
        "--help",
        "help db",
        "init",
        "schema",
        "check",
        "check --json",
        "alerts",
        "survive",
        "survive --json --order 3",
        "survive --open-psa",
        "completions bash",
        "plan missing.yaml",
        "applly",
    ] {
        // `true` reads nothing, and exits before much is written.
        for line in [
            format!("$quorate {args} | true; exit ${{PIPESTATUS[0]}}"),
            format!("$quorate {args} 2>&1 | true; exit ${{PIPESTATUS[0]}}"),
            format!("$quorate {args} >&- 2>&-"),
        ] {
            let ended = place.shell(&line);
            assert!([0, 2].contains(&ended.code), "{line}: {ended:?}");
        }
        let mut child = place.command();
        let mut child = child.args(args.split(' ')).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        drop((child.stdout.take(), child.stderr.take()));
        assert!(matches!(child.wait().unwrap().code(), Some(0 | 2)), "{args}");
    }
}

#[test]
fn output_to_a_full_disk_is_an_error() {
    let place = TestDir::new();
    for command in ["alerts", "survive --json", "survive cluster.yaml --open-psa"] {
        let ended = place.shell(&format!("$quorate {command} > /dev/full"));
        assert!(ended.code == 1 && ended.stderr.contains("standard output"), "{command}: {ended:?}");
    }
}

#[test]
fn non_utf8_arguments_are_handled_without_a_panic() {
    let place = TestDir::new();
    let name = OsStr::from_bytes(b"clust\xe9r.yaml");
    std::fs::write(place.path().join(name), EXAMPLE).unwrap();
    for command in ["check", "survive", "alerts"] {
        let ended = place.run_os(&[OsStr::new(command), name]);
        assert_eq!(ended.code, 0, "{command}: {ended:?}");
    }
    let invalid_utf8 = OsStr::from_bytes(b"\xff");
    for args in [
        &[invalid_utf8][..],
        &[OsStr::new("verdict"), invalid_utf8],
        &[OsStr::new("--lang"), invalid_utf8, OsStr::new("check")],
        &[OsStr::new("plan"), OsStr::new("--only"), invalid_utf8],
        &[OsStr::new("plan"), invalid_utf8],
        &[OsStr::new("init"), OsStr::new("--preset"), invalid_utf8],
    ] {
        assert!([1, 2].contains(&place.run_os(args).code), "{args:?}");
    }
}

#[test]
fn output_works_on_a_terminal_of_one_column() {
    let place = TestDir::new();
    std::fs::write(place.path().join("wrong.yaml"), EXAMPLE.replace("failureDomain", "failureDomian")).unwrap();
    for columns in [0, 1, 2, 10] {
        for (args, code) in [("--help", 0), ("plan --help", 0), ("check", 0), ("survive", 0), ("check wrong.yaml", 2)] {
            for language in ["en", "zh-CN"] {
                let ended = place.terminal(columns, &format!("$quorate {args} --lang {language}"));
                assert_eq!(ended.code, code, "{columns} columns, {args}: {ended:?}");
            }
        }
    }
}

#[test]
fn a_typo_on_three_hosts_counts_as_three_errors() {
    let place = TestDir::new();
    std::fs::write(place.path().join("wrong.yaml"), EXAMPLE.replace("failureDomain", "failureDomian")).unwrap();
    let ended = place.run(&["check", "wrong.yaml"]);
    assert!(ended.code == 2 && ended.stderr.says(msg!("file-problems", path = "wrong.yaml", count = 3)), "{ended:?}");
}
