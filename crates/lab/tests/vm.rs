//! An emulated host behaves like a container, except that a power loss discards its unflushed data.

#![allow(clippy::unwrap_used)]

use std::path::Path;

use lab::names::Names;
use lab::{Architecture, Cut, Error, Health, HostKind, Lab, LabGuard, Options, Profile, Site};

fn private_site() -> (tempfile::TempDir, Site) {
    // Not in /tmp, which may be a tmpfs, which cannot hold an overlay.
    let dir = tempfile::Builder::new().prefix("quorate-lab-test").tempdir_in("/var/lib").unwrap();
    let site = Site { state: dir.path().to_owned(), ..Site::from_env() };
    (dir, site)
}

#[test]
fn a_killed_emulated_host_loses_unflushed_writes() {
    check_vm_commands_and_faults(Architecture::X86_64);
}

#[test]
fn a_killed_arm_host_loses_unflushed_writes() {
    check_vm_commands_and_faults(Architecture::Aarch64);
}

#[test]
fn selinux_is_enforced_from_boot_and_denials_are_logged() {
    let (_dir, site) = private_site();
    let vms = vec!["node1".to_owned()];
    let mut lab = LabGuard::up(Options { site, vms, profile: Profile::Selinux, ..Options::new("selinux", 1) }).unwrap();
    let sh = |lab: &Lab, script: &str| lab.exec("node1", &["sh", "-c", script]).unwrap().stdout;
    let state =
        "getenforce; cut -d: -f3 /proc/1/attr/current; find / -xdev ! -name lost+found -context '*:unlabeled_t:*'";
    assert_eq!(sh(&lab, state), "Enforcing\ninit_t\n");
    lab.kill("node1").unwrap();
    lab.start("node1").unwrap();
    assert_eq!(sh(&lab, state), "Enforcing\ninit_t\n");
    // The policy confines ip, which must not read a database's file.
    let denied = "echo link > /etc/batch; chcon -t mysqld_db_t /etc/batch; \
                  systemd-run --wait --quiet ip -batch /etc/batch || echo denied; \
                  for _ in $(seq 60); do journalctl -b -o cat | grep -q 'denied.*mysqld_db_t' && echo logged && break; sleep 1; done";
    assert_eq!(sh(&lab, denied), "denied\nlogged\n");
}

fn check_vm_commands_and_faults(vm_architecture: Architecture) {
    let (_dir, site) = private_site();
    let options = |vm: &str| Options {
        site: site.clone(),
        vms: vec![vm.to_owned()],
        vm_architecture,
        ..Options::new("emulated", 2)
    };
    assert!(matches!(Lab::up(options("node3")), Err(Error::NoSuchHost { .. })));
    let filesystems = vec!["/srv=64M".parse().unwrap()];
    assert!(matches!(Lab::up(Options { filesystems, ..options("node1") }), Err(Error::VmFilesystem(_))));

    let mut lab = LabGuard::up(options("node1")).unwrap();
    assert_eq!(lab.hosts().iter().map(|h| h.kind).collect::<Vec<_>>(), [HostKind::Vm, HostKind::Container]);
    let sh = |lab: &Lab, host: &str, script: &str| lab.exec(host, &["sh", "-c", script]).unwrap();
    let health = |lab: &Lab| lab.status().unwrap()[0].health;

    // The VM has its own kernel, shares the network, and runs commands like a container.
    let kernel = |host: &str| sh(&lab, host, "uname -r").stdout;
    assert_ne!(kernel("node1"), kernel("node2"));
    assert_eq!(sh(&lab, "node1", "uname -m").stdout.trim(), vm_architecture.name());
    let [first, second] = ["node1", "node2"].map(|h| lab.host(h).unwrap().address);
    assert!(sh(&lab, "node1", &format!("ping -c1 -W5 {second}")).ok());
    assert!(sh(&lab, "node2", &format!("ping -c1 -W5 {first}")).ok());
    assert_eq!(sh(&lab, "node1", "echo \"it's $HOME\" >&2; exit 7").code, 7);
    assert_eq!(sh(&lab, "node1", "echo \"it's $HOME\"; hostname; pwd").stdout, "it's /root\nnode1\n/\n");
    assert_eq!(lab.exec_with_stdin("node1", &["cat"], b"through").unwrap().stdout, "through");
    // Kernel modules load on demand.
    assert!(sh(&lab, "node1", "ip link add kept type dummy && ip link delete kept").ok());
    // ARM hosts are bare, and have no nft.
    if vm_architecture == Architecture::X86_64 {
        assert!(sh(&lab, "node1", "nft add table inet kept && nft delete table inet kept").ok());
        // The kernel patches its scheduler while the other processor runs it, as it does with other code at each boot.
        let patch = "taskset -c 1 sh -c 'dd if=/dev/zero bs=1 | dd bs=1 of=/dev/null' 2>/dev/null & \
                     for i in $(seq 200); do echo $((i % 2)) > /proc/sys/kernel/sched_schedstats || exit; done; pkill -x dd";
        assert!(sh(&lab, "node1", patch).ok());
    }

    // Network faults also block `exec`, which uses SSH.
    lab.cut(Cut::Host("node1".into())).unwrap();
    assert!(!sh(&lab, "node2", &format!("ping -c1 -W2 {first}")).ok());
    assert!(matches!(lab.exec("node1", &["true"]), Err(Error::WrongState { .. })));
    lab.heal().unwrap();
    lab.pause("node1").unwrap();
    assert_eq!(health(&lab), Health::Paused);
    assert!(!sh(&lab, "node2", &format!("ping -c1 -W2 {first}")).ok());
    lab.resume("node1").unwrap();
    assert!(sh(&lab, "node1", "true").ok());

    // Power loss.
    let write = "echo kept > /root/flushed; sync /root/flushed; head -c 1M /dev/urandom > /root/unflushed";
    // Disables background writeback, because this may take long on a busy machine.
    assert!(sh(&lab, "node1", "sysctl -qw vm.dirty_writeback_centisecs=0 vm.dirty_expire_centisecs=360000").ok());
    assert!(sh(&lab, "node1", write).ok());
    assert_eq!(sh(&lab, "node1", "wc -c < /root/unflushed").stdout.trim(), "1048576");
    assert!(sh(&lab, "node2", write).ok());
    lab.kill_all(&["node1", "node2"]).unwrap();
    assert_eq!(health(&lab), Health::Dead);
    lab.start_all(&["node1", "node2"]).unwrap();
    for host in ["node1", "node2"] {
        assert_eq!(sh(&lab, host, "cat /root/flushed").stdout, "kept\n", "{host}");
    }
    let unflushed = |host: &str| sh(&lab, host, "cat /root/unflushed 2>/dev/null | wc -c").stdout.trim().to_owned();
    assert_eq!(unflushed("node1"), "0", "the machine's memory is gone");
    assert_eq!(unflushed("node2"), "1048576", "a container's page cache is this machine's");

    // Removal leaves nothing behind.
    let link = Path::new("/sys/class/net").join(Names::new(&site.state, "emulated").first_interface(1));
    assert!(link.exists());
    drop(lab);
    assert!(!link.exists() && !site.lab_dir("emulated").exists());
}
