//! The donor's side of a clone. The donor serves only the other database hosts, one at a time.
#![allow(clippy::disallowed_methods, reason = "host crates may start processes")]

use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use host_system::tls::{TlsFiles, is_peer_valid_for};
use host_system::{Error, command};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use rustls::StreamOwned;

use super::frames::{End, Head, IO_TIMEOUT, copy_as_frames, write_frame, write_message};
use super::{clone_size, logs};
use crate::mariadb::{Session, SessionError, data_size};
use crate::replication::ReplicationHost;

/// The interval between checks for commits that block the backup.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Only one clone is served at a time, because a second one would slow the server down for its clients.
static IS_DONATING: AtomicBool = AtomicBool::new(false);

struct DonorGuard;

impl DonorGuard {
    fn try_acquire() -> Option<Self> {
        // `then_some` would create and drop a guard on a refusal too, which would clear the flag during a clone.
        if IS_DONATING.swap(true, Ordering::AcqRel) {
            return None;
        }
        Some(Self)
    }
}

impl Drop for DonorGuard {
    fn drop(&mut self) {
        IS_DONATING.store(false, Ordering::Release);
    }
}

/// Serves one connection. Blocks until the clone has ended.
pub fn serve_clone(stream: TcpStream, trust: &TlsFiles, site: &ReplicationHost) -> Result<(), Error> {
    let failed = Error::file("sending a data copy to", "another host");
    let peer = stream.peer_addr().map_err(failed)?.ip().to_canonical();
    if !site.peer_addresses().any(|a| a == peer) {
        return Err(Error::Other(format!("{peer} requested a data copy but is not a database host")));
    }
    let serve = || -> Result<Result<(), Error>, io::Error> {
        stream.set_read_timeout(Some(IO_TIMEOUT))?;
        stream.set_write_timeout(Some(IO_TIMEOUT))?;
        let connection = match trust.server_connection() {
            Ok(connection) => connection,
            Err(error) => return Ok(Err(error)),
        };
        let mut tls = StreamOwned::new(connection, stream);
        // Reading the request's first byte completes the TLS handshake, so the peer's certificate is known afterwards.
        let mut request = [0];
        tls.read_exact(&mut request)?;
        if !is_peer_valid_for(&tls.conn, peer) {
            return Ok(Err(Error::Other(format!("{peer} requested a data copy with another host's certificate"))));
        }
        if request == [logs::LOGS_REQUEST] {
            logs::serve_logs(&mut tls)?;
            tls.conn.send_close_notify();
            return tls.flush().map(Ok);
        }
        let Some(_guard) = DonorGuard::try_acquire() else {
            write_message(&mut tls, &Head::Refused("a data copy to another host is in progress".to_owned()))?;
            return Ok(Ok(()));
        };
        write_message(
            &mut tls,
            &Head::Coming { bytes: clone_size(&site.data_dir), estimate: data_size(&site.data_dir) },
        )?;
        let socket = tls.sock.try_clone()?;
        socket.set_read_timeout(Some(CHECK_INTERVAL))?;
        let end = match stream_backup(&mut tls, &socket)? {
            Ok(()) => End::Whole,
            Err(why) => End::Failed(why),
        };
        write_frame(&mut tls, &[])?;
        write_message(&mut tls, &end)?;
        tls.conn.send_close_notify();
        tls.flush()?;
        // No other clone starts until the replica has replaced its data, or its host is lost.
        rustix::net::sockopt::set_socket_keepalive(&socket, true)?;
        socket.set_read_timeout(Some(super::receive::PREPARE_TIMEOUT))?;
        let _ = socket.peek(&mut [0]);
        Ok(match end {
            End::Whole => Ok(()),
            End::Failed(why) => Err(Error::Other(format!("mariabackup: {why}"))),
        })
    };
    serve().map_err(Error::file("sending a data copy to", peer.to_string()))?
}

/// Sends mariabackup's stream; the inner error is mariabackup's, the outer one the connection's.
fn stream_backup(to: &mut impl Write, socket: &TcpStream) -> io::Result<Result<(), String>> {
    let mut child = command::build_command("mariabackup")
        .args(["--backup", "--stream=mbstream", "--target-dir=/tmp"])
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    let stderr = super::receive::stderr_tail(child.stderr.take());
    let out = child.stdout.take();
    let running = Mutex::new(Some(child.id()));
    let sent = std::thread::scope(|scope| {
        scope.spawn(|| supervise_backup(&running, socket));
        let sent = out.map_or(Ok(()), |mut from| copy_as_frames(&mut from, to));
        running.lock().unwrap_or_else(PoisonError::into_inner).take();
        sent
    });
    if sent.is_err() {
        kill_backup(&mut child);
    }
    let status = child.wait()?;
    let stderr = stderr();
    sent?;
    Ok(if status.success() { Ok(()) } else { Err(stderr) })
}

/// Kills the backup if the receiver disconnects, which the backup would notice only at its next write. Also releases
/// the commits that block it.
fn supervise_backup(backup_pid: &Mutex<Option<u32>>, socket: &TcpStream) {
    loop {
        // The receiver sends nothing during the backup, so a readable socket means that it has disconnected.
        let is_connected = socket.peek(&mut [0]).is_err_and(|error| {
            // `Interrupted` occurs when the agent resumes after it was suspended.
            matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut | io::ErrorKind::Interrupted)
        });
        // The child is reaped only after its PID is removed from `backup_pid`, so the PID cannot have been reused.
        let backup_pid = backup_pid.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(pid) = *backup_pid else { return };
        if !is_connected {
            tracing::warn!("the host that requested the data copy disconnected");
            let _ = i32::try_from(pid).map(|pid| kill(Pid::from_raw(pid), Signal::SIGKILL));
            return;
        }
        drop(backup_pid);
        if let Err(error) = release_blocking_commits() {
            tracing::warn!(trouble = %error, "cannot check whether pending commits are blocking the data copy");
        }
    }
}

/// Breaks a deadlock: the backup waits for in-flight commits, which with `onReplicaLoss: block` wait for a replica,
/// which waits for the backup. The commits are completed, and their clients are disconnected without a result. Only
/// commits that have waited five seconds are released. By then, etcd no longer lists the replica as synchronous or this
/// host is fenced, so no host that lacks them can be promoted.
fn release_blocking_commits() -> Result<(), SessionError> {
    let mut session = Session::open(IO_TIMEOUT)?;
    let waiting = "SELECT ID FROM information_schema.PROCESSLIST \
        WHERE STATE LIKE 'Waiting for semi-sync ACK%' AND TIME_MS > 5000 AND EXISTS \
        (SELECT 1 FROM information_schema.PROCESSLIST WHERE STATE = 'Waiting for backup lock' AND INFO LIKE 'BACKUP STAGE%')";
    for id in session.column::<u64>(waiting)? {
        tracing::warn!(
            id,
            "a commit waiting for a semi-sync acknowledgement is blocking the data copy; killing its connection"
        );
        match session.execute(&format!("KILL HARD CONNECTION {id}")) {
            Ok(_) | Err(SessionError::Refused(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

fn kill_backup(child: &mut Child) {
    let _ = child.kill();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_clone_request_does_not_release_the_donor_guard() {
        let first = DonorGuard::try_acquire().unwrap();
        assert!(DonorGuard::try_acquire().is_none());
        assert!(DonorGuard::try_acquire().is_none());
        drop(first);
        assert!(DonorGuard::try_acquire().is_some());
    }
}
