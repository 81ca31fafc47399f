//! A simulated host's facts and comparisons, and the effects of resources on it.

use components::{AGENT_CONFIGURATION, AGENT_UNIT, server};
use model::{Cluster, Host, HostName};
use planner::desired;
use secret::Secret;
use wire::facts::EtcdMember;
use wire::state::ClusterSecrets;
use wire::{Change, ClusterState, Comparison, Difference, Fact, FactQuery, Facts, Resource, UnitEffect, UnitFacts};

use crate::simulation::database::{Mode, State};
use crate::simulation::etcd::{Outcome, UNIT};
use crate::simulation::site::Site;

const ENVIRONMENT: &str = "file:/etc/quorate/etcd/etcd.env";

impl Site {
    pub fn facts(&self, cluster: &Cluster, host: &Host) -> Facts {
        let machine = &self.world.machines[&host.name];
        let answer = |query: &FactQuery| match query {
            FactQuery::Unit(_) => {
                let active = if machine.running { "active" } else { "inactive" };
                Fact::Unit(UnitFacts { exists: true, enabled: true, active: active.to_owned() })
            }
            FactQuery::Exists(path) if path.ends_with("member") => Fact::Exists(machine.data.is_some()),
            FactQuery::Exists(path) if path.ends_with(components::ETCD_LOCAL_ONLY) => Fact::Exists(false),
            FactQuery::Exists(_) => Fact::Exists(true),
            FactQuery::EtcdMembers { .. } => Fact::EtcdMembers(match self.world.serving_cluster(&host.name) {
                Some(cluster) => Ok(self.world.clusters[cluster].1.iter().map(member).collect()),
                None => Err("nobody answers".to_owned()),
            }),
            FactQuery::File(path) if path.ends_with(components::ETCD_DAMAGE_MARKER) => Fact::File(None),
            FactQuery::File(path) if path.ends_with("90-quorate-galera.cnf") => Fact::File(None),
            FactQuery::Packages(_) => Fact::Packages(wire::query::Versions::new()),
            FactQuery::Galera => Fact::Galera(self.database.position(&host.name)),
            FactQuery::Replication => {
                Fact::Replication(Box::new(self.database.replica(&host.name, self.has_etcd_quorum())))
            }
            FactQuery::TimeZone => Fact::TimeZone(wire::database::time_zone::ZoneFacts::default()),
            FactQuery::OtherServer { .. } | FactQuery::Kernel { .. } => Fact::Obstacle(None),
            other => panic!("what does a host answer to {other:?}?"),
        };
        let state = self.applied.as_ref().filter(|_| !machine.resources.is_empty());
        Facts {
            answers: desired::queries(cluster, host).iter().map(|q| (q.key(), answer(q))).collect(),
            came_up: machine.came_up.iter().map(|unit| (*unit).to_owned()).collect(),
            owned: machine.resources.keys().cloned().collect(),
            state: state.map(|(text, left)| cluster_state(text, left)),
            ..Facts::default()
        }
    }

    pub fn compare(&self, host: &HostName, resource: &Resource) -> Comparison {
        let (machine, key) = (&self.world.machines[host], resource.key());
        let differs = |aspect: &str, before: &str, after: &str| {
            let change = Change { aspect: aspect.to_owned(), before: before.to_owned(), after: after.to_owned() };
            Difference::Differs(vec![change])
        };
        let server = self.database.servers.get(host).cloned().unwrap_or_default();
        let difference = match (resource, machine.resources.get(&key)) {
            (Resource::Unit { name, .. } | Resource::Piloted { unit: name, .. }, _) if name == server::UNIT => {
                match (server.is_running(), server.restart_pending) {
                    (false, _) => differs("active", "inactive", "active"),
                    (true, true) => differs("owes", "restart", ""),
                    (true, false) => Difference::None,
                }
            }
            (Resource::Unit { name, .. }, Some(_)) if name == AGENT_UNIT && server.agent_restart_pending => {
                differs("owes", "restart", "")
            }
            (Resource::Unit { name, .. }, Some(_)) if name == UNIT && !machine.running => {
                differs("active", "inactive", "active")
            }
            (Resource::Unit { name, .. }, Some(_)) if name == UNIT && machine.restart_pending => {
                differs("owes", "restart", "")
            }
            (_, None) => Difference::Missing,
            (Resource::Package { newest: true, .. }, Some(stored)) if *stored != self.available_version.to_string() => {
                differs("version", stored, &self.available_version.to_string())
            }
            (Resource::Package { .. }, Some(_)) => Difference::None,
            (_, Some(stored)) if *stored == content(resource) => Difference::None,
            (_, Some(stored)) => differs("content", stored, &content(resource)),
        };
        Comparison { key, difference, drift: false }
    }

    pub fn apply_resource(&mut self, cluster: &Cluster, host: &HostName, resource: &Resource) -> Outcome {
        // Every tick visits all simulated servers, so compute hosts get none.
        if !host.as_str().starts_with(crate::simulation::large::COMPUTE) {
            self.apply_to_database(host, resource)?;
        }
        match resource {
            Resource::TakeBack { key } => drop(self.world.machines.get_mut(host).unwrap().resources.remove(key)),
            Resource::Flag { path, content } if path.ends_with("etcd-bootstrap.env") => {
                self.world.machines.get_mut(host).unwrap().start_options = Some(content.clone());
            }
            Resource::Unit { name, active: false, .. } if name == UNIT => self.world.stop(host),
            Resource::Unit { name, .. } if name == UNIT => {
                let created = &self.world.machines[host].resources;
                let value = |name: &str| {
                    let text = created.get(ENVIRONMENT).map_or("", String::as_str);
                    text.lines().find_map(|l| l.strip_prefix(name)?.strip_prefix('=')).unwrap_or_default().to_owned()
                };
                let (url, members) = (value("ETCD_INITIAL_ADVERTISE_PEER_URLS"), value("ETCD_INITIAL_CLUSTER"));
                if self.world.machines[host].running && self.world.machines[host].restart_pending {
                    self.count_outage_of(|site| site.world.stop(host));
                }
                if !self.world.machines[host].running {
                    self.world.start(host, &url, &members)?;
                }
            }
            Resource::EtcdMember { member, through, change, .. } => {
                let host_at = |address: &std::net::SocketAddr| {
                    cluster.hosts.iter().find(|h| h.address == address.ip()).map(|h| h.name.clone())
                };
                let endpoints: Vec<_> = through.iter().filter_map(host_at).collect();
                return self.world.change(&HostName::from(member.as_str()), &endpoints, change);
            }
            _ => {}
        }
        if !resource.is_action() {
            let package = matches!(resource, Resource::Package { .. }).then(|| self.available_version.to_string());
            let created = &mut self.world.machines.get_mut(host).unwrap().resources;
            created.insert(resource.key(), package.unwrap_or_else(|| content(resource)));
        }
        Ok(())
    }

    /// The host records pending restarts before the change, so that they survive a kill.
    fn record_pending_restarts(&mut self, host: &HostName, resource: &Resource) {
        let Some(machine) = self.world.machines.get_mut(host) else { return };
        let before = machine.resources.get(&resource.key()).cloned();
        let change = |before| Change { aspect: "content".to_owned(), before, after: content(resource) };
        let changes: Vec<_> = before.map(change).into_iter().collect();
        for trigger in resource.triggered_by(&changes).iter().filter(|trigger| trigger.effect == UnitEffect::Restart) {
            machine.restart_pending |= trigger.unit == UNIT;
            if trigger.unit == server::UNIT {
                self.database.server(host).restart_pending = true;
            }
        }
    }

    fn apply_to_database(&mut self, host: &HostName, resource: &Resource) -> Outcome {
        self.record_pending_restarts(host, resource);
        let database = &mut self.database;
        match resource {
            Resource::File { path, .. } => {
                database.server(host).agent_restart_pending |= path.as_os_str() == AGENT_CONFIGURATION;
                if path.ends_with("90-quorate-galera.cnf") {
                    database.server(host).mode = Mode::Galera;
                } else if path.ends_with("90-quorate-replication.cnf") {
                    database.server(host).mode = Mode::Replicated;
                }
            }
            Resource::Flag { path, .. } if !path.ends_with("etcd-bootstrap.env") => {
                database.server(host).bootstrap_flag = true
            }
            Resource::Unit { name, active: false, .. } if name == server::UNIT => database.stop(host, true),
            Resource::Unit { name, .. } | Resource::Piloted { unit: name, .. } if name == server::UNIT => {
                let server = database.server(host);
                if server.is_running() && server.restart_pending {
                    self.count_outage_of(|site| site.database.stop(host, true));
                }
                self.database.start(host);
            }
            Resource::Unit { name, .. } if name == AGENT_UNIT => {
                let server = database.server(host);
                server.agent_restart_pending = false;
                // The agent of a replicated database stops a server that it has not started.
                if server.mode == Mode::Replicated && server.state == State::Alone {
                    let mut powered_on = self.world.machines.values().filter(|machine| !machine.off);
                    let ready = server.writes.is_none() || powered_on.all(|machine| machine.came_up.contains(UNIT));
                    assert!(ready, "the only database stops before etcd has grown:\n{}", self.log.join("\n"));
                    database.stop(host, true);
                }
            }
            Resource::Kill { .. } => database.stop(host, false),
            Resource::GaleraSeed { members, .. } => database.seed(host, members)?,
            Resource::SqlSchema { name, .. } if name == "platform" => database.create_schema(host)?,
            _ => {}
        }
        Ok(())
    }
}

fn content(resource: &Resource) -> String {
    match resource {
        Resource::File { content, .. } => content.clone(),
        other => serde_json::to_string(other).unwrap(),
    }
}

fn member(peer: &crate::simulation::etcd::Peer) -> EtcdMember {
    EtcdMember {
        id: peer.id.to_string(),
        name: peer.name.clone(),
        peer_urls: vec![peer.url.clone()],
        client_urls: if peer.started { vec![peer.url.clone()] } else { vec![] },
        learner: peer.learner,
    }
}

fn cluster_state(file: &str, left: &[String]) -> ClusterState {
    let secrets = ClusterSecrets {
        root_certificate: String::new(),
        intermediate_certificate: String::new(),
        intermediate_key: Secret::new(String::new()),
        next_authority: None,
        forgetting: false,
        exposed: std::collections::BTreeSet::new(),
        outside: None,
        passwords: std::collections::BTreeMap::new(),
        backup: None,
    };
    let (cluster, file) = ("sim".to_owned(), file.to_owned());
    let (left, leaving) = (left.to_vec(), vec![]);
    ClusterState {
        cluster,
        generation: 1,
        file,
        previous: None,
        author: None,
        secrets,
        engines: None,
        left,
        leaving,
        lost: vec![],
        moves: vec![],
        token: None,
    }
}
