//! The run lock, file generations, saved plans and partial runs.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::messages::{Says, msg};
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

/// The lifetime of an unrenewed lock. `SLACK` allows for a busy machine.
const EXPIRY: Duration = Duration::from_secs(20);
const SLACK: Duration = Duration::from_secs(25);

/// The state that a refused run must not change. The history is excluded, because it is written continuously.
fn state_of_hosts(demo: &Demo) -> Vec<String> {
    let script = "find /etc /usr/local /var/lib/quorate -xdev -type f ! -name lock.json ! -path '*/bin/*' \
                      ! -path '/var/lib/quorate/history*' \
                      -printf '%p %i %T@ %C@\\n' | sort
                  systemctl show -p InvocationID --value etcd mariadb quorate-agent haproxy nginx keepalived";
    HOSTS.map(|h| demo.sh(h, script)).into()
}

/// Waits until a host's journal holds the intent of a step.
fn await_intent(demo: &Demo, host: &str, step: &str) {
    let entry = format!("grep -q '\"step\":\"{step}\".*\"intent\"' /var/lib/quorate/journal.jsonl");
    eventually(&format!("the intent of {step}"), Duration::from_secs(40), || demo.try_sh(host, &entry).0 == 0);
}

fn wait_for_exit(child: Child) -> CommandOutput {
    child.wait_with_output().unwrap().into()
}

fn signal(child: &Child, name: &str) {
    let status = std::process::Command::new("kill").args([name, &child.id().to_string()]).status().unwrap();
    assert!(status.success());
}

/// Retries `apply` until the lock is free. Returns how long the lock was held, and the run.
fn apply_once_free(demo: &Demo) -> (Duration, CommandOutput) {
    let begun = Instant::now();
    let mut held = Duration::ZERO;
    loop {
        let ended = demo.apply();
        if ended.code != 1 || !ended.stderr.contains("pid ") {
            return (held, ended);
        }
        held = begun.elapsed();
        assert!(begun.elapsed() < EXPIRY + SLACK, "the lock never expired: {}", ended.stderr);
        std::thread::sleep(Duration::from_millis(500));
    }
}

fn assert_no_steps(demo: &Demo) {
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], Value::Array(vec![]));
}

#[test]
fn the_lock_is_exclusive_and_a_suspended_run_is_fenced() {
    let demo = Demo::fresh("e2e-lock");
    a_killed_run_releases_the_lock(&demo);
    a_suspended_run_loses_the_lock(&demo);
}

/// Other runs are refused during a deployment. When it is killed, its helpers release the lock.
fn a_killed_run_releases_the_lock(demo: &Demo) {
    let mut first = demo.spawn(&["apply", "--yes", "--hold-at", "etcd/node1/run:before-action"]);
    // Simulate a concurrent run that uploads the binary too.
    let upload = "cd /var/lib/quorate/bin && pgrep -f '^/var/lib/quorate/bin/.* helper' && cp -p quorate-* .new && mv .new quorate-*";
    eventually("the running helper is replaced", Duration::from_secs(60), || demo.try_sh("node2", upload).0 == 0);
    await_intent(demo, "node1", "etcd/node1/run");
    // Other steps continue while one is paused. Wait for them, or their changes would look like the second run's.
    let mut before = state_of_hosts(demo);
    eventually("the held run comes to rest", Duration::from_secs(60), || {
        std::thread::sleep(Duration::from_secs(2));
        let now = state_of_hosts(demo);
        let is_idle = demo.pending_steps(first.id()) == 1;
        std::mem::replace(&mut before, now.clone()) == now && is_idle
    });

    demo.sh("node2", "test -x /usr/local/lib/quorate/quorate");
    let second = demo.apply().expect(1);
    assert!(!second.stderr.says(msg!("apply-resumed")), "the first one lives: {}", second.stderr);
    let holder = format!("pid {}", first.id());
    assert!(second.stderr.contains(&holder), "who holds it: {}", second.stderr);
    assert!(second.stderr.contains("UTC"), "since when: {}", second.stderr);
    assert_eq!(state_of_hosts(demo), before, "a refused run changes nothing");

    first.kill().unwrap();
    first.wait().unwrap();
    let (_, third) = apply_once_free(demo);
    third.expect(0);
    demo.assert_single_etcd_and_galera();
    assert_no_steps(demo);
}

/// A run is suspended during a rolling change, and resumes after another has taken the lock.
fn a_suspended_run_loses_the_lock(demo: &Demo) {
    demo.edit("galera: {}", "galera: { maxConnections: 301 }");
    let first = demo.spawn(&["apply", "--yes", "--json"]);
    eventually("the first restart", Duration::from_secs(40), || {
        HOSTS.iter().any(|h| demo.try_sh(h, "grep -q '\"restart\"' /var/lib/quorate/debts.json").0 == 0)
    });
    signal(&first, "-STOP");
    let refused = demo.apply().expect(1);
    assert!(refused.stderr.contains(&format!("pid {}", first.id())), "{}", refused.stderr);

    demo.edit("maxConnections: 301", "maxConnections: 302");
    let (held, second) = apply_once_free(demo);
    second.expect(0);
    println!("a silent holder kept the lock for another {held:.1?}");
    assert_no_steps(demo);
    let before = state_of_hosts(demo);

    signal(&first, "-CONT");
    let first = wait_for_exit(first);
    assert_eq!(first.code, 1, "{}{}", first.stdout, first.stderr);
    assert!(first.stdout.contains("lock-lost"), "why its steps were refused: {}{}", first.stdout, first.stderr);
    assert_eq!(state_of_hosts(demo), before, "a late action changes nothing");
    for host in HOSTS {
        let connections = demo.sh(host, "mariadb -NBe 'SELECT @@max_connections'");
        assert_eq!(connections.trim(), "302", "{host}");
    }
}

#[test]
fn a_stale_saved_plan_or_cluster_file_is_refused() {
    let demo = Demo::fresh("e2e-generation");
    // Save and apply the first plan, before any of its secrets exist.
    let plan = demo.directory().join("plan.json");
    let plan = plan.to_str().unwrap();
    demo.run(&["plan", "-o", plan]).expect(0);
    demo.run(&["apply", "--plan", plan, "--yes"]).expect(0);
    assert_no_steps(&demo);
    a_stale_saved_plan_is_refused(&demo, plan);
    a_file_of_another_generation_is_refused(&demo);
}

fn a_stale_saved_plan_is_refused(demo: &Demo, plan: &str) {
    let file = "/etc/nginx/conf.d/quorate.conf";
    demo.sh("node1", &format!("echo '# a' >> {file}"));
    demo.run(&["plan", "-o", plan]).expect(0);
    demo.run(&["apply", "--plan", plan, "--yes"]).expect(0);
    assert_no_steps(demo);

    demo.sh("node1", &format!("echo '# a' >> {file}"));
    demo.run(&["plan", "-o", plan]).expect(0);
    demo.sh("node2", &format!("echo '# b' >> {file}"));
    let before = state_of_hosts(demo);
    demo.run(&["apply", "--plan", plan, "--yes"]).expect(2);
    assert_eq!(state_of_hosts(demo), before, "a stale plan changes nothing");
    demo.apply().expect(0);
    demo.run(&["apply", "--plan", plan, "--yes"]).expect(2);
    assert_no_steps(demo);
}

fn a_file_of_another_generation_is_refused(demo: &Demo) {
    let other_state = demo.directory().join("elsewhere");
    let run_elsewhere = |args: &[&str]| -> CommandOutput {
        demo.command(args).env("XDG_STATE_HOME", &other_state).output().unwrap().into()
    };
    // Another machine with the deployed file changes nothing.
    let same = run_elsewhere(&["apply", "--yes", "--json"]).expect(0).json();
    assert_eq!((&same["generation"], same["outcomes"].as_object().unwrap().len()), (&1.into(), 0));

    // A third machine has no local state, and a different file.
    std::fs::remove_dir_all(&other_state).unwrap();
    let original = std::fs::read_to_string(demo.file()).unwrap();
    demo.edit("galera: {}", "galera: { maxConnections: 333 }");
    let before = state_of_hosts(demo);
    for args in [&["plan"][..], &["apply", "--yes"]] {
        let refused = run_elsewhere(args).expect(2);
        let text = format!("{}{}", refused.stdout, refused.stderr);
        assert!(text.contains("galera: {}") && text.contains("maxConnections: 333"), "what changed is shown: {text}");
        assert!(text.contains("--from-generation"), "and what to do: {text}");
        let line = |prefix: &str| text.lines().find(|line| line.starts_with(prefix)).unwrap_or_default();
        assert!(line("--- ").says(msg!("diff-deployed")) && line("+++ ").says(msg!("diff-local")), "{text}");
        assert!(line("-  ").contains("galera: {}") && line("+  ").contains("maxConnections: 333"), "{text}");
        assert!(text.says(msg!("note-file-stale", by = "*@* (pid *)", at = "2*-*-* *:*:* UTC")), "{text}");
    }
    run_elsewhere(&["apply", "--yes", "--from-generation", "7"]).expect(2);
    assert_eq!(state_of_hosts(demo), before, "a refused file changes nothing");

    let accepted = run_elsewhere(&["apply", "--yes", "--json", "--from-generation", "1"]).expect(0).json();
    assert_eq!(accepted["generation"], 2);

    // Now the first machine's file is stale.
    std::fs::write(demo.file(), format!("{original}# mine\n")).unwrap();
    let stale = demo.run(&["apply", "--yes"]).expect(2);
    assert!(stale.stderr.contains("maxConnections: 333"), "{}", stale.stderr);
}

#[test]
fn apply_runs_only_the_selected_steps() {
    let demo = Demo::fresh("e2e-select");
    let done = |args: &[&str]| -> Vec<String> {
        let report = demo.run(args).json();
        let outcomes = report["outcomes"].as_object().unwrap_or_else(|| panic!("{report}"));
        for (step, outcome) in outcomes {
            assert!(outcome.get("done").is_some(), "{step}: {outcome}");
        }
        outcomes.keys().cloned().collect()
    };
    let steps = |component: &str, stages: &[&str]| -> Vec<String> {
        let mut all: Vec<_> =
            HOSTS.iter().flat_map(|h| stages.iter().map(move |s| format!("{component}/{h}/{s}"))).collect();
        all.sort();
        all
    };

    let first = done(&["apply", "--yes", "--json", "-j", "1,2"]);
    assert_eq!(first, [steps("kernel", &["configure"]), steps("names", &["configure"])].concat());
    for host in HOSTS {
        let seen = demo.sh(
            host,
            "grep -c 'platform.demo' /etc/hosts; cat /proc/sys/net/ipv4/ip_nonlocal_bind; ls -d /etc/quorate || true",
        );
        assert_eq!(seen, "1\n1\n", "{host}");
    }
    assert_eq!(done(&["apply", "--yes", "--json", "--only", "identity"]), steps("identity", &["configure"]));
    assert_eq!(done(&["apply", "--yes", "--json", "--only", "etcd"]), steps("etcd", &["configure", "run"]));
    for host in HOSTS {
        let units = demo.try_sh(host, "systemctl is-active etcd mariadb nginx haproxy keepalived quorate-agent").1;
        assert_eq!(units.replace('\n', " "), "active inactive inactive inactive inactive inactive ", "{host}");
    }
    // Apply the rest, with a range that overlaps the completed steps.
    let rest = done(&["apply", "--yes", "--json", "-j", "3+"]);
    assert!(rest.contains(&"vip/node3/run".to_owned()) && !rest.iter().any(|s| s.starts_with("etcd/")), "{rest:?}");
    demo.assert_single_etcd_and_galera();
    assert_no_steps(&demo);

    for host in HOSTS {
        demo.sh(host, "echo '# a' >> /etc/nginx/conf.d/quorate.conf; echo '# a' >> /etc/haproxy/haproxy.cfg");
    }
    let step = done(&["apply", "--yes", "--json", "--only", "gateway/node1/configure"]);
    assert_eq!(step, ["gateway/node1/configure"]);
    let mut on_node2 = done(&["apply", "--yes", "--json", "--only", "node2"]);
    on_node2.sort();
    assert_eq!(
        on_node2,
        ["balancer/node2/configure", "balancer/node2/run", "gateway/node2/configure", "gateway/node2/run"]
    );
    // The plan has the pending reload of the single step, and the steps that were not selected.
    let plan = demo.run(&["plan", "--json"]).expect(0).json();
    let ids: Vec<_> = plan["steps"].as_array().unwrap().iter().map(|s| s["id"].as_str().unwrap()).collect();
    assert!(ids.contains(&"gateway/node1/run") && !ids.contains(&"gateway/node1/configure"), "{ids:?}");
    assert!(ids.contains(&"gateway/node3/configure") && !ids.iter().any(|i| i.contains("node2")), "{ids:?}");
    ctrl_c_twice(&demo, "gateway/node3/configure");
    crate::changes::kill_walk::retry_when_unlocked(|| demo.apply());
    assert_no_steps(&demo);
}

/// The first Ctrl-C waits for the running step, and reports that. The second one exits.
fn ctrl_c_twice(demo: &Demo, step: &str) {
    let mut run = demo.spawn(&["apply", "--yes", "--hold-at", &format!("{step}:operator")]);
    let pid = run.id();
    eventually("the step is under way", Duration::from_secs(60), || demo.is_step_pending(pid, step));
    let ctrl_c = || assert!(Command::new("kill").args(["-INT", &pid.to_string()]).status().unwrap().success());
    ctrl_c();
    let mut lines = BufReader::new(run.stderr.take().unwrap()).lines();
    assert!(lines.any(|line| line.unwrap().says(msg!("apply-stopping"))));
    // Within half a second, it would count as a duplicate of the first.
    std::thread::sleep(Duration::from_secs(1));
    assert_eq!(run.try_wait().unwrap(), None);
    ctrl_c();
    assert_eq!(run.wait().unwrap().code(), Some(130));
}
