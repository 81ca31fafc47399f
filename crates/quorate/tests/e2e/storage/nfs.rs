//! NFS servers: an unsuitable one is refused before any change, and an unreachable one blocks no host.
//!
//! The kernel's client and server need emulated hosts, so those tests run only in `make proof`.

use std::time::Duration;

use lab::Options;

use crate::messages::{Expected, Says, msg};
use crate::support::{Demo, eventually, options};

const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [compute] }
    - { name: node3, address: 10.88.0.13, roles: [compute] }
  storage:
    external: { address: 10.88.0.14, export: /srv/a }
    mounts: [{ path: /grdata, roles: [compute] }]
";
const CLIENTS: [&str; 2] = ["node2", "node3"];
const NAS: &str = "node4";

#[track_caller]
fn assert_refused(demo: &Demo, expected: impl Into<Expected>) {
    let stderr = demo.apply().expect(1).stderr;
    assert!(stderr.says(expected), "{stderr}");
}

#[test]
fn an_unreachable_server_is_refused_for_new_and_running_clusters() {
    let demo = Demo::with("e2e-nfs-silent", FILE, 4);
    assert_refused(&demo, msg!("note-export-unreachable", port = 2049));
    demo.sh("node2", "test ! -e /etc/quorate && test ! -e /grdata");

    let file_with_mounts = std::fs::read(demo.file()).unwrap();
    demo.edit(", export: /srv/a }\n    mounts: [{ path: /grdata, roles: [compute] }]", " }");
    demo.apply().expect(0);
    std::fs::write(demo.file(), file_with_mounts).unwrap();
    assert_refused(&demo, msg!("note-export-unreachable", port = 2049));
    demo.sh("node2", "test ! -e /etc/quorate/mount && test ! -e /grdata");
}

#[test]
fn the_single_nfs_server_is_refused_on_the_system_disk() {
    let file = FILE.replace("external: { address: 10.88.0.14, export: /srv/a }", "nfs: {}");
    let demo = Demo::with("e2e-nfs-disk", &file.replace("12, roles: [compute]", "12, roles: [storage]"), 3);
    assert_refused(&demo, msg!("note-nfs-on-system-disk", directory = "/srv/nfs"));
    demo.sh("node2", "test ! -e /etc/quorate && test ! -e /srv/nfs");
}

mod emulated {
    mod server;

    use super::*;

    const LIMIT: Duration = Duration::from_secs(180);
    /// Uses the kernel's shortest grace and lease times, because every start of the server waits that long.
    const SERVE: &str = "modprobe nfsd && mkdir -p /srv/a /srv/b && sysctl -qw fs.nfs.nlm_grace_period=5 && \
                         printf '[nfsd]\\ngrace-time=10\\nlease-time=10\\n' > /etc/nfs.conf && systemctl restart nfs-server";

    fn export(demo: &Demo, options: &str) {
        let lines = format!("/srv/a *(no_subtree_check,{options})\\n/srv/b *(no_subtree_check,{options})\\n");
        demo.sh(NAS, &format!("printf '{lines}' > /etc/exports && exportfs -r"));
    }

    fn await_healthy(demo: &Demo, what: &str) {
        eventually(what, LIMIT, || demo.status().code == 0);
    }

    fn await_status(demo: &Demo, expected: impl Into<Expected>) {
        let expected = expected.into();
        eventually(&format!("{expected:?}"), LIMIT, || demo.run(&["status"]).stdout.says(&expected));
    }

    #[test]
    fn an_external_export_is_checked_and_mounted_and_its_outage_blocks_no_host() {
        let vms = [CLIENTS[0], CLIENTS[1], NAS].map(str::to_owned).into();
        // An emulated host starts with a clock that is seconds off.
        let file = format!("{FILE}  time: {{}}\n");
        let mut demo = Demo::with_options(&file, Options { vms, bare: false, ..options("e2e-nfs", 4) });
        demo.install(NAS, &["nfs-kernel-server"]);
        // On an emulated host, nft starts more slowly than the probe timeout allows.
        CLIENTS.iter().for_each(|host| drop(demo.sh(host, "rm /usr/sbin/nft")));
        demo.sh(NAS, SERVE);
        assert_refused(&demo, msg!("note-export-denied", export = "*/srv/a"));
        export(&demo, "rw,root_squash");
        assert_refused(&demo, msg!("note-export-unwritable"));
        demo.sh(NAS, "chmod 777 /srv/a");
        assert!(demo.run(&["check", "--hosts"]).expect(0).stdout.says(msg!("note-export-squashes")));
        export(&demo, "rw,no_root_squash");
        let checked = demo.run(&["check", "--hosts"]).expect(0).stdout;
        assert!(
            checked.says(msg!("note-export-mounts", version = "4.2")) && checked.says(msg!("note-export-locks")),
            "{checked}"
        );
        assert_eq!(demo.sh(NAS, "ls -A /srv/a"), "");
        demo.sh("node2", "test ! -e /etc/quorate && ! grep ' nfs' /proc/mounts");

        demo.apply().expect(0);
        assert!(demo.run(&["plan"]).expect(0).stdout.says(msg!("plan-empty")));
        demo.sh("node2", "echo one > /grdata/word && sync /grdata/word");
        assert_eq!(demo.sh("node3", "cat /grdata/word"), "one\n");
        demo.sh("node3", "umount -l /grdata");
        eventually("it is mounted again", LIMIT, || demo.try_sh("node3", "test -e /grdata/word").0 == 0);

        // Only writes wait for the server.
        demo.lab.pause(NAS).unwrap();
        demo.sh("node2", "systemd-run --quiet sh -c 'echo two > /grdata/late && sync /grdata/late'");
        await_status(&demo, msg!("note-export-hangs"));
        demo.sh("node2", "timeout 60 systemctl restart quorate-agent");
        demo.lab.kill("node3").unwrap();
        demo.lab.start("node3").unwrap();
        await_status(&demo, msg!("note-export-unreachable", port = 2049));
        demo.sh(
            "node3",
            "systemctl is-system-running --wait; systemctl is-active multi-user.target && ! touch /grdata/lost",
        );
        demo.lab.resume(NAS).unwrap();
        await_healthy(&demo, "both hosts write again");
        eventually("the write has arrived", LIMIT, || demo.try_sh("node3", "grep two /grdata/late").0 == 0);

        // Migrate from a permanently lost server to one that supports only NFS 3.
        let [old, new] = ["14", "15"].map(|last| demo.prefix() + last);
        let drops = format!(
            "add table inet t; add chain inet t i {{ type filter hook input priority 0; }}; add rule inet t i ip daddr {old} tcp dport 2049 drop"
        );
        demo.sh(NAS, &format!("ip address add {new}/32 dev host0 && nft '{drops}'"));
        demo.edit(&old, &new);
        demo.sh(NAS, "echo vers4=n >> /etc/nfs.conf && systemctl restart nfs-server");
        demo.edit("/srv/a }", "/srv/b }");
        assert_refused(&demo, msg!("note-export-other-version", other = 3));
        CLIENTS.iter().for_each(|host| demo.install(host, &["nfs-common"]));
        demo.edit("/srv/b }", "/srv/b, version: 3 }");
        assert!(demo.run(&["plan"]).stdout.says(msg!("note-plan-export-left", export = "*/srv/a")));
        demo.apply().expect(0);
        demo.sh("node2", "grep '/srv/b /grdata nfs .*vers=3,.*hard,.*local_lock=none' /proc/mounts");

        // R517-7: NFS 3 locks use a separate protocol.
        demo.sh(
            "node2",
            "systemd-run --quiet --unit holder flock /grdata/lock sh -c 'touch /run/locked; sleep infinity'",
        );
        eventually("node2 has the lock", LIMIT, || demo.try_sh("node2", "test -e /run/locked").0 == 0);
        let try_lock = || demo.try_sh("node3", "flock --nonblock --conflict-exit-code 75 /grdata/lock true").0;
        assert_eq!(try_lock(), 75);
        demo.sh("node2", "systemctl stop holder");
        eventually("node3 gets the lock", LIMIT, || try_lock() == 0);

        demo.run(&["destroy", "--yes", "demo"]).expect(0);
        demo.sh("node2", "! grep ' nfs ' /proc/mounts && test ! -e /grdata");
        assert_eq!(demo.sh(NAS, "cat /srv/a/word"), "one\n");
    }
}
