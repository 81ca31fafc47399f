//! Imports into Galera, which replicates only InnoDB tables and whose members all accept writes.

use wire::database::import::Severity;

use super::LIMIT;
use super::cluster::{Cluster, Member};
use super::contents::Sql;
use super::servers::assert_finding;
use super::source::Source;
use super::workload::Workload;
use crate::support::sql_server::{Engine, MYSQL_8_0};
use crate::support::{Demo, HOSTS, eventually};

fn await_another_writer(cluster: &mut Cluster) {
    let previous = cluster.writer.clone();
    let other = HOSTS.into_iter().find(|host| *host != previous).unwrap();
    eventually("another member is the writer", LIMIT, || {
        let writer = Member(&cluster.demo, other).try_query("SELECT host FROM quorate.writer");
        cluster.writer = writer.ok().and_then(|mut rows| rows.pop()).unwrap_or_else(|| previous.clone());
        cluster.writer != previous
    });
}

#[test]
fn an_import_reaches_every_member_despite_a_writer_failover() {
    let demo = Demo::deployed("e2e-import-galera");
    let writer = demo.galera_writer();
    let mut cluster = Cluster::new(demo, &writer);
    for (engine, is_graceful) in [(Engine::MariaDb, true), (MYSQL_8_0, false)] {
        let source = Source::start(engine, cluster.demo.lab.operator());
        let check = cluster.check(&source, 0);
        assert_finding(&check, Severity::Conversion, "engine", "legacy");
        assert_finding(&check, Severity::Warning, "no-primary-key", "visits");
        let workload = Workload::start(&source);
        cluster.import_until_following(&source.origin(), &[]);
        cluster.assert_follows(&source, &workload);

        let previous = cluster.writer.clone();
        if is_graceful {
            cluster.demo.run(&["node", "drain", &previous]).expect(0);
            await_another_writer(&mut cluster);
            cluster.demo.run(&["node", "undrain", &previous]).expect(0);
        } else {
            assert_eq!(cluster.status().worker.unwrap().0, previous);
            cluster.demo.lab.kill(&previous).unwrap();
            await_another_writer(&mut cluster);
            cluster.demo.lab.start(&previous).unwrap();
        }
        cluster.assert_follows(&source, &workload);

        let (_, contents) = cluster.cut_over(&source, &workload, &[]);
        cluster.assert_replicated(&contents);
        cluster.assert_application_works();
        cluster.query(
            "SET foreign_key_checks = 0; DROP DATABASE shop; DROP DATABASE 商店; DROP DATABASE archive; DROP USER app",
        );
    }
}
