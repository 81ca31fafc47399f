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

/// The request with the sender's version among its fields. Agents of Quorate 0.1 ignore that field.
pub fn encode(request: &AgentRequest) -> serde_json::Result<String> {
    let mut encoded = serde_json::to_value(request)?;
    for fields in encoded.as_object_mut().into_iter().flat_map(|variant| variant.values_mut()) {
        fields["version"] = env!("CARGO_PKG_VERSION").into();
    }
    Ok(encoded.to_string())
}

/// Whether a request comes from Quorate 0.1, whose helper forwards it without checking the host's minimum version.
pub fn is_from_unversioned_sender(line: &str) -> bool {
    let encoded: serde_json::Map<_, _> = serde_json::from_str(line).unwrap_or_default();
    encoded.values().all(|fields| fields.get("version").is_none())
}

pub fn send_request(request: &AgentRequest) -> Result<AgentReply, AgentUnavailable> {
    let exchange = || -> std::io::Result<AgentReply> {
        let mut stream = UnixStream::connect(AGENT_SOCKET)?;
        stream.set_read_timeout(Some(REPLY_TIMEOUT))?;
        stream.set_write_timeout(Some(REPLY_TIMEOUT))?;
        let mut line = encode(request)?.into_bytes();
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
