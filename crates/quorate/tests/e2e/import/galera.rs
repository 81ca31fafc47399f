//! Imports into Galera, which replicates only InnoDB tables and whose members all accept writes.

use wire::database::import::Severity;

use super::LIMIT;
use super::cluster::Cluster;
use super::contents::Sql;
use super::servers::assert_finding;
use super::source::Source;
use super::workload::Workload;
use crate::sql_server::{Engine, MYSQL_8_0};
use crate::support::{Demo, eventually};

#[test]
fn every_member_gets_all_tables_although_the_writer_changes() {
    let demo = Demo::deployed("e2e-import-galera");
    let writer = demo.galera_writer();
    let mut cluster = Cluster::new(demo, &writer);
    for engine in [Engine::MariaDb, MYSQL_8_0] {
        let source = Source::start(engine, cluster.demo.lab.operator());
        let check = cluster.check(&source, 0);
        assert_finding(&check, Severity::Conversion, "engine", "legacy");
        assert_finding(&check, Severity::Warning, "no-primary-key", "visits");
        let workload = Workload::start(&source);
        cluster.import_until_following(&source.origin(), &[]);
        cluster.assert_follows(&source, &workload);

        // The former writer keeps running, and so does its worker.
        let former = cluster.writer.clone();
        cluster.demo.run(&["node", "drain", &former]).expect(0);
        cluster.writer = cluster.demo.galera_writer();
        assert_ne!(cluster.writer, former);
        eventually("the new writer continues the import", LIMIT, || {
            cluster.status().worker.is_some_and(|(host, _)| host == cluster.writer)
        });
        cluster.demo.run(&["node", "undrain", &former]).expect(0);
        cluster.assert_follows(&source, &workload);

        let (_, contents) = cluster.cut_over(&source, &workload, &[]);
        cluster.assert_replicated(&contents);
        cluster.assert_application_works();
        cluster.query(
            "SET foreign_key_checks = 0; DROP DATABASE shop; DROP DATABASE 商店; DROP DATABASE archive; DROP USER app",
        );
    }
}
