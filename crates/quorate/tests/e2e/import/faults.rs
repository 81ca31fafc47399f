//! An import into `replication` that loses its CLI, its source and the primary's host.

use std::time::{Duration, Instant};

use wire::database::import::Phase;

use super::LIMIT;
use super::cluster::{Cluster, finish, kill, status_of};
use super::contents::Sql;
use super::relay::Relay;
use super::source::Source;
use super::workload::Workload;
use crate::support::sql_server::MYSQL_8_0;
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
/// Three steps are far less than the source's data, so the copy is unfinished at each fault.
const STEP_MEGABYTES: i64 = 8;

fn deploy(name: &str) -> (Cluster, Source, Relay) {
    let demo = Demo::deployed_as(name, EXAMPLE, HOSTS.len());
    let source = Source::start(MYSQL_8_0, demo.lab.operator());
    source.add_bulk();
    let (primary, relay) = (demo.primary_and_sync().0, Relay::to(source.server.address));
    (Cluster::new(demo, &primary), source, relay)
}

/// Powers the primary's host off, and on again once another host has taken over.
fn lose_primary(cluster: &mut Cluster, relay: &Relay) {
    let lost = cluster.writer.clone();
    cluster.demo.lab.kill(&lost).unwrap();
    relay.remove_limit();
    eventually("another host is the primary", LIMIT, || {
        cluster.writer = cluster.demo.db_status()["primary"].as_str().unwrap_or(&lost).to_owned();
        cluster.writer != lost
    });
    cluster.demo.lab.start(&lost).unwrap();
}

fn await_failover_capacity(cluster: &mut Cluster) {
    cluster.demo.wait_for_recovery("the replicas have caught up");
    cluster.writer = cluster.demo.primary_and_sync().0;
}

#[test]
fn killing_the_cli_the_source_or_the_primary_loses_nothing() {
    let (mut cluster, mut source, relay) = deploy("e2e-import-faults");
    let workload = Workload::start(&source);

    relay.limit(STEP_MEGABYTES);
    let command = cluster.spawn_import(&relay.origin(), &[]);
    relay.wait_for_limit();
    kill(command);
    relay.limit(STEP_MEGABYTES);
    relay.wait_for_limit();
    source.server.kill();
    relay.limit(STEP_MEGABYTES);
    source.restart();
    relay.wait_for_limit();
    let copying = cluster.status();
    assert_eq!(copying.phase, Phase::Copying);
    await_failover_capacity(&mut cluster);
    lose_primary(&mut cluster, &relay);
    // The new primary continues without any command.
    cluster.catch_up(&source, &workload);
    assert_eq!(cluster.import_until_following(&relay.origin(), &[]).id, copying.id);

    source.server.kill();
    eventually("the import reports the lost source", LIMIT, || cluster.status().error.is_some());
    source.restart();
    cluster.catch_up(&source, &workload);
    await_failover_capacity(&mut cluster);
    lose_primary(&mut cluster, &relay);
    cluster.assert_follows(&source, &workload);

    await_failover_capacity(&mut cluster);
    let command = cluster.spawn(&["cutover", "--yes"]);
    let deadline = Instant::now() + LIMIT;
    while !source.is_read_only() {
        assert!(Instant::now() < deadline, "{:?}", cluster.status());
        std::thread::sleep(Duration::from_millis(2));
    }
    relay.limit(0);
    assert_eq!(cluster.status().phase, Phase::CuttingOver);
    lose_primary(&mut cluster, &relay);
    assert_eq!(status_of(finish(command, "cutover")).phase, Phase::Done);
    let (_, contents) = cluster.cut_over(&source, &workload, &[]);
    cluster.assert_replicated(&contents);
    cluster.assert_application_works();
}

#[test]
fn an_abort_cleans_up_and_a_cutover_works_without_the_source() {
    let (mut cluster, mut source, relay) = deploy("e2e-import-abort");
    let (workload, schemas) = (Workload::start(&source), cluster.schemas());
    relay.limit(STEP_MEGABYTES);
    let command = cluster.spawn_import(&relay.origin(), &[]);
    relay.wait_for_limit();
    // An incomplete copy is never published.
    cluster.run(&["cutover", "--source-lost", "--yes"]).expect(1);
    relay.limit(STEP_MEGABYTES);
    assert_eq!(status_of(cluster.run(&["import", "--abort", "--yes"])).phase, Phase::Aborted);
    finish(command, "the aborted import").expect(1);
    cluster.assert_no_leftovers();
    assert_eq!(cluster.schemas(), schemas);
    workload.assert_writes();

    relay.remove_limit();
    cluster.import_until_following(&relay.origin(), &[]);
    cluster.catch_up(&source, &workload);
    await_failover_capacity(&mut cluster);
    let paused = workload.pause();
    let ledger = |schema: &str| format!("SELECT id FROM {schema}.ledger ORDER BY id");
    let (entries, staged) = (source.query(&ledger("shop")), cluster.staged_shop().unwrap());
    eventually("the last write arrives", LIMIT, || cluster.query(&ledger(&staged)) == entries);
    source.server.kill();
    drop(paused);
    assert_eq!(status_of(cluster.run(&["cutover", "--source-lost", "--yes"])).phase, Phase::Done);
    assert_eq!(cluster.query(&ledger("shop")), entries);
    cluster.assert_no_leftovers();
    cluster.assert_application_works();
}
