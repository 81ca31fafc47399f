//! Waits until hosts accept SSH connections.

use std::fs;
use std::io::Read;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use procfs::net::{TcpNetEntry, TcpState};
use procfs::process::Process;

use crate::cgroup::Cgroup;
use crate::command::tail;
use crate::disk::Disk;
use crate::names::Names;
use crate::state::{Cut, HostKind, HostState};
use crate::{Error, Result, faults, vm};

const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The timeout for a container's first process to start.
const LAUNCH_TIMEOUT: Duration = Duration::from_secs(5);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// How long sshd may take to send its banner. It starts a process for each connection, which takes seconds on a busy
/// emulated host. Reconnecting sooner would add to that load, and no attempt would ever succeed.
const BANNER_TIMEOUT: Duration = Duration::from_secs(30);

/// A host's boot progress.
#[derive(Clone, Copy, Debug, PartialEq)]
enum BootStage {
    Launching,
    Booting,
    Listening,
    Ready,
    Dead,
}

/// Waits until each host's sshd sends its banner. If a network fault (`cuts`) makes a host unreachable, a container's
/// sshd only has to listen, and a virtual machine is skipped. Virtual machines get a longer timeout.
pub(crate) fn wait(names: &Names, dir: &Path, cuts: &[Cut], hosts: &[HostState], deadline: Duration) -> Result<()> {
    let start = Instant::now();
    // The hosts boot at the same time, and share the processors.
    let deadline = deadline + Duration::from_secs(hosts.len() as u64);
    let launch = LAUNCH_TIMEOUT + Duration::from_secs(hosts.len() as u64 / 4);
    let cgroup = Cgroup::of_lab(&names.bridge())?;
    let mut waiting: Vec<_> = hosts.iter().map(|h| (h, cgroup.host(h.index), BootStage::Launching)).collect();
    while !waiting.is_empty() {
        for (host, cgroup, stage) in &mut waiting {
            let limit = if host.kind == HostKind::Vm { deadline.max(vm::BOOT_TIMEOUT) } else { deadline };
            let is_cut = |name: &str| faults::is_link_cut(name, 0, cuts);
            let reachable = !(faults::is_isolated(host, cuts) || is_cut(&host.name) || is_cut(faults::OPERATOR));
            *stage = boot_stage(host, cgroup, reachable, *stage, start.elapsed() < launch);
            let why = match stage {
                BootStage::Ready => continue,
                BootStage::Dead => "it exited",
                _ if start.elapsed() < limit => continue,
                BootStage::Launching => "its systemd did not start",
                BootStage::Booting if host.kind == HostKind::Vm => "it accepts no connection on port 22",
                BootStage::Booting => "its sshd does not listen yet",
                BootStage::Listening => "its sshd listens but sends no banner",
            };
            let console = Disk::of(dir, host.index).console;
            let output = fs::read_to_string(&console).unwrap_or_default();
            return Err(Error::NotReady {
                host: host.name.clone(),
                address: host.address,
                waited: start.elapsed(),
                why: why.to_owned(),
                output: tail(&output, 3),
                console,
            });
        }
        waiting.retain(|(.., stage)| *stage != BootStage::Ready);
        if !waiting.is_empty() {
            thread::sleep(POLL_INTERVAL);
        }
    }
    Ok(())
}

/// Determines a host's boot stage. Connects to a container only once its socket table shows that sshd listens, because
/// a packet to an unconfigured address would only be retried after a full second.
fn boot_stage(host: &HostState, cgroup: &Cgroup, reachable: bool, before: BootStage, may_launch: bool) -> BootStage {
    if !cgroup.is_populated() {
        return if before == BootStage::Launching && may_launch { BootStage::Launching } else { BootStage::Dead };
    }
    if host.kind != HostKind::Vm && !cgroup.init_pid().is_some_and(|leader| is_listening(leader, 22)) {
        return BootStage::Booting;
    }
    match reachable.then(|| probe_ssh(SocketAddr::from((host.address, 22)))) {
        None => BootStage::Ready,
        Some(BootStage::Booting) if host.kind != HostKind::Vm => BootStage::Listening,
        Some(stage) => stage,
    }
}

/// Whether a socket listens on a TCP port in the network namespace of a process.
fn is_listening(pid: u32, port: u16) -> bool {
    let Ok(process) = Process::new(pid.cast_signed()) else { return false };
    [process.tcp(), process.tcp6()].iter().flatten().any(|table| has_listener(table, port))
}

fn has_listener(table: &[TcpNetEntry], port: u16) -> bool {
    table.iter().any(|socket| socket.state == TcpState::Listen && socket.local_address.port() == port)
}

/// Connects to sshd and waits for its banner.
fn probe_ssh(address: SocketAddr) -> BootStage {
    let Ok(mut stream) = TcpStream::connect_timeout(&address, CONNECT_TIMEOUT) else { return BootStage::Booting };
    let mut start = [0; 4];
    let received = stream.set_read_timeout(Some(BANNER_TIMEOUT)).and_then(|()| stream.read_exact(&mut start));
    if received.is_ok() && &start == b"SSH-" { BootStage::Ready } else { BootStage::Listening }
}

#[cfg(test)]
mod tests {
    use procfs::FromBufReadSI;
    use procfs::net::TcpNetEntries;

    use super::*;

    #[test]
    fn the_ssh_probe_waits_for_a_slow_banner_without_reconnecting() {
        use std::io::Write;
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let server = thread::spawn(move || {
            let (mut first, _) = listener.accept().unwrap();
            thread::sleep(CONNECT_TIMEOUT * 2);
            first.write_all(b"SSH-2.0-OpenSSH\r\n").unwrap();
            listener.accept().unwrap().0.write_all(b"Exceeded MaxStartups\r\n").unwrap();
        });
        assert_eq!(probe_ssh(address), BootStage::Ready);
        assert_eq!(probe_ssh(address), BootStage::Listening);
        server.join().unwrap();
    }

    #[test]
    fn only_sockets_in_listen_state_are_listeners() {
        let table = "\
  sl  local_address rem_address   st tx_queue
   0: 00000000:0016 00000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 1
   1: 0B00580A:1F90 0100580A:C35E 01 00000000:00000000 00:00000000 00000000 0 0 2";
        let table = &TcpNetEntries::from_buf_read(table.as_bytes(), procfs::current_system_info()).unwrap().0;
        assert!(has_listener(table, 22));
        assert!(!has_listener(table, 8080));
        assert!(!has_listener(table, 2));
    }
}
