//! Everything about the host in one look: no command is started but for what a component asked for.

use std::collections::{BTreeMap, HashMap};
use std::fs;
use std::net::IpAddr;

use wire::facts::Listening;
use wire::{FactQuery, Facts, Interface, PROTOCOL};

use crate::error::Error;
use crate::mariadb::neighbours;
use crate::store::Store;
use crate::{journal, lock, network, progress, queries};

/// Gathers the facts; the queries run at the same time.
pub fn gather(store: &Store, wanted: &[FactQuery]) -> Result<Facts, Error> {
    let answers = queries::answer_all(wanted);
    // The kernel goes through its whole table of connections for that, and this through every process' files.
    let of_ports = wanted.iter().any(|query| matches!(query, FactQuery::Firewall(_)));
    let manifest = store.manifest()?;
    let (token, holder) = lock::look(store)?;
    let release = text("/etc/os-release");
    let field = |name: &str| {
        release
            .lines()
            .find_map(|l| l.strip_prefix(name)?.strip_prefix('='))
            .map(|v| v.trim_matches('"').to_owned())
            .unwrap_or_default()
    };
    Ok(Facts {
        protocol: PROTOCOL,
        hostname: text("/proc/sys/kernel/hostname"),
        machine_id: text("/etc/machine-id"),
        boot_id: format!("{}/{}", text("/proc/sys/kernel/random/boot_id"), first_process()),
        os: field("ID"),
        os_version: field("VERSION_ID"),
        kernel: text("/proc/sys/kernel/osrelease"),
        memory_mib: memory_mib(),
        disk_free_mib: disk_free_mib("/var/lib"),
        clock_ms: journal::now_ms(),
        interfaces: interfaces(),
        selinux: selinux(),
        listening: if of_ports { listening() } else { vec![] },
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
        progress: progress::look(store)?,
        maintenance: crate::maintained(),
        users: crate::names::users(),
        groups: crate::names::groups(),
        links: crate::image::links::gather(),
    })
}

fn text(path: &str) -> String {
    fs::read_to_string(path).unwrap_or_default().trim().to_owned()
}

/// When the first process has started: a container that boots again has its machine's kernel all the same.
fn first_process() -> String {
    let stat = fs::read_to_string("/proc/1/stat").unwrap_or_default();
    // Behind the name, which may hold anything, the start is the twentieth field (proc_pid_stat(5)).
    let started = stat.rsplit_once(") ").and_then(|(_, fields)| fields.split(' ').nth(19));
    started.unwrap_or_default().to_owned()
}

pub(crate) fn memory_mib() -> u64 {
    text("/proc/meminfo")
        .lines()
        .find_map(|l| l.strip_prefix("MemTotal:")?.trim().strip_suffix(" kB")?.trim().parse::<u64>().ok())
        .map_or(0, |kib| kib / 1024)
}

fn disk_free_mib(path: &str) -> u64 {
    rustix::fs::statvfs(path).map_or(0, |s| s.f_bavail.saturating_mul(s.f_frsize) >> 20)
}

pub(crate) fn interfaces() -> Vec<Interface> {
    let mut found: BTreeMap<String, Vec<(IpAddr, u8)>> = BTreeMap::new();
    for entry in nix::ifaddrs::getifaddrs().into_iter().flatten() {
        let Some(address) = entry.address.as_ref() else { continue };
        let ip: IpAddr = if let Some(v4) = address.as_sockaddr_in() {
            v4.ip().into()
        } else if let Some(v6) = address.as_sockaddr_in6() {
            v6.ip().into()
        } else {
            continue;
        };
        let prefix = entry.netmask.as_ref().map_or(0, |mask| {
            if let Some(v4) = mask.as_sockaddr_in() {
                u8::try_from(u32::from(v4.ip()).count_ones()).unwrap_or(0)
            } else if let Some(v6) = mask.as_sockaddr_in6() {
                u8::try_from(u128::from(v6.ip()).count_ones()).unwrap_or(0)
            } else {
                0
            }
        });
        found.entry(entry.interface_name).or_default().push((ip, prefix));
    }
    let mut all: Vec<_> = found.into_iter().map(|(name, addresses)| Interface { name, addresses }).collect();
    all.sort_by_cached_key(|interface| crate::addresses::preference(&interface.name));
    all
}

fn selinux() -> String {
    match text("/sys/fs/selinux/enforce").as_str() {
        "1" => "enforcing".to_owned(),
        "0" => "permissive".to_owned(),
        _ => String::new(),
    }
}

fn listening() -> Vec<Listening> {
    let (sockets, owners) = (network::sockets(network::LISTEN), socket_owners());
    let listening = |socket: network::Socket| {
        let (process, unit) = owners.get(&socket.inode).cloned().unwrap_or_default();
        Listening { address: socket.local.ip(), port: socket.local.port(), process, unit }
    };
    sockets.into_iter().map(listening).collect()
}

/// Name and unit of a process, by the sockets that it has.
fn socket_owners() -> HashMap<String, (String, String)> {
    let mut owners = HashMap::new();
    for process in fs::read_dir("/proc").into_iter().flatten().flatten() {
        if !process.file_name().to_string_lossy().bytes().all(|b| b.is_ascii_digit()) {
            continue;
        }
        for fd in fs::read_dir(process.path().join("fd")).into_iter().flatten().flatten() {
            if let Ok(target) = fs::read_link(fd.path())
                && let Some(inode) = target.to_string_lossy().strip_prefix("socket:[").and_then(|s| s.strip_suffix(']'))
            {
                let name = fs::read_to_string(process.path().join("comm")).unwrap_or_default().trim().to_owned();
                // Under its bare name it would pass for the engine that a component is to take over.
                let pid = process.file_name().to_string_lossy().into_owned();
                let name = if neighbours::is_another(&process.path()) { format!("{name}[{pid}]") } else { name };
                let groups = fs::read_to_string(process.path().join("cgroup")).unwrap_or_default();
                let unit = groups.split(['/', '\n']).rfind(|group| group.ends_with(".service")).unwrap_or_default();
                owners.insert(inode.to_owned(), (name, unit.to_owned()));
            }
        }
    }
    owners
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_machine_has_a_loopback_interface() {
        assert!(interfaces().iter().any(|i| i.addresses.iter().any(|(a, _)| a.is_loopback())));
    }
}
