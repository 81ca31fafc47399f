//! Simulated database servers with a client that writes whenever it can. A server that acknowledges a write must have
//! all earlier ones. This detects both a second database and one that started from the wrong data.

use std::collections::{BTreeMap, BTreeSet};

use model::HostName;

/// The mode that a host's option files configure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    #[default]
    Single,
    Galera,
    Replicated,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum State {
    #[default]
    Stopped,
    /// Stopped by the hosts' own recovery.
    Held,
    /// Serves as a standalone server.
    Alone,
    /// Started, and without a group or a primary yet.
    Waiting,
    /// Has discarded its data, and receives a state transfer (SST) from another server.
    Joining,
    Member,
    /// Its group has lost its quorum.
    Outside,
}

#[derive(Clone, Debug, Default)]
pub struct Server {
    pub mode: Mode,
    pub state: State,
    /// The number of writes, if it has the application's schema.
    pub writes: Option<usize>,
    /// Its data belongs to a Galera cluster or a replicated database.
    pub formed: bool,
    pub data_discarded: bool,
    /// The members of its last primary component, as it has saved them.
    pub view: Option<BTreeSet<HostName>>,
    /// Its next start bootstraps a cluster.
    pub bootstrap_flag: bool,
    pub restart_pending: bool,
    /// Its agent's configuration has changed since the agent started.
    pub agent_restart_pending: bool,
    /// It has waited for longer than a group needs to form.
    pub has_waited_long: bool,
}

impl Server {
    pub fn is_running(&self) -> bool {
        matches!(self.state, State::Alone | State::Member | State::Outside)
    }

    pub fn schemas(&self) -> Vec<String> {
        self.writes.iter().map(|_| "platform".to_owned()).collect()
    }
}

#[derive(Clone, Debug, Default)]
pub struct Database {
    pub servers: BTreeMap<HostName, Server>,
    /// Galera's primary component.
    pub group: BTreeSet<HostName>,
    /// The last primary of a replicated database, as recorded in etcd.
    pub record: Option<HostName>,
    pub acknowledged: usize,
}

impl Database {
    pub fn server(&mut self, host: &HostName) -> &mut Server {
        self.servers.entry(host.clone()).or_default()
    }

    pub fn hosts_in(&self, state: State) -> Vec<HostName> {
        self.servers.iter().filter(|(_, server)| server.state == state).map(|(host, _)| host.clone()).collect()
    }

    pub fn serves(&self, host: &HostName) -> bool {
        self.servers.get(host).is_some_and(|server| matches!(server.state, State::Alone | State::Member))
    }

    pub fn start(&mut self, host: &HostName) {
        let server = self.server(host);
        if !matches!(server.state, State::Stopped | State::Held) {
            return;
        }
        (server.restart_pending, server.has_waited_long) = (false, false);
        server.state = if server.mode == Mode::Single { State::Alone } else { State::Waiting };
        if server.mode == Mode::Galera && std::mem::take(&mut server.bootstrap_flag) {
            self.make_primary(host);
        }
    }

    pub fn stop(&mut self, host: &HostName, graceful: bool) {
        let server = self.server(host);
        // The flag of a replicated database belongs to the agent, and outlasts the server.
        server.bootstrap_flag &= server.mode == Mode::Replicated && graceful;
        server.state = State::Stopped;
        self.leave(host, graceful);
    }

    /// Creates the application's schema through this server.
    pub fn create_schema(&mut self, host: &HostName) -> Result<(), String> {
        let hosts = match self.server(host).state {
            State::Alone => vec![host.clone()],
            State::Member => self.hosts_in(State::Member),
            _ => return Err("the server does not answer".to_owned()),
        };
        for host in hosts {
            self.server(&host).writes.get_or_insert(0);
        }
        Ok(())
    }

    /// Advances the simulation.
    pub fn tick(&mut self, has_etcd_quorum: bool) {
        let donor = self.hosts_in(State::Member).first().map(|host| self.servers[host].writes);
        if let Some((joiner, writes)) = self.hosts_in(State::Joining).first().zip(donor) {
            let server = self.server(joiner);
            (server.state, server.writes, server.formed, server.data_discarded) = (State::Member, writes, true, false);
        }
        self.advance_galera();
        self.replicate(has_etcd_quorum);
        self.write();
    }

    pub fn begin_copy(&mut self, host: &HostName) {
        let server = self.server(host);
        (server.state, server.writes, server.formed, server.data_discarded) = (State::Joining, None, false, true);
    }

    fn write(&mut self) {
        let serving = [self.hosts_in(State::Alone), self.hosts_in(State::Member)].concat();
        let with_schema: Vec<_> = serving.into_iter().filter(|host| self.servers[host].writes.is_some()).collect();
        let alone = with_schema.iter().any(|host| self.servers[host].state == State::Alone);
        assert!(!alone || with_schema.len() == 1, "there are two databases: {self:#?}");
        let acknowledged = self.acknowledged;
        for host in self.hosts_in(State::Member).iter().chain(&with_schema) {
            let writes = self.servers[host].writes.unwrap_or_default();
            assert_eq!(writes, acknowledged, "{host} serves without acknowledged writes: {self:#?}");
        }
        for host in &with_schema {
            self.server(host).writes = Some(acknowledged + 1);
            self.acknowledged = acknowledged + 1;
        }
    }
}
