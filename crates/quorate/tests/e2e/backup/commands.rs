//! `quorate backup` means the same for the database, the shared files and etcd, and prints one JSON document.

use std::time::Duration;

use super::files_backup::FILE;
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually, options};

#[test]
fn each_kind_of_backup_is_created_listed_verified_and_restored() {
    let filesystems = vec!["/srv/glusterfs=400M".parse().unwrap()];
    let demo = Demo::with_options(FILE, lab::Options { filesystems, bare: false, ..options("e2e-backup-commands", 3) });
    demo.add_backups("single: {}", "single: {}\n    backup: { to: { directory: { path: /srv/backup } } }");
    demo.sh("node1", "mkdir /srv/backup");
    let run = |line: &str| demo.run(&Vec::from_iter(line.split(' ').chain(["--json"])));
    assert!(run("apply --yes").expect(0).json()["outcomes"].is_object());
    let sql = |statement: &str| demo.sh("node1", &format!("mariadb -NBe \"{statement}\""));
    let write = |value: &str| {
        sql(&format!("REPLACE INTO app.t VALUES (1, '{value}')"));
        demo.sh("node1", &format!("echo {value} > /grdata/f"));
        demo.etcdctl("node1", &format!("put marker {value}"));
    };
    let read = |path: &str| {
        let marker = demo.etcdctl("node1", "get marker --print-value-only");
        [sql("SELECT v FROM app.t"), demo.sh("node1", &format!("cat /grdata/{path}")), marker]
    };
    sql("CREATE TABLE app.t (id INT PRIMARY KEY, v TEXT)");
    write("old");
    let names = [("db", "/backup/record/name"), ("files", "/backups/0/name"), ("etcd", "/backup/name")];
    let names = names.map(|(kind, pointer)| {
        let created = run(&format!("backup create {kind} --yes")).expect(0).json();
        (kind, created.pointer(pointer).unwrap_or_else(|| panic!("{created:#}")).as_str().unwrap().to_owned())
    });
    write("new");

    let selections = [" --table app.t --replace", " --as back", " --replace"];
    for ((kind, name), selection) in names.iter().zip(selections) {
        assert!(run(&format!("backup list {kind}")).expect(0).json().to_string().contains(name));
        assert_eq!(run(&format!("backup verify {kind} latest")).expect(0).json()["backup"], **name);
        let unknown = run(&format!("backup verify {kind} 20200101T000000Z-node1"));
        assert!(unknown.code != 0 && unknown.json()["errors"][0]["code"].is_string(), "{unknown:?}");
        let declined = run(&format!("backup restore {kind} latest{selection}")).expect(2);
        assert!(declined.json()["errors"][0]["code"].as_str().unwrap().ends_with("-declined"), "{declined:?}");
        assert!(declined.stderr.contains(name) && declined.stderr.says(msg!("confirm-needs-yes")), "{declined:?}");
    }
    assert_eq!(run("backup restore etcd latest --yes").expect(2).json()["errors"][0]["code"], "snapshot-etcd-works");
    assert_eq!(read("f"), ["new\n"; 3]);

    for ((kind, name), selection) in names.iter().zip(selections) {
        assert!(run(&format!("backup restore {kind} {name}{selection} --yes")).expect(0).json().is_object());
    }
    assert_eq!(read("back/f"), ["old\n"; 3]);
    assert_eq!(std::fs::read_dir(demo.state().join("quorate/demo/downloads")).unwrap().count(), 0);

    let unverified = run("backup create db --no-verify").expect(0).json()["backup"]["record"]["name"].clone();
    run(&format!("backup verify db {}", unverified.as_str().unwrap())).expect(0);
    let listed = run("backup list db").expect(0).json();
    assert!(listed["backups"].as_array().unwrap().iter().all(|it| it["verified"].is_object()), "{listed:#}");
    for (kind, folder) in [("db", "base"), ("files", "files"), ("etcd", "etcd")] {
        damage_is_reported_until_it_is_repaired(&demo, kind, folder);
    }
    demo.sh("node1", "rm /srv/backup/demo/base/*.age; systemctl start quorate-binlogs");
    assert!(demo.status().expect(3).stdout.says(msg!("note-backup-damaged", remaining = "none")));
    assert_eq!(run("backup verify db latest").expect(2).json()["errors"][0]["code"], "backup-all-damaged");
    assert_eq!(run("node ok-to-stop node1").expect(1).json()["errors"].as_array().map(Vec::is_empty), Some(false));
    assert!(run("node drain node3 --yes").expect(0).json()["hosts"].is_array());
}

fn damage_is_reported_until_it_is_repaired(demo: &Demo, kind: &str, folder: &str) {
    let run = |line: String| demo.run(&Vec::from_iter(line.split(' ')));
    eventually("the cluster is healthy", Duration::from_secs(60), || demo.status().code == 0);
    let name = run(format!("backup verify {kind} latest --json")).expect(0).json()["backup"].clone();
    let name = name.as_str().unwrap();
    let object = format!("/srv/backup/demo/{folder}/{name}*.age");
    // A missing last byte, and a header that no key can open.
    for damage in ["truncate -s -1", "truncate -s 10"] {
        demo.sh("node1", &format!("cp {object} /srv/intact; {damage} {object}"));
        let failed = run(format!("backup verify {kind} {name} --json")).expect(1).json();
        assert_eq!(failed["errors"][0]["code"], "backup-tampered");
        assert!(run(format!("backup list {kind}")).expect(0).stdout.says(msg!("backup-verified-failed")));
        demo.sh("node1", &format!("truncate -s 0 /srv/backup/demo/{folder}/{name}*.failed"));
        let listed = run(format!("backup list {kind}")).expect(0).stdout;
        assert!(listed.says(msg!("backup-verified-failed")), "a damaged marker must still count: {listed}");
        let status = demo.status();
        assert!(status.code == 3 && status.stdout.says(msg!("note-backup-damaged", backup = name)), "{status:?}");

        demo.sh("node1", &format!("cp /srv/intact {object}"));
        run(format!("backup verify {kind} {name}")).expect(0);
        assert!(!run(format!("backup list {kind}")).expect(0).stdout.says(msg!("backup-verified-failed")));
        demo.status().expect(0);
    }
}

#[test]
fn a_restore_names_only_running_services_and_a_dead_backup_host_gets_a_remedy() {
    let service = "  endpoints: [{ name: database, host: node1 }]
  services:
    - { name: web, hosts: [node2], run: { command: [/bin/sleep, infinity], env: { DB: '{{ database.app.url }}' } } }
";
    let filesystems = vec!["/srv/glusterfs=400M".parse().unwrap()];
    let options = lab::Options { filesystems, bare: false, ..options("e2e-backup-advice", 3) };
    let mut demo = Demo::with_options(&format!("{FILE}{service}"), options);
    demo.add_backups("single: {}", "single: {}\n    backup: { to: { directory: { path: /srv/backup } } }");
    demo.sh("node1", "mkdir /srv/backup");
    demo.apply().expect(0);
    demo.sh("node1", "mariadb -e 'CREATE TABLE app.t (id INT PRIMARY KEY)'");
    demo.run(&["backup", "create", "db"]).expect(0);
    let names_web = || {
        let declined = demo.run(&["backup", "restore", "db", "latest", "--table", "app.t", "--replace"]).expect(2);
        (declined.stdout + &declined.stderr).says(msg!("note-restore-services-in-use", services = "web"))
    };
    assert!(names_web());
    demo.run(&["service", "stop", "web", "--yes"]).expect(0);
    assert!(!names_web());

    demo.lab.kill("node1").unwrap();
    let listed = demo.run(&["backup", "list", "files"]);
    assert!(listed.code != 0 && listed.stderr.says(msg!("note-files-hosts-down", hosts = "node1")), "{listed:?}");
}
