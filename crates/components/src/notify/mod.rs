//! The notifier: a daemon on a few hosts that reads the agents' metrics and sends alerts.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use minijinja::context;
use model::{Cluster, Host, HostName, Part, Role, Ssh, SshAuth, Template, Variable};
use serde::{Deserialize, Serialize};
use wire::{Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use crate::component::*;
use crate::shared::ids::NOTIFY as ID;
use crate::shared::{agent_config, directory, memo, plain_file, probe, render, secret_resource, unit_with_file};

pub struct Notify;
declare_component!(Notify, DESCRIPTOR, [Monitoring]);

const UNIT: &str = "quorate-notify.service";
/// The system account. It is separate from the agent's, so that only the notifier can read the secrets.
const ACCOUNT: &str = "quorate-notify";
pub const CONFIGURATION: &str = "/etc/quorate/notify.json";
const SECRETS_DIR: &str = "/etc/quorate/notify";
/// The port on which notifiers exchange what they have sent.
const PORT: u16 = 9348;
/// The limit on [`observers`], each of which queries every agent.
const MAX_OBSERVERS: usize = 5;
/// The notifier's event log.
pub const EVENT_LOG_FILE: &str = "/var/lib/quorate/notify/ledger.json";
/// The outage alerts that the notifier has seen inactive at least once.
pub const ESTABLISHED_ALERTS_FILE: &str = "/var/lib/quorate/notify/established.json";
/// Contains a note while a message cannot be delivered.
pub const DELIVERY_ERROR_FILE: &str = "/var/lib/quorate/notify/trouble.json";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Config {
    pub host: HostName,
    pub cluster: Cluster,
}

/// The notifiers with their addresses, in failover order.
pub fn notifiers(cluster: &Cluster) -> Vec<(&Host, SocketAddr)> {
    let hosts = observers(cluster).into_iter().filter(|_| cluster.notify.is_some());
    hosts.map(|host| (host, SocketAddr::new(host.address, PORT))).collect()
}

/// The few hosts that query all agents, control hosts first.
pub(crate) fn observers(cluster: &Cluster) -> Vec<&Host> {
    let mut hosts: Vec<_> = cluster.hosts.iter().collect();
    hosts.sort_by_key(|host| !host.roles.contains(&Role::Control));
    hosts.truncate(MAX_OBSERVERS);
    hosts
}

/// The file with the secret of this name.
pub fn secret_file(name: &str) -> PathBuf {
    Path::new(SECRETS_DIR).join(name.rsplit('/').next().unwrap_or(name))
}

/// The restart that a new binary requires, if the host runs a notifier.
pub(crate) fn restart_trigger(cluster: &Cluster, host: &Host) -> Option<UnitTrigger> {
    let runs_here = memo::runs_on(&Notify, cluster, host);
    runs_here.then(|| UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart })
}

/// The cluster, reduced to the settings from which alerts derive. The notifier's configuration is world-readable, and a
/// change of it causes a restart.
pub fn redacted(cluster: &Cluster) -> Cluster {
    let mut cluster = cluster.clone();
    for host in &mut cluster.hosts {
        host.ssh = Ssh {
            user: String::new(),
            port: 0,
            auth: SshAuth::UsualKeys,
            passphrase: None,
            sudo: None,
            bastion: None,
            omitted: Default::default(),
        };
    }
    for service in &mut cluster.services {
        service.account = None;
        service.routes.iter_mut().for_each(|route| route.backend_tls = None);
        // A placeholder preserves the dependency on the database.
        let database = service.uses_database().then(|| Template(vec![Part::Variable(Variable::DatabaseHost)]));
        service.run.take_if(|run| !run.once && !run.storage && database.is_none());
        if let Some(run) = &mut service.run {
            run.program = model::Program::Command(database.into_iter().collect());
            (run.packages, run.env, run.files, run.sources, run.secrets) = Default::default();
            (run.uid, run.entrypoint) = (None, None);
            (run.memory_mib, run.user, run.time_zone, run.start_s, run.drain_s) = Default::default();
        }
    }
    cluster
}

/// The daemon and its configuration. Deployed in the agent's steps, which install the binary that both run.
pub(crate) fn desired(at: HostFacts<'_>) -> Vec<Resource> {
    let Some(restart) = restart_trigger(at.cluster, at.host) else { return vec![] };
    let cluster = redacted(at.cluster);
    let secret = |(name, _): (String, _)| {
        secret_resource(secret_file(&name), ACCOUNT, 0o640, &name, vec![], vec![restart.clone()])
    };
    let unit = render(
        include_str!("quorate-notify.service.j2"),
        context! { program => wire::PROGRAM, configuration => CONFIGURATION, account => ACCOUNT },
    );
    let mut resources =
        vec![Resource::User { name: ACCOUNT.to_owned() }, directory(SECRETS_DIR, "root", ACCOUNT, 0o750)];
    resources.extend(at.cluster.notify_secrets().into_iter().map(secret));
    let config = agent_config::to_json(&Config { host: at.host.name.clone(), cluster });
    resources.push(plain_file(CONFIGURATION, config, vec![restart]));
    resources.extend(unit_with_file(UNIT, unit, UnitEffect::Restart));
    resources
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    processes: &["quorate"],
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Notify {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        notifiers(cluster).into_iter().map(|(host, _)| host).collect()
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Tcp(PORT, Caller::Peers)]
    }
}

impl Monitoring for Notify {
    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![
            probe(ID, "runs", ProbeKind::Unit { unit: UNIT.to_owned() }),
            probe(ID, "delivers", ProbeKind::Noted { path: DELIVERY_ERROR_FILE.into() }),
        ]
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // Delivery depends on an external server.
        vec![]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (None, probe)).collect()
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        false
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        if cluster.notify.is_none() {
            return vec![];
        }
        let [runs, delivers] =
            ["runs", "delivers"].map(|name| format!("quorate_probe_ok{{component=\"{ID}\",name=\"{name}\"}}"));
        // One alert for all notifiers, which take turns at the same channels. Stopped ones are excluded, because their
        // note is stale.
        let undelivered = format!("min({delivers} unless on (instance) {runs} == 0) == 0");
        vec![
            AlertRule::warning("down", 120, format!("{runs} == 0")),
            // Long enough for several turns of every notifier: one without outbound access does not block the others.
            AlertRule::warning("undelivered", 300, undelivered),
        ]
    }
}
