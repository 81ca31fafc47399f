//! Runs every workflow as a named stage on clusters that combine all features, under client traffic.
//!
//! `STAGES=restore,lost-host` selects stages. `LIFECYCLE_IMAGE` names an engine image, which saves building one.

mod changes;
mod coverage;
mod data;
mod growth;
mod hosts;
mod inspection;
mod maintenance;
mod observe;
mod site;
mod soak;

use self::observe::Impact::{self, Handover, Outage, Seamless};
use self::site::Operator::{self, First, Second};
use self::site::Site;
use crate::everyday::scene::Mode;

/// The name, the operator, the allowed impact, the steps, and the commands that they must run.
///
/// A stage receives a healthy cluster, and leaves it healthy and with the same hosts, so that stages run in any order.
type Stage = (&'static str, Operator, Impact, fn(&mut Site), &'static str);

#[rustfmt::skip]
const STAGES: &[Stage] = &[
    ("inspect", Second, Seamless, inspection::inspect,
        "check, plan, status, history, logs, node list, node ok-to-stop, service list, db status, db verify, \
         config show, config diff, config revisions, support-bundle"),
    ("service-update", First, Seamless, changes::update_service, "apply"),
    ("service-restart", Second, Handover, changes::restart_services, "service restart"),
    ("service-stop", Second, Outage, changes::stop_and_start_services, "service stop, service start"),
    ("setting", Second, Handover, changes::change_setting, "apply"),
    ("restore", Second, Handover, data::restore_table,
        "backup create db, backup list db, backup verify db, db search, backup restore db"),
    ("files-restore", Second, Seamless, data::restore_files,
        "backup create files, backup list files, backup verify files, backup restore files"),
    ("import", First, Seamless, data::import, "db import, db cutover"),
    ("passwords", First, Seamless, changes::rotate_passwords, "secret rotate, secret show"),
    ("stuck-run", First, Handover, maintenance::operate_during_a_stuck_run, "node undrain"),
    ("drain", Second, Handover, maintenance::drain_the_writer, "node drain, db pause, db resume"),
    ("replicas", Second, Handover, data::switch_over_and_rebuild, "db switchover, db reinit"),
    ("forced-failover", First, Outage, data::force_a_failover, "db failover"),
    ("service-host-maintenance", Second, Seamless, maintenance::maintain_a_service_host, "maintenance exit"),
    ("database-host-maintenance", First, Handover, maintenance::maintain_a_database_host, "maintenance enter"),
    ("reboot", Second, Handover, maintenance::reboot, "node reboot"),
    ("upgrade", First, Handover, changes::upgrade, "upgrade"),
    ("drill", First, Outage, inspection::drill, "drill"),
    ("add-host", First, Handover, hosts::add_and_remove, "node add, node remove"),
    ("rename", Second, Handover, hosts::rename, "node rename"),
    ("readdress", First, Outage, hosts::readdress, "node readdress"),
    ("lost-host", Second, Outage, hosts::replace_lost_and_running, "node replace, node clean"),
    ("authorities", First, Handover, changes::rotate_cas, "secret rotate"),
    ("etcd-restore", Second, Outage, data::restore_etcd,
        "backup create etcd, backup list etcd, backup verify etcd, backup restore etcd"),
    ("etcd-file-restore", Second, Outage, data::restore_etcd_from_a_file, "snapshot save, snapshot restore"),
];
const REPLICATION_ONLY: [&str; 2] = ["replicas", "forced-failover"];
/// Always last, because it deletes the history.
const DESTROY: &str = "destroy";

#[test]
fn replication_passes_every_lifecycle_stage() {
    run_stages("e2e-lifecycle-repl", Mode::Replication);
}

#[test]
fn galera_passes_every_lifecycle_stage() {
    run_stages("e2e-lifecycle-galera", Mode::Galera);
}

fn stages(mode: Mode) -> impl Iterator<Item = &'static Stage> {
    STAGES.iter().filter(move |stage| mode == Mode::Replication || !REPLICATION_ONLY.contains(&stage.0))
}

fn run_stages(lab: &str, mode: Mode) {
    let all = Vec::from_iter(STAGES.iter().map(|stage| stage.0).chain([DESTROY]));
    let selection = std::env::var("STAGES").unwrap_or_else(|_| all.join(","));
    let names = Vec::from_iter(selection.split(','));
    assert!(names.iter().all(|name| all.contains(name)), "STAGES must name some of {all:?}");
    let (mut cluster, mut failed) = (None, vec![]);
    for stage in names.iter().filter_map(|name| stages(mode).find(|stage| stage.0 == *name)) {
        if !run_stage(cluster.get_or_insert_with(|| Site::deploy(lab, mode)), stage) {
            failed.push(stage.0);
            // A cluster that has not recovered would fail the later stages too.
            cluster.take_if(|site| !site.is_intact());
        }
    }
    if names.contains(&DESTROY) {
        let site = cluster.get_or_insert_with(|| Site::deploy(lab, mode));
        failed.extend(site.operate_as(Second, hosts::destroy).is_err().then_some(DESTROY));
    }
    assert!(failed.is_empty(), "failed stages: {failed:?}");
}

fn run_stage(site: &mut Site, &(name, operator, impact, steps, commands): &Stage) -> bool {
    site.observe(name, operator, impact, |site| {
        site.demo.commands.lock().unwrap().clear();
        steps(site);
        let ran = site.demo.commands.lock().unwrap().clone();
        for command in commands.split(", ") {
            assert!(ran.iter().any(|line| line.starts_with(command)), "the stage did not run `{command}`");
        }
    })
}
