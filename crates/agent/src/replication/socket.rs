//! The agent's Unix socket, for root only. Each connection carries one JSON line as the request, and one as the reply.

use std::fs;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::Path;
use std::sync::mpsc::sync_channel;
use std::time::Duration;

use host_database::agent::is_from_unversioned_sender;
use wire::Note;
use wire::database::replication::{AGENT_SOCKET, AgentReply, AgentRequest};

use super::{Inbox, Input};
use crate::{Error, worker};

const IO_TIMEOUT: Duration = Duration::from_secs(1);
/// How long to wait for the failover protocol's thread.
const REPLY_TIMEOUT: Duration = Duration::from_millis(700);
/// A request is a few dozen bytes.
const MAX_REQUEST_BYTES: u64 = 4096;
const UPGRADE_NOTICE: &str = "This cluster needs quorate 0.2.0 or later. 此集群需要 quorate 0.2.0 或更高版本。";

pub fn start(inbox: Inbox) -> Result<(), Error> {
    let listener = listen(Path::new(AGENT_SOCKET)).map_err(|source| Error::Start { what: AGENT_SOCKET, source })?;
    worker::start("socket", move || {
        for stream in listener.incoming() {
            match stream {
                // Requests are handled sequentially: only root can connect, and replies come from memory.
                Ok(stream) => {
                    if let Err(error) = handle_request(stream, &inbox) {
                        tracing::debug!(%error, "cannot answer a request on the agent's socket");
                    }
                }
                Err(_) => std::thread::sleep(Duration::from_millis(10)),
            }
        }
    })
}

fn listen(path: &Path) -> io::Result<UnixListener> {
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory)?;
    }
    // Bound under a temporary name, so that the final path never has open permissions.
    let temporary = path.with_extension("new");
    let _ = fs::remove_file(&temporary);
    let listener = UnixListener::bind(&temporary)?;
    fs::set_permissions(&temporary, fs::Permissions::from_mode(0o600))?;
    fs::rename(&temporary, path)?;
    Ok(listener)
}

fn handle_request(stream: UnixStream, inbox: &Inbox) -> io::Result<()> {
    stream.set_read_timeout(Some(IO_TIMEOUT))?;
    stream.set_write_timeout(Some(IO_TIMEOUT))?;
    let mut line = String::new();
    BufReader::new((&stream).take(MAX_REQUEST_BYTES)).read_line(&mut line)?;
    let response = match serde_json::from_str::<AgentRequest>(&line) {
        Ok(request) if !matches!(request, AgentRequest::Status {}) && is_from_unversioned_sender(&line) => {
            // Every build of 0.1 prints the argument of this note.
            AgentReply::Refused(Note::new("host-error").with("error", UPGRADE_NOTICE))
        }
        Ok(request) => {
            let (reply, replies) = sync_channel(1);
            inbox.send(Input::Request { request, reply });
            replies.recv_timeout(REPLY_TIMEOUT).unwrap_or_else(|_| AgentReply::Refused(Note::new("agent-starting")))
        }
        Err(error) => AgentReply::Refused(Note::new("agent-question").with("error", error)),
    };
    let mut bytes = serde_json::to_vec(&response)?;
    bytes.push(b'\n');
    (&stream).write_all(&bytes)
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::channel;

    use super::*;

    #[test]
    fn a_request_line_gets_one_reply_line() {
        let path = std::env::temp_dir().join(format!("quorate-socket-{}", std::process::id()));
        let listener = listen(&path).unwrap();
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        let (sender, inputs) = channel();
        std::thread::spawn(move || {
            while let Ok(Input::Request { request, reply }) = inputs.recv() {
                assert_eq!(request, AgentRequest::Switchover { to: None });
                reply.send(AgentReply::Accepted).unwrap();
            }
        });
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                handle_request(stream.unwrap(), &Inbox(sender.clone())).unwrap();
            }
        });
        let send = |line: &str| {
            let mut stream = UnixStream::connect(&path).unwrap();
            stream.write_all(line.as_bytes()).unwrap();
            let mut text = String::new();
            stream.read_to_string(&mut text).unwrap();
            text
        };
        let switchover = host_database::agent::encode(&AgentRequest::Switchover { to: None }).unwrap();
        assert_eq!(send(&format!("{switchover}\n")), "\"accepted\"\n");
        assert!(send("{\"switchover\":{\"to\":null}}\n").contains(UPGRADE_NOTICE));
        assert!(send("{\"dance\":{}}\n").contains("agent-question"));
        fs::remove_file(&path).unwrap();
    }
}
