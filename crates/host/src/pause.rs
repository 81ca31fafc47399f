//! Keeps HAProxy on one writer while failover is paused, because stopped agents fail its health checks.
//!
//! The writer's check is disabled. The other servers are drained: they get no connections, but are still checked. If
//! one of them passes, this host has missed the end of the pause, and ends it here. This pinning is HAProxy runtime
//! state, because a reload would close all sessions. A marker file records the pause, so that the watchdog can pin the
//! writer again after HAProxy restarts.

use std::fs::File;
use std::io::ErrorKind;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::{Error, history, json_file, pause, processes, store};
use wire::database::pause::Pause;
use wire::{AGENT_PORT, Note};

use crate::probes::haproxy::{self, STATE_NO_CHECK, Server};

/// The master CLI of the packaged unit. Unlike the agent's socket, it accepts changes, and only from root.
const MASTER_SOCKET: &str = "/run/haproxy-master.sock";
const BACKEND: &str = "database";
/// How long a marker stays valid without a pause in etcd's replication record, which `db pause` writes after the
/// markers. The first limit applies if the marker's writer is still the primary, and the second otherwise.
const MAX_AGE_SAME_WRITER: Duration = Duration::from_secs(60);
const MAX_AGE_OTHER_WRITER: Duration = Duration::from_secs(10);

pub fn begin(pause: &Pause) -> Result<(), Error> {
    if pause::current().as_ref() != Some(pause) {
        end()?;
        json_file::publish(pause::path(), pause)?;
    }
    ensure_pinned()
}

pub fn end() -> Result<(), Error> {
    let Some(_lock) = lock()? else { return Ok(()) };
    unpin(&haproxy::servers(BACKEND, &statistics()?))
}

/// With replication, removes the marker if this host was unreachable when the pause ended.
pub fn end_if_missed() -> Result<(), Error> {
    let Some(Pause { writer }) = pause::current() else { return Ok(()) };
    let age = pause::path().metadata().and_then(|file| file.modified()).ok().and_then(|time| time.elapsed().ok());
    let record = host_database::agent::status().ok().filter(|it| it.coordinated).and_then(|it| it.record);
    match record.zip(age) {
        Some((record, age)) if is_obsolete(record.paused, record.primary == writer, age) => end(),
        _ => Ok(()),
    }
}

fn is_obsolete(is_recorded: bool, has_same_writer: bool, age: Duration) -> bool {
    !is_recorded && age >= if has_same_writer { MAX_AGE_SAME_WRITER } else { MAX_AGE_OTHER_WRITER }
}

/// Pins HAProxy if there is a marker.
pub fn ensure_pinned() -> Result<(), Error> {
    let (Some(_lock), Some(Pause { writer })) = (lock()?, pause::current()) else { return Ok(()) };
    let table = statistics()?;
    let servers = haproxy::servers(BACKEND, &table);
    match pin_commands(&writer, &servers) {
        Ok(commands) => commands.iter().try_for_each(|command| execute(command)),
        Err(successor) => {
            unpin(&servers)?;
            history::record_repair(None, Note::new("pause-superseded").with("host", successor));
            Ok(())
        }
    }
}

/// The commands that complete the pin, or the name of another server that has become the writer.
fn pin_commands<'t>(writer: &str, servers: &[Server<'t>]) -> Result<Vec<String>, &'t str> {
    let (own, others): (Vec<_>, Vec<_>) = servers.iter().partition(|server| server.name == writer);
    if let Some(successor) = others.iter().find(|server| server.check.ends_with("L7OK")) {
        return Err(successor.name);
    }
    // A new HAProxy process has yet to check whether another server is the writer.
    if own.iter().all(|server| server.state == STATE_NO_CHECK) || others.iter().any(|it| !it.state.starts_with("DOWN"))
    {
        return Ok(vec![]);
    }
    let drain = others.iter().map(|server| format!("set server {BACKEND}/{} state drain", server.name));
    let keep = [format!("disable health {BACKEND}/{writer}"), format!("set server {BACKEND}/{writer} health up")];
    Ok(drain.chain(keep).collect())
}

/// The marker is removed last, so that an interrupted call is repeated.
fn unpin(servers: &[Server<'_>]) -> Result<(), Error> {
    // Mark a former writer down now. Failing its checks would take longer than the election of a successor, and both
    // would have sessions meanwhile.
    for server in servers.iter().filter(|server| server.state == STATE_NO_CHECK && !is_writer(server)) {
        execute(&format!("set server {BACKEND}/{} health down", server.name))?;
    }
    for Server { name, .. } in servers {
        execute(&format!("enable health {BACKEND}/{name}"))?;
        execute(&format!("set server {BACKEND}/{name} state ready"))?;
    }
    store::remove_if_present(&pause::path()).map(drop)
}

fn is_writer(server: &Server<'_>) -> bool {
    let agent = server.address.map(|address| SocketAddr::new(address.ip(), AGENT_PORT));
    agent.and_then(|agent| net::probes::http::body(agent, "/verdict/database")).is_some()
}

/// Serializes the helper and the watchdog. `None` if there is no marker.
fn lock() -> Result<Option<File>, Error> {
    match File::open(pause::path()).and_then(|file| file.lock().map(|()| file)) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        locked => locked.map(Some).map_err(Error::file("cannot lock", pause::path())),
    }
}

/// The output of `show stat`. Empty unless the cluster's load balancer runs on this host.
fn statistics() -> Result<String, Error> {
    match haproxy::connect(Path::new(components::BALANCER_SOCKET)) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::ConnectionRefused) => Ok(String::new()),
        _ => Some(send_to_master("show stat")?)
            .filter(|table| table.starts_with('#'))
            .ok_or_else(|| rejection_error("show stat", "")),
    }
}

fn execute(command: &str) -> Result<(), Error> {
    match send_to_master(command)?.trim() {
        "" => Ok(()),
        message => Err(rejection_error(command, message)),
    }
}

fn send_to_master(command: &str) -> Result<String, Error> {
    // With an engine image, the unit has its own `/run`.
    let pids = processes::pids(components::BALANCER_UNIT);
    let mut sockets = pids.into_iter().map(|pid| PathBuf::from(format!("/proc/{pid}/root{MASTER_SOCKET}")));
    haproxy::send_command(
        &sockets.find(|socket| socket.exists()).unwrap_or_else(|| MASTER_SOCKET.into()),
        &format!("@1 {command}; quit"),
    )
    .map_err(Error::file("cannot control HAProxy at", MASTER_SOCKET))
}

fn rejection_error(command: &str, message: &str) -> Error {
    Error::Command { program: command.to_owned(), outcome: "failed in HAProxy".to_owned(), message: message.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_pause_marker_is_obsolete_unless_etcd_records_the_pause() {
        for (is_recorded, has_same_writer, seconds, expected) in [
            (true, true, 900, false),
            (false, true, 30, false),
            (false, true, 60, true),
            (false, false, 1, false),
            (false, false, 10, true),
        ] {
            assert_eq!(is_obsolete(is_recorded, has_same_writer, Duration::from_secs(seconds)), expected, "{seconds}");
        }
    }

    #[test]
    fn the_writer_is_pinned_only_while_no_other_server_can_be_the_writer() {
        let all = "set server database/b state drain; disable health database/a; set server database/a health up";
        for (writer, other, expected) in [
            ("UP,L7OK", "DOWN,L7STS", Ok(all)),
            ("DOWN,L4CON", "DOWN,* L4CON", Ok(all)),
            ("no check,", "DOWN,L4CON", Ok("")),
            ("UP 1/2,INI", "UP 1/2,INI", Ok("")),
            ("no check,", "DRAIN,* L7OK", Err("b")),
            ("DOWN,L7STS", "UP,L7OK", Err("b")),
        ] {
            let table = format!("# pxname,svname,status,check_status\ndatabase,a,{writer}\ndatabase,b,{other}\n");
            let commands = pin_commands("a", &haproxy::servers(BACKEND, &table)).map(|commands| commands.join("; "));
            assert_eq!(commands, expected.map(str::to_owned), "{table}");
        }
    }
}
