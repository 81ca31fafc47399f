//! Hosts with only systemd and sshd get their engines from one image. These must behave like the packaged engines.

mod architectures;
mod emulated;
mod examples;
mod extra_packages;
mod uniform;

use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use lab::{LabGuard, Options, Release};

use crate::members::MAX_WRITE_GAP;
use crate::messages::{Says, msg};
use crate::support::cases::{cases, is_full_suite};
use crate::support::neighbour::Neighbour;
use crate::support::prometheus::Prometheus;
use crate::support::saved::create_once;
use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, eventually, timed};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const ETCD_MEMBER_ALERTS: &str = "Etcd(NoMargin|Lost)";

/// The engine image of a Debian release, built once per build of the binary.
fn image_of(release: &str) -> PathBuf {
    build_image(release, &["--release", release], &[])
}

/// An image that also has the packages that these cluster files need.
pub fn image_for(name: &str, files: &[&str]) -> PathBuf {
    build_image(name, &[], files)
}

fn build_image(name: &str, options: &[&str], files: &[&str]) -> PathBuf {
    let path = create_once(&format!("engines-{name}.img"), |path| {
        let mut build = Command::new(env!("CARGO_BIN_EXE_quorate"));
        build.args(["engines", "build", "--output"]).arg(path).args(options);
        for (n, text) in files.iter().enumerate() {
            let file = path.with_extension(format!("{n}.yaml"));
            std::fs::write(&file, text).unwrap();
            build.arg("--for").arg(file);
        }
        let output = timed("engines build", || build.output()).unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    });
    assert!(std::fs::metadata(&path).unwrap().len() < 100_000_000, "an image is carried by hand");
    path
}

pub fn image() -> PathBuf {
    image_of("bookworm")
}

fn arm_image() -> PathBuf {
    build_image("aarch64", &["--arch", "aarch64"], &[])
}

/// Bare hosts whose Debian release and C library differ from the image's.
fn bare_hosts(name: &str, example: &str) -> Demo {
    let options = Options { bare: true, release: Release::Trixie, ..crate::support::untouched(name, HOSTS.len()) };
    let lab = timed("lab up", || LabGuard::up(options)).unwrap();
    let key = lab.key_file();
    Demo::on_lab(lab, example, &key)
}

fn sql(demo: &Demo, host: &str, text: &str) -> String {
    demo.try_sh(host, &format!("/opt/quorate/bin/mariadb -NBe \"{text}\"")).1
}

fn primary(demo: &Demo) -> &'static str {
    HOSTS.into_iter().find(|h| sql(demo, h, "SELECT @@read_only") == "0\n").unwrap()
}

#[test]
fn bare_hosts_get_all_engines_from_one_image() {
    let mut demo = bare_hosts("e2e-bare", EXAMPLE);
    demo.add_backups("schemas:", "backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:");
    demo.sh("node3", "mkdir /mnt/backup; ! command -v apt-get && ! command -v mariadbd && ! command -v etcd");
    let image = image();
    let image = image.to_str().unwrap();

    // A truncated image is refused before any change.
    let truncated = demo.directory().join("cut.img");
    let bytes = std::fs::read(image).unwrap();
    std::fs::write(&truncated, &bytes[..bytes.len() / 2]).unwrap();
    let refused = demo.run(&["apply", "--yes", "--engines", truncated.to_str().unwrap()]);
    assert_ne!(refused.code, 0, "{}", refused.stdout);
    demo.sh("node1", "test ! -e /etc/quorate && test ! -e /var/lib/mysql");

    let wrong_signer = format!("spec:\n  engines: {{ image: {image}, signer: bm9ib2R5 }}\n");
    demo.edit("spec:\n", &wrong_signer);
    let refused = demo.run(&["apply", "--yes"]);
    assert!(refused.code != 0 && refused.stderr.says(msg!("note-engines-signer-wrong")), "{}", refused.stderr);
    demo.edit(&wrong_signer, "spec:\n");
    demo.sh("node1", "test ! -e /etc/quorate && test ! -e /var/lib/mysql");

    an_unusable_opt_directory_aborts_the_run_before_any_change(&demo, image);
    demo.run(&["apply", "--yes", "--engines", image]).expect(0);
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    assert_eq!(demo.status().code, 0);
    // etcd's hooks need the host's `journalctl` and `systemctl` to take a damaged member out of service.
    let log = demo.sh("node1", "journalctl -u etcd -o cat");
    assert!(!log.contains("cannot leave the image"), "{log}");
    assert!(
        !demo
            .run(&["check", "--hosts"])
            .expect(0)
            .stdout
            .says(msg!("note-preflight-installs-nothing").or(msg!("note-preflight-not-in-image")))
    );
    // The gateway for services comes from the image too.
    demo.edit("{ name: platform, vip", "{ name: platform, tls: { redirect: false }, vip");
    demo.run(&["apply", "--yes"]).expect(0);
    assert_eq!(
        crate::support::web::http_request(&format!("{}:80", demo.platform_vip()), "GET /.quorate/healthz", "Host: a").0,
        200
    );
    demo.edit("tls: { redirect: false }, ", "");
    demo.apply().expect(0);
    let primary = primary(&demo);
    sql(
        &demo,
        primary,
        "CREATE TABLE platform.t (id INT PRIMARY KEY, f FLOAT); INSERT INTO platform.t VALUES (1, 16777216)",
    );
    demo.run(&["db", "backup"]).expect(0);
    demo.run(&["db", "restore", "latest", "--schema", "platform", "--as", "again", "--yes"]).expect(0);
    assert_eq!(sql(&demo, primary, "SELECT CAST(f AS DOUBLE) FROM again.t"), "16777216\n");

    // Right after the restore no replica may have confirmed a write yet, and none could take over.
    eventually("a replica confirms writes", Duration::from_secs(30), || demo.status().code == 0);
    let alerts = Prometheus::watch(&demo);
    demo.lab.kill(primary).unwrap();
    let others: Vec<_> = HOSTS.into_iter().filter(|h| *h != primary).collect();
    eventually("another host has the writes", Duration::from_secs(20), || {
        others.iter().any(|h| sql(&demo, h, "SELECT CONCAT(@@read_only + 0, COUNT(*)) FROM platform.t") == "01\n")
    });
    alerts.await_alerts(ETCD_MEMBER_ALERTS, &["EtcdNoMargin"]);
    demo.lab.start(primary).unwrap();
    eventually("everything is healthy again", Duration::from_secs(60), || demo.status().code == 0);
    alerts.await_alerts(ETCD_MEMBER_ALERTS, &[]);
}

fn an_unusable_opt_directory_aborts_the_run_before_any_change(demo: &Demo, image: &str) {
    // In the last case there is enough space, but unpacking runs out of inodes.
    for (options, why) in cases(
        [
            ("noexec", "noexec".into()),
            ("size=50M", msg!("note-engines-no-room")),
            ("nr_inodes=300", "No space left".into()),
        ],
        1,
    ) {
        demo.sh("node2", &format!("mount -t tmpfs -o {options} opt /opt"));
        let refused = demo.run(&["apply", "--yes", "--engines", image]).expect(1).stderr;
        assert!(refused.split_whitespace().collect::<Vec<_>>().join(" ").says(why), "{refused}");
        assert_eq!(demo.sh("node2", "find /opt -type f; umount /opt"), "");
        demo.sh("node1", "test ! -e /etc/quorate && test ! -e /var/lib/mysql");
    }
}

/// The hosts switch one at a time while clients write, and no acknowledged write is lost. An unmanaged MariaDB on one
/// host is not affected.
#[test]
fn a_live_cluster_changes_from_packages_to_an_image_and_back() {
    let demo = Demo::deployed_as("e2e-engines", EXAMPLE, HOSTS.len());
    let image = image();
    let neighbour = Neighbour::start(&demo, "node2", "--defaults-file");
    let invocation = neighbour.invocation(&demo);
    let writer = Writer::start(&demo);
    for (source, runs_in_image) in [(image.to_str().unwrap(), true), ("packages", false)] {
        demo.run(&["apply", "--yes", "--engines", source]).expect(0);
        assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]), "{source}");
        for host in HOSTS {
            for unit in ["etcd", "mariadb", "nginx", "keepalived"] {
                let process_dir = "/proc/$(systemctl show -p MainPID --value";
                let (code, _) =
                    demo.try_sh(host, &format!("test -e {process_dir} {unit})/root/usr/share/quorate/image.json"));
                assert_eq!(code == 0, runs_in_image, "{unit} on {host}");
            }
        }
        writer.await_writes(20, Duration::from_secs(20));
    }
    let written = writer.stop();
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);
    eventually("all is healthy", Duration::from_secs(60), || demo.status().code == 0);
    for host in HOSTS {
        written.assert_on(&demo, host);
    }
    assert_eq!(neighbour.invocation(&demo), invocation);
    neighbour.assert_unchanged(&demo);
}

/// Upgrades MariaDB to the next major and etcd to the next minor version, replicas and followers first, while a client
/// writes. The primary's host is lost halfway, and returns with the old versions. A downgrade is refused.
#[test]
fn a_live_database_survives_a_host_loss_during_an_engine_image_upgrade() {
    let mut demo = bare_hosts("e2e-newer", EXAMPLE);
    let (old, new) = (image(), image_of("trixie"));
    let (old, new) = (old.to_str().unwrap(), new.to_str().unwrap());
    // The cluster file names the image.
    demo.edit("spec:\n", &format!("spec:\n  engines: {{ image: {old} }}\n"));
    demo.apply().expect(0);
    let version = |demo: &Demo, host: &str| sql(demo, host, "SELECT LEFT(VERSION(), 5)").trim().to_owned();
    assert_eq!(HOSTS.map(|host| version(&demo, host)), ["10.11"; 3]);
    let writer = Writer::start(&demo);
    writer.await_writes(20, Duration::from_secs(20));

    demo.edit(old, new);
    let upgrade = demo.spawn(&["upgrade", "--yes"]);
    eventually("a replica has the new version", Duration::from_secs(180), || {
        HOSTS.into_iter().any(|host| version(&demo, host) == "11.8.")
    });
    let lost = primary(&demo);
    assert_eq!(version(&demo, lost), "10.11", "the primary goes last");
    demo.lab.kill(lost).unwrap();
    // Another member may be down for its own restart.
    writer.await_writes(20, Duration::from_secs(90));
    assert_ne!(upgrade.wait_with_output().unwrap().status.code(), Some(0));
    demo.lab.start(lost).unwrap();
    demo.apply().expect(0);
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();
    eventually("all is healthy", Duration::from_secs(60), || demo.status().code == 0);
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    for host in HOSTS {
        assert_eq!(version(&demo, host), "11.8.", "{host}");
        assert!(demo.sh(host, "journalctl -b -u etcd -o cat").contains(r#""etcd-version":"3.5."#), "{host}");
        eventually("the server's own tables are of the new version", Duration::from_secs(60), || {
            demo.try_sh(host, "cat /var/lib/mysql/*upgrade_info").1.starts_with("11.8")
        });
        eventually(&format!("{host} has applied every acknowledged write"), Duration::from_secs(30), || {
            let rows = sql(&demo, host, "SELECT v FROM platform.written");
            let present: std::collections::BTreeSet<u64> = rows.lines().map(|v| v.parse().unwrap()).collect();
            written.acknowledged.iter().all(|v| present.contains(v))
        });
    }

    assert!(demo.run(&["upgrade", "--yes"]).expect(0).stdout.says(msg!("note-upgrade-image-same")));
    demo.edit(new, old);
    for command in ["apply", "upgrade"] {
        let refused = demo.run(&[command, "--yes"]);
        assert!(refused.code != 0 && refused.stderr.says(msg!("note-engines-older")), "{}", refused.stderr);
    }
    if is_full_suite() {
        drop(demo);
        galera_moves_from_packages_to(new);
    }
}

fn galera_moves_from_packages_to(image: &str) {
    let demo = Demo::deployed("e2e-newer-galera");
    let writer = Writer::start(&demo);
    let unconfirmed = demo.run(&["upgrade", "--engines", image]).expect(2);
    let before = [unconfirmed.stdout, unconfirmed.stderr].concat().split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(before.says(msg!("note-engines-no-way-back")), "it is said before the question: {before}");
    let result = demo.run(&["upgrade", "--yes", "--engines", image]).expect(0);
    let output = [result.stdout, result.stderr].concat().split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(output.says(msg!("note-engines-no-copies")) && output.says(msg!("note-engines-no-way-back")), "{output}");
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);
    for host in HOSTS {
        assert_eq!(sql(&demo, host, "SELECT LEFT(VERSION(), 5)"), "11.8.\n", "{host}");
        eventually("the server's own tables are of the new version", Duration::from_secs(60), || {
            demo.try_sh(host, "cat /var/lib/mysql/*upgrade_info").1.starts_with("11.8")
        });
        written.assert_on(&demo, host);
    }
    demo.wait_for_recovery("all is healthy");
}
