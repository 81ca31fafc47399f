//! Probes HAProxy through its local socket.

use std::io::{self, Read, Write};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::{Duration, Instant};

use net::probes::{PROBE_TIMEOUT, ProbeResult};
use rustix::net::{AddressFamily, SocketAddrUnix, SocketFlags, SocketType};
use wire::Note;

/// HAProxy's replies are a few kilobytes long.
const MAX_REPLY_BYTES: usize = 4 << 20;
/// The state of a server that takes connections while its health check is disabled.
pub(crate) const STATE_NO_CHECK: &str = "no check";

pub(super) fn probe_alive(socket: &Path) -> ProbeResult {
    match send_command(socket, "show info") {
        Err(error) => unresponsive(socket, &error),
        Ok(answer) => {
            let mut seen = ProbeResult::passed();
            for (name, reading) in [("Version", "version"), ("CurrConns", "connections")] {
                let value = answer.lines().filter_map(|l| l.split_once(": ")).find(|(key, _)| *key == name);
                if let Some((_, value)) = value {
                    seen = seen.with_reading(reading, value.trim());
                }
            }
            if seen.readings.is_empty() { unresponsive(socket, &io::ErrorKind::InvalidData.into()) } else { seen }
        }
    }
}

/// Passes if exactly one server of the backend accepts connections.
pub(super) fn probe_writer(socket: &Path, backend: &str) -> ProbeResult {
    match send_command(socket, "show stat") {
        Err(error) => unresponsive(socket, &error),
        Ok(table) => assess_writer(backend, &table),
    }
}

/// Passes if any server of the backend accepts connections, with a note if only a backup server does.
pub(super) fn probe_reader(socket: &Path, backend: &str) -> ProbeResult {
    match send_command(socket, "show stat") {
        Err(error) => unresponsive(socket, &error),
        Ok(table) => assess_reader(backend, &table),
    }
}

pub(super) fn probe_empty_backends(socket: &Path) -> ProbeResult {
    let table = send_command(socket, "show stat").unwrap_or_default();
    let backends = table.lines().filter_map(|line| Some(line.split_once(",BACKEND,")?.0));
    let empty: Vec<_> = backends.filter(|backend| !has_server(&servers(backend, &table))).collect();
    ProbeResult::passed().with_reading(wire::EMPTY_BACKENDS, empty.join(" "))
}

/// Whether a backend has a usable server. A drained server still serves through its backup entry, but that entry has no
/// port check, so it does not count on its own.
fn has_server(servers: &[Server<'_>]) -> bool {
    let is_last_resort = |server: &Server<'_>| {
        let is_its_backup =
            |it: &Server<'_>| it.backup && it.name.rsplit_once('.').is_some_and(|(stem, _)| stem == server.name);
        server.state.starts_with("DRAIN") && servers.iter().any(|it| it.is_up() && is_its_backup(it))
    };
    servers.iter().any(|server| !server.backup && (server.is_up() || is_last_resort(server)))
}

fn assess_reader(backend: &str, table: &str) -> ProbeResult {
    let servers = servers(backend, table);
    let up = |backup: bool| servers.iter().filter(move |s| s.backup == backup && s.is_up()).map(|s| s.name);
    let seen = if servers.is_empty() {
        ProbeResult::failed(Note::new("haproxy-no-backend").with("backend", backend))
    } else if up(false).next().is_some() {
        ProbeResult::passed()
    } else if up(true).next().is_some() {
        ProbeResult { note: Some(Note::new("haproxy-no-replica")), ..ProbeResult::passed() }
    } else {
        ProbeResult::failed(Note::new("haproxy-no-reader").with("backend", backend))
    };
    seen.with_reading("servers", states(&servers)).with_reading("replicas", up(false).collect::<Vec<_>>().join(" "))
}

fn assess_writer(backend: &str, table: &str) -> ProbeResult {
    let servers = servers(backend, table);
    let up: Vec<_> = servers.iter().filter(|s| s.is_up()).map(|s| s.name).collect();
    let seen = match up.as_slice() {
        [_] => ProbeResult::passed(),
        [] if servers.is_empty() => ProbeResult::failed(Note::new("haproxy-no-backend").with("backend", backend)),
        [] => ProbeResult::failed(Note::new("haproxy-no-writer").with("backend", backend)),
        several => ProbeResult::failed(Note::new("haproxy-several-writers").with("servers", several.join(", "))),
    };
    seen.with_reading("servers", states(&servers)).with_reading("writer", up.join(" "))
}

/// A server of a backend, as HAProxy sees it.
pub(crate) struct Server<'t> {
    pub name: &'t str,
    pub state: &'t str,
    /// The result of its last health check.
    pub check: &'t str,
    /// Shown only on privileged sockets.
    pub address: Option<std::net::SocketAddr>,
    /// Whether it is a backup server, which is used only if the others are down.
    backup: bool,
}

impl Server<'_> {
    fn is_up(&self) -> bool {
        self.state.starts_with("UP") || self.state == STATE_NO_CHECK
    }
}

fn states(servers: &[Server<'_>]) -> String {
    servers.iter().map(|s| format!("{}={}", s.name, s.state)).collect::<Vec<_>>().join(" ")
}

/// Parses a backend's servers from the CSV output of `show stat`.
pub(crate) fn servers<'t>(backend: &str, table: &'t str) -> Vec<Server<'t>> {
    let mut lines = table.lines();
    let Some(header) = lines.find_map(|l| l.strip_prefix("# ")) else { return vec![] };
    let column = |name: &str| header.split(',').position(|c| c == name);
    let (Some(proxy), Some(server), Some(status)) = (column("pxname"), column("svname"), column("status")) else {
        return vec![];
    };
    lines
        .map(|line| line.split(',').collect::<Vec<_>>())
        .filter(|row| row.get(proxy) == Some(&backend))
        .filter_map(|row| {
            let field = |name| column(name).and_then(|c| row.get(c).copied()).unwrap_or_default();
            let (check, address, backup) = (field("check_status"), field("addr").parse().ok(), field("bck") == "1");
            Some(Server { name: row.get(server)?, state: row.get(status)?, check, address, backup })
        })
        .filter(|s| !matches!(s.name, "FRONTEND" | "BACKEND"))
        .collect()
}

fn unresponsive(socket: &Path, error: &io::Error) -> ProbeResult {
    ProbeResult::failed(Note::new("haproxy-silent").with("socket", socket.display()).with("error", error))
}

pub(crate) fn send_command(socket: &Path, command: &str) -> io::Result<String> {
    let deadline = Instant::now() + PROBE_TIMEOUT;
    let mut stream = connect(socket)?;
    stream.set_write_timeout(Some(PROBE_TIMEOUT))?;
    stream.write_all(format!("{command}\n").as_bytes())?;
    let mut answer = Vec::new();
    let mut buffer = [0; 16 * 1024];
    loop {
        let remaining = deadline.saturating_duration_since(Instant::now()).max(Duration::from_millis(1));
        stream.set_read_timeout(Some(remaining))?;
        match stream.read(&mut buffer)? {
            0 => return Ok(String::from_utf8_lossy(&answer).into_owned()),
            read if answer.len() + read > MAX_REPLY_BYTES => return Err(io::ErrorKind::FileTooLarge.into()),
            read => answer.extend_from_slice(&buffer[..read]),
        }
        if Instant::now() >= deadline {
            return Err(io::ErrorKind::TimedOut.into());
        }
    }
}

/// Connects without blocking: the backlog of a suspended HAProxy fills up, and a blocking connect would then hang.
pub(crate) fn connect(socket: &Path) -> io::Result<UnixStream> {
    let flags = SocketFlags::CLOEXEC | SocketFlags::NONBLOCK;
    let descriptor = rustix::net::socket_with(AddressFamily::UNIX, SocketType::STREAM, flags, None)?;
    rustix::net::connect(&descriptor, &SocketAddrUnix::new(socket)?)?;
    let stream = UnixStream::from(descriptor);
    stream.set_nonblocking(false)?;
    Ok(stream)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEADER: &str = "# pxname,svname,qcur,status,weight,\n";

    fn table(states: &[(&str, &str)]) -> String {
        let mut table = format!("{HEADER}database,FRONTEND,,OPEN,,\n");
        for (name, state) in states {
            table += &format!("database,{name},0,{state},1,\n");
        }
        table + "database,BACKEND,0,UP,1,\nother,x,0,UP,1,\n\n"
    }

    #[test]
    fn the_writer_probe_passes_only_if_exactly_one_server_is_up() {
        let code = |states: &[(&str, &str)]| assess_writer("database", &table(states)).note.map(|n| n.code);
        assert_eq!(code(&[("node1", "UP"), ("node2", "DOWN")]), None);
        assert_eq!(code(&[("node1", "UP 1/2"), ("node2", "DOWN 1/2")]), None);
        assert_eq!(code(&[("node1", "DOWN"), ("node2", "MAINT")]).as_deref(), Some("haproxy-no-writer"));
        assert_eq!(code(&[("node1", "UP"), ("node2", "UP")]).as_deref(), Some("haproxy-several-writers"));
        assert_eq!(code(&[]).as_deref(), Some("haproxy-no-backend"));
        assert_eq!(assess_writer("database", "").note.unwrap().code, "haproxy-no-backend");
    }

    #[test]
    fn a_drained_server_counts_only_if_its_backup_entry_is_up() {
        for (own, backup, expected) in [
            ("UP", "DRAIN (agent)", true),
            ("DRAIN (agent)", "no check", true),
            ("DRAIN (agent)", "DRAIN (agent)", false),
            ("DOWN", "no check", false),
        ] {
            let table =
                format!("# pxname,svname,bck,status\nweb,a,0,{own}\nweb,a.slow,1,{backup}\nweb,b.slow,1,no check\n");
            assert_eq!(has_server(&servers("web", &table)), expected, "{own}, {backup}");
        }
    }

    #[test]
    fn the_probe_reports_the_writer_and_all_server_states() {
        let seen = assess_writer("database", &table(&[("node1", "DOWN"), ("node2", "UP")]));
        assert_eq!(seen.readings["writer"], "node2");
        assert_eq!(seen.readings["servers"], "node1=DOWN node2=UP");
    }

    #[test]
    fn reads_go_to_replicas_or_else_to_the_primary() {
        let assess = |replica: &str, primary: &str| {
            let seen = assess_reader(
                "reads",
                &format!(
                    "# pxname,svname,bck,status,\nreads,FRONTEND,,OPEN,\nreads,node1,0,{replica},\n\
                     reads,node1-primary,1,{primary},\nreads,BACKEND,0,UP,\n"
                ),
            );
            (seen.ok, seen.note.map(|n| n.code).unwrap_or_default(), seen.readings["replicas"].clone())
        };
        assert_eq!(assess("UP", "DOWN"), (true, String::new(), "node1".to_owned()));
        assert_eq!(assess("DOWN", "UP (via database/node1)"), (true, "haproxy-no-replica".to_owned(), String::new()));
        assert_eq!(assess("DOWN", "DOWN"), (false, "haproxy-no-reader".to_owned(), String::new()));
        assert_eq!(assess_reader("reads", "").note.unwrap().code, "haproxy-no-backend");
    }

    #[test]
    fn a_suspended_haproxy_fails_the_probe_without_blocking() {
        let path = std::env::temp_dir().join(format!("quorate-haproxy-{}.sock", std::process::id()));
        let _ = std::fs::remove_file(&path);
        assert_eq!(probe_alive(&path).note.unwrap().code, "haproxy-silent");
        let listener = std::os::unix::net::UnixListener::bind(&path).unwrap();
        let since = Instant::now();
        assert_eq!(probe_alive(&path).note.unwrap().code, "haproxy-silent");
        assert!(since.elapsed() < Duration::from_millis(1400));
        // Fill the queue: from here a blocking connect would hang.
        let mut queued = Vec::new();
        while let Ok(stream) = connect(&path) {
            queued.push(stream);
        }
        let since = Instant::now();
        assert_eq!(probe_alive(&path).note.unwrap().code, "haproxy-silent");
        assert!(since.elapsed() < Duration::from_millis(100));
        drop(listener);
        std::fs::remove_file(&path).unwrap();
    }
}
