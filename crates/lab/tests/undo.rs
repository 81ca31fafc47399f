//! Supervisors revert faults on real containers after the operator's whole process group is killed. Also checks that a
//! size-limited filesystem survives a kill.

#![allow(clippy::unwrap_used, clippy::disallowed_methods)] // A test that kills processes of its own.

use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use lab::{Cut, Health, Lab, LabGuard, Options, Site, Supervisor, Undo};
use retry::Retry;

/// Long enough to observe the faults after the operator is killed.
const UNDO_DELAY: Duration = Duration::from_secs(8);

fn site() -> (tempfile::TempDir, Site) {
    let dir = tempfile::Builder::new().prefix("quorate-lab-test").tempdir_in("/var/lib").unwrap();
    let site = Site { state: dir.path().to_owned(), ..Site::from_env() };
    (dir, site)
}

/// This test's own executable is both the operator and the supervisor, each in a process of its own.
fn subprocess_args(name: &str) -> Vec<String> {
    ["--exact", name, "--ignored", "--nocapture"].map(str::to_owned).into()
}

fn supervisor() -> Supervisor {
    Supervisor { program: std::env::current_exe().unwrap(), args: subprocess_args("supervises_for_the_operator") }
}

#[test]
#[ignore = "a part of the test below, run by it in a process of its own"]
fn supervises_for_the_operator() {
    lab::supervise(&Site::from_env()).unwrap();
}

#[test]
#[ignore = "a part of the test below, run by it in a process of its own"]
fn breaks_until_killed() {
    let mut lab = Lab::open(&Site::from_env(), "undo").unwrap();
    let cut = Cut::Between(vec!["node1".into()], vec!["node2".into()]);
    let actions = [Undo::Start(vec!["node1".into()]), Undo::Resume(vec!["node2".into()]), Undo::Heal(cut.clone())];
    for action in actions {
        drop(lab.arm_undo_with(&supervisor(), UNDO_DELAY, action).unwrap());
    }
    lab.kill("node1").unwrap();
    lab.pause("node2").unwrap();
    lab.cut(cut).unwrap();
    std::fs::write(lab.dir().join("broken"), "").unwrap();
    thread::sleep(Duration::from_secs(600));
}

fn spawn_operator(site: &Site) -> Child {
    Command::new(std::env::current_exe().unwrap())
        .args(subprocess_args("breaks_until_killed"))
        .env("QUORATE_LAB_STATE", &site.state)
        .stdout(Stdio::null())
        .process_group(0)
        .spawn()
        .unwrap()
}

fn eventually(description: &str, limit: Duration, condition: impl FnMut() -> bool) {
    assert!(Retry::new(limit, Duration::from_millis(20)).until_true(condition), "not within {limit:?}: {description}");
}

fn health(lab: &Lab) -> Vec<Health> {
    lab.status().unwrap().into_iter().map(|h| h.health).collect()
}

#[test]
fn supervisors_revert_faults_after_the_operator_is_killed() {
    let (_dir, site) = site();
    let filesystems = vec!["/var/lib/mysql=300M".parse().unwrap(), "/var/lib/etcd=64M".parse().unwrap()];
    let mut lab = LabGuard::up(Options { site: site.clone(), filesystems, ..Options::new("undo", 3) }).unwrap();
    let sh = |lab: &Lab, host: &str, script: &str| lab.exec(host, &["sh", "-c", script]).unwrap();

    // The separate filesystems have the content and the owner of the original directories.
    let seen = sh(
        &lab,
        "node1",
        "stat -c '%U %a' /var/lib/mysql /var/lib/etcd; test -f /var/lib/mysql/ibdata1 && \
        ! test -e /var/lib/mysql/lost+found && findmnt -rno FSTYPE /var/lib/mysql; df -m --output=size \
        /var/lib/etcd | tail -1; echo kept > /var/lib/etcd/kept",
    );
    let lines: Vec<&str> = seen.stdout.lines().map(str::trim).collect();
    assert_eq!(&lines[..3], ["mysql 755", "etcd 700", "ext4"], "{seen:?}");
    assert!(lines[lines.len() - 1].parse::<u32>().unwrap() < 64, "{seen:?}");

    let started = Instant::now();
    let mut operator_process = spawn_operator(&site);
    eventually("everything is broken", Duration::from_secs(30), || lab.dir().join("broken").exists());
    let group = nix::unistd::Pid::from_raw(-i32::try_from(operator_process.id()).unwrap());
    nix::sys::signal::kill(group, nix::sys::signal::Signal::SIGKILL).unwrap();
    operator_process.wait().unwrap();
    assert_eq!(health(&lab)[..2], [Health::Dead, Health::Paused]);
    assert_eq!(lab.pending_undo_jobs().len(), 3);
    eventually("the supervisors have healed the lab", Duration::from_secs(30), || lab.pending_undo_jobs().is_empty());
    assert!(started.elapsed() >= UNDO_DELAY, "the faults were reverted too early");
    assert_eq!(health(&lab), [Health::Running; 3]);
    assert!(lab.status().unwrap().iter().all(|h| h.cut_from.is_empty()));
    assert_eq!(sh(&lab, "node1", "cat /var/lib/etcd/kept").stdout, "kept\n");
    eventually("no supervisor is left", Duration::from_secs(5), || !has_supervisors(&lab));

    // A cancelled job does nothing, and healing one cut leaves the other.
    let (one, other) = (Cut::Host("node1".into()), Cut::Host("node2".into()));
    let armed = lab.arm_undo_with(&supervisor(), UNDO_DELAY / 2, Undo::Heal(other.clone())).unwrap();
    lab.cut(one.clone()).unwrap();
    lab.cut(other).unwrap();
    armed.disarm().unwrap();
    eventually("the cancelled supervisor exits", Duration::from_secs(5), || !has_supervisors(&lab));
    lab.heal_cut(&one).unwrap();
    thread::sleep(UNDO_DELAY / 2 + Duration::from_millis(200));
    assert_eq!(health(&lab), [Health::Running, Health::Cut, Health::Running]);

    // Arming fails if the command does not lock the job file. A waiting supervisor ends with the lab.
    let wrong = Supervisor { program: "/bin/false".into(), args: vec![] };
    let refused = lab.arm_undo_with(&wrong, UNDO_DELAY, Undo::Start(vec!["node1".into()])).unwrap_err();
    assert!(refused.to_string().contains("no fault was injected"), "{refused}");
    assert!(lab.pending_undo_jobs().is_empty());
    drop(lab.arm_undo_with(&supervisor(), Duration::from_secs(600), Undo::Start(vec!["node1".into()])).unwrap());
    let processes = supervisor_pids(&lab);
    assert_eq!(processes.len(), 1);
    drop(lab);
    // A zombie counts as exited.
    let status = std::fs::read_to_string(format!("/proc/{}/status", processes[0])).unwrap_or_default();
    assert!(status.is_empty() || status.contains("\nState:\tZ"), "{status}");
}

fn supervisor_pids(lab: &Lab) -> Vec<String> {
    let site = lab.dir().parent().unwrap();
    let bridge = lab::names::Names::new(site, lab.name()).bridge();
    let directory = lab::cgroup::Cgroup::of_lab(&bridge).unwrap().create_supervisor_group().unwrap();
    std::fs::read_to_string(directory.join("cgroup.procs")).unwrap().lines().map(str::to_owned).collect()
}

fn has_supervisors(lab: &Lab) -> bool {
    !supervisor_pids(lab).is_empty()
}
