//! The current version works with the clusters, backups, bundles and engine images of released versions.
//! `scripts/released` builds those versions; `planner/tests/refusals.rs` checks recorded hosts without them.

use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use lab::Options;

use crate::compatibility::json_and_metrics::metric_names;
use crate::format_1::{assert_json, assert_still_present};
use crate::members::MAX_WRITE_GAP;
use crate::messages::{Says, msg};
use crate::support::cases::cases;
use crate::support::writer::Writer;
use crate::support::{CommandOutput, Demo, HOSTS, untouched};

const GALERA: &str = include_str!("../../../../../examples/three-node.yaml");
const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");
const WITH_STORAGE: &str = include_str!("../fixtures/released.yaml");
const LIMIT: Duration = Duration::from_secs(60);

pub fn released_binary(commit: &str) -> PathBuf {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scripts/released");
    CommandOutput::from(Command::new(script).arg(commit).output().unwrap()).expect(0).stdout.trim().into()
}

/// Deploys with a released version, and returns the path of the current one.
fn deploy(demo: &mut Demo, commit: &str) -> PathBuf {
    demo.add_backups("    schemas:", "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:");
    demo.sh("node3", "mkdir /mnt/backup");
    let current = demo.use_binary(released_binary(commit));
    demo.apply().expect(0);
    current
}

/// A released binary changes nothing on an upgraded cluster, and asks for a later version.
pub fn assert_refused_as_too_old(demo: &mut Demo, released: PathBuf) {
    let fingerprint =
        "cat /usr/local/lib/quorate/quorate /var/lib/quorate/state.json /var/lib/quorate/lock.json | cksum";
    let before = demo.sh("node1", fingerprint);
    let current = demo.use_binary(released);
    assert_ne!(demo.run(&["apply", "--yes"]).code, 0);
    assert_ne!(demo.run(&["destroy", "--yes", "demo"]).code, 0);
    if demo.cluster().database.is_some_and(|database| matches!(database.mode, model::DatabaseMode::Replication(_))) {
        let refused = demo.run(&["db", "switchover"]);
        assert!(refused.code != 0 && refused.stderr.contains("quorate 0.2.0"), "{refused:?}");
    }
    let checked = demo.run(&["check", "--hosts"]);
    assert!(
        checked.code != 0 && format!("{}{}", checked.stdout, checked.stderr).contains("quorate 0.2.0"),
        "{checked:?}"
    );
    demo.use_binary(current);
    assert_eq!(demo.sh("node1", fingerprint), before);
}

/// Applies with the current version while a client writes, then restores a backup of the released one.
/// Returns the longest gap in the writes.
fn upgrade_to_current(demo: &mut Demo, current: PathBuf) -> Duration {
    let writer = Writer::start(demo);
    writer.await_writes(50, LIMIT);
    demo.run(&["db", "backup"]).expect(0);
    let running = |demo: &Demo, unit: &str| HOSTS.map(|host| demo.invocation(host, unit));
    let units = ["etcd", "mariadb", "haproxy", "keepalived", "nginx"];
    let before = units.map(|unit| running(demo, unit));

    let released = demo.use_binary(current);
    assert_eq!(demo.status().json()["hosts"][0]["build"], "0.1.0");
    let plan = demo.run(&["plan", "--json"]).expect(0).json();
    let printed = demo.run(&["plan"]).stdout;
    assert!(printed.says(msg!("note-version-upgrade-final")), "{printed}");
    demo.apply().expect(0);
    let changes = plan["steps"].as_array().unwrap().iter().flat_map(|step| step["changes"].as_array().unwrap());
    let announced: Vec<_> = changes.filter(|c| c["kind"] == "restart").map(|c| c["key"].as_str().unwrap()).collect();
    for (unit, before) in units.into_iter().zip(before) {
        let is_announced = announced.iter().any(|key| key.contains(unit));
        assert!(is_announced || running(demo, unit) == before, "{unit} restarted, and the plan has {announced:?}");
    }
    assert_refused_as_too_old(demo, released);
    demo.assert_plan_is_empty();
    writer.await_writes(20, LIMIT);
    let written = writer.stop();
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);
    demo.run(&["db", "restore", "latest", "--schema", "platform", "--as", "former", "--yes"]).expect(0);
    demo.wait_for_recovery("all is healthy");
    for host in HOSTS {
        written.assert_on(demo, host);
        assert_eq!(demo.sh(host, "mariadb -NBe 'SELECT COUNT(*) >= 50 FROM former.written'"), "1\n");
    }
    written.longest_gap
}

#[test]
fn databases_deployed_by_release_42bab2f_are_upgraded() {
    for example in cases([GALERA, REPLICATION], 1) {
        let mut demo = Demo::with_options(example, untouched("e2e-released", HOSTS.len()));
        let current = deploy(&mut demo, "42bab2f");
        upgrade_to_current(&mut demo, current);
    }
}

#[test]
fn galera_of_release_5afc82c0_is_upgraded_under_writes() {
    upgrade_with_history("e2e-released-galera", GALERA);
}

#[test]
fn replication_of_release_5afc82c0_is_upgraded_under_writes() {
    upgrade_with_history("e2e-released-repl", REPLICATION);
}

/// The earlier history stays readable, and a mix of old and new agents records no false outage.
fn upgrade_with_history(lab: &str, example: &str) {
    let mut demo = Demo::with_options(example, untouched(lab, HOSTS.len()));
    let current = deploy(&mut demo, "5afc82c0");
    let longest_gap = upgrade_to_current(&mut demo, current);
    println!("{}the longest gap was {longest_gap:?}", demo.run(&["history"]).stdout);
    let history = demo.run(&["history", "--json", "--since", "1h"]).expect(0).json();
    assert!(history["events"].as_array().unwrap().iter().any(|event| event["kind"] == "backup"));
    let outages = history["incidents"].as_array().unwrap().iter().flat_map(|it| it["outages"].as_array().unwrap());
    for outage in outages.filter(|outage| outage["component"] == "database") {
        let recorded = Duration::from_millis(outage["durationMs"].as_u64().unwrap());
        assert!(recorded <= longest_gap + Duration::from_secs(2), "{outage}");
    }
}

#[test]
fn galera_storage_and_services_of_release_dba2f92f_are_upgraded() {
    let filesystems = vec!["/srv/glusterfs=512M".parse().unwrap()];
    let options = Options { filesystems, ..untouched("e2e-released-storage", HOSTS.len()) };
    let mut demo = Demo::with_options(WITH_STORAGE, options);
    let current = deploy(&mut demo, "dba2f92f");
    demo.sh("node1", "mkdir /grdata/app && echo kept > /grdata/app/file && sync /grdata/app/file");
    demo.run(&["storage", "backup"]).expect(0);
    let accounts = HOSTS.map(|host| demo.sh(host, "id svc-web"));

    upgrade_to_current(&mut demo, current);
    demo.run(&["storage", "restore", "latest", "--path", "app", "--as", "former"]).expect(0);
    for host in HOSTS {
        assert_eq!(demo.sh(host, "cat /grdata/app/file /grdata/former/app/file"), "kept\nkept\n");
    }
    assert_eq!(HOSTS.map(|host| demo.sh(host, "id svc-web")), accounts, "the service must keep its files");
    for command in ["node list", "storage backup --list"] {
        let args: Vec<_> = command.split(' ').chain(["--json"]).collect();
        assert_json(&format!("dba2f92f {command}"), &demo.run(&args).expect(0).json());
    }
    assert_still_present("dba2f92f metrics", &metric_names(&demo));
}

#[test]
fn replication_on_an_engine_image_of_release_dba2f92f_is_upgraded() {
    let mut demo = Demo::with_options(REPLICATION, untouched("e2e-released-image", HOSTS.len()));
    let image = demo.directory().join("engines.img");
    let built = Command::new(released_binary("dba2f92f")).args(["engines", "build", "--output"]).arg(&image).output();
    CommandOutput::from(built.unwrap()).expect(0);
    demo.edit("spec:\n", &format!("spec:\n  engines: {}\n", image.display()));
    for host in HOSTS {
        demo.sh(host, "ln -sf /usr/share/zoneinfo/Asia/Shanghai /etc/localtime");
    }
    let current = deploy(&mut demo, "dba2f92f");
    let offsets =
        |demo: &Demo| HOSTS.map(|host| demo.sh(host, "mariadb -NBe 'SELECT TIMEDIFF(NOW(), UTC_TIMESTAMP())'"));
    let before = offsets(&demo);

    upgrade_to_current(&mut demo, current);
    assert_eq!(offsets(&demo), before, "the time zone must not shift without consent");
}

#[test]
fn a_bootstrap_pair_and_bundles_of_release_dba2f92f_keep_working() {
    let mut demo = Demo::with_options(crate::bootstrap::EXAMPLE, untouched("e2e-released-pair", HOSTS.len()));
    let current = demo.use_binary(released_binary("dba2f92f"));
    demo.create_bundle_sources();
    let [first, second] = ["first", "second"].map(|name| demo.bundle(name, "", &[]));
    demo.run(&["apply", "--yes", "--from", &first]).expect(0);

    demo.use_binary(current);
    demo.apply().expect(0);
    demo.fail_back_to_primary();
    demo.assert_both_serve("first");
    demo.run(&["apply", "--yes", "--from", &second]).expect(0);
    demo.assert_both_serve("second");
}
