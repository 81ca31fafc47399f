//! Exports the shared storage through nfs-ganesha.

pub mod server;
mod volfile;

use std::io::{BufRead, BufReader};
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::process::Stdio;
use std::{fs, thread};

use host_system::{Error, command};
use wire::Note;
use wire::singleton::export::{FILES, PID, STATE, VOLFILE_PORT};
use wire::storage::{CLIENT_VOLFILE, MOUNT_DIR};

const PROGRAM: &str = "/usr/bin/ganesha.nfsd";
/// After this log message the server would keep running, and show clients an empty directory.
const NO_EXPORT_MESSAGE: &str = "No export entries found";
const READY_MESSAGE: &str = "NFS SERVER INITIALIZED";

/// Runs nfs-ganesha, and serves its volume file. systemd stops it together with this process.
pub fn serve(configuration: &Path, mount: &Path) -> Result<(), Error> {
    for directory in [FILES, STATE].map(|name| mount.join(name)) {
        fs::create_dir_all(&directory).map_err(Error::file("cannot create", &directory))?;
    }
    let path = Path::new(MOUNT_DIR).join(CLIENT_VOLFILE);
    let text = without_strict_locks(&fs::read_to_string(&path).map_err(Error::file("cannot read", &path))?);
    // Bind first, or the server would load a volume file from any other process on this port.
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, VOLFILE_PORT));
    let listener = listener.map_err(|error| Error::Other(format!("cannot listen at port {VOLFILE_PORT}: {error}")))?;
    thread::spawn(move || volfile::serve(&listener, text.as_bytes()));
    supervise(configuration, PID, || {})
}

/// Runs nfs-ganesha until it exits or fails to export, and logs its output. Calls `ready` when it accepts clients.
fn supervise(configuration: &Path, pid_file: &str, ready: fn()) -> Result<(), Error> {
    let mut command = command::build_command(PROGRAM);
    command.args(["-F", "-L", "STDERR", "-p", pid_file, "-f"]).arg(configuration).stderr(Stdio::piped());
    let mut server = command.spawn().map_err(Error::file("cannot start", PROGRAM))?;
    let mut in_volfile_dump = false;
    for line in
        server.stderr.take().into_iter().flat_map(|stderr| BufReader::new(stderr).split(b'\n')).map_while(Result::ok)
    {
        let line = String::from_utf8_lossy(&line);
        // GlusterFS prints the whole volume file between two such lines.
        let border = line.starts_with("+---");
        in_volfile_dump ^= border;
        if !in_volfile_dump && !border && line != "Final graph:" {
            // Strip the time, host and thread.
            tracing::info!("{}", line.split_once("] ").map_or(&*line, |(_, message)| message));
        }
        if line.contains(NO_EXPORT_MESSAGE) {
            return Err(Error::Noted(Note::new("export-not-served")));
        }
        if line.contains(READY_MESSAGE) {
            ready();
        }
    }
    let status = server.wait().map_err(Error::file("cannot wait for", PROGRAM))?;
    Err(Error::Other(format!("{PROGRAM} exited: {status}")))
}

/// nfs-ganesha is the only server and tracks its clients' locks itself, so they stay valid when bricks restart. With
/// `strict-locks`, a rolling restart would make their locked files unusable.
fn without_strict_locks(volfile: &str) -> String {
    volfile.split_inclusive('\n').filter(|line| !line.trim_start().starts_with("option strict-locks ")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strict_locks_is_removed_from_the_export_volume_file() {
        let brick = |extra: &str| format!("volume a\n    option ping-timeout 5\n{extra}end-volume\n");
        assert_eq!(without_strict_locks(&brick("    option strict-locks on\n").repeat(3)), brick("").repeat(3));
    }
}
