//! Invalid input is refused before any change, with its position and a hint, and never with a panic.

use std::path::Path;
use std::process::{Command, Stdio};

use crate::messages::{Expected, Says, msg};
use crate::run::CommandOutput;

/// Runs the binary without hosts.
fn run(directory: &Path, args: &[&str]) -> CommandOutput {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    command.args(args).current_dir(directory).env("XDG_STATE_HOME", directory.join("state")).env("LANG", "C");
    command.env_remove("SSH_AUTH_SOCK");
    let ended: CommandOutput = command.stdin(Stdio::null()).output().unwrap().into();
    ended.assert_no_panic(args);
    ended
}

const EXAMPLE: &str = include_str!("../../../../examples/three-node.yaml");

#[test]
fn invalid_files_are_refused_with_a_position_and_a_hint() {
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);
    std::fs::write(path("id.pub"), "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA me\n").unwrap();
    // A public key without the `.pub` extension.
    std::fs::write(path("key"), "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA me\n").unwrap();
    let key = |name: &str| format!("keyFile: {}", path(name).display());
    let replaced = |from: &str, to: &str| {
        assert!(EXAMPLE.contains(from), "{from}");
        EXAMPLE.replacen(from, to, 1)
    };
    let old_key = "keyFile: ~/.ssh/id_ed25519";
    // Each file and its expected output: the position as line:column, the problem and the fix.
    let cases: [(&str, String, &[Expected]); 9] = [
        (
            "bracket",
            replaced("[control, gateway, database]", "[control, gateway"),
            &[
                "cluster.yaml:24:".into(),
                msg!("problem-yaml-syntax", detail = "comma").or(msg!("problem-yaml-syntax", detail = "bracket-close")),
            ],
        ),
        (
            "key",
            replaced("failureDomain:", "failureDomian:"),
            &["failureDomian".into(), "failureDomain".into(), "cluster.yaml:24:".into()],
        ),
        ("twice", replaced("name: node2,", "name: node1,"), &["node1".into()]),
        ("type", replaced("name: demo", "name: [demo]"), &["cluster.yaml:".into()]),
        ("empty", String::new(), &["quorate init".into()]),
        ("password", replaced("user: root", "user: root\n    password: hunter2"), &["passwordFrom".into()]),
        ("vip", replaced("vip: 10.88.0.100", "vip: 10.88.0.11"), &["10.88.0.11".into(), "node1".into()]),
        (
            "even",
            replaced("node3, address", "node3, address").replacen(
                "roles: [control, gateway, database], failureDomain: { rack: c }",
                "roles: [gateway, database], failureDomain: { rack: c }",
                1,
            ),
            &[msg!("problem-etcd-even", members = 2)],
        ),
        ("binary", "\u{0}\u{1}\u{fffd}: [".to_owned(), &["cluster.yaml:".into()]),
    ];
    for (name, text, expectations) in cases {
        std::fs::write(path("cluster.yaml"), text).unwrap();
        for command in ["check", "plan", "apply", "status", "destroy"] {
            let ended = run(directory.path(), &[command]).expect(2);
            for expected in expectations {
                assert!(ended.stderr.says(expected), "{name}, {command}: {expected:?} is not in {}", ended.stderr);
            }
            assert!(!ended.stderr.contains("hunter2"), "{name}: a password is shown");
        }
    }
    std::fs::write(path("cluster.yaml"), [0xff, 0xfe, 0x00, 0x80]).unwrap();
    let ended = run(directory.path(), &["check"]).expect(2);
    assert!(ended.stderr.contains("cluster.yaml"), "{}", ended.stderr);

    // The cluster file is valid, but the credentials that it refers to are not.
    let mut keygen = Command::new("ssh-keygen");
    keygen.args(["-q", "-t", "ed25519", "-N", "open sesame", "-f"]).arg(path("locked"));
    assert!(keygen.status().unwrap().success());
    std::fs::write(path("empty"), "").unwrap();
    std::fs::write(path("blank"), "\r\nhunter2\r\n").unwrap();
    let password = |name: &str| format!("passwordFrom: {{ file: {} }}", path(name).display());
    let cases: [(String, &[Expected]); 9] = [
        (key("key"), &[msg!("note-ssh-key-public")]),
        (key("id.pub"), &[msg!("note-ssh-key-public")]),
        (key("locked"), &[msg!("note-ssh-key-encrypted")]),
        (
            format!("{}\n    passphraseFrom: {{ file: {} }}", key("locked"), path("key").display()),
            &[msg!("note-ssh-key-wrong-passphrase")],
        ),
        (key("nothing"), &[msg!("note-ssh-key-missing")]),
        ("passwordFrom: { env: QUORATE_NOT_SET }".to_owned(), &["QUORATE_NOT_SET".into()]),
        (password("nothing"), &["nothing".into()]),
        (password("empty"), &[msg!("note-secret-file-empty", what = "file")]),
        (password("blank"), &[msg!("note-secret-file-empty", what = "line")]),
    ];
    for (login, expectations) in cases {
        std::fs::write(path("cluster.yaml"), replaced(old_key, &login)).unwrap();
        run(directory.path(), &["check"]).expect(0);
        let ended = run(directory.path(), &["plan"]).expect(2);
        assert!(expectations.iter().all(|text| ended.stderr.says(text)), "{login}: {}", ended.stderr);
        assert!(!ended.stderr.contains("hunter2"), "{login}: a password is shown");
    }
    assert!(!path("state").exists(), "an invalid file must create no state");
}

#[test]
fn invalid_arguments_are_refused_and_errors_are_translated() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("cluster.yaml");
    std::fs::write(&file, EXAMPLE).unwrap();
    std::fs::write(directory.path().join("broken.json"), "{").unwrap();
    let cases: [(&[&str], &str); 16] = [
        (&["check", "missing.yaml"], "missing.yaml"),
        (&["check", "."], "."),
        (&["apply", "-j", "x", "--yes"], "3+"),
        (&["apply", "-j", "0", "--yes"], "3+"),
        (&["plan", "-j", "1,,2"], "3+"),
        (&["plan", "-j", "4-2"], "4-2"),
        (&["plan", "-j", "99"], "99"),
        (&["plan", "--only", "ectd"], "etcd"),
        (&["plan", "--only", "node9"], "node9"),
        (&["apply", "--plan", "missing.json"], "missing.json"),
        (&["apply", "--plan", "broken.json"], "broken.json"),
        (&["apply", "--from-generation", "x"], "from-generation"),
        (&["destroy", "--yes", "other.yaml"], "other.yaml --yes NAME"),
        (&["applly"], "apply"),
        (&["plan", "--bogus"], "--bogus"),
        (&["init", "-o", "cluster.yaml"], "cluster.yaml"),
    ];
    for (args, expected) in cases {
        let ended = run(directory.path(), args);
        assert_eq!(ended.code, 2, "{args:?}: {ended:?}");
        assert!(ended.stderr.contains(expected), "{args:?}: {expected} is not in {}", ended.stderr);
    }
    assert_eq!(std::fs::read_to_string(&file).unwrap(), EXAMPLE, "an existing file is left alone");

    let chinese = |s: &str| s.chars().filter(|c| ('\u{4e00}'..='\u{9fff}').contains(c)).count();
    let valid = run(directory.path(), &["check", "--lang", "zh-CN"]).expect(0);
    assert!(chinese(&valid.stdout) > 3, "{}", valid.stdout);
    std::fs::write(&file, EXAMPLE.replace("failureDomain", "failureDomian")).unwrap();
    let invalid = run(directory.path(), &["check", "--lang", "zh-CN"]).expect(2);
    assert!(chinese(&invalid.stderr) > 20, "{}", invalid.stderr);
    let missing = run(directory.path(), &["plan", "missing.yaml", "--lang", "zh-CN"]).expect(2);
    assert!(chinese(&missing.stderr) > 3, "{}", missing.stderr);
    let english = run(directory.path(), &["plan", "missing.yaml"]).expect(2);
    assert_eq!(chinese(&english.stderr), 0, "{}", english.stderr);
}

#[test]
fn a_vip_without_a_backing_service_is_refused_before_any_change() {
    let directory = tempfile::tempdir().unwrap();
    let file = include_str!("../../../../examples/rainbond-5.1-split.yaml");
    let file = file.replace("      portsBy: platform\n", "      portsBy: quorate\n");
    std::fs::write(directory.path().join("cluster.yaml"), file).unwrap();
    run(directory.path(), &["check"]).expect(0);
    let ended = run(directory.path(), &["apply", "--yes"]).expect(1);
    assert!(
        ended.stderr.says(msg!("note-not-deployable-yet", placements = "*(manage1, manage2, manage3)")),
        "{}",
        ended.stderr
    );
    assert!(!directory.path().join("state").exists(), "a refused run must create no state");
    let chinese = run(directory.path(), &["--lang", "zh-CN", "apply", "--yes"]).expect(1);
    assert!(chinese.stderr.contains("无法部署"), "{}", chinese.stderr);
}

#[test]
fn check_does_not_approve_a_file_that_apply_would_refuse() {
    let directory = tempfile::tempdir().unwrap();
    let service = "  services: [{ name: site, role: control, run: { unit: nginx }, ports: [8080] }]\n";
    std::fs::write(directory.path().join("cluster.yaml"), format!("{EXAMPLE}{service}")).unwrap();
    let output = run(directory.path(), &["check"]).expect(0).stdout;
    assert!(output.says(msg!("file-not-deployable")) && !output.says(msg!("file-right")), "{output}");
}
