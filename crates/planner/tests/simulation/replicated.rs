//! The aspects of a replicated database that a plan observes and controls: which host bootstraps it, from which data,
//! and which hosts copy it. The agents' failover protocol is simulated in `crates/failover`.

use model::HostName;
use wire::database::replication::{MemberState, RecordSummary, Status};
use wire::facts::ReplicaFacts;

use crate::simulation::database::{Database, Mode, State};

impl Database {
    pub fn replica(&self, host: &HostName, coordinated: bool) -> ReplicaFacts {
        let server = self.servers.get(host).cloned().unwrap_or_default();
        let replicated = server.mode == Mode::Replicated;
        let record = self.record.as_ref().filter(|_| coordinated);
        let leader = record.filter(|primary| self.serves(primary));
        let agent = Status {
            host: host.to_string(),
            state: if leader == Some(host) { MemberState::Primary } else { MemberState::Following },
            coordinated,
            leader: leader.map(HostName::to_string),
            record: record.map(|primary| RecordSummary {
                paused: false,
                epoch: 1,
                primary: primary.to_string(),
                sync: vec![],
            }),
            ..Status::default()
        };
        let piloted = replicated && !matches!(server.state, State::Stopped | State::Alone);
        let (data, agent) = (replicated && server.formed, piloted.then_some(agent));
        ReplicaFacts { data, foreign_schemas: server.schemas(), agent, log: None }
    }

    pub fn replicate(&mut self, coordinated: bool) {
        let hosts_in = |state| {
            let replicated = |host: &HostName| self.servers[host].mode == Mode::Replicated;
            self.hosts_in(state).into_iter().filter(replicated).collect::<Vec<_>>()
        };
        let (members, waiting) = (hosts_in(State::Member), hosts_in(State::Waiting));
        if !coordinated {
            return members.iter().for_each(|host| self.server(host).state = State::Waiting);
        }
        if let Some(successor) = members.first() {
            if self.record.as_ref().is_none_or(|primary| !members.contains(primary)) {
                self.record = Some(successor.clone());
            }
            // An agent does not touch data that does not belong to the replicated database.
            let may_overwrite = |host: &&HostName| self.servers[*host].formed || self.servers[*host].writes.is_none();
            if let Some(host) = waiting.iter().find(may_overwrite) {
                self.begin_copy(host);
            }
            return;
        }
        let may_lead =
            |host: &&HostName| self.record.as_ref().map_or(self.servers[*host].bootstrap_flag, |last| last == *host);
        if let Some(host) = waiting.iter().find(may_lead) {
            let server = self.server(host);
            (server.state, server.formed, server.bootstrap_flag) = (State::Member, true, false);
            self.record = Some(host.clone());
        }
    }
}
