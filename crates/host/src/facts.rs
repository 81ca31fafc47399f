//! Gathers the host's facts in one pass. Only the components' queries run external commands.

use std::collections::{BTreeMap, HashMap};
use std::fs;
use std::time::Instant;

use host_database::mariadb::foreign_servers;
use host_system::addresses::interfaces;
use host_system::kernel::memory_mib;
use host_system::store::Store;
use host_system::{Error, clock, journal, lock, procfs, progress, sockets};
use wire::facts::ListeningSocket;
use wire::{FactQuery, Facts};

use crate::queries;

/// Gathers the facts. The queries run in parallel.
pub fn gather(store: &Store, wanted: &[FactQuery]) -> Result<Facts, Error> {
    let started = Instant::now();
    let answers = queries::answer_all(wanted)?;
    // Listing the ports is expensive: it scans the kernel's connection table and every process's open files.
    let needs_ports = wanted.iter().any(|query| matches!(query, FactQuery::Firewall(_)));
    let manifest = store.manifest()?;
    let (token, holder) = lock::read_status(store)?;
    let release = read_trimmed("/etc/os-release");
    let field = |name: &str| {
        release
            .lines()
            .find_map(|l| l.strip_prefix(name)?.strip_prefix('='))
            .map(|v| v.trim_matches('"').to_owned())
            .unwrap_or_default()
    };
    Ok(Facts {
        version: host_system::version::read(store),
        hostname: read_trimmed("/proc/sys/kernel/hostname"),
        machine_id: read_trimmed("/etc/machine-id"),
        boot_id: format!("{}/{}", read_trimmed("/proc/sys/kernel/random/boot_id"), init_start_time()),
        os: field("ID"),
        os_version: field("VERSION_ID"),
        kernel: read_trimmed("/proc/sys/kernel/osrelease"),
        memory_mib: memory_mib(),
        disk_free_mib: disk_free_mib("/var/lib"),
        worked_ms: i64::try_from(started.elapsed().as_millis()).unwrap_or(0),
        clock_ms: clock::now_ms(),
        interfaces: interfaces(),
        mtus: mtus(),
        selinux: host_system::selinux::mode().to_owned(),
        recorder_checksum: host_system::history::recorder_checksum(),
        listening: if needs_ports { listening() } else { vec![] },
        architecture: wire::Architecture::NATIVE,
        root: rustix::process::geteuid().is_root(),
        systemd: fs::exists("/run/systemd/system").unwrap_or(false),
        answers,
        cluster: manifest.as_ref().map(|m| m.cluster.clone()),
        came_up: manifest.as_ref().map(|m| m.came_up.iter().cloned().collect()).unwrap_or_default(),
        owned: manifest.map(|m| m.entries.into_iter().map(|e| e.key).collect()).unwrap_or_default(),
        state: store.state()?,
        lock: holder,
        token,
        unfinished: journal::unfinished(store),
        progress: progress::read_progress(store)?,
        maintenance: host_system::maintenance::current_list(),
        users: host_system::accounts::users(),
        groups: host_system::accounts::groups(),
        links: host_system::image::links::gather(),
    })
}

fn read_trimmed(path: &str) -> String {
    fs::read_to_string(path).unwrap_or_default().trim().to_owned()
}

fn mtus() -> BTreeMap<String, u32> {
    let mtu = |interface: fs::DirEntry| {
        let name = interface.file_name().into_string().ok()?;
        let mtu = read_trimmed(&format!("/sys/class/net/{name}/mtu")).parse().ok()?;
        Some((name, mtu))
    };
    fs::read_dir("/sys/class/net").into_iter().flatten().flatten().filter_map(mtu).collect()
}

/// The start time of PID 1. A rebooted container keeps the kernel's boot ID, so that ID alone is not enough.
fn init_start_time() -> String {
    procfs::Process::read(1).map(|init| init.start_time.to_string()).unwrap_or_default()
}

fn disk_free_mib(path: &str) -> u64 {
    rustix::fs::statvfs(path).map_or(0, |s| s.f_bavail.saturating_mul(s.f_frsize) >> 20)
}

fn listening() -> Vec<ListeningSocket> {
    let (sockets, owners) = (sockets::sockets(sockets::LISTEN), socket_owners());
    let listening = |socket: sockets::Socket| {
        let (process, unit) = owners.get(&socket.inode).cloned().unwrap_or_default();
        ListeningSocket { address: socket.local.ip(), port: socket.local.port(), process, unit }
    };
    sockets.into_iter().map(listening).collect()
}

/// The name and unit of the owning process, by socket inode.
fn socket_owners() -> HashMap<String, (String, String)> {
    let mut owners = HashMap::new();
    for pid in procfs::pids().into_iter().flatten() {
        let mut sockets = procfs::open_sockets(pid).peekable();
        if sockets.peek().is_none() {
            continue;
        }
        let directory = format!("/proc/{pid}");
        let name = read_trimmed(&format!("{directory}/comm"));
        // Without the PID, an unrelated server would be mistaken for the engine that a component adopts.
        let name = if foreign_servers::is_foreign_server(directory.as_ref()) { format!("{name}[{pid}]") } else { name };
        let groups = procfs::cgroups(pid);
        let unit = groups.split(['/', '\n']).rfind(|group| group.ends_with(".service")).unwrap_or_default();
        owners.extend(sockets.map(|(_, inode)| (inode, (name.clone(), unit.to_owned()))));
    }
    owners
}
