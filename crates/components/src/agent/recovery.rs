//! The daemon on each Galera member that recovers the cluster after a full outage. It is separate from the agent
//! because it needs root to control the server and its files.

use minijinja::context;
use model::{Cluster, Host};
use wire::{Resource, UnitEffect, UnitTrigger};

use crate::component::HostFacts;
use crate::database::galera::group;
use crate::database::mode;
use crate::shared::credentials::etcd_access;
use crate::shared::{agent_config, plain_file, render, unit_with_file};

pub const UNIT: &str = "quorate-galera-recover.service";

pub fn runs_on(cluster: &Cluster, host: &Host) -> bool {
    mode::galera_members(cluster).iter().any(|h| h.name == host.name)
}

/// Restarts the daemon when its binary or configuration changes.
pub fn restart_trigger() -> UnitTrigger {
    UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart }
}

pub fn desired(at: HostFacts<'_>) -> Vec<Resource> {
    let unit = render(include_str!("quorate-galera-recover.service"), context! {});
    let mut resources =
        vec![plain_file("/etc/quorate/galera-recover.json", configuration(at), vec![restart_trigger()])];
    resources.extend(unit_with_file(UNIT, unit, UnitEffect::Restart));
    resources
}

fn configuration(at: HostFacts<'_>) -> String {
    agent_config::to_json(&agent_config::GaleraRecoveryConfig {
        host: at.host.name.to_string(),
        members: mode::galera_members(at.cluster).iter().map(|h| h.name.to_string()).collect(),
        etcd: etcd_access(at.cluster),
        flag: group::BOOTSTRAP_ENV_FILE.into(),
        lead: group::BOOTSTRAP_OPTION.to_owned(),
        applier_threads: mode::galera(at.cluster).and_then(|settings| settings.applier_threads),
    })
}
