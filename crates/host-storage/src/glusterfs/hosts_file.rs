//! The hosts file entries by which a mount finds its bricks. The client resolves them for each connection, so a brick
//! can move to another host without a remount.

use std::fs;
use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;

use host_system::resources::{has_block, put_block};
use host_system::{Error, network};
use rustix::process::{Pid, Signal, kill_process};
use wire::Note;
use wire::storage::{BRICK_HOSTS_FILE, MOUNT_DIR, NAMES_MARKER, PORT};

const MIN_FILE_AGE: Duration = Duration::from_secs(1);

fn configured_entries() -> Result<String, Error> {
    let path = Path::new(MOUNT_DIR).join(BRICK_HOSTS_FILE);
    fs::read_to_string(&path).map_err(Error::file("cannot read", &path))
}

/// Restores the entries if the hosts file was rewritten, as cloud-init does at boot. Without them, the client cannot
/// reconnect to any brick. Returns the reason for a failure.
pub(crate) fn restore_entries() -> Option<Note> {
    let file = Path::new(components::HOSTS_FILE);
    let names = configured_entries().ok().filter(|names| !has_block(file, NAMES_MARKER, names))?;
    // Skip a recently modified file: another process may be rewriting it, and its other entries would be lost.
    let age = fs::metadata(file).and_then(|file| file.modified()).ok().and_then(|at| at.elapsed().ok());
    if age.is_some_and(|age| age < MIN_FILE_AGE) {
        return None;
    }
    let put = put_block(file, NAMES_MARKER, &names);
    put.inspect(|()| tracing::warn!("the brick entries in /etc/hosts were modified; restoring them"))
        .err()
        .map(|error| Note::new("mount-names").with_note("why", &error.note()))
}

/// Disconnects the client from replaced bricks. A replaced brick that still runs would keep accepting writes, and no
/// brick would record that its successor lacks them.
pub fn disconnect_replaced_bricks(client: i32) -> Result<(), Error> {
    let Some(client) = Pid::from_raw(client) else { return Ok(()) };
    let bricks: Vec<IpAddr> =
        configured_entries()?.lines().filter_map(|line| line.split(' ').next()?.parse().ok()).collect();
    if let Err(error) = disconnect_all_but(client, &bricks, PORT) {
        // Closing another process's socket needs Linux 5.6.
        tracing::warn!("cannot close the connection to a replaced brick ({error}); remounting the storage");
        let _ = kill_process(client, Signal::TERM);
    }
    Ok(())
}

fn disconnect_all_but(process: Pid, servers: &[IpAddr], port: u16) -> io::Result<()> {
    let process = process.as_raw_nonzero().get().cast_unsigned();
    network::shut_down([process], |socket| socket.peer.port() == port && !servers.contains(&socket.peer.ip()))
}

#[cfg(test)]
mod tests {
    use std::io::Write;
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn only_the_connection_to_a_replaced_brick_is_closed() {
        let brick = TcpListener::bind("127.0.0.1:0").unwrap();
        let port = brick.local_addr().unwrap().port();
        let replaced = TcpListener::bind(("127.0.0.2", port)).unwrap();
        let another = TcpListener::bind("127.0.0.2:0").unwrap();
        let mut connections =
            [&brick, &replaced, &another].map(|listener| TcpStream::connect(listener.local_addr().unwrap()).unwrap());
        disconnect_all_but(rustix::process::getpid(), &["127.0.0.1".parse().unwrap()], port).unwrap();
        assert_eq!(connections.each_mut().map(|connection| connection.write(b"x").is_ok()), [true, false, true]);
    }
}
