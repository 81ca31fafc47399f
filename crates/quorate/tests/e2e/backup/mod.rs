//! Backup and restore: point-in-time recovery works, a tampered backup is refused, an unreachable target leaves no
//! partial files, and no secret leaks.

mod commands;
mod events;
mod files_backup;
mod load;
mod snapshots;
mod total_loss;
mod triggers;

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::time::{Duration, UNIX_EPOCH};

use crate::deploy::secrets::ProcessWatcher;
use crate::messages::{Says, msg};
use crate::support::s3_store::{BUCKET, Store};
use crate::support::{Demo, eventually};

const ALWAYS_DUE: &str = "sed -i 's/\"intervalS\": 86400/\"intervalS\": 1/' /etc/quorate/backup/config.json";

impl Demo {
    /// Enables backups in the cluster file, scheduled 12 hours from now so that none starts during the test.
    pub fn add_backups(&self, from: &str, to: &str) {
        self.edit(from, to);
        let hour = (UNIX_EPOCH.elapsed().unwrap().as_secs() / 3600 + 12) % 24;
        self.edit("backup: { to:", &format!("backup: {{ schedule: \"daily {hour:02}:30\", to:"));
    }
}

/// A value for `--until` that separates earlier writes from later ones.
pub fn timestamp_between_writes(demo: &Demo) -> String {
    // Binary log timestamps have a resolution of one second.
    std::thread::sleep(Duration::from_millis(1100));
    let now = demo.sh("node1", "date -u '+%F %T'").trim().to_owned();
    std::thread::sleep(Duration::from_millis(1100));
    now
}

fn backup_names(listed: &serde_json::Value) -> Vec<String> {
    let backups = listed["backups"].as_array().unwrap().iter();
    backups.map(|b| b["record"]["name"].as_str().unwrap().to_owned()).collect()
}

/// Replaces the backup key, as if the cluster had been recreated without the old one.
#[track_caller]
fn each_backup_is_decrypted_with_its_own_key(demo: &Demo, key: &str, first: &str) {
    let new_key = ::backup::encryption::new_identity();
    demo.sh("node1", &format!("sed -i 's/{key}/{}/' /var/lib/quorate/state.json", new_key.expose()));
    demo.apply().expect(0);
    let keys = demo.state().join("quorate/solo");
    let read = |path: &Path| std::fs::read_to_string(path).unwrap();
    assert_eq!(read(&keys.join("backup.key")), new_key.expose());
    let kept = std::fs::read_dir(&keys).unwrap().flatten().map(|e| e.path());
    let kept = kept.into_iter().find(|p| p.to_string_lossy().contains("backup-until-")).unwrap();
    assert_eq!(read(&kept), key);

    let list = || demo.run(&["db", "backup", "--list", "--json"]).expect(0).json();
    let before = backup_names(&list());
    let replace = |schema: &str, args: &[&str]| {
        demo.run(&[&["db", "restore", first, "--schema", schema, "--replace", "--yes", "--json"], args].concat())
    };
    // A failed replacement leaves no safety backup.
    replace("nosuch", &[]).expect(1);
    assert_eq!(backup_names(&list()), before);
    replace("platform", &[]).expect(0);
    // If the state directory lacks the key, `--key` supplies it.
    let moved_key = demo.directory().join("old.key");
    std::fs::rename(kept, &moved_key).unwrap();
    let missing = replace("platform", &[]).expect(1);
    assert!(missing.stderr.contains("--key"), "{}", missing.stderr);
    let replaced = replace("platform", &["--key", moved_key.to_str().unwrap()]).expect(0).json();
    let listed = list();
    assert_eq!(backup_names(&listed).len(), before.len() + 2, "{listed}");
    let saved = listed["backups"].as_array().unwrap().last().unwrap();
    assert!(saved["record"]["name"] == replaced["savedAs"] && saved["record"]["heldUntilS"].is_i64(), "{listed}");
    // `latest` ignores the safety backups.
    let latest = demo.run(&["db", "restore", "latest", "--json", "--key", moved_key.to_str().unwrap()]);
    assert_eq!(latest.expect(0).json()["backup"], *before.last().unwrap());
    std::fs::copy(&moved_key, keys.join("backup-old.key")).unwrap();
}

/// Columns whose values a dump can lose, or lose in part.
const LOSSY_COLUMNS: &str = "id INT PRIMARY KEY, f FLOAT NOT NULL, p FLOAT(10,2), hidden FLOAT INVISIBLE DEFAULT 1.2345678, \
    twice FLOAT AS (f * 2), d DOUBLE, t TIMESTAMP(6) NULL, g POINT, b BIT(5) DEFAULT 3, e ENUM('a', '二') DEFAULT '二'";

#[test]
fn a_dropped_table_is_restored_to_a_point_in_time() {
    let demo = Demo::from_preset("e2e-backup", model::Preset::Single, 1);
    let backup =
        "single: {}\n    backup: { to: { directory: { path: /mnt/backup } }, keep: { daily: 1, weekly: 0 } }\n#";
    demo.add_backups("single: {}", backup);
    demo.edit("- { name: platform }", "- { name: web-shop }\n      - { name: platform }");
    demo.sh("node1", "mkdir /mnt/backup");
    demo.apply().expect(0);
    let sql = |statement: &str| demo.sh("node1", &format!("mariadb -NBe \"{statement}\""));
    sql("CREATE TABLE platform.orders (id INT PRIMARY KEY); INSERT INTO platform.orders VALUES (1), (2)");

    // Binlog archiving that fails during a server restart leaves the cluster healthy.
    demo.sh("node1", "systemctl stop quorate-binlogs.timer; systemctl start quorate-binlogs; systemctl stop mariadb");
    demo.sh("node1", "! systemctl start quorate-binlogs && systemctl start mariadb");
    eventually("only the stopped timer is reported", Duration::from_secs(120), || {
        let health = demo.run(&["status", "--json"]).json();
        let backup = health["components"].as_array().unwrap().iter().find(|c| c["component"] == "backup").unwrap();
        let notes = backup["notes"].as_array().unwrap();
        backup["healthy"] == 0 && notes.len() == 1 && notes[0].to_string().contains("quorate-binlogs.timer")
    });
    demo.sh("node1", "systemctl start quorate-binlogs.timer");
    demo.wait_for_recovery("the server is back");

    let watch = ProcessWatcher::start();
    let created = demo.run(&["db", "backup", "--json"]).expect(0).json();
    assert!(created["backup"]["verified"]["tables"].as_u64().unwrap() > 1, "{created}");
    let first = created["backup"]["record"]["name"].as_str().unwrap().to_owned();
    sql("INSERT INTO platform.orders VALUES (3)");
    // A statement larger than the server's maximum packet size.
    sql("CREATE TABLE \\`web-shop\\`.items SELECT seq id, REPEAT(MD5(seq), 32) v FROM platform.orders, \
         platform.seq_1_to_40000 WHERE id = 1");
    // Make the replay long enough for the process watcher to see it.
    sql("INSERT INTO platform.orders SELECT seq FROM platform.orders, platform.seq_10_to_100000 WHERE id = 1");
    sql("DELETE FROM platform.orders WHERE id >= 10");
    let before = timestamp_between_writes(&demo);
    sql("DROP TABLE platform.orders");
    let until_args = ["--until", &before];
    let restored = demo.run(&[&["db", "restore", &first, "--json"], &until_args[..]].concat()).expect(0).json();
    let platform = restored["schemas"].as_array().unwrap().iter().find(|s| s["name"] == "platform").unwrap();
    assert_eq!((platform["tables"].as_u64(), platform["rows"].as_u64()), (Some(1), Some(3)), "{restored}");
    let shop = restored["schemas"].as_array().unwrap().iter().find(|s| s["name"] == "web-shop").unwrap();
    assert_eq!(shop["rows"], 40_000, "{restored}");
    let table = ["db", "restore", "latest", "--table", "platform.orders", "--table", "web-shop.items", "--yes"];
    demo.run(&[&table[..], &until_args].concat()).expect(0);
    assert_eq!(sql("SELECT GROUP_CONCAT(id ORDER BY id) FROM platform.orders_restored"), "1,2,3\n");
    let sum = |table: &str| sql(&format!("SELECT COUNT(*), SUM(CRC32(CONCAT(id, v))) FROM \\`web-shop\\`.{table}"));
    assert!(sum("items").starts_with("40000\t") && sum("items") == sum("items_restored"));
    let load = ["db", "restore", "latest", "--schema", "platform", "--as", "rescued", "--yes"];
    demo.run(&[&load[..], &until_args].concat()).expect(0);
    assert_eq!(sql("SELECT GROUP_CONCAT(id ORDER BY id) FROM rescued.orders"), "1,2,3\n");
    assert!(sql("SHOW GRANTS FOR platform").contains("ON `rescued`.*"), "the grants are copied");
    // Existing tables are not overwritten.
    let occupied = demo.run(&[&load[..], &until_args].concat()).expect(1);
    assert!(occupied.stderr.contains("--replace"), "{}", occupied.stderr);
    let watched = watch.stop();
    let state: serde_json::Value = serde_json::from_str(&demo.sh("node1", "cat /var/lib/quorate/state.json")).unwrap();
    let key = state["state"]["secrets"]["backup"]["identity"].as_str().unwrap().to_owned();
    assert!(watched.saw("--stream=mbstream") && watched.saw("--relay-log=relay"), "the watcher missed a process");
    assert!(!watched.saw(&key), "the key was on a command line or in an environment");
    let grep_key = "grep -rlaF -f - /etc /run /tmp /mnt /var/log /usr/local /root 2>/dev/null || true";
    let found = demo.lab.exec_with_stdin("node1", &["sh", "-c", grep_key], key.as_bytes()).unwrap();
    assert_eq!(found.stdout, "", "only the cluster state contains the key");

    // The scheduled backup runs too. The backup from before the DROP is kept, although retention is one per day.
    // Remove its cluster field, which older versions did not write: the key must identify its owner.
    demo.sh("node1", &format!("sed -i '/\"cluster\"/d' /mnt/backup/solo/base/{first}.json"));
    demo.sh("node1", &format!("{ALWAYS_DUE}; systemctl start quorate-backup"));
    let listed = demo.run(&["db", "backup", "--list", "--json"]).expect(0).json();
    let names = backup_names(&listed);
    assert!(names.len() == 2 && names[0] == first, "{listed}");
    assert!(listed["backups"][1]["verified"].is_object(), "{listed}");
    let cluster_of = |n: usize| &listed["backups"][n]["record"]["cluster"];
    assert!(cluster_of(0).is_string() && cluster_of(0) == cluster_of(1), "{listed}");
    each_backup_is_decrypted_with_its_own_key(&demo, &key, &first);

    let last = format!("/mnt/backup/solo/base/{}.age", names[1]);
    demo.sh("node1", &format!("printf 'not what it was' | dd of={last} bs=1 seek=200000 conv=notrunc"));
    let tampered = demo.run(&["db", "restore", "latest"]).expect(1);
    assert!(tampered.stderr.contains("node1: "), "{}", tampered.stderr);
    assert!(tampered.stderr.says(msg!("note-backup-tampered")), "{}", tampered.stderr);
    // Let any transfer finish before the directory is moved.
    demo.sh("node1", "systemctl stop quorate-binlogs.timer; systemctl start quorate-binlogs; mv /mnt/backup /mnt/away");
    let unreachable = demo.run(&["db", "backup"]).expect(1);
    assert!(unreachable.stderr.says(msg!("note-backup-target-failed")), "{}", unreachable.stderr);
    demo.sh("node1", "! systemctl start quorate-backup");
    demo.sh("node1", "test ! -e /mnt/backup && mv /mnt/away /mnt/backup && systemctl start quorate-binlogs");
    let failure_is_reported = || demo.run(&["status"]).stdout.says(msg!("note-backup-failed-last"));
    assert!(failure_is_reported());
    assert_eq!(demo.sh("node1", "find /mnt/backup -name '.partial*' -o -name '*.begun'"), "");
    demo.sh("node1", "systemctl start quorate-binlogs.timer");

    // Replacing a live table reports the rows whose foreign keys now dangle.
    sql("CREATE OR REPLACE TABLE platform.orders (id INT PRIMARY KEY) SELECT seq id FROM platform.seq_1_to_3; \
         CREATE TABLE platform.lines (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES platform.orders (id))");
    sql(&format!("CREATE TABLE \\`web-shop\\`.kinds ({LOSSY_COLUMNS}) WITH SYSTEM VERSIONING"));
    sql("INSERT INTO \\`web-shop\\`.kinds (id, f, p, d, t, g) SELECT seq, 16777216 / 3 + seq, seq / 3, PI() * seq, \
         FROM_UNIXTIME(seq * 1000000.5), POINT(seq, 1 / seq) FROM \\`web-shop\\`.seq_1_to_500");
    sql("UPDATE \\`web-shop\\`.kinds SET f = f / 7, hidden = f / 11");
    demo.run(&["db", "backup"]).expect(0);
    assert!(!failure_is_reported());
    // A restore that was interrupted between creating its marker table and inserting the row.
    let orphan = "quorate_loading_20200101000000";
    sql(&format!(
        "CREATE DATABASE {orphan}; \
         CREATE TABLE {orphan}.quorate_restore (part INT PRIMARY KEY, text TEXT, host TEXT, phase TEXT, beat BIGINT)"
    ));
    assert!(demo.run(&["status"]).stdout.says(msg!("note-restore-left-empty", what = orphan)));
    demo.run(&["db", "restore", "latest", "--table", "web-shop.kinds", "--yes"]).expect(0);
    assert!(!sql("SHOW DATABASES").contains(orphan));
    let sum =
        |table: &str| sql(&format!("CHECKSUM TABLE \\`web-shop\\`.{table}")).split_once('\t').unwrap().1.to_owned();
    assert_eq!(sum("kinds_restored"), sum("kinds"), "every value is restored exactly");
    sql("INSERT INTO platform.orders VALUES (4); INSERT INTO platform.lines VALUES (1), (4)");
    let recipient = || demo.sh("node1", "grep -o 'age1[0-9a-z]*' /etc/quorate/backup/credentials.json");
    let before = recipient();
    demo.run(&["secret", "rotate", "--backup-key", "--yes"]).expect(0);
    assert_ne!(recipient(), before);
    let replace = ["db", "restore", "latest", "--table", "platform.orders", "--replace", "--yes", "--json"];
    let replaced = demo.run(&replace).expect(0).json();
    assert_eq!(replaced["dangling"][0]["rows"], 1, "{replaced}");
    assert_eq!(sql("SELECT GROUP_CONCAT(id ORDER BY id) FROM platform.orders"), "1,2,3\n");
    // The backup needs the old key, and the later logs need both keys.
    demo.run(&["db", "restore", "latest", "--until", "latest", "--schema", "platform", "--as", "after", "--yes"])
        .expect(0);
    assert_eq!(sql("SELECT GROUP_CONCAT(id ORDER BY id) FROM after.orders"), "1,2,3\n");
    assert_eq!(
        demo.sh("node1", "ls -d /var/lib/quorate/scratch 2>/dev/null; systemctl list-units -q 'quorate-scratch*'"),
        ""
    );
    destroy_stops_a_waiting_backup(&demo);
}

fn destroy_stops_a_waiting_backup(demo: &Demo) {
    let locks = || demo.sh("node1", "lslocks -n -o COMMAND,MODE");
    demo.sh("node1", "systemd-run --quiet flock /run/quorate/backup.lock sleep 600");
    eventually("other work has the turn", Duration::from_secs(30), || locks().contains("flock"));
    demo.sh("node1", &format!("{ALWAYS_DUE}; systemctl start --no-block quorate-backup"));
    eventually("the backup waits for it", Duration::from_secs(30), || locks().contains("WRITE*"));
    demo.run(&["destroy", "--yes", "solo"]).expect(0);
    assert_eq!(demo.sh("node1", "systemctl list-units -q 'quorate-*'"), "");
}

#[test]
fn backups_are_stored_in_and_restored_from_s3() {
    let demo = Demo::from_preset("e2e-s3", model::Preset::Single, 1);
    let mut store = Store::start(demo.lab.operator());
    let file = |name: &str| {
        let path = demo.directory().join(name);
        std::fs::write(&path, format!("the {name} key")).unwrap();
        std::fs::set_permissions(&path, Permissions::from_mode(0o600)).unwrap();
        path.to_str().unwrap().to_owned()
    };
    let to = format!(
        "{{ endpoint: \"{}\", bucket: {BUCKET}, prefix: lab, accessKeyFrom: {{ file: {} }}, secretKeyFrom: {{ file: {} }} }}",
        store.endpoint(),
        file("access"),
        file("secret"),
    );
    let backup = format!("single: {{}}\n    backup: {{ to: {{ s3: {to} }}, keep: {{ daily: 1, weekly: 0 }} }}\n#");
    demo.add_backups("single: {}", &backup);
    let watch = ProcessWatcher::start();
    demo.apply().expect(0);
    let sql = |statement: &str| demo.sh("node1", &format!("mariadb -NBe \"{statement}\""));
    // Incompressible, and larger than one upload part.
    sql("CREATE TABLE platform.parts (id INT PRIMARY KEY, part BLOB); \
         INSERT INTO platform.parts SELECT seq, RANDOM_BYTES(1024) FROM platform.seq_1_to_40000");

    let untrusted = demo.run(&["db", "backup"]).expect(1);
    assert!(
        untrusted.stderr.contains("node1: ") && untrusted.stderr.contains("update-ca-certificates"),
        "{}",
        untrusted.stderr
    );
    let install_ca = ["sh", "-c", "cat > /usr/local/share/ca-certificates/store.crt && update-ca-certificates"];
    demo.lab.exec_with_stdin("node1", &install_ca, &store.ca_certificate()).unwrap();
    let missing = demo.run(&["db", "backup"]).expect(1);
    assert!(missing.stderr.contains("NoSuchBucket"), "{}", missing.stderr);
    store.create_bucket();

    let created = demo.run(&["db", "backup", "--json"]).expect(0).json();
    assert!(created["backup"]["verified"]["tables"].as_u64().unwrap() > 1, "{created}");
    let before = timestamp_between_writes(&demo);
    sql("DELETE FROM platform.parts WHERE id > 7");
    let load = ["db", "restore", "latest", "--schema", "platform", "--as", "rescued", "--yes"];
    demo.run(&[&load[..], &["--until", &before]].concat()).expect(0);
    assert_eq!(sql("SELECT COUNT(*), SUM(LENGTH(part)) FROM rescued.parts"), "40000\t40960000\n");
    let same = "SELECT COUNT(*) FROM rescued.parts r JOIN platform.parts p USING (id) WHERE r.part = p.part";
    assert_eq!(sql(same), "7\n");
    let watched = watch.stop();
    assert!(!watched.saw("the secret key"), "the store's key was on a command line or in an environment");

    let base = "name = next(o['Key'] for o in s3.list_objects_v2(Bucket=bucket)['Contents'] if 'base/' in o['Key'])\n\
                data = bytearray(s3.get_object(Bucket=bucket, Key=name)['Body'].read())\n";
    // An ETag ends with the number of upload parts.
    let tag = store.python(&format!("{base}print(s3.head_object(Bucket=bucket, Key=name)['ETag'].strip('\"'))"));
    assert!(tag.trim().rsplit_once('-').is_some_and(|(_, parts)| parts != "1"), "{tag}");
    store.python(&format!("{base}data[20_000_000] ^= 1\ns3.put_object(Bucket=bucket, Key=name, Body=bytes(data))"));
    let tampered = demo.run(&["db", "restore", "latest"]).expect(1);
    assert!(tampered.stderr.says(msg!("note-backup-tampered")), "{}", tampered.stderr);
    store.stop();
    let unreachable = demo.run(&["db", "backup"]).expect(1);
    assert!(unreachable.stderr.says(msg!("note-backup-target-failed")), "{}", unreachable.stderr);
    store.restart();
    store.create_bucket();
    // A server that was set read-only manually is not a replica.
    demo.sh("node1", "mariadb -e 'SET GLOBAL read_only = ON'");
    assert!(
        !demo
            .run(&["db", "backup"])
            .expect(0)
            .stderr
            .says(msg!("note-backup-without-primary").or(msg!("backup-may-lack")))
    );
    demo.sh("node1", "mariadb -e 'SET GLOBAL read_only = OFF'");
    let listed = demo.run(&["db", "backup", "--list", "--json"]).expect(0).json();
    assert_eq!(listed["backups"].as_array().unwrap().len(), 1, "{listed}");
    let names = store.object_keys();
    assert!(names.iter().all(|n| n.starts_with("lab/solo/") && !n.ends_with(".begun")), "{names:?}");
    assert_eq!(store.python("print(s3.list_multipart_uploads(Bucket=bucket).get('Uploads', []))"), "[]\n");
    assert_eq!(demo.sh("node1", "ls -d /var/lib/quorate/scratch 2>/dev/null || true"), "");
}
