//! Black-box tests of labs with real containers.
//!
//! These tests use their own site, so that `down --all` removes no other labs.

#![allow(clippy::unwrap_used, clippy::disallowed_methods)] // The tests inspect the machine with system tools.

use std::fs;
use std::io::Read;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::Command;
use std::thread;
use std::time::Duration;

use lab::names::Names;
use lab::{Cut, Error, Health, Hosts, Lab, LabGuard, OPERATOR, Options, Site};
use retry::Retry;

/// A site with a private state directory and the machine's shared cache.
fn site() -> (tempfile::TempDir, Site) {
    // Not in /tmp, which may be a tmpfs, which cannot hold an overlay.
    let dir = tempfile::Builder::new().prefix("quorate-lab-test").tempdir_in("/var/lib").unwrap();
    let site = Site { state: dir.path().to_owned(), ..Site::from_env() };
    (dir, site)
}

fn options(site: &Site, name: &str, count: usize) -> Options {
    Options { site: site.clone(), ..Options::new(name, count) }
}

fn has_ssh_banner(lab: &Lab, host: &str) -> bool {
    let address = SocketAddr::from((lab.host(host).unwrap().address, 22));
    let Ok(mut stream) = TcpStream::connect_timeout(&address, Duration::from_secs(1)) else { return false };
    stream.set_read_timeout(Some(Duration::from_secs(1))).unwrap();
    let mut start = [0; 4];
    stream.read_exact(&mut start).is_ok() && &start == b"SSH-"
}

fn ping(lab: &Lab, from: &str, to: &str) -> bool {
    let to = if to == OPERATOR { lab.operator() } else { lab.host(to).unwrap().address };
    lab.exec(from, &["ping", "-c1", "-W1", &to.to_string()]).unwrap().ok()
}

/// ARP retries once per second, so the first ping after a cut may time out.
fn ping_with_retries(lab: &Lab, from: &str, to: &str) -> bool {
    (0..3).any(|_| ping(lab, from, to))
}

fn ssh_with_retries(lab: &Lab, host: &str) -> bool {
    (0..3).any(|_| has_ssh_banner(lab, host))
}

/// Serializes the tests that `down_all` affects. It also removes other tests' leftovers, and one test must find its
/// own.
fn lock_down_all() -> fs::File {
    let binary = fs::File::open(std::env::current_exe().unwrap()).unwrap();
    binary.lock().unwrap();
    binary
}

fn health(lab: &Lab) -> Vec<Health> {
    lab.status().unwrap().into_iter().map(|h| h.health).collect()
}

/// All remnants of a lab on the machine, found by its names.
fn leftovers(names: &Names, site: &Site) -> Vec<String> {
    let output = |program: &str, args: &[&str]| {
        String::from_utf8(Command::new(program).args(args).output().unwrap().stdout).unwrap()
    };
    let bridge = names.bridge();
    let state = site.state.to_str().unwrap();
    let mut found = Vec::new();
    let mut search = |kind: &str, text: &str| {
        let lines = text.lines().filter(|l| l.contains(&bridge) || l.contains(state));
        found.extend(lines.map(|l| format!("{kind}: {l}")));
    };
    search("link", &output("ip", &["-o", "link"]));
    search("nft", &output("nft", &["list", "tables"]));
    search("mount", &fs::read_to_string("/proc/mounts").unwrap());
    search("cgroup", &output("find", &["/sys/fs/cgroup", "-type", "d", "-name", "qlab*"]));
    // A zombie counts as exited.
    let processes = output("ps", &["-eo", "stat,pid,args,cgroup"]);
    search("process", &processes.lines().filter(|l| !l.starts_with('Z')).collect::<Vec<_>>().join("\n"));
    search("file", &output("find", &[state, "-mindepth", "1"]));
    search("nspawn", &output("find", &["/run/systemd/nspawn"]));
    found
}

#[test]
fn a_lab_supports_commands_faults_and_removal() {
    let (_dir, site) = site();
    let mut lab = LabGuard::up(options(&site, "whole", 3)).unwrap();
    let names = Names::new(&site.state, "whole");

    // Every host answers, has its own identity, and runs no engine.
    for host in ["node1", "node2", "node3"] {
        assert!(has_ssh_banner(&lab, host), "{host}");
        assert_eq!(lab.exec(host, &["hostname"]).unwrap().stdout.trim(), host);
        let running = lab.exec(host, &["systemctl", "is-system-running", "--wait"]).unwrap();
        assert_eq!(running.stdout.trim(), "running", "{host}");
        let services = ["etcd", "mariadb", "haproxy", "keepalived", "nginx"];
        let active = lab.exec(host, &[&["systemctl", "is-active"], &services[..]].concat()).unwrap();
        assert!(active.stdout.lines().all(|l| l == "inactive"), "{}", active.stdout);
    }
    let unique = |file: &str| {
        let all = ["node1", "node2", "node3"].map(|h| lab.exec(h, &["cat", file]).unwrap().stdout);
        assert!(all[0] != all[1] && all[1] != all[2] && all[0] != all[2], "{file} is the same on two hosts");
    };
    unique("/etc/machine-id");
    unique("/etc/ssh/ssh_host_ed25519_key.pub");

    // Commands: exit code, input, output, and a clean environment.
    assert_eq!(lab.exec("node1", &["sh", "-c", "echo to stderr >&2; exit 7"]).unwrap().code, 7);
    assert_eq!(lab.exec_with_stdin("node1", &["cat"], b"through").unwrap().stdout, "through");
    assert_eq!(lab.exec("node1", &["sh", "-c", "echo $HOME; pwd"]).unwrap().stdout, "/root\n/\n");
    assert!(matches!(lab.exec("node9", &["true"]), Err(Error::NoSuchHost { .. })));

    // Root logs in with the key. sudo accepts the password of `ops`.
    let key = lab.key_file();
    let target = format!("root@{}", lab.hosts()[0].address);
    let ssh = Command::new("ssh")
        .args(["-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-i"])
        .args([key.to_str().unwrap(), &target, "id -u"])
        .output()
        .unwrap();
    assert_eq!(String::from_utf8_lossy(&ssh.stdout), "0\n", "{}", String::from_utf8_lossy(&ssh.stderr));
    let password = fs::read(lab.password_file()).unwrap();
    let sudo = ["runuser", "-u", "ops", "--", "sudo", "-S", "-k", "id", "-u"];
    assert_eq!(lab.exec_with_stdin("node2", &sudo, &password).unwrap().stdout, "0\n");
    assert!(!lab.exec_with_stdin("node2", &sudo, b"wrong\n").unwrap().ok());

    // A killed host restarts with the same disk. An open connection is not closed.
    let written = lab.exec("node2", &["sh", "-c", "echo kept > /root/kept; mv /var/lib/mysql /var/lib/elsewhere"]);
    assert!(written.unwrap().ok());
    let mut open = TcpStream::connect((lab.hosts()[1].address, 22)).unwrap();
    open.set_read_timeout(Some(Duration::from_secs(30))).unwrap();
    assert!(open.read(&mut [0; 256]).unwrap() > 0, "no SSH banner");
    open.set_read_timeout(Some(Duration::from_millis(300))).unwrap();
    lab.kill("node2").unwrap();
    let silence = open.read(&mut [0; 1]);
    assert!(silence.as_ref().is_err_and(|e| e.kind() == std::io::ErrorKind::WouldBlock), "{silence:?}");
    assert_eq!(health(&lab), [Health::Running, Health::Dead, Health::Running]);
    assert!(!ping(&lab, "node1", "node2"));
    assert!(matches!(lab.exec("node2", &["true"]), Err(Error::WrongState { .. })));
    lab.start("node2").unwrap();
    assert_eq!(lab.exec("node2", &["cat", "/root/kept"]).unwrap().stdout, "kept\n");
    assert!(lab.exec("node2", &["test", "-f", "/var/lib/elsewhere/ibdata1"]).unwrap().ok());
    assert!(ping_with_retries(&lab, "node1", "node2"));

    // A shutdown stops and continues every process, including a command that the lab is running.
    let stopped = "(until grep -q '^State:.T' /proc/$$/status; do sleep 0.1; done; kill -CONT $$) & kill -STOP $$";
    assert!(lab.exec("node2", &["sh", "-c", stopped]).unwrap().ok());

    // A host can reboot itself.
    let boot = |lab: &Lab| lab.exec("node2", &["cat", "/proc/1/stat"]).map(|o| o.stdout).unwrap_or_default();
    let before = lab.status().unwrap()[1].pid;
    lab.exec("node2", &["systemctl", "reboot"]).unwrap();
    let has_rebooted = || {
        lab.status().unwrap()[1].pid.is_some_and(|p| Some(p) != before)
            && !boot(&lab).is_empty()
            && has_ssh_banner(&lab, "node2")
    };
    let retry = Retry::new(Duration::from_secs(30), Duration::from_millis(100));
    assert!(retry.until_true(has_rebooted), "node2 did not reboot");

    // A paused host does not even answer ARP, and its processes continue after it is resumed.
    lab.exec("node3", &["sh", "-c", "while sleep 0.05; do date +%s%N > /run/tick; done >/dev/null 2>&1 &"]).unwrap();
    lab.pause("node3").unwrap();
    assert_eq!(health(&lab)[2], Health::Paused);
    lab.exec("node1", &["ip", "neigh", "flush", "all"]).unwrap();
    let target = lab.host("node3").unwrap().address.to_string();
    assert!(!lab.exec("node1", &["arping", "-c1", "-w1", "-I", "host0", &target]).unwrap().ok());
    assert!(matches!(lab.exec("node3", &["true"]), Err(Error::WrongState { .. })));
    lab.resume("node3").unwrap();
    assert!(ping_with_retries(&lab, "node1", "node3"));
    let ticks = "rm -f /run/tick; until test -f /run/tick; do sleep 0.05; done";
    assert!(lab.exec("node3", &["timeout", "10", "sh", "-c", ticks]).unwrap().ok());

    // Partitions between two hosts, between groups, from the operator, and from all peers. They survive a restart.
    let one = |name: &str| vec![name.to_owned()];
    lab.cut(Cut::Between(one("node1"), one("node2"))).unwrap();
    assert!(!ping(&lab, "node1", "node2") && !ping(&lab, "node2", "node1"));
    assert!(
        ping_with_retries(&lab, "node1", "node3")
            && ping_with_retries(&lab, "node2", "node3")
            && ssh_with_retries(&lab, "node1")
    );
    lab.kill("node1").unwrap();
    lab.start("node1").unwrap();
    assert!(!ping(&lab, "node1", "node2"));
    assert_eq!(lab.status().unwrap()[0].cut_from, ["node2"]);
    lab.heal().unwrap();
    assert!(ping_with_retries(&lab, "node1", "node2"));
    lab.cut(Cut::Between(vec!["node1".into(), OPERATOR.into()], one("node3"))).unwrap();
    assert!(!ping(&lab, "node1", "node3") && !has_ssh_banner(&lab, "node3") && !ping(&lab, "node3", OPERATOR));
    assert!(ping_with_retries(&lab, "node2", "node3"));
    lab.heal().unwrap();
    lab.cut(Cut::Host("node1".into())).unwrap();
    assert_eq!(health(&lab)[0], Health::Cut);
    assert!(!has_ssh_banner(&lab, "node1") && !ping(&lab, "node2", "node1"));
    lab.pause("node1").unwrap();
    lab.resume("node1").unwrap();
    assert_eq!(health(&lab)[0], Health::Cut);
    lab.heal().unwrap();
    assert!(ssh_with_retries(&lab, "node1"));
    assert!(matches!(lab.cut(Cut::Host("nobody".into())), Err(Error::NoSuchHost { .. })));

    // Removal leaves nothing behind, even with a paused host, a cut and a command still running.
    lab.cut(Cut::Host("node2".into())).unwrap();
    lab.exec("node1", &["sh", "-c", "sleep 1000 >/dev/null 2>&1 &"]).unwrap();
    lab.pause("node3").unwrap();
    assert!(!leftovers(&names, &site).is_empty());
    drop(lab);
    assert_eq!(leftovers(&names, &site), [] as [String; 0]);
}

/// Runs in its own network namespace and only looks up routes, so that a failure sends no packets.
#[test]
fn lab_traffic_is_not_routed_to_the_uplink_after_the_lab_is_removed() {
    // `down_all` in the machine's namespace would treat this lab as a leftover, because it cannot see its bridge.
    let _lock = lock_down_all();
    let (_dir, site) = site();
    // Building the hosts' root needs the machine's network.
    drop(LabGuard::up(options(&site, "confined", 1)).unwrap());
    let child = "mount -t sysfs sysfs /mnt && mount --bind /mnt/class/net /sys/class/net && \
        mount --bind /mnt/devices/virtual/net /sys/devices/virtual/net && \
        ip link add uplink up type bridge && ip route add default dev uplink && \
        echo 1 > /proc/sys/net/ipv4/ip_forward && exec \"$0\" --exact checks_the_routes_of_a_lab --ignored";
    let mut isolated = Command::new("unshare");
    isolated.args(["--net", "--mount", "sh", "-c", child]).arg(std::env::current_exe().unwrap());
    assert!(isolated.status().unwrap().success());
}

#[test]
#[ignore = "a child process of another test"]
fn checks_the_routes_of_a_lab() {
    let (_dir, site) = site();
    let uses_uplink = |packet: &str| {
        let route = Command::new("ip").args(["route", "get"]).args(packet.split(' ')).output().unwrap();
        String::from_utf8_lossy(&route.stdout).contains("uplink")
    };
    let bridge = Names::new(&site.state, "confined").bridge();
    for (subnet, is_blocked) in [("10.88.0.0/24", true), ("10.88.0.0/24", true), ("198.51.100.0/24", false)] {
        let hosts = Hosts::Count(1, subnet.parse().ok());
        let lab = LabGuard::up(Options { hosts, ..options(&site, "confined", 1) }).unwrap();
        let host = lab.hosts()[0].address.to_string();
        assert!(ssh_with_retries(&lab, "node1") && !uses_uplink(&format!("203.0.113.1 from {host} iif {bridge}")));
        drop(lab);
        assert_eq!(uses_uplink(&host), !is_blocked, "{subnet}");
    }
    lab::blocked_subnets().unwrap().into_iter().try_for_each(lab::unblock).unwrap();
    assert!(uses_uplink("10.88.0.11"));
}

#[test]
fn concurrent_labs_are_independent() {
    // Two sites, which share only the machine.
    let ((_dir, site), (_other_dir, other_site)) = (site(), site());
    let (first, second) = thread::scope(|s| {
        let first = s.spawn(|| LabGuard::up(options(&site, "first", 2)).unwrap());
        let second = s.spawn(|| LabGuard::up(options(&other_site, "second", 2)).unwrap());
        (first.join().unwrap(), second.join().unwrap())
    });
    assert_ne!(first.subnet(), second.subnet());
    assert!(has_ssh_banner(&first, "node1") && has_ssh_banner(&second, "node1"));
    // The machine does not route between the labs.
    let other = second.host("node1").unwrap().address.to_string();
    if fs::read_to_string("/proc/sys/net/ipv4/ip_forward").unwrap().trim() == "0" {
        assert!(!first.exec("node1", &["ping", "-c1", "-W1", &other]).unwrap().ok());
    }
    assert!(matches!(Lab::up(options(&site, "first", 1)), Err(Error::Exists(_))));
    let taken = Options { hosts: Hosts::Count(1, Some(first.subnet())), ..options(&site, "third", 1) };
    assert!(matches!(Lab::up(taken), Err(Error::SubnetTaken { .. })));
    assert!(!site.lab_dir("third").exists());
    drop(first);
    assert!(has_ssh_banner(&second, "node2"));
    assert!(lab::down(&other_site, "second").unwrap());
    assert!(!lab::down(&other_site, "second").unwrap());
}

#[test]
fn a_lab_starts_from_saved_disks() {
    let (_dir, site) = site();
    let saved = site.snapshot_dir().join("one");
    let sh = |lab: &Lab, script: &str| lab.exec("node2", &["sh", "-c", script]).unwrap().stdout;
    // The subnet that other labs choose last, because it is briefly free between these two labs.
    let hosts = Hosts::Count(2, Some("10.89.255.0/24".parse().unwrap()));
    let layer = tempfile::tempdir().unwrap();
    for file in ["given", "changed"] {
        fs::write(layer.path().join(file), "of the layer\n").unwrap();
    }
    let first_options = Options { hosts, layer: Some(layer.path().to_owned()), ..options(&site, "first", 2) };
    let mut first = LabGuard::up(first_options).unwrap();
    sh(&first, "echo of the host > /changed; echo kept > /root/word; rm /etc/motd; mv /srv/debian /srv/moved");
    let identity = sh(&first, "cat /etc/machine-id /etc/ssh/ssh_host_ed25519_key.pub");
    first.save(&saved).unwrap();
    let inspect = "cat /root/word; ls /etc/motd /srv; cat /etc/machine-id /etc/ssh/ssh_host_ed25519_key.pub";
    let saved_content = sh(&first, inspect);
    assert_eq!(saved_content, format!("kept\n/srv:\nmoved\n{identity}"));
    assert!(matches!(first.save(&site.snapshot_dir().join("two")), Err(Error::CannotSave(_))));

    let from_saved = || Options { hosts: Hosts::Saved(saved.clone()), ..options(&site, "second", 0) };
    assert!(matches!(Lab::up(from_saved()), Err(Error::SubnetTaken { .. })), "its addresses are in use");
    sh(&first, "echo changed > /root/word; touch /etc/motd");
    let [key, password] = [first.key_file(), first.password_file()].map(|f| fs::read(f).unwrap());
    drop(first);
    // Changes made after the snapshot do not affect it.
    let second = LabGuard::up(from_saved()).unwrap();
    assert_eq!(sh(&second, inspect), saved_content);
    assert_eq!(sh(&second, "cat /given /changed"), "of the layer\nof the host\n");
    assert_eq!(fs::read_to_string(layer.path().join("changed")).unwrap(), "of the layer\n");
    assert_eq!([second.key_file(), second.password_file()].map(|f| fs::read(f).unwrap()), [key, password]);
    assert_eq!(site.lab_names(), ["second"]);
    let _lock = lock_down_all();
    assert_eq!(lab::down_all(&site).unwrap(), ["second"]);
    assert!(!site.snapshot_dir().exists());
}

#[test]
fn a_killed_volatile_host_keeps_its_files() {
    let (_dir, site) = site();
    let filesystems = vec!["/mnt=32".parse().unwrap()];
    let mut lab = LabGuard::up(Options { volatile: true, filesystems, ..options(&site, "volatile", 1) }).unwrap();
    let sh = |lab: &Lab, script: &str| lab.exec("node1", &["sh", "-c", script]).unwrap().stdout;
    sh(&lab, "echo kept | tee /root/word /mnt/word");
    lab.kill_all(&["node1"]).unwrap();
    lab.start_all(&["node1"]).unwrap();
    assert_eq!(sh(&lab, "cat /root/word /mnt/word"), "kept\nkept\n");
    assert!(sh(&lab, "findmnt -no OPTIONS /").contains("volatile"));
    assert!(sh(&lab, "findmnt -no OPTIONS /mnt").contains("nobarrier"));
}

#[test]
fn leftovers_of_a_killed_process_are_removed() {
    let _lock = lock_down_all();
    let (_dir, site) = site();
    // A child process creates the lab, and is killed halfway through.
    let binary = std::env::current_exe().unwrap();
    let mut child = Command::new(binary)
        .args(["--exact", "makes_a_lab_until_killed", "--ignored"])
        .env("QUORATE_LAB_STATE", &site.state)
        .stdout(std::process::Stdio::null())
        .spawn()
        .unwrap();
    let names = Names::new(&site.state, "orphan");
    // Once the second host has its interface, the lab is partly created.
    let has_interface = || Path::new("/sys/class/net").join(names.first_interface(2)).exists();
    assert!(
        Retry::new(Duration::from_secs(300), Duration::from_millis(2)).until_true(has_interface),
        "the lab did not start"
    );
    child.kill().unwrap();
    child.wait().unwrap();
    assert!(!leftovers(&names, &site).is_empty());
    assert!(lab::down_all(&site).unwrap().contains(&"orphan".to_owned()));
    assert_eq!(leftovers(&names, &site), [] as [String; 0]);

    // A lab without a directory is still found by its names. A lab of another site is not removed.
    let (_other_dir, other_site) = self::site();
    let neighbour = LabGuard::up(options(&other_site, "neighbour", 1)).unwrap();
    std::mem::forget(LabGuard::up(options(&site, "orphan", 1)).unwrap());
    fs::remove_dir_all(site.lab_dir("orphan")).unwrap();
    assert!(lab::down_all(&site).unwrap().contains(&names.bridge()));
    assert_eq!(leftovers(&names, &site), [] as [String; 0]);
    assert!(has_ssh_banner(&neighbour, "node1"));
}

#[test]
#[ignore = "a part of the test above, run by it in a process of its own"]
fn makes_a_lab_until_killed() {
    std::mem::forget(Lab::up(Options::new("orphan", 4)));
    thread::sleep(Duration::from_secs(600));
}
