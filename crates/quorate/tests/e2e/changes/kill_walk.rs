//! Killed between the intent and the result of a step, at every point where that makes a difference: `apply` again
//! brings the cluster to its file, and there is one of each.
//!
//! Every step is walked by `make kill-walk`, and otherwise a few, most of them where most is at stake.

use std::collections::BTreeSet;
use std::process::Child;
use std::time::{Duration, Instant};

use crate::messages::{Says, msg};
use crate::support::cases::cases;
use crate::support::{Demo, Ended, HOSTS, eventually};

/// Where a run stands still to be killed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Point {
    /// The operator's program has written the intent; the host has heard nothing.
    Operator,
    /// The helper has written the intent and done nothing.
    BeforeAction,
    /// The helper has done everything and written no result.
    BeforeResult,
}

const APPLY: [&str; 3] = ["apply", "--yes", "--json"];
const POINTS: [Point; 3] = [Point::Operator, Point::BeforeAction, Point::BeforeResult];

impl Point {
    fn word(self) -> &'static str {
        match self {
            Self::Operator => "operator",
            Self::BeforeAction => "before-action",
            Self::BeforeResult => "before-result",
        }
    }
}

/// Steps whose loss could found a second cluster, lose a secret or leave an address without a holder.
const CORE: [&str; 6] = [
    "identity/node1/configure",
    "etcd/node2/run",
    "galera/node2/configure",
    "galera/node3/run",
    "galera/node1/once",
    "vip/node1/run",
];
/// How many of them, and of the others, are walked where not all are.
const SAMPLES: [usize; 2] = [3, 1];
/// A helper that ended with its connection has given the run's lock up by then, and the lock of one that was killed
/// has expired; with the slack of a busy machine.
const LOCK_LIMIT: Duration = Duration::from_secs(45);
/// Until a run has come to a step: two members may have to copy a database before it, one after the other.
const STEP_LIMIT: Duration = Duration::from_secs(300);

fn host_of(step: &str) -> &str {
    step.split('/').nth(1).unwrap()
}

/// Starts an apply and waits until it stands still at this point of this step.
pub fn stand_still(demo: &Demo, step: &str, point: Point) -> Child {
    pause_command(demo, &APPLY, step, point)
}

fn pause_command(demo: &Demo, words: &[&str], step: &str, point: Point) -> Child {
    let begun = Instant::now();
    loop {
        let mut child = demo.spawn(&[words, &["--hold-at", &format!("{step}:{}", point.word())]].concat());
        let mark = format!("-{} {step}\n", child.id());
        let mut over = false;
        eventually(&format!("{step} stands still at {point:?}"), STEP_LIMIT, || {
            over = child.try_wait().unwrap().is_some();
            over || match point {
                Point::Operator => demo.intent_stands(child.id(), step),
                _ => demo.try_sh(host_of(step), "cat /run/quorate-held").1.ends_with(&mark),
            }
        });
        if !over {
            return child;
        }
        be_patient(begun, &child.wait_with_output().unwrap().into());
    }
}

/// A run may be refused, for a while, because the killed one still has the lock; nothing else may have gone wrong.
fn be_patient(begun: Instant, refused: &Ended) {
    assert!(refused.stderr.says(msg!("note-lock-held")), "{refused:?}");
    assert!(begun.elapsed() < LOCK_LIMIT, "the lock of a dead run: {refused:?}");
    std::thread::sleep(Duration::from_millis(300));
}

/// SIGKILL to the helper on a host, from outside of it.
pub fn kill_helper(demo: &Demo, host: &str) {
    let killed = demo.sh(
        host,
        "for p in $(pgrep -f '^/var/lib/quorate/bin/quorate-[0-9a-f]* helper'); do kill -9 $p; echo $p; done",
    );
    assert!(!killed.is_empty(), "no helper ran on {host}");
}

/// Kills the operator's program, and where the helper has begun the helper too, between intent and result of a step.
pub fn kill_at(demo: &Demo, step: &str, point: Point) {
    kill_command_at(demo, &APPLY, step, point);
}

/// The same for another command that executes steps.
pub fn kill_command_at(demo: &Demo, words: &[&str], step: &str, point: Point) {
    let mut operator = pause_command(demo, words, step, point);
    let pid = operator.id();
    operator.kill().unwrap();
    operator.wait().unwrap();
    assert!(demo.intent_stands(pid, step), "{step} {point:?}: the operator's journal holds the intent alone");
    if point != Point::Operator {
        kill_helper(demo, host_of(step));
        assert!(demo.intent_stands_on(host_of(step), pid, step), "{step} {point:?}: so does the host's");
    }
}

/// The apply that brings the cluster to its file after kills.
fn converge(demo: &Demo) {
    again(|| demo.apply());
    demo.assert_converged();
}

/// Runs a command as soon as the killed one has lost its lock; it must end well.
pub fn again(command: impl Fn() -> Ended) {
    let begun = Instant::now();
    loop {
        let ended = command();
        if ended.code == 0 {
            return;
        }
        be_patient(begun, &ended);
    }
}

/// Kills at every point of one step of the first deployment, each time in what the kill before left, and converges.
fn walk(name: &str, step: &str) {
    let begun = Instant::now();
    let demo = Demo::fresh(name);
    for point in POINTS {
        kill_at(&demo, step, point);
    }
    converge(&demo);
    println!("{step}: {:.1} s", begun.elapsed().as_secs_f64());
}

/// Every step of a deployment from nothing.
fn all_steps(name: &str) -> Vec<String> {
    let plan = Demo::fresh(name).run(&["plan", "--json"]).expect(0).json();
    plan["steps"].as_array().unwrap().iter().map(|s| s["id"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn kill_walk_of_the_steps_where_most_is_at_stake() {
    for step in cases(CORE, SAMPLES[0]) {
        walk("e2e-kill-core", step);
    }
}

#[test]
fn kill_walk_of_the_other_steps() {
    let mut others = all_steps("e2e-kill-walk");
    for step in CORE {
        assert!(others.iter().any(|o| o == step), "{step} is no step: {others:?}");
    }
    others.retain(|o| !CORE.contains(&o.as_str()));
    for step in cases(others, SAMPLES[1]) {
        walk("e2e-kill-walk", &step);
    }
}

/// The operator's program lives on when a helper is killed: it says so, gives the lock up, and the next run goes on.
#[test]
fn kill_walk_of_the_helper_alone() {
    let demo = Demo::fresh("e2e-kill-helper");
    let killed = |step: &str, point: Point| {
        let begun = Instant::now();
        let operator = stand_still(&demo, step, point);
        kill_helper(&demo, host_of(step));
        let report = Ended::from(operator.wait_with_output().unwrap()).expect(1).json();
        assert_eq!(report["outcomes"][step]["failed"]["code"], "host-lost", "{report}");
        assert!(report["absent"][host_of(step)].is_object(), "{report}");
        println!("{step} {point:?}: {:.1} s", begun.elapsed().as_secs_f64());
        report
    };
    killed("vip/node2/run", Point::BeforeAction);
    demo.apply().expect(0);
    demo.assert_converged();

    demo.edit("galera: {}", "galera: { maxConnections: 301 }");
    let [_, second, third] = turns(&demo);
    let report = killed(&format!("galera/{second}/run"), Point::BeforeResult);
    // With that one out of sight, one more member at rest could cost the quorum.
    assert_eq!(report["outcomes"][format!("galera/{third}/run")]["blocked"]["code"], "guard-refused", "{report}");
    demo.apply().expect(0);
    demo.assert_converged();
}

/// The hosts in the order in which a change restarts their databases: the one that clients are connected to is the last.
fn turns(demo: &Demo) -> [&'static str; 3] {
    let writer = demo.sh("node1", "mariadb -NBe 'SELECT host FROM quorate.writer'");
    let mut hosts = HOSTS;
    hosts.sort_by_key(|host| *host == writer.trim());
    hosts
}

/// A member that has its new configuration and owes the restart still owes it to the next run; what was done is not
/// done again.
#[test]
fn kill_walk_of_a_rolling_change() {
    let demo = Demo::deployed("e2e-kill-rolling");
    let starts = || HOSTS.map(|h| (h, demo.invocation(h, "mariadb")));
    let restarted = |before: &[(&'static str, String)]| {
        let now = starts();
        let changed = now.iter().zip(before).filter(|(now, before)| now != before);
        changed.map(|((host, _), _)| *host).collect::<BTreeSet<_>>()
    };
    let owes = |host: &str| demo.sh(host, "cat /var/lib/quorate/debts.json").contains("mariadb.service");
    let connections = |value: &str| {
        for host in HOSTS {
            assert_eq!(demo.sh(host, "mariadb -NBe 'SELECT @@max_connections'").trim(), value, "{host}");
        }
    };

    let [first, second, third] = turns(&demo);
    let before = starts();
    demo.edit("galera: {}", "galera: { maxConnections: 301 }");
    kill_at(&demo, &format!("galera/{second}/run"), Point::BeforeAction);
    assert_eq!([first, second, third].map(owes), [false, true, true]);
    let owed = || {
        let status = demo.status();
        let owed = status.json()["owed"][0].clone();
        let named = owed["args"]["named"].as_str().unwrap_or_default().split(", ").map(str::to_owned);
        (status.code, owed["code"].to_string(), named.collect::<BTreeSet<_>>())
    };
    // The other hosts notice within moments that the run has died.
    let steps = BTreeSet::from([second, third].map(|host| format!("galera/{host}/run")));
    let expected = (3, r#""run-not-ended""#.to_owned(), steps);
    eventually("the status says what the dead run owes", Duration::from_secs(20), || owed() == expected);
    assert_eq!(restarted(&before), BTreeSet::from([first]), "one after another");
    let between = starts();
    converge(&demo);
    demo.status().expect(0);
    connections("301");
    assert_eq!(restarted(&between), BTreeSet::from([second, third]), "only those that owed it");

    let [first, second, third] = turns(&demo);
    demo.edit("maxConnections: 301", "maxConnections: 302");
    // Held at the first to restart, none has begun.
    kill_at(&demo, &format!("galera/{first}/configure"), Point::BeforeResult);
    assert!(owes(first), "noted before the file changed");
    kill_at(&demo, &format!("galera/{first}/run"), Point::BeforeResult);
    assert!(!owes(first));
    let between = starts();
    converge(&demo);
    connections("302");
    assert_eq!(restarted(&between), BTreeSet::from([second, third]), "only those that owed it");
}
