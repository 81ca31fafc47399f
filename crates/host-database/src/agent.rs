//! A client for the local agent's socket, and readers of the agent's configuration.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixStream;
use std::time::Duration;

use components::agent_config::{Config, Replication, Writer};
use host_system::json_file;
use serde::Deserialize;
use wire::database::replication::{AGENT_SOCKET, AgentReply, AgentRequest, Status};

/// Short, because the agent replies from memory.
const REPLY_TIMEOUT: Duration = Duration::from_millis(900);

/// The agent did not reply, or its reply was unusable.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the agent is not responding at {AGENT_SOCKET}: {0}")]
pub struct AgentUnavailable(String);

/// This host's replication settings, if it is a member of a replicated database.
pub fn replication() -> Option<Replication> {
    #[derive(Deserialize)]
    struct PartialConfig {
        replication: Option<Replication>,
    }
    json_file::read::<PartialConfig>(components::AGENT_CONFIGURATION)?.replication
}

/// This host's name in the cluster file.
pub fn host_name() -> Option<String> {
    json_file::read::<Config>(components::AGENT_CONFIGURATION).map(|config| config.host)
}

/// The Galera members in the cluster file's order, rotated so that this host is first. Empty on other hosts.
pub fn galera_members() -> Vec<Writer> {
    let Some(Config { host, mut writers, .. }) = json_file::read(components::AGENT_CONFIGURATION) else {
        return vec![];
    };
    let Some(own_index) = writers.iter().position(|member| member.name == host) else { return vec![] };
    writers.rotate_left(own_index);
    writers
}

pub(crate) fn is_behind_maxscale() -> bool {
    json_file::read(components::AGENT_CONFIGURATION).is_some_and(|config: Config| config.behind_maxscale)
}

pub fn send_request(request: &AgentRequest) -> Result<AgentReply, AgentUnavailable> {
    let exchange = || -> std::io::Result<AgentReply> {
        let mut stream = UnixStream::connect(AGENT_SOCKET)?;
        stream.set_read_timeout(Some(REPLY_TIMEOUT))?;
        stream.set_write_timeout(Some(REPLY_TIMEOUT))?;
        let mut line = serde_json::to_vec(request)?;
        line.push(b'\n');
        stream.write_all(&line)?;
        let mut text = String::new();
        BufReader::new(stream).read_line(&mut text)?;
        Ok(serde_json::from_str(&text)?)
    };
    exchange().map_err(|e| AgentUnavailable(e.to_string()))
}

/// The agent's view of the database.
pub fn status() -> Result<Status, AgentUnavailable> {
    match send_request(&AgentRequest::Status {})? {
        AgentReply::Status(status) => Ok(*status),
        AgentReply::Accepted => Err(AgentUnavailable("unexpected response type".to_owned())),
        AgentReply::Refused(note) => Err(AgentUnavailable(note.to_string())),
    }
}
