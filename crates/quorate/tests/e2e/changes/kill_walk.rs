//! A run is killed at each relevant point between a step's intent and its result. The next `apply` must converge
//! without bootstrapping anything twice.
//!
//! `make kill-walk` covers every step. Other runs cover a sample, mostly of the critical steps.

use std::collections::BTreeSet;
use std::process::Child;
use std::time::{Duration, Instant};

use crate::messages::{Says, msg};
use crate::support::cases::cases;
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

/// The point at which a run pauses to be killed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PausePoint {
    /// The CLI has journaled the intent, but has not contacted the host.
    Operator,
    /// The helper has journaled the intent, but has changed nothing.
    BeforeAction,
    /// The helper has made all changes, but has not journaled the result.
    BeforeResult,
}

const APPLY: [&str; 3] = ["apply", "--yes", "--json"];
const POINTS: [PausePoint; 3] = [PausePoint::Operator, PausePoint::BeforeAction, PausePoint::BeforeResult];

impl PausePoint {
    fn as_str(self) -> &'static str {
        match self {
            Self::Operator => "operator",
            Self::BeforeAction => "before-action",
            Self::BeforeResult => "before-result",
        }
    }
}

/// Steps whose interruption could bootstrap a second cluster, lose a secret or leave a virtual IP without a holder.
const CRITICAL_STEPS: [&str; 6] = [
    "identity/node1/configure",
    "etcd/node2/run",
    "galera/node2/configure",
    "galera/node3/run",
    "galera/node1/once",
    "vip/node1/run",
];
/// Sample sizes for the critical steps and for the others.
const SAMPLES: [usize; 2] = [3, 1];
/// Time until a killed run's lock is released or has expired, with slack for a busy machine.
const LOCK_LIMIT: Duration = Duration::from_secs(45);
/// Time until a run reaches a step. Two members may first have to copy the database, one after the other.
const STEP_LIMIT: Duration = Duration::from_secs(300);

fn host_of(step: &str) -> &str {
    step.split('/').nth(1).unwrap()
}

/// Starts `apply` and waits until it pauses at this point of the step.
pub fn pause_apply(demo: &Demo, step: &str, point: PausePoint) -> Child {
    pause_command(demo, &APPLY, step, point)
}

fn pause_command(demo: &Demo, args: &[&str], step: &str, point: PausePoint) -> Child {
    let begun = Instant::now();
    loop {
        let mut child = demo.spawn(&[args, &["--hold-at", &format!("{step}:{}", point.as_str())]].concat());
        let mark = format!("-{} {step}\n", child.id());
        let mut has_exited = false;
        eventually(&format!("{step} stands still at {point:?}"), STEP_LIMIT, || {
            has_exited = child.try_wait().unwrap().is_some();
            has_exited
                || match point {
                    PausePoint::Operator => demo.is_step_pending(child.id(), step),
                    _ => demo.try_sh(host_of(step), "cat /run/quorate-held").1.ends_with(&mark),
                }
        });
        if !has_exited {
            return child;
        }
        wait_for_lock(begun, &child.wait_with_output().unwrap().into());
    }
}

/// Asserts that a run failed only because the killed run still holds the lock, and waits before the retry.
fn wait_for_lock(begun: Instant, refused: &CommandOutput) {
    assert!(refused.stderr.says(msg!("note-lock-held")), "{refused:?}");
    assert!(begun.elapsed() < LOCK_LIMIT, "the lock of a dead run: {refused:?}");
    std::thread::sleep(Duration::from_millis(300));
}

/// Sends SIGKILL to the helper on a host.
pub fn kill_helper(demo: &Demo, host: &str) {
    let killed = demo.sh(
        host,
        "for p in $(pgrep -f '^/var/lib/quorate/bin/quorate-[0-9a-f]* helper'); do kill -9 $p; echo $p; done",
    );
    assert!(!killed.is_empty(), "no helper ran on {host}");
}

/// Kills the CLI between a step's intent and its result, and the helper too if it has started the step.
pub fn kill_at(demo: &Demo, step: &str, point: PausePoint) {
    kill_command_at(demo, &APPLY, step, point);
}

/// Like [`kill_at`], for any command that executes steps.
pub fn kill_command_at(demo: &Demo, args: &[&str], step: &str, point: PausePoint) {
    let mut operator = pause_command(demo, args, step, point);
    let pid = operator.id();
    operator.kill().unwrap();
    operator.wait().unwrap();
    assert!(demo.is_step_pending(pid, step), "{step} {point:?}: not pending in the operator's journal");
    if point != PausePoint::Operator {
        kill_helper(demo, host_of(step));
        assert!(
            demo.is_step_pending_on(host_of(step), pid, step),
            "{step} {point:?}: not pending in the host's journal"
        );
    }
}

/// Applies the cluster file after a kill.
fn converge(demo: &Demo) {
    retry_when_unlocked(|| demo.apply());
    demo.assert_converged();
}

/// Retries a command until the killed run's lock is free. The command must then succeed.
pub fn retry_when_unlocked(command: impl Fn() -> CommandOutput) {
    let begun = Instant::now();
    loop {
        let ended = command();
        if ended.code == 0 {
            return;
        }
        wait_for_lock(begun, &ended);
    }
}

/// Kills the first deployment at each point of one step, without cleaning up in between, and then converges.
fn kill_at_each_point(name: &str, step: &str) {
    let begun = Instant::now();
    let demo = Demo::fresh(name);
    for point in POINTS {
        kill_at(&demo, step, point);
    }
    converge(&demo);
    println!("{step}: {:.1} s", begun.elapsed().as_secs_f64());
}

/// The steps of a first deployment.
fn all_steps(name: &str) -> Vec<String> {
    let plan = Demo::fresh(name).run(&["plan", "--json"]).expect(0).json();
    plan["steps"].as_array().unwrap().iter().map(|s| s["id"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn apply_converges_after_a_kill_at_each_critical_step() {
    for step in cases(CRITICAL_STEPS, SAMPLES[0]) {
        kill_at_each_point("e2e-kill-core", step);
    }
}

#[test]
fn apply_converges_after_a_kill_at_each_other_step() {
    let mut others = all_steps("e2e-kill-walk");
    for step in CRITICAL_STEPS {
        assert!(others.iter().any(|o| o == step), "{step} is no step: {others:?}");
    }
    others.retain(|o| !CRITICAL_STEPS.contains(&o.as_str()));
    for step in cases(others, SAMPLES[1]) {
        kill_at_each_point("e2e-kill-walk", &step);
    }
}

/// If only a helper is killed, the CLI reports it and releases the lock, and the next run continues.
#[test]
fn apply_converges_after_only_the_helper_is_killed() {
    let demo = Demo::fresh("e2e-kill-helper");
    let killed = |step: &str, point: PausePoint| {
        let begun = Instant::now();
        let operator = pause_apply(&demo, step, point);
        kill_helper(&demo, host_of(step));
        let report = CommandOutput::from(operator.wait_with_output().unwrap()).expect(1).json();
        assert_eq!(report["outcomes"][step]["failed"]["code"], "host-lost", "{report}");
        assert!(report["absent"][host_of(step)].is_object(), "{report}");
        println!("{step} {point:?}: {:.1} s", begun.elapsed().as_secs_f64());
        report
    };
    killed("vip/node2/run", PausePoint::BeforeAction);
    demo.apply().expect(0);
    demo.assert_converged();

    demo.edit("galera: {}", "galera: { maxConnections: 301 }");
    let [_, second, third] = restart_order(&demo);
    let report = killed(&format!("galera/{second}/run"), PausePoint::BeforeResult);
    // With that host lost, stopping another member could break the quorum.
    assert_eq!(report["outcomes"][format!("galera/{third}/run")]["blocked"]["code"], "guard-refused", "{report}");
    demo.apply().expect(0);
    demo.assert_converged();
}

/// The order in which a change restarts the databases: the writer is last.
fn restart_order(demo: &Demo) -> [&'static str; 3] {
    let writer = demo.sh("node1", "mariadb -NBe 'SELECT host FROM quorate.writer'");
    let mut hosts = HOSTS;
    hosts.sort_by_key(|host| *host == writer.trim());
    hosts
}

/// The next run performs the pending restarts of reconfigured members, and repeats no completed one.
#[test]
fn a_killed_rolling_restart_resumes_without_repeating_a_restart() {
    let demo = Demo::deployed("e2e-kill-rolling");
    let starts = || HOSTS.map(|h| (h, demo.invocation(h, "mariadb")));
    let restarted = |before: &[(&'static str, String)]| {
        let now = starts();
        let changed = now.iter().zip(before).filter(|(now, before)| now != before);
        changed.map(|((host, _), _)| *host).collect::<BTreeSet<_>>()
    };
    let has_pending_restart = |host: &str| demo.sh(host, "cat /var/lib/quorate/debts.json").contains("mariadb.service");
    let connections = |value: &str| {
        for host in HOSTS {
            assert_eq!(demo.sh(host, "mariadb -NBe 'SELECT @@max_connections'").trim(), value, "{host}");
        }
    };

    let [first, second, third] = restart_order(&demo);
    let before = starts();
    demo.edit("galera: {}", "galera: { maxConnections: 301 }");
    kill_at(&demo, &format!("galera/{second}/run"), PausePoint::BeforeAction);
    assert_eq!([first, second, third].map(has_pending_restart), [false, true, true]);
    let pending_work = || {
        let status = demo.status();
        let owed = status.json()["owed"][0].clone();
        let named = owed["args"]["named"].as_str().unwrap_or_default().split(", ").map(str::to_owned);
        (status.code, owed["code"].to_string(), named.collect::<BTreeSet<_>>())
    };
    // The other hosts need a few seconds to detect that the run has died.
    let steps = BTreeSet::from([second, third].map(|host| format!("galera/{host}/run")));
    let expected = (3, r#""run-not-ended""#.to_owned(), steps);
    eventually("the status says what the dead run owes", Duration::from_secs(20), || pending_work() == expected);
    assert_eq!(restarted(&before), BTreeSet::from([first]), "one after another");
    let between = starts();
    converge(&demo);
    demo.status().expect(0);
    connections("301");
    assert_eq!(restarted(&between), BTreeSet::from([second, third]), "only pending restarts are performed");

    let [first, second, third] = restart_order(&demo);
    demo.edit("maxConnections: 301", "maxConnections: 302");
    // No restart has begun while the run is paused at the first host.
    kill_at(&demo, &format!("galera/{first}/configure"), PausePoint::BeforeResult);
    assert!(has_pending_restart(first), "the pending restart is recorded before the file changes");
    kill_at(&demo, &format!("galera/{first}/run"), PausePoint::BeforeResult);
    assert!(!has_pending_restart(first));
    let between = starts();
    converge(&demo);
    connections("302");
    assert_eq!(restarted(&between), BTreeSet::from([second, third]), "only pending restarts are performed");
}
