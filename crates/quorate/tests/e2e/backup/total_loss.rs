//! Recovery from the loss of all hosts. The commands of `docs/recover/total-loss.md` run verbatim on new hosts, using only the
//! files that the page says to keep.

use std::path::Path;
use std::process::Command;
use std::time::Instant;

use crate::backup::timestamp_between_writes;
use crate::messages::{Says, msg};
use crate::support::{CommandOutput, Demo, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const PAGE: &str = include_str!("../../../../../docs/recover/total-loss.md");
const CHINESE_PAGE: &str = include_str!("../../../../../docs/zh-CN/recover/total-loss.md");
/// Example values on the page.
const BACKUP: &str = "20261120T023000Z-node3";
const RECOVERY_TIME: &str = "2026-11-20 14:05:00";

/// The command lines of each shell block on a page.
fn shell_blocks(page: &str) -> Vec<Vec<&str>> {
    let blocks = page.split("```sh\n").skip(1).map(|b| b.split("```").next().unwrap());
    blocks.map(|b| b.lines().filter(|l| !l.is_empty()).collect()).collect()
}

/// Runs a command of the page in the cluster file's directory, which is also the home directory.
fn run_documented(demo: &Demo, line: &str) -> CommandOutput {
    let binary_directory = Path::new(env!("CARGO_BIN_EXE_quorate")).parent().unwrap();
    let path = format!("{}:{}", binary_directory.display(), std::env::var("PATH").unwrap());
    let started = Instant::now();
    let output = Command::new("bash")
        .args(["-euc", line])
        .current_dir(demo.directory())
        .env("HOME", demo.directory())
        .env_remove("XDG_STATE_HOME")
        .env("PATH", path)
        .env("LANG", "C")
        .output();
    println!("{:.1} s  {line}", started.elapsed().as_secs_f64());
    CommandOutput::from(output.unwrap())
}

#[test]
fn the_documented_commands_recover_a_lost_cluster() {
    let pages = shell_blocks(PAGE);
    assert_eq!(pages, shell_blocks(CHINESE_PAGE), "both languages have the same commands");
    let [keep, unpack, reset_host_keys, apply, list, restore, passwords, end] = pages.as_slice() else {
        panic!("{pages:?}")
    };

    let mut demo = Demo::with("e2e-loss", EXAMPLE, 3);
    demo.add_backups(
        "      - { name: platform }",
        "      - { name: platform }\n      - { name: shop }\n    accounts:\n      \
         - { user: reports, grants: [{ privileges: [SELECT], on: shop.orders }] }\n    \
         backup: { to: { directory: { path: /mnt/backup } }, keep: { daily: 1, weekly: 0 } }",
    );
    std::fs::create_dir_all(demo.directory().join(".local")).unwrap();
    std::os::unix::fs::symlink(demo.state(), demo.directory().join(".local/state")).unwrap();
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    let sql = |demo: &Demo, statement: &str| {
        let primary = demo.primary();
        demo.sh(primary, &format!("mariadb -NBe \"{statement}\""))
    };
    for schema in ["platform", "shop"] {
        sql(&demo, &format!("CREATE TABLE {schema}.orders (id INT PRIMARY KEY, note TEXT) ENGINE=InnoDB"));
        sql(&demo, &format!("INSERT INTO {schema}.orders SELECT seq, MD5(seq) FROM {schema}.seq_1_to_5000"));
    }
    // Cross-schema references are restored regardless of the load order.
    sql(&demo, "CREATE VIEW platform.sold AS SELECT id FROM shop.orders");
    sql(&demo, "CREATE TABLE shop.sold (id INT PRIMARY KEY)");
    sql(
        &demo,
        "CREATE TABLE platform.lines (id INT PRIMARY KEY, sold INT, CONSTRAINT sold FOREIGN KEY (sold) REFERENCES shop.orders (id))",
    );
    sql(&demo, "INSERT INTO platform.lines VALUES (1, 1)");
    let created = demo.run(&["db", "backup", "--json"]).expect(0).json();
    let backup = created["backup"]["record"]["name"].as_str().unwrap().to_owned();
    sql(&demo, "INSERT INTO shop.orders VALUES (9001, 'after the backup')");
    eventually("node3 has the last row", std::time::Duration::from_secs(30), || {
        demo.sh("node3", "mariadb -NBe 'SELECT COUNT(*) FROM shop.orders'") == "5001\n"
    });
    let before = timestamp_between_writes(&demo);
    sql(&demo, "SET SESSION foreign_key_checks = 0; DROP TABLE shop.orders");
    // A new backup after the DROP must not prune the one that is needed.
    let second_backup = demo.run(&["db", "backup", "--json"]).expect(0).json();
    assert_eq!(second_backup["removed"].as_array().unwrap().len(), 0, "{second_backup}");
    demo.sh("node3", "systemctl start quorate-binlogs");
    let password = demo.password("reports");

    let run = |demo: &Demo, commands: &[&str]| -> Vec<CommandOutput> {
        let substitute = |line: &&str| line.replace(BACKUP, &backup).replace(RECOVERY_TIME, &before);
        commands.iter().map(|line| run_documented(demo, &substitute(line)).expect(0)).collect()
    };
    run(&demo, keep);
    // The backup directory stands for external storage that outlives the hosts.
    let disk = demo.lab.exec("node3", &["sh", "-c", "tar -C /mnt -cz backup | base64"]).unwrap().stdout;
    let (certificate, known_hosts) = (demo.state().join("quorate/demo/root-ca.crt"), "quorate/demo/known_hosts");
    let root = std::fs::read(&certificate).unwrap();
    demo.lose_all_hosts();
    // The operator's state is lost too, except for the pinned host keys, which are now outdated.
    let pinned = std::fs::read(demo.state().join(known_hosts)).unwrap();
    std::fs::remove_dir_all(demo.state()).unwrap();
    std::fs::create_dir_all(demo.state().join("quorate/demo")).unwrap();
    std::fs::write(demo.state().join(known_hosts), pinned).unwrap();
    demo.lab.exec_with_stdin("node3", &["sh", "-c", "base64 -d | tar -C /mnt -xz"], disk.as_bytes()).unwrap();

    for commands in [unpack, reset_host_keys, apply] {
        run(&demo, commands);
    }
    let listed = &run(&demo, list)[0].stdout;
    assert!(listed.contains(&backup) && listed.says(msg!("backup-of-another")), "{listed}");
    let original_primary = demo.primary();
    run(&demo, restore);
    // Restore again, replacing the existing schemas.
    let replace: Vec<String> = restore.iter().map(|line| line.replace("--yes", "--replace --yes")).collect();
    run(&demo, &replace.iter().map(String::as_str).collect::<Vec<_>>());
    assert_eq!(demo.primary(), original_primary, "the primary moved for the load, and moved back");
    assert_eq!(sql(&demo, "SELECT COUNT(*), MAX(id) FROM shop.orders"), "5001\t9001\n");
    let same = "SELECT COUNT(*) FROM platform.orders WHERE note = MD5(id)";
    assert_eq!(sql(&demo, same), "5000\n");
    assert_eq!(sql(&demo, "SELECT COUNT(*) FROM platform.sold"), "5001\n");
    let (code, output) = demo.try_sh(demo.primary(), "mariadb -e 'INSERT INTO platform.lines VALUES (2, 77777)' 2>&1");
    assert!(code != 0 && output.contains("foreign key"), "{output}");

    let shown = &run(&demo, passwords)[0].stdout;
    assert!(shown.trim().len() == 32 && shown.trim() != password, "the password is a new one");
    let client = format!(
        "mariadb -h {} -u reports -p{} -NBe 'SELECT COUNT(*) FROM shop.orders'",
        demo.database_vip(),
        shown.trim()
    );
    assert_eq!(demo.sh("node2", &client), "5001\n");
    run(&demo, end);
    let listed = demo.run(&["db", "backup", "--list", "--json"]).expect(0).json();
    let backups = listed["backups"].as_array().unwrap();
    let others = backups.iter().filter(|b| b["ofAnother"] == true).count();
    // The new cluster has its first backup and the safety backup of the replacement.
    assert_eq!((others, backups.len()), (2, 4), "the lost cluster's backups are kept: {listed}");
    let kept = std::fs::read_dir(demo.state().join("quorate/demo")).unwrap().flatten().map(|e| e.path());
    let old =
        kept.into_iter().find(|p| p.to_string_lossy().contains("root-ca-until-") && p.extension().unwrap() == "crt");
    assert_eq!(std::fs::read(old.unwrap()).unwrap(), root, "the lost cluster's CA is kept");
}
