//! Shared files are restored unchanged, alongside the live files. A tampered backup is refused.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::{Demo, eventually, options};

pub const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, database] }
    - { name: node2, address: 10.88.0.12, roles: [storage] }
    - { name: node3, address: 10.88.0.13, roles: [storage] }
  database:
    single: {}
    schemas: [{ name: app }]
  storage:
    glusterfs: { replicas: 2 }
    mounts: [{ path: /grdata }]
    backup: true
";
const CREATE_FILES: &str = "cd /grdata && mkdir -p 'app/上传 [1]' other && head -c 3M /dev/urandom > 'app/上传 [1]/-a\\b' && \
                    chown 1234:99 'app/上传 [1]/-a\\b' && chmod 4750 'app/上传 [1]/-a\\b' && echo one > other/f && \
                    ln other/f other/hard && ln -s /etc/passwd other/soft && touch other/.quorate-mine && \
                    python3 -c 'import os; os.setxattr(\"other/f\", \"user.k\", b\"v\")'";
const LIMIT: Duration = Duration::from_secs(60);
const TARGET: &str = "/srv/backup/demo/files";

/// The metadata, checksums and an extended attribute of the files in a directory.
fn describe_files(demo: &Demo, directory: &str) -> String {
    let list_files =
        "find app other -printf '%p %y %U:%G %m %l\\n' -type f -printf '%n %Ts\\n' -exec sha256sum {} + | sort";
    demo.sh(
        "node3",
        &format!(
            "cd {directory} && {list_files} && python3 -c 'import os; print(os.getxattr(\"other/f\", \"user.k\"))'"
        ),
    )
}

/// Files that are being replaced do not fail the backup, and the other files in it are complete.
fn backup_succeeds_while_files_are_replaced(demo: &Demo) {
    let replace_files = "for n in $(seq 30); do yes | head -c 200000 > new && mv new f$n; done";
    eventually("the storage is back", LIMIT, || demo.status().code == 0);
    demo.sh(
        "node2",
        &format!(
            "mkdir /grdata/live && cd /grdata/live && {replace_files} && for n in $(seq 30); do echo $n > still$n; done"
        ),
    );
    let replace_forever = format!("while :; do {replace_files}; done").replace('$', "$$");
    demo.sh(
        "node2",
        &format!("systemd-run --quiet --unit live --working-directory /grdata/live sh -c '{replace_forever}'"),
    );
    demo.run(&["storage", "backup"]).expect(0);
    demo.sh("node2", "systemctl stop live");
    demo.run(&["storage", "restore", "latest", "--path", "live", "--as", "busy"]).expect(0);
    assert_eq!(demo.sh("node1", "cat /grdata/busy/live/still* | sort -n"), demo.sh("node1", "seq 30"));
}

#[test]
fn the_shared_files_are_restored_unchanged() {
    let filesystems = vec!["/srv/glusterfs=256M".parse().unwrap()];
    let demo = Demo::with_options(FILE, lab::Options { filesystems, bare: false, ..options("e2e-files-backup", 3) });
    demo.sh("node1", "mkdir /srv/backup");
    demo.add_backups("    single: {}\n", "    single: {}\n    backup: { to: { directory: { path: /srv/backup } } }\n");
    demo.apply().expect(0);
    demo.sh("node2", CREATE_FILES);
    let before = describe_files(&demo, "/grdata");

    demo.sh("node1", "systemctl start quorate-backup-files && systemctl start quorate-backup-files");
    let listed = demo.run(&["storage", "backup", "--list", "--json"]).expect(0).json();
    let [first] = listed["backups"].as_array().unwrap().as_slice() else { panic!("one was due: {listed:#}") };
    assert_eq!([&first["verified"]["entries"], &first["verified"]["missed"]], [8 + 3, 0], "with a file of each host");
    let first = first["name"].as_str().unwrap();

    demo.sh("node2", "rm -r /grdata/app && echo two > /grdata/other/f");
    assert!(demo.run(&["storage", "backup"]).expect(0).stdout.says(msg!("files-verified")));
    let restore = |args: &[&str]| demo.run(&[&["storage", "restore"], args].concat());
    restore(&[first]).expect(0);
    assert_eq!(describe_files(&demo, &format!("/grdata/restored-{first}")), before);
    // A host that has read a file sees another host's change up to a second late.
    eventually("the live file stays", Duration::from_secs(5), || demo.sh("node3", "cat /grdata/other/f") == "two\n");
    assert!(restore(&["latest", "--as", "other"]).expect(1).stderr.says(msg!("note-files-there")));
    restore(&[first, "--path", "/grdata/app/上传 [1]/-a\\b", "--as", "part"]).expect(0);
    assert_eq!(demo.sh("node1", "cd /grdata/part && find . -type f"), "./app/上传 [1]/-a\\b\n");
    assert!(restore(&["latest", "--path", "app"]).expect(1).stderr.says(msg!("note-files-no-such", path = "app")));

    demo.sh(
        "node1",
        &format!("dd if=/dev/zero of=$(echo {TARGET}/{first}*.age) bs=1 seek=2000000 count=16 conv=notrunc"),
    );
    restore(&[first, "--as", "forged"]).expect(1);
    assert_eq!(demo.sh("node1", "ls -A /grdata | grep -v '^.quorate-'"), format!("other\npart\nrestored-{first}\n"));

    demo.sh("node1", "fallocate -l $(($(df --output=avail -B1 /grdata | tail -1) - 20000000)) /grdata/large");
    assert!(restore(&["latest", "--path", "other"]).expect(1).stderr.says(msg!("note-files-no-room")));
    demo.sh("node1", "rm /grdata/large");

    // The empty mount point must not be backed up.
    demo.sh("node1", "systemctl stop quorate-mount");
    assert!(demo.run(&["storage", "backup"]).expect(1).stderr.says(msg!("note-files-unreadable")));
    demo.sh("node1", "systemctl start quorate-mount");
    // Two archives with their records, and the marker of the one that was found damaged.
    let stored = demo.sh("node1", &format!("ls -A {TARGET}"));
    let (markers, others): (Vec<_>, Vec<_>) = stored.lines().partition(|name| name.ends_with(".failed"));
    assert!(markers.len() == 1 && markers[0].starts_with(first) && others.len() == 4, "{stored}");
    backup_succeeds_while_files_are_replaced(&demo);
    eventually("all is well", LIMIT, || demo.status().code == 0);
}

/// As with Rainbond 5.1, whose database is external.
#[test]
fn a_files_backup_has_its_own_target_without_a_database() {
    let file = FILE
        .replace("control, database", "control")
        .replace("  database:\n    single: {}\n    schemas: [{ name: app }]\n", "");
    let file =
        file.replace("backup: true", "backup: { to: { directory: { path: /srv/backup } }, schedule: every 12h }");
    let filesystems = vec!["/srv/glusterfs=256M".parse().unwrap()];
    let demo = Demo::with_options(&file, lab::Options { filesystems, bare: false, ..options("e2e-files-alone", 3) });
    demo.sh("node1", "mkdir /srv/backup");
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    assert!(demo.run(&["status"]).expect(0).stdout.says(msg!("note-files-none-yet")));
    demo.sh("node2", CREATE_FILES);
    let before = describe_files(&demo, "/grdata");

    demo.sh("node1", "systemctl is-active quorate-backup-files.timer && systemctl start quorate-backup-files");
    let listed = demo.run(&["storage", "backup", "--list", "--json"]).expect(0).json();
    assert_eq!(listed["backups"][0]["verified"]["missed"], 0, "{listed:#}");
    demo.sh("node2", "rm -r /grdata/app /grdata/other");
    demo.run(&["storage", "restore", "latest", "--as", "back"]).expect(0);
    assert_eq!(describe_files(&demo, "/grdata/back"), before);

    demo.sh("node1", "mv /srv/backup /srv/gone");
    assert!(demo.run(&["status"]).expect(3).stdout.contains("/srv/backup"));
    demo.sh("node1", "mv /srv/gone /srv/backup");
    demo.status().expect(0);

    // Disabling backups keeps the existing ones.
    demo.edit("backup: { to: { directory: { path: /srv/backup } }, schedule: every 12h }", "backup: false");
    demo.apply().expect(0);
    demo.sh("node1", &format!("! systemctl is-active quorate-backup-files.timer && ls {TARGET}/*.age"));
}
