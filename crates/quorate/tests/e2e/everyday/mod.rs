//! Slow, partial and human failures of the database, one after another on one cluster, under a recording client.
//!
//! `SITUATIONS=mtu,dump` selects rows of the table.

pub mod checks;
pub mod client;
pub mod disks;
mod hosts;
mod network;
pub mod scene;
mod sessions;
mod statements;

use std::panic::{AssertUnwindSafe, catch_unwind};

use self::checks::Expect::{self, Cause, NoClone, NoGap, NoKill, OnePause, Outage, Repair, Within};
use self::client::Client;
use self::scene::{Mode, Scene};
use crate::support::timed;

/// The name, the fault, and the expectations with replication and with Galera (`None`: the row does not apply).
/// Every row must also end healthy, lose no acknowledged write, and have a history that agrees with the client.
pub type Scenario = (&'static str, fn(&mut Scene), Option<&'static [Expect]>, Option<&'static [Expect]>);

const BLOCKED: Expect = Cause("history-writes-blocked");
const AGENT_DOWN: Expect = Cause("history-writer-agent-down");
pub const HOST_DOWN: Expect = Cause("history-writer-host-down");

pub const SCENARIOS: &[Scenario] = &[
    ("reset-master", statements::reset_binary_log, Some(&[Repair]), None),
    ("semi-sync-timeout", network::shorten_timeout_and_partition, Some(&[Repair]), None),
    ("inodes", disks::exhaust_inodes, Some(&[]), Some(&[])),
    ("mtu", network::drop_large_packets, Some(&[OnePause]), Some(&[OnePause])),
    ("loss", network::lose_packets, Some(&[OnePause]), Some(&[OnePause])),
    ("loss-without-agent", network::lose_packets_without_agent, None, Some(&[OnePause])),
    ("dump", statements::dump_slowly, Some(&[NoKill, BLOCKED]), Some(&[NoKill, BLOCKED])),
    ("read-lock", statements::hold_read_lock, Some(&[NoKill, BLOCKED]), Some(&[NoKill, BLOCKED])),
    ("heartbeat-lock", statements::lock_heartbeat, Some(&[NoGap, NoKill]), Some(&[NoKill])),
    ("short-stall", hosts::stall_writer_briefly, Some(&[NoGap, NoKill]), Some(&[NoKill])),
    ("stalled-writer", hosts::stall_writer, Some(&[]), Some(&[])),
    ("frozen-writer", hosts::freeze_writer, Some(&[Repair]), Some(&[])),
    ("stalled-member", hosts::starve_member, Some(&[OnePause]), Some(&[OnePause])),
    ("stalled-member-paused", hosts::pause_and_starve_member, None, Some(&[OnePause])),
    ("slow-disk-member", disks::slow_down_member, Some(&[OnePause]), Some(&[OnePause])),
    ("hung-disk-member", disks::hang_member, Some(&[OnePause]), Some(&[OnePause])),
    ("hung-disk-writer", disks::hang_writer, Some(&[Repair, Within(20)]), Some(&[Within(20)])),
    ("full-disk-member", disks::fill_member, Some(&[OnePause]), Some(&[OnePause])),
    ("full-disk-writer", disks::fill_writer, Some(&[Within(20)]), Some(&[Within(20)])),
    ("mtu-writer", network::drop_large_packets_of_writer, Some(&[]), Some(&[])),
    ("etcd-quorum", hosts::lose_etcd_quorum, Some(&[NoGap, NoKill]), Some(&[NoGap, NoKill])),
    ("agents-restarted", hosts::restart_agents, Some(&[NoGap, NoKill]), Some(&[NoGap, NoKill])),
    ("agents-stopped", hosts::stop_agents, Some(&[Outage, AGENT_DOWN]), Some(&[Outage, AGENT_DOWN])),
    ("agents-paused", hosts::pause_and_stop_agents, Some(&[NoGap, NoKill]), Some(&[NoGap, NoKill])),
    ("table-lock", statements::lock_table_on_member, Some(&[OnePause]), Some(&[OnePause])),
    ("locked-successor", statements::promote_locked_replica, Some(&[Repair]), None),
    ("long-alter", statements::alter_slowly, Some(&[NoGap, NoKill]), Some(&[Outage, NoKill, BLOCKED])),
    ("rolling-alter", statements::alter_on_member, None, Some(&[NoGap, NoKill])),
    ("flapping-writer", network::flap_writer, Some(&[]), Some(&[])),
    ("volatile-default", statements::add_volatile_defaults, Some(&[NoClone]), Some(&[NoClone])),
    ("open-transaction", hosts::lose_vip_holder, Some(&[]), Some(&[OnePause])),
    ("flush-privileges", statements::flush_privileges, Some(&[NoGap, NoClone]), Some(&[NoGap, NoClone])),
    ("conditional-ddl", statements::run_conditional_ddl, Some(&[NoClone]), None),
    ("connections", statements::exhaust_connections, Some(&[NoGap, NoKill]), Some(&[NoGap, NoKill])),
    ("checksums", statements::verify_unusual_tables, Some(&[NoGap, NoClone]), Some(&[NoGap, NoClone])),
    ("etcd-restart", hosts::restart_etcd, Some(&[NoGap, NoKill]), Some(&[NoGap, NoKill])),
    ("database-restart", hosts::restart_servers, Some(&[]), Some(&[Outage])),
    ("power-loss", hosts::lose_power, Some(&[Outage, HOST_DOWN]), Some(&[Outage, HOST_DOWN])),
    ("flapping-member", network::flap_member, Some(&[OnePause]), Some(&[OnePause])),
    ("reboot", hosts::reboot_writer, Some(&[NoGap]), Some(&[NoGap])),
    ("read-only", statements::set_read_only, Some(&[Repair, NoKill]), Some(&[NoKill])),
    ("dropped-schema", statements::drop_own_schema, Some(&[NoKill, NoClone]), Some(&[OnePause, NoKill, Repair])),
    ("tx-read-only", statements::make_new_sessions_read_only, Some(&[Repair, NoGap]), Some(&[Repair, NoGap])),
    ("autocommit", statements::disable_autocommit, Some(&[NoGap, NoKill]), Some(&[NoGap, NoKill])),
    ("bootstrap", statements::bootstrap_member, None, Some(&[OnePause, Repair])),
    ("root-password", statements::set_root_password, Some(&[NoGap, NoKill, Repair]), Some(&[NoGap, NoKill, Repair])),
    ("stop-slave", statements::stop_replica, Some(&[OnePause, NoClone]), None),
    ("deleted-relay-log", statements::delete_relay_log, Some(&[OnePause, NoKill, NoClone]), None),
    ("filter", statements::set_filter, None, Some(&[NoGap, NoKill])),
    ("wsrep-off", statements::disable_wsrep, None, Some(&[])),
    ("snapshot", hosts::restore_writer_from_snapshot, Some(&[]), Some(&[])),
    // Last, because its logs would slow down every later clone and snapshot.
    ("large-transaction", statements::commit_large_transaction, Some(&[NoKill]), Some(&[NoKill])),
];

#[test]
fn replication_survives_everyday_faults() {
    run_table(Mode::Replication, None, || Scene::deploy(Mode::Replication));
}

#[test]
fn galera_survives_everyday_faults() {
    run_table(Mode::Galera, None, || Scene::deploy(Mode::Galera));
}

/// Backups enable the binary log, which reacts to a faulty disk differently from InnoDB.
#[test]
fn galera_with_backups_survives_disk_faults() {
    let rows = "inodes,slow-disk-member,hung-disk-member,hung-disk-writer,full-disk-member,full-disk-writer";
    run_table(Mode::Galera, Some(rows), || Scene::deploy_galera_with_backups("e2e-everyday-log", 4096));
}

/// The rows with these comma-separated names.
pub fn select(names: &str) -> Vec<&'static Scenario> {
    let find = |name| SCENARIOS.iter().find(|row| row.0 == name).unwrap_or_else(|| panic!("no situation `{name}`"));
    names.split(',').map(find).collect()
}

fn run_table(mode: Mode, selection: Option<&str>, deploy: fn() -> Scene) {
    let rows: Vec<_> = match std::env::var("SITUATIONS").ok().as_deref().or(selection) {
        Some(names) => select(names),
        None => SCENARIOS.iter().collect(),
    };
    let (mut cluster, mut failed) = (None, vec![]);
    for &(name, fault, replication, galera) in rows {
        let Some(expected) = (if mode == Mode::Galera { galera } else { replication }) else { continue };
        let scene = cluster.get_or_insert_with(deploy);
        println!("=== {name}");
        let problems = timed(name, || catch_panic(|| run(scene, fault, expected))).unwrap_or_else(|panic| vec![panic]);
        if problems.is_empty() {
            scene.print_history();
            println!("=== {name} passed");
            continue;
        }
        println!("=== {name} FAILED: {}", problems.join("; "));
        failed.push(name);
        let _ = catch_panic(|| scene.print_diagnostics());
        // A cluster that has not recovered would fail the later rows too.
        cluster.take_if(|scene| catch_panic(|| scene.demo.status().code) != Ok(0));
    }
    assert!(failed.is_empty(), "failed situations: {failed:?}");
}

/// Runs one scenario, and returns the problems found.
fn run(scene: &mut Scene, fault: fn(&mut Scene), expected: &[Expect]) -> Vec<String> {
    scene.await_quiet();
    scene.begin();
    let before = checks::ServerIds::read(scene);
    let client = Client::start(scene);
    client.await_writes();
    let injected = catch_panic(|| fault(scene));
    let recovered = catch_panic(|| {
        scene.remove_faults();
        client.await_writes();
        scene.await_health();
        client.await_writes();
    });
    let recording = client.stop();
    println!("client gaps: {}", scene.describe(&recording.gaps(1000)));
    let mut problems = Vec::from_iter(injected.err());
    problems.extend(
        recovered.map_or_else(|panic| vec![panic], |()| checks::find_problems(scene, &recording, &before, expected)),
    );
    problems
}

/// Returns a panic's message as an error.
pub fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let literal = panic.downcast_ref::<&str>().map(ToString::to_string);
        panic.downcast_ref::<String>().cloned().or(literal).unwrap_or_default()
    })
}
