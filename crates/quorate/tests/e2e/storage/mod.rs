//! Shared storage: flushed data survives the loss of any host, stale data is never served, and mounts recover
//! automatically.

pub mod export;
mod nfs;
mod partition;
pub mod singleton;

use std::time::Duration;

use lab::{Cut, Options, Release};
use serde_json::{Value, json};

use crate::drills::assert_as_predicted;
use crate::messages::{Expected, Says, msg};
use crate::support::cases::{cases, is_full_suite};
use crate::support::{Demo, eventually, options, untouched};

pub const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [storage] }
    - { name: node2, address: 10.88.0.12, roles: [storage] }
    - { name: node3, address: 10.88.0.13, roles: [compute] }
    - { name: node4, address: 10.88.0.14, roles: [control] }
  storage:
    glusterfs: { replicas: 2, arbiters: [node3] }
    mounts: [{ path: /grdata }]
";
pub const ALL: [&str; 4] = ["node1", "node2", "node3", "node4"];
const BRICKS: [&str; 3] = ["node1", "node2", "node3"];
pub const BRICK: &str = "/srv/glusterfs/brick";
const LIMIT: Duration = Duration::from_secs(60);
const HEAL_TIMEOUT: Duration = Duration::from_secs(120);
/// Seconds for which writers may wait after the loss of a host. This is the only evidence that the 5 s ping-timeout
/// applies instead of the default of 42 s. bench/storage.py checks the performance target.
const MAX_PAUSE_S: f64 = 15.0;

pub fn fresh(name: &str, file: &str, hosts: usize) -> Demo {
    let filesystems = vec!["/srv/glusterfs=2G".parse().unwrap()];
    // Bare hosts have no Python for the writers.
    let demo = Demo::with_options(file, Options { filesystems, bare: false, ..options(name, hosts) });
    for host in demo.lab.hosts() {
        demo.lab
            .exec_with_stdin(&host.name, &["sh", "-c", "cat > /srv/files.py"], include_bytes!("../fixtures/files.py"))
            .unwrap();
    }
    demo
}

impl Demo {
    /// Removes the hosts' GlusterFS, so that it must come from the engine image.
    fn take_glusterfs_from_the_image(&self) {
        let remove = "rm -rf /usr/sbin/gluster* /usr/libexec/glusterfs /usr/lib/*/glusterfs /usr/lib/*/libglusterfs*";
        self.lab.hosts().iter().for_each(|host| drop(self.sh(&host.name, remove)));
        self.edit("spec:\n", &format!("spec:\n  engines: {}\n", crate::image::image().display()));
    }
}

/// Writers, readers and lock holders on all hosts. Each tries to take the others' locks, and a shared one that the last
/// host holds.
pub struct FileClients {
    directory: String,
    hosts: Vec<&'static str>,
}

impl FileClients {
    pub fn start(demo: &Demo, name: &str, hosts: &[&'static str]) -> Self {
        let clients = Self { directory: format!("/grdata/{name}"), hosts: hosts.iter().rev().copied().collect() };
        demo.sh(clients.hosts[0], &format!("mkdir {}", clients.directory));
        let start = "rm -f /srv/log /srv/ending; systemd-run --quiet --collect --unit files -p StandardOutput=append:/srv/log python3 /srv/files.py";
        for host in &clients.hosts {
            demo.sh(host, &format!("{start} write {}", clients.directory));
            eventually("the lock is taken", LIMIT, || demo.sh(clients.hosts[0], "cat /srv/log").contains("locked"));
        }
        clients.await_writes(demo, "");
        clients
    }

    /// Waits for five more writes on every host other than `except`.
    pub fn await_writes(&self, demo: &Demo, except: &str) {
        let written = |host: &str| demo.sh(host, "cat /srv/log").matches("wrote").count();
        let before: Vec<_> =
            self.hosts.iter().filter(|host| **host != except).map(|host| (host, written(host))).collect();
        eventually("files are written", LIMIT, || before.iter().all(|(host, count)| written(host) >= count + 5));
    }

    /// Stops the clients, and asserts that those on hosts other than `lost` noticed at most a pause.
    pub fn stop(self, demo: &Demo, lost: &str) {
        for script in ["touch /srv/ending", "systemctl stop files"] {
            self.hosts.iter().rev().for_each(|host| drop(demo.try_sh(host, script)));
        }
        let logs: Vec<_> = self.hosts.iter().map(|host| (*host, demo.sh(host, "cat /srv/log"))).collect();
        // If a host is lost during a rename, the new name may have reached only the arbiter.
        let lost_host_lines = logs.iter().filter(|(host, _)| *host == lost).flat_map(|(_, log)| log.lines());
        let numbers = lost_host_lines
            .filter_map(|line| line.strip_prefix(&format!("wrote {lost}-"))?.split(' ').next()?.parse::<u32>().ok());
        let written: Vec<_> = numbers.collect();
        let unfinished = |line: &str| {
            let number =
                line.rsplit_once(&format!("/{lost}-")).and_then(|(_, n)| n.trim_end_matches('\'').parse().ok());
            number.is_some_and(|number| !written.contains(&number))
        };
        for (host, log) in &logs {
            let failed = log.lines().any(|line| line.starts_with("failed") && !unfinished(line));
            assert!(!log.contains("wrong") && log.contains("locked") == (*host == self.hosts[0]), "{host}: {log}");
            let mut taken = log.lines().filter_map(|line| line.strip_prefix("took the lock of "));
            assert!(taken.all(|holder| holder == lost), "{host}: {log}");
            let waited = log.lines().filter_map(|line| line.strip_prefix("wrote ")?.split(' ').nth(1)?.parse().ok());
            let longest = waited.fold(0.0, f64::max);
            println!("{host} waited {longest} s at most");
            assert!(*host == lost || (longest <= MAX_PAUSE_S && !failed), "{host}: {log}");
            let check = ["python3", "/srv/files.py", "check", &self.directory];
            let checked = demo.lab.exec_with_stdin(self.hosts[0], &check, log.as_bytes()).unwrap();
            assert_eq!(checked.code, 0, "{host}: {}", checked.stderr);
        }
    }
}

impl Demo {
    /// The state and the failure tolerance.
    pub fn storage_health(&self) -> (Value, Value) {
        let status = self.status().json();
        let storage = status["capabilities"].as_array().unwrap().iter().find(|c| c["capability"] == "storage").unwrap();
        (storage["state"].clone(), storage["margin"].clone())
    }

    #[track_caller]
    pub fn await_healed(&self, copies: [&str; 2]) {
        eventually("all is healed", HEAL_TIMEOUT, || self.status().code == 0);
        let sums = format!("cd {BRICK} && find * -type f -exec sha256sum {{}} + | sort");
        let [one, other] = copies.map(|host| self.sh(host, &sums));
        assert!(one == other && !one.is_empty(), "{one}\n{other}");
    }

    #[track_caller]
    pub fn assert_apply_refused(&self, expected: impl Into<Expected>) {
        let refused = self.apply().expect(1);
        assert!(refused.stderr.says(expected), "{refused:?}");
    }
}

#[test]
fn flushed_data_survives_the_loss_of_any_host_and_stale_data_is_not_served() {
    let mut demo = fresh("e2e-storage", FILE, ALL.len());
    demo.sh("node4", "mkdir /grdata; touch /grdata/theirs");
    demo.assert_apply_refused(msg!("note-mount-hides", path = "/grdata").on("node4"));
    demo.sh("node4", "rm /grdata/theirs");
    demo.edit("replicas: 2,", "replicas: 2, directory: /srv/other,");
    demo.assert_apply_refused(msg!("note-brick-on-system-disk", directory = "/srv/other").on("node2"));
    demo.edit(" directory: /srv/other,", "");
    assert_eq!(demo.try_sh("node1", "ls -d /etc/quorate /grdata").1, "", "the refused run changed the host");
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    assert_eq!(demo.sh("node4", "findmnt -no PROPAGATION /grdata").trim(), "shared", "RA16-23");

    bricks_are_lost(&mut demo, ["node1", "node2"]);
    a_partly_created_file_is_healed(&demo);
    removals_that_some_bricks_refused_are_healed(&demo, "/grdata");
    a_stale_copy_is_not_served(&mut demo);
}

/// Three copies have a different quorum rule from two copies with an arbiter.
#[test]
fn a_volume_with_three_replicas_survives_the_loss_of_any_host() {
    let file = FILE.replace("[compute]", "[storage]").replace("replicas: 2, arbiters: [node3]", "replicas: 3");
    let mut demo = fresh("e2e-three-copies", &file, ALL.len());
    demo.apply().expect(0);
    bricks_are_lost(&mut demo, ["node2", "node3"]);
    demo.await_healed(["node1", "node2"]);

    // The only remaining copy is stale.
    demo.sh("node4", "echo old > /grdata/late; sync /grdata/late");
    demo.lab.kill("node1").unwrap();
    demo.sh("node4", "echo new > /grdata/late; sync /grdata/late");
    demo.lab.kill_all(&["node2", "node3"]).unwrap();
    demo.lab.start("node1").unwrap();
    eventually("it is mounted", LIMIT, || demo.try_sh("node1", "systemctl is-active quorate-mount").0 == 0);
    for host in ["node1", "node4"] {
        assert_ne!(demo.try_sh(host, "dd if=/grdata/late iflag=direct bs=1M count=1").1, "old\n", "{host}");
    }
    demo.lab.start_all(&["node2", "node3"]).unwrap();
    demo.await_healed(["node1", "node2"]);
    assert_eq!(demo.sh("node1", "cat /grdata/late"), "new\n");
}

/// Fails one brick at a time, with clients on all hosts. After each fault, `copies` must be equal.
fn bricks_are_lost(demo: &mut Demo, copies: [&str; 2]) {
    let faults = BRICKS.into_iter().flat_map(|host| ["kill", "cut", "pause", "fill"].map(|fault| (fault, host)));
    for (fault, host) in cases(faults, 2) {
        println!("{fault} {host}");
        let clients = FileClients::start(demo, &format!("{fault}-{host}"), &ALL);
        match fault {
            "kill" => demo.lab.kill(host).unwrap(),
            "cut" => demo.lab.cut(Cut::Host(host.to_owned())).unwrap(),
            "pause" => demo.lab.pause(host).unwrap(),
            _ => drop(demo.try_sh(host, "cd /srv/glusterfs; fallocate -l 2G full; cat /dev/zero >> full")),
        }
        clients.await_writes(demo, host);
        eventually("no further host may fail", LIMIT, || demo.storage_health() == (json!("degraded"), json!(0)));
        clients.await_writes(demo, host);
        match fault {
            "kill" => demo.lab.start(host).unwrap(),
            "cut" => demo.lab.heal().unwrap(),
            "pause" => demo.lab.resume(host).unwrap(),
            _ => drop(demo.sh(host, "rm /srv/glusterfs/full")),
        }
        clients.await_writes(demo, host);
        clients.stop(demo, if fault == "fill" { "" } else { host });
        demo.await_healed(copies);
    }
}

/// A brick stopped between creating a file and creating its GFID link.
fn a_partly_created_file_is_healed(demo: &Demo) {
    demo.sh("node4", "echo whole > /grdata/half; sync /grdata/half");
    demo.sh("node1", &format!("systemctl stop quorate-brick; find {BRICK}/.glusterfs -samefile {BRICK}/half -delete"));
    demo.sh("node4", "mv /grdata/half /grdata/whole");
    demo.sh("node1", "systemctl start quorate-brick");
    eventually("it has its new name", HEAL_TIMEOUT, || demo.try_sh("node1", &format!("test ! -e {BRICK}/half")).0 == 0);
    demo.await_healed(["node1", "node2"]);
}

/// A brick has returned but is not healed yet, and a client removes directories that are empty only on some bricks.
fn removals_that_some_bricks_refused_are_healed(demo: &Demo, mount: &str) {
    let on_client = |script: &str| demo.try_sh("node4", &format!("set -e; cd {mount}; {script}")).0;
    let healers = |verb: &str| BRICKS.map(|host| demo.sh(host, &format!("systemctl {verb} quorate-brick-heal")));
    assert_eq!(on_client("mkdir -p a/emptied b/filled c/left/moved; echo old > a/emptied/file"), 0);
    healers("stop");
    demo.sh("node1", "systemctl stop quorate-brick");
    assert_eq!(on_client("rm a/emptied/file; echo new > b/filled/file; mv c/left/moved c"), 0);
    demo.sh("node1", "systemctl start quorate-brick");
    let connected = "grep -x 'connected = 1' .meta/graphs/active/shared-client-0/private";
    eventually("the client has the brick again", LIMIT, || on_client(connected) == 0);
    on_client("rmdir a/emptied b/filled c/left");
    let names = |host: &str| demo.sh(host, &format!("cd {BRICK}; find a b c -mindepth 1 | sort | xargs"));
    assert!(names("node1").starts_with("a/emptied a/emptied/file c/left"), "{}", names("node1"));
    healers("start");
    eventually("all agree", HEAL_TIMEOUT, || {
        BRICKS.iter().all(|host| names(host) == "b/filled b/filled/file c/moved\n")
    });
    demo.await_healed(["node1", "node2"]);
}

/// node1 misses a large write, and node2 is lost before it has healed node1.
fn a_stale_copy_is_not_served(demo: &mut Demo) {
    demo.sh("node4", "echo old > /grdata/big; sync /grdata/big");
    demo.lab.kill("node1").unwrap();
    let write = format!(
        "head -c {}M /dev/urandom | tee /grdata/big | sha256sum; sync /grdata/big",
        if is_full_suite() { 1024 } else { 64 }
    );
    let sum = demo.sh("node4", &write);
    // Stop the healers, so that healing cannot finish even on a fast machine.
    ["node2", "node3"].into_iter().for_each(|host| drop(demo.sh(host, "systemctl stop quorate-brick-heal")));
    let upper = demo.lab.journal("node1").unwrap().ancestors().nth(3).unwrap().to_owned();
    let unit_link = upper.join("etc/systemd/system/multi-user.target.wants/quorate-brick-heal.service");
    std::fs::remove_file(unit_link).unwrap();
    demo.lab.start("node1").unwrap();
    eventually("it is known to be behind", LIMIT, || demo.run(&["status"]).stdout.says(msg!("note-brick-behind")));
    assert_eq!(demo.storage_health(), (json!("degraded"), json!(0)));
    assert_ne!(demo.run(&["node", "ok-to-stop", "node2"]).code, 0);
    demo.lab.kill("node2").unwrap();
    for host in ["node1", "node3", "node4"] {
        let (code, read) = demo.try_sh(host, "dd if=/grdata/big iflag=direct bs=1M count=1");
        assert!(code != 0 && read.is_empty(), "{host} was served {} bytes", read.len());
    }
    assert_eq!(demo.storage_health().0, "lost");
    demo.lab.start("node2").unwrap();
    demo.run(&["apply", "--yes"]);
    demo.await_healed(["node1", "node2"]);
    assert_eq!(demo.sh("node1", "sha256sum < /grdata/big"), sum);
}

pub const SERVICE: &str = "  services:
    - name: notes
      hosts: [node3, node4]
      run: { command: [/bin/sh, -c, 'cat /grdata/note > /var/lib/quorate-services/notes/read && exec sleep infinity'], storage: true }
";

#[test]
fn open_files_survive_replacing_disks_hosts_and_cas() {
    cases([false, true], 1).into_iter().for_each(replaced_under_open_files);
}

fn replaced_under_open_files(from_image: bool) {
    let mut demo = fresh("e2e-bricks", FILE, 5);
    if from_image {
        demo.take_glusterfs_from_the_image();
    }
    demo.apply().expect(0);
    demo.sh("node4", "echo kept > /grdata/note");
    demo.append(SERVICE);
    demo.apply().expect(0);

    // No write reaches the directory under the mount point, however the mount ends.
    demo.sh("node1", "systemctl stop quorate-mount; ! touch /grdata/beneath; systemctl start quorate-mount");
    let before = demo.invocation("node4", "quorate-service-notes");
    demo.sh("node4", "systemctl kill --signal=KILL quorate-mount");
    eventually("the service has the new mount", LIMIT, || {
        demo.invocation("node4", "quorate-service-notes") != before && demo.status().code == 0
    });

    // If another tool overwrites /etc/hosts, clients cannot resolve the bricks when they reconnect.
    let damage = "sed -i /brick-1/d /etc/hosts; chattr +i /etc/hosts";
    demo.sh("node3", &format!("systemctl stop quorate-mount-watch; {damage}; systemctl start quorate-mount-watch"));
    eventually("the file is named", LIMIT, || demo.run(&["status"]).stdout.says(msg!("note-mount-names")));
    demo.sh("node3", "chattr -i /etc/hosts");
    eventually("the bricks have names", LIMIT, || demo.try_sh("node3", "getent hosts brick-1.quorate.invalid").0 == 0);
    demo.edit("path: /grdata }", "path: /grdata, roles: [control, compute] }");
    assert!(demo.run(&["plan"]).stdout.says(msg!("note-plan-unmount", hosts = "node1, node2*")));
    demo.edit(", roles: [control, compute] }", " }");

    let mut copies = ["node1", "node2"];
    for change in cases(["disk", "host", "authorities"], 1) {
        println!("{change}");
        let clients = FileClients::start(&demo, change, &["node1", "node3", "node4"]);
        let mounted = demo.invocation("node4", "quorate-mount");
        match change {
            "disk" => {
                demo.sh("node4", "touch /grdata/early-name");
                demo.sh(
                    "node2",
                    "systemctl stop quorate-brick; mkdir /srv/glusterfs/.old; mv /srv/glusterfs/* /srv/glusterfs/.old; ! systemctl start quorate-brick",
                );
                assert!(demo.run(&["status"]).expect(3).stdout.says(msg!("note-brick-not-prepared")));
                assert!(demo.run(&["apply", "--yes"]).stdout.says(msg!("note-plan-brick-copies", host = "node2")));
                eventually("it has the file", HEAL_TIMEOUT, || {
                    demo.try_sh("node2", &format!("ls {BRICK}/early-name")).0 == 0
                });
                // The old disk is reinserted, and the new one misses a rename.
                let swap = "systemctl stop quorate-brick; cd /srv/glusterfs; mkdir .new; mv * .new; mv .old/* .; rmdir .old; mv .new .old";
                demo.sh("node2", &format!("{swap}; ! systemctl start quorate-brick"));
                demo.assert_apply_refused(msg!("note-brick-outdated"));
                demo.sh("node4", "mv /grdata/early-name /grdata/late-name");
                demo.sh("node2", &format!("{swap}; systemctl start quorate-brick"));
            }
            "host" => {
                let successor = format!("node5={}15", demo.prefix());
                let replace = ["node", "replace", "node2", &successor, "--yes", "--lost", "--keep-authorities"];
                // No copy is removed if the successor could not serve.
                let planned_replace = ["node", "replace", "node2", &successor, "--yes"];
                for (damage, repair, expected) in [
                    (
                        "mkdir /grdata; touch /grdata/theirs",
                        "rm -r /grdata",
                        msg!("note-mount-hides", path = "/grdata"),
                    ),
                    ("mkdir -p /srv/glusterfs/brick/theirs", "rm -r /srv/glusterfs/brick", BRICK.into()),
                ] {
                    demo.sh("node5", damage);
                    let refused = demo.run(&planned_replace).expect(1).stderr;
                    assert!(refused.contains("node5") && refused.says(&expected), "{refused}");
                    let (old, new) =
                        (format!("node2, address: {}12", demo.prefix()), successor.replace('=', ", address: "));
                    demo.edit(&old, &new);
                    assert!(demo.run(&["apply", "--yes", "--remove-hosts"]).expect(1).stderr.says(expected));
                    demo.edit(&new, &old);
                    demo.sh("node2", "systemctl is-active quorate-brick");
                    demo.sh("node5", repair);
                }
                demo.sh("node2", "systemctl stop 'ssh.*'");
                assert!(
                    demo.run(&replace).expect(1).stderr.says(msg!("note-remove-host-serves", component = "GlusterFS"))
                );
                demo.lab.kill("node2").unwrap();
                demo.run(&replace).expect(0);
                copies[1] = "node5";
            }
            _ => drop(demo.run(&["secret", "rotate", "--authorities", "--yes"]).expect(0)),
        }
        clients.await_writes(&demo, "");
        assert_eq!(demo.invocation("node4", "quorate-mount"), mounted);
        assert_eq!(demo.sh("node4", "ls /grdata/.meta/graphs | wc -l"), "2\n", "a second graph can crash the client");
        // The bricks hold the locks, so a lock is lost once all of them have restarted.
        if change == "authorities" {
            demo.sh(clients.hosts[0], "systemctl stop files; sed -i /lock.of/d /srv/log");
            clients.hosts[1..]
                .iter()
                .for_each(|host| drop(demo.sh(host, "systemctl stop files; sed -i /lock/d /srv/log")));
        }
        clients.stop(&demo, "");
        demo.await_healed(copies);
        demo.assert_plan_is_empty();
    }

    // The client hosts start first, and still finish booting.
    demo.sh("node4", "rm /var/lib/quorate-services/notes/read");
    demo.lab.kill_all(&[copies[0], copies[1], "node3", "node4"]).unwrap();
    demo.lab.start_all(&["node3", "node4"]).unwrap();
    eventually("it is mounted", LIMIT, || demo.try_sh("node4", "systemctl is-active quorate-mount").0 == 0);
    assert_eq!(
        demo.sh("node4", "! touch /grdata/early; systemctl show --value -p SubState quorate-service-notes").trim(),
        "start-pre"
    );
    assert_eq!(demo.storage_health().0, "lost");
    demo.lab.start_all(&copies).unwrap();
    demo.await_healed(copies);
    assert_eq!(demo.sh("node4", "cat /var/lib/quorate-services/notes/read"), "kept\n");

    assert!(
        demo.run(&["destroy", "--yes", "demo"]).expect(0).stdout.contains(BRICK),
        "destroy lists the data that it keeps"
    );
    assert_eq!(demo.try_sh("node1", "ls -d /grdata /etc/quorate; pgrep gluster; grep brick /etc/hosts").1, "");
    demo.apply().expect(0);
    assert_eq!(demo.sh("node3", "cat /grdata/note"), "kept\n", "the files outlive their cluster");
}

/// Writers on both sides of a partition change the same file.
#[test]
fn split_brain_occurs_only_with_two_copies_and_no_arbiter() {
    for (arbiters, splits, from_image) in cases([("[node3]", false, false), ("[]", true, false), ("[]", true, true)], 1)
    {
        let mut demo = fresh("e2e-split-brain", &FILE.replace("[node3] }", &format!("{arbiters} }}")), ALL.len());
        if from_image {
            demo.take_glusterfs_from_the_image();
        }
        let warning = msg!("note-glusterfs-may-split", one = "node1", other = "node2");
        let mut survive = std::process::Command::new(&demo.binary);
        let output = survive.args(["survive", "--lang", "en"]).arg(demo.file()).output().unwrap();
        let stdout = crate::support::CommandOutput::from(output).expect(0).stdout;
        assert_eq!(stdout.says(warning), splits, "{stdout}");
        demo.apply().expect(0);
        demo.sh("node1", "echo before > /grdata/file; sync /grdata/file");
        let side = |hosts: &[&str]| hosts.iter().map(|host| (*host).to_owned()).collect();
        demo.lab.cut(Cut::Between(side(&["node1"]), side(&ALL[1..]))).unwrap();
        let writes =
            |host: &str| demo.try_sh(host, &format!("echo {host} | dd of=/grdata/file conv=notrunc,fsync")).0 == 0;
        eventually("the greater side goes on", LIMIT, || writes("node2"));
        eventually("the other one has noticed", LIMIT, || {
            demo.try_sh("node1", "ss -Htn state established dport :24009 | wc -l").1 == "2\n"
        });
        assert_eq!(writes("node1"), splits);
        demo.lab.heal().unwrap();
        if splits {
            let mut stdout = String::new();
            eventually("the file is named", HEAL_TIMEOUT, || {
                stdout = demo.run(&["status"]).stdout;
                stdout.says(msg!("note-brick-split-brain", files = "/file"))
            });
            assert_ne!(demo.try_sh("node4", "cat /grdata/file").0, 0);
            let repair = stdout.split('`').find(|part| part.contains("source-brick")).unwrap();
            demo.sh("node1", &repair.replace("FILE", "/file").replace("ADDRESS", &format!("{}11", demo.prefix())));
        }
        demo.await_healed(["node1", "node2"]);
        assert!(demo.sh("node4", "cat /grdata/file").starts_with(if splits { "node1" } else { "node2" }));
    }
}

/// The hosts have a different C library, no package manager, and symlinks in the paths of the brick and the mount
/// point.
#[test]
fn bare_hosts_mount_glusterfs_in_the_host_mount_namespace() {
    let filesystems = vec!["/srv/glusterfs=2G".parse().unwrap()];
    let bare =
        Options { filesystems, bare: true, release: Release::Trixie, ..untouched("e2e-storage-bare", ALL.len()) };
    let mut demo = Demo::with_options(&FILE.replace("/grdata", "/var/data/shared"), bare);
    demo.take_glusterfs_from_the_image();
    ALL.into_iter().for_each(|host| drop(demo.sh(host, "mkdir /mnt/data; ln -s /mnt/data /var/data")));
    let mounts = |demo: &Demo| demo.sh("node1", "findmnt -rno TARGET | grep -v '^/run/' | sort");
    let before = mounts(&demo);
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    let now = mounts(&demo);
    assert_eq!(now.replacen("/mnt/data/shared\n", "", 1), before, "no other mount was added");
    assert_eq!(demo.sh("node4", "findmnt -no PROPAGATION /mnt/data/shared").trim(), "shared");

    let export = "    export: { vip: 10.88.0.106 }\n    mounts:".replace("10.88.0.", &demo.prefix());
    demo.edit("    mounts:", &export);
    demo.assert_apply_refused(msg!("note-preflight-not-in-image", package = "*nfs-ganesha-gluster"));
    demo.edit(&export, "    mounts:");
    // Brick fencing also comes from the image.
    demo.append(
        "  services: [{ name: one, hosts: [node3, node4], run: { command: [/bin/sleep, infinity], once: true } }]\n",
    );
    demo.apply().expect(0);

    demo.lab.kill("node1").unwrap();
    demo.sh("node4", "echo kept | dd of=/var/data/shared/note conv=fsync");
    demo.lab.start("node1").unwrap();
    demo.await_healed(["node1", "node2"]);
    if is_full_suite() {
        removals_that_some_bricks_refused_are_healed(&demo, "/var/data/shared");
    }
    assert_eq!(demo.sh("node1", "cat /var/data/shared/note"), "kept\n");
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(mounts(&demo), before);
    assert_eq!(demo.try_sh("node1", &format!("ls -d /opt/quorate; pgrep gluster; cat {BRICK}/note")).1, "kept\n");
}

#[test]
fn the_rainbond_examples_are_deployed_and_drilled() {
    let examples = [
        include_str!("../../../../../examples/rainbond-5.1-shared.yaml"),
        include_str!("../../../../../examples/rainbond-5.1-split.yaml"),
    ];
    for example in cases(examples, 1) {
        // Use the lab's names and addresses, and one more host for the external database.
        let hosts = model::parse(example).unwrap().hosts;
        let mut file = example.replace("env: RAINBOND_DB_PASSWORD", "file: PASSWORD");
        for (host, n) in hosts.iter().zip(1..) {
            file = file
                .replace(host.name.as_str(), &format!("node{n}"))
                .replace(&format!("{},", host.address), &format!("10.88.0.{},", 10 + n));
        }
        let database_node = hosts.len() + 1;
        let demo = fresh(
            "e2e-rainbond-files",
            &file.replace("10.88.0.201", &format!("10.88.0.{}", 10 + database_node)),
            database_node,
        );
        let password = demo.directory().join("password");
        std::fs::write(&password, "of-the-keeper").unwrap();
        demo.edit("PASSWORD", password.to_str().unwrap());
        let serve = "printf '[mysqld]\\nbind-address = 0.0.0.0\\nversion = 5.7.44\\n' > /etc/mysql/mariadb.conf.d/99-keeper.cnf; \
                     systemctl start mariadb; mariadb -e \"GRANT ALL ON *.* TO rainbond IDENTIFIED BY 'of-the-keeper'\"";
        demo.sh(&format!("node{database_node}"), serve);
        demo.apply().expect(0);
        demo.assert_plan_is_empty();

        let cluster = demo.cluster();
        let volume = cluster.glusterfs().unwrap();
        let mounted: Vec<_> = volume.mounts[0].hosts.iter().map(model::HostName::as_str).collect();
        demo.assert_installer_requirements("grctl", &mounted);
        demo.sh("node1", "test ! -e /etc/systemd/system/etcd.service.d && ! pgrep etcd");
        let output = demo.directory().join("handover");
        eventually("grctl is given the example as it stands", Duration::from_secs(30), || {
            demo.run(&["handover", "--output", output.to_str().unwrap()]).stdout.contains("./grctl init")
        });
        assert_eq!(mounted.len(), 5, "R51-9: managers and compute hosts");
        mounted.iter().for_each(|host| drop(demo.sh(host, &format!("echo {host} > /grdata/{host}"))));
        mounted
            .iter()
            .for_each(|host| assert_eq!(demo.sh(host, "cat /grdata/node*").lines().collect::<Vec<_>>(), mounted));

        let [a, b, arbiter] = volume.bricks().collect::<Vec<_>>()[..] else { panic!("{volume:?}") };
        let faults = [
            format!("kill host {a}"),
            format!("cut host {arbiter}"),
            format!("freeze glusterfs {b}"),
            format!("fill glusterfs {a}"),
            format!("kill host {a} + stop glusterfs {arbiter}"),
        ];
        let faults = cases(faults, 1);
        let args: Vec<_> = faults.iter().flat_map(|fault| ["--fault", fault]).chain(["--expect-loss"]).collect();
        for trial in assert_as_predicted(&demo.drill_for("20", &args), faults.len())["trials"].as_array().unwrap() {
            let seen = trial["observation"]["capabilities"].as_array().unwrap();
            assert!(seen.iter().any(|c| c["capability"] == "storage"), "{seen:?}");
        }
    }
}

/// RA16-23: Docker refuses `rshared` for a mount without shared propagation.
#[test]
fn a_docker_container_writes_through_a_shared_bind_mount() {
    let demo = fresh("e2e-storage-docker", FILE, ALL.len());
    demo.apply().expect(0);
    demo.install("node3", &["busybox-static"]);
    demo.start_docker("node3");
    demo.sh("node3", "tar -C / -c bin/busybox | docker import - box");
    let write = "/bin/busybox sh -c 'echo docker > /data/word'";
    demo.sh("node3", &format!("docker run --rm --network none --volume /grdata:/data:rshared box {write}"));
    eventually("another host reads the file", LIMIT, || demo.try_sh("node1", "cat /grdata/word").1 == "docker\n");
}
