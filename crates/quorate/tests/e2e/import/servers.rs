//! Imports from each supported server into a cluster with one database host.

use lab::Options;
use wire::database::import::{Check, Phase, Severity, Status};

use super::LIMIT;
use super::cluster::{Cluster, status_of};
use super::contents::{Contents, SCHEMAS, Sql};
use super::source::Source;
use super::workload::Workload;
use crate::messages::{Says, msg};
use crate::support::sql_server::{Engine, MYSQL_5_7, MYSQL_8_0, MYSQL_8_4};
use crate::support::{Demo, eventually, on_bare_hosts, options};

pub const SINGLE: &str = include_str!("../../../../../examples/single.yaml");

#[track_caller]
pub fn assert_finding(check: &Check, severity: Severity, code: &str, subject: &str) {
    let code = format!("import-check-{code}");
    let mut found = check.findings.iter().filter(|finding| finding.severity == severity && finding.note.code == code);
    assert!(found.any(|finding| format!("{:?}", finding.note.args).contains(subject)), "{code}: {:#?}", check.findings);
}

fn deferred(check: &Check) -> Vec<String> {
    check.deferred.iter().map(ToString::to_string).collect()
}

#[track_caller]
fn resume_source_writes(source: &Source, workload: &Workload, status: &Status) {
    source.server.execute(status.outcome.resume_source.as_deref().unwrap().split_terminator(';'));
    workload.assert_writes();
}

#[test]
fn mysql_5_7_is_imported_and_then_replaced_by_mysql_8_0() {
    let cluster = Cluster::new(Demo::deployed_as("e2e-import-single", SINGLE, 1), "node1");
    let source = Source::start(MYSQL_5_7, cluster.demo.lab.operator());
    nothing_changes_before_the_cutover(&cluster, &source);
    let workload = Workload::start(&source);
    cluster.import_until_following(&source.origin(), &[]);
    cluster.assert_follows(&source, &workload);
    let (status, _) = cluster.cut_over(&source, &workload, &[]);
    resume_source_writes(&source, &workload, &status);
    cluster.assert_application_works();
    drop((workload, source));
    cluster.query("DROP USER reader");

    let source = Source::start(MYSQL_8_0, cluster.demo.lab.operator());
    let check = cluster.check(&source, 1);
    assert_finding(&check, Severity::Error, "schema-exists", "shop");
    assert_finding(&check, Severity::Conversion, "collation", "utf8mb4_0900_ai_ci");
    assert_finding(&check, Severity::Warning, "password", "reader");
    assert_finding(&check, Severity::Warning, "account-exists", "app");
    let (schemas, previous) = (cluster.schemas(), Contents::of_schema(&cluster, "shop"));
    cluster.import(&source.origin(), &[]).expect(1);
    assert_eq!(cluster.schemas(), schemas);
    let workload = Workload::start(&source);
    cluster.import_until_following(&source.origin(), &["--replace"]);
    schema_changes_are_followed(&cluster, &source, &workload);
    Contents::of_schema(&cluster, "shop").assert_equals(&previous);
    let (status, _) = cluster.cut_over(&source, &workload, &["--verify-all"]);
    resume_source_writes(&source, &workload, &status);
    cluster.assert_application_works();
    replaced_tables_are_kept(&cluster, previous, &status);
    cluster.demo.wait_for_recovery("the cluster is healthy");
    cluster.demo.assert_plan_is_empty();
}

fn nothing_changes_before_the_cutover(cluster: &Cluster, source: &Source) {
    let state = || (cluster.schemas(), cluster.query("SELECT user, host FROM mysql.user"));
    let (source_before, cluster_before) = (source.fingerprint(), state());
    let check = cluster.check(source, 0);
    assert_eq!((&check.schemas, check.follows), (&SCHEMAS.map(String::from).to_vec(), true));
    assert_eq!(deferred(&check), ["archive.legacy", "shop.documents"]);
    assert_finding(&check, Severity::Conversion, "json", "documents");
    assert_eq!(cluster.run(&["import", "--status"]).expect(0).json(), serde_json::Value::Null);
    cluster.import(&source.origin().replace("root@", "app@"), &[]).expect(1);
    assert_eq!(state(), cluster_before);

    cluster.import_until_following(&source.origin(), &[]);
    assert!(!cluster.schemas().contains(&"shop".to_owned()));
    assert_eq!(status_of(cluster.run(&["import", "--abort", "--yes"])).phase, Phase::Aborted);
    cluster.assert_no_leftovers();
    assert_eq!(state(), cluster_before);
    assert_eq!(source.fingerprint(), source_before);
}

fn schema_changes_are_followed(cluster: &Cluster, source: &Source, workload: &Workload) {
    source.server.execute([
        "USE shop",
        "ALTER TABLE orders ADD COLUMN remark VARCHAR(10) DEFAULT '无' AFTER id",
        "CREATE TABLE late (id INT PRIMARY KEY) SELECT n AS id FROM numbers",
        "RENAME TABLE numbers TO counted",
        "CREATE VIEW later AS SELECT COUNT(*) AS n FROM late",
    ]);
    let staged = cluster.staged_shop().unwrap();
    eventually("the new definitions are staged", LIMIT, || {
        cluster
            .try_query(&format!("SELECT remark FROM {staged}.orders, {staged}.late, {staged}.counted LIMIT 1"))
            .is_ok()
    });
    cluster.catch_up(source, workload);
    source.server.execute(["INSERT INTO shop.files SELECT 4, REVERSE(content) FROM shop.files WHERE id = 1"]);
    cluster.assert_follows(source, workload);
}

fn replaced_tables_are_kept(cluster: &Cluster, mut previous: Contents, status: &Status) {
    let schema = cluster.value(
        "SELECT table_schema FROM information_schema.tables WHERE table_name = 'ledger' AND table_schema <> 'shop'",
    );
    assert!(format!("{:?}", status.outcome.notes).contains(&schema), "{schema}: {:?}", status.outcome);
    previous.0.retain(|name, _| !["gross", "totals"].contains(&name.as_str()));
    let mut kept = Contents::of_schema(cluster, &schema);
    // The column names, and the eight views and stored programs.
    assert_eq!(kept.0.remove("quorate_definitions").map(|rows| rows.len()), Some(9));
    kept.assert_equals(&previous);
}

/// The certificate that MySQL generates lists no host name.
fn other_certificates_are_refused(cluster: &Cluster, source: &Source, ca: &str) {
    let other = cluster.demo.directory().join("other-ca.pem");
    std::fs::write(&other, rcgen::generate_simple_self_signed(["other.test".to_owned()]).unwrap().cert.pem()).unwrap();
    for (mode, file, cause) in [("verify-ca", other.to_str().unwrap(), "untrusted"), ("verify-identity", ca, "name")] {
        let refused = cluster.import(&source.origin(), &["--tls", mode, "--ca-file", file]).expect(1);
        let message = msg!("note-database-certificate", cause = cause);
        assert!(refused.stderr.says(message), "{refused:?}");
    }
}

#[test]
fn mysql_8_4_and_mariadb_are_imported_on_a_host_with_the_engine_image() {
    let demo = Demo::with_options(SINGLE, Options { bare: true, ..options("e2e-import-image", 1) });
    if !on_bare_hosts() {
        demo.edit("spec:\n", &format!("spec:\n  engines: {}\n", crate::image::image().display()));
    }
    demo.apply().expect(0);
    let cluster = Cluster::new(demo, "node1");
    let address = cluster.demo.lab.operator();
    let drop_schemas =
        || cluster.query("SET foreign_key_checks = 0; DROP DATABASE shop; DROP DATABASE 商店; DROP DATABASE archive");

    for (engine, expected) in
        [(MYSQL_8_4, ["archive.legacy", "shop.documents"].as_slice()), (Engine::MariaDb, &["archive.legacy"])]
    {
        let source = Source::start(engine, address);
        assert_eq!(deferred(&cluster.check(&source, 0)), expected);
        let ca = source.server.data().join("ca.pem");
        let verified = ["--ca-file", ca.to_str().unwrap()];
        let tls: &[&str] = if engine == MYSQL_8_4 {
            other_certificates_are_refused(&cluster, &source, verified[1]);
            &verified
        } else {
            &[]
        };
        let workload = Workload::start(&source);
        cluster.import_until_following(&source.origin(), tls);
        cluster.assert_follows(&source, &workload);
        let (status, _) = cluster.cut_over(&source, &workload, &[]);
        resume_source_writes(&source, &workload, &status);
        cluster.assert_application_works();
        drop_schemas();
        cluster.query("DROP USER app");
    }

    let source = Source::without_log(Engine::MariaDb, address);
    let check = cluster.check(&source, 0);
    assert!(!check.follows && check.downtime_seconds > Some(0) && check.deferred.len() == check.tables, "{check:?}");
    assert_finding(&check, Severity::Warning, "log-settings", "log_bin");
    assert_eq!(status_of(cluster.import(&source.origin(), &["--once"])).phase, Phase::Done);
    Contents::read(&cluster).assert_equals(&Contents::read(&source));
    drop_schemas();
    let workload = Workload::start(&source);
    assert!(cluster.import_until_following(&source.origin(), &[]).downtime_seconds.is_some());
    workload.assert_writes();
    let (status, _) = cluster.cut_over(&source, &workload, &[]);
    resume_source_writes(&source, &workload, &status);
}
