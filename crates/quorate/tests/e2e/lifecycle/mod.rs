//! Runs the workflows one after another on clusters that combine many features, while a client writes.
//!
//! `STAGES=backup,lost-host` selects stages.

mod site;
mod stages;

use self::site::{Operator, Site};
use crate::support::timed;
use crate::support::writer::Writer;

/// A stage receives a healthy cluster and must leave it healthy.
type Stage = (&'static str, Operator, fn(&mut Site));

const STAGES: &[Stage] = &[
    ("backup", Operator::Second, stages::back_up),
    ("service-update", Operator::First, stages::update_service),
    ("stuck-run", Operator::First, stages::operate_during_a_stuck_run),
    ("service-host-maintenance", Operator::Second, stages::maintain_a_service_host),
    ("database-host-maintenance", Operator::First, stages::maintain_a_database_host),
    ("lost-host", Operator::Second, stages::replace_a_lost_host),
];

#[test]
fn replication() {
    run_stages(Site::deploy("e2e-lifecycle-repl", "replication"));
}

#[test]
fn galera() {
    run_stages(Site::deploy("e2e-lifecycle-galera", "galera"));
}

fn run_stages(mut site: Site) {
    let find = |name: &str| STAGES.iter().find(|stage| stage.0 == name).unwrap_or_else(|| panic!("no stage {name}"));
    let stages: Vec<_> = match std::env::var("STAGES") {
        Ok(names) => names.split(',').map(find).collect(),
        Err(_) => STAGES.iter().collect(),
    };
    for &(name, operator, stage) in stages {
        println!("=== {name}");
        let writer = Writer::start(&site.demo);
        writer.write(10, site::LIMIT);
        timed(name, || site.operate_as(operator, stage));
        writer.write(10, site::LIMIT);
        site.verify(&writer.stop());
    }
}
