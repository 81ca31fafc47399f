//! Imports and restores in time zones other than UTC are compared with their source, independently of Quorate's own
//! verification.

use std::fs::File;
use std::net::Ipv4Addr;

use host_import::{handle_request_for, serve};
use wire::database::import::{ImportReply, ImportRequest, Options, Origin, Phase, WorkerCommand};

use super::LIMIT;
use super::cluster::{Cluster, Member, status_of};
use super::contents::{Contents, Sql};
use super::generated::{BERLIN, Generator, SHANGHAI, Zone};
use super::source::ROOT_PASSWORD;
use crate::messages::{Says, msg};
use crate::support::sql_server::{Engine, MYSQL_8_0, SqlServer};
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

const BACKUP: &str = "    backup: { to: { directory: { host: node3, path: /mnt/backup } } }\n    schemas:";
const LOADED_IN_UTC: &str = "CREATE TABLE app.loaded (id INT PRIMARY KEY, at TIMESTAMP NULL, day DATE AS (DATE(at)), \
     KEY (day), kept DATE AS (DATE(at)) STORED); INSERT INTO app.loaded (id, at) VALUES (1, '2026-01-01 23:30:00')";

fn start_server(engine: Engine, address: Ipv4Addr, zone: &Zone) -> SqlServer {
    let mut server = SqlServer::initialize(engine, address);
    server.time_zone = zone.rule;
    server.restart(&["--log-bin=log", "--server-id=1", "--binlog-format=ROW", "--innodb-flush-log-at-trx-commit=0"]);
    let mover = format!("CREATE USER mover IDENTIFIED BY '{}'", ROOT_PASSWORD.replace('\'', "''"));
    server.execute([mover.as_str(), "GRANT ALL ON *.* TO mover"]);
    server
}

#[test]
fn a_live_import_preserves_time_zone_dependent_values() {
    for (engine, zone) in [(Engine::MariaDb, &BERLIN), (MYSQL_8_0, &SHANGHAI)] {
        let [source, server] = [engine, Engine::MariaDb].map(|engine| start_server(engine, Ipv4Addr::LOCALHOST, zone));
        let mut generator = Generator::new(zone);
        generator.create(&source);
        let send = |request| match handle_request_for(&server.as_target(), request, &|| false).unwrap() {
            ImportReply::Status { status: Some(status), .. } => *status,
            other => panic!("{other:?}"),
        };
        let await_phase = |phase| {
            eventually("the import proceeds", LIMIT, || {
                let status = send(ImportRequest::Status);
                assert_eq!(status.error, None);
                status.phase == phase
            });
        };
        let (login, target) = (source.as_source("mover", ROOT_PASSWORD), server.as_target());
        let options = Options { skip_accounts: true, ..Options::default() };
        let id = send(ImportRequest::Begin { origin: Origin::Server(login.clone()), options }).id;
        let worker_id = id.clone();
        std::thread::spawn(move || serve(&target, &worker_id, Some(&login)));
        await_phase(Phase::Following);
        generator.write(&source);
        // These unlogged changes are found only by a table comparison, which recopies the affected rows.
        source
            .query("SET sql_log_bin = 0, time_zone = DEFAULT; DELETE FROM app.t0 LIMIT 1; DELETE FROM app.t2 LIMIT 1");
        let expected = generator.observe(&source, "app");
        send(ImportRequest::Order { id, order: WorkerCommand::Cutover { verify_all: true } });
        await_phase(Phase::Done);
        generator.observe(&server, "app").assert_equals(&expected);
        generator.assert_intact(&server, "app");
    }
}

#[test]
fn galera_members_agree_with_the_source_after_imports_and_restores() {
    let demo = deploy(Demo::fresh("e2e-meaning-galera"), &BERLIN);
    let writer = demo.galera_writer();
    let cluster = Cluster::new(demo, &writer);
    import_and_restore(&cluster, &BERLIN);
    // Creates a table as earlier releases did. The other members interpret the default in their own time zone.
    cluster.query("CREATE TABLE app.early (id INT PRIMARY KEY, at TIMESTAMP NULL DEFAULT '2030-01-01 00:00:00')");
    let repair = "ALTER TABLE app.early ALTER COLUMN at SET DEFAULT '2030-01-01 01:00:00'";
    assert_damage_is_found_and_repaired(&cluster, &["db-verify-default"], repair);
}

#[test]
fn replicas_agree_with_the_source_after_imports_and_restores() {
    let example = include_str!("../../../../../examples/replication.yaml");
    let demo = deploy(Demo::with("e2e-meaning-repl", example, 3), &SHANGHAI);
    let writer = demo.primary_and_sync().0;
    let cluster = Cluster::new(demo, &writer);
    import_and_restore(&cluster, &SHANGHAI);
    assert_damage_is_found_and_repaired(&cluster, &[], "DO 0");
}

#[test]
fn db_verify_finds_an_index_built_in_another_time_zone_on_a_single_server() {
    let demo = Demo::with("e2e-meaning-single", include_str!("../../../../../examples/single.yaml"), 1);
    demo.edit("    schemas:", &format!("    timeZone: {}\n    schemas:", SHANGHAI.name));
    demo.apply().expect(0);
    demo.sh("node1", &format!("mariadb -e \"CREATE DATABASE app; SET time_zone = '+00:00'; {LOADED_IN_UTC}\""));
    let found = demo.run(&["db", "verify"]).expect(3).stdout;
    assert!(found.says(msg!("note-db-verify-index-zone")), "{found}");
    demo.sh("node1", "mariadb -e 'ALTER TABLE app.loaded FORCE, ALGORITHM=COPY'");
    demo.run(&["db", "verify"]).expect(0);
}

fn deploy(demo: Demo, zone: &Zone) -> Demo {
    demo.add_backups("    schemas:", BACKUP);
    demo.edit("    schemas:", &format!("    timeZone: {}\n    schemas:", zone.name));
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    demo
}

fn import_and_restore(cluster: &Cluster, zone: &Zone) {
    let source = start_server(MYSQL_8_0, cluster.demo.lab.operator(), zone);
    let mut generator = Generator::new(zone);
    generator.create(&source);
    // Appliers keep the time zone of an event's definition, whether an application or the import has created it.
    let event = "SET time_zone = '-05:00'; CREATE EVENT app.tidy ON SCHEDULE AT '2037-01-01' DISABLE DO DO 0";
    source.execute(event.split(';'));
    cluster.query(&event.replace("app.", "platform."));
    cluster.import_until_following(&format!("mover@{}", source.address), &["--skip-accounts"]);
    generator.write(&source);
    let expected = generator.observe(&source, "app");
    assert_eq!(status_of(cluster.run(&["cutover", "--yes"])).phase, Phase::Done);
    assert_everywhere(cluster, &generator, "app", &expected);

    let path = cluster.demo.directory().join("app.sql");
    let mut dump = source.program("mysqldump");
    dump.args(["--user=root", "--socket", &source.socket(), "app"]).stdout(File::create(&path).unwrap());
    CommandOutput::from(dump.output().unwrap()).expect(0);
    cluster.run(&["import", "--yes", "--dump", path.to_str().unwrap(), "--as", "dumped"]).expect(0);
    assert_everywhere(cluster, &generator, "dumped", &expected);

    cluster.demo.run(&["db", "backup"]).expect(0);
    let restored = cluster.demo.run(&["db", "restore", "latest", "--schema", "app", "--as", "copy", "--yes"]).expect(0);
    assert!(!restored.stdout.says(msg!("restore-recomputed")), "{restored:?}");
    assert_everywhere(cluster, &generator, "copy", &expected);
}

#[track_caller]
fn assert_everywhere(cluster: &Cluster, generator: &Generator, schema: &str, expected: &Contents) {
    cluster.demo.wait_for_recovery("the cluster is healthy");
    // This also waits until every host has all changes.
    let verified = cluster.run(&["verify"]).expect(0);
    assert!(!verified.stdout.contains("db-verify-"), "{verified:?}");
    for host in HOSTS {
        let member = Member(&cluster.demo, host);
        generator.observe(&member, schema).assert_equals(expected);
        generator.assert_intact(&member, schema);
    }
}

/// Writes a row in UTC, as earlier releases did. `db verify` reports the damage, and its suggested fix repairs it.
fn assert_damage_is_found_and_repaired(cluster: &Cluster, extra_codes: &[&str], repair: &str) {
    cluster.query(LOADED_IN_UTC);
    let found = cluster.run(&["verify"]).expect(3).stdout;
    for code in ["db-verify-index-zone", "db-verify-stored-zone"].iter().chain(extra_codes) {
        assert!(found.contains(code), "{code}: {found}");
    }
    cluster.demo.status().expect(0);

    cluster.demo.run(&["db", "backup"]).expect(0);
    let restored =
        cluster.demo.run(&["db", "restore", "latest", "--schema", "app", "--as", "repaired", "--yes"]).expect(0);
    assert!(
        restored.stdout.says(msg!("restore-recomputed")) && restored.stdout.contains("repaired.loaded"),
        "{restored:?}"
    );

    cluster.query(&format!("SET time_zone = DEFAULT; ALTER TABLE app.loaded FORCE, ALGORITHM=COPY; {repair}"));
    cluster.demo.wait_for_recovery("the cluster is healthy");
    let verified = cluster.run(&["verify"]).expect(0);
    assert!(!verified.stdout.contains("db-verify-"), "{verified:?}");
}
