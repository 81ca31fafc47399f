//! Multi-step commands check every step before the first, and recovery needs only the cluster file and an SSH key.

use std::fs;

use lab::Options;

use crate::messages::{Says, msg};
use crate::support::{CommandOutput, Demo, options};

const SITE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [control] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
  services:
    - name: job
      role: control
      run:
        command: [/usr/bin/sleep, infinity]
        secrets: [{ name: token, passwordFrom: { env: JOB_TOKEN } }, { name: generated }]
        env: { TOKEN: '{{ secret.token }}', GENERATED: '{{ secret.generated }}', MODE: batch }
";
const TOKEN: &str = "only-the-first-operator-has-this";
const TOKEN_KEY: &str = "services[job].run.secrets[token].passwordFrom";

fn run_with_token(demo: &Demo, args: &[&str]) -> CommandOutput {
    demo.command(args).env("JOB_TOKEN", TOKEN).output().unwrap().into()
}

/// Runs a command with an empty state directory and without the secret.
fn run_without_state(demo: &Demo, args: &[&str]) -> CommandOutput {
    fs::remove_dir_all(demo.state()).unwrap();
    demo.run(args)
}

/// Asserts that the command fails without changing the file or the cluster state, and reports that once.
#[track_caller]
fn assert_refused(demo: &Demo, args: &[&str], code: i32) -> CommandOutput {
    let state = || (fs::read(demo.file()).unwrap(), demo.sh("node1", "sha256sum /var/lib/quorate/state.json"));
    let before = state();
    let ended = demo.run(args).expect(code);
    println!("{}{}", ended.stdout, ended.stderr);
    assert!(state() == before, "{args:?} made a change");
    let unchanged = msg!("no-changes");
    let first = unchanged.position(&ended.stderr).unwrap();
    assert!(!ended.stderr.split_at(first + 1).1.says(unchanged), "the message is repeated");
    ended
}

#[test]
fn workflows_check_later_steps_before_making_any_change() {
    let site = SITE.replace("[control]", "[control, storage]") + "  storage: { glusterfs: {} }\n";
    let mut demo = crate::storage::fresh("e2e-workflows", &site, 4);
    let details = run_with_token(&demo, &["plan", "--details"]).expect(0).stdout;
    assert!(details.contains("+MODE=") && details.contains("<secret service/job/token>") && !details.contains(TOKEN));
    let first = run_with_token(&demo, &["apply", "--yes"]).expect(0);
    assert!((first.stdout + &first.stderr).contains("root-ca.key"));
    demo.sh("node1", "echo data > /shared/file");

    // A matching file records its revision, so that the edits below are accepted.
    assert!(run_without_state(&demo, &["plan"]).expect(0).stderr.contains(TOKEN_KEY));
    for (from, to, code) in [
        ("/usr/bin/sleep", "/opt/nothere", "service-program-missing"),
        ("infinity]", "infinity]\n        packages: [no-such-package]", "service-packages-unknown"),
    ] {
        demo.edit(from, to);
        for args in [&["check", "--hosts", "--json"][..], &["plan", "--json"]] {
            assert!(demo.run(args).expect(0).stdout.contains(code), "{args:?}: {code}");
        }
        demo.edit(to, from);
    }

    let (renamed, spare) = (format!("db3={}", demo.address("node3")), demo.address("node4"));
    assert!(assert_refused(&demo, &["node", "replace", "node3", &renamed, "--yes"], 1).stderr.contains("db3"));
    let moved = format!("node3={spare}");
    let with_backups = "glusterfs: {}, backup: { to: { directory: { host: node3, path: /mnt/backup } } }";
    demo.edit("glusterfs: {}", with_backups);
    demo.sh("node3", "mkdir -p /mnt/backup");
    let preview = assert_refused(&demo, &["node", "replace", "node3", &moved], 2).stdout;
    assert!(preview.contains(&spare));
    assert!(preview.says(msg!("note-plan-backup-missing", host = "node3", path = "/mnt/backup")));
    demo.edit(with_backups, "glusterfs: {}");
    let successor = format!("node4={spare}");
    demo.edit("JOB_TOKEN", "NEW_TOKEN");
    assert!(assert_refused(&demo, &["node", "replace", "node3", &successor, "--yes"], 2).stderr.contains(TOKEN_KEY));
    demo.edit("NEW_TOKEN", "JOB_TOKEN");

    demo.lab.kill("node2").unwrap();
    assert_refused(&demo, &["node", "replace", "node3", &moved, "--yes"], 1);
    assert_refused(&demo, &["secret", "rotate", "--all", "--yes"], 1);
    demo.lab.kill("node3").unwrap();
    let error = assert_refused(&demo, &["apply", "--yes"], 1).stderr;
    assert!(error.contains(&format!("{}:22", demo.address("node3"))) && !error.contains("--recover-with"));
    demo.lab.kill("node1").unwrap();
    let checked = demo.run(&["check", "--hosts", "--json"]).expect(1).json();
    assert_eq!(checked["errors"][0]["code"], "state-unreachable", "the missing secret is not the cause");
}

#[test]
fn the_last_control_host_is_not_removed_if_the_final_apply_would_fail() {
    let lines = SITE.split_inclusive('\n');
    let site: String = lines.filter(|line| !line.contains("node2") && !line.contains("node3")).collect();
    let demo = Demo::with_options(&site, options("e2e-last-control", 2));
    run_with_token(&demo, &["apply", "--yes"]).expect(0);
    let successor = format!("node2={}", demo.address("node2"));
    let replace = ["node", "replace", "node1", &successor, "--yes", "--keep-authorities"];
    let runs_job = |host: &str| demo.try_sh(host, "systemctl is-active quorate-service-job").0 == 0;

    demo.edit("JOB_TOKEN", "NEW_TOKEN");
    assert!(assert_refused(&demo, &replace, 2).stderr.contains("NEW_TOKEN"));
    demo.edit("NEW_TOKEN", "JOB_TOKEN");
    // JOB_TOKEN is unset too, but the old host has its value. The uid belongs to `nobody`.
    demo.edit("infinity]", "infinity]\n        uid: 65534");
    assert!(assert_refused(&demo, &replace, 1).stderr.says(msg!("note-preflight-uid-taken", uid = 65534).on("node2")));
    assert!(!runs_job("node2"));

    // Only the second check can find an obstacle that appears while the successor joins.
    demo.edit("uid: 65534", "uid: 4242");
    let take_uid = "until test -e /var/lib/quorate/state.json; do sleep 0.1; done; useradd --uid 4242 other";
    demo.sh("node2", &format!("systemd-run --quiet sh -c '{take_uid}'"));
    let error = demo.run(&replace).expect(1).stderr;
    assert!(error.says(msg!("note-preflight-uid-taken", uid = 4242)) && !error.says(msg!("no-changes")), "{error}");
    assert!(runs_job("node1") && runs_job("node2"));

    demo.edit("\n        uid: 4242", "");
    demo.run(&replace).expect(0);
    assert!(!runs_job("node1") && runs_job("node2"));
}

#[test]
fn another_operator_recovers_without_the_secrets_and_the_engine_image() {
    let mut demo = Demo::with_options(SITE, Options { bare: true, ..options("e2e-colleague", 4) });
    run_with_token(&demo, &["apply", "--yes", "--engines", crate::image::image().to_str().unwrap()]).expect(0);
    let snapshot = demo.directory().join("snapshot").display().to_string();
    run_without_state(&demo, &["snapshot", "save", &snapshot]).expect(0);
    run_without_state(&demo, &["snapshot", "restore", &snapshot, "--replace", "--yes"]).expect(0);

    // A refused connection fails at once, whereas each connection to a dead host must time out.
    demo.sh("node3", "systemctl stop ssh");
    let (upgrade, unchecked) = (["upgrade", "--reboot", "--yes"], msg!("note-upgrade-hosts-unchecked"));
    let partial = demo.run(&upgrade).expect(3);
    assert!(partial.stderr.says(&unchecked) && !partial.stdout.says(msg!("note-upgrade-no-reboot")), "{partial:?}");
    demo.sh("node1", "touch /run/reboot-required");
    assert!(assert_refused(&demo, &upgrade, 1).stderr.says(&unchecked));
    let error = assert_refused(&demo, &["node", "reboot", "node1,node2", "--yes"], 1).stderr;
    assert!(error.says(msg!("note-reboot-needs-all")), "{error}");

    demo.lab.kill("node3").unwrap();
    let successor = format!("node4={}", demo.address("node4"));
    let pinned = "spec:\n  engines: { image: elsewhere.img, signer: bm9ib2R5 }\n";
    demo.edit("spec:\n", pinned);
    let error = assert_refused(&demo, &["node", "replace", "--lost", "node3", &successor, "--yes"], 1).stderr;
    assert!(error.says(msg!("note-engines-copy-unsigned", hosts = "node4")), "{error}");
    demo.edit(pinned, "spec:\n");
    let replaced = run_without_state(&demo, &["node", "replace", "--lost", "node3", &successor, "--yes"]).expect(0);
    println!("{}", replaced.stdout);
    assert_eq!(replaced.stderr.matches(TOKEN_KEY).count(), 1, "{}", replaced.stderr);
    let environment = "cat /proc/$(systemctl show -p MainPID --value quorate-service-job)/environ";
    assert!(demo.sh("node4", environment).contains(TOKEN));
    demo.sh("node4", "systemctl is-active etcd && test ! -e /usr/bin/etcd");
    demo.assert_plan_is_empty();
}
