//! Simulates how Galera forms, grows and loses its primary component, and the hosts' automatic recovery.

use std::collections::{BTreeMap, BTreeSet};

use failover::galera::{self, Position, RecoveryAction, Report};
use model::HostName;
use wire::facts::GaleraPosition;

use crate::simulation::database::{Database, Mode, State};

const UUID: &str = "e7a0a1f0-0000-11ef-8000-000000000001";

impl Database {
    pub fn position(&self, host: &HostName) -> GaleraPosition {
        let server = self.servers.get(host).cloned().unwrap_or_default();
        let is_galera = server.mode == Mode::Galera;
        let has_position = is_galera && server.formed && !server.data_discarded;
        let waits = matches!(server.state, State::Waiting | State::Joining);
        GaleraPosition {
            running: server.is_running(),
            unit_active: server.is_running() || waits,
            primary: is_galera && server.state == State::Member,
            uuid: has_position.then(|| UUID.to_owned()),
            seqno: (has_position && !waits).then(|| i64::try_from(server.writes.unwrap_or_default()).unwrap()),
            given_up: server.data_discarded,
            initialised: true,
            formed: is_galera && server.formed,
            foreign_schemas: server.schemas(),
            waiting_ms: if waits && server.has_waited_long { 60_000 } else { 0 },
            ..GaleraPosition::default()
        }
    }

    /// Gives an empty server the initial members to wait for.
    pub fn seed(&mut self, host: &HostName, members: &[String]) -> Result<(), String> {
        let server = self.server(host);
        if server.formed || server.writes.is_some() {
            return Err("it has data".to_owned());
        }
        self.stop(host, false);
        self.server(host).view = Some(members.iter().map(|name| HostName::from(name.as_str())).collect());
        Ok(())
    }

    pub fn make_primary(&mut self, host: &HostName) {
        assert!(self.group.is_empty(), "{host} begins a second cluster: {self:#?}");
        let server = self.server(host);
        (server.state, server.formed) = (State::Member, true);
        self.install_view(BTreeSet::from([host.clone()]));
    }

    fn install_view(&mut self, view: BTreeSet<HostName>) {
        for host in &view {
            self.server(host).view = Some(view.clone());
        }
        self.group = view;
    }

    pub fn leave(&mut self, host: &HostName, graceful: bool) {
        let size = self.group.len();
        if !self.group.remove(host) {
            return;
        }
        if graceful {
            self.server(host).view = None;
        }
        let remaining = std::mem::take(&mut self.group);
        let has_data = remaining.iter().any(|host| self.servers[host].state == State::Member);
        if has_data && (graceful || remaining.len() * 2 > size) {
            return self.install_view(remaining);
        }
        for host in &remaining {
            let server = self.server(host);
            server.state = if server.state == State::Member { State::Outside } else { State::Waiting };
        }
    }

    /// One more server joins the primary component. If there is none, it forms again when all members of a saved view
    /// are present with that view.
    pub fn advance_galera(&mut self) {
        let mut seeking = [self.hosts_in(State::Waiting), self.hosts_in(State::Outside)].concat();
        seeking.retain(|host| self.servers[host].mode == Mode::Galera);
        if !self.group.is_empty() {
            if let Some(host) = seeking.first() {
                self.begin_copy(host);
                self.install_view(self.group.iter().chain([host]).cloned().collect());
            }
            return;
        }
        let agree = |view: &&BTreeSet<HostName>| {
            view.iter().all(|host| seeking.contains(host) && self.servers[host].view.as_ref() == Some(view))
                && view.iter().any(|host| !self.servers[host].data_discarded)
        };
        let Some(view) = seeking.iter().filter_map(|host| self.servers[host].view.as_ref()).find(agree) else { return };
        let view = view.clone();
        for host in &view {
            let server = self.server(host);
            if server.data_discarded {
                self.begin_copy(host);
            } else {
                (server.state, server.formed) = (State::Member, true);
            }
        }
        self.install_view(view);
    }

    /// Runs one round of the recovery daemon on each of these hosts, with the real decision logic.
    pub fn recover(&mut self, hosts: &[HostName], members: &[String]) {
        for host in hosts {
            let reports: BTreeMap<_, _> = hosts.iter().map(|host| (host.to_string(), self.report(host))).collect();
            match galera::decide(host.as_str(), members, &reports, false) {
                RecoveryAction::Nothing | RecoveryAction::Report(_) => {}
                RecoveryAction::Hold => {
                    self.stop(host, false);
                    let server = self.server(host);
                    (server.state, server.view) = (State::Held, None);
                }
                RecoveryAction::Lead => {
                    self.server(host).bootstrap_flag = true;
                    self.start(host);
                }
                RecoveryAction::Join => self.start(host),
                RecoveryAction::Rejoin => {
                    self.stop(host, false);
                    self.start(host);
                }
            }
        }
    }

    fn report(&self, host: &HostName) -> Report {
        let GaleraPosition { uuid, seqno, formed, given_up, .. } = self.position(host);
        let server = self.servers.get(host).cloned().unwrap_or_default();
        let state = match server.state {
            State::Stopped => galera::State::Stopped,
            State::Held => galera::State::Held,
            State::Waiting | State::Joining => galera::State::Waiting,
            State::Member => galera::State::Primary,
            State::Alone | State::Outside => galera::State::Outside,
        };
        // The daemon treats any server that replies as a member, and does not query a running server's position.
        let (formed, seqno) = (formed || server.is_running(), seqno.filter(|_| !server.is_running()));
        Report {
            state,
            lasting: server.has_waited_long,
            position: Position { uuid, seqno, formed, given_up, known: true },
        }
    }
}
